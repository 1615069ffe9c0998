package io.nokv.sql.engine;

import io.nokv.base.port.Clock;
import io.nokv.base.port.TimeLimit;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import java.util.function.Supplier;

/** The time limit of a statement, as it applies to waits for other nodes. The statement checks the time of its own work itself. */
final class StatementTime {
    private StatementTime() {}

    /** Runs the work so that its waits end at the limit. There is none if {@code timeoutMillis} is not positive. */
    static SqlResult limit(Clock clock, long timeoutMillis, Supplier<SqlResult> work) {
        if (timeoutMillis <= 0) {
            return work.get();
        }
        long end = clock.monotonicNanos() + timeoutMillis * 1_000_000L;
        try {
            return TimeLimit.within(() -> end - clock.monotonicNanos(), work);
        } catch (RuntimeException e) {
            SqlFailure failure = SqlErrors.of(e);
            throw failure.reason().equals(SqlState.OVERLOADED.name()) && clock.monotonicNanos() - end >= 0
                    ? exceeded(timeoutMillis, failure)
                    : failure;
        }
    }

    /** Returns the failure of a statement that has reached its limit while it waited because of {@code cause}. */
    static SqlFailure exceeded(long timeoutMillis, SqlFailure cause) {
        return SqlState.CANCELLED
                .failure("the statement took longer than its limit of " + timeoutMillis + " ms: " + cause.getMessage());
    }
}
