package io.nokv.server.config;

import java.util.Map;
import java.util.TreeMap;

/**
 * What each user who is no administrator may use of one server; 0 is no limit.
 *
 * @param maxConnections SQL connections ({@code 53300}). The connection of a crashed JDBC client counts until the server ends it.
 * @param maxRequestsPerSecond SQL statements and gRPC calls ({@code OVERLOADED}).
 * @param maxWatches Open gRPC watches ({@code OVERLOADED}).
 * @param maxStatementMillis A time limit that clients cannot raise ({@code 57014}). It applies to each statement, and in {@code COPY FROM}
 *     to each batch of up to 500 rows.
 * @param byName Overrides for individual users.
 * @param localGroup A group of the machine whose accounts have full access while the database has no users, like the server's own account
 *     and root.
 */
public record UsersSection(Integer maxConnections, Integer maxRequestsPerSecond, Integer maxWatches,
        Integer maxStatementMillis, Map<String, Quota> byName, String localGroup) {
    static final Bounds MAX_CONNECTIONS = new Bounds("users.maxConnections", 0, 0, 100_000);
    static final Bounds MAX_REQUESTS_PER_SECOND = new Bounds("users.maxRequestsPerSecond", 0, 0, 10_000_000);
    static final Bounds MAX_WATCHES = new Bounds("users.maxWatches", 0, 0, 10_000);
    static final Bounds MAX_STATEMENT_MILLIS = new Bounds("users.maxStatementMillis", 0, 0, 1_000_000_000);

    /** The quotas of one user. In {@link UsersSection#byName}, null takes the value of all users. */
    public record Quota(Integer maxConnections, Integer maxRequestsPerSecond, Integer maxWatches,
            Integer maxStatementMillis) {}

    public UsersSection {
        maxConnections = MAX_CONNECTIONS.of(maxConnections);
        maxRequestsPerSecond = MAX_REQUESTS_PER_SECOND.of(maxRequestsPerSecond);
        maxWatches = MAX_WATCHES.of(maxWatches);
        maxStatementMillis = MAX_STATEMENT_MILLIS.of(maxStatementMillis);
        byName = byName == null ? Map.of() : new TreeMap<>(byName);
        localGroup = localGroup == null ? "" : localGroup;
    }

    /** Creates the section without a local group. */
    public UsersSection(Integer maxConnections, Integer maxRequestsPerSecond, Integer maxWatches,
            Integer maxStatementMillis, Map<String, Quota> byName) {
        this(maxConnections, maxRequestsPerSecond, maxWatches, maxStatementMillis, byName, null);
    }

    /** No limits. */
    public static UsersSection none() {
        return new UsersSection(null, null, null, null, null);
    }

    /** The quotas that count for {@code user}, none of them null. */
    public Quota of(String user) {
        Quota own = byName.getOrDefault(user, new Quota(null, null, null, null));
        return new Quota(or(own.maxConnections, maxConnections), or(own.maxRequestsPerSecond, maxRequestsPerSecond),
                or(own.maxWatches, maxWatches), or(own.maxStatementMillis, maxStatementMillis));
    }

    private static int or(Integer own, int ofAll) {
        return own == null ? ofAll : own;
    }
}
