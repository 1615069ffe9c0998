package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.cluster.RegionShuffler;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A fault-injection run on three real processes, or on more with {@code -Dnokv.chaos.nodes=5}. They are killed, stopped for longer than every lease and cut off from each other. Their clocks step,
 * their disks fill and are lost, and they leave and join the cluster. One mount is in at least 20 regions throughout, and regions split, merge and
 * change leaders during all other faults. Clients call by path and move the ancestors of their files. They find exactly what was acknowledged, watches miss no event, and full quotas are never exceeded.
 * Half an hour: {@code ./nokv test --all ClusterStormTest -Dnokv.chaos.seconds=1800}.
 *
 * <p>With {@code -Dnokv.chaos.before=TREE} the nodes run the release in that source tree for the first quarter, and are then upgraded together.
 * {@code git worktree add TREE COMMIT && TREE/nokv build} makes it. With {@code -Dnokv.chaos.rolling=true}, for the previous release, they
 * are upgraded one by one.
 */
@Tag(Tier.CLUSTER)
class ClusterStormTest {
    private static final int NODES = StormCluster.NODES;
    private static final int CLIENTS = Integer.getInteger("nokv.chaos.clients", Tier.size(6, 16));
    /** Of transactions over two mounts. */
    private static final int MOVERS = 2;
    /** The first is the spread mount, and has half of the clients. The others are cut less often. */
    private static final List<String> MOUNTS = List.of("default", "a", "b", "c");
    private static final Duration FSCK_DEADLINE = Duration.ofMinutes(10);
    private static final int MAX_SHUFFLE_PAUSE_MILLIS = 3_000;
    /** Without a fault clients are served again within this. */
    private static final long RECOVERY_SECONDS = 20 * RetryingClient.DEADLINE.toSeconds();
    /** Answers to request ids live for longer than two clocks are apart. */
    private static final int MOST_CLOCK_MILLIS = 300_000;

    /** Names of faults, divided by commas; empty for all. */
    private static final String ONLY = System.getProperty("nokv.chaos.faults", "");

    /** The source tree of the version before, which is built there; without it no node is upgraded. */
    private static final String BEFORE = System.getProperty("nokv.chaos.before", "");

    private enum Fault {
        KILL, KILL_ALL, STAND_STILL, CUT_OFF, CUT_ONE_WAY, CLOCK_STEP, DISK_FULL, DISK_LOST, DRAIN, REMOVE, SPLIT,
        MERGE, MOVE_LEADERS, EVACUATE, ROLLING_RESTART
    }

    /** Stays after a failure, with the logs of the nodes. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    /** Null while the nodes run the earlier release. */
    private RegionShuffler regions;

    @Test
    void whatWasAcknowledgedIsThereWhateverFails() throws Exception {
        long seconds = Long.getLong("nokv.chaos.seconds", Tier.size(10, 300));
        long seed = RunSeed.get();
        try (StormCluster cluster = new StormCluster(directory, OtherVersion.in(BEFORE))) {
            storm(cluster, seconds, seed);
        } catch (Throwable e) {
            throw new AssertionError("failed with seed " + seed + "; the logs are in " + directory, e);
        } finally {
            if (regions != null) {
                regions.close();
            }
        }
    }

