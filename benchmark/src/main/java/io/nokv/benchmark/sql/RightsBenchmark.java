package io.nokv.benchmark.sql;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.Quiet;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures reports over {@code files} for users with different rights, and compares them with PostgreSQL under equivalent row-level policies. */
@Command(name = "rights", mixinStandardHelpOptions = true, sortOptions = false, description = "Reports for users with grants on directories or with a uid, beside PostgreSQL with a row-level policy on the path. Prints median times in ms.")
public final class RightsBenchmark implements Callable<Integer> {
    private static final int PROJECTS = 100;
    private static final int FILES_PER_DIRECTORY = 20;
    private static final int OWNERS = 50;
    /** The warm-up of each report and user, as a fraction of its measurement. */
    private static final int WARM_UP_DIVISOR = 4;

    /** A report, with a placeholder for the table. */
    private enum Report {
        COUNT("Count and sum", "SELECT count(*), sum(size) FROM %s WHERE type = 'FILE'"),
        OWNERS("Space by owner", "SELECT uid, count(*), sum(size) FROM %s WHERE type = 'FILE' GROUP BY uid"),
        LARGEST("The ten largest", "SELECT path, size FROM %s WHERE type = 'FILE' ORDER BY size DESC LIMIT 10"),
        BELOW("Count and sum below a directory", "SELECT count(*), sum(size) FROM %s WHERE path LIKE '/data/%%'");

        final String label;
        final String sql;

        Report(String label, String sql) {
            this.label = label;
            this.sql = sql;
        }
    }

    /** A role of PostgreSQL, and its policy. */
    private enum Policy {
        ONE_PREFIX("path LIKE '/data/%'"),
        HUNDRED_PREFIXES(isOfProject(_ -> true) + " AND split_part(path, '/', 4) <> ''"),
        HALF_HIDDEN("path LIKE '/data/%' AND (" + isOfProject(project -> project % 2 == 0)
                + " OR split_part(path, '/', 4) = '')");

        final String condition;

        Policy(String condition) {
            this.condition = condition;
        }

        /** PostgreSQL hashes such a list, so it is much faster than a pattern for each project. */
        private static String isOfProject(IntPredicate isVisible) {
            return IntStream.range(0, PROJECTS).filter(isVisible).mapToObj(project -> "'p" + project + "'")
                    .collect(Collectors.joining(", ", "split_part(path, '/', 3) IN (", ")"));
        }
    }

    /** A user of NoKV, and the policy that gives the same results. */
    private enum Reader {
        ADMIN("Administrator", Policy.ONE_PREFIX), ONE_GRANT("A grant on the directory", Policy.ONE_PREFIX),
        WITH_UID("A uid", Policy.ONE_PREFIX), HUNDRED_GRANTS("A hundred grants", Policy.HUNDRED_PREFIXES),
        HALF_HIDDEN("A uid, half hidden", Policy.HALF_HIDDEN),
        BESIDE_PRIVATE("A grant, and private directories", Policy.ONE_PREFIX);

        final String label;
        final Policy policy;

        Reader(String label, Policy policy) {
            this.label = label;
            this.policy = policy;
        }

        String user() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Spec
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private CommandSpec spec;

    @Option(names = "--files", description = "The number of files, in directories of 20; a multiple of 2000 (default: ${DEFAULT-VALUE}).")
    private int files = 500_000;

    @Option(names = "--millis", description = "The duration of each measurement (default: ${DEFAULT-VALUE}).")
    private int millis = 2_500;

    @Option(names = "--dir", description = "Holds the databases; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/rights");

    private final String password = UUID.randomUUID().toString();

    @Override
    public Integer call() throws IOException, SQLException {
        if (files <= 0 || files % (PROJECTS * FILES_PER_DIRECTORY) != 0) {
            throw new ParameterException(spec.commandLine(), "--files must be a positive multiple of 2000: " + files);
        }
        try (Scratch _ = new Scratch(directory);
                ServerProcess server = ServerProcess.start(NokvProgram.server(List.of("-Xmx4g")),
                        directory.resolve("nokv"))) {
            try (Connection first = server.connect()) {
                load(first);
                execute(first, "CREATE USER admin SUPERUSER PASSWORD '" + password + "'");
            }
            Map<Policy, List<QueryTiming>> theirs;
            try (Connection admin = connect(server, Reader.ADMIN.user())) {
                createUsers(admin);
                asColleague(server, "INSERT INTO files (path, type) SELECT '/data/p' || p || '/private', 'DIRECTORY'"
                        + " FROM generate_series(0, " + (PROJECTS - 1) + ") p");
                try (PostgresFiles postgres = PostgresFiles.copy(admin, directory.resolve("postgresql"))) {
                    Quiet.await(() -> server.cpuTime().toNanos());
                    theirs = measurePostgres(postgres.connection());
                }
            }
            // The option slows down all ordinary users of the mount, so its reader comes last.
            Map<Reader, List<QueryTiming>> ours = measureNokv(server,
                    EnumSet.complementOf(EnumSet.of(Reader.BESIDE_PRIVATE)));
            addPrivateFiles(server);
            ours.putAll(measureNokv(server, EnumSet.of(Reader.BESIDE_PRIVATE)));
            print(ours, theirs);
        }
        return 0;
    }

    /** Creates the files, whose sizes all differ. Only the group 1 may list every second project. */
    private void load(Connection connection) throws SQLException {
        int count = files / PROJECTS;
        for (int project = 0; project < PROJECTS; project++) {
            execute(connection,
                    String.format(Locale.ROOT,
                            """
                                    INSERT INTO files (path, size, uid)
                                    SELECT '/data/p%d/d' || i / %d || '/f' || i, (i + 1::bigint) * 654435761 %% 1000000007, 1000 + i %% %d
                                    FROM generate_series(%d, %d) g(i)""",
                            project, FILES_PER_DIRECTORY, OWNERS, project * count,
                            (project + 1) * count - 1));
            if (project % 2 == 1) {
                execute(connection,
                        "UPDATE files SET mode = " + 0750 + ", gid = 1 WHERE path = '/data/p" + project + "'");
            }
        }
    }

