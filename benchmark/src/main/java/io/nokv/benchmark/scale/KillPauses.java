package io.nokv.benchmark.scale;

import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.scale.ScaleCluster.Directory;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.Region;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Kills leaders with SIGKILL while one client per directory creates files through a surviving node, and records the slowest create of each. */
final class KillPauses {
    private static final double OBSERVE_SECONDS = 3;
    private static final long THINK_MILLIS = 5;

    private final ScaleCluster cluster;
    private final List<Directory> directories;
    private final int[] files;
    private final List<Double> undisturbed = new ArrayList<>();
    private final List<Double> otherRegions = new ArrayList<>();
    private final List<Double> ownRegions = new ArrayList<>();
    private final List<Double> afterRootKill = new ArrayList<>();

    KillPauses(ScaleCluster cluster, List<Directory> directories) {
        this.cluster = cluster;
        this.directories = directories;
        this.files = new int[directories.size()];
    }

    /** Runs the rounds and prints the pauses. Returns the number of acknowledged files that are missing. */
    long run(int rounds, double warmUpSeconds) throws IOException {
        for (int round = 0; round < rounds; round++) {
            kill(false, warmUpSeconds);
            kill(true, warmUpSeconds);
        }
        System.out.printf(Locale.ROOT, "%-52s %8s %8s%n", "slowest create of a client, in ms", "median", "worst");
        print("no kill", undisturbed);
        print("data leader killed: clients of other regions", otherRegions);
        print("data leader killed: clients of its regions", ownRegions);
        print("root's leader killed: all clients", afterRootKill);
        long missing = missing();
        System.out.printf(Locale.ROOT, "%,d acknowledged files, %d missing%n", IntStream.of(files).sum(), missing);
        return missing;
    }

    private void kill(boolean root, double warmUpSeconds) throws IOException {
        cluster.pauseScheduling(false);
        cluster.awaitBalance();
        cluster.pauseScheduling(true);
        Map<Long, Region> regions = cluster.regions();
        long rootLeader = ScaleCluster.leader(regions, ScaleCluster.ROOT_REGION);
        long victim = root
                ? rootLeader
                : directories.stream().map(directory -> ScaleCluster.leader(regions, directory.region()))
                        .filter(leader -> leader != rootLeader).findFirst()
                        .orElseThrow(() -> new IOException("one node leads all regions"));
        StoreProcess killed = cluster.store(victim);
        List<NamespaceClient> survivors = cluster.stores().stream().filter(store -> !store.equals(killed))
                .map(ScaleCluster::connect).toList();
        AtomicLongArray slowest = new AtomicLongArray(files.length);
        try (Load load = new Load(files.length,
                client -> create(survivors.get(client % survivors.size()), client, slowest))) {
            load.runFor(warmUpSeconds);
            IntStream.range(0, files.length).forEach(client -> slowest.set(client, 0));
            load.runFor(1);
            IntStream.range(0, files.length).forEach(client -> undisturbed.add(slowest.getAndSet(client, 0) / 1e6));
            killed.kill();
            load.runFor(OBSERVE_SECONDS);
        } finally {
            survivors.forEach(NamespaceClient::close);
        }
        for (int client = 0; client < files.length; client++) {
            boolean own = ScaleCluster.leader(regions, directories.get(client).region()) == victim;
            (root ? afterRootKill : own ? ownRegions : otherRegions).add(slowest.get(client) / 1e6);
        }
        killed.restart();
    }

    private void create(NamespaceClient connection, int client, AtomicLongArray slowest) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Mutation create = new Mutation.Create(ScaleCluster.MOUNT, directories.get(client).inode(),
                FileName.of("f" + files[client]), NewInode.file(0644));
        long began = System.nanoTime();
        connection.apply(create, new RequestId(random.nextLong(), random.nextLong()));
        slowest.accumulateAndGet(client, System.nanoTime() - began, Math::max);
        files[client]++;
        Pause.millis(THINK_MILLIS);
    }

    private long missing() {
        long missing = 0;
        try (NamespaceClient connection = ScaleCluster.connect(cluster.stores().getFirst())) {
            for (int client = 0; client < files.length; client++) {
                List<FileName> names = IntStream.range(0, files[client]).mapToObj(i -> FileName.of("f" + i)).toList();
                missing += Collections.frequency(
                        connection.batchLookup(ScaleCluster.MOUNT, directories.get(client).inode(), names, 0), null);
            }
        }
        return missing;
    }

    private static void print(String what, List<Double> millis) {
        List<Double> sorted = millis.stream().sorted().toList();
        System.out.printf(Locale.ROOT, "%-52s %8.0f %8.0f%n", what, sorted.get(sorted.size() / 2), sorted.getLast());
    }
}
