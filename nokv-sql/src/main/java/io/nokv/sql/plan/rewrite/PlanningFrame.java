package io.nokv.sql.plan.rewrite;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.ObjectNames;
import io.nokv.sql.expr.PathFunctions;
import io.nokv.sql.limit.RowMemory;
import java.time.ZoneId;

/**
 * What constants see that are computed while a statement is planned: nothing but the time that planning may take.
 *
 * @param checkPoint throws when that is over
 */
record PlanningFrame(Runnable checkPoint, RowMemory rowMemory) implements Frame {
    @Override
    public void tick() {
        checkPoint.run();
    }

    private static AssertionError noConstant() {
        return new AssertionError("cannot evaluate an expression at planning time: it depends on the"
                + " running statement");
    }

    @Override
    public Object parameter(int index) {
        throw noConstant();
    }

    @Override
    public Object[] outer(int slot) {
        throw noConstant();
    }

    @Override
    public long nowMillis() {
        throw noConstant();
    }

    /** Fails, so that the expression is left to the execution. */
    @Override
    public void requireMicros() {
        throw SqlState.NOT_SUPPORTED.failure("the literals of the planner have only milliseconds");
    }

    /** Fails, so that regular expressions are left to the execution. */
    @Override
    public boolean usesRe2() {
        throw SqlState.NOT_SUPPORTED
                .failure("the planner does not evaluate regular expressions");
    }

    @Override
    public String mount() {
        throw noConstant();
    }

    @Override
    public String user() {
        throw noConstant();
    }

    @Override
    public ZoneId zone() {
        throw noConstant();
    }

    @Override
    public String setting(String name) {
        throw noConstant();
    }

    @Override
    public boolean isOfPostgres() {
        throw noConstant();
    }

    @Override
    public ObjectNames objectNames() {
        throw noConstant();
    }

    @Override
    public PathFunctions paths() {
        throw noConstant();
    }

    @Override
    public long versionAsOf(long millis) {
        throw noConstant();
    }
}
