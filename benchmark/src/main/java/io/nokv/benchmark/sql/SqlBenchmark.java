package io.nokv.benchmark.sql;

import com.sun.management.OperatingSystemMXBean;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import io.nokv.server.standalone.ClientServers;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.LongSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Asks the database, PostgreSQL, SQLite and DuckDB the same questions over the same files, in turns. */
@Command(name = "sql", mixinStandardHelpOptions = true, sortOptions = false, description = "Questions over a million files: ours embedded and over JDBC beside PostgreSQL, SQLite and DuckDB; median ms and mean processor time.")
public final class SqlBenchmark implements Callable<Integer> {
    private static final int FETCH_SIZE = 5_000;

    @Option(names = "--targets", split = ",", defaultValue = "nokv,jdbc,postgresql,sqlite,duckdb", description = "Which systems (default: ${DEFAULT-VALUE}).")
    private List<String> targets;

    @Option(names = "--questions", split = ",", description = "Only these, by constant name, e.g. COUNT,TYPES.")
    private List<Question> questions = List.of(Question.values());

    @Option(names = "--files", defaultValue = "1000000", description = "Files in 1,040 directories (default: ${DEFAULT-VALUE}).")
    private int files;

    @Option(names = "--rounds", defaultValue = "9", description = "Measured rounds (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--warm-up", defaultValue = "6", description = "Rounds before the measurement (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(names = "--dir", defaultValue = "benchmark/target/sql", description = "Where the databases live; our files are made by the first run over it and stay (default: ${DEFAULT-VALUE}).")
    private Path directory;

    /** A system that is asked. */
    private record Target(Connection connection, Function<Question, String> sql, LongSupplier cpuNanos) {}

    /** What one question took of one system. */
    private static final class Taken {
        private final List<Double> millis = new ArrayList<>();
        private long cpuNanos;
        private long answer;
    }

    @Override
    public Integer call() throws Exception {
        Path data = directory.resolve("nokv").toAbsolutePath();
        try (SharedDatabases.Lease lease = SharedDatabases.ofDirectory(data, DatabaseOptions.defaults());
                Connection nokv = DriverManager.getConnection("jdbc:nokv:file:" + data)) {
            if (first(nokv, "SELECT count(*) FROM dentries") == 0) {
                new SampleTree().fill(lease.database().namespace(), files);
            }
            try (PostgresFiles postgres = targets.contains("postgresql")
                    ? PostgresFiles.copy(nokv, directory.resolve("postgresql"))
                    : null) {
                Map<String, Target> systems = new LinkedHashMap<>();
                for (String target : targets) {
                    systems.put(target, switch (target) {
                        case "nokv" -> new Target(nokv, question -> question.ours, SqlBenchmark::cpuNanos);
                        case "jdbc" ->
                            new Target(served(lease.database()), question -> question.ours, SqlBenchmark::cpuNanos);
                        case "sqlite" -> new Target(EmbeddedPeers.sqlite(nokv, directory.resolve("entries.sqlite")),
                                question -> EmbeddedPeers.inSqlite(question.postgres), SqlBenchmark::cpuNanos);
                        case "duckdb" -> new Target(EmbeddedPeers.duckdb(nokv, directory.resolve("files.duckdb")),
                                question -> question.postgres, SqlBenchmark::cpuNanos);
                        case "postgresql" ->
                            new Target(postgres.connection(), question -> question.postgres,
                                    new PostgresTimes(postgres.connection())::nanos);
                        default -> throw new IllegalArgumentException("no target named " + target);
                    });
                }
                System.out.println("| question | " + String.join(" | ", targets) + " |");
                System.out.println("|---|" + "---|".repeat(targets.size()));
                for (Question question : questions) {
                    try {
                        print(question, measure(question, systems));
                    } catch (SQLException e) {
                        System.out.println("| " + question.title + " | refused: " + e.getMessage() + " |");
                    }
                }
                for (Target system : systems.values()) {
                    system.connection.close();
                }
            }
        }
        return 0;
    }

    /** Over loopback, to a server in this process, which ends with it. */
    private static Connection served(Database database) throws SQLException {
        ClientServers servers = ClientServers.start(database,
                NokvConfig.defaults().withPorts(null, 0, 0, 0).withPostgresPort(0), null);
        return DriverManager.getConnection("jdbc:nokv://" + servers.jdbcAddress() + "/default");
    }

    private static long first(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet result = statement.executeQuery(sql)) {
            result.next();
            return result.getLong(1);
        }
    }

    private List<Taken> measure(Question question, Map<String, Target> systems) throws SQLException {
        Map<String, Taken> taken = new LinkedHashMap<>();
        systems.keySet().forEach(name -> taken.put(name, new Taken()));
        for (int round = -warmUp; round < rounds; round++) {
            for (Map.Entry<String, Target> system : systems.entrySet()) {
                Target target = system.getValue();
                Taken into = taken.get(system.getKey());
                long cpu = target.cpuNanos.getAsLong();
                long start = System.nanoTime();
                into.answer = ask(target.connection, target.sql.apply(question), question == Question.PATHS);
                if (round >= 0) {
                    into.millis.add((System.nanoTime() - start) / 1e6);
                    into.cpuNanos += target.cpuNanos.getAsLong() - cpu;
                }
            }
        }
        if (taken.values().stream().mapToLong(each -> each.answer).distinct().count() != 1) {
            throw new IllegalStateException("the answers to '" + question.title + "' differ");
        }
        return List.copyOf(taken.values());
    }

    private static long cpuNanos() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
    }

    /** Reads every value; the sum over the rows is the same in whatever order they come. */
    private static long ask(Connection connection, String sql, boolean isLong) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            // PostgreSQL takes no second core for a result that is fetched in parts.
            statement.setFetchSize(isLong ? FETCH_SIZE : 0);
            long sum = 0;
            try (ResultSet result = statement.executeQuery(sql)) {
                int columns = result.getMetaData().getColumnCount();
                while (result.next()) {
                    long row = 1;
                    for (int i = 1; i <= columns; i++) {
                        row = row * 31 + result.getString(i).hashCode();
                    }
                    sum += row;
                }
            }
            return sum;
        }
    }

    private void print(Question question, List<Taken> taken) {
        StringBuilder line = new StringBuilder("| " + question.title + " |");
        for (Taken each : taken) {
            each.millis.sort(null);
            line.append(String.format(" %.1f, %.1f |", each.millis.get(rounds / 2), each.cpuNanos / 1e6 / rounds));
        }
        System.out.println(line);
    }
}
