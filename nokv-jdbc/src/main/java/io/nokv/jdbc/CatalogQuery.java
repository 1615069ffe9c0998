package io.nokv.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.apache.calcite.avatica.ColumnMetaData;
import org.jspecify.annotations.Nullable;

/** A query of pg_catalog that is being built. A null argument of {@link java.sql.DatabaseMetaData} adds no condition. */
final class CatalogQuery {
    /** A function that adds the rows of a list for one row of a query. */
    interface RowMapper {
        void addRows(ResultSet source, List<@Nullable Object[]> rows) throws SQLException;
    }

    private final NokvConnection connection;
    private final StringBuilder sql;
    private final List<String> values = new ArrayList<>();

    /** @param select a query that ends with a WHERE clause */
    CatalogQuery(NokvConnection connection, String select) {
        this.connection = connection;
        sql = new StringBuilder(select);
    }

    /** Adds a condition with one parameter. */
    CatalogQuery and(String condition, @Nullable String value) {
        if (value != null) {
            sql.append(" AND ").append(condition);
            values.add(value);
        }
        return this;
    }

    /** Adds a condition on a schema. All schemas have lower-case names, and {@code PUBLIC} matches too. */
    CatalogQuery andSchema(String condition, @Nullable String value) {
        return and(condition, value == null ? null : value.toLowerCase(Locale.ROOT));
    }

    CatalogQuery andCatalog(@Nullable String catalog) {
        return and("current_database() = ?", catalog);
    }

    /** Returns the query's own result. Closing it closes its statement. */
    ResultSet run(String order) throws SQLException {
        PreparedStatement query = connection.prepareStatement(sql + " ORDER BY " + order);
        try {
            for (int i = 0; i < values.size(); i++) {
                query.setString(i + 1, values.get(i));
            }
            query.closeOnCompletion();
            return query.executeQuery();
        } catch (SQLException e) {
            query.close();
            throw e;
        }
    }

    List<@Nullable Object[]> map(String order, RowMapper mapper) throws SQLException {
        List<@Nullable Object[]> rows = new ArrayList<>();
        try (ResultSet source = run(order)) {
            while (source.next()) {
                mapper.addRows(source, rows);
            }
        }
        return rows;
    }

    /**
     * Returns rows that the driver has computed.
     *
     * @param layout the labels, separated by spaces; the type follows a colon unless it is varchar
     */
    static ResultSet result(NokvConnection connection, String layout, List<@Nullable Object[]> rows)
            throws SQLException {
        List<ColumnMetaData> columns = new ArrayList<>();
        for (String column : layout.strip().split("\\s+", -1)) {
            String[] parts = column.split(":", -1);
            columns.add(TextLists.column(columns.size(), parts[0], parts.length == 1 ? "varchar" : parts[1]));
        }
        List<Object> texts = new ArrayList<>();
        for (@Nullable
        Object[] row : rows) {
            texts.add(Arrays.stream(row).map(TextLists::text).toList());
        }
        return connection.result(TextLists.signature(columns), texts);
    }

    static @Nullable Object[] row(@Nullable Object... values) {
        return values;
    }
}
