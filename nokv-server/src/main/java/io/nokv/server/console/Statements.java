package io.nokv.server.console;

import io.nokv.fsmeta.api.Principals;
import io.nokv.server.log.SlowOperations;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The SQL statements that run, and the last ones that took long. Thread-safe. */
public final class Statements {
    private static final int MOST_SLOW = 100;
    private static final int MOST_CHARACTERS = 20_000;
    private static final long PLAN_MILLIS = 5_000;
    /** Of all servers of this process, so that an id means one statement. */
    private static final AtomicLong IDS = new AtomicLong();

    /** One that runs. */
    public static final class Running {
        private final long id = IDS.incrementAndGet();
        private final String sql;
        private final SqlEngine.SessionOptions session;
        private final Object owner;
        private final BooleanSupplier cancel;
        private final long startedMillis = System.currentTimeMillis();
        private volatile boolean waits;

        private Running(String sql, SqlEngine.SessionOptions session, Object owner, BooleanSupplier cancel) {
            this.sql = sql;
            this.session = session;
            this.owner = owner;
            this.cancel = cancel;
        }

        /** Whether the client has rows to read and the server nothing to do. */
        public void setWaits(boolean now) {
            waits = now;
        }
    }

    private record Ended(long id, String sql, SqlEngine.SessionOptions session, long startedMillis, long nanos,
            String failure) {}

    /**
     * A statement.
     *
     * @param sql without passwords, cut when it is long
     * @param seconds since it began, or in which the server worked on it
     * @param waits whether it runs and its client reads rows
     * @param failure SQL state and reason; null when there was none
     */
    record Shown(long id, String sql, String user, String mount, long startedMillis, double seconds, boolean waits,
            String failure) {}

    private final SqlEngine engine;
    private final long slowNanos;
    private final Map<Long, Running> running = new ConcurrentHashMap<>();
    private final Deque<Ended> slow = new ArrayDeque<>();

    /**
     * @param engine of the statements, for their plans
     * @param slowMillis those that take longer are kept; 0 for none
     */
    public Statements(SqlEngine engine, long slowMillis) {
        this.engine = engine;
        this.slowNanos = slowMillis == 0 ? Long.MAX_VALUE : slowMillis * 1_000_000;
    }

    /**
     * A statement begins.
     *
     * @param owner whoever calls {@link #endAll}
     * @param cancel false when it does not run any more
     */
    public Running begin(String sql, SqlEngine.SessionOptions session, Object owner, BooleanSupplier cancel) {
        Running one = new Running(sql, session, owner, cancel);
        running.put(one.id, one);
        return one;
    }

    /** @param one null for a statement that was too short to be worth {@link #begin} */
    public void end(Running one) {
        if (one != null) {
            running.remove(one.id);
        }
    }

    /** A session closes, and with it whatever its client left open. */
    public void endAll(Object owner) {
        running.values().removeIf(one -> one.owner == owner);
    }

    /**
     * A statement has ended.
     *
     * @param nanos in which the server worked on it
     * @param failure null when there was none
     */
    public void ended(String sql, SqlEngine.SessionOptions session, long nanos, SqlFailure failure) {
        if (nanos < slowNanos) {
            return;
        }
        Ended one = new Ended(IDS.incrementAndGet(),
                sql.length() <= MOST_CHARACTERS ? sql : sql.substring(0, MOST_CHARACTERS),
                session, System.currentTimeMillis() - nanos / 1_000_000, nanos,
                failure == null ? null : failure.sqlState() + " " + failure.reason());
        synchronized (slow) {
            slow.addFirst(one);
            if (slow.size() > MOST_SLOW) {
                slow.removeLast();
            }
        }
    }

    /** Those that run, the oldest first. @param visible by who runs them */
    List<Shown> running(Predicate<String> visible) {
        long now = System.currentTimeMillis();
        return running.values().stream().filter(one -> visible.test(one.session.principal()))
                .map(one -> new Shown(one.id, shown(one.sql), user(one.session), one.session.mount(), one.startedMillis,
                        Math.max(0, now - one.startedMillis) / 1e3, one.waits, null))
                .sorted(Comparator.comparingLong(Shown::id)).toList();
    }

    /** Those that took long, the last one first. */
    List<Shown> slow(Predicate<String> visible) {
        synchronized (slow) {
            return slow.stream().filter(one -> visible.test(one.session.principal()))
                    .map(one -> new Shown(one.id, shown(one.sql), user(one.session), one.session.mount(),
                            one.startedMillis, one.nanos / 1e9, false, one.failure))
                    .toList();
        }
    }

    private static String user(SqlEngine.SessionOptions session) {
        return session.principal().isEmpty() ? session.user() : Principals.name(session.principal());
    }

    private static String shown(String sql) {
        String text = SlowOperations.withoutPassword(sql);
        return text.length() < MOST_CHARACTERS ? text : text.substring(0, MOST_CHARACTERS) + " ...";
    }

    /** Whether a statement that runs and is visible was told to end. */
    boolean cancel(long id, Predicate<String> visible) {
        Running one = running.get(id);
        return one != null && visible.test(one.session.principal()) && one.cancel.getAsBoolean();
    }

    /** How a statement is executed, an operator a line; null when there is none of this id. */
    List<String> plan(long id, Predicate<String> visible) {
        Running one = running.get(id);
        String sql = one == null ? null : one.sql;
        SqlEngine.SessionOptions options = one == null ? null : one.session;
        synchronized (slow) {
            for (Ended ended : slow) {
                if (ended.id == id) {
                    sql = ended.sql;
                    options = ended.session;
                }
            }
        }
        return sql == null || !visible.test(options.principal()) ? null : explain(sql, options);
    }

    private List<String> explain(String sql, SqlEngine.SessionOptions options) {
        List<String> lines = new ArrayList<>();
        try (SqlSession session = engine.open(options)) {
            PreparedSql plan = session.prepare("EXPLAIN PLAN FOR " + sql);
            try (SqlResult rows = session.execute(plan, Collections.nCopies(plan.parameters().size(), null), 1, 0,
                    PLAN_MILLIS)) {
                for (Object[] row = rows.next(); row != null; row = rows.next()) {
                    lines.add(String.valueOf(row[0]));
                }
            }
        } catch (SqlFailure e) {
            // Changes of users and settings have no plan, and a mount may be gone.
            return List.of("This statement has no plan: " + e.getMessage());
        }
        return lines;
    }
}
