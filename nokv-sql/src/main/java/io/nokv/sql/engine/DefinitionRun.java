package io.nokv.sql.engine;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.change.IndexBuilder;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.foreignkey.LinkedTables;
import io.nokv.sql.lock.StatementLocks;
import io.nokv.sql.lock.TableWaits;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.relation.MountRelations;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One execution of a statement that defines tables, with its transaction, its locks, and the queries that it runs. Used by one thread. */
final class DefinitionRun {
    /** An autocommitted statement that conflicts with others is run at most this many times. */
    private static final int MAX_ATTEMPTS = 10;
    private static final long BACKOFF_NANOS = 2_000_000L;

    private final SessionContext context;
    private final SessionTransaction transaction;
    private final SessionPlans plans;
    private final Ports ports;
    private final long statementId;
    private final long timeoutMillis;
    private final long startNanos;
    private @Nullable StatementLocks locks;
    /** Whether the statement has opened its own transaction. */
    private boolean isAlone;

    DefinitionRun(SessionContext context, SessionPlans plans, long statementId, long timeoutMillis) {
        this.context = context;
        this.transaction = context.transaction;
        this.plans = plans;
        this.ports = context.engine.ports();
        this.statementId = statementId;
        this.timeoutMillis = timeoutMillis;
        this.startNanos = ports.clock().monotonicNanos();
    }

    /** Returns the rest of the time limit, or 0 if there is none. Fails with 57014 if it is used up. */
    private long millisLeft() {
        long left = timeoutMillis - (ports.clock().monotonicNanos() - startNanos) / 1_000_000L;
        if (timeoutMillis > 0 && left <= 0) {
            throw SqlState.CANCELLED.failure("the statement took longer than its limit of " + timeoutMillis + " ms");
        }
        return timeoutMillis > 0 ? left : 0;
    }

    /** Returns the arguments for a plan that is part of the statement. */
    Run of(PlannedStatement plan, Object[] parameters) {
        return new Run(plan, parameters, statementId, 0, millisLeft(), plan.locks() || plan.changes() ? locks : null,
                true);
    }

    /** Works like {@link #of}, for a client's query, which may lock rows. It must run inside {@link #atomically}. */
    Run locking(PlannedStatement plan, Object[] parameters) {
        if (!plan.locks() && !plan.changes()) {
            return of(plan, parameters);
        }
        txn().lockAs(context.lockId);
        return of(plan, parameters).with(Objects.requireNonNull(locks), 0);
    }

