package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The facts of a file's source, their totals, and the refresh that stores them without disturbing other clients. */
class SourceFactsTest {
    private static final SourceFacts FACTS = new SourceFacts(4_096, "alice", "staff", 77, 1_700_000_000_000_000_000L);
    private static final XattrName LABEL = XattrName.of("user.label");
    /** Makes a transaction with this many writes a large one. */
    private static final int BUFFERED_WRITES = 64;

    private NamespaceUnderTest fs = NamespaceUnderTest.open(
            ports -> TestStore.openStaging(ports, BUFFERED_WRITES),
            ExecutorOptions.DEFAULT.withTrashMillis(1L << 50).withTotals(new TotalsOptions(8, 5_000, 1_000, 2, 100)));

    @AfterEach
    void close() {
        try (NamespaceUnderTest closed = fs) {
            assertEquals(List.of(), WalkedTotals.findings(closed.runner));
        }
    }

    private long file(long parent, String name) {
        return fs.apply(new Mutation.Create(MOUNT, parent, FileName.of(name),
                new NewInode(FileType.FILE, 0644, 5, 6, 100, 0, null, null).withFacts(FACTS))).entry().inode();
    }

    private void read(long inode) {
        fs.clock.passMillis(1);
        fs.apply(Mutation.SetAttr.refresh(MOUNT, inode, fs.stat(inode).atimeNs() + 1_000, null));
    }

    private static Mutation label(long inode) {
        return new Mutation.SetXattr(MOUNT, inode, LABEL, new byte[]{1}, Mutation.XattrMode.ANY);
    }

    private static SourceFacts allocating(long bytes) {
        return new SourceFacts(bytes, "alice", "staff", 77, 1);
    }

