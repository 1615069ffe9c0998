package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.JournalMark;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The changes that a journal records, and how long it keeps them. */
class JournalTest {
    private static final XattrName LABEL = XattrName.of("user.label");

    private static NamespaceUnderTest journaled(NamespaceUnderTest fs) {
        fs.namespace().journals().set(MOUNT, 0, 0);
        return fs;
    }

    static String show(JournalEntry e) {
        return e.kind() + (e.cause() == JournalEntry.Cause.NONE ? "" : "/" + e.cause())
                + (e.oldPath() == null ? "" : " " + PlainTree.text(e.oldPath()))
                + (e.path() == null ? "" : " " + PlainTree.text(e.path()));
    }

    private static List<String> after(NamespaceUnderTest fs, long version) {
        return JournalReplay.read(fs.namespace(), JournalQuery.afterVersion(version)).stream().map(JournalTest::show)
                .toList();
    }

    private static void expect(NamespaceUnderTest fs, Runnable action, String... changes) {
        long version = fs.namespace().readVersion();
        action.run();
        assertEquals(List.of(changes), after(fs, version));
    }

    private static Mutation create(long parent, String name, NewInode inode) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name), inode);
    }

    private static Mutation label(long inode, byte[] value) {
        return new Mutation.SetXattr(MOUNT, inode, LABEL, value, Mutation.XattrMode.ANY);
    }

    private static Mutation move(long from, String name, long to, String toName) {
        return new Mutation.Rename(MOUNT, from, FileName.of(name), MOUNT, to, FileName.of(toName),
                Mutation.RenameMode.REPLACE);
    }

    private static long journalRows(NamespaceUnderTest fs) {
        long count = 0;
        try (View.Rows rows = fs.runner.latest().scan(JournalKeys.all(1), Bytes.prefixEnd(JournalKeys.all(1)), false)) {
            while (rows.next()) {
                count++;
            }
        }
        return count;
    }

    @Test
    void eachOperationHasItsDocumentedRows() {
        try (NamespaceUnderTest fs = journaled(TestStore.KV.namespace())) {
            long a = fs.mkdir(ROOT, "a");
            long f = fs.file(a, "f", 5);
            expect(fs, () -> fs.resize(f, 9), "UPDATE /a/f");
            JournalEntry resized = JournalReplay.read(fs.namespace(), JournalQuery.ALL).getLast();
            assertEquals(List.of(5L, 9L),
                    List.of(resized.before().attributes().size(), resized.after().attributes().size()));
            expect(fs, () -> fs.rename(ROOT, "a", ROOT, "b"), "RENAME /a /b");
            expect(fs, () -> fs.link(f, ROOT, "g"), "CREATE/LINK /g", "UPDATE /b/f");
            expect(fs, () -> fs.resize(f, 1), "UPDATE /g", "UPDATE /b/f");
            expect(fs, () -> fs.unlink(ROOT, "g"), "UPDATE /b/f", "DELETE /g");
            expect(fs, () -> fs.namespace().transact(List.of(create(a, "h", NewInode.file(0644)),
                    label(Mutation.resultOf(0), new byte[]{1})), null), "CREATE /b/h");
            expect(fs, () -> fs.rename(a, "f", a, "h", Mutation.RenameMode.EXCHANGE), "RENAME/EXCHANGE /b/f /b/h",
                    "RENAME/EXCHANGE /b/h /b/f");
            expect(fs, () -> fs.rename(a, "f", a, "h"), "DELETE /b/h", "RENAME /b/f /b/h");
            expect(fs, () -> fs.namespace().cloneSubtree(MOUNT, a, 0, ROOT, FileName.of("c"), _ -> {}),
                    "CREATE/CLONE /c",
                    "CREATE/CLONE /c/h");
            expect(fs, () -> fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("b"))), "DELETE/TRASH /b");
            String inTrash = JournalReplay.read(fs.namespace(), JournalQuery.ALL).getLast().details().get("trash_path");
            Entry trashed = fs.namespace().lookupPath(MOUNT, inTrash.getBytes(UTF_8), false, 0);
            expect(fs, () -> fs.file(ROOT, "x"), "CREATE /x");
            expect(fs, () -> fs.rename(trashed.parent(), "b", ROOT, "back"), "CREATE/RESTORE /back",
                    "CREATE/RESTORE /back/h");
            expect(fs, () -> fs.apply(label(ROOT, new byte[]{2})), "UPDATE /");
            expect(fs, () -> fs.namespace().transact(List.of(create(ROOT, "t", NewInode.directory(0755)),
                    create(Mutation.resultOf(0), "u", NewInode.file(0644)), move(ROOT, "t", a, "v")), null),
                    "CREATE /t",
                    "CREATE /t/u", "RENAME /t /back/v");
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void theJournalReplaysToTheTree(Deployment deployment) throws Exception {
        Replay.run(JournalTest.class, "theJournalReplaysToTheTree", entropy -> {
            Random random = new Random(entropy.nextLong());
            try (NamespaceUnderTest fs = deployment.open()) {
                IntStream.range(0, 5).forEach(_ -> randomTransaction(fs, random));
                JournalReplay copy = new JournalReplay(journaled(fs).namespace());
                long earlier = fs.namespace().readVersion();
                // Each step walks the tree, which takes a query per directory in PostgreSQL.
                int steps = Tier.size(60, deployment == Deployment.POSTGRES ? Tier.soak(300, 1_500) : 1_500);
                for (int step = 0; step < steps; step++) {
                    fs.clock.passMillis(1);
                    long version = earlier;
                    switch (random.nextInt(14)) {
                        case 0 -> refusal(() -> fs.namespace().cloneSubtree(MOUNT, any(fs, random, true), 0, ROOT,
                                FileName.of("n" + random.nextInt(4)), _ -> {}));
                        case 1 -> refusal(() -> fs.namespace().restoreSubtree(MOUNT, ROOT, version,
                                RestoreResult.Missing.RECREATE, _ -> {}));
                        case 2 -> earlier = fs.namespace().readVersion();
                        case 3 -> fs.reopen();
                        case 4 -> copy.catchUpAndCompare(fs.namespace());
                        default -> randomTransaction(fs, random);
                    }
                }
                copy.catchUpAndCompare(fs.namespace());
                assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
            }
        });
    }

    private static long any(NamespaceUnderTest fs, Random random, boolean directory) {
        try (NamespaceView view = fs.namespace().view(0)) {
            return any(entries(view), random, directory);
        }
    }

    private static long any(List<Entry> entries, Random random, boolean directory) {
        List<Entry> some = entries.stream().filter(entry -> entry.attributes().isDirectory() == directory).toList();
        return some.isEmpty() || random.nextInt(6) == 0 ? ROOT : some.get(random.nextInt(some.size())).inode();
    }

    /** Returns the entries of the mount and of the removed trees. */
    private static List<Entry> entries(NamespaceView view) {
        List<Entry> all = new ArrayList<>();
        for (long top : List.of(ROOT, Namespace.TRASH_INODE)) {
            refusal(() -> {
                try (Rows<TreeEntry> rows = view.walk(MOUNT, top, 0)) {
                    for (TreeEntry next = rows.next(); next != null && all.size() < 400; next = rows.next()) {
                        if (top == ROOT || next.depth() > 1) {
                            all.add(next.entry());
                        }
                    }
                }
            });
        }
        return all;
    }

    static void randomTransaction(NamespaceUnderTest fs, Random random) {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            int mark = txn.mark();
            for (int left = 1 + random.nextInt(8); left > 0; left--) {
                List<Entry> entries = entries(txn);
                long directory = any(entries, random, true);
                FileName name = FileName.of("n" + random.nextInt(4));
                Entry e = entries.isEmpty() ? null : entries.get(random.nextInt(entries.size()));
                Mutation mutation = switch (e == null ? 0 : random.nextInt(13)) {
                    case 0, 1, 2 -> new Mutation.Create(MOUNT, directory, name, NewInode.directory(0755));
                    case 3, 4 -> new Mutation.Create(MOUNT, directory, name,
                            new NewInode(FileType.FILE, 0644, 0, 0, random.nextInt(1_000), 0, null, null));
                    case 5, 6, 7 -> new Mutation.Rename(MOUNT, e.parent(), e.name(), MOUNT, directory, name,
                            random.nextInt(3) == 0 ? Mutation.RenameMode.EXCHANGE : Mutation.RenameMode.REPLACE);
                    case 8 -> new Mutation.Link(MOUNT, any(entries, random, false), directory, name);
                    case 9 -> label(e.inode(), new byte[]{(byte) random.nextInt()});
                    case 10 ->
                        new Mutation.SetAttr(MOUNT, e.inode(), random.nextInt(0777), null, null,
                                e.attributes().isDirectory() ? null : Long.valueOf(random.nextInt(1_000)), null, null,
                                null);
                    case 11 -> e.attributes().isDirectory()
                            ? new Mutation.RemoveDir(MOUNT, e.parent(), e.name())
                            : new Mutation.Unlink(MOUNT, e.parent(), e.name());
                    default -> new Mutation.RemoveSubtree(MOUNT, e.parent(), e.name());
                };
                refusal(() -> txn.apply(mutation));
                if (random.nextInt(15) == 0) {
                    txn.rollbackTo(mark);
                }
            }
            refusal(txn::commit);
        }
    }

    @Test
    void commitsThatWereNotResolvedBeforeALongOutageKeepTheirPaths() {
        try (NamespaceUnderTest fs = journaled(NamespaceUnderTest.spread(TestStore.KV::open, 2))) {
            long start = fs.namespace().readVersion();
            // Node 0 leads the mount, so nothing is resolved while it is down.
            fs.node(0).close();
            fs.avoid(0);
            long a = fs.mkdir(ROOT, "a");
            fs.file(a, "f");
            fs.rename(ROOT, "a", ROOT, "b");
            fs.unlink(a, "f");
            fs.rmdir(ROOT, "b");
            assertTrue(fs.node(1).neededVersions().allFrom() <= start, "the safe point of a cluster stays below them");
            fs.crash(0);
            assertEquals(List.of("CREATE /a", "CREATE /a/f", "RENAME /a /b", "DELETE /b/f", "DELETE /b"),
                    after(fs, start));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KV", "POSTGRES"})
    @Tag(Tier.SYSTEM_CASES)
    void garbageCollectionSparesWhatIsNotResolved(TestStore store) {
        // A namespace that is only looked at does no background work.
        try (NamespaceUnderTest fs = journaled(store.namespace())) {
            fs.stop();
            NamespaceExecutor passive = NamespaceExecutor.start(fs.runner, fs.ports,
                    ExecutorOptions.DEFAULT.withTrashMillis(Long.MAX_VALUE));
            long start = passive.readVersion();
            long a = passive.apply(create(ROOT, "a", NewInode.directory(0755)), null).entry().inode();
            passive.apply(create(a, "f", NewInode.file(0644)), null);
            passive.apply(move(ROOT, "a", ROOT, "b"), null);
            passive.apply(new Mutation.Unlink(MOUNT, a, FileName.of("f")), null);
            passive.close();
            store.collect(fs);
            store.collect(fs);
            fs.crash();
            assertEquals(List.of("CREATE /a", "CREATE /a/f", "RENAME /a /b", "DELETE /b/f"), after(fs, start));
        }
    }

    /**
     * This store ignores what the journal needs, so it loses its log as the restore of a cluster does.
     *
     * @param keepsHead whether the version of the journal's head stays readable, so that only the versions of the rows show the change
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostChangeLogLeavesAGapAndExpiresTheConsumers(boolean keepsHead) {
        try (NamespaceUnderTest fs = journaled(NamespaceUnderTest.spread(TestStore.KV::open, 2))) {
            long start = fs.namespace().journals().createConsumer(MOUNT, "c", ROOT, 0, false).afterVersion();
            fs.node(0).close();
            fs.avoid(0);
            fs.file(ROOT, "lost");
            long head = fs.node(1).neededVersions().allFrom();
            assertTrue(head <= start);
            fs.runner.history().protect(() -> new NeededVersions(Long.MAX_VALUE, keepsHead ? List.of(head) : List.of()),
                    () -> Long.MAX_VALUE);
            TestStore.KV.collect(fs);
            fs.crash(0);
            fs.file(ROOT, "later");
            assertEquals(List.of(JournalEntry.Kind.GAP, JournalEntry.Kind.CREATE),
                    JournalReplay.read(fs.namespace(), JournalQuery.ALL).stream().map(JournalEntry::kind).toList());
            assertEquals(Reason.WATCH_EXPIRED, refusal(() -> after(fs, start)));
            assertEquals(Reason.WATCH_EXPIRED,
                    refusal(() -> fs.namespace().journals().claim(MOUNT, "c", ChangeClaim.of(1))));
        }
    }

    @Test
    void startingAJournalAbortsNoTransactionAndRecordsIt() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace(); NamespaceTxn txn = fs.namespace().begin()) {
            txn.apply(create(ROOT, "early", NewInode.file(0644)));
            JournalInfo journal = fs.namespace().journals().set(MOUNT, 0, 0);
            txn.commit();
            assertEquals(List.of("CREATE /early"), after(fs, journal.completeAfter()));
            assertEquals(Reason.WATCH_EXPIRED, refusal(() -> after(fs, journal.completeAfter() - 1)));
        }
    }

    @Test
    void aRestoredDirectoryHasItsRestoredPath() {
        try (NamespaceUnderTest fs = journaled(TestStore.KV.namespace())) {
            long a = fs.mkdir(ROOT, "a");
            long version = fs.namespace().readVersion();
            fs.rename(ROOT, "a", ROOT, "b");
            fs.file(a, "f");
            fs.unlink(a, "f");
            fs.rmdir(ROOT, "b");
            fs.namespace().restoreSubtree(MOUNT, ROOT, version, RestoreResult.Missing.RECREATE, _ -> {});
            long restored = fs.namespace().lookupPath(MOUNT, "/a".getBytes(UTF_8), false, 0).inode();
            expect(fs, () -> fs.file(restored, "g"), "CREATE /a/g");
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theJournalOfARetiredMountHoldsNoOldVersions() {
        try (NamespaceUnderTest fs = journaled(TestStore.KV.namespace())) {
            fs.file(ROOT, "f");
            fs.namespace().retireMount(MOUNT);
            fs.namespace().registerMount("other");
            long version = fs.namespace().readVersion();
            Await.until("the journal has moved on", () -> {
                fs.clock.passMillis(11_000);
                fs.namespace().setQuota("other", ROOT, fs.clock.wallMillis(), 0);
                return fs.node(0).neededVersions().allFrom() > version;
            });
        }
    }

    @Test
    void aMountWithoutAJournalWritesNothingForIt() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            fs.namespace().registerMount("other");
            fs.namespace().journals().set("other", 0, 0);
            long start = fs.namespace().readVersion();
            fs.file(ROOT, "f");
            try (CommitLog.Changes log = fs.runner.commitLog().changes(start, fs.runner.readVersion())) {
                assertTrue(log.next());
                assertNull(JournalMark.of(log.annotation()));
            }
            assertEquals(0, journalRows(fs));
            assertEquals(Reason.NOT_FOUND, refusal(() -> after(fs, start)));
            assertEquals(List.of(), fs.namespace().journals().read("other", JournalQuery.ALL, 10));
        }
    }

    @Test
    void aCommitOfManyPagesIsResumedWithoutGapsOrRepeats() {
        int files = 60;
        try (Nodes nodes = new Nodes()) {
            nodes.node(0).journals().set(MOUNT, 0, 0);
            JournalReplay copy = new JournalReplay(nodes.node(1));
            List<Operation> steps = new ArrayList<>();
            for (int i = 0; i < files; i++) {
                steps.add(create(ROOT, "f" + i, NewInode.file(0644)));
                steps.add(label(Mutation.resultOf(2 * i), new byte[60_000]));
            }
            // The leader loses its mount between two transactions of this commit's changes.
            nodes.beforeNextCommit(0, () -> nodes.spread.split(Keys.mountPrefix(1), 2));
            nodes.node(1).transact(steps, null);
            copy.catchUpAndCompare(nodes.node(1));
            assertEquals(files, nodes.node(1).journals().find(MOUNT).changes());
        }
    }

    @Test
    void oversizedAttributesAndPathsDoNotStopTheJournal() {
        try (NamespaceUnderTest fs = journaled(TestStore.KV.namespace())) {
            long deep = ROOT;
            for (int i = 0; i < 70; i++) {
                deep = fs.mkdir(deep, "d".repeat(255));
            }
            long f = fs.file(deep, "f");
            for (int i = 0; i < 5; i++) {
                fs.apply(new Mutation.SetXattr(MOUNT, f, XattrName.of("user." + i), new byte[60_000],
                        Mutation.XattrMode.ANY));
            }
            List<JournalEntry> all = JournalReplay.read(fs.namespace(), JournalQuery.ALL);
            assertEquals(76, all.size());
            assertNull(all.getLast().path());
            assertEquals(4, all.getLast().before().xattrs().size());
            assertNull(all.getLast().after().xattrs());
            byte[] prefix = all.get(9).path();
            assertEquals(all.stream().filter(e -> e.path() != null && Bytes.startsWith(e.path(), prefix)).count(),
                    JournalReplay.read(fs.namespace(), JournalQuery.ALL.withPathPrefix(prefix)).size());
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theOldestChangesAreDeletedBySizeAndByAge() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            Journals journals = fs.namespace().journals();
            long start = journals.set(MOUNT, 60_000, 2_000).completeAfter();
            for (int i = 0; i < 40; i++) {
                fs.file(ROOT, "f" + i);
                journals.find(MOUNT);
            }
            Await.until("the size limit holds", () -> journals.find(MOUNT).bytes() <= 2_000);
            JournalInfo trimmed = journals.find(MOUNT);
            assertEquals(Reason.WATCH_EXPIRED, refusal(() -> after(fs, start)));
            List<String> kept = after(fs, trimmed.completeAfter());
            assertEquals(trimmed.changes(), kept.size());
            assertEquals("CREATE /f39", kept.getLast());
            fs.clock.passMillis(61_000);
            Await.until("all changes have expired", () -> journals.find(MOUNT).changes() == 0);
            assertEquals(0, journals.find(MOUNT).bytes());
            assertEquals(1, journalRows(fs), "only the head is left");
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aDroppedJournalAndThatOfAPurgedMountLeaveNothing() {
        try (NamespaceUnderTest fs = journaled(TestStore.KV.namespace())) {
            Journals journals = fs.namespace().journals();
            journals.createConsumer(MOUNT, "c", ROOT, 0, false);
            expect(fs, () -> fs.file(ROOT, "f"), "CREATE /f");
            journals.drop(MOUNT);
            journals.set(MOUNT, 0, 0);
            assertEquals(List.of(), journals.read(MOUNT, JournalQuery.ALL, 10));
            assertEquals(List.of(), journals.consumers(MOUNT));
            Await.until("the first journal is deleted", () -> journalRows(fs) == 1);
            fs.namespace().retireMount(MOUNT);
            fs.namespace().purgeMount(MOUNT);
            Await.until("the journal is deleted", () -> journalRows(fs) == 0);
            assertNull(journals.find(MOUNT));
            assertFalse(fs.runner.history().holds().stream().anyMatch(hold -> hold.holder().equals("journal")));
            assertEquals(Reason.MOUNT_RETIRED, refusal(() -> journals.set(MOUNT, 0, 0)));
        }
    }
}
