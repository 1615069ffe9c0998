package io.nokv.kv.postgres;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.gc.SafePoint;
import java.util.function.Supplier;

/**
 * The safe point of several active servers. Each reports the oldest version that it needs. The leader proposes a safe point below these and below
 * all snapshots. Each server adopts the proposal as far as its own holds allow, and garbage is deleted only below what all have adopted.
 * Thread-safe.
 */
final class SharedSafePoint {
    private final SharedLease lease;
    private final ReadVersions versions;
    private final long retentionMillis;
    private final SafePoint local;
    private final Garbage garbage;

    SharedSafePoint(SharedLease lease, ReadVersions versions, long retentionMillis) {
        this.lease = lease;
        this.versions = versions;
        this.retentionMillis = retentionMillis;
        this.garbage = new Garbage(lease);
        this.local = SafePoint.inMemory(lease.ports.scheduler());
        local.advance(new Timestamp(lease.safePointAtJoin()));
    }

    /** Returns the safe point that this server's reads and holds are checked against. */
    SafePoint local() {
        return local;
    }

    /** Adopts the leader's proposal, and reports the result and the oldest version that this server needs. */
    void report() {
        Timestamp adopted = local.advance(read("SELECT safe_point FROM " + StoreRow.RELATION));
        // In this order: a transaction that is not among the holds yet reads at the settled version or later.
        Timestamp oldest = retained();
        for (SafePoint.Hold hold : local.holds()) {
            oldest = Timestamp.min(oldest, hold.version());
        }
        var _ = lease.query(new Query("UPDATE nokv.servers SET oldest = ?, safe_point = greatest(safe_point, ?)"
                + " WHERE id = ? RETURNING 1", oldest.value(), adopted.value(), lease.id()), _ -> true);
    }

    Timestamp retained() {
        return Timestamp.min(Timestamp.ofMillis(lease.lifetimes().now() - retentionMillis), versions.settled());
    }

    /**
     * Proposes a safe point and deletes garbage.
     *
     * @param oldestSnapshot reads the oldest version that a snapshot needs, at a fresh version
     */
    void collect(Supplier<Timestamp> oldestSnapshot) {
        var _ = versions.fresh();
        report();
        // In this order: the transaction that publishes a snapshot holds its version until it has committed.
        Timestamp needed = read("SELECT coalesce(min(oldest), 0) FROM nokv.servers");
        Timestamp proposal = Timestamp.min(needed, oldestSnapshot.get());
        Timestamp forgotten = retained();
        var _ = lease.query(new Query(StoreRow.update("safe_point = greatest(safe_point, ?),"
                + " forgotten = greatest(forgotten, ?)") + " RETURNING 1", proposal.value(), forgotten.value()),
                _ -> true);
        report();
        garbage.collect(read("SELECT coalesce(min(safe_point), 0) FROM nokv.servers"));
        garbage.forget(forgotten);
        garbage.collectMarks();
    }

    /** Reads the version at and below which the change log may be deleted. */
    Timestamp forgotten() {
        return read("SELECT forgotten FROM " + StoreRow.RELATION);
    }

    private Timestamp read(String query) {
        return new Timestamp(lease.query(new Query(query), row -> row.getLong(1)).getFirst());
    }
}
