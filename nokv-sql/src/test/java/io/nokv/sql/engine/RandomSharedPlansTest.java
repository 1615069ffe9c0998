package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random combinations of a position, a column type and constants have the same outcome with and without shared plans, while the types of the columns
 * change. {@code -Dnokv.statements} is their number.
 */
@Tag(Tier.SYSTEM)
final class RandomSharedPlansTest {
    private static final int STATEMENTS = Integer.getInteger("nokv.statements", Tier.size(400, 20_000));
    private static final List<String> NUMBERS = List.of("0", "1", "2", "-1", " -2", "007", "70000", "16777217",
            "2147483647", "-2147483648",
            "2147483648", "9223372036854775807", "9223372036854775808", "1.0", "1.50", "0.1", "-0.0", "2.55", "1e0",
            "'1'", "' 2'", "'0.1'", "'NaN'");
    private static final List<String> TEXTS = List.of("'a'", "'a '", "'A'", "''", "'it''s'", "'abcdef'", "'a%'", "'%'",
            "'_'", "'a\\'", "'\\x61'", " E'a\\n'",
            "'😀'", "'\\x61'::bytea", "'a '::text", "'b'", "upper('a')");
    private static final List<String> TIMES = List.of("'2026-01-01'", "'2026-01-01 10:00'",
            "'2026-01-01T10:00:00.123456+02:00'", "'2026-01-01'::date",
            "'2026-01-01T10:00:00'::timestamp", "'2026-01-01 10:00+00'::timestamptz", "'2026-02-30'", "'today'",
            "'infinity'", "DATE '2026-01-01'",
            "CAST('2026-01-01 10:00:00.5' AS timestamp(0))", "'10:00'", "'1 day'");
    private static final List<String> OTHERS = List.of("NULL", "TRUE", "false", "'t'", "'{\"a\": 1}'",
            "'{\"b\":2}'::jsonb", "'[1]'", "'{'", "'{1,2}'", "'{a,NULL}'",
            "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", "'a0eebc999c0b4ef8bb6d6bb9bd380a11'::uuid", "'{1}'::int[]");
    private static final List<List<String>> CONSTANTS = List.of(NUMBERS, TEXTS, TIMES, OTHERS);
    /** The types that suit each list of {@link #CONSTANTS}. */
    private static final List<List<String>> TYPES = List.of(
            List.of("smallint", "int", "bigint", "numeric", "numeric(4, 1)", "real", "float8"),
            List.of("text", "varchar(3)", "char(3)", "bytea", "mood"),
            List.of("date", "timestamp", "timestamptz", "timestamptz(0)", "time", "interval"),
            List.of("boolean", "jsonb", "json", "uuid", "int[]", "text[]"));
    private static final List<String> CONDITIONS = List.of("v = #", "v<>#", "# < v", "NOT v >= #", "v IN (#)",
            "v IN (#, #)", "v NOT IN (#, #, #)",
            "v = ANY(ARRAY[#,#])", "v = ANY(#)", "v BETWEEN # AND #", "v NOT BETWEEN SYMMETRIC # AND #", "v LIKE #",
            "v NOT ILIKE #", "v @> #",
            "v::text = #", "v = # OR v > #", "id IN (SELECT id FROM t WHERE v <= #)", "starts_with(v, #)");
    private static final List<String> CHANGES = List.of("UPDATE t SET v = # WHERE id = 1",
            "UPDATE t SET v = v + # WHERE id < 3", "UPDATE t SET v = v - # WHERE id = 2",
            "UPDATE t SET v = v || # RETURNING v", "INSERT INTO t VALUES (100, #)",
            "INSERT INTO t (v, id) VALUES (#, 100), (#, 101), (NULL, 102) RETURNING *",
            "INSERT INTO t VALUES (1, #), (100, #) ON CONFLICT DO NOTHING",
            "INSERT INTO t VALUES (1, #) ON CONFLICT (id) DO UPDATE SET v = #");

    private final Random random = new Random(RunSeed.get());

    @Test
    void sameOutcomes() {
        List<String> differences = new ArrayList<>();
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            try (PlanModes modes = new PlanModes(sql, sql::openSession)) {
                modes.inBoth("SET TIME ZONE 'Asia/Tokyo'");
                sql.update(modes.sharing, "CREATE TYPE mood AS ENUM ('b', 'a')");
                int perType = STATEMENTS / TYPES.stream().mapToInt(List::size).sum();
                for (int family = 0; family < TYPES.size(); family++) {
                    for (String type : TYPES.get(family)) {
                        createTable(sql, modes.sharing, type, CONSTANTS.get(family));
                        for (int i = 0; i < perType; i++) {
                            try {
                                modes.assertSame(statement(CONSTANTS.get(family)), "TABLE t");
                            } catch (AssertionError e) {
                                differences.add("\n" + type + ": " + e.getMessage());
                            }
                        }
                    }
                }
                assertEquals(List.of(), differences, "seed " + RunSeed.get());
                assertTrue(modes.shared > STATEMENTS / 5, "only " + modes.shared + " statements shared a plan");
            }
        }
    }

    private void createTable(SqlUnderTest sql, SqlSession session, String type, List<String> constants) {
        sql.update(session, "DROP TABLE IF EXISTS t");
        sql.update(session, "CREATE TABLE t (id int PRIMARY KEY, v " + type + ")");
        if (!TYPES.getLast().contains(type) && !type.equals("interval") && random.nextBoolean()) {
            sql.update(session, "CREATE INDEX ON t (v)");
        }
        sql.update(session, "INSERT INTO t VALUES (0, NULL)");
        long id = 1;
        for (String constant : constants) {
            try {
                id += sql.update(session, "INSERT INTO t VALUES (" + id + ", " + constant + ")");
            } catch (SqlFailure _) {
                // The table gets the constants that are valid for its type.
            }
        }
    }

    private String statement(List<String> suitable) {
        String form = random.nextInt(3) == 0 ? pick(CHANGES) : "SELECT id FROM t WHERE " + pick(CONDITIONS);
        return Pattern.compile("#").matcher(form)
                .replaceAll(_ -> Matcher.quoteReplacement(pick(random.nextInt(6) == 0 ? pick(CONSTANTS) : suitable)));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
