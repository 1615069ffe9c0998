package io.nokv.sql.avatica;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.Principals;
import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.limit.SessionMemory;
import io.nokv.sql.limit.SharedLimit;
import io.nokv.sql.setting.SettingRegistry;
import java.security.Signature;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.calcite.avatica.ConnectionPropertiesImpl;
import org.apache.calcite.avatica.NoSuchStatementException;
import org.apache.calcite.avatica.proto.Common;
import org.apache.calcite.avatica.proto.Requests;
import org.apache.calcite.avatica.remote.Service;
import org.apache.calcite.avatica.remote.TypedValue;

/**
 * Serves Avatica's calls from a {@link SqlEngine}. Thread-safe; see the package for how calls of one connection take
 * turns. Every failure is an {@code AvaticaRuntimeException} with a SQLSTATE.
 *
 * <p>
 * Transactions: a connection starts in autocommit mode, read-write, REPEATABLE READ (snapshot isolation). commit() in
 * autocommit mode is an error (25000): the stock client records setAutoCommit(false) without sending it, and an error
 * is how its user learns that nothing was held back. rollback() fails likewise after a prepared change of that client, and otherwise does nothing without a transaction. commit() on a
 * connection that the server does not know is 08006, never success. A batch in autocommit mode is one transaction: all
 * of it or nothing.
 *
 * <p>
 * The stock client and protocol have no call for keys, indexes and functions; getTables with one of the type lists
 * {@link #PRIMARY_KEYS}, {@link #INDEX_INFO}, {@link #FUNCTIONS} answers them, which our driver uses.
 */
public final class NokvMeta extends MetadataCalls implements AutoCloseable {
    /** The description of a result column, as objects and encoded. */
    private static final long COLUMN_BYTES = 250;

    private final SqlEngine engine;
    private final MetaOptions options;
    private final Scheduler scheduler;
    private final Connections connections;
    private final MemoryPool keptFrames;
    private final MemoryPool sessionPool;

    /** With sessions of its own only. */
    public NokvMeta(SqlEngine engine, MetaOptions options, Clock clock, Scheduler scheduler) {
        this(engine, options, new SharedLimit(options.maxConnections()), clock, scheduler);
    }

    /**
     * @param sessions how many may be open, those of other protocols included
     * @param clock for idleness
     * @param scheduler waits and the sweep of idle connections
     */
    public NokvMeta(SqlEngine engine, MetaOptions options, SharedLimit sessions, Clock clock, Scheduler scheduler) {
        this.engine = engine;
        this.options = options;
        this.scheduler = scheduler;
        ServerMemory memory = engine.serverMemory();
        this.keptFrames = memory.responses().limitedTo(options.keptFrameBytes());
        this.sessionPool = memory.sessions();
        connections = new Connections(options, sessions, engine.sessions(), scheduler, clock);
    }

    /** Open connections. */
    public int connectionCount() {
        return connections.size();
    }

    /** Closes every connection; later calls fail. Does not close the engine. */
    @Override
    public void close() {
        connections.stop();
    }

    /** The recent answers of a connection of this principal, or null when there is no such connection. */
    public ReplayCache replayCache(String connectionId, String principal) {
        ClientConnection c = connections.find(connectionId, principal);
        return c == null ? null : c.replay;
    }

    /** Ends the running statement with 57014; true when it was running. Does not wait for the connection's turn. */
    public boolean cancel(String connectionId, int statementId) {
        return connections.require(connectionId, RequestContext.current().principal()).cancel(statementId);
    }

    /**
     * Nobody waits for the answer of the request with this context any more: the statement that it runs ends with 57014. For
     * one that has not come so far, nothing happens; callers ask again until the request has ended.
     */
    public void abandon(RequestContext context) {
        connections.abandon(context);
    }

    public boolean hasConnection(String connectionId, String principal) {
        return connections.find(connectionId, principal) != null;
    }

    /** A socket of a connection. */
    public interface Socket {
        /** Does not wait. {@code byClient} is false if the server has closed the socket. */
        void closed(boolean byClient);
    }

