package io.nokv.sql.engine;

import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.temp.TempSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The running statements and the open results of one session. Only the methods that cancel may be called from other threads. */
final class ActiveStatements {
    private final List<QueryResult> open = new ArrayList<>();
    private final Map<Long, Execution> running = new ConcurrentHashMap<>();
    private final Runnable afterResult;
    private volatile boolean ending;

    /** @param afterResult runs whenever a result has been closed */
    ActiveStatements(Runnable afterResult) {
        this.afterResult = afterResult;
    }

    /** Makes an execution cancellable, and returns it. */
    Execution started(long statementId, Execution execution) {
        running.put(statementId, execution);
        if (ending) {
            execution.cancellation().cancel();
        }
        return execution;
    }

    /** Closes an execution that has no result. */
    void ended(long statementId, Execution execution) {
        running.remove(statementId, execution);
        execution.close();
    }

    /**
     * Returns the result of an execution, which closes it.
     *
     * @param own is closed with the result
     */
    SqlResult result(Run run, Execution execution, Cursor cursor, @Nullable NamespaceView own) {
        QueryResult result = new QueryResult(execution, cursor, own, run.maxRows(), run.statementId(),
                run.plan().changes(), this::closed);
        open.add(result);
        return result;
    }

    private void closed(QueryResult result) {
        running.remove(result.statementId(), result.execution());
        open.remove(result);
        afterResult.run();
    }

    /** Reads the rest of the results that depend on the transaction into memory. */
    void detachResults() {
        List.copyOf(open).forEach(QueryResult::detach);
    }

    void closeResults() {
        List.copyOf(open).forEach(QueryResult::close);
    }

    /** Returns the versions of the temporary tables that open results read. */
    Stream<TempSchema> temporaryInUse() {
        return open.stream().map(result -> result.execution().terms().workspace().temporary());
    }

    boolean cancel(long statementId) {
        Execution execution = running.get(statementId);
        if (execution == null) {
            return false;
        }
        execution.cancellation().cancel();
        return true;
    }

    /** Cancels all present and future statements. */
    void cancelAll() {
        ending = true;
        running.values().forEach(execution -> execution.cancellation().cancel());
    }

    boolean isEnding() {
        return ending;
    }
}
