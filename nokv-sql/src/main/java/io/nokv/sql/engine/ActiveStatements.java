package io.nokv.sql.engine;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.exec.Cancellation;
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
    private final Map<Long, Cancellation> running = new ConcurrentHashMap<>();
    private final Runnable afterResult;
    private volatile boolean ending;
    private long executionsWithEffects;
    /** Whether the execution that ended last had been cancelled. */
    private boolean endedCancelled;

    /** @param afterResult runs whenever a result has been closed */
    ActiveStatements(Runnable afterResult) {
        this.afterResult = afterResult;
    }

    /** Makes an execution cancellable, and returns it. */
    Execution started(long statementId, Execution execution) {
        register(statementId, execution.cancellation());
        return execution;
    }

    private void register(long statementId, Cancellation cancellation) {
        running.put(statementId, cancellation);
        if (ending) {
            cancellation.cancel();
        }
    }

    /** Waits between two attempts of a statement. Fails with 57014 if it is cancelled. */
    void pause(long statementId, Ports ports, long nanos) {
        Cancellation cancellation = new Cancellation(ports.clock(), ports.scheduler(), 0);
        register(statementId, cancellation);
        if (endedCancelled) {
            // The attempt was waiting for another node, and did not notice.
            cancellation.cancel();
        }
        try {
            cancellation.sleep(nanos);
        } finally {
            running.remove(statementId, cancellation);
        }
    }

    /** Commits a transaction, and lets a cancellation of the statement end that commit. */
    void commit(long statementId, Ports ports, NamespaceTxn txn) {
        Cancellation ofResult = running.get(statementId);
        if (ofResult != null) {
            ofResult.commit(txn);
            return;
        }
        Cancellation cancellation = new Cancellation(ports.clock(), ports.scheduler(), 0);
        register(statementId, cancellation);
        try {
            cancellation.commit(txn);
        } finally {
            running.remove(statementId, cancellation);
        }
    }

    /** Closes an execution that has no result. */
    void ended(long statementId, Execution execution) {
        remove(statementId, execution);
        execution.close();
    }

    private void remove(long statementId, Execution execution) {
        running.remove(statementId, execution.cancellation());
        executionsWithEffects += execution.memos().hasRunEffect() ? 1 : 0;
        endedCancelled = execution.cancellation().wasCancelled();
    }

    /** Returns the number of ended executions that have called a function with an effect. */
    long executionsWithEffects() {
        return executionsWithEffects;
    }

    /**
     * Returns the result of an execution, which closes it.
     *
     * @param own is closed with the result
     */
    SqlResult result(Run run, Execution execution, Cursor cursor, @Nullable NamespaceView own) {
        QueryResult result = new QueryResult(execution, cursor, own, run.maxRows(), run.statementId(),
                run.plan(), this::closed);
        open.add(result);
        return result;
    }

    private void closed(QueryResult result) {
        remove(result.statementId(), result.execution());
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
        Cancellation cancellation = running.get(statementId);
        if (cancellation == null) {
            return false;
        }
        cancellation.cancel();
        return true;
    }

    /** Cancels all present and future statements. */
    void cancelAll() {
        ending = true;
        running.values().forEach(Cancellation::cancel);
    }

    boolean isEnding() {
        return ending;
    }
}
