package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SpreadSqlCluster.FILES;
import static io.nokv.sim.cluster.SpreadSqlCluster.PROJECTS;
import static io.nokv.sim.cluster.SpreadSqlCluster.ROWS;
import static io.nokv.sim.cluster.SpreadSqlCluster.TOP;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Promise;
import io.nokv.control.regions.Replicas;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.record.Keys;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.sql.api.SqlFailure;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The results of distributed queries at a node without replicas, in the situations that their fragments and caches must notice. */
@Tag(Tier.INTEGRATION)
final class SpreadScansTest {
    private static final String COUNT = "SELECT count(*) FROM nokv.files WHERE type = 'FILE' AND size > 0";
    private static final String LARGEST = "SELECT path FROM nokv.files ORDER BY size DESC, path LIMIT 1";
    private static final List<String> QUERIES = List.of(COUNT, LARGEST,
            "SELECT uid, count(DISTINCT size), max(name) FROM nokv.files GROUP BY uid",
            "SELECT size FROM nokv.files ORDER BY size DESC LIMIT 7 OFFSET 3",
            "SELECT name FROM nokv.files ORDER BY name DESC LIMIT 3",
            "SELECT path FROM SUBTREE('" + TOP + "') ORDER BY size, path LIMIT 4",
            "SELECT path, xattrs::text FROM nokv.files WHERE name = 'needle'",
            "SELECT path FROM nokv.files WHERE name = 'needle' LIMIT 2",
            "SELECT id, count(*) FROM labels WHERE score > 297 GROUP BY id",
            "SELECT count(*), sum(id) FROM labels WHERE class >= 'c0' AND score > 210",
            "SELECT id FROM labels WHERE score = 250 ORDER BY id LIMIT 15");

    /** Conditions that the regions evaluate with the paths of their directories, or with the value of a subquery. */
    private static final List<String> CONDITIONS = List.of("path LIKE '%/p1_/run/f_7'", "path LIKE '%/é%/%'",
            "path LIKE '" + TOP + "/%/c/%99' AND size > 400", "path ~ '^/data/.*/p[1-3]./.*dle$'",
            "path_matches(path, '/data/**/p?/*')", "depth <= 8", "depth = 1", "depth > 9 AND name LIKE 'f1_'",
            "depth IN (3, 7) AND path NOT LIKE '%2'", "depth = 9 AND substr(name, 2) ~ '^1.$' AND uid = 1",
            "size > (SELECT max(size) - 2 FROM nokv.files WHERE depth = 9)",
            "depth = (SELECT max(depth) FROM nokv.files) AND size < (SELECT min(score) + 9 FROM labels)",
            "name = coalesce((SELECT class FROM labels WHERE id = -1), 'needle')");

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
    private final SpreadSqlCluster cluster = new SpreadSqlCluster(world, 5);
    private SqlClient admin;
    private SqlClient ada;

    /** The cases share one cluster, because filling it takes most of the time. */
    @Test
    void distributedQueriesAreExact() {
        world.run(() -> {
            cluster.start();
            admin = cluster.connect(cluster.gateway(), "admin");
            ada = cluster.connect(cluster.gateway(), "ada");
            leadersCacheTheirRegionsBeforeTheFirstQuery();
            explainAnalyzeCountsTheCachedRowsOfOtherNodes();
            explainAnalyzeCountsTheMatchesOfOtherNodes();
            fragmentsReturnTheRowsOfTheFallbackInItsOrder();
            regionsFindThePathsOfAWalk();
            aParameterMayBeAPrefixOrAnotherPattern();
            aSubQueryFailsOnlyIfARowNeedsIt();
            fragmentsSeeTheWritesOfTheirTransaction();
            aDataErrorHasItsUsualState();
            pathsFollowRenamesAndReplacedDirectories();
            aRevokeFailsARunningScan();
        });
    }

