package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.VersionLease;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.history.VersionLeaseRecord;
import io.nokv.fsmeta.record.table.TableRecord;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the leases on versions. A row keeps its version and the blobs of its mount, as a snapshot does. The leader of the mount deletes the row
 * when it has expired, and drops the staging tables that have no lease. Thread-safe.
 */
public final class VersionLeaseTable {
    /** The longest wait for an expiry. It bounds the delay after a jump of the wall clock. */
    private static final long MAX_WAIT_MILLIS = 60_000;

    private final TxnRunner runner;
    private final ExpiryClock expiry;
    private final Attempts attempts;
    private final Mounts mounts;
    private final Supplier<NamespaceTxn> transactions;
    private final MountWorker worker;

    /** @param transactions begins a transaction that can drop tables */
    public VersionLeaseTable(TxnRunner runner, ExpiryClock expiry, Attempts attempts, Mounts mounts, LedMounts led,
            Supplier<NamespaceTxn> transactions) {
        this.runner = runner;
        this.expiry = expiry;
        this.attempts = attempts;
        this.mounts = mounts;
        this.transactions = transactions;
        worker = led.worker("lease-expiry", this::sweep, Topic.VERSION_LEASES);
    }

    /** Waits until the background work that is due has been done. */
    public void await() {
        worker.await();
    }

    /** Returns the leases of all mounts, the oldest first. */
    public static List<VersionLease> all(View view) {
        List<VersionLease> leases = new ArrayList<>();
        PrefixScan.forEach(view, Keys.versionLeases(),
                (key, value) -> leases.add(NamespaceReads.decoded(key, value, VersionLeaseRecord::decode)));
        return leases;
    }

    public static List<VersionLease> list(View view, String mount) {
        return all(view).stream().filter(lease -> lease.mount().equals(mount)).toList();
    }

