package io.nokv.sql.engine;

import io.nokv.base.error.RegionUnavailable;
import io.nokv.base.port.Ports;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.change.Changes;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import java.util.function.Function;

/**
 * Runs a statement again while a region that it needs has no majority, because the region's nodes may only be paused. Only a statement with a time
 * limit of its own waits, and only until it has its first row.
 */
final class OutageWait {
    private static final long PAUSE_NANOS = 100_000_000L;

    private OutageWait() {}

    /** The server's default limit does not count, because a client that has set none must not wait for an hour. A change of a registry may have applied some rows. */
    static boolean appliesTo(SessionContext context, Run run) {
        return context.engine.isOfCluster() && run.timeoutMillis() > 0
                && !Long.toString(run.timeoutMillis()).equals(context.options().defaults().get("statement_timeout"))
                && (!run.plan().changes() || run.plan().parts().size() > 1 || run.plan().change().definition() != null
                        || Changes.isTransactional(run.plan().change()));
    }

    /** Runs {@code statement}, which must have no effect if it fails, except through functions. */
    static SqlResult run(SessionContext context, Run whole, Function<Run, SqlResult> statement) {
        Ports ports = context.engine.ports();
        long start = ports.clock().monotonicNanos();
        long effects = context.active.executionsWithEffects();
        Run run = whole;
        while (true) {
            SqlFailure outage;
            try {
                SqlResult result = statement.apply(run);
                if (result instanceof QueryResult rows && !run.plan().changes()) {
                    rows.readAhead();
                }
                return result;
            } catch (RuntimeException e) {
                outage = SqlErrors.of(e);
                if (!outage.reason().equals(SqlState.OVERLOADED.name()) || !RegionUnavailable.isCauseOf(outage)
                        || context.active.executionsWithEffects() != effects) {
                    throw outage;
                }
            }
            context.advisoryLocks.restartStatement();
            context.active.pause(run.statementId(), ports, PAUSE_NANOS);
            long spentMillis = (ports.clock().monotonicNanos() - start) / 1_000_000L;
            if (spentMillis >= whole.timeoutMillis()) {
                throw StatementTime.exceeded(whole.timeoutMillis(), outage);
            }
            run = whole.after(spentMillis);
        }
    }
}
