package io.nokv.control.schedule;

import static io.nokv.control.schedule.ModelCluster.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.control.members.Member.State;
import io.nokv.control.regions.Replicas;
import io.nokv.control.schedule.StoreView.Liveness;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RegionSchedulerTest {
    private final Random random = new Random(1);

    private ModelCluster spread(int stores, int regions) {
        ModelCluster cluster = new ModelCluster(stores, regions);
        cluster.set(settings -> settings.replicas = 3);
        cluster.converge(random);
        return cluster;
    }

    private static List<Long> leaders(ModelCluster cluster) {
        return cluster.stores.keySet().stream().map(cluster::leadersOn).toList();
    }

    @Test
    void theLeaderOfTheRootIsTheLastToLeadData() {
        ModelCluster three = new ModelCluster(3, 4);
        three.converge(random);
        assertEquals(1, three.leadersOn(1));
        ModelCluster many = new ModelCluster(3, 31);
        many.converge(random);
        assertEquals(List.of(10L, 10L, 11L), leaders(many).stream().sorted().toList());
        ModelCluster nine = spread(9, 81);
        assertEquals(1, nine.leadersOn(nine.region(1).leader));
    }

    @Test
    void hotRegionsGetDifferentLeaders() {
        ModelCluster cluster = new ModelCluster(3, 10);
        LongStream.of(2, 3, 4).forEach(id -> cluster.region(id).rate = 3_000);
        cluster.converge(random);
        assertEquals(3, LongStream.of(2, 3, 4).map(id -> cluster.region(id).leader).distinct().count());
    }

    @Test
    void aNewStoreGetsHotRegionsAmongManyIdleOnes() {
        ModelCluster cluster = spread(3, 200);
        List<ModelCluster.Region> hot = LongStream.rangeClosed(189, 200).mapToObj(cluster::region).toList();
        hot.forEach(region -> region.rate = 500);
        LongStream.rangeClosed(4, 9).forEach(id -> cluster.store(id, State.ACTIVE, Liveness.UP));
        cluster.converge(random);
        for (long store : cluster.stores.keySet()) {
            long replicas = hot.stream().filter(region -> region.descriptor.peerOn(store) != null).count();
            assertTrue(replicas >= 3 && replicas <= 5, () -> "store " + store + " has " + replicas + " hot regions");
            assertTrue(hot.stream().filter(region -> region.leader == store).count() <= 3);
            assertEquals(200.0 * 3 / 9, (double) cluster.replicasOn(store), 4);
        }
    }

    @Test
    void aRegionIsSplitByLoadOnlyIfItHasALargePartOfIt() {
        ModelCluster cluster = new ModelCluster(3, 10);
        cluster.regions.stream().skip(1).forEach(region -> {
            region.rate = 1_000;
            region.loadSplit = key((double) region.descriptor.id() + 0.5);
        });
        cluster.region(4).rate = 2_000;
        assertEquals(List.of("split-hot-region:4"),
                cluster.operators().stream().map(Operator::id).filter(id -> id.startsWith("split")).toList());
    }

    @Test
    void aRegionOnEveryStoreIsSplitByLoadOnlyIfAnotherStoreHasIdleCpu() {
        ModelCluster cluster = new ModelCluster(3, 2);
        cluster.set(settings -> settings.replicas = 3);
        cluster.region(2).rate = 2_000;
        cluster.region(2).loadSplit = key(2.5);
        LongStream.rangeClosed(1, 3).forEach(id -> cluster.cpu(id, new IdleCpu(2_000, 100, 900)));
        assertFalse(splitsByLoad(cluster));
        cluster.cpu(3, new IdleCpu(2_000, 1_400, 1_500));
        assertTrue(splitsByLoad(cluster));
        cluster.cpu(3, new IdleCpu(2_000, 1_399, 2_000));
        assertFalse(splitsByLoad(cluster));

        cluster.set(settings -> settings.splitAbove = Scheduling.DEFAULT.splitAbove() + 1);
        assertFalse(splitsByLoad(cluster));
        cluster.set(settings -> settings.splitNeedsIdleCpu = false);
        assertTrue(splitsByLoad(cluster));
        cluster.set(settings -> settings.splitNeedsIdleCpu = true);
        cluster.store(4, State.ACTIVE, Liveness.UP);
        cluster.cpu(4, new IdleCpu(2_000, 0, 0));
        assertTrue(splitsByLoad(cluster));
    }

    @Test
    void settingsOfRelease030KeepTheirRuleForIdleCpu() {
        for (int threshold : List.of(500, 501)) {
            Scheduling stored = Scheduling.DEFAULT.with(settings -> settings.splitAbove = threshold);
            byte[] row = stored.encode();
            assertEquals(stored, Scheduling.decode(row));
            assertEquals(threshold == 500, Scheduling.decode(Arrays.copyOf(row, row.length - 1)).splitNeedsIdleCpu());
        }
    }

    private static boolean splitsByLoad(ModelCluster cluster) {
        return cluster.operators().stream().anyMatch(operator -> operator.kind() == Operator.Kind.SPLIT_HOT_REGION);
    }

    @Test
    void regionsShrinkToFitSmallDisks() {
        assertEquals(List.of(256L << 20, 256L << 20, 32L << 20, 16L << 20),
                LongStream.of(0, 1L << 40, 1L << 30, 1 << 20)
                        .mapToObj(disk -> Scheduling.DEFAULT.fittedTo(disk).splitBytes()).toList());
    }

    @Test
    void aStoreThatWasSilentGetsNoLeadershipForBalanceAndADrainedOneKeepsNone() {
        ModelCluster cluster = new ModelCluster(3, 2);
        cluster.store(2, State.ACTIVE, Liveness.RECOVERING);
        assertEquals(List.of("balance-leader:2 node 3 becomes the leader"), cluster.described());
        cluster.store(1, State.DRAINED, Liveness.UP);
        cluster.set(settings -> settings.paused = true);
        cluster.converge(random);
        assertEquals(List.of(0L, 1L, 1L), leaders(cluster));
    }

    @Test
    void aCancelledOperatorLeavesItsTurnToAnotherRegion() {
        ModelCluster cluster = new ModelCluster(3, 3);
        cluster.set(settings -> settings.cancelled.add("balance-leader:2"));
        cluster.converge(random);
        assertEquals(1, cluster.region(2).leader);
        assertEquals(2, cluster.leadersOn(1));
    }

    @Test
    void withoutAFactorEveryMemberHoldsEveryRegion() {
        ModelCluster cluster = new ModelCluster(9, 12);
        cluster.store(8, State.SPARE, Liveness.UP);
        cluster.store(9, State.GATEWAY, Liveness.UP);
        cluster.converge(random);
        cluster.store(1, State.LEAVING, Liveness.UP);
        cluster.store(2, State.LOST, Liveness.DOWN);
        cluster.converge(random);
        assertEquals(12, cluster.replicasOn(2), "a lost voter stays until another takes its place");
        cluster.store(8, State.ACTIVE, Liveness.UP);
        cluster.converge(random);
        for (ModelCluster.Region region : cluster.regions) {
            assertEquals(List.of(3L, 4L, 5L, 6L, 7L, 8L), Replicas.voters(region.descriptor));
            assertEquals(List.of(9L), Replicas.learners(region.descriptor));
        }
    }

    @Test
    void newStoresGetTheirShareWithFewCopies() {
        ModelCluster cluster = spread(9, 90);
        for (long store = 1; store <= 9; store++) {
            assertEquals(30.0, (double) cluster.replicasOn(store), 2);
        }
        assertTrue(cluster.copies <= 1.1 * 6 * 30, () -> cluster.copies + " copies");
    }

    /** Regions have between half and all of the split size, as after a load. */
    @Test
    void joiningStoresCauseAboutOneMoveForEachReplicaAndLeadershipThatTheyGet() {
        TestSeed.check(RegionSchedulerTest.class, seeded -> {
            for (int run = Tier.size(2, 100); run > 0; run--) {
                assertFewMoves(seeded, 34, 4);
                assertFewMoves(seeded, 15, 5);
                assertFewMoves(seeded, 120, 5);
            }
        });
    }

    private static void assertFewMoves(Random seeded, int regions, int stores) {
        ModelCluster cluster = new ModelCluster(3, regions);
        cluster.set(settings -> settings.replicas = 3);
        cluster.regions.stream().skip(1).forEach(region -> region.bytes = (128L + seeded.nextInt(128)) << 20);
        cluster.converge(seeded);
        cluster.transfers = 0;
        LongStream.rangeClosed(4, stores).forEach(id -> cluster.store(id, State.ACTIVE, Liveness.UP));
        cluster.converge(seeded);

        long replicas = LongStream.rangeClosed(4, stores).map(cluster::replicasOn).sum();
        long leaders = LongStream.rangeClosed(4, stores).map(cluster::leadersOn).sum();
        String counts = cluster.copies + " copies for " + replicas + " replicas, and " + cluster.transfers
                + " transfers for " + leaders + " leaderships";
        assertTrue(replicas >= 0.8 * 3 * regions * (stores - 3) / stores && leaders >= regions / stores, counts);
        assertTrue(cluster.copies <= 1.1 * replicas + 2 && cluster.transfers <= 1.1 * leaders + 3, counts);
    }

    /** The store would otherwise keep the replicas that it leads, which are more than its disk's share. */
    @Test
    void aSmallDiskAlsoGivesUpReplicasThatItLeads() {
        ModelCluster cluster = spread(4, 60);
        cluster.stores.put(4L,
                new StoreView(4, State.ACTIVE, "", Liveness.UP, true, 1L << 37, 1L << 36, Set.of(), IdleCpu.UNKNOWN));
        cluster.converge(random);
        assertEquals(3 * 60 / 25.0, (double) cluster.replicasOn(4), 1.5);
    }

    @Test
    void aFactorTakesReplicasOffAClusterThatHadThemEverywhere() {
        ModelCluster cluster = new ModelCluster(7, 28);
        cluster.store(7, State.GATEWAY, Liveness.UP);
        cluster.converge(random);
        cluster.set(settings -> settings.replicas = 3);
        cluster.converge(random);
        assertEquals(0, cluster.replicasOn(7));
        LongStream.rangeClosed(1, 6).forEach(store -> assertEquals(14.0, (double) cluster.replicasOn(store), 2));
    }

    @Test
    void replicasAreRestoredOnlyAfterTheDelayAndNotForADrainedStore() {
        ModelCluster cluster = spread(5, 20);
        cluster.set(settings -> settings.paused = true);
        long before = cluster.replicasOn(2);
        cluster.store(2, State.ACTIVE, Liveness.OUT);
        cluster.converge(random);
        cluster.store(2, State.DRAINED, Liveness.DOWN);
        cluster.converge(random);
        assertEquals(before, cluster.replicasOn(2));
        cluster.store(2, State.ACTIVE, Liveness.DOWN);
        cluster.converge(random);
        assertEquals(0, cluster.replicasOn(2));
    }

    @Test
    void aDamagedReplicaIsReplaced() {
        ModelCluster cluster = new ModelCluster(4, 2);
        cluster.set(settings -> {
            settings.replicas = 3;
            settings.paused = true;
        });
        cluster.stores.put(2L,
                new StoreView(2, State.ACTIVE, "", Liveness.UP, true, 0, 0, Set.of(2L), IdleCpu.UNKNOWN));
        cluster.converge(random);
        assertEquals(List.of(1L, 3L, 4L), Replicas.voters(cluster.region(2).descriptor));
    }

    @Test
    void aStoreWithoutRoomGetsNoReplica() {
        ModelCluster cluster = new ModelCluster(5, 10);
        cluster.set(settings -> settings.replicas = 3);
        cluster.stores.put(4L,
                new StoreView(4, State.ACTIVE, "", Liveness.UP, true, 1L << 40, 1 << 20, Set.of(), IdleCpu.UNKNOWN));
        cluster.converge(random);
        assertEquals(0, cluster.replicasOn(4));
        assertTrue(cluster.replicasOn(5) > 0);
    }

    @Test
    void aClusterShrinksBelowItsFactorOnlyByRemoval() {
        ModelCluster cluster = spread(3, 4);
        cluster.store(3, State.EVACUATED, Liveness.UP);
        cluster.converge(random);
        assertEquals(4, cluster.replicasOn(3));
        cluster.mayShrink = true;
        cluster.store(3, State.LEAVING, Liveness.UP);
        cluster.store(2, State.ACTIVE, Liveness.SILENT);
        cluster.converge(random);
        assertEquals(4, cluster.replicasOn(3), "the regions would have no majority");
        cluster.store(2, State.ACTIVE, Liveness.UP);
        cluster.converge(random);
        assertEquals(0, cluster.replicasOn(3));
    }

    @Test
    void theFirstAutomaticSplitAlsoSeparatesTheRoot() {
        ModelCluster cluster = new ModelCluster(3, 1);
        cluster.region(1).sizeSplit = key(1.5);
        assertEquals(new Operator.Split(List.of(key(1.1), key(1.5))), cluster.operators().getFirst().step());
        cluster.region(1).sizeSplit = key(1.0);
        assertEquals(List.of(), cluster.operators());
    }

    @Test
    void smallNeighboursAreMovedTogetherAndMergedExceptAtFixedBoundaries() {
        ModelCluster cluster = spread(6, 12);
        cluster.regions.forEach(region -> {
            region.bytes = 1 << 20;
            region.quiet = true;
        });
        cluster.fixed.add(key(7));
        cluster.converge(random);
        assertEquals(List.of(1L, 2L, 7L), cluster.regions.stream().map(region -> region.descriptor.id()).toList());
        cluster.merges.addAll(List.of(2L, 7L));
        cluster.converge(random);
        assertNull(cluster.region(1).descriptor.range().to());
    }

    @Test
    void randomChangesEndWithThreeVotersInThreeZones() {
        TestSeed.check(RegionSchedulerTest.class, RegionSchedulerTest::changeAtRandom);
    }

    private static void changeAtRandom(Random seeded) {
        for (int run = Tier.size(2, 300); run > 0; run--) {
            ModelCluster cluster = new ModelCluster(6 + seeded.nextInt(10), 5 + seeded.nextInt(50));
            List.copyOf(cluster.stores.keySet())
                    .forEach(id -> cluster.store(id, State.ACTIVE, Liveness.UP, "zone" + (id + 1) / 2 % 3));
            cluster.regions.forEach(region -> {
                region.bytes = seeded.nextInt(256 << 20);
                region.rate = seeded.nextInt(10) == 0 ? seeded.nextInt(5_000) : 0;
            });
            cluster.set(settings -> {
                settings.replicas = 3;
                settings.maxMoves = 1 + seeded.nextInt(4);
            });
            cluster.converge(seeded);
            for (int step = 0; step < 4; step++) {
                long store = 1L + seeded.nextInt(cluster.stores.size());
                State state = List.of(State.ACTIVE, State.LEAVING, State.EVACUATED).get(seeded.nextInt(3));
                cluster.store(store, state, state == State.ACTIVE ? Liveness.DOWN : Liveness.UP);
                cluster.converge(seeded);
                assertEquals(0, cluster.replicasOn(store));
                for (ModelCluster.Region region : cluster.regions) {
                    assertEquals(List.of("zone0", "zone1", "zone2"), Replicas.stores(region.descriptor).stream()
                            .map(id -> cluster.stores.get(id).zone()).sorted().toList());
                }
                cluster.store(store, State.ACTIVE, Liveness.UP);
                cluster.converge(seeded);
            }
        }
    }
}
