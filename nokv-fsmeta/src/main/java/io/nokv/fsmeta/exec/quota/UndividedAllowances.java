package io.nokv.fsmeta.exec.quota;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The allowances of a single server. All its writes use one counter per scope, which therefore gets the whole room below a limit. Thread-safe. */
public final class UndividedAllowances extends Allowances {
    public UndividedAllowances(TxnRunner runner, Ports ports, Attempts attempts, ExecutorCounters counters) {
        super(runner, ports, attempts, counters);
    }

    @Override
    Refill refillAlone(RowKey.Counter id, Usage need) {
        return refillFromAll(id, need);
    }

    @Override
    Optional<UsageCounter> transfer(RowKey.Counter id, Usage need) {
        return Optional.empty();
    }

    /** The next write refills the one counter. */
    @Override
    void redistribute(long mount, long scope) {}

    @Override
    boolean mayBeRecalled() {
        return false;
    }

    @Override
    boolean needsNoRefill(@Nullable UsageCounter own, Usage need) {
        return isAmple(own, need);
    }

    @Override
    long share(long room, int counters, boolean isLimited) {
        return isLimited ? room : room / (2L * counters);
    }

    @Override
    long toPool(long pool, long unassigned, long room, boolean isLimited) {
        return 0;
    }
}
