package io.nokv.fsmeta.exec.quota;

import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.quota.Allowances.Refill;
import io.nokv.fsmeta.exec.quota.UsageChanges.Change;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.usage.UsageCounter;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the {@link UsageChanges} of a transaction into deltas on the counters of its region. Growth is a bounded delta on the counter's allowance, so
 * the commit itself enforces the limit. Thread-safe.
 */
public final class UsageCommits {
    /** Growth of a scope without limits is added without reading the counter, up to this amount. */
    private static final long MAX_UNCHECKED_GROWTH = 1L << 40;
    private static final Usage AMPLE = new Usage(MAX_UNCHECKED_GROWTH, MAX_UNCHECKED_GROWTH);

    /** One mount of a transaction, with its quotas as the transaction leaves them. */
    public record Part(long mount, String name, QuotaConfig config) {}

    private final TxnRunner runner;
    private final Allowances allowances;
    private final UsageReads reads;
    private final UsageConversion conversion;

    public UsageCommits(TxnRunner runner, Allowances allowances, UsageReads reads, UsageConversion conversion) {
        this.runner = runner;
        this.allowances = allowances;
        this.reads = reads;
        this.conversion = conversion;
    }

    /** Returns whether an allowance proves that {@code growth} fits. It refills the allowance if a few other counters can. */
    public boolean isAllowed(Txn txn, UsageChanges changes, long mount, long scope, Usage growth) {
        long group = group(changes, mount);
        if (counter(txn, changes, mount, scope, group) == null) {
            group = substitute(txn, changes, new RowKey.Counter(mount, group, scope));
        }
        UsageCounter own = counter(txn, changes, mount, scope, group);
        if (own != null && !allows(own, growth) && !changes.hasSummed(mount, scope)) {
            RowKey.Counter id = new RowKey.Counter(mount, group, scope);
            allowances.transfer(id, new Usage(Math.max(0, growth.bytes()), Math.max(0, growth.inodes())))
                    .ifPresent(raised -> changes.refilled(id, raised));
            own = counter(txn, changes, mount, scope, group);
        }
        return own != null && allows(own, growth);
    }

    private static boolean allows(UsageCounter counter, Usage growth) {
        return counter.allowance().bytes() >= growth.bytes() && counter.allowance().inodes() >= growth.inodes();
    }

    /**
     * Returns the group that stands in for a counter that the transaction cannot see. That is group 0, unless its region is unavailable and a nearby
     * region has a counter. A region is usually split from the one before it.
     */
    private long substitute(Txn txn, UsageChanges changes, RowKey.Counter id) {
        if (!isAvailable(id, Keys.MOUNT_GROUP)) {
            for (long group : CounterPlacement.groupsBefore(runner, id.mount(), id.group())) {
                if (isAvailable(id, group) && counter(txn, changes, id.mount(), id.scope(), group) != null) {
                    return group;
                }
            }
        }
        return Keys.MOUNT_GROUP;
    }

    private boolean isAvailable(RowKey.Counter id, long group) {
        return runner.leadership().isAvailable(Keys.usageCounter(id.mount(), group, id.scope()));
    }

    /** Returns the usage plus the reservations at the transaction's version. Reads every counter of the scope. */
    public Usage committed(Txn txn, UsageChanges changes, Part part, long scope) {
        return changes.committed(part.mount, scope, () -> {
            Usage used = reads.of(txn, part.mount, part.name, part.config, scope);
            Usage reserved = UsageReservation.total(txn, part.mount, scope);
            return new Usage(Usage.saturatedSum(used.bytes(), reserved.bytes()),
                    Usage.saturatedSum(used.inodes(), reserved.inodes()));
        });
    }

    private long group(UsageChanges changes, long mount) {
        return CounterPlacement.groupFor(runner, mount, changes.home(mount));
    }

