package io.nokv.benchmark.sql;

import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.process.MemoryGroup;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.Quiet;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.benchmark.scale.GrownCluster;
import io.nokv.benchmark.tree.RealisticTree;
import io.nokv.server.config.MemoryPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures aggregates over the realistic tree where the column cache is not simply in one server's memory. */
@Command(name = "cold", mixinStandardHelpOptions = true, sortOptions = false, description = "Aggregates over all entries after a load, after a restart and with little memory, beside PostgreSQL, and on three nodes, beside one server. Prints medians in ms. Except for LOOKUPS, the operating system's page cache stays filled.")
public final class ColdBenchmark implements Callable<Integer> {
    private static final String NOKV = "nokv";
    private static final String POSTGRESQL = "postgresql";
    private static final int SECONDS_AFTER_LOAD = 30;

    /** A comparison. */
    enum Part {
        FIRST, RESTART, MEMORY, CLUSTER, LOOKUPS
    }

    @Option(names = "--parts", split = ",", description = "FIRST, RESTART, MEMORY, CLUSTER or LOOKUPS (default: all but LOOKUPS). LOOKUPS measures random paths while each system and its page cache have one and a half times --memory-mib, and needs root.")
    private Set<Part> parts = EnumSet.range(Part.FIRST, Part.CLUSTER);

    @Option(names = "--entries", description = "The size of the tree (default: ${DEFAULT-VALUE}).")
    private int entries = 1_100_000;

    @Option(names = "--questions", split = ",", description = "Queries of the sql benchmark that need no landmark of the tree (default: OWNERS,OLD,LARGEST).")
    private List<TreeQuestion> questions = List.of(TreeQuestion.OWNERS, TreeQuestion.OLD, TreeQuestion.LARGEST);

    @Option(names = "--idle-seconds", split = ",", description = "For RESTART: the pauses between the start and the query. Without one, the query waits for NoKV to load its planner (default: 0,5).")
    private List<Integer> idleSeconds = List.of(0, 5);

    @Option(names = "--memory-mib", description = "For MEMORY and LOOKUPS: NoKV's --memory, and the sum of PostgreSQL's shared buffers and its processes' work_mem (default: ${DEFAULT-VALUE}).")
    private int memoryMib = 512;

    @Option(names = "--heap", description = "The heap of each server in the other parts (default: ${DEFAULT-VALUE}).")
    private String heap = "2g";

    @Option(names = "--rounds", description = "Measured rounds; RESTART restarts both systems for each query of a round (default: ${DEFAULT-VALUE}).")
    private int rounds = 3;

    @Option(names = "--warm-up", description = "Rounds before those of MEMORY and CLUSTER (default: ${DEFAULT-VALUE}).")
    private int warmUp = 6;

    @Option(names = "--keep", description = "Keep the loaded tree, which the sql benchmark also reuses.")
    private boolean keep;

    @Option(names = "--dir", description = "Holds the databases (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/sql");

    private record Run(double millis, double cpuMillis, long checksum) {}

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException, ExecutionException {
        if (rounds < 1) {
            throw new IllegalArgumentException("--rounds must be at least 1, not " + rounds);
        }
        try {
            for (Part part : parts) {
                switch (part) {
                    case FIRST -> first();
                    case RESTART -> restart();
                    case MEMORY -> memory();
                    case CLUSTER -> cluster();
                    case LOOKUPS -> lookups();
                }
            }
        } finally {
            if (!keep) {
                new Scratch(data()).close();
            }
        }
        return 0;
    }

    private Path data() {
        return directory.resolve("realistic-" + entries + "-1");
    }

    /** Uses the launcher if the benchmark has one, because its cache of compiled classes is part of a user's start. */
    private NokvProgram server() throws IOException {
        return System.getProperty("nokv.launcher") == null
                ? NokvProgram.server(List.of("-Xmx" + heap))
                : NokvProgram.launcher(NokvProgram.ownLauncher(), "-Xmx" + heap);
    }

    private TreeSystems systems() throws IOException {
        return new TreeSystems(new RealisticTree(entries, 1), data(),
                new TreeSystems.Setup(server(), List.of(), PostgresFiles.SETTINGS));
    }

    /** Loads the tree anew, and runs the first query once. */
    private void first() throws IOException, SQLException, InterruptedException {
        new Scratch(data()).close();
        TreeQuestion question = questions.getFirst();
        Run ours = runAfterStart(NOKV, question, SECONDS_AFTER_LOAD);
        Run theirs = runAfterStart(POSTGRESQL, question, SECONDS_AFTER_LOAD);
        printHeader("The first query after a load", "NoKV", "PostgreSQL");
        print(question.title + ", " + SECONDS_AFTER_LOAD + " s after the load", List.of(ours), List.of(theirs));
    }

    private void restart() throws IOException, SQLException, InterruptedException {
        printHeader("The first query after a restart", "NoKV", "PostgreSQL");
        new Scratch(data().resolve(NOKV).resolve("columns")).close();
        for (TreeQuestion question : questions) {
            // This run writes the files, or adds the query's columns to them.
            Run filling = runAfterStart(NOKV, question, idleSeconds.getLast());
            List<Run> theirs = new ArrayList<>();
            for (int seconds : idleSeconds) {
                List<Run> ours = new ArrayList<>();
                theirs.clear();
                for (int round = 0; round < rounds; round++) {
                    ours.add(runAfterStart(NOKV, question, seconds));
                    theirs.add(runAfterStart(POSTGRESQL, question, seconds));
                }
                print(question.title + ", " + seconds + " s after the start", ours, theirs);
            }
            if (question == questions.getFirst()) {
                print(question.title + ", without cache files", List.of(filling), theirs);
            }
        }
    }

