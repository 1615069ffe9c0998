package io.nokv.jdbc;

import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.calcite.avatica.AvaticaClientRuntimeException;
import org.apache.calcite.avatica.AvaticaConnection;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.ConnectionPropertiesImpl;
import org.apache.calcite.avatica.MetaImpl;
import org.apache.calcite.avatica.QueryState;
import org.apache.calcite.avatica.remote.AvaticaRuntimeException;
import org.apache.calcite.avatica.remote.Service;
import org.apache.calcite.avatica.remote.TypedValue;

/**
 * The calls of Avatica's JDBC objects as requests over a {@link DatabaseLink}. Statements are numbered here, from 2^30
 * upward, so that creating one costs no request; the server forgets such a statement with the end of its result. A prepared
 * statement whose signature is cached is also numbered here. Its first execution carries its text, and it stays until it is closed.
 */
final class ClientMeta extends MetaImpl {
    private static final int FIRST_CLIENT_MADE_ID = 1 << 30;

    private final AtomicInteger nextStatementId = new AtomicInteger(FIRST_CLIENT_MADE_ID);
    /** The statements for which the server may hold rows. */
    private final Set<Integer> heldByServer = ConcurrentHashMap.newKeySet();
    /** The prepared statements that the server may hold. */
    private final Set<Integer> prepared = ConcurrentHashMap.newKeySet();
    /** The texts of the prepared statements that have not yet reached the server, by their ids. */
    private final Map<Integer, String> unsentTexts = new ConcurrentHashMap<>();
    /** The texts with several statements, by the id of their JDBC statement. */
    private final Map<Integer, MultiStatement> multiStatements = new ConcurrentHashMap<>();
    /** For each of those that runs, the id under which the server executes its current statement. */
    private final Map<Integer, Integer> runningParts = new ConcurrentHashMap<>();
    /** The running batches, by the id of their JDBC statement. */
    private final Map<Integer, Batch<?>> batches = new ConcurrentHashMap<>();
    private final PendingAbort pendingAbort = new PendingAbort();
    /** Keeps the statements of other threads out of the transaction of a {@link MultiStatement} or a {@link Batch}. */
    private final ReentrantLock changeLock = new ReentrantLock();
    private volatile DatabaseLink link;
    private volatile SessionCache cache = new SessionCache();
    private volatile Map<DatabaseProperty, Object> databaseProperties;
    private volatile long networkTimeoutMillis;

    ClientMeta(AvaticaConnection connection) {
        super(connection);
    }

    void setNetworkTimeoutMillis(long millis) {
        networkTimeoutMillis = millis;
    }

    void attach(DatabaseLink to) {
        link = to;
        if (to instanceof HttpLink http) {
            cache = http.cache();
        }
    }

    SessionCache cache() {
        return cache;
    }

    PendingAbort pendingAbort() {
        return pendingAbort;
    }

    /** Sends a request that prepares or executes a statement, or reads its rows. */
    private <T> T callStatement(CallOptions options, Function<Service, T> request) {
        return call(options, service -> {
            try {
                return request.apply(service);
            } catch (RuntimeException e) {
                if (cache.missedSession()) {
                    pendingAbort.set();
                }
                throw e;
            }
        });
    }

    private <T> T call(Function<Service, T> request) {
        return call(options(), request);
    }

    private <T> T call(CallOptions options, Function<Service, T> request) {
        DatabaseLink current = link;
        if (current == null) {
            throw new LinkFailure("08003", "the connection is closed", null);
        }
        if (options.mayChange()) {
            changeLock.lock();
        }
        try {
            return current.call(options, service -> {
                pendingAbort.deliver(service, connection.id);
                return request.apply(service);
            });
        } catch (AvaticaClientRuntimeException | AvaticaRuntimeException e) {
            throw Errors.ofServer(e);
        } catch (LinkFailure e) {
            if (e.getCause() instanceof SocketTimeoutException && e.sqlState.equals("08S01")) {
                abandon(current, e);
            }
            throw e;
        } finally {
            if (options.mayChange()) {
                changeLock.unlock();
            }
        }
    }

    /** Closes a connection whose transaction is in an unknown state, as JDBC requires after a network timeout. */
    private void abandon(DatabaseLink current, Throwable failure) {
        current.close();
        try {
            connection.close();
        } catch (SQLException e) {
            failure.addSuppressed(e);
        }
    }

