package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SqlCluster.WITHOUT_REPLICAS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.codec.Bytes;
import io.nokv.sim.cluster.BudgetTable.Column;
import io.nokv.sim.cluster.BudgetTable.Tolerance;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The sequential round trips of short SQL statements, including those of the client and of Raft. Only the network takes virtual time, so the
 * duration of a statement gives its count. The client's node leads neither the root, nor the tables, nor the directory of its single files.
 *
 * <p>{@code -Dnokv.trace=true} prints the calls between nodes of each statement.
 */
@Tag(Tier.INTEGRATION)
class RoundTripsTest {
    private static final BudgetTable BUDGETS = new BudgetTable("round-trips.txt",
            new Column("admin, 1", Tolerance.EXACT), new Column("user, 1", Tolerance.EXACT),
            new Column("no replica, 1", Tolerance.EXACT),
            new Column("admin, 25", Tolerance.EXACT), new Column("user, 25", Tolerance.EXACT),
            new Column("no replica, 25", Tolerance.EXACT));
    private static final long ROUND_TRIP_NANOS = 200_000;
    private static final int DIRECTORIES = 23;
    private static final int WARM_UP = 3;
    private static final int SAMPLES = 3;
    private static final int ORIGIN_FRAMES = 9;
    private static final long FOLLOWER = 3;
    private static final String CLAIM = "UPDATE jobs SET state = 'running' WHERE id = (SELECT id FROM jobs"
            + " WHERE state = 'ready' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id";
    private static final String NEW_FILE = "INSERT INTO nokv.files (path, size) VALUES (?, 1)";

    private static final String SCRIPT = """
            INSERT INTO nokv.files (path, type) SELECT '/data/d' || d, 'DIRECTORY' FROM generate_series(0, 22) d
            INSERT INTO nokv.files (path) SELECT '/data/d' || n % 23 || '/f' || n FROM generate_series(0, 999) n
            CREATE TABLE samples (id bigint PRIMARY KEY, batch int, inode bigint, score bigint)
            CREATE INDEX ON samples (batch)
            INSERT INTO samples SELECT n, n % 2, INODE_OF('/data/d' || n % 23 || '/f' || n), 0 FROM generate_series(0, 199) n
            INSERT INTO samples SELECT n, n, NULL, 0 FROM generate_series(200, 1999) n
            CREATE TABLE jobs (id bigint PRIMARY KEY, state text)
            CREATE INDEX ON jobs (state, id)
            INSERT INTO jobs SELECT n, 'ready' FROM generate_series(0, 199) n
            CREATE TABLE results (id bigint PRIMARY KEY, job bigint REFERENCES jobs)
            GRANT ALL ON DIRECTORY '/data' TO ada
            GRANT SELECT, INSERT, UPDATE ON samples, jobs, results TO ada
            """;

    /** @param requests the round trips of the client */
    private record Operation(String name, int requests, Consumer<SqlClient> work) {}

    private final Map<String, List<Long>> trips = new LinkedHashMap<>();
    private SqlCluster cluster;
    private long number;

    @Test
    void shortStatementsKeepTheirRoundTrips() {
        World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
        cluster = new SqlCluster(world);
        world.run(() -> {
            cluster.begin(SCRIPT);
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            world.net().setFixedDelay(ROUND_TRIP_NANOS / 2);
            measureAll();
            spread();
            assertEquals(25, cluster.leaders().size());
            measureAll();
        });
        BUDGETS.check(trips);
    }

    /** Makes a region of the root, of the tables, and of each directory. */
    private void spread() {
        SqlClient admin = cluster.connect(1, "admin");
        List<Long> directories = IntStream.range(0, DIRECTORIES)
                .mapToObj(d -> cluster.number(admin, "SELECT INODE_OF('/data/d" + d + "')")).toList();
        cluster.split(MountKeys.start());
        directories.forEach(directory -> cluster.split(MountKeys.of(directory)));
        cluster.lead(Bytes.EMPTY, 1);
        cluster.lead(MountKeys.start(), 2);
        for (int d = 0; d < DIRECTORIES; d++) {
            cluster.lead(MountKeys.of(directories.get(d)), 1 + (d + 1) % 3);
        }
    }

