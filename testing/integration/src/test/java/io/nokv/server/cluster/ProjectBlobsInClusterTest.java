package io.nokv.server.cluster;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.UserShell;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Directories;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The blobs of a project that becomes a cluster. */
@Tag(Tier.CLUSTER)
final class ProjectBlobsInClusterTest {
    private static final String BYTES = "x".repeat(10_000);

    private final UserShell home;
    private final UserShell project;

    ProjectBlobsInClusterTest(@TempDir Path directory) throws IOException {
        home = UserShell.at(directory);
        project = home.cd("project");
        project.ok("init");
        Files.writeString(project.cd("folder").file("f"), BYTES);
        project.ok("push ./folder /ds --label v1");
    }

    private void assertReads(String database) throws IOException {
        home.ok("pull /ds@v1 ./out " + database);
        assertEquals(BYTES, Files.readString(home.file("out/f")));
        Directories.delete(home.file("out"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyThatRunsAsANodeKeepsTheBlobsOfItsOriginal(boolean copiesNode) throws IOException {
        Path blobs = project.file("nokv-data-blobs");
        try (HeldPorts ports = new HeldPorts(1)) {
            String init = "migrate init 127.0.0.1:" + ports.get(0);
            if (copiesNode) {
                project.ok(init);
            }
            home.copy("project", "copy");
            home.cd("copy").ok(init);
            try (ClusterNode node = ClusterNode.start(home.file("copy/nokv-data"), LocalServer.config())) {
                // A collector deletes released blobs from the store that the mount records.
                Path store = Path.of(node.namespace().forClients().mount("default").storage().blobStore());
                assertFalse(store.startsWith(blobs), store::toString);
                assertReads("--addr " + node.grpcAddress());
                Directories.delete(store);
            }
        }
        project.ok("backup ./../backups");
        home.ok("restore ./backups --data new");
        assertReads("--data new");
    }

    @Test
    void theStatusNamesTheNodeWithTheBytesUntilTheyMove() throws IOException {
        try (HeldPorts ports = new HeldPorts(2)) {
            String first = "127.0.0.1:" + ports.get(0);
            project.ok("migrate init " + first);
            NokvConfig config = LocalServer.config();
            try (ClusterNode one = ClusterNode.start(project.file("nokv-data"), config);
                    ClusterNode two = ClusterNode.start(home.file("second"), config
                            .withCluster(
                                    new ClusterSection(null, null, "127.0.0.1:" + ports.get(1), List.of(first))))) {
                assertTrue(two.namespace().forClients().contents().ownership("default").confirmed());
                Await.until("the warning", () -> home.run("cluster", "status", "--addr", first).out()
                        .contains("The bytes of mount default depend on node 1:"));
                home.ok("blobs move ./shared --addr " + two.grpcAddress());
                assertFalse(home.ok("cluster status --addr " + first).out().contains("The bytes"));
                home.ok("backup ./backups --blobs --addr " + one.grpcAddress());
                Directories.delete(home.file("shared"));
                assertContains("none of the responding nodes", home.ok("cluster status --addr " + first).out());
            }
            Files.writeString(home.file("node.json"),
                    "{\"cluster\":{\"node\":1,\"members\":{\"1\":\"" + first + "\"}}}");
            home.ok("restore ./backups --as-node --data node --config ./node.json");
            try (ClusterNode node = ClusterNode.start(home.file("node"), config)) {
                assertReads("--addr " + node.grpcAddress());
            }
        }
        Directories.delete(home.file("shared"));
        home.ok("restore ./backups --data new");
        assertReads("--data new");
    }
}
