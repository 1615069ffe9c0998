package io.nokv.sql.parse;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.util.List;

/** CREATE INDEX and DROP INDEX: what PostgreSQL calls a partial index, over the values of one extended attribute. */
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

    record Drop(List<String> names, boolean ifExists) implements IndexStatement {}

    /** Returns the error for any other index on a table of the namespace. */
    static SqlFailure unsupported() {
        return SqlState.NOT_SUPPORTED.failure(
                "an index must cover the values of one extended attribute, as in CREATE INDEX ON xattrs (value) "
                        + "WHERE name = 'user.label'");
    }

    /** As PostgreSQL tells what was done. */
    default String tag() {
        return this instanceof Create ? "CREATE INDEX" : "DROP INDEX";
    }
}
