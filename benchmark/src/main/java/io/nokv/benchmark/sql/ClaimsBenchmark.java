package io.nokv.benchmark.sql;

import io.nokv.benchmark.process.NokvProgram;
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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Empties a queue with SKIP LOCKED, one item per commit, in NoKV and in PostgreSQL. Both are reached with PostgreSQL's driver. */
@Command(name = "claims", mixinStandardHelpOptions = true, sortOptions = false, description = "Workers that claim items with FOR UPDATE SKIP LOCKED, beside PostgreSQL.")
public final class ClaimsBenchmark implements Callable<Integer> {
    private static final int PARTS = 5;
    private static final int INSERTED_AT_ONCE = 5_000;
    private static final String LOCKED = " LIMIT 1 FOR UPDATE SKIP LOCKED";
    private static final String JOBS = """
            DROP TABLE IF EXISTS jobs;
            CREATE TABLE jobs (id bigint PRIMARY KEY, name text, state text);
            CREATE INDEX ON jobs (id) WHERE state = 'ready'""";

    /** A way to claim. Each list has one statement that returns the item, or a query and a change that run in one transaction. */
    enum Pattern {
        DELETE(List.of("DELETE FROM entries WHERE inode = (SELECT inode FROM entries WHERE parent = INODE_OF('/todo')"
                + " ORDER BY name" + LOCKED + ") RETURNING inode"),
                List.of("DELETE FROM jobs WHERE id = (SELECT id FROM jobs ORDER BY id" + LOCKED + ") RETURNING id")),
        STATE(List.of("UPDATE xattrs SET text = 'done' WHERE name = 'user.state' AND inode = (SELECT inode FROM xattrs"
                + " WHERE name = 'user.state' AND text = 'ready' ORDER BY inode" + LOCKED + ") RETURNING inode"),
                List.of("UPDATE jobs SET state = 'done' WHERE id = (SELECT id FROM jobs WHERE state = 'ready'"
                        + " ORDER BY id" + LOCKED + ") RETURNING id")),
        TRANSACTION(
                List.of("SELECT inode FROM entries WHERE parent = INODE_OF('/todo') ORDER BY name" + LOCKED,
                        "UPDATE entries SET parent = INODE_OF('/done') WHERE inode = ?"),
                List.of("SELECT id FROM jobs WHERE state = 'ready' ORDER BY id" + LOCKED,
                        "UPDATE jobs SET state = 'done' WHERE id = ?"));

        @SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
        private final List<String> nokv;
        @SuppressWarnings("ImmutableEnumChecker")
        private final List<String> postgres;

        Pattern(List<String> nokv, List<String> postgres) {
            this.nokv = nokv;
            this.postgres = postgres;
        }
    }

    private interface Database {
        Connection connect() throws SQLException;
    }

    /**
     * The rates of one run, in claims per second.
     *
     * @param early in the second fifth of the items
     * @param late in the last fifth
     */
    private record Rates(double whole, double early, double late) {}

    @Option(names = "--items", description = "In each queue (default: ${DEFAULT-VALUE}).")
    private int items = 100_000;

    @Option(names = "--workers", description = "Each has a connection (default: ${DEFAULT-VALUE}).")
    private int workers = 64;

    @Option(names = "--warm-up", description = "Items of a first queue that is not measured (default: ${DEFAULT-VALUE}).")
    private int warmUp = 30_000;

    @Option(names = "--patterns", split = ",", description = "Of ${COMPLETION-CANDIDATES} (default: all).")
    private List<Pattern> patterns = List.of(Pattern.values());

