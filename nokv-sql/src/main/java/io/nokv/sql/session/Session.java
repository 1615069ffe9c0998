package io.nokv.sql.session;

import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.SessionLock;
import io.nokv.sql.api.ClientSession;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.limit.SessionMemory;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.parse.syntax.DatabasePrefixes;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.setting.SettingRegistry;
import io.nokv.sql.setting.Settings;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A SQL session. The methods of {@link SqlSession} execute whole statements. The accessors give PostgreSQL's protocol the parts for single steps.
 * Used by one thread at a time, except for the methods that cancel.
 */
public final class Session implements SqlSession {
    private static final String APPLICATION_NAME = "application_name";

    private final SqlExecutor executor;
    private final String mount;
    private final SessionMemory memory;
    private final TransactionSettings settings;
    private final Executions executions;
    private final Transaction transaction;
    private final Preparer preparer;
    private final Commands commands;
    private final CopyCalls copies;
    /** The session commands that run or have unread rows, by the caller's id. */
    private final Map<Long, Portal> runningCommands = new ConcurrentHashMap<>();
    private Consumer<String> notices = _ -> {};
    /** The caller's id of the running piece of COPY FROM, or 0. */
    private volatile long copyId;
    private boolean closed;

    private Session(SqlEngine engine, SqlExecutor executor, SqlEngine.SessionOptions options) {
        this.executor = executor;
        this.mount = options.mount();
        this.memory = new SessionMemory(engine.serverMemory().sessions());
        this.settings = new TransactionSettings(initialSettings(executor, options), memory, engine.clock());
        this.executions = new Executions(executor, engine.clock());
        Portals portals = new Portals(memory);
        this.transaction = new Transaction(executor, executions, settings, portals);
        this.preparer = new Preparer(executor, mount, transaction, portals, new PreparedStatements(memory));
        this.commands = new Commands(preparer, settings, executions);
        this.copies = new CopyCalls(transaction, memory, engine.serverMemory().rows());
        settings.setReadOnlyConnection(executor.isReplica() && !options.ofPostgres());
        executor.attach(settings);
    }

    /** Opens a session. Fails as {@link SqlEngine#openExecutor} does, and as SET does for an invalid setting. */
    public static Session open(SqlEngine engine, SqlEngine.SessionOptions options) {
        SqlExecutor executor = engine.openExecutor(options);
        try {
            return new Session(engine, executor, options);
        } catch (RuntimeException | Error e) {
            executor.close();
            throw e;
        }
    }

    private static Settings initialSettings(SqlExecutor executor, SqlEngine.SessionOptions options) {
        Map<String, String> ofUser = new TreeMap<>(executor.userSettings());
        ofUser.keySet().removeAll(SettingRegistry.IGNORED_FOR_USERS);
        Settings settings = Settings.defaults(options.user(), options.zone()).withAll(options.defaults())
                .withAll(ofUser).withAll(options.settings());
        return (executor.isReplica() ? settings.asStandby() : settings).withDefaultModes();
    }

    @Override
    public void sendNoticesTo(Consumer<String> receiver) {
        notices = receiver;
        settings.sendNoticesTo(receiver);
    }

    @Override
    public void attach(ClientSession client) {
        executor.attach(client);
    }

    @Override
    public SessionLock.State locks(@Nullable List<SessionLock> contended) {
        return executor.locks(contended);
    }

    /** Lets the methods of {@link SqlSession} execute COPY. */
    public void use(CopyFormats formats) {
        copies.use(formats);
    }

    /** Returns the receiver of notices. */
    public Consumer<String> notices() {
        return message -> notices.accept(message);
    }

    public SqlExecutor executor() {
        return executor;
    }

    public SessionMemory memory() {
        return memory;
    }

    public Transaction transaction() {
        return transaction;
    }

    public Executions executions() {
        return executions;
    }

    public Preparer preparer() {
        return preparer;
    }

    public Commands commands() {
        return commands;
    }

    // ---- statements -------------------------------------------------------------------------------------------

