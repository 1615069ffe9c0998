package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.SpreadStore;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A wrong clock does not shorten the lifetime of trash, snapshots or upload leases. */
@Tag(Tier.SYSTEM)
class ExpiryTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;
    private static final ExecutorOptions OPTIONS = ExecutorOptions.DEFAULT.withTrashMillis(DAY);

    private int names;
    private Runnable passMillisecond;

    /** Adds a removed tree, a snapshot and an upload, each with a lifetime of a day. */
    private void addItems(NamespaceExecutor namespace) {
        FileName name = FileName.of("d" + names++);
        namespace.apply(new Mutation.Create(MOUNT, ROOT, name, NewInode.directory(0755)), null);
        namespace.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, name), null);
        namespace.snapshotSubtree(MOUNT, ROOT, "kept", DAY);
        namespace.contents().beginUploads(MOUNT, 0, 1, DAY);
    }

    private List<Integer> afterExpiry(NamespaceExecutor namespace) {
        return afterExpiry(namespace, namespace);
    }

    /** Runs all expiry at the leader, and returns the numbers of removed trees, snapshots and released blobs. */
    private List<Integer> afterExpiry(NamespaceExecutor leader, NamespaceExecutor namespace) {
        // A new entry in the trash and a new snapshot wake their workers.
        FileName name = FileName.of("wake" + names++);
        namespace.apply(new Mutation.Create(MOUNT, ROOT, name, NewInode.directory(0755)), null);
        long inode = namespace.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, name), null).entry().inode();
        FileName holder = namespace.readDir(MOUNT, Namespace.TRASH_INODE, null, 100, 0).items().stream()
                .map(item -> item.name()).filter(one -> one.toString().endsWith("-" + inode)).findFirst().orElseThrow();
        namespace.apply(new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, holder), null);
        leader.awaitReclaimed();
        leader.collectBlobs();
        return List.of(namespace.readDir(MOUNT, Namespace.TRASH_INODE, null, 100, 0).items().size(),
                snapshotsAfterExpiry(namespace), namespace.contents().released(MOUNT, null, 100).size());
    }

    private int snapshotsAfterExpiry(NamespaceExecutor namespace) {
        SnapshotInfo last = namespace.snapshotSubtree(MOUNT, ROOT, "last", 1);
        Await.until("the last snapshot to expire, after all earlier ones were checked", () -> {
            passMillisecond.run();
            return !namespace.snapshots(MOUNT).contains(last);
        });
        return namespace.snapshots(MOUNT).size();
    }

    private NamespaceUnderTest open() {
        NamespaceUnderTest fs = NamespaceUnderTest.open(TestStore.KV::open, OPTIONS);
        passMillisecond = () -> fs.clock.passMillis(1);
        return fs;
    }

    @Test
    void aStepForwardExpiresNothingAndLifetimesStillEnd() {
        try (NamespaceUnderTest fs = open()) {
            addItems(fs.namespace());
            fs.clock.stepWallMillis(2 * DAY);
            assertEquals(List.of(1, 1, 0), afterExpiry(fs.namespace()));
            fs.clock.passMillis(12 * HOUR);
            addItems(fs.namespace());
            fs.clock.passMillis(11 * HOUR);
            assertEquals(List.of(2, 2, 0), afterExpiry(fs.namespace()));
            fs.clock.passMillis(2 * HOUR);
            assertEquals(List.of(1, 1, 1), afterExpiry(fs.namespace()));
            fs.clock.passMillis(12 * HOUR);
            assertEquals(List.of(0, 0, 1), afterExpiry(fs.namespace()));
            fs.clock.passMillis(2 * DAY);
            assertEquals(List.of(0, 0, 2), afterExpiry(fs.namespace()));
        }
    }

    @Test
    void aShortStepForwardChangesNoLifetime() {
        try (NamespaceUnderTest fs = open()) {
            addItems(fs.namespace());
            fs.clock.stepWallMillis(2 * DAY);
            fs.clock.passMillis(16_000);
            assertEquals(List.of(1, 1, 0), afterExpiry(fs.namespace()));
            fs.clock.stepWallMillis(-2 * DAY);
            fs.clock.passMillis(23 * HOUR);
            fs.reopen();
            assertEquals(List.of(1, 1, 0), afterExpiry(fs.namespace()));
            fs.clock.passMillis(HOUR);
            assertEquals(List.of(0, 0, 1), afterExpiry(fs.namespace()));
        }
    }

    @Test
    void itemsFromATimeWhenTheClockWasBehindLiveTheirFullTime() {
        try (NamespaceUnderTest fs = open()) {
            fs.clock.stepWallMillis(-2 * DAY);
            addItems(fs.namespace());
            fs.clock.stepWallMillis(2 * DAY);
            assertEquals(List.of(1, 1, 0), afterExpiry(fs.namespace()));
            fs.clock.passMillis(25 * HOUR);
            assertEquals(List.of(0, 0, 1), afterExpiry(fs.namespace()));
        }
    }

    @Test
    void serversOfOneStoreThatStartWithWrongClocksUseItsVersions() {
        ManualClock ahead = new ManualClock();
        ahead.stepWallMillis(2 * DAY);
        ManualClock behind = new ManualClock();
        behind.stepWallMillis(-2 * DAY);
        try (NamespaceUnderTest fs = open()) {
            fs.stop();
            SpreadStore store = new SpreadStore(fs.runner, 2);
            try (NamespaceExecutor leader = start(fs, store, 0, ahead);
                    NamespaceExecutor writer = start(fs, store, 1, behind)) {
                addItems(writer);
                assertEquals(List.of(1, 1, 0), afterExpiry(leader, writer));
                fs.clock.passMillis(25 * HOUR);
                assertEquals(List.of(0, 0, 1), afterExpiry(leader, writer));
            }
        }
    }

    private static NamespaceExecutor start(NamespaceUnderTest fs, SpreadStore store, int node, ManualClock clock) {
        return NamespaceExecutor.start(store.node(node),
                new Ports(clock, fs.ports.entropy(), fs.ports.scheduler(), null), OPTIONS);
    }
}
