package io.nokv.sql.engine;

import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The attempt to run a brief query of a cluster without waiting for its timestamp. The client sees the rows or the error only if the
 * {@linkplain StatementScope#endSpeculation check} passes. Otherwise the query runs again, at the timestamp that has arrived meanwhile.
 */
final class SpeculativeAttempt {
    /** One run may only have filled a cache. A query that always scans would run twice each time, so it gets only occasional attempts. */
    private static final int MAX_UNCHECKED_RUNS = 3;
    private static final int RETRY_INTERVAL = 256;

    private SpeculativeAttempt() {}

    static boolean appliesTo(SessionContext context, Prepared query) {
        return context.engine.isOfCluster() && query.isBrief() && query.isRepeatable() && query.plan().readsOnlyTables()
                && !context.transaction.inBlock() && StatementScope.current() != null && isPromising(query);
    }

    private static boolean isPromising(Prepared query) {
        return query.uncheckedRuns().get() < MAX_UNCHECKED_RUNS
                || query.uncheckedRuns().incrementAndGet() % RETRY_INTERVAL == 0;
    }

    static SqlResult run(Prepared query, Supplier<SqlResult> statement) {
        StatementScope scope = Objects.requireNonNull(StatementScope.current());
        scope.allowSpeculation();
        SqlResult result;
        try {
            result = statement.get();
            if (StatementScope.currentSpeculation() != null) {
                ((QueryResult) result).computeAhead();
            }
        } catch (SqlFailure | NamespaceException | ArithmeticException e) {
            if (isCancellation(e) || counts(query, scope)) {
                throw e;
            }
            return statement.get();
        }
        boolean counts = false;
        try {
            counts = counts(query, scope);
        } finally {
            if (!counts) {
                result.close();
            }
        }
        return counts ? result : statement.get();
    }

    private static boolean counts(Prepared query, StatementScope scope) {
        StatementScope.Speculation.Outcome outcome = scope.endSpeculation();
        if (outcome == StatementScope.Speculation.Outcome.UNCHECKED) {
            query.uncheckedRuns().incrementAndGet();
        } else if (query.uncheckedRuns().get() != 0) {
            query.uncheckedRuns().set(0);
        }
        return outcome == StatementScope.Speculation.Outcome.CURRENT;
    }

    private static boolean isCancellation(RuntimeException e) {
        return e instanceof SqlFailure failure && failure.sqlState().startsWith("57");
    }
}
