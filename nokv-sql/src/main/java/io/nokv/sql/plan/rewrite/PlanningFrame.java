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
    public boolean isPostgresMode() {
        throw SqlState.NOT_SUPPORTED.failure("the precision of times is not known while a statement is planned");
    }

    /** Fails, because sessions with different rules can share a plan. */
    @Override
    public boolean usesRe2() {
        throw SqlState.NOT_SUPPORTED
                .failure("the rules of regular expressions are not known while a statement is planned");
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
