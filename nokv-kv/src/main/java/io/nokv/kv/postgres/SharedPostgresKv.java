package io.nokv.kv.postgres;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.KvOptions;
import io.nokv.kv.Staging;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.store.CommitListener;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transactional store in a PostgreSQL database that several active servers change at once. The servers coordinate through the database alone,
 * and cache no rows. Thread-safe. Calls after {@link #close} are CLOSED.
 */
public final class SharedPostgresKv extends LeasedStore {
    /** How often an idle server learns of changed topics. */
    private static final long TOPICS_NANOS = 200_000_000L;
    /** How often a server with watchers checks for the commits of others. */
    private static final long CHANGES_NANOS = 25_000_000L;
    /** A version that is ahead of the database's clock by less is waited for, because a client may have made it from its own clock. */
    private static final long SKEW_MILLIS = 1_000;

    private final SharedLease lease;
    private final ReadVersions versions;
    private final SharedSafePoint safePoint;
    private final Claims claims;
    private final LargeTransactions commits;
    private final Staging staging;
    private final KnownRows noCache = new KnownRows(0);

    private SharedPostgresKv(SharedLease lease, KvOptions options) {
        super(lease);
        Ports ports = lease.ports;
        this.lease = lease;
        this.versions = new ReadVersions(lease);
        this.safePoint = new SharedSafePoint(lease, versions, options.retentionMillis());
        this.claims = new Claims(lease);
        this.commits = new LargeTransactions(lease, new GroupCommit(
                new SharedCommits(new BatchWriter(lease.connections, ports), lease, renewer, versions), ports),
                lease.id());
        this.staging = new Staging(options, ports, commits::begin);
        lease.onLeadership(versions.marks()::notifyListeners);
    }

    /**
     * Joins the active servers of the store, and creates its tables if they do not exist.
     *
     * @param whenLost receives the reason when this store stops serving for good, because it was evicted or the database has lost commits. All calls
     *        are OVERLOADED from then on. The owner must close the store and everything built on it, but not from within the callback
     * @throws NokvException LOCKED while a server has the store alone, OVERLOADED when the database is unavailable, IO_ERROR when it rejects a
     *         statement
     */
    public static SharedPostgresKv open(PostgresAddress address, @Nullable String password, SharedOptions shared,
            KvOptions options, Ports ports, Consumer<String> whenLost) {
        Connections connections = new Connections(address, password, ports);
        return open(connections,
                () -> SharedLease.join(connections, ports, shared, options.longestPromiseMillis(), whenLost), lease -> {
                    SharedPostgresKv kv = new SharedPostgresKv(lease, options);
                    kv.startTasks(shared.renewalNanos(), options.safePointIntervalMillis() * 1_000_000L);
                    return kv;
                }, SharedLease::release);
    }

    private void startTasks(long renewalNanos, long garbageNanos) {
        tasks.repeat(renewalNanos, "postgres-lease", renewer::renew);
        tasks.repeat(renewalNanos / 2, "postgres-eviction", lease::evictExpired);
        tasks.repeat(TOPICS_NANOS, "postgres-topics", () -> versions.atLeast(Timestamp.ZERO));
        tasks.repeat(garbageNanos, "postgres-garbage", this::collectGarbage);
        commits.start(tasks);
    }

    /** Runs this server's part of a round of garbage collection. Also runs periodically. */
    public void collectGarbage() {
        requireOpen();
        if (lease.leads()) {
            safePoint.collect();
            claims.collect();
            commits.cleanUpSoon();
        } else {
            var _ = versions.fresh();
            safePoint.report();
        }
    }

    /** Returns false: an evicted server can join again. */
    @Override
    public boolean wasTakenOver() {
        return false;
    }

    /** Returns the id of this server in {@link #servers}. */
    public String id() {
        return lease.id();
    }

    /** Returns a small number that no other active server has. */
    public int slot() {
        return lease.slot();
    }

    /** Returns whether this server is the leader, which runs the background work. Does not block. */
    public boolean leads() {
        return !isClosed() && lease.leads();
    }

    /** Returns the active servers as of the last renewal, the leader first. Does not block. */
    public List<ActiveServer> servers() {
        return lease.servers();
    }

    /** Reads the active servers from the database. */
    public List<ActiveServer> readServers() {
        requireOpen();
        return lease.query(ActiveServer.ALL, ActiveServer::parse);
    }

    /**
     * Waits until the synchronous replicas have every commit that this server has read. PostgreSQL shows a commit earlier if its wait for them was
     * cancelled or terminated.
     */
    public void awaitReplicated() {
        requireOpen();
        lease.awaitReplicated();
    }

    /** Returns the first of {@code count} numbers, at least {@code floor}, from the counter of {@code key}. A number is rarely repeated. */
    public long claim(byte[] key, long floor, int count) {
        requireOpen();
        return claims.claim(key, floor, count);
    }

    @Override
    public Timestamp readVersion() {
        requireOpen();
        return versions.fresh();
    }

    @Override
    void awaitReadable(Timestamp version) {
        if (!version.isAfter(versions.settled())) {
            return;
        }
        long aheadMillis = version.millis() - lease.now().millis();
        if (aheadMillis > 0 && version.isAfter(versions.atLeast(Timestamp.ZERO))) {
            if (aheadMillis > SKEW_MILLIS) {
                throw NokvException.invalid(
                        "cannot read version " + version.value() + ", which is in the future; the current version is "
                                + Timestamp.max(lease.now(), versions.settled()).value());
            }
            lease.ports.scheduler().pause(aheadMillis * 1_000_000);
        }
        var _ = versions.atLeast(version);
    }

    @Override
    public RowReader readerAtReadVersion(Timestamp version) {
        return new PostgresReader(lease, noCache, safePoint.local(), lease.lifetimes(), version);
    }

    @Override
    public ChangeMarks marks() {
        return versions.marks();
    }

    @Override
    LargeTransactions commits() {
        return commits;
    }

    @Override
    public SafePoint versions() {
        return safePoint.local();
    }

    @Override
    Timestamp forgotten() {
        return safePoint.forgotten();
    }

    @Override
    public Staging staging() {
        return staging;
    }

    @Override
    public Timestamp retainedFrom() {
        return safePoint.retained();
    }

    /** Pushes no commits; see {@link #awaitChanges}. */
    @Override
    public void listen(CommitListener listener) {}

    /** Waits until {@link #changes} may have a commit above {@code after}, or the time is over. */
    public void awaitChanges(Timestamp after, long timeoutNanos) {
        Patience patience = new Patience(lease.ports, this::isClosed, timeoutNanos);
        while (true) {
            requireOpen();
            Promise<Void> logged = lease.writers().nextLogged();
            if (lease.writers().logged() > after.value() || patience.isOver()) {
                return;
            }
            if (!patience.await(logged, CHANGES_NANOS)) {
                var _ = lease.readWriters();
            }
        }
    }

    @Override
    void release() {
        lease.beginClosing();
        background.awaitIdle();
        lease.release();
    }
}