    /** Of a request that executes nothing. */
    private CallOptions options() {
        return new CallOptions(0, 0, networkTimeoutMillis, false);
    }

    /** Of a request that executes or ends something; {@code statement} has its limits, or is null. */
    private CallOptions options(AvaticaStatement statement) {
        try {
            long network = networkTimeoutMillis;
            if (statement == null) {
                return new CallOptions(0, 0, network, true);
            }
            long maxRows = keys(statement) == null ? statement.getLargeMaxRows() : 0;
            StatementWarnings warnings = statement instanceof StatementWarnings.Owner owner
                    ? owner.warnings()
                    : new StatementWarnings();
            warnings.clear();
            return new CallOptions(1_000L * statement.getQueryTimeout(), maxRows, network, true, warnings::add);
        } catch (SQLException e) {
            throw new LinkFailure("08003", "the connection or statement is closed", e);
        }
    }

    /** Returns the options for the next request of a call that has several. Fails with 57014 if it was cancelled or its time is up. */
    CallOptions remaining(CallOptions options, long startNanos, boolean isCancelled) {
        long millis = options.timeoutMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        if (isCancelled || (options.timeoutMillis() > 0 && millis <= 0)) {
            pendingAbort.set();
            throw new LinkFailure("57014", isCancelled
                    ? "the statement was cancelled [CANCELLED]"
                    : "the statements exceeded the time limit of " + options.timeoutMillis() + " ms", null);
        }
        return new CallOptions(Math.max(0, millis), options.maxRows(), options.networkTimeoutMillis(),
                options.mayChange(), options.notices());
    }

    /** Null unless the statement wants them. */
    private static GeneratedKeys keys(AvaticaStatement statement) {
        return statement instanceof GeneratedKeys.Owner owner && owner.keys().areWanted() ? owner.keys() : null;
    }

    private AvaticaStatement statement(StatementHandle h) {
        return connection.statementMap.get(h.id);
    }

    // Connection

    @Override
    public void openConnection(ConnectionHandle ch, Map<String, String> info) {
        call(CallOptions.NONE, s -> s.apply(new Service.OpenConnectionRequest(ch.id, info)));
    }

    @Override
    public void closeConnection(ConnectionHandle ch) {
        pendingAbort.clear();
        call(s -> s.apply(new Service.CloseConnectionRequest(ch.id)));
    }

    /**
     * Always asks or tells the server: a setting takes effect before the next statement, prepared earlier or not. Turning
     * autocommit on commits.
     */
    @Override
    public ConnectionProperties connectionSync(ConnectionHandle ch, ConnectionProperties wanted) {
        return call(options(null), s -> s.apply(new Service.ConnectionSyncRequest(ch.id, wanted))).connProps;
    }

    /** A round trip that changes nothing. */
    void ping(long timeoutMillis) {
        call(new CallOptions(0, 0, timeoutMillis, false),
                s -> s.apply(new Service.ConnectionSyncRequest(connection.id, new ConnectionPropertiesImpl())));
    }

    boolean cancel(StatementHandle h) {
        MultiStatement several = multiStatements.get(h.id);
        if (several != null) {
            several.cancel();
        }
        Batch<?> batch = batches.get(h.id);
        if (batch != null) {
            batch.cancel();
        }
        return link.cancel(h.connectionId, runningParts.getOrDefault(h.id, h.id));
    }

    SessionStatus status() {
        List<?> row = sessionCall("nokv:session", null);
        return new SessionStatus((Boolean) row.get(0), (Boolean) row.get(1), (Boolean) row.get(2),
                ZoneId.of((String) row.get(3)), (String) row.get(4));
    }

    /** Returns whether the server knows the request for the mount, which release 0.9.0 has added. */
    boolean reportsMount() {
        return sessionCall("nokv:mount", null) != null;
    }

    /**
     * Returns the setting {@code application_name}.
     *
     * @param replacement the value to set first, or null
     */
    String applicationName(String replacement) {
        // The prefix distinguishes an empty name from none.
        return (String) sessionCall("nokv:application-name", replacement == null ? null : "=" + replacement).get(0);
    }

    String mount() {
        return (String) sessionCall("nokv:mount", null).get(0);
    }

    /** Opens the transaction of a text with several statements, unless one is open. Returns whether the text has its own, which the driver must end. */
    boolean continueText(boolean isLastStatement) {
        return (Boolean) sessionCall("nokv:continue-text", isLastStatement ? "last" : null).get(0);
    }

