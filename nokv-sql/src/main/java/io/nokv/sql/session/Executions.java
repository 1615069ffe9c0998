package io.nokv.sql.session;

import io.nokv.base.port.Clock;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlExecutor;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** The executions of a session's portals. It numbers them, and tracks the running one for cancellation and for {@code pg_stat_activity}. */
public final class Executions {
    /** The text of a statement and its start time. */
    public record Started(String sql, long millis) {}

    private final SqlExecutor executor;
    private final Clock clock;
    private volatile Started last = new Started("", 0);
    private long lastId;
    /** The execution that a cancel request ends; 0 for none. */
    private volatile long running;

    Executions(SqlExecutor executor, Clock clock) {
        this.executor = executor;
        this.clock = clock;
    }

    /** Returns an unused id. It is negative, so it differs from the ids that JDBC's clients choose. */
    long newId() {
        return --lastId;
    }

    void started(long id, PreparedSql statement) {
        last = new Started(statement.sql(), clock.wallMillis());
        running = id;
    }

    /** Returns the start of a statement that consists of several executions. */
    public Started startOf(String sql) {
        return new Started(sql, clock.wallMillis());
    }

    /** Makes such a statement the last one, in place of its executions. */
    public void ended(Started statement) {
        last = statement;
    }

    /** Runs a command that has no plan, and passes it the id by which a cancel request ends it. */
    void run(LongConsumer command) {
        long outer = running;
        running = newId();
        try {
            command.accept(running);
        } finally {
            running = outer;
        }
    }

    /** Makes a cancel request apply to a portal that continues. */
    public void resume(Portal portal) {
        running = portal.execution;
    }

    /** Makes a cancel request apply to no execution. */
    public void suspend() {
        running = 0;
    }

    /** Returns the running or last statement. Callable from any thread. */
    public Started last() {
        return last;
    }

    /** Returns whether a statement is running. Callable from any thread. */
    public boolean isRunning() {
        return running != 0;
    }

    /** Cancels the running statement if the condition holds, and never one that starts after the check. Callable from any thread. */
    public boolean cancelIf(BooleanSupplier condition) {
        long execution = running;
        return execution != 0 && condition.getAsBoolean() && executor.cancel(execution);
    }

    long nanos() {
        return clock.monotonicNanos();
    }
}
