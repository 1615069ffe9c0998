package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.quota.QuotaConfig;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What is used is exact, and limits hold, through crashes, restarts, counts and views of the past. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
class UsageTest {
    /** Runs something once when the usage of a scope is about to be counted. */
    private static final class CountingRunner extends ForwardingTxnRunner {
        private int counts;
        private Runnable whileCounting;
        /** Whether the next commit takes place and says that nobody knows. */
        private boolean doubtful;
        private volatile boolean full;

        CountingRunner(TxnRunner store) {
            super(store);
        }

        @Override
        public Txn begin() {
            return new ForwardingTxn(store.begin()) {
                @Override
                public CommitOutcome commit() {
                    if (full) {
                        throw new NokvException(FailureCode.NO_SPACE, "the disk is full");
                    }
                    CommitOutcome outcome = txn.commit();
                    if (doubtful) {
                        doubtful = false;
                        throw new NokvException(FailureCode.UNKNOWN_OUTCOME, "who knows");
                    }
                    return outcome;
                }
            };
        }

        @Override
        public Retention retain(long version, String holder) {
            if (holder.startsWith("usage of")) {
                counts++;
                Runnable action = whileCounting;
                whileCounting = null;
                if (action != null) {
                    action.run();
                }
            }
            return store.history().retain(version, holder);
        }
    }

    private CountingRunner store;
    private final NamespaceUnderTest fs;
    private final long d;

    UsageTest(TestStore kind) {
        fs = NamespaceUnderTest.open(ports -> {
            store = new CountingRunner(kind.open(ports));
            return store;
        });
        d = fs.mkdir(ROOT, "d");
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.namespace().close();
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private String used(long scope) {
        Quota quota = fs.namespace().quota(MOUNT, scope);
        return quota.usedBytes() + " bytes " + quota.usedInodes() + " inodes";
    }

    /** How many files of {@code size} fit. */
    private int fill(String prefix, long size) {
        for (int i = 0;; i++) {
            String name = prefix + i;
            if (refusal(() -> fs.file(d, name, size)) != null) {
                return i;
            }
        }
    }

    @Test
    void limitsAndUsageSurviveCrashesWithoutACount() {
        fs.namespace().setQuota(MOUNT, d, 10_000_000_000L, 0);
        fs.file(d, "f", 2_000_000_000L);
        int before = store.counts;
        fs.crash();
        assertEquals(8, fill("h", 1_000_000_000L));
        assertEquals("10000000000 bytes 9 inodes", used(d));
        fs.reopen();
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.file(d, "one more", 1)));
        fs.unlink(d, "f");
        fs.crash();
        assertEquals(2, fill("i", 1_000_000_000L));
        assertEquals("10000000000 bytes 10 inodes", used(d));
        assertEquals("10000000000 bytes 11 inodes", used(ROOT));
        assertEquals(before, store.counts);
    }

    @Test
    void aChangeWithAnUnknownOutcomeCountsExactly() {
        fs.namespace().setQuota(MOUNT, d, 0, 10);
        fs.file(d, "f");
        store.doubtful = true;
        assertEquals(Reason.UNKNOWN_OUTCOME, refusal(() -> fs.file(d, "g")));
        assertEquals("0 bytes 2 inodes", used(d));
        store.doubtful = true;
        assertEquals(Reason.UNKNOWN_OUTCOME, refusal(() -> fs.unlink(d, "g")));
        assertEquals("0 bytes 1 inodes", used(d));
        assertEquals(9, fill("h", 0));
    }

    @Test
    void theUsageOfAMountCannotOverflow() {
        fs.file(d, "f", Long.MAX_VALUE - 1);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.file(ROOT, "g", 2)));
        fs.file(ROOT, "g", 1);
        assertEquals(Long.MAX_VALUE + " bytes 3 inodes", used(ROOT));
    }

    @Test
    void aLimitThatWasTakenAwayAndCameBackKnowsWhatCameMeanwhile() {
        fs.namespace().setQuota(MOUNT, d, 100, 100);
        fs.file(d, "f", 90);
        fs.namespace().setQuota(MOUNT, d, 0, 100);
        fs.file(d, "g", 900);
        fs.namespace().setQuota(MOUNT, d, 1_000, 100);
        fs.crash();
        assertEquals(10, fill("h", 1));
    }

    @Test
    void viewsOfThePastHaveTheUsageOfTheirTime() {
        fs.namespace().setQuota(MOUNT, d, 0, 100);
        List<Long> versions = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            fs.file(d, "f" + i, i);
            versions.add(fs.namespace().readVersion());
        }
        for (boolean restarted : new boolean[]{false, true}) {
            long bytes = 0;
            for (int i = 0; i < versions.size(); i++) {
                bytes += i;
                try (NamespaceView view = fs.namespace().view(versions.get(i))) {
                    assertEquals(List.of(new Quota(MOUNT, d, 0, 100, bytes, i + 1)), view.quotas(MOUNT),
                            "restarted: " + restarted);
                }
            }
            fs.reopen();
            fs.file(d, "later" + restarted);
        }
    }

    @Test
    void aTransactionSeesWhatItUses() {
        fs.namespace().setQuota(MOUNT, d, 0, 3);
        try (NamespaceTxn txn = fs.namespace().begin()) {
            txn.apply(create("a"));
            int mark = txn.mark();
            txn.apply(create("b"));
            assertEquals(2, txn.quotas(MOUNT).getFirst().usedInodes());
            txn.rollbackTo(mark);
            txn.apply(create("c"));
            txn.apply(create("d"));
            assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> txn.apply(create("e"))));
            assertEquals(3, txn.quotas(MOUNT).getFirst().usedInodes());
            fs.file(d, "meanwhile");
            assertEquals(Reason.CONFLICT, refusal(txn::commit));
        }
        assertEquals("0 bytes 1 inodes", used(d));
    }

    private Mutation create(String name) {
        return new Mutation.Create(MOUNT, d, FileName.of(name), NewInode.file(0644));
    }

    /** The limits of a new quota hold when it has been counted; a crash before that is made good at the next opening. */
    @Test
    @Tag(Tier.SYSTEM)
    void anInterruptedCountDoesNotPreventAStartOnAFullDisk() {
        fs.file(d, "f", 50);
        store.whileCounting = () -> {
            throw new NokvException(FailureCode.CLOSED, "the end");
        };
        assertEquals(Reason.CLOSED, refusal(() -> fs.namespace().setQuota(MOUNT, d, 60, 0)));
        store.full = true;
        fs.crash();
        assertEquals("50 bytes 1 inodes", used(d));
        store.full = false;
        Await.until("the count to finish", () -> !QuotaConfig.load(store.latest(), 1, 0).quotas.get(d).counting());
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.file(d, "g", 11)));
    }

    @Test
    void aCountHoldsNobodyUpAndSurvivesACrash() {
        fs.file(d, "f", 50);
        store.whileCounting = () -> {
            fs.file(d, "unrefused while counting", 100);
            assertEquals("150 bytes 2 inodes", used(d), "exact even then");
            throw new NokvException(FailureCode.CLOSED, "the end");
        };
        assertEquals(Reason.CLOSED, refusal(() -> fs.namespace().setQuota(MOUNT, d, 60, 0)));
        fs.crash();
        assertEquals("150 bytes 2 inodes", used(d));
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.file(d, "g", 1)));
        assertTrue(fs.namespace().quotas(MOUNT).contains(new Quota(MOUNT, d, 60, 0, 150, 2)));
    }
}
