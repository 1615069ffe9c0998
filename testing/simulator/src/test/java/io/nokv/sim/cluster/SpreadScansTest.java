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
import io.nokv.base.format.StorageFormat;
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
            fragmentsReturnTheRowsOfTheFallbackInItsOrder();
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

    /** Format 8 has none of the new calls, so its results come from fetched rows. One directory and one index are divided between regions. */
    private void fragmentsReturnTheRowsOfTheFallbackInItsOrder() {
        cluster.run(admin, "CREATE INDEX ON labels (class)");
        long divided = (Long) value(admin, "SELECT INODE_OF('" + TOP + "/p3/run')");
        for (String name : List.of("f120", "f60")) {
            cluster.split(Bytes.concat(Keys.dentry(1, divided, FileName.of(name)), new byte[]{'/'}));
        }
        for (SqlClient client : List.of(admin, ada, cluster.connect(cluster.gateway(), "bea"))) {
            for (String query : QUERIES) {
                List<List<List<Object>>> results = new ArrayList<>();
                cluster.setActiveFormat(StorageFormat.OLDEST);
                Set<NodeCall> old = Traffic.during(cluster, () -> results.add(cluster.run(client, query))).byKind()
                        .keySet();
                cluster.setActiveFormat(StorageFormat.NEWEST);
                Set<NodeCall> now = Traffic.during(cluster, () -> results.add(cluster.run(client, query))).byKind()
                        .keySet();
                assertFalse(results.getFirst().isEmpty(), query);
                assertEquals(results.getFirst(), results.getLast(), query);
                assertFalse(old.contains(NodeCall.FRAGMENTS) || old.contains(NodeCall.POSITIONS), query + ": " + old);
                assertTrue(now.contains(NodeCall.FRAGMENTS) || query.endsWith("LIMIT 2"), query + ": " + now);
            }
        }
        assertEquals((long) PROJECTS * FILES, value(ada, COUNT));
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
