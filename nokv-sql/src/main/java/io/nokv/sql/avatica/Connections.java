package io.nokv.sql.avatica;

import io.nokv.base.port.Clock;
import io.nokv.base.port.Scheduler;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.limit.SharedLimit;
import io.nokv.sql.postgres.SessionCopyFormats;
import io.nokv.sql.session.Session;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.calcite.avatica.remote.AvaticaRuntimeException;
import org.jspecify.annotations.Nullable;

/**
 * The open connections by id, and what is known of the ones that are gone. A stock client with transparent reconnection opens
 * a connection that the server does not know again under its id, and goes on in the middle of a transaction: whether there may
 * have been one decides what the new connection may do. Thread-safe.
 */
final class Connections {
    private static final int MAX_TOMBSTONES = 4_096;
    private static final long RECONNECT_NANOS = 2_000_000_000L;

    /**
     * @param idleSeconds after which the connection was closed, or negative for the constants below
     * @param hadTransaction whether an open transaction was rolled back, or may have been
     */
    private record Tombstone(long idleSeconds, boolean hadTransaction) {
        static final Tombstone OF_ANOTHER_LIFE = new Tombstone(-1, true);
        /** The client has heard that its transaction is lost, or has given it up. */
        static final Tombstone TOLD = new Tombstone(-1, false);
        /** A statement has ended the connection. */
        static final Tombstone TERMINATED = new Tombstone(-2, true);
    }

    private final MetaOptions options;
    private final Scheduler scheduler;
    private final Clock clock;
    private final ConcurrentHashMap<String, ClientConnection> open = new ConcurrentHashMap<>();
    private final SharedLimit sessions;
    private final SessionRegistry registry;
    /** Guarded by itself. */
    private final LinkedHashMap<String, Tombstone> tombstones = new LinkedHashMap<>();
    private volatile Scheduler.Timer sweep;
    private volatile boolean stopped;

    Connections(MetaOptions options, SharedLimit sessions, SessionRegistry registry, Scheduler scheduler, Clock clock) {
        this.registry = registry;
        this.options = options;
        this.sessions = sessions;
        this.scheduler = scheduler;
        this.clock = clock;
        scheduleSweep();
    }

    int size() {
        return open.size();
    }

    /** Takes one of the places for connections; give it back with {@link #release}. */
    void reserve() {
        if (stopped) {
            throw Failures.of("57P01", "SHUTTING_DOWN", "the server is shutting down");
        }
        if (!sessions.take(1)) {
            throw Failures.of("53300", "TOO_MANY_CONNECTIONS",
                    "the server has reached its limit of " + sessions.most() + " connections");
        }
    }

    void release() {
        sessions.giveBack(1);
    }

    /** False when the id is in use. */
    boolean add(ClientConnection connection, String user, @Nullable InetSocketAddress clientAddress) {
        JdbcSession session = new JdbcSession(this, connection, registry.newProcessId(), user, clientAddress,
                clock.wallMillis());
        connection.session.attach(session);
        if (connection.session instanceof Session own) {
            own.use(new SessionCopyFormats(own));
        }
        connection.onClose = () -> {
            registry.remove(session);
            registry.releaseProcessId(session.processId());
        };
        registry.add(session);
        if (open.putIfAbsent(connection.id, connection) == null) {
            return true;
        }
        connection.onClose.run();
        connection.onClose = () -> {};
        return false;
    }

    /** Null when unknown, or when it belongs to somebody else. */
    ClientConnection find(String id, String principal) {
        ClientConnection c = id == null ? null : open.get(id);
        return c != null && c.principal.equals(principal) ? c : null;
    }

    /** The connection, or 08003 with what is known about it; the same words when it is somebody else's. */
    ClientConnection require(String id, String principal) {
        ClientConnection c = find(id, principal);
        if (c != null && !c.closed()) {
            return c;
        }
        throw missing(id);
    }

    AvaticaRuntimeException missing(String id) {
        Tombstone t;
        synchronized (tombstones) {
            t = tombstones.get(id);
            if (t == null) {
                put(id, Tombstone.OF_ANOTHER_LIFE);
            }
        }
        if (Tombstone.TERMINATED.equals(t)) {
            return Failures.of("08003", "CONNECTION_TERMINATED",
                    "this connection was terminated by pg_terminate_backend, and any open transaction was rolled back");
        }
        if (t == null || t.idleSeconds < 0) {
            return Failures.unknownConnection("this connection is not open on the server");
        }
        String said = "this connection was closed after " + t.idleSeconds + " s without a request";
        return t.hadTransaction
                ? Failures.of("08003", "CONNECTION_EXPIRED", said + " and its transaction was rolled back")
                : Failures.unknownConnection(said);
    }

