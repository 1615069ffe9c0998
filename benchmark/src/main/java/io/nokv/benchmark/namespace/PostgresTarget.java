package io.nokv.benchmark.namespace;

import io.nokv.testing.postgres.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;

/** PostgreSQL in processes of its own, durable, tuned as one would for this machine; the peer of the table. */
final class PostgresTarget implements Target {
    static final Map<String, String> SETTINGS = Map.of("fsync", "on", "synchronous_commit", "on",
            "full_page_writes", "on", "shared_buffers", "1GB", "max_wal_size", "4GB", "checkpoint_timeout", "15min",
            "work_mem", "64MB", "max_connections", "300", "jit", "off");

    private final PostgresServer server;

    PostgresTarget(Path directory) {
        server = PostgresServer.start(directory, SETTINGS);
        try (Connection c = connect(); Statement s = c.createStatement()) {
            s.execute(PostgresSchema.DDL);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private Connection connect() throws SQLException {
        // A plan that was cached while the tables were small must not scan them.
        return server.connect(Map.of("prepareThreshold", "1", "binaryTransfer", "true", "options",
                "-c plan_cache_mode=force_generic_plan -c enable_seqscan=off -c enable_mergejoin=off -c enable_hashjoin=off"));
    }

    /** Removes dead rows, sets the visibility map and renews the planner's statistics. */
    void vacuum() {
        try (Connection c = connect(); Statement s = c.createStatement()) {
            s.execute("VACUUM ANALYZE");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String name() {
        return "postgresql";
    }

    @Override
    public Session open() {
        try {
            return new PostgresSession(connect());
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
