package io.nokv.sql.postgres;

import io.nokv.sql.api.DirectChange;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.CursorStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.setting.Settings;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The executor of portals, for simple and extended queries alike. It writes their rows; the caller writes the message that ends them. */
final class PortalRunner {
    /** The outcome of one execution. */
    sealed interface Outcome {}

    /** The statement has completed with a command tag. */
    record Completed(String tag) implements Outcome {}

    /** The row limit was reached. */
    record Suspended() implements Outcome {}

    /** The client now sends the rows of COPY FROM. */
    record Copying(CopyReceiver rows) implements Outcome {}

    static final boolean[] TEXT = {};
    static final boolean[] BINARY = {true};
    /** The limit for the rows of a FETCH that Execute returns in portions. */
    private static final long MAX_STORED_BYTES = 4L << 20;

    private final Transaction transaction;
    private final EngineSession engine;
    private final Preparer preparer;
    private final PreparedStatements statements;
    private final PrepareCommands prepareCommands;
    private final Portals portals;
    private final Output out;

    PortalRunner(Transaction transaction, EngineSession engine, Preparer preparer, PreparedStatements statements,
            Portals portals, Output out) {
        this.transaction = transaction;
        this.engine = engine;
        this.preparer = preparer;
        this.statements = statements;
        this.prepareCommands = new PrepareCommands(preparer, transaction, statements);
        this.portals = portals;
        this.out = out;
    }

    /**
     * Runs or continues a portal whose statement is not empty.
     *
     * @param maxRows the row limit; 0 or less for none
     * @param last whether the transaction commits right after this statement unless a block is open
     */
    Outcome run(String name, Portal portal, int maxRows, boolean last) {
        transaction.admit(portal);
        portal.acquire(name);
        SessionCommand command = portal.statement.command();
        try {
            if (!portal.isStarted()) {
                if (command == null) {
                    transaction.start(portal, last);
                } else {
                    Outcome outcome = command(command, portal, maxRows, last);
                    if (outcome != null) {
                        return outcome;
                    }
                }
            }
            if (portal.columns.isEmpty()) {
                long count = Objects.requireNonNull(portal.result).updateCount();
                portal.close();
                return new Completed(portal.statement.tag(count));
            }
            long count = read(portal, maxRows <= 0 ? Long.MAX_VALUE : maxRows, row -> send(row, portal));
            portal.runnable = true;
            return portal.ended ? new Completed(portal.statement.tag(count)) : new Suspended();
        } catch (RuntimeException | Error e) {
            portal.close();
            throw e;
        } finally {
            engine.setRunning(0);
        }
    }

    /** Describes and runs the portal of a simple query. As in PostgreSQL, a change or FETCH that fails is not described. */
    Outcome runSimple(Portal portal, boolean last) {
        portal.undescribed = !portal.columns.isEmpty();
        if (portal.statement.isQuery()) {
            describe(portal);
        }
        Outcome outcome = run("", portal, 0, last);
        describe(portal);
        return outcome;
    }

    private void describe(Portal portal) {
        if (portal.undescribed) {
            portal.undescribed = false;
            Reply.columns(out.buffer(), portal.columns, portal.formats);
        }
    }

    private void send(Object[] row, Portal portal) {
        describe(portal);
        out.expect(row, portal.statement);
        Reply.row(out.buffer(), row, portal.columns, portal.formats, transaction.settings().zone());
    }

    /** Reads up to {@code max} rows of a started portal, and returns their number. */
    private long read(Portal portal, long max, Consumer<Object[]> each) {
        engine.setRunning(portal.execution);
        long count = 0;
        while (count < max) {
            Object[] row = portal.next();
            if (row == null) {
                break;
            }
            each.accept(row);
            count++;
            if (out.isFull()) {
                if (out.isSlow()) {
                    portal.pause();
                }
                out.send();
            }
        }
        portal.pause();
        return count;
    }

