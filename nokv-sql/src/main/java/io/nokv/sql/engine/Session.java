package io.nokv.sql.engine;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.Backend;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.DirectChange;
import io.nokv.sql.api.Notifications;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlEngine.SessionOptions;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.api.Topology;
import io.nokv.sql.catalog.StoredViewDefinitions;
import io.nokv.sql.change.Changes;
import io.nokv.sql.change.IndexChanges;
import io.nokv.sql.change.TempChanges;
import io.nokv.sql.change.UserChanges;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.OuterSlots;
import io.nokv.sql.expr.ParameterValues;
import io.nokv.sql.parse.Change;
import io.nokv.sql.parse.ControlStatement;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.UserStatement;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.pgcatalog.CatalogNames;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.temp.TempRows;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempWriter;
import io.nokv.sql.type.Dialect;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A session. In a transaction, reads before the first change go to a view of their own at the transaction's version, so
 * their results outlive it; reads after a change go through the transaction, and what is left of them is read into memory
 * before the next change or the end.
 */
final class Session implements SqlSession {
    /** An autocommitted change that loses against others is run again this many times. */
    private static final int MAX_ATTEMPTS = 10;
    private static final long BACKOFF_NANOS = 1_000_000L;

    private final NokvSqlEngine engine;
    private SessionOptions options;
    private final LocalNamespace namespace;
    private final BooleanSupplier administers;
    private final List<QueryResult> open = new ArrayList<>();
    private final Map<Long, Execution> running = new ConcurrentHashMap<>();
    private Map<String, String> settings = Map.of();
    private final TempTables temporary;
    private final StoredViewDefinitions views;
    private final SessionPlans plans;
    private final TempCommands tempCommands;
    private final SnapshotPin pin = new SnapshotPin();
    /** Null unless the client uses PostgreSQL's protocol. */
    private Backend backend;
    private boolean autoCommit = true;
    private boolean readOnly;
    private boolean block;
    private boolean blockReadOnly;
    private NamespaceTxn txn;
    private boolean dirty;
    private boolean closed;
    private volatile boolean ending;

    /**
     * @param namespace as the session may see it
     * @param administers whether it is one of an administrator at present
     */
    Session(NokvSqlEngine engine, SessionOptions options, LocalNamespace namespace, BooleanSupplier administers) {
        this.administers = administers;
        this.engine = engine;
        this.options = options;
        this.namespace = namespace;
        this.readOnly = namespace.isReadOnly();
        this.temporary = new TempTables(engine,
                () -> open.stream().map(result -> result.execution().terms().workspace().temporary()));
        this.views = new StoredViewDefinitions(namespace, options.mount());
        this.plans = new SessionPlans(engine, temporary, views::find, () -> ending);
        this.tempCommands = new TempCommands(temporary, plans);
    }

    @Override
    public PreparedSql prepare(String sql, List<Column.Type> declared) {
        requireOpen();
        return switch (StatementParser.definition(sql)) {
            case UserStatement statement -> new PreparedUserStatement(statement);
            case IndexStatement statement -> new PreparedIndexStatement(sql, statement);
            case RelationStatement statement -> new PreparedRelationStatement(sql, statement,
                    statement instanceof RelationStatement.CreateTableAs table
                            ? plans.prepare(table.query(), declared)
                            : null,
                    tempCommands.handles(statement));
            case null, default -> plans.prepare(sql, declared);
        };
    }

    @Override
    public void checkSyntax(String sql) {
        requireOpen();
        engine.checkSyntax(sql, () -> ending);
    }

