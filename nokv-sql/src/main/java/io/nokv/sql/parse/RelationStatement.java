package io.nokv.sql.parse;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.TableDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that defines or removes a temporary table, a sequence or a view. Names are in lower case. */
public sealed interface RelationStatement extends ParsedStatement {
    /** Returns PostgreSQL's command tag. */
    String tag();

    /**
     * The name of a relation.
     *
     * @param schema null if it is not qualified
     */
    record Name(@Nullable String schema, String name) {
        public boolean mayBeTemporary() {
            return schema == null || schema.equals(TableDefinition.TEMP_SCHEMA);
        }

        public boolean mayBeStored() {
            return schema == null || schema.equalsIgnoreCase(Catalog.SCHEMA);
        }
    }

    /**
     * A column of CREATE TABLE.
     *
     * @param type the text of its type
     * @param initial the text of its default
     * @param sequence null unless it is a serial or identity column
     */
    record ColumnSpec(String name, String type, boolean notNull, @Nullable String initial,
            @Nullable SequenceDefinition sequence, boolean generatedAlways) {}

    /** An index, or a PRIMARY KEY or UNIQUE constraint. A null name is generated. */
    record IndexSpec(@Nullable String name, List<String> columns, boolean unique, boolean primary) {}

    record CreateTable(String name, boolean ifNotExists, List<ColumnSpec> columns, List<IndexSpec> keys,
            TableDefinition.OnCommit onCommit, @Nullable Like like) implements RelationStatement {
        @Override
        public String tag() {
            return "CREATE TABLE";
        }
    }

    /** The table from which CREATE TABLE copies its first columns, and whether it copies their defaults and indexes too. */
    record Like(Name table, boolean withDefaults, boolean withIndexes) {}

    /** ALTER TABLE. */
    record AlterTable(Name name, boolean ifExists, List<Alteration> alterations) implements RelationStatement {
        @Override
        public String tag() {
            return "ALTER TABLE";
        }
    }

    /** CREATE TABLE AS. {@code columns} rename the first columns of the query. */
    record CreateTableAs(String name, boolean ifNotExists, List<String> columns, TableDefinition.OnCommit onCommit,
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

    record DropTables(List<Name> names, boolean ifExists) implements RelationStatement {
        @Override
        public String tag() {
            return "DROP TABLE";
        }
    }

    record CreateSequence(SequenceDefinition definition, boolean ifNotExists) implements RelationStatement {
        @Override
        public String tag() {
            return "CREATE SEQUENCE";
        }
    }

    record DropSequences(List<Name> names, boolean ifExists) implements RelationStatement {
        @Override
        public String tag() {
            return "DROP SEQUENCE";
        }
    }

    /**
     * ANALYZE. The planner uses no statistics, so it only checks its tables and columns.
     *
     * @param queries for each table, a query of the named columns
     */
    record Analyze(List<String> queries) implements RelationStatement {
        @Override
        public String tag() {
            return "ANALYZE";
        }
    }

    record Truncate(List<Name> names, boolean restartsIdentity) implements RelationStatement {
        @Override
        public String tag() {
            return "TRUNCATE TABLE";
        }
    }

    /** CREATE VIEW. {@code columns} rename the first columns of the query. */
    record CreateView(String name, boolean temporary, boolean orReplace, List<String> columns, String query)
            implements
                RelationStatement {
        @Override
        public String tag() {
            return "CREATE VIEW";
        }
    }

    record DropViews(List<Name> names, boolean ifExists) implements RelationStatement {
        @Override
        public String tag() {
            return "DROP VIEW";
        }
    }

    /** GRANT or REVOKE of SELECT on stored views. */
    record GrantViews(boolean grant, List<Name> names, List<String> users) implements RelationStatement {
        @Override
        public String tag() {
            return grant ? "GRANT" : "REVOKE";
        }
    }
}
