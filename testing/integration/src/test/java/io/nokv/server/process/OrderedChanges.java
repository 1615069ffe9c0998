package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * One client writes a number to a file of one mount after the other, another reads all of them in one statement through any node: it finds
 * no number older than the last one that was acknowledged for all, whichever regions have them.
 */
final class OrderedChanges {
    private static final int PATIENCE_SECONDS = 5;

    /** SQLSTATEs of a server that ends, is overloaded, was cut off, or has no leader. */
    private static final List<String> PASSING = List.of("08", "40", "53", "57", "58");

    private final List<String> mounts;
    private final List<Integer> jdbcPorts;
    private final ClusterClient writer;
    private final RandomGenerator random;
    /** All of them have this number. */
    private final AtomicLong everywhere = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong reads = new AtomicLong();
    private volatile boolean stopped;
    private volatile Throwable failure;

    /** @param writer which has made nothing yet */
    OrderedChanges(List<String> mounts, List<Integer> jdbcPorts, ClusterClient writer, long seed) {
        this.mounts = mounts;
        this.jdbcPorts = jdbcPorts;
        this.writer = writer;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        List<Long> files = mounts.stream().map(mount -> writer.createFile(mount, "number")).toList();
        threads.add(Thread.ofVirtual().start(() -> watched(() -> write(files))));
        threads.add(Thread.ofPlatform().start(() -> watched(this::read)));
    }

    private void watched(Runnable work) {
        try {
            work.run();
        } catch (Throwable e) {
            failure = e;
        }
    }

    private void write(List<Long> files) {
        for (long number = 1; !stopped; number++) {
            for (int i = 0; i < mounts.size(); i++) {
                writer.setSize(mounts.get(i), files.get(i), number);
            }
            everywhere.set(number);
        }
    }

    private void read() {
        while (!stopped) {
            int port = jdbcPorts.get(random.nextInt(jdbcPorts.size()));
            try (Connection connection = DriverManager.getConnection("jdbc:nokv://127.0.0.1:" + port + "/default");
                    Statement statement = connection.createStatement()) {
                statement.setQueryTimeout(PATIENCE_SECONDS);
                for (int i = 0; i < 20 && !stopped; i++) {
                    look(statement);
                }
            } catch (SQLException e) {
                // The node is gone, or nobody leads: the next one is asked.
                if (!isPassing(e)) {
                    throw new AssertionError("refused with " + e.getSQLState(), e);
                }
            }
        }
    }

    static boolean isPassing(SQLException refusal) {
        return PASSING.stream().anyMatch(String.valueOf(refusal.getSQLState())::startsWith);
    }

    private void look(Statement statement) throws SQLException {
        long least = everywhere.get();
        List<Long> found = new ArrayList<>();
        List<String> names = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery("SELECT size, mount FROM ALL_MOUNTS.entries"
                + " WHERE parent = INODE_OF('/') AND name = 'number' ORDER BY mount")) {
            while (rows.next()) {
                found.add(rows.getLong(1));
                names.add(rows.getString(2));
            }
        }
        assertEquals(mounts, names);
        assertTrue(found.stream().allMatch(number -> number >= least), () -> found + " after " + least);
        reads.incrementAndGet();
    }

    void expectWell() {
        if (failure != null) {
            throw new AssertionError("a statement misses what was acknowledged before it", failure);
        }
    }

    /** How often it has looked. */
    long reads() {
        return reads.get();
    }

    /** How large its file in a mount is at the end. */
    long bytes(String mount) {
        return mounts.contains(mount) ? everywhere.get() : 0;
    }

    void end() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        writer.close();
        expectWell();
    }
}
