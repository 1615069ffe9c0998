package io.nokv.benchmark.sql;

import io.trino.tpch.TpchColumn;
import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The tables and the 22 queries of TPC-H, from Trino's generator. The tables have their primary keys, and indexes on their foreign keys. */
final class TpchQueries {
    private static final int QUERIES = 22;
    private static final Map<String, String> COMPOSITE_KEYS = Map.of("lineitem", "l_orderkey, l_linenumber", "partsupp",
            "ps_partkey, ps_suppkey");
    private static final List<String> INDEXES = List.of("nation (n_regionkey)", "supplier (s_nationkey)",
            "customer (c_nationkey)",
            "partsupp (ps_suppkey)", "orders (o_custkey)", "lineitem (l_partkey, l_suppkey)");

    private TpchQueries() {}

    /** Creates and fills the tables, and returns the queries by name. */
    static Map<String, String> load(Connection connection, double scale) throws SQLException, IOException {
        for (TpchTable<?> table : TpchTable.getTables()) {
            String name = table.getTableName();
            TableCommands.execute(connection, "CREATE TABLE " + name + " ("
                    + table.getColumns().stream().map(TpchQueries::definition).collect(Collectors.joining(", "))
                    + ", PRIMARY KEY ("
                    + COMPOSITE_KEYS.getOrDefault(name, table.getColumns().getFirst().getColumnName()) + "))");
            TableCommands.copy(connection, name,
                    StreamSupport.stream(table.createGenerator(scale, 1, 1).spliterator(), false)
                            .map(TpchEntity::toLine)
                            .map(line -> line.substring(0, line.length() - 1).replace('|', '\t')));
        }
        for (String index : INDEXES) {
            TableCommands.execute(connection, "CREATE INDEX ON " + index);
        }
        Map<String, String> queries = new LinkedHashMap<>();
        for (int number = 1; number <= QUERIES; number++) {
            try (InputStream in = Objects
                    .requireNonNull(TpchTable.class.getResourceAsStream("queries/q" + number + ".sql"))) {
                String text = new String(in.readAllBytes(), StandardCharsets.UTF_8).replaceAll("(?m)^--.*", "");
                List<String> statements = Stream.of(text.split(";", -1)).filter(each -> !each.isBlank()).toList();
                // Query 15 starts by creating a view.
                for (String definition : statements.subList(0, statements.size() - 1)) {
                    TableCommands.execute(connection, definition);
                }
                queries.put("TPC-H " + number, statements.getLast());
            }
        }
        return queries;
    }

    private static String definition(TpchColumn<?> column) {
        return column.getColumnName() + switch (column.getType().getBase()) {
            case IDENTIFIER -> " bigint";
            case INTEGER -> " integer";
            case DATE -> " date";
            case DOUBLE -> " numeric(15, 2)";
            case VARCHAR -> " text";
        } + " NOT NULL";
    }
}
