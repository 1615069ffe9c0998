package io.nokv.sql.parse;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.SequenceOptions;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.Locale;
import org.apache.calcite.sql.SqlIdentifier;
import org.jspecify.annotations.Nullable;

/** A statement that defines or removes a table, a sequence or a view. New tables, columns and constraints are spelled as they were quoted. */
public sealed interface RelationStatement extends ParsedStatement {
    /** The name with which the text of a column's type starts for every spelling of CHAR(n). */
    String CHAR_TYPE = "bpchar";

    /** Returns PostgreSQL's command tag. */
    String tag();

    /**
     * The name of a relation, in lower case.
     *
     * @param schema null if it is not qualified
     * @param label the name as it was quoted
     */
    record Name(@Nullable String schema, String name, String label) {
        public Name(@Nullable String schema, String name) {
            this(schema, name, name);
        }

        public static Name of(SqlIdentifier name) {
            return new Name(name.isSimple() ? null : String.join(".", name.skipLast(1).names).toLowerCase(Locale.ROOT),
                    name.names.getLast().toLowerCase(Locale.ROOT), name.names.getLast());
        }

        public boolean mayBeTemporary() {
            return schema == null || schema.equals(TableDefinition.TEMP_SCHEMA);
        }

        public boolean mayBeStored() {
            return schema == null || Catalog.isStoredSchema(schema);
        }
    }

    /**
     * A column of CREATE TABLE.
     *
     * @param type the text of its type
     * @param initial the text of its default
     * @param dialect the dialect that a dump names for the default, or null
     * @param sequence null unless it is a serial or identity column
     */
    record ColumnSpec(String name, String type, boolean notNull, @Nullable String initial, @Nullable Dialect dialect,
            @Nullable SequenceOptions sequence, TableDefinition.Identity identity, List<Constraint> constraints) {}

    /** A constraint or an index. A null name is generated. */
    sealed interface Constraint {}

    /**
     * An index, or a PRIMARY KEY or UNIQUE constraint.
     *
     * @param descending those of the columns that are declared DESC
     * @param constraint false for CREATE INDEX
     * @param predicate the text of the condition of a partial index, or null
     */
    record IndexSpec(@Nullable String name, List<String> columns, List<String> descending, boolean unique,
            boolean primary, boolean constraint, @Nullable String predicate) implements Constraint {}

    /** A CHECK constraint. Only a dumped or copied one has a dialect. */
    record CheckSpec(@Nullable String name, String expression, @Nullable Dialect dialect) implements Constraint {}

    /** A FOREIGN KEY constraint. Without {@code parentColumns} it refers to the primary key. */
    record ForeignKeySpec(@Nullable String name, List<String> columns, Name parent, List<String> parentColumns,
            ForeignKey.Rules rules) implements Constraint {}

    /** The table that a statement creates. */
    record NewTable(String label, boolean temporary, boolean ifNotExists) {
        public String name() {
            return label.toLowerCase(Locale.ROOT);
        }
    }

    record CreateTable(NewTable table, List<ColumnSpec> columns, List<Constraint> constraints,
            TableDefinition.OnCommit onCommit, @Nullable Like like) implements RelationStatement {
        @Override
        public String tag() {
            return "CREATE TABLE";
        }
    }

    /** The table from which CREATE TABLE copies its first columns, and what else it copies. */
    record Like(Name table, boolean withDefaults, boolean withIndexes, boolean withChecks, boolean withIdentity,
            boolean withComments) {}

    /** ALTER TABLE, or COMMENT ON a table or a column. */
    record AlterTable(Name name, boolean ifExists, List<Alteration> alterations) implements RelationStatement {
        @Override
        public String tag() {
            return alterations.getFirst() instanceof Alteration.SetComment ? "COMMENT" : "ALTER TABLE";
        }
    }

    /**
     * The renaming of a view.
     *
     * @param tag ALTER VIEW or ALTER TABLE
     * @param label the new name as it was written
     */
    record RenameView(String tag, Name name, boolean ifExists, String label) implements RelationStatement {
        public String newName() {
            return label.toLowerCase(Locale.ROOT);
        }
    }

    /** CREATE TABLE AS. {@code columns} rename the first columns of the query. */
    record CreateTableAs(NewTable table, List<String> columns, TableDefinition.OnCommit onCommit,
            String query, boolean withData) implements RelationStatement {
        @Override
        public String tag() {
            return "CREATE TABLE AS";
        }
    }

