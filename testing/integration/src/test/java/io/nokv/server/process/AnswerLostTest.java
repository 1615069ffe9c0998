package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.HeldPorts;
import io.nokv.testing.ProcessLogs;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The server executes a change, is killed before its answer arrives, and comes back where it was. The driver sends the
 * request again: it is not executed twice, and the program is not told that nothing happened.
 */
@Tag(Tier.SYSTEM)
class AnswerLostTest {
    @TempDir
    static Path directory;
    /** The next test goes on with what the last one left. */
    private static volatile ServerProcess server;
    private final HeldPorts ports = new HeldPorts(1);
    private ServerSocket door;
    private Thread doorkeeper;
    /** The number of further responses that are withheld. The last of them kills the server. */
    private final AtomicInteger toWithhold = new AtomicInteger();
    private final CountDownLatch restarted = new CountDownLatch(1);
    /** Set when the next answer shall be lost, and the port be closed for a moment. */
    private volatile boolean closeAtAnswer;

    @BeforeAll
    static void start() throws IOException {
        server = ServerProcess.server(directory.resolve("data"), directory.resolve("log"));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void showLog() {
        ProcessLogs.add(directory.resolve("log"));
    }

    @AfterEach
    void close() throws IOException {
        if (door != null) {
            door.close();
        }
        ports.close();
    }

    /** The address of the server whichever process it is at the moment. */
    private String url() throws IOException {
        open();
        return "jdbc:nokv://127.0.0.1:" + ports.get(0);
    }

    private void open() throws IOException {
        ServerSocket opened = new ServerSocket(ports.get(0), 10, InetAddress.getLoopbackAddress());
        door = opened;
        doorkeeper = Thread.ofVirtual().start(() -> {
            while (true) {
                try {
                    Socket client = opened.accept();
                    Thread.ofVirtual().start(() -> connect(client));
                } catch (IOException e) {
                    return;
                }
            }
        });
    }

    private void connect(Socket client) {
        String address = server.address("jdbc");
        try {
            Socket upstream = new Socket(InetAddress.getLoopbackAddress(),
                    Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
            Thread.ofVirtual().start(() -> pass(client, upstream, false));
            Thread.ofVirtual().start(() -> pass(upstream, client, true));
        } catch (IOException e) {
            hangUp(client);
        }
    }

    private static void hangUp(Socket client) {
        try {
            client.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void pass(Socket from, Socket to, boolean answers) {
        byte[] buffer = new byte[64 << 10];
        try (from; to; InputStream in = from.getInputStream(); OutputStream out = to.getOutputStream()) {
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                int withheld = answers ? toWithhold.getAndUpdate(left -> Math.max(0, left - 1)) : 0;
                if (withheld == 1) {
                    server.kill();
                    start();
                    restarted.countDown();
                }
                if (withheld > 0) {
                    restarted.await();
                    return;
                }
                if (answers && closeAtAnswer) {
                    closeAtAnswer = false;
                    door.close();
                    // Until then it may let somebody in.
                    doorkeeper.join();
                    to.close();
                    // Takes longer than the driver's first attempt to connect again.
                    count("jdbc:nokv://" + server.address("jdbc"), "other");
                    open();
                    return;
                }
                out.write(buffer, 0, n);
                out.flush();
            }
        } catch (IOException | InterruptedException | SQLException e) {
            // One side hung up; closing both tells the other.
        }
    }

    private interface Change {
        void run(Connection connection) throws SQLException;
    }

    private static void outcomeUnknown(Connection connection, Change change) {
        SQLException e = assertThrows(SQLException.class, () -> change.run(connection));
        assertEquals("08007", e.getSQLState(), e.getMessage());
        assertTrue(e.getMessage().contains("the request may or may not have taken effect"), e.getMessage());
    }

    private static long count(String url, String prefix) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT count(*) FROM entries WHERE parent = INODE_OF('/') AND name LIKE '" + prefix + "%'")) {
            assertTrue(rows.next());
            return rows.getLong(1);
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String insert(String name) {
        return "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), '" + name + "', 'FILE')";
    }

    /** One kill meets three connections: a single change, a commit, and a transaction that is still open. */
    @Test
    void aChangeIsMadeOnceAndItsOutcomeCalledUnknownAndAnOpenTransactionIsLost() throws Exception {
        String url = url();
        try (Connection single = DriverManager.getConnection(url);
                Connection committing = DriverManager.getConnection(url);
                Connection open = DriverManager.getConnection(url);
                ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            execute(single, insert("before"));
            committing.setAutoCommit(false);
            execute(committing, insert("within-1"));
            execute(committing, insert("within-2"));
            open.setAutoCommit(false);
            execute(open, insert("lost"));
            toWithhold.set(2);
            Future<?> change = pool.submit(() -> outcomeUnknown(single, c -> execute(c, insert("alone"))));
            outcomeUnknown(committing, Connection::commit);
            change.get();
            SQLException e = assertThrows(SQLException.class, open::commit);
            assertTrue(e.getSQLState().startsWith("08"), e.getSQLState() + " " + e.getMessage());
        }
        assertEquals(List.of(1L, 1L, 2L, 0L),
                List.of(count(url, "before"), count(url, "alone"), count(url, "within"), count(url, "lost")));
    }

    /** As when a follower of a cluster takes over: nobody listens for a moment. */
    @Test
    void theDriverWaitsForThePortToOpenAgain() throws Exception {
        String url = url();
        // The server has planned this statement, so that the port is closed for a moment only.
        assertEquals(0, count(url, "other"));
        try (Connection connection = DriverManager.getConnection(url)) {
            closeAtAnswer = true;
            execute(connection, insert("once"));
        }
        assertEquals(1, count(url, "once"));
    }
}