    /** Sends a request that Avatica's protocol lacks, and returns the row of its response. Returns null if the server does not know the request. */
    private List<?> sessionCall(String name, String argument) {
        Iterator<Object> rows = getTables(connection.handle, argument, Pat.of(null), Pat.of(null),
                List.of(name)).firstFrame.rows.iterator();
        return rows.hasNext() ? (List<?>) rows.next() : null;
    }

    /** Executes a statement of the driver's own that returns no rows. */
    void command(String sql) {
        int id = createStatement(connection.handle).id;
        call(options(null), s -> s.apply(new Service.PrepareAndExecuteRequest(connection.id, id, sql, -1, 0)));
    }

    /** Ends a transaction that the driver has begun, so that later statements cannot become part of it. */
    void rollBackOrClose(Throwable failure) {
        try {
            rollback(connection.handle);
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
            abandon(link, failure);
        }
    }

    @Override
    public void commit(ConnectionHandle ch) {
        call(options(null), s -> s.apply(new Service.CommitRequest(ch.id)));
    }

    @Override
    public void rollback(ConnectionHandle ch) {
        call(s -> s.apply(new Service.RollbackRequest(ch.id)));
    }

    // Statements

    @Override
    public StatementHandle createStatement(ConnectionHandle ch) {
        int id = nextStatementId.getAndUpdate(n -> n == Integer.MAX_VALUE ? FIRST_CLIENT_MADE_ID : n + 1);
        return new StatementHandle(ch.id, id, null);
    }

    @Override
    public void closeStatement(StatementHandle h) {
        multiStatements.remove(h.id);
        release(h);
    }

    private void release(StatementHandle h) {
        unsentTexts.remove(h.id);
        boolean isPrepared = prepared.remove(h.id);
        if (heldByServer.remove(h.id) || (isPrepared && !cache.deferClose(h.id))) {
            call(s -> s.apply(new Service.CloseStatementRequest(h.connectionId, h.id)));
        }
    }

    /** Lets the server free a result that is not read to its end; a prepared statement stays. */
    void closeResult(StatementHandle h) {
        if (!prepared.contains(h.id) && !unsentTexts.containsKey(h.id)) {
            release(h);
        }
    }

    @Override
    public StatementHandle prepare(ConnectionHandle ch, String sql, long maxRowCount) {
        MultiStatement several = multiStatement(sql);
        if (several != null) {
            int id = createStatement(ch).id;
            multiStatements.put(id, several);
            return new StatementHandle(ch.id, id, several.signature());
        }
        Signature cached = sql == null || maxRowCount > 0 ? null : cache.signature(sql);
        if (cached != null) {
            int id = createStatement(ch).id;
            unsentTexts.put(id, sql);
            return new StatementHandle(ch.id, id, cached);
        }
        return prepareAtServer(sql, maxRowCount);
    }

    private StatementHandle prepareAtServer(String sql, long maxRowCount) {
        StatementHandle h = callStatement(options(),
                s -> s.apply(new Service.PrepareRequest(connection.id, sql, maxRowCount))).statement;
        prepared.add(h.id);
        cache.put(sql, h.signature);
        return h;
    }

    /** Prepares a statement whose text has not reached the server, and returns the handle that replaces {@code h}. Otherwise returns null. */
    StatementHandle prepareIfCached(StatementHandle h) {
        String sql = unsentTexts.get(h.id);
        if (sql == null) {
            return null;
        }
        StatementHandle replacement = prepareAtServer(sql, -1);
        release(h);
        return replacement;
    }

    /** Makes {@link #prepareIfCached} replace a statement. Returns false for a text with several statements, of which some may have run. */
    boolean discardPlan(StatementHandle h) {
        if (multiStatements.containsKey(h.id)) {
            return false;
        }
        unsentTexts.put(h.id, h.signature.sql);
        return true;
    }

    /** Returns null for a single statement. */
    private MultiStatement multiStatement(String sql) {
        List<String> statements = MultiStatement.split(sql);
        return statements.isEmpty() ? null : new MultiStatement(this, statements);
    }