    /** Registers a socket on which the driver has named a connection. Returns null if the connection is not open. */
    public Socket socketOf(String connectionId, String principal) {
        ClientConnection c = connections.find(connectionId, principal);
        if (c == null) {
            return null;
        }
        c.sockets.incrementAndGet();
        return byClient -> {
            if (c.sockets.decrementAndGet() == 0 && byClient) {
                connections.socketClosed(c);
            }
        };
    }

    /**
     * Whether {@code request} is over after some microseconds of work, so that it may run where others wait for its end. A
     * hint: what it looks at may change before the request has its turn.
     */
    public boolean isBrief(Service.Request request, String principal) {
        return switch (request) {
            case Service.ExecuteRequest r -> {
                ClientConnection c = connections.find(r.statementHandle.connectionId, principal);
                OpenStatement s = c == null ? null : c.find(r.statementHandle.id);
                if (c != null && s == null && textOf(r.statementHandle) != null) {
                    yield c.texts.isBrief(textOf(r.statementHandle)) && !c.session.inTransaction();
                }
                PreparedSql prepared = s == null ? null : s.prepared;
                // A change in a transaction first reads what is left of open results.
                yield prepared == null || prepared.isBrief() && !c.session.inTransaction();
            }
            case Service.PrepareAndExecuteRequest r ->
                connections.find(r.connectionId, principal) instanceof ClientConnection c
                        && c.isOutsideTransaction() && c.texts.isBrief(r.sql);
            case Service.CreateStatementRequest _,Service.CloseStatementRequest _,Service.OpenConnectionRequest _ ->
                true;
            default -> false;
        };
    }

    /** Whether an event loop may try {@code request}, which then ends with {@link WaitFree.WouldWait} or is answered. A hint, as above. */
    public boolean isPointQuery(Service.Request request, String principal) {
        if (request instanceof Service.PrepareAndExecuteRequest text) {
            return connections.find(text.connectionId, principal) instanceof ClientConnection c
                    && c.isOutsideTransaction()
                    && c.texts.isPointQuery(text.sql);
        }
        if (!(request instanceof Service.ExecuteRequest r)) {
            return false;
        }
        ClientConnection c = connections.find(r.statementHandle.connectionId, principal);
        OpenStatement s = c == null ? null : c.find(r.statementHandle.id);
        return s != null
                ? c.needsNoWait(s)
                : c != null && c.isOutsideTransaction() && c.texts.isPointQuery(textOf(r.statementHandle));
    }

    /** Returns the text with which NoKV's driver prepares a statement in its first execution, or null. */
    private static String textOf(StatementHandle h) {
        return h.id >= ClientConnection.FIRST_CLIENT_MADE_ID && h.signature != null ? h.signature.sql : null;
    }

    /** Closes connections that nobody used for the time allowed; also done by a timer. */
    void closeIdle() {
        connections.closeIdle();
    }

    @Override
    <T> T on(String connectionId, Function<ClientConnection, T> work) {
        return on(connections.require(connectionId, RequestContext.current().principal()), work);
    }

    private <T> T onStatement(String connectionId, Function<ClientConnection, T> work) {
        return on(connectionId, c -> c.runStatement(work));
    }

    private <T> T on(ClientConnection c, Function<ClientConnection, T> work) {
        if (!c.turns.tryAcquire()) {
            WaitFree.refuse();
            c.turns.acquire();
        }
        try {
            if (c.closed()) {
                throw connections.missing(c.id);
            }
            c.begin(RequestContext.current());
            T answer = work.apply(c);
            c.noteTransaction();
            return answer;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            throw Failures.translate(e);
        } finally {
            c.end();
            connections.limitIdleTime(c);
            c.turns.release();
        }
    }

    // Connections

