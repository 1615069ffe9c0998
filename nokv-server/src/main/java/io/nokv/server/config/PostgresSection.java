package io.nokv.server.config;

import io.nokv.sql.postgres.PostgresOptions;
import io.nokv.sql.type.Dialect;
import java.util.HashMap;
import java.util.Map;

/**
 * The SQL server for clients of PostgreSQL. Its limits are those of {@code jdbc}.
 *
 * @param port The PostgreSQL port. {@code null} means 8432, or a free port if that is in use.
 * @param replicaPort The replica port of a cluster node for PostgreSQL clients.
 * @param dialect The default dialect of the PostgreSQL port. {@code null} means {@code jdbc.dialect}.
 * @param defaults Selects an earlier configuration: the dialect {@code postgresql} for this port, and {@code jdbc.readCommitted}, unless
 *     they are set.
 * @param mode Whether a new database is created in PostgreSQL mode. Set it for every new installation.
 */
public record PostgresSection(Integer port, Integer replicaPort, String dialect, Boolean defaults, Boolean mode) {
    static final Bounds PORT = Bounds.port("postgres.port", PostgresOptions.DEFAULT_PORT);
    static final Bounds REPLICA_PORT = Bounds.port("postgres.replicaPort", 0);

    public PostgresSection {
        port = port == null ? null : PORT.of(port);
        replicaPort = REPLICA_PORT.of(replicaPort);
        dialect = dialect == null ? null : NokvConfig.JdbcSection.checkedDialect("postgres.dialect", dialect);
        defaults = Boolean.TRUE.equals(defaults);
        mode = Boolean.TRUE.equals(mode);
    }

    public PostgresSection(Integer port, Integer replicaPort, String dialect) {
        this(port, replicaPort, dialect, null, null);
    }

    /** Returns the dialect of the sessions that do not choose one. */
    public String effectiveDialect(NokvConfig.JdbcSection jdbc, boolean postgresMode) {
        return sessionDefaults(jdbc).getOrDefault(Dialect.SETTING, postgresMode ? "postgresql" : "nokv");
    }

    /** Returns the settings with which the port's sessions start. */
    public Map<String, String> sessionDefaults(NokvConfig.JdbcSection jdbc) {
        Map<String, String> values = new HashMap<>(jdbc.sessionDefaults());
        if (dialect != null) {
            values.put(Dialect.SETTING, dialect);
        }
        return values;
    }
}
