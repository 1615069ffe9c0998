package io.nokv.sql.avatica;

import io.nokv.base.error.NokvException;
import io.nokv.base.release.ProductRelease;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Limits of {@link NokvMeta}.
 *
 * @param defaultMount mount of a connection that names none; may be empty, then such a connection is refused by the
 *        engine if it needs one
 * @param productVersion what DatabaseMetaData tells
 * @param maxConnections open connections at once
 * @param maxStatementsPerConnection open statements of one connection, prepared ones included
 * @param maxCursorsPerConnection results of one connection that are not read to their end
 * @param idleNanos a connection without a request for this long is closed and its transaction rolled back; 0 for never
 * @param statementTimeoutMillis limit of statements when neither they nor their connection name one; 0 for none
 * @param keptFrameBytes heap for rows that were sent and may have to be sent again, of all connections together
 * @param begun remembers transactions of which the client's driver does not know
 * @param settings the defaults of the sessions' settings
 * @param hasRemoteTables tests whether another node of a cluster leads the tables of a mount
 */
public record MetaOptions(String defaultMount, String productVersion, int maxConnections,
        int maxStatementsPerConnection, int maxCursorsPerConnection, long idleNanos,
        long statementTimeoutMillis, long keptFrameBytes, BegunTransactions begun, Map<String, String> settings,
        Predicate<String> hasRemoteTables) {
    /** Upper bound of {@code maxConnections}. */
    public static final int MOST_CONNECTIONS = 100_000;

    /** INVALID_ARGUMENT naming the value that cannot be. */
    public MetaOptions {
        if (maxConnections < 1 || maxConnections > MOST_CONNECTIONS) {
            throw NokvException.invalid("maxConnections of the SQL server must be between 1 and " + MOST_CONNECTIONS
                    + ", not " + maxConnections);
        }
    }

    public MetaOptions(String defaultMount, String productVersion, int maxConnections, int maxStatementsPerConnection,
            int maxCursorsPerConnection, long idleNanos, long statementTimeoutMillis, long keptFrameBytes,
            BegunTransactions begun) {
        this(defaultMount, productVersion, maxConnections, maxStatementsPerConnection, maxCursorsPerConnection,
                idleNanos, statementTimeoutMillis, keptFrameBytes, begun, Map.of(), _ -> false);
    }

    /** 1,000 connections, 1,024 statements and 128 open results each, 30 minutes of idleness, an hour for a statement. */
    public static MetaOptions defaults() {
        return new MetaOptions("", ProductRelease.CURRENT, 1_000, 1_024, 128, 30L * 60 * 1_000_000_000L, 3_600_000L,
                64L << 20,
                BegunTransactions.inMemory());
    }

    public MetaOptions withDefaultMount(String mount) {
        return new MetaOptions(mount, productVersion, maxConnections, maxStatementsPerConnection,
                maxCursorsPerConnection, idleNanos, statementTimeoutMillis, keptFrameBytes, begun, settings,
                hasRemoteTables);
    }

    public MetaOptions withLimits(int connections, int statementsPerConnection, int cursorsPerConnection) {
        return new MetaOptions(defaultMount, productVersion, connections, statementsPerConnection, cursorsPerConnection,
                idleNanos, statementTimeoutMillis, keptFrameBytes, begun, settings, hasRemoteTables);
    }

    public MetaOptions withIdleNanos(long nanos) {
        return new MetaOptions(defaultMount, productVersion, maxConnections, maxStatementsPerConnection,
                maxCursorsPerConnection, nanos, statementTimeoutMillis, keptFrameBytes, begun, settings,
                hasRemoteTables);
    }

    public MetaOptions withStatementTimeoutMillis(long millis) {
        return new MetaOptions(defaultMount, productVersion, maxConnections, maxStatementsPerConnection,
                maxCursorsPerConnection, idleNanos, millis, keptFrameBytes, begun, settings, hasRemoteTables);
    }

    public MetaOptions withKeptFrameBytes(long bytes) {
        return new MetaOptions(defaultMount, productVersion, maxConnections, maxStatementsPerConnection,
                maxCursorsPerConnection, idleNanos, statementTimeoutMillis, bytes, begun, settings, hasRemoteTables);
    }

    public MetaOptions withBegunTransactions(BegunTransactions transactions) {
        return new MetaOptions(defaultMount, productVersion, maxConnections, maxStatementsPerConnection,
                maxCursorsPerConnection, idleNanos, statementTimeoutMillis, keptFrameBytes, transactions, settings,
                hasRemoteTables);
    }

    public MetaOptions withSettings(Map<String, String> values) {
        return new MetaOptions(defaultMount, productVersion, maxConnections, maxStatementsPerConnection,
                maxCursorsPerConnection, idleNanos, statementTimeoutMillis, keptFrameBytes, begun, values,
                hasRemoteTables);
    }

    public MetaOptions withRemoteTables(Predicate<String> test) {
        return new MetaOptions(defaultMount, productVersion, maxConnections, maxStatementsPerConnection,
                maxCursorsPerConnection, idleNanos, statementTimeoutMillis, keptFrameBytes, begun, settings, test);
    }

    /** Returns the values with which a session starts. */
    Map<String, String> defaultSettings() {
        Map<String, String> values = new HashMap<>(settings);
        values.put("statement_timeout", Long.toString(Math.min(statementTimeoutMillis, Integer.MAX_VALUE)));
        return values;
    }
}
