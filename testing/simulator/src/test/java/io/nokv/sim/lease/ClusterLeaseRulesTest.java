package io.nokv.sim.lease;

import static io.nokv.fsmeta.api.Namespace.ROOT_INODE;
import static io.nokv.sim.cluster.NamespaceCluster.ROOT_REGION;
import static io.nokv.sim.cluster.NamespaceCluster.STORES;
import static io.nokv.sim.lease.LeaseBackend.MILLI;
import static io.nokv.sim.lease.LeaseBackend.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of directory leases on five stores, one at a time, in virtual time. The root and two directories are in three regions. */
@Tag(Tier.INTEGRATION)
class ClusterLeaseRulesTest {
    private static final long TERM = DirectoryLease.TERM_MILLIS * MILLI;
    /** A few round trips. */
    private static final long PROMPT = 100 * MILLI;
    private static final FileName NAME = FileName.of("name");

    private final World world = new World(1, Knobs.calm(), "none", null);
    private final LeaseCluster cluster = new LeaseCluster(world, 1 << 20, false, LeaseStory.Fault.NONE);
    private long first;
    private long second;
    private int names;

    private void run(Runnable story) {
        world.run(() -> {
            cluster.start();
            cluster.nodes.pauseScheduling();
            cluster.administer(executor -> {
                executor.registerMount(MOUNT);
                first = mkdir(executor, ROOT_INODE);
                second = mkdir(executor, ROOT_INODE);
                executor.users().create("admin", null, true);
                executor.users().create("member", null, false);
                executor.users().grant("member", MOUNT, first, Privilege.WRITE);
            });
            cluster.nodes.await("the splits", () -> cluster.nodes.trySplit(first) && cluster.nodes.trySplit(second));
            pause(2 * TERM);
            story.run();
        });
    }

    private Mutation.Create fileIn(long parent) {
        return new Mutation.Create(MOUNT, parent, FileName.of("f" + names++), NewInode.file(0644));
    }

    private long mkdir(Namespace namespace, long parent) {
        return namespace
                .apply(new Mutation.Create(MOUNT, parent, FileName.of("d" + names++), NewInode.directory(0755)), null)
                .entry().inode();
    }

    /** Returns a mount that has leased some directories through the last node, which has no replicas. */
    private LeaseClient leasing(String user, long... directories) {
        SimNode node = world.boot("mount", null);
        LeaseClient mount = new LeaseClient(world, node, user, cluster,
                cluster.connect(node, user, () -> cluster.port(STORES)), new Observations(cluster), 1 << 20);
        for (long directory : directories) {
            assertNotNull(mount.leases.list(directory, null, 1));
        }
        return mount;
    }

    /** Returns the virtual time that work on a node takes. */
    private long delayOf(long node, Consumer<NamespaceExecutor> work) {
        long start = world.nowNanos();
        cluster.administer(node, work);
        return world.nowNanos() - start;
    }

    private long delayOfCreate(long directory) {
        return delayOf(4, executor -> executor.apply(fileIn(directory), null));
    }

    private void pause(long nanos) {
        world.driver().scheduler().pause(nanos);
    }

    private static void assertPrompt(long delay) {
        assertTrue(delay < PROMPT, delay + " ns");
    }

    private static void assertWaitsForTheLease(long delay) {
        assertTrue(delay > TERM / 2 && delay <= TERM + PROMPT, delay + " ns");
    }

    private boolean hasFlag() {
        return cluster.nodes.on(4, node -> node.runner().latest().get(Keys.leaseFlag()) != null);
    }

    @Test
    void aSecondListingNeedsNoRequestEvenAfterTheRegionsHaveChanged() {
        run(() -> {
            LeaseClient mount = leasing("admin", ROOT_INODE, first, second);
            int requests = cluster.leaseRequests;
            cluster.nodes.transfer(first);
            cluster.nodes.await("a merge", () -> cluster.nodes.tryMerge(second));
            cluster.nodes.await("a split", () -> cluster.nodes.trySplit(second));
            assertEquals(2, mount.leases.list(ROOT_INODE, null, 5).items().size());
            assertNull(mount.leases.lookup(first, NAME, false).entry());
            assertNull(mount.leases.lookup(second, NAME, false).entry());
            assertEquals(requests, cluster.leaseRequests);

            mount.node.kill();
            assertWaitsForTheLease(delayOfCreate(second));
        });
    }