    private static @Nullable UsageCounter counter(Txn txn, UsageChanges changes, long mount, long scope, long group) {
        return changes.counter(new RowKey.Counter(mount, group, scope),
                () -> Allowances.read(txn, mount, scope, group));
    }

    /** Adds the changes to the counters and runs {@code commit}. If a limit no longer permits them, the outcome asks the caller to run again. */
    public CommitOutcome commit(Txn txn, UsageChanges changes, List<Part> parts, Supplier<CommitOutcome> commit) {
        if (changes.beginCommit()) {
            for (Part part : parts) {
                long group = group(changes, part.mount);
                for (Map.Entry<Long, Change> change : changes.in(part.mount).entrySet()) {
                    long scope = change.getKey();
                    boolean exists = scope == Namespace.ROOT_INODE || part.config.quotas.containsKey(scope);
                    CommitOutcome failure = exists ? add(txn, changes, part, scope, group, change.getValue()) : null;
                    if (failure != null) {
                        return failure;
                    }
                }
            }
        }
        CommitOutcome outcome = commit.get();
        if (outcome instanceof CommitOutcome.Missing || outcome instanceof CommitOutcome.OutOfBounds) {
            parts.forEach(part -> part.config.ampleCounters.clear());
        }
        return outcome;
    }

    /** Returns null, or the outcome with which the transaction fails. */
    private @Nullable CommitOutcome add(Txn txn, UsageChanges changes, Part part, long scope, long group,
            Change change) {
        Usage need = change.peak();
        if (change.bytes() == 0 && change.inodes() == 0 && need.equals(Usage.NONE)) {
            return null;
        }
        RowKey.Counter id = new RowKey.Counter(part.mount, group, scope);
        // A change of a quota after the transaction's version may have revoked the allowance that this version shows.
        boolean outdated = part.config.mountRowVersion > txn.version();
        Long ampleSince = part.config.ampleCounters.get(id);
        if (ampleSince != null && ampleSince <= txn.version() && need.bytes() <= MAX_UNCHECKED_GROWTH) {
            write(txn, id, change, change.taken(), need);
            return null;
        }
        UsageCounter own = counter(txn, changes, part.mount, scope, group);
        if (own == null) {
            return addToNewCounter(txn, changes, part, id, change);
        }
        boolean limited = !part.config.limits(scope).equals(Usage.UNLIMITED);
        if (!limited && !outdated && Allowances.covers(own, AMPLE, 1)) {
            part.config.noteAmple(id, txn.version());
        }
        // The server cannot repeat a client's own transaction, and other regions may have recalled the allowance that its version shows.
        boolean mayBeStale = (outdated || (limited && changes.isInteractive() && allowances.mayBeRecalled()))
                && !need.equals(Usage.NONE);
        if (Allowances.covers(own, need, 1) && !mayBeStale) {
            write(txn, id, change, change.taken(), need);
            return null;
        }
        return switch (allowances.refill(part.mount, scope, group, need)) {
            case Refill.Granted _ -> {
                write(txn, id, change, change.taken(), need);
                yield null;
            }
            case Refill.Removed _ -> new CommitOutcome.Missing(key(id));
            case Refill.Full full -> addAboveLimit(txn, changes, part, id, change, full);
        };
    }

    /**
     * A transaction cannot add to a row that is newer than its version, so it creates the counter and runs again. A client's own transaction cannot be
     * repeated, and uses the counter of group 0, for which all regions compete.
     */
    private @Nullable CommitOutcome addToNewCounter(Txn txn, UsageChanges changes, Part part, RowKey.Counter id,
            Change change) {
        if (id.group() == Keys.MOUNT_GROUP) {
            if (!conversion.convert(part.mount, part.name)) {
                // Throws CORRUPTION if the row is listed and missing.
                var _ = ScopeCounters.read(txn, part.mount, id.scope());
            }
            return new CommitOutcome.Missing(key(id));
        }
        long substitute = substitute(txn, changes, id);
        if (substitute != Keys.MOUNT_GROUP) {
            return add(txn, changes, part, id.scope(), substitute, change);
        }
        var _ = allowances.refill(part.mount, id.scope(), id.group(), Usage.NONE);
        return changes.isInteractive()
                ? add(txn, changes, part, id.scope(), Keys.MOUNT_GROUP, change)
                : new CommitOutcome.Missing(key(id));
    }

