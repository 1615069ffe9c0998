package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Ports;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A standby's view of the lease. A lease also expires while the database is unavailable, and a promoted replica may have an old expiry time. After
 * an error the observer therefore gives the holder one full lease period to renew it. Not thread-safe.
 */
public final class LeaseObserver implements AutoCloseable {
    private static final String STATE = "SELECT place, until < now(), format FROM ";

    private record Holder(String place, boolean isExpired, int format) {
        static Holder parse(ResultSet row) throws SQLException {
            return new Holder(row.getString(1), row.getBoolean(2), row.getInt(3));
        }
    }

    private final PostgresAddress address;
    private final Supplier<@Nullable String> password;
    private final Ports ports;
    private @Nullable Connections connections;
    private boolean failed;
    /** Whether the last poll found a format that needs no migration. Otherwise an earlier release may hold the lease. */
    private boolean isMigrated;
    private long graceEndNanos;

    /** Creates an observer that asks for the {@code password} again after each error, because it may have been changed. */
    public LeaseObserver(PostgresAddress address, Supplier<@Nullable String> password, Ports ports) {
        this.address = address;
        this.password = password;
        this.ports = ports;
        this.graceEndNanos = ports.clock().monotonicNanos();
    }

    /**
     * Polls the database once, and returns if the caller should try to take the lease.
     *
     * @throws NokvException LOCKED, naming the holder, while the lease is held; another code when the database cannot be read
     */
    public void requireFree() {
        require(false);
    }

    /** As {@link #requireFree}, for a server that joins the active servers if they hold the lease. */
    public void requireFreeOrShared() {
        require(true);
    }

    private void require(boolean joins) {
        if (connections == null) {
            connections = new Connections(address, password.get(), ports);
        }
        Query.Result<Holder> state;
        try {
            state = connections.renewal(connection -> isMigrated
                    ? new Query(STATE + StoreRow.RELATION).execute(connection, Holder::parse)
                    : new Query(STATE + "nokv.store").execute(connection, Query.ANY_FORMAT, Holder::parse));
        } catch (SQLException e) {
            isMigrated = false;
            failed = true;
            close();
            throw PostgresFailure.of(e, address);
        }
        long now = ports.clock().monotonicNanos();
        if (failed) {
            failed = false;
            graceEndNanos = now + Lease.PERIOD_NANOS;
        }
        for (Holder holder : state.rows()) {
            isMigrated = holder.format >= StorageFormat.OLDEST;
            boolean isShared = ActiveServers.isGroup(state.leader());
            boolean inGrace = now - graceEndNanos < 0;
            if (joins && isShared && isMigrated && !holder.isExpired) {
                return;
            }
            if (!state.leader().isEmpty() && (!holder.isExpired || inGrace)) {
                throw new NokvException(FailureCode.LOCKED,
                        "the namespace in " + address + " is already served by " + holder.place);
            }
        }
    }

    /** Closes the connection. A later poll opens a new one. */
    @Override
    public void close() {
        if (connections != null) {
            connections.close();
            connections = null;
        }
    }
}
