package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.cluster.SpreadMount.newFile;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.sim.cluster.SimCalls.Message;
import io.nokv.sim.namespace.NamespaceStory;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Forces the races between a mount's settings and its regions. Directories {@code a} and {@code b} and the root have three different leaders. */
@Tag(Tier.INTEGRATION)
class NamespaceRacesTest {
    private final World world = new World(1, Knobs.calm(), "run the test again", null);
    private final SimulatedCluster cluster = new SimulatedCluster(world,
            SimulatedCluster.Settings.production(3).withNamespace(), PlantedBug.NONE);
    private long root;
    private long a;
    private long b;
    private long aLeader;
    private long bLeader;

    private void run(Runnable script) {
        world.run(() -> {
            SpreadMount mount = new SpreadMount(cluster, 4);
            root = mount.rootLeader();
            a = mount.directoryApartFrom(root);
            aLeader = mount.leaderOf(a);
            b = mount.directoryApartFrom(root, aLeader);
            bLeader = mount.leaderOf(b);
            script.run();
            cluster.insist("the mount is checked",
                    process -> NamespaceStory.audit(process.namespace(), process.runner()));
        });
    }

    private MutationResult apply(long node, Mutation mutation) {
        return cluster.on(node, process -> process.namespace().apply(mutation, null));
    }

    private void assertOverQuota(long node, Mutation mutation) {
        assertEquals(Reason.QUOTA_EXCEEDED,
                assertThrows(NamespaceException.class, () -> apply(node, mutation)).reason());
    }

    private long usedInodes() {
        return cluster.on(root, process -> process.namespace().quota(MOUNT, Namespace.ROOT_INODE).usedInodes());
    }

    private void limitInodes(long limit) {
        cluster.on(root, process -> process.namespace().setQuota(MOUNT, Namespace.ROOT_INODE, 0, limit));
    }

    @Test
    void manyFirstCreatesInNewRegionsShareAFewRefills() {
        world.run(() -> {
            SpreadMount mount = new SpreadMount(cluster, 12);
            List<Promise<MutationResult>> creates = new ArrayList<>();
            for (long directory : mount.directories()) {
                ClusterProcess leader = cluster.process(mount.leaderOf(directory));
                for (int i = 0; i < 20; i++) {
                    Mutation create = newFile(directory, "f" + i);
                    creates.add(cluster.start(leader, process -> process.namespace().apply(create, null)));
                }
            }
            creates.forEach(Promise::await);
            long refills = cluster.running().stream()
                    .mapToLong(process -> process.namespace().stats().quota().allowanceRefillsTotal()).sum();
            assertTrue(refills < 12, refills + " refills");
            cluster.insist("the mount is checked",
                    process -> NamespaceStory.audit(process.namespace(), process.runner()));
        });
    }

    @Test
    void loweringALimitVoidsTheAllowancesOfAllRegions() {
        run(() -> {
            limitInodes(100_000);
            for (int i = 0; i < 3; i++) {
                apply(aLeader, newFile(a, "f" + i));
                apply(bLeader, newFile(b, "f" + i));
            }
            limitInodes(usedInodes() - 2);
            assertOverQuota(aLeader, newFile(a, "x"));
            assertOverQuota(bLeader, newFile(b, "x"));

            // Space that is freed while the usage is above the limit creates no allowance.
            for (int i = 0; i < 2; i++) {
                apply(aLeader, new Mutation.Unlink(MOUNT, a, FileName.of("f" + i)));
                assertOverQuota(aLeader, newFile(a, "x"));
            }
            apply(aLeader, new Mutation.Unlink(MOUNT, a, FileName.of("f2")));
            apply(bLeader, newFile(b, "x"));
            assertOverQuota(aLeader, newFile(a, "x"));
        });
    }

    @Test
    void aChangeThatWasEvaluatedBeforeALimitWasLoweredRunsAgain() {
        run(() -> {
            limitInodes(100_000);
            apply(bLeader, newFile(a, "first"));
            Promise<Message> sent = cluster.calls()
                    .holdNext(message -> message.isRequest(NodeCall.COMMIT) && message.caller() == bLeader);
            Promise<MutationResult> late = cluster.start(cluster.process(bLeader),
                    process -> process.namespace().apply(newFile(a, "late"), null));
            assertTrue(cluster.settles(sent, SECOND));
            limitInodes(usedInodes());
            assertFalse(late.isDone());

            sent.await().release();
            assertTrue(cluster.settles(late, 500 * MILLI));
            assertEquals(Reason.QUOTA_EXCEEDED, assertThrows(NamespaceException.class, late::await).reason());
        });
    }

    @Test
    void aRejectionDoesNotRestOnALimitThatHasBeenRaised() {
        run(() -> {
            limitInodes(usedInodes());
            assertOverQuota(aLeader, newFile(a, "x"));
            limitInodes(usedInodes() + 1);
            apply(aLeader, newFile(a, "x"));
            assertOverQuota(bLeader, newFile(b, "x"));
        });
    }

    @Test
    void theVersionOfAListingOfAnIdleRegionHasTheFilesOfOtherRegions() {
        run(() -> {
            cluster.pause(3 * SECOND);
            long file = apply(bLeader, newFile(b, "x")).entry().inode();
            long found = cluster.on(aLeader, process -> {
                long version = process.namespace().readDirPlus(MOUNT, a, null, 10, 0).version();
                return process.namespace().lookup(MOUNT, b, FileName.of("x"), version).inode();
            });
            assertEquals(file, found);
        });
    }

    @Test
    void aFixedSnapshotSharesItsLabelWithNoSnapshotThatAnotherNodeCreatesMeanwhile() {
        run(() -> {
            for (int round = 0; round < 12; round++) {
                String label = "v" + round;
                boolean bothAreFixed = round % 3 == 0;
                List<Supplier<Promise<SnapshotInfo>>> starts = List.of(
                        () -> cluster.start(cluster.process(aLeader),
                                process -> process.namespace().createFixedSnapshot(MOUNT, a, label, "", "", false)),
                        () -> cluster.start(cluster.process(bLeader), process -> bothAreFixed
                                ? process.namespace().createFixedSnapshot(MOUNT, Namespace.ROOT_INODE, label, "", "",
                                        false)
                                : process.namespace().snapshotSubtree(MOUNT, Namespace.ROOT_INODE, label)));
                List<Promise<SnapshotInfo>> calls = (round % 2 == 0 ? starts : starts.reversed()).stream()
                        .map(Supplier::get).toList();
                List<SnapshotInfo> created = new ArrayList<>();
                for (Promise<SnapshotInfo> call : calls) {
                    try {
                        created.add(call.await());
                    } catch (NamespaceException e) {
                        assertEquals(Reason.ALREADY_EXISTS, e.reason());
                    }
                }
                assertEquals(1, created.size(), label);
                assertEquals(created.getFirst().readVersion(), (long) cluster.on(root,
                        process -> process.namespace().resolveVersion(MOUNT, label, EntryPath.ofInode(a)).version()));
            }
        });
    }
}
