package io.nokv.benchmark.scale;

import io.nokv.benchmark.group.Ports;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.raft.admin.RaftAdminClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One node of a cluster on loopback. It keeps its ports when it restarts, and its CPU time can be capped. */
final class StoreProcess implements AutoCloseable {
    static final int PORTS = 3;

    private final int[] ports;
    private final ServerProcess server;
    private @Nullable CpuQuota quota;

    /**
     * Starts a server without waiting for it.
     *
     * @param isNode false for a single server, which can become a node later
     */
    StoreProcess(NokvProgram program, Path data, Path log, boolean isNode, List<String> options) throws IOException {
        this(program, data, log, isNode, options, Ports.free(PORTS));
    }

    /** @param ports for other nodes, gRPC and JDBC */
    StoreProcess(NokvProgram program, Path data, Path log, boolean isNode, List<String> options, int[] ports)
            throws IOException {
        this.ports = ports.clone();
        List<String> arguments = new ArrayList<>(
                List.of("--grpc-port", Integer.toString(ports[1]), "--jdbc-port", Integer.toString(ports[2])));
        if (isNode) {
            arguments.addAll(List.of("--cluster-address", nodeAddress()));
        }
        arguments.addAll(options);
        server = ServerProcess.launch(program, data, log, arguments);
    }

    String nodeAddress() {
        return "127.0.0.1:" + ports[0];
    }

    int grpcPort() {
        return ports[1];
    }

    String grpcAddress() {
        return "127.0.0.1:" + grpcPort();
    }

    int jdbcPort() {
        return ports[2];
    }

    String jdbcAddress() {
        return "127.0.0.1:" + jdbcPort();
    }

    int postgresPort() {
        String address = Objects.requireNonNull(server.addresses().get("postgres"));
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Connects with PostgreSQL's driver. */
    Connection connect() throws SQLException {
        return server.connect();
    }

    /** Waits until the server accepts clients. */
    void awaitReady() throws IOException {
        server.awaitReady();
    }

    /** Caps the process at {@code percent} of one core until it ends. */
    void limit(int percent) throws IOException {
        quota = new CpuQuota(server.handle().pid(), percent);
    }

    /** Returns the CPU time that the process has used. */
    Duration cpuTime() {
        return server.cpuTime();
    }

    /** Returns the bytes of the live objects, after a full collection. */
    long heapBytes() throws IOException {
        Process jcmd = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(server.handle().pid()), "GC.class_histogram").redirectErrorStream(true).start();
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
        server.restart();
    }

    /** Ends the process with SIGKILL. */
    void kill() {
        server.kill();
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