    private Object value(SqlClient client, String sql) {
        return cluster.run(client, sql).getFirst().getFirst();
    }

    private List<String> cachedPages(long node) {
        return cluster.on(node, process -> process.node().ports().vfs().exists("columns")
                ? process.node().ports().vfs().list("columns").stream().filter(name -> name.endsWith(".col")).toList()
                : List.of());
    }

    private void leadersCacheTheirRegionsBeforeTheFirstQuery() {
        cluster.pause(5 * SimulatedCluster.SECOND);
        byte[] key = MountKeys.of(cluster.projects().get(PROJECTS / 2));
        SimulatedCluster.Leader leader = cluster.awaitLeader(key);
        assertFalse(cachedPages(leader.process().id()).isEmpty());

        // The follower may have cached the region while it led it, so the region first gets more files.
        cluster.run(admin,
                "INSERT INTO nokv.files (path) SELECT PATH_OF('" + MOUNT + "', " + cluster.projects().get(PROJECTS / 2)
                        + ") || '/empty' || n FROM generate_series(1, 900) n");
        long follower = Replicas.voters(cluster.stores().machine(leader.process().id()).store()
                .status(leader.region().region().id()).region()).stream().filter(id -> id != leader.process().id())
                .findFirst().orElseThrow();
        List<String> before = cachedPages(follower);
        cluster.lead(key, follower);
        cluster.pause(5 * SimulatedCluster.SECOND);
        assertFalse(before.containsAll(cachedPages(follower)), "the new leader wrote no page");
    }

    private void explainAnalyzeCountsTheCachedRowsOfOtherNodes() {
        cluster.run(admin, "CREATE TABLE scores (id bigint PRIMARY KEY, score bigint)");
        cluster.run(admin, "INSERT INTO scores SELECT n, n % 7 FROM generate_series(1, 2000) n");
        List<String> plans = Stream
                .generate(() -> cluster.run(admin, "EXPLAIN ANALYZE SELECT sum(score) FROM scores").toString()).limit(4)
                .toList();
        assertFalse(plans.getFirst().contains(" cached="), plans::getFirst);
        assertTrue(plans.getLast().contains(" cached="), plans::getLast);
    }

    private void explainAnalyzeCountsTheMatchesOfOtherNodes() {
        for (SqlClient client : List.of(admin, ada)) {
            for (String condition : List.of("size > 700", "path LIKE '%/needle'")) {
                String count = "SELECT count(*) FROM nokv.files WHERE " + condition;
                String plan = cluster.run(client, "EXPLAIN ANALYZE " + count).toString();
                assertTrue(plan.contains("access[scan] (rows=" + value(client, count) + " "), plan);
            }
        }
    }

    /** The results of declined fragments come from fetched rows. One directory and one index are divided between regions. */
    private void fragmentsReturnTheRowsOfTheFallbackInItsOrder() {
        cluster.run(admin, "CREATE INDEX ON labels (class)");
        long divided = (Long) value(admin, "SELECT INODE_OF('" + TOP + "/p3/run')");
        for (String name : List.of("f120", "f60")) {
            cluster.split(Bytes.concat(Keys.dentry(1, divided, FileName.of(name)), new byte[]{'/'}));
        }
        for (SqlClient client : List.of(admin, ada, cluster.connect(cluster.gateway(), "bea"))) {
            for (String query : QUERIES) {
                List<List<List<Object>>> results = new ArrayList<>();
                cluster.declineFragments(() -> true);
                results.add(cluster.run(client, query));
                cluster.declineFragments(() -> false);
                Set<NodeCall> now = Traffic.during(cluster, () -> results.add(cluster.run(client, query))).byKind()
                        .keySet();
                assertFalse(results.getFirst().isEmpty(), query);
                assertEquals(results.getFirst(), results.getLast(), query);
                assertTrue(now.contains(NodeCall.FRAGMENTS) || query.endsWith("LIMIT 2"), query + ": " + now);
            }
        }
        assertEquals((long) PROJECTS * FILES, value(ada, COUNT));
    }

