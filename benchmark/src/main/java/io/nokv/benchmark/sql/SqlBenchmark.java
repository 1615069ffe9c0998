package io.nokv.benchmark.sql;

import io.nokv.benchmark.process.Quiet;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.benchmark.release.PairedRounds;
import io.nokv.benchmark.release.Release;
import io.nokv.benchmark.tree.RealisticTree;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the same queries over the same files in NoKV and in other databases, in turns, and compares their results. */
@Command(name = "sql", mixinStandardHelpOptions = true, sortOptions = false, description = "Queries over a whole tree, beside PostgreSQL and DuckDB. Prints the median time, the mean CPU time, the time of the first execution and the best of the first five, in ms.")
public final class SqlBenchmark implements Callable<Integer> {
    private static final String BEFORE = "-before";
    private static final int EARLY_EXECUTIONS = 5;
    private static final int FETCH_SIZE = 5_000;
    /** On the realistic tree, a round repeats a query up to this many times, within {@link #SHORT_ROUND_NANOS}. */
    private static final int SHORT_REPETITIONS = 500;
    private static final long SHORT_ROUND_NANOS = 500_000_000L;
    private static final long MAX_WARM_UP_NANOS = 15_000_000_000L;

    /** The shape of the tree. */
    enum Shape {
        REALISTIC, FLAT
    }

    @Option(names = "--shape", description = "realistic: ten files per directory on average, queried over PostgreSQL's protocol. flat: 1,040 directories (default: ${DEFAULT-VALUE}).")
    private Shape shape = Shape.REALISTIC;

    @Option(names = "--targets", split = ",", description = "The systems (default: nokv,postgresql,duckdb; for the flat tree nokv,jdbc,postgresql,sqlite,duckdb, where nokv is embedded).")
    private List<String> targets = List.of();

    @Option(names = "--questions", split = ",", description = "Only these queries, by constant name, such as COUNT,LARGEST.")
    private List<String> questions = List.of();

    @Option(names = {"--entries",
            "--files"}, description = "The size of the tree (default: 1100000 entries; for the flat tree 1000000 files).")
    private int entries;

    @Option(names = "--seed", description = "The seed of the realistic tree (default: ${DEFAULT-VALUE}).")
    private long seed = 1;