    private List<Operation> operations() {
        return List.of(
                single("a row by key", 1, client -> client.run("SELECT * FROM samples WHERE id = ?", ++number % 200)),
                single("a file by path", 1,
                        client -> client.run("SELECT size FROM files WHERE path = ?", "/data/d0/f0")),
                single("100 rows by an index, with their files", 100, client -> client.run(
                        "SELECT s.id, f.path, f.size FROM samples s JOIN files f ON f.inode = s.inode WHERE s.batch = ?",
                        1)),
                change("an update of a row", 1,
                        client -> client.number("UPDATE samples SET score = score + 1 WHERE id = ?", ++number % 200)),
                change("a new file", 1, client -> client.number(NEW_FILE, "/data/d0/new" + ++number)),
                change("an insert of 20 rows with a foreign key", 20, client -> insert(client, 20)),
                change("an insert of 60 rows with a foreign key", 60, client -> insert(client, 60)),
                single("a claim with SKIP LOCKED", 1, client -> client.run(CLAIM)),
                new Operation("a transaction: claim, file and result", 5, client -> {
                    client.run("BEGIN");
                    long job = client.number(CLAIM);
                    client.run(NEW_FILE, "/data/d0/new" + ++number);
                    client.run("INSERT INTO results VALUES (?, ?)", ++number, job);
                    client.run("COMMIT");
                }),
                single("a row by key, not prepared", 1,
                        client -> client.runText("SELECT * FROM samples WHERE id = " + ++number % 200)));
    }

    private long insert(SqlClient client, int rows) {
        Object[] values = IntStream.range(0, 2 * rows).mapToObj(i -> i % 2 == 0 ? ++number : 100L + i / 2).toArray();
        return client.number(
                IntStream.range(0, rows).mapToObj(_ -> "(?, ?)")
                        .collect(Collectors.joining(", ", "INSERT INTO results VALUES ", "")),
                values);
    }

    private static Operation single(String name, int rows, Function<SqlClient, List<?>> query) {
        return change(name, rows, client -> query.apply(client).size());
    }

    private static Operation change(String name, int rows, ToLongFunction<SqlClient> statement) {
        return new Operation(name, 1, client -> assertEquals(rows, statement.applyAsLong(client), name));
    }

    private void measureAll() {
        cluster.pause(3 * SimulatedCluster.SECOND);
        measure("admin", FOLLOWER);
        measure("ada", FOLLOWER);
        measure("ada", WITHOUT_REPLICAS);
        assertEquals(List.of(), cluster.stores().machine(WITHOUT_REPLICAS).store().regions());
    }

    private void measure(String user, long node) {
        SqlClient client = cluster.connect(node, user);
        Map<String, List<List<Long>>> samples = new LinkedHashMap<>();
        // The operations take turns, so that a read follows a commit.
        for (int round = -WARM_UP; round < SAMPLES; round++) {
            for (Operation operation : operations()) {
                long count = count(client, operation, round == SAMPLES - 1 ? user + " on node " + node : null);
                if (round >= 0) {
                    samples.computeIfAbsent(operation.name, _ -> new ArrayList<>()).add(List.of(count));
                }
            }
        }
        samples.forEach(
                (name, all) -> trips.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(BudgetTable.medians(all)));
    }

    /** Returns the methods of the namespace and of SQL through which the current task makes a call. */
    private static String origin() {
        return StackWalker.getInstance().walk(frames -> frames
                .filter(frame -> frame.getClassName().matches("io.nokv.(sql|fsmeta.(exec|access)).*")
                        && !frame.getMethodName().matches("lambda.*|call"))
                .map(frame -> frame.getClassName().replaceFirst(".*[.]", "") + "." + frame.getMethodName())
                .limit(ORIGIN_FRAMES).collect(Collectors.joining(" < ")));
    }

    /** @param label names the run in the trace; null for no trace */
    private long count(SqlClient client, Operation operation, String label) {
        cluster.pause(ROUND_TRIP_NANOS);
        long start = cluster.world().nowNanos();
        boolean isTraced = label != null && Boolean.getBoolean("nokv.trace");
        List<String> trace = new ArrayList<>();
        Runnable stop = cluster.calls().observe(message -> {
            if (isTraced && message.isRequest(message.call())) {
                trace.add("  %4.1f  %d -> %d  %-14s  %s".formatted(
                        (cluster.world().nowNanos() - start) / (double) ROUND_TRIP_NANOS,
                        message.caller(), message.callee(), message.call(), origin()));
            }
        });
        long end = cluster.on(client.node(), _ -> {
            operation.work.accept(client);
            return cluster.world().nowNanos();
        });
        stop.run();
        long count = operation.requests + Math.round((end - start) / (double) ROUND_TRIP_NANOS);
        if (isTraced) {
            System.out.println(operation.name + ", " + label + ", " + cluster.leaders().size() + " regions: " + count);
            trace.forEach(System.out::println);
        }
        return count;
    }
}
