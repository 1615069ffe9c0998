package io.nokv.sql.engine;

import io.nokv.base.port.Ports;
import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.DirectChange;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.change.ChangePart;
import io.nokv.sql.change.ChangeParts;
import io.nokv.sql.change.Changes;
import io.nokv.sql.change.QuotaProgress;
import io.nokv.sql.engine.LockingAttempts.Timing;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Texts;
import io.nokv.sql.lock.LockEscalation;
import io.nokv.sql.lock.WriteLocks;
import io.nokv.sql.parse.Change;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.temp.TempSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The execution of INSERT, UPDATE, DELETE, MERGE, COPY and locking queries in one session. A statement that fails has changed nothing. */
final class SessionChanges {
    /** An autocommitted change that conflicts with others is run at most this many times. */
    private static final int MAX_ATTEMPTS = 10;
    private static final long BACKOFF_NANOS = 1_000_000L;

    private final SessionContext context;
    private final SessionTransaction transaction;
    private final TempTables temporary;
    private final Ports ports;
    private final LockingAttempts attempts;
    private final SessionConstraints constraints;

    SessionChanges(SessionContext context, SessionPlans plans) {
        this.constraints = new SessionConstraints(context, plans);
        this.context = context;
        this.transaction = context.transaction;
        this.temporary = context.temporary;
        this.ports = context.engine.ports();
        this.attempts = new LockingAttempts(context);
    }

    SqlResult change(Run run) {
        Change change = run.plan().change();
        if (run.plan().parts().size() > 1 || change.definition() != null) {
            return changeInParts(run, run.plan().parts(), temporary.current(), !run.plan().columns().isEmpty());
        }
        transaction.requireWritable("change " + change.tableName());
        if (!Changes.isTransactional(change)) {
            return changeRegistry(run);
        }
        return transaction.inBlock()
                ? changeInBlock(run)
                : changeAlone(run, (attempt, txn) -> apply(attempt, txn, true));
    }

    /** Runs a query with a locking clause. It is read to its end at once, because it may have to start again. */
    SqlResult lockingQuery(Run run) {
        transaction.requireWritable(run.plan().locks() ? "lock rows" : "merge a draft or label a commit");
        return locking(run, (attempt, txn) -> {
            Execution execution = context.start(attempt, txn);
            try (Cursor cursor = run.plan().operator().open(execution)) {
                List<Object[]> rows = new ArrayList<>();
                for (Object[] row = cursor.next(); row != null; row = rows.size() == run.maxRows()
                        ? null
                        : cursor.next()) {
                    execution.budget().charge(MemoryBudget.weight(row));
                    rows.add(row);
                }
                return context.active.result(run, execution, Cursor.of(rows), null);
            } catch (RuntimeException | AssertionError | StackOverflowError e) {
                context.active.ended(run.statementId(), execution);
                throw e;
            }
        });
    }

    /** Runs a statement that locks rows of the namespace, but changes none. */
    private SqlResult locking(Run run, BiFunction<Run, NamespaceTxn, SqlResult> statement) {
        if (transaction.inBlock()) {
            return inBlock(run, statement);
        }
        if (run.plan().claims()) {
            return changeAlone(run, statement);
        }
        try (NamespaceTxn alone = context.namespace.begin(StatementScope.claimVersion())) {
            return attempts.run(run, alone, alone.mark(), new LockEscalation(), Timing.AT_END,
                    attempt -> statement.apply(attempt, alone));
        }
    }

    private SqlResult changeAlone(Run whole, BiFunction<Run, NamespaceTxn, SqlResult> statement) {
        LockEscalation escalation = new LockEscalation();
        return retrying(whole, run -> {
            escalation.beginTransaction();
            SqlResult result = null;
            try (NamespaceTxn alone = context.namespace.begin(StatementScope.claimVersion())) {
                if (run.plan().locks()) {
                    // The items that other workers have just claimed are then gone, instead of locked until the next sync.
                    alone.readUnsynced();
                }
                result = attempts.run(run, alone, alone.mark(), escalation,
                        escalation.isFirstTransaction() ? Timing.WITH_COMMIT : Timing.AT_ONCE,
                        each -> statement.apply(each, alone));
                context.advisoryLocks.requireNotLost();
                context.active.commit(run.statementId(), ports, alone);
                return result;
            } catch (RuntimeException e) {
                if (result != null) {
                    result.close();
                }
                if (escalation.excludesWriters() && SqlErrors.of(e).sqlState().equals(SqlState.DEADLOCK.code())) {
                    // The statement has not requested the exclusive locks, and has released them.
                    throw SqlState.CONFLICT
                            .failure("could not serialize access due to concurrent update; run the statement again", e);
                }
                throw e;
            }
        }, MAX_ATTEMPTS);
    }

