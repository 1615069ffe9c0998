package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions with as many steps as one may have. */
@Tag(Tier.INTEGRATION)
class FullTransactionsTest {
    private static final int STEPS = NamespaceLimits.MAX_STEPS;

    private final NamespaceUnderTest fs = TestStore.KV.namespace();
    private final long d = fs.mkdir(ROOT, "d");

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private static FileName name(int i) {
        return FileName.of("file " + i);
    }

    private Mutation create(int i) {
        return new Mutation.Create(MOUNT, d, name(i), new NewInode(FileType.FILE, 0644, 0, 0, i, 0,
                null, null));
    }

    private List<Operation> creates() {
        List<Operation> steps = new ArrayList<>();
        for (int i = 0; i < STEPS; i++) {
            steps.add(create(i));
        }
        return steps;
    }

    private void assertUsed(long bytes, long inodes) {
        Quota quota = fs.namespace().quota(MOUNT, d);
        assertEquals(List.of(bytes, inodes), List.of(quota.usedBytes(), quota.usedInodes()));
    }

    @Test
    void countsAreExactAndTheAnswerOutlivesTheProcess() {
        long bytes = (STEPS - 1L) * STEPS / 2;
        fs.namespace().setQuota(MOUNT, d, bytes, STEPS);
        RequestId id = new RequestId(1, 2);
        List<MutationResult> first = fs.namespace().transact(creates(), id);
        assertUsed(bytes, STEPS);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.file(d, "one more")));
        fs.reopen();
        assertEquals(first, fs.namespace().transact(creates(), id));
        assertUsed(bytes, STEPS);
    }

    @Test
    void whatCameBeforeInATransactionIsSeenByWhatComesAfter() {
        List<Operation> steps = new ArrayList<>();
        for (int i = 0; i < STEPS; i += 4) {
            steps.add(create(i));
            steps.add(new Mutation.SetAttr(MOUNT, Mutation.resultOf(i), null, null, null, 7L, null, null, null));
            steps.add(new Mutation.Rename(MOUNT, d, name(i), MOUNT, d, name(i / 8), Mutation.RenameMode.REPLACE));
            steps.add(i % 16 == 0 ? new Mutation.Unlink(MOUNT, d, name(i / 8)) : create(STEPS + i));
        }
        fs.namespace().setQuota(MOUNT, d, 0, STEPS);
        fs.namespace().transact(steps, null);
        long kept = fs.namespace().readDirPlus(MOUNT, d, null, Namespace.MAX_PAGE, 0).entries().size();
        assertUsed(fs.namespace().readDirPlus(MOUNT, d, null, Namespace.MAX_PAGE, 0).entries().stream()
                .mapToLong(e -> e.attributes().size()).sum(), kept);
    }

    @Test
    void aWatcherGetsEveryEventAlsoWhenItsWindowIsSmall() {
        List<FileName> seen = new ArrayList<>();
        Namespace.Watch watch = fs.namespace().watch(MOUNT, d, 0, 100);
        fs.namespace().transact(creates(), null);
        while (seen.size() < STEPS) {
            try {
                WatchEvent event = watch.next(60_000);
                seen.add(event.name());
            } catch (NamespaceException e) {
                assertEquals(Reason.WATCH_OVERFLOW, e.reason());
                long cursor = watch.cursor();
                watch.close();
                watch = fs.namespace().watch(MOUNT, d, cursor, 100);
            }
        }
        watch.close();
        assertEquals(creates().stream().map(step -> ((Mutation.Create) step).name()).toList(), seen);
    }
}
