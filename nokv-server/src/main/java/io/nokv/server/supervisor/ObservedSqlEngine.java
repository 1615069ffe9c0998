package io.nokv.server.supervisor;

import io.nokv.base.memory.ServerMemory;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.grpc.Admission;
import io.nokv.server.access.UserQuotas;
import io.nokv.server.console.Statements;
import io.nokv.sql.api.Backend;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.Notifications;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.error.SqlErrors;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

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
        UserQuotas.Account account = quotas.of(options.principal());
        Admission.Slot slot;
        try {
            slot = account.admitConnection();
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
        try {
            return new Session(engine.open(options), options, account, slot);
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
    private final class Session implements SqlSession {
        private final SqlSession session;
        private final SessionOptions options;
        private final UserQuotas.Account account;
        /** Null once the session is closed. */
        private final AtomicReference<Admission.Slot> slot;

        Session(SqlSession session, SessionOptions options, UserQuotas.Account account, Admission.Slot slot) {
            this.session = session;
            this.options = options;
            this.account = account;
            this.slot = new AtomicReference<>(slot);
        }

        /** Waits for the user's turn and returns the statement's time limit. A transaction can always be ended. */
        private long admit(PreparedSql statement, long timeoutMillis) {
            if (statement.kind() == PreparedSql.Kind.CONTROL) {
                return timeoutMillis;
            }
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
                return session.prepare(sql, declared);
            } catch (SqlFailure e) {
                observer.ended(sql, options, System.nanoTime() - start, e);
                throw e;
            }
        }

        @Override
        public void checkSyntax(String sql) {
            long start = System.nanoTime();
            try {
                session.checkSyntax(sql);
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
                    : statements.begin(statement.sql(), options, this, () -> session.cancel(statementId));
            SqlResult result;
            try {
                result = session.execute(statement, parameters, statementId, maxRows, admit(statement, timeoutMillis));
            } catch (SqlFailure e) {
                statements.end(running);
                observer.ended(statement.sql(), options, System.nanoTime() - start, e);
                throw e;
            } catch (RuntimeException | Error e) {
                statements.end(running);
                throw e;
            }
            if (statement.returnsRows()) {
                return new Rows(result, statement.sql(), options, running, start);
            }
            statements.end(running);
            observer.ended(statement.sql(), options, System.nanoTime() - start, null);
            return result;
        }

        @Override
        public long[] executeBatch(PreparedSql statement, List<List<Object>> rows, long statementId,
                long timeoutMillis) {
            long start = System.nanoTime();
            Statements.Running running = statements.begin(statement.sql(), options, this,
                    () -> session.cancel(statementId));
            SqlFailure failure = null;
            try {
                return session.executeBatch(statement, rows, statementId, admit(statement, timeoutMillis));
            } catch (SqlFailure e) {
                failure = e;
                throw e;
            } finally {
                statements.end(running);
                observer.ended(statement.sql(), options, System.nanoTime() - start, failure);
            }
        }

        @Override
        public boolean supportsWaitFreeQueries() {
            return session.supportsWaitFreeQueries();
        }

        @Override
        public boolean cancel(long statementId) {
            return session.cancel(statementId);
        }

        @Override
        public void cancelAll() {
            session.cancelAll();
        }

        @Override
        public boolean autoCommit() {
            return session.autoCommit();
        }

        @Override
        public void setAutoCommit(boolean on) {
            session.setAutoCommit(on);
        }

        @Override
        public boolean readOnly() {
            return session.readOnly();
        }

        @Override
        public void setReadOnly(boolean on) {
            session.setReadOnly(on);
        }

        @Override
        public void setZone(ZoneId zone) {
            session.setZone(zone);
        }

        @Override
        public void attach(Backend backend) {
            session.attach(backend);
        }

        @Override
        public Notifications listen(String directory) {
            return session.listen(directory);
        }

        @Override
        public void setSettings(Map<String, String> settings) {
            session.setSettings(settings);
        }

        @Override
        public void commit() {
            session.commit();
        }

        @Override
        public void rollback() {
            session.rollback();
        }

        @Override
        public int savepoint() {
            return session.savepoint();
        }

        @Override
        public void rollbackTo(int savepoint) {
            session.rollbackTo(savepoint);
        }

        @Override
        public boolean holdsRowLocks() {
            return session.holdsRowLocks();
        }

        @Override
        public boolean inTransaction() {
            return session.inTransaction();
        }

        @Override
        public boolean isAdministrator() {
            return session.isAdministrator();
        }

        @Override
        public String mount() {
            return session.mount();
        }

        @Override
        public List<SqlCatalog.Index> indexes() {
            return session.indexes();
        }

        @Override
        public SqlCatalog catalog() {
            return session.catalog();
        }

        @Override
        public SqlCatalog builtInCatalog() {
            return session.builtInCatalog();
        }

        @Override
        public void close() {
            try (Admission.Slot _ = slot.getAndSet(null)) {
                statements.endAll(this);
                session.close();
            }
        }
    }

    /** A query ends with its last row, or when its client has enough. */
    private final class Rows implements SqlResult {
        private final SqlResult rows;
        private final String sql;
        private final SessionOptions options;
        /** Null for a brief statement. */
        private final Statements.Running running;
        /** When the server began to work, unless the client is busy. */
        private long since;
        private boolean paused;
        private long worked;
        private boolean ended;

        Rows(SqlResult rows, String sql, SessionOptions options, Statements.Running running, long since) {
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
                ended = true;
                statements.end(running);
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
