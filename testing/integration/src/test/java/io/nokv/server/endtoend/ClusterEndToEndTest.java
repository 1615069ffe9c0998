package io.nokv.server.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.cluster.TestCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, of which one stops and comes back. */
class ClusterEndToEndTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);

    /** The acknowledged files, in sorted order. */
    private final List<String> created = new ArrayList<>();

    private static List<Client> clientsOf(ClusterNode node) {
        return Client.all(node.grpcAddress(), node.jdbcAddress(), node.postgresAddress());
    }

    /** Writes through each node, with a different protocol for each. After each write, every protocol of the next node must see all files. */
    private void writeAndRead(TestCluster cluster, List<Integer> nodes, String prefix) throws SQLException {
        for (int i = 0; i < nodes.size(); i++) {
            clientsOf(cluster.node(nodes.get(i))).get(i).create(prefix + i);
            created.add(prefix + i);
            for (Client reader : clientsOf(cluster.node(nodes.get((i + 1) % nodes.size())))) {
                assertEquals(created, reader.names(Client.LATEST), reader.toString());
            }
        }
    }

    @Test
    void acknowledgedChangesSurviveTheLossAndReturnOfTheLeader(@TempDir Path directory) throws SQLException {
        try (TestCluster cluster = new TestCluster(directory)) {
            writeAndRead(cluster, NODES, "a");

            int leader = cluster.leader();
            cluster.stop(leader);
            writeAndRead(cluster, NODES.stream().filter(node -> node != leader).toList(), "b");

            cluster.start(leader);
            writeAndRead(cluster, NODES, "c");
        }
    }
}
