package io.nokv.sql.postgres;

import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Where and within which limits the endpoint serves.
 *
 * @param address to listen on; port 0 takes a free one
 * @param defaultMount of clients that name none
 * @param maxMessageBytes of a client's message; more is answered with 54000
 * @param statementTimeoutMillis limit of statements when the session names none; 0 for none
 * @param idleSeconds after which a silent client is let go that has a transaction open or takes no answers
 * @param ioThreads of Netty
 * @param tls for TLS connections only; null for plain text
 * @param settings the defaults of other settings
 */
public record PostgresOptions(InetSocketAddress address, String defaultMount, int maxMessageBytes,
        long statementTimeoutMillis, int idleSeconds, int ioThreads, SslContext tls, Map<String, String> settings) {
    /** Unlike PostgreSQL's 5432, which a PostgreSQL on the same machine has. */
    public static final int DEFAULT_PORT = 8432;

    public PostgresOptions(InetSocketAddress address, String defaultMount, int maxMessageBytes,
            long statementTimeoutMillis, int idleSeconds, int ioThreads, SslContext tls) {
        this(address, defaultMount, maxMessageBytes, statementTimeoutMillis, idleSeconds, ioThreads, tls, Map.of());
    }

    /** Loopback, 4 MiB messages, an hour for a statement, 30 minutes, a thread for each core, plain text. */
    public static PostgresOptions defaults() {
        return new PostgresOptions(new InetSocketAddress("127.0.0.1", DEFAULT_PORT), "default", 4 << 20, 3_600_000L,
                1_800, Runtime.getRuntime().availableProcessors(), null);
    }

    public PostgresOptions withAddress(InetSocketAddress to) {
        return new PostgresOptions(to, defaultMount, maxMessageBytes, statementTimeoutMillis, idleSeconds, ioThreads,
                tls, settings);
    }

    public PostgresOptions withDefaultMount(String mount) {
        return new PostgresOptions(address, mount, maxMessageBytes, statementTimeoutMillis, idleSeconds, ioThreads,
                tls, settings);
    }

    public PostgresOptions withLimits(int messageBytes, long timeoutMillis) {
        return new PostgresOptions(address, defaultMount, messageBytes, timeoutMillis, idleSeconds, ioThreads, tls,
                settings);
    }

    public PostgresOptions withIdleSeconds(int seconds) {
        return new PostgresOptions(address, defaultMount, maxMessageBytes, statementTimeoutMillis, seconds, ioThreads,
                tls, settings);
    }

    public PostgresOptions withTls(SslContext context) {
        return new PostgresOptions(address, defaultMount, maxMessageBytes, statementTimeoutMillis, idleSeconds,
                ioThreads, context, settings);
    }

    public PostgresOptions withSettings(Map<String, String> other) {
        return new PostgresOptions(address, defaultMount, maxMessageBytes, statementTimeoutMillis, idleSeconds,
                ioThreads, tls, other);
    }

    /** Returns the values with which a session starts. */
    Map<String, String> defaultSettings() {
        Map<String, String> values = new HashMap<>(settings);
        values.put("statement_timeout", Long.toString(Math.min(statementTimeoutMillis, Integer.MAX_VALUE)));
        return values;
    }
}