    @Override
    public PreparedSql prepare(String written, List<Column.Type> declared) {
        requireOpen();
        String sql = DatabasePrefixes.remove(written, mount);
        SessionCommand command = sql == null ? null : StatementParser.sessionCommand(sql);
        if (command == null) {
            return executor.prepare(sql, declared);
        }
        return new PreparedCommand(preparer.prepare(sql, oids(declared)));
    }

    @Override
    public PreparedSql retype(PreparedSql statement, List<Column.Type> declared) {
        requireOpen();
        return statement instanceof PreparedCommand command
                ? new PreparedCommand(preparer.retype(command.statement(), oids(declared)))
                : executor.retype(statement, declared);
    }

    private static int[] oids(List<Column.Type> declared) {
        return declared.stream().mapToInt(type -> type == Column.Type.NULL ? 0 : DataTypes.of(type).oid()).toArray();
    }

    @Override
    public void joinPreparation() {
        executor.joinPreparation();
    }

    @Override
    public void checkSyntax(String sql) {
        executor.checkSyntax(DatabasePrefixes.remove(sql, mount));
    }

    @Override
    public SqlResult execute(PreparedSql statement, List<Object> parameters, long statementId, long maxRows,
            long timeoutMillis) {
        try {
            return executeStatement(statement, parameters, statementId, maxRows, timeoutMillis);
        } finally {
            // A later execution of the same statement must request its own version.
            executor.leavePreparation();
        }
    }

    private SqlResult executeStatement(PreparedSql statement, List<Object> parameters, long statementId, long maxRows,
            long timeoutMillis) {
        if (statement instanceof PreparedCommand command
                && command.statement().command() instanceof SessionCommand.Copy(CopyStatement copy) && copy.from()) {
            if (!copies.isUnfinished()) {
                beginStatement();
            }
            copyId = statementId;
            try {
                return copies.receive(command.statement(), copy, parameters);
            } finally {
                copyId = 0;
            }
        }
        TransactionSettings.Snapshot before = beginStatement();
        int lockMark = transaction.locks().mark();
        try {
            SqlResult result = statement instanceof PreparedCommand command
                    ? execute(command.statement(), parameters, statementId, maxRows, timeoutMillis)
                    : transaction.execute(statement, parameters, statementId, maxRows, timeoutMillis);
            if (!statement.returnsRows()) {
                transaction.finish();
                return result;
            }
            return transaction.inBlock() ? result : new AutocommitRows(result, transaction);
        } catch (RuntimeException | Error e) {
            transaction.failStatement(before, lockMark);
            throw e;
        }
    }

    /** Ends the transaction of an earlier autocommitted query whose rows the caller has not read to their end. */
    private TransactionSettings.Snapshot beginStatement() {
        requireOpen();
        copies.requireFinished();
        if (transaction.locks().mark() > 0) {
            WaitFree.refuse();
        }
        transaction.finish();
        return settings.snapshot();
    }

    private SqlResult execute(Statement command, List<Object> parameters, long id, long maxRows, long timeoutMillis) {
        if (command.columns().isEmpty() && !preparer.columns(command).isEmpty()) {
            throw SqlState.INVALID_CURSOR_STATE
                    .failure("the cursor was declared after this FETCH was prepared; prepare the FETCH again");
        }
        Portal portal = new Portal(command, parameters, new PreparedCommand(command).columns(), Portal.TEXT);
        portal.timeoutMillis = timeoutMillis;
        SessionMemory.Charge charge = memory.newCharge();
        portal.memory = charge;
        runningCommands.put(id, portal);
        SqlResult result = new PortalResult(portal, maxRows, () -> {
            runningCommands.remove(id, portal);
            charge.close();
        });
        boolean hasRows = false;
        try {
            transaction.admit(portal);
            if (command.command() instanceof SessionCommand.Copy(CopyStatement copy)) {
                portal.execution = executions.newId();
                portal.result = copies.formats().pieces(copy,
                        portal.inner(Objects.requireNonNull(command.inner()), parameters));
                hasRows = true;
            } else {
                hasRows = commands.start(portal, true, true) == null;
            }
            return result;
        } finally {
            if (!hasRows) {
                result.close();
            }
        }
    }

