package io.nokv.sql.session;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.parse.CursorStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.setting.SettingRegistry;
import io.nokv.sql.setting.Settings;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The start of a portal's statement. It executes session commands itself, and passes any other statement to the {@link Transaction}. */
public final class Commands {
    /** The limit for the rows of a FETCH that the client takes in portions. */
    private static final long MAX_STORED_BYTES = 4L << 20;

    private final Transaction transaction;
    private final TransactionSettings settings;
    private final Executions executions;
    private final PreparedStatements statements;
    private final PrepareCommands prepareCommands;
    private final Portals portals;

    Commands(Preparer preparer, TransactionSettings settings, Executions executions) {
        this.transaction = preparer.transaction();
        this.settings = settings;
        this.executions = executions;
        this.statements = preparer.statements();
        this.prepareCommands = new PrepareCommands(preparer, transaction, statements);
        this.portals = preparer.portals();
    }

    /**
     * Starts an admitted portal, whose statement is neither empty nor COPY.
     *
     * @param last whether the transaction commits right after this statement unless a block is open
     * @param inPortions whether other statements may run before the client has read all rows
     * @return the command tag, or null if the caller must read the portal's rows
     */
    public @Nullable String start(Portal portal, boolean last, boolean inPortions) {
        portal.execution = executions.newId();
        SessionCommand command = portal.statement.command();
        if (command == null) {
            transaction.start(portal, last);
        } else {
            String tag = execute(command, portal, last, inPortions);
            if (tag != null) {
                return tag;
            }
        }
        if (!portal.columns.isEmpty()) {
            return null;
        }
        portal.updateCount = Objects.requireNonNull(portal.result).updateCount();
        portal.close();
        return portal.statement.tag(portal.updateCount);
    }

    /** Returns the command tag, or null if the command has stored a result in the portal. */
    private @Nullable String execute(SessionCommand command, Portal portal, boolean last, boolean inPortions) {
        return switch (command) {
            case SessionCommand.Begin begin -> complete(begin.tag(), () -> transaction.begin(begin));
            case SessionCommand.End end -> transaction.end(end) ? "COMMIT" : "ROLLBACK";
            case SessionCommand.Savepoint(String name) -> complete("SAVEPOINT", () -> transaction.savepoint(name));
            case SessionCommand.Release(String name) -> complete("RELEASE", () -> transaction.release(name));
            case SessionCommand.RollbackTo(String name) -> complete("ROLLBACK", () -> transaction.rollbackTo(name));
            case SessionCommand.Assign assign -> complete(assign.tag(), () -> transaction.set(assign));
            case SessionCommand.ResetAll _ -> complete("RESET", settings::resetAll);
            case SessionCommand.Show show -> {
                portal.result = new StoredRows(show(show.name()).iterator());
                yield null;
            }
            case SessionCommand.Discard discard -> discard(discard.target());
            case SessionCommand.Lock lock ->
                complete("LOCK TABLE", () -> transaction.lockTables(lock.tables(), portal));
            case SessionCommand.SetConstraints set ->
                complete("SET CONSTRAINTS", () -> transaction.setConstraints(set, portal));
            case SessionCommand.Listen(String channel) ->
                complete("LISTEN", () -> transaction.listeners().listen(channel));
            case SessionCommand.Unlisten unlisten ->
                complete("UNLISTEN", () -> transaction.listeners().unlisten(unlisten.channel()));
            case SessionCommand.Prepare prepare -> complete("PREPARE", () -> prepareCommands.prepare(prepare));
            case SessionCommand.Execute execute -> {
                prepareCommands.execute(execute, portal, last);
                yield null;
            }
            case SessionCommand.Deallocate deallocate -> deallocate(deallocate.name());
            case SessionCommand.Cursor(CursorStatement.Declare declare) -> declare(declare, portal);
            case SessionCommand.Cursor(CursorStatement.Fetch fetch) -> fetch(fetch, portal, inPortions);
            case SessionCommand.Cursor(CursorStatement.Close close) -> close(close.cursor(), portal);
            case SessionCommand.Copy _ ->
                throw new IllegalStateException("internal error: COPY has no portal of its own");
        };
    }

    private static String complete(String tag, Runnable action) {
        action.run();
        return tag;
    }

    private List<Object[]> show(@Nullable String name) {
        return name != null
                ? List.<Object[]>of(new Object[]{settings.show(Settings.key(name))})
                : SettingRegistry.all().stream()
                        .map(setting -> new Object[]{setting.label(), settings.show(setting.key()), ""}).toList();
    }

    /** A session has no sequences or plans of its own. */
    private String discard(String target) {
        if (target.equals("ALL")) {
            transaction.requireNoBlock("DISCARD ALL");
            portals.closeIf(_ -> true);
            statements.removeNamed();
            settings.resetAll();
            transaction.discardTemporary();
            transaction.discardSequences();
            transaction.listeners().unlisten(null);
            transaction.locks().releaseAll();
            transaction.finish();
        } else if (target.equals("SEQUENCES")) {
            transaction.discardSequences();
        } else if (target.equals("TEMP")) {
            transaction.discardTemporary();
        }
        return "DISCARD " + target;
    }

