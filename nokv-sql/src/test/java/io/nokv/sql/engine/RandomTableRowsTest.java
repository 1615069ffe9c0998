package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs random statements on a permanent table with indexes, and on a temporary table in a session that only scans. The results must be equal. */
@Tag(Tier.INTEGRATION)
final class RandomTableRowsTest {
    private static final List<String> COLUMNS = List.of("k", "s", "d", "f", "u");

    private Random random;
    /** The conditions of the partial indexes. */
    private List<String> predicates;

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String value(String column) {
        return switch (column) {
            case "k", "u" -> Integer.toString(random.nextInt(-20, 20) * 13);
            case "s" -> pick("''", "'a'", "'ab'", "'a b'", "'b'", "'\\x61'", "'é'", "'a\\x00'");
            case "d" -> pick("0", "1", "1.0", "1.50", "1.5", "-1.5", "100", "0.01");
            default -> pick("0", "'-0'::float8", "'NaN'::float8", "'-Infinity'::float8", "0.1", "1", "1.5");
        };
    }

    private String nullable(String column) {
        return random.nextInt(4) == 0 ? "NULL" : value(column);
    }

    /** Numbers are also compared with those of other types. */
    private String bound(String column) {
        return column.equals("s") || random.nextInt(3) > 0
                ? value(column)
                : pick(value("d"), value("f"), "1e30", "NULL");
    }

    private String column() {
        return COLUMNS.get(random.nextInt(COLUMNS.size()));
    }

    private String term() {
        String column = column();
        return switch (random.nextInt(8)) {
            case 0, 1 -> column + " = " + bound(column);
            case 2 -> column + " IN (" + bound(column) + ", " + bound(column) + ", " + bound(column) + ")";
            case 3 -> column + " BETWEEN " + bound(column) + " AND " + bound(column);
            case 4 -> pick(column + " IS NULL", "s LIKE 'a%'", "s LIKE 'a_'");
            case 5 ->
                "(" + column + " < " + bound(column) + " OR " + column + pick(" IS NULL)", " > " + bound(column) + ")");
            default -> column + pick(" < ", " <= ", " > ", " >= ", " <> ") + bound(column);
        };
    }

    /** Returns the condition of a partial index. */
    private String predicate(int depth) {
        String column = pick("k", "s", "d", "u");
        return switch (random.nextInt(depth == 0 ? 4 : 7)) {
            case 0 -> pick("d", "f", "u") + pick(" IS NULL", " IS NOT NULL");
            case 1 -> column + pick(" IN (", " NOT IN (") + value(column) + ", " + value(column) + ")";
            case 2, 3 -> column + pick(" = ", " < ", " <= ", " > ", " >= ", " <> ") + value(column);
            case 4 -> "NOT (" + predicate(depth - 1) + ")";
            default -> "(" + predicate(depth - 1) + pick(" AND ", " OR ") + predicate(depth - 1) + ")";
        };
    }

    private String condition() {
        String partial = predicates.get(random.nextInt(predicates.size()));
        return switch (random.nextInt(7)) {
            case 0 -> partial;
            case 1 -> partial + " AND " + term();
            case 2 -> "(" + partial + " AND " + term() + " OR " + predicate(1) + ")";
            case 3, 4 -> term();
            default -> term() + " AND " + term();
        };
    }

    private String row() {
        return "(" + value("k") + ", " + value("s") + ", " + nullable("d") + ", " + nullable("f") + ", " + nullable("u")
                + ")";
    }

