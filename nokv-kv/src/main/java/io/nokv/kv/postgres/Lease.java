package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Ports;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The right to serve the database, alone or beside other active servers. It ends for good when another server revokes it, or when cached state may
 * differ from the database.
 *
 * <p>Expiry follows the database's clock. The holder stops a sixth of the period earlier, which covers the clock skew of a distributed database.
 * Thread-safe.
 */
abstract sealed class Lease permits ExclusiveLease, SharedLease {
    private static final System.Logger LOG = System.getLogger(Lease.class.getName());

    static final long MILLIS = 6_000;
    static final long PERIOD_NANOS = MILLIS * 1_000_000;

    private record End(String reason, boolean isTakeover) {}

    final Connections connections;
    final Ports ports;
    private final Consumer<String> whenEnded;
    private final long heldNanos;
    private final AtomicReference<End> end = new AtomicReference<>();
    private volatile long heldUntil;
    private volatile boolean closing;
    private volatile int knownFormat = StorageFormat.OLDEST;

    /** @param sentNanos the boot clock before the statement that acquired the lease */
    Lease(Connections connections, Ports ports, Consumer<String> whenEnded, long millis, long sentNanos) {
        this.connections = connections;
        this.ports = ports;
        this.whenEnded = whenEnded;
        this.heldNanos = (millis - millis / 6) * 1_000_000;
        this.heldUntil = sentNanos + heldNanos;
    }

    /** Returns the SQL expression for the end of a lease that starts now. */
    static String until(long millis) {
        return "now() + interval '" + millis + " milliseconds'";
    }

    static String newId(Ports ports) {
        return HexFormat.of().toHexDigits(ports.entropy().nextLong())
                + HexFormat.of().toHexDigits(ports.entropy().nextLong()) + Finalization.ID_SUFFIX;
    }

    /** Runs an idempotent query, with retries, and returns its rows if the database has every acknowledged commit. */
    abstract <T> List<T> query(Query query, Query.RowParser<T> parser);

    /** Extends the lease in the database. One caller at a time. */
    abstract void renew(Connection connection) throws SQLException;

    /** Returns whether cached state may be served without asking the database. */
    boolean isValid() {
        return ports.clock().bootNanos() - heldUntil < 0 && end.get() == null;
    }

    /** Records a renewal that was sent at {@code sentNanos} of the boot clock. */
    final void extend(long sentNanos) {
        heldUntil = sentNanos + heldNanos;
    }

    /** Stops serving cached state until the next renewal. The connection is lost, and the next one may reach another server. */
    final void suspend() {
        heldUntil = ports.clock().bootNanos();
        knownFormat = StorageFormat.OLDEST;
    }

    /** Returns whether the store has at least this format. Queries the database until it has, because any server can finalize it. */
    final boolean hasFormat(int format) {
        if (format <= knownFormat) {
            return true;
        }
        int stored = query(new Query("SELECT " + StoreRow.column("format")), row -> row.getInt(1)).getFirst();
        knownFormat = stored;
        return format <= stored;
    }

    /** Returns why the lease has ended, or null. */
    final @Nullable String endReason() {
        End ended = end.get();
        return ended == null ? null : ended.reason;
    }

    final boolean wasTakenOver() {
        End ended = end.get();
        return ended != null && ended.isTakeover;
    }

    /** Throws OVERLOADED when the lease has ended. */
    final void requireNotEnded() {
        String reason = endReason();
        if (reason != null) {
            throw new NokvException(FailureCode.OVERLOADED, reason);
        }
    }

    /** Ends the lease, and returns the exception for the caller to throw. */
    final NokvException end(String reason, boolean isTakeover) {
        if (end.compareAndSet(null, new End(reason, isTakeover)) && !closing) {
            LOG.log(System.Logger.Level.ERROR, reason + "; all cached state is discarded");
            whenEnded.accept(reason);
        }
        return new NokvException(FailureCode.OVERLOADED, reason);
    }

    /** Ends the lease because the database is at {@code found}, which is behind {@code acknowledged}. */
    final NokvException lostCommits(Object found, Object acknowledged) {
        return end(connections + " has lost commits: its last commit is " + found + ", but it had acknowledged "
                + acknowledged + "; it was restored, or a lagging replica was promoted", false);
    }

    /** Stops notifying the listener. */
    final void beginClosing() {
        closing = true;
    }

    final boolean isClosing() {
        return closing;
    }
}
