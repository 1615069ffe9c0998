package io.nokv.benchmark.scale;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;

/** Measures creates and lookups on one cluster. Clients are spread evenly over the stores and the directories, and do not know the leaders. */
final class Throughput implements AutoCloseable {
    /**
     * The result of one workload.
     *
     * @param cpuMicros the CPU time of all stores per operation
     * @param meanCores the mean CPU use of a store
     * @param maxCores the CPU use of the busiest store
     */
    record Rate(double perSecond, double cpuMicros, double meanCores, double maxCores) {}

    private final ScaleCluster cluster;
    private final List<ScaleCluster.Directory> directories;
    private final List<NamespaceClient> connections;
    /** The number of files that each client has created. */
    private final int[] files;
    private final Retries retries = new Retries();

    Throughput(ScaleCluster cluster, List<ScaleCluster.Directory> directories, int clients) {
        this.cluster = cluster;
        this.directories = directories;
        this.connections = cluster.stores().stream().map(ScaleCluster::connect).toList();
        this.files = new int[clients];
    }

    Rate creates(double settleSeconds, double seconds) throws IOException {
        return measure(this::create, settleSeconds, seconds);
    }

    /** Looks up files that {@link #creates} has made. */
    Rate lookups(double settleSeconds, double seconds) throws IOException {
        return measure(this::lookup, settleSeconds, seconds);
    }

    Retries retries() {
        return retries;
    }

    private NamespaceClient connection(int client) {
        return connections.get(client / directories.size() % connections.size());
    }

    private long directory(int client) {
        return directories.get(client % directories.size()).inode();
    }

    private void create(int client) {
        FileName name = FileName.of(client + "-" + files[client]);
        retries.apply(connection(client),
                new Mutation.Create(ScaleCluster.MOUNT, directory(client), name, NewInode.file(0644)));
        files[client]++;
    }

    private void lookup(int client) {
        FileName name = FileName.of(client + "-" + ThreadLocalRandom.current().nextInt(files[client]));
        retries.call(() -> connection(client).lookup(ScaleCluster.MOUNT, directory(client), name, 0));
    }

    private Rate measure(IntConsumer operation, double settleSeconds, double seconds) throws IOException {
        try (Load load = new Load(files.length, operation)) {
            load.runFor(settleSeconds);
            long[] cpuBefore = cpuNanos();
            long countBefore = load.completed();
            long began = System.nanoTime();
            load.runFor(seconds);
            long count = load.completed() - countBefore;
            double nanos = (double) (System.nanoTime() - began);
            long[] cpuAfter = cpuNanos();
            long total = 0;
            long max = 0;
            for (int i = 0; i < cpuAfter.length; i++) {
                total += cpuAfter[i] - cpuBefore[i];
                max = Math.max(max, cpuAfter[i] - cpuBefore[i]);
            }
            return new Rate(count * 1e9 / nanos, total / 1e3 / count, total / nanos / cpuAfter.length, max / nanos);
        }
    }

    private long[] cpuNanos() throws IOException {
        long[] nanos = new long[cluster.stores().size()];
        for (int i = 0; i < nanos.length; i++) {
            nanos[i] = cluster.stores().get(i).cpuTime().toNanos();
        }
        return nanos;
    }

    @Override
    public void close() {
        connections.forEach(NamespaceClient::close);
    }
}
