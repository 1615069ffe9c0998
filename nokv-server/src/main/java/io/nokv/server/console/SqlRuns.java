package io.nokv.server.console;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.config.NokvConfig;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** The runs of the SQL page that are in flight. Each has a session of its own, which ends with the request. Thread-safe. */
final class SqlRuns {
    /** The HTTP server closes a connection whose response takes 30 seconds. */
    private static final long MAX_MILLIS = 25_000;
    private static final long CLOSE_SECONDS = 5;

    /** The modes in which the SQL page runs a script. */
    enum Mode {
        READ, WRITE, EXPLAIN
    }

    /**
     * The identity of a run.
     *
     * @param id chosen by the page, which needs it to cancel before it has a response
     */
    record Key(String principal, String id) {}

    private final Map<Key, SqlSession> sessions = new ConcurrentHashMap<>();
    /** Each run holds the read lock, so that {@link #close} can wait for all of them. */
    private final ReadWriteLock inFlight = new ReentrantReadWriteLock();
    private volatile boolean closed;

    SqlScript.Outcome run(SqlEngine engine, NokvConfig config, Key key, String mount, Mode mode, String text) {
        long configured = config.jdbc().statementTimeoutMillis();
        long limitMillis = configured == 0 ? MAX_MILLIS : Math.min(configured, MAX_MILLIS);
        inFlight.readLock().lock();
        try (SqlSession session = engine.open(
                new SqlEngine.SessionOptions(mount, Principals.name(key.principal()), key.principal(),
                        ZoneOffset.UTC, true)
                        // The pages read times as UTC, also for a user who has a time zone.
                        .withSettings(Map.of("TimeZone", "UTC")))) {
            if (mode != Mode.WRITE) {
                session.setReadOnly(true);
            }
            if (sessions.putIfAbsent(key, session) != null) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "the console is already running a SQL script with this id; "
                                + "wait for it to finish, or cancel it");
            }
            try {
                if (closed) {
                    session.cancelAll();
                }
                return new SqlScript(session, text, limitMillis).run(mode == Mode.EXPLAIN);
            } finally {
                sessions.remove(key);
            }
        } catch (SqlFailure e) {
            return new SqlScript.Outcome(0, List.of(), SqlScript.Failure.ofScript(e), false);
        } finally {
            inFlight.readLock().unlock();
        }
    }

    /** Cancels a run, and returns false if it is not in flight. */
    boolean cancel(Key key) {
        SqlSession session = sessions.get(key);
        if (session != null) {
            session.cancelAll();
        }
        return session != null;
    }

    /** Cancels all current and future runs, and gives them a few seconds to release the database. */
    void close() {
        closed = true;
        sessions.values().forEach(SqlSession::cancelAll);
        try {
            if (inFlight.writeLock().tryLock(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                inFlight.writeLock().unlock();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
