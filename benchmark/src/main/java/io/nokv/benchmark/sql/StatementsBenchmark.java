package io.nokv.benchmark.sql;

import static io.nokv.benchmark.sql.TableCommands.copy;
import static io.nokv.benchmark.sql.TableCommands.execute;

import io.nokv.benchmark.process.JitCompilers;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.Quiet;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Short statements as programs send them, in NoKV and in PostgreSQL. Both sync each commit, and run one after the other. */
@Command(name = "statements", mixinStandardHelpOptions = true, sortOptions = false, description = "Short statements with values in the text and with parameters, and two anti-joins, beside PostgreSQL.")
public final class StatementsBenchmark implements Callable<Integer> {
    private static final String COLUMNS = " (id bigint PRIMARY KEY, path text NOT NULL, label text NOT NULL, score double precision)";

    private static final int MAX_WARM_UP_ROUNDS = 40;
    /** The JVM optimizes a method after about this many calls. */
    private static final int WARM_UP_STATEMENTS = 15_000;
    private static final int IMAGES = 5_000;
    private static final int ANNOTATIONS = 100_000;

    private interface Database {
        Connection connect() throws SQLException;
    }

    private record Cell(StatementWorkload workload, boolean withParameters, int clients) {}

    @Option(names = "--statements", split = ",", description = "The statements to run, of ${COMPLETION-CANDIDATES} (default: all, and the anti-joins).")
    private List<StatementWorkload> selected = new ArrayList<>();

    @Option(names = "--files", description = "Files, and rows of the table; a multiple of 200 (default: ${DEFAULT-VALUE}).")
    private int files = 200_000;

    @Option(names = "--clients", split = ",", defaultValue = "1,16", description = "Numbers of connections (default: ${DEFAULT-VALUE}).")
    private List<Integer> clients = new ArrayList<>();

    @Option(names = "--millis", description = "Duration of each measurement. The warm-ups are proportional to it (default: ${DEFAULT-VALUE}).")
    private int millis = 1_000;

    @Option(names = "--server-option", description = "An option for the JVM of NoKV's server, for example to profile it.")
    private List<String> serverOptions = new ArrayList<>();

    @Option(names = "--dir", description = "Holds the databases; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/statements");

    /** The source of each client's values. It is never reset, so a measurement does not repeat the texts of its warm-up. */
    private final SplittableRandom seeds = new SplittableRandom(1);

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException, ExecutionException {
        if (files <= 0 || files % 200 != 0) {
            throw new IllegalArgumentException("--files must be a positive multiple of 200, not " + files);
        }
        Map<Cell, Double> ours;
        Map<Cell, Double> ownDriver;
        Map<Cell, Double> theirs;
        List<QueryTiming> ourJoins;
        List<QueryTiming> theirJoins;
        try (Scratch _ = new Scratch(directory)) {
            try (ServerProcess nokv = ServerProcess.start(
                    NokvProgram.server(Stream.concat(Stream.of("-Xmx2g"), serverOptions.stream()).toList()),
                    directory.resolve("nokv"), "--postgres-mode"); Connection connection = nokv.connect()) {
                Runnable settle = () -> Quiet.await(() -> nokv.cpuTime().toNanos());
                List<ProcessHandle> jvms = List.of(nokv.handle(), ProcessHandle.current());
                ourJoins = antiJoins(connection, settle, jvms);
                load(connection);
                settle.run();
                ours = measure(nokv::connect, jvms);
                settle.run();
                ownDriver = measure(
                        () -> DriverManager.getConnection("jdbc:nokv://" + nokv.addresses().get("jdbc") + "/default"),
                        jvms);
            }
            try (PostgresServer postgres = PostgresServer.start(directory.resolve("postgresql"), PostgresFiles.DURABLE);
                    Connection setup = postgres.connect(Map.of())) {
                // NoKV orders text by its bytes. With another collation, PostgreSQL's index would not serve LIKE.
                execute(setup, "CREATE DATABASE statements TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'");
                Database database = () -> DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/statements?user=postgres&sslmode=disable");
                try (Connection connection = database.connect()) {
                    execute(connection,
                            "CREATE TABLE files (path text PRIMARY KEY, size bigint, type text DEFAULT 'FILE')");
                    theirJoins = antiJoins(connection, () -> {}, List.of(ProcessHandle.current()));
                    load(connection);
                }
                theirs = measure(database, List.of(ProcessHandle.current()));
            }
        }
        System.out.println(
                "| statement | values | clients | PostgreSQL | NoKV, pgJDBC | ratio | NoKV, own driver | ratio |\n"
                        + "|---".repeat(8) + "|");
        theirs.forEach((cell, rate) -> {
            double byPgJdbc = Objects.requireNonNull(ours.get(cell));
            double byOwn = Objects.requireNonNull(ownDriver.get(cell));
            System.out.printf(Locale.ROOT, "| %s | %s | %d | %,.0f/s | %,.0f/s | %.2f | %,.0f/s | %.2f |%n",
                    cell.workload.label,
                    cell.withParameters ? "parameters" : "in the text", cell.clients, rate, byPgJdbc, byPgJdbc / rate,
                    byOwn, byOwn / rate);
        });
        if (!ourJoins.isEmpty()) {
            QueryTiming.report(ourJoins, theirJoins);
        }
        return 0;
    }