    @Override
    public void openConnection(ConnectionHandle ch, Map<String, String> info) {
        RequestContext context = RequestContext.current();
        if (ch.id == null || ch.id.isEmpty() || ch.id.length() > 128) {
            throw Failures.of("08001", "BAD_CONNECTION_ID", "a connection id must be 1 to 128 characters long");
        }
        OpenOptions open = OpenOptions.parse(info == null ? Map.of() : info);
        if (connections.find(ch.id, context.principal()) != null) {
            return;
        }
        String mount = !open.mount().isEmpty()
                ? open.mount()
                : !context.mount().isEmpty() ? context.mount() : options.defaultMount();
        connections.reserve();
        boolean added = false;
        SqlSession session = null;
        try {
            String user = context.principal().isEmpty() ? open.user() : Principals.name(context.principal());
            session = engine.open(new SqlEngine.SessionOptions(mount, user, context.principal(), open.zone(),
                    true).withMaxStalenessMillis(open.maxStalenessMillis())
                    .withDefaults(options.defaultSettings()).withSettings(open.settings()));
            if (open.instants()) {
                // Avatica's own driver receives no warnings.
                session.warnOfMisplacedCommands();
            }
            if (open.settings().containsKey(SettingRegistry.SNAPSHOT)) {
                // The first query resolves the snapshot, so a wrong name fails the connection attempt.
                session.execute(session.prepare("SELECT 1"), List.of(), 0, 0, 0).close();
            }
            if (context.session() != null && open.maxStalenessMillis() == 0 && !session.mount().isEmpty()
                    && options.hasRemoteTables().test(session.mount())) {
                context.session().reportRemoteTables();
            }
            added = connections.add(new ClientConnection(ch.id, context.principal(), session,
                    open, options, connections.clock(), scheduler, keptFrames, sessionPool,
                    connections.comesBack(ch.id)), user, context.client());
            if (!added) {
                throw Failures.of("08001", "CONNECTION_ID_IN_USE", "this connection id is in use");
            }
        } catch (RuntimeException e) {
            throw Failures.translate(e);
        } finally {
            if (!added) {
                connections.release();
                if (session != null) {
                    session.close();
                }
            }
        }
    }

    @Override
    public void closeConnection(ConnectionHandle ch) {
        ClientConnection c = connections.find(ch.id, RequestContext.current().principal());
        if (c != null) {
            connections.close(c);
            options.begun().remove(c.id);
        }
    }

    @Override
    public ConnectionProperties connectionSync(ConnectionHandle ch, ConnectionProperties wanted) {
        boolean commits = Boolean.TRUE.equals(wanted.isAutoCommit());
        if (commits && connections.find(ch.id, RequestContext.current().principal()) == null
                && connections.mayHaveLost(ch.id)) {
            connections.told(ch.id);
            throw Failures.transactionLost("this connection is not open on the server");
        }
        return on(ch.id, c -> {
            if (!c.session.autoCommit() && commits) {
                c.failLostTransaction();
            } else if (c.session.autoCommit() && !Boolean.FALSE.equals(wanted.isAutoCommit())) {
                // A stock client tells its mode before it executes anything, once it has heard of one.
                c.forgetUnknownTransaction();
            }
            c.mayHaveCommittedEarly = false;
            SqlSession s = c.session;
            checkSchema(wanted.getSchema());
            if (wanted.getCatalog() != null && !wanted.getCatalog().isEmpty()) {
                throw Failures.of("3D000", "UNKNOWN_CATALOG",
                        "catalog '" + wanted.getCatalog() + "' does not exist; NoKV does not use catalogs");
            }
            setIsolation(c, wanted.getTransactionIsolation());
            if (wanted.isReadOnly() != null && wanted.isReadOnly() != s.readOnly()) {
                s.setReadOnly(wanted.isReadOnly());
            }
            if (wanted.isAutoCommit() != null && wanted.isAutoCommit() != s.autoCommit()) {
                s.setAutoCommit(wanted.isAutoCommit());
                c.ranStatement = false;
            }
            return new ConnectionPropertiesImpl(s.autoCommit(), s.readOnly(), c.reportIsolation(),
                    "", Catalog.PUBLIC);
        });
    }