    /** Runs a query that must use fragments. */
    private List<List<Object>> inRegions(SqlClient client, String query, Object... parameters) {
        List<List<Object>> rows = new ArrayList<>();
        Traffic traffic = Traffic.during(cluster,
                () -> rows.addAll(cluster.on(client.node(), _ -> client.run(query, parameters))));
        assertTrue(traffic.byKind().containsKey(NodeCall.FRAGMENTS), query + ": " + traffic.byKind());
        return rows;
    }

    /** The user {@code cat} has a uid and nested grants. One of them is below a directory that this user may not list. */
    private void regionsFindThePathsOfAWalk() {
        cluster.run(admin, "INSERT INTO nokv.files (path) VALUES ('" + TOP + "/p2/é\\xff/odd')");
        Stream.concat(Stream.of("CREATE USER cat", "ALTER USER cat UID 8 GID 8", "GRANT SELECT ON labels TO cat"),
                Stream.of("", "/p1/run", "/p2", "/p8/a/b")
                        .map(path -> "GRANT SELECT ON DIRECTORY '" + TOP + path + "' TO cat"))
                .forEach(statement -> cluster.run(admin, statement));
        int[] fragments = {0};
        for (SqlClient client : List.of(admin, cluster.connect(cluster.store(), "cat"))) {
            for (String condition : CONDITIONS) {
                String from = " FROM nokv.files WHERE " + condition;
                cluster.run(client, "SET enable_seqscan = off");
                List<List<Object>> walked = cluster.run(client, "SELECT path, depth" + from);
                cluster.run(client, "RESET enable_seqscan");
                assertFalse(walked.isEmpty() && client.equals(admin), condition);
                if (walked.isEmpty()) {
                    assertEquals(walked, cluster.run(client, "SELECT path, depth" + from), condition);
                    continue;
                }
                assertEquals(walked, inRegions(client, "SELECT path, depth" + from), condition);
                assertEquals(walked.subList(0, Math.min(3, walked.size())),
                        cluster.run(client, "SELECT path, depth" + from + " LIMIT 3"), condition);
                cluster.declineFragments(() -> fragments[0]++ % 3 == 0);
                assertEquals(List.of(List.of((long) walked.size())), inRegions(client, "SELECT count(*)" + from),
                        condition);
                cluster.declineFragments(() -> false);
            }
        }
    }

    private void aParameterMayBeAPrefixOrAnotherPattern() {
        String count = "SELECT count(*) FROM nokv.files WHERE path LIKE ? AND size > 0";
        assertEquals(List.of(List.of((long) FILES)), inRegions(ada, count, TOP + "/p8/%"));
        assertEquals(List.of(List.of(PROJECTS / 6L)), inRegions(ada, count, "/data/%/needle"));
        assertEquals(PROJECTS / 6L, (long) cluster.on(ada.node(), _ -> ada.number(count, "/da%/needle")));
        assertEquals(List.of(List.of(TOP + "/p0/a/b/c/run/needle")), inRegions(ada,
                "SELECT path FROM nokv.files WHERE path LIKE ? ORDER BY size, path LIMIT 1", "%/p0/%/needle"));
    }

    private void aSubQueryFailsOnlyIfARowNeedsIt() {
        for (String column : List.of("size", "depth")) {
            String count = "SELECT count(*) FROM nokv.files WHERE name LIKE ? AND " + column
                    + " > (SELECT id FROM labels)";
            assertEquals(0L, (long) cluster.on(ada.node(), _ -> ada.number(count, "missing")));
            assertEquals("21000", assertThrows(SqlFailure.class,
                    () -> cluster.on(ada.node(), _ -> ada.number(count, "needle"))).sqlState());
        }
    }

