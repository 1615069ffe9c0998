package io.nokv.sql.engine;

import io.nokv.base.format.FormatFeature;
import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.ClientSession;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.api.SqlEngine.SessionOptions;
import io.nokv.sql.api.Topology;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.EffectScope;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.OuterSlots;
import io.nokv.sql.exec.SelectedPaths;
import io.nokv.sql.exec.tree.PublishingTransaction;
import io.nokv.sql.lock.SequenceTableLocks;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.pgcatalog.AssignedSequences;
import io.nokv.sql.pgcatalog.CatalogNames;
import io.nokv.sql.relation.TableUses;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state that all statements of a session share. It starts their executions, and chooses the version that they read. */
final class SessionContext {
    final NokvSqlEngine engine;
    final LocalNamespace namespace;
    final BooleanSupplier administers;
    final ActiveStatements active = new ActiveStatements(this::releaseTemporary);
    final SnapshotPin pin = new SnapshotPin(this::state);
    final SharedNames sharedNames = new SharedNames(this);
    final TempTables temporary;
    final SessionTransaction transaction;
    final HeldAdvisoryLocks advisoryLocks;
    /** The identity of the session in the lock table. */
    final long lockId;
    private final SessionOptions options;
    private @Nullable SessionState state;
    /** Null unless the client uses PostgreSQL's protocol. */
    private @Nullable ClientSession client;
    private @Nullable ShortAttempt shortAttempt;
    /** The permanent tables of the running statement, or null. */
    private @Nullable TableUses uses;
    /** The collector of the running statement's calls of setval, or null. */
    private @Nullable AssignedSequences assigned;
    private boolean forbidsStaleReads;
    /** The last statement for which a READ COMMITTED transaction has advanced. */
    private @Nullable StatementScope advancedFor;
    private SearchPath searchPath = SearchPath.PUBLIC_FIRST;
    /** The settings from which {@link #searchPath} was derived. */
    private Map<String, String> settingsOfPath = Map.of();
    /** Whether the stored definitions that name no rules for regular expressions have those of release 0.6.0. */
    final boolean usesRe2;

    SessionContext(NokvSqlEngine engine, SessionOptions options, LocalNamespace namespace,
            BooleanSupplier administers, boolean usesRe2) {
        this.usesRe2 = usesRe2;
        this.engine = engine;
        this.options = options;
        this.namespace = namespace;
        this.administers = administers;
        this.temporary = new TempTables(engine, active::temporaryInUse);
        this.transaction = new SessionTransaction(namespace, temporary, active, pin, this::state);
        this.advisoryLocks = new HeldAdvisoryLocks(this);
        this.lockId = engine.ports().entropy().nextLong();
    }

    private void releaseTemporary() {
        temporary.releaseUnused();
    }

    SessionOptions options() {
        return options;
    }

    SessionState state() {
        return Objects.requireNonNull(state);
    }

    @SuppressWarnings("ReferenceEquality") // Each change of a setting creates a new map.
    SearchPath searchPath() {
        Map<String, String> settings = state().values();
        if (settings != settingsOfPath) {
            searchPath = SearchPath.of(settings);
            settingsOfPath = settings;
        }
        return searchPath;
    }

    void attach(SessionState ofSession) {
        state = ofSession;
    }

    void attach(ClientSession connection) {
        client = connection;
    }

    /** Sets the attempt that limits the executions which start from now on. */
    void setShortAttempt(@Nullable ShortAttempt attempt) {
        shortAttempt = attempt;
    }

    /**
     * Runs a statement so that each of its executions first checks the definitions of its tables and the user's privileges.
     *
     * @param latest whether a query must not read a stale version, which may have an earlier definition
     */
    <T> T using(TableUses tables, boolean latest, Supplier<T> statement) {
        TableUses outer = uses;
        boolean outerLatest = forbidsStaleReads;
        uses = tables;
        forbidsStaleReads = latest;
        try {
            return statement.get();
        } finally {
            uses = outer;
            forbidsStaleReads = outerLatest;
        }
    }

    /** Runs a query that may call setval for permanent sequences. */
    <T> T assigning(AssignedSequences sequences, Supplier<T> query) {
        assigned = sequences;
        try {
            return query.get();
        } finally {
            assigned = null;
        }
    }