    /** Takes it out and closes it; its running statements end with 57014 first. */
    void close(ClientConnection c) {
        if (open.remove(c.id, c)) {
            c.session.cancelAll();
            c.turns.acquire();
            try {
                c.close();
            } finally {
                c.turns.release();
                release();
            }
        }
    }

    /** Closes a connection in the background, so that a statement can end its own session. */
    void terminate(ClientConnection c) {
        synchronized (tombstones) {
            if (open.get(c.id) != c) {
                return;
            }
            put(c.id, Tombstone.TERMINATED);
        }
        scheduler.execute("jdbc-terminate", () -> close(c));
    }

    private void scheduleSweep() {
        if (options.idleNanos() > 0) {
            sweep = scheduler.after(Math.max(1, options.idleNanos() / 4), "jdbc-idle-sweep", this::sweepAndGoOn);
        }
    }

    private void sweepAndGoOn() {
        try {
            closeIdle();
        } finally {
            if (!stopped) {
                scheduleSweep();
            }
        }
    }

    /** Closes every connection that nobody used for the time allowed. One in the middle of a request is not idle. */
    void closeIdle() {
        for (ClientConnection c : open.values()) {
            if (c.idleNanos() >= options.idleNanos() && c.turns.tryAcquire()) {
                closeIfIdle(c, options.idleNanos());
            }
        }
    }

    /** The caller has acquired the connection's turn, which this releases. */
    private void closeIfIdle(ClientConnection c, long limitNanos) {
        try {
            if (c.idleNanos() >= limitNanos && open.remove(c.id, c)) {
                bury(c);
                release();
                c.close();
            }
        } finally {
            c.turns.release();
        }
    }

    /** Applies the session's own idle timeouts after a request. The caller has the connection's turn. */
    void limitIdleTime(ClientConnection c) {
        if (c.idleTimer != null) {
            c.idleTimer.cancel();
        }
        long nanos = c.closed() ? 0 : c.session.idleMillis() * 1_000_000L;
        c.idleTimer = nanos == 0 ? null : scheduler.after(nanos, "jdbc-idle-timeout", () -> {
            c.turns.acquire();
            closeIfIdle(c, nanos);
        });
    }

    /**
     * Closes a connection that holds locks, unless its client reconnects soon. The client has closed its socket, and NoKV's driver does so
     * only to reconnect at once.
     */
    void socketClosed(ClientConnection c) {
        scheduler.after(RECONNECT_NANOS, "jdbc-socket-closed", () -> {
            c.turns.acquire();
            try {
                if (c.sockets.get() == 0 && !c.closed() && c.session.holdsLocks() && open.remove(c.id, c)) {
                    bury(c);
                    release();
                    c.close();
                }
            } finally {
                c.turns.release();
            }
        });
    }

    private void bury(ClientConnection c) {
        Tombstone t = new Tombstone(c.idleNanos() / 1_000_000_000L,
                c.session.inTransaction() || c.session.holdsLocks());
        synchronized (tombstones) {
            put(c.id, t);
        }
    }

    private void put(String id, Tombstone tombstone) {
        tombstones.putLast(id, tombstone);
        if (tombstones.size() > MAX_TOMBSTONES) {
            tombstones.pollFirstEntry();
        }
    }

    /** Whether a transaction of the connection that had this id may be lost without its client knowing. */
    boolean mayHaveLost(String id) {
        synchronized (tombstones) {
            Tombstone t = tombstones.get(id);
            return t == null || t.hadTransaction;
        }
    }

    /** The client hears of it now. */
    void told(String id) {
        synchronized (tombstones) {
            put(id, Tombstone.TOLD);
        }
    }

    /** For a connection that opens: whether it goes on for one whose transaction may be lost. */
    boolean comesBack(String id) {
        synchronized (tombstones) {
            Tombstone t = tombstones.remove(id);
            return t != null && t.hadTransaction;
        }
    }

    void stop() {
        stopped = true;
        Scheduler.Timer timer = sweep;
        if (timer != null) {
            timer.cancel();
        }
        open.values().forEach(c -> c.session.cancelAll());
        for (ClientConnection c : open.values()) {
            close(c);
        }
    }

    /** See {@link NokvMeta#abandon}. */
    void abandon(RequestContext context) {
        open.values().forEach(c -> c.abandon(context));
    }

    Clock clock() {
        return clock;
    }
}
