package io.nokv.sql.parse;

import io.nokv.sql.catalog.TableDefinition;
import java.util.List;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlNode;
import org.jspecify.annotations.Nullable;

/** The source of the relations that users define: tables and views. */
public interface RelationResolver {
    /** Qualifies the user-defined tables in a query and expands its views. May modify the tree. */
    SqlNode resolve(SqlNode query);

    /** Returns the temporary or permanent table with this name, or null if there is none. Fails with 0A000 for a view. */
    @Nullable
    TableDefinition target(SqlIdentifier name);

    /** Returns whether a table that {@link #resolve} has qualified is a temporary or permanent one with this column. */
    boolean hasColumn(SqlIdentifier table, String column);

    /**
     * Parses the text of a default or a check.
     *
     * @param columns the lower-case names of the columns that it used when it was defined
     */
    SqlNode expression(String text, List<String> columns);

    /** Returns a call that computes a column's default in the dialect of its definition. Returns null if its text can be part of this statement. */
    @Nullable
    SqlNode foreignDefault(TableDefinition table, int column);
}
