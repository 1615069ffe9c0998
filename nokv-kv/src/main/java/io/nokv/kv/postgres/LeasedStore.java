package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatGate;
import io.nokv.base.format.StorageFormat;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.TransactionalStore;
import io.nokv.kv.backup.RowExport;
import io.nokv.kv.client.BackgroundWork;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.HeldBytes;
import io.nokv.kv.mvcc.KeyCursor;
import io.nokv.kv.store.CommittedChanges;
import io.nokv.kv.store.WriteSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store in a PostgreSQL database, which serves only while this process has a lease there. The subclasses differ in where versions come from and
 * in how commits are ordered. Thread-safe. Calls after {@link #close} are CLOSED.
 */
public abstract sealed class LeasedStore implements TransactionalStore, FormatGate
        permits PostgresKv, SharedPostgresKv {
    private static final System.Logger LOG = System.getLogger(LeasedStore.class.getName());
    final BackgroundWork background;
    final PeriodicTasks tasks;
    final LeaseRenewer renewer;
    private final Lease lease;
    private final TableSamples samples;
    private volatile boolean closed;

    LeasedStore(Lease lease) {
        this.lease = lease;
        this.samples = new TableSamples(lease);
        this.background = new BackgroundWork(lease.ports.scheduler());
        this.tasks = new PeriodicTasks(lease.ports.scheduler(), background);
        this.renewer = new LeaseRenewer(lease.connections, lease, background, lease.ports);
    }

    /** Creates the tables if they do not exist, takes a lease and starts a store. After a failure, nothing stays open. */
    static <L extends Lease, S extends LeasedStore> S open(Connections connections, Supplier<L> take,
            Function<L, S> start, Consumer<L> release) {
        L lease = null;
        try {
            connections.call(connection -> {
                Schema.prepare(connection);
                return true;
            });
            lease = take.get();
            return start.apply(lease);
        } catch (RuntimeException | Error e) {
            try (connections) {
                if (lease != null) {
                    release.accept(lease);
                }
            } catch (NokvException notReleased) {
                e.addSuppressed(notReleased);
            }
            throw e;
        }
    }

    abstract LargeTransactions commits();

    /** Waits for the commits at or below {@code version}. Fails with INVALID_ARGUMENT if it is in the future. */
    abstract void awaitReadable(Timestamp version);

    /** Returns the version up to which the change log is gone. */
    abstract Timestamp forgotten();

    /** Waits for {@link #background} and gives up the lease. */
    abstract void release();

    /** Returns whether the store stopped because another server took over its exclusive lease. */
    public abstract boolean wasTakenOver();

    /** Returns why the store cannot serve requests now, or null when it can. Does not block. */
    public final @Nullable String reasonNotReady() {
        return renewer.reasonNotReady();
    }

    final boolean isClosed() {
        return closed;
    }

    @Override
    public final void requireOpen() {
        if (closed) {
            throw new NokvException(FailureCode.CLOSED, "the store is closed");
        }
        renewer.require();
    }

    @Override
    public final RowReader readerAt(Timestamp version) {
        requireOpen();
        versions().check(version);
        awaitReadable(version);
        return readerAtReadVersion(version);
    }

    @Override
    public final @Nullable String pendingUpgrade(int format) {
        return lease.hasFormat(format) ? null : NOT_FINALIZED;
    }

    @Override
    public final void finalizeUpgrade() {
        requireOpen();
        if (!lease.hasFormat(StorageFormat.NEWEST)) {
            Finalization.run(lease);
        }
    }

    @Override
    public final RowExport export() {
        return PostgresExport.open(this, lease);
    }

    /** Never notifies {@code ordered}: nothing is visible before it is durable. */
    @Override
    public final CommitAnswer commit(WriteSet writes, @Nullable Consumer<Timestamp> ordered) {
        requireOpen();
        return commits().commit(writes);
    }

    @Override
    public final CommittedChanges changes(Timestamp after, Timestamp last) {
        requireOpen();
        awaitReadable(last);
        return new PostgresChanges(lease, this::forgotten, after, last);
    }

    /** Returns whether release 0.8.0 or later has migrated the schema from format 6 or earlier. */
    public final boolean isMigrated() {
        return StoreFact.MIGRATED.holds(lease);
    }

    /** Invalidates the cursors between the last change and the current version. No commit may be in flight. */
    public final void expireCursorsAfterLastChange() {
        lease.query(new Query("INSERT INTO nokv.openings (version, before) SELECT ?, coalesce(max(version), 0)"
                + " FROM nokv.changes ON CONFLICT (version)"
                + " DO UPDATE SET before = least(openings.before, excluded.before) RETURNING 1", readVersion().value()),
                _ -> true);
    }

    /** Returns whether a server has detected lost commits since the last {@link #clearLoss}. */
    public final boolean hasRecordedLoss() {
        return StoreFact.LOST_COMMITS.holds(lease);
    }

    public final void clearLoss() {
        StoreFact.LOST_COMMITS.clear(lease);
    }

    @Override
    public final void sample(HeldBytes estimate) {
        requireOpen();
        samples.addReplaced(estimate);
    }

    @Override
    public final List<byte[]> sampleKeys(byte[] from, byte[] to, int count) {
        requireOpen();
        return samples.keys(from, to, count);
    }

    /** Returns null: there is no index by version, which every change would pay for. */
    @Override
    public final @Nullable KeyCursor changedKeys(byte[] from, byte[] to, Timestamp after, Timestamp last) {
        return null;
    }

    /** Waits for background work and releases the lease, so that other servers need not wait for it to expire. Idempotent. */
    @Override
    public final void close() {
        if (closed) {
            return;
        }
        closed = true;
        tasks.close();
        commits().close();
        renewer.close();
        if (lease.endReason() != null) {
            // The database has responded, but no renewal will end the outage. The release must record lost commits.
            lease.connections.endOutage();
        }
        try {
            release();
        } catch (NokvException e) {
            // The other servers wait until the lease expires, and start above every timestamp that was issued.
            LOG.log(System.Logger.Level.DEBUG,
                    "cannot release this server's lease on the PostgreSQL store during shutdown", e);
        } finally {
            lease.connections.close();
        }
    }
}
