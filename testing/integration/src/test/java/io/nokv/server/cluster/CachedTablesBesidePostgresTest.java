package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TableHistory;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a {@link TableHistory} in NoKV and in PostgreSQL, while another client keeps changing NoKV's rows. {@code -Dnokv.seconds=N} continues with further
 * histories for N seconds.
 */
@Tag(Tier.SYSTEM)
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
final class CachedTablesBesidePostgresTest {
    private static final int ROWS = 13_000;
    /** Each permit lets the other client commit one transfer. */
    private final Semaphore transfers = new Semaphore(0);
    /** Keeps the transfers away from the history's own writes, which must not fail with a conflict. */
    private final ReentrantLock writing = new ReentrantLock(true);

    @Test
    void onOneServer(@TempDir Path directory) throws Exception {
        try (LocalServer server = LocalServer.start(directory.resolve("nokv"))) {
            compare(List.of(server.postgresAddress(), server.postgresAddress()));
        }
    }

    @Test
    void atAGatewayAndAStore(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.withGateway(directory, 3)) {
            compare(List.of(cluster.gateway().postgresAddress(), cluster.follower().postgresAddress()));
        }
    }

    private void compare(List<String> addresses) throws IOException, SQLException {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries exist only for Linux on x86-64");
        // As in production: Calcite has assertions that its own rewritings break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        try (PostgresServer reference = PostgresServer.start(
                SourceTree.resolve("testing/integration/target/postgres-cached-" + ProcessHandle.current().pid()),
                Map.of("fsync", "off", "jit", "off", "log_min_messages", "fatal"));
                Connection first = reference.connect(Map.of())) {
            run(first, "CREATE DATABASE cached TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'");
            TestSeed.check(CachedTablesBesidePostgresTest.class, random -> {
                String url = "jdbc:postgresql://127.0.0.1:" + reference.port() + "/cached?user=postgres";
                try (Connection writer = DriverManager.getConnection(url);
                        Connection reader = DriverManager.getConnection(url);
                        Connection ourWriter = connect(addresses.getFirst());
                        Connection ourReader = connect(addresses.getLast());
                        Connection other = connect(addresses.getLast())) {
                    do {
                        compareHistory(random, List.of(writer, reader), List.of(ourWriter, ourReader), other);
                    } while (System.nanoTime() - end < 0);
                } catch (SQLException e) {
                    throw new AssertionError(e);
                }
            });
        }
    }

    private static Connection connect(String address) throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + address + "/default?user=tester");
    }

    private void compareHistory(Random random, List<Connection> theirs, List<Connection> ours, Connection other)
            throws SQLException {
        TableHistory history = new TableHistory(random, ROWS, false);
        for (String sql : history.create()) {
            assertEquals(run(theirs.getFirst(), sql), run(ours.getFirst(), sql), sql);
        }
        run(theirs.getFirst(), "ANALYZE");
        Random ofTransfers = new Random(random.nextLong());
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Integer> transferring = new FutureTask<>(() -> transfer(other, ofTransfers, isDone));
        Thread.ofPlatform().name("transfers").daemon().start(transferring);
        try {
            for (int round = 0; round < Tier.size(40, 200); round++) {
                List<TableHistory.Step> steps = history.next();
                boolean writes = steps.stream().anyMatch(step -> !step.sql().startsWith("SELECT"));
                transfers.release(round % 4 == 0 ? 2 : 0);
                if (writes) {
                    writing.lock();
                }
                try {
                    for (TableHistory.Step step : steps) {
                        assertEquals(run(theirs.get(step.session()), step.sql()),
                                run(ours.get(step.session()), step.sql()), step::toString);
                    }
                } finally {
                    if (writes) {
                        writing.unlock();
                    }
                }
                assertEquals(List.of("0|0"), run(ours.get(round % 2), TableHistory.BALANCE));
            }
        } finally {
            isDone.set(true);
            transfers.release();
        }
        try {
            assertTrue(transferring.get() > 0);
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
        for (List<Connection> sessions : List.of(theirs, ours)) {
            run(sessions.getLast(), "ROLLBACK");
            for (String sql : history.drop()) {
                run(sessions.getFirst(), sql);
            }
        }
    }

    /** Commits transfers during the history's queries, and returns their number. */
    private int transfer(Connection connection, Random random, AtomicBoolean isDone) throws SQLException {
        int count = 0;
        for (transfers.acquireUninterruptibly(); !isDone.get(); transfers.acquireUninterruptibly()) {
            writing.lock();
            try {
                assertEquals(List.of("2"), run(connection, TableHistory.transfer(random, ROWS)));
                count++;
            } finally {
                writing.unlock();
            }
        }
        return count;
    }

    /** Returns the rows of a statement, or its update count. */
    private static List<String> run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return new ArrayList<>(List.of(Integer.toString(statement.getUpdateCount())));
            }
            List<String> lines = new ArrayList<>();
            try (ResultSet rows = statement.getResultSet()) {
                while (rows.next()) {
                    StringJoiner line = new StringJoiner("|");
                    for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                        line.add(rows.getString(column));
                    }
                    lines.add(line.toString());
                }
            }
            return lines;
        } catch (SQLException e) {
            throw new SQLException(sql, e);
        }
    }
}