    private static void checkSchema(String wanted) {
        if (wanted == null || wanted.isEmpty() || wanted.equalsIgnoreCase(Catalog.PUBLIC)
                || wanted.equalsIgnoreCase(Catalog.SCHEMA)) {
            return;
        }
        if (wanted.equalsIgnoreCase(Catalog.ALL_MOUNTS)) {
            throw Failures.of("0A000", "SCHEMA_NOT_SUPPORTED", "the default schema is always " + Catalog.PUBLIC
                    + "; to use schema " + wanted + ", qualify the table names with it");
        }
        throw Failures.of("3F000", "UNKNOWN_SCHEMA", "schema '" + wanted + "' does not exist");
    }

    /** A stock client repeats the level of the last response with every other property, so only a different one is a request. */
    private static void setIsolation(ClientConnection c, Integer level) {
        if (level == null || (!c.options.instants() && level == c.reportedIsolation)) {
            return;
        }
        c.session.setIsolation(switch (level) {
            case Connection.TRANSACTION_READ_UNCOMMITTED, Connection.TRANSACTION_READ_COMMITTED -> "read committed";
            case Connection.TRANSACTION_REPEATABLE_READ -> "repeatable read";
            case Connection.TRANSACTION_SERIALIZABLE -> "serializable";
            default -> throw Failures.of("0A000", "ISOLATION_NOT_SUPPORTED", "transaction isolation level " + level
                    + " is not supported; use READ COMMITTED, REPEATABLE READ or SERIALIZABLE");
        });
    }

    @Override
    public void commit(ConnectionHandle ch) {
        if (connections.find(ch.id, RequestContext.current().principal()) == null) {
            String why = connections.missing(ch.id).getErrorMessage();
            connections.told(ch.id);
            throw Failures.of("08006", "TRANSACTION_LOST", why + "; nothing was committed by this call");
        }
        on(ch.id, c -> {
            c.failLostTransaction();
            c.session.commit();
            c.ranStatement = false;
            return null;
        });
    }

    @Override
    public void rollback(ConnectionHandle ch) {
        on(ch.id, c -> {
            c.forgetLostTransaction();
            c.session.rollback();
            c.ranStatement = false;
            if (c.mayHaveCommittedEarly) {
                c.mayHaveCommittedEarly = false;
                throw Failures.of("25000", "ALREADY_COMMITTED",
                        "cannot roll back a change that was committed in autocommit mode; Avatica's driver does not send setAutoCommit(false) before it executes a prepared statement, so call getAutoCommit() after it");
            }
            return null;
        });
    }

    // Statements

    @Override
    public StatementHandle createStatement(ConnectionHandle ch) {
        return on(ch.id, c -> new StatementHandle(c.id, c.create(c.nextStatementId()).id, null));
    }

    @Override
    public void closeStatement(StatementHandle h) {
        ClientConnection known = connections.find(h.connectionId, RequestContext.current().principal());
        if (known != null && !known.closed()) {
            on(known, c -> {
                c.closeStatement(h.id);
                return null;
            });
        }
    }

    @Override
    public StatementHandle prepare(ConnectionHandle ch, String sql, long maxRowCount) {
        return onStatement(ch.id, c -> {
            c.mayHaveCommittedEarly = false;
            OpenStatement s = prepare(c, c.nextStatementId(), sql, maxRowCount);
            return new StatementHandle(c.id, s.id, s.signature);
        });
    }

    private static OpenStatement prepare(ClientConnection c, int id, String sql, long maxRowCount) {
        boolean keepsKeys = sql != null && sql.startsWith(SqlLexer.BATCH_KEYS);
        TypedStatement plans = TypedStatement.prepare(c.session,
                keepsKeys ? sql.substring(SqlLexer.BATCH_KEYS.length()) : sql);
        c.texts.add(sql, plans.inferred());
        OpenStatement s = c.create(id);
        s.keepsBatchKeys = keepsKeys;
        s.isReusable = true;
        try {
            adopt(c, s, plans.inferred(), maxRowCount);
        } catch (RuntimeException e) {
            c.closeStatement(s.id);
            throw e;
        }
        s.plans = plans;
        return s;
    }

