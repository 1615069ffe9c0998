package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.quota.ScopeCounters;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quotas stay exact when several executors change a mount that spans several regions. */
class SpreadQuotasTest {
    private static final int NODES = 3;
    private static final int REGIONS = 4;

    private final NamespaceUnderTest fs = NamespaceUnderTest.spread(
            ports -> new MeanwhileRunner(TestStore.KV.open(ports)), NODES);
    private final long q = fs.mkdir(ROOT, "q");
    /** Directories below {@link #q}, each in a region of its own. */
    private final long[] in = new long[REGIONS];
    private final AtomicLong names = new AtomicLong();

    SpreadQuotasTest() {
        for (int i = 0; i < REGIONS; i++) {
            in[i] = fs.mkdir(q, "d" + i);
            fs.spread.split(start(in[i]), i % NODES);
        }
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), fs.namespace().checkUsage(MOUNT, false, _ -> {}).differences());
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private static byte[] start(long directory) {
        return Keys.groupPrefix(1, Inodes.group(directory));
    }

    private Usage used(long scope) {
        Quota quota = fs.namespace().quota(MOUNT, scope);
        return new Usage(quota.usedBytes(), quota.usedInodes());
    }

    private boolean fits(long directory, long size) {
        Reason reason = refusal(() -> fs.file(directory, "f" + names.incrementAndGet(), size));
        assertTrue(reason == null || reason == Reason.QUOTA_EXCEEDED, () -> "failed with " + reason);
        return reason == null;
    }

    private int fill(long directory, long size) {
        int files = 0;
        while (fits(directory, size)) {
            files++;
        }
        return files;
    }

    private Set<Long> counterGroups(long scope) {
        return ScopeCounters.read(fs.runner.latest(), 1, scope).counters().keySet();
    }

    private void giveAllRegionsAnAllowance() {
        for (long directory : in) {
            fs.file(directory, "first", 1);
            fs.file(directory, "second", 1);
        }
    }

    /** Revokes the allowances of a scope, except that of its pool unless {@code alsoThePool}. */
    private void emptyAllowances(long scope, boolean alsoThePool) {
        try (Txn txn = fs.runner.begin()) {
            counterGroups(scope).stream().filter(group -> group != 0 || alsoThePool)
                    .forEach(group -> Usage.DIMENSIONS.forEach(dimension -> txn.add(Keys.usageCounter(1, group, scope),
                            List.of(CounterRecord.Delta.set(UsageCounter.ALLOWANCE + dimension,
                                    UsageCounter.REVOKED)))));
            txn.commit();
        }
    }

    @Test
    void aCounterThatIsCreatedDuringARevocationHasNoAllowance() {
        fs.namespace().setQuota(MOUNT, q, 1_000, 0);
        fs.file(in[0], "a", 5);
        fs.file(in[0], "b", 5);
        ((MeanwhileRunner) fs.runner).beforeNextCommit(() -> fs.namespace().setQuota(MOUNT, q, 4, 0));
        assertFalse(fits(in[1], 1));
        fs.rename(in[0], "a", in[1], "a");
        fs.unlink(in[1], "a");
        assertFalse(fits(in[1], 1));
    }

    @Test
    void oneRegionCanUseTheAllowancesOfAllOthers() {
        fs.namespace().setQuota(MOUNT, q, 1_000, 0);
        giveAllRegionsAnAllowance();
        assertEquals(REGIONS + 1, counterGroups(q).size());
        assertEquals(List.of(false, true, false), List.of(fits(in[0], 993), fits(in[0], 992), fits(in[1], 1)));
        fs.unlink(in[2], "first");
        assertEquals(1, fill(in[3], 1));
    }

    @Test
    void aByteLimitThatIsAddedMeanwhileIsNotTakenForAnOverflow() {
        fs.namespace().setQuota(MOUNT, q, 0, 2_000);
        fs.file(q, "creates the counter", 0);
        // Without an allowance, the next change needs a refill from all counters.
        emptyAllowances(q, true);
        ((MeanwhileRunner) fs.runner).beforeNextCommit(() -> fs.namespace().setQuota(MOUNT, q, 10, 1_000));
        NamespaceException rejected = assertThrows(NamespaceException.class, () -> fs.file(q, "large", 11));
        assertTrue(rejected.getMessage().endsWith("0 of 10 are used"), rejected::getMessage);
    }

    @Test
    void aLoweredLimitHoldsWhileAllowancesAreOutstanding() {
        fs.namespace().setQuota(MOUNT, q, 1_000_000, 0);
        giveAllRegionsAnAllowance();
        ((MeanwhileRunner) fs.runner).beforeNextCommit(() -> fs.namespace().setQuota(MOUNT, q, 10, 0));
        assertFalse(fits(in[0], 3), "a change that was checked against the old limit");
        assertEquals(2, fill(in[1], 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefillThatReadTheOldLimitGrantsNothing(boolean fromAllCounters) {
        giveAllRegionsAnAllowance();
        fs.namespace().setQuota(MOUNT, ROOT, 1_000_000, 0);
        emptyAllowances(ROOT, fromAllCounters);
        ((MeanwhileRunner) fs.runner).beforeNextCommit(() -> fs.namespace().setQuota(MOUNT, ROOT, 10, 0));
        assertEquals(2, fill(in[0], 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoRefillsDoNotShareOutTheSameRoom(boolean fromAllCounters) {
        giveAllRegionsAnAllowance();
        fs.namespace().setQuota(MOUNT, ROOT, 108, 0);
        emptyAllowances(ROOT, fromAllCounters);
        Mutation other = create(in[1], "other", 60);
        ((MeanwhileRunner) fs.runner).beforeNextCommit(() -> fs.node(1).apply(other, null));
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.node(0).apply(create(in[0], "mine", 60), null)));
    }

    @Test
    void freedSpaceCreatesNoAllowanceWhileUsageExceedsTheLimit() {
        fs.namespace().setQuota(MOUNT, q, 1_000, 0);
        giveAllRegionsAnAllowance();
        fs.namespace().setQuota(MOUNT, q, 6, 0);
        for (int i = 0; i < 2; i++) {
            fs.unlink(in[i], "first");
            assertFalse(fits(in[i], 1));
        }
        fs.unlink(in[2], "first");
        assertEquals(1, fill(in[0], 1));
    }

    /** The trash directory is exempt from limits. It takes the last inode after the create has been admitted. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aCreateThatATrashDirectoryOvertakesDoesNotExceedTheLimit(int regionOfRemoval) {
        giveAllRegionsAnAllowance();
        long limit = used(ROOT).inodes() + 1;
        fs.namespace().setQuota(MOUNT, ROOT, 0, limit);
        // The region of the create now holds the last inode as its allowance.
        fs.file(in[0], "refill", 0);
        fs.unlink(in[0], "refill");
        ((MeanwhileRunner) fs.runner).beforeNextCommit(
                () -> fs.apply(new Mutation.RemoveSubtree(MOUNT, in[regionOfRemoval], FileName.of("first"))));
        assertFalse(fits(in[0], 0));
        assertEquals(limit, used(ROOT).inodes());
    }

    /** The trash directory takes the last inode while the clone refills its allowance of bytes. */
    @Test
    void aCloneThatATrashDirectoryOvertakesDoesNotExceedTheLimit() {
        giveAllRegionsAnAllowance();
        long source = fs.mkdir(q, "source");
        fs.file(source, "file", 100);
        long version = fs.namespace().readVersion();
        long before = used(ROOT).inodes();
        fs.namespace().setQuota(MOUNT, ROOT, 10_000, before + 2);
        AtomicBoolean first = new AtomicBoolean(true);
        assertEquals(Reason.QUOTA_EXCEEDED,
                refusal(() -> fs.namespace().cloneSubtree(MOUNT, source, version, q, FileName.of("copy"), _ -> {
                    if (first.getAndSet(false)) {
                        emptyAllowances(ROOT, true);
                        ((MeanwhileRunner) fs.runner).beforeNextCommit(
                                () -> fs.apply(new Mutation.RemoveSubtree(MOUNT, in[0], FileName.of("first"))));
                    }
                })));
        assertEquals(before + 1, used(ROOT).inodes());
    }

    @Test
    void aTrashDirectoryAboveTheLimitRevokesTheAllowances() {
        fs.namespace().setQuota(MOUNT, ROOT, 0, 1 + 3 * REGIONS);
        giveAllRegionsAnAllowance();
        fs.apply(new Mutation.RemoveSubtree(MOUNT, in[0], FileName.of("first")));
        assertEquals(2 + 3 * REGIONS, used(ROOT).inodes());
        fs.unlink(in[1], "first");
        assertFalse(fits(in[1], 0));
        fs.unlink(in[2], "first");
        assertEquals(1, fill(in[1], 0));
    }

    @Test
    void aClientTransactionCommitsAlthoughItsAllowanceWasRecalled() {
        fs.namespace().setQuota(MOUNT, q, 1_000, 0);
        giveAllRegionsAnAllowance();
        try (NamespaceTxn txn = fs.namespace().begin()) {
            txn.apply(create(in[0], "held", 10));
            fs.file(in[1], "large", 992);
            fs.unlink(in[1], "large");
            txn.commit();
        }
        assertEquals(18, used(q).bytes());
    }

    @Test
    void clientTransactionsInANewRegionDoNotConflict() {
        fs.namespace().setQuota(MOUNT, q, 0, 100);
        try (NamespaceTxn first = fs.node(0).begin(); NamespaceTxn second = fs.node(1).begin()) {
            first.apply(create(in[0], "a", 0));
            second.apply(create(in[0], "b", 0));
            first.commit();
            second.commit();
        }
        assertEquals(REGIONS + 2, used(q).inodes());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theCountersOfMergedRegionsAndRemovedQuotasAreDeleted() {
        fs.namespace().setQuota(MOUNT, q, 100, 0);
        giveAllRegionsAnAllowance();
        Arrays.stream(in).forEach(directory -> fs.spread.merge(start(directory)));
        assertEquals(92, fill(in[0], 1));
        assertEquals(Set.of(0L), counterGroups(q));
        fs.namespace().setQuota(MOUNT, q, 0, 0);
        Await.until("the sweep", () -> ScopeCounters.read(fs.runner.latest(), 1, q) == null);
    }

    @Test
    void hugeFilesThatMoveBetweenRegionsOverflowNoCounter() {
        giveAllRegionsAnAllowance();
        for (int i = 0; i < 8; i++) {
            fs.file(in[0], "huge", 1L << 62);
            fs.rename(in[0], "huge", in[1], "huge");
            fs.unlink(in[1], "huge");
        }
        fs.file(in[2], "huge", 1L << 62);
        assertFalse(fits(in[3], 1L << 62));
    }

    @Test
    void twoNodesDoNotRepairTheSameDifferenceTwice() {
        try (Txn txn = fs.runner.begin()) {
            txn.add(Keys.usageCounter(1, 0, ROOT), List.of(CounterRecord.Delta.add(Usage.BYTES, 7)));
            txn.commit();
        }
        assertEquals(Reason.OVERLOADED, refusal(() -> fs.node(0).checkUsage(MOUNT, true, directories -> {
            if (directories == 1) {
                assertEquals(1, fs.node(1).checkUsage(MOUNT, true, _ -> {}).found());
            }
        })));
        assertEquals(0, used(ROOT).bytes());
    }

    @Test
    void concurrentWritersFillEveryLimitExactlyWhileRegionsChange() throws Exception {
        Replay.run(getClass(), "concurrentWritersFillEveryLimitExactlyWhileRegionsChange", entropy -> {
            long owner = QuotaScope.ofUser(0);
            for (int round = Integer.getInteger("nokv.runs", 3); round > 0; round--) {
                long scope = List.of(q, ROOT, owner).get(round % 3);
                long limit = fs.namespace().setQuota(MOUNT, scope, Long.MAX_VALUE / 2, 0).usedInodes() + 150;
                fs.namespace().setQuota(MOUNT, scope, 0, limit);
                long seed = entropy.nextLong();
                Together.run(2 * REGIONS, i -> churn(in[i % REGIONS], new SeededEntropy(seed + i), scope, limit));
                assertEquals(limit, used(scope).inodes());
                fs.namespace().setQuota(MOUNT, scope, 0, 0);
            }
        });
    }

    /** Creates and sometimes removes files until a create is rejected. Every removal is followed by a create. */
    private boolean churn(long directory, SeededEntropy entropy, long scope, long limit) {
        while (true) {
            String name = "f" + names.incrementAndGet();
            Reason reason = refusal(() -> fs.file(directory, name));
            if (reason != null) {
                assertEquals(Reason.QUOTA_EXCEEDED, reason);
                return true;
            }
            switch (entropy.nextInt(12)) {
                case 0, 1, 2 -> fs.unlink(directory, name);
                case 3 -> fs.spread.shuffle(entropy);
                case 4 -> assertTrue(used(scope).inodes() <= limit);
                default -> {}
            }
        }
    }

    @Test
    void aQuotaThatIsSetUnderLoadCountsEveryChangeOnce() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        Together.run(REGIONS + 1, i -> {
            for (int n = 0; i < REGIONS && !done.get() && n < 300; n++) {
                fs.file(in[i], "f" + n, n);
            }
            for (int n = 0; i == REGIONS && n < 6; n++) {
                fs.namespace().setQuota(MOUNT, n % 2 == 0 ? q : QuotaScope.ofGroup(0), 0, n / 2 == 1 ? 0 : 100_000);
            }
            done.compareAndSet(false, i == REGIONS);
            return i;
        });
        assertEquals(used(ROOT).plus(0, -1), used(q));
        assertEquals(used(ROOT), used(QuotaScope.ofGroup(0)));
    }

    private static Mutation create(long parent, String name, long size) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name),
                new NewInode(FileType.FILE, 0644, 0, 0, size, 0, null, null));
    }
}
