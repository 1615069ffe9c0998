package io.nokv.fsmeta.exec.quota;

import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives counters to the scopes of a mount that an earlier release wrote. No change can commit in a scope without counters, so its usage is constant
 * until they exist. The mount's own scope comes last and marks the mount as converted. Several executors may convert a mount at once. Thread-safe.
 */
public final class UsageConversion {
    private static final int SCOPES_PER_TRANSACTION = 1_000;

    private final TxnRunner runner;
    private final Attempts attempts;
    private final UsageReads reads;
    /** Keeps the changes that wait for a conversion from all counting the same mount. */
    private final FairMutex mutex;

    public UsageConversion(TxnRunner runner, Scheduler scheduler, Attempts attempts, UsageReads reads) {
        this.runner = runner;
        this.attempts = attempts;
        this.reads = reads;
        this.mutex = new FairMutex(scheduler);
    }

    static boolean isConverted(View view, long mount) {
        return view.get(Keys.counterList(mount, Namespace.ROOT_INODE)) != null;
    }

    /** Returns false if the mount was converted already. */
    boolean convert(long mount, String name) {
        if (isConverted(runner.latest(), mount)) {
            return false;
        }
        mutex.acquire();
        try {
            View view = runner.latest();
            if (!isConverted(view, mount)) {
                convert(view, mount, name);
            }
            return true;
        } finally {
            mutex.release();
        }
    }

    private void convert(View view, long mount, String name) {
        QuotaConfig config = QuotaConfig.load(view, mount, 0);
        List<Long> scopes = new ArrayList<>(config.quotas.keySet());
        scopes.remove(Long.valueOf(Namespace.ROOT_INODE));
        scopes.add(Namespace.ROOT_INODE);
        // A scope that is being counted starts at zero, as a new one does.
        Map<Long, Usage> usage = reads.of(view, mount, name, config,
                scopes.stream().filter(scope -> !config.isCounting(scope)).toList());
        for (int from = 0; from < scopes.size(); from += SCOPES_PER_TRANSACTION) {
            List<Long> batch = scopes.subList(from, Math.min(scopes.size(), from + SCOPES_PER_TRANSACTION));
            attempts.run(txn -> {
                Set<Long> converted = ScopeCounters.read(txn, mount, batch).keySet();
                for (long scope : batch) {
                    if (!converted.contains(scope)) {
                        ScopeCounters.create(txn, mount, scope, usage.getOrDefault(scope, Usage.NONE));
                        txn.delete(Keys.usage(mount, scope));
                        txn.delete(Keys.grant(mount, scope));
                    }
                }
                return batch;
            });
        }
    }
}
