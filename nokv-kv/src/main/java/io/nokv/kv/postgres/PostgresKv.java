package io.nokv.kv.postgres;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.Fence;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampOracle;
import io.nokv.kv.KvOptions;
import io.nokv.kv.Staging;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.Lifetimes;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.store.CommitListener;
import io.nokv.kv.store.CommitSequencer;
import java.util.function.Consumer;

/** A transactional store in a PostgreSQL database, which this process serves alone. Thread-safe. Calls after {@link #close} are CLOSED. */
public final class PostgresKv extends LeasedStore {
    private static final System.Logger LOG = System.getLogger(PostgresKv.class.getName());

    /** Rows that expire are promised no more than this. */
    private static final long LONGEST_TTL_MILLIS = 3_600_000;

    private final KvOptions options;
    private final Connections connections;
    private final KnownRows known;
    private final ExclusiveLease lease;
    private final ExclusiveCommits writer;
    private final TimestampOracle oracle;
    private final Lifetimes lifetimes;
    private final CommitSequencer sequencer;
    private final StoredVersions stored;
    private final SafePoint safePoint;
    private final Fence forgetting;
    private final Garbage garbage;
    private final LargeTransactions commits;
    private final Staging staging;
    private final ChangeMarks marks;
    private volatile Timestamp forgotten;

    private PostgresKv(Connections connections, KnownRows known, ExclusiveLease lease, KvOptions options, Ports ports) {
        super(lease);
        ExclusiveLease.Beginning beginning = lease.beginning();
        this.connections = connections;
        this.known = known;
        this.lease = lease;
        this.options = options;
        this.oracle = TimestampOracle.open(lease.timestamps(), ports.clock(),
                ports.scheduler(), options.timestampWindowMillis());
        this.lifetimes = new Lifetimes(oracle, ports.clock(), beginning.lifetimeMillis(),
                Math.max(options.retentionMillis(), LONGEST_TTL_MILLIS));
        this.sequencer = new CommitSequencer(oracle, ports.scheduler(), () -> -1);
        this.stored = new StoredVersions(lease, lease.leader());
        this.safePoint = new SafePoint(stored.read(), stored::narrow, ports.scheduler());
        this.garbage = new Garbage(lease);
        this.marks = new ChangeMarks(oracle.current());
        this.writer = new ExclusiveCommits(new BatchWriter(connections, ports), known, lease, renewer, sequencer, marks,
                lifetimes::now);
        this.commits = new LargeTransactions(lease, new GroupCommit(writer, ports), lease.leader());
        this.staging = new Staging(options, ports, commits::begin);
        this.forgetting = lease.forgotten();
        this.forgotten = new Timestamp(beginning.forgotten());
        noteOpening(new Timestamp(beginning.timestamps()), oracle.current());
    }

    /**
     * Opens the store, making its tables when they do not exist.
     *
     * @param password null when the database asks for none
     * @param cacheBytes about how much memory rows may take that were read or written of late; 0: none
     * @param place of this process, for people who look for it
     * @param whenLost receives the reason when this store stops serving for good, because another server took over or because cached state may
     *        differ from the database. All calls are OVERLOADED from then on. The owner must close the store and everything built on it, but not
     *        from within the callback
     * @throws NokvException LOCKED while another process leads, OVERLOADED when the database does not answer, IO_ERROR when it refuses
     */
    public static PostgresKv open(PostgresAddress address, String password, long cacheBytes, String place,
            KvOptions options, Ports ports, Consumer<String> whenLost) {
        Connections connections = new Connections(address, password, ports);
        return open(connections, () -> ExclusiveLease.take(connections, ports, place, whenLost), lease -> {
            PostgresKv kv = new PostgresKv(connections, new KnownRows(cacheBytes), lease, options, ports);
            kv.tasks.repeat(ExclusiveLease.RENEWAL_NANOS, "postgres-lease", kv::renewLease);
            kv.tasks.repeat(options.safePointIntervalMillis() * 1_000_000L, "postgres-garbage", kv::collectGarbage);
            kv.commits.start(kv.tasks);
            return kv;
        }, lease -> lease.release(0));
    }

