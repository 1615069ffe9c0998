package io.nokv.benchmark.scale;

import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.scale.ScaleCluster.Directory;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.Region;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Kills leaders with SIGKILL while one client per directory creates files, and records the slowest create of each. */
final class KillPauses {
    private static final double OBSERVE_SECONDS = 3;
    private static final long THINK_MILLIS = 5;

    /** The node to kill: the leader of a data region, or that of the root region. */
    enum Victim {
        DATA_LEADER, ROOT_LEADER
    }

    enum Clients {
        /** Each client uses gRPC and a node that is not killed. */
        OF_SURVIVORS,
        /** The clients are spread over all nodes, and fail over. Every second one uses JDBC. */
        OF_ALL_NODES
    }

    private final ScaleCluster cluster;
    private final List<Directory> directories;
    private final Clients clients;
    private final int[] files;
    /** The slowest create of each client in each round, in milliseconds, by the row of the report. */
    private final Map<String, List<Double>> pauses = new LinkedHashMap<>();

    KillPauses(ScaleCluster cluster, List<Directory> directories, Clients clients) {
        this.cluster = cluster;
        this.directories = directories;
        this.clients = clients;
        this.files = new int[directories.size()];
    }

    /** Kills each of {@code victims} in each round, and prints the pauses. Returns the number of acknowledged files that are missing. */
    long run(int rounds, double warmUpSeconds, List<Victim> victims) throws IOException {
        for (int round = 0; round < rounds; round++) {
            for (Victim victim : victims) {
                kill(victim == Victim.ROOT_LEADER, warmUpSeconds);
            }
        }
        System.out.printf(Locale.ROOT, "%-52s %8s %8s%n", "slowest create of a client, in ms", "median", "worst");
        pauses.forEach(KillPauses::print);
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
        List<FileCreator> creators = IntStream.range(0, files.length).mapToObj(client -> connect(client, killed))
                .toList();
        AtomicLongArray slowest = new AtomicLongArray(files.length);
        try (Load load = new Load(files.length, client -> create(creators.get(client), client, slowest))) {
            load.runFor(warmUpSeconds);
            IntStream.range(0, files.length).forEach(client -> slowest.set(client, 0));
            load.runFor(1);
            IntStream.range(0, files.length).forEach(client -> note("no kill", client, slowest.getAndSet(client, 0)));
            killed.kill();
            load.runFor(OBSERVE_SECONDS);
        } finally {
            creators.forEach(FileCreator::close);
        }
        for (int client = 0; client < files.length; client++) {
            boolean own = ScaleCluster.leader(regions, directories.get(client).region()) == victim;
            note(root
                    ? "root's leader killed: all clients"
                    : "data leader killed: clients of " + (own ? "its" : "other") + " regions", client,
                    slowest.get(client));
        }
        killed.restart();
    }

    private boolean usesJdbc(int client) {
        return clients == Clients.OF_ALL_NODES && client % 2 == 1;
    }

    private FileCreator connect(int client, StoreProcess killed) {
        List<StoreProcess> nodes = new ArrayList<>(cluster.stores());
        if (clients == Clients.OF_SURVIVORS) {
            nodes.remove(killed);
        }
        Collections.rotate(nodes, -client);
        return usesJdbc(client) ? new FileCreator.OverJdbc(nodes) : FileCreator.overGrpc(nodes);
    }

    private void note(String row, int client, long nanos) {
        pauses.computeIfAbsent(row + (usesJdbc(client) ? ", JDBC" : ""), _ -> new ArrayList<>())
                .add((double) nanos / 1e6);
    }

    private void create(FileCreator creator, int client, AtomicLongArray slowest) {
        long began = System.nanoTime();
        creator.create(directories.get(client).inode(), "f" + files[client]);
        slowest.accumulateAndGet(client, System.nanoTime() - began, Math::max);
        files[client]++;
        Pause.millis(THINK_MILLIS);
    }

    private long missing() {
        long missing = 0;
        try (NamespaceClient connection = ScaleCluster.connect(cluster.stores().getFirst())) {
            for (int client = 0; client < files.length; client++) {
                missing += ScaleCluster.missingFiles(connection, directories.get(client), files[client]);
            }
        }
        return missing;
    }

    private static void print(String what, List<Double> millis) {
        List<Double> sorted = millis.stream().sorted().toList();
        System.out.printf(Locale.ROOT, "%-52s %8.0f %8.0f%n", what, sorted.get(sorted.size() / 2), sorted.getLast());
    }
}