    /** Runs a query that is part of another statement, and returns its first row or null. */
    Object @Nullable [] firstRow(Prepared query, Object[] parameters, NamespaceView view, long statementId,
            long timeoutMillis) {
        Execution execution = using(query.tables(), true,
                () -> start(new Run(query.plan(), parameters, statementId, 0, timeoutMillis), view));
        try (Cursor rows = query.plan().operator().open(execution)) {
            return rows.next();
        } finally {
            active.ended(statementId, execution);
        }
    }

    /** Returns whether the database's format has a feature. The statement must have begun a transaction. */
    boolean isActive(FormatFeature feature) {
        return Objects.requireNonNull(transaction.ifBegun()).tables(options.mount()).isActive(feature);
    }

    /** Reads what the session's next statement would see, without beginning a transaction. */
    <T extends @Nullable Object> T read(Function<NamespaceView, T> reader) {
        NamespaceTxn txn = transaction.ifBegun();
        if (txn != null && !pin.isSet()) {
            return txn.unrecorded(() -> reader.apply(txn));
        }
        try (NamespaceView view = namespace
                .view(pin.isSet()
                        ? pin.version(namespace, options.mount(), engine.ports().clock())
                        : StatementScope.currentVersion())) {
            return reader.apply(view);
        }
    }

    /** Returns the permanent tables that the session sees. */
    List<TableDefinition> tables() {
        return read(view -> StoredTables.all(view, options.mount())).stream()
                .filter(table -> table.kind() == TableDefinition.Kind.TABLE).toList();
    }

    /** Returns whether the mount has a table, a sequence or a view that the user cannot see. */
    private boolean hasHiddenRelations(NamespaceView current) {
        if (administers.getAsBoolean()) {
            return false;
        }
        String mount = options.mount();
        long version = current.version();
        LocalNamespace all = engine.unrestricted();
        try (NamespaceView visible = namespace.view(version); NamespaceView whole = all.view(version)) {
            return visible.tables(mount).list().size() < whole.tables(mount).list().size()
                    || namespace.storedViews().list(mount, version).size() < all.storedViews().list(mount, version)
                            .size();
        }
    }

    /** Starts the execution of a plan. The caller ends it through {@link #active}. */
    Execution start(Run run, NamespaceView view) {
        applyIsolation(view);
        if (uses != null) {
            uses.require(view, options.mount());
            if (transaction.inBlock() && !pin.isSet()) {
                uses.forEachRead(table -> transaction.reads.add(table, view.version()));
            }
        }
        // Only a statement that writes to the transaction reads through it before its first change.
        EffectScope effectScope = effectScope(run.plan().changes() || view instanceof NamespaceTxn, run.plan().locks());
        Execution execution = new Execution(namespace, view, engine.ports(),
                terms(run.timeoutMillis(), effectScope), run.parameters(), run.plan().outerSlots());
        if (assigned != null) {
            assigned.attachTo(execution);
        }
        if (run.plan().isVolatile()) {
            SequenceTableLocks.attachTo(execution, engine.ports().clock(), lockId);
        }
        if (run.locks() != null) {
            run.locks().attachTo(execution);
        }
        if (run.plan().publishes() && run.plan().claims() && transaction.inBlock()) {
            new PublishingTransaction(transaction.begin()).attachTo(execution);
        }
        if (run.plan().usesPaths() && view instanceof NamespaceTxn txn
                && (run.locks() != null || run.plan().changes())) {
            SelectedPaths.track(execution, txn);
        }
        if (run.plan().locks() || transaction.holdsRowLocks()) {
            execution.cancellation().expectShort(shortAttempt);
        }
        return active.started(run.statementId(), execution);
    }

    /** Starts an execution without a plan, which only checks for cancellation and the time limit. */
    Execution start(long statementId, long timeoutMillis, NamespaceView view) {
        applyIsolation(view);
        return active.started(statementId,
                new Execution(namespace, view, engine.ports(), terms(timeoutMillis, effectScope(true, false)),
                        new Object[0], OuterSlots.NONE));
    }

