package io.nokv.benchmark.sql;

import static io.nokv.benchmark.sql.TableCommands.execute;

import io.nokv.benchmark.process.BusyCores;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The work of an ordinary dataset tool, from the first statement of a new server on. Each interface gets a new database, and no warm-up. */
@Command(name = "tool", mixinStandardHelpOptions = true, sortOptions = false, description = "A dataset tool's loads, batches, lookups and exports on a new server, beside PostgreSQL.")
public final class ToolBenchmark implements Callable<Integer> {
    private static final List<ToolWork> LOADS = List.of(ToolWork.LOAD_FILES, ToolWork.LOAD_ROWS);
    private static final List<ToolWork> ON_BUSY_CORES = List.of(ToolWork.REPORT, ToolWork.FETCH_FILES,
            ToolWork.LOAD_ROWS);
    private static final String BUSY = ", on busy cores";
    private static final String UNARY_LOOKUPS = "2,000 lookups by path, as unary gRPC calls";
    private static final String SHELL_QUERY = "The shell: `SELECT 1`";
    private static final String SHELL_EXPORT = "The shell: all files as CSV";

    enum Interface {
        OWN, PGJDBC, AVATICA, EMBEDDED
    }

    private interface Work {
        long run() throws SQLException, IOException, InterruptedException;
    }

    /** The work of the shell and of gRPC. */
    private interface OtherClients {
        void measure(Times times) throws SQLException, IOException, InterruptedException;
    }

    private record Round(double millis, long checksum) {}

    /** The rounds of one system, by the label of their work. */
    private static final class Times {
        final Map<String, List<Round>> rounds = new LinkedHashMap<>();

        void measure(String label, Work work) throws SQLException, IOException, InterruptedException {
            long start = System.nanoTime();
            long checksum = work.run();
            rounds.computeIfAbsent(label, _ -> new ArrayList<>())
                    .add(new Round((System.nanoTime() - start) / 1e6, checksum));
        }

        List<Round> of(String label) {
            return Objects.requireNonNull(rounds.get(label), label);
        }

        double median(String label) {
            double[] sorted = of(label).stream().mapToDouble(Round::millis).sorted().toArray();
            return sorted[sorted.length / 2];
        }
    }

    @Option(names = "--interfaces", split = ",", defaultValue = "OWN,PGJDBC", description = "The ways to reach NoKV, of ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). OWN includes the shell and gRPC.")
    private List<Interface> interfaces = new ArrayList<>();

    @Option(names = "--work", split = ",", description = "The work to run after the first loads, of ${COMPLETION-CANDIDATES} (default: all, the shell and gRPC).")
    private List<ToolWork> selected = new ArrayList<>();

    @Option(names = "--files", description = "Files, and rows of the table. A batch has a twenty-fifth of them (default: ${DEFAULT-VALUE}).")
    private int files = 500_000;

    @Option(names = "--rounds", description = "Rounds of each work (default: ${DEFAULT-VALUE}).")
    private int rounds = 5;

    @Option(names = "--busy", description = "Repeats a report, an export and a load while another process spins on each core.")
    private boolean busy;

    @Option(names = "--server-option", description = "An option for the JVM of NoKV's server, for example to profile it.")
    private List<String> serverOptions = new ArrayList<>();