    /** Executes a session command. Returns null if it has stored rows in the portal. */
    private @Nullable Outcome command(SessionCommand command, Portal portal, int maxRows, boolean last) {
        return switch (command) {
            case SessionCommand.Begin begin -> complete(begin.tag(), () -> transaction.begin(begin));
            case SessionCommand.End end -> new Completed(transaction.end(end) ? "COMMIT" : "ROLLBACK");
            case SessionCommand.Savepoint(String name) -> complete("SAVEPOINT", () -> transaction.savepoint(name));
            case SessionCommand.Release(String name) -> complete("RELEASE", () -> transaction.release(name));
            case SessionCommand.RollbackTo(String name) -> complete("ROLLBACK", () -> transaction.rollbackTo(name));
            case SessionCommand.Assign assign -> complete(assign.tag(), () -> transaction.set(assign));
            case SessionCommand.ResetAll _ -> complete("RESET", transaction::resetAll);
            case SessionCommand.Show show -> {
                portal.result = new StoredRows(show(show.name()).iterator());
                yield null;
            }
            case SessionCommand.Discard discard -> discard(discard.target());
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
            case SessionCommand.Cursor(CursorStatement.Fetch fetch) -> fetch(fetch, portal, maxRows);
            case SessionCommand.Cursor(CursorStatement.Close close) -> close(close.cursor(), portal);
            case SessionCommand.Copy(CopyStatement copy) -> copy.from() ? copyIn(copy) : copyOut(copy, portal, last);
        };
    }

    private static Outcome complete(String tag, Runnable action) {
        action.run();
        return new Completed(tag);
    }

    private List<Object[]> show(@Nullable String name) {
        Settings settings = transaction.settings();
        return name != null
                ? List.<Object[]>of(new Object[]{settings.get(Settings.key(name))})
                : settings.all().entrySet().stream()
                        .map(entry -> new Object[]{Settings.label(entry.getKey()), entry.getValue(), ""}).toList();
    }

    /** A session has no sequences or plans of its own. */
    private Outcome discard(String target) {
        if (target.equals("ALL")) {
            transaction.requireNoBlock("DISCARD ALL");
            portals.closeIf(_ -> true);
            statements.removeNamed();
            transaction.resetAll();
            transaction.discardTemporary();
            transaction.listeners().unlisten(null);
            transaction.finish();
        } else if (target.equals("TEMP")) {
            transaction.discardTemporary();
        }
        return new Completed("DISCARD " + target);
    }

    private Outcome deallocate(@Nullable String name) {
        if (name == null) {
            return complete("DEALLOCATE ALL", statements::removeNamed);
        }
        statements.get(name);
        statements.remove(name);
        return new Completed("DEALLOCATE");
    }

    // ---- cursors ----------------------------------------------------------------------------------------------

    private Outcome declare(CursorStatement.Declare declare, Portal portal) {
        if (!declare.hold()) {
            transaction.requireBlock("DECLARE CURSOR");
        }
        Portal cursor = inner(portal);
        cursor.binary = declare.binary();
        cursor.held = declare.hold();
        transaction.add(declare.cursor(), cursor);
        transaction.start(cursor, false);
        cursor.pause();
        return new Completed("DECLARE CURSOR");
    }

    private static Portal inner(Portal portal) {
        Statement query = Objects.requireNonNull(portal.statement.inner());
        return new Portal(query, portal.values, query.columns(), TEXT);
    }

