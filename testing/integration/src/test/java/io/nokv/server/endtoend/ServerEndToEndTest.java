package io.nokv.server.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.testing.LocalServer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One server on a data directory, through gRPC, JDBC and the PostgreSQL protocol. */
class ServerEndToEndTest {
    private static List<Client> clientsOf(LocalServer server) {
        return Client.all(server.grpcAddress(), server.jdbcAddress(), server.postgresAddress());
    }

    private static void createThroughEachProtocol(LocalServer server, String prefix) throws SQLException {
        List<Client> clients = clientsOf(server);
        for (int i = 0; i < clients.size(); i++) {
            clients.get(i).create(prefix + i);
        }
    }

    private static void assertEachProtocolReads(LocalServer server, long version, String... names) throws SQLException {
        for (Client client : clientsOf(server)) {
            assertEquals(List.of(names), client.names(version), client.toString());
        }
    }

    @Test
    void changesAndSnapshotsAreSharedByAllProtocolsAndSurviveARestart(@TempDir Path data) throws SQLException {
        long snapshot;
        try (LocalServer server = LocalServer.start(data)) {
            createThroughEachProtocol(server, "a");
            assertEachProtocolReads(server, Client.LATEST, "a0", "a1", "a2");
            snapshot = new Client.Grpc(server.grpcAddress())
                    .call(client -> client.snapshotSubtree(Client.MOUNT, Namespace.ROOT_INODE, "first")).readVersion();
            createThroughEachProtocol(server, "b");
        }
        try (LocalServer server = LocalServer.start(data)) {
            assertEquals(snapshot, new Client.Grpc(server.grpcAddress()).call(client -> client.snapshots(Client.MOUNT))
                    .getFirst().readVersion());
            assertEachProtocolReads(server, snapshot, "a0", "a1", "a2");
            createThroughEachProtocol(server, "c");
            assertEachProtocolReads(server, Client.LATEST, "a0", "a1", "a2", "b0", "b1", "b2", "c0", "c1", "c2");
        }
    }
}