    /**
     * Runs steps so that all or none of them take effect. Outside a transaction block it opens one for them, and commits it.
     *
     * @param steps returns the update count, and may run more than once
     */
    SqlResult atomically(LongSupplier steps) {
        if (transaction.inBlock()) {
            return new UpdateResult(withRestarts(steps,
                    !context.keepsSnapshot() || transaction.ifBegun() == null || !transaction.hasRunStatement()));
        }
        for (int attempt = 1;; attempt++) {
            transaction.beginBlock();
            isAlone = true;
            try {
                long count = withRestarts(() -> {
                    long changed = steps.getAsLong();
                    checkPending(true);
                    return changed;
                }, true);
                if (transaction.isDirty()) {
                    withExecution(execution -> execution.cancellation().prepare(txn()));
                }
                context.advisoryLocks.requireNotLost();
                transaction.commit(statementId, ports);
                return new UpdateResult(count);
            } catch (RuntimeException e) {
                SqlFailure failure = SqlErrors.of(e);
                if (!failure.reason().equals(SqlState.CONFLICT.name()) || attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
            } finally {
                isAlone = false;
                transaction.rollback();
            }
            context.active.pause(statementId, ports,
                    1 + Math.floorMod(ports.entropy().nextLong(), BACKOFF_NANOS << Math.min(attempt, 5)));
        }
    }

    /** Runs steps that call {@link #checkPending} in the open transaction. They start again at a later version only at READ COMMITTED. */
    void checking(Runnable steps) {
        withRestarts(() -> {
            steps.run();
            return 0;
        }, context.isReadCommitted());
    }

    /** Runs the pending checks of the foreign keys that are not deferred now, or of all. */
    void checkPending(boolean all) {
        if (!transaction.pendingChecks.isEmpty()) {
            withLocks((execution, attempt) -> {
                attempt.attachTo(execution);
                transaction.pendingChecks.check(new LinkedTables(execution, txn()), all);
            });
        }
    }

    /** The steps start again at the latest version if a table has changed before it was locked. They keep the lock, so it cannot change again. */
    private long withRestarts(LongSupplier steps, boolean mayAdvance) {
        NamespaceTxn txn = transaction.begin();
        context.active.detachResults();
        int mark = transaction.savepoint();
        // Below READ COMMITTED, a wait alone does not move a transaction whose version the client has seen.
        TableWaits waits = new TableWaits(mayAdvance && (context.isReadCommitted() || !transaction.hasRunStatement()));
        try {
            while (true) {
                StatementLocks attempt = new StatementLocks(txn, ports.clock(), context.lockTimeoutMillis(), waits);
                locks = attempt;
                try {
                    return steps.getAsLong();
                } catch (SqlFailure e) {
                    if (attempt.restart() == StatementLocks.Restart.NONE || !mayAdvance) {
                        throw e;
                    }
                }
                txn.restartAt(mark);
            }
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            transaction.rollbackTo(mark);
            throw e instanceof NamespaceException taken && taken.reason() == Reason.ALREADY_EXISTS
                    ? SqlState.DUPLICATE_TABLE.failure(taken.getMessage(), taken)
                    : SqlErrors.of(e);
        } finally {
            transaction.release(mark);
        }
    }

    NamespaceTxn txn() {
        return transaction.begin();
    }

    /** Returns the tables of a mount for a change. The transaction then has something to commit. */
    TableWriter writer(String mount) {
        transaction.changed(1);
        return txn().tables(mount);
    }

    /** Returns the stored views of the session's mount for a change. */
    StoredViewDefinitions views() {
        transaction.changed(1);
        return new StoredViewDefinitions(context.namespace, txn(), context.options().mount(), 0);
    }

    /** Returns the relations of all users, with the transaction's changes. */
    MountRelations allRelations(String mount) {
        return allRelations(mount, SearchPath.PUBLIC_FIRST);
    }

    MountRelations allRelations(String mount, SearchPath path) {
        return new MountRelations(mount, path,
                txn().tables(mount).forConstraints(),
                name -> txn().storedViews().forDependencies(mount).find(mount, name));
    }

    /** Waits for the transactions that have written to a table or locked it, and keeps later ones waiting until this one ends. The caller checks the privileges. */
    void lock(StoredTable table) {
        lock(context.options().mount(), table);
    }

    void lock(String mount, StoredTable table) {
        withLocks((execution, attempt) -> {
            attempt.lockDefinition(execution, mount, table, RowLockRequest.Mode.EXCLUSIVE, RowLockRequest.Policy.WAIT);
            attempt.lockTable(execution, txn().tables(mount).forConstraints(), table, RowLockRequest.Mode.EXCLUSIVE,
                    RowLockRequest.Policy.WAIT);
        });
    }

    /** Orders this statement and the DDL of a table. DDL that has waited finds the table written, so it starts again and sees this statement's objects. */
    void dependOn(StoredTable table) {
        TableWriter storage = writer(context.options().mount()).forConstraints();
        withLocks((execution, locks) -> locks.lockTable(execution, storage, table, RowLockRequest.Mode.WRITE,
                RowLockRequest.Policy.WAIT));
        storage.dependOnDefinition(table);
    }

    void withLocks(BiConsumer<Execution, StatementLocks> work) {
        txn().lockAs(context.lockId);
        withExecution(execution -> work.accept(execution, Objects.requireNonNull(locks)));
    }

    void buildIndex(TableDefinition table, TableDefinition.Index index) {
        // A client's transaction may have to keep its version.
        boolean ingests = isAlone && IndexBuilder.reserve(txn(), table, index);
        if (ingests) {
            int mark = txn().mark();
            txn().restartAt(mark);
            txn().release(mark);
        }
        withExecution(execution -> IndexBuilder.build(execution, txn(), table, index, ingests));
    }

    void withExecution(Consumer<Execution> work) {
        Execution execution = context.start(statementId, millisLeft(), txn());
        try {
            work.accept(execution);
        } finally {
            context.active.ended(statementId, execution);
        }
    }

    /** Runs a query in the transaction, and returns its first row or null. */
    Object @Nullable [] firstRow(Prepared query) {
        return context.firstRow(query, new Object[0], txn(), statementId, millisLeft());
    }

    /**
     * Fails with 23514 if a row violates one of some checks.
     *
     * @param rows the text of a FROM item with the columns of the table
     */
    void verifyChecks(TableDefinition table, List<TableDefinition.Check> checks, String rows) {
        for (TableDefinition.Check check : checks) {
            if (hasRow(rows, "NOT (" + check.expression() + "\n)",
                    plans.plannedDialect(check.dialect(), check.expression()))) {
                throw SqlState.CHECK_VIOLATION.failure("check constraint \"" + check.name() + "\" of relation \""
                        + table.label() + "\" is violated by some row").ofConstraint(table.label(), check.name());
            }
        }
    }

    /** Fails with 23502 if one of some columns has a NULL. */
    void verifyNotNull(TableDefinition table, List<String> columns, String rows) {
        for (String column : columns) {
            if (hasRow(rows, CopyStatement.quoted(column) + " IS NULL", Dialect.POSTGRESQL)) {
                throw SqlState.NOT_NULL_VIOLATION.failure(
                        "column \"" + column + "\" of relation \"" + table.label() + "\" contains null values");
            }
        }
    }

    private boolean hasRow(String rows, String condition, Dialect dialect) {
        return firstRow(plans.prepareIn(dialect, "SELECT 1 FROM " + rows + " WHERE " + condition + " LIMIT 1")) != null;
    }
}
