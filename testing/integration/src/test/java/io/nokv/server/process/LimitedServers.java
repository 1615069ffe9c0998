package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cluster.HeldPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A single server or a cluster, as processes with {@code --memory 512M} and few file descriptors. */
final class LimitedServers implements AutoCloseable {
    static final long MEMORY_BYTES = 512L << 20;
    static final int DESCRIPTORS = 1_024;

    private final HeldPorts nodePorts;
    private final List<ServerProcess> servers = new ArrayList<>();

    /** @param count 1 for a single server; otherwise the number of a cluster's nodes */
    LimitedServers(Path directory, int count) throws IOException {
        nodePorts = new HeldPorts(count);
        try {
            for (int node = 0; node < count; node++) {
                servers.add(ServerProcess.limited(MEMORY_BYTES, DESCRIPTORS, configure(directory, node, count),
                        directory.resolve("n" + node + ".log")));
            }
            for (ServerProcess server : servers) {
                ServerProcess.ready(server);
            }
        } catch (IOException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** The short retention lets garbage collection run during the test. */
    private Path configure(Path directory, int node, int count) throws IOException {
        String members = IntStream.range(0, count).mapToObj(other -> "\"" + (other + 1) + "\": \"" + node(other) + "\"")
                .collect(Collectors.joining(", "));
        String cluster = count == 1
                ? ""
                : ", \"cluster\": {\"node\": " + (node + 1) + ", \"members\": {" + members + "}}";
        return Files.writeString(directory.resolve("n" + node + ".json"), """
                {"data": "%s", "retentionMillis": 60000, "trashMillis": 0, "jdbc": {"port": 0}, "http": {"port": 0},
                 "postgres": {"port": 0}, "grpc": {"port": 0}%s}
                """.formatted(directory.resolve("data" + node), cluster));
    }

    private String node(int number) {
        return "127.0.0.1:" + nodePorts.get(number);
    }

    List<ServerProcess> all() {
        return servers;
    }

    void assertAlive() throws IOException {
        for (ServerProcess server : servers) {
            if (!server.isAlive()) {
                throw new AssertionError("a server has ended: " + server.output());
            }
        }
    }

    /** Checks that no server has run out of a resource, and that each shuts down in order. */
    void assertCleanEnd() throws IOException, InterruptedException {
        for (ServerProcess server : servers) {
            long peakBytes = server.peakBytes();
            assertTrue(peakBytes < MEMORY_BYTES, "a server has used " + peakBytes + " bytes");
            for (String symptom : List.of("OutOfMemoryError", "OutOfDirectMemoryError", "Too many open files")) {
                assertFalse(server.errors().contains(symptom), symptom);
            }
        }
        for (ServerProcess server : servers) {
            assertEquals(143, server.terminate());
        }
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::close);
        nodePorts.close();
    }
}