    /** Executes several statements. Each takes as many of the values as it has parameters. */
    private ExecuteResult executeAll(StatementHandle h, MultiStatement several, List<TypedValue> values) {
        CallOptions options = options(statement(h));
        Iterator<TypedValue> remaining = values.iterator();
        changeLock.lock();
        try {
            MetaResultSet first = several.execute(options, (sql, limits) -> executePart(h, sql, remaining, limits));
            return new ExecuteResult(List.of(withoutKeys(h, first)));
        } finally {
            changeLock.unlock();
        }
    }

    private MetaResultSet executePart(StatementHandle h, String sql, Iterator<TypedValue> remaining,
            CallOptions options) {
        StatementHandle part = remaining.hasNext()
                ? prepareAtServer(sql, -1)
                : createStatement(connection.handle);
        runningParts.put(h.id, part.id);
        try {
            List<TypedValue> values = new ArrayList<>();
            while (remaining.hasNext() && values.size() < part.signature.parameters.size()) {
                values.add(remaining.next());
            }
            requireAll(values);
            MetaResultSet result = result(part, callStatement(options, s -> part.signature == null
                    ? s.apply(new Service.PrepareAndExecuteRequest(part.connectionId, part.id, sql, -1, 0))
                    : s.apply(new Service.ExecuteRequest(part, values, 0)))).resultSets.get(0);
            return result.updateCount != -1
                    ? result
                    : MetaResultSet.create(h.connectionId, h.id, false, result.signature,
                            new Frame(0, true, allRows(part, result.firstFrame)));
        } finally {
            runningParts.remove(h.id);
            release(part);
        }
    }

    /** Returns the next result of a text with several statements, or null. */
    MetaResultSet nextResult(StatementHandle h) {
        MultiStatement several = multiStatements.get(h.id);
        return several == null ? null : several.nextResult();
    }

    @Deprecated
    @Override
    public ExecuteResult prepareAndExecute(StatementHandle h, String sql, long maxRowCount, PrepareCallback callback) {
        return prepareAndExecute(h, sql, maxRowCount, -1, callback);
    }