    /** Runs a statement again while it fails with 40001. */
    private SqlResult retrying(Run whole, Function<Run, SqlResult> statement, int maxAttempts) {
        long start = ports.clock().monotonicNanos();
        for (int attempt = 1;; attempt++) {
            try {
                return statement.apply(
                        attempt == 1 ? whole : whole.after((ports.clock().monotonicNanos() - start) / 1_000_000L));
            } catch (RuntimeException e) {
                SqlFailure failure = SqlErrors.of(e);
                if (!failure.sqlState().equals(SqlState.CONFLICT.code())
                        || failure.reason().equals(SqlState.STALE_DEFINITION.name()) || attempt == maxAttempts) {
                    throw failure;
                }
                long most = BACKOFF_NANOS << Math.min(attempt, 6);
                ports.scheduler().pause(1 + Math.floorMod(ports.entropy().nextLong(), most));
            }
        }
    }

    private SqlResult changeInBlock(Run run) {
        SqlResult result = inBlock(run, (attempt, txn) -> apply(attempt, txn, false));
        transaction.changed(result.updateCount());
        return result;
    }

    private SqlResult inBlock(Run run, BiFunction<Run, NamespaceTxn, SqlResult> statement) {
        NamespaceTxn txn = attempts.join();
        int mark = txn.mark();
        try {
            SqlResult result = attempts.run(run, txn, mark, new LockEscalation(), Timing.AT_END,
                    attempt -> statement.apply(attempt, txn));
            transaction.changed(run.plan().claims() ? 1 : 0);
            return result;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            txn.rollbackTo(mark);
            throw e;
        } finally {
            txn.release(mark);
        }
    }

    /** @param commits whether the commit follows; its long part is then done here, where it can be cancelled */
    private SqlResult apply(Run run, NamespaceTxn into, boolean commits) {
        Change change = run.plan().change();
        return returning(run, into, !run.plan().columns().isEmpty(), execution -> {
            Changes.Done done = Changes.apply(change, WriteLocks.around(change, run.plan().operator()),
                    run.plan().parts().getFirst().returning(), execution, into, ports.clock());
            try {
                if (commits) {
                    execution.cancellation().prepare(into);
                }
                return done;
            } catch (RuntimeException | Error e) {
                done.returned().close();
                throw e;
            }
        });
    }

    /** Runs a change. The rows of RETURNING are computed before the change is committed. */
    private SqlResult returning(Run run, NamespaceView view, boolean returnsRows,
            Function<Execution, Changes.Done> change) {
        Execution execution = context.start(run, view);
        SqlResult returned = null;
        try {
            Changes.Done done = change.apply(execution);
            if (!returnsRows) {
                return new UpdateResult(done.count());
            }
            returned = context.active.result(run, execution, done.returned(), null);
            return returned;
        } finally {
            if (returned == null) {
                context.active.ended(run.statementId(), execution);
            }
        }
    }