    private void renewLease() {
        lease.setLifetime(lifetimes.now());
        renewer.renew();
    }

    /** Cursors from between the two are of another copy of the database: see {@link io.nokv.kv.store.ChangeLog}. */
    private void noteOpening(Timestamp before, Timestamp now) {
        if (forgotten.equals(Timestamp.ZERO)) {
            forgetting.save(now.value());
            forgotten = now;
        } else if (now.isAfter(before.next())) {
            lease.query(new Query("INSERT INTO nokv.openings (version, before) VALUES (?, ?)"
                    + " ON CONFLICT (version) DO NOTHING RETURNING 1", now.value(), before.value()), _ -> true);
        }
    }

    @Override
    public boolean wasTakenOver() {
        return lease.wasTakenOver();
    }

    @Override
    public Timestamp readVersion() {
        requireOpen();
        oracle.catchUp();
        Timestamp version = sequencer.readVersion();
        lease.requireResolved();
        return version;
    }

    @Override
    void awaitReadable(Timestamp version) {
        if (oracle.isAhead(version)) {
            throw NokvException.invalid("cannot read version " + version.value()
                    + ", which is in the future; the current version is " + oracle.current().value());
        }
        sequencer.awaitReadable(version);
        lease.requireResolved();
    }

    @Override
    public RowReader readerAtReadVersion(Timestamp version) {
        return new PostgresReader(lease, known, safePoint, lifetimes, version);
    }

    @Override
    public ChangeMarks marks() {
        return marks;
    }

    @Override
    LargeTransactions commits() {
        return commits;
    }

    @Override
    public SafePoint versions() {
        return safePoint;
    }

    @Override
    Timestamp forgotten() {
        return forgotten;
    }

    @Override
    public Staging staging() {
        return staging;
    }

    @Override
    public Timestamp retainedFrom() {
        return Timestamp.min(Timestamp.ofMillis(lifetimes.now() - options.retentionMillis()), readVersion());
    }

    @Override
    public void listen(CommitListener listener) {
        sequencer.listen(listener);
    }

    /** Moves the safe point as far as retention and holds allow, and deletes what lies below. Happens by itself from time to time. */
    public void collectGarbage() {
        requireOpen();
        commits.cleanUpSoon();
        Timestamp retained = retainedFrom();
        ReadableVersions readable = safePoint.pullAndAdvance(retained);
        Timestamp oldest = Timestamp.min(retained, safePoint.durableHolds().changesNeededAfter().get());
        // A fail-over of the database may have lost what was stored.
        garbage.collect(readable, stored.narrow(readable));
        if (oldest.isAfter(forgotten)) {
            forgetting.save(oldest.value());
            forgotten = oldest;
            garbage.forget(oldest);
        }
    }

    @Override
    void release() {
        background.awaitIdle();
        lease.beginClosing();
        lease.setLifetime(lifetimes.now());
        if (lease.endReason() == null) {
            oracle.close();
            lease.release(0);
        } else {
            long unused = lease.timestamps().load() + 1;
            expireLostCursors(unused);
            lease.release(unused);
        }
    }

    /**
     * Invalidates the cursors between the last surviving change and {@code unused} if the database has lost a change. A watcher at such a cursor
     * may have received events that no longer exist.
     */
    private void expireLostCursors(long unused) {
        long last = writer.lastChange();
        Query insert = new Query(
                "INSERT INTO nokv.openings (version, before) SELECT ?, (SELECT coalesce(max(version), 0)"
                        + " FROM nokv.changes WHERE version < ?) FROM nokv.store WHERE forgotten < ? AND NOT EXISTS"
                        + " (SELECT 1 FROM nokv.changes WHERE version = ?)"
                        + " ON CONFLICT (version) DO UPDATE SET before = least(openings.before, excluded.before) RETURNING before",
                unused, last, last, last);
        for (long survived : connections.call(connection -> insert.execute(connection, row -> row.getLong(1))).rows()) {
            LOG.log(System.Logger.Level.ERROR, connections + " has lost the changes after version " + survived
                    + " up to version " + last + "; clients that watch directories must list them again");
        }
    }
}
