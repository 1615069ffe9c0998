package io.nokv.benchmark.sql;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.fsmeta.client.NamespaceClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Changes a followed tree at a fixed rate, and polls SQL for a sample of the changes. */
@Command(name = "follow", mixinStandardHelpOptions = true, sortOptions = false, description = "The delay from a change in a followed tree to its row in SQL, beside a repeated import.")
public final class FollowBenchmark implements Callable<Integer> {
    private static final int FAN_OUT = 100;
    /** One change in this many is timed. */
    private static final int SAMPLE = 10;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long GIVE_UP_NANOS = TimeUnit.MINUTES.toNanos(5);

    @Option(names = "--files", defaultValue = "1000000", description = "The size of the tree (default: ${DEFAULT-VALUE}).")
    private int files;

    @Option(names = "--rate", defaultValue = "1000", description = "Changes per second: creations, writes, renames and deletions in random directories (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(names = "--seconds", defaultValue = "20", description = "The duration of each measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--dir", defaultValue = "benchmark/target/follow", description = "Where the tree and the database live; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Option(names = "--links", description = "Gives each file a second name in another directory, and measures only the first comparison, its totals and its memory.")
    private boolean links;

    @Option(names = "--first", description = "Measures only the first comparison beside a first import, in this many rounds after one that warms the server up.")
    private int firstRounds;

    @Option(names = "--files-per-directory", defaultValue = "100", description = "The files in each directory (default: ${DEFAULT-VALUE}).")
    private int filesPerDirectory;

    private final Random random = new Random(1);
    private Path tree = Path.of("");
    private int serial;

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException, ExecutionException {
        try (Scratch _ = new Scratch(directory);
                ServerProcess server = ServerProcess.start(NokvProgram.server(List.of("-Xmx2g")),
                        directory.resolve("data"));
                Connection sql = server.connect();
                NamespaceClient client = NamespaceClient.connect(String.valueOf(server.addresses().get("grpc")), 1)) {
            tree = directory.resolve("tree").toAbsolutePath();
            for (int file = 0; file < files; file++) {
                if (file % filesPerDirectory == 0) {
                    Files.createDirectories(tree.resolve(directoryOf(file)));
                }
                Files.createFile(tree.resolve(directoryOf(file) + "/part-" + file));
                if (links) {
                    Path copy = tree.resolve("copy/" + directoryOf(file));
                    Files.createLink(
                            (file % filesPerDirectory == 0 ? Files.createDirectories(copy) : copy)
                                    .resolve("part-" + file),
                            tree.resolve(directoryOf(file) + "/part-" + file));
                }
            }
            // The launcher's options for an import, without a limit on the heap.
            NokvProgram importer = NokvProgram.importer();
            String address = String.valueOf(server.addresses().get("grpc"));
            if (firstRounds > 0) {
                compareFirstRuns(importer, address, client);
                return 0;
            }
            long start = System.nanoTime();
            Process follower = importer.start("import", tree.toString(), "--path", "/", "--follow", "--addr", address);
            try {
                awaitComparison(client, follower, "default");
                System.out.printf(Locale.ROOT, "The first comparison of %,d files took %.1f s.%n%n", files,
                        (System.nanoTime() - start) / 1e9);
                if (links) {
                    return reportLinks(sql, follower);
                }
                System.out.println("| follower | timed changes | p50 | p99 | maximum |\n|---|---|---|---|---|");
                measure("events only", sql);
                overflow(follower);
                measure("during a comparison", sql);
                System.out.printf(Locale.ROOT, "%nThe follower's peak memory was %d MiB.%n", peakMebibytes(follower));
            } finally {
                follower.destroy();
                follower.waitFor();
            }
            start = System.nanoTime();
            if (importer.start("import", tree.toString(), "--path", "/", "--delete", "--addr", address)
                    .waitFor() != 0) {
                throw new IOException("the import failed");
            }
            System.out.printf(Locale.ROOT, "A repeated nokv import --delete took %.1f s.%n",
                    (System.nanoTime() - start) / 1e9);
        }
        return 0;
    }

    /** Times whole commands, each into a new mount of the same server. */
    private void compareFirstRuns(NokvProgram importer, String address, NamespaceClient client)
            throws IOException, InterruptedException {
        System.out.println("| round | import | first comparison | ratio of the times |\n|---|---|---|---|");
        for (int round = 0; round <= firstRounds; round++) {
            long start = System.nanoTime();
            if (importer
                    .start("import", tree.toString(), "--path", "/", "--mount", "imported" + round, "--addr", address)
                    .waitFor() != 0) {
                throw new IOException("the import failed");
            }
            double imported = (System.nanoTime() - start) / 1e9;
            start = System.nanoTime();
            client.registerMount("followed" + round);
            Process follower = importer.start("import", tree.toString(), "--path", "/", "--follow", "--mount",
                    "followed" + round,
                    "--addr", address);
            try {
                awaitComparison(client, follower, "followed" + round);
                double followed = (System.nanoTime() - start) / 1e9;
                System.out.printf(Locale.ROOT, "| %s | %.1f s | %.1f s | %.2f |%n", round == 0 ? "warm-up" : round,
                        imported, followed, followed / imported);
            } finally {
                follower.destroy();
                follower.waitFor();
            }
        }
    }

    private int reportLinks(Connection sql, Process follower) throws SQLException, IOException {
        try (Statement statement = sql.createStatement();
                ResultSet row = statement
                        .executeQuery("SELECT count(*), sum(link_count) FROM inodes WHERE type = 'FILE'")) {
            row.next();
            System.out.printf(Locale.ROOT,
                    "The index has %,d files with %,d names. The follower's peak memory was %d MiB.%n", row.getLong(1),
                    row.getLong(2), peakMebibytes(follower));
            return row.getLong(1) == files && row.getLong(2) == 2L * files ? 0 : 1;
        }
    }

    private String directoryOf(int file) {
        return "set-" + file / (FAN_OUT * filesPerDirectory) + "/run-" + (file / filesPerDirectory) % FAN_OUT;
    }

    private static void awaitComparison(NamespaceClient client, Process follower, String mount) throws IOException {
        while (client.sources().list(mount, 0).stream().allMatch(source -> source.comparedAtMillis() == 0)) {
            if (!follower.isAlive()) {
                throw new IOException("the follower has ended");
            }
            LockSupport.parkNanos(2 * POLL_NANOS);
        }
    }

    /** Stops the follower until the kernel's queue has overflowed, which starts a comparison. */
    private void overflow(Process follower) throws IOException, InterruptedException {
        long events = Long.parseLong(Files.readAllLines(Path.of("/proc/sys/fs/inotify/max_queued_events")).getFirst());
        signal("-STOP", follower);
        for (long i = 0; i < events; i += 2) {
            Files.delete(Files.createFile(tree.resolve("overflow")));
        }
        signal("-CONT", follower);
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        if (new ProcessBuilder("kill", name, String.valueOf(process.pid())).start().waitFor() != 0) {
            throw new IOException("cannot signal the follower");
        }
    }

    /** A change that SQL shows once the file at {@code path} has {@code size} bytes, or is gone for -1. */
    private record Expected(String path, long size) {}

    private Expected change(int number) throws IOException {
        // Each file is changed once, so that no change hides an earlier one. The step is a prime.
        int file = (int) (serial++ * 7_919L % files);
        String path = directoryOf(file) + "/part-" + file;
        String fresh = directoryOf(random.nextInt(files)) + "/new-" + serial;
        switch ((number + number / SAMPLE) % 4) {
            case 0 -> Files.write(tree.resolve(fresh), new byte[1]);
            case 1 -> {
                Files.write(tree.resolve(path), new byte[1]);
                return new Expected("/" + path, 1);
            }
            case 2 -> Files.move(tree.resolve(path), tree.resolve(fresh));
            default -> {
                Files.delete(tree.resolve(path));
                return new Expected("/" + path, -1);
            }
        }
        return new Expected("/" + fresh, Files.size(tree.resolve(fresh)));
    }

    private void measure(String label, Connection sql)
            throws SQLException, InterruptedException, ExecutionException, IOException {
        if (serial + (long) rate * seconds > files) {
            throw new IOException("the tree needs at least one file for each change; raise --files");
        }
        Map<Expected, Long> pending = new ConcurrentHashMap<>();
        long start = System.nanoTime();
        FutureTask<Boolean> writer = new FutureTask<>(() -> {
            for (int i = 0; i < rate * seconds; i++) {
                // The delay counts from the moment at which the change was due.
                long due = start + TimeUnit.SECONDS.toNanos(i) / rate;
                LockSupport.parkNanos(due - System.nanoTime());
                Expected expected = change(i);
                if (i % SAMPLE == 0) {
                    pending.put(expected, due);
                }
            }
            return true;
        });
        Thread.ofPlatform().daemon().start(writer);
        List<Long> delays = new ArrayList<>();
        try (PreparedStatement query = sql.prepareStatement("SELECT path, size FROM files WHERE path = ANY (?)")) {
            while (!writer.isDone() || !pending.isEmpty()) {
                if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(seconds) + GIVE_UP_NANOS) {
                    throw new IOException(pending.size() + " changes did not arrive");
                }
                LockSupport.parkNanos(POLL_NANOS);
                List<Expected> asked = List.copyOf(pending.keySet());
                query.setArray(1, sql.createArrayOf("text", asked.stream().map(Expected::path).toArray()));
                Map<String, Long> sizes = new HashMap<>();
                try (ResultSet rows = query.executeQuery()) {
                    while (rows.next()) {
                        sizes.put(rows.getString(1), rows.getLong(2));
                    }
                }
                for (Expected change : asked) {
                    if (sizes.getOrDefault(change.path, -1L) == change.size) {
                        delays.add(System.nanoTime() - Objects.requireNonNull(pending.remove(change)));
                    }
                }
            }
        }
        writer.get();
        Collections.sort(delays);
        System.out.printf(Locale.ROOT, "| %s | %,d | %.2f s | %.2f s | %.2f s |%n", label, delays.size(),
                delays.get(delays.size() / 2) / 1e9, delays.get(delays.size() * 99 / 100) / 1e9,
                delays.getLast() / 1e9);
    }

    private static long peakMebibytes(Process process) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM:")).mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum() >> 10;
    }
}