    private void storm(StormCluster cluster, long seconds, long seed) throws Exception {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        AtomicLong acknowledged = new AtomicLong();
        List<ClusterClient> clients = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        try (RetryingClient client = new RetryingClient(cluster.grpcPorts(), random.nextLong())) {
            MOUNTS.stream().skip(1).forEach(mount -> client.call(namespace -> namespace.registerMount(mount)));
        }
        List<ReplayedTree> watched = MOUNTS.stream().map(mount -> new ReplayedTree(cluster.grpcPorts(), mount))
                .toList();
        if (cluster.isOld()) {
            cluster.split(MOUNTS.getLast());
        } else {
            spread(cluster, random);
        }
        // Release 0.2.0 has no changes by path.
        boolean byPath = !cluster.isOld();
        List<PressedQuota> quotas = Stream.of(PressedQuota.Limit.values())
                .map(limit -> new PressedQuota(cluster.grpcPorts(), MOUNTS.getFirst(), limit, byPath,
                        random.nextLong()))
                .toList();
        for (int i = 0; i < CLIENTS; i++) {
            ClusterClient client = new ClusterClient(cluster.grpcPorts(),
                    MOUNTS.get(i % 2 == 0 ? 0 : 1 + i / 2 % (MOUNTS.size() - 1)),
                    "client-" + i, acknowledged, byPath, random.nextLong());
            clients.add(client);
            threads.add(Thread.ofVirtual().start(client));
        }
        OrderedChanges ordered = new OrderedChanges(MOUNTS.subList(1, MOUNTS.size()), cluster.jdbcPorts(),
                new ClusterClient(cluster.grpcPorts(), MOUNTS.getFirst(), "ordered", acknowledged, random.nextLong()),
                random.nextLong());
        MovedFiles moved;
        try (ClusterClient files = new ClusterClient(cluster.grpcPorts(), MOUNTS.getFirst(), "moved", acknowledged,
                random.nextLong())) {
            moved = new MovedFiles(MOUNTS.subList(1, MOUNTS.size()), cluster.jdbcPorts(), files, MOVERS,
                    random.nextLong());
        }
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        List<Fault> allowed = Stream.of(Fault.values())
                .filter(fault -> ONLY.isEmpty() || List.of(ONLY.split(",")).contains(fault.name())).toList();
        // Every kind is drawn once before any is repeated.
        List<Fault> deck = new ArrayList<>();
        Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
        Map<Fault, Long> silences = new EnumMap<>(Fault.class);
        long upgradeAt = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds) / 4;
        while (System.nanoTime() < end || cluster.awaitsUpgrade()) {
            if (cluster.awaitsUpgrade() && System.nanoTime() > upgradeAt) {
                System.out.println(LocalTime.now() + " UPGRADE");
                if (cluster.isOld()) {
                    cluster.upgrade(random.nextBoolean());
                    spread(cluster, random);
                } else {
                    cluster.restartOneByOne();
                }
            }
            if (deck.isEmpty()) {
                deck.addAll(allowed);
                Collections.shuffle(deck, random);
            }
            Fault fault = deck.removeLast();
            if (isPossible(cluster, fault)) {
                System.out.println(LocalTime.now() + " " + fault);
                strike(cluster, fault, random);
                faults.merge(fault, 1, Integer::sum);
                silences.merge(fault, awaitService(clients, fault) / 1_000_000, Long::max);
                ordered.expectWell();
                moved.expectWell();
                watched.forEach(ReplayedTree::expectWell);
                quotas.forEach(PressedQuota::expectWell);
                if (regions != null) {
                    regions.expectWell();
                }
            }
        }
        System.out.println("regions: " + regions.end());
        quotas.forEach(quota -> System.out.println("full quota: " + quota.end()));
        clients.forEach(ClusterClient::stop);
        for (Thread thread : threads) {
            thread.join();
        }
        clients.forEach(ClusterStormTest::expectWell);
        ordered.end();
        moved.end();
        System.out.printf("watches replayed %d events%n", watched.stream().mapToLong(ReplayedTree::end).sum());
        System.out.printf(
                "seed %d: in %d s faults %s, %d changes acknowledged, %d reads of all mounts, %d transactions over two of them, longest wait of a client in ms %s%n",
                seed, seconds, faults, acknowledged.get(), ordered.reads() + moved.reads(), moved.commits(),
                silences);
        try (RetryingClient client = new RetryingClient(cluster.grpcPorts(), random.nextLong())) {
            for (String mount : MOUNTS) {
                List<ClusterClient> there = clients.stream().filter(each -> each.mount().equals(mount)).toList();
                Quota usage = client.call(namespace -> namespace.quota(mount, Namespace.ROOT_INODE));
                // The clients "ordered" and "moved" have a directory in the first mount; the former has a file in each other one.
                long[] more = mount.equals(MOUNTS.getFirst())
                        ? new long[]{1 + quotas.size() * PressedQuota.INODES, quotas.size() * PressedQuota.BYTES}
                        : moved.usage(mount);
                assertEquals(1 + more[0] + there.size() + there.stream().mapToLong(ClusterClient::fileCount).sum(),
                        usage.usedInodes());
                assertEquals(ordered.bytes(mount) + more[1] + there.stream().mapToLong(ClusterClient::byteCount).sum(),
                        usage.usedBytes());
            }
        }
        try (NamespaceClient client = NamespaceClient.connect(
                NamespaceClientOptions.of("127.0.0.1", cluster.grpcPorts().getFirst()).withDeadline(FSCK_DEADLINE))) {
            List<DatabaseCheck.Finding> findings = new ArrayList<>();
            client.checkDatabase(findings::add, _ -> {});
            assertEquals(List.of(), findings);
        }
        clients.forEach(ClusterClient::close);
        cluster.end();
        // With more nodes, none has every region.
        for (int node = 0; NODES == StormCluster.FOUNDERS && node < NODES; node++) {
            CapturedRun.of("fsck", "--data", cluster.data(node).toString()).expect(ExitCode.OK);
        }
    }

    private void spread(StormCluster cluster, RandomGenerator random) {
        regions = new RegionShuffler(cluster.nodeAddresses(),
                cluster.grpcPorts().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")),
                MOUNTS.subList(1, MOUNTS.size()), MAX_SHUFFLE_PAUSE_MILLIS, random.nextLong());
        regions.spread(MOUNTS.getFirst());
        System.out.println(LocalTime.now() + " the mount is spread");
    }

    private static boolean isPossible(StormCluster cluster, Fault fault) {
        return switch (fault) {
            case DISK_FULL -> cluster.disksFill();
            case SPLIT, MERGE, MOVE_LEADERS -> !cluster.isOld();
            case EVACUATE -> NODES > StormCluster.FOUNDERS && !cluster.isOld();
            case ROLLING_RESTART -> !cluster.awaitsUpgrade();
            default -> true;
        };
    }

    private static void expectWell(ClusterClient client) {
        if (client.failure() != null) {
            throw new AssertionError("a client found what must not be", client.failure());
        }
    }

    /** One fault, after which every node runs again, links are whole and disks have space. Clocks stay wrong. */
    private void strike(StormCluster cluster, Fault fault, RandomGenerator random) throws Exception {
        int node = random.nextInt(NODES);
        switch (fault) {
            case KILL -> {
                cluster.kill(node);
                pause(random, 3_000);
                cluster.start(node);
            }
            case KILL_ALL -> {
                for (int each = 0; each < NODES; each++) {
                    cluster.kill(each);
                }
                cluster.startAll();
            }
            case STAND_STILL -> {
                cluster.stand(node, true);
                pause(random, 6_000);
                cluster.stand(node, false);
            }
            case CUT_OFF -> {
                cut(cluster, node, true, true, true);
                pause(random, 6_000);
                cut(cluster, node, true, true, false);
            }
            case CUT_ONE_WAY -> {
                boolean out = random.nextBoolean();
                cut(cluster, node, out, !out, true);
                pause(random, 6_000);
                cut(cluster, node, out, !out, false);
            }
            case CLOCK_STEP -> {
                cluster.setClock(node, random.nextInt(-MOST_CLOCK_MILLIS, MOST_CLOCK_MILLIS));
                pause(random, 1_000);
            }
            case DISK_FULL -> {
                cluster.fill(node);
                pause(random, 6_000);
                cluster.free(node);
            }
            case DISK_LOST -> cluster.loseDisk(node);
            case DRAIN -> {
                cluster.drain(node, true);
                pause(random, 3_000);
                cluster.drain(node, false);
            }
            case EVACUATE -> {
                cluster.evacuate(node);
                cluster.drain(node, false);
            }
            case ROLLING_RESTART -> cluster.restartOneByOne();
            case REMOVE -> cluster.remove(node);
            case SPLIT -> regions.take(RegionShuffler.Step.SPLIT);
            case MERGE -> regions.take(RegionShuffler.Step.MERGE);
            case MOVE_LEADERS -> {
                regions.take(RegionShuffler.Step.MOVE_ROOT_LEADER);
                for (int left = random.nextInt(8); left > 0; left--) {
                    regions.take(RegionShuffler.Step.MOVE_LEADER);
                }
            }
        }
    }

    private static void cut(StormCluster cluster, int node, boolean out, boolean in, boolean now) {
        for (int other = 0; other < NODES; other++) {
            if (out) {
                cluster.cut(node, other, now);
            }
            if (in) {
                cluster.cut(other, node, now);
            }
        }
    }

    private static void pause(RandomGenerator random, int mostMillis) throws InterruptedException {
        Delays.hold(Duration.ofMillis(random.nextInt(mostMillis)));
    }

    /** Until every client was answered; returns how long the one that waited longest did, the fault included. */
    private static long awaitService(List<ClusterClient> clients, Fault after) throws InterruptedException {
        long from = System.nanoTime();
        long longest = 0;
        for (ClusterClient client : clients) {
            Await.value("service after the end of " + after,
                    Duration.ofSeconds(RECOVERY_SECONDS).minusNanos(System.nanoTime() - from),
                    () -> client.wasAnsweredAfter(from) || client.failure() != null ? "" : client.lastError(),
                    String::isEmpty);
            expectWell(client);
            longest = Math.max(longest, client.takeLongestSilenceNanos());
        }
        return longest;
    }
}