    @Test
    void aChangeAtAnyNodeWaitsForADeadMountAndRecallsALiveOne() {
        run(() -> LongStream.rangeClosed(1, STORES).forEach(node -> {
            LeaseClient dead = leasing("admin", first);
            dead.node.kill();
            assertPrompt(delayOf(node, executor -> executor.apply(fileIn(second), null)));
            assertWaitsForTheLease(delayOf(node, executor -> executor.apply(fileIn(first), null)));
            pause(TERM + PROMPT);

            LeaseClient live = leasing("admin", first);
            assertPrompt(delayOf(node, executor -> executor.apply(fileIn(first), null)));
            assertNull(live.leases.list(first, null, 1));
            live.leases.close();
            pause(TERM + PROMPT);
        }));
    }

    @Test
    void aSpeculativeChangeWaitsForADeadMount() {
        run(() -> {
            if (cluster.nodes.leaderOf(first) == cluster.nodes.leaderOf(ROOT_REGION)) {
                cluster.nodes.transfer(first);
            }
            long leader = cluster.nodes.leaderOf(first);
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            leasing("admin", second);
            for (int i = 0; i < 4; i++) {
                cluster.administer(leader, executor -> executor.apply(fileIn(first), null));
                pause(TERM + PROMPT);
            }
            // A change speculates if its node has a recent version, and then requests only its commit timestamp.
            cluster.administer(leader, executor -> executor.readVersion());
            assertEquals(List.of("TIMESTAMPS"), cluster.nodes
                    .callsDuring(() -> cluster.administer(leader, executor -> executor.apply(fileIn(first), null))));

            pause(TERM + PROMPT);
            leasing("admin", first).node.kill();
            cluster.administer(leader, executor -> executor.readVersion());
            assertWaitsForTheLease(delayOf(leader, executor -> executor.apply(fileIn(first), null)));
        });
    }

    @Test
    void aRenameAcrossRegionsWaitsForTheLeaseOfEitherDirectory() {
        run(() -> {
            cluster.administer(
                    executor -> executor.apply(new Mutation.Create(MOUNT, first, NAME, NewInode.file(0644)), null));
            for (long[] move : new long[][]{{first, second}, {second, first}}) {
                leasing("admin", first).node.kill();
                assertWaitsForTheLease(delayOf(4, executor -> executor.apply(
                        new Mutation.Rename(MOUNT, move[0], NAME, MOUNT, move[1], NAME, Mutation.RenameMode.REPLACE),
                        null)));
                pause(TERM + PROMPT);
            }
        });
    }

    @Test
    void aLargeTransactionThatBeganBeforeTheFirstLeaseWaits() {
        run(() -> {
            NamespaceTxn large = cluster.nodes.on(4, node -> {
                NamespaceTxn txn = node.namespace().begin();
                txn.apply(fileIn(first));
                for (int i = 0; i < LeaseBackend.BUFFERED_WRITES; i++) {
                    txn.apply(fileIn(second));
                }
                return txn;
            });
            leasing("admin", first).node.kill();
            assertWaitsForTheLease(delayOf(4, _ -> large.commit()));
            cluster.administer(executor -> assertEquals(LeaseBackend.BUFFERED_WRITES,
                    executor.readDir(MOUNT, second, null, 1_000, 0).items().size()));
        });
    }

