package io.nokv.sql.engine;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.lock.StatementLocks;
import io.nokv.sql.plan.PlannedStatement;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of one execution of a plan.
 *
 * @param locks null if the statement locks no rows
 * @param waitsForRows false if the statement fails with 40001 where another transaction has locked a row
 */
@SuppressWarnings("ArrayRecordComponent")
record Run(PlannedStatement plan, Object[] parameters, long statementId, long maxRows, long timeoutMillis,
        @Nullable StatementLocks locks, boolean waitsForRows) {
    Run(PlannedStatement plan, Object[] parameters, long statementId, long maxRows, long timeoutMillis) {
        this(plan, parameters, statementId, maxRows, timeoutMillis, null, true);
    }

    /** Returns the arguments for a repetition of the statement. Fails with 57014 if the earlier runs have used up the time limit. */
    Run after(long spentMillis) {
        if (timeoutMillis > 0 && spentMillis >= timeoutMillis) {
            throw SqlState.CANCELLED.failure("the statement took longer than its limit of " + timeoutMillis + " ms");
        }
        return new Run(plan, parameters, statementId, maxRows, timeoutMillis > 0 ? timeoutMillis - spentMillis : 0,
                locks, waitsForRows);
    }

    /** Returns the arguments of an attempt that starts when earlier ones have used a part of the time limit. */
    Run with(StatementLocks ofAttempt, long spentMillis) {
        return new Run(plan, parameters, statementId, maxRows, timeoutMillis > 0 ? timeoutMillis - spentMillis : 0,
                ofAttempt, waitsForRows);
    }
}