    /** See {@link io.nokv.fsmeta.api.VersionLeases#acquire}. */
    public VersionLease acquire(String mount, long version, long ttlMillis, String holder) {
        if (ttlMillis < 1_000 || ttlMillis > VersionLease.MAX_TTL_MILLIS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the TTL of a lease must be between 1 second and 1 hour, not " + ttlMillis + " ms");
        }
        int bytes = holder.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > VersionLease.MAX_HOLDER_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the holder of a lease can have at most " + VersionLease.MAX_HOLDER_BYTES + " bytes, not " + bytes);
        }
        if (version == 0) {
            runner.awaitDurable();
            // The transaction holds its own version until the row is committed.
            return attempts.runContended(txn -> insert(txn, mount, txn.version(), ttlMillis, holder)).value();
        }
        try (History.Retention _ = runner.history().retain(version, "new lease")) {
            mounts.number(runner.viewAt(version), mount);
            runner.history().confirm(version);
            return attempts.runContended(txn -> insert(txn, mount, version, ttlMillis, holder)).value();
        }
    }

    private VersionLease insert(Txn txn, String name, long version, long ttlMillis, String holder) {
        long mount = mounts.number(txn, name);
        // New leases commit one after another. That makes their limit exact, and the transaction's version a unique id.
        txn.requireUnchanged(Topic.VERSION_LEASES.of(Keys.SYSTEM_MOUNT), txn.version());
        Topic.VERSION_LEASES.announce(txn, Keys.SYSTEM_MOUNT);
        Topic.VERSION_LEASES.announce(txn, mount);
        List<VersionLease> others = all(txn);
        long owner = CallContext.current().actorId();
        if (others.stream().filter(other -> other.owner() == owner).count() >= VersionLease.MAX_PER_USER) {
            throw new NamespaceException(Reason.TOO_LARGE, "a user can have at most " + VersionLease.MAX_PER_USER
                    + " leases; end some of those that LEASES() lists");
        }
        Horizons.pinRemaining(txn, mount);
        long now = expiry.startMillis(txn);
        long deadline = now + VersionLease.MAX_AGE_MILLIS;
        if (!isKeptWithoutLeases(txn, mount, version)) {
            // Otherwise a chain of leases could keep a version for ever.
            deadline = others.stream().filter(other -> other.version() == version)
                    .mapToLong(VersionLease::deadlineMillis).max().orElse(deadline);
        }
        Actor actor = CallContext.current().actor();
        VersionLease lease = new VersionLease(txn.version(), name, version, owner,
                actor == null ? "" : Principals.name(actor.principal()), holder, ttlMillis, now,
                Math.min(deadline, now + ttlMillis), deadline);
        txn.insert(Keys.versionLease(lease.id()), VersionLeaseRecord.encode(lease));
        return lease;
    }

    private boolean isKeptWithoutLeases(View view, long mount, long version) {
        return version >= runner.history().safePoint()
                || SettingsRows.snapshots(view, mount).keySet().stream().anyMatch(one -> one.version() == version);
    }

    /** Returns a lease, or fails with NOT_FOUND. */
    private static VersionLease require(View view, String mount, long id) {
        VersionLease lease = find(view, id);
        if (lease == null || !lease.mount().equals(mount)) {
            throw VersionLease.notFound(mount, id);
        }
        return lease;
    }

    private static @Nullable VersionLease find(View view, long id) {
        byte[] key = Keys.versionLease(Math.max(0, id));
        byte[] row = view.get(key);
        return row == null ? null : NamespaceReads.decoded(key, row, VersionLeaseRecord::decode);
    }

    public VersionLease renew(String mount, long id) {
        return attempts.run(txn -> {
            VersionLease old = require(txn, mount, id);
            VersionLease lease = new VersionLease(id, mount, old.version(), old.owner(), old.user(), old.holder(),
                    old.ttlMillis(), old.createdAtMillis(),
                    Math.min(old.deadlineMillis(), expiry.startMillis(txn) + old.ttlMillis()), old.deadlineMillis());
            txn.put(Keys.versionLease(id), VersionLeaseRecord.encode(lease));
            return lease;
        }).value();
    }

    public VersionLease end(String mount, long id) {
        return attempts.run(txn -> {
            VersionLease lease = require(txn, mount, id);
            txn.releasesHistory();
            txn.delete(Keys.versionLease(id));
            Topic.VERSION_LEASES.announce(txn, mounts.number(txn, mount));
            return lease;
        }).value();
    }

    private long leftMillis(View view, VersionLease lease) {
        return Math.min(lease.ttlMillis(), lease.expiresAtMillis() - expiry.nowMillis(view, lease.ttlMillis()));
    }

    /** Deletes the expired leases of a mount and their tables. Returns the nanoseconds until the next check. */
    private long sweep(Mounts.Registered mount) {
        long wait = BackgroundRounds.NEVER;
        View view = runner.latest();
        for (VersionLease lease : list(view, mount.name())) {
            long left = leftMillis(view, lease);
            if (left > 0 || !deleteUnlessRenewed(lease)) {
                wait = Math.min(wait, TimeUnit.MILLISECONDS.toNanos(Math.clamp(left, 1, MAX_WAIT_MILLIS)));
            }
        }
        dropAbandonedTables(mount);
        return wait;
    }

    private boolean deleteUnlessRenewed(VersionLease lease) {
        return attempts.run(txn -> {
            boolean isUnchanged = lease.equals(find(txn, lease.id()));
            if (isUnchanged) {
                txn.releasesHistory();
                txn.delete(Keys.versionLease(lease.id()));
            }
            return isUnchanged;
        }).value();
    }

    /** A table is created after its lease, so one view that shows a table without the lease proves that the lease has ended. */
    private void dropAbandonedTables(Mounts.Registered mount) {
        View view = runner.latest();
        List<String> names = new ArrayList<>();
        byte[] name = TableKeys.name(mount.mount(), VersionLease.STAGING_PREFIX);
        PrefixScan.forEach(view, Arrays.copyOf(name, name.length - 1), (key, value) -> {
            if (NamespaceReads.decoded(key, value, TableRecord::decode) instanceof TableRecord.Whole(var table)
                    && VersionLease.isStagingTable(table.name())) {
                names.add(table.name());
            }
        });
        if (names.isEmpty() || mounts.mount(view, mount.name()).state() == Mount.State.RETIRED) {
            return;
        }
        list(view, mount.name()).forEach(lease -> names.remove(lease.stagingTable()));
        for (String abandoned : names) {
            try (NamespaceTxn txn = transactions.get()) {
                StoredTable table = txn.tables(mount.name()).find(abandoned);
                if (table != null) {
                    txn.tables(mount.name()).drop(table);
                    txn.commit();
                }
            }
        }
    }
}
