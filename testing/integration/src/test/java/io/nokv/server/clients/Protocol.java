package io.nokv.server.clients;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.nokv.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;

/** The two SQL protocols of the shared server, each with its usual JDBC driver. */
enum Protocol {
    JDBC, POSTGRESQL;

    Connection connect(ClientServer server, String user) throws SQLException {
        return this == JDBC ? server.connectNatively(user) : server.connect(user);
    }

    /** Returns the first value of a statement, null if it has no rows, or the SQLSTATE if it fails. */
    static String run(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return null;
            }
            ResultSet rows = statement.getResultSet();
            return !rows.next() ? null : String.valueOf(rows.getObject(1));
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    /** Starts a statement on another thread, and returns once it waits for a lock. */
    static CompletableFuture<String> startWaiting(Connection connection, String sql) {
        long before = waitingThreads();
        CompletableFuture<String> result = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> result.complete(run(connection, sql)));
        Await.until("the statement to wait for a lock", () -> result.isDone() || waitingThreads() > before);
        assertFalse(result.isDone(), () -> sql + " did not wait, and returned " + result.join());
        return result;
    }

    /** Uses a thread dump, because no other listing has the virtual threads. */
    private static long waitingThreads() {
        try {
            Path dump = Files.createTempFile("nokv-threads", ".txt");
            Files.delete(dump);
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).dumpThreads(dump.toString(),
                    HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
            long waiting = Files.readAllLines(dump).stream().filter(line -> line.contains(".LockTable.await(")).count();
            Files.delete(dump);
            return waiting;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