    @Test
    void aNewLeaderOfTheRootWaitsForOneTermOnlyWhileLeasesAreInUse() {
        run(() -> {
            cluster.nodes.transfer(ROOT_REGION);
            assertPrompt(delayOfCreate(first));

            leasing("admin", first).node.kill();
            assertTrue(hasFlag());
            cluster.nodes.transfer(ROOT_REGION);
            assertWaitsForTheLease(delayOfCreate(second));

            // The term counts from the election, and not from the first commit.
            cluster.nodes.transfer(ROOT_REGION);
            pause(TERM + PROMPT);
            assertPrompt(delayOfCreate(second));
            assertEquals(List.of(), cluster.nodes.on(1, node -> Fsck.findings(node.runner().latest(), 5)));

            pause(11 * TERM);
            assertPrompt(delayOfCreate(second));
            pause(PROMPT);
            assertFalse(hasFlag());
            cluster.nodes.transfer(ROOT_REGION);
            assertPrompt(delayOfCreate(second));

            pause(TERM + PROMPT);
            leasing("admin", first).node.kill();
            assertWaitsForTheLease(delayOfCreate(first));
        });
    }

    @Test
    void aReplacedLeaderExtendsNoHolder() {
        run(() -> {
            long leader = cluster.nodes.leaderOf(ROOT_REGION);
            Namespace atLeader = cluster.connect(world.driver(), "admin", () -> cluster.port(leader));
            long holder = atLeader.renewDirectoryLeases(MOUNT, renewal(0, 0)).holder();
            Promise<DirectoryLease.Status> poll = world.driver().scheduler().promise();
            world.driver().scheduler().execute("poll",
                    () -> poll.complete(atLeader.renewDirectoryLeases(MOUNT, renewal(holder, 900))));
            pause(PROMPT);
            assertFalse(poll.isDone());
            cluster.nodes.transfer(ROOT_REGION);
            assertEquals(DirectoryLease.Status.ENDED, poll.await());
        });
    }

    private static DirectoryLease.Renewal renewal(long holder, int waitMillis) {
        return new DirectoryLease.Renewal(holder, DirectoryLease.Action.EXTEND, List.of(), waitMillis);
    }

    @Test
    void aChangeOfRightsAtAnotherNodeEndsTheLeases() {
        run(() -> {
            long deep = cluster.nodes.on(4,
                    node -> mkdir(node.namespace(), mkdir(node.namespace(), mkdir(node.namespace(), first))));
            LeaseClient mount = leasing("member", deep, first);
            assertPrompt(delayOf(4, executor -> executor.apply(new Mutation.Rename(MOUNT, first, FileName.of("d2"),
                    MOUNT, second, NAME, Mutation.RenameMode.REPLACE), null)));
            assertNull(mount.leases.list(deep, null, 1));

            pause(TERM + PROMPT);
            assertNotNull(mount.leases.list(first, null, 1));
            assertPrompt(delayOf(4, executor -> executor.users().grant("member", MOUNT, first, null)));
            assertNull(mount.leases.list(first, null, 1));
        });
    }

    @Test
    void aChangeOfRightsThatWaitsForADeadMountDeniesNewLeases() {
        run(() -> {
            leasing("admin", first).node.kill();
            Promise<Void> change = world.driver().scheduler().start("change",
                    () -> cluster.administer(4, executor -> executor.users().create("third", null, false)));
            pause(PROMPT);
            LeaseClient live = leasing("admin");
            assertNull(live.leases.list(second, null, 1));
            assertFalse(change.isDone());
            change.await();
            pause(PROMPT);
            assertNotNull(live.leases.list(second, null, 1));
        });
    }

