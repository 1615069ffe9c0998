package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.limit.SessionMemory;
import io.nokv.sql.parse.CursorStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.setting.SettingRules;
import io.nokv.sql.setting.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The transaction state machine of a session. It owns everything that commits or rolls back with a transaction: the engine's changes, the
 * savepoints, the settings and the portals. Statements reach the engine only through {@link #start} and {@link #insert}, which reject them in a
 * failed or read-only transaction. Used by one thread at a time.
 *
 * <p>
 * As in PostgreSQL, a transaction is always in progress. Without BEGIN it ends with the simple query, or at Sync.
 */
final class Transaction {
    private enum State {
        /** Outside a transaction block. */
        DEFAULT,
        /** In a simple query of several statements, which is a block for DECLARE and SET LOCAL but not for savepoints. */
        IMPLICIT,
        /** Between BEGIN and the end of the block. */
        OPEN,
        /** In a block after an error. Only COMMIT, ROLLBACK and ROLLBACK TO are accepted. */
        FAILED
    }

    /**
     * The settings at one point of a transaction.
     *
     * @param current the values in effect
     * @param afterCommit the values without those of SET LOCAL
     */
    private record SettingState(Settings current, Settings afterCommit) {}

    /** A savepoint. Its mark is valid once the engine's transaction has begun. Its bytes include those of earlier savepoints. */
    private record Savepoint(String name, int mark, SettingState settings, Set<String> channels, long totalBytes) {}

    private final EngineSession engine;
    private final Portals portals;
    private final Listeners listeners;
    private final SettingsMemory memory;
    private final BiConsumer<String, String> warnings;
    /** The values that RESET restores. */
    private final Settings initial;
    private final List<Savepoint> savepoints = new ArrayList<>();
    private volatile State state = State.DEFAULT;
    private volatile SettingState settings;
    private SettingState atStart;
    /** Whether a query has fixed the modes of the transaction. */
    private boolean queried;
    /** Whether BEGIN or SET TRANSACTION has named an isolation level. */
    private boolean namedIsolation;
    /** Whether the session has set its default level to REPEATABLE READ, as drivers do for their isolation setting. */
    private boolean namedDefaultIsolation;
    /** Whether an Execute message has run in this transaction. */
    private boolean pipelined;

    /** Creates the state of a new session. {@code warnings} receives the SQLSTATE and the message of each warning. */
    Transaction(EngineSession engine, Portals portals, Listeners listeners, Settings initial, SessionMemory memory,
            BiConsumer<String, String> warnings) {
        this.engine = engine;
        this.portals = portals;
        this.listeners = listeners;
        this.initial = initial;
        this.memory = new SettingsMemory(memory, initial);
        this.warnings = warnings;
        settings = new SettingState(initial, initial);
        atStart = settings;
    }

    /** Returns the status for ReadyForQuery. Callable from any thread. */
    char status() {
        return switch (state) {
            case DEFAULT, IMPLICIT -> 'I';
            case OPEN -> 'T';
            case FAILED -> 'E';
        };
    }

    /** Returns the settings in effect. Callable from any thread. */
    Settings settings() {
        return settings.current;
    }

    /** Passes the current settings to the engine, which needs them to plan. */
    void applySettings() {
        engine.applySettings(settings.current);
    }

    Listeners listeners() {
        return listeners;
    }

    boolean requestedRepeatableRead() {
        return (namedIsolation || namedDefaultIsolation)
                && settings.current.requestedIsolation().equals("repeatable read");
    }

    boolean isFailed() {
        return state == State.FAILED;
    }

    /** Returns whether the client has no block open and no uncommitted change. Callable from any thread. */
    boolean isAutocommit() {
        return state == State.DEFAULT && !engine.inTransaction();
    }

    // ---- admission --------------------------------------------------------------------------------------------

    /** Fails with 25P02 in a failed transaction. */
    void requireNotFailed() {
        if (state == State.FAILED) {
            throw SqlState.FAILED_TRANSACTION
                    .failure("current transaction is aborted, commands ignored until end of transaction block");
        }
    }

    /** Admits a statement to Bind. */
    void admit(Statement statement) {
        if (statement.isEmpty()) {
            requireNotFailed();
        } else {
            admit(statement.command());
        }
    }

    /** Admits a statement to Parse. {@code command} is null for a statement of the engine. */
    void admit(@Nullable SessionCommand command) {
        if (command == null || !command.endsFailure()) {
            requireNotFailed();
        }
        queried |= command == null
                || (command instanceof SessionCommand.Cursor cursor
                        && cursor.statement() instanceof CursorStatement.Declare);
    }

    /** Admits a portal to Execute. */
    void admit(Portal portal) {
        if (portal.aborted || !portal.statement.endsFailure()) {
            requireNotFailed();
        }
        queried |= portal.runnable && takesSnapshot(portal.statement.command());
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
    void requireWritable(String verb) {
        if (settings.current.readOnly()) {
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
        if (status() == 'I') {
            throw outsideBlock(what);
        }
    }

    private static SqlFailure outsideBlock(String what) {
        return SqlState.NO_ACTIVE_TRANSACTION.failure(what + " can only be used in transaction blocks");
    }

    // ---- execution --------------------------------------------------------------------------------------------

    /** Registers a portal, which ends with the current transaction or subtransaction. */
    void add(String name, Portal portal) {
        portal.depth = savepoints.size();
        portals.add(name, portal);
    }

    /**
     * Starts the query or change of a portal in the engine.
     *
     * @param last whether the transaction commits right after this statement unless a block is open. A change that is alone in its transaction
     *        runs in autocommit mode, where the engine retries conflicts.
     */
    void start(Portal portal, boolean last) {
        requireNotFailed();
        if (locksRows(portal)) {
            requireWritable(portal.statement.changes() ? portal.statement.verb() : "SELECT FOR UPDATE");
            prepareChange(last);
        } else if (portal.statement.changes()) {
            if (!Objects.requireNonNull(portal.statement.prepared()).isSessionLocal()) {
                requireWritable(portal.statement.verb());
            }
            prepareChange(last);
        } else if (state == State.OPEN) {
            beginEngine();
        }
        engine.start(portal, settings.current);
    }

    private static boolean locksRows(Portal portal) {
        return Objects.requireNonNull(portal.statement.prepared()).locksRows();
    }

    /** Inserts a batch of rows for COPY, and returns their number. */
    long insert(Statement insert, List<List<Object>> rows) {
        requireNotFailed();
        requireWritable("COPY FROM");
        prepareChange(false);
        return engine.executeBatch(Objects.requireNonNull(insert.prepared()), rows, settings.current);
    }

    /** Drops the session's temporary tables and views. */
    void discardTemporary() {
        if (state != State.DEFAULT) {
            beginEngine();
        }
        engine.discardTemporary();
    }

    private void prepareChange(boolean last) {
        if (state == State.OPEN || !last || engine.inTransaction()) {
            beginEngine();
            startBoundQueries();
        }
    }

    /** Starts the queries that are bound but not yet executed, because a portal must not see changes made after its Bind. Locks wait for Execute. */
    private void startBoundQueries() {
        for (Portal portal : portals.all()) {
            if (portal.statement.isQuery() && portal.runnable && !portal.isStarted() && !locksRows(portal)) {
                try {
                    engine.start(portal, settings.current);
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

    /** Begins the engine's transaction at the first statement that needs it. Until then the modes can change. */
    private void beginEngine() {
        if (engine.inTransaction()) {
            return;
        }
        // ROLLBACK TO can make a read-only transaction writable again.
        engine.begin(settings.current.readOnly() && savepoints.isEmpty());
        if (!savepoints.isEmpty()) {
            try {
                int mark = engine.savepoint();
                savepoints.replaceAll(
                        savepoint -> new Savepoint(savepoint.name, mark, savepoint.settings, savepoint.channels,
                                savepoint.totalBytes));
            } catch (RuntimeException e) {
                engine.rollback();
                throw e;
            }
        }
    }

    /** Records that an Execute message has run a statement that leaves the transaction in progress. */
    void executed() {
        pipelined = true;
    }

    // ---- transitions ------------------------------------------------------------------------------------------

    /** Precedes each statement of a simple query that has several. */
    void beginImplicit() {
        if (state == State.DEFAULT) {
            state = State.IMPLICIT;
        }
    }

    /** Commits at the end of a simple query or at Sync, unless a block is open. */
    void finish() {
        if (status() == 'I') {
            commit();
        }
    }

    /** Executes BEGIN. Earlier statements of the current transaction become part of the block. */
    void begin(SessionCommand.Begin begin) {
        if (state == State.OPEN) {
            warn("25001", "there is already a transaction in progress");
        }
        begin.modes().forEach(mode -> assign(mode, true));
        state = State.OPEN;
    }

    /** Executes COMMIT or ROLLBACK, and returns whether the transaction committed. */
    boolean end(SessionCommand.End end) {
        if (end.chain()) {
            requireExplicitBlock(end.commit() ? "COMMIT AND CHAIN" : "ROLLBACK AND CHAIN");
        } else if (status() == 'I') {
            warn("25P01", "there is no transaction in progress");
        }
        boolean commit = end.commit() && state != State.FAILED;
        boolean chainsIsolation = namedIsolation;
        Settings modes = commit || savepoints.isEmpty() ? settings.current : savepoints.getFirst().settings.current;
        if (commit) {
            commit();
        } else {
            rollback();
        }
        if (end.chain()) {
            settings = new SettingState(settings.current.withModesOf(modes), settings.afterCommit);
            atStart = settings;
            namedIsolation = chainsIsolation;
            state = State.OPEN;
        }
        return commit;
    }

    /** Handles an error: aborts the innermost subtransaction, or else the transaction. */
    void fail() {
        if (status() == 'I') {
            rollback();
        } else if (state == State.OPEN) {
            state = State.FAILED;
            settings = savepoints.isEmpty() ? atStart : savepoints.getLast().settings;
            for (Portal portal : portals.all()) {
                if (portal.depth == savepoints.size()) {
                    portal.aborted = true;
                    portal.runnable = false;
                    portal.close();
                }
            }
            if (savepoints.isEmpty()) {
                engine.rollback();
            }
        }
    }

    /** A commit that fails also ends the transaction. */
    private void commit() {
        try {
            portals.closeIf(portal -> portal.depth != Portal.COMMITTED && !(portal.held && portal.runnable));
            engine.commit();
        } catch (RuntimeException | Error e) {
            rollback();
            throw e;
        }
        for (Portal portal : portals.all()) {
            portal.depth = Portal.COMMITTED;
        }
        reset(settings.afterCommit);
        listeners.endTransaction(true);
    }

    private void rollback() {
        portals.closeIf(portal -> portal.depth != Portal.COMMITTED);
        engine.rollback();
        reset(atStart.afterCommit);
        listeners.endTransaction(false);
    }

    private void reset(Settings values) {
        if (!settings.equals(atStart) || !settings.current.equals(values)) {
            Settings next = values.withDefaultModes();
            settings = new SettingState(next, next);
            atStart = settings;
        }
        savepoints.clear();
        memory.endTransaction(settings.current);
        queried = false;
        namedIsolation = false;
        pipelined = false;
        state = State.DEFAULT;
    }

    // ---- savepoints -------------------------------------------------------------------------------------------

    void savepoint(String name) {
        requireExplicitBlock("SAVEPOINT");
        long bytes = savepointBytes() + SettingsMemory.ofSavepoint(name, settings.current,
                !savepoints.isEmpty() && savepoints.getLast().settings.equals(settings));
        memory.grow(settings.current, bytes);
        savepoints.add(new Savepoint(name, engine.inTransaction() ? engine.savepoint() : 0, settings,
                listeners.savepoint(), bytes));
    }

    private long savepointBytes() {
        return savepoints.isEmpty() ? 0 : savepoints.getLast().totalBytes;
    }

    void release(String name) {
        requireExplicitBlock("RELEASE SAVEPOINT");
        int index = indexOf(name);
        Settings outer = savepoints.get(index).settings.current;
        settings = new SettingState(settings.current.withModesOf(outer), settings.afterCommit);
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
        if (engine.inTransaction()) {
            engine.rollbackTo(savepoint.mark);
        }
        savepoints.subList(index + 1, savepoints.size()).clear();
        settings = savepoint.settings;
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
            warn("25P01", "SET LOCAL and SET TRANSACTION can only be used in transaction blocks");
        }
        command.assignments().forEach(assignment -> assign(assignment, command.local()));
    }

    /** Executes {@code set_config}, and returns the new value. A null value resets the setting. */
    String set(String written, @Nullable String value, boolean local) {
        String name = Settings.key(written);
        assign(new SessionCommand.Assignment(name, value == null ? List.of() : SettingRules.split(name, value)), local);
        return settings.current.get(name);
    }

    void resetAll() {
        namedDefaultIsolation = false;
        settings = new SettingState(initial.withModesOf(settings.current), initial);
    }

    private void assign(SessionCommand.Assignment assignment, boolean local) {
        String name = Settings.key(assignment.name());
        Settings next;
        if (!assignment.values().isEmpty()) {
            next = settings.current.with(name, assignment.values());
        } else if (Settings.isMode(name)) {
            throw SqlState.NOT_SUPPORTED.failure("parameter \"" + name + "\" cannot be reset");
        } else {
            next = settings.current.reset(name, initial);
        }
        memory.grow(next, savepointBytes());
        if (Settings.isMode(name)) {
            checkMode(name, next);
            namedIsolation |= name.equals(Settings.ISOLATION);
        } else if (name.equals("default_transaction_isolation") && !local) {
            namedDefaultIsolation = !assignment.values().isEmpty() && next.get(name).equals("repeatable read");
        }
        settings = new SettingState(next,
                local || Settings.isMode(name) ? settings.afterCommit : settings.afterCommit.withValueOf(name, next));
    }

    /** A transaction can become read-only at any time. Other modes are fixed by its first query, and inside a subtransaction. */
    private void checkMode(String name, Settings next) {
        boolean becomesWritable = settings.current.readOnly() && !next.readOnly();
        boolean restricted = becomesWritable || name.equals(Settings.DEFERRABLE)
                || !next.requestedIsolation().equals(settings.current.requestedIsolation());
        if (restricted && (queried || !savepoints.isEmpty())) {
            throw SqlState.ACTIVE_TRANSACTION
                    .failure(
                            queried
                                    ? name + " must be set before any query of the transaction"
                                    : name + " cannot be set while a savepoint exists; set it at the start of"
                                            + " the transaction");
        }
        if (becomesWritable && next.isStandby()) {
            throw SqlState.NOT_SUPPORTED.failure("cannot set transaction read-write mode on a read-only server");
        }
    }

    private void warn(String sqlState, String message) {
        if (settings.current.sendsWarnings()) {
            warnings.accept(sqlState, message);
        }
    }
}
