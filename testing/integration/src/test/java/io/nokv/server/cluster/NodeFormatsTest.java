package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The data directory of a node opens in every format there has been. Each was made by the version that wrote it: the directory of {@link
 * DataDirectoryRecipe}, then {@code nokv server --cluster-address}, {@code nokv cluster split second} and {@code kill -9}.
 */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class NodeFormatsTest {
    @TempDir
    private Path directory;

    private void assertFormat(TestCluster cluster, int format, int stores) throws IOException {
        List<String> marks = new ArrayList<>();
        try (Stream<Path> nodes = Files.list(directory)) {
            for (Path mark : nodes.map(node -> node.resolve("nokv.format")).filter(Files::exists).toList()) {
                marks.add(Files.readString(mark));
            }
        }
        assertEquals(Collections.nCopies(stores, "nokv " + format + " node\n"), marks);
        cluster.awaitReady();
        for (ClusterNode node : cluster.running()) {
            String status = CapturedRun.of("status", "--addr", node.grpcAddress()).expect(0).out();
            assertTrue(status.contains("format:        " + format), status);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aNewClusterHasTheNewestFormat(int founders) throws IOException {
        try (TestCluster cluster = TestCluster.stopped(directory, founders).startAll()) {
            cluster.join();
            assertFormat(cluster, 10, founders + 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"nokv-6, 9", "nokv-10, 10"})
    void aGrownServerKeepsItsFormatUntilTheOperatorsStep(String sample, int format) throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        DataDirectoryRecipe.unpack(sample, data);
        try (TestCluster cluster = new TestCluster(directory, data)) {
            cluster.join();
            ClusterNode gateway = cluster.node(cluster.join(ClusterSection.GATEWAY));
            assertFormat(cluster, format, 2);
            CapturedRun.of("upgrade", "--addr", gateway.grpcAddress()).expect(0);
            assertFormat(cluster, 10, 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = "nokv-2-node")
    void whatAnEarlierVersionWroteIsServed(String format) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        DataDirectoryRecipe.unpack(format, data);
        try (HeldPorts ports = new HeldPorts(1);
                ClusterNode node = ClusterNode.start(data, LocalServer.config()
                        .withCluster(new ClusterSection(1, Map.of(1, "127.0.0.1:" + ports.get(0)))))) {
            String url = "jdbc:nokv://" + node.jdbcAddress();
            DataDirectoryRecipe.checkNamespace(url);
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                assertEquals(2, statement.executeUpdate("INSERT INTO entries (mount, parent, name) "
                        + "VALUES ('default', 16777216, 'new'), ('second', 16777216, 'new')"));
            }
        }
        String backup = directory.resolve("backup").toString();
        String restored = directory.resolve("restored").toString();
        CapturedRun.of("backup", backup, "--data", data.toString()).expect(0);
        CapturedRun.of("restore", backup, "--data", restored).expect(0);
        CapturedRun.of("fsck", "--data", restored).expect(0);
    }
}
