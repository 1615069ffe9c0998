package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.parse.FunctionEffects;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.pgcatalog.CatalogFunctions;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.Effect;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Calls every function with an effect under random subqueries, joins and limits. The same statement without the call says which rows pass. All other rows
 * then get an argument that divides by zero, so any call for them fails the statement. {@code -Dnokv.seconds=600} runs longer.
 */
@Tag(Tier.INTEGRATION)
class RandomEffectsTest {
    private static final int ROWS = 4;
    private static final String SNAPSHOT = "SELECT root_inode, read_version FROM SNAPSHOT_SUBTREE(?)";
    private static final String LEASE = "SELECT lease, 0 FROM ACQUIRE_LEASE(60, ?)";
    private static final String DRAFT = "SELECT 0, 0 FROM CREATE_DRAFT(?, ? || '-w')";

    /**
     * A call, whose arguments are a row's directory {@code $p} and its numbers {@code $a} and {@code $b}.
     *
     * @param setUp a query of the numbers, whose parameters are the directory
     */
    private record Call(String text, String setUp) {
        Call(String text) {
            this(text, "SELECT INODE_OF(?), 1");
        }

        String name() {
            return text.substring(0, text.indexOf('(')).toUpperCase(Locale.ROOT);
        }

        boolean followsPostgres() {
            return FunctionEffects.has(name(), Effect.POSTGRES_PLACEMENT);
        }

        boolean needsTransaction() {
            return Set.of("LABEL_COMMIT", "CLAIM_CHANGES").contains(name());
        }
    }

    private static final List<Call> CALLS = Stream.of(
            Stream.of(new Call("RETIRE_SNAPSHOT('m', $a, $b)", SNAPSHOT), new Call("RESTORE_SUBTREE($p, $b)", SNAPSHOT),
                    new Call("ROLLBACK_PATH($p, $b)", SNAPSHOT), new Call("RENEW_LEASE('m', $a)", LEASE),
                    new Call("END_LEASE('m', $a)", LEASE), new Call("MERGE_DRAFT($p || '-w')", DRAFT),
                    new Call("DROP_DRAFT($p || '-w')", DRAFT),
                    new Call("DROP_DETACHED('m', $a)", "SELECT INODE_OF(?), 0 FROM SCHEDULE_SNAPSHOTS(?, 1)")),
            Stream.of("SNAPSHOT_SUBTREE($p)", "SCHEDULE_SNAPSHOTS($p, 1)", "SET_MOUNT_STORAGE('m', inline_bytes => $b)",
                    "SET_TABLE_LIMIT('m', $a)", "ACQUIRE_LEASE(60, $p)", "CLONE_SUBTREE($p, $p || '-w')",
                    "CREATE_DRAFT($p, $p || '-w')", "ATTACH_DRAFT($p, $p || '-empty')", "LABEL_COMMIT($p, 'label')",
                    "CLAIM_CHANGES('c', $b)", "drop_source($p)", "resume_grants($p)", "compare_source($p)",
                    // These would need a follower or another connection.
                    "wait_for_source(nullif(left($p, 1), '/'))", "pg_cancel_backend(nullif($b, 1)::int)",
                    "pg_terminate_backend(nullif($b, 1)::int)", "nextval(left('q', $b::int))", "setval('q', $b)",
                    "setseed($b)", "set_config('application_name', $p, false)", "pg_advisory_unlock_all() || $p")
                    .map(Call::new),
            Stream.of("advisory_lock", "advisory_xact_lock", "try_advisory_lock", "try_advisory_xact_lock",
                    "advisory_unlock").flatMap(name -> Stream.of(name, name + "_shared"))
                    .map(name -> new Call("pg_" + name + "($a)")))
            .flatMap(calls -> calls).toList();