    @Override
    public SqlResult execute(PreparedSql statement, List<Object> parameters, long statementId, long maxRows,
            long timeoutMillis) {
        requireOpen();
        if (statement instanceof DirectChange change) {
            return StatementTime.limit(engine.ports().clock(), timeoutMillis,
                    () -> changeDirectly(change, statementId, timeoutMillis));
        }
        if (statement instanceof PreparedUserStatement prepared) {
            return changeUsers(prepared.statement());
        }
        if (statement instanceof PreparedIndexStatement prepared) {
            return changeIndexes(prepared.statement(), statementId, timeoutMillis);
        }
        try {
            if (statement instanceof PreparedRelationStatement prepared) {
                return StatementTime.limit(engine.ports().clock(), timeoutMillis,
                        () -> define(prepared, parameters, statementId, timeoutMillis));
            }
            PlannedStatement plan = plans.current((Prepared) statement).plan();
            if (plan.control() != null) {
                control(plan.control());
                return new UpdateResult(0);
            }
            Object[] bound = ParameterValues.bind(parameters, plan.parameters(),
                    options.zone());
            if (plan.returning() != null && plan.change().table() != null) {
                bound = Arrays.copyOf(bound, bound.length + plan.change().table().keyColumns());
            }
            Run run = new Run(plan, bound, statementId, maxRows, timeoutMillis);
            return StatementTime.limit(engine.ports().clock(), timeoutMillis,
                    () -> plan.change() == null ? query(run) : change(run));
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            throw SqlErrors.of(e);
        }
    }

    // ---- temporary tables and views ----------------------------------------------------------------------------

    private SqlResult define(PreparedRelationStatement prepared, List<Object> parameters, long statementId,
            long timeoutMillis) {
        RelationStatement statement = prepared.statement();
        if (statement instanceof RelationStatement.CreateTableAs table) {
            if (!tempCommands.isNew(table.name(), table.ifNotExists())) {
                return new UpdateResult(0);
            }
            PlannedStatement query = plans.current(prepared.query()).plan();
            Run run = new Run(query, ParameterValues.bind(parameters, query.parameters(), options.zone()), statementId,
                    0,
                    timeoutMillis);
            TempRows empty = tempCommands.create(table, query.columns());
            return changeTemporary(run, new Change(Change.Verb.INSERT, null, empty.table(), List.of(),
                    empty.table().columnNames(), false, null),
                    table.withData() ? query.operator() : _ -> Cursor.empty(), empty);
        }
        if (tempCommands.handles(statement)) {
            changeTemporary(() -> tempCommands.apply(statement));
        } else {
            requireImmediate("stored views");
            new ViewCommands(views, plans).apply(statement);
        }
        return new UpdateResult(0);
    }

    /** Installs the schema that a statement computes. If the statement fails, nothing has changed. */
    private void changeTemporary(Supplier<TempSchema> statement) {
        try {
            if (inBlock()) {
                begin();
            }
            temporary.set(statement.get());
            if (!inBlock()) {
                temporary.commit();
            }
        } finally {
            temporary.releaseUnused();
        }
    }

    private SqlResult changeTemporary(Run run, Change change, Operator query, TempRows target) {
        List<SqlResult> result = new ArrayList<>(1);
        changeTemporary(() -> {
            try (NamespaceView own = run.plan.brief() && txn != null && !pin.isSet() ? null : ownView()) {
                TempWriter writer = new TempWriter(target);
                result.add(returning(run, own == null ? txn : own,
                        execution -> new TempChanges(change, writer, run.plan.returning(), execution).apply(query)));
                return temporary.current().with(writer.finish());
            }
        });
        return result.getFirst();
    }

    /** Checks that a change which is not part of transactions is possible now. */
    private void requireImmediate(String what) {
        if (isReadOnly()) {
            throw SqlState.READ_ONLY_TRANSACTION.failure("cannot change " + what + readOnlyCause());
        }
        if (inBlock()) {
            throw SqlState.ACTIVE_TRANSACTION.failure(what + " change at once and cannot be part of a transaction");
        }
    }

    private String readOnlyCause() {
        return pin.isSet() ? " in a session that is pinned to a snapshot" : " in a read-only transaction";
    }

    private SqlResult changeUsers(UserStatement statement) {
        requireImmediate("users");
        translated(() -> UserChanges.apply(statement, namespace, options.mount()));
        return new UpdateResult(0);
    }