    private @Nullable Outcome fetch(CursorStatement.Fetch fetch, Portal portal, int maxRows) {
        Portal cursor = portals.get(fetch.cursor(), "cursor");
        if (!portal.columns.isEmpty() && !portal.columns.equals(cursor.columns)) {
            throw SqlState.INVALID_CURSOR_STATE
                    .failure(
                            "cursor \"" + fetch.cursor()
                                    + "\" was declared again with different columns after this FETCH was bound; "
                                    + "prepare the FETCH again");
        }
        if (portal.columns.isEmpty() || maxRows <= 0) {
            long count = advance(fetch, cursor, portal.columns.isEmpty() ? _ -> {} : row -> send(row, portal));
            portal.close();
            portal.runnable = !portal.columns.isEmpty();
            return new Completed(portal.statement.tag(count));
        }
        // FETCH moves the cursor by its whole count, even if the client then takes the rows in portions.
        List<Object[]> rows = new ArrayList<>();
        long[] bytes = {0};
        advance(fetch, cursor, row -> {
            bytes[0] += MemoryBudget.weight(row);
            if (bytes[0] > MAX_STORED_BYTES) {
                throw SqlState.OUT_OF_MEMORY.failure("the result of FETCH exceeds the limit of " + MAX_STORED_BYTES
                        + " bytes; use a smaller count, or send the Execute protocol message without a row limit");
            }
            portal.charge(bytes[0]);
            rows.add(row);
        });
        portal.result = new StoredRows(rows.iterator());
        return null;
    }

    private long advance(CursorStatement.Fetch fetch, Portal cursor, Consumer<Object[]> each) {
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
        long count = fetch.rows() == 0 && cursor.onRow ? 1 : read(cursor, fetch.rows(), each);
        cursor.runnable = true;
        return count;
    }

    private Outcome close(@Nullable String name, Portal running) {
        if (name == null) {
            return complete("CLOSE CURSOR ALL", () -> portals.closeIf(portal -> !portal.equals(running)));
        }
        portals.get(name, "cursor");
        portals.close(name);
        return new Completed("CLOSE CURSOR");
    }

    // ---- COPY -------------------------------------------------------------------------------------------------

    private Outcome copyIn(CopyStatement statement) {
        CopyReceiver rows = CopyPathList.matches(statement, preparer.sql().catalog())
                ? pathList(statement)
                : tableRows(statement);
        Reply.copyBegins(out.buffer(), 'G', rows.columns(), rows.isBinary());
        return new Copying(rows);
    }

    private CopyReceiver pathList(CopyStatement statement) {
        transaction.requireWritable("COPY FROM");
        return new CopyPathList(statement, preparer.sql().mount(), transaction.settings().zone(),
                preparer.sql().isAdministrator(), this::change, notice -> {
                    if (transaction.settings().sendsNotices()) {
                        Reply.fields(out.buffer(), 'N', ErrorFields.notice(notice));
                    }
                });
    }

    private long change(DirectChange change) {
        return transaction.insert(new Statement(change.sql(), "COPY", null, change, List.of(), Preparer.NO_TYPES, null),
                List.of(List.of()));
    }

    private CopyReceiver tableRows(CopyStatement statement) {
        Statement insert = preparer.insertOf(statement);
        transaction.requireWritable("COPY FROM");
        PreparedSql prepared = Objects.requireNonNull(insert.prepared());
        SqlCatalog catalog = preparer.sql().catalog();
        return CopyRecords.matches(statement.options())
                ? new CopyRecords(statement.options(), CopyIn.columns(statement, catalog), prepared.parameters(),
                        preparer.sql().isAdministrator(), batch -> transaction.insert(insert, batch))
                : new CopyIn(statement, catalog, prepared, StatementParser.MAX_BYTES,
                        batch -> transaction.insert(insert, batch));
    }

    private Outcome copyOut(CopyStatement statement, Portal portal, boolean last) {
        try (Portal query = inner(portal)) {
            CopyOut copy = CopyOut.of(statement.options(), query.columns, transaction.settings().zone());
            transaction.start(query, last);
            copy.begin(out.buffer());
            long count = read(query, Long.MAX_VALUE, row -> {
                out.expect(row, query.statement);
                copy.row(out.buffer(), row);
            });
            copy.end(out.buffer());
            return new Completed("COPY " + count);
        }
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
