package io.nokv.server.supervisor;

import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Clock;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.SessionLock;
import io.nokv.fsmeta.grpc.Admission;
import io.nokv.server.access.UserQuotas;
import io.nokv.server.console.Statements;
import io.nokv.sql.api.ClientSession;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.Notifications;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SessionLocks;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.api.TableLock;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.session.Session;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The same engine, which keeps users within their quotas and tells an observer of statements that end. Thread-safe. */
final class ObservedSqlEngine implements SqlEngine {
    /** Hears of a statement on the thread that ran it: it returns at once. */
    @FunctionalInterface
    interface Observer {
        /**
         * @param nanos in which the server worked on it; not those in which the client was busy with rows that it had
         * @param failure null when it succeeded
         */
        void ended(String sql, SessionOptions session, long nanos, SqlFailure failure);
    }

    private final SqlEngine engine;
    private final Statements statements;
    private final UserQuotas quotas;
    private final Observer observer;

    /** @param statements for those that run */
    ObservedSqlEngine(SqlEngine engine, Statements statements, UserQuotas quotas, Observer observer) {
        this.engine = engine;
        this.statements = statements;
        this.quotas = quotas;
        this.observer = observer;
    }

    @Override
    public SqlSession open(SessionOptions options) {
        return Session.open(this, options);
    }

    @Override
    public Clock clock() {
        return engine.clock();
    }

    @Override
    public SessionRegistry sessions() {
        return engine.sessions();
    }

