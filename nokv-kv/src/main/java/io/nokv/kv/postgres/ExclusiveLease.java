package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.Fence;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The exclusive right to serve the database, and the position up to which this process knows its history. Every statement is checked against both.
 * Thread-safe.
 */
final class ExclusiveLease extends Lease {
    static final long RENEWAL_NANOS = PERIOD_NANOS / 4;
    static final String UNTIL = until(MILLIS);

    /**
     * The state that the previous leader left.
     *
     * @param timestamps upper bound of all timestamps that were issued
     * @param lastChange the newest version in the change log, or 0
     * @param lifetimeMillis the time by which rows expire, or 0 for a new store
     */
    record Beginning(Position position, long timestamps, long forgotten, long lastChange,
            long lifetimeMillis) {}

    private final String leader;
    private final Watermark timestamps;
    private final Watermark forgotten;
    /** The highest token that was sent, acknowledged or not. */
    private final AtomicLong issuedToken;
    private final Beginning beginning;
    /** The last position that the database acknowledged. */
    private volatile Position position;
    /** The batch whose callers received UNKNOWN_OUTCOME and whose outcome is still unknown, or 0. */
    private volatile long unresolvedBatch;
    private volatile long lifetimeMillis;
    private volatile boolean hasLostBatches;

    private ExclusiveLease(Connections connections, Ports ports, Consumer<String> whenEnded, String leader,
            Beginning beginning,
            long sentNanos) {
        super(connections, ports, whenEnded, MILLIS, sentNanos);
        this.leader = leader;
        this.beginning = beginning;
        this.position = beginning.position;
        this.lifetimeMillis = beginning.lifetimeMillis;
        this.issuedToken = new AtomicLong(beginning.position.token());
        this.timestamps = new Watermark("timestamps", beginning.timestamps);
        this.forgotten = new Watermark("forgotten", beginning.forgotten);
    }

    /**
     * Acquires the lease.
     *
     * @param place identifies this process to operators
     * @param whenEnded receives the reason when the lease ends before it is released
     * @throws NokvException LOCKED, naming the holder, when another process has it
     */
    static ExclusiveLease take(Connections connections, Ports ports, String place, Consumer<String> whenEnded) {
        String leader = newId(ports);
        Query take = new Query("UPDATE nokv.store SET leader = ?, place = ?, token = token + 1, until = " + UNTIL
                + ", lifetime = " + Schema.LAST_LIFETIME
                + " WHERE leader IN ('', ?) OR until < now() RETURNING token, batch, timestamps, forgotten,"
                + " (SELECT coalesce(max(version), 0) FROM nokv.changes), lifetime", leader, place, leader);
        long sent = ports.clock().bootNanos();
        List<Beginning> taken = connections.call(connection -> take.execute(connection,
                row -> new Beginning(new Position(row.getLong(1), row.getLong(2)), row.getLong(3), row.getLong(4),
                        row.getLong(5), row.getLong(6))))
                .rows();
        if (taken.isEmpty()) {
            String holder = connections.call(connection -> new Query("SELECT place FROM nokv.store")
                    .execute(connection, row -> row.getString(1))).rows().getFirst();
            throw new NokvException(FailureCode.LOCKED,
                    "the namespace in " + connections + " is already served by " + holder);
        }
        Beginning found = taken.getFirst();
        long timestamps = Math.max(found.timestamps, ActiveServers.evictAll(connections));
        return new ExclusiveLease(connections, ports, whenEnded, leader,
                new Beginning(found.position, timestamps, found.forgotten, found.lastChange,
                        found.lifetimeMillis),
                sent);
    }

    Beginning beginning() {
        return beginning;
    }

    String leader() {
        return leader;
    }

    Position position() {
        return position;
    }

    Fence timestamps() {
        return timestamps;
    }

    Fence forgotten() {
        return forgotten;
    }

    /** Sets the time by which rows expire. The next renewal or release stores it for a successor. */
    void setLifetime(long millis) {
        lifetimeMillis = millis;
    }

    @Override
    boolean isValid() {
        return unresolvedBatch == 0 && super.isValid();
    }

    /** Throws OVERLOADED when the database may have a commit that read versions have skipped. */
    void requireResolved() {
        // In this order: a batch that turns out to be committed ends the lease and stays unresolved.
        boolean unresolved = unresolvedBatch != 0;
        requireNotEnded();
        if (unresolved) {
            throw new NokvException(FailureCode.OVERLOADED,
                    "the PostgreSQL database " + connections
                            + " does not answer, so it is unknown whether the last commit succeeded");
        }
    }

