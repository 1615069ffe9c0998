package io.nokv.fsmeta.exec.quota;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.txn.Peers;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Gives a region that a split has created its counter of the mount's usage, as soon as this node leads it. Its first write then needs no other
 * region. If that does not happen, the first write creates the counter. Thread-safe.
 */
final class CounterSeeder {
    private static final System.Logger LOG = System.getLogger(CounterSeeder.class.getName());
    /** The number of counters, and so of regions, in one transaction. */
    private static final int BATCH = 64;

    private final TxnRunner runner;
    private final Attempts attempts;
    private final AllowanceTransfers transfers;
    private final BackgroundRounds rounds;
    private final NavigableSet<RowKey.Counter> wanted = new ConcurrentSkipListSet<>(
            Comparator.comparingLong(RowKey.Counter::mount).thenComparingLong(RowKey.Counter::group));

    CounterSeeder(TxnRunner runner, Scheduler scheduler, Attempts attempts, AllowanceTransfers transfers) {
        this.runner = runner;
        this.attempts = attempts;
        this.transfers = transfers;
        this.rounds = new BackgroundRounds(scheduler, "usage-counters", this::round);
    }

    void start(Peers peers) {
        peers.whenLeading((mount, start) -> {
            wanted.add(new RowKey.Counter(mount, CounterPlacement.groupAt(mount, start), Namespace.ROOT_INODE));
            rounds.wake();
        });
    }

    private long round() {
        boolean failed = false;
        for (long mount : wanted.stream().map(RowKey.Counter::mount).distinct().toList()) {
            List<RowKey.Counter> all = wanted.stream().filter(id -> id.mount() == mount).toList();
            for (int from = 0; from < all.size() && !rounds.isClosed(); from += BATCH) {
                failed |= !seed(mount, all.subList(from, Math.min(from + BATCH, all.size())));
            }
        }
        return failed ? BackgroundRounds.RETRY_NANOS : BackgroundRounds.NEVER;
    }

    /** Returns false if it has to be tried again. */
    private boolean seed(long mount, List<RowKey.Counter> batch) {
        batch.forEach(wanted::remove);
        List<RowKey.Counter> led = batch.stream()
                .filter(id -> runner.leadership().leads(Keys.usageCounter(mount, id.group(), id.scope()))).toList();
        try {
            if (!led.isEmpty()) {
                createMissing(mount, led);
            }
            return true;
        } catch (NokvException | NamespaceException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot create the usage counters of new regions in mount " + mount, e);
            NamespaceException failure = e instanceof NokvException below
                    ? NamespaceException.of(below)
                    : (NamespaceException) e;
            return !(failure.reason().retryable() && wanted.addAll(led));
        }
    }

    private void createMissing(long mount, List<RowKey.Counter> led) {
        View view = runner.latest();
        List<Long> missing = led.stream().filter(id -> Allowances.read(view, mount, id.scope(), id.group()) == null)
                .map(RowKey.Counter::group).toList();
        if (!missing.isEmpty()) {
            attempts.runContended(txn -> {
                // The purge of a retired mount would miss a new row.
                byte[] row = txn.get(Keys.mount(mount));
                if (row != null && MountRecord.decode(row).state() == Mount.State.ACTIVE) {
                    txn.check(Keys.mount(mount));
                    transfers.create(txn, mount, Namespace.ROOT_INODE, missing);
                }
                return missing;
            });
        }
    }

    /** Does not wait for a transaction in flight. */
    void stop() {
        rounds.stop();
    }
}
