package io.nokv.kv.postgres;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.SafePoint;

/**
 * The readable versions of several active servers. Each reports the versions that it needs. The leader proposes to keep these and those of all
 * snapshots. Each server adopts the proposal as far as its own holds allow, and a version is deleted only when all have given it up. Thread-safe.
 */
final class SharedSafePoint {
    private final SharedLease lease;
    private final ReadVersions versions;
    private final long retentionMillis;
    private final SafePoint local;
    private final StoredVersions stored;
    private final Garbage garbage;

    SharedSafePoint(SharedLease lease, ReadVersions versions, long retentionMillis) {
        this.lease = lease;
        this.versions = versions;
        this.retentionMillis = retentionMillis;
        this.garbage = new Garbage(lease);
        this.local = SafePoint.inMemory(lease.ports.scheduler());
        this.stored = new StoredVersions(lease, lease.group());
        // A leader that has not seen this server join deletes nothing that the stored set contains.
        local.advance(stored.read());
    }

    /** Returns the safe point that this server's reads and holds are checked against. */
    SafePoint local() {
        return local;
    }

    /** Adopts the leader's proposal, and reports the result and the versions that this server needs. */
    void report() {
        ReadableVersions adopted = local.advance(stored.read());
        // In this order: a transaction that is not among the holds yet reads at the settled version or later.
        ReadableVersions needed = ReadableVersions.from(retained()).union(local.held());
        var _ = lease.query(new Query("UPDATE nokv.servers SET oldest = ?, needed = ?, safe_point = ?, adopted = ?"
                + " WHERE id = ? RETURNING 1", needed.oldest().value(), needed.encode(), adopted.oldest().value(),
                adopted.encode(), lease.id()), _ -> true);
    }

    Timestamp retained() {
        return Timestamp.min(Timestamp.ofMillis(lease.lifetimes().now() - retentionMillis), versions.settled());
    }

    /** Proposes a safe point and deletes garbage. */
    void collect() {
        var _ = versions.fresh();
        report();
        // In this order: the transaction that publishes a snapshot holds its version until it has committed.
        ReadableVersions needed = ofAllServers("needed", "oldest");
        ReadableVersions proposal = stored.narrow(needed.union(local.durableHolds().versions().get()));
        Timestamp forgotten = Timestamp.min(retained(), local.durableHolds().changesNeededAfter().get());
        var _ = lease.query(new Query(StoreRow.update("forgotten = greatest(forgotten, ?)") + " RETURNING 1",
                forgotten.value()), _ -> true);
        report();
        garbage.collect(ofAllServers("adopted", "safe_point"), proposal);
        garbage.forget(forgotten);
        garbage.collectMarks();
    }

    /** Returns the union of a column of all servers. A server that has not reported yet has only the column with its oldest version. */
    private ReadableVersions ofAllServers(String set, String oldest) {
        return lease.query(new Query("SELECT " + set + ", " + oldest + " FROM nokv.servers"), StoredVersions::parse)
                .stream().reduce(ReadableVersions::union).orElse(ReadableVersions.ALL);
    }

    /** Reads the version at and below which the change log may be deleted. */
    Timestamp forgotten() {
        return read("SELECT forgotten FROM " + StoreRow.RELATION);
    }

    private Timestamp read(String query) {
        return new Timestamp(lease.query(new Query(query), row -> row.getLong(1)).getFirst());
    }
}
