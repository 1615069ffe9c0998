package io.nokv.sql.exec;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.ClientSession;
import io.nokv.sql.api.SessionLocks;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.api.Topology;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.ObjectNames;
import io.nokv.sql.expr.PathFunctions;
import io.nokv.sql.limit.RowMemory;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One run of a statement. It holds the values that the plan reads, such as parameters and outer rows, and owns the run's {@link #views},
 * {@link #memory}, {@link #cancellation}, {@link #memos} and {@link #paths}. Used by one thread, except for {@link Cancellation#cancel}.
 */
public final class Execution implements Frame, AutoCloseable {
    /**
     * Who runs it and within which bounds.
     *
     * @param zone of the session
     * @param ofPostgres whether the client is one of PostgreSQL
     * @param timeoutNanos 0: none
     * @param memory of all statements
     * @param longScan after so many rows the rest of a scan is divided between two threads
     * @param topology fails for those who may not see it
     * @param settings the session's settings by lower-case name
     * @param administers whether the user is a superuser
     * @param session null in a fragment of another node's statement, as are the locks
     * @param client the client's connection; null in a fragment, and for a caller within the server
     * @param sessions null in a fragment
     */
    public record Terms(String mount, String user, ZoneId zone, boolean ofPostgres, long timeoutNanos,
            MemoryPool memory,
            EffectScope effectScope, int longScan, Supplier<Topology> topology,
            Map<String, String> settings,
            BooleanSupplier administers, SessionState session, SessionLocks locks, ClientSession client,
            SessionRegistry.Access sessions, ObjectNames objectNames,
            Workspace workspace) {}

    private final LocalNamespace namespace;
    private final Ports ports;
    private final Terms terms;
    private final Object[] parameters;
    private final Object[][] outerRows;
    private final Map<Integer, List<Object[]>> workTables = new TreeMap<>();
    private final StatementViews views;
    private final StatementMemory memory;
    private final Cancellation cancellation;
    private final Memos memos;
    private final PathFunctions paths = new StatementPaths(this);
    /** The accounts of {@link #memory}, copied because operators read them for each row. */
    private final MemoryBudget budget;
    private final RowMemory rowMemory;
    private final boolean isDivisible;
    private final boolean isPart;
    private long nowMillis;
    private long statementMillis;
    /** By slot, the values of the subqueries that the statement's node has sent with a fragment. */
    private Map<Integer, Object> receivedSubQueries = Map.of();
    /** The scan that {@link #open} is opening, and its input; null otherwise. */
    private Fragment.Scan slicedScan;
    private ScanExtent.Slice slice;

    /** @param view the view that the statement reads; the caller closes it */
    public Execution(LocalNamespace namespace, NamespaceView view, Ports ports, Terms terms, Object[] parameters,
            OuterSlots outerSlots) {
        this.namespace = namespace;
        this.ports = ports;
        this.terms = terms;
        this.parameters = parameters;
        this.outerRows = new Object[outerSlots.count()][];
        this.views = new StatementViews(namespace, view);
        this.memory = new StatementMemory(terms.memory(), ports.memory());
        this.cancellation = new Cancellation(ports.clock(), ports.scheduler(), terms.timeoutNanos());
        this.memos = new Memos(outerSlots.count(), memory, this::requireEffectsAllowed);
        this.budget = memory.budget;
        this.rowMemory = memory.rows;
        this.isDivisible = !outerSlots.ofSubQueries() && !(view instanceof NamespaceTxn);
        this.isPart = false;
        this.statementMillis = ports.clock().wallMillis();
        this.nowMillis = terms.session() == null ? statementMillis : terms.session().nowMillis(statementMillis);
    }

    private Execution(Execution whole) {
        this.namespace = whole.namespace;
        this.ports = whole.ports;
        this.terms = whole.terms;
        this.parameters = whole.parameters;
        // A scan within the lookup of a join reads that lookup's left row.
        this.outerRows = whole.outerRows.clone();
        this.views = new StatementViews(whole.views);
        this.memory = whole.memory.part();
        this.cancellation = new Cancellation(whole.cancellation);
        this.memos = new Memos(0, memory, this::requireEffectsAllowed);
        this.budget = memory.budget;
        this.rowMemory = memory.rows;
        this.isDivisible = false;
        this.isPart = true;
        this.nowMillis = whole.nowMillis;
        this.statementMillis = whole.statementMillis;
    }

    /** Returns whether another thread can run a part. Only one thread can see the changes of a transaction, or run subqueries. */
    boolean isDivisible() {
        return isDivisible;
    }

    /** Returns an execution of the same statement and version for another thread, which closes it. */
    Execution part() {
        return new Execution(this);
    }

    /** Returns whether this is a part of a parallel scan, which runs on another thread than the statement. */
    public boolean isPart() {
        return isPart;
    }

    public StatementViews views() {
        return views;
    }

    public StatementMemory memory() {
        return memory;
    }

    public Cancellation cancellation() {
        return cancellation;
    }

    public Memos memos() {
        return memos;
    }

    @Override
    public PathFunctions paths() {
        return paths;
    }

    /** Returns the budget of the rows that operators keep, which is closed with the execution. */
    public MemoryBudget budget() {
        return budget;
    }

    @Override
    public RowMemory rowMemory() {
        return rowMemory;
    }

    @Override
    public void tick() {
        cancellation.tick();
    }

    /** Counts rows that a scan has read, or pairs that a join has compared, whether or not they match. Each adds one unit of {@link ReadCost}. */
    public void examine(int rows) {
        views.examine(rows);
    }

    /** Counts several cheap rows at once. */
    public void tick(int rows) {
        cancellation.tick(rows);
    }

    @Override
    public Object once(Expr constant) {
        return memos.constant(constant, this);
    }

    @Override
    public long versionAsOf(long millis) {
        return views.versionAsOf(millis, statementMillis, ports.clock());
    }

    /** Opens {@code operator} so that {@code scan}, which it must open at once, reads {@code input}. */
    public Cursor open(Operator operator, ReadRequest request, Fragment.Scan scan, ScanExtent.Slice input) {
        Fragment.Scan outerScan = slicedScan;
        ScanExtent.Slice outer = slice;
        slicedScan = scan;
        slice = input;
        try {
            return operator.open(this, request);
        } finally {
            slicedScan = outerScan;
            slice = outer;
        }
    }

    /** Returns whether {@link #open} is giving an input to some scan. */
    public boolean hasSlice() {
        return slice != null;
    }

    /** Returns the input that {@link #open} gives to {@code scan}, or null. */
    public ScanExtent.Slice slice(Fragment.Scan scan) {
        return scan == slicedScan ? slice : null;
    }

    public Object[] parameters() {
        return parameters;
    }

    /** Adopts the times of the statement whose fragment this executes. */
    public void adopt(long now, long statement) {
        nowMillis = now;
        statementMillis = statement;
    }

    /** Adopts the values of that statement's subqueries, by their slots. A value may be null. */
    public void adoptSubQueries(Map<Integer, Object> values) {
        receivedSubQueries = values;
    }

    /** Returns the adopted values of subqueries. The map is empty unless this executes a fragment. */
    public Map<Integer, Object> receivedSubQueries() {
        return receivedSubQueries;
    }

    Scheduler scheduler() {
        return ports.scheduler();
    }

    public long monotonicNanos() {
        return ports.clock().monotonicNanos();
    }

    public Terms terms() {
        return terms;
    }

    public Topology topology() {
        return terms.topology().get();
    }

    public int longScan() {
        return terms.longScan();
    }

    public long parameterBytes() {
        return MemoryBudget.weight(parameters);
    }

    public void setOuter(int slot, Object[] row) {
        outerRows[slot] = row;
    }

    public void setWorkTable(int slot, List<Object[]> rows) {
        workTables.put(slot, rows);
    }

    /** The last round of a recursive query. */
    public List<Object[]> workTable(int slot) {
        return workTables.get(slot);
    }

    public LocalNamespace namespace() {
        return namespace;
    }

    /** Gives the last parameters other values, for the next query by them. */
    public void bindLast(Object[] values) {
        System.arraycopy(values, 0, parameters, parameters.length - values.length, values.length);
    }

    @Override
    public Object parameter(int index) {
        return parameters[index];
    }

    @Override
    public Object[] outer(int slot) {
        return outerRows[slot];
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }

    @Override
    public long statementMillis() {
        return statementMillis;
    }

    @Override
    public long clockMillis() {
        return Math.max(statementMillis, ports.clock().wallMillis());
    }

    @Override
    public String mount() {
        return terms.mount();
    }

    @Override
    public String user() {
        return terms.user();
    }

    @Override
    public ZoneId zone() {
        return terms.zone();
    }

    @Override
    public String setting(String name) {
        return terms.settings().get(name);
    }

    @Override
    public boolean isOfPostgres() {
        return terms.ofPostgres();
    }

    @Override
    public ObjectNames objectNames() {
        return terms.objectNames();
    }

    @Override
    public void close() {
        memos.close();
        views.close();
        memory.close();
    }

    private void requireEffectsAllowed(TableFunction function) {
        terms.effectScope().admit(function);
        if (terms.effectScope() == EffectScope.BEFORE_FIRST_CHANGE && !memos.hasRunEffect()) {
            terms.session().notice(function + " commits by itself; a rollback of this transaction does not undo it");
        }
        acquireDeferredLocks();
        tickOfEffect();
    }

    /** Acquires the statement's {@linkplain NamespaceTxn#deferLocks deferred locks} before a step that a rollback would not undo. Fails with 40001. */
    public void acquireDeferredLocks() {
        NamespaceTxn txn = views.transaction();
        if (txn != null && !txn.acquireDeferredLocks()) {
            throw SqlState.CONFLICT
                    .failure("could not serialize access due to concurrent update; run the statement again");
        }
    }

    /** Counts one step of a change that commits by itself. It also fails if the session has lost an advisory lock. */
    public void tickOfEffect() {
        tick();
        if (terms.locks() != null) {
            terms.locks().requireNotLost();
        }
    }
}
