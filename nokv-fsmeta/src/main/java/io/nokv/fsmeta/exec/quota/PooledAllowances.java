package io.nokv.fsmeta.exec.quota;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The allowances of a store with a counter per region or server. Each counter gets a share of the room, and the rest is a pool in the counter of group 0.
 * A refill first tries a {@linkplain AllowanceTransfers transfer} from one other counter, because a full refill reads them all. Thread-safe.
 */
public final class PooledAllowances extends Allowances {
    private final AllowanceTransfers transfers;
    private final CounterSeeder seeder;

    public PooledAllowances(TxnRunner runner, Ports ports, Attempts attempts, ExecutorCounters counters) {
        super(runner, ports, attempts, counters);
        this.transfers = new AllowanceTransfers(runner, attempts, counters, ports.entropy());
        this.seeder = new CounterSeeder(runner, ports.scheduler(), attempts, transfers);
    }

    @Override
    public void start() {
        seeder.start(runner.peers());
    }

    @Override
    public void stop() {
        seeder.stop();
    }

    @Override
    Refill refillAlone(RowKey.Counter id, Usage need) {
        return raise(id, need) != null ? new Refill.Granted() : refillFromAll(id, need);
    }

    @Override
    Optional<UsageCounter> transfer(RowKey.Counter id, Usage need) {
        return inTurn(id, need, Optional::of, () -> Optional.ofNullable(raise(id, need)));
    }

    /** A missing counter is created together with those that other threads wait for, so that many new regions cost one transaction. */
    private @Nullable UsageCounter raise(RowKey.Counter id, Usage need) {
        return transfers.raise(id, need, pending()
                .filter(other -> other.mount() == id.mount() && other.scope() == id.scope()
                        && runner.leadership().isAvailable(Keys.usageCounter(id.mount(), other.group(), id.scope())))
                .map(RowKey.Counter::group).sorted().toList());
    }

    /** Divides the free part of the limits among the counters, so that no write has to read them all. */
    @Override
    void redistribute(long mount, long scope) {
        var _ = exclusively(mount, scope,
                () -> refillFromAll(new RowKey.Counter(mount, Keys.MOUNT_GROUP, scope), Usage.NONE));
    }

    @Override
    boolean mayBeRecalled() {
        return true;
    }

    /** A full refill also fills the pool, which the other counters need. */
    @Override
    boolean needsNoRefill(@Nullable UsageCounter own, Usage need) {
        return false;
    }

    @Override
    long share(long room, int counters, boolean isLimited) {
        long share = room / (2L * counters);
        return isLimited ? share : Math.min(share, MAX_SHARE);
    }

    /** Without a limit, half the room stays unassigned, so that freed space cannot overflow the pool. */
    @Override
    long toPool(long pool, long unassigned, long room, boolean isLimited) {
        return isLimited ? unassigned : Math.clamp(room / 2 - pool, 0, unassigned);
    }
}
