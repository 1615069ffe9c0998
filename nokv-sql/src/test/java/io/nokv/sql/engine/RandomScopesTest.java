package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.SystemColumnList;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Puts a name into a random place of a subquery, below a query whose table may have that name too. Qualifying it with its innermost table must not change
 * the result, in a statement or in a view. {@code -Dnokv.seconds=600} runs longer.
 */
@Tag(Tier.INTEGRATION)
class RandomScopesTest {
    /** The items of FROM, by the relation whose columns they have. */
    private static final Map<String, List<String>> ITEMS = new TreeMap<>(Map.ofEntries(
            Map.entry("files", List.of("files i", "nokv.files i", "all_mounts.files i",
                    "files FOR SYSTEM_TIME AS OF now() i", "files i TABLESAMPLE BERNOULLI (100)")),
            Map.entry("inodes", List.of("inodes i")), Map.entry("snapshots", List.of("nokv.snapshots i")),
            Map.entry("changes", List.of("nokv.changes i")), Map.entry("consumers", List.of("nokv.consumers i")),
            Map.entry("set_aside_changes", List.of("nokv.set_aside_changes i")),
            Map.entry("sources", List.of("nokv.sources i")), Map.entry("du", List.of("DU('/') i")),
            Map.entry("draft_conflicts", List.of("DRAFT_CONFLICTS('/w') i")),
            Map.entry("mount_storage", List.of("MOUNT_STORAGE() i"))));

    /** Queries of one text, in which {@code #} is the inner table and {@code $} the name. */
    private static final List<String> INNER = List.of("SELECT min($::text) FROM #",
            "SELECT $::text FROM # ORDER BY 1 LIMIT 1", "SELECT count(*)::text FROM # WHERE $::text = 'outer'",
            "SELECT count(*)::text FROM # JOIN one ON $::text = 'outer'",
            "SELECT count(*)::text FROM one LEFT JOIN # ON $::text <> 'outer'",
            "SELECT count(*)::text FROM # GROUP BY $::text ORDER BY 1 LIMIT 1",
            "SELECT 'found' FROM # HAVING min($::text) = 'outer'",
            "SELECT count(*) OVER (PARTITION BY $::text)::text FROM # ORDER BY 1 LIMIT 1",
            "SELECT min((SELECT $::text FROM one)) FROM #", "SELECT min(x) FROM #, LATERAL (SELECT $::text AS x) l",
            "SELECT min(x) FROM #, LATERAL (VALUES ($::text)) l (x)", "SELECT min(x) FROM #, unnest(ARRAY[$::text]) x",
            "SELECT min(x) FROM (SELECT $::text AS x FROM # UNION ALL SELECT NULL) u",
            "WITH c AS (SELECT $::text AS x FROM #) SELECT min(x) FROM c");

    /** Statements on the table {@code o}, with the subquery {@code @}. */
    private static final List<String> OUTER = List.of("SELECT (@) FROM o", "SELECT k FROM o WHERE 'outer' IN (@)",
            "SELECT x FROM o, LATERAL (@) q (x)", "SELECT (SELECT (@) FROM one) FROM o",
            "SELECT k FROM o JOIN one ON (@) IN ('outer', '0')", "WITH w AS (SELECT * FROM o) SELECT (@) FROM w",
            "DELETE FROM o WHERE (@) IN ('outer', '0') RETURNING k", "UPDATE o SET r = (@) RETURNING r",
            "INSERT INTO o (k) VALUES (1) ON CONFLICT (k) DO UPDATE SET r = (@) RETURNING r",
            "MERGE INTO o USING one ON k = n WHEN MATCHED THEN UPDATE SET r = (@) RETURNING r");