    /** Opens the view that a query reads. Returns null if it must read through the transaction. */
    @Nullable
    NamespaceView ownView() {
        if (transaction.inBlock()) {
            transaction.begin();
        }
        if (pin.isSet()) {
            return namespace.view(pin.version(namespace, options.mount(), engine.ports().clock()));
        }
        if (transaction.inBlock()) {
            // A transaction that can never write is serializable at its version.
            return transaction.isDirty() || (isSerializable() && !namespace.isReadOnly())
                    ? null
                    : namespace.view(transaction.begin().version());
        }
        long stalenessMillis = forbidsStaleReads ? 0 : options.maxStalenessMillis();
        return CallContext.current().withMaxStalenessMillis(stalenessMillis)
                .call(() -> namespace.view(stalenessMillis == 0 ? StatementScope.claimVersion() : 0));
    }

    /** Returns whether the transaction must stay at its version, so that a locked row that has changed since is an error. */
    boolean keepsSnapshot() {
        return state().isolation() != SessionState.Isolation.READ_COMMITTED;
    }

    private boolean isSerializable() {
        return state().isolation() == SessionState.Isolation.SERIALIZABLE;
    }

    private void applyIsolation(NamespaceView view) {
        if (view instanceof NamespaceTxn txn && isSerializable()) {
            txn.makeSerializable();
        }
    }

    /** Returns whether each statement of the open transaction reads the latest version. */
    boolean isReadCommitted() {
        return transaction.inBlock() && state().isolation() == SessionState.Isolation.READ_COMMITTED;
    }

    /**
     * Prepares the session for a statement. The transaction moves to the latest version at READ COMMITTED. Within a batch it does so only after it has
     * obtained an advisory lock, so that it sees the changes of the previous holder.
     */
    void beginStatement(boolean continuesBatch) {
        advisoryLocks.beginStatement();
        transaction.beginStatement();
        advanceForStatement(continuesBatch);
    }

    /** Moves to the version of the next statement. The planner also calls it, so that it finds the tables of that version. */
    void advanceForStatement(boolean continuesBatch) {
        boolean hasNewLock = advisoryLocks.takeAcquired();
        StatementScope statement = StatementScope.current();
        boolean hasAdvanced = continuesBatch || (statement != null && statement.equals(advancedFor));
        if ((isReadCommitted() && !hasAdvanced) || (hasNewLock && !keepsSnapshot())) {
            transaction.advance();
            advancedFor = statement;
        }
    }

    long lockTimeoutMillis() {
        return state().lockTimeoutMillis();
    }

    /** @param changes whether the statement changes anything other than by its functions */
    private EffectScope effectScope(boolean changes, boolean locks) {
        if (transaction.isReadOnly()) {
            return EffectScope.READ_ONLY;
        }
        if (!transaction.inBlock()) {
            return locks ? EffectScope.LOCKING_STATEMENT : EffectScope.AUTOCOMMIT;
        }
        if (changes || locks || transaction.isDirty() || transaction.holdsRowLocks()) {
            return EffectScope.AFTER_FIRST_CHANGE;
        }
        return keepsSnapshot() ? EffectScope.REPEATABLE_READ : EffectScope.BEFORE_FIRST_CHANGE;
    }

    private Execution.Terms terms(long timeoutMillis, EffectScope effectScope) {
        return new Execution.Terms(options.mount(), options.user(), state().zone(), options.ofPostgres(),
                Math.max(0, timeoutMillis) * 1_000_000L, engine.memory(), effectScope, longScan(), this::topology,
                state().values(), administers, state(), advisoryLocks, client,
                new SessionRegistry.Access(engine.sessions(), options.principal()),
                new CatalogNames(StoredText::ofExpression, StoredText::ofQuery, this::hasHiddenRelations,
                        new ViewTexts(this)),
                temporary.workspace());
    }

    private int longScan() {
        return "0".equals(state().values().get("max_parallel_workers_per_gather"))
                ? Integer.MAX_VALUE
                : engine.longScan();
    }

    private Topology topology() {
        if (!administers.getAsBoolean()) {
            throw SqlState.NOT_PERMITTED.failure("only an administrator may read the views that describe the cluster");
        }
        return engine.topology();
    }
}
