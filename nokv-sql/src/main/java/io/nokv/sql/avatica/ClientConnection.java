package io.nokv.sql.avatica;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.port.Clock;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.WaitFree;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.limit.SessionMemory;
import io.nokv.sql.session.Executions;
import io.nokv.sql.session.RecentTexts;
import java.sql.Connection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * One client connection: its session, its statements, its recent answers. Everything but {@link #cancel} is used by the
 * holder of {@link #turns}.
 */
final class ClientConnection {
    /** Statement ids from here on are chosen by the client; such a statement lives as long as its open result. */
    static final int FIRST_CLIENT_MADE_ID = 1 << 30;
    private static final long CANCEL_AGAIN_NANOS = 5_000_000L;
    /** As long as planning may take. */
    private static final long MOST_CANCEL_NANOS = 5_000_000_000L;

    final String id;
    final String principal;
    final SqlSession session;
    final RecentTexts texts = new RecentTexts();
    final TextSignatures signatures = new TextSignatures();
    final OpenOptions options;
    final FairMutex turns;
    final MemoryPool keptFrames;
    final ReplayCache replay;
    final SessionMemory memory;
    /** The number of open sockets on which NoKV's driver has named this connection. */
    final AtomicInteger sockets = new AtomicInteger();

    /** The isolation level that the client has received last, or else the one that the session began with. */
    int reportedIsolation;
    /** Whether a prepared change was autocommitted since the last request that a stock client precedes with its pending settings. */
    boolean mayHaveCommittedEarly;
    /** Whether the running statement is COMMIT, whose failure ends the transaction instead of aborting it. */
    boolean isCommitting;
    /** The timer for the idle timeout that the session has set, or null. */
    Scheduler.Timer idleTimer;
    /** The sequence number of the latest deferred calls that were applied. */
    long appliedDeferredCalls;
    /** Whether a session command may have changed the meaning of a text. {@link SessionHeaders} reports and resets it. */
    boolean ranCommand;
    /** The same as {@link #ranCommand} for a definition, which concerns other sessions too. */
    boolean ranDefinition;
    /** Whether a statement has run since the client last ended a transaction. */
    boolean ranStatement;
    /** Runs when the connection closes. */
    Runnable onClose = () -> {};
    private final MetaOptions limits;
    private final Clock clock;
    private final Scheduler scheduler;
    /** Concurrent only because {@link NokvMeta#isBrief} looks in from outside. */
    private final ConcurrentHashMap<Integer, OpenStatement> statements = new ConcurrentHashMap<>();
    /** Not from 1: a client that reconnects may ask for a statement of an earlier connection with this id. */
    private int lastStatementId;
    /**
     * Whether the client may be in a transaction that this connection, which stands in for an earlier one, knows nothing of.
     * Until it has heard of that, the rest of the transaction must not be executed.
     */
    private boolean transactionLost;
    /** Whether {@link BegunTransactions} or the client's {@link TransactionCookie} records a transaction of this connection. */
    private boolean begun;
    /** Distinguishes this session from others with the same connection id, on any server. */
    private final String sessionTag = UUID.randomUUID().toString();
    /** Of the request that has the turn; null between requests. */
    private volatile RequestContext served;
    /** The statement that it is about; 0: none. */
    private volatile int servedStatement;
    private volatile long usedNanos;
    private volatile Executions.Started lastStatement = new Executions.Started("", 0);
    /** Whether the last request has left a transaction open. */
    private volatile boolean isInTransaction;
    private volatile boolean closed;

    ClientConnection(String id, String principal, SqlSession session, OpenOptions options, MetaOptions limits,
            Clock clock, Scheduler scheduler, MemoryPool keptFrames, MemoryPool sessions, boolean transactionLost) {
        this.id = id;
        this.principal = principal;
        this.session = session;
        reportIsolation();
        this.options = options;
        this.limits = limits;
        this.clock = clock;
        this.scheduler = scheduler;
        this.keptFrames = keptFrames;
        turns = new FairMutex(scheduler);
        replay = new ReplayCache(scheduler, keptFrames);
        memory = new SessionMemory(sessions);
        lastStatementId = (int) ((clock.wallNanos() * 0x9E3779B97F4A7C15L) >>> 35);
        begun = limits.begun().contains(id);
        this.transactionLost = transactionLost || begun;
        touch();
    }

    void touch() {
        usedNanos = clock.monotonicNanos();
    }

    long idleNanos() {
        return clock.monotonicNanos() - usedNanos;
    }

    boolean closed() {
        return closed;
    }

    int nextStatementId() {
        if (++lastStatementId >= FIRST_CLIENT_MADE_ID) {
            lastStatementId = 1;
        }
        return lastStatementId;
    }

    /** Records that a prepared change or a batch has succeeded. */
    void notePreparedChange() {
        mayHaveCommittedEarly = !options.instants() && session.autoCommit() && !session.inTransaction();
    }

    /** Records that a statement is about to run. */
    void noteExecution(PreparedSql plan) {
        ranStatement = true;
        lastStatement = new Executions.Started(plan.sql(), clock.wallMillis());
        if (!plan.isDataStatement() && plan.kind() != PreparedSql.Kind.CONTROL) {
            ranCommand = true;
            ranDefinition |= plan.kind() == PreparedSql.Kind.CHANGE;
        }
    }

    /** Returns the running or last statement. Callable from any thread. */
    Executions.Started lastStatement() {
        return lastStatement;
    }

    /** Returns the state as {@code pg_stat_activity} names it. Callable from any thread. */
    String state() {
        if (served != null) {
            return "active";
        }
        return isInTransaction ? "idle in transaction" : "idle";
    }

    /** Returns whether a change of the JDBC modes would neither fail nor end anything. */
    boolean isBetweenTransactions() {
        return (session.autoCommit() || !ranStatement) && !transactionLost && !session.inTransaction()
                && !session.holdsLocks() && openCursors() == 0;
    }

    /** Returns how long the session stays open without a request. */
    long idleLimitMillis() {
        long ofServer = (limits.idleNanos() > 0 ? limits.idleNanos() : Long.MAX_VALUE) / 1_000_000;
        return session.idleMillis() > 0 ? Math.min(ofServer, session.idleMillis()) : ofServer;
    }

    /** Prepares or executes a statement. An error aborts the transaction. */
    <T> T runStatement(Function<ClientConnection, T> work) {
        isCommitting = false;
        try {
            return work.apply(this);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            if (!isCommitting && !(e instanceof WaitFree.WouldWait)) {
                session.abortTransaction();
            }
            throw e;
        }
    }

    /** Returns a result in the form in which the client receives values. */
    SqlResult rowsForClient(SqlResult result, List<Column> columns) {
        return options.sendsText()
                ? new TextRows(result, columns, session.zone())
                : JdbcRows.of(result, columns, options);
    }

    void requireTransaction() {
        if (transactionLost) {
            throw Failures.transactionLost("this connection was closed or the server restarted");
        }
    }

    /** The client says that it has none, but does not know of those that begin with a statement. */
    void forgetUnknownTransaction() {
        if (!begun) {
            transactionLost = false;
        }
    }

    /** After each request, before its answer. Our own driver opens no connection again. */
    void noteTransaction() {
        boolean now = !options.instants()
                && (begun && transactionLost
                        || session.autoCommit() && (session.inTransaction() || session.holdsLocks()));
        if (now && !begun) {
            try {
                limits.begun().add(id);
            } catch (RuntimeException e) {
                session.rollback();
                throw e;
            }
        } else if (!now && begun) {
            limits.begun().remove(id);
        }
        begun = now;
    }

    /** The client ends the transaction. */
    void forgetLostTransaction() {
        transactionLost = false;
    }

    /** Ends a lost transaction with a failure. */
    void failLostTransaction() {
        try {
            requireTransaction();
        } finally {
            transactionLost = false;
        }
    }

    /** Registers a statement under {@code id}; 54000 beyond the limit. */
    OpenStatement create(int id) {
        if (statements.size() >= limits.maxStatementsPerConnection()) {
            throw Failures.of("54000", "TOO_MANY_STATEMENTS",
                    "this connection has reached its limit of " + statements.size()
                            + " open statements; close some of them");
        }
        OpenStatement s = new OpenStatement(id, memory.newCharge());
        s.memory.setStatement("", null, 0);
        statements.put(id, s);
        return s;
    }

    /** Null when there is none. */
    OpenStatement find(int id) {
        return statements.get(id);
    }

    void closeStatement(int id) {
        OpenStatement s = statements.remove(id);
        if (s != null) {
            s.memory.close();
            s.closeCursor();
        }
    }

    /** Whether {@code s} reads a few rows outside a transaction, and may be executed again when it has met a wait. */
    boolean needsNoWait(OpenStatement s) {
        PreparedSql prepared = s.prepared;
        return prepared != null && prepared.isPointQuery() && s.cursor == null
                && isOutsideTransaction();
    }

    boolean isOutsideTransaction() {
        return !begun && session.autoCommit() && !session.inTransaction();
    }

    private int openCursors() {
        int open = 0;
        for (OpenStatement s : statements.values()) {
            open += s.hasOpenCursor() ? 1 : 0;
        }
        return open;
    }

    void checkCursors() {
        int open = openCursors();
        if (open >= limits.maxCursorsPerConnection()) {
            throw Failures.of("54000", "TOO_MANY_RESULTS",
                    "this connection has reached its limit of " + open
                            + " open result sets; read them to the end or close them");
        }
    }

    /** A request has the turn. */
    void begin(RequestContext context) {
        served = context;
        session.sendNoticesTo(context.notices());
        touch();
        if (context.session() != null) {
            context.session().applyTo(this);
        }
        if (context.cookie() != null && context.cookie().isOfOtherSession(id, sessionTag)) {
            begun = true;
            transactionLost = true;
            if (session.inTransaction()) {
                // The client has left this transaction and used another server since.
                session.rollback();
            }
        }
    }

    /** The request with the turn executes or reads this statement. */
    void serves(int statementId) {
        servedStatement = statementId;
    }

    /** The request leaves its turn. */
    void end() {
        RequestContext context = served;
        if (context != null && context.cookie() != null) {
            context.cookie().update(id, sessionTag, begun);
        }
        if (context != null && context.session() != null) {
            context.session().report(this);
        }
        isInTransaction = !closed && session.inTransaction();
        served = null;
        servedStatement = 0;
        touch();
    }

    /**
     * Callable from any flow, without the turn. A statement that is still being planned is cancelled when it begins to run;
     * that is waited for.
     */
    boolean cancel(int statementId) {
        return cancelWhile(statementId, () -> true);
    }

    private boolean cancelWhile(int statementId, BooleanSupplier isWanted) {
        for (long waited = 0; isWanted.getAsBoolean(); waited += CANCEL_AGAIN_NANOS) {
            if (session.cancel(statementId)) {
                return true;
            }
            if (servedStatement != statementId || waited > MOST_CANCEL_NANOS) {
                return false;
            }
            scheduler.pause(CANCEL_AGAIN_NANOS);
        }
        return false;
    }

    /** Cancels the statement of the current request, if there is one. Does not wait, and is callable from any thread. */
    void cancelRunning() {
        RequestContext request = served;
        int statement = servedStatement;
        if (request != null && statement != 0) {
            scheduler.execute("jdbc-cancel", () -> cancelWhile(statement, () -> served == request));
        }
    }

    /** Callable from any flow: cancels what runs for {@code context}, if it is this connection's turn. */
    void abandon(RequestContext context) {
        int statement = servedStatement;
        if (served == context && statement != 0) {
            session.cancel(statement);
        }
    }

    /** Closes results and session; whoever gets the turn next finds it closed. */
    void close() {
        if (closed) {
            return;
        }
        closed = true;
        onClose.run();
        try {
            for (Integer id : statements.keySet()) {
                closeStatement(id);
            }
        } finally {
            memory.close();
            replay.close();
            session.close();
        }
    }

    /** Returns the session's isolation level as a constant of JDBC, and records it in {@link #reportedIsolation}. */
    int reportIsolation() {
        reportedIsolation = switch (session.isolation()) {
            case READ_COMMITTED -> Connection.TRANSACTION_READ_COMMITTED;
            case REPEATABLE_READ -> Connection.TRANSACTION_REPEATABLE_READ;
            case SERIALIZABLE -> Connection.TRANSACTION_SERIALIZABLE;
        };
        return reportedIsolation;
    }
}