    @Option(names = "--dir", description = "Holds the databases; emptied first and removed at the end (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("benchmark/target/tool");

    @Override
    public Integer call() throws IOException, SQLException, InterruptedException {
        if (files <= 0 || rounds <= 0) {
            throw new IllegalArgumentException("--files and --rounds must be positive");
        }
        try (Scratch _ = new Scratch(directory)) {
            Times theirs = postgres();
            for (Interface each : interfaces) {
                report(each, nokv(each), theirs);
            }
        }
        return 0;
    }

    private Times postgres() throws SQLException, IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start(directory.resolve("postgresql"), PostgresFiles.DURABLE);
                Connection setup = server.connect(Map.of())) {
            // NoKV orders text by its bytes. With another collation, PostgreSQL's index would not serve LIKE.
            execute(setup, "CREATE DATABASE tool TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'");
            String url = "postgresql://127.0.0.1:" + server.port() + "/tool?user=postgres&sslmode=disable";
            try (Connection connection = DriverManager.getConnection("jdbc:" + url)) {
                execute(connection,
                        "CREATE TABLE files (path text PRIMARY KEY, size bigint, type text DEFAULT 'FILE')");
                return measure(connection, times -> {
                    if (selected.isEmpty() && interfaces.contains(Interface.OWN)) {
                        times.rounds.put(UNARY_LOOKUPS, times.of(ToolWork.LOOKUPS.label));
                        measureShell(times, List.of("psql", "--no-psqlrc", "--csv", url, "-c"));
                    }
                });
            }
        }
    }

    private Times nokv(Interface way) throws SQLException, IOException, InterruptedException {
        Path data = directory.resolve(way.name()).toAbsolutePath();
        if (way == Interface.EMBEDDED) {
            try (Connection connection = DriverManager.getConnection("jdbc:nokv:file:" + data)) {
                return measure(connection, _ -> {});
            }
        }
        try (ServerProcess server = ServerProcess
                .start(NokvProgram.launcher(NokvProgram.ownLauncher(), String.join(" ", serverOptions)), data)) {
            String address = server.addresses().get("jdbc");
            String url = "jdbc:nokv://" + address + "/default";
            try (Connection connection = way == Interface.PGJDBC
                    ? server.connect()
                    : DriverManager.getConnection(way == Interface.OWN
                            ? url
                            : "jdbc:avatica:remote:url=http://" + address + ";serialization=protobuf;timeZone=UTC")) {
                return measure(connection, times -> {
                    if (selected.isEmpty() && way == Interface.OWN) {
                        measureUnaryCalls(times, URI.create("grpc://" + server.addresses().get("grpc")));
                        measureShell(times, List.of(NokvProgram.ownLauncher(), "sql", url, "--format", "csv", "-e"));
                    }
                });
            }
        }
    }

    /** The later rounds of the loads come last, so that the other work sees one dataset. */
    private Times measure(Connection connection, OtherClients others)
            throws SQLException, IOException, InterruptedException {
        Times times = new Times();
        DatasetTool tool = new DatasetTool(connection, files);
        for (ToolWork load : LOADS) {
            measure(times, tool, load, "", 0, 1);
        }
        tool.index();
        List<ToolWork> all = selected.isEmpty() ? List.of(ToolWork.values()) : selected;
        for (ToolWork work : all) {
            measure(times, tool, work, "", 0, LOADS.contains(work) ? 0 : rounds);
        }
        others.measure(times);
        if (busy) {
            try (BusyCores _ = new BusyCores()) {
                for (ToolWork work : ON_BUSY_CORES) {
                    measure(times, tool, work, BUSY, rounds, all.contains(work) ? 2 * rounds : 0);
                }
            }
        }
        for (ToolWork load : LOADS.reversed()) {
            measure(times, tool, load, "", 1, all.contains(load) ? rounds : 0);
        }
        return times;
    }

    private static void measure(Times times, DatasetTool tool, ToolWork work, String suffix, int from, int to)
            throws SQLException, IOException, InterruptedException {
        for (int next = from; next < to; next++) {
            int round = next;
            tool.prepare(work, round);
            times.measure(work.label + suffix, () -> tool.run(work, round));
        }
    }

    private void measureUnaryCalls(Times times, URI address) throws SQLException, IOException, InterruptedException {
        try (NamespaceClient client = NamespaceClient
                .connect(NamespaceClientOptions.of(address.getHost(), address.getPort()).withPipelined(false))) {
            for (int round = 0; round < rounds; round++) {
                SplittableRandom random = new SplittableRandom(round);
                times.measure(UNARY_LOOKUPS,
                        () -> random.ints(DatasetTool.LOOKUPS, 0, files).mapToObj(DatasetTool::path)
                                .mapToLong(path -> DatasetTool.checksum(1, path,
                                        client.stat("default", EntryPath.of(path), 0).entry().attributes().size()))
                                .sum());
            }
        }
    }

    /** The checksum of a command is the number of lines that it prints. */
    private void measureShell(Times times, List<String> command)
            throws SQLException, IOException, InterruptedException {
        for (String label : List.of(SHELL_QUERY, SHELL_EXPORT)) {
            ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command))
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            builder.command().add(label.equals(SHELL_QUERY) ? "SELECT 1" : DatasetTool.EXPORT);
            for (int round = 0; round < rounds; round++) {
                times.measure(label, () -> {
                    Process process = builder.start();
                    long lines = process.inputReader().lines().count();
                    if (process.waitFor() != 0) {
                        throw new IOException(builder.command() + " has failed");
                    }
                    return lines;
                });
            }
        }
    }

    private static void report(Interface way, Times ours, Times theirs) {
        System.out.println("\n" + way
                + "\n\n| Work | NoKV: first; median | PostgreSQL: first; median | Relative speed: first; median |\n"
                + "|---".repeat(4) + "|");
        ours.rounds.forEach((label, own) -> {
            List<Round> peer = theirs.of(label);
            if (!own.stream().map(Round::checksum).toList().equals(peer.stream().map(Round::checksum).toList())) {
                throw new IllegalStateException("the results differ: " + label + ": " + own + " and " + peer);
            }
            System.out.printf(Locale.ROOT, "| %s | %,.0f; %,.0f ms | %,.0f; %,.0f ms | %.2f; %.2f |%n", label,
                    own.getFirst().millis, ours.median(label), peer.getFirst().millis, theirs.median(label),
                    peer.getFirst().millis / own.getFirst().millis, theirs.median(label) / ours.median(label));
        });
        for (ToolWork work : ON_BUSY_CORES) {
            if (ours.rounds.containsKey(work.label + BUSY)) {
                System.out.printf(Locale.ROOT, "%s: busy cores slow NoKV %.2f times, and PostgreSQL %.2f times%n",
                        work.label, ours.median(work.label + BUSY) / ours.median(work.label),
                        theirs.median(work.label + BUSY) / theirs.median(work.label));
            }
        }
    }
}
