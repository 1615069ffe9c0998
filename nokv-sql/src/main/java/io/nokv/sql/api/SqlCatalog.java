package io.nokv.sql.api;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What DatabaseMetaData tells. Immutable.
 *
 * @param schema of names without one
 * @param twins other schemas with the same tables
 */
public record SqlCatalog(String schema, List<String> twins, List<Table> tables, List<Function> functions) {
    /** The type of a temporary table. */
    public static final String TEMPORARY_TABLE = "LOCAL TEMPORARY";

    /**
     * @param primaryKey column names in key order; empty for views
     * @param definition null unless it is a table that a user has created
     */
    public record Table(String name, String type, String remarks, List<Column> columns, List<String> primaryKey,
            @Nullable Definition definition) {
        public Table(String name, String type, String remarks, List<Column> columns, List<String> primaryKey) {
            this(name, type, remarks, columns, primaryKey, null);
        }

        /** Returns the name of the primary key. */
        public String keyName() {
            return definition == null ? name + "_pk" : definition.keyName;
        }
    }

    /**
     * The further properties of a table that a user has created.
     *
     * @param keyName the name of the primary key, or empty
     * @param defaults the text of each default, by column name
     * @param numbered the names of the serial and identity columns
     */
    public record Definition(String keyName, Map<String, String> defaults, Set<String> numbered, List<Index> indexes) {}

    /**
     * An index beside the primary key. These come and go, so a session knows them.
     *
     * @param condition of the rows that are in it; null for all
     * @param position of the column, from 1; an index has one of these records for each column
     */
    public record Index(String name, String table, String column, String condition, int position,
            boolean descending, boolean unique) {
        public Index(String name, String table, String column, String condition, int position, boolean descending) {
            this(name, table, column, condition, position, descending, false);
        }

        public Index(String name, String table, String column, String condition) {
            this(name, table, column, condition, 1, false);
        }
    }

    /** @param signature for people */
    public record Function(String name, boolean table, String signature, String remarks) {}
}
