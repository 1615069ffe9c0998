package io.nokv.benchmark.sql;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.benchmark.tree.RealisticTree;
import io.nokv.benchmark.tree.TreeEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the latency of counts and of DU on a realistic tree, while clients create files in random directories and then on an idle server. */
@Command(name = "totals", mixinStandardHelpOptions = true, sortOptions = false, description = "count(*) and DU of random directories in a realistic tree, idle and while clients create files.")
public final class TotalsBenchmark implements Callable<Integer> {
    private static final List<String> QUERIES = List.of("SELECT count(*) FROM entries", "SELECT count(*) FROM files",
            "SELECT files FROM DU('/')", "SELECT files FROM DU(?)");
    /** Directories down to this depth have large subtrees. Half of the measured directories are among them. */
    private static final int SHALLOW = 3;
    private static final long PAUSE_NANOS = 10_000_000;

    @Option(names = "--entries", description = "The size of the tree (default: ${DEFAULT-VALUE}).")
    private long entries = 1_100_000;

    @Option(names = "--writers", description = "The clients that create files (default: ${DEFAULT-VALUE}).")
    private int writers = 8;

    @Option(names = "--seconds", description = "The length of each warm-up and of each measurement (default: ${DEFAULT-VALUE}).")
    private int seconds = 10;

    @Option(names = "--dir", description = "Holds the database; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/totals");

    private final List<String> shallow = new ArrayList<>();
    private final List<String> anywhere = new ArrayList<>();
    private final AtomicLong created = new AtomicLong();

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException, ExecutionException {
        try (Scratch _ = new Scratch(directory)) {
            Path data = load();
            try (ServerProcess server = ServerProcess.start(NokvProgram.server(List.of("-Xmx2g")), data);
                    Connection connection = server.connect()) {
                long[] parents = directories(connection);
                AtomicBoolean stop = new AtomicBoolean();
                try (ExecutorService threads = Executors.newFixedThreadPool(writers)) {
                    List<Future<?>> running = new ArrayList<>();
                    for (int i = 0; i < writers; i++) {
                        int writer = i;
                        running.add(threads.submit(() -> write(server, writer, parents, stop)));
                    }
                    try {
                        writersAlone(connection);
                        measure(connection, writers + " writers");
                    } finally {
                        stop.set(true);
                    }
                    for (Future<?> writer : running) {
                        writer.get();
                    }
                }
                measure(connection, "idle");
                try (PreparedStatement count = connection.prepareStatement(QUERIES.getFirst())) {
                    if (first(count) != entries + created.get()) {
                        throw new IllegalStateException("the count differs from " + (entries + created.get()));
                    }
                }
            }
        }
        return 0;
    }

    private Path load() throws IOException, InterruptedException {
        RealisticTree tree = new RealisticTree(entries, 1);
        for (TreeEntry entry : tree) {
            if (entry.isDirectory()) {
                (entry.depth() <= SHALLOW ? shallow : anywhere).add(entry.path());
            }
        }
        Path csv = directory.resolve("tree.csv");
        Path data = directory.resolve("data");
        tree.writeCsv(csv);
        Process process = NokvProgram.tool(List.of("-Xmx1g")).start("load", csv.toString(), "--data", data.toString(),
                "--temp-dir", directory.toString());
        process.getInputStream().transferTo(OutputStream.nullOutputStream());
        if (process.waitFor() != 0) {
            throw new IllegalStateException("nokv load ended with " + process.exitValue());
        }
        return data;
    }

    private static long[] directories(Connection connection) throws SQLException {
        List<Long> found = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT inode FROM dentries WHERE type = 'DIRECTORY'")) {
            while (rows.next()) {
                found.add(rows.getLong(1));
            }
        }
        return found.stream().mapToLong(Long::longValue).toArray();
    }

    private long write(ServerProcess server, int writer, long[] parents, AtomicBoolean stop) throws SQLException {
        Random random = new Random(writer);
        long count = 0;
        try (Connection connection = server.connect();
                PreparedStatement insert = connection
                        .prepareStatement("INSERT INTO entries (parent, name, size) VALUES (?, ?, 4096)")) {
            while (!stop.get()) {
                insert.setLong(1, parents[random.nextInt(parents.length)]);
                insert.setString(2, "new-" + writer + "-" + count++);
                created.addAndGet(insert.executeUpdate());
            }
        }
        return count;
    }

    /** Measures the writers without readers, and then the first query after them, which finds the longest tail. */
    private void writersAlone(Connection connection) throws SQLException {
        LockSupport.parkNanos(seconds * 1_000_000_000L);
        long before = created.get();
        long start = System.nanoTime();
        LockSupport.parkNanos(seconds * 1_000_000_000L);
        double rate = (created.get() - before) * 1e9 / (System.nanoTime() - start);
        try (PreparedStatement count = connection.prepareStatement(QUERIES.getFirst())) {
            start = System.nanoTime();
            var _ = first(count);
            System.out.printf(Locale.ROOT, "%d writers alone, %,.0f creates/s; first count, with planning, %.0f ms%n",
                    writers, rate, (System.nanoTime() - start) / 1e6);
        }
    }

    private void measure(Connection connection, String phase) throws SQLException {
        var _ = sample(connection);
        long before = created.get();
        List<List<Long>> nanos = sample(connection);
        System.out.printf(Locale.ROOT, "%s, %,d creates/s%n", phase, (created.get() - before) / seconds);
        for (int query = 0; query < QUERIES.size(); query++) {
            long[] sorted = nanos.get(query).stream().mapToLong(Long::longValue).toArray();
            Arrays.sort(sorted);
            System.out.printf(Locale.ROOT, "  %-30s median %5.1f ms, p95 %5.1f ms, max %5.1f ms (%d calls)%n",
                    QUERIES.get(query), sorted[sorted.length / 2] / 1e6, sorted[sorted.length * 95 / 100] / 1e6,
                    sorted[sorted.length - 1] / 1e6, sorted.length);
        }
    }

    /** Runs the queries in turn, with a pause after each, and returns their times. */
    private List<List<Long>> sample(Connection connection) throws SQLException {
        Random random = new Random(created.get());
        List<List<Long>> nanos = QUERIES.stream().<List<Long>>map(_ -> new ArrayList<>()).toList();
        for (long end = System.nanoTime() + seconds * 1_000_000_000L; System.nanoTime() < end;) {
            for (int query = 0; query < QUERIES.size(); query++) {
                try (PreparedStatement statement = connection.prepareStatement(QUERIES.get(query))) {
                    if (QUERIES.get(query).contains("?")) {
                        List<String> paths = anywhere.isEmpty() || random.nextBoolean() ? shallow : anywhere;
                        statement.setString(1, paths.get(random.nextInt(paths.size())));
                    }
                    long start = System.nanoTime();
                    var _ = first(statement);
                    nanos.get(query).add(System.nanoTime() - start);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        return nanos;
    }

    private static long first(PreparedStatement statement) throws SQLException {
        try (ResultSet rows = statement.executeQuery()) {
            if (!rows.next()) {
                throw new SQLException("the query returned no row");
            }
            return rows.getLong(1);
        }
    }
}
