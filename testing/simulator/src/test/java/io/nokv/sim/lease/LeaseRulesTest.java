package io.nokv.sim.lease;

import static io.nokv.fsmeta.api.Namespace.ROOT_INODE;
import static io.nokv.sim.lease.LeaseBackend.MILLI;
import static io.nokv.sim.lease.LeaseBackend.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.sim.disk.FaultPlan;
import io.nokv.sim.disk.FaultyVfs;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of directory leases, one at a time, in virtual time. */
class LeaseRulesTest {
    private static final long TERM = DirectoryLease.TERM_MILLIS * MILLI;
    /** A few round trips. */
    private static final long PROMPT = 60 * MILLI;
    private static final FileName NAME = FileName.of("name");

    private final World world = new World(1, Knobs.calm(), "none", null);
    private LeaseServer server;
    private long first;
    private long second;
    private int names;

    private void run(long maxLeaseBytes, Runnable story) {
        server = new LeaseServer(world, maxLeaseBytes, LeaseStory.Fault.NONE);
        world.run(() -> {
            server.start();
            server.run(() -> {
                server.executor.registerMount(MOUNT);
                first = mkdir(ROOT_INODE);
                second = mkdir(ROOT_INODE);
                server.executor.users().create("admin", null, true);
                server.executor.users().create("member", null, false);
                server.executor.users().grant("member", MOUNT, first, Privilege.WRITE);
            });
            story.run();
        });
    }

    private void run(Runnable story) {
        run(1 << 20, story);
    }

    private Mutation.Create directoryIn(long parent) {
        return new Mutation.Create(MOUNT, parent, FileName.of("d" + names++), NewInode.directory(0755));
    }

    private long mkdir(long parent) {
        return server.executor.apply(directoryIn(parent), null).entry().inode();
    }

    private LeaseClient mount(String user, long maxBytes) {
        SimNode node = world.boot("mount", null);
        return new LeaseClient(world, node, user, server, server.connect(node, user), new Observations(server),
                maxBytes);
    }

    /** Returns a mount that has leased some directories. */
    private LeaseClient leasing(String user, long... directories) {
        LeaseClient mount = mount(user, 1 << 20);
        for (long directory : directories) {
            assertNotNull(mount.leases.list(directory, null, 1));
        }
        return mount;
    }

    /** Returns the virtual time that work in the server takes. */
    private long delayOf(Runnable work) {
        long start = world.nowNanos();
        server.run(work);
        return world.nowNanos() - start;
    }

    private void pause(long nanos) {
        world.driver().scheduler().pause(nanos);
    }

    private static void assertWaitsForTheLease(long delay) {
        assertTrue(delay > TERM / 2 && delay <= TERM + MILLI, delay + " ns");
    }

    @Test
    void aLiveMountDelaysAWriterByARoundTripAndThenGetsNoLeaseForATerm() {
        run(() -> {
            LeaseClient mount = leasing("admin", first);
            assertTrue(delayOf(() -> mkdir(first)) < PROMPT);
            assertNull(mount.leases.list(first, null, 1));
            pause(TERM + PROMPT);
            assertEquals(1, mount.leases.list(first, null, 5).items().size());
        });
    }

    @Test
    void aDeadMountDelaysAWriterOnceAndNoOtherDirectory() {
        run(() -> {
            leasing("admin", ROOT_INODE, first).node.kill();
            assertTrue(delayOf(() -> mkdir(second)) < PROMPT);
            assertWaitsForTheLease(delayOf(() -> mkdir(first)));
            assertTrue(delayOf(() -> mkdir(first)) < PROMPT);
            assertTrue(delayOf(() -> mkdir(ROOT_INODE)) < PROMPT);
        });
    }

    @Test
    void anIdleOrClosedMountDelaysNobody() {
        run(() -> {
            LeaseClient idle = leasing("admin", first);
            pause(4 * TERM);
            assertEquals(0, idle.node.liveFlows());
            idle.node.freeze();
            assertTrue(delayOf(() -> mkdir(first)) < PROMPT);
            idle.node.thaw();
            pause(2 * TERM);
            assertNull(idle.leases.attributes(first));
            idle.leases.close();
            LeaseClient closed = leasing("admin", second);
            closed.leases.close();
            closed.node.kill();
            assertTrue(delayOf(() -> mkdir(second)) < PROMPT);

        });
    }

