package io.nokv.server.config;

import io.nokv.sql.postgres.PostgresOptions;

/**
 * The SQL server for clients of PostgreSQL. Its limits are those of {@code jdbc}.
 *
 * @param port The PostgreSQL port. {@code null} means 8432, or a free port if that is in use.
 * @param replicaPort The replica port of a cluster node for PostgreSQL clients.
 */
public record PostgresSection(Integer port, Integer replicaPort) {
    static final Bounds PORT = Bounds.port("postgres.port", PostgresOptions.DEFAULT_PORT);
    static final Bounds REPLICA_PORT = Bounds.port("postgres.replicaPort", 0);

    public PostgresSection {
        port = port == null ? null : PORT.of(port);
        replicaPort = REPLICA_PORT.of(replicaPort);
    }
}
