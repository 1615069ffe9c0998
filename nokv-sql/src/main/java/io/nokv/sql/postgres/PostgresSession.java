package io.nokv.sql.postgres;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.SessionLock;
import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.Backend;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.limit.SessionMemory;
import io.nokv.sql.parse.CursorStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.session.CopyReceiver;
import io.nokv.sql.session.Executions;
import io.nokv.sql.session.Portal;
import io.nokv.sql.session.Portals;
import io.nokv.sql.session.PreparedStatements;
import io.nokv.sql.session.Preparer;
import io.nokv.sql.session.Session;
import io.nokv.sql.session.Statement;
import io.nokv.sql.session.Transaction;
import io.nokv.sql.setting.Settings;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The message flow of an authenticated client: simple queries, extended queries and COPY. The {@link Session} owns all state, and
 * {@link PortalRunner} sends results. Used by one thread at a time, except where a method says otherwise.
 */
final class PostgresSession implements AutoCloseable {
    private final Session session;
    private final Output out;
    private final Executions executions;
    private final Transaction transaction;
    private final Preparer preparer;
    private final PortalRunner runner;
    private final BindHandler binds;
    private final SessionMemory.Charge copyMemory;
    private final MemoryPool rowPool;
    private final PreparedStatements statements;
    private final Portals portals;
    private final Scheduler scheduler;
    private final ShortWork shortWork = new ShortWork();
    /** The settings as ParameterStatus last reported them. */
    private Settings reported;
    /** Whether messages are discarded until Sync, after an error. */
    private boolean skipping;
    /** Whether ReadyForQuery was the response to the last message. */
    private boolean idle = true;
    /** The remaining statements of a simple query. */
    private final ArrayDeque<String> script = new ArrayDeque<>();
    private String scriptText = "";
    /** The offset in {@link #scriptText} after the statement that ran last. */
    private int scriptOffset;
    private boolean severalStatements;
    /** Null unless the client is sending rows. */
    private volatile CopyReceiver copying;
    private boolean copyOfScript;
    /** The COPY statement as the client sent it, while {@link #copying} is set. */
    private volatile Executions.Started copyStatement;
    /** The COPY that was cancelled. It fails at its next message. */
    private volatile CopyReceiver cancelledCopy;
    /** The number of ReadyForQuery messages so far. */
    private final AtomicLong completed = new AtomicLong();

    PostgresSession(Session session, Output out, ServerMemory budget, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.session = session;
        this.out = out;
        this.copyMemory = session.memory().newCharge();
        this.rowPool = budget.rows();
        this.executions = session.executions();
        this.transaction = session.transaction();
        this.preparer = session.preparer();
        this.statements = preparer.statements();
        this.portals = preparer.portals();
        this.reported = transaction.settings();
        this.runner = new PortalRunner(session, out);
        this.binds = new BindHandler(session, out, rowPool);
        transaction.sendWarningsTo(
                (sqlState, message) -> Reply.fields(out.buffer(), 'N', ErrorFields.warning(sqlState, message)));
        session.sendNoticesTo(message -> Reply.fields(out.buffer(), 'N', ErrorFields.notice(message)));
    }

    void attach(Backend backend) {
        session.executor().attach(backend);
    }

    SessionLock.State locks(@Nullable List<SessionLock> contended) {
        return session.locks(contended);
    }

    String mount() {
        return session.mount();
    }

    Transaction transaction() {
        return transaction;
    }

    /** Returns the running or last statement. Callable from any thread. */
    Executions.Started lastStatement() {
        return copying != null ? copyStatement : executions.last();
    }

    /** Returns whether a statement is running. Callable from any thread. */
    boolean isExecuting() {
        return copying != null || executions.isRunning();
    }

    /** Returns the number of queries that have ended with ReadyForQuery. Callable from any thread. */
    long completedQueries() {
        return completed.get();
    }

    /** Returns whether closing the connection would lose a transaction. Callable from any thread. */
    boolean inTransaction() {
        return copying != null || !transaction.isAutocommit();
    }

    /** Returns how long the client's settings allow it to wait before its next message, or 0 for no limit. */
    long idleMillis() {
        return idle ? transaction.settings().idleMillis(inTransaction()) : 0;
    }