    @Override
    public ExecuteResult prepareAndExecute(StatementHandle h, String sql, long maxRowCount, int maxRowsInFirstFrame,
            PrepareCallback callback) {
        try {
            callback.clear();
            AvaticaStatement statement = statement(h);
            int firstFrameRows = statement == null ? maxRowsInFirstFrame : statement.getFetchSize();
            long maxRows = keys(statement) == null ? maxRowCount : -1;
            MultiStatement several = multiStatement(sql);
            multiStatements.compute(h.id, (id, earlier) -> several);
            ExecuteResult result = several != null
                    ? executeAll(h, several, List.of())
                    : result(h, callStatement(options(statement), s -> s.apply(
                            new Service.PrepareAndExecuteRequest(h.connectionId, h.id, sql, maxRows, firstFrameRows))));
            MetaResultSet first = result.resultSets.get(0);
            callback.assign(first.signature, first.firstFrame, first.updateCount);
            callback.execute();
            return result;
        } catch (SQLException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    @Deprecated
    @Override
    public ExecuteResult execute(StatementHandle h, List<TypedValue> values, long maxRowCount) {
        return execute(h, values, (int) Math.min(Integer.MAX_VALUE, maxRowCount));
    }

    @Override
    public ExecuteResult execute(StatementHandle h, List<TypedValue> values, int maxRowsInFirstFrame) {
        MultiStatement several = multiStatements.get(h.id);
        if (several != null) {
            return executeAll(h, several, values);
        }
        requireAll(values);
        String unsent = unsentTexts.get(h.id);
        StatementHandle sent = new StatementHandle(h.connectionId, h.id, unsent == null
                ? null
                : new Signature(List.of(), unsent, List.of(), Map.of(), CursorFactory.LIST, StatementType.SELECT));
        prepared.add(h.id);
        Service.ExecuteResponse response = callStatement(options(statement(h)),
                s -> s.apply(new Service.ExecuteRequest(sent, values, maxRowsInFirstFrame)));
        if (unsentTexts.remove(h.id) != null && response.results.get(0).signature != null) {
            // Another client may have changed the columns since the signature was cached.
            h.signature = response.results.get(0).signature;
        }
        return result(h, response);
    }

    private static void requireAll(List<TypedValue> values) {
        int unset = values.indexOf(null);
        if (unset >= 0) {
            throw new LinkFailure("07002", "parameter " + (unset + 1) + " is not set", null);
        }
    }

    private ExecuteResult result(StatementHandle h, Service.ExecuteResponse response) {
        if (response.missingStatement) {
            throw new LinkFailure("26000", "the statement no longer exists on the server", null);
        }
        Service.ResultSetResponse r = response.results.get(0);
        note(h, r.firstFrame == null || r.firstFrame.done);
        return new ExecuteResult(List.of(withoutKeys(h, toResult(r))));
    }

    /** Stores the rows as generated keys if the statement wants them, and then returns their number as the update count. */
    private MetaResultSet withoutKeys(StatementHandle h, MetaResultSet result) {
        GeneratedKeys keys = keys(statement(h));
        if (keys == null || result.updateCount != -1) {
            return result;
        }
        List<Object> rows = allRows(h, result.firstFrame);
        keys.keep(result.signature, rows);
        return MetaResultSet.count(result.connectionId, result.statementId, rows.size());
    }

    private List<Object> allRows(StatementHandle h, Frame first) {
        List<Object> rows = new ArrayList<>();
        Frame frame = first;
        frame.rows.forEach(rows::add);
        while (!frame.done) {
            frame = fetch(h, rows.size(), 0);
            frame.rows.forEach(rows::add);
        }
        return rows;
    }

    private static MetaResultSet toResult(Service.ResultSetResponse r) {
        return r.updateCount != -1
                ? MetaResultSet.count(r.connectionId, r.statementId, r.updateCount)
                : MetaResultSet.create(r.connectionId, r.statementId, r.ownStatement, r.signature, r.firstFrame);
    }

    private void note(StatementHandle h, boolean finished) {
        if (finished) {
            heldByServer.remove(h.id);
        } else {
            heldByServer.add(h.id);
        }
    }

    @Override
    public Frame fetch(StatementHandle h, long offset, int fetchMaxRowCount) {
        CallOptions options = statement(h) instanceof StatementWarnings.Owner owner
                ? new CallOptions(0, 0, networkTimeoutMillis, false, owner.warnings()::add)
                : options();
        int rows = statement(h) instanceof FetchSize size && size.hasDefaultFetchSize() ? 0 : fetchMaxRowCount;
        // The server keeps the last frame of a prepared statement, in case its response is lost.
        heldByServer.add(h.id);
        Service.FetchResponse response = callStatement(options,
                s -> s.apply(new Service.FetchRequest(h.connectionId, h.id, offset, rows)));
        if (response.missingStatement || response.missingResults) {
            throw new LinkFailure("24000", "the result set no longer exists on the server", null);
        }
        if (!prepared.contains(h.id) && response.frame.done) {
            note(h, true);
        }
        return response.frame;
    }

    @Override
    public boolean syncResults(StatementHandle h, QueryState state, long offset) {
        throw new LinkFailure("24000", "the result set is no longer available; execute the statement again", null);
    }

    @Override
    public ExecuteBatchResult prepareAndExecuteBatch(StatementHandle h, List<String> sqlCommands) {
        return executeBatch(h, Batch.ofStatements(this, sqlCommands), (part, options) -> callStatement(options,
                s -> s.apply(new Service.PrepareAndExecuteBatchRequest(h.connectionId, h.id, part))).updateCounts);
    }

    @Override
    public ExecuteBatchResult executeBatch(StatementHandle h, List<List<TypedValue>> rows) {
        if (multiStatements.containsKey(h.id)) {
            throw new LinkFailure("0A000", "a batch cannot execute a text with several statements", null);
        }
        rows.forEach(ClientMeta::requireAll);
        GeneratedKeys keys = keys(statement(h));
        boolean hasKeys = keys != null && !h.signature.columns.isEmpty();
        List<Object> keyRows = new ArrayList<>();
        ExecuteBatchResult result = executeBatch(h, Batch.ofRows(this, rows), (part, options) -> {
            long[] counts = callStatement(options,
                    s -> s.apply(new Service.ExecuteBatchRequest(h.connectionId, h.id, part))).updateCounts;
            try {
                keyRows.addAll(hasKeys ? allRows(h, fetch(h, 0, 0)) : List.of());
            } catch (LinkFailure e) {
                throw part.size() < rows.size()
                        ? e
                        : new LinkFailure("08007", "the batch was executed, but its keys were lost: " + e.getMessage(),
                                e);
            }
            return counts;
        });
        if (hasKeys) {
            keys.keep(h.signature, keyRows);
        }
        return result;
    }

    private <T> ExecuteBatchResult executeBatch(StatementHandle h, Batch<T> batch,
            BiFunction<List<T>, CallOptions, long[]> sender) {
        CallOptions options = options(statement(h));
        changeLock.lock();
        batches.put(h.id, batch);
        try {
            return new ExecuteBatchResult(batch.execute(options, sender));
        } finally {
            batches.remove(h.id);
            changeLock.unlock();
        }
    }

    // Metadata

    @Override
    public Map<DatabaseProperty, Object> getDatabaseProperties(ConnectionHandle ch) {
        Map<DatabaseProperty, Object> known = databaseProperties;
        if (known == null) {
            known = call(s -> s.apply(new Service.DatabasePropertyRequest(ch.id))).map;
            databaseProperties = known;
        }
        return known;
    }

    @Override
    public MetaResultSet getCatalogs(ConnectionHandle ch) {
        return toResult(call(s -> s.apply(new Service.CatalogsRequest(ch.id))));
    }

    @Override
    public MetaResultSet getSchemas(ConnectionHandle ch, String catalog, Pat schema) {
        return toResult(call(s -> s.apply(new Service.SchemasRequest(ch.id, catalog, schema.s))));
    }

    @Override
    public MetaResultSet getTables(ConnectionHandle ch, String catalog, Pat schema, Pat table, List<String> types) {
        // A null in the list is the type of no table.
        List<String> named = types == null ? null : types.stream().map(type -> type == null ? "" : type).toList();
        return toResult(call(s -> s.apply(new Service.TablesRequest(ch.id, catalog, schema.s, table.s, named))));
    }

    @Override
    public MetaResultSet getTableTypes(ConnectionHandle ch) {
        return toResult(call(s -> s.apply(new Service.TableTypesRequest(ch.id))));
    }

    @Override
    public MetaResultSet getTypeInfo(ConnectionHandle ch) {
        return toResult(call(s -> s.apply(new Service.TypeInfoRequest(ch.id))));
    }

    @Override
    public MetaResultSet getColumns(ConnectionHandle ch, String catalog, Pat schema, Pat table, Pat column) {
        return toResult(
                call(s -> s.apply(new Service.ColumnsRequest(ch.id, catalog, schema.s, table.s, column.s))));
    }

    /** Avatica has no request for it; our server answers it as a list of tables of this type. */
    @Override
    public MetaResultSet getPrimaryKeys(ConnectionHandle ch, String catalog, String schema, String table) {
        return getTables(ch, catalog, Pat.of(schema), Pat.of(table), List.of("nokv:primary-keys"));
    }

    @Override
    public MetaResultSet getImportedKeys(ConnectionHandle ch, String catalog, String schema, String table) {
        return getCrossReference(ch, null, null, null, catalog, schema, table);
    }

    @Override
    public MetaResultSet getExportedKeys(ConnectionHandle ch, String catalog, String schema, String table) {
        return getCrossReference(ch, catalog, schema, table, null, null, null);
    }

    /** Sends the parent's name in place of the catalog. Both tables are always in one schema. */
    @Override
    public MetaResultSet getCrossReference(ConnectionHandle ch, String parentCatalog, String parentSchema,
            String parentTable, String foreignCatalog, String foreignSchema, String foreignTable) {
        return getTables(ch, parentTable, Pat.of(foreignSchema == null ? parentSchema : foreignSchema),
                Pat.of(foreignTable), List.of("nokv:foreign-keys"));
    }

    /** A table is in no catalog, so this is where the server looks for {@code unique}. */
    @Override
    public MetaResultSet getIndexInfo(ConnectionHandle ch, String catalog, String schema, String table, boolean unique,
            boolean approximate) {
        return getTables(ch, unique ? "unique" : null, Pat.of(schema), Pat.of(table), List.of("nokv:index-info"));
    }

    @Override
    public MetaResultSet getFunctions(ConnectionHandle ch, String catalog, Pat schema, Pat name) {
        return getTables(ch, catalog, schema, name, List.of("nokv:functions"));
    }

    /** Sends the pattern of the columns in place of the catalog. */
    @Override
    public MetaResultSet getPseudoColumns(ConnectionHandle ch, String catalog, Pat schema, Pat table, Pat column) {
        return getTables(ch, column.s, schema, table, List.of("nokv:pseudo-columns"));
    }
}