    private SqlResult changeIndexes(IndexStatement statement, long statementId, long timeoutMillis) {
        if (statement instanceof IndexStatement.Drop drop && tempCommands.isTemporary(drop)) {
            changeTemporary(() -> tempCommands.drop(drop));
            return new UpdateResult(0);
        }
        requireImmediate("indexes");
        try (NamespaceView view = namespace.view(0);
                Execution execution = new Execution(namespace, view, engine.ports(), terms(timeoutMillis),
                        new Object[0], OuterSlots.NONE)) {
            running.put(statementId, execution);
            try {
                IndexChanges.apply(statement, namespace, options.mount(), engine.ports().scheduler(),
                        execution::tickOfWait);
            } finally {
                running.remove(statementId, execution);
            }
            return new UpdateResult(0);
        } catch (RuntimeException e) {
            throw SqlErrors.of(e);
        }
    }

    private SqlResult changeDirectly(DirectChange change, long statementId, long timeoutMillis) {
        if (isReadOnly()) {
            throw SqlState.READ_ONLY_TRANSACTION.failure("cannot change files in a read-only transaction");
        }
        int mark = savepoint();
        detachResults();
        try (Execution execution = new Execution(namespace, txn, engine.ports(), terms(timeoutMillis), new Object[0],
                OuterSlots.NONE)) {
            running.put(statementId, execution);
            long count = change.apply(txn, execution::tick, engine.ports().clock().wallMillis());
            dirty |= count != 0;
            return new UpdateResult(count);
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            txn.rollbackTo(mark);
            throw SqlErrors.of(e);
        } finally {
            running.remove(statementId);
        }
    }

    private boolean inBlock() {
        return block || !autoCommit;
    }

    private boolean isReadOnly() {
        return readOnly || pin.isSet() || block && blockReadOnly || namespace.isReadOnly();
    }

    private Execution.Terms terms(long timeoutMillis) {
        SqlFailure effectsRefused = isReadOnly()
                ? SqlState.READ_ONLY_TRANSACTION.failure("snapshots cannot change in a read-only transaction")
                : inBlock()
                        ? SqlState.ACTIVE_TRANSACTION
                                .failure("snapshots are published and retired outside of transactions")
                        : null;
        return new Execution.Terms(options.mount(), options.user(), options.zone(), options.ofPostgres(),
                Math.max(0, timeoutMillis) * 1_000_000L,
                engine.memory(), effectsRefused, longScan(), this::topology, settings, administers, backend,
                CatalogNames.INSTANCE, temporary.workspace());
    }

    private int longScan() {
        return "0".equals(settings.get("max_parallel_workers_per_gather")) ? Integer.MAX_VALUE : engine.longScan();
    }

    private Topology topology() {
        if (!administers.getAsBoolean()) {
            throw SqlState.NOT_PERMITTED.failure("only an administrator may see the nodes of the database");
        }
        return engine.topology();
    }

    /** The arguments of one execution. */
    private record Run(PlannedStatement plan, Object[] parameters, long statementId, long maxRows,
            long timeoutMillis) {}

    /** Begun, and known to {@link #cancel}. */
    private Execution execution(Run run, NamespaceView view) {
        Execution execution = new Execution(namespace, view, engine.ports(), terms(run.timeoutMillis), run.parameters,
                run.plan.outerSlots());
        running.put(run.statementId, execution);
        if (ending) {
            execution.cancel();
        }
        return execution;
    }

    /** Opens the view that a query reads. Returns null if it must read through the transaction. */
    private NamespaceView ownView() {
        if (inBlock()) {
            begin();
        }
        if (pin.isSet()) {
            return namespace.view(pin.version(namespace, options, engine.ports().clock()));
        }
        if (inBlock()) {
            return dirty ? null : namespace.view(txn.version());
        }
        return CallContext.current().withMaxStalenessMillis(options.maxStalenessMillis()).call(() -> namespace.view(0));
    }

    private SqlResult query(Run run) {
        NamespaceView own = ownView();
        NamespaceView view = own == null ? txn : own;
        Execution execution = null;
        try {
            execution = execution(run, view);
            return rows(run, execution, run.plan.operator().open(execution), own);
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            if (execution != null) {
                ended(run, execution);
            }
            if (own != null) {
                own.close();
            }
            throw e;
        }
    }

