package io.nokv.sql.postgres;

import io.nokv.base.system.WaitFree;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.CursorStatement;
import io.nokv.sql.parse.StatementText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Serves the requests of a client that was let in. Used by one flow at a time, except {@link #cancel} and
 * {@link #cancelAll}.
 *
 * <p>
 * Changes that belong together without BEGIN, those of one simple query or of several executions before a Sync, are one
 * transaction, as in PostgreSQL. A change that is alone is executed in autocommit mode, where the engine runs it again when it
 * lost against others.
 */
final class PostgresSession implements AutoCloseable {
    private static final int MAX_STATEMENTS = 1_024;
    private static final boolean[] TEXT = {};

    /** Where the client is as it knows it. */
    private enum Block {
        /** Each statement is alone. */
        NONE,
        /** A transaction that ends with the query or with Sync. */
        IMPLICIT,
        /** Between BEGIN and its end. */
        OPEN,
        /** In a transaction that failed: the client has yet to end it, or to go back to a savepoint. */
        FAILED
    }

    private final SqlSession sql;
    private final Settings settings;
    private final Output out;
    private final Map<String, Statement> statements = new HashMap<>();
    private final Portals portals = new Portals();
    private final Savepoints savepoints = new Savepoints();
    private final Preparer preparer;
    private Block block = Block.NONE;
    /** After an error, until Sync. */
    private boolean skipping;
    /** What is left of a simple query. */
    private final ArrayDeque<String> script = new ArrayDeque<>();
    /** Null unless the client sends rows. */
    private CopyIn copying;
    private boolean copyOfScript;
    private long lastExecution;
    /** 0: none. */
    private volatile long running;

    PostgresSession(SqlSession sql, Settings settings, Output out) {
        this.sql = sql;
        this.settings = settings;
        this.out = out;
        this.preparer = new Preparer(sql, portals);
        apply("TimeZone");
        apply("default_transaction_read_only");
    }

    /** The letter of ReadyForQuery. */
    char status() {
        return copying != null ? 'T' : switch (block) {
            case NONE, IMPLICIT -> 'I';
            case OPEN -> 'T';
            case FAILED -> 'E';
        };
    }

    /** Whether the request may take longer than some microseconds. A hint. */
    boolean mayTakeLong(Request request) {
        return switch (request) {
            case Request.Query _,Request.Parse _ -> true;
            case Request.Execute r -> {
                Portal portal = portals.find(r.portal());
                yield portal != null && portal.statement.mayTakeLong(sql.inTransaction());
            }
            case Request.CopyData _,Request.CopyDone _ -> copying != null;
            default -> false;
        };
    }

    /** Whether what follows decides how the request is executed: whether a change is alone. */
    boolean wantsNext(Request request) {
        return !skipping && block == Block.NONE && request instanceof Request.Execute r
                && portals.find(r.portal()) instanceof Portal portal && portal.statement.changes() && !portal.ended;
    }

    /** @param last whether Sync follows, when {@link #wantsNext} */
    void serve(Request request, boolean last) {
        if (skipping && !(request instanceof Request.Sync)) {
            return;
        }
        if (copying != null) {
            copy(request);
            return;
        }
        String text = null;
        try {
            switch (request) {
                case Request.Query r -> query(r.sql());
                case Request.Parse r -> {
                    text = r.sql();
                    parse(r);
                }
                case Request.Bind r -> bind(r);
                case Request.Describe r -> describe(r);
                case Request.Execute r -> {
                    Portal portal = portals.get(r.portal(), "portal");
                    text = portal.statement.sql();
                    execute(portal, r.maxRows(), last);
                }
                case Request.Close r -> close(r);
                case Request.Flush _ -> out.send();
                case Request.Sync _ -> sync();
                case Request.Terminate _,Request.CopyData _,Request.CopyDone _,Request.CopyFail _ -> {
                    // What is left of a COPY that failed.
                }
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            fail(e, text);
            skipping = true;
        }
    }

    /**
     * Serves the request on an event loop if it is a step of a prepared point query, outside a transaction, that needs no wait.
     *
     * @return false, with nothing changed or written, when a flow has to {@link #serve} it
     */
    boolean tryServe(Request request) {
        if (skipping || copying != null || block != Block.NONE || !sql.supportsWaitFreeQueries() || out.isFull()
                || !out.isDrained() || portals.hasOpenResult()) {
            return false;
        }
        switch (request) {
            case Request.Bind r -> serve(r, false);
            case Request.Describe r -> serve(r, false);
            case Request.Execute r when r.maxRows() == 0 && portals.find(r.portal()) instanceof Portal portal
                    && !portal.ended && portal.statement.isPointQuery() -> {
                return tryQuery(portal);
            }
            case Request.Sync _ -> {
                portals.closeOfTransaction();
                Reply.ready(out.buffer(), status());
                out.sendWithoutWaiting();
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean tryQuery(Portal portal) {
        int before = out.buffer().writerIndex();
        try (SqlResult rows = sql.execute(portal.statement.prepared(), portal.values, ++lastExecution, 0,
                settings.timeoutMillis())) {
            long count = 0;
            for (Object[] row = rows.next(); row != null; row = rows.next(), count++) {
                Reply.row(out.buffer(), row, portal.statement.columns(), portal.formats, settings.zone());
            }
            portal.close();
            Reply.complete(out.buffer(), portal.statement.tag(count));
        } catch (WaitFree.WouldWait _) {
            out.buffer().writerIndex(before);
            return false;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            fail(e, portal.statement.sql());
            skipping = true;
        }
        return true;
    }

    /** Tells the client, and gives up the transaction. */
    void fail(Throwable failure, String text) {
        running = 0;
        boolean open = block == Block.OPEN || block == Block.FAILED;
        if (block == Block.OPEN || block == Block.IMPLICIT) {
            portals.closeOfTransaction();
            if (savepoints.isEmpty()) {
                sql.rollback();
            }
        }
        block = open ? Block.FAILED : Block.NONE;
        Reply.fields(out.buffer(), 'E', ErrorFields.of(failure, "ERROR", text));
    }

    private void ready() {
        skipping = false;
        Reply.ready(out.buffer(), status());
        out.send();
    }

    // ---- simple queries ---------------------------------------------------------------------------------------

    private void query(String text) {
        try {
            portals.close("");
            script.addAll(Script.split(text));
            if (script.isEmpty()) {
                Reply.plain(out.buffer(), 'I');
            }
        } catch (RuntimeException e) {
            fail(e, null);
        }
        runScript();
    }

    /** Up to the end, or to a COPY that reads what the client sends next. */
    private void runScript() {
        String current = null;
        try {
            while (!script.isEmpty()) {
                current = script.removeFirst();
                Statement statement = prepare(current, new int[0]);
                try (Portal portal = new Portal(statement, List.of(), TEXT)) {
                    if (!statement.columns().isEmpty()) {
                        Reply.columns(out.buffer(), statement.columns(), TEXT);
                    }
                    execute(portal, 0, script.isEmpty() && block != Block.IMPLICIT);
                }
                if (copying != null) {
                    copyOfScript = true;
                    return;
                }
            }
            endImplicit();
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            script.clear();
            fail(e, current);
        }
        ready();
    }

    // ---- COPY FROM STDIN --------------------------------------------------------------------------------------

    private void beginCopy(CopyStatement statement) {
        PreparedSql insert = CopyIn.insert(statement, sql);
        if (block == Block.NONE) {
            control("BEGIN");
            block = Block.IMPLICIT;
        }
        copying = new CopyIn(statement, insert, StatementText.MAX_BYTES, rows -> {
            running = ++lastExecution;
            long count = 0;
            for (long each : sql.executeBatch(insert, rows, running, settings.timeoutMillis())) {
                count += each;
            }
            running = 0;
            return count;
        });
        copyOfScript = false;
        Reply.copyBegins(out.buffer(), 'G', copying.columns(), copying.isBinary());
        out.send();
    }

    private void copy(Request request) {
        try {
            switch (request) {
                case Request.CopyData r -> copying.add(r.data());
                case Request.CopyDone _ -> {
                    long count = copying.end();
                    copying = null;
                    Reply.complete(out.buffer(), "COPY " + count);
                    if (copyOfScript) {
                        runScript();
                    }
                }
                case Request.CopyFail r -> throw new SqlFailure("57014", "CANCELLED",
                        "COPY from stdin failed: " + r.why(), null);
                case Request.Flush _,Request.Sync _ -> {
                    // Sent with the statement, before the client knew that it is to send rows.
                }
                default -> throw MessageReader.malformed("unexpected message during COPY from stdin");
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            copying = null;
            script.clear();
            fail(e, null);
            if (copyOfScript) {
                ready();
            } else {
                skipping = true;
            }
        }
    }

    // ---- extended queries -------------------------------------------------------------------------------------

    private Statement prepare(String text, int[] declared) {
        return preparer.prepare(text, declared, block == Block.FAILED);
    }

    private void parse(Request.Parse r) {
        if (!r.name().isEmpty() && statements.containsKey(r.name())) {
            throw new SqlFailure("42P05", "DUPLICATE_STATEMENT",
                    "prepared statement \"" + r.name() + "\" already exists", null);
        }
        if (statements.size() >= MAX_STATEMENTS) {
            throw new SqlFailure("54000", "TOO_MANY_STATEMENTS",
                    "this connection has " + statements.size() + " prepared statements, the most it may have", null);
        }
        statements.put(r.name(), prepare(r.sql(), r.types()));
        Reply.plain(out.buffer(), '1');
    }

    private Statement statement(String name) {
        Statement statement = statements.get(name);
        if (statement == null) {
            throw new SqlFailure("26000", "UNKNOWN_STATEMENT",
                    name.isEmpty()
                            ? "unnamed prepared statement does not exist"
                            : "prepared statement \"" + name + "\" does not exist",
                    null);
        }
        return statement;
    }

    private void bind(Request.Bind r) {
        Statement statement = statement(r.statement());
        int[] types = statement.types();
        if (types.length != r.values().size()) {
            throw MessageReader.malformed("bind message supplies " + r.values().size()
                    + " parameters, but prepared statement \"" + r.statement() + "\" requires " + types.length);
        }
        if (r.binaryResults().length > 1 && r.binaryResults().length != statement.columns().size()) {
            throw MessageReader.malformed("bind message has " + r.binaryResults().length
                    + " result formats but query has " + statement.columns().size() + " columns");
        }
        if (r.portal().isEmpty()) {
            portals.close("");
        }
        List<Object> values = new ArrayList<>(types.length);
        for (int i = 0; i < types.length; i++) {
            values.add(ParameterReader.read(r.values().get(i), types[i], r.binary()[i], i + 1));
        }
        portals.add(r.portal(), new Portal(statement, values, r.binaryResults()));
        Reply.plain(out.buffer(), '2');
    }

    private void describe(Request.Describe r) {
        Statement described = r.portal() ? portals.get(r.name(), "portal").statement : statement(r.name());
        if (!r.portal()) {
            Reply.parameters(out.buffer(), described.types());
        }
        if (described.columns().isEmpty()) {
            Reply.plain(out.buffer(), 'n');
        } else {
            Reply.columns(out.buffer(), described.columns(),
                    r.portal() ? portals.get(r.name(), "portal").formats : TEXT);
        }
    }

    private void close(Request.Close r) {
        if (r.portal()) {
            portals.close(r.name());
        } else {
            statements.remove(r.name());
        }
        Reply.plain(out.buffer(), '3');
    }

    private void sync() {
        try {
            endImplicit();
            if (block == Block.NONE) {
                portals.closeOfTransaction();
            }
        } catch (RuntimeException e) {
            fail(e, null);
        }
        ready();
    }

    // ---- execution --------------------------------------------------------------------------------------------

    /** @param alone whether no other statement belongs to it, unless there is a transaction */
    private void execute(Portal portal, int maxRows, boolean alone) {
        Statement statement = portal.statement;
        if (statement.prepared() == null) {
            String tag = command(portal);
            if (copying == null) {
                Reply.complete(out.buffer(), tag);
            }
            return;
        }
        if (portal.result == null) {
            if (portal.ended) {
                Reply.complete(out.buffer(), statement.tag(0));
                return;
            }
            if (statement.changes() && block == Block.NONE && !alone) {
                control("BEGIN");
                block = Block.IMPLICIT;
            }
            start(portal);
        }
        running = portal.execution;
        if (statement.columns().isEmpty()) {
            Reply.complete(out.buffer(), statement.tag(portal.result.updateCount()));
            portal.close();
        } else {
            rows(portal, maxRows);
        }
        running = 0;
    }

    private void start(Portal portal) {
        portal.execution = ++lastExecution;
        running = portal.execution;
        portal.result = sql.execute(portal.statement.prepared(), portal.values, running, 0, settings.timeoutMillis());
    }

    private void rows(Portal portal, int maxRows) {
        long sent = rows(portal, maxRows == 0 ? Long.MAX_VALUE : maxRows, row -> Reply.row(out.buffer(), row,
                portal.statement.columns(), portal.formats, settings.zone()));
        if (portal.ended) {
            Reply.complete(out.buffer(), portal.statement.tag(sent));
        } else {
            Reply.plain(out.buffer(), 's');
        }
    }

    /** Up to {@code most} rows; how many there were. Closes the portal behind the last one. */
    private long rows(Portal portal, long most, Consumer<Object[]> each) {
        long count = 0;
        while (!portal.ended && count < most) {
            Object[] row = portal.result.next();
            if (row == null) {
                portal.close();
                return count;
            }
            each.accept(row);
            count++;
            if (out.isFull()) {
                if (out.isSlow()) {
                    portal.result.pause();
                }
                out.send();
            }
        }
        if (!portal.ended) {
            portal.result.pause();
        }
        return count;
    }

    /** Callable from any flow: ends the statement that runs. False when there is none, or one that is being planned. */
    boolean cancel() {
        long execution = running;
        return execution != 0 && sql.cancel(execution);
    }

    /** Callable from any flow: whatever runs or will run fails. */
    void cancelAll() {
        sql.cancelAll();
    }

    // ---- commands ---------------------------------------------------------------------------------------------

    private void control(String text) {
        sql.execute(sql.prepare(text), List.of(), ++lastExecution, 0, 0).close();
    }

    /** Ends a transaction that the client did not begin. */
    private void endImplicit() {
        if (block == Block.IMPLICIT) {
            portals.closeOfTransaction();
            block = Block.NONE;
            control("COMMIT");
        }
    }

    /** What this protocol answers itself; the tag. */
    private String command(Portal portal) {
        Statement statement = portal.statement;
        return switch (statement.verb()) {
            case "BEGIN", "START" -> begin(statement);
            case "COMMIT", "END" -> end(statement, true);
            case "ROLLBACK", "ABORT" -> Savepoints.isRollbackTo(statement.sql())
                    ? savepoint(statement)
                    : end(statement, false);
            case "SAVEPOINT", "RELEASE" -> savepoint(statement);
            case "DECLARE" -> declare((CursorStatement.Declare) CursorStatement.of(statement.sql()), portal);
            case "FETCH", "MOVE", "CLOSE" -> cursor(CursorStatement.of(statement.sql()), portal);
            case "COPY" -> copy(CopyStatement.of(statement.sql()), portal);
            case "DEALLOCATE" -> deallocate(statement.sql());
            case "DISCARD" -> discard();
            default -> {
                for (Object[] row : SettingCommand.run(statement.verb(), statement.sql(), settings, this::changed)) {
                    Reply.row(out.buffer(), row, statement.columns(), portal.formats, settings.zone());
                }
                yield statement.verb();
            }
        };
    }

    private String declare(CursorStatement.Declare declare, Portal portal) {
        if (declare.hold() && block != Block.NONE) {
            throw new SqlFailure("0A000", "NOT_SUPPORTED",
                    "a cursor WITH HOLD cannot be declared in a transaction; use autocommit", null);
        }
        if (!declare.hold() && block == Block.NONE) {
            throw new SqlFailure("25P01", "NO_ACTIVE_TRANSACTION",
                    "DECLARE CURSOR can only be used in transaction blocks", null);
        }
        Portal cursor = new Portal(portal.statement.inner(), portal.values, TEXT);
        cursor.held = declare.hold();
        portals.add(declare.cursor(), cursor);
        try {
            start(cursor);
            cursor.result.pause();
        } catch (RuntimeException e) {
            portals.close(declare.cursor());
            throw e;
        }
        running = 0;
        return "DECLARE CURSOR";
    }

    private String cursor(CursorStatement statement, Portal portal) {
        switch (statement) {
            case CursorStatement.Close close -> {
                if (close.cursor() == null) {
                    portals.closeAll();
                } else {
                    portals.get(close.cursor(), "cursor");
                    portals.close(close.cursor());
                }
                return "CLOSE CURSOR" + (close.cursor() == null ? " ALL" : "");
            }
            case CursorStatement.Fetch fetch -> {
                Portal cursor = portals.get(fetch.cursor(), "cursor");
                if (fetch.rows() == CursorStatement.BACK) {
                    throw new SqlFailure("55000", "FORWARDS_ONLY", "cursor can only scan forward", null);
                }
                running = cursor.execution;
                long count = rows(cursor, fetch.rows(), fetch.show()
                        ? row -> Reply.row(out.buffer(), row, cursor.statement.columns(), portal.formats,
                                settings.zone())
                        : _ -> {});
                running = 0;
                return (fetch.show() ? "FETCH " : "MOVE ") + count;
            }
            case CursorStatement.Declare _ -> throw new IllegalStateException("declared elsewhere");
        }
    }

    /** Null when the client is asked for rows. */
    private String copy(CopyStatement statement, Portal portal) {
        if (statement.from()) {
            beginCopy(statement);
            return null;
        }
        CopyOut copy = CopyOut.of(statement.options(), portal.statement.inner().columns(), settings.zone());
        try (Portal query = new Portal(portal.statement.inner(), portal.values, TEXT)) {
            start(query);
            copy.begin(out.buffer());
            long count = rows(query, Long.MAX_VALUE, row -> copy.row(out.buffer(), row));
            running = 0;
            copy.end(out.buffer());
            return "COPY " + count;
        }
    }

    private void warn(String sqlState, String message) {
        Reply.fields(out.buffer(), 'N', ErrorFields.warning(sqlState, message));
    }

    private String begin(Statement statement) {
        if (block == Block.OPEN) {
            warn("25001", "there is already a transaction in progress");
        } else if (block == Block.NONE) {
            control(statement.sql());
        }
        block = Block.OPEN;
        return statement.verb().equals("START") ? "START TRANSACTION" : "BEGIN";
    }

    private String savepoint(Statement statement) {
        if (block != Block.OPEN && block != Block.FAILED) {
            throw new SqlFailure("25P01", "NO_ACTIVE_TRANSACTION",
                    statement.verb() + " can only be used in transaction blocks", null);
        }
        if (Savepoints.isRollbackTo(statement.sql())) {
            portals.closeOfTransaction();
        }
        String tag = savepoints.run(statement.verb(), statement.sql(), sql);
        block = Block.OPEN;
        return tag;
    }

    private String end(Statement statement, boolean commit) {
        if (block == Block.NONE) {
            // Also refuses what it does not know.
            PreparedSql known = sql.prepare(statement.sql());
            warn("25P01", "there is no transaction in progress");
            return known.kind() == PreparedSql.Kind.CONTROL && commit ? "COMMIT" : "ROLLBACK";
        }
        boolean failed = block == Block.FAILED;
        portals.closeOfTransaction();
        // Also when the end fails, it is the end.
        block = Block.NONE;
        savepoints.clear();
        if (failed) {
            sql.rollback();
        } else {
            control(statement.sql());
        }
        return commit && !failed ? "COMMIT" : "ROLLBACK";
    }

    private String deallocate(String text) {
        String name = text.strip().replaceFirst("(?i)^DEALLOCATE\\s+(PREPARE\\s+)?", "").replace("\"", "");
        if (name.equalsIgnoreCase("ALL")) {
            statements.clear();
            return "DEALLOCATE ALL";
        }
        statement(name);
        statements.remove(name);
        return "DEALLOCATE";
    }

    private String discard() {
        if (block != Block.NONE) {
            throw new SqlFailure("25001", "ACTIVE_TRANSACTION", "DISCARD ALL cannot run inside a transaction block",
                    null);
        }
        portals.closeAll();
        statements.clear();
        SettingCommand.resetAll(settings, this::changed);
        return "DISCARD ALL";
    }

    private void changed(String name) {
        apply(name);
        if (Settings.isReported(name)) {
            Reply.parameterStatus(out.buffer(), name, settings.get(name));
        }
    }

    private void apply(String name) {
        if (name.equals("TimeZone")) {
            sql.setZone(settings.zone());
        } else if (name.equals("default_transaction_read_only")) {
            sql.setReadOnly(settings.readOnly());
        }
    }

    /** Rolls back what is open. */
    @Override
    public void close() {
        portals.closeAll();
        sql.close();
    }
}
