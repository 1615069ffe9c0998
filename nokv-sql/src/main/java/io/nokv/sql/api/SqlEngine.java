package io.nokv.sql.api;

import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Clock;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;

/** SQL over one namespace. Thread-safe; plans are shared by all sessions. */
public interface SqlEngine extends AutoCloseable {
    /** MOUNT_NOT_FOUND as SqlFailure when the mount does not exist. */
    SqlSession open(SessionOptions options);

    /** Opens the executor on which a session runs its statements. Fails as {@link #open} does. */
    SqlExecutor openExecutor(SessionOptions options);

    Clock clock();

    /** Returns the registry to which the protocols add the sessions of their clients. */
    SessionRegistry sessions();

    /** Plans a few typical statements so that the first user does not pay for class loading. */
    void warmUp();

    /** Returns the memory budget to which the protocols charge their sessions, requests and responses. */
    ServerMemory serverMemory();

    @Override
    void close();

    /**
     * @param mount default mount of paths and of functions without a mount
     * @param user for lists of statements; may be empty
     * @param principal who was let in, and what he may see decides; empty for everybody
     * @param zone in which times are read, written and taken apart; values of type TIMESTAMP are instants in any
     * @param ofPostgres whether the client is one of PostgreSQL, for which names of schemas are in lower case
     * @param maxStalenessMillis a query outside a transaction may miss what was acknowledged within so long before it
     * @param defaults the server's values for settings
     * @param settings the client's values, which override the defaults
     */
    record SessionOptions(String mount, String user, String principal, ZoneId zone, boolean ofPostgres,
            long maxStalenessMillis, Map<String, String> defaults, Map<String, String> settings) {
        public SessionOptions(String mount, String user, String principal, ZoneId zone, boolean ofPostgres) {
            this(mount, user, principal, zone, ofPostgres, 0, Map.of(), Map.of());
        }

        public SessionOptions(String mount, String user, String principal, ZoneId zone) {
            this(mount, user, principal, zone, false);
        }

        /** For everybody. */
        public SessionOptions(String mount, String user, ZoneId zone) {
            this(mount, user, "", zone);
        }

        /** In UTC. */
        public SessionOptions(String mount, String user) {
            this(mount, user, ZoneOffset.UTC);
        }

        public SessionOptions withDefaults(Map<String, String> values) {
            return new SessionOptions(mount, user, principal, zone, ofPostgres, maxStalenessMillis, values, settings);
        }

        public SessionOptions withSettings(Map<String, String> values) {
            return new SessionOptions(mount, user, principal, zone, ofPostgres, maxStalenessMillis, defaults, values);
        }

        public SessionOptions withMaxStalenessMillis(long millis) {
            return new SessionOptions(mount, user, principal, zone, ofPostgres, millis, defaults, settings);
        }
    }
}
