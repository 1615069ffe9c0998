package io.nokv.benchmark.sql;

import io.nokv.benchmark.release.Release;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The cost of point queries, of single writes and of planning in this build and in an earlier release. Both run embedded in this JVM, in turns. */
@Command(name = "sql-release", mixinStandardHelpOptions = true, sortOptions = false, description = "Point queries, single writes and planning beside an earlier release; median CPU time of the calling thread.")
public final class ReleaseComparison implements Callable<Integer> {
    private static final int FILES = 1_000;
    private static final long ROOT = 16_777_216;
    private static final String POINT = "SELECT inode, size FROM entries WHERE parent = 16777216 AND name = ";
    /** Statements that are planned anew each time, because a new number replaces the {@code #}. */
    private static final List<Map.Entry<String, String>> PLANNED = List.of(Map.entry("a point query", POINT + "'f#'"),
            Map.entry("a join", "SELECT d.name, i.size FROM dentries d JOIN inodes i ON i.mount = d.mount"
                    + " AND i.inode = d.inode WHERE d.parent = # AND d.name LIKE 'a%' ORDER BY i.size DESC LIMIT 10"),
            Map.entry("an aggregate", "SELECT type, count(*), sum(size) FROM entries WHERE size > # GROUP BY type"
                    + " ORDER BY 2 DESC"),
            Map.entry("casts and functions", "SELECT upper(name) || '.bak', (size / 1024)::text, coalesce(uid, 0) + 1"
                    + " FROM readdirplus('/') WHERE name ~ '^f#' AND mtime > now() - INTERVAL '30 days'"),
            Map.entry("an UPDATE", "UPDATE entries SET mode = 420 WHERE parent = # AND name = ?"),
            Map.entry("an INSERT", "INSERT INTO entries (parent, name, size) VALUES (16777216, 'n#', 1)"));

    @Option(names = "--release", required = true, paramLabel = "DIR", description = "A checkout of the release, built with ./nokv build.")
    private Path release = Path.of("");

