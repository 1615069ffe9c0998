package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.base.system.SystemClock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.trees.JsonLines;
import io.nokv.server.trees.TreeReader;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup of a cluster through any of its nodes, while clients write, is its database at the version that it says. */
@Tag(Tier.INTEGRATION)
class ClusterBackupTest {
    @TempDir
    private Path directory;

    private static String text(Namespace namespace, long version) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonLines lines = new JsonLines(out)) {
            new TreeReader(namespace, "default", version).read(Namespace.ROOT_INODE, lines);
            lines.finish();
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    private JsonNode backup(String... where) throws Exception {
        List<String> arguments = new ArrayList<>(
                List.of("backup", directory.resolve("backups").toString(), "--json"));
        arguments.addAll(List.of(where));
        return new ObjectMapper().readTree(CapturedRun.of(arguments.toArray(String[]::new)).expect(0).out()).get(0);
    }

    private String restored(JsonNode backup) {
        String name = backup.get("name").asText();
        Path target = directory.resolve(name);
        assertTrue(
                CapturedRun
                        .of("sql", "--backup", directory.resolve("backups").toString(), "--backup-name", name, "-e",
                                "SELECT path FROM files WHERE name = 'imported'")
                        .expect(0).out().contains("/imported"));
        CapturedRun.of("restore", directory.resolve("backups").toString(), "--backup", name, "--data",
                target.toString()).expect(0);
        try (Database database = Database.open(target, DatabaseOptions.defaults())) {
            assertTrue(database.check(finding -> fail(finding.toString())).clean());
            return text(database.namespace(), 0);
        }
    }

    private static void awaitOpen(TestCluster cluster) {
        Await.until("every node to open its namespace", () -> cluster.running().stream()
                .allMatch(node -> node.namespace().executor().ifOpen() != null));
    }

    @Test
    void verifyFailsWithoutACompleteBackup() {
        Path backups = directory.resolve("backups");
        BackupDirectory.openOrCreate(backups, new SystemClock()).close();
        assertTrue(CapturedRun.of("backup", backups.toString(), "--verify").expect(ExitCode.FAILED).err()
                .contains("contains no complete backup"));
    }

    @Test
    @Tag(Tier.CLUSTER)
    void anyNodeGivesTheDatabase() throws Exception {
        List<JsonNode> backups = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        int stopped;
        try (TestCluster cluster = new TestCluster(directory);
                NamespaceClient client = NamespaceClient.connect(cluster.grpcAddresses(), 8090)) {
            awaitOpen(cluster);
            MountCuts.spread(cluster, "default", 1);
            ClusterNode follower = cluster.follower();
            ClusterNode gateway = cluster.node(cluster.join(ClusterSection.GATEWAY));
            awaitOpen(cluster);
            client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("imported"),
                    NewInode.file(0644).withFacts(new SourceFacts(4_096, "alice", "staff", 77, 1))), null);
            AtomicBoolean stop = new AtomicBoolean();
            Thread writer = Thread.ofPlatform().start(() -> {
                for (int i = 0; !stop.get(); i++) {
                    client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("f" + i),
                            NewInode.file(0644)), null);
                }
            });
            backups.add(backup("--addr", gateway.grpcAddress()));
            backups.add(backup("--addr", TestCluster.awaitReads(follower).getReplicaGrpcAddress()));
            assertTrue(CapturedRun.of("fsck", "--addr", gateway.grpcAddress()).expect(0).out().contains("clean"));
            stop.set(true);
            writer.join();
            backups.forEach(backup -> expected.add(text(client, backup.get("version").asLong())));
            expected.add(text(client, 0));
            assertTrue(CapturedRun.of("restore", directory.resolve("backups").toString(), "--allow-omitted-objects",
                    "--mount", "default",
                    "--to-mount", "copy", "--data", directory.resolve("part").toString()).expect(0).out()
                    .contains("in mount copy"));
            CapturedRun
                    .of("restore", directory.resolve("backups").toString(), "--allow-omitted-objects",
                            "--mount", "default", "--to-mount", "copy",
                            "--addr", gateway.grpcAddress())
                    .expect(0);
            assertEquals(client.lookup("default", Namespace.ROOT_INODE, FileName.of("imported"), 0).inode(),
                    client.lookup("copy", Namespace.ROOT_INODE, FileName.of("imported"), 0).inode());
            stopped = cluster.leader();
        }
        backups.add(backup("--data", directory.resolve("n" + stopped).toString()));
        for (int i = 0; i < backups.size(); i++) {
            assertTrue(expected.get(i).contains("\"allocated_bytes\":4096"), "the export has the source's facts");
            assertEquals(expected.get(i), restored(backups.get(i)));
        }
    }
}
