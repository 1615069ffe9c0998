package io.nokv.sql.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The relations that a session sees at one moment. The lists are those of {@link java.sql.DatabaseMetaData} for Avatica's driver
 * and the shell, with the columns and the order that JDBC prescribes.
 *
 * <p>Names and patterns match in any case. A null pattern matches every name, and a null schema means the search path.
 */
public interface SqlCatalog {
    List<List<@Nullable Object>> schemas(@Nullable String pattern);

    List<List<@Nullable Object>> tableTypes();

    /** Lists the tables and views of these types, or of all types if the list is null or empty. */
    List<List<@Nullable Object>> tables(@Nullable String schemaPattern, @Nullable String tablePattern,
            @Nullable List<String> types);

    List<List<@Nullable Object>> columns(@Nullable String schemaPattern, @Nullable String tablePattern,
            @Nullable String columnPattern);

    /** Lists the system columns, each with its type name as a further value. */
    List<List<@Nullable Object>> pseudoColumns(@Nullable String schemaPattern, @Nullable String tablePattern,
            @Nullable String columnPattern);

    List<List<@Nullable Object>> primaryKeys(@Nullable String schema, @Nullable String table);

    /** Lists the columns of the foreign keys between two tables. A null name means any table. */
    List<List<@Nullable Object>> foreignKeys(@Nullable String schema, @Nullable String parent, @Nullable String child);

    List<List<@Nullable Object>> indexes(@Nullable String schema, @Nullable String table, boolean onlyUnique);

    /** Lists NoKV's own functions. */
    List<List<@Nullable Object>> functions(@Nullable String schemaPattern, @Nullable String functionPattern);

    List<List<@Nullable Object>> types();

    /**
     * Returns the names of the columns of a table or view, or null if it does not exist.
     *
     * @param builtInFirst whether a built-in table takes precedence over a user's relation
     */
    @Nullable
    List<String> columnNames(String table, boolean builtInFirst);

    boolean isTemporaryTable(String name);
}
