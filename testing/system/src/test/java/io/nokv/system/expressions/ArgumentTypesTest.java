package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sql.composite.CollectingAggregate;
import io.nokv.sql.function.Aggregates;
import io.nokv.sql.function.Builtins;
import io.nokv.sql.type.Dialect;
import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every function either computes a result for a type of argument, or rejects that type with a proper error. */
@Tag(Tier.INTEGRATION)
final class ArgumentTypesTest {
    private static final List<String> VALUES = List.of("true", "1::int2", "1", "1::int8", "1.5", "1.5::float4",
            "1.5::float8", "'a'::text",
            "'a'::bytea", "now()", "current_date", "TIME '01:00'", "INTERVAL '1 day'", "'1'::json", "'1'::jsonb",
            "ARRAY[1]", "23::regtype");
    private static final List<String> AGGREGATE_CALLS = List.of("%s(v)", "%s(v, v)", "%s(DISTINCT v)",
            "%s(v) OVER (ORDER BY i)",
            "%s(v, v) OVER (ORDER BY i)",
            "%s(i, v) OVER (ORDER BY i)", "%s(0.5) WITHIN GROUP (ORDER BY v)", "%s() WITHIN GROUP (ORDER BY v)");

    @Test
    void aggregatesGiveNoInternalError() throws SQLException {
        check(Stream.of(SqlStdOperatorTable.instance().getOperatorList(), Aggregates.all(), CollectingAggregate.ALL)
                .<SqlOperator>flatMap(List::stream)
                .filter(SqlOperator::isAggregator).map(SqlOperator::getName).distinct().toList(), AGGREGATE_CALLS);
    }

    @Test
    @Tag(Tier.SLOW)
    void scalarFunctionsGiveNoInternalError() throws SQLException {
        check(Builtins.of(Dialect.POSTGRESQL).names().stream()
                .filter(name -> name.matches("\\w+") && !name.contains("SLEEP"))
                .sorted().toList(),
                List.of("%s(v)", "%s(v, v)", "%s(v, i)", "%s('a', v)", "%s(v, v, v)"));
    }

    private static void check(List<String> names, List<String> calls) throws SQLException {
        // As in production: Calcite has assertions that its own rewrites break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        List<String> internal = new ArrayList<>();
        int results = 0;
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:mem:argument_types");
                Statement statement = connection.createStatement()) {
            for (int i = 0; i < names.size(); i += Tier.size(8, 1)) {
                String name = names.get(i);
                for (String call : calls) {
                    for (String value : VALUES) {
                        String sql = "SELECT " + call.formatted(name) + " FROM (SELECT i, " + value
                                + " AS v FROM generate_series(1, 2) i) t";
                        try (ResultSet rows = statement.executeQuery(sql)) {
                            while (rows.next()) {
                                results++;
                            }
                        } catch (SQLException e) {
                            if (e.getSQLState().startsWith("XX")) {
                                internal.add(sql);
                            }
                        }
                    }
                }
            }
        }
        assertEquals("", String.join("\n", internal));
        assertTrue(results > Tier.size(125, 1_000), results + " results");
    }
}