    /** CREATE INDEX on a table other than {@code xattrs}. */
    record CreateIndex(Name table, boolean ifNotExists, IndexSpec index) implements RelationStatement {
        @Override
        public String tag() {
            return "CREATE INDEX";
        }
    }

    record DropTables(List<Name> names, boolean ifExists, boolean cascades) implements RelationStatement {
        @Override
        public String tag() {
            return "DROP TABLE";
        }
    }

    record CreateSequence(String name, boolean temporary, SequenceOptions options,
            boolean ifNotExists) implements RelationStatement {
        @Override
        public String tag() {
            return "CREATE SEQUENCE";
        }
    }

    record AlterSequence(Name name, boolean ifExists, SequenceOptions options) implements RelationStatement {
        @Override
        public String tag() {
            return "ALTER SEQUENCE";
        }
    }

    /**
     * GRANT USAGE ON SCHEMA or CONNECT ON DATABASE. Every grant in a mount implies both, so nothing is stored.
     *
     * @param mounts empty for USAGE
     */
    record GrantImplied(List<String> mounts, List<String> users) implements RelationStatement {
        @Override
        public String tag() {
            return "GRANT";
        }
    }

    /** GRANT or REVOKE ON SEQUENCE. The bit of INSERT stands for USAGE. */
    record GrantSequences(Grant grant) implements RelationStatement {
        @Override
        public String tag() {
            return grant.tag();
        }
    }

    /** OWNER TO for the kind VIEW, SEQUENCE or TYPE. A null user is CURRENT_USER. */
    record SetOwner(String kind, Name name, boolean ifExists, @Nullable String user) implements RelationStatement {
        @Override
        public String tag() {
            return "ALTER " + kind;
        }
    }

    record ReassignOwned(List<String> users, @Nullable String newOwner) implements RelationStatement {
        @Override
        public String tag() {
            return "REASSIGN OWNED";
        }
    }

    /** A statement about enum types. */
    sealed interface OfType extends RelationStatement {
        @Override
        default String tag() {
            return this instanceof CreateEnum ? "CREATE TYPE" : this instanceof DropTypes ? "DROP TYPE" : "ALTER TYPE";
        }
    }

    record CreateEnum(String label, List<String> values) implements OfType {}

    record AddEnumValue(Name name, String value, boolean ifNotExists, @Nullable String neighbor,
            boolean before) implements OfType {}

    record RenameEnumValue(Name name, String value, String newValue) implements OfType {}

    record RenameType(Name name, String newLabel) implements OfType {}

    record DropTypes(List<Name> names, boolean ifExists, boolean cascades) implements OfType {}

    record DropSequences(List<Name> names, boolean ifExists, boolean cascades) implements RelationStatement {
        @Override
        public String tag() {
            return "DROP SEQUENCE";
        }
    }

    /**
     * ANALYZE or VACUUM. The planner uses no statistics and space is reclaimed in the background, so it only checks its tables and columns.
     *
     * @param queries for each table, a query of the named columns
     */
    record Analyze(String tag, List<String> queries) implements RelationStatement {}

    record Truncate(List<Name> names, boolean restartsIdentity, boolean cascades) implements RelationStatement {
        @Override
        public String tag() {
            return "TRUNCATE TABLE";
        }
    }

    /** CREATE VIEW. {@code columns} rename the first columns of the query. Only a dump names a dialect. */
    record CreateView(String label, boolean temporary, boolean orReplace, List<String> columns, String query,
            @Nullable Dialect dialect) implements RelationStatement {
        public String name() {
            return label.toLowerCase(Locale.ROOT);
        }

        @Override
        public String tag() {
            return "CREATE VIEW";
        }
    }

    record DropViews(List<Name> names, boolean ifExists, boolean cascades) implements RelationStatement {
        @Override
        public String tag() {
            return "DROP VIEW";
        }
    }

    /**
     * GRANT or REVOKE of the privilege to create tables.
     *
     * @param mounts empty for the session's mount
     */
    record GrantCreate(boolean grant, List<String> mounts, List<String> users) implements RelationStatement {
        @Override
        public String tag() {
            return grant ? "GRANT" : "REVOKE";
        }
    }

    /**
     * GRANT or REVOKE on permanent tables or on stored views.
     *
     * @param privileges bits of {@link io.nokv.fsmeta.api.StoredTable}
     * @param names empty for all tables of the session's mount
     */
    record Grant(boolean grant, int privileges, List<Name> names, List<String> users) implements RelationStatement {
        @Override
        public String tag() {
            return grant ? "GRANT" : "REVOKE";
        }
    }
}