    /** Returns whether the request may take longer than some microseconds. This is a hint. */
    boolean mayTakeLong(Request request) {
        return switch (request) {
            // Drivers send BEGIN together with the first statement, which runs on the same thread.
            case Request.Query r -> hasBacklog() || !shortWork.isKnown(r.sql());
            case Request.Parse r -> !r.sql().equals("BEGIN") && (hasBacklog() || !shortWork.isKnown(r.sql()));
            case Request.Execute r -> {
                Portal portal = portals.find(r.portal());
                yield portal != null && portal.statement.mayTakeLong(hasBacklog()) && !startsShort(portal);
            }
            case Request.CopyData _,Request.CopyDone _ -> copying != null;
            default -> false;
        };
    }

    private boolean hasBacklog() {
        return inTransaction() && (shortWork.isTransactionLarge() || portals.hasOpenResult());
    }

    private void executes(Statement statement) {
        if (statement.prepared() != null || statement.mayTakeLong(false)) {
            shortWork.executes(!statement.mayTakeLong(false));
        }
    }

    /** A statement that locks or changes rows first reads the rest of all open results. */
    private boolean startsShort(Portal portal) {
        PreparedSql prepared = portal.statement.prepared();
        return portal.statement.command() == null && prepared != null
                && prepared.startsShort(session.executor().holdsRowLocks())
                && !portals.hasOpenResult();
    }

    /** Returns whether the next message decides how the request runs: a change that Sync follows is a transaction of its own. */
    boolean wantsNext(Request request) {
        return !skipping && !inTransaction() && request instanceof Request.Execute r
                && portals.find(r.portal()) instanceof Portal portal && portal.statement.changes()
                && !portal.isStarted();
    }

