package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Drafts, merges, and diffs and rollbacks by path. {@link DraftModelTest} has the combinations. */
class DraftsTest {
    private NamespaceUnderTest fs = TestStore.KV.namespace();
    private long ds;
    private long work;

    @AfterEach
    void close() {
        fs.stop();
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 5));
        fs.close();
    }

    private void reopenAs(NamespaceUnderTest other) {
        fs.close();
        fs = other;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private long inode(String path) {
        return fs.namespace().lookupPath(MOUNT, bytes(path), false, 0).inode();
    }

    private void createDraft() {
        ds = fs.mkdir(ROOT, "ds");
        long train = fs.mkdir(ds, "train");
        fs.file(train, "a", 1);
        fs.file(train, "b", 2);
        fs.file(ds, "readme", 3);
        work = fs.namespace().drafts().create(MOUNT, ds, 0, ROOT, FileName.of("work"), _ -> {}).inode();
    }

    private MergeResult merge(Winner winner) {
        return fs.namespace().drafts().merge(MOUNT, work, MergeOptions.DEFAULT.withWinner(winner), _ -> {});
    }

    private RollbackResult rollback(String path, long version) {
        return fs.namespace().rollback(MOUNT, bytes(path), version, _ -> {});
    }

    private void removeTree(long parent, String name) {
        fs.apply(new Mutation.RemoveSubtree(MOUNT, parent, FileName.of(name)));
    }

    private String sizes(long top) {
        return sizes(top, 0);
    }

    private String sizes(long top, long version) {
        return PlainTree.read(fs.namespace(), top, version).list().entrySet().stream().skip(1)
                .map(entry -> entry.getKey() + (entry.getValue().type() == FileType.FILE
                        ? "=" + entry.getValue().size()
                        : ""))
                .collect(Collectors.joining(" "));
    }

    private List<String> diff(TreeRef before, TreeRef after) {
        List<String> found = new ArrayList<>();
        try (Rows<Difference> rows = fs.namespace().diffTrees(before, after, _ -> {})) {
            for (Difference d = rows.next(); d != null; d = rows.next()) {
                found.add(d.kind() + " " + PlainTree.text(d.pathAfter() == null ? d.pathBefore() : d.pathAfter()));
            }
        }
        return found;
    }

    @ParameterizedTest
    @EnumSource(Deployment.class)
    @Tag(Tier.SYSTEM_CASES)
    void aMergeKeepsAColleaguesNewerFileAndTheInodesOfTheOrigin(Deployment deployment) {
        reopenAs(deployment.open());
        createDraft();
        long a = inode("/ds/train/a");
        long b = inode("/ds/train/b");
        fs.link(b, ROOT, "outside");
        fs.rename(work, "train", work, "val");
        fs.resize(inode("/work/val/b"), 20);
        fs.file(work, "new", 4);
        fs.file(ds, "colleague", 5);

        MergeResult result = merge(Winner.NONE);

        assertTrue(result.merged());
        assertEquals(3, result.changes());
        assertEquals("colleague=5 new=4 readme=3 val val/a=1 val/b=20", sizes(ds));
        assertEquals("colleague=5 readme=3 train train/a=1 train/b=2", sizes(ds, result.commitVersion() - 1));
        assertEquals(List.of(ds, a), List.of(inode("/ds"), inode("/ds/val/a")));
        assertEquals(List.of(2L, 2L), List.of(fs.stat(b).size(), fs.stat(b).linkCount()));
        assertEquals(0, merge(Winner.NONE).changes());
    }

    @ParameterizedTest
    @EnumSource(Deployment.class)
    @Tag(Tier.SYSTEM_CASES)
    void aPartialDraftChangesOnlyItsEntriesAndSeesEveryChangeOfItsOrigin(Deployment deployment) {
        reopenAs(deployment.open());
        createDraft();
        Drafts drafts = fs.namespace().drafts();
        drafts.drop(MOUNT, work, false);
        BiFunction<Long, List<String>, Long> create = (version, paths) -> drafts.createPartial(MOUNT, ds, version, ROOT,
                FileName.of("part-" + fs.namespace().readVersion()), paths.stream().map(DraftsTest::bytes).toList(),
                _ -> {}).inode();
        MergeOptions unchanged = MergeOptions.DEFAULT.requiringUnchangedOrigin(true);
        work = create.apply(0L, List.of("train/a", "missing", "read"));
        assertEquals("train train/a=1", sizes(work));
        fs.file(work, "new", 4);
        assertEquals(1, drafts.merge(MOUNT, work, unchanged, _ -> {}).changes());
        assertEquals("new=4 readme=3 train train/a=1 train/b=2", sizes(ds));

        long before = fs.namespace().readVersion();
        work = create.apply(before, List.of("train"));
        removeTree(work, "train");
        assertEquals(1, merge(Winner.NONE).conflicts().size());
        fs.resize(inode("/ds/readme"), 30);
        List<Executable> rejected = List.of(() -> drafts.merge(MOUNT, work, unchanged, _ -> {}),
                () -> assertEquals(0, create.apply(before, List.of())),
                () -> assertEquals(0, create.apply(0L, List.of("train/../readme"))),
                () -> assertEquals(0, create.apply(0L, List.of("a/".repeat(Drafts.MAX_SELECTED_BYTES / 2) + "a"))));
        assertEquals(List.of(Reason.CONDITION_FAILED, Reason.CONDITION_FAILED, Reason.INVALID_NAME, Reason.TOO_LARGE),
                rejected.stream().map(call -> assertThrows(NamespaceException.class, call).reason()).toList());
        assertEquals(2, drafts.list(MOUNT).size());
    }

    @ParameterizedTest
    @EnumSource(Winner.class)
    void conflictsChangeNothingUnlessASideWins(Winner winner) {
        createDraft();
        fs.resize(inode("/work/readme"), 30);
        fs.resize(inode("/ds/readme"), 31);
        removeTree(work, "train");
        fs.file(inode("/ds/train"), "c", 6);
        fs.file(work, "new", 4);

        MergeResult result = merge(winner);

        assertEquals("[readme (changed in the draft, changed in the origin), "
                + "train (removed in the draft, changed in the origin)]", result.conflicts().toString());
        assertEquals("train/c", PlainTree.text(result.conflicts().getLast().changedPath()));
        assertEquals(switch (winner) {
            case NONE -> "readme=31 train train/a=1 train/b=2 train/c=6";
            case ORIGIN -> "new=4 readme=31 train train/a=1 train/b=2 train/c=6";
            case DRAFT -> "new=4 readme=30";
        }, sizes(ds));
    }

    @Test
    void aRenamedDirectoryConflictsWithChangesBelowItEvenIfItsNameIsTakenAgain() {
        createDraft();
        fs.rename(ds, "train", ds, "old");
        fs.mkdir(ds, "train");
        fs.file(inode("/work/train"), "c", 6);
        assertEquals("[train (changed in the draft, renamed in the origin)]",
                merge(Winner.NONE).conflicts().toString());
    }

    @Test
    void twoRenamesOfOneEntryConflictUnlessTheyAgree() {
        createDraft();
        fs.rename(work, "train", work, "x");
        fs.rename(ds, "train", ds, "y");
        assertEquals("[train (renamed in the draft, removed in the origin)]",
                merge(Winner.NONE).conflicts().toString());
        fs.rename(ds, "y", ds, "x");
        assertTrue(merge(Winner.NONE).merged());
    }

    @Test
    void aFileThatCommitsBelowARemovedDirectoryDuringTheMergeIsAConflict() {
        createDraft();
        removeTree(work, "train");
        fs.file(work, "z", 4);
        long train = inode("/ds/train");
        AtomicBoolean written = new AtomicBoolean();
        MergeResult result = fs.namespace().drafts().merge(MOUNT, work, MergeOptions.DEFAULT, changes -> {
            if (changes > 0 && !written.getAndSet(true)) {
                fs.file(train, "late", 7);
            }
        });
        assertFalse(result.merged());
        assertEquals("readme=3 train train/a=1 train/b=2 train/late=7", sizes(ds));
    }

    @Test
    void theReviewedVersionIsMergedAndBecomesTheBase() {
        createDraft();
        long created = fs.namespace().drafts().get(MOUNT, work).baseVersion();
        fs.file(work, "reviewed", 4);
        long reviewed = fs.namespace().readVersion();
        fs.file(work, "later", 5);
        Drafts drafts = fs.namespace().drafts();
        drafts.merge(MOUNT, work, MergeOptions.DEFAULT.withVersion(reviewed), _ -> {});
        assertEquals("readme=3 reviewed=4 train train/a=1 train/b=2", sizes(ds));
        TestStore.KV.collect(fs);

        DraftInfo draft = drafts.get(MOUNT, work);
        assertEquals(reviewed, draft.baseVersion());
        assertEquals(List.of("CREATED later"), diff(draft.base(), draft.at(0)));
        assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> sizes(work, created)));
        assertEquals(1, merge(Winner.NONE).changes());
        assertEquals(Reason.INVALID_ARGUMENT,
                refusal(() -> drafts.merge(MOUNT, work, MergeOptions.DEFAULT.withVersion(fs.namespace().drafts()
                        .get(MOUNT, work).baseVersion() - 1), _ -> {})));
    }

    @Test
    void hardLinksOfTheDraftStayLinksAndALabelKeepsTheInode() {
        createDraft();
        long readme = inode("/ds/readme");
        fs.link(inode("/work/train/a"), work, "alias");
        fs.link(fs.file(work, "x", 9), work, "y");
        fs.apply(new Mutation.SetXattr(MOUNT, inode("/work/readme"), XattrName.of("user.label"), bytes("cat"),
                Mutation.XattrMode.ANY));
        merge(Winner.NONE);
        assertEquals(List.of(inode("/ds/train/a"), inode("/ds/x"), readme),
                List.of(inode("/ds/alias"), inode("/ds/y"), inode("/ds/readme")));
        assertEquals(List.of(), diff(new TreeRef(MOUNT, ds, 0), new TreeRef(MOUNT, work, 0)));
    }

    @Test
    void aQuotaAppliesToTheNetResult() {
        createDraft();
        fs.namespace().setQuota(MOUNT, ds, 10, 0);
        fs.file(work, "a-large-one", 7);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> merge(Winner.NONE)));
        assertEquals("readme=3 train train/a=1 train/b=2", sizes(ds));
        long small = fs.namespace().readVersion();
        removeTree(work, "train");
        assertTrue(merge(Winner.NONE).merged());
        assertEquals(10, fs.namespace().quota(MOUNT, ds).usedBytes());

        fs.unlink(ds, "a-large-one");
        fs.namespace().setQuota(MOUNT, ds, 5, 0);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> rollback("/ds", small)));
        assertEquals("readme=3", sizes(ds));
    }

    @Test
    void aMergeNeedsToReadTheDraftAndToWriteTheOrigin() {
        createDraft();
        long before = fs.namespace().readVersion();
        fs.file(work, "new", 4);
        Users users = fs.namespace().users();
        users.create("admin", null, true);
        Stream.of("author", "reviewer", "owner").forEach(name -> users.create(name, null, false));
        users.grant("author", MOUNT, work, Privilege.WRITE);
        users.grant("author", MOUNT, ds, Privilege.READ);
        users.grant("reviewer", MOUNT, work, Privilege.READ);
        users.grant("reviewer", MOUNT, ds, Privilege.WRITE);
        users.grant("owner", MOUNT, ds, Privilege.WRITE);
        AccessControl access = new AccessControl(fs.namespace(), true);
        BiFunction<String, MergeOptions, Reason> merge = (user, options) -> refusal(
                () -> access.as(user).drafts().merge(MOUNT, work, options, _ -> {}));

        assertEquals(List.of(), access.as("owner").drafts().list(MOUNT));
        assertEquals(Reason.NOT_FOUND, merge.apply("owner", MergeOptions.DEFAULT));
        assertEquals(Reason.NOT_FOUND, refusal(() -> access.as("owner").diffTrees(new TreeRef(MOUNT, ds, 0),
                new TreeRef(MOUNT, work, 0), _ -> {})));
        assertEquals(Reason.NOT_FOUND, refusal(() -> access.as("owner").rollback(MOUNT, work, 0, ds, null, _ -> {})));
        assertEquals(Reason.NOT_PERMITTED, merge.apply("author", MergeOptions.DEFAULT));
        assertNull(merge.apply("author", MergeOptions.DEFAULT.asDryRun()));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> access.as("reviewer").drafts().drop(MOUNT, work, true)));
        assertNull(merge.apply("reviewer", MergeOptions.DEFAULT));
        assertEquals(Reason.NOT_PERMITTED,
                refusal(() -> access.as("author").rollback(MOUNT, bytes("/ds"), before, _ -> {})));
        assertEquals(1, access.as("owner").rollback(MOUNT, bytes("/ds"), before, _ -> {}).changes());
    }

    @Test
    void invalidDraftsAreRejected() {
        createDraft();
        Drafts drafts = fs.namespace().drafts();
        assertEquals(Reason.INVALID_ARGUMENT,
                refusal(() -> drafts.create(MOUNT, ds, 0, inode("/ds/train"), FileName.of("inner"), _ -> {})));
        assertEquals(Reason.NOT_FOUND, refusal(() -> drafts.merge(MOUNT, ds, MergeOptions.DEFAULT, _ -> {})));
        fs.rename(ROOT, "work", ds, "work");
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> merge(Winner.DRAFT)));
        fs.rename(ds, "work", ROOT, "work");
        removeTree(ROOT, "ds");
        assertEquals(Reason.NOT_FOUND, refusal(() -> merge(Winner.DRAFT)));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aDroppedOrDeletedDraftReleasesItsBase() {
        createDraft();
        Drafts drafts = fs.namespace().drafts();
        long base = drafts.get(MOUNT, work).baseVersion();
        long empty = drafts.create(MOUNT, fs.mkdir(ROOT, "empty"), 0, ROOT, FileName.of("other"), _ -> {}).inode();
        drafts.drop(MOUNT, work, false);
        assertEquals(Reason.NOT_FOUND, refusal(() -> inode("/work")));
        assertEquals(List.of(empty), drafts.list(MOUNT).stream().map(DraftInfo::inode).toList());
        fs.rmdir(ROOT, "other");
        fs.reopen();
        Await.until("the row of the deleted draft is gone", () -> fs.namespace().drafts().list(MOUNT).isEmpty());
        TestStore.KV.collect(fs);
        assertEquals(Reason.VERSION_TOO_OLD, refusal(() -> sizes(work, base)));
    }

    @Test
    void aPathIsComparedAndRolledBackAfterItsDirectoryWasReplaced() {
        createDraft();
        long v1 = fs.namespace().readVersion();
        removeTree(ROOT, "ds");
        long replacement = fs.mkdir(ROOT, "ds");
        fs.file(replacement, "part-0", 8);
        fs.mkdir(replacement, "readme");
        assertEquals(List.of("CREATED part-0", "REMOVED readme", "CREATED readme", "REMOVED train", "REMOVED train/a",
                "REMOVED train/b"), diff(new TreeRef(MOUNT, ds, v1), new TreeRef(MOUNT, replacement, 0)));

        rollback("/ds", v1);
        assertEquals(replacement, inode("/ds"));
        assertEquals(List.of(), diff(new TreeRef(MOUNT, ds, v1), new TreeRef(MOUNT, replacement, 0)));

        fs.rename(ROOT, "ds", ROOT, "moved");
        rollback("/ds/", v1);
        assertNotEquals(replacement, inode("/ds"));
        assertEquals(sizes(replacement), sizes(inode("/ds")));
        fs.resize(inode("/ds/readme"), 0);
        assertEquals(1, rollback("/ds/readme", v1).changes());
        assertEquals(sizes(ds, v1), sizes(inode("/ds")));
        assertEquals(Reason.NOT_FOUND, refusal(() -> rollback("/moved", v1)));
    }

    @Test
    void aRollbackLinksAMissingNameToTheFileThatStays() {
        ds = fs.mkdir(ROOT, "ds");
        long file = fs.file(ds, "z", 1);
        fs.link(file, ds, "a");
        long version = fs.namespace().readVersion();
        fs.unlink(ds, "a");
        long copy = fs.namespace().cloneSubtree(MOUNT, ds, 0, ROOT, FileName.of("copy"), _ -> {});
        rollback("/ds", version);
        fs.namespace().rollback(MOUNT, ds, version, copy, null, _ -> {});
        assertEquals(List.of(file, inode("/copy/z")), List.of(inode("/ds/a"), inode("/copy/a")));
    }

    @Test
    void aRollbackOfMoreRowsThanACallMayWriteIsOneCommit() {
        ds = fs.mkdir(ROOT, "ds");
        long empty = fs.namespace().readVersion();
        int files = Limits.MAX_TRANSACTION_KEYS / 2 + 1;
        createFiles(ds, files);
        long full = fs.namespace().readVersion();
        removeTree(ROOT, "ds");
        long replacement = fs.mkdir(ROOT, "ds");
        RollbackResult result = rollback("/ds", full);
        assertEquals(files, result.changes());
        assertEquals(0, fs.namespace().du(MOUNT, replacement, result.commitVersion() - 1).files());
        assertEquals(files, fs.namespace().du(MOUNT, replacement, result.commitVersion()).files());
        assertEquals(Reason.CANCELLED, refusal(() -> fs.namespace().rollback(MOUNT, bytes("/ds"), empty, changes -> {
            if (changes > 100) {
                throw new NamespaceException(Reason.CANCELLED, "cancelled");
            }
        })));
        assertEquals(files, fs.namespace().du(MOUNT, replacement, 0).files());
    }

    private void createFiles(long directory, int count) {
        IntStream.range(0, count).boxed().gather(Gatherers.windowFixed(5_000))
                .forEach(numbers -> fs.namespace().transact(numbers.stream()
                        .map(i -> new Mutation.Create(MOUNT, directory, FileName.of("f" + i), NewInode.file(0644)))
                        .toList(), null));
    }

    @Test
    void theCostOfADiffAndAMergeDoesNotDependOnTheSizeOfTheTree() {
        assertEquals(rowsRead(20, 0), rowsRead(3_000, 0));
    }

    @Test
    void theCostForASmallTreeDoesNotDependOnChangesElsewhere() {
        assertEquals(rowsRead(20, 400), rowsRead(20, 2_000));
    }

    /** Returns the rows that this thread reads from views while it reviews and merges ten changes. */
    private long rowsRead(int files, int unrelated) {
        Thread caller = Thread.currentThread();
        AtomicLong rows = new AtomicLong();
        reopenAs(NamespaceUnderTest.open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
            @Override
            public View viewAt(long version) {
                return counting(View.class, store.viewAt(version));
            }

            private <T> T counting(Class<T> type, T target) {
                return Thread.currentThread() != caller
                        ? target
                        : type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type},
                                (_, method, arguments) -> {
                                    Object result = method.invoke(target, arguments);
                                    rows.addAndGet(result instanceof List<?> many
                                            ? many.size()
                                            : method.getName().matches("get.*|next|take") ? 1 : 0);
                                    return result instanceof View.Rows scan ? counting(View.Rows.class, scan) : result;
                                }));
            }
        }));
        ds = fs.mkdir(ROOT, "ds");
        createFiles(ds, files);
        DraftInfo draft = fs.namespace().drafts().create(MOUNT, ds, 0, ROOT, FileName.of("work"), _ -> {});
        work = draft.inode();
        IntStream.range(0, 10).forEach(i -> fs.resize(inode("/work/f" + i), 1));
        IntStream.range(0, unrelated).forEach(i -> fs.file(ROOT, "other" + i, 1));
        rows.set(0);
        assertEquals(10, diff(draft.base(), draft.at(fs.namespace().readVersion())).size());
        assertEquals(10, merge(Winner.NONE).changes());
        assertTrue(rows.get() > 0);
        return rows.get();
    }
}