    @Test
    void aNameNeverPassesOverItsInnermostTable() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", Tier.size(0, 60)));
        TestSeed.check(RandomScopesTest.class, random -> {
            Map<String, Integer> counts = new TreeMap<>();
            List<String> differences = new ArrayList<>();
            do {
                try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
                    fill(sql);
                    for (int i = 0; i < 200; i++) {
                        counts.merge(compare(sql, random, differences), 1, Integer::sum);
                    }
                }
                assertEquals(List.of(), differences);
            } while (System.nanoTime() - end < 0);
            System.out.println(counts);
            assertTrue(Math.min(counts.get("contested"), counts.get("equal")) > counts.getOrDefault("invalid", 0),
                    counts::toString);
        });
    }

    private static void fill(SqlUnderTest sql) {
        List.of("INSERT INTO nokv.journals (retention_ms) VALUES (1000000000)",
                "INSERT INTO nokv.consumers (name) VALUES ('c')", "CREATE TABLE one AS SELECT 1 AS n",
                "INSERT INTO files (path, size, location, etag) VALUES ('/d/a', 1, 's3://b/a', 'x'), ('/d/b', 2, 's3://b/b', 'y')")
                .forEach(sql::update);
        sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/d', label => 'v1', fixed => true, message => 'first')");
        sql.rows("SELECT * FROM CREATE_DRAFT('/d', '/w')");
        sql.fs.clock.passMillis(1_000);
    }

    private static String compare(SqlUnderTest sql, Random random, List<String> differences) {
        String relation = random.nextBoolean() ? "files" : pick(List.copyOf(ITEMS.keySet()), random);
        String item = pick(ITEMS.get(relation), random);
        boolean isSystem = random.nextInt(4) > 0;
        List<String> system = systemColumns(item);
        String name = pick(isSystem && !system.isEmpty() ? system : sql.columns("SELECT * FROM " + item), random);
        boolean competes = random.nextInt(3) > 0;
        sql.update("DROP TABLE IF EXISTS o");
        sql.update("CREATE TABLE o (k int PRIMARY KEY, r text, \"" + (competes ? name : "other") + "\" text)");
        sql.update("INSERT INTO o VALUES (1, '', 'outer')");
        String statement = pick(OUTER, random).replace("@", pick(INNER, random)).replace("#", item);
        String bare = statement.replace("$", random.nextBoolean() ? name : name.toUpperCase(Locale.ROOT));
        String expected = result(sql, statement.replace("$", "i." + name));
        String actual = result(sql, bare);
        boolean isInvalid = !expected.startsWith("[");
        if (isInvalid ? actual.startsWith("[") : !actual.equals(expected)) {
            differences.add("\n" + bare + (competes ? "" : " without an outer column") + " gives " + actual
                    + ", and qualified " + expected);
        }
        if (!isInvalid && bare.startsWith("SELECT") && !bare.contains("DRAFT_CONFLICTS")) {
            String ofView = result(sql, "CREATE VIEW v (c) AS " + bare, "TABLE v");
            if (!ofView.equals(expected)) {
                differences.add("\nthe view " + bare + " gives " + ofView + ", and qualified " + expected);
            }
        }
        return isInvalid ? "invalid" : isSystem && competes ? "contested" : "equal";
    }

    private static List<String> systemColumns(String item) {
        String name = item.replaceAll("^\\w+\\.|[ (].*", "").toLowerCase(Locale.ROOT);
        return Stream.of(TableFunction.values()).filter(function -> function.name().equalsIgnoreCase(name)).findFirst()
                .map(function -> function.columns().stream().filter(TableColumn::isSystem).map(TableColumn::name)
                        .toList())
                .orElseGet(() -> SystemColumnList.of(name).stream().map(Column::label).toList());
    }

    private static String result(SqlUnderTest sql, String... statements) {
        sql.update("BEGIN");
        try {
            return Stream.of(statements).map(statement -> sql.lines(statement).toString()).toList().getLast();
        } catch (SqlFailure e) {
            return e.sqlState();
        } finally {
            sql.update("ROLLBACK");
        }
    }

    private static String pick(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