    /** Serves a request. {@code last} says that Sync follows, and matters only if {@link #wantsNext} is true. */
    void serve(Request request, boolean last) {
        idle = false;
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
                case Request.Bind r -> binds.bind(r);
                case Request.Describe r -> describe(r);
                case Request.Execute r -> {
                    Portal portal = portals.get(r.portal(), "portal");
                    text = portal.statement.sql();
                    execute(r, portal, last);
                }
                case Request.Close r -> close(r);
                case Request.Flush _ -> out.send();
                case Request.Sync _ -> sync();
                case Request.Invalid r -> invalid(r);
                case Request.Terminate _,Request.CopyData _,Request.RejectedCopyData _,Request.CopyDone _,Request.CopyFail _ -> {
                    // The rest of a COPY that has failed.
                }
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            failUntilSync(e, text);
        }
    }

    /**
     * Serves the request on an event loop if it is a point query or a step of one, outside a transaction, that needs no wait.
     *
     * @return false, with nothing changed or written, if another thread has to {@link #serve} it
     */
    boolean tryServe(Request request) {
        if (skipping || inTransaction() || out.isFull() || !out.isDrained()
                || portals.hasOpenResult()) {
            return false;
        }
        switch (request) {
            case Request.Query r when shortWork.texts.isPointQuery(r.sql()) -> {
                return trySimpleQuery(r.sql());
            }
            case Request.Parse r when shortWork.texts.isPointQuery(r.sql()) -> {
                return tryParse(r);
            }
            case Request.Bind r -> serve(r, false);
            case Request.Describe r -> serve(r, false);
            case Request.Execute r when r.maxRows() == 0 && portals.find(r.portal()) instanceof Portal portal
                    && portal.isRunnable() && !portal.isStarted() && portal.statement.isPointQuery() -> {
                return tryQuery(portal);
            }
            case Request.Sync _ -> {
                transaction.finish();
                writeReady();
                out.sendWithoutWaiting();
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean tryParse(Request.Parse request) {
        idle = false;
        try {
            parse(request);
        } catch (WaitFree.WouldWait _) {
            return false;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            failUntilSync(e, request.sql());
        }
        return true;
    }

    private boolean trySimpleQuery(String text) {
        List<String> parts = SqlLexer.split(text);
        if (parts.size() != 1 || !text.startsWith(parts.getFirst())) {
            return false;
        }
        int before = out.buffer().writerIndex();
        try {
            statements.remove("");
            Statement statement = preparer.prepare(parts.getFirst(), Preparer.NO_TYPES);
            if (!statement.isPointQuery() || statement.types().length > 0) {
                return false;
            }
            portals.close("");
            try (Portal portal = new Portal(statement, List.of(), statement.columns(), Portal.TEXT)) {
                runner.describe(portal.columns, portal.formats);
                completeSimple(statement.tag(runner.runWithoutSending(portal)));
            }
        } catch (WaitFree.WouldWait _) {
            out.buffer().writerIndex(before);
            return false;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            fail(e, parts.getFirst());
        }
        writeReady();
        out.sendWithoutWaiting();
        return true;
    }

    private boolean tryQuery(Portal portal) {
        idle = false;
        int before = out.buffer().writerIndex();
        try {
            long count = runner.runWithoutSending(portal);
            transaction.executed();
            Reply.complete(out.buffer(), portal.statement.tag(count));
        } catch (WaitFree.WouldWait _) {
            out.buffer().writerIndex(before);
            portal.rewind();
            return false;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            failUntilSync(e, portal.statement.sql());
        }
        return true;
    }

    /** Aborts the transaction and writes the error. */
    private void fail(Throwable failure, String text) {
        fail(failure, text, 0);
    }

    /** @param offset the number of characters before the statement in the client's message */
    private void fail(Throwable failure, String text, int offset) {
        script.clear();
        endCopy();
        transaction.fail();
        Map<Character, String> fields = ErrorFields.of(failure, "ERROR", text);
        fields.computeIfPresent('P', (_, position) -> Integer.toString(Integer.parseInt(position) + offset));
        Reply.fields(out.buffer(), 'E', fields);
    }

    /** Sends the error of an extended query at once, because the client's Flush is among the messages that are discarded. */
    private void failUntilSync(Throwable failure, String text) {
        skipping = true;
        fail(failure, text);
        out.sendWithoutWaiting();
    }

    private void invalid(Request.Invalid request) {
        if (!request.simple()) {
            throw request.failure();
        }
        fail(request.failure(), null);
        ready();
    }

    private void writeReady() {
        skipping = false;
        idle = true;
        executions.suspend();
        completed.incrementAndGet();
        Settings settings = transaction.settings();
        if (settings != reported) {
            settings.reportChanges(reported, (name, value) -> Reply.parameterStatus(out.buffer(), name, value));
            reported = settings;
        }
        if (!inTransaction()) {
            shortWork.transactionEnded();
            writeNotifications();
        }
        Reply.ready(out.buffer(), transaction.status());
    }

    /** Sends notifications to a client that is idle outside a transaction. Other clients get them with a later ReadyForQuery. */
    void sendNotifications() {
        if (idle && !inTransaction()) {
            writeNotifications();
            out.send();
        }
    }

    private void writeNotifications() {
        transaction.listeners().drain((channel, payload) -> Reply.notification(out.buffer(), channel, payload));
    }

    private void ready() {
        writeReady();
        out.send();
    }

    // ---- simple queries ---------------------------------------------------------------------------------------

    private void query(String text) {
        String current = null;
        try {
            statements.remove("");
            scriptText = text;
            scriptOffset = 0;
            script.addAll(SqlLexer.split(text));
            severalStatements = script.size() > 1;
            if (severalStatements) {
                // A syntax error anywhere keeps all statements from running.
                for (String statement : script) {
                    advance(statement);
                    current = statement;
                    preparer.checkSyntax(statement);
                }
                scriptOffset = 0;
            } else if (script.isEmpty()) {
                transaction.finish();
                Reply.plain(out.buffer(), 'I');
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            failInScript(e, current);
        }
        runScript();
    }

    /** Runs the remaining statements, up to the end or to a COPY that waits for rows. */
    private void runScript() {
        String current = null;
        try {
            while (!script.isEmpty() && copying == null) {
                current = script.removeFirst();
                advance(current);
                if (severalStatements) {
                    transaction.beginImplicit();
                }
                Statement statement = preparer.prepare(current, Preparer.NO_TYPES);
                if (statement.command() == null) {
                    session.joinPreparation();
                }
                executes(statement);
                boolean isLong = statement.mayTakeLong(false);
                if (!severalStatements && statement.prepared() != null) {
                    shortWork.texts.add(scriptText, statement.prepared());
                }
                if (isLong && !scheduler.mayWorkLong()) {
                    runOnLongThread(statement);
                } else {
                    runSimple(statement);
                }
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            failInScript(e, current);
        }
        if (copying == null) {
            scriptText = "";
            ready();
        }
    }

    /** Runs a simple query that {@link #mayTakeLong} has misjudged, for example because an index was dropped. */
    private void runOnLongThread(Statement statement) {
        Promise<Void> done = scheduler.promise();
        scheduler.executeLong("postgres-statement", () -> {
            try {
                runSimple(statement);
                done.complete(null);
            } catch (RuntimeException | Error e) {
                done.fail(e);
            }
        });
        done.await();
    }

    private void advance(String statement) {
        scriptOffset = scriptText.indexOf(statement, scriptOffset) + statement.length();
    }

    /** Fails with a position that counts from the start of the whole query string. */
    private void failInScript(Throwable failure, String statement) {
        fail(failure, statement,
                statement == null ? 0 : scriptText.codePointCount(0, scriptOffset - statement.length()));
    }

    private void runSimple(Statement statement) {
        if (statement.types().length > 0) {
            throw SqlState.UNDEFINED_PARAMETER
                    .failure(
                            "there is no parameter $1 in a simple query")
                    .withHint("use Parse and Bind (the extended"
                            + " query protocol) to pass parameters");
        }
        portals.close("");
        boolean[] formats = statement.command() instanceof SessionCommand.Cursor(CursorStatement.Fetch fetch)
                && portals.find(fetch.cursor()) instanceof Portal cursor && cursor.isBinary()
                        ? PortalRunner.BINARY
                        : Portal.TEXT;
        try (Portal portal = new Portal(statement, List.of(), statement.columns(), formats)) {
            switch (runner.runSimple(portal, script.isEmpty())) {
                case PortalRunner.Completed done -> completeSimple(done.tag());
                case PortalRunner.Copying copy -> beginCopy(copy, true);
                case PortalRunner.Suspended _ -> throw new IllegalStateException(
                        "internal error: a simple query was suspended, although it has no row limit");
            }
        }
    }

    /** Commits before it reports the last statement, so that the client never sees a success followed by a failed commit. */
    private void completeSimple(String tag) {
        if (script.isEmpty()) {
            transaction.finish();
        }
        Reply.complete(out.buffer(), tag);
    }

    // ---- COPY FROM STDIN --------------------------------------------------------------------------------------

    private void beginCopy(PortalRunner.Copying copy, boolean ofScript) {
        copyStatement = copy.statement();
        copying = copy.rows();
        copyOfScript = ofScript;
        out.send();
    }

    private void endCopy() {
        CopyReceiver ended = copying;
        copying = null;
        cancelledCopy = null;
        if (ended != null) {
            executions.ended(copyStatement);
            copyMemory.close();
            ended.close();
        }
    }

    /** Makes a running COPY FROM STDIN fail at its next message. It runs no execution while it waits for rows. Callable from any thread. */
    void cancelCopy() {
        cancelledCopy = copying;
    }

    private void copy(Request request) {
        try {
            if (copying.equals(cancelledCopy)
                    && (request instanceof Request.CopyData || request instanceof Request.CopyDone)) {
                throw new SqlFailure("57014", "CANCELLED", "the statement was cancelled", null);
            }
            switch (request) {
                case Request.CopyData r -> {
                    copying.add(r.data());
                    copyMemory.set(copying.bufferedBytes());
                }
                case Request.CopyDone _ -> {
                    String tag = "COPY " + transaction.endCopy(copying, rowPool);
                    endCopy();
                    if (copyOfScript) {
                        completeSimple(tag);
                    } else {
                        transaction.executed();
                        Reply.complete(out.buffer(), tag);
                    }
                }
                case Request.RejectedCopyData r -> throw r.failure();
                case Request.CopyFail r -> throw new SqlFailure("57014", "CANCELLED",
                        "COPY from stdin failed: " + r.why(), null);
                case Request.Flush _,Request.Sync _ -> {
                    // The client sent it with the statement, before it knew that rows are expected.
                }
                default -> throw MessageReader.malformed("unexpected message during COPY from stdin");
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            if (copyOfScript) {
                fail(e, null);
            } else {
                failUntilSync(e, null);
            }
        }
        if (copying == null && copyOfScript) {
            runScript();
        }
    }

    // ---- extended queries -------------------------------------------------------------------------------------

    private void parse(Request.Parse r) {
        if (r.name().isEmpty()) {
            statements.remove("");
        }
        Statement statement = preparer.prepareMessage(r.sql(), r.types());
        statements.add(r.name(), statement);
        if (statement.prepared() != null) {
            shortWork.texts.add(r.sql(), statement.prepared());
        }
        Reply.plain(out.buffer(), '1');
    }

    /** Returns whether a Bind may be the first of a {@link QueuedBatch} that {@link #serveTogether} accepts. */
    boolean mayStartBatch(Request.Bind r) {
        return !skipping && copying == null && transaction.status() != 'E'
                && statements.find(r.statement()) instanceof Statement statement && statement.changes()
                && statement.columns().isEmpty() && statement.types().length > 0;
    }

    /** Serves the first executions of a batch as one statement, and returns their number. The caller serves the other messages one by one. */
    int serveTogether(QueuedBatch batch) {
        Statement statement = statements.get(batch.rows().getFirst().bind().statement());
        List<List<Object>> rows = binds.valuesOf(batch, statement);
        idle = false;
        long[] counts;
        try {
            portals.close("");
            shortWork.executes(false);
            counts = transaction.executeTogether(statement.prepared(), rows);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            Reply.plain(out.buffer(), '2');
            failUntilSync(e, statement.sql());
            return 0;
        }
        for (int i = 0; i < counts.length; i++) {
            transaction.executed();
            Reply.plain(out.buffer(), '2');
            if (batch.rows().get(i).isDescribed()) {
                Reply.plain(out.buffer(), 'n');
            }
            Reply.complete(out.buffer(), statement.tag(counts[i]));
        }
        return counts.length;
    }

    private void describe(Request.Describe r) {
        Portal portal = r.portal() ? portals.get(r.name(), "portal") : null;
        Statement statement = portal == null ? statements.get(r.name()) : portal.statement;
        if (!(portal == null ? statement.columns() : portal.columns).isEmpty()) {
            transaction.requireNotFailed();
        }
        if (portal == null) {
            Reply.parameters(out.buffer(), statement.types());
        }
        List<Column> columns = portal == null ? statement.columns() : portal.columns;
        if (columns.isEmpty()) {
            Reply.plain(out.buffer(), 'n');
        } else {
            runner.describe(columns, portal == null ? Portal.TEXT : portal.formats);
        }
    }

    private void execute(Request.Execute r, Portal portal, boolean last) {
        if (portal.statement.isEmpty()) {
            Reply.plain(out.buffer(), 'I');
            return;
        }
        executes(portal.statement);
        switch (runner.run(r.portal(), portal, r.maxRows(), last)) {
            case PortalRunner.Completed done -> {
                if (!(portal.statement.command() instanceof SessionCommand.End) && !done.tag().equals("DISCARD ALL")) {
                    transaction.executed();
                }
                Reply.complete(out.buffer(), done.tag());
            }
            case PortalRunner.Suspended _ -> {
                transaction.executed();
                Reply.plain(out.buffer(), 's');
            }
            case PortalRunner.Copying copy -> beginCopy(copy, false);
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
            transaction.finish();
        } catch (RuntimeException e) {
            fail(e, null);
        }
        ready();
    }

    /**
     * Cancels the running statement if it belongs to the given query, as counted by {@link #completedQueries}. Does nothing while the statement
     * is being planned. Callable from any thread.
     */
    void cancel(long query) {
        executions.cancelIf(() -> completed.get() == query);
    }

    /** Makes the running statement and all later ones fail. Callable from any thread. */
    void cancelAll() {
        session.cancelAll();
    }

    /** Rolls back the open transaction. */
    @Override
    public void close() {
        endCopy();
        session.close();
    }
}
