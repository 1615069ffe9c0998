package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server grows into three; one of them dies with its disk and is replaced. Clients work all the time and miss nothing. */
@Tag(Tier.CLUSTER)
class LostNodeTest {
    private static final int NODES = 4;
    private static final int CLIENTS = Tier.size(2, 4);

    @TempDir
    private Path directory;

    private HeldPorts ports;
    private final List<ServerProcess> nodes = new ArrayList<>();
    private final List<ClusterClient> clients = new ArrayList<>();
    private final AtomicLong acknowledged = new AtomicLong();

    @BeforeEach
    void hold() {
        ports = new HeldPorts(2 * NODES);
    }

    @AfterEach
    void stop() {
        nodes.forEach(ServerProcess::close);
        ports.close();
    }

    private String address(int node) {
        return "127.0.0.1:" + ports.get(2 * node);
    }

    private Path data(int node) {
        return directory.resolve("n" + node);
    }

    private void start(int node, String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("server", "--data", data(node).toString(), "--jdbc-port", "0",
                "--http-port", "0", "--grpc-port", Integer.toString(ports.get(2 * node + 1)), "--cluster-address",
                address(node)));
        arguments.addAll(List.of(more));
        nodes.add(ServerProcess.ready(
                ServerProcess.command(directory.resolve("n" + node + ".log"), arguments.toArray(String[]::new))));
    }

    private static String run(String... arguments) {
        return CapturedRun.of(arguments).expect(ExitCode.OK).out();
    }

    /** Waits until the cluster has three nodes that vote. */
    private void awaitThree() {
        Await.value("three voters", () -> run("cluster", "nodes", "--addr", address(0)),
                listed -> listed.split("leader|follower").length == 4);
    }

    /** Waits until clients have had their way for a while. */
    private void awaitWork() throws InterruptedException {
        long before = acknowledged.get();
        Await.until("acknowledged changes", () -> {
            clients.forEach(client -> assertNull(client.failure(), () -> client.failure().toString()));
            return acknowledged.get() >= before + 20 * CLIENTS;
        });
    }

    @Test
    void aLostNodeIsReplacedWhileClientsWork() throws Exception {
        start(0);
        List<Integer> grpc = IntStream.range(0, NODES).mapToObj(node -> ports.get(2 * node + 1)).toList();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            ClusterClient client = new ClusterClient(grpc, "default", "client-" + i, acknowledged, i);
            clients.add(client);
            threads.add(Thread.ofVirtual().start(client));
        }
        start(1, "--join", address(0));
        start(2, "--join", address(0));
        awaitThree();
        awaitWork();

        nodes.get(2).kill();
        try (Stream<Path> lost = Files.walk(data(2))) {
            for (Path file : lost.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        awaitWork();
        String status = run("cluster", "status", "--addr", address(0));
        assertTrue(status.contains("does not answer") && status.contains("No further node may fail."),
                status);
        assertEquals("node 3 was removed from the cluster\n", run("cluster", "remove", "3", "--addr", address(1)));
        start(3, "--join", address(0) + "," + address(1));
        awaitThree();
        assertTrue(nodes.get(3).isReadyAs("node=4"));
        // A node votes shortly before it reports that it is ready.
        Await.value("a status without notes", () -> run("cluster", "status", "--addr", address(1)),
                replaced -> replaced.endsWith("The cluster serves. 1 more of its nodes may fail.\n"));
        // From here on the new one is needed for a majority.
        nodes.get(1).kill();
        awaitWork();

        clients.forEach(ClusterClient::stop);
        for (Thread thread : threads) {
            thread.join();
        }
        clients.forEach(client -> assertNull(client.failure(), () -> client.failure().toString()));
        clients.forEach(ClusterClient::close);
    }
}
