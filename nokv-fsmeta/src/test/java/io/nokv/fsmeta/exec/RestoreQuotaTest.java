package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.exec.mount.StoredJobLeases;
import io.nokv.fsmeta.exec.snapshot.SubtreeRestore;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restore either completes or changes nothing, in one transaction or in many. */
class RestoreQuotaTest {
    private static final int BATCHED = 8;
    private static final int FILES = 30;

    private NamespaceUnderTest fs = TestStore.KV.namespace();
    private long q = fs.mkdir(ROOT, "q");

    @AfterEach
    void close() {
        assertEquals(List.of(), fs.namespace().checkUsage(MOUNT, false, _ -> {}).differences());
        fs.stop();
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private long snapshot() {
        return fs.namespace().snapshotSubtree(MOUNT, q, "").readVersion();
    }

    private void remove(String name) {
        fs.apply(new Mutation.RemoveSubtree(MOUNT, q, FileName.of(name)));
    }

    private RestoreResult restore(long version, int atOnce, LongConsumer progress) {
        return fs.namespace().restoreSubtree(MOUNT, q, version, RestoreResult.Missing.RECREATE, false, atOnce,
                progress);
    }

    /** Returns every path with its size, mode and owner. */
    private Map<String, String> tree(long directory, long version) {
        Map<String, String> tree = new TreeMap<>();
        PlainTree.read(fs.namespace(), directory, version).list()
                .forEach((path, node) -> tree.put(path, node.size() + " " + node.mode() + " " + node.uid()));
        return tree;
    }

    private void assertRestored(long version) {
        assertEquals(tree(q, version), tree(q, 0));
        if (fs.namespace().batchGetAttr(MOUNT, List.of(Namespace.TRASH_INODE), 0).getFirst() != null) {
            assertTrue(tree(Namespace.TRASH_INODE, 0).keySet().stream().noneMatch(path -> path.contains(".restore-")));
        }
    }

    private void assertRejected(long version, int atOnce) {
        Map<String, String> before = tree(ROOT, 0);
        List<Quota> usage = fs.namespace().quotas(MOUNT);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> restore(version, atOnce, _ -> {})));
        assertEquals(before, tree(ROOT, 0));
        assertEquals(usage, fs.namespace().quotas(MOUNT));
    }

    /** Creates files of {@code size}, takes a snapshot, and replaces them with files of 1 byte. */
    private long replaceFiles(int files, long size) {
        List<Mutation> old = new ArrayList<>();
        List<Mutation> replacement = new ArrayList<>();
        for (int i = 0; i < files; i++) {
            FileName name = FileName.of("f" + i);
            old.add(new Mutation.Create(MOUNT, q, name, new NewInode(FileType.FILE, 0600, 0, 0, size, 0, null, null)));
            replacement.add(new Mutation.RemoveSubtree(MOUNT, q, name));
            replacement.add(
                    new Mutation.Create(MOUNT, q, name, new NewInode(FileType.FILE, 0644, 0, 0, 1, 0, null, null)));
        }
        fs.namespace().transact(old, null);
        long version = snapshot();
        fs.namespace().transact(replacement, null);
        return version;
    }

    /** Returns a progress listener that runs {@code action} once, after the first commit. */
    private static LongConsumer midway(Runnable action) {
        AtomicBoolean done = new AtomicBoolean();
        return changes -> {
            if (changes > 0 && !done.getAndSet(true)) {
                action.run();
            }
        };
    }

    @Test
    void aFileComesBackIntoTheRoomOfItsReplacement() {
        fs.namespace().setQuota(MOUNT, q, 100, 1);
        fs.file(q, "old", 80);
        long version = snapshot();
        remove("old");
        fs.file(q, "new", 80);
        Quota mount = fs.namespace().quota(MOUNT, ROOT);
        fs.namespace().setQuota(MOUNT, ROOT, mount.usedBytes(), mount.usedInodes());
        restore(version, SubtreeRestore.AT_ONCE, _ -> {});
        assertRestored(version);
        assertEquals(mount.usedInodes(), fs.namespace().quota(MOUNT, ROOT).usedInodes());
    }

    @Test
    void aDirectoryComesBackFromTheTrashWithoutWhatWasAddedLater() {
        long d = fs.mkdir(q, "d");
        long kept = fs.file(d, "kept", 10);
        long version = snapshot();
        fs.file(fs.mkdir(d, "later"), "large", 500);
        fs.link(kept, q, "second name");
        remove("d");
        fs.namespace().setQuota(MOUNT, q, 10, 2);
        restore(version, SubtreeRestore.AT_ONCE, _ -> {});
        assertRestored(version);
    }

    @Test
    void swappedSizesAreRestoredUnderDirectoryMountAndOwnerQuotas() {
        long a = fs.file(q, "a", 80);
        long b = fs.file(q, "b", 10);
        for (long scope : List.of(q, ROOT, QuotaScope.ofUser(0), QuotaScope.ofGroup(0))) {
            fs.namespace().setQuota(MOUNT, scope, 90, 0);
        }
        long version = snapshot();
        for (int atOnce : List.of(SubtreeRestore.AT_ONCE, 1)) {
            fs.resize(a, 10);
            fs.resize(b, 80);
            restore(version, atOnce, _ -> {});
            assertRestored(version);
        }
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void thousandsOfReplacedFilesAreRestored() {
        long version = replaceFiles(3_000, 1);
        fs.namespace().setQuota(MOUNT, q, 3_000, 3_000);
        restore(version, SubtreeRestore.AT_ONCE, _ -> {});
        assertRestored(version);
    }

    @Test
    void aLargeRestoreThatDoesNotFitChangesNothing() {
        long version = replaceFiles(FILES, 2);
        fs.namespace().setQuota(MOUNT, q, 2 * FILES - 1, 0);
        assertRejected(version, BATCHED);
        assertRejected(version, SubtreeRestore.AT_ONCE);
        fs.file(q, "nothing stays reserved", FILES - 1);
    }

    @Test
    void concurrentWritersCannotTakeTheRoomThatARestoreNeeds() {
        long version = replaceFiles(FILES, 2);
        long scope = fs.mkdir(ROOT, "scope");
        fs.rename(ROOT, "q", scope, "q");
        fs.namespace().setQuota(MOUNT, scope, 2 * FILES + 5, 0);
        List<Reason> rejected = new ArrayList<>();
        restore(version, BATCHED, midway(() -> {
            rejected.add(refusal(() -> fs.file(scope, "too large", 6)));
            fs.file(scope, "fits", 5);
        }));
        assertEquals(List.of(Reason.QUOTA_EXCEEDED), rejected);
        assertRestored(version);
        assertEquals(2 * FILES + 5, fs.namespace().quota(MOUNT, scope).usedBytes());
    }

    /** Restores in batches, and checks the limit of {@code scope} before each. Returns the number of transactions. */
    private int restoreWithinLimits(long version, long scope) {
        Set<Long> reported = new TreeSet<>();
        restore(version, BATCHED, changes -> {
            Quota quota = fs.namespace().quota(MOUNT, scope);
            assertTrue(quota.usedBytes() <= quota.limitBytes(), quota::toString);
            reported.add(changes);
        });
        assertRestored(version);
        return reported.size();
    }

    @Test
    void aFullScopeIsFreedBeforeEntriesComeBack() {
        for (int i = 0; i < FILES; i++) {
            fs.file(q, "a" + i, 10);
        }
        long version = snapshot();
        for (int i = 0; i < FILES; i++) {
            remove("a" + i);
            fs.file(i % 2 == 0 ? q : fs.mkdir(q, "dir" + i), "z" + i, 10);
        }
        fs.namespace().setQuota(MOUNT, q, 10 * FILES, 0);
        assertTrue(restoreWithinLimits(version, q) >= FILES, "the batches stay small");
    }

    @Test
    void batchesAreJoinedWhereUsageWouldExceedALimitBetweenThem() {
        for (int i = 0; i < FILES; i++) {
            fs.file(q, "f" + (100 + i), i < FILES / 2 ? 10 : 0);
        }
        long version = snapshot();
        for (int i = 0; i < FILES; i++) {
            remove("f" + (100 + i));
            fs.file(q, "f" + (100 + i), i < FILES / 2 ? 0 : 10);
        }
        fs.namespace().setQuota(MOUNT, q, 10 * FILES / 2 + 45, 0);
        assertTrue(restoreWithinLimits(version, q) > 2);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aReservationHoldsOnOtherNodesAndOutlivesItsOwner() {
        fs.close();
        fs = NamespaceUnderTest.spread(TestStore.KV::open, 2);
        long scope = fs.mkdir(ROOT, "scope");
        q = fs.mkdir(scope, "q");
        fs.spread.split(Keys.groupPrefix(1, Inodes.group(q)), 1);
        long version = replaceFiles(FILES, 2);
        fs.namespace().setQuota(MOUNT, scope, 2 * FILES + 5, 0);
        assertEquals(Reason.CLOSED, refusal(() -> fs.node(0).restoreSubtree(MOUNT, q, version,
                RestoreResult.Missing.RECREATE, false, BATCHED, midway(() -> fs.node(0).close()))));
        Mutation tooLarge = new Mutation.Create(MOUNT, scope, FileName.of("too large"),
                new NewInode(FileType.FILE, 0644, 0, 0, 6, 0, null, null));
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.node(1).apply(tooLarge, null)));
        fs.reopen();
        fs.clock.passMillis(StoredJobLeases.TTL_MILLIS + 1);
        Await.until("the restore to finish", () -> tree(q, version).equals(tree(q, 0)));
        fs.node(0).awaitReclaimed();
        fs.file(scope, "fits", 5);
    }

    @Test
    void cancellingAfterTheFirstChangeDoesNotStopTheRestore() {
        long version = replaceFiles(FILES, 2);
        restore(version, BATCHED, midway(() -> {
            throw new NamespaceException(Reason.CANCELLED, "the client left");
        }));
        assertRestored(version);
    }

    @Test
    void aRestartFinishesTheRestoreEvenIfItsSnapshotIsGone() {
        long version = replaceFiles(FILES, 2);
        Map<String, String> wanted = tree(q, version);
        fs.namespace().setQuota(MOUNT, q, 2 * FILES, 0);
        assertEquals(Reason.CLOSED, refusal(() -> restore(version, BATCHED, midway(() -> {
            fs.namespace().retireSnapshot(MOUNT, q, version);
            fs.namespace().close();
        }))));
        TestStore.KV.collect(fs);
        fs.crash();
        fs.namespace().awaitReclaimed();
        assertEquals(wanted, tree(q, 0));
        fs.file(q, "later");
        fs.reopen();
        fs.namespace().awaitReclaimed();
        assertEquals(wanted.size() + 1, tree(q, 0).size(), "a finished restore does not run again");
    }

    @Test
    void displacedFilesSurviveAFenceEvenIfTheTrashIsDisabled() {
        fs.close();
        fs = NamespaceUnderTest.open(TestStore.KV::open, ExecutorOptions.DEFAULT.withTrashMillis(0));
        q = fs.mkdir(ROOT, "q");
        for (int i = 0; i < FILES; i++) {
            fs.file(q, "f" + i, i);
        }
        long version = snapshot();
        for (int i = 0; i < FILES / 2; i++) {
            fs.rename(q, "f" + i, q, "f" + (FILES - 1 - i), Mutation.RenameMode.EXCHANGE);
        }
        long era = fs.namespace().changeAuthority(MOUNT, q, SubtreeAuthority.Action.ACQUIRE, "first", 0).era();
        assertEquals(Reason.FENCED, refusal(() -> {
            var _ = CallContext.PLAIN.withEra(era).call(() -> restore(version, BATCHED, midway(() -> {
                FileName holder = fs.namespace().readDir(MOUNT, Namespace.TRASH_INODE, null, 1, 0).items().getFirst()
                        .name();
                assertEquals(Reason.OVERLOADED,
                        refusal(() -> fs.apply(new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, holder))));
                fs.namespace().changeAuthority(MOUNT, q, SubtreeAuthority.Action.RELEASE, "", era);
            })));
        }));
        fs.namespace().awaitReclaimed();
        assertEquals(0, restore(version, BATCHED, _ -> fs.namespace().awaitReclaimed()).missing());
        assertEquals(PlainTree.read(fs.namespace(), q, version).list().values().stream().map(PlainTree.Node::inode)
                .toList(),
                PlainTree.read(fs.namespace(), q, 0).list().values().stream().map(PlainTree.Node::inode)
                        .toList());
    }

    @Test
    void randomTreesAreRestoredExactlyWhenTheyFit() throws Exception {
        Replay.run(getClass(), "randomTreesAreRestoredExactlyWhenTheyFit", entropy -> {
            for (int run = Integer.getInteger("nokv.runs", 12); run > 0; run--) {
                close();
                fs = NamespaceUnderTest.open();
                restoreRandomTree(entropy);
            }
        });
    }

    private void restoreRandomTree(SeededEntropy entropy) {
        RandomMutations mutations = new RandomMutations(entropy, MOUNT).removingTrees();
        mutate(mutations, 150);
        long version = fs.namespace().snapshotSubtree(MOUNT, ROOT, "").readVersion();
        List<Long> directories = PlainTree.read(fs.namespace(), ROOT, version).list().values().stream()
                .filter(node -> node.type() == FileType.DIRECTORY && node.inode() != ROOT).map(PlainTree.Node::inode)
                .toList();
        mutate(mutations, 1 + entropy.nextInt(100));
        q = ROOT;
        // The tightest limits that the result fits.
        Map<Long, Usage> limits = new TreeMap<>();
        for (long directory : directories) {
            DiskUsage then = fs.namespace().du(MOUNT, directory, version);
            Usage used = new Usage(then.bytes() - fs.namespace().getAttr(MOUNT, directory, version).size(),
                    then.files() + then.directories() - 1);
            if (used.inodes() > 1
                    && refusal(() -> fs.namespace().setQuota(MOUNT, directory, used.bytes(), used.inodes())) == null) {
                limits.put(directory, used);
            }
        }
        int atOnce = entropy.nextInt(2) == 0 ? SubtreeRestore.AT_ONCE : 1 + entropy.nextInt(20);
        limits.forEach((directory, used) -> {
            if (fs.namespace().quota(MOUNT, directory).usedInodes() < used.inodes()) {
                fs.namespace().setQuota(MOUNT, directory, used.bytes(), used.inodes() - 1);
                assertRejected(version, atOnce);
                fs.namespace().setQuota(MOUNT, directory, used.bytes(), used.inodes());
            }
        });
        Set<Long> reported = new TreeSet<>(List.of(0L));
        Map<Long, Quota> before = new TreeMap<>();
        fs.namespace().quotas(MOUNT).forEach(quota -> before.put(quota.scope(), quota));
        RestoreResult result = restore(version, atOnce, changes -> {
            if (reported.add(changes)) {
                for (Quota now : fs.namespace().quotas(MOUNT)) {
                    assertTrue(now.usedInodes() <= Math.max(now.limitInodes(), before.get(now.scope()).usedInodes()),
                            now::toString);
                }
            }
        });
        assertRestored(version);
        reported.add(result.changes());
        assertTrue(atOnce != SubtreeRestore.AT_ONCE || reported.size() <= 2, "a small restore is one transaction");
    }

    private void mutate(RandomMutations mutations, int count) {
        for (int i = 0; i < count; i++) {
            Mutation mutation = mutations.next(0);
            refusal(() -> {
                MutationResult result = fs.apply(mutation);
                if (mutation instanceof Mutation.Create create) {
                    mutations.made(result.entry().inode(), create.inode().type() == FileType.DIRECTORY);
                }
            });
            fs.clock.passMillis(1);
        }
    }
}
