package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.quota.QuotaConfig;
import io.nokv.fsmeta.exec.quota.ScopeCounters;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.GrantRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Mounts whose usage an earlier release kept in memory get counters. */
@Tag(Tier.SYSTEM)
class UsageConversionTest {
    private static final long OWNER = QuotaScope.ofUser(0);

    /** How the earlier release left its rows. */
    enum Left {
        CLEAN_STOP, CRASH, OUTDATED_SUMS, INTERRUPTED_COUNT
    }

    private volatile boolean full;
    private final NamespaceUnderTest fs = NamespaceUnderTest.spread(
            ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                @Override
                public Txn begin() {
                    return new ForwardingTxn(store.begin()) {
                        @Override
                        public CommitOutcome commit() {
                            if (full && !txn.isReadOnly()) {
                                throw new NokvException(FailureCode.NO_SPACE, "the disk is full");
                            }
                            return txn.commit();
                        }
                    };
                }
            }, 2);
    private final long q = fs.mkdir(ROOT, "q");
    private List<Quota> quotas = List.of();

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    /** Returns a version at which the mount has only the rows of an earlier release. */
    private long downgrade(Left left) {
        fs.file(q, "f", 50);
        fs.link(fs.file(ROOT, "g", 7), q, "g");
        for (long scope : List.of(ROOT, q, OWNER)) {
            fs.namespace().setQuota(MOUNT, scope, scope == q ? 60 : 1_000, 0);
        }
        quotas = fs.namespace().quotas(MOUNT);
        fs.stop();
        try (Txn txn = fs.runner.begin()) {
            for (Quota quota : quotas) {
                long scope = quota.scope();
                txn.delete(Keys.counterList(1, scope));
                txn.delete(Keys.usageCounter(1, 0, scope));
                if (left == Left.CLEAN_STOP) {
                    txn.put(Keys.usage(1, scope), new Usage(quota.usedBytes(), quota.usedInodes()).encode(scope));
                } else {
                    txn.put(Keys.grant(1, scope), new GrantRecord(new Usage(60, Long.MAX_VALUE)).encode(scope));
                }
            }
            if (left == Left.OUTDATED_SUMS) {
                txn.put(Keys.usage(1, q), new Usage(50, 1).encode());
            } else if (left == Left.INTERRUPTED_COUNT) {
                txn.put(Keys.quota(1, q), new QuotaRecord(60, 0, true).encode());
            }
            long version = ((CommitOutcome.Committed) txn.commit()).version();
            assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
            return version;
        }
    }

    private void assertConverted(long before) {
        Await.until("the count", () -> !QuotaConfig.load(fs.runner.latest(), 1, 0).isCounting(q));
        assertEquals(quotas, fs.namespace().quotas(MOUNT));
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.file(q, "too large", 4)));
        fs.file(q, "fits", 3);
        for (Quota quota : quotas) {
            assertNull(fs.runner.latest().get(Keys.usage(1, quota.scope())));
            assertNull(fs.runner.latest().get(Keys.grant(1, quota.scope())));
        }
        try (NamespaceView view = fs.namespace().view(before)) {
            assertEquals(quotas, view.quotas(MOUNT));
        }
    }

    @ParameterizedTest
    @EnumSource(Left.class)
    void severalExecutorsConvertAMountAtOnce(Left left) throws Exception {
        long before = downgrade(left);
        Together.run(4, i -> NamespaceExecutor.start(fs.spread.node(i % 2), fs.ports, ExecutorOptions.DEFAULT))
                .forEach(NamespaceExecutor::close);
        assertNotNull(ScopeCounters.read(fs.runner.latest(), 1, ROOT));
        fs.crash();
        assertConverted(before);
    }

    @Test
    void aFullDiskDelaysTheConversionUntilTheFirstChange() {
        long before = downgrade(Left.CRASH);
        full = true;
        fs.crash();
        assertEquals(quotas, fs.namespace().quotas(MOUNT));
        full = false;
        fs.file(q, "first");
        fs.unlink(q, "first");
        assertConverted(before);
    }
}
