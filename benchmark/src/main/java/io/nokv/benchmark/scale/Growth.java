package io.nokv.benchmark.scale;

import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.scale.ScaleCluster.Directory;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Grows a cluster and shrinks it again while clients create files and one watches the mount. A store and, if there is one, a gateway are killed in between. Each client
 * has one call in flight, so a pause delays one call per client.
 */
final class Growth {
    private static final double MAX_P99_RATIO = 3;
    /** The mean pause between a client's calls. All stores share one machine, which a higher rate would saturate once there are nine. */
    static final long THINK_MILLIS = 400;
    private static final int FINAL_STORES = 3;
    private static final double DOWN_SECONDS = 3;
    private static final long WATCH_NANOS = 60_000_000_000L;

    private final ScaleCluster cluster;
    private final List<Directory> directories;
    private final int[] files;
    private final long thinkMillis;
    private final Retries retries = new Retries();
    private final Recorder micros = new Recorder(3);
    private final Histogram changing = new Histogram(3);
    /** The files that the watch has reported, as DIRECTORY/NAME. */
    private final Set<String> watched = ConcurrentHashMap.newKeySet();
    private final LongAdder repeatedEvents = new LongAdder();
    private volatile long cursor;
    private long phaseStartNanos;

    Growth(ScaleCluster cluster, List<Directory> directories, long thinkMillis) {
        this.thinkMillis = thinkMillis;
        this.cluster = cluster;
        this.directories = directories;
        this.files = new int[directories.size()];
    }

    /**
     * Returns whether nothing was lost, the watch had no gap, the check was clean, and the latency stayed within its limit. That limit does not
     * apply if the cluster starts as a single server.
     */
    boolean run(int maxStores, double warmUpSeconds, double seconds) throws IOException {
        boolean isSingle = cluster.stores().size() == 1;
        List<StoreProcess> gateways = isSingle ? List.of() : List.of(cluster.addGateway());
        String hosts = Stream.concat(gateways.stream(), cluster.stores().stream()).map(StoreProcess::grpcAddress)
                .collect(Collectors.joining(","));
        try (NamespaceClient client = NamespaceClient.connect(hosts, cluster.stores().getFirst().grpcPort())) {
            cursor = client.readVersion();
            boolean isFast;
            try (Load watcher = new Load(1, _ -> follow(client))) {
                try (Load load = new Load(files.length, number -> create(client, number))) {
                    load.runFor(warmUpSeconds);
                    micros.reset();
                    phaseStartNanos = System.nanoTime();
                    load.runFor(seconds);
                    Histogram steady = endPhase("steady");
                    changing.reset();
                    if (isSingle) {
                        cluster.convertSingleServer();
                        endPhase("the server becomes the first node");
                    }
                    reshape(load, gateways, maxStores);
                    isFast = report(steady) || isSingle;
                }
                long deadline = System.nanoTime() + WATCH_NANOS;
                while (watched.size() < IntStream.of(files).sum() && System.nanoTime() - deadline < 0) {
                    watcher.runFor(0.1);
                }
            }
            return check(client) && isFast;
        }
    }

    private void reshape(Load load, List<StoreProcess> gateways, int maxStores) throws IOException {
        while (cluster.stores().size() < maxStores) {
            cluster.add(1);
            load.completed();
        }
        System.out.println(maxStores + " stores: " + cluster.awaitBalance());
        endPhase("growing");
        for (StoreProcess victim : Stream.concat(Stream.of(cluster.stores().get(1)), gateways.stream()).toList()) {
            victim.kill();
            load.runFor(DOWN_SECONDS);
            victim.restart();
            endPhase(gateways.contains(victim) ? "killing the gateway" : "killing a store");
        }
        while (cluster.stores().size() > FINAL_STORES) {
            cluster.removeLast();
            load.completed();
        }
        System.out.println(FINAL_STORES + " stores: " + cluster.awaitBalance());
        endPhase("shrinking");
    }

    private Histogram endPhase(String name) {
        Histogram phase = micros.getIntervalHistogram();
        changing.add(phase);
        long now = System.nanoTime();
        System.out.printf(Locale.ROOT,
                "  %s: %,d creates in %.1f s, median %.1f ms, p90 %.1f ms, p99 %.1f ms, slowest %.0f ms%n", name,
                phase.getTotalCount(), (double) (now - phaseStartNanos) / 1e9,
                (double) phase.getValueAtPercentile(50) / 1e3, (double) phase.getValueAtPercentile(90) / 1e3,
                (double) phase.getValueAtPercentile(99) / 1e3, (double) phase.getMaxValue() / 1e3);
        phaseStartNanos = now;
        return phase;
    }

    private void create(NamespaceClient client, int number) {
        long began = System.nanoTime();
        retries.apply(client, new Mutation.Create(ScaleCluster.MOUNT, directories.get(number).inode(),
                FileName.of("f" + files[number]), NewInode.file(0644)));
        micros.recordValue((System.nanoTime() - began) / 1_000);
        files[number]++;
        if (thinkMillis > 0) {
            Pause.millis(ThreadLocalRandom.current().nextLong(2 * thinkMillis));
        }
    }

    /** Reads events from the last cursor, until there is none for a while or the watch fails. */
    private void follow(NamespaceClient client) {
        try (Namespace.Watch watch = client.watchSubtree(ScaleCluster.MOUNT, Namespace.ROOT_INODE, cursor)) {
            for (WatchEvent event = watch.next(2_000); event != null; event = watch.next(2_000)) {
                cursor = event.cursor();
                if (event.kind() == WatchEvent.Kind.CREATED && !watched.add(event.parent() + "/" + event.name())) {
                    repeatedEvents.increment();
                }
            }
        } catch (NamespaceException e) {
            if (!Retries.isTransient(e)) {
                throw e;
            }
        }
    }

    private boolean report(Histogram steady) {
        double ratio = (double) changing.getValueAtPercentile(99) / (double) steady.getValueAtPercentile(99);
        System.out.printf(Locale.ROOT,
                "p99 of creates: %.1f ms steady, %.1f ms during the changes, %.2f times; slowest %.0f ms%n",
                (double) steady.getValueAtPercentile(99) / 1e3, (double) changing.getValueAtPercentile(99) / 1e3, ratio,
                (double) changing.getMaxValue() / 1e3);
        return ratio <= MAX_P99_RATIO;
    }

    private boolean check(NamespaceClient client) {
        long missing = 0;
        long unwatched = 0;
        for (int number = 0; number < files.length; number++) {
            long directory = directories.get(number).inode();
            missing += ScaleCluster.missingFiles(client, directories.get(number), files[number]);
            unwatched += IntStream.range(0, files[number]).filter(file -> !watched.contains(directory + "/f" + file))
                    .count();
        }
        long findings = retries.call(() -> client.checkDatabase(System.out::println, _ -> {})).findings();
        System.out.printf(Locale.ROOT,
                "%,d acknowledged files, %d missing; the watch missed %d and repeated %d; fsck has %d findings; %s%n",
                IntStream.of(files).sum(), missing, unwatched, repeatedEvents.sum(), findings, retries);
        return missing + unwatched + repeatedEvents.sum() + findings == 0;
    }
}