    @Override
    public long[] executeBatch(PreparedSql statement, List<List<Object>> rows, long statementId, long timeoutMillis) {
        if (statement instanceof PreparedCommand) {
            return rows.stream().mapToLong(row -> execute(statement, row, statementId, 0, timeoutMillis).updateCount())
                    .toArray();
        }
        TransactionSettings.Snapshot before = beginStatement();
        int lockMark = transaction.locks().mark();
        try {
            long[] counts = transaction.executeBatch(statement, rows, statementId, timeoutMillis);
            transaction.finish();
            return counts;
        } catch (RuntimeException | Error e) {
            transaction.failStatement(before, lockMark);
            throw e;
        }
    }

    @Override
    public boolean cancel(long statementId) {
        if (copyId != 0 && copyId == statementId) {
            return executions.cancelIf(() -> copyId == statementId);
        }
        Portal command = runningCommands.get(statementId);
        return executor.cancel(command == null ? statementId : command.execution);
    }

    @Override
    public void cancelAll() {
        executor.cancelAll();
    }

    // ---- transactions -----------------------------------------------------------------------------------------

    @Override
    public void warnOfMisplacedCommands() {
        transaction.sendWarningsTo(settings.warnings());
    }

    @Override
    public void abortTransaction() {
        if (!copies.abort() && transaction.inBlock()) {
            transaction.fail();
        }
    }

    @Override
    public void requireNotAborted() {
        transaction.requireNotFailed();
    }

    @Override
    public boolean continueText(boolean isLast) {
        beginStatement();
        return transaction.continueText(isLast);
    }

    @Override
    public void endBatch(boolean commit) {
        copies.requireFinished();
        transaction.endBatch(commit);
    }

    @Override
    public boolean autoCommit() {
        return transaction.autoCommit();
    }

    @Override
    public void setAutoCommit(boolean on) {
        requireOpen();
        copies.requireFinished();
        transaction.setAutoCommit(on);
    }

    @Override
    public boolean readOnly() {
        return settings.isReadOnlyConnection();
    }

    @Override
    public void setReadOnly(boolean on) {
        requireOpen();
        if (on != readOnly() && executor.hasVersion()) {
            throw SqlState.ACTIVE_TRANSACTION.failure("cannot change the read-only mode inside a transaction");
        }
        settings.setReadOnlyConnection(on);
    }

    @Override
    public SessionState.Isolation isolation() {
        return settings.isolation();
    }

    @Override
    public void setIsolation(String level) {
        beginStatement();
        settings.setIsolation(level);
    }

    @Override
    public void commit() {
        requireOpen();
        copies.requireFinished();
        if (!transaction.inBlock()) {
            throw SqlState.INVALID_TRANSACTION_STATE.failure("cannot commit in autocommit mode");
        }
        transaction.commit();
    }

    @Override
    public void rollback() {
        copies.abort();
        beginStatement();
        transaction.rollback();
    }

    @Override
    public boolean inTransaction() {
        return transaction.isInProgress() || copies.isUnfinished();
    }

    @Override
    public boolean holdsLocks() {
        return executor.holdsRowLocks() || transaction.locks().holdsAny();
    }

    // ---- properties -------------------------------------------------------------------------------------------

    @Override
    public boolean hasObjects() {
        return executor.hasTemporaryObjects() || !preparer.portals().all().isEmpty()
                || !preparer.statements().isEmpty();
    }

    @Override
    public Map<String, String> settings() {
        return settings.values();
    }

    @Override
    public String applicationName() {
        return settings.current().get(APPLICATION_NAME);
    }

    @Override
    public void setApplicationName(String name) {
        requireOpen();
        settings.setPermanently(APPLICATION_NAME, name);
    }

    @Override
    public ZoneId zone() {
        return settings.zone();
    }

    @Override
    public long idleMillis() {
        return settings.current().idleMillis(inTransaction());
    }

    @Override
    public String mount() {
        return mount;
    }

    @Override
    public SqlCatalog catalog() {
        return executor.catalog();
    }

    private void requireOpen() {
        if (closed) {
            throw SqlState.SESSION_CLOSED.failure("the session is closed");
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try (executor; memory; copies) {
            transaction.listeners().close();
            preparer.portals().closeIf(_ -> true);
        }
    }
}
