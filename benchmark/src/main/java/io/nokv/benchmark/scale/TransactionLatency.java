package io.nokv.benchmark.scale;

import io.nokv.benchmark.scale.ScaleCluster.Directory;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.Region;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Alternates between a transaction that creates two files in one region and one that creates them in two regions with different leaders. */
final class TransactionLatency {
    private final ScaleCluster cluster;
    private final List<Directory> directories;
    private long files;

    TransactionLatency(ScaleCluster cluster, List<Directory> directories) {
        this.cluster = cluster;
        this.directories = directories;
    }

    /** Measures through each store in turn, and prints the latencies. */
    void run(double warmUpSeconds, double seconds) throws IOException {
        cluster.pauseScheduling(true);
        Map<Long, Region> regions = cluster.regions();
        Directory first = directories.getFirst();
        long firstLeader = ScaleCluster.leader(regions, first.region());
        Directory second = directories.stream()
                .filter(directory -> ScaleCluster.leader(regions, directory.region()) != firstLeader).findFirst()
                .orElseThrow(() -> new IOException("one node leads all regions"));
        List<NamespaceClient> connections = cluster.stores().stream().map(ScaleCluster::connect).toList();
        Histogram one = new Histogram(3);
        Histogram two = new Histogram(3);
        try {
            for (double phase : new double[]{warmUpSeconds, seconds}) {
                one.reset();
                two.reset();
                long end = System.nanoTime() + (long) (phase * 1e9);
                while (System.nanoTime() - end < 0) {
                    for (NamespaceClient connection : connections) {
                        one.recordValue(micros(connection, first, first));
                        two.recordValue(micros(connection, first, second));
                        one.recordValue(micros(connection, second, second));
                        two.recordValue(micros(connection, second, first));
                    }
                }
            }
        } finally {
            connections.forEach(NamespaceClient::close);
        }
        System.out.printf(Locale.ROOT, "%-12s %8s %8s %8s%n", "ms", "count", "p50", "p99");
        print("one region", one);
        print("two regions", two);
        System.out.printf(Locale.ROOT, "p50 over two regions: %.2f times that over one%n",
                (double) two.getValueAtPercentile(50) / one.getValueAtPercentile(50));
    }

    private long micros(NamespaceClient connection, Directory a, Directory b) {
        List<Mutation> steps = List.of(create(a), create(b));
        long began = System.nanoTime();
        connection.transact(steps, null);
        return (System.nanoTime() - began) / 1_000;
    }

    private Mutation create(Directory directory) {
        return new Mutation.Create(ScaleCluster.MOUNT, directory.inode(), FileName.of("f" + files++),
                NewInode.file(0644));
    }

    private static void print(String what, Histogram micros) {
        System.out.printf(Locale.ROOT, "%-12s %,8d %8.2f %8.2f%n", what, micros.getTotalCount(),
                micros.getValueAtPercentile(50) / 1e3, micros.getValueAtPercentile(99) / 1e3);
    }
}