    /** Each has the table {@code s}, and the query {@code @} of one row with the column {@code res}. */
    private static final List<String> PLACES = List.of("r.res FROM s CROSS JOIN LATERAL (@) r",
            "r.res FROM s LEFT JOIN LATERAL (@) r ON true", "(@) AS res FROM s",
            "'' AS res FROM s JOIN (VALUES (1), (2)) one (n) ON n = 1 AND (@) IS DISTINCT FROM 'x'",
            "r.res FROM s CROSS JOIN LATERAL (SELECT i.res FROM t, LATERAL (@) i WHERE t.id = s.k) r");
    private static final List<String> JOINS = List.of("", "", " JOIN t ON t.v = s.k", " CROSS JOIN t",
            " JOIN t ON t.v > s.k AND t.id <> #", " LEFT JOIN t ON t.v = s.k",
            " CROSS JOIN LATERAL (SELECT * FROM t WHERE t.v = s.k LIMIT 2) t");
    private static final List<String> PLAIN_CONDITIONS = List.of("true", "s.k <> #", "s.k % 2 = 0", "s.k IN (#, #, #)");
    private static final List<String> SUBQUERIES = List.of("s.k IN (SELECT v FROM t)",
            "s.k NOT IN (SELECT id FROM t ORDER BY 1 LIMIT 2)", "NOT EXISTS (SELECT FROM t u WHERE u.v = s.k)",
            "EXISTS (SELECT FROM t u WHERE u.v > s.k)", "s.k < (SELECT max(v) FROM t)",
            "EXISTS (SELECT FROM t WHERE v = #)", "(s.k = # OR s.k IN (SELECT v FROM t))", "random() * 0 + s.k <> #");
    /** A call cannot always move past these, so a later condition may be rejected. */
    private static final List<String> BARRIERS = List.of("SELECT DISTINCT * FROM (@) b",
            "SELECT k, max(res) AS res FROM (@) b GROUP BY k", "SELECT * FROM (@) b ORDER BY k LIMIT 3",
            "SELECT *, count(*) OVER () FROM (@) b", "SELECT k, res FROM (@) b UNION ALL SELECT 9, ''",
            "SELECT * FROM (@) b ORDER BY k DESC", "SELECT b.* FROM (@) b FULL JOIN t ON t.id = b.k",
            "SELECT b.* FROM (@) b RIGHT JOIN t ON t.v = b.k");

    private int rejected;
    private int narrowed;

    @Test
    void everyFunctionWithAnEffectIsGenerated() {
        assertEquals(
                Stream.concat(Stream.of(TableFunction.values()).map(Enum::name),
                        CatalogFunctions.withBuiltins(Dialect.POSTGRESQL).names().stream())
                        .filter(name -> FunctionEffects.has(name, Effect.CHANGE)).sorted().toList(),
                CALLS.stream().map(Call::name).sorted().toList());
    }