    @Test
    void aClientThatAcceptsStaleReadsCannotLeaseADirectoryThatHasLeftItsGrant() {
        run(() -> {
            long moved = cluster.nodes.on(4, node -> mkdir(node.namespace(), first));
            Namespace member = cluster.connect(world.driver(), "member", () -> cluster.port(STORES));
            CallContext stale = CallContext.current().withMaxStalenessMillis(60_000);
            assertNotNull(stale.call(() -> member.getAttr(MOUNT, moved, 0)));
            cluster.administer(executor -> executor.apply(new Mutation.Rename(MOUNT, first, FileName.of("d2"), MOUNT,
                    second, NAME, Mutation.RenameMode.REPLACE), null));
            DirectoryLease.Request request = new DirectoryLease.Request(0, new DirectoryLease(moved, 1), NAME, null, 0);
            assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class,
                    () -> stale.call(() -> member.leaseDirectory(MOUNT, request))).reason());
        });
    }

    @Test
    void aDirectoryThatBecomesPrivateEndsTheLeasesBelowIt() {
        run(() -> {
            cluster.administer(executor -> {
                executor.contents().setOption(MOUNT, MountOption.PRIVATE_FILES, true);
                executor.users().create("owner", null, false);
                executor.users().grant("owner", MOUNT, ROOT_INODE, Privilege.WRITE);
            });
            pause(TERM); // The other nodes learn of the user.
            Namespace owner = cluster.connect(world.driver(), "owner", () -> cluster.port(4));
            LeaseClient mount = leasing("member");
            // The first private directory also changes the row of the mount, and the second does not.
            for (int i = 0; i < 2; i++) {
                long outer = mkdir(owner, first);
                long deep = mkdir(owner, mkdir(owner, outer));
                pause(TERM + PROMPT);
                assertNotNull(mount.leases.list(deep, null, 1));
                owner.apply(new Mutation.SetAttr(MOUNT, outer, 0700, null, null, null, null, null, null), null);
                assertNull(mount.leases.list(deep, null, 1));
            }
        });
    }

    @Test
    void aCommitThatRecallsNothingMakesTheSameCallsAsWithoutLeases() {
        run(() -> {
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            List<List<String>> withoutLeases = callsOfChanges();
            assertFalse(hasFlag());
            leasing("admin", ROOT_INODE).node.kill();
            assertEquals(withoutLeases, callsOfChanges());
            assertTrue(hasFlag());
        });
    }

    /** Returns the calls between nodes for a create, a mkdir, and a rename across regions, with warm caches. */
    private List<List<String>> callsOfChanges() {
        List<List<String>> calls = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            calls.clear();
            Mutation.Create file = fileIn(first);
            for (Consumer<NamespaceExecutor> change : List.<Consumer<NamespaceExecutor>>of(
                    executor -> executor.apply(file, null), executor -> mkdir(executor, first),
                    executor -> executor.apply(new Mutation.Rename(MOUNT, first, file.name(), MOUNT, second,
                            file.name(), Mutation.RenameMode.REPLACE), null))) {
                pause(7 * MILLI);
                calls.add(cluster.nodes.callsDuring(() -> cluster.administer(4, change)));
            }
        }
        System.out.println("calls of a create, a mkdir and a rename: " + calls);
        return calls;
    }

    @Test
    void theReadsOfAFirstLookupDependOnNeitherTheDepthNorTheEntries() {
        run(() -> {
            List<Long> chain = new ArrayList<>(List.of(first));
            cluster.administer(executor -> {
                for (int depth = 1; depth <= 12; depth++) {
                    long parent = chain.getLast();
                    chain.add(mkdir(executor, parent));
                    for (int i = 0; i < depth; i++) {
                        long file = executor.apply(fileIn(parent), null).entry().inode();
                        executor.apply(new Mutation.SetXattr(MOUNT, file, XattrName.of("user.tag"), new byte[1],
                                Mutation.XattrMode.CREATE), null);
                    }
                }
            });
            pause(2 * TERM);
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            LeaseClient mount = leasing("member", first);
            List<List<String>> calls = new ArrayList<>();
            for (long directory : chain.subList(1, 12)) {
                calls.add(cluster.nodes
                        .callsDuring(() -> assertNull(mount.leases.lookup(directory, NAME, false).entry())));
            }
            Set<String> reads = Set.of("GET", "SCAN", "READ_RANGES");
            assertEquals(List.of(9L),
                    calls.stream().map(each -> each.stream().filter(reads::contains).count()).distinct().toList(),
                    calls::toString);
        });
    }

    @Test
    void theChangesOfAHolderKeepItsLease() {
        run(() -> {
            LeaseClient mount = leasing("member", first);
            int requests = cluster.leaseRequests;
            mount.change(fileIn(first));
            assertEquals(1, mount.leases.list(first, null, 5).items().size());
            assertEquals(requests, cluster.leaseRequests);
        });
    }
}