    private static void adopt(ClientConnection c, OpenStatement s, PreparedSql prepared, long maxRowCount) {
        s.closeCursor();
        if (s.prepared != prepared) {
            s.memory.setStatement(prepared.sql(), prepared, COLUMN_BYTES * prepared.columns().size());
            s.prepared = prepared;
            s.signature = c.options.sendsText() && !s.isReusable && prepared.parameters().isEmpty()
                    ? c.signatures.of(prepared, Catalog.PUBLIC)
                    : WireTypes.signature(prepared, prepared.sql(), Catalog.PUBLIC, c.options.sendsText());
        }
        s.maxRows = Math.max(0, maxRowCount);
    }

    @Deprecated
    @Override
    public ExecuteResult prepareAndExecute(StatementHandle h, String sql, long maxRowCount, PrepareCallback callback) {
        return prepareAndExecute(h, sql, maxRowCount, 0, callback);
    }

    /** The statement may be new, may have been prepared with another text, or may be one that the client made up. */
    @Override
    public ExecuteResult prepareAndExecute(StatementHandle h, String sql, long maxRowCount, int maxRowsInFirstFrame,
            PrepareCallback callback) {
        return onStatement(h.connectionId, c -> {
            OpenStatement known = c.find(h.id);
            if (!c.isOutsideTransaction() || (known != null && known.hasOpenCursor())) {
                WaitFree.requireWaitingThread();
            }
            OpenStatement s = known != null ? known : c.create(h.id);
            c.serves(h.id);
            try {
                c.mayHaveCommittedEarly = false;
                TypedStatement plans = TypedStatement.prepare(c.session, sql);
                c.texts.add(sql, plans.inferred());
                adopt(c, s, plans.inferred(), maxRowCount);
                s.plans = plans;
                if (!c.needsNoWait(s)) {
                    WaitFree.requireWaitingThread();
                }
                return execute(c, s, List.of(), maxRowsInFirstFrame, true);
            } finally {
                dropWhenFinished(c, s);
            }
        });
    }

    @Deprecated
    @Override
    public ExecuteResult execute(StatementHandle h, List<TypedValue> values, long maxRowCount) {
        return execute(h, values, (int) Math.min(Integer.MAX_VALUE, maxRowCount));
    }

    @Override
    public ExecuteResult execute(StatementHandle h, List<TypedValue> values, int maxRowsInFirstFrame) {
        return onStatement(h.connectionId, c -> {
            boolean isNew = textOf(h) != null && c.find(h.id) == null;
            if (isNew) {
                c.serves(h.id);
                prepare(c, h.id, textOf(h), 0);
            }
            OpenStatement s = prepared(c, h.id);
            Parameters parameters = parameters(c, s, values);
            if (!c.needsNoWait(s)) {
                WaitFree.refuse();
            }
            c.serves(s.id);
            PreparedSql plan = s.plans.planFor(parameters.types(), c.session);
            if (plan != s.prepared) {
                WaitFree.refuse();
                adopt(c, s, plan, s.maxRows);
            }
            ExecuteResult result = execute(c, s, parameters.values(), maxRowsInFirstFrame, isNew);
            if (plan.kind() == PreparedSql.Kind.CHANGE) {
                c.notePreparedChange();
            }
            return result;
        });
    }

    private static Parameters parameters(ClientConnection c, OpenStatement s, List<TypedValue> values) {
        Parameters parameters = Parameters.of(s.prepared.parameters().size(), values, c.options.instants());
        if (parameters.values().isEmpty() || c.options.sendsText() || c.session.zone().equals(c.options.zone())) {
            return parameters;
        }
        // Clients convert timestamps in the zone of their connection, also after SET TIME ZONE.
        return c.options.instants()
                ? parameters.localIn(c.options.zone(), s.plans.inferred().parameters())
                : parameters.inZone(c.options.zone());
    }

