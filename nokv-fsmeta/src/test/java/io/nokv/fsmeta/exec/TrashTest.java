package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.TreeCopy;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole trees removed in one step: where they are then, how they come back, and how they go. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
class TrashTest {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final int DIRECTORIES = 5;
    private static final int FILES = 40;

    private final TestStore store;
    private NamespaceUnderTest fs;

    TrashTest(TestStore store) {
        this.store = store;
        fs = open(HOUR_MILLIS);
    }

    private NamespaceUnderTest open(long trashMillis) {
        return NamespaceUnderTest.open(store::open, ExecutorOptions.DEFAULT.withTrashMillis(trashMillis));
    }

    @AfterEach
    void close() {
        fs.close();
    }

    private void remove(long parent, String name) {
        fs.apply(new Mutation.RemoveSubtree(MOUNT, parent, FileName.of(name)));
    }

    /** A tree with directories, files, and one file that has a name outside, too. */
    private long tree(String name) {
        long top = fs.mkdir(ROOT, name);
        for (int d = 0; d < DIRECTORIES; d++) {
            long below = fs.mkdir(top, "d" + d);
            for (int f = 0; f < FILES; f++) {
                fs.file(below, "f" + f, 10);
            }
        }
        fs.link(fs.file(top, "linked", 7), ROOT, "outside");
        return top;
    }

    private Entry path(String path) {
        return fs.namespace().lookupPath(MOUNT, path.getBytes(StandardCharsets.UTF_8), false, 0);
    }

    private List<Entry> trash() {
        return fs.namespace().readDirPlus(MOUNT, Namespace.TRASH_INODE, null, 100, 0).entries();
    }

    private List<String> scanned() {
        List<String> names = new ArrayList<>();
        try (NamespaceView view = fs.namespace().view(0); var rows = view.scanEntries(MOUNT, EntryRange.ALL, true)) {
            for (Entry entry = rows.next(); entry != null; entry = rows.next()) {
                names.add(entry.name().escaped());
            }
        }
        return names;
    }

    private long usedInodes() {
        return fs.namespace().quota(MOUNT, ROOT).usedInodes();
    }

