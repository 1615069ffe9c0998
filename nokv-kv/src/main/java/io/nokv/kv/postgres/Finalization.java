package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Ports;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The transaction that gives a PostgreSQL store the newest format while its servers are running. */
public final class Finalization {
    /**
     * Ends the id of each lease of this release. Earlier releases treat ids as opaque, so the tables show which servers
     * support the format, and need no change before the operator's step.
     */
    static final String ID_SUFFIX = "-f" + StorageFormat.NEWEST;
    private static final String UNDEFINED_TABLE = "42P01";
    private static final int MAX_ATTEMPTS = 10;
    private static final long PAUSE_NANOS = 200_000_000L;

    private Finalization() {}

    /** Returns the format of a store, or the newest one if it has no tables. It makes one attempt, takes no lease and changes nothing. */
    public static int readFormat(PostgresAddress address, @Nullable String password, Ports ports) {
        try (Connections connections = new Connections(address, password, ports)) {
            return connections.renewal(connection -> new Query("SELECT format FROM nokv.store")
                    .execute(connection, Query.ANY_FORMAT, row -> row.getInt(1))).rows().getFirst();
        } catch (SQLException e) {
            if (UNDEFINED_TABLE.equals(e.getSQLState())) {
                return StorageFormat.NEWEST;
            }
            throw PostgresFailure.of(e, address);
        }
    }

    /**
     * Stores the format. Idempotent.
     *
     * @throws NokvException UNSUPPORTED_VERSION if a server of an earlier release has a lease, or if another session keeps the tables locked
     */
    static void run(Lease lease) {
        lease.requireNotEnded();
        for (int attempt = 1; !lease.connections.call(Finalization::tryCommit); attempt++) {
            if (attempt == MAX_ATTEMPTS) {
                throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                        "cannot finalize the upgrade while another session, such as"
                                + " pg_dump, uses the tables of the PostgreSQL schema nokv; try again when it has finished");
            }
            lease.ports.scheduler().pause(PAUSE_NANOS);
        }
    }

    /** Returns false after a lock timeout. The timeout is short, because lease renewals queue behind this transaction. */
    private static boolean tryCommit(Connection connection) throws SQLException {
        String isEarlier = " NOT LIKE '%" + ID_SUFFIX + "'";
        try {
            Script read = new Script().add(new Query("BEGIN ISOLATION LEVEL READ COMMITTED"))
                    .discard(new Query("SELECT " + Query.DURABILITY))
                    .add(new Query("SET LOCAL idle_in_transaction_session_timeout = '2s'"))
                    .add(new Query("SET LOCAL lock_timeout = '200ms'"))
                    .discard(new Query("SELECT 1 FROM nokv.store FOR UPDATE"));
            List<String> earlier = read.query(new Query("SELECT place FROM nokv.servers WHERE id" + isEarlier
                    + " UNION ALL SELECT place FROM nokv.store WHERE leader <> '' AND leader NOT LIKE '"
                    + ActiveServers.GROUP_PREFIX + "%' AND leader" + isEarlier), row -> row.getString(1));
            read.run(connection);
            if (!earlier.isEmpty()) {
                new Script().rollback().run(connection);
                throw new NokvException(FailureCode.UNSUPPORTED_VERSION, "cannot finalize the upgrade: the server "
                        + earlier.getFirst() + " runs an earlier release; upgrade or stop it, and try again");
            }
            new Script().add(new Query(Schema.ADMIT_ANY_FORMAT))
                    .add(new Query("UPDATE nokv.servers SET format = " + StorageFormat.NEWEST))
                    .add(new Query(Schema.admitOnly(StorageFormat.NEWEST)))
                    .add(new Query("UPDATE nokv.store SET format = " + StorageFormat.NEWEST)).commit().run(connection);
            return true;
        } catch (SQLException e) {
            if (!PostgresFailure.LOCK_TIMEOUT.equals(e.getSQLState())) {
                throw e;
            }
            return false;
        }
    }
}