    /** Runs before the other files exist. A tenth of the images has no annotation, and a tenth of the annotations has no image. */
    private List<QueryTiming> antiJoins(Connection connection, Runnable settle, List<ProcessHandle> jvms)
            throws SQLException, IOException {
        if (!selected.isEmpty()) {
            return new ArrayList<>();
        }
        LongFunction<String> image = number -> "/images/" + number / 100 + "/" + number + ".jpg";
        copy(connection, "files (path, size)", IMAGES, number -> image.apply(number) + "\t" + number);
        createRows(connection, "annotations", ANNOTATIONS, id -> image.apply(id % IMAGES + IMAGES / 10));
        settle.run();
        List<QueryTiming> timings = new ArrayList<>();
        boolean isWarm = false;
        for (int round = 0; round < MAX_WARM_UP_ROUNDS && (round < 2 || !isWarm); round++) {
            JitCompilers.Period period = JitCompilers.observe(jvms);
            timings.clear();
            timings.add(
                    QueryTiming
                            .measure(connection, "files without annotations",
                                    "SELECT count(*) FROM files f WHERE f.type = 'FILE'"
                                            + " AND NOT EXISTS (SELECT 1 FROM annotations a WHERE a.path = f.path)",
                                    millis));
            timings.add(QueryTiming.measure(connection, "annotations without files",
                    "SELECT count(*) FROM annotations a WHERE NOT EXISTS (SELECT 1 FROM files f WHERE f.path = a.path)",
                    millis));
            isWarm = period.wasIdle();
        }
        return timings;
    }

    private void load(Connection connection) throws SQLException {
        copy(connection, "files (path, size)", files, file -> StatementWorkload.path(file) + "\t" + file);
        execute(connection, "CREATE TABLE added" + COLUMNS);
        createRows(connection, "boxes", files, StatementWorkload::path);
    }

    private static void createRows(Connection connection, String table, int count, LongFunction<String> path)
            throws SQLException {
        execute(connection, "CREATE TABLE " + table + COLUMNS);
        copy(connection, table, count, id -> id + "\t" + path.apply(id) + "\tclass" + id % 80 + "\t0." + id % 997);
        execute(connection, "CREATE INDEX ON " + table + " (path)");
        execute(connection, "VACUUM ANALYZE");
    }

    private Map<Cell, Double> measure(Database database, List<ProcessHandle> jvms)
            throws IOException, InterruptedException, ExecutionException {
        Map<Cell, Double> rates = new LinkedHashMap<>();
        for (StatementWorkload workload : selected.isEmpty() ? List.of(StatementWorkload.values()) : selected) {
            warmUp(database, workload, jvms);
            for (boolean withParameters : new boolean[]{false, true}) {
                for (int count : clients) {
                    Cell cell = new Cell(workload, withParameters, count);
                    rates.put(cell, rate(database, cell, millis));
                }
            }
        }
        return rates;
    }

    private void warmUp(Database database, StatementWorkload workload, List<ProcessHandle> jvms)
            throws IOException, InterruptedException, ExecutionException {
        double statements = 0;
        for (int round = 0; round < MAX_WARM_UP_ROUNDS / 2 && statements < WARM_UP_STATEMENTS; round++) {
            statements += warmUpRound(database, workload, Collections.max(clients));
        }
        boolean isWarm = false;
        for (int round = 0; round < MAX_WARM_UP_ROUNDS && !isWarm; round++) {
            JitCompilers.Period period = JitCompilers.observe(jvms);
            // A single client leaves a core to the compilers.
            warmUpRound(database, workload, 1);
            isWarm = period.wasIdle();
        }
    }

    /** Returns the number of statements that the round has counted. */
    private double warmUpRound(Database database, StatementWorkload workload, int clientCount)
            throws InterruptedException, ExecutionException {
        int half = Math.ceilDiv(millis, 2);
        return (rate(database, new Cell(workload, false, clientCount), half)
                + rate(database, new Cell(workload, true, clientCount), half)) * half / 1_000;
    }

    /** Returns statements per second. The new connections first run for a quarter of the duration, in which the drivers prepare their statements. */
    private double rate(Database database, Cell cell, int durationMillis)
            throws InterruptedException, ExecutionException {
        long from = System.nanoTime() + durationMillis * 250_000L;
        long to = from + durationMillis * 1_000_000L;
        List<Callable<Long>> tasks = seeds.longs(cell.clients).<Callable<Long>>mapToObj(seed -> () -> {
            SplittableRandom random = new SplittableRandom(seed);
            long count = 0;
            try (StatementClient client = new StatementClient(database.connect())) {
                for (long now = System.nanoTime(); now < to; now = System.nanoTime()) {
                    client.run(cell.workload.next(random, files), cell.withParameters);
                    count += now >= from ? 1 : 0;
                }
            }
            return count;
        }).toList();
        long total = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(cell.clients)) {
            for (Future<Long> client : threads.invokeAll(tasks)) {
                total += client.get();
            }
        }
        return 1_000.0 * total / durationMillis;
    }
}
