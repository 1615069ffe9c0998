package io.nokv.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.proto.fsmeta.v1.FSMetadataGrpc;
import io.nokv.proto.fsmeta.v1.GetAttrRequest;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import io.nokv.server.config.UsersSection;
import io.nokv.server.config.UsersSection.Quota;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The quotas of users as their clients meet them. */
@Tag(Tier.SYSTEM)
class UserQuotasServerTest {
    private static final int CLIENTS = 8;

    private static LocalServer server;

    @BeforeAll
    static void start(@TempDir Path directory) throws SQLException {
        server = LocalServer.start(directory.resolve("data"), LocalServer.config()
                .withUsers(new UsersSection(2, null, 1, null, Map.of("hasty", new Quota(0, 1, null, null), "brief",
                        new Quota(null, null, null, 1)))));
        try (Connection first = connect("root")) {
            execute(first, "CREATE USER root SUPERUSER PASSWORD 'p'");
        }
        try (Connection root = connect("root&password=p")) {
            execute(root, "INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'a'), (INODE_OF('/'), 'b')");
            for (String user : List.of("ada", "hasty", "brief")) {
                execute(root, "CREATE USER " + user + " PASSWORD 'p'");
                execute(root, "GRANT SELECT ON MOUNT \"default\" TO " + user);
            }
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static Connection connect(String user) throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default?user=" + user);
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static ManagedChannel channel(String user) {
        Metadata login = new Metadata();
        login.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Basic " + Base64.getEncoder().encodeToString((user + ":p").getBytes(StandardCharsets.UTF_8)));
        return Grpc.newChannelBuilder(server.grpcAddress(), InsecureChannelCredentials.create())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(login)).build();
    }

    @Test
    void connectionsOfBothSqlProtocolsCountTogether() throws SQLException {
        String postgres = "jdbc:postgresql://" + server.postgresAddress() + "/default?user=ada&password=p";
        try (Connection _ = DriverManager.getConnection(postgres)) {
            // A login that fails behind the quota keeps no place.
            assertThrows(SQLException.class, () -> DriverManager.getConnection(postgres.replace("/default", "/none")));
            try (Connection _ = connect("ada&password=p")) {
                SQLException refused = assertThrows(SQLException.class, () -> connect("ada&password=p"));
                assertEquals("53300", refused.getSQLState());
                assertTrue(refused.getMessage().contains("user ada has reached the quota of 2 connections"),
                        refused::getMessage);
                assertEquals("53300",
                        assertThrows(SQLException.class, () -> DriverManager.getConnection(postgres)).getSQLState());
            }
            connect("ada&password=p").close();
        }
        try (Connection _ = connect("root&password=p"); Connection _ = connect("root&password=p")) {
            connect("root&password=p").close();
        }
    }

    @Test
    void aWatchBeyondTheQuotaIsRefused() {
        ManagedChannel channel = channel("ada");
        try {
            WatchSubtreeRequest root = WatchSubtreeRequest.newBuilder().setMount("default")
                    .setDirectory(Namespace.ROOT_INODE).build();
            assertTrue(FSMetadataGrpc.newBlockingStub(channel).watchSubtree(root).next().hasReady());
            StatusRuntimeException refused = assertThrows(StatusRuntimeException.class,
                    () -> FSMetadataGrpc.newBlockingStub(channel).watchSubtree(root).next());
            assertTrue(refused.getMessage().contains("the quota of 1 watches"), refused::getMessage);
        } finally {
            channel.shutdownNow();
        }
    }

    /** All clients ask at once, and again until one is refused; returns why. */
    private static String firstRefusal(List<Callable<?>> clients) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            while (true) {
                for (Future<?> answer : clients.stream().map(threads::submit).toList()) {
                    try {
                        answer.get();
                    } catch (ExecutionException e) {
                        return e.getCause().getMessage();
                    }
                }
            }
        }
    }

    @Test
    void statementsAndCallsBeyondTheRateAreRefused() throws Exception {
        ManagedChannel channel = channel("hasty");
        List<Connection> connections = new ArrayList<>();
        try {
            List<Callable<?>> calls = new ArrayList<>();
            List<Callable<?>> statements = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                Connection connection = connect("hasty&password=p");
                connections.add(connection);
                statements.add(() -> connection.createStatement().execute("SELECT 1"));
                calls.add(() -> FSMetadataGrpc.newBlockingStub(channel).getAttr(
                        GetAttrRequest.newBuilder().setMount("default").setInode(Namespace.ROOT_INODE).build()));
            }
            for (String refusal : List.of(firstRefusal(calls), firstRefusal(statements))) {
                assertTrue(refusal.contains("user hasty has reached the quota of 1 requests per second"), refusal);
            }
        } finally {
            channel.shutdownNow();
            for (Connection connection : connections) {
                connection.close();
            }
        }
    }

    @Test
    void aStatementEndsAtTheLimitOfItsUser() throws SQLException {
        String endless = "SELECT count(*) FROM "
                + IntStream.range(0, 40).mapToObj(i -> "entries e" + i).collect(Collectors.joining(", ")) + " WHERE "
                + IntStream.range(0, 40).mapToObj(i -> "e" + i + ".size").collect(Collectors.joining(" + ")) + " = 1";
        try (Connection brief = connect("brief&password=p"); Statement statement = brief.createStatement()) {
            statement.setQueryTimeout(3_600);
            SQLException ended = assertThrows(SQLException.class, () -> statement.execute(endless));
            assertEquals("57014", ended.getSQLState());
            assertTrue(ended.getMessage().contains("limit of 1 ms"), ended::getMessage);
        }
    }
}
