package io.nokv.sql.session;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SessionLocks;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.api.TableLock;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.parse.CursorStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.setting.Settings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The transaction state machine of a session. It owns everything that commits or rolls back with a transaction: the executor's changes, the
 * savepoints, the settings, the advisory locks and the portals. Statements reach the executor only through this class. Used by one thread at a time.
 *
 * <p>
 * As in PostgreSQL, a transaction is always in progress. Without a block it ends at {@link #finish}: after a simple query, at Sync, or after a JDBC
 * statement. The protocol decides what an error means: {@link #fail} aborts the transaction, and {@link #failStatement} undoes one statement.
 */
public final class Transaction {
    /** Statements that run together share one time limit. They could exceed a shorter one, although each alone keeps it. */
    private static final long MIN_SHARED_TIMEOUT_MILLIS = 1_000;

    private enum State {
        /** Outside a transaction block. */
        DEFAULT,
        /** In a simple query of several statements, which is a block for DECLARE and SET LOCAL but not for savepoints. */
        IMPLICIT,
        /** Between BEGIN and the end of the block, and always while autocommit is off. */
        OPEN,
        /** In a block after an error. Only COMMIT, ROLLBACK and ROLLBACK TO are accepted. */
        FAILED
    }

    /** The progress of a text with several statements that a JDBC driver sends one by one. */
    private enum TextBlock {
        NONE, RUNNING, AT_LAST_STATEMENT
    }

    /** A savepoint. Its mark is valid once the executor's transaction has begun. */
    private record Savepoint(String name, int mark, int lockMark, Set<String> channels) {}

    private final SqlExecutor executor;
    private final Executions executions;
    private final TransactionSettings settings;
    private final SessionLocks locks;
    private final Portals portals;
    private final Listeners listeners;
    private final List<Savepoint> savepoints = new ArrayList<>();
    /** Null if the protocol cannot send warnings. */
    private @Nullable BiConsumer<String, String> warnings;
    private volatile State state = State.DEFAULT;
    private volatile boolean autoCommit = true;
    /** Whether BEGIN or AND CHAIN has opened the block. */
    private boolean explicit;
    private TextBlock textBlock = TextBlock.NONE;
    /** Whether the executor's transaction has begun. */
    private volatile boolean executorBegun;
    /** Whether an Execute message has run in this transaction. */
    private boolean pipelined;
    /** When the last COPY FROM began. */
    private long copyNanos;

    Transaction(SqlExecutor executor, Executions executions, TransactionSettings settings, Portals portals) {
        this.executor = executor;
        this.executions = executions;
        this.settings = settings;
        this.locks = executor.advisoryLocks();
        this.portals = portals;
        this.listeners = new Listeners(executor);
    }

    /** Sets the receiver of the SQLSTATE and the message of each warning. Without one, a command that would have no effect fails instead. */
    public void sendWarningsTo(BiConsumer<String, String> receiver) {
        warnings = receiver;
        settings.sendWarningsTo(receiver);
    }

    /** Returns the status for ReadyForQuery. Callable from any thread. */
    public char status() {
        return switch (state) {
            case DEFAULT, IMPLICIT -> 'I';
            case OPEN -> 'T';
            case FAILED -> 'E';
        };
    }

    /** Returns the settings in effect. Callable from any thread. */
    public Settings settings() {
        return settings.current();
    }

    public Listeners listeners() {
        return listeners;
    }

    boolean isFailed() {
        return state == State.FAILED;
    }

    /** Returns whether the client has no block open, no uncommitted change and no lock that ends with the transaction. Callable from any thread. */
    public boolean isAutocommit() {
        return state == State.DEFAULT && !executorBegun && locks.mark() == 0;
    }

    /** Returns whether the transaction outlasts the current statement or message. */
    boolean inBlock() {
        return status() != 'I';
    }

    /** Returns whether BEGIN has opened a block, or a statement has left something that ends with the transaction. */
    boolean isInProgress() {
        return explicit || isFailed() || executor.hasVersion() || !savepoints.isEmpty();
    }

    // ---- admission --------------------------------------------------------------------------------------------

    /** Fails with 25P02 in a failed transaction. */
    public void requireNotFailed() {
        if (state == State.FAILED) {
            throw SqlState.FAILED_TRANSACTION
                    .failure("current transaction is aborted, commands ignored until end of transaction block");
        }
    }

    /** Admits a statement to Bind. */
    public void admit(Statement statement) {
        if (statement.isEmpty()) {
            requireNotFailed();
        } else {
            admit(statement.command());
        }
    }

    /** Admits a statement to Parse. {@code command} is null for a statement of the executor. */
    void admit(@Nullable SessionCommand command) {
        if (command == null || !command.endsFailure()) {
            requireNotFailed();
        }
        if (command == null || (command instanceof SessionCommand.Cursor cursor
                && cursor.statement() instanceof CursorStatement.Declare)) {
            settings.fixModes();
        }
    }

    /** Admits a portal to Execute. */
    public void admit(Portal portal) {
        if (portal.aborted || !portal.statement.endsFailure()) {
            requireNotFailed();
        }
        if (portal.runnable && takesSnapshot(portal.statement.command())) {
            settings.fixModes();
        }
    }

    /** Returns whether PostgreSQL counts the execution as the transaction's first query. */
    private static boolean takesSnapshot(@Nullable SessionCommand command) {
        return switch (command) {
            case null -> true;
            case SessionCommand.Cursor cursor -> !(cursor.statement() instanceof CursorStatement.Fetch);
            case SessionCommand.Copy _,SessionCommand.Deallocate _,SessionCommand.Discard _,SessionCommand.Prepare _,SessionCommand.Execute _ ->
                true;
            default -> false;
        };
    }

    /** Fails with 25006 in a read-only transaction. */
    public void requireWritable(String verb) {
        if (settings.readOnly()) {
            throw SqlState.READ_ONLY_TRANSACTION.failure("cannot execute " + verb + " in a read-only transaction");
        }
    }

    /** Fails with 25P01 outside an explicit or implicit block. */
    void requireBlock(String what) {
        if (state == State.DEFAULT) {
            throw outsideBlock(what);
        }
    }

    /** Fails with 25001 unless the statement is the first of its transaction. */
    void requireNoBlock(String what) {
        if (state != State.DEFAULT || pipelined) {
            throw SqlState.ACTIVE_TRANSACTION.failure(what + " cannot run inside a transaction block");
        }
    }

    private void requireExplicitBlock(String what) {
        if (!inBlock()) {
            throw outsideBlock(what);
        }
    }

    private static SqlFailure outsideBlock(String what) {
        return SqlState.NO_ACTIVE_TRANSACTION.failure(what + " can only be used in transaction blocks");
    }

    // ---- execution --------------------------------------------------------------------------------------------

    /** Registers a portal, which ends with the current transaction or subtransaction. */
    public void add(String name, Portal portal) {
        portal.depth = savepoints.size();
        portals.add(name, portal);
    }

    /**
     * Starts the query or change of a portal in the executor.
     *
     * @param last whether the transaction commits right after this statement unless a block is open. A change that is alone in its transaction
     *        runs in autocommit mode, where the executor retries conflicts.
     */
    public void start(Portal portal, boolean last) {
        PreparedSql prepared = Objects.requireNonNull(portal.statement.prepared());
        requireNotFailed();
        if (prepared.locksRows() || (portal.statement.changes() && !prepared.isSessionLocal())) {
            requireWritable(portal.statement.changes() ? portal.statement.verb() : "SELECT FOR UPDATE");
        }
        prepareFor(prepared, last);
        execute(portal);
    }

    private void execute(Portal portal) {
        PreparedSql prepared = Objects.requireNonNull(portal.statement.prepared());
        if (portal.execution == 0) {
            portal.execution = executions.newId();
        }
        executions.started(portal.execution, prepared);
        portal.result = executor.execute(prepared, portal.values, portal.execution, 0, timeout(portal.timeoutMillis));
    }

    /** Executes a statement without a portal, so that its result outlives the transaction. See {@link SqlSession#execute}. */
    SqlResult execute(PreparedSql statement, List<Object> parameters, long id, long maxRows, long timeoutMillis) {
        prepareFor(statement, true);
        return executor.execute(statement, parameters, id, maxRows, timeout(timeoutMillis));
    }

    /** See {@link SqlSession#executeBatch}. */
    long[] executeBatch(PreparedSql change, List<List<Object>> rows, long id, long timeoutMillis) {
        prepareFor(change, false);
        return executor.executeBatch(change, rows, id, timeout(timeoutMillis));
    }

    /** Works like {@link SqlExecutor#executeTogether}, for changes that a client has sent without waiting for their results. More statements follow. */
    public long[] executeTogether(PreparedSql change, List<List<Object>> rows) {
        long timeoutMillis = timeout(0);
        if (settings.readOnly() || (timeoutMillis > 0 && timeoutMillis < MIN_SHARED_TIMEOUT_MILLIS)) {
            return new long[0];
        }
        prepareFor(change, false);
        long id = executions.newId();
        executions.started(id, change);
        try {
            return executor.executeTogether(change, rows, id, timeoutMillis);
        } finally {
            executions.suspend();
        }
    }

    private long timeout(long requestedMillis) {
        return requestedMillis > 0 ? requestedMillis : settings.current().timeoutMillis();
    }

    private static boolean locksRows(Portal portal) {
        return Objects.requireNonNull(portal.statement.prepared()).locksRows();
    }

    /** Starts the time limit of COPY FROM, which covers all its batches. */
    public void beginCopy() {
        requireWritable("COPY FROM");
        copyNanos = executions.nanos();
    }

    private long copyTimeout() {
        long limit = timeout(0);
        long left = limit - (executions.nanos() - copyNanos) / 1_000_000;
        if (limit > 0 && left <= 0) {
            throw SqlState.CANCELLED.failure("the statement took longer than its limit of " + limit + " ms");
        }
        return limit == 0 ? 0 : left;
    }

    /**
     * Inserts a batch of rows for COPY, and returns their number.
     *
     * @param continues whether the COPY has inserted earlier batches
     */
    public long insert(PreparedSql insert, List<List<Object>> rows, boolean continues) {
        requireWritable("COPY FROM");
        long id = executions.newId();
        executions.started(id, insert);
        prepareFor(insert, false);
        return Arrays.stream(executor.copy(insert, rows, continues, id, copyTimeout())).sum();
    }

    /** Processes the rest of a COPY, checks the references between its rows, and returns their number. */
    public long endCopy(CopyReceiver receiver, MemoryPool rowPool) {
        try (Reservation work = new Reservation(rowPool, RowMemory.ALLOWANCE_BYTES)) {
            work.resize(receiver.workBytes());
            long count = receiver.end();
            executions.run(id -> executor.checkConstraints(false, id, copyTimeout()));
            return count;
        }
    }

    void lockTables(List<TableLock> tables, Portal portal) {
        requireBlock("LOCK TABLE");
        beginExecutor();
        executions.resume(portal);
        executor.lockTables(tables, portal.execution, timeout(portal.timeoutMillis));
    }

    void setConstraints(SessionCommand.SetConstraints command, Portal portal) {
        if (state == State.DEFAULT) {
            warnOrFail(SqlState.NO_ACTIVE_TRANSACTION, "SET CONSTRAINTS can only be used in transaction blocks");
        }
        beginExecutor();
        executions.resume(portal);
        executor.setConstraints(command.names(), command.deferred(), portal.execution, timeout(portal.timeoutMillis));
    }

    SessionLocks locks() {
        return locks;
    }

    void discardSequences() {
        executor.discardSequences();
    }

    /** Drops the session's temporary tables and views. */
    void discardTemporary() {
        if (state != State.DEFAULT) {
            beginExecutor();
        }
        executor.discardTemporary();
    }

    private void prepareFor(PreparedSql statement, boolean last) {
        requireNotFailed();
        locks.requireNotLost();
        settings.fixModes();
        // The block of a text needs no version before its first change, unless all its queries must read the same one.
        boolean needsVersion = state == State.OPEN
                && (textBlock == TextBlock.NONE || settings.isolation() != SessionState.Isolation.READ_COMMITTED);
        if (statement.kind() != PreparedSql.Kind.CHANGE && !statement.locksRows()) {
            if (needsVersion) {
                beginExecutor();
            }
        } else if (needsVersion || !last || textBlock == TextBlock.RUNNING || executorBegun) {
            beginExecutor();
            startBoundQueries();
        }
    }

    /** Starts the queries that are bound but not yet executed, because a portal must not see changes made after its Bind. Locks wait for Execute. */
    private void startBoundQueries() {
        for (Portal portal : portals.all()) {
            if (portal.statement.isQuery() && portal.runnable && !portal.isStarted() && !locksRows(portal)) {
                try {
                    execute(portal);
                    portal.pause();
                } catch (SqlFailure e) {
                    if (e.sqlState().equals(SqlState.CANCELLED.code())
                            || e.sqlState().equals(SqlState.CONFLICT.code())) {
                        throw e;
                    }
                    portal.deferred = e;
                }
            }
        }
    }

    /** Begins the executor's transaction at the first statement that needs it. Until then the modes can change. */
    private void beginExecutor() {
        if (executorBegun) {
            return;
        }
        executor.begin();
        executorBegun = true;
        if (!savepoints.isEmpty()) {
            try {
                int mark = executor.savepoint();
                savepoints.replaceAll(
                        savepoint -> new Savepoint(savepoint.name, mark, savepoint.lockMark, savepoint.channels));
            } catch (RuntimeException e) {
                rollbackExecutor();
                throw e;
            }
        }
    }

    private void rollbackExecutor() {
        if (executorBegun) {
            executorBegun = false;
            executor.rollback();
        }
    }

    /** Records that an Execute message has run a statement that leaves the transaction in progress. */
    public void executed() {
        pipelined = true;
    }

    // ---- transitions ------------------------------------------------------------------------------------------

    /** Precedes each statement of a simple query that has several. */
    public void beginImplicit() {
        if (state == State.DEFAULT) {
            state = State.IMPLICIT;
        }
    }

    /** See {@link SqlSession#continueText}. */
    boolean continueText(boolean isLast) {
        if (!inBlock()) {
            settings.begin();
            state = State.OPEN;
            explicit = true;
        } else if (textBlock == TextBlock.NONE) {
            return false;
        }
        textBlock = isLast ? TextBlock.AT_LAST_STATEMENT : TextBlock.RUNNING;
        return true;
    }

    /** Commits, unless a block is open. */
    public void finish() {
        if (!inBlock()) {
            commit();
        }
    }

    boolean autoCommit() {
        return autoCommit;
    }

    /** Sets JDBC's mode. Turning autocommit on commits the open block. */
    void setAutoCommit(boolean on) {
        if (isFailed()) {
            autoCommit = on;
            if (on) {
                commit();
            }
            return;
        }
        if (on || !inBlock()) {
            commit();
        }
        autoCommit = on;
        state = on ? State.DEFAULT : State.OPEN;
    }

    /** See {@link SqlSession#endBatch}. */
    void endBatch(boolean commit) {
        autoCommit = true;
        if (explicit) {
            return;
        }
        if (commit) {
            commit();
        } else {
            rollback();
        }
    }

    /** Executes BEGIN. Earlier statements of the current transaction become part of the block. */
    void begin(SessionCommand.Begin begin) {
        if (state == State.OPEN && textBlock == TextBlock.NONE && isInProgress()) {
            warnOrFail(SqlState.ACTIVE_TRANSACTION, "there is already a transaction in progress");
        }
        begin.modes().forEach(mode -> settings.assign(mode, true));
        settings.begin();
        state = State.OPEN;
        explicit = true;
        textBlock = TextBlock.NONE;
    }

    /** Executes COMMIT or ROLLBACK, and returns whether the transaction committed. */
    boolean end(SessionCommand.End end) {
        if (end.chain()) {
            requireExplicitBlock(end.commit() ? "COMMIT AND CHAIN" : "ROLLBACK AND CHAIN");
        } else if (!inBlock() && (end.commit() || warnings != null)) {
            warnOrFail(SqlState.NO_ACTIVE_TRANSACTION, "there is no transaction in progress");
        }
        boolean commit = end.commit() && state != State.FAILED;
        Settings modes = settings.modesToChain(commit);
        if (commit) {
            commit();
        } else {
            rollback();
        }
        if (end.chain()) {
            settings.chain(modes);
            state = State.OPEN;
            explicit = true;
        }
        return commit;
    }

    /** Handles an error as JDBC does. The executor has undone the statement's changes, and an open block continues. */
    void failStatement(TransactionSettings.Snapshot before, int lockMark) {
        if (inBlock()) {
            settings.restore(before);
            locks.releaseSince(lockMark);
        } else {
            rollback();
        }
    }

    /** Handles an error as PostgreSQL does: aborts the innermost subtransaction, or else the transaction. */
    public void fail() {
        if (!inBlock()) {
            rollback();
        } else if (state == State.OPEN) {
            state = State.FAILED;
            settings.abort();
            for (Portal portal : portals.all()) {
                if (portal.depth == savepoints.size()) {
                    portal.aborted = true;
                    portal.runnable = false;
                    portal.close();
                }
            }
            if (savepoints.isEmpty()) {
                rollbackExecutor();
            }
            locks.releaseSince(savepoints.isEmpty() ? 0 : savepoints.getLast().lockMark);
        }
    }

    /** A commit that fails also ends the transaction. */
    void commit() {
        try {
            if (isFailed()) {
                throw SqlState.FAILED_TRANSACTION
                        .failure("cannot commit, because a statement has failed; the transaction was rolled back");
            }
            portals.closeIf(portal -> portal.depth != Portal.COMMITTED && !(portal.held && portal.runnable));
            if (executorBegun) {
                executions.run(id -> executor.checkConstraints(true, id, timeout(0)));
                locks.requireNotLost();
                executorBegun = false;
                executions.run(executor::commit);
            }
        } catch (RuntimeException | Error e) {
            rollback();
            throw e;
        }
        for (Portal portal : portals.all()) {
            portal.depth = Portal.COMMITTED;
        }
        ended(true);
    }

    void rollback() {
        portals.closeIf(portal -> portal.depth != Portal.COMMITTED);
        rollbackExecutor();
        ended(false);
    }

    private void ended(boolean committed) {
        locks.releaseSince(0);
        settings.endTransaction(committed);
        savepoints.clear();
        pipelined = false;
        explicit = false;
        textBlock = TextBlock.NONE;
        state = autoCommit ? State.DEFAULT : State.OPEN;
        listeners.endTransaction(committed);
    }

    // ---- savepoints -------------------------------------------------------------------------------------------

    void savepoint(String name) {
        requireExplicitBlock("SAVEPOINT");
        int mark = executorBegun ? executor.savepoint() : 0;
        settings.savepoint(name);
        savepoints.add(new Savepoint(name, mark, locks.mark(), listeners.savepoint()));
    }

    void release(String name) {
        requireExplicitBlock("RELEASE SAVEPOINT");
        int index = indexOf(name);
        settings.release(index);
        savepoints.subList(index, savepoints.size()).clear();
        for (Portal portal : portals.all()) {
            portal.depth = Math.min(portal.depth, index);
        }
    }

    void rollbackTo(String name) {
        requireExplicitBlock("ROLLBACK TO SAVEPOINT");
        int index = indexOf(name);
        Savepoint savepoint = savepoints.get(index);
        portals.closeIf(portal -> portal.depth > index);
        if (executorBegun) {
            executor.rollbackTo(savepoint.mark);
        }
        savepoints.subList(index + 1, savepoints.size()).clear();
        settings.rollbackTo(index);
        locks.releaseSince(savepoint.lockMark);
        listeners.rollbackTo(savepoint.channels);
        state = State.OPEN;
    }

    /** Finds the latest savepoint of a name. A failed transaction without savepoints has already been rolled back. */
    private int indexOf(String name) {
        for (int i = savepoints.size() - 1; i >= 0; i--) {
            if (savepoints.get(i).name.equals(name)) {
                return i;
            }
        }
        throw new SqlFailure("3B001", "UNKNOWN_SAVEPOINT", "savepoint \"" + name + "\" does not exist", null);
    }

    // ---- settings ---------------------------------------------------------------------------------------------

    /** Executes SET or RESET. */
    void set(SessionCommand.Assign command) {
        if (command.local() && state == State.DEFAULT) {
            warnOrFail(SqlState.NO_ACTIVE_TRANSACTION,
                    "SET LOCAL and SET TRANSACTION can only be used in transaction blocks");
        }
        command.assignments().forEach(assignment -> settings.assign(assignment, command.local()));
    }

    private void warnOrFail(SqlState condition, String message) {
        if (warnings == null) {
            throw condition.failure(message);
        }
        if (settings.current().sendsWarnings()) {
            warnings.accept(condition.code(), message);
        }
    }
}