    @Test
    void theChangesOfAHolderKeepItsLease() {
        run(() -> {
            LeaseClient mount = leasing("admin", first);
            mount.change(directoryIn(first));
            server.node.freeze();
            assertEquals(1, mount.leases.list(first, null, 5).items().size());
            assertEquals(3, mount.leases.attributes(first).linkCount());
        });
    }

    @Test
    void aTransactionWaitsEvenIfItsWritesAreInATemporaryFile() {
        run(() -> {
            NamespaceTxn[] large = new NamespaceTxn[1];
            server.run(() -> {
                large[0] = server.executor.begin();
                large[0].apply(directoryIn(first));
                for (int i = 0; i < LeaseBackend.BUFFERED_WRITES; i++) {
                    large[0].apply(new Mutation.Create(MOUNT, second, FileName.of("f" + i), NewInode.file(0644)));
                }
            });
            leasing("admin", first).node.kill();
            assertTrue(delayOf(large[0]::commit) > TERM / 2);
        });
    }

    @Test
    void aRevocationEndsTheLeases() {
        run(() -> {
            LeaseClient mount = leasing("member", first);
            assertNull(mount.leases.list(second, null, 1));
            assertTrue(delayOf(() -> server.executor.users().grant("member", MOUNT, first, null)) < PROMPT);
            assertNull(mount.leases.list(first, null, 1));
            leasing("admin", second).node.kill();
            assertWaitsForTheLease(delayOf(() -> server.executor.users().create("third", null, false)));
        });
    }

    @Test
    void aMoveOutOfAGrantEndsTheLeasesBelowIt() {
        run(() -> {
            long[] deep = new long[1];
            server.run(() -> deep[0] = mkdir(mkdir(mkdir(first))));
            LeaseClient mount = leasing("member", deep[0]);
            server.run(() -> server.executor.apply(new Mutation.Rename(MOUNT, first, FileName.of("d2"), MOUNT, second,
                    NAME, Mutation.RenameMode.REPLACE), null));
            assertNull(mount.leases.list(deep[0], null, 1));
        });
    }

    @Test
    void onlyACrashWithLeasesDelaysTheNextStart() {
        run(() -> {
            server.crash();
            server.start();
            assertTrue(delayOf(() -> mkdir(first)) < PROMPT);
            leasing("admin", first).node.kill();
            server.crash();
            server.start();
            assertTrue(delayOf(() -> mkdir(second)) > TERM / 2);
            leasing("admin", first).node.kill();
            assertWaitsForTheLease(delayOf(server.executor::close));
            server.run(server.store::close);
            server.node.kill();
            server.start();
            assertTrue(delayOf(() -> mkdir(first)) < PROMPT);
        });
    }

    @Test
    void memoryIsBoundedOnBothSidesAndNewDirectoriesStillGetLeases() {
        run(10_000, () -> {
            List<Long> directories = new ArrayList<>();
            server.run(() -> {
                for (int i = 0; i < 200; i++) {
                    directories.add(mkdir(first));
                }
            });
            for (long maxBytes : List.of(5_000L, 1L << 20)) {
                LeaseClient mount = mount("admin", maxBytes);
                int leased = 0;
                for (long directory : directories) {
                    leased += mount.leases.list(directory, null, 1) == null ? 0 : 1;
                    assertTrue(mount.leases.bytes() <= maxBytes);
                    assertTrue(server.executor.directoryLeaseBytes() <= 10_000);
                }
                assertTrue(leased > 100, leased + " leases");
                mount.leases.close();
            }
        });
    }

