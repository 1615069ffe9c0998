package io.nokv.sql.pgcatalog;

import io.nokv.sql.catalog.SystemTable;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Operator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The rows of one system table while they are being computed. A table without a source describes objects that NoKV does not have. */
public final class SystemRows {
    /** A function that adds the rows of one table. */
    interface Source {
        void addRows(CatalogSnapshot catalog, SystemRows rows);
    }

    private static final Map<SystemTable, Source> SOURCES = sources();

    private final SystemTable table;
    private final Object[] defaults;
    private final List<Object[]> rows = new ArrayList<>();

    private SystemRows(SystemTable table) {
        this.table = table;
        defaults = table.columns().stream().map(column -> table.isView() ? null : CatalogValues.zero(column.type()))
                .toArray();
    }

    private static Map<SystemTable, Source> sources() {
        Map<SystemTable, Source> sources = new HashMap<>();
        BiConsumer<String, Source> system = (name, source) -> sources.put(SystemTable.get(SystemTable.PG_CATALOG, name),
                source);
        RelationRows.register(system);
        TypeRows.register(system);
        ServerRows.register(system);
        SessionRows.register(system);
        BiConsumer<String, Source> standard = (name, source) -> sources
                .put(SystemTable.get(SystemTable.INFORMATION_SCHEMA, name), source);
        InformationSchemaRows.register(standard);
        SequenceRows.register(system, standard);
        DependencyRows.register(system);
        return Map.copyOf(sources);
    }

    /** Returns the operator that reads a system table. */
    public static Operator scan(SystemTable table) {
        return execution -> {
            List<Object[]> rows = CatalogSnapshot.of(execution).rows(table);
            return new Cursor() {
                private int next;

                @Override
                public Object @Nullable [] next() {
                    execution.tick();
                    return next < rows.size() ? rows.get(next++) : null;
                }

                @Override
                public void close() {}
            };
        };
    }

    /** Returns the planner's estimate of the number of rows. */
    public static double estimate(SystemTable table) {
        return switch (table.name()) {
            case "pg_attribute", "columns", "column_privileges" -> 2_000;
            case "pg_class", "pg_description", "pg_proc", "pg_timezone_names", "tables" -> 200;
            // Larger than a filtered pg_class, so that a join starts there. ADBC expects a table's columns in order without ORDER BY.
            case "pg_type" -> 100;
            default -> SOURCES.containsKey(table) ? 20 : 1;
        };
    }

    static List<Object[]> compute(SystemTable table, CatalogSnapshot catalog) {
        SystemRows rows = new SystemRows(table);
        SOURCES.getOrDefault(table, (_, _) -> {}).addRows(catalog, rows);
        return rows.rows;
    }

    /** Adds a row. Columns that are not set are NULL in a view; in a table they are zero or false if the type has such a value. */
    Row add() {
        Row row = new Row();
        rows.add(row.values);
        return row;
    }

    /** A row that is filled by column names. */
    final class Row {
        private final Object[] values = defaults.clone();

        Row set(String column, @Nullable Object value) {
            int index = table.indexOf(column);
            values[index] = CatalogValues.convert(table.columns().get(index).type(), value);
            return this;
        }
    }
}
