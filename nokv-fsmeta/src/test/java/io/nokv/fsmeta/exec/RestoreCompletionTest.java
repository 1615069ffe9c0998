package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobOwnership;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.fsmeta.exec.content.BlobOwners;
import io.nokv.fsmeta.exec.mount.SkippedNumbers;
import io.nokv.fsmeta.exec.read.DirectoryCounts;
import io.nokv.fsmeta.exec.read.GroupFence;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.recovery.RestoreCompletion;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.settings.GroupFenceRecord;
import io.nokv.fsmeta.runtime.RestoreMarker;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The changes that the first start of a restored database makes. */
class RestoreCompletionTest {
    private static final long EXACT = 1L << 53;

    private static void restore(NamespaceUnderTest fs) {
        fs.stop();
        RestoreMarker.write(fs.runner);
        fs.crash();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void numbersAreSkippedAndFilesStayInTheGroupOfTheirDirectory(int nodes) {
        try (ContentFixture c = new ContentFixture(TestStore.KV, nodes)) {
            NamespaceUnderTest fs = c.fs;
            long live = fs.mkdir(ROOT, "live");
            long trashed = fs.mkdir(ROOT, "trashed");
            Map<Long, Long> last = Map.of(ROOT, fs.file(ROOT, "f"), live, fs.file(live, "f"), trashed,
                    fs.file(trashed, "f"));
            c.removeTree(ROOT, "trashed");
            GroupFenceRecord before = fence(fs);

            restore(fs);
            fs.rename(Namespace.TRASH_INODE, fs.namespace().readDir(MOUNT, Namespace.TRASH_INODE, null, 1, 0).items()
                    .getFirst().name().toString(), ROOT, "back");

            last.forEach((directory, old) -> {
                long next = fs.file(directory, "g");
                assertTrue(next > old + SkippedNumbers.MARGIN, next + " after " + old);
                assertEquals(Inodes.group(directory), Inodes.group(next));
            });
            GroupFenceRecord after = fence(fs);
            assertTrue(after.next() >= before.next() + SkippedNumbers.MARGIN);
            assertTrue(nodes == 1 || (after.usedRuns() - before.usedRuns()) * 256 >= SkippedNumbers.MARGIN);
            assertTrue(fs.mkdir(ROOT, "new") < EXACT);

            fs.reopen();
            assertTrue(fs.file(live, "h") < last.get(live) + 2L * SkippedNumbers.MARGIN + 10_000,
                    "a restart skips nothing");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRestoreRejectsTheLaterCursorsOfTheOriginal(int nodes) {
        try (ContentFixture c = new ContentFixture(TestStore.KV, nodes)) {
            NamespaceUnderTest fs = c.fs;
            long original;
            try (Namespace.Watch watch = fs.namespace().watchSubtree(MOUNT, ROOT, 0)) {
                original = watch.databaseId();
            }
            fs.crash();
            fs.node(nodes - 1).watch(MOUNT, ROOT, 0, 1).requireDatabase(original).close();

            restore(fs);
            long later = fs.namespace().readVersion();
            fs.namespace().watchSubtree(MOUNT, ROOT, later).requireDatabase(0).close();
            assertEquals(Reason.WATCH_EXPIRED,
                    NamespaceUnderTest
                            .refusal(() -> fs.namespace().watchSubtree(MOUNT, ROOT, later).requireDatabase(original)));
        }
    }

    private static GroupFenceRecord fence(NamespaceUnderTest fs) {
        return GroupFence.read(fs.runner.latest(), 1).record();
    }

    @Test
    void aMountThatIsRegisteredAgainSkipsNumbersToo() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            restore(fs);
            fs.namespace().registerMount("later");
            assertTrue(fs.apply(new Mutation.Create("later", ROOT, FileName.of("f"), NewInode.file(0644))).entry()
                    .inode() > ROOT + SkippedNumbers.MARGIN);
            assertTrue(Inodes
                    .group(fs.apply(new Mutation.Create("later", ROOT, FileName.of("d"), NewInode.directory(0755)))
                            .entry().inode()) > SkippedNumbers.MARGIN);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aChainOfRestoresStaysBelowTwoToThe53(int nodes) {
        try (ContentFixture c = new ContentFixture(TestStore.KV, nodes)) {
            Set<Long> numbers = new HashSet<>();
            for (int i = 0; i < 40; i++) {
                restore(c.fs);
                assertTrue(numbers.add(c.fs.file(ROOT, "f" + i)) && numbers.add(c.fs.mkdir(ROOT, "d" + i)));
            }
            assertTrue(Collections.max(numbers) < EXACT, numbers::toString);
        }
    }

    @Test
    void anInterruptedCompletionResumesAndSkipsEachDirectoryOnce() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            List<Long> directories = fs.namespace().transact(IntStream.range(0, 2_100)
                    .mapToObj(i -> new Mutation.Create(MOUNT, ROOT, FileName.of("d" + i), NewInode.directory(0755)))
                    .toList(), null)
                    .stream().map(result -> result.entry().inode()).toList();
            fs.stop();
            RestoreMarker.write(fs.runner);
            AtomicInteger begun = new AtomicInteger();
            TxnRunner dying = new ForwardingTxnRunner(fs.runner) {
                @Override
                public Txn begin() {
                    if (begun.incrementAndGet() > 3) {
                        throw new NokvException(FailureCode.CLOSED, "killed");
                    }
                    return super.begin();
                }
            };
            assertEquals(Reason.CLOSED,
                    refusal(() -> NamespaceExecutor.start(dying, fs.ports, ExecutorOptions.DEFAULT).close()));
            assertTrue(Restores.isPending(fs.runner.latest()));

            fs.crash();
            long skip = Restores.last(fs.runner.latest()).skip().files();
            assertEquals(directories.getFirst() + 1 + skip, fs.file(directories.getFirst(), "f"));
            assertEquals(directories.getLast() + 1 + skip, fs.file(directories.getLast(), "f"));
        }
    }

    @Test
    void parallelScansLeaveOutTheSkippedDirectoryNumbers() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            List<Long> directories = new ArrayList<>();
            for (int i = 0; i < 80; i++) {
                if (i == 40) {
                    restore(fs);
                }
                directories.add(fs.mkdir(ROOT, "d" + i));
            }
            List<Long> bounds = DirectoryCounts.divide(new NamespaceReads(fs.runner.latest(), 1, MOUNT), 0, 0, 4);
            assertEquals(3, bounds.size());
            assertTrue(directories.containsAll(bounds), bounds::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void sessionsLocksAndErasEnd(int nodes) {
        try (ContentFixture c = new ContentFixture(TestStore.KV, nodes)) {
            NamespaceUnderTest fs = c.fs;
            long file = fs.file(ROOT, "f");
            long owned = fs.mkdir(ROOT, "owned");
            Session old = fs.namespace().createSession(MOUNT, "old", 0);
            long token = lock(fs, file, old);
            long era = fs.namespace().changeAuthority(MOUNT, owned, SubtreeAuthority.Action.ACQUIRE, "job", 0).era();

            restore(fs);

            assertEquals(Reason.SESSION_NOT_FOUND, refusal(() -> fs.node(0).renewSession(MOUNT, old.id())));
            assertEquals(Reason.SESSION_NOT_FOUND, refusal(() -> fs.apply(new Mutation.Open(MOUNT, file, old.id()))));
            Session next = fs.namespace().createSession(MOUNT, "next", 0);
            assertEquals(0, old.restoreId());
            assertNotEquals(0, next.restoreId());
            assertTrue(lock(fs, file, next) > token + RestoreCompletion.TOKEN_MARGIN);
            assertEquals(Reason.FENCED,
                    refusal(() -> CallContext.current().withEra(era).call(() -> fs.file(owned, "f"))));
            assertEquals(Reason.FENCED, refusal(
                    () -> fs.namespace().changeAuthority(MOUNT, owned, SubtreeAuthority.Action.ACQUIRE, "other", 0)));
            assertTrue(fs.namespace().changeAuthority(MOUNT, owned, SubtreeAuthority.Action.ACQUIRE, "job", 0)
                    .era() > era);
        }
    }

    private static long lock(NamespaceUnderTest fs, long file, Session session) {
        fs.apply(new Mutation.Open(MOUNT, file, session.id()));
        LockResult result = fs.namespace().setLock(MOUNT, FileLock.flock(file, session.id(), 1, FileLock.Type.WRITE),
                0);
        assertEquals(LockResult.Outcome.GRANTED, result.outcome());
        return result.lock().token();
    }

    @Test
    void noBlobIsReleasedUntilAnAdministratorConfirms() {
        try (ContentFixture c = new ContentFixture()) {
            BlobId queued = c.upload();
            BlobId used = c.upload();
            c.contents().abortUploads(MOUNT, List.of(queued));
            c.file(ROOT, "f", used);
            c.fs.namespace().users().create("admin", null, true);
            c.fs.namespace().users().create("writer", null, false);
            c.fs.namespace().users().grant("writer", MOUNT, ROOT, Privilege.WRITE);

            restore(c.fs);
            c.fs.unlink(ROOT, "f");
            c.fs.reopen();
            // This waits for the collector's first pass, which could otherwise mistake the advance of the manual clock for a step.
            assertEquals(Set.of(), c.drain());

            assertEquals(Set.of(), c.expire());
            assertEquals(List.of(MOUNT), BlobOwners.unconfirmed(c.fs.runner.latest()));
            Contents ofWriter = new AccessControl(c.fs.namespace(), true).as("writer").contents();
            assertEquals(Reason.NOT_PERMITTED, refusal(() -> ofWriter.confirmOwnership(MOUNT)));
            assertEquals(Reason.NOT_PERMITTED, refusal(() -> ofWriter.shareBlobs(MOUNT, "x-1")));
            assertTrue(c.contents().confirmOwnership(MOUNT).confirmed());
            assertEquals(Set.of(queued, used), c.drain());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aSharedBlobIsReleasedByTheLastMountThatHasIt(int nodes) {
        try (ContentFixture c = new ContentFixture(TestStore.KV, nodes)) {
            BlobId first = c.upload();
            BlobId second = c.upload();
            BlobId gone = c.upload();
            c.contents().abortUploads(MOUNT, List.of(gone));
            assertEquals(Set.of(gone), c.drain());
            c.file(ROOT, "first", first);
            c.file(ROOT, "second", second);
            c.fs.namespace().registerMount("b");
            BlobOwnership ownership = c.contents().ownership(MOUNT);
            assertEquals(ownership, c.contents().shareBlobs("b", ownership.owner()));
            assertEquals(Reason.BLOB_NOT_FOUND, refusal(() -> c.contents().adoptBlobs("b", List.of(gone), 0)));
            c.contents().adoptBlobs("b", List.of(first, second), Uploads.MAX_LEASE_MILLIS);

            c.fs.unlink(ROOT, "first");
            assertEquals(Set.of(), c.expire());
            assertEquals(List.of(BlobState.UPLOADING), c.contents().blobStates(MOUNT, List.of(first)));
            c.contents().abortUploads("b", List.of(first, second));
            assertEquals(List.of(first), c.contents().released("b", null, 10));
            c.fs.unlink(ROOT, "second");
            assertEquals(Set.of(second), c.expire());
        }
    }

    @Test
    void blobsOfAnotherDatabaseNeedConfirmation() {
        try (ContentFixture c = new ContentFixture()) {
            c.fs.namespace().registerMount("b");
            assertEquals(new BlobOwnership("a-1", false), c.contents().shareBlobs("b", "a-1"));
            c.upload();
            assertEquals(Reason.BLOB_NOT_FOUND, refusal(() -> c.contents().shareBlobs(MOUNT, "a-1")));
        }
    }
}