    private String deallocate(@Nullable String name) {
        if (name == null) {
            return complete("DEALLOCATE ALL", statements::removeNamed);
        }
        statements.get(name);
        statements.remove(name);
        return "DEALLOCATE";
    }

    // ---- cursors ----------------------------------------------------------------------------------------------

    private String declare(CursorStatement.Declare declare, Portal portal) {
        if (!declare.hold()) {
            transaction.requireBlock("DECLARE CURSOR");
        }
        Portal cursor = portal.inner(Objects.requireNonNull(portal.statement.inner()), portal.values);
        cursor.binary = declare.binary();
        cursor.held = declare.hold();
        transaction.add(declare.cursor(), cursor);
        try {
            transaction.start(cursor, false);
            cursor.pause();
        } catch (RuntimeException e) {
            portals.close(declare.cursor());
            throw e;
        }
        return "DECLARE CURSOR";
    }

    private @Nullable String fetch(CursorStatement.Fetch fetch, Portal portal, boolean inPortions) {
        Portal cursor = portals.get(fetch.cursor(), "cursor");
        if (!portal.columns.isEmpty() && !Column.areAlike(portal.columns, cursor.columns)) {
            throw SqlState.INVALID_CURSOR_STATE.failure("cursor \"" + fetch.cursor()
                    + "\" was declared again with different columns after this FETCH was bound; prepare the FETCH again");
        }
        startCursor(fetch, cursor);
        portal.execution = cursor.execution;
        executions.resume(portal);
        SqlResult rows = new CursorRows(cursor, fetch.rows());
        if (portal.columns.isEmpty()) {
            portal.updateCount = fetch.rows() == 0 && cursor.onRow ? 1 : 0;
            while (rows.next() != null) {
                portal.updateCount++;
            }
            portal.close();
            return portal.statement.tag(portal.updateCount);
        }
        portal.result = inPortions ? store(rows, portal) : rows;
        return null;
    }

    private void startCursor(CursorStatement.Fetch fetch, Portal cursor) {
        if (cursor.statement.prepared() == null || cursor.columns.isEmpty()) {
            throw SqlState.INVALID_CURSOR_STATE.failure("cannot use FETCH or MOVE on portal \"" + fetch.cursor()
                    + "\": its statement is not a query");
        }
        cursor.acquire(fetch.cursor());
        // A count of 0 means the current row, which FETCH would have to read again.
        if (fetch.rows() == CursorStatement.BACK || (fetch.rows() == 0 && fetch.show() && cursor.onRow)) {
            throw new SqlFailure("55000", "FORWARDS_ONLY", "cursor can only scan forward", null);
        }
        if (!cursor.isStarted()) {
            transaction.start(cursor, false);
        }
    }

    /** FETCH moves the cursor by its whole count, even if the client then takes the rows in portions. */
    private static SqlResult store(SqlResult result, Portal portal) {
        List<Object[]> rows = new ArrayList<>();
        long bytes = 0;
        for (Object[] row = result.next(); row != null; row = result.next()) {
            bytes += MemoryBudget.weight(row);
            if (bytes > MAX_STORED_BYTES) {
                throw SqlState.OUT_OF_MEMORY.failure("the result of FETCH exceeds the limit of " + MAX_STORED_BYTES
                        + " bytes for a client that reads it in portions").withHint("use a smaller count");
            }
            portal.charge(bytes);
            rows.add(row);
        }
        return new StoredRows(rows.iterator());
    }

    private String close(@Nullable String name, Portal running) {
        if (name == null) {
            return complete("CLOSE CURSOR ALL", () -> portals.closeIf(portal -> !portal.equals(running)));
        }
        portals.get(name, "cursor");
        portals.close(name);
        return "CLOSE CURSOR";
    }

    /** The next rows of a cursor. The cursor can run again once they have all been read. */
    private static final class CursorRows implements SqlResult {
        private final Portal cursor;
        private long left;

        CursorRows(Portal cursor, long count) {
            this.cursor = cursor;
            this.left = count;
        }

        @Override
        public long updateCount() {
            return -1;
        }

        @Override
        public Object @Nullable [] next() {
            Object[] row = left-- > 0 ? cursor.next() : null;
            if (row == null) {
                cursor.pause();
                cursor.release();
            }
            return row;
        }

        @Override
        public void pause() {
            cursor.pause();
        }

        @Override
        public void close() {}
    }

    /** The rows of SHOW or FETCH. */
    private record StoredRows(Iterator<Object[]> rows) implements SqlResult {
        @Override
        public long updateCount() {
            return -1;
        }

        @Override
        public Object @Nullable [] next() {
            return rows.hasNext() ? rows.next() : null;
        }

        @Override
        public void close() {}
    }
}
