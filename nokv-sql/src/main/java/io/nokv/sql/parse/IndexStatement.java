package io.nokv.sql.parse;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.util.List;

/** CREATE INDEX and DROP INDEX on the tables of the namespace. */
public sealed interface IndexStatement extends ParsedStatement {
    /**
     * @param name null: one is made up
     * @param mount null: that of the session
     * @param attribute as {@code xattrs.name}
     * @param column value or text, which is the same index
     */
    record Create(String name, boolean ifNotExists, String mount, String attribute, String column)
            implements
                IndexStatement {}

    /**
     * An index on a table of entries.
     *
     * @param written the statement, which concerns a temporary table instead if one has that name
     * @param descending for each column
     * @param mount null for that of the session
     */
    record CreateOnColumns(RelationStatement.CreateIndex written, List<Boolean> descending, String mount)
            implements
                IndexStatement {}

    record Drop(List<RelationStatement.Name> written, boolean ifExists, boolean cascades) implements IndexStatement {
        /** Returns the names as they were quoted, without their schemas. */
        public List<String> names() {
            return written.stream().map(RelationStatement.Name::label).toList();
        }
    }

    /** ALTER INDEX ... RENAME TO. */
    record Rename(String name, boolean ifExists, String newName) implements IndexStatement {}

    /** Returns the error for any other index on a table of the namespace. */
    static SqlFailure unsupported() {
        return SqlState.NOT_SUPPORTED.failure(
                "this kind of index is not supported")
                .withHint("use CREATE INDEX ON files (column, ...) with name, extension, size,"
                        + " mtime, uid or gid, or CREATE INDEX ON xattrs (value) WHERE name = 'user.label';"
                        + " on your own tables, use a list of columns");
    }

    /** As PostgreSQL tells what was done. */
    default String tag() {
        return this instanceof Drop ? "DROP INDEX" : "CREATE INDEX";
    }
}