    private void createUsers(Connection admin) throws SQLException {
        for (Reader reader : EnumSet.complementOf(EnumSet.of(Reader.ADMIN))) {
            execute(admin, "CREATE USER " + reader.user() + " PASSWORD '" + password + "'");
        }
        for (int project = 0; project < PROJECTS; project++) {
            execute(admin, "GRANT SELECT ON DIRECTORY '/data/p" + project + "' TO hundred_grants");
        }
        execute(admin, "GRANT SELECT ON DIRECTORY '/data' TO one_grant",
                "GRANT SELECT ON MOUNT \"default\" TO with_uid", "ALTER USER with_uid UID 2000 GID 1",
                "GRANT SELECT ON MOUNT \"default\" TO half_hidden", "ALTER USER half_hidden UID 2001 GID 2",
                "GRANT SELECT ON DIRECTORY '/data' TO beside_private",
                "CREATE USER colleague PASSWORD '" + password + "'", "GRANT ALL ON DIRECTORY '/data' TO colleague");
    }

    /** Makes the colleague's directories private, and fills them. PostgreSQL lacks these files, so the comparison fails if a report shows one. */
    private void addPrivateFiles(ServerProcess server) throws SQLException {
        try (NamespaceClient admin = NamespaceClient.connect(NamespaceClientOptions
                .of(Objects.requireNonNull(server.addresses().get("grpc")), 1)
                .withLogin(Reader.ADMIN.user(), password))) {
            admin.contents().setOption("default", MountOption.PRIVATE_FILES, true);
        }
        asColleague(server, "UPDATE files SET mode = " + 0700 + " WHERE name = 'private'",
                "INSERT INTO files (path, size) SELECT '/data/p' || p || '/private/f' || i, 2000000000 FROM"
                        + " generate_series(0, " + (PROJECTS - 1) + ") p, generate_series(1, " + FILES_PER_DIRECTORY
                        + ") i");
        Quiet.await(() -> server.cpuTime().toNanos());
    }

    private void asColleague(ServerProcess server, String... statements) throws SQLException {
        try (Connection connection = connect(server, "colleague")) {
            execute(connection, statements);
        }
    }

    private Connection connect(ServerProcess server, String user) throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + server.addresses().get("postgres") + "/default",
                user, password);
    }

    private Map<Policy, List<QueryTiming>> measurePostgres(Connection connection) throws SQLException {
        connection.setAutoCommit(true);
        execute(connection, "ALTER TABLE entries ENABLE ROW LEVEL SECURITY", "CHECKPOINT");
        Map<Policy, List<QueryTiming>> timings = new EnumMap<>(Policy.class);
        for (Policy policy : Policy.values()) {
            execute(connection, "CREATE ROLE " + policy, "GRANT SELECT ON entries TO " + policy,
                    "CREATE POLICY " + policy + " ON entries TO " + policy + " USING (" + policy.condition + ")",
                    "SET ROLE " + policy);
            timings.put(policy, measure(connection, "entries", millis));
            execute(connection, "RESET ROLE");
        }
        return timings;
    }

    /** Warms up the reports of some users, and then measures them. */
    private Map<Reader, List<QueryTiming>> measureNokv(ServerProcess server, Set<Reader> readers) throws SQLException {
        Map<Reader, List<QueryTiming>> timings = new EnumMap<>(Reader.class);
        for (int duration : List.of(millis / WARM_UP_DIVISOR, millis)) {
            for (Reader reader : readers) {
                try (Connection connection = connect(server, reader.user())) {
                    timings.put(reader, measure(connection, "files", duration));
                }
            }
        }
        return timings;
    }

    private static List<QueryTiming> measure(Connection connection, String table, long duration) throws SQLException {
        List<QueryTiming> timings = new ArrayList<>();
        for (Report report : Report.values()) {
            timings.add(QueryTiming.measure(connection, report.label, report.sql.formatted(table), duration));
        }
        return timings;
    }

    /** Prints the times, and throws if two results differ. */
    private static void print(Map<Reader, List<QueryTiming>> ours, Map<Policy, List<QueryTiming>> theirs) {
        System.out.println("\nEach cell has NoKV's time, PostgreSQL's under the equivalent policy, and their ratio.\n");
        System.out.println(Stream.of(Reader.values()).map(reader -> reader.label)
                .collect(Collectors.joining(" | ", "| ms | ", " |\n|---|" + "---|".repeat(ours.size()))));
        List<String> different = new ArrayList<>();
        for (int i = 0; i < Report.values().length; i++) {
            StringBuilder line = new StringBuilder("| " + Report.values()[i].label + " |");
            for (Reader reader : Reader.values()) {
                QueryTiming nokv = Objects.requireNonNull(ours.get(reader)).get(i);
                QueryTiming postgres = Objects.requireNonNull(theirs.get(reader.policy)).get(i);
                line.append(String.format(Locale.ROOT, " %,.1f; %,.1f; %.1f |", nokv.millis(), postgres.millis(),
                        postgres.millis() / nokv.millis()));
                if (nokv.rows() == null || !nokv.rows().equals(postgres.rows())) {
                    different.add(nokv.name() + " for " + reader.user());
                }
            }
            System.out.println(line);
        }
        if (!different.isEmpty()) {
            throw new IllegalStateException("NoKV and PostgreSQL returned different rows: " + different);
        }
    }

    private static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