    /** @param own closed with the result; null when nobody needs to */
    private SqlResult rows(Run run, Execution execution, Cursor cursor, NamespaceView own) {
        QueryResult result = new QueryResult(execution, cursor, own, run.maxRows, run.statementId, this::ended);
        open.add(result);
        return result;
    }

    private void ended(Run run, Execution execution) {
        running.remove(run.statementId, execution);
        execution.close();
    }

    private void ended(QueryResult result) {
        running.remove(result.statementId(), result.execution());
        open.remove(result);
        temporary.releaseUnused();
    }

    private void begin() {
        if (txn == null) {
            txn = namespace.begin();
            dirty = false;
        }
    }

    private void detachResults() {
        for (QueryResult result : List.copyOf(open)) {
            result.detach();
        }
    }

    // ---- changes ----------------------------------------------------------------------------------------------

    private SqlResult change(Run run) {
        Change change = run.plan.change();
        if (change.temporary() != null) {
            return changeTemporary(run, change, run.plan.operator(), temporary.current().rows(change.tableName()));
        }
        if (isReadOnly()) {
            throw SqlState.READ_ONLY_TRANSACTION.failure("cannot change " + change.tableName() + readOnlyCause());
        }
        if (!Changes.isTransactional(change)) {
            return changeRegistry(run);
        }
        if (inBlock()) {
            return changeInBlock(run);
        }
        for (int attempt = 1;; attempt++) {
            SqlResult result = null;
            try (NamespaceTxn alone = namespace.begin()) {
                result = apply(run, alone);
                alone.commit();
                return result;
            } catch (RuntimeException e) {
                if (result != null) {
                    result.close();
                }
                SqlFailure failure = SqlErrors.of(e);
                if (!failure.sqlState().equals(SqlState.CONFLICT.code()) || attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
                long most = BACKOFF_NANOS << Math.min(attempt, 6);
                engine.ports().scheduler().pause(1 + Math.floorMod(engine.ports().entropy().nextLong(), most));
            }
        }
    }

    private SqlResult changeInBlock(Run run) {
        begin();
        detachResults();
        int mark = txn.mark();
        try {
            SqlResult result = apply(run, txn);
            dirty |= result.updateCount() != 0;
            return result;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            txn.rollbackTo(mark);
            throw e;
        }
    }

    private SqlResult apply(Run run, NamespaceTxn into) {
        return returning(run, into,
                execution -> Changes.apply(run.plan.change(), run.plan.operator(), run.plan.returning(),
                        execution, into, engine.ports().clock()));
    }

    /** Runs a change. The rows of RETURNING are in memory before the change is committed. */
    private SqlResult returning(Run run, NamespaceView view, Function<Execution, Changes.Done> change) {
        Execution execution = execution(run, view);
        SqlResult returned = null;
        try {
            Changes.Done done = change.apply(execution);
            if (run.plan.returning() == null) {
                return new UpdateResult(done.count());
            }
            returned = rows(run, execution, Cursor.of(done.returned()), null);
            return returned;
        } finally {
            if (returned == null) {
                ended(run, execution);
            }
        }
    }

    private SqlResult changeRegistry(Run run) {
        Change change = run.plan.change();
        if (inBlock()) {
            throw SqlState.ACTIVE_TRANSACTION.failure(change.table().tableName()
                    + " changes at once and cannot be part of a transaction");
        }
        try (NamespaceView view = namespace.view(0)) {
            Execution execution = execution(run, view);
            try {
                return new UpdateResult(Changes.applyToRegistry(change, run.plan.operator(), execution, namespace));
            } finally {
                ended(run, execution);
            }
        }
    }

    // ---- transactions -----------------------------------------------------------------------------------------

    private void control(ControlStatement statement) {
        switch (statement) {
            case BEGIN, BEGIN_READ_ONLY -> {
                if (block || txn != null) {
                    throw SqlState.ACTIVE_TRANSACTION.failure("a transaction is in progress already");
                }
                block = true;
                blockReadOnly = statement == ControlStatement.BEGIN_READ_ONLY;
            }
            case COMMIT -> {
                if (!inBlock()) {
                    throw SqlState.NO_ACTIVE_TRANSACTION.failure("no transaction is in progress");
                }
                end(true);
            }
            case ROLLBACK -> end(false);
            case DISCARD_TEMP -> changeTemporary(() -> TempSchema.EMPTY);
        }
    }

    private void end(boolean commit) {
        NamespaceTxn ending = txn;
        try {
            if (ending != null) {
                detachResults();
                txn = null;
                if (commit && dirty) {
                    ending.commit();
                }
            }
            if (commit) {
                temporary.commit();
            }
        } finally {
            temporary.rollback();
            block = false;
            blockReadOnly = false;
            dirty = false;
            txn = null;
            if (ending != null) {
                ending.close();
            }
        }
    }

    @Override
    public boolean supportsWaitFreeQueries() {
        return true;
    }

    @Override
    public boolean cancel(long statementId) {
        Execution execution = running.get(statementId);
        if (execution == null) {
            return false;
        }
        execution.cancel();
        return true;
    }

    @Override
    public void cancelAll() {
        ending = true;
        running.values().forEach(Execution::cancel);
    }

    @Override
    public boolean autoCommit() {
        return autoCommit;
    }

    @Override
    public void setAutoCommit(boolean on) {
        requireOpen();
        if (on && inBlock()) {
            translated(() -> end(true));
        }
        autoCommit = on;
    }

    @Override
    public boolean readOnly() {
        return readOnly;
    }

    @Override
    public void setReadOnly(boolean on) {
        requireOpen();
        if (on != readOnly && txn != null) {
            throw SqlState.ACTIVE_TRANSACTION.failure("read-only cannot change within a transaction");
        }
        readOnly = on;
    }

    @Override
    public void commit() {
        requireOpen();
        if (!inBlock()) {
            throw SqlState.INVALID_TRANSACTION_STATE.failure("commit in autocommit mode");
        }
        translated(() -> end(true));
    }

    @Override
    public void rollback() {
        requireOpen();
        translated(() -> end(false));
    }

    @Override
    public void setZone(ZoneId zone) {
        options = options.withZone(zone);
    }

    @Override
    public void setSettings(Map<String, String> settings) {
        plans.setDialect(Dialect.of(settings));
        pin.set(settings);
        this.settings = settings;
    }

    @Override
    public void attach(Backend backend) {
        this.backend = backend;
    }

    @Override
    public int savepoint() {
        requireBlock();
        try {
            begin();
            int mark = txn.mark();
            temporary.savepoint(mark);
            return mark;
        } catch (RuntimeException e) {
            throw SqlErrors.of(e);
        }
    }

    @Override
    public void rollbackTo(int savepoint) {
        requireBlock();
        detachResults();
        txn.rollbackTo(savepoint);
        temporary.rollbackTo(savepoint);
    }

    private void requireBlock() {
        requireOpen();
        if (!inBlock()) {
            throw SqlState.NO_ACTIVE_TRANSACTION.failure("savepoints are for transactions");
        }
    }

    private static void translated(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            throw SqlErrors.of(e);
        }
    }

    @Override
    public boolean inTransaction() {
        return block || txn != null;
    }

    @Override
    public boolean isAdministrator() {
        return administers.getAsBoolean();
    }

    @Override
    public String mount() {
        return options.mount();
    }

    @Override
    public SqlCatalog catalog() {
        return new SessionCatalog(views, temporary).extend(engine.catalog());
    }

    @Override
    public SqlCatalog builtInCatalog() {
        return engine.catalog();
    }

    @Override
    public List<SqlCatalog.Index> indexes() {
        requireOpen();
        return new SessionCatalog(views, temporary).indexes();
    }

    @Override
    public Notifications listen(String directory) {
        requireOpen();
        return SubtreeNotifications.open(namespace, directory, options.mount());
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
        for (QueryResult result : List.copyOf(open)) {
            result.close();
        }
        temporary.close();
        if (txn != null) {
            txn.close();
            txn = null;
        }
    }
}