    @Override
    public SqlExecutor openExecutor(SessionOptions options) {
        UserQuotas.Account account = quotas.of(options.principal());
        Admission.Slot slot;
        try {
            slot = account.admitConnection();
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
        try {
            return new Executor(engine.openExecutor(options), options, account, slot);
        } catch (RuntimeException | Error e) {
            slot.close();
            throw e;
        }
    }

    @Override
    public ServerMemory serverMemory() {
        return engine.serverMemory();
    }

    @Override
    public void warmUp() {
        engine.warmUp();
    }

    @Override
    public void close() {
        engine.close();
    }

    /** One that counts. Used by one thread at a time, as the session itself. */
    private final class Executor implements SqlExecutor {
        private final SqlExecutor executor;
        private final SessionOptions options;
        private final UserQuotas.Account account;
        /** Null once the session is closed. */
        private final AtomicReference<Admission.Slot> slot;

        Executor(SqlExecutor executor, SessionOptions options, UserQuotas.Account account, Admission.Slot slot) {
            this.executor = executor;
            this.options = options;
            this.account = account;
            this.slot = new AtomicReference<>(slot);
        }

        /** Waits for the user's turn and returns the statement's time limit. */
        private long admit(long timeoutMillis) {
            try {
                account.admitRequest();
                return account.timeoutMillis(timeoutMillis);
            } catch (NamespaceException e) {
                throw SqlErrors.of(e);
            }
        }

        @Override
        public PreparedSql prepare(String sql, List<Column.Type> declared) {
            long start = System.nanoTime();
            try {
                return executor.prepare(sql, declared);
            } catch (SqlFailure e) {
                observer.ended(sql, options, System.nanoTime() - start, e);
                throw e;
            }
        }

        @Override
        public PreparedSql retype(PreparedSql statement, List<Column.Type> declared) {
            long start = System.nanoTime();
            try {
                return executor.retype(statement, declared);
            } catch (SqlFailure e) {
                observer.ended(statement.sql(), options, System.nanoTime() - start, e);
                throw e;
            }
        }

        @Override
        public void checkSyntax(String sql) {
            long start = System.nanoTime();
            try {
                executor.checkSyntax(sql);
            } catch (SqlFailure e) {
                observer.ended(sql, options, System.nanoTime() - start, e);
                throw e;
            }
        }

        @Override
        public SqlResult execute(PreparedSql statement, List<Object> parameters, long statementId, long maxRows,
                long timeoutMillis) {
            long start = System.nanoTime();
            // What is over at once is not worth a place in a list.
            Statements.Running running = statement.isBrief()
                    ? null
                    : statements.begin(statement.sql(), options, this, () -> executor.cancel(statementId));
            SqlResult result;
            try {
                result = executeAdmitted(statement, parameters, statementId, maxRows, admit(timeoutMillis));
            } catch (SqlFailure e) {
                statements.end(running);
                observer.ended(statement.sql(), options, System.nanoTime() - start, e);
                throw e;
            } catch (RuntimeException | Error e) {
                statements.end(running);
                throw e;
            }
            if (statement.returnsRows()) {
                return new Rows(result, statement.sql(), options, account, running, start);
            }
            statements.end(running);
            observer.ended(statement.sql(), options, System.nanoTime() - start, null);
            return result;
        }

        private SqlResult executeAdmitted(PreparedSql statement, List<Object> parameters, long statementId,
                long maxRows, long timeoutMillis) {
            try {
                return executor.execute(statement, parameters, statementId, maxRows, timeoutMillis);
            } catch (WaitFree.WouldWait e) {
                account.refundRequest();
                throw e;
            }
        }

        @Override
        public long[] executeBatch(PreparedSql statement, List<List<Object>> rows, long statementId,
                long timeoutMillis) {
            return observed(statement.sql(), statementId,
                    () -> executor.executeBatch(statement, rows, statementId, admit(timeoutMillis)));
        }

        @Override
        public long[] executeTogether(PreparedSql statement, List<List<Object>> rows, long statementId,
                long timeoutMillis) {
            return observed(statement.sql(), statementId,
                    () -> executor.executeTogether(statement, rows, statementId, admit(timeoutMillis)));
        }

        private <T> T observed(String sql, long statementId, Supplier<T> work) {
            long start = System.nanoTime();
            Statements.Running running = statements.begin(sql, options, this, () -> executor.cancel(statementId));
            SqlFailure failure = null;
            try {
                return work.get();
            } catch (SqlFailure e) {
                failure = e;
                throw e;
            } finally {
                statements.end(running);
                observer.ended(sql, options, System.nanoTime() - start, failure);
            }
        }

        @Override
        public long[] copy(PreparedSql insert, List<List<Object>> rows, boolean continues, long statementId,
                long timeoutMillis) {
            return observed(insert.sql(), statementId,
                    () -> executor.copy(insert, rows, continues, statementId, admit(timeoutMillis)));
        }

        @Override
        public void lockTables(List<TableLock> tables, long statementId, long timeoutMillis) {
            observed("LOCK TABLE", statementId, () -> {
                executor.lockTables(tables, statementId, admit(timeoutMillis));
                return tables;
            });
        }

        @Override
        public void setConstraints(List<String> names, boolean deferred, long statementId, long timeoutMillis) {
            observed("SET CONSTRAINTS", statementId, () -> {
                executor.setConstraints(names, deferred, statementId, admit(timeoutMillis));
                return names;
            });
        }

        @Override
        public void checkConstraints(boolean all, long statementId, long timeoutMillis) {
            long start = System.nanoTime();
            try {
                executor.checkConstraints(all, statementId, account.timeoutMillis(timeoutMillis));
            } catch (SqlFailure e) {
                observer.ended(all ? "COMMIT" : "COPY", options, System.nanoTime() - start, e);
                throw e;
            }
        }

        @Override
        public boolean cancel(long statementId) {
            return executor.cancel(statementId);
        }

        @Override
        public void cancelAll() {
            executor.cancelAll();
        }

        @Override
        public void attach(SessionState state) {
            executor.attach(state);
        }

        @Override
        public void attach(ClientSession client) {
            executor.attach(client);
        }

        @Override
        public SessionLock.State locks(@Nullable List<SessionLock> contended) {
            return executor.locks(contended);
        }

        @Override
        public Notifications listen(String directory) {
            return executor.listen(directory);
        }

        @Override
        public void begin() {
            executor.begin();
        }

        @Override
        public void commit(long statementId) {
            long start = System.nanoTime();
            Statements.Running running = statements.begin("COMMIT", options, this, () -> executor.cancel(statementId));
            SqlFailure failure = null;
            try {
                executor.commit(statementId);
            } catch (SqlFailure e) {
                failure = e;
                throw e;
            } finally {
                statements.end(running);
                observer.ended("COMMIT", options, System.nanoTime() - start, failure);
            }
        }

        @Override
        public void discardTemporary() {
            executor.discardTemporary();
        }

        @Override
        public void discardSequences() {
            executor.discardSequences();
        }

        @Override
        public void rollback() {
            executor.rollback();
        }

        @Override
        public int savepoint() {
            return executor.savepoint();
        }

        @Override
        public void rollbackTo(int savepoint) {
            executor.rollbackTo(savepoint);
        }

        @Override
        public SessionLocks advisoryLocks() {
            return executor.advisoryLocks();
        }

        @Override
        public Map<String, String> userSettings() {
            return executor.userSettings();
        }

        @Override
        public boolean hasTemporaryObjects() {
            return executor.hasTemporaryObjects();
        }

        @Override
        public boolean holdsRowLocks() {
            return executor.holdsRowLocks();
        }

        @Override
        public void joinPreparation() {
            executor.joinPreparation();
        }

        @Override
        public void leavePreparation() {
            executor.leavePreparation();
        }

        @Override
        public boolean hasVersion() {
            return executor.hasVersion();
        }

        @Override
        public TemporarySpace scratch() {
            return executor.scratch();
        }

        @Override
        public boolean isAdministrator() {
            return executor.isAdministrator();
        }

        @Override
        public boolean isReplica() {
            return executor.isReplica();
        }

        @Override
        public SqlCatalog catalog() {
            return executor.catalog();
        }

        @Override
        public void close() {
            try (Admission.Slot _ = slot.getAndSet(null)) {
                statements.endAll(this);
                executor.close();
            }
        }
    }

    /** A query ends with its last row, or when its client has enough. */
    private final class Rows implements SqlResult {
        private final SqlResult rows;
        private final String sql;
        private final SessionOptions options;
        /** Null for a brief statement. */
        private final Admission admission;
        private final Statements.Running running;
        /** When the server began to work, unless the client is busy. */
        private long since;
        private boolean paused;
        private long worked;
        private boolean ended;

        Rows(SqlResult rows, String sql, SessionOptions options, Admission admission, Statements.Running running,
                long since) {
            this.admission = admission;
            this.running = running;
            this.rows = rows;
            this.sql = sql;
            this.options = options;
            this.since = since;
        }

        @Override
        public long updateCount() {
            return rows.updateCount();
        }

        @Override
        public Object[] next() {
            if (paused) {
                setPaused(false);
                since = System.nanoTime();
            }
            try {
                Object[] row = rows.next();
                if (row == null) {
                    end(null);
                }
                return row;
            } catch (SqlFailure e) {
                end(e);
                throw e;
            } catch (WaitFree.WouldWait e) {
                // The query is executed again, and counted then.
                admission.refundRequest();
                ended = true;
                statements.end(running);
                throw e;
            }
        }

        @Override
        public void completeCalls() {
            try {
                rows.completeCalls();
            } catch (SqlFailure e) {
                end(e);
                throw e;
            }
        }

        @Override
        public void pause() {
            rows.pause();
            if (!paused) {
                setPaused(true);
                worked += System.nanoTime() - since;
            }
        }

        private void setPaused(boolean now) {
            paused = now;
            if (running != null) {
                running.setWaits(now);
            }
        }

        private void end(SqlFailure failure) {
            if (!ended) {
                ended = true;
                statements.end(running);
                observer.ended(sql, options, paused ? worked : worked + System.nanoTime() - since, failure);
            }
        }

        @Override
        public void close() {
            end(null);
            rows.close();
        }
    }
}