    @Option(names = "--rounds", defaultValue = "9", description = "Measured rounds; 0 only loads the data (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--warm-up", defaultValue = "6", description = "Rounds before the measurement, for at most 15 seconds (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(names = "--keep", description = "Keep the loaded realistic tree, so that the next run of the same size and seed reuses it.")
    private boolean keep;

    @Option(names = "--dir", defaultValue = "benchmark/target/sql", description = "Holds the databases (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Option(names = "--before", paramLabel = "TREE", description = "A built checkout of another release, which runs the targets nokv and jdbc in turns with this one. Both then run without a project's settings. Needs --shape flat.")
    private @Nullable Path before;

    /** The times of one query in one system. */
    private static final class Times {
        private final List<Double> millis = new ArrayList<>();
        private final List<Double> earlyMillis = new ArrayList<>();
        private long cpuNanos;
        private long checksum;
    }

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException {
        if (before != null && shape != Shape.FLAT) {
            throw new IllegalArgumentException("--before needs --shape flat");
        }
        switch (shape) {
            case REALISTIC -> runRealistic();
            case FLAT -> runFlat();
        }
        return 0;
    }

    private void runRealistic() throws IOException, SQLException, InterruptedException {
        RealisticTree tree = new RealisticTree(entries > 0 ? entries : 1_100_000, seed);
        List<TreeQuestion> chosen = chosen(TreeQuestion.class);
        Path data = directory.resolve("realistic-" + tree.entries() + "-" + seed);
        try (TreeSystems loaded = new TreeSystems(tree, data)) {
            Map<String, SqlTarget> systems = new LinkedHashMap<>();
            for (String target : targets.isEmpty() ? List.of("nokv", "postgresql", "duckdb") : targets) {
                systems.put(target, loaded.open(target));
            }
            if (rounds > 0) {
                run(chosen, TreeLandmarks.of(tree), systems);
            }
        } finally {
            if (!keep) {
                new Scratch(data).close();
            }
        }
    }

    private void run(List<TreeQuestion> chosen, TreeLandmarks landmarks, Map<String, SqlTarget> systems)
            throws SQLException {
        System.out.println(landmarks);
        printHeader(systems);
        for (TreeQuestion question : chosen) {
            try {
                execute(question, "building an index on the names", question::setUp, systems);
                measure(question.title, systems,
                        target -> landmarks.fillIn(target.equals("nokv") ? question.ours : question.theirs), 0,
                        SHORT_REPETITIONS);
            } finally {
                execute(question, "dropping that index", _ -> question.tearDown(), systems);
            }
        }
    }

    /** Runs the statements before or after a query. Those of an index are measured once, and their CPU time includes the background work that follows. */
    private static void execute(TreeQuestion question, String title, Function<String, List<String>> statements,
            Map<String, SqlTarget> systems) throws SQLException {
        StringBuilder line = new StringBuilder("| " + title + " |");
        for (Map.Entry<String, SqlTarget> system : systems.entrySet()) {
            SqlTarget target = system.getValue();
            long cpu = target.cpuNanos().getAsLong();
            long start = System.nanoTime();
            target.execute(statements.apply(system.getKey()));
            double millis = (System.nanoTime() - start) / 1e6;
            if (question == TreeQuestion.NAME_INDEXED) {
                line.append(String.format(Locale.ROOT, " %.0f, %.0f |", millis,
                        (Quiet.await(target.cpuNanos()) - cpu) / 1e6));
            }
        }
        if (question == TreeQuestion.NAME_INDEXED) {
            System.out.println(line);
        }
    }

    private void runFlat() throws IOException, SQLException {
        List<String> names = targets.isEmpty() ? List.of("nokv", "jdbc", "postgresql", "sqlite", "duckdb") : targets;
        int files = entries > 0 ? entries : 1_000_000;
        try (FlatDatabase own = new EmbeddedFlatDatabase(directory.resolve("nokv"), files, before == null);
                FlatDatabase earlier = before == null
                        ? null
                        : new Release(before, FlatDatabase.class)
                                .create(FlatDatabase.class, EmbeddedFlatDatabase.class,
                                        directory.resolve("nokv" + BEFORE), files, false);
                Connection nokv = own.connectEmbedded()) {
            Map<String, SqlTarget> systems = new LinkedHashMap<>();
            try (PostgresFiles postgres = names.contains("postgresql")
                    ? PostgresFiles.copy(nokv, directory.resolve("postgresql"))
                    : null) {
                for (String target : names) {
                    Connection connection = switch (target) {
                        case "nokv" -> nokv;
                        case "jdbc" -> own.connectOverNetwork();
                        case "sqlite" -> EmbeddedPeers.sqlite(nokv, directory.resolve("entries.sqlite"));
                        case "duckdb" -> EmbeddedPeers.duckdb(nokv, directory.resolve("files.duckdb"));
                        case "postgresql" -> postgres.connection();
                        default -> throw new IllegalArgumentException("no target named " + target);
                    };
                    systems.put(target, new SqlTarget(connection,
                            target.equals("postgresql")
                                    ? new PostgresTimes(connection)::nanos
                                    : SqlTarget::ownCpuNanos));
                    if (earlier != null && (target.equals("nokv") || target.equals("jdbc"))) {
                        systems.put(target + BEFORE, new SqlTarget(
                                target.equals("nokv") ? earlier.connectEmbedded() : earlier.connectOverNetwork(),
                                SqlTarget::ownCpuNanos));
                    }
                }
                printHeader(systems);
                for (Question question : rounds > 0 ? chosen(Question.class) : List.<Question>of()) {
                    // PostgreSQL takes no second core for a result that is fetched in parts.
                    measure(question.title, systems, target -> switch (target.replace(BEFORE, "")) {
                        case "nokv", "jdbc" -> question.ours;
                        case "sqlite" -> EmbeddedPeers.inSqlite(question.postgres);
                        default -> question.postgres;
                    }, question == Question.PATHS ? FETCH_SIZE : 0, 1);
                }
                for (SqlTarget system : systems.values()) {
                    system.connection().close();
                }
            }
        }
    }

    private <Q extends Enum<Q>> List<Q> chosen(Class<Q> type) {
        return questions.isEmpty()
                ? List.of(type.getEnumConstants())
                : questions.stream().map(name -> Enum.valueOf(type, name.toUpperCase(Locale.ROOT))).toList();
    }

    private static void printHeader(Map<String, SqlTarget> systems) {
        System.out.println("| question | " + String.join(" | ", systems.keySet()) + " |");
        System.out.println("|---|" + "---|".repeat(systems.size()));
    }

    /** @param sql returns the query for the name of a system */
    private void measure(String title, Map<String, SqlTarget> systems, UnaryOperator<String> sql, int fetchSize,
            int repetitions) throws SQLException {
        Map<String, Times> all = new LinkedHashMap<>();
        systems.keySet().forEach(name -> all.put(name, new Times()));
        List<Map.Entry<String, SqlTarget>> order = List.copyOf(systems.entrySet());
        long first = System.nanoTime();
        for (int round = -warmUp; round < rounds; round++) {
            if (round < 0 && System.nanoTime() - first > MAX_WARM_UP_NANOS) {
                continue;
            }
            for (Map.Entry<String, SqlTarget> system : round % 2 == 0 ? order : order.reversed()) {
                SqlTarget target = system.getValue();
                Times times = Objects.requireNonNull(all.get(system.getKey()));
                String query = sql.apply(system.getKey());
                long cpu = target.cpuNanos().getAsLong();
                long begun = System.nanoTime();
                for (int i = 0; i < repetitions && System.nanoTime() - begun < SHORT_ROUND_NANOS; i++) {
                    long start = System.nanoTime();
                    times.checksum = target.query(query, fetchSize);
                    double millis = (System.nanoTime() - start) / 1e6;
                    if (times.earlyMillis.size() < EARLY_EXECUTIONS) {
                        times.earlyMillis.add(millis);
                    }
                    if (round >= 0) {
                        times.millis.add(millis);
                    }
                }
                times.cpuNanos += round < 0 ? 0 : target.cpuNanos().getAsLong() - cpu;
            }
        }
        if (all.values().stream().mapToLong(each -> each.checksum).distinct().count() != 1) {
            throw new IllegalStateException("the results of '" + title + "' differ");
        }
        StringBuilder line = new StringBuilder("| " + title + " |");
        all.forEach((name, each) -> {
            double median = each.millis.stream().sorted().toList().get(each.millis.size() / 2);
            line.append(String.format(Locale.ROOT, " %.2f, %.1f, %.0f, %.2f", median,
                    each.cpuNanos / 1e6 / each.millis.size(), each.earlyMillis.getFirst(),
                    Collections.min(each.earlyMillis)));
            Times earlier = all.get(name + BEFORE);
            if (earlier != null) {
                line.append(String.format(Locale.ROOT, ", %.2f of the speed before",
                        PairedRounds.medianRatio(earlier.millis, each.millis, millis -> millis)));
            }
            line.append(" |");
        });
        System.out.println(line);
    }
}