    @Test
    void aLargeDirectoryIsReadInGrowingPages() {
        run(() -> {
            server.run(() -> {
                List<Mutation> creates = new ArrayList<>();
                for (int i = 1_000; i < 1_600; i++) {
                    creates.add(new Mutation.Create(MOUNT, first, FileName.of("f" + i), NewInode.file(0644)));
                }
                server.executor.transact(creates, null);
            });
            LeaseClient mount = mount("admin", 1 << 20);
            for (int i = 1_599; i > 1_595; i--) {
                assertNotNull(mount.leases.lookup(first, FileName.of("f" + i), false).entry());
            }
            server.node.freeze();
            assertEquals(600, mount.leases.list(first, null, 1_000).items().size());
            assertNull(mount.leases.lookup(first, NAME, false).entry());
        });
    }

    @Test
    void shuffledLookupsInMoreFilesThanFitReadAFewEntriesEach() {
        run(() -> {
            List<Long> directories = new ArrayList<>();
            server.run(() -> {
                for (int i = 0; i < 8; i++) {
                    long directory = mkdir(first);
                    directories.add(directory);
                    server.executor.transact(IntStream.range(0, 100).mapToObj(file -> new Mutation.Create(MOUNT,
                            directory, FileName.of("f" + file), NewInode.file(0644))).toList(), null);
                }
            });
            LeaseClient mount = mount("admin", 100_000);
            SimEntropy random = world.entropy("shuffle");
            for (int i = 0; i < 200; i++) {
                long directory = directories.get(random.nextInt(directories.size()));
                assertNotNull(mount.leases.lookup(directory, FileName.of("f" + random.nextInt(100)), false).entry());
            }
            assertTrue(server.listedEntries <= 250 + 4 * 200, server.listedEntries + " entries");

            // Lookups that stay in one directory earn its copy again.
            for (int i = 0; i < 40; i++) {
                mount.leases.lookup(directories.getFirst(), NAME, false);
            }
            server.node.freeze();
            assertNotNull(mount.leases.lookup(directories.getFirst(), FileName.of("f99"), false).entry());
        });
    }

    @Test
    void aServerThatCannotRecordLeasesGrantsNoneAndStillServesReads() {
        run(() -> {
            server.disk.plan(FaultPlan.none().nth(1, true, call -> call.path().contains("nokv.leases"),
                    FaultyVfs.ioError()));
            LeaseClient mount = mount("admin", 1 << 20);
            assertNull(mount.leases.lookup(first, NAME, false));
            server.disk.plan(FaultPlan.none());
            pause(61 * TERM);
            assertNotNull(mount.leases.lookup(first, NAME, false));
        });
    }

    @Test
    void aHolderBelongsToItsUserAndInvalidRequestsAreRejected() {
        run(() -> server.run(() -> {
            Namespace admin = server.as("admin");
            Namespace member = server.as("member");
            long holder = admin.renewDirectoryLeases(MOUNT, renewal(0, 0)).holder();
            DirectoryLease.Request request = new DirectoryLease.Request(holder, new DirectoryLease(first, 1), null,
                    null,
                    0);
            assertFalse(member.leaseDirectory(MOUNT, request).isGranted());
            assertEquals(DirectoryLease.Status.ENDED, member.renewDirectoryLeases(MOUNT, renewal(holder, 0)));
            assertTrue(admin.leaseDirectory(MOUNT, request).isGranted());
            CallContext.current().withLeaseHolder(holder).call(() -> member.apply(directoryIn(first), null));
            assertEquals(List.of(request.lease()), admin.renewDirectoryLeases(MOUNT, renewal(holder, 0)).recalled());

            assertRejected(Reason.INVALID_ARGUMENT, () -> admin.renewDirectoryLeases(MOUNT, renewal(holder, 1_001)));
            assertRejected(Reason.INVALID_ARGUMENT, () -> admin.leaseDirectory(MOUNT,
                    new DirectoryLease.Request(holder, request.lease(), null, null, DirectoryLease.MAX_ENTRIES + 1)));
            assertRejected(Reason.NOT_FOUND, () -> member.leaseDirectory(MOUNT,
                    new DirectoryLease.Request(holder, new DirectoryLease(second, 1), null, null, 0)));
            server.executor.users().setIdentity("member", new Identity(7, 7, Set.of(), 0));
            assertRejected(Reason.UNSUPPORTED, () -> member.renewDirectoryLeases(MOUNT, renewal(0, 0)));
        }));
    }