    private static OpenStatement prepared(ClientConnection c, int id) {
        OpenStatement s = c.find(id);
        if (s == null || s.plans == null) {
            throw Failures.of("26000", "UNKNOWN_STATEMENT", "statement " + id + " is not prepared on this connection");
        }
        return s;
    }

    /** @param isNew whether this request has prepared the statement */
    private static ExecuteResult execute(ClientConnection c, OpenStatement s, List<Object> values, int firstFrameRows,
            boolean isNew) {
        c.serves(s.id);
        s.closeCursor();
        RequestContext context = RequestContext.current();
        if (s.prepared.kind() != PreparedSql.Kind.CONTROL) {
            c.requireTransaction();
        } else if (s.prepared.isCommit()) {
            c.isCommitting = true;
            c.failLostTransaction();
        } else {
            c.forgetLostTransaction();
        }
        if (s.prepared.returnsRows()) {
            c.checkCursors();
        }
        c.noteExecution(s.prepared);
        if (isNew && s.prepared.isDataStatement()) {
            c.session.joinPreparation();
        }
        SqlResult result = c.session.execute(s.prepared, values, s.id,
                context.maxRows() > 0 ? context.maxRows() : s.maxRows,
                context.timeoutMillis());
        if (!s.prepared.returnsRows()) {
            try (result) {
                return one(MetaResultSet.count(c.id, s.id, Math.max(0, result.updateCount())));
            }
        }
        result.completeCalls();
        s.cursor = new RowCursor(c.rowsForClient(result, s.prepared.columns()),
                s.prepared.kind() == PreparedSql.Kind.CHANGE || s.prepared.locksRows(), s.prepared.isRepeatable(),
                c.keptFrames);
        Frame first = read(c, s, 0, firstFrameRows);
        if (first.done) {
            s.closeCursor();
        }
        return one(MetaResultSet.create(c.id, s.id, false, s.signature, first));
    }

    private static ExecuteResult one(MetaResultSet result) {
        return new ExecuteResult(List.of(result));
    }

    /** A failing read ends the result. */
    private static Frame read(ClientConnection c, OpenStatement s, long offset, int rows) {
        boolean read = false;
        try {
            Frame frame = s.cursor.frame(offset, rows);
            read = true;
            if (s.prepared.isRepeatable()) {
                c.replay.markRepeatable(RequestContext.current());
            }
            return frame;
        } finally {
            if (!read) {
                s.closeCursor();
            }
        }
    }

    private static void dropWhenFinished(ClientConnection c, OpenStatement s) {
        if (s.id >= ClientConnection.FIRST_CLIENT_MADE_ID && !s.isReusable && !s.hasOpenCursor()) {
            c.closeStatement(s.id);
        }
    }

    @Override
    public Frame fetch(StatementHandle h, long offset, int fetchMaxRowCount) {
        return onStatement(h.connectionId, c -> {
            OpenStatement s = c.find(h.id);
            if (s == null || s.cursor == null) {
                throw Failures.of("24000", "NO_OPEN_RESULT",
                        "statement " + h.id + " has no open result on this connection; execute it again");
            }
            c.serves(h.id);
            try {
                return read(c, s, offset, fetchMaxRowCount);
            } finally {
                dropWhenFinished(c, s);
            }
        });
    }

    /** Results are kept until they are read or closed, so there is never one to restore. */
    @Override
    public boolean syncResults(StatementHandle h, org.apache.calcite.avatica.QueryState state, long offset) {
        throw Failures.of("24000", "NO_OPEN_RESULT",
                "the result of statement " + h.id + " is no longer available; execute the statement again");
    }

    @Override
    public Iterable<Object> createIterable(StatementHandle h, org.apache.calcite.avatica.QueryState state,
            Signature signature, List<TypedValue> values, Frame firstFrame) {
        throw Failures.of("0A000", "NOT_REMOTE", "createIterable is not supported; read rows with fetch");
    }

    // Batches