    @Option(names = "--rounds", defaultValue = "100", description = "Measured rounds (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--warm-up", defaultValue = "200", description = "Rounds before the measurement (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    /** One statement of a workload. The number is different in each call. */
    private interface Step {
        void run(Build build, int number) throws SQLException;
    }

    private record Workload(String title, int stepsPerRound, Step step) {}

    private record Build(ClassLoader loader, Connection connection, PreparedStatement point, Statement plain) {}

    @Override
    public Integer call() throws Exception {
        ClassLoader own = ReleaseComparison.class.getClassLoader();
        try (Release earlier = new Release(release);
                Connection before = connect(earlier);
                Connection now = connect(own)) {
            List<Build> builds = List.of(filled(earlier, before), filled(own, now));
            List<Workload> workloads = workloads();
            double[][][] micros = new double[workloads.size()][builds.size()][rounds];
            for (int round = -warmUp; round < rounds; round++) {
                for (int w = 0; w < workloads.size(); w++) {
                    for (int turn = 0; turn < builds.size(); turn++) {
                        // The build that runs first alternates.
                        int b = Math.floorMod(turn + round, builds.size());
                        micros[w][b][Math.max(0, round)] = measure(builds.get(b), workloads.get(w), round + warmUp);
                    }
                }
            }
            System.out.println("| what | release, us | this build, us | ratio |\n|---|---|---|---|");
            for (int w = 0; w < workloads.size(); w++) {
                double earlierMicros = median(micros[w][0]);
                double ownMicros = median(micros[w][1]);
                System.out.printf(Locale.ROOT, "| %s | %.1f | %.1f | %.2f |%n", workloads.get(w).title, earlierMicros,
                        ownMicros, ownMicros / earlierMicros);
            }
            System.out.printf(Locale.ROOT, "%nload average %.1f on %d processors%n",
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
                    Runtime.getRuntime().availableProcessors());
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
        return 0;
    }

    private static List<Workload> workloads() {
        List<Workload> workloads = new ArrayList<>();
        workloads.add(new Workload("a prepared point query", 500, (build, number) -> {
            build.point.setString(1, "f" + number % FILES);
            requireRow(build.point.executeQuery());
        }));
        workloads.add(new Workload("a point query as text, with a cached plan", 500,
                (build, _) -> requireRow(build.plain.executeQuery(POINT + "'f7'"))));
        workloads.add(prepared("a file by path", "SELECT size FROM files WHERE path = ?"));
        workloads.add(prepared("a row by an index", "SELECT label FROM boxes WHERE path = ?"));
        workloads.add(prepared("a file joined with its rows",
                "SELECT f.size, b.label FROM files f JOIN boxes b ON b.path = f.path WHERE f.path = ?"));
        workloads.add(prepared("an update of a file by path", "UPDATE files SET size = size + 1 WHERE path = ?"));
        workloads.add(prepared("an insert of one row", "INSERT INTO added (path) VALUES (?)"));
        for (Map.Entry<String, String> statement : PLANNED) {
            workloads.add(new Workload("planning " + statement.getKey(), 10, (build, number) -> build.connection
                    .prepareStatement(statement.getValue().replace("#", Integer.toString(FILES + number))).close()));
        }
        return workloads;
    }

    /** Returns the workload of a prepared statement whose parameter is the path of a file. */
    private static Workload prepared(String title, String sql) {
        IdentityHashMap<Connection, PreparedStatement> statements = new IdentityHashMap<>();
        return new Workload(title, 500, (build, number) -> {
            PreparedStatement statement = statements.get(build.connection);
            if (statement == null) {
                statement = build.connection.prepareStatement(sql);
                statements.put(build.connection, statement);
            }
            statement.setString(1, StatementWorkload.path(number % FILES));
            if (statement.execute()) {
                requireRow(statement.getResultSet());
            } else if (statement.getUpdateCount() != 1) {
                throw new IllegalStateException(sql + " changed " + statement.getUpdateCount() + " rows");
            }
        });
    }

    private static void requireRow(ResultSet rows) throws SQLException {
        try (rows) {
            if (!rows.next()) {
                throw new IllegalStateException("a point query returned no row");
            }
        }
    }

    /** Returns the CPU time of one step, in microseconds. */
    private static double measure(Build build, Workload workload, int round) throws SQLException {
        Thread.currentThread().setContextClassLoader(build.loader);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        for (int i = 0; i < workload.stepsPerRound; i++) {
            workload.step.run(build, round * workload.stepsPerRound + i);
        }
        return (threads.getCurrentThreadCpuTime() - start) / 1e3 / workload.stepsPerRound;
    }

    private static double median(double[] values) {
        return Arrays.stream(values).sorted().skip(values.length / 2).findFirst().orElseThrow();
    }

    private static Connection connect(ClassLoader loader) throws ReflectiveOperationException, SQLException {
        Thread.currentThread().setContextClassLoader(loader);
        Driver driver = loader.loadClass("io.nokv.jdbc.NokvDriver").asSubclass(Driver.class).getConstructor()
                .newInstance();
        return driver.connect("jdbc:nokv:mem:release_comparison", new Properties());
    }

    private static Build filled(ClassLoader loader, Connection connection) throws SQLException {
        Thread.currentThread().setContextClassLoader(loader);
        Statement plain = connection.createStatement();
        plain.executeUpdate("INSERT INTO entries (parent, name, size) SELECT " + ROOT + ", 'f' || CAST(i AS VARCHAR), i"
                + " FROM generate_series(0, " + (FILES - 1) + ") g (i)");
        plain.execute("CREATE TABLE boxes (id bigint PRIMARY KEY, path text NOT NULL, label text)");
        plain.execute("CREATE INDEX ON boxes (path)");
        plain.execute("CREATE TABLE added (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, path text)");
        for (int file = 0; file < FILES; file++) {
            String path = "'" + StatementWorkload.path(file) + "'";
            plain.execute("INSERT INTO files (path, size) VALUES (" + path + ", 0)");
            plain.execute("INSERT INTO boxes VALUES (" + file + ", " + path + ", 'cat')");
        }
        return new Build(loader, connection, connection.prepareStatement(POINT + "?"), plain);
    }
}
