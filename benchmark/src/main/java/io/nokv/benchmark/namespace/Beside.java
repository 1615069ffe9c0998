package io.nokv.benchmark.namespace;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * What one client feels of the long statements of others: how long its calls take beside 0, 2, 4 of them. The statements
 * are a join without an end, or a report over all entries that its client runs again and again. In the end somebody removes all entries for good,
 * and the calls are made while the server gives back their space.
 */
@Command(name = "beside", mixinStandardHelpOptions = true, sortOptions = false, description = "Latency of short calls while others run long statements, or removed a large tree.")
public final class Beside implements Callable<Integer> {
    private static final String MOUNT = "default";
    private static final int STEPS = 100;
    private static final int PER_DIRECTORY = 1_000;
    private static final int WRITERS = 8;
    /** What has all entries. */
    private static final String TREE = "tree";
    private static final long POLL_NANOS = 200_000_000;

    /** What the others run. */
    enum Load {
        ENDLESS("SELECT count(*) FROM entries a, entries b WHERE a.size + b.size = 7"), REPORT(
                "SELECT uid, count(*), sum(size), max(mtime) FROM entries GROUP BY uid");

        final String sql;

        Load(String sql) {
            this.sql = sql;
        }
    }

    @Option(names = "--entries", defaultValue = "250000", description = "Entries of the database (default: ${DEFAULT-VALUE}).")
    private int entries;

    @Option(names = "--statements", split = ",", defaultValue = "0,2,4", description = "How many long statements run at once (default: ${DEFAULT-VALUE}).")
    private List<Integer> counts;