    @Override
    public ExecuteBatchResult prepareAndExecuteBatch(StatementHandle h, List<String> commands) {
        return onStatement(h.connectionId, c -> {
            try (SessionMemory.Charge memory = c.memory.newCharge()) {
                OpenStatement s = new OpenStatement(h.id, memory);
                ExecuteBatchResult result = Batches.run(c, () -> commands.stream().mapToLong(command -> {
                    adopt(c, s, Batches.admitted(c, c.session.prepare(command)), 0);
                    return Batches.update(c, s, s.prepared, List.of(List.of()))[0];
                }).toArray());
                c.notePreparedChange();
                return result;
            }
        });
    }

    @Override
    public ExecuteBatchResult executeBatch(StatementHandle h, List<List<TypedValue>> rows) {
        return onStatement(h.connectionId, c -> {
            OpenStatement s = prepared(c, h.id);
            ExecuteBatchResult result = Batches.execute(c, s, rows.stream().map(row -> parameters(c, s, row)).toList());
            c.notePreparedChange();
            return result;
        });
    }

    @Override
    public ExecuteBatchResult executeBatchProtobuf(StatementHandle h, List<Requests.UpdateBatch> updates)
            throws NoSuchStatementException {
        List<List<TypedValue>> rows = new ArrayList<>(updates.size());
        for (Requests.UpdateBatch update : updates) {
            List<TypedValue> row = new ArrayList<>(update.getParameterValuesCount());
            for (Common.TypedValue value : update.getParameterValuesList()) {
                row.add(value.getImplicitlyNull() ? null : TypedValue.fromProto(value));
            }
            rows.add(row);
        }
        return executeBatch(h, rows);
    }

    @Override
    public Map<DatabaseProperty, Object> getDatabaseProperties(ConnectionHandle ch) {
        return on(ch.id, c -> {
            Map<DatabaseProperty, Object> map = new EnumMap<>(DatabaseProperty.class);
            map.put(DatabaseProperty.GET_DATABASE_PRODUCT_NAME, c.options.sendsText() ? "PostgreSQL" : "NoKV");
            map.put(DatabaseProperty.GET_DATABASE_PRODUCT_VERSION, c.options.sendsText()
                    ? SettingRegistry.POSTGRES_VERSION + " (NoKV " + options.productVersion() + ")"
                    : options.productVersion());
            map.put(DatabaseProperty.GET_DEFAULT_TRANSACTION_ISOLATION, Connection.TRANSACTION_READ_COMMITTED);
            map.put(DatabaseProperty.GET_NUMERIC_FUNCTIONS, "ABS,ACOS,ASIN,ATAN,ATAN2,CEILING,COS,COT,DEGREES,EXP,"
                    + "FLOOR,LOG,LOG10,MOD,PI,POWER,RADIANS,ROUND,SIGN,SIN,SQRT,TAN,TRUNCATE");
            map.put(DatabaseProperty.GET_STRING_FUNCTIONS, "ASCII,CHAR,CHAR_LENGTH,CHARACTER_LENGTH,CONCAT,LCASE,LEFT,"
                    + "LENGTH,LOCATE,LTRIM,OCTET_LENGTH,POSITION,REPEAT,REPLACE,RIGHT,RTRIM,SPACE,SUBSTRING,UCASE");
            map.put(DatabaseProperty.GET_SYSTEM_FUNCTIONS, "DATABASE,IFNULL,USER");
            map.put(DatabaseProperty.GET_TIME_DATE_FUNCTIONS,
                    "CURDATE,CURRENT_DATE,CURRENT_TIME,CURRENT_TIMESTAMP,CURTIME,"
                            + "DAYOFMONTH,DAYOFWEEK,DAYOFYEAR,EXTRACT,HOUR,MINUTE,MONTH,NOW,QUARTER,SECOND,TIMESTAMPADD,"
                            + "TIMESTAMPDIFF,WEEK,YEAR");
            map.put(DatabaseProperty.GET_S_Q_L_KEYWORDS, "LIMIT,MOUNT");
            return map;
        });
    }
}