    /** Accepts growth that no limit rejects. The transaction revokes all allowances, because the room that they promise is gone. */
    private @Nullable CommitOutcome addAboveLimit(Txn txn, UsageChanges changes, Part part, RowKey.Counter id,
            Change change, Refill.Full full) {
        Usage most = new Usage(full.limits().bytes() == Long.MAX_VALUE ? Change.NO_GROWTH : change.mostBytes(),
                full.limits().inodes() == Long.MAX_VALUE ? Change.NO_GROWTH : change.mostInodes());
        boolean restsOnRoom = false;
        for (int dimension : Usage.DIMENSIONS) {
            if (full.limits().get(dimension) == Long.MAX_VALUE
                    && change.peak().get(dimension) > full.room().get(dimension)) {
                throw UsageChanges.overflow(id.scope());
            }
            if (most.get(dimension) > full.room().get(dimension)) {
                changes.exceeded(id.scope());
                return new CommitOutcome.OutOfBounds(key(id), dimension);
            }
            restsOnRoom |= most.get(dimension) != Change.NO_GROWTH && most.get(dimension) <= 0;
        }
        Usage limited = new Usage(Math.max(0, most.bytes()), Math.max(0, most.inodes()));
        ScopeCounters all = ScopeCounters.read(txn, part.mount, id.scope());
        if (all == null || (!limited.equals(Usage.NONE)
                && !(allowances.refill(part.mount, id.scope(), id.group(), limited) instanceof Refill.Granted))) {
            return new CommitOutcome.OutOfBounds(key(id), Usage.BYTES);
        }
        if (restsOnRoom) {
            // No allowance guards such a dimension, so the generation must. The refill above may have advanced it, so the room is read again.
            Refill current = limited.equals(Usage.NONE)
                    ? full
                    : allowances.refill(part.mount, id.scope(), id.group(), change.peak());
            if (!(current instanceof Refill.Full latest) || most.bytes() > latest.room().bytes()
                    || most.inodes() > latest.room().inodes()) {
                return new CommitOutcome.OutOfBounds(key(id), Usage.BYTES);
            }
            all.advanceFrom(txn, latest.generation());
        }
        write(txn, id, change, limited, limited);
        all.revoke(txn);
        return null;
    }

    private static byte[] key(RowKey.Counter id) {
        return Keys.usageCounter(id.mount(), id.group(), id.scope());
    }

    /** Adds the change to the usage and subtracts {@code taken} from the allowance, which must be at least {@code need} before. */
    private static void write(Txn txn, RowKey.Counter id, Change change, Usage taken, Usage need) {
        List<Delta> deltas = new ArrayList<>(4);
        addDeltas(deltas, Usage.BYTES, change.bytes(), taken.bytes(), need.bytes());
        addDeltas(deltas, Usage.INODES, change.inodes(), taken.inodes(), need.inodes());
        if (!deltas.isEmpty()) {
            txn.add(key(id), deltas);
        }
    }

    private static void addDeltas(List<Delta> deltas, int dimension, long used, long taken, long need) {
        if (used != 0) {
            deltas.add(Delta.add(dimension, used));
        }
        if (need > 0) {
            deltas.add(Delta.addBounded(UsageCounter.ALLOWANCE + dimension, -taken, need - taken, Long.MAX_VALUE));
        } else if (taken != 0) {
            deltas.add(Delta.add(UsageCounter.ALLOWANCE + dimension, -taken));
        }
    }
}