    @Option(names = "--loads", split = ",", defaultValue = "ENDLESS,REPORT", description = "What they run: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private List<Load> loads;

    @Option(names = "--seconds", defaultValue = "5", description = "Per measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--warm-up", defaultValue = "2", description = "Seconds of each call before the first measurement, alone and beside each load (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(names = "--rounds", defaultValue = "1", description = "How often all numbers of statements are measured in turn; the calls of all rounds count together (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--keep", description = "Ends without removing the tree.")
    private boolean keep;

    @Option(names = "--heap", defaultValue = "1g", description = "Of the server (default: ${DEFAULT-VALUE}).")
    private String heap;

    private Map<String, String> addresses;

    private record Cell(int statements, String call) {}

    /** Something that one client asks again and again. */
    private interface Call {
        void run(int number) throws Exception;
    }

    @Override
    public Integer call() throws Exception {
        Path data = Files.createTempDirectory("nokv-beside");
        try (ServerProcess server = ServerProcess.start(NokvProgram.server(List.of("-Xmx" + heap)), data)) {
            addresses = server.addresses();
            try (Namespace namespace = client()) {
                measure(server, namespace);
            }
        }
        return 0;
    }

    private Namespace client() {
        String[] address = addresses.get("grpc").split(":");
        return NamespaceClient
                .connect(NamespaceClientOptions.of(address[0], Integer.parseInt(address[1])).withPipelined(false));
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + addresses.get("jdbc") + "/" + MOUNT);
    }

    private void measure(ServerProcess server, Namespace namespace) throws Exception {
        fill(namespace);
        long scratch = directory(namespace, Namespace.ROOT_INODE, "scratch");
        AtomicInteger created = new AtomicInteger();
        try (Connection connection = connect();
                PreparedStatement point = connection.prepareStatement(
                        "SELECT inode, size FROM entries WHERE mount = ? AND parent = ? AND name = ?")) {
            Map<String, Call> calls = new LinkedHashMap<>();
            calls.put("create (gRPC)", _ -> namespace.apply(new Mutation.Create(MOUNT, scratch,
                    FileName.of("new-" + created.getAndIncrement()), NewInode.file(0644)), null));
            calls.put("point SELECT (JDBC)", number -> {
                point.setString(1, MOUNT);
                point.setLong(2, scratch);
                point.setString(3, "new-" + number % 100);
                try (ResultSet row = point.executeQuery()) {
                    row.next();
                }
            });
            calls.put("connect, SELECT 1", _ -> {
                try (Connection fresh = connect();
                        Statement statement = fresh.createStatement();
                        ResultSet row = statement.executeQuery("SELECT 1")) {
                    row.next();
                }
            });
            calls.put("GET /healthz", _ -> health());
            warmUp(calls);
            System.out.println("| others run | statements | call | per second | median | p99 | longest |");
            System.out.println("|---|---|---|---|---|---|---|");
            for (Load load : loads) {
                measure(load, calls);
            }
            if (!keep) {
                reclaim(server, namespace, calls, created);
            }
        }
    }

    private void warmUp(Map<String, Call> calls) throws Exception {
        for (Call call : calls.values()) {
            loop(call, warmUp * 1_000_000_000L);
        }
    }

    private void measure(Load load, Map<String, Call> calls) throws Exception {
        // The compiler takes no turns: while it works on the long statement, the calls would measure the compiler.
        try (Others _ = new Others(load, Collections.max(counts))) {
            warmUp(calls);
        }
        Map<Cell, LongStream.Builder> nanos = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (int count : counts) {
                try (Others _ = new Others(load, count)) {
                    for (Map.Entry<String, Call> call : calls.entrySet()) {
                        Arrays.stream(loop(call.getValue(), seconds * 1_000_000_000L)).forEach(
                                nanos.computeIfAbsent(new Cell(count, call.getKey()), _ -> LongStream.builder()));
                    }
                }
            }
        }
        nanos.forEach((cell, taken) -> report(load.name().toLowerCase(Locale.ROOT), cell.statements, cell.call,
                taken.build().sorted().toArray()));
    }

    /** Removes all entries for good, and calls while the server gives back their space. */
    private void reclaim(ServerProcess server, Namespace namespace, Map<String, Call> calls, AtomicInteger created)
            throws Exception {
        report("nothing", 0, calls);
        long start = System.nanoTime();
        remove(namespace, Namespace.ROOT_INODE, TREE);
        double trashed = (System.nanoTime() - start) / 1e6;
        FileName kept = namespace.readDir(MOUNT, Namespace.TRASH_INODE, null, 1, 0).items().getFirst().name();
        remove(namespace, Namespace.TRASH_INODE, kept.escaped());
        report("reclaiming", 0, calls);
        long left = left(namespace, created);
        Duration before = server.cpuTime();
        while (left(namespace, created) > 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        System.out.printf(Locale.ROOT,
                "%nremoved %,d files in %.1f ms; reclaimed the last %,d with %.1f us of processor time each%n",
                entries, trashed, left, server.cpuTime().minus(before).toNanos() / 1e3 / Math.max(1, left));
    }

    /** Of the removed tree: all but the directory of the new files and these. */
    private static long left(Namespace namespace, AtomicInteger created) {
        return namespace.quota(MOUNT, Namespace.ROOT_INODE).usedInodes() - 1 - created.get();
    }

    private static void remove(Namespace namespace, long parent, String name) {
        namespace.apply(new Mutation.RemoveSubtree(MOUNT, parent, FileName.ofEscaped(name)), null);
    }

    private void report(String load, int count, Map<String, Call> calls) throws Exception {
        for (Map.Entry<String, Call> call : calls.entrySet()) {
            report(load, count, call.getKey(), loop(call.getValue(), seconds * 1_000_000_000L));
        }
    }

    private void health() throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create("http://" + addresses.get("http") + "/healthz")
                .toURL().openConnection();
        try (var in = connection.getInputStream()) {
            in.readAllBytes();
        }
    }

    private static void report(String load, int count, String call, long[] nanos) {
        System.out.printf(Locale.ROOT, "| %s | %d | %s | %,.0f | %.2f ms | %.2f ms | %.1f ms |%n",
                load, count, call,
                nanos.length / (Arrays.stream(nanos).sum() / 1e9), nanos[nanos.length / 2] / 1e6,
                nanos[(int) (nanos.length * 0.99)] / 1e6, nanos[nanos.length - 1] / 1e6);
    }

    /** Nanoseconds of each call, sorted; at least one. */
    private static long[] loop(Call call, long forNanos) throws Exception {
        List<Long> taken = new ArrayList<>();
        long start = System.nanoTime();
        while (taken.isEmpty() || System.nanoTime() - start < forNanos) {
            long before = System.nanoTime();
            call.run(taken.size());
            taken.add(System.nanoTime() - before);
        }
        return taken.stream().mapToLong(Long::longValue).sorted().toArray();
    }

    private static long directory(Namespace namespace, long parent, String name) {
        return namespace.apply(new Mutation.Create(MOUNT, parent, FileName.of(name),
                NewInode.directory(0755)), null).entry().inode();
    }

    /** Directories of {@link #PER_DIRECTORY} files, several at a time. */
    private void fill(Namespace namespace) throws Exception {
        long tree = directory(namespace, Namespace.ROOT_INODE, TREE);
        try (ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
            List<Future<?>> directories = new ArrayList<>();
            for (int from = 0; from < entries; from += PER_DIRECTORY) {
                int first = from;
                directories.add(writers.submit(() -> fill(namespace, tree, first)));
            }
            for (Future<?> directory : directories) {
                directory.get();
            }
        }
    }

    private static void fill(Namespace namespace, long tree, int first) {
        long parent = directory(namespace, tree, "directory-" + first);
        for (int from = first; from < first + PER_DIRECTORY; from += STEPS) {
            List<Operation> steps = new ArrayList<>();
            for (int i = from; i < from + STEPS; i++) {
                steps.add(new Mutation.Create(MOUNT, parent, FileName.of(String.format("shard-%08d.parquet", i)),
                        NewInode.file(0644)));
            }
            namespace.transact(steps, null);
        }
    }

    /** Clients with long statements, until closed. */
    private final class Others implements AutoCloseable {
        private final List<Thread> threads = new ArrayList<>();
        private final List<Statement> statements = new ArrayList<>();
        private volatile boolean ending;

        Others(Load load, int count) throws Exception {
            CountDownLatch started = new CountDownLatch(count);
            for (int i = 0; i < count; i++) {
                Statement statement = connect().createStatement();
                statements.add(statement);
                threads.add(Thread.ofPlatform().daemon().start(() -> {
                    started.countDown();
                    while (!ending) {
                        try (ResultSet rows = statement.executeQuery(load.sql)) {
                            rows.next();
                        } catch (SQLException e) {
                            if (!ending) {
                                throw new IllegalStateException(e);
                            }
                        }
                    }
                }));
            }
            started.await();
        }

        private static boolean ended(Thread thread) {
            try {
                return thread.join(Duration.ofMillis(100));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() throws SQLException {
            ending = true;
            long start = System.nanoTime();
            for (int i = 0; i < threads.size(); i++) {
                do {
                    statements.get(i).cancel();
                } while (!ended(threads.get(i)));
            }
            if (!threads.isEmpty()) {
                System.out.printf(Locale.ROOT, "| | %d | all cancelled | | | | %.1f ms |%n", threads.size(),
                        (System.nanoTime() - start) / 1e6);
            }
            for (Statement statement : statements) {
                statement.getConnection().close();
            }
        }
    }
}