    private void assertWhole() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
    }

    @Test
    void aRemovedTreeIsInTheTrashAndComesBack() {
        long home = fs.mkdir(ROOT, "home");
        long top = tree("tree");
        fs.rename(ROOT, "tree", home, "tree");
        long used = usedInodes();
        remove(home, "tree");

        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> path("/home/tree")));
        assertEquals(List.of("home", "outside"), scanned());
        assertEquals(new DiskUsage(1, 2, 7), fs.namespace().du(MOUNT, ROOT, 0));
        assertEquals(used + 1, usedInodes(), "the trash counts for the mount, with the directory that keeps the tree");
        Entry kept = trash().getFirst();
        assertEquals("/home", new String(fs.namespace().getXattr(MOUNT, kept.inode(), Namespace.REMOVED_FROM, 0),
                StandardCharsets.UTF_8));
        String place = "/.trash/" + kept.name() + "/tree";
        assertEquals(top, path(place).inode());
        assertEquals(Namespace.TRASH_INODE, path("/.trash").inode());
        assertEquals(Namespace.TRASH_INODE, fs.namespace().lookup(MOUNT, ROOT, FileName.of(".trash"), 0).inode());
        try (NamespaceView view = fs.namespace().view(0)) {
            assertEquals(place, new String(view.pathOf(MOUNT, top), StandardCharsets.UTF_8));
        }
        assertWhole();

        fs.rename(kept.inode(), "tree", home, "again");
        assertEquals(FILES, fs.namespace().readDir(MOUNT, path("/home/again/d1").inode(), null, 100, 0).items().size());
        assertEquals(FILES * DIRECTORIES + 1, fs.namespace().du(MOUNT, ROOT, 0).files());
        assertWhole();
    }

    @Test
    void whatIsOldEnoughGoesAndWhatIsNotStays() {
        tree("old");
        remove(ROOT, "old");
        fs.clock.passMillis(HOUR_MILLIS / 2);
        fs.file(fs.mkdir(ROOT, "young"), "f");
        remove(ROOT, "young");
        fs.clock.passMillis(HOUR_MILLIS / 2);
        fs.reopen();
        fs.namespace().awaitReclaimed();
        assertEquals(1, trash().size());
        assertEquals("young", fs.namespace().readDir(MOUNT, trash().getFirst().inode(), null, 9, 0).items().getFirst()
                .name().escaped());
        remove(Namespace.TRASH_INODE, trash().getFirst().name().escaped());
        fs.namespace().awaitReclaimed();
        assertEquals(List.of(), trash());
        assertEquals(List.of("outside"), scanned());
        assertEquals(1, fs.stat(path("/outside").inode()).linkCount());
        assertEquals(1, usedInodes());
        assertWhole();
    }

    @Test
    void aFullMountTakesRemovals() {
        tree("tree");
        Quota quota = fs.namespace().setQuota(MOUNT, ROOT, 1, usedInodes());
        remove(ROOT, "tree");
        assertEquals(quota.limitInodes() + 1, usedInodes());
        remove(Namespace.TRASH_INODE, trash().getFirst().name().escaped());
        fs.namespace().awaitReclaimed();
        assertEquals(1, usedInodes());
    }

    @Test
    void theTrashItselfIsNotChanged() {
        tree("tree");
        remove(ROOT, "tree");
        assertEquals(Reason.NOT_PERMITTED, NamespaceUnderTest.refusal(() -> fs.mkdir(Namespace.TRASH_INODE, "d")));
        assertEquals(Reason.NOT_PERMITTED,
                NamespaceUnderTest.refusal(() -> fs.rename(ROOT, "outside", Namespace.TRASH_INODE, "d")));
        assertEquals(Reason.NOT_PERMITTED, NamespaceUnderTest.refusal(() -> fs.resize(Namespace.TRASH_INODE, 1)));
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> fs.rmdir(ROOT, ".trash")));
        long own = fs.mkdir(ROOT, ".trash");
        assertEquals(own, path("/.trash").inode(), "an entry of that name comes first");
    }

    @Test
    void nothingComesIntoADirectoryThatWasRemoved() {
        long top = tree("tree");
        long below = path("/tree/d1").inode();
        long outside = path("/outside").inode();
        remove(ROOT, "tree");
        for (int i = 0; i < 2; i++) {
            assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> fs.file(below, "late")));
            assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> fs.link(outside, top, "late")));
            assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> fs.rename(ROOT, "outside", below, "late")));
        }
        try (NamespaceTxn txn = fs.namespace().begin()) {
            long own = txn.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("own"), NewInode.directory(0755))).entry()
                    .inode();
            txn.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("own")));
            assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> txn.apply(
                    new Mutation.Create(MOUNT, own, FileName.of("late"), NewInode.file(0644)))));
        }
        fs.rename(trash().getFirst().inode(), "tree", ROOT, "again");
        fs.file(below, "welcome");
        assertWhole();
    }

    @Test
    void aWatcherOfTheMountHearsThatTheTreeWent() {
        long top = tree("tree");
        try (Watch watch = fs.namespace().watchSubtree(MOUNT, ROOT, 0);
                TreeCopy copy = new TreeCopy(fs.namespace(), MOUNT, ROOT)) {
            copy.follow(0);
            assertEquals(DIRECTORIES + 1, copy.entries(top).size());
            remove(ROOT, "tree");
            remove(Namespace.TRASH_INODE, trash().getFirst().name().escaped());
            fs.namespace().awaitReclaimed();
            List<String> heard = new ArrayList<>();
            for (WatchEvent event = watch.next(0); event != null; event = watch.next(0)) {
                heard.add(event.kind() + " " + event.name());
            }
            assertEquals(List.of("RENAMED_FROM tree", "CHANGED outside"), heard);
            copy.follow(0);
            assertNull(copy.entries(top));
            assertEquals(1, copy.entries(ROOT).size());
        }
    }

    /** A store that its process is cut off from after some commits. */
    private static final class Dying extends ForwardingTxnRunner {
        private final AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);

        Dying(io.nokv.fsmeta.txn.TxnRunner store) {
            super(store);
        }

        @Override
        public Txn begin() {
            return new ForwardingTxn(store.begin()) {
                @Override
                public CommitOutcome commit() {
                    if (left.decrementAndGet() < 0) {
                        throw new NokvException(FailureCode.CLOSED, "the process is gone");
                    }
                    return txn.commit();
                }
            };
        }
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void whoeverComesAfterACrashGoesOn() {
        fs.close();
        for (int commits = 1; commits < 4; commits++) {
            Dying[] dying = new Dying[1];
            fs = NamespaceUnderTest.open(ports -> dying[0] = new Dying(store.open(ports)),
                    ExecutorOptions.DEFAULT.withTrashMillis(0));
            long top = tree("tree");
            // More than the reclaimer takes in so few commits.
            for (int i = 0; i < 1_200; i++) {
                fs.file(top, "more" + i);
            }
            dying[0].left.set(commits);
            remove(ROOT, "tree");
            fs.namespace().awaitReclaimed();
            assertTrue(usedInodes() > 1, "after " + commits + " commits");
            fs.namespace().close();
            dying[0].left.set(Integer.MAX_VALUE);
            fs.crash();
            fs.namespace().awaitReclaimed();
            assertEquals(1, usedInodes());
            assertEquals(List.of("outside"), scanned());
            assertWhole();
            fs.close();
        }
        fs = open(0);
    }
}
