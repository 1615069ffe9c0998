package io.nokv.benchmark.sql;

import java.util.Objects;
import io.nokv.benchmark.process.JitCompilers;
import static io.nokv.benchmark.sql.TableCommands.copy;
import static io.nokv.benchmark.sql.TableCommands.execute;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.Quiet;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Loads, queries and changes tables in NoKV and in PostgreSQL. Both are reached with PostgreSQL's driver, and sync each commit. */
@Command(name = "tables", mixinStandardHelpOptions = true, sortOptions = false, description = "Loads, lookups, inserts, queries, TPC-H and pgbench on permanent tables, beside PostgreSQL.")
public final class TablesBenchmark implements Callable<Integer> {
    private static final int BOXES_PER_FILE = 50;
    private static final int FILES_PER_DIRECTORY = 1_000;
    private static final int USUAL_ROWS = 1_000_000;
    private static final int LARGE_ROWS = 10_000_000;
    private static final int JOIN_ROUNDS = 5;
    private static final int MAX_WARM_UP_ROUNDS = 5;

    private static final String BOXES = "CREATE TABLE boxes (id bigint PRIMARY KEY, path text NOT NULL, label text NOT NULL,"
            + " x int, y int, score double precision)";
    private static final String JOIN = "SELECT count(*), sum(f.size) FROM boxes b JOIN files f ON f.path = b.path";

    private interface Database {
        Connection connect() throws SQLException;
    }

    private interface Request {
        void run(PreparedStatement statement, SplittableRandom random) throws SQLException;
    }

    /** One result in rows or requests per second. */
    private record Rate(String work, double perSecond) {}

    /**
     * One of the two databases, and its results so far.
     *
     * @param settle waits for the background work that follows a load or a drop, which corresponds to PostgreSQL's VACUUM
     */
    private record Target(Database database, String uri, Runnable settle, List<Rate> rates) {}

    private enum Part {
        LOAD, INSERTS, QUERIES, TPCH, DETECTIONS, REVIEWS, PGBENCH
    }

    @Option(names = "--parts", split = ",", defaultValue = "load,inserts,queries,tpch,pgbench", description = "The parts to run, of load, inserts, queries, tpch, detections, reviews and pgbench (default: ${DEFAULT-VALUE}).")
    private List<Part> parts = new ArrayList<>();

    @Option(names = "--scale", description = "Scale factor of TPC-H (default: ${DEFAULT-VALUE}).")
    private double scale = 0.1;

    @Option(names = "--pgbench-scale", description = "Scale factor of pgbench (default: ${DEFAULT-VALUE}).")
    private int pgbenchScale = 10;

    @Option(names = "--query-millis", description = "Time for which each query is repeated in one round of the warm-up and in the measurement together (default: ${DEFAULT-VALUE}).")
    private int queryMillis = 2_000;