    private SqlResult changeRegistry(Run run) {
        Change change = run.plan().change();
        if (transaction.inBlock() || run.plan().locks()) {
            throw SqlState.ACTIVE_TRANSACTION
                    .failure("changes to table " + change.tableName()
                            + " take effect immediately and cannot be part of a transaction; "
                            + "run the statement outside a transaction");
        }
        QuotaProgress progress = new QuotaProgress();
        return retrying(run, attempt -> {
            try (NamespaceView view = context.namespace.view(0)) {
                Execution execution = context.start(attempt, view);
                try {
                    return new UpdateResult(Changes.applyToRegistry(change, run.plan().operator(), execution,
                            context.namespace, progress));
                } finally {
                    context.active.ended(run.statementId(), execution);
                }
            }
        }, change.table() == NamespaceTable.QUOTAS || change.table() == NamespaceTable.OWNER_QUOTAS ? MAX_ATTEMPTS : 1);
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

    /** Runs the query of CREATE TABLE AS or ALTER TABLE, and installs {@code schema} with the rows in its empty table. */
    SqlResult fill(Run run, TempSchema schema, TableDefinition table, boolean withData) {
        return changeInParts(run, filling(run, table, withData), schema, false);
    }

    /** Inserts the rows of a query into a permanent table, and returns their number. After a failure the caller rolls the transaction back. */
    long fill(Run run, NamespaceTxn txn, TableDefinition table, boolean withData) {
        return returning(run, txn, false, execution -> {
            try (ChangeParts running = new ChangeParts(execution, temporary.current(), ports.clock(),
                    constraints::enforcer)) {
                running.skipForeignKeysOf(table);
                temporary.set(running.run(filling(run, table, withData)));
                return running.takeResult();
            }
        }).updateCount();
    }

    /** Returns the parts of a statement, with an INSERT of the main query's rows in place of that query. */
    private static List<ChangePart> filling(Run run, TableDefinition table, boolean withData) {
        ChangePart insert = new ChangePart(
                new Change(Change.Verb.INSERT, null, table, List.of(), table.columnNames(), false, null),
                withData ? unpadded(run.plan()) : _ -> Cursor.empty());
        return withData && run.plan().changes()
                ? run.plan().parts().stream().map(part -> part.isMain() ? insert : part).toList()
                : List.of(insert);
    }

    /** Returns the rows of a query without the padding of CHAR(n), which a table would treat as significant. */
    private static Operator unpadded(PlannedStatement query) {
        if (query.padded().isEmpty()) {
            return query.operator();
        }
        return RowOperators.project(query.operator(), IntStream.range(0, query.columns().size())
                .<Expr>mapToObj(i -> query.padded().contains(i)
                        ? (row, _) -> row[i] instanceof String text ? Texts.trim(text, " ", false, true) : row[i]
                        : (row, _) -> row[i])
                .toList());
    }

    /** The temporary tables change only when the changes of the namespace have succeeded, and in autocommit mode are committed. */
    private SqlResult changeInParts(Run run, List<ChangePart> parts, TempSchema base, boolean returnsRows) {
        boolean ofNamespace = ChangePart.any(parts, ChangePart::changesNamespace);
        boolean commits = ofNamespace && !transaction.inBlock();
        AtomicReference<SqlResult> result = new AtomicReference<>();
        AtomicReference<TempSchema> written = new AtomicReference<>();
        BiFunction<Run, NamespaceView, SqlResult> statement = (attempt, view) -> returning(attempt, view, returnsRows,
                execution -> {
                    try (ChangeParts running = new ChangeParts(execution, base, ports.clock(), constraints::enforcer)) {
                        written.set(running.run(parts));
                        if (commits) {
                            execution.cancellation().prepare((NamespaceTxn) view);
                        }
                        return running.takeResult();
                    }
                });
        Supplier<TempSchema> execute = () -> {
            TempTables.requireWithinLimit(base);
            if (ofNamespace) {
                for (ChangePart part : parts) {
                    if (part.changesNamespace()) {
                        transaction.requireWritable("change " + Objects.requireNonNull(part.change()).tableName());
                    }
                }
                result.set(commits ? changeAlone(run, statement::apply) : inBlock(run, statement::apply));
                if (!commits) {
                    // The count of the main statement says nothing about the other parts.
                    transaction.changed(1);
                }
            } else if (run.plan().locks() || run.plan().claims()) {
                transaction.requireWritable("lock rows");
                result.set(locking(run, statement::apply));
            } else {
                boolean inTransaction = run.plan().brief() && transaction.ifBegun() != null && !context.pin.isSet();
                try (NamespaceView own = inTransaction ? null : context.ownView()) {
                    result.set(statement.apply(run, own == null ? transaction.begin() : own));
                }
            }
            return Objects.requireNonNull(written.get());
        };
        if (ChangePart.any(parts, ChangePart::changesTemporary)) {
            changeTemporary(execute);
        } else {
            var _ = execute.get();
        }
        return Objects.requireNonNull(result.get());
    }
}
