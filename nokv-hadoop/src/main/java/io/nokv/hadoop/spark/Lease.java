package io.nokv.hadoop.spark;

import io.nokv.base.thread.RenewalLoop;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.spark.SparkContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A lease on the server, which a thread of the Spark driver renews. */
record Lease(CatalogOptions options, String mount, long id, long version, String stagingTable) {
    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int RENEWALS_PER_TTL = 4;
    private static final int MAX_HOLDER_CHARACTERS = 80;
    private static final String NOT_FOUND = "NSENT";

    /** @param version a version, a label or a time; null for the latest version */
    static Lease acquire(CatalogOptions options, String mount, @Nullable String version, SparkContext spark)
            throws SQLException {
        String holder = "Spark " + spark.applicationId();
        String call = "ACQUIRE_LEASE(" + options.leaseSeconds() + ", "
                + Sql.literal(holder.substring(0, Math.min(holder.length(), MAX_HOLDER_CHARACTERS)))
                + (version == null ? "" : ", snapshot => " + Sql.literal(version)) + ")";
        List<String> row = options.servers()
                .call(mount,
                        connection -> Sql.rows(connection, "SELECT lease, read_version, staging_table FROM " + call))
                .get(0);
        return new Lease(options, mount, Long.parseLong(row.get(0)), Long.parseLong(row.get(1)), row.get(2));
    }

    static void inBackground(Runnable work) {
        // The thread must not inherit Spark's active session, which would outlive its query.
        Thread thread = new Thread(null, work, "nokv-lease", 0, false);
        thread.setDaemon(true);
        thread.start();
    }

    /** Renews the lease while it is needed, and then ends it. Returns false at once if it has ended on the server. */
    boolean keepWhile(BooleanSupplier isNeeded) {
        Duration interval = Duration.ofSeconds(options.leaseSeconds()).dividedBy(RENEWALS_PER_TTL);
        if (!new RenewalLoop("lease " + id, RenewalLoop.Clock.SYSTEM, () -> interval, this::tryRenew).runWhile(isNeeded,
                POLL_INTERVAL)) {
            LOG.warn("lease {} on version {} has expired or was ended; the job fails if it outlasts the"
                    + " retention period, or if it writes", id, version);
            return false;
        }
        try {
            options.servers().call(mount, connection -> run(connection, "END_LEASE"));
        } catch (SQLException e) {
            LOG.warn("cannot end lease {}, which will expire by itself: {}", id, e.getMessage());
        }
        return true;
    }

    private boolean tryRenew() {
        try {
            return options.servers().call(mount, this::renew);
        } catch (SQLException e) {
            LOG.warn("cannot renew lease {}: {}", id, e.getMessage());
            return true;
        }
    }

    /** Returns false if the lease has ended. */
    boolean renew(Connection connection) throws SQLException {
        return run(connection, "RENEW_LEASE");
    }

    private boolean run(Connection connection, String function) throws SQLException {
        try {
            Sql.execute(connection, "SELECT lease FROM " + function + "(" + Sql.literal(mount) + ", " + id + ")");
            return true;
        } catch (SQLException e) {
            if (NOT_FOUND.equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }
}
