package io.nokv.benchmark.scale;

import io.nokv.benchmark.group.Pause;
import io.nokv.raft.admin.RaftAdminClient;
import io.nokv.server.cli.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One {@code nokv server} process of a cluster on loopback. */
final class StoreProcess implements AutoCloseable {
    private static final long START_NANOS = 120_000_000_000L;

    /**
     * The program that the stores run.
     *
     * @param tree the source tree of another version, or null for this one
     * @param javaOptions further options of the stores' JVMs
     */
    record Program(@Nullable Path tree, List<String> javaOptions) {
        ProcessBuilder command(List<String> arguments) {
            List<String> command = new ArrayList<>();
            if (tree == null) {
                command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
                command.addAll(javaOptions);
                command.addAll(List.of("-XX:+UseCompactObjectHeaders", "-XX:+ExitOnOutOfMemoryError",
                        "-Djava.util.logging.config.file=", "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow", "-cp", System.getProperty("java.class.path"),
                        Main.class.getName()));
            } else {
                command.add(tree.toAbsolutePath().resolve("nokv").toString());
            }
            command.addAll(arguments);
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().put("NOKV_JAVA_OPTS", String.join(" ", javaOptions));
            return builder;
        }
    }

    private final ProcessBuilder command;
    private final Path log;
    private final int nodePort;
    private final int grpcPort;
    private Process process;
    private @Nullable CpuQuota quota;

    /** Starts a store. It begins a cluster if {@code join} is null. */
    static StoreProcess store(Program program, Path data, Path log, int[] ports, @Nullable String join)
            throws IOException {
        return new StoreProcess(program, data, log, ports, join == null ? List.of() : List.of("--join", join));
    }

    static StoreProcess gateway(Program program, Path data, Path log, int[] ports, String join) throws IOException {
        Path config = Files.writeString(log.resolveSibling("gateway.json"),
                "{\"cluster\": {\"role\": \"gateway\", \"join\": [\"" + join + "\"]}}");
        return new StoreProcess(program, data, log, ports, List.of("--config", config.toString()));
    }

    private StoreProcess(Program program, Path data, Path log, int[] ports, List<String> options) throws IOException {
        this.nodePort = ports[0];
        this.grpcPort = ports[1];
        this.log = log;
        List<String> arguments = new ArrayList<>(List.of("server", "--data", data.toString(), "--grpc-port",
                Integer.toString(grpcPort), "--jdbc-port", "0", "--postgres-port", "0", "--http-port", "0",
                "--cluster-address", "127.0.0.1:" + nodePort));
        arguments.addAll(options);
        this.command = program.command(arguments).directory(log.resolveSibling(".").toFile()).redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile()).redirectOutput(log.toFile());
        this.process = command.start();
    }

    String nodeAddress() {
        return "127.0.0.1:" + nodePort;
    }

    int grpcPort() {
        return grpcPort;
    }

    /** Waits until the server accepts clients. */
    void awaitReady() throws IOException {
        long deadline = System.nanoTime() + START_NANOS;
        while (Files.readAllLines(log).stream().noneMatch(line -> line.startsWith("ready "))) {
            if (!process.isAlive() || System.nanoTime() - deadline > 0) {
                throw new IOException("a store did not start: " + Files.readString(log));
            }
            Pause.millis(50);
        }
    }

    /** Caps the process at {@code percent} of one core until it ends. */
    void limit(int percent) throws IOException {
        quota = new CpuQuota(process.pid(), percent);
    }

    /** Returns the CPU time that the process has used. */
    Duration cpuTime() throws IOException {
        if (!process.isAlive()) {
            throw new IOException("a store ended during the measurement: " + Files.readString(log));
        }
        return process.info().totalCpuDuration().orElseThrow();
    }

    /** Returns the bytes of the live objects, after a full collection. */
    long heapBytes() throws IOException {
        Process jcmd = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(process.pid()), "GC.class_histogram").redirectErrorStream(true).start();
        String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = Pattern.compile("(?m)^Total +\\d+ +(\\d+)").matcher(histogram);
        if (!total.find()) {
            throw new IOException("jcmd printed no histogram: " + histogram);
        }
        // A full collection leaves up to 5% of the heap uncompacted, and the histogram lists these gaps as filler objects.
        long gaps = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +\\S*jdk\\.internal\\.vm\\.Filler").matcher(histogram)
                .results().mapToLong(filler -> Long.parseLong(filler.group(1))).sum();
        return Long.parseLong(total.group(1)) - gaps;
    }

    /** Returns how many replicas of the store do not hibernate. */
    long awakeRegions() {
        try (RaftAdminClient admin = RaftAdminClient.of(nodeAddress(), Duration.ofMinutes(1))) {
            return admin.regions().stream().filter(region -> region.getAwake()).count();
        }
    }

    /** Starts a killed process again, on the same data directory, and waits until it is ready. */
    void restart() throws IOException {
        process = command.start();
        awaitReady();
    }

    /** Ends the process with SIGKILL. */
    void kill() {
        process.destroyForcibly().onExit().join();
        if (quota != null) {
            try {
                quota.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            quota = null;
        }
    }

    @Override
    public void close() {
        kill();
    }
}
