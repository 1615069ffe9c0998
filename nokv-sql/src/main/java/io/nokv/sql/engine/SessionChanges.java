package io.nokv.sql.engine;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.DirectChange;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.change.Changes;
import io.nokv.sql.change.TempChanges;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.parse.Change;
import io.nokv.sql.temp.TempRows;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** The execution of INSERT, UPDATE, DELETE and COPY in one session. A statement that fails has changed nothing. */
final class SessionChanges {
    /** An autocommitted change that conflicts with others is run at most this many times. */
    private static final int MAX_ATTEMPTS = 10;
    private static final long BACKOFF_NANOS = 1_000_000L;

    private final SessionContext context;
    private final SessionTransaction transaction;
    private final TempTables temporary;
    private final Ports ports;

    SessionChanges(SessionContext context) {
        this.context = context;
        this.transaction = context.transaction;
        this.temporary = context.temporary;
        this.ports = context.engine.ports();
    }

    SqlResult change(Run run) {
        Change change = run.plan().change();
        if (change.temporary() != null) {
            return changeTemporary(run, change, run.plan().operator(), temporary.current().rows(change.tableName()));
        }
        transaction.requireWritable(change.tableName());
        if (!Changes.isTransactional(change)) {
            return changeRegistry(run);
        }
        return transaction.inBlock() ? changeInBlock(run) : changeAlone(run);
    }

    private SqlResult changeAlone(Run run) {
        for (int attempt = 1;; attempt++) {
            SqlResult result = null;
            try (NamespaceTxn alone = context.namespace.begin()) {
                result = apply(run, alone);
                alone.commit();
                return result;
            } catch (RuntimeException e) {
                if (result != null) {
                    result.close();
                }
                SqlFailure failure = SqlErrors.of(e);
                if (!failure.sqlState().equals(SqlState.CONFLICT.code()) || attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
                long most = BACKOFF_NANOS << Math.min(attempt, 6);
                ports.scheduler().pause(1 + Math.floorMod(ports.entropy().nextLong(), most));
            }
        }
    }

    private SqlResult changeInBlock(Run run) {
        NamespaceTxn txn = transaction.begin();
        context.active.detachResults();
        int mark = txn.mark();
        try {
            SqlResult result = apply(run, txn);
            transaction.changed(result.updateCount());
            return result;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            txn.rollbackTo(mark);
            throw e;
        }
    }

    private SqlResult apply(Run run, NamespaceTxn into) {
        return returning(run, into, execution -> Changes.apply(run.plan().change(), run.plan().operator(),
                run.plan().returning(), execution, into, ports.clock()));
    }

    /** Runs a change. The rows of RETURNING are in memory before the change is committed. */
    private SqlResult returning(Run run, NamespaceView view, Function<Execution, Changes.Done> change) {
        Execution execution = context.start(run, view);
        SqlResult returned = null;
        try {
            Changes.Done done = change.apply(execution);
            if (run.plan().returning() == null) {
                return new UpdateResult(done.count());
            }
            returned = context.active.result(run, execution, Cursor.of(done.returned()), null);
            return returned;
        } finally {
            if (returned == null) {
                context.active.ended(run.statementId(), execution);
            }
        }
    }

    private SqlResult changeRegistry(Run run) {
        Change change = run.plan().change();
        if (transaction.inBlock()) {
            throw SqlState.ACTIVE_TRANSACTION
                    .failure(change.tableName() + " changes at once and cannot be part of a transaction");
        }
        try (NamespaceView view = context.namespace.view(0)) {
            Execution execution = context.start(run, view);
            try {
                return new UpdateResult(
                        Changes.applyToRegistry(change, run.plan().operator(), execution, context.namespace));
            } finally {
                context.active.ended(run.statementId(), execution);
            }
        }
    }

    SqlResult changeDirectly(DirectChange change, long statementId, long timeoutMillis) {
        if (transaction.isReadOnly()) {
            throw SqlState.READ_ONLY_TRANSACTION.failure("cannot change files in a read-only transaction");
        }
        int mark = transaction.savepoint();
        NamespaceTxn txn = transaction.begin();
        context.active.detachResults();
        Execution execution = context.start(statementId, timeoutMillis, txn);
        try {
            long count = change.apply(txn, execution::tick, ports.clock().wallMillis());
            transaction.changed(count);
            return new UpdateResult(count);
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            txn.rollbackTo(mark);
            throw e;
        } finally {
            context.active.ended(statementId, execution);
        }
    }

    /** Installs the schema that a statement computes. If the statement fails, nothing has changed. */
    void changeTemporary(Supplier<TempSchema> statement) {
        try {
            if (transaction.inBlock()) {
                transaction.begin();
            }
            temporary.set(statement.get());
            if (!transaction.inBlock()) {
                temporary.commit();
            }
        } finally {
            temporary.releaseUnused();
        }
    }

    SqlResult changeTemporary(Run run, Change change, Operator query, TempRows target) {
        List<SqlResult> result = new ArrayList<>(1);
        changeTemporary(() -> {
            boolean throughTransaction = run.plan().brief() && transaction.ifBegun() != null && !context.pin.isSet();
            try (NamespaceView own = throughTransaction ? null : context.ownView()) {
                TempWriter writer = new TempWriter(target);
                result.add(returning(run, own == null ? transaction.begin() : own,
                        execution -> new TempChanges(change, writer, run.plan().returning(), execution).apply(query)));
                return temporary.current().with(writer.finish());
            }
        });
        return result.getFirst();
    }
}