    /** Leases a directory as the administrator, and returns a query for the recalled leases. */
    private Supplier<List<DirectoryLease>> recallsOf(long directory) {
        server.node.scheduler().pause(2 * TERM);
        Namespace admin = server.as("admin");
        long holder = admin.renewDirectoryLeases(MOUNT, renewal(0, 0)).holder();
        assertTrue(admin.leaseDirectory(MOUNT,
                new DirectoryLease.Request(holder, new DirectoryLease(directory, 1), null, null, 0)).isGranted());
        return () -> admin.renewDirectoryLeases(MOUNT, renewal(holder, 0)).recalled();
    }

    @ParameterizedTest
    @ValueSource(strings = {"hidden", "read-only", "forbidden by its mode"})
    void aDeniedChangeRecallsNothing(String directory) {
        run(() -> server.run(() -> {
            long file = server.executor.apply(new Mutation.Create(MOUNT, second, NAME, NewInode.file(0644)), null)
                    .entry().inode();
            mkdir(second);
            if (directory.equals("read-only")) {
                server.executor.users().grant("member", MOUNT, second, Privilege.READ);
            } else if (!directory.equals("hidden")) {
                server.executor.users().grant("member", MOUNT, ROOT_INODE, Privilege.WRITE);
                server.executor.users().setIdentity("member", new Identity(7, 7, Set.of(), 0));
            }
            Supplier<List<DirectoryLease>> recalls = recallsOf(second);
            LocalNamespace member = server.as("member");
            for (Mutation change : List.of(directoryIn(second), new Mutation.Unlink(MOUNT, second, NAME),
                    new Mutation.Create(MOUNT, second, FileName.of("new"), NewInode.file(0644)),
                    new Mutation.RemoveDir(MOUNT, second, FileName.of("d2")),
                    new Mutation.RemoveSubtree(MOUNT, second, FileName.of("d2")),
                    new Mutation.SetXattr(MOUNT, file, XattrName.of("user.a"), new byte[1], Mutation.XattrMode.ANY),
                    new Mutation.Rename(MOUNT, second, NAME, MOUNT, first, NAME, Mutation.RenameMode.REPLACE))) {
                assertThrows(NamespaceException.class, () -> member.apply(change, null));
                // This commits the rejection under the request's id.
                assertNotNull(member.transact(List.of(new MayFail(change)), new RequestId(1, ++names)).getFirst()
                        .refusal());
                try (NamespaceTxn txn = member.begin()) {
                    assertThrows(NamespaceException.class, () -> txn.apply(change));
                    txn.commit();
                }
                assertEquals(List.of(), recalls.get(), change.toString());
            }
            Change byPath = Change.create(MOUNT, EntryPath.of("/d1/a/b"), NewInode.file(0644))
                    .creatingParents(NewInode.directory(0755)).allowingFailure();
            assertNotNull(member.transact(List.of(byPath), new RequestId(1, ++names)).getFirst().refusal());
            assertRejected(Reason.NOT_PERMITTED,
                    () -> server.as("member").users().grant("member", MOUNT, second, Privilege.WRITE));
            assertEquals(List.of(), recalls.get());
        }));
    }

    @Test
    void aUserWithoutPrivilegesRecallsNothingByChangingThePasswordOrASetting() {
        run(() -> server.run(() -> {
            server.executor.users().create("guest", null, false);
            Supplier<List<DirectoryLease>> recalls = recallsOf(second);
            Users own = server.as("guest").users();
            own.setSetting("guest", "application_name", "any");
            own.alter("guest", ScramVerifier.of("new", new byte[ScramVerifier.SALT_BYTES]), null, null);
            assertEquals(List.of(), recalls.get());
            server.executor.users().alter("guest", null, null, false);
            assertEquals(1, recalls.get().size());
        }));
    }

    private static DirectoryLease.Renewal renewal(long holder, int waitMillis) {
        return new DirectoryLease.Renewal(holder, DirectoryLease.Action.EXTEND, List.of(), waitMillis);
    }

    private static void assertRejected(Reason reason, Runnable call) {
        assertEquals(reason, assertThrows(NamespaceException.class, call::run).reason());
    }
}