    private Run runAfterStart(String name, TreeQuestion question, int seconds)
            throws IOException, SQLException, InterruptedException {
        try (TreeSystems systems = systems()) {
            SqlTarget target = systems.open(name);
            Pause.millis(seconds * 1_000L);
            return run(target, name.equals(NOKV) ? question.ours : question.theirs);
        }
    }

    private TreeSystems smallSystems() throws IOException {
        Map<String, String> settings = new HashMap<>(PostgresFiles.SETTINGS);
        settings.put("shared_buffers", memoryMib * 5 / 8 + "MB");
        settings.put("work_mem", memoryMib / 8 + "MB");
        TreeSystems.Setup setup = new TreeSystems.Setup(
                NokvProgram.server(MemoryPlan.of((long) memoryMib << 20).jvmOptions()),
                List.of("--memory", memoryMib + "MiB"), settings);
        return new TreeSystems(new RealisticTree(entries, 1), data(), setup);
    }

    private void lookups() throws IOException, SQLException, InterruptedException, ExecutionException {
        RandomLookups lookups = new RandomLookups(new RealisticTree(entries, 1), entries);
        List<Double> rates = new ArrayList<>();
        for (String name : List.of(NOKV, POSTGRESQL)) {
            // The load and its background work have no limit.
            try (TreeSystems loading = systems()) {
                Quiet.await(loading.open(name).cpuNanos());
            }
            MemoryGroup.evict(data().resolve(name));
            try (MemoryGroup group = new MemoryGroup((3L * memoryMib) << 19); TreeSystems systems = smallSystems()) {
                SqlTarget target;
                group.enter();
                try {
                    target = systems.open(name);
                } finally {
                    group.leave();
                }
                rates.add(lookups.measure(target, name.equals(NOKV) ? "files" : "entries"));
            }
        }
        System.out.printf(Locale.ROOT, "%n| Random lookups | NoKV | PostgreSQL | Relative speed |%n|---|---|---|---|%n"
                + "| %,d entries in %d MiB | %,.0f/s | %,.0f/s | %.2f |%n", entries, 3 * memoryMib / 2, rates.get(0),
                rates.get(1), rates.get(0) / rates.get(1));
    }

    private void memory() throws IOException, SQLException, InterruptedException {
        try (TreeSystems systems = smallSystems()) {
            SqlTarget ours = systems.open(NOKV);
            SqlTarget theirs = systems.open(POSTGRESQL);
            printHeader("With " + memoryMib + " MiB", "NoKV", "PostgreSQL");
            for (TreeQuestion question : questions) {
                compare(question, ours, theirs, question.theirs);
            }
        }
    }

    private void cluster() throws IOException, SQLException, InterruptedException {
        try (TreeSystems loading = systems()) {
            loading.open(NOKV);
        }
        try (GrownCluster cluster = new GrownCluster(server(), data().resolve(NOKV), data().resolve("cluster"));
                TreeSystems systems = systems()) {
            SqlTarget nodes = new SqlTarget(cluster.connect(), cluster::cpuNanos);
            SqlTarget single = systems.open(NOKV);
            System.out.println(cluster.layout());
            printHeader("Repeated queries", "Three nodes", "One server");
            for (TreeQuestion question : questions) {
                compare(question, nodes, single, question.ours);
            }
            nodes.connection().close();
        }
    }

    private void compare(TreeQuestion question, SqlTarget one, SqlTarget other, String otherSql) throws SQLException {
        List<Run> ours = new ArrayList<>();
        List<Run> theirs = new ArrayList<>();
        for (int round = 0; round < warmUp + rounds; round++) {
            ours.add(run(one, question.ours));
            theirs.add(run(other, otherSql));
        }
        print(question.title, ours.subList(warmUp, ours.size()), theirs.subList(warmUp, theirs.size()));
    }

    private static Run run(SqlTarget target, String sql) throws SQLException {
        long cpu = target.cpuNanos().getAsLong();
        long start = System.nanoTime();
        long checksum = target.query(sql, 0);
        return new Run((System.nanoTime() - start) / 1e6, (target.cpuNanos().getAsLong() - cpu) / 1e6, checksum);
    }

    private static void printHeader(String title, String one, String other) {
        System.out.printf("%n| %s | %s | CPU | %s | CPU | Relative speed |%n|---|---|---|---|---|---|%n", title, one,
                other);
    }

    private static void print(String title, List<Run> ours, List<Run> theirs) {
        if (ours.stream().anyMatch(run -> run.checksum != theirs.getFirst().checksum)) {
            throw new IllegalStateException("the systems return different results for: " + title);
        }
        System.out.printf(Locale.ROOT, "| %s | %,.0f | %,.0f | %,.0f | %,.0f | %.2f |%n", title,
                median(ours, Run::millis), median(ours, Run::cpuMillis), median(theirs, Run::millis),
                median(theirs, Run::cpuMillis), median(theirs, Run::millis) / median(ours, Run::millis));
    }

    private static double median(List<Run> runs, ToDoubleFunction<Run> value) {
        return runs.stream().mapToDouble(value).sorted().toArray()[runs.size() / 2];
    }
}