    private void fragmentsSeeTheWritesOfTheirTransaction() {
        String sum = "SELECT count(*) FILTER (WHERE score = -1) FROM labels";
        cluster.run(ada, "BEGIN");
        cluster.run(ada, "INSERT INTO nokv.files (path, size) VALUES ('" + TOP + "/p40/new/deep/big', 5000)");
        cluster.run(ada, "DELETE FROM nokv.files WHERE path LIKE '" + TOP + "/p7/run/f1_'");
        cluster.run(ada, "UPDATE labels SET score = -1 WHERE id IN (0, " + (2 * ROWS - 2) + ")");
        assertEquals(PROJECTS * FILES - 9L, value(ada, COUNT));
        assertEquals(TOP + "/p40/new/deep/big", value(ada, LARGEST));
        assertEquals(2L, value(ada, sum));
        cluster.run(ada, "UPDATE nokv.files SET path = '/data/lab/moved' WHERE path = '" + TOP + "/p40/new'");
        assertEquals(List.of(List.of(5000L)), inRegions(ada,
                "SELECT size FROM nokv.files WHERE path LIKE '/data/lab/moved/%/big' AND depth = 5"));
        cluster.run(ada, "ROLLBACK");
        assertEquals((long) PROJECTS * FILES, value(ada, COUNT));
        assertEquals(0L, value(ada, sum));
    }

    private void aDataErrorHasItsUsualState() {
        for (String query : List.of("SELECT sum(1 / (size - 800)) FROM nokv.files",
                "SELECT sum(1 / (id - " + (2 * ROWS - 2) + ")) FROM labels")) {
            assertEquals("22012", assertThrows(SqlFailure.class, () -> cluster.run(ada, query)).sqlState(), query);
        }
    }

    private void pathsFollowRenamesAndReplacedDirectories() {
        SqlClient other = cluster.connect(1, "admin");
        String file = "/data/one/two/three/file";
        String lookup = "SELECT size FROM nokv.files WHERE path = '" + file + "'";
        cluster.run(other, "INSERT INTO nokv.files (path, size) VALUES ('" + file + "', 9000)");
        assertEquals(9_000L, value(ada, lookup));
        assertEquals(file, value(ada, LARGEST));

        // Removing empty directories announces nothing to the gateway's cache.
        cluster.on(1, process -> {
            for (String path = file; !path.equals("/data"); path = path.substring(0, path.lastIndexOf('/'))) {
                Entry entry = process.namespace().lookupPath(MOUNT, path.getBytes(UTF_8), false, 0);
                process.namespace().apply(entry.attributes().isDirectory()
                        ? new Mutation.RemoveDir(MOUNT, entry.parent(), entry.name())
                        : new Mutation.Unlink(MOUNT, entry.parent(), entry.name()), null);
            }
            return true;
        });
        cluster.run(other, "INSERT INTO nokv.files (path, size) VALUES ('" + file + "', 9001)");
        assertEquals(9_001L, value(ada, lookup));

        assertEquals(file, value(ada, LARGEST));
        cluster.run(other, "UPDATE nokv.files SET path = '/data/one/renamed' WHERE path = '/data/one/two'");
        assertEquals("/data/one/renamed/three/file", value(ada, LARGEST));
        assertEquals(List.of(), cluster.run(ada, lookup));
    }

    private void aRevokeFailsARunningScan() {
        cluster.run(admin, "GRANT SELECT ON DIRECTORY '/data/one' TO ada");
        Promise<SimCalls.Message> held = cluster.calls().holdNext(message -> message.isResponse(NodeCall.FRAGMENTS));
        Promise<List<List<Object>>> report = cluster.start(cluster.process(cluster.gateway()), _ -> ada.runText(COUNT));
        SimCalls.Message response = held.await();
        cluster.run(admin, "REVOKE ALL ON DIRECTORY '/data' FROM ada");
        response.release();
        assertEquals("42501", assertThrows(SqlFailure.class, report::await).sqlState());
    }
}
