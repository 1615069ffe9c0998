package io.nokv.fsmeta.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.NodeProcesses;
import io.nokv.testing.ReadyLine;
import io.nokv.testing.RunSeed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three {@code nokv server} processes and a {@link RegionShuffler}, for running the suites of a single server on a spread mount. The caller's class
 * path must contain the command line.
 */
public final class ShuffledCluster implements AutoCloseable {
    /** The number of nodes. */
    public static final int NODES = 3;

    private static final int MAX_PAUSE_MILLIS = 1_000;

    private final List<ChildProcess> processes = new ArrayList<>();
    private final List<String> readyLines = new ArrayList<>();
    private final long seed = RunSeed.get();
    private RegionShuffler shuffler;
    private boolean isShuffling;
    private Runnable afterSpread = () -> {};
    private Runnable stop = () -> {};

    /** Starts the nodes with {@code nokv}, and waits until each serves. {@code directory} gets their data and logs. */
    public ShuffledCluster(Path directory, Jvm nokv) throws IOException {
        try {
            start(directory, nokv);
        } catch (IOException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /**
     * Shuffles a cluster that the caller has started, and that clients reach through one node.
     *
     * @param stores where the stores listen for each other
     * @param readyLine names the ports of that node, as {@code nokv server} prints them
     */
    public ShuffledCluster(List<String> stores, String readyLine, Runnable afterSpread, Runnable stop) {
        this.afterSpread = afterSpread;
        this.stop = stop;
        readyLines.addAll(Collections.nCopies(NODES, readyLine));
        shuffler = new RegionShuffler(stores, address(0, "grpc"), List.of(), MAX_PAUSE_MILLIS, seed);
    }

    private void start(Path directory, Jvm nokv) throws IOException {
        NodeProcesses cluster = NodeProcesses.start(directory, NODES, List.of(), nokv::command);
        stop = cluster::close;
        processes.addAll(cluster.nodes());
        for (int node = 0; node < NODES; node++) {
            readyLines.add(processes.get(node).readyLine());
            try (NamespaceClient client = connect(node)) {
                Await.until("node " + (node + 1) + " to serve", () -> serves(client));
            }
        }
        shuffler = new RegionShuffler(cluster.addresses(), grpcAddresses(), List.of(), MAX_PAUSE_MILLIS, seed);
    }

    private static boolean serves(Namespace node) {
        try {
            return !node.mounts().isEmpty();
        } catch (NamespaceException e) {
            if (!e.reason().retryable()) {
                throw e;
            }
            return false;
        }
    }

    /** Returns HOST:PORT of a node, counted from 0, for the protocol "jdbc" or "grpc". */
    public String address(int node, String protocol) {
        return new ReadyLine(readyLines.get(node)).address(protocol);
    }

    private String grpcAddresses() {
        return IntStream.range(0, NODES).mapToObj(node -> address(node, "grpc")).collect(Collectors.joining(","));
    }

    /** Returns the process id of a node, counted from 0. */
    public long pid(int node) {
        return processes.get(node).pid();
    }

    /** Returns a new client of one node, counted from 0. */
    public NamespaceClient connect(int node) {
        return NamespaceClient.connect(address(node, "grpc"), 1);
    }

    /** See {@link RegionShuffler#spread}. */
    public void spread(String mount) {
        shuffler.spread(mount);
        isShuffling = true;
        afterSpread.run();
    }

    /** Removes all entries of a mount and resets its root directory, so that the next test can use it. Its regions stay. */
    public void clear(String mount) {
        try (NamespaceClient client = connect(0)) {
            clear(client, mount, Namespace.ROOT_INODE);
            client.apply(new Mutation.SetAttr(mount, Namespace.ROOT_INODE, 0755, 0, 0, null, null, null, null), null);
        }
    }

    private static void clear(Namespace client, String mount, long directory) {
        while (true) {
            List<Mutation> removals = new ArrayList<>();
            for (NamePage.Item item : client.readDir(mount, directory, null, 500, 0).items()) {
                if (item.type() == FileType.DIRECTORY) {
                    clear(client, mount, item.inode());
                    removals.add(new Mutation.RemoveDir(mount, directory, item.name()));
                } else {
                    removals.add(new Mutation.Unlink(mount, directory, item.name()));
                }
            }
            if (removals.isEmpty()) {
                return;
            }
            client.transact(removals, null);
        }
    }

    /** Kills the nodes. Fails if one has died before, or if the mount has not stayed spread. */
    @Override
    public void close() throws IOException {
        try {
            if (isShuffling) {
                System.out.println("regions, with seed " + seed + ": " + shuffler.end());
                assertTrue(processes.stream().allMatch(ChildProcess::isAlive), "a node has died");
            }
        } finally {
            if (shuffler != null) {
                shuffler.close();
            }
            stop.run();
        }
    }
}