    @Option(names = "--dir", description = "Holds the databases; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/claims");

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException, ExecutionException {
        try (Scratch _ = new Scratch(directory);
                PostgresServer postgres = PostgresServer.start(directory.resolve("postgresql"), PostgresFiles.DURABLE);
                ServerProcess nokv = ServerProcess.start(NokvProgram.server(List.of("-Xmx2g")),
                        directory.resolve("nokv"))) {
            Database theirs = () -> postgres.connect(Map.of());
            System.out.println("| claim | NoKV | last fifth / second | PostgreSQL | last fifth / second | ratio |");
            System.out.println("|---|---|---|---|---|---|");
            int round = 0;
            for (Pattern pattern : patterns) {
                for (int count : warmUp > 0 ? List.of(warmUp, items) : List.of(items)) {
                    fillNokv(nokv::connect, pattern, count, round++);
                    Rates ours = drain(nokv::connect, pattern.nokv, count);
                    if (count == items) {
                        fillPostgres(theirs, count);
                        Rates peer = drain(theirs, pattern.postgres, count);
                        System.out.printf(Locale.ROOT, "| %s | %,.0f/s | %.2f | %,.0f/s | %.2f | %.2f |%n",
                                pattern.name().toLowerCase(Locale.ROOT), ours.whole, ours.late / ours.early, peer.whole,
                                peer.late / peer.early, ours.whole / peer.whole);
                    }
                }
            }
        }
        return 0;
    }

    private static void fillNokv(Database database, Pattern pattern, int count, int round) throws SQLException {
        try (Connection connection = database.connect(); Statement statement = connection.createStatement()) {
            statement.execute("UPDATE files SET name = name || '" + round + "' WHERE path IN ('/todo', '/done')");
            statement.execute("INSERT INTO files (path, type) VALUES ('/done', 'DIRECTORY')");
            statement.execute("CREATE INDEX IF NOT EXISTS by_state ON xattrs (value) WHERE name = 'user.state'");
            for (int first = 0; first < count; first += INSERTED_AT_ONCE) {
                statement.execute("INSERT INTO files (path, xattrs) SELECT '/todo/job-' || (100000000 + n), '"
                        + (pattern == Pattern.STATE ? "{\"user.state\": \"ready\"}" : "{}")
                        + "'::jsonb FROM generate_series(" + first + ", "
                        + (Math.min(count, first + INSERTED_AT_ONCE) - 1) + ") n");
            }
        }
    }

    private static void fillPostgres(Database database, int count) throws SQLException {
        try (Connection connection = database.connect(); Statement statement = connection.createStatement()) {
            statement.execute(JOBS);
            statement.execute("INSERT INTO jobs SELECT n, 'job-' || (100000000 + n), 'ready' FROM generate_series(1, "
                    + count + ") n");
            statement.execute("VACUUM ANALYZE jobs");
        }
    }

    private Rates drain(Database database, List<String> statements, int count)
            throws SQLException, InterruptedException, ExecutionException {
        Set<Long> claimed = ConcurrentHashMap.newKeySet();
        AtomicInteger claims = new AtomicInteger();
        AtomicLongArray times = new AtomicLongArray(PARTS + 1);
        int part = count / PARTS;
        List<Callable<Boolean>> tasks = new ArrayList<>();
        for (int i = 0; i < workers; i++) {
            Connection connection = database.connect();
            tasks.add(() -> {
                try (connection;
                        PreparedStatement claim = connection.prepareStatement(statements.getFirst());
                        PreparedStatement finish = connection.prepareStatement(statements.getLast())) {
                    connection.setAutoCommit(statements.size() == 1);
                    for (long item = next(claim); item != 0; item = next(claim)) {
                        if (statements.size() > 1) {
                            finish.setLong(1, item);
                            finish.executeUpdate();
                            connection.commit();
                        }
                        claimed.add(item);
                        int done = claims.incrementAndGet();
                        if (done % part == 0 && done / part <= PARTS) {
                            times.set(done / part, System.nanoTime());
                        }
                    }
                    return true;
                }
            });
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(workers)) {
            times.set(0, System.nanoTime());
            for (Future<Boolean> worker : threads.invokeAll(tasks)) {
                worker.get();
            }
        }
        if (claims.get() != count || claimed.size() != count) {
            throw new IllegalStateException(claims + " claims of " + claimed.size() + " items, in a queue of " + count);
        }
        return new Rates(1e9 * part * PARTS / (times.get(PARTS) - times.get(0)),
                1e9 * part / (times.get(2) - times.get(1)), 1e9 * part / (times.get(PARTS) - times.get(PARTS - 1)));
    }

    /** Returns 0 if no item is left. */
    private static long next(PreparedStatement claim) throws SQLException {
        try (ResultSet row = claim.executeQuery()) {
            return row.next() ? row.getLong(1) : 0;
        }
    }
}
