package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.TlsChannelCredentials;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.tls.Certificates;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Delays;
import io.nokv.testing.NodeProcesses;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pauses and starves the processes of a cluster with TLS. Calls with a longer deadline succeed, and the cluster has leaders again without help. */
@Tag(Tier.CLUSTER)
class PausedStoresTest {
    private static final String MOUNT = "default";
    private static final Duration DEADLINE = Duration.ofMinutes(3);
    /** A starved process runs for a tenth of the time. */
    private static final Duration STARVED_STOP = Duration.ofMillis(450);
    private static final Duration STARVED_RUN = Duration.ofMillis(50);

    private interface Fault {
        void inject() throws Exception;
    }

    @TempDir
    private Path directory;
    private int directories;

    @Test
    @Tag(Tier.SLOW)
    void callsOutlastShortPauses() throws Exception {
        try (NodeProcesses cluster = start(3)) {
            awaitMount(cluster);
            List<ChildProcess> nodes = cluster.nodes();
            writeDuring(cluster, () -> pauseUntilRejected(nodes.subList(1, 3), nodes.getFirst()));
            writeDuring(cluster, () -> pause(nodes, 1));
            writeDuring(cluster, () -> starve(nodes, 3));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    @Timeout(1_200)
    void callsOutlastPausesOfUpToThirtySeconds() throws Exception {
        try (NodeProcesses cluster = start(5)) {
            awaitMount(cluster);
            List<ChildProcess> nodes = cluster.nodes();
            // Some pairs of nodes then hold the majority of the mount's region, and others that of the root.
            try (Nodes admin = Nodes.of(ConfigFile.find(cluster.config(0), directory), List.of("127.0.0.1"))) {
                admin.at(cluster.addresses().getFirst(), DEADLINE.toMillis())
                        .splitMount(SplitMountRequest.newBuilder().setMount(MOUNT).build());
            }
            int first = 0;
            for (int seconds : List.of(3, 5, 12, 30)) {
                List<ChildProcess> pair = nodes.subList(first, first++ + 2);
                writeDuring(cluster, () -> pause(pair, seconds));
            }
            writeDuring(cluster, () -> pause(nodes.subList(1, 5), 15));
            writeDuring(cluster, () -> starve(nodes, 30));
        }
    }

    private NodeProcesses start(int count) throws IOException {
        String tls = "\"tls\": {\"certificate\": \"%s\", \"key\": \"%s\", \"authority\": \"%s\"}".formatted(
                Certificates.file("server.crt"), Certificates.file("server.key"), Certificates.file("ca.crt"));
        return NodeProcesses.start(directory, count, List.of(tls), ClassArchive.nokv()::command);
    }

    /** A node prints its ready line before the cluster has a leader and its first mount. */
    private static void awaitMount(NodeProcesses cluster) throws IOException {
        try (NamespaceClient client = NamespaceClient.connect(options(cluster.nodes().subList(0, 1)))) {
            Await.until("the default mount", DEADLINE, () -> !client.mounts().isEmpty());
        }
    }

    private static NamespaceClientOptions options(List<ChildProcess> nodes) throws IOException {
        return NamespaceClientOptions
                .of(nodes.stream().map(node -> node.address("grpc")).collect(Collectors.joining(",")), 1)
                .withCredentials(TlsChannelCredentials.newBuilder().trustManager(Certificates.file("ca.crt").toFile())
                        .build())
                .withDeadline(DEADLINE);
    }

    /** Injects a fault while two plain clients create files. One knows only the first node, and the other knows all. */
    private void writeDuring(NodeProcesses cluster, Fault fault) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                NamespaceClient ofOne = NamespaceClient.connect(options(cluster.nodes().subList(0, 1)));
                NamespaceClient ofAll = NamespaceClient.connect(options(cluster.nodes()))) {
            List<Future<?>> writers = new ArrayList<>();
            try {
                for (NamespaceClient client : List.of(ofOne, ofAll)) {
                    long parent = create(client, Namespace.ROOT_INODE, "d" + directories++, NewInode.directory(0755));
                    writers.add(threads.submit(() -> write(client, parent, isOver)));
                }
                fault.inject();
            } finally {
                isOver.set(true);
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
        }
        for (ChildProcess node : cluster.nodes()) {
            try (NamespaceClient client = NamespaceClient.connect(options(List.of(node)))) {
                create(client, Namespace.ROOT_INODE, "d" + directories++, NewInode.directory(0755));
            }
        }
    }

    /** A create that was applied twice would fail with ALREADY_EXISTS, and a lost one would be missing from the count. */
    private static void write(Namespace client, long parent, AtomicBoolean isOver) {
        int files = 0;
        do {
            create(client, parent, "f" + files++, NewInode.file(0644));
        } while (!isOver.get());
        assertEquals(files, client.du(MOUNT, parent, 0).files());
    }

    private static long create(Namespace client, long parent, String name, NewInode inode) {
        return client.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode), null).entry().inode();
    }

    /** Pauses a majority until the remaining node rejects a call that is not retried. */
    private static void pauseUntilRejected(List<ChildProcess> majority, ChildProcess remaining)
            throws Exception {
        try (NamespaceClient once = NamespaceClient.connect(options(List.of(remaining)).withMaxAttempts(1))) {
            signal(majority, "STOP");
            String error = Await.value("a rejection", () -> rejection(once), text -> !text.isEmpty());
            assertFalse(error.contains("recover"), error);
        } finally {
            signal(majority, "CONT");
        }
    }

    private static String rejection(Namespace client) {
        try {
            client.readVersion();
            return "";
        } catch (NamespaceException e) {
            assertEquals(Reason.OVERLOADED, e.reason(), e::toString);
            return e.toString();
        }
    }

    private static void pause(List<ChildProcess> nodes, int seconds) throws Exception {
        signal(nodes, "STOP");
        Delays.hold(Duration.ofSeconds(seconds));
        signal(nodes, "CONT");
    }

    private static void starve(List<ChildProcess> nodes, int seconds) throws Exception {
        for (long left = Duration.ofSeconds(seconds).dividedBy(STARVED_STOP.plus(STARVED_RUN)); left > 0; left--) {
            signal(nodes, "STOP");
            Delays.hold(STARVED_STOP);
            signal(nodes, "CONT");
            Delays.hold(STARVED_RUN);
        }
    }

    /** Signals all nodes with one command, so that they stop together. */
    private static void signal(List<ChildProcess> nodes, String name) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("kill", "-" + name));
        nodes.forEach(node -> command.add(Long.toString(node.pid())));
        ChildProcess.run(new ProcessBuilder(command));
    }
}
