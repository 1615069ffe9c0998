package io.nokv.sql.engine;

import io.nokv.base.port.StatementScope;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.SessionLock;
import io.nokv.fsmeta.api.User;
import io.nokv.sql.api.ClientSession;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.DirectChange;
import io.nokv.sql.api.Notifications;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SessionLocks;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlEngine.SessionOptions;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.TableLock;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.change.ChangePart;
import io.nokv.sql.change.IndexChanges;
import io.nokv.sql.change.UserChanges;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.expr.ParameterValues;
import io.nokv.sql.expr.RelativeTimes;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.ParsedStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.ReturningClause;
import io.nokv.sql.parse.UserStatement;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.pgcatalog.AssignedSequences;
import io.nokv.sql.pgcatalog.JdbcCatalog;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.type.Dialect;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The executor of a session. A planned statement passes {@link #bindAndRun}, {@link #chooseAttempt} and {@link #runPlan}. The state of the transaction
 * decides what a query reads, unless the session has pinned a snapshot:
 *
 * <pre>
 * State          A query reads                             BEGIN   A change         COMMIT, ROLLBACK
 * no block       its own view of the latest version        clean   commits itself   no block
 * clean block    its own view of the transaction's version         dirty            no block
 * dirty block    through the transaction                           dirty            no block
 * </pre>
 *
 * <p>Invariant: an open result never sees a change that was made after its query began. A result with its own view cannot, and may outlive the
 * transaction. The remaining rows of any other result are buffered before the next change, and before the transaction ends.
 *
 * <p>For example, in {@code BEGIN; SELECT a; INSERT 1; SELECT b; INSERT 2; COMMIT}, the client fetches both results last. Result a streams from its
 * view, and has neither row. Result b was buffered before the second INSERT, and has only row 1.
 */
final class SessionExecutor implements SqlExecutor {
    /** The rows of a batch that run one by one before the next attempt to join them. */
    private static final int SINGLE_ROWS = 128;

    private final NokvSqlEngine engine;
    private final LocalNamespace namespace;
    private final SessionContext context;
    private final ActiveStatements active;
    private final SessionTransaction transaction;
    private final SessionChanges changes;
    private final SessionBatches batches;
    private final SessionPlans plans;
    private final SharedPlans sharedPlans;
    private final TempCommands tempCommands;
    private boolean inBatch;
    private boolean copies;
    /** Whether the next execution is a later row of a batch. All its rows start from one version. */
    private boolean continuesBatch;
    /** The scope of the last preparation, or of the last execution in a batch. */
    private StatementScope lastScope = new StatementScope();
    /** The result of the last preparation, until the next execution. */
    private @Nullable PreparedSql lastPrepared;
    private boolean joinsPreparation;
    private boolean closed;

    /**
     * @param namespace as the session may see it
     * @param administers whether it is one of an administrator at present
     */
    SessionExecutor(NokvSqlEngine engine, SessionOptions options, LocalNamespace namespace,
            BooleanSupplier administers, boolean usesRe2) {
        this.engine = engine;
        this.namespace = namespace;
        this.context = new SessionContext(engine, options, namespace, administers, usesRe2);
        this.active = context.active;
        this.transaction = context.transaction;
        this.plans = new SessionPlans(context);
        this.sharedPlans = new SharedPlans(context, plans);
        this.changes = new SessionChanges(context, plans);
        this.batches = new SessionBatches(context, plans, changes, this::bind);
        this.tempCommands = new TempCommands(context.temporary, plans);
    }

    @Override
    public void attach(SessionState state) {
        context.attach(state);
    }

    @Override
    public void attach(ClientSession client) {
        context.attach(client);
    }

    @Override
    public SessionLock.State locks(@Nullable List<SessionLock> contended) {
        return context.engine.unrestricted().rowLocks().locksOf(context.lockId, contended);
    }

    @Override
    public PreparedSql prepare(String sql, List<Column.Type> declared) {
        requireOpen();
        joinsPreparation = false;
        lastPrepared = null;
        lastScope = new StatementScope();
        PreparedSql prepared = lastScope.run(() -> plan(sql, declared));
        lastPrepared = prepared;
        return prepared;
    }

    @Override
    public void joinPreparation() {
        joinsPreparation = true;
    }

    @Override
    public void leavePreparation() {
        joinsPreparation = false;
    }

    /** Runs a query or a change with its scope. The rows of a batch in a transaction count as one statement. */
    @SuppressWarnings("ReferenceEquality") // An equal statement may have been prepared earlier.
    private <T> T inScope(PreparedSql statement, Supplier<T> work) {
        boolean continues = (joinsPreparation && statement == lastPrepared)
                || (continuesBatch && transaction.inBlock());
        joinsPreparation = false;
        lastPrepared = null;
        lastScope = continues ? lastScope : new StatementScope();
        // Definitions, and calls of setval, read the catalog after their own commits.
        Prepared planned = statement instanceof SharedStatement shared
                ? shared.shared()
                : statement instanceof Prepared own ? own : null;
        return planned == null || planned.setsSequence() ? work.get() : lastScope.run(work);
    }

    private PreparedSql plan(String sql, List<Column.Type> declared) {
        return switch (StatementParser.definition(sql)) {
            case ParsedStatement.RestatedSetting _ -> new RestatedSetting(sql);
            case UserStatement statement -> new PreparedUserStatement(statement);
            case IndexStatement statement -> new PreparedIndexStatement(sql, statement);
            case RelationStatement.CreateTableAs table ->
                withQuery(sql, table, plans.prepareStatement(table.query(), declared));
            case RelationStatement statement ->
                new PreparedRelationStatement(sql, statement, null,
                        Definitions.mayBeSessionLocal(statement, tempCommands));
            case null,
                    default ->
                sql != null && declared.isEmpty() && !SessionPlans.requestsKeys(sql)
                        ? sharedPlans.prepare(sql)
                        : plans.withGeneratedKeys(plans.prepareStatement(sql, declared));
        };
    }

    @Override
    public PreparedSql retype(PreparedSql statement, List<Column.Type> declared) {
        requireOpen();
        return switch (statement) {
            case Prepared prepared -> plans.retype(prepared, declared);
            case PreparedRelationStatement table when table.query() != null ->
                withQuery(table.sql(), table.statement(), plans.retype(table.query(), declared));
            default -> statement;
        };
    }

    private PreparedSql withQuery(String sql, RelationStatement createTable, Prepared query) {
        return new PreparedRelationStatement(sql, createTable, query,
                Definitions.mayBeSessionLocal(createTable, tempCommands)
                        && !query.plan().hasPart(ChangePart::changesNamespace));
    }

    @Override
    public void checkSyntax(String sql) {
        requireOpen();
        engine.checkSyntax(sql, active::isEnding);
    }

    @Override
    public SqlResult execute(PreparedSql statement, List<Object> parameters, long statementId, long maxRows,
            long timeoutMillis) {
        requireOpen();
        return inScope(statement, () -> dispatch(statement, parameters, statementId, maxRows, timeoutMillis));
    }

    private SqlResult dispatch(PreparedSql statement, List<Object> parameters, long statementId, long maxRows,
            long timeoutMillis) {
        try {
            context.beginStatement(continuesBatch);
            continuesBatch = inBatch;
            return switch (statement) {
                case DirectChange change -> StatementTime.limit(engine.ports().clock(), timeoutMillis,
                        () -> changes.changeDirectly(change, statementId, timeoutMillis));
                case RestatedSetting set -> set.execute(context);
                case PreparedUserStatement prepared -> changeUsers(prepared.statement(), statementId, timeoutMillis);
                case PreparedIndexStatement prepared -> changeIndexes(prepared.statement(), statementId, timeoutMillis);
                case PreparedRelationStatement prepared -> StatementTime.limit(engine.ports().clock(), timeoutMillis,
                        () -> define(prepared, parameters, statementId, timeoutMillis));
                case SharedStatement shared -> {
                    ParameterValues.requireCount(parameters, shared.parameters());
                    yield plans.run(shared, shared.rows(), each -> bind(shared.rows().getFirst(), each.plan()),
                            each -> bindAndRun(each, each.parameters().isEmpty() ? List.of(parameters) : shared.rows(),
                                    statementId, maxRows, timeoutMillis));
                }
                default -> plans.run(statement, List.of(parameters), each -> bind(parameters, each.plan()),
                        each -> bindAndRun(each, List.of(parameters), statementId, maxRows, timeoutMillis));
            };
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            throw ConflictPaths.named(SqlErrors.of(e), namespace, mount());
        }
    }

    @Override
    public long[] executeBatch(PreparedSql statement, List<List<Object>> rows, long statementId, long timeoutMillis) {
        inBatch = true;
        try {
            long[] counts = new long[rows.size()];
            int done = 0;
            // A statement may read rows that it then leaves to the next one, and a rejected one has read all in vain. The window bounds that work.
            for (int window = counts.length; done < counts.length;) {
                int end = Math.min(counts.length, done + window);
                try {
                    long[] together = executeTogether(statement, rows.subList(done, end), statementId, timeoutMillis);
                    System.arraycopy(together, 0, counts, done, together.length);
                    done += together.length;
                    window = Math.max(SINGLE_ROWS, 2 * together.length);
                    for (int left = together.length < MIN_JOINED_ROWS ? SINGLE_ROWS : 0; left > 0
                            && done < end; left--) {
                        try (SqlResult result = execute(statement, rows.get(done), statementId, 0, timeoutMillis)) {
                            counts[done] = result.updateCount();
                        }
                        done++;
                    }
                } catch (SqlFailure e) {
                    throw e.inBatchRow(done);
                }
            }
            return counts;
        } finally {
            inBatch = false;
            continuesBatch = false;
        }
    }

    @Override
    public long[] executeTogether(PreparedSql statement, List<List<Object>> rows, long statementId,
            long timeoutMillis) {
        requireOpen();
        if (!(statement instanceof Prepared prepared) || !transaction.inBlock()
                || !SessionBatches.canJoin(prepared.plan(), rows.size(), copies)) {
            return new long[0];
        }
        return inScope(prepared, () -> {
            translated(() -> context.beginStatement(continuesBatch));
            continuesBatch = inBatch;
            return batches.execute(prepared, rows, copies, statementId, timeoutMillis);
        });
    }

    @Override
    public long[] copy(PreparedSql insert, List<List<Object>> rows, boolean continues, long statementId,
            long timeoutMillis) {
        continuesBatch = continues;
        copies = true;
        transaction.pendingChecks.setCopying(true);
        try {
            return executeBatch(insert, rows, statementId, timeoutMillis);
        } finally {
            copies = false;
            transaction.pendingChecks.setCopying(false);
        }
    }

    /** @param rows the parameters; several lists only for the rows of a shared INSERT */
    private SqlResult bindAndRun(Prepared prepared, List<List<Object>> rows, long statementId, long maxRows,
            long timeoutMillis) {
        PlannedStatement plan = rows.size() == 1
                ? prepared.plan()
                : prepared.plan().forEachRow(rows.stream().map(row -> convert(row, prepared.plan())).toList());
        Run run = new Run(transaction.inBlock() ? plan.inBlock() : plan, bind(rows.getFirst(), plan), statementId,
                maxRows,
                timeoutMillis);
        if (plan.isVolatile() && !plan.changes() && !plan.locks() && !plan.claims()
                && prepared.setsSequence()) {
            return queryWithSetval(run);
        }
        return OutageWait.appliesTo(context, run)
                ? OutageWait.run(context, run, each -> chooseAttempt(prepared, each))
                : chooseAttempt(prepared, run);
    }

    /** Limits the work of a statement if the current thread must not wait or work for long. */
    private SqlResult chooseAttempt(Prepared prepared, Run run) {
        if (WaitFree.isHere() && !prepared.isBrief()) {
            if (engine.isOfCluster()) {
                // Most scans would wait for another node.
                prepared.wasLong().set(true);
                WaitFree.refuse();
            }
            return query(run, execution -> new LoopAttempt(prepared, execution));
        }
        if (SpeculativeAttempt.appliesTo(context, prepared)) {
            return SpeculativeAttempt.run(prepared, () -> runPlan(run));
        }
        return prepared.startsShort(transaction.holdsRowLocks()) && !engine.ports().scheduler().mayWorkLong()
                ? ShortAttempt.run(context, run, this::runPlan)
                : runPlan(run);
    }

    private Object[] convert(List<Object> parameters, PlannedStatement plan) {
        Object[] bound = ParameterValues.bind(
                RelativeTimes.resolve(parameters, plan.parameters(),
                        () -> context.state().nowMillis(engine.ports().clock().wallMillis()),
                        context.state().zone()),
                plan.parameters(), context.state().zone(),
                engine.serverMemory().rows());
        for (int i = 0; i < bound.length; i++) {
            if (bound[i] != null && plan.parameters().get(i).hasTimes()) {
                bound[i] = TimeValues.toMicros(plan.parameters().get(i), bound[i]);
            }
        }
        return bound;
    }

    private Object[] bind(List<Object> parameters, PlannedStatement plan) {
        Object[] bound = convert(parameters, plan);
        return plan.hasPart(part -> part.returning() != null)
                ? Arrays.copyOf(bound, bound.length + ReturningClause.PARAMETERS)
                : bound;
    }

    private SqlResult runPlan(Run run) {
        PlannedStatement plan = run.plan();
        return StatementTime.limit(engine.ports().clock(), run.timeoutMillis(),
                () -> plan.changes()
                        ? changes.change(run)
                        : plan.locks() || plan.claims() ? changes.lockingQuery(run) : query(run, plan.operator()));
    }

    /** Runs a query to its end, and then stores the sequences that it has set. */
    private SqlResult queryWithSetval(Run run) {
        WaitFree.refuse();
        AssignedSequences assigned = new AssignedSequences();
        QueryResult result = (QueryResult) context.assigning(assigned, () -> runPlan(run));
        try {
            result.complete();
            if (!assigned.byName().isEmpty()) {
                StatementTime.limit(engine.ports().clock(), run.timeoutMillis(),
                        () -> definitions(run.statementId(), run.timeoutMillis())
                                .ofSequences(sequences -> assigned.byName().forEach(sequences::set)));
            }
            return result;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            result.close();
            throw e;
        }
    }

    private SqlResult query(Run run, Operator operator) {
        NamespaceView own = context.ownView();
        Execution execution = null;
        try {
            execution = context.start(run, own == null ? transaction.begin() : own);
            return active.result(run, execution, operator.open(execution), own);
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            if (execution != null) {
                active.ended(run.statementId(), execution);
            }
            if (own != null) {
                own.close();
            }
            throw e;
        }
    }

    // ---- definitions ------------------------------------------------------------------------------------------

    private SqlResult define(PreparedRelationStatement prepared, List<Object> parameters, long statementId,
            long timeoutMillis) {
        Definitions definitions = definitions(statementId, timeoutMillis);
        return prepared.statement() instanceof RelationStatement.CreateTableAs table
                ? plans.run(prepared.query(), List.of(parameters), query -> bind(parameters, query.plan()),
                        query -> definitions.create(table, query, bind(parameters, query.plan())))
                : definitions.apply(prepared.statement());
    }

    void migrate(Mount mount, Dialect dialect) {
        command(0, 0, run -> new DefinitionMigration(context, run, dialect).apply(mount));
    }

    private Definitions definitions(long statementId, long timeoutMillis) {
        return new Definitions(context, plans, changes, statementId, timeoutMillis);
    }

    private SqlResult changeUsers(UserStatement statement, long statementId, long timeoutMillis) {
        transaction.requireImmediate("users");
        UserChanges.apply(statement, namespace, mount(), context.state()::notice);
        if (statement instanceof UserStatement.DropOwned drop && isAdministrator()) {
            definitions(statementId, timeoutMillis).ofGrants(grants -> grants.revokeAll(drop.users()));
        }
        return new UpdateResult(0);
    }

    private SqlResult changeIndexes(IndexStatement statement, long statementId, long timeoutMillis) {
        if (definitions(statementId, timeoutMillis).apply(statement)) {
            return new UpdateResult(0);
        }
        transaction.requireImmediate("indexes");
        try (NamespaceView view = namespace.view(0)) {
            Execution execution = context.start(statementId, timeoutMillis, view);
            try {
                IndexChanges.apply(statement, namespace, mount(), engine.ports().scheduler(),
                        execution.cancellation()::tickOfWait);
            } finally {
                active.ended(statementId, execution);
            }
            return new UpdateResult(0);
        }
    }

    // ---- transactions -----------------------------------------------------------------------------------------

    @Override
    public boolean cancel(long statementId) {
        return active.cancel(statementId);
    }

    @Override
    public void cancelAll() {
        active.cancelAll();
    }

    @Override
    public void begin() {
        transaction.beginBlock();
    }

    @Override
    public void lockTables(List<TableLock> tables, long statementId, long timeoutMillis) {
        command(statementId, timeoutMillis, run -> new TableLocking(context, plans, run).lock(tables));
    }

    @Override
    public void setConstraints(List<String> names, boolean deferred, long statementId, long timeoutMillis) {
        command(statementId, timeoutMillis,
                run -> new SessionConstraints(context, plans).setMode(names, deferred, run));
    }

    @Override
    public void checkConstraints(boolean all, long statementId, long timeoutMillis) {
        if (!transaction.pendingChecks.isEmpty()) {
            command(statementId, timeoutMillis, run -> {
                context.advanceForStatement(false);
                run.checking(() -> run.checkPending(all));
            });
        }
    }

    private void command(long statementId, long timeoutMillis, Consumer<DefinitionRun> work) {
        translated(() -> work.accept(new DefinitionRun(context, plans, statementId, timeoutMillis)));
    }

    @Override
    public void commit(long statementId) {
        // The version of an earlier preparation lacks this commit.
        lastPrepared = null;
        translated(() -> new StatementScope().run(() -> {
            transaction.commit(statementId, engine.ports());
            return true;
        }));
    }

    @Override
    public void rollback() {
        translated(() -> transaction.rollback());
    }

    @Override
    public void discardSequences() {
        context.temporary.discardSequences();
    }

    @Override
    public void discardTemporary() {
        translated(() -> changes.changeTemporary(() -> TempSchema.EMPTY));
    }

    @Override
    public int savepoint() {
        requireOpen();
        try {
            return transaction.savepoint();
        } catch (RuntimeException e) {
            throw SqlErrors.of(e);
        }
    }

    @Override
    public void rollbackTo(int savepoint) {
        translated(() -> transaction.rollbackTo(savepoint));
    }

    private void translated(Runnable work) {
        requireOpen();
        try {
            work.run();
        } catch (RuntimeException e) {
            throw ConflictPaths.named(SqlErrors.of(e), namespace, mount());
        }
    }

    @Override
    public boolean hasVersion() {
        return transaction.ifBegun() != null;
    }

    @Override
    public SessionLocks advisoryLocks() {
        return context.advisoryLocks;
    }

    @Override
    public Map<String, String> userSettings() {
        String principal = context.options().principal();
        try {
            User user = principal == null || principal.isEmpty()
                    ? null
                    : namespace.users().find(Principals.name(principal));
            return user == null ? Map.of() : user.settings();
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
    }

    @Override
    public boolean isReplica() {
        return namespace.isReadOnly();
    }

    @Override
    public boolean holdsRowLocks() {
        return transaction.holdsRowLocks();
    }

    @Override
    public boolean hasTemporaryObjects() {
        TempSchema schema = context.temporary.current();
        return !schema.tables().isEmpty() || !schema.definitions().views().isEmpty() || !schema.sequences().isEmpty();
    }

    @Override
    public TemporarySpace scratch() {
        return engine.scratch();
    }

    @Override
    public boolean isAdministrator() {
        return context.administers.getAsBoolean();
    }

    private String mount() {
        return context.options().mount();
    }

    @Override
    public SqlCatalog catalog() {
        try {
            List<ViewDefinition> views = new SessionViews(context).definitions().all();
            return context.read(view -> JdbcCatalog.read(view, mount(), context.searchPath(), views,
                    context.temporary.current().definitions()));
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
    }

    @Override
    public Notifications listen(String directory) {
        requireOpen();
        return SubtreeNotifications.open(namespace, directory, mount());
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
        active.closeResults();
        context.temporary.close();
        transaction.close();
        context.advisoryLocks.close();
    }
}
