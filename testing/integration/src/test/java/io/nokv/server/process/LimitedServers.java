package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.ChildProcess;
import io.nokv.testing.NodeProcesses;
import io.nokv.testing.ServerConfigs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A single server or a cluster, as processes with {@code --memory 512M} and few file descriptors. */
final class LimitedServers implements AutoCloseable {
    static final long MEMORY_BYTES = 512L << 20;
    static final int DESCRIPTORS = 1_024;

    /** The short retention lets garbage collection run during the test. */
    private static final List<String> SETTINGS = List.of("\"retentionMillis\": 60000", "\"trashMillis\": 0");

    private final List<ChildProcess> servers;
    private final Runnable stop;

    /** @param count 1 for a single server; otherwise the number of a cluster's nodes */
    LimitedServers(Path directory, int count) throws IOException {
        if (count == 1) {
            Path config = ServerConfigs.write(directory.resolve("nokv.json"), directory.resolve("data"), SETTINGS);
            ChildProcess server = ServerProcess
                    .ready(ServerProcess.limited(MEMORY_BYTES, DESCRIPTORS, config, directory.resolve("log")));
            servers = List.of(server);
            stop = server::close;
        } else {
            NodeProcesses cluster = NodeProcesses.start(directory, count, SETTINGS,
                    arguments -> ServerProcess.limitedCommand(MEMORY_BYTES, DESCRIPTORS, arguments));
            servers = cluster.nodes();
            stop = cluster::close;
        }
    }

    List<ChildProcess> all() {
        return servers;
    }

    void assertAlive() throws IOException {
        for (ChildProcess server : servers) {
            if (!server.isAlive()) {
                throw new AssertionError("a server has ended: " + server.output());
            }
        }
    }

    /** Checks that no server has run out of a resource, and that each shuts down in order. */
    void assertCleanEnd() throws IOException, InterruptedException {
        for (ChildProcess server : servers) {
            long peakBytes = server.peakBytes();
            assertTrue(peakBytes < MEMORY_BYTES, "a server has used " + peakBytes + " bytes");
            for (String symptom : List.of("OutOfMemoryError", "OutOfDirectMemoryError", "Too many open files")) {
                assertFalse(server.errors().contains(symptom), symptom);
            }
        }
        for (ChildProcess server : servers) {
            assertEquals(143, server.terminate());
        }
    }

    @Override
    public void close() {
        stop.run();
    }
}
