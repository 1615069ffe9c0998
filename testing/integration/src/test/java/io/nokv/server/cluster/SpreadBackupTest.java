package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.backup.WholeNamespace;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup of five stores, of which none has all regions, restores onto any number of nodes. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class SpreadBackupTest {
    private static final String SNAPSHOTS = "SELECT label || ' ' || read_version FROM snapshots";

    @TempDir
    private Path directory;

    private String backups() {
        return directory.resolve("backups").toString();
    }

    private JsonNode backUp(ClusterNode through) throws IOException {
        return new ObjectMapper()
                .readTree(
                        CapturedRun.of("backup", backups(), "--json", "--addr", through.grpcAddress()).expect(0).out())
                .get(0);
    }

    private static void assertClean(String... where) {
        assertTrue(CapturedRun.of("fsck", where[0], where[1]).expect(0).out().contains("clean"));
    }

    @Test
    void aBackupUnderLoadRestoresOntoOneNodeAndOntoSeveral() throws Exception {
        long before;
        long after;
        List<String> snapshots;
        try (TestCluster cluster = TestCluster.stopped(directory.resolve("five"), 5)) {
            try (Bank bank = Bank.spreadOver(cluster)) {
                CapturedRun.of("snapshot", "create", "/", "--label", "opening", "--addr", cluster.node(1).grpcAddress())
                        .expect(0);
                snapshots = ClusterChecks.query(ClusterChecks.url(cluster.node(1)), SNAPSHOTS);
                bank.startTransfers(cluster.node(1));
                bank.awaitTransfers(40);
                JsonNode first = backUp(cluster.node(2));
                assertClean("--addr", cluster.node(3).grpcAddress());
                cluster.insist("split default:/d1");
                cluster.stop(5);
                before = bank.awaitTransfers(5);
                JsonNode second = backUp(cluster.node(4));
                after = bank.awaitTransfers(5);
                assertTrue(
                        second.get("bytes").asLong() - second.get("new_bytes").asLong() > first.get("bytes").asLong()
                                / 2,
                        first + " " + second);
            }
            assertTrue(CapturedRun.of("backup", backups(), "--data", cluster.data(5).toString()).expect(ExitCode.FAILED)
                    .err().contains("does not have all regions"));
        }
        CapturedRun.of("backup", backups(), "--verify").expect(0);

        Path single = directory.resolve("single");
        CapturedRun.of("restore", backups(), "--data", single.toString()).expect(0);
        assertClean("--data", single.toString());
        String url = "jdbc:nokv:file:" + single;
        long restored = Bank.audit(url);
        assertTrue(before <= restored && restored <= after, before + " " + restored + " " + after);
        assertHasSnapshot(url, snapshots);

        for (int size : List.of(3, 4).subList(0, Tier.size(1, 2))) {
            try (TestCluster cluster = TestCluster.stopped(directory.resolve("restored" + size), size)) {
                restoreAndStart(cluster);
                assertTrue(cluster.awaitThreeReplicas().size() > 2);
                ClusterChecks.execute(cluster.node(2), ClusterChecks.insert("default", "after the restore"));
                assertClean("--addr", cluster.node(size).grpcAddress());
                cluster.stop(1);
                assertEquals(restored, Bank.audit(ClusterChecks.url(cluster.node(size))));
                assertHasSnapshot(ClusterChecks.url(cluster.node(size)), snapshots);
            }
        }
    }

    @Test
    void draftsAndFixedSnapshotsSurviveTheRestoreOfACluster() throws Exception {
        String drafts = "SELECT draft_path || origin_path || base_version FROM DRAFTS()";
        String files = "SELECT name || '=' || size FROM READDIRPLUS('/ds') ORDER BY name";
        List<String> expected;
        try (TestCluster cluster = new TestCluster(directory.resolve("old"))) {
            cluster.awaitReady();
            for (String statement : List.of("INSERT INTO files (path, size) VALUES ('/ds/a', 1), ('/ds/b', 2)",
                    "SELECT * FROM SNAPSHOT_SUBTREE('/ds', label => 'v1', fixed => TRUE, message => 'first')",
                    "SELECT * FROM CREATE_DRAFT('/ds', '/work')",
                    "UPDATE files SET size = 10 WHERE path = '/work/a'", "DELETE FROM files WHERE path = '/work/b'",
                    "INSERT INTO files (path, size) VALUES ('/ds/c', 3)")) {
                ClusterChecks.execute(cluster.node(1), statement);
            }
            cluster.split("default", "/work");
            expected = ClusterChecks.query(ClusterChecks.url(cluster.node(1)), drafts);
            backUp(cluster.node(2));
        }
        try (TestCluster cluster = TestCluster.stopped(directory.resolve("new"), 3)) {
            assertDamageIsFoundBeforeAnyWrite(cluster);
            restoreAndStart(cluster);
            cluster.awaitReady();
            String url = ClusterChecks.url(cluster.node(3));
            assertEquals(List.of(expected.getFirst()), ClusterChecks.query(url, drafts));
            assertEquals(List.of("2"), ClusterChecks.query(url, "SELECT changes FROM MERGE_DRAFT('/work')"));
            assertEquals(List.of("a=10", "c=3"), ClusterChecks.query(url, files));

            assertEquals(List.of("v1 /ds first"),
                    ClusterChecks.query(url,
                            "SELECT label || ' ' || path || ' ' || message FROM snapshots WHERE fixed"));
            assertTrue(CapturedRun
                    .of("snapshot", "create", "/ds", "--label", "v1", "--addr", cluster.node(1).grpcAddress())
                    .expect(ExitCode.FAILED).err().contains("ALREADY_EXISTS"));
            ClusterChecks.execute(cluster.node(1), "SELECT * FROM ROLLBACK_PATH('/ds', 'v1')");
            assertEquals(List.of("a=1", "b=2"), ClusterChecks.query(url, files));
            assertClean("--addr", cluster.node(2).grpcAddress());
        }
    }

    @Test
    void neitherAStoppedNodeNorASecondRestoreReplacesNewerData() throws Exception {
        try (TestCluster cluster = new TestCluster(directory.resolve("old"))) {
            cluster.awaitReady();
            cluster.awaitRows(3);
            cluster.stop(3);
            cluster.awaitReady();
            ClusterChecks.execute(cluster.node(1), ClusterChecks.insert("default", "later"));
            backUp(cluster.node(1));
            String errors = CapturedRun.of("backup", backups(), "--keep", "1", "--data", cluster.data(3).toString())
                    .expect(0).err();
            assertTrue(errors.contains("has an older state"), errors);
        }
        try (TestCluster cluster = TestCluster.stopped(directory.resolve("new"), 3)) {
            restoreAndStart(cluster);
            cluster.awaitReady();
            Await.until("node 3 to see its peers", () -> cluster.node(3).describe().getProgressCount() == 3);
            List.of(1, 2).forEach(cluster::stop);
            Path again = directory.resolve("again");
            restore(cluster, 1, again);
            assertStops(cluster, 1, again);

            cluster.stop(3);
            cluster.start(1, again);
            assertStops(cluster, 3, cluster.data(3));

            cluster.stop(1);
            cluster.founderIds().forEach(cluster::start);
            cluster.awaitReady();
            assertEquals(List.of("later"), ClusterChecks.query(ClusterChecks.url(cluster.node(3)),
                    "SELECT name FROM files WHERE name = 'later'"));
        }
    }

    private static void assertStops(TestCluster cluster, int id, Path data) throws Exception {
        String reason = cluster.start(id, data).ended().get(1, TimeUnit.MINUTES);
        assertTrue(reason.contains("separate restores"), reason);
        cluster.stop(id);
    }

    private void restore(TestCluster cluster, int id, Path data) throws IOException {
        Path config = Files.writeString(directory.resolve("nokv.json"), cluster.json(id));
        CapturedRun.of("restore", backups(), "--as-node", "--config", config.toString(), "--data", data.toString())
                .expect(0);
    }

    private void assertDamageIsFoundBeforeAnyWrite(TestCluster cluster) throws IOException {
        Path layer;
        try (Stream<Path> files = Files.walk(Path.of(backups()))) {
            layer = files.filter(file -> file.toString().endsWith(".rows")).findFirst().orElseThrow();
        }
        byte[] intact = Files.readAllBytes(layer);
        Files.delete(layer);
        Files.write(layer, new byte[intact.length]);
        Path config = Files.writeString(directory.resolve("nokv.json"), cluster.json(1));
        CapturedRun run = CapturedRun.of("restore", backups(), "--as-node", "--config", config.toString(), "--data",
                cluster.data(1).toString());
        assertTrue(run.code() != ExitCode.OK && run.err().contains("nothing was restored"), run.err());
        Files.write(layer, intact);
    }

    private void restoreAndStart(TestCluster cluster) throws IOException {
        for (int id : cluster.founderIds()) {
            restore(cluster, id, cluster.data(id));
        }
        cluster.founderIds().forEach(cluster::start);
    }

    @Test
    @Tag(Tier.SLOW)
    void theBackupOfOneNodeRestoresOntoMoreNodesThanReplicas() throws Exception {
        List<String> expected;
        long version;
        try (TestCluster one = TestCluster.stopped(directory.resolve("one"), 1)) {
            one.start(1);
            one.awaitReady();
            LocalNamespace namespace = one.node(1).database().namespace();
            for (String name : List.of("a", "b", "c")) {
                namespace.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name),
                        NewInode.directory(0755)), null);
                one.insist("split default:/" + name);
            }
            version = backUp(one.node(1)).get("version").asLong();
            expected = WholeNamespace.at(namespace, version);
        }
        assertTrue(CapturedRun.of("restore", backups(), "--as-node", "--data", directory.resolve("none").toString())
                .expect(ExitCode.FAILED).err().contains("cluster.members"));
        try (TestCluster four = TestCluster.stopped(directory.resolve("four"), 4)) {
            restoreAndStart(four);
            four.awaitReady();
            LocalNamespace namespace = four.node(4).database().namespace();
            assertEquals(expected, WholeNamespace.at(namespace, 0));
            assertTrue(namespace.apply(
                    new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("f"), NewInode.file(0644)), null)
                    .version() > version);
            assertClean("--addr", four.node(2).grpcAddress());
        }
    }

    private static void assertHasSnapshot(String url, List<String> snapshots) throws Exception {
        assertEquals(snapshots, ClusterChecks.query(url, SNAPSHOTS));
        assertEquals(List.of(String.valueOf(ClusterChecks.BALANCE)),
                ClusterChecks.query(url, "SELECT DISTINCT t.size FROM snapshots s,"
                        + " LATERAL TABLE(SUBTREE('/', snapshot => s.read_version)) t WHERE t.type = 'FILE'"));
    }
}
