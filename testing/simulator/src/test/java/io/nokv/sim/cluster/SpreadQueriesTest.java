package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sim.cluster.BudgetTable.Column;
import io.nokv.sim.cluster.BudgetTable.Tolerance;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The invariant of distributed queries: their sequential round trips do not depend on the number of regions, and their bytes do not depend on the number
 * of files or rows. Only the network takes virtual time, so the duration of a statement gives its round trips between nodes.
 *
 * <p>{@code -Dnokv.trace=true} prints the calls of each statement.
 */
@Tag(Tier.INTEGRATION)
final class SpreadQueriesTest {
    private static final BudgetTable BUDGETS = new BudgetTable("spread-queries.txt",
            new Column("three stores", Tolerance.EXACT), new Column("five stores", Tolerance.EXACT),
            new Column("gateway", Tolerance.EXACT));
    private static final long ROUND_TRIP_NANOS = 200_000;
    private static final int WARM_UP = 3;
    private static final int SAMPLES = 3;
    /** Counts and sums need a longer encoding now and then. */
    private static final double MAX_BYTES_GROWTH = 1.03;
    /** The ancestors of the first files, and one page of their directory. All entries take over 600,000 bytes. */
    private static final long MAX_BYTES_OF_FIRST = 40_000;
    private static final Set<NodeCall> READS = EnumSet.of(NodeCall.GET, NodeCall.SCAN, NodeCall.READ_RANGES,
            NodeCall.CHANGED_KEYS, NodeCall.FRAGMENT, NodeCall.FRAGMENTS, NodeCall.SHARING_FRAGMENTS,
            NodeCall.POSITIONS);
    private static final String FILES = " FROM nokv.files WHERE path LIKE '/data/%'";
    private static final List<String> USERS = List.of("admin", "ada", "bea");

    private enum Query {
        OWNERS("space by owner", "SELECT uid, count(*), sum(size)" + FILES + " GROUP BY uid ORDER BY uid"),
        BUCKETS("space by computed group", "SELECT size / 300, count(*)" + FILES + " GROUP BY 1 ORDER BY 1"),
        VIEW("space by owner, in a view", "SELECT uid, sum(size) FROM large GROUP BY uid ORDER BY uid"),
        LARGEST("ten largest", "SELECT path, size" + FILES + " ORDER BY size DESC, path LIMIT 10"),
        SEARCH("search by name", "SELECT path" + FILES + " AND name LIKE '%eedl%'"),
        PATTERN("search by path pattern", "SELECT path FROM nokv.files WHERE path LIKE '%/run/%eedl%'"),
        PATTERN_SUM("space by path pattern",
                "SELECT count(*), sum(size) FROM nokv.files WHERE path LIKE '/data/%/c/%1'"),
        DEPTH("files at a depth", "SELECT count(*) FROM nokv.files WHERE depth = 9"),
        SUBQUERY("files above the average",
                "SELECT count(*) FROM nokv.files WHERE size > (SELECT avg(size) FROM nokv.files)"),
        FIRST("first ten files", "SELECT size > 0 FROM nokv.files WHERE type = 'FILE' LIMIT 10"),
        USAGE("DU", "SELECT files, directories, bytes FROM DU('/data')"),
        USAGE_BY_CHILD("DU with a depth", "SELECT path, files, bytes FROM DU('/data', 1)"),
        PATH("file by path", "SELECT size FROM nokv.files WHERE path = '" + SpreadSqlCluster.TOP + "/p8/a/b/c/run/f1'"),
        JOIN("join by path", "SELECT count(*), sum(f.size) FROM labels l JOIN nokv.files f ON f.path = l.path"
                + " WHERE l.id BETWEEN 2 AND 200 AND l.id % 2 = 0"),
        INDEX_JOIN("join by index",
                "SELECT count(*), sum(b.score) FROM labels a LEFT JOIN labels b ON b.id = a.id * 7 % 3000"
                        + " WHERE a.id BETWEEN 2 AND 200 AND a.id % 2 = 0"),
        TABLE_SUM("grouped sum of a table", "SELECT class, sum(score) FROM labels GROUP BY class ORDER BY class"),
        TABLE_TOP("top rows of a table", "SELECT id FROM labels ORDER BY score DESC, id LIMIT 5"),
        TABLE_SEARCH("search in a table", "SELECT id FROM labels WHERE score = 299 AND id % 2 = 0");

        final String label;
        final String sql;

        Query(String label, String sql) {
            this.label = label;
            this.sql = sql;
        }
    }

    private record Cost(long trips, long bytes, List<List<Object>> rows) {}

    private SpreadSqlCluster cluster;