    @Test
    void noFunctionRunsForAnExcludedRow() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", Tier.size(0, 60)));
        TestSeed.check(RandomEffectsTest.class, random -> {
            int count = 0;
            do {
                try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
                    List.of("CREATE TABLE s (k int PRIMARY KEY, ok int, p text, a bigint, b bigint)",
                            "CREATE TABLE t (id int PRIMARY KEY, v int)", "CREATE TEMP SEQUENCE q",
                            "INSERT INTO nokv.journals (retention_ms) VALUES (1000000000)",
                            "INSERT INTO nokv.consumers (name) VALUES ('c')").forEach(sql::update);
                    for (Call call : CALLS) {
                        for (int i = call.followsPostgres() ? 1 : 5; i > 0; i--) {
                            fill(sql, call, "/d" + count++ + "-", random);
                            check(sql, call, random);
                        }
                    }
                }
            } while (System.nanoTime() - end < 0);
            String summary = count + " statements, " + rejected + " rejected, " + narrowed + " with some rows excluded";
            System.out.println(summary);
            assertTrue(narrowed > count / 5, summary);
        });
    }

    private static void fill(SqlUnderTest sql, Call call, String prefix, Random random) {
        List.of("DELETE FROM s", "DELETE FROM t").forEach(sql::update);
        for (int k = 1; k <= ROWS; k++) {
            String path = prefix + k;
            long directory = sql.fs.mkdir(NamespaceUnderTest.ROOT, path.substring(1));
            List<Object> numbers = sql.rows(call.setUp,
                    call.setUp.chars().filter(c -> c == '?').mapToObj(_ -> path).toArray()).getFirst();
            switch (call.name()) {
                case "DROP_DETACHED" -> sql.update("DELETE FROM files WHERE path = ?", path);
                case "DROP_SOURCE", "COMPARE_SOURCE" -> sql.fs.namespace().sources().change(NamespaceUnderTest.MOUNT,
                        directory, new SourceChange.Claim(path, "poll", "follower" + path, 60_000));
                default -> {
                    sql.fs.file(directory, "f");
                    sql.fs.mkdir(NamespaceUnderTest.ROOT, path.substring(1) + "-empty");
                }
            }
            sql.update("INSERT INTO s VALUES (?, 0, ?, ?, ?)", k, path, numbers.getFirst(), numbers.getLast());
            sql.update("INSERT INTO t VALUES (?, ?)", k, random.nextInt(1, ROWS + 1));
        }
    }

    private void check(SqlUnderTest sql, Call call, Random random) {
        FunctionOperator table = FunctionOperator.find(call.name());
        boolean isConstant = call.needsTransaction() || (table != null && random.nextInt(6) == 0);
        boolean isDirect = table == null && (call.followsPostgres() || random.nextBoolean());
        int place = isDirect ? 2 : random.nextInt(isConstant ? 3 : PLACES.size());
        boolean keepsRows = (table == null || table.function().reportsEffectInOneRow() || place == 2) && place != 3;
        boolean mayFail = false;
        String query = "SELECT s.k, " + PLACES.get(place) + clauses(random, place != 2 || call.followsPostgres());
        for (int depth = random.nextInt(3); depth > 0; depth--) {
            if (call.followsPostgres()) {
                query = "SELECT * FROM (" + query + ") s WHERE " + pick(PLAIN_CONDITIONS, random);
                continue;
            }
            if (random.nextInt(3) == 0) {
                query = pick(BARRIERS, random).replace("@", query);
                mayFail = true;
            }
            query = (random.nextBoolean()
                    ? "SELECT s.k, s.res FROM (" + query + ") s"
                    : "WITH w" + depth + " AS (" + query + ") SELECT s.k, s.res FROM w" + depth + " s")
                    + clauses(random, true);
            if (random.nextInt(4) == 0) {
                query += " AND s.res IS DISTINCT FROM 'x'";
                keepsRows = false;
            }
        }
        query += " ORDER BY 1" + pick(List.of("", " DESC"), random) + (call.followsPostgres()
                ? ""
                : pick(isConstant ? List.of("", " LIMIT 0") : List.of("", " LIMIT #", " LIMIT # OFFSET 1"), random));
        mayFail |= query.contains("OFFSET") && !keepsRows;
        sql.update("SET plan_cache_mode = " + pick(List.of("force_generic_plan", "force_custom_plan"), random));

        List<Object> expected = keys(sql, query.replace("@", isDirect ? "s.p" : "SELECT s.p AS res"));
        long passing = expected.stream().distinct().mapToLong(k -> sql.update("UPDATE s SET ok = 1 WHERE k = ?", k))
                .sum();
        String argument = isConstant ? "(SELECT %s FROM s WHERE k = 1 / (SELECT max(ok) FROM s))" : null;
        String text = Pattern.compile("\\$([pab])").matcher(call.text).replaceAll(found -> argument != null
                ? argument.replace("%s", found.group(1))
                : found.group(1).equals("p") ? "substr(s.p, 1 / s.ok)" : "(s." + found.group(1) + " / s.ok)");
        String statement = query.replace("@", table != null
                ? "SELECT upper(f." + table.function().columns().getFirst().name() + "::text) AS res FROM "
                        + text + " f"
                : isDirect ? "(" + text + ")::text" : "SELECT " + text + "::text AS res");
        try {
            sql.session.prepare(statement);
        } catch (SqlFailure e) {
            assertTrue(mayFail && e.getMessage().contains("after its effect"), e.getMessage() + ": " + statement);
            rejected++;
            return;
        }
        sql.session.setAutoCommit(!call.needsTransaction());
        assertEquals(expected, keys(sql, statement), statement);
        sql.session.rollback();
        sql.session.setAutoCommit(true);
        narrowed += passing > 0 && passing < ROWS ? 1 : 0;
    }

    private static List<Object> keys(SqlUnderTest sql, String query) {
        return assertDoesNotThrow(() -> sql.rows(query), query).stream().map(List::getFirst).toList();
    }

    /** Returns a join and a WHERE clause. A join below a select list would repeat its calls, which most functions reject. */
    private static String clauses(Random random, boolean mayJoin) {
        String join = mayJoin ? pick(JOINS, random) : "";
        return join + " WHERE " + (!join.isEmpty() && random.nextInt(3) == 0
                ? pick(List.of("t.id IS DISTINCT FROM #", "coalesce(t.v, 0) < s.k + # - 2"), random)
                : pick(random.nextBoolean() ? PLAIN_CONDITIONS : SUBQUERIES, random));
    }

    private static String pick(List<String> forms, Random random) {
        return Pattern.compile("#").matcher(forms.get(random.nextInt(forms.size())))
                .replaceAll(_ -> Integer.toString(random.nextInt(1, ROWS + 1)));
    }
}