    @Option(names = "--timeout", description = "Seconds after which a query is canceled (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 20;

    @Option(names = "--rows", description = "Rows of the table, 50 for each file (default: 1000000, or 10000000 with --small-memory).")
    private int rows;

    @Option(names = "--clients", description = "Connections for lookups, single inserts and pgbench (default: ${DEFAULT-VALUE}).")
    private int clients = 16;

    @Option(names = "--seconds", description = "Duration of the lookups, the single inserts and pgbench, after a warm-up that is as long, or six times as long for pgbench (default: ${DEFAULT-VALUE}).")
    private int seconds = 10;

    @Option(names = "--small-memory", description = "Instead of comparing, load, index and join the rows in a server with --memory 512M.")
    private boolean smallMemory;

    @Option(names = "--dir", description = "Holds the databases; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/tables");

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException, ExecutionException {
        rows = rows > 0 ? rows : smallMemory ? LARGE_ROWS : USUAL_ROWS;
        try (Scratch _ = new Scratch(directory)) {
            if (smallMemory) {
                runInSmallMemory();
            } else {
                compare();
            }
        }
        return 0;
    }

    private void runInSmallMemory() throws IOException, SQLException {
        try (ServerProcess nokv = ServerProcess.start(NokvProgram.launcher(NokvProgram.ownLauncher(), ""),
                directory.resolve("nokv"), "--memory", "512M"); Connection connection = nokv.connect()) {
            createFiles(connection, rows);
            System.out.println("| work | seconds |\n|---|---|");
            for (Rate rate : load(connection, rows)) {
                System.out.printf(Locale.ROOT, "| %s | %.1f |%n", rate.work, rows / rate.perSecond);
            }
            System.out.printf(Locale.ROOT, "| join with files | %.1f |%n", join(connection, rows));
        }
    }

    private void compare() throws IOException, SQLException, InterruptedException, ExecutionException {
        try (ServerProcess nokv = ServerProcess.start(NokvProgram.server(List.of("-Xmx2g")), directory.resolve("nokv"),
                "--postgres-mode");
                PostgresServer postgres = PostgresServer.start(directory.resolve("postgresql"), PostgresFiles.DURABLE);
                Connection connection = postgres.connect(Map.of())) {
            execute(connection, "CREATE TABLE files (path text PRIMARY KEY, size bigint)");
            Target ours = new Target(nokv::connect,
                    "postgresql://benchmark@" + nokv.addresses().get("postgres") + "/default",
                    () -> Quiet.await(() -> nokv.cpuTime().toNanos()), new ArrayList<>());
            Target theirs = new Target(() -> postgres.connect(Map.of()),
                    "postgresql://postgres@127.0.0.1:" + postgres.port() + "/postgres", () -> {}, new ArrayList<>());
            loadAndInsert(ours);
            loadAndInsert(theirs);
            if (parts.contains(Part.QUERIES) || parts.contains(Part.TPCH) || parts.contains(Part.DETECTIONS)
                    || parts.contains(Part.REVIEWS)) {
                compareQueries(ours, theirs, List.of(nokv.handle()));
            }
            if (parts.contains(Part.PGBENCH)) {
                for (Target target : List.of(ours, theirs)) {
                    target.rates.add(new Rate("pgbench -c" + clients,
                            Pgbench.measure(target.uri, pgbenchScale, clients, seconds, target.settle)));
                    target.settle.run();
                }
            }
            if (!ours.rates.isEmpty()) {
                report(ours.rates, theirs.rates);
            }
        }
    }

    private static void report(List<Rate> ours, List<Rate> theirs) {
        System.out.println("\n| work | NoKV | PostgreSQL | ratio |\n|---|---|---|---|");
        for (int i = 0; i < ours.size(); i++) {
            System.out.printf(Locale.ROOT, "| %s | %,.0f/s | %,.0f/s | %.2f |%n", ours.get(i).work,
                    ours.get(i).perSecond, theirs.get(i).perSecond, ours.get(i).perSecond / theirs.get(i).perSecond);
        }
    }

    private void loadAndInsert(Target target) throws SQLException, InterruptedException, ExecutionException {
        if (parts.contains(Part.LOAD)) {
            target.rates.addAll(loadAndRead(target.database, target.settle));
        }
        if (parts.contains(Part.INSERTS)) {
            target.rates.add(insert(target.database));
            target.settle.run();
        }
    }

    /** The databases take turns with each query, because the speed of a shared host changes within a minute. */
    private void compareQueries(Target ours, Target theirs, List<ProcessHandle> jvms) throws SQLException, IOException {
        try (Connection nokv = ours.database.connect(); Connection postgres = theirs.database.connect()) {
            Map<String, String> ourQueries = loadQueries(nokv);
            Map<String, String> theirQueries = loadQueries(postgres);
            ours.settle.run();
            warmUp(postgres, theirQueries, 0);
            boolean isWarm = false;
            for (int round = 0; round < MAX_WARM_UP_ROUNDS && !isWarm; round++) {
                JitCompilers.Period period = JitCompilers.observe(jvms);
                warmUp(nokv, ourQueries, queryMillis / 2);
                isWarm = period.wasIdle();
            }
            List<QueryTiming> ourTimes = new ArrayList<>();
            List<QueryTiming> theirTimes = new ArrayList<>();
            for (Map.Entry<String, String> query : ourQueries.entrySet()) {
                String name = query.getKey();
                ourTimes.add(QueryTiming.measure(nokv, name, query.getValue(), queryMillis / 2));
                theirTimes.add(QueryTiming.measure(postgres, name, Objects.requireNonNull(theirQueries.get(name)),
                        queryMillis / 2));
            }
            QueryTiming.report(ourTimes, theirTimes);
        }
    }

    /** Loads the tables, and returns the queries by their names. */
    private Map<String, String> loadQueries(Connection connection) throws SQLException, IOException {
        Map<String, String> queries = new LinkedHashMap<>();
        if (parts.contains(Part.TPCH)) {
            queries.putAll(TpchQueries.load(connection, scale));
        }
        if (parts.contains(Part.QUERIES)) {
            queries.putAll(AnnotationQueries.load(connection));
        }
        if (parts.contains(Part.DETECTIONS)) {
            queries.putAll(DetectionQueries.load(connection));
        }
        if (parts.contains(Part.REVIEWS)) {
            queries.putAll(ReviewQueries.load(connection));
        }
        execute(connection, "VACUUM ANALYZE");
        execute(connection, "SET statement_timeout = '" + timeoutSeconds + "s'");
        return queries;
    }

    private static void warmUp(Connection connection, Map<String, String> queries, int millis) throws SQLException {
        for (Map.Entry<String, String> query : queries.entrySet()) {
            QueryTiming.measure(connection, query.getKey(), query.getValue(), millis);
        }
    }

    private List<Rate> loadAndRead(Database database, Runnable settle)
            throws SQLException, InterruptedException, ExecutionException {
        List<Rate> rates = new ArrayList<>();
        try (Connection connection = database.connect()) {
            createFiles(connection, rows);
            load(connection, rows / 4);
            execute(connection, "DROP TABLE boxes");
            settle.run();
            rates.addAll(load(connection, rows));
            execute(connection, "VACUUM ANALYZE");
            settle.run();
            double[] times = new double[JOIN_ROUNDS];
            for (int i = 0; i < JOIN_ROUNDS; i++) {
                join(connection, rows);
            }
            for (int i = 0; i < times.length; i++) {
                times[i] = join(connection, rows);
            }
            Arrays.sort(times);
            rates.add(new Rate("join with files", rows / times[JOIN_ROUNDS / 2]));
        }
        rates.add(repeat("lookups by key", database, "SELECT path, label, score FROM boxes WHERE id = ?",
                (statement, random) -> {
                    long id = random.nextInt(rows);
                    statement.setLong(1, id);
                    try (ResultSet row = statement.executeQuery()) {
                        if (!row.next() || !row.getString(1).equals(path(id / BOXES_PER_FILE))) {
                            throw new IllegalStateException("row " + id + " is missing or wrong");
                        }
                    }
                }));
        return rates;
    }

    private Rate insert(Database database) throws SQLException, InterruptedException, ExecutionException {
        if (!parts.contains(Part.LOAD)) {
            try (Connection connection = database.connect()) {
                load(connection, 0);
            }
        }
        AtomicLong next = new AtomicLong(rows);
        return repeat("single inserts", database, "INSERT INTO boxes VALUES (?, ?, 'cat', ?, ?, ?)",
                (statement, random) -> {
                    long id = next.getAndIncrement();
                    statement.setLong(1, id);
                    statement.setString(2, path(id / BOXES_PER_FILE));
                    statement.setInt(3, random.nextInt(1_000));
                    statement.setInt(4, random.nextInt(1_000));
                    statement.setDouble(5, random.nextDouble());
                    statement.executeUpdate();
                });
    }

    private static String path(long file) {
        return "/images/" + file / FILES_PER_DIRECTORY + "/" + file + ".jpg";
    }

    private static void createFiles(Connection connection, int count) throws SQLException {
        copy(connection, "files (path, size)", Math.ceilDiv(count, BOXES_PER_FILE), file -> path(file) + "\t" + file);
    }

    /** Creates, fills and indexes the table. */
    private static List<Rate> load(Connection connection, int count) throws SQLException {
        execute(connection, BOXES);
        long start = System.nanoTime();
        copy(connection, "boxes (id, path, label, x, y, score)", count,
                id -> id + "\t" + path(id / BOXES_PER_FILE) + "\tclass" + id % 80 + "\t"
                        + id % 640 + "\t" + id % 480 + "\t0." + id % 997);
        long loaded = System.nanoTime();
        execute(connection, "CREATE INDEX ON boxes (path)");
        return List.of(new Rate("COPY", 1e9 * count / (loaded - start)),
                new Rate("CREATE INDEX", 1e9 * count / (System.nanoTime() - loaded)));
    }

    /** Runs the join, checks its result, and returns its seconds. */
    private static double join(Connection connection, int count) throws SQLException {
        long whole = count / BOXES_PER_FILE;
        long sizes = BOXES_PER_FILE * whole * (whole - 1) / 2 + whole * (count % BOXES_PER_FILE);
        long start = System.nanoTime();
        try (Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(JOIN)) {
            if (!row.next() || row.getLong(1) != count || row.getLong(2) != sizes) {
                throw new IllegalStateException("the join did not return " + count + " rows with " + sizes + " bytes");
            }
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private Rate repeat(String work, Database database, String sql, Request request)
            throws InterruptedException, ExecutionException {
        long from = System.nanoTime() + seconds * 1_000_000_000L;
        long to = from + seconds * 1_000_000_000L;
        List<Callable<Long>> tasks = IntStream.range(0, clients).<Callable<Long>>mapToObj(client -> () -> {
            SplittableRandom random = new SplittableRandom(client);
            long count = 0;
            try (Connection connection = database.connect();
                    PreparedStatement statement = connection.prepareStatement(sql)) {
                for (long now = System.nanoTime(); now < to; now = System.nanoTime()) {
                    request.run(statement, random);
                    count += now >= from ? 1 : 0;
                }
            }
            return count;
        }).toList();
        long total = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
            for (Future<Long> client : threads.invokeAll(tasks)) {
                total += client.get();
            }
        }
        return new Rate(work, (double) total / seconds);
    }
}