    private String statement() {
        String assigned = pick("d", "f", "u", "s", "k");
        String direction = pick("", " DESC");
        return switch (random.nextInt(14)) {
            case 0, 1 -> "INSERT INTO t VALUES " + row() + ", " + row();
            case 2 ->
                "INSERT INTO t VALUES " + row() + ", " + row() + ", " + row() + " ON CONFLICT DO NOTHING RETURNING *";
            case 3 -> "INSERT INTO t VALUES " + row() + ", " + row() + " ON CONFLICT (" + pick("u)", "s, k)",
                    "k) WHERE d = 100") + " DO UPDATE SET d = excluded.d, f = t.d RETURNING *";
            case 4 ->
                "UPDATE t SET " + assigned + " = " + nullable(assigned) + " WHERE " + condition() + " RETURNING *";
            case 5 -> "DELETE FROM t WHERE " + term() + " AND " + term() + " AND " + term() + " RETURNING *";
            case 6 -> "MERGE INTO t USING (VALUES " + row() + ", " + row() + ") v (k, s, d, f, u) ON t.k = v.k"
                    + " WHEN MATCHED AND v.d > 1 THEN DELETE WHEN MATCHED THEN UPDATE SET f = v.f"
                    + " WHEN NOT MATCHED THEN INSERT VALUES (v.k, v.s, v.d, v.f, v.u)";
            case 7 -> "UPDATE t SET f = t.d FROM t o WHERE o.s = t.s AND o.k < t.k AND o.d = " + value("d");
            case 8 -> "SELECT a.k, a.s, b.k, b.s FROM t a " + pick("", "LEFT") + " JOIN t b ON a." + pick("k", "u")
                    + " = b." + pick("k", "u", "d") + " WHERE a.s = " + value("s");
            case 9, 10 -> {
                String key = pick("s" + direction + ", k", "d" + direction + ", f", "u", "f");
                yield "SELECT "
                        + key.replace(" DESC", "").replace("d", "d::float8").replace("f,", "f + 0,").replaceAll("\\bf$",
                                "f + 0")
                        + " FROM t WHERE " + pick("true", condition()) + " ORDER BY "
                        + key.replaceAll("\\b([skdfu])\\b", "t.$1") + direction + pick("", " NULLS FIRST") + " LIMIT 5";
            }
            case 11 -> pick("BEGIN", "COMMIT", "SAVEPOINT p", "ROLLBACK TO p");
            default -> "SELECT * FROM t WHERE " + condition();
        };
    }

    private static List<String> answer(SqlUnderTest sql, SqlSession session, String statement) {
        try (SqlResult result = sql.run(session, statement)) {
            List<String> lines = new ArrayList<>();
            for (Object[] row = result.next(); row != null; row = result.next()) {
                lines.add(SqlUnderTest.line(Arrays.asList(row)));
            }
            if (!statement.contains("ORDER BY")) {
                lines.sort(null);
            }
            lines.add("count " + result.updateCount());
            return lines;
        } catch (SqlFailure e) {
            assertTrue(e.sqlState().matches("2.*|3B001"), () -> statement + ": " + e);
            // Which of several violations is found first depends on the order of the rows.
            return new ArrayList<>(List.of(e.sqlState().matches("2[13].*") ? "violation" : e.sqlState()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PRIMARY KEY (s, k)", "UNIQUE (s, k)"})
    void aPermanentTableBehavesLikeATemporaryOne(String key) {
        TestSeed.check(RandomTableRowsTest.class, seeded -> {
            random = seeded;
            try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV); SqlSession model = sql.openPlainSession()) {
                String columns = " TABLE t (k int NOT NULL, s text NOT NULL, d numeric, f float8, u bigint UNIQUE, "
                        + key
                        + ", CHECK (k <> u))";
                sql.update("CREATE" + columns);
                sql.update(model, "CREATE TEMP" + columns);
                sql.update("CREATE INDEX ON t (d, f)");
                sql.update("CREATE INDEX ON t (f)");
                predicates = List.of("d = 100", predicate(0), predicate(1), predicate(2));
                for (SqlSession session : List.of(sql.session, model)) {
                    sql.update(session, "CREATE UNIQUE INDEX ON t (k) WHERE d = 100");
                }
                predicates.stream().skip(1)
                        .forEach(each -> sql.update("CREATE INDEX ON t (" + column() + ") WHERE " + each));
                for (int i = Tier.size(150, 20_000); i > 0; i--) {
                    String statement = statement();
                    assertEquals(answer(sql, model, statement), answer(sql, sql.session, statement), statement);
                }
                assertEquals(answer(sql, model, "SELECT * FROM t"), answer(sql, sql.session, "SELECT * FROM t"));
            }
        });
    }
}