    @Test
    void aRefreshChangesNoCtimeOrVersionAndSendsNoEvent() {
        long directory = fs.mkdir(ROOT, "d");
        long plain = file(directory, "plain");
        long linked = file(directory, "linked");
        fs.link(linked, directory, "other");
        try (Namespace.Watch watch = fs.namespace().watchSubtree(MOUNT, ROOT, 0)) {
            for (long inode : List.of(ROOT, directory, plain, linked)) {
                Attributes before = fs.stat(inode);
                read(inode);
                read(inode);
                Attributes after = fs.stat(inode);
                assertEquals(List.of(before.atimeNs() + 2_000, before.ctimeNs(), before.version(), before.facts()),
                        List.of(after.atimeNs(), after.ctimeNs(), after.version(), after.facts()));
            }
            long marker = fs.file(ROOT, "marker");
            assertEquals(marker, watch.next(10_000).inode());
        }
        for (long inode : List.of(directory, plain, linked)) {
            long version = fs.apply(label(inode)).version();
            assertEquals(version, fs.stat(inode).version());
        }
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fs.apply(
                new Mutation.SetAttr(MOUNT, plain, 0, null, null, null, 1L, null, null)
                        .with(Mutation.SetAttrOption.REFRESH))));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aRefreshConflictsInTheSameCasesOnThePostgresStore() {
        NamespaceUnderTest other = TestStore.POSTGRES.namespace();
        fs.close();
        fs = other;
        commitDespiteRefreshes(3);
        conflictDespiteRefreshes();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3 * BUFFERED_WRITES})
    void aRefreshFailsNoTransaction(int files) {
        commitDespiteRefreshes(files);
    }

    private void commitDespiteRefreshes(int files) {
        long directory = fs.mkdir(ROOT, "d");
        List<Long> inodes = new ArrayList<>(List.of(directory, file(directory, "linked")));
        fs.link(inodes.getLast(), directory, "other");
        for (int i = 0; i < files; i++) {
            inodes.add(file(directory, "f" + i));
        }
        long moved = file(directory, "moved");
        long removed = file(directory, "removed");
        long locked = file(directory, "locked");
        try (NamespaceTxn txn = fs.namespace().begin()) {
            read(locked);
            assertEquals(List.of(RowLockRequest.Outcome.LOCKED), txn.lockRows(new RowLockRequest(MOUNT, List.of(locked),
                    RowLockRequest.Mode.EXCLUSIVE, RowLockRequest.Policy.WAIT, 1)));
            inodes.forEach(inode -> txn.apply(label(inode)));
            txn.apply(new Mutation.Rename(MOUNT, directory, FileName.of("moved"), MOUNT, ROOT, FileName.of("m"),
                    Mutation.RenameMode.REPLACE));
            txn.apply(new Mutation.Unlink(MOUNT, directory, FileName.of("removed")));
            inodes.forEach(this::read);
            List.of(moved, removed, locked).forEach(this::read);
            txn.commit();
        }
        inodes.forEach(inode -> assertEquals(1, fs.namespace().listXattrs(MOUNT, inode, 0).size()));
    }

    @Test
    void aRefreshHidesNoConflict() {
        conflictDespiteRefreshes();
    }

    private void conflictDespiteRefreshes() {
        long file = file(ROOT, "f");
        List<LongFunction<Mutation>> others = List.of(
                inode -> new Mutation.SetAttr(MOUNT, inode, 0600, null, null, null, null, null, null),
                inode -> Mutation.SetAttr.refresh(MOUNT, inode, null, allocating(512)));
        for (LongFunction<Mutation> other : others) {
            try (NamespaceTxn txn = fs.namespace().begin()) {
                txn.apply(label(file));
                fs.apply(other.apply(file));
                read(file);
                assertEquals(Reason.CONFLICT, refusal(txn::commit));
            }
        }
    }

    @Test
    void aChangeWithoutFactsMakesTheDependentOnesUnknown() {
        long file = file(ROOT, "f");
        fs.apply(new Mutation.SetAttr(MOUNT, file, 0600, 5, 6, 100L, null, null, null));
        assertEquals(FACTS, fs.stat(file).facts());
        fs.resize(file, 1);
        fs.apply(new Mutation.SetAttr(MOUNT, file, null, 9, null, null, null, null, null));
        assertEquals(new SourceFacts(SourceFacts.UNKNOWN, "", "staff", FACTS.inode(), FACTS.birthNs()),
                fs.stat(file).facts());
        assertEquals(0, fs.namespace().du(MOUNT, ROOT, 0).allocatedBytes());
    }

    @Test
    void onlyTheOwnerRefreshesAndQuotasCountApparentSizes() {
        long file = file(ROOT, "f");
        fs.namespace().setQuota(MOUNT, ROOT, 200, 0);
        fs.apply(Mutation.SetAttr.refresh(MOUNT, file, null, allocating(1 << 30)));
        assertEquals(100, fs.namespace().quotas(MOUNT).getFirst().usedBytes());
        assertEquals(Reason.OPERATION_NOT_PERMITTED,
                refusal(() -> new CallContext(0, new Identity(9, 9, Set.of(), 0), 0, 0)
                        .call(() -> fs.apply(Mutation.SetAttr.refresh(MOUNT, file, null, FACTS)))));
    }

    @Test
    void factsSurviveSnapshotsClonesRestoresAndRestarts() {
        long directory = fs.mkdir(ROOT, "d");
        long changed = file(directory, "changed");
        file(directory, "deleted");
        long version = fs.namespace().snapshotSubtree(MOUNT, directory, "").readVersion();
        fs.apply(new Mutation.SetAttr(MOUNT, changed, null, 0, 0, 7L, null, null, null));
        fs.unlink(directory, "deleted");
        long copy = fs.namespace().cloneSubtree(MOUNT, directory, version, ROOT, FileName.of("copy"), _ -> {});
        fs.namespace().restoreSubtree(MOUNT, directory, version, RestoreResult.Missing.RECREATE, _ -> {});
        fs.reopen();
        assertEquals(2 * FACTS.allocatedBytes(), fs.namespace().du(MOUNT, directory, version).allocatedBytes());
        for (long tree : List.of(directory, copy)) {
            assertEquals(List.of(FACTS, FACTS), fs.namespace().readDirPlus(MOUNT, tree, null, 9, 0).entries().stream()
                    .map(entry -> entry.attributes().facts()).toList());
        }
    }

    @Test
    void totalsFollowRandomChanges() {
        TestSeed.check(SourceFactsTest.class, random -> {
            long top = fs.mkdir(ROOT, "top" + random.nextLong());
            List<Long> snapshots = new ArrayList<>();
            for (int step = Tier.size(400, 5_000); step > 0; step--) {
                try {
                    change(top, random);
                } catch (NamespaceException e) {
                    assertTrue(Set.of(Reason.ALREADY_EXISTS, Reason.IS_A_DIRECTORY, Reason.NOT_A_DIRECTORY,
                            Reason.NOT_EMPTY, Reason.INTO_ITSELF).contains(e.reason()), e::toString);
                }
                if (step % 50 == 1) {
                    snapshots.add(fs.namespace().snapshotSubtree(MOUNT, top, "").readVersion());
                    fs.clock.passMillis(6_000);
                    fs.awaitBackground();
                }
            }
            fs.reopen();
            fs.awaitBackground();
            snapshots.add(0L);
            boolean usedTotals = false;
            for (long version : snapshots) {
                try (NamespaceView view = fs.namespace().view(version)) {
                    usedTotals |= WalkedTotals.compare(view, top);
                    WalkedTotals.below(view, top, 0).stream().filter(entry -> entry.attributes().isDirectory())
                            .forEach(entry -> WalkedTotals.compare(view, entry.inode()));
                }
            }
            assertTrue(usedTotals);
            assertNotEquals(0, fs.namespace().du(MOUNT, top, 0).allocatedBytes());
        });
    }

    private void change(long top, Random random) {
        List<Entry> all;
        try (NamespaceView view = fs.namespace().view(0)) {
            all = WalkedTotals.below(view, top, 0);
        }
        List<Long> directories = new ArrayList<>(List.of(top));
        all.stream().filter(entry -> entry.attributes().isDirectory()).forEach(entry -> directories.add(entry.inode()));
        long parent = directories.get(random.nextInt(directories.size()));
        FileName name = FileName.of("n" + random.nextInt(8));
        SourceFacts facts = allocating(random.nextInt(10_000) - 1);
        Entry some = all.size() < 10 ? null : all.get(random.nextInt(all.size()));
        fs.apply(switch (some == null ? 0 : random.nextInt(12)) {
            case 0, 1, 2, 3 -> new Mutation.Create(MOUNT, parent, name,
                    (random.nextInt(3) == 0 ? NewInode.directory(0755) : NewInode.file(0644)).withFacts(facts));
            case 4 -> new Mutation.Link(MOUNT, some.inode(), parent, name);
            case 5, 6 -> new Mutation.Rename(MOUNT, some.parent(), some.name(), MOUNT, parent, name,
                    Mutation.RenameMode.REPLACE);
            case 7 -> new Mutation.Unlink(MOUNT, some.parent(), some.name());
            case 8 -> new Mutation.SetAttr(MOUNT, some.inode(), null, null, null, random.nextLong(99), null, null, null)
                    .withFacts(random.nextBoolean() ? facts : null);
            case 9 -> new Mutation.RemoveSubtree(MOUNT, some.parent(), some.name());
            default -> Mutation.SetAttr.refresh(MOUNT, some.inode(), 1L, facts);
        });
    }

    @Test
    void aWrongCounterOfAllocatedBytesIsFoundAndRepaired() {
        file(ROOT, "f");
        try (Txn txn = fs.runner.begin()) {
            txn.add(Keys.directory(1, ROOT), List.of(Delta.add(DirectoryState.ALLOCATED_BYTES, 3)));
            var _ = txn.commit();
        }
        assertEquals(List.of(Finding.Kind.CHARGE), WalkedTotals.findings(fs.runner));
        fs.namespace().checkUsage(MOUNT, true, _ -> {});
        assertEquals(FACTS.allocatedBytes(), fs.namespace().du(MOUNT, ROOT, 0).allocatedBytes());
    }

    /** A snapshot keeps one old row for each refreshed file,  which is its directory entry. */
    @Test
    void aRefreshCostsASnapshotOneRowPerFile() {
        long directory = fs.mkdir(ROOT, "d");
        long day = TimeUnit.DAYS.toNanos(1);
        long now = TimeUnit.MILLISECONDS.toNanos(fs.clock.wallMillis());
        long file = fs.apply(new Mutation.Create(MOUNT, directory, FileName.of("img_000001.jpg"),
                new NewInode(FileType.FILE, 0644, 1_000, 1_000, 2_000_000, 0,
                        new NewInode.Times(now - 400 * day, now - 500 * day, now - 450 * day), null)
                        .withFacts(new SourceFacts(2_002_944, "alice", "staff", 20_000_000, now - 450 * day))))
                .entry().inode();
        byte[] key = Keys.dentry(1, directory, FileName.of("img_000001.jpg"));
        int before = key.length + fs.runner.latest().get(key).length;
        try (Txn unused = fs.runner.begin()) {
            read(file);
            int changed = 0;
            try (var rows = fs.runner.latest().scan(Keys.mountPrefix(1), Keys.mountPrefix(2), false)) {
                while (rows.next()) {
                    changed += rows.version() > unused.version() ? 1 : 0;
                }
            }
            assertEquals(1, changed);
        }
        assertEquals(100, before, "bytes of the old row, which docs/reference/source-facts.md quotes");
    }
}