    @Override
    <T> List<T> query(Query query, Query.RowParser<T> parser) {
        requireNotEnded();
        return connections.call(connection -> {
            Position expected = position;
            Query.Result<T> result = query.execute(connection, parser);
            verify(expected, result);
            return result.rows();
        });
    }

    /**
     * Ends the lease and throws OVERLOADED if the database has lost commits or has another leader.
     *
     * @param expected the position before the statement was sent
     */
    void verify(Position expected, Query.Result<?> result) {
        if (result.position().isBehind(expected)) {
            if (result.position().batch() < expected.batch()) {
                hasLostBatches = true;
            }
            throw lostCommits(result.position(), expected);
        }
        if (!result.leader().equals(leader)) {
            throw takenOver();
        }
    }

    private NokvException takenOver() {
        return end("another server has taken over the namespace in " + connections, true);
    }

    /** Changes the store's row if it names this leader and has every acknowledged commit. Returns the position afterwards. */
    private Position update(Connection connection, String assignments, Long... values) throws SQLException {
        requireNotEnded();
        Position expected = position;
        Object[] parameters = new Object[values.length + 3];
        System.arraycopy(values, 0, parameters, 0, values.length);
        parameters[values.length] = leader;
        parameters[values.length + 1] = expected.token();
        parameters[values.length + 2] = expected.batch();
        Query.Result<Position> result = new Query(StoreRow.update(assignments)
                + " AND leader = ? AND token >= ? AND batch >= ? RETURNING token, batch", parameters)
                .execute(connection, row -> new Position(row.getLong(1), row.getLong(2)));
        verify(expected, result);
        if (result.rows().isEmpty()) {
            throw takenOver();
        }
        return result.rows().getFirst();
    }

    /** Extends the lease and resolves an unknown outcome. Writes the watermarks again, because a fail-over can lose them without losing a batch. */
    @Override
    void renew(Connection connection) throws SQLException {
        long unresolved = unresolvedBatch;
        if (unresolved != 0) {
            if (resolve(connection, unresolved)) {
                // The layers above cache users, quotas and settings, and did not see this commit succeed.
                throw end("a commit that was reported as UNKNOWN_OUTCOME has taken effect in " + connections, false);
            }
            unresolvedBatch = 0;
        }
        long sent = ports.clock().bootNanos();
        update(connection, "until = " + UNTIL + ", timestamps = greatest(timestamps, ?),"
                + " forgotten = greatest(forgotten, ?), lifetime = ?",
                timestamps.load(), forgotten.load(), lifetimeMillis);
        extend(sent);
    }

    /** Records that {@code batch}, sent at {@code sentNanos} of the boot clock, is durable. A batch also extends the lease. */
    void committed(long batch, long sentNanos) {
        position = new Position(position.token(), batch);
        extend(sentNanos);
    }

    /** Raises the token, so that {@code batch} cannot take effect later, and returns whether it has taken effect. */
    boolean resolve(Connection connection, long batch) throws SQLException {
        Position found = update(connection, "token = greatest(token + 1, ?)", issuedToken.incrementAndGet());
        if (found.batch() != batch && found.batch() != position.batch()) {
            throw end(connections + " has a different history than this server expects: its last commit is " + found
                    + ", which this server did not see commit", false);
        }
        issuedToken.accumulateAndGet(found.token(), Math::max);
        position = found;
        return found.batch() == batch;
    }

    /** Leaves the outcome of {@code batch} to the next successful renewal. Nothing is served until then. */
    void markUnresolved(long batch) {
        unresolvedBatch = batch;
    }

    /** Lets a successor start at once, with timestamps above {@code minTimestamp}. Works after the lease has ended, too. */
    void release(long minTimestamp) {
        if (hasLostBatches) {
            connections.call(connection -> {
                StoreFact.LOST_COMMITS.record(connection);
                return true;
            });
        }
        Query release = new Query("UPDATE nokv.store SET leader = '', until = now(),"
                + " timestamps = greatest(timestamps, ?), lifetime = ? WHERE leader = ? RETURNING 1", minTimestamp,
                lifetimeMillis, leader);
        connections.call(connection -> release.execute(connection, _ -> true));
    }

    /** A column of the store's row that only grows while the store is open. On closing it moves back to its exact value. */
    private final class Watermark implements Fence {
        private final String column;
        private final AtomicLong saved;

        Watermark(String column, long value) {
            this.column = column;
            this.saved = new AtomicLong(value);
        }

        @Override
        public long load() {
            return saved.get();
        }

        @Override
        public void save(long value) {
            String assignment = column + (isClosing() ? " = ?" : " = greatest(" + column + ", ?)");
            connections.call(connection -> update(connection, assignment, value));
            saved.accumulateAndGet(value, Math::max);
        }
    }
}
