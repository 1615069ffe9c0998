package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Concurrent transactions that create the same missing parent directories. */
class ImplicitParentsTest {
    private static final int WORKERS = 8;
    private static final NewInode FILE = new NewInode(FileType.FILE, 0644, 0, 0, 10, 0, new NewInode.Times(1, 2, 3),
            null);

    private NamespaceUnderTest fs;
    private final List<NamespaceTxn> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(NamespaceTxn::close);
        if (fs != null) {
            try (NamespaceUnderTest closed = fs) {
                assertEquals(List.of(), closed.namespace().checkUsage(MOUNT, false, _ -> {}).differences());
                closed.stop();
                assertEquals(List.of(), Fsck.findings(closed.runner.latest(), 10));
            }
        }
    }

    private NamespaceTxn begin() {
        opened.add(fs.namespace().begin());
        return opened.getLast();
    }

    /** Returns the directory of a path, and creates the missing ones. */
    private static long directory(NamespaceTxn txn, String path) {
        long at = ROOT;
        for (String name : path.split("/", -1)) {
            Entry found = txn.batchLookup(MOUNT, List.of(new EntryKey(at, FileName.of(name)))).getFirst();
            at = (found != null
                    ? found
                    : txn.createParent(new Mutation.Create(MOUNT, at, FileName.of(name), NewInode.directory(0755)))
                            .entry())
                    .inode();
        }
        return at;
    }

    private static long insert(NamespaceTxn txn, String directory, String name) {
        return txn.apply(new Mutation.Create(MOUNT, directory(txn, directory), FileName.of(name), FILE)).entry()
                .inode();
    }

    private void commit(String directory, String name) {
        NamespaceTxn txn = begin();
        insert(txn, directory, name);
        txn.commit();
    }

    private static Map<String, Entry> tree(NamespaceView view) {
        Map<Long, String> paths = new TreeMap<>(Map.of(ROOT, ""));
        Map<String, Entry> tree = new TreeMap<>();
        for (NamespaceView.TreeEntry at : ModelHistory.all(view.walk(MOUNT, ROOT, 0))) {
            String path = paths.get(at.entry().parent()) + "/" + at.entry().name();
            paths.put(at.entry().inode(), path);
            tree.put(path, at.entry());
        }
        return tree;
    }

    private Map<String, Entry> tree() {
        try (NamespaceView view = fs.namespace().view(0)) {
            return tree(view);
        }
    }

    private void assertPaths(String... paths) {
        assertEquals(List.of(paths), List.copyOf(tree().keySet()));
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void allWorkersCommitAndWatchesSeeEachEntryCreatedOnce(Deployment deployment) throws Exception {
        fs = deployment.open();
        int inodes = 2 + 2 + 2 * WORKERS;
        fs.namespace().setQuota(MOUNT, ROOT, 10 * 2 * WORKERS, inodes);
        fs.namespace().columnIndexes().create(MOUNT, "names", "files",
                List.of(new ColumnIndex.Key(IndexedColumn.NAME, false)));
        fs.namespace().columnIndexes().create(MOUNT, "times", "files",
                List.of(new ColumnIndex.Key(IndexedColumn.MTIME, false)));
        fs.node(0).awaitIndexes();
        Map<String, Long> files = new TreeMap<>();
        try (Namespace.Watch watch = fs.namespace().watchSubtree(MOUNT, ROOT, 0)) {
            for (int worker = 0; worker < WORKERS; worker++) {
                NamespaceTxn txn = begin();
                for (String directory : List.of("out/day", "out/day/part" + worker % 2)) {
                    files.put("/" + directory + "/f" + worker, insert(txn, directory, "f" + worker));
                }
            }
            Together.run(WORKERS, worker -> opened.get(worker).commit());

            Map<String, Entry> tree = tree();
            assertEquals(inodes, tree.size());
            files.forEach((path, inode) -> {
                assertEquals(inode, tree.get(path).inode());
                assertEquals(3, tree.get(path).attributes().ctimeNs());
            });
            List<String> events = new ArrayList<>();
            for (int i = 0; i < inodes; i++) {
                WatchEvent event = watch.next(60_000);
                events.add(event.kind() + " " + event.parent() + "/" + event.name() + " " + event.inode());
            }
            assertEquals(tree.values().stream().map(e -> "CREATED " + e.parent() + "/" + e.name() + " " + e.inode())
                    .sorted().toList(), events.stream().sorted().toList());
            assertEquals(null, watch.next(0));
        }
        assertEquals(new Quota(MOUNT, ROOT, 10 * 2 * WORKERS, inodes, 10 * 2 * WORKERS, inodes),
                fs.namespace().quota(MOUNT, ROOT));
    }

    @Test
    void largeTransactionsMergeAndTotalsStayRight() {
        fs = NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 500),
                ExecutorOptions.DEFAULT.withTotals(new TotalsOptions(10, 60_000, 1_000, 2, 1_000)));
        long filler = fs.mkdir(ROOT, "filler");
        IntStream.range(0, 80).forEach(i -> fs.mkdir(filler, "d" + i));
        fs.awaitBackground();
        NamespaceTxn late = begin();
        IntStream.range(0, 1_200).forEach(i -> insert(late, "out/" + i % 3, "f" + i));
        commit("out/1", "first");
        Map<String, Entry> before = tree();
        try (Namespace.Watch watch = fs.namespace().watch(MOUNT, before.get("/out/1").inode(), 0, 10)) {
            late.commit();
            for (int i = 1; i < 1_200; i += 3) {
                assertEquals("f" + i, watch.next(0).name().toString());
            }
            assertEquals(null, watch.next(0));
        }
        assertEquals(before.size() + 2 + 1_200, tree().size());
        try (NamespaceView view = fs.namespace().view(0)) {
            assertTrue(WalkedTotals.compare(view, ROOT), "the totals were not used");
            WalkedTotals.compare(view, before.get("/out").inode());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_SERVER", "STAGED"})
    void renamedAndLinkedEntriesAreMergedIntoTheQuotaOfTheCommittedDirectory(Deployment deployment) {
        fs = deployment.open();
        long file = fs.file(ROOT, "file", 5);
        fs.file(fs.mkdir(ROOT, "tree"), "below", 7);
        NamespaceTxn txn = begin();
        long out = directory(txn, "out");
        txn.apply(new Mutation.Link(MOUNT, file, out, FileName.of("link")));
        txn.apply(new Mutation.Rename(MOUNT, ROOT, FileName.of("tree"), MOUNT, out, FileName.of("moved"),
                Mutation.RenameMode.NO_REPLACE));
        commit("out", "first");
        long committed = tree().get("/out").inode();
        fs.namespace().setQuota(MOUNT, committed, 100, 0);
        txn.commit();
        assertPaths("/file", "/out", "/out/first", "/out/link", "/out/moved", "/out/moved/below");
        assertEquals(new Quota(MOUNT, committed, 100, 0, 22, 4), fs.namespace().quota(MOUNT, committed));
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_SERVER", "STAGED"})
    void aMoveToTheLatestVersionMergesAndARollbackKeepsEarlierEntries(Deployment deployment) {
        fs = deployment.open();
        NamespaceTxn txn = begin();
        insert(txn, "out/a", "kept");
        int savepoint = txn.mark();
        commit("out/a", "first");
        txn.restartAt(txn.mark());
        insert(txn, "out/a", "undone");
        assertEquals(Set.of("/out", "/out/a", "/out/a/first", "/out/a/kept", "/out/a/undone"), tree(txn).keySet());
        txn.rollbackTo(savepoint);
        assertEquals(Set.of("/out", "/out/a", "/out/a/first", "/out/a/kept"), tree(txn).keySet());
        insert(txn, "out/b", "later");
        int unchanged = txn.mark();
        txn.apply(new Mutation.SetAttr(MOUNT, directory(txn, "out/b"), 0700, null, null, null, null, null, null));
        txn.rollbackTo(unchanged);
        commit("out/b", "second");
        txn.commit();
        assertPaths("/out", "/out/a", "/out/a/first", "/out/a/kept", "/out/b", "/out/b/later", "/out/b/second");
    }

    @Test
    void aTransactionWithManyParentsMergesWhenItMoves() {
        fs = Deployment.SINGLE_SERVER.open();
        NamespaceTxn txn = begin();
        for (int i = 0; i < 200; i++) {
            insert(txn, "d" + i, "own");
            if (i >= 150 && i % 10 == 0) {
                commit("d" + i, "other");
                txn.restartAt(txn.mark());
            }
        }
        txn.commit();
        assertEquals(2 * 200 + 5, tree().size());
    }

    /** Checks that the transaction fails and changes nothing, both at its commit and after a move to the latest version. */
    private void assertConflict(Consumer<NamespaceTxn> own, Runnable other) {
        NamespaceTxn committing = begin();
        NamespaceTxn moving = begin();
        own.accept(committing);
        own.accept(moving);
        other.run();
        Map<String, Entry> before = tree();
        assertEquals(Reason.CONFLICT, refusal(committing::commit));
        refusal(() -> moving.restartAt(moving.mark()));
        assertEquals(Reason.CONFLICT, refusal(moving::commit));
        assertEquals(before, tree());
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_SERVER", "STAGED"})
    void realConflictsStillFail(Deployment deployment) {
        fs = deployment.open();
        assertConflict(txn -> insert(txn, "same/deep", "f"), () -> commit("same/deep", "f"));
        assertConflict(txn -> insert(txn, "file", "f"), () -> fs.file(ROOT, "file"));
        assertConflict(
                txn -> txn.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("named"), NewInode.directory(0755))),
                () -> commit("named", "other"));
        assertConflict(txn -> txn.apply(new Mutation.SetXattr(MOUNT, directory(txn, "tagged"), XattrName.of("user.a"),
                new byte[1], Mutation.XattrMode.ANY)), () -> commit("tagged", "other"));
        assertConflict(txn -> {
            insert(txn, "temporary", "f");
            txn.apply(new Mutation.Unlink(MOUNT, directory(txn, "temporary"), FileName.of("f")));
        }, () -> commit("temporary", "f"));
        long shared = fs.file(ROOT, "shared");
        assertConflict(txn -> {
            insert(txn, "updated", "f");
            txn.apply(new Mutation.SetAttr(MOUNT, shared, 0600, null, null, null, null, null, null));
        }, () -> {
            commit("updated", "other");
            fs.resize(shared, 1);
        });
        fs.file(ROOT, "replaced");
        assertConflict(txn -> {
            txn.apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of("replaced")));
            insert(txn, "replaced", "f");
        }, () -> {
            fs.unlink(ROOT, "replaced");
            commit("replaced", "other");
        });
        fs.namespace().setQuota(MOUNT, ROOT, 0, fs.namespace().quota(MOUNT, ROOT).usedInodes() + 2);
        assertConflict(txn -> insert(txn, "full", "f"), () -> commit("full", "other"));
    }

    private static Consumer<NamespaceTxn> insertAs(int uid, String directory, String name) {
        return txn -> CallContext.of(new Identity(uid, uid, Set.of(), 0)).call(() -> insert(txn, directory, name));
    }

    @Test
    void permissionsOfTheCommittedDirectoryApply() {
        fs = Deployment.SINGLE_SERVER.open();
        fs.apply(new Mutation.SetAttr(MOUNT, ROOT, 0777, null, null, null, null, null, null));
        NamespaceTxn sameUser = begin();
        insertAs(1, "out", "same").accept(sameUser);
        assertConflict(insertAs(2, "out", "foreign"), () -> {
            NamespaceTxn first = begin();
            insertAs(1, "out", "first").accept(first);
            first.commit();
        });
        sameUser.commit();
        assertNotNull(tree().get("/out/same"));

        assertConflict(insertAs(1, "group", "f"),
                () -> fs.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("group"), NewInode.directory(02777))));
        assertConflict(insertAs(1, "acl", "f"), () -> {
            long directory = fs.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("acl"), NewInode.directory(0777)))
                    .entry().inode();
            fs.apply(new Mutation.SetXattr(MOUNT, directory, PosixAcl.DEFAULT, ModelAcls.MINIMAL,
                    Mutation.XattrMode.ANY));
        });
    }
}