    @Test
    void tripsIgnoreRegionsAndBytesIgnoreFiles() {
        Map<String, List<Long>> trips = new LinkedHashMap<>();
        // On three stores, each node computes everything itself, so its results are the reference.
        Map<String, Cost> local = new LinkedHashMap<>();
        run(3, () -> {
            local.putAll(measureAll(cluster.store()));
            cluster.doubleRegions();
            requireSame(local, measureAll(cluster.store()));
        });
        local.forEach((name, cost) -> trips.put(name, new ArrayList<>(List.of(cost.trips))));
        run(5, () -> {
            assertTrue(cluster.leaders().size() >= 24, () -> cluster.leaders().size() + " regions");
            long store = cluster.store();
            Map<String, Cost> atStore = measureAll(store);
            Map<String, Cost> atGateway = measureAll(cluster.gateway());
            local.forEach((name, cost) -> {
                assertFalse(cost.rows.isEmpty(), name);
                assertEquals(cost.rows, atStore.get(name).rows, name);
                assertEquals(cost.rows, atGateway.get(name).rows, name);
                trips.get(name).addAll(List.of(atStore.get(name).trips, atGateway.get(name).trips));
            });
            USERS.forEach(user -> {
                long bytes = atGateway.get(user + ": " + Query.FIRST.label).bytes;
                assertTrue(bytes <= MAX_BYTES_OF_FIRST, () -> user + " fetches " + bytes + " bytes for ten files");
            });
            cluster.doubleRegions();
            Map<String, Cost> split = measureAll(cluster.gateway());
            requireSame(atGateway, split);
            requireSame(atStore, measureAll(store));
            cluster.doubleFilesAndRows();
            measureAll(cluster.gateway()).forEach((name, cost) -> assertTrue(
                    // The joins read a range of the table, which has doubled too.
                    name.contains(Query.JOIN.label) || name.contains(Query.INDEX_JOIN.label)
                            || cost.bytes <= MAX_BYTES_GROWTH * split.get(name).bytes,
                    () -> name + " moves " + cost.bytes + " bytes instead of " + split.get(name).bytes));
            checkUsageWithHardLinks();
        });
        BUDGETS.check(trips);
    }

    /** The counters of a directory omit the files that were linked into it. The user with a uid cannot list project 1. */
    private void checkUsageWithHardLinks() {
        SqlClient admin = cluster.connect(cluster.gateway(), "admin");
        SqlClient bea = cluster.connect(cluster.gateway(), "bea");
        for (int source : List.of(1, 2)) {
            var _ = cluster.run(admin, "INSERT INTO nokv.dentries (parent, name, inode) VALUES (INODE_OF('"
                    + SpreadSqlCluster.TOP + "/p3/run'), 'link" + source + "', INODE_OF('" + SpreadSqlCluster.TOP + "/p"
                    + source + "/run/f1'))");
            List<List<Object>> expected = cluster.run(bea, "SELECT count(*), sum(size)::bigint FROM (SELECT DISTINCT"
                    + " inode, size FROM nokv.files WHERE path LIKE '/data/%') f");
            assertEquals(expected, cluster.run(bea, "SELECT files + directories - 1, bytes FROM DU('/data')"));
            assertEquals(expected,
                    cluster.run(bea, "SELECT files + directories - 1, bytes FROM DU('/data', 1) WHERE depth = 0"));
        }
    }

    private static void requireSame(Map<String, Cost> before, Map<String, Cost> after) {
        after.forEach((name, cost) -> {
            assertEquals(before.get(name).rows, cost.rows, name);
            assertTrue(cost.trips <= before.get(name).trips,
                    () -> name + " takes " + cost.trips + " round trips instead of " + before.get(name).trips);
        });
    }

    private void run(int stores, Runnable work) {
        World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
        cluster = new SpreadSqlCluster(world, stores);
        world.run(() -> {
            cluster.start();
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            world.net().setFixedDelay(ROUND_TRIP_NANOS / 2);
            work.run();
        });
    }

    private Map<String, Cost> measureAll(long node) {
        // The stores fill their caches meanwhile.
        cluster.pause(5 * SimulatedCluster.SECOND);
        Map<String, Cost> costs = new LinkedHashMap<>();
        for (String user : USERS) {
            SqlClient client = cluster.connect(node, user);
            for (Query query : Query.values()) {
                List<Cost> samples = new ArrayList<>();
                for (int i = -WARM_UP; i < SAMPLES; i++) {
                    samples.add(measure(client, query, i == SAMPLES - 1 ? user : null));
                }
                List<Cost> warm = samples.subList(WARM_UP, samples.size());
                assertEquals(samples.getFirst().rows, samples.getLast().rows, query.sql);
                List<Long> medians = BudgetTable
                        .medians(warm.stream().map(cost -> List.of(cost.trips, cost.bytes)).toList());
                costs.put(user + ": " + query.label, new Cost(medians.get(0), medians.get(1), warm.getLast().rows));
            }
        }
        return costs;
    }

    /** @param user names the run in the trace; null for no trace */
    private Cost measure(SqlClient client, Query query, @Nullable String user) {
        cluster.pause(ROUND_TRIP_NANOS);
        long start = cluster.world().nowNanos();
        long[] bytes = {0};
        List<String> trace = new ArrayList<>();
        Runnable stop = cluster.calls().observe(message -> {
            bytes[0] += READS.contains(message.call()) ? message.bytes().length : 0;
            if (message.isRequest(message.call())) {
                trace.add("%.1f %s %d>%d".formatted((cluster.world().nowNanos() - start) / (double) ROUND_TRIP_NANOS,
                        message.call(), message.caller(), message.callee()));
            }
        });
        Cost cost = cluster.on(client.node(), _ -> {
            List<List<Object>> rows = client.run(query.sql);
            return new Cost(Math.round((cluster.world().nowNanos() - start) / (double) ROUND_TRIP_NANOS), bytes[0],
                    rows);
        });
        stop.run();
        if (user != null && Boolean.getBoolean("nokv.trace")) {
            System.out.printf("%s: %s, node %d, %d regions: %d trips, %d bytes: %s%n", user, query.label, client.node(),
                    cluster.leaders().size(), cost.trips, cost.bytes, String.join(", ", trace));
        }
        return cost;
    }
}
