package io.nokv.sql.api;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What DatabaseMetaData tells. Immutable.
 *
 * @param schema of names without one
 * @param twins the other schemas with the built-in tables
 * @param tables the built-in relations, and those of users unless it {@link #separatesSchemas}
 * @param defined users' relations if it does
 */
public record SqlCatalog(String schema, List<String> twins, List<Table> tables, List<Function> functions,
        List<Table> defined) {
    /** The type of a temporary table. */
    public static final String TEMPORARY_TABLE = "LOCAL TEMPORARY";

    private static final String BUILT_IN_SCHEMA = "NOKV";

    public SqlCatalog(String schema, List<String> twins, List<Table> tables, List<Function> functions) {
        this(schema, twins, tables, functions, List.of());
    }

    /** Returns a catalog with a further schema, which has only users' relations. */
    public SqlCatalog withDefaultSchema(String name) {
        return new SqlCatalog(name, Stream.concat(Stream.of(schema), twins.stream()).toList(), tables, functions,
                defined);
    }

    /** Returns whether users' relations have a schema of their own. */
    public boolean separatesSchemas() {
        return twins.contains(BUILT_IN_SCHEMA);
    }

    /** Returns the schemas in which a name without one is looked up. The last one has the built-in tables and functions. */
    public List<String> searchPath() {
        return separatesSchemas() ? List.of(schema, BUILT_IN_SCHEMA) : List.of(schema);
    }

    /** Returns the relations of a schema of this catalog. A user's table belongs to one mount, so only the default schema has it. */
    public List<Table> tablesIn(String name) {
        if (!name.equals(schema)) {
            return tables.stream().filter(table -> table.definition() == null).toList();
        }
        return separatesSchemas() ? defined : tables;
    }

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
    public record Definition(String keyName, Map<String, String> defaults, Set<String> numbered, List<Index> indexes,
            List<Reference> references) {
        public Definition(String keyName, Map<String, String> defaults, Set<String> numbered, List<Index> indexes) {
            this(keyName, defaults, numbered, indexes, List.of());
        }
    }

    /**
     * A foreign key. The rules and the deferrability are constants of {@link java.sql.DatabaseMetaData}.
     *
     * @param parentKey the name of the referenced key; null if the user cannot see the parent
     */
    public record Reference(String name, List<String> columns, String parent, List<String> parentColumns,
            @Nullable String parentKey, int updateRule, int deleteRule, int deferrability) {}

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
