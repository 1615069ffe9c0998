package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.proto.fsmeta.v1.GetReadVersionRequest;
import io.nokv.testing.Await;
import io.nokv.testing.ServerConfigs;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server process under a low limit of open files, which clients try to use up. */
@Tag(Tier.SYSTEM)
class DescriptorLimitTest {
    private static final int LIMIT = Tier.size(512, 1_024);
    private static final int FILES_PER_INSERT = 400;

    @TempDir
    private Path directory;
    private ServerProcess server;
    private int inserts;

    private Connection connect(String port) throws SQLException {
        return DriverManager.getConnection(port.equals("jdbc")
                ? "jdbc:nokv://" + server.address("jdbc") + "/default"
                : "jdbc:postgresql://" + server.address("postgres") + "/default?user=test");
    }

    private String get(String path) throws IOException {
        try (var in = URI.create("http://" + server.address("http") + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void openIdle(String port, int count, List<Socket> into) throws IOException {
        URI address = URI.create("tcp://" + server.address(port));
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket();
            into.add(socket);
            socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
        }
    }

    /** Writes more than three memtables, so that the log turns and a flush has to finish. */
    private void insert(Statement statement) throws SQLException {
        for (int i = 0; i < 4; i++) {
            statement.executeUpdate("INSERT INTO files (path, type, target) SELECT '/l" + inserts++
                    + "-' || n, 'SYMLINK', repeat('x', 4000) FROM generate_series(1, " + FILES_PER_INSERT
                    + ") AS s(n)");
        }
    }

    /**
     * Repeats each attempt, because a connection is closed without an error while a flood of others is waiting behind it. An attempt succeeds if
     * idle connections have reached their handshake timeout, and those are then replaced.
     */
    private void awaitEveryPortToReject(List<Socket> idle) throws IOException {
        String explanation = "limit of " + LIMIT + " open files";
        for (String port : List.of("postgres", "jdbc")) {
            Await.until("a clear error on the port " + port, () -> {
                try {
                    connect(port).close();
                } catch (SQLException rejected) {
                    return "53300".equals(rejected.getSQLState()) && rejected.getMessage().contains(explanation);
                }
                openIdle("jdbc", LIMIT / 2, idle);
                return false;
            });
        }
        Await.until("a clear error on the gRPC port", () -> {
            ManagedChannel channel = Grpc.newChannelBuilder(server.address("grpc"), InsecureChannelCredentials.create())
                    .build();
            try {
                var _ = FSMetadataGrpc.newBlockingStub(channel)
                        .getReadVersion(GetReadVersionRequest.getDefaultInstance());
            } catch (StatusRuntimeException rejected) {
                return rejected.getMessage().contains(explanation);
            } finally {
                channel.shutdownNow();
            }
            openIdle("jdbc", LIMIT / 2, idle);
            return false;
        });
    }

    /** Creates temporary tables until there are as many as descriptors, or until one is rejected for lack of resources. */
    private static void createTemporaryTables(Statement statement) {
        try {
            for (int i = 0; i < LIMIT; i++) {
                statement.execute("CREATE TEMPORARY TABLE t" + i + " AS SELECT repeat('x', 20000) AS text");
            }
        } catch (SQLException e) {
            assertTrue(e.getSQLState().startsWith("53") || e.getSQLState().startsWith("54"), e.toString());
        }
    }

    @Test
    void clientsCannotTakeTheDescriptorsOfTheEngine() throws Exception {
        Path config = ServerConfigs.write(directory.resolve("nokv.json"), directory.resolve("data"),
                List.of("\"engine\": {\"memtableBytes\": 1048576}"));
        List<Socket> idle = new ArrayList<>();
        try (ServerProcess started = ServerProcess
                .ready(ServerProcess.limited(1L << 30, LIMIT, config, directory.resolve("log")))) {
            server = started;
            try (Connection writer = connect("postgres"); Statement statement = writer.createStatement()) {
                createTemporaryTables(statement);
                for (String port : List.of("jdbc", "postgres", "grpc")) {
                    openIdle(port, LIMIT / 2, idle);
                }
                insert(statement);
                awaitEveryPortToReject(idle);
                assertTrue(get("/readyz").startsWith("ready"));
                openIdle("http", LIMIT / 8, idle);
                insert(statement);
            } finally {
                for (Socket socket : idle) {
                    socket.close();
                }
            }
            Await.until("a new connection to be accepted", () -> {
                try {
                    connect("jdbc").close();
                    return true;
                } catch (SQLException e) {
                    return false;
                }
            });
            try (Connection connection = connect("jdbc"); Statement statement = connection.createStatement()) {
                insert(statement);
                try (ResultSet rows = statement.executeQuery("SELECT count(*) FROM files WHERE type = 'SYMLINK'")) {
                    assertTrue(rows.next());
                    assertEquals(inserts * FILES_PER_INSERT, rows.getInt(1));
                }
            }
            assertTrue(server.errors().contains("rejecting connections"), server.errors());
            assertFalse(server.errors().toLowerCase(Locale.ROOT).contains("too many open files"), server.errors());
        }
    }
}
