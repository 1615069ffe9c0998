package io.nokv.sql.engine;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.api.Topology;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.exec.region.FragmentRunner;
import io.nokv.sql.parse.SqlGrammar;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.plan.SqlPlanner;
import io.nokv.sql.relation.ShippedRelations;
import io.nokv.sql.relation.StoredRelations;
import io.nokv.sql.session.Session;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/** SQL over a namespace in the same process. Thread-safe. Closing it leaves the namespace open. */
public final class NokvSqlEngine implements SqlEngine {
    private static final List<String> TYPICAL = List.of(
            "SELECT inode, size FROM entries WHERE mount = ? AND parent = ? AND name = ?",
            "SELECT e.name, i.size FROM entries e JOIN inodes i ON i.mount = e.mount AND i.inode = e.inode"
                    + " WHERE e.mount = 'm' AND e.parent = 1 AND e.name LIKE 'a%' ORDER BY i.size DESC LIMIT 10",
            "SELECT type, count(*), sum(size) FROM entries WHERE size > 10 GROUP BY type ORDER BY 2 DESC",
            "SELECT path FROM TABLE(SUBTREE('/', 3)) WHERE type = 'DIRECTORY' LIMIT 5",
            "SELECT name FROM entries WHERE inode IN (SELECT inode FROM inodes WHERE uid = 5)",
            "UPDATE entries SET mode = 420 WHERE mount = ? AND parent = ? AND name = ?");

    private static final long UNBOUNDED = Long.MAX_VALUE / 2;

    /** Some milliseconds of work. */
    private static final int LONG_SCAN = 20_000;

    /** A map needs no reservation up to this size, so that a statement can spill when the budget is exhausted. */
    private static final long MAP_ALLOWANCE_BYTES = 128L << 10;
    /** The last blocks of temporary tables may take this part of the sessions' memory. */
    private static final int TAILS_SHARE = 8;

    private final LocalNamespace namespace;
    private final Ports ports;
    private final Topology topology;
    private final boolean isOfCluster;
    private final PlanCache plans;
    private final MemoryPool memory;
    private final int longScan;
    private final boolean sharesPlans;
    private final TemporarySpace scratch;
    private final MemoryPool tableTails;
    /** Clients take turns with the warm-up: two threads that initialize Calcite's classes gain nothing and may deadlock. */
    private final ReentrantLock coldPlanner = new ReentrantLock(true);
    private volatile boolean warmingUp;
    private volatile boolean hasPlannedFragment;
    private volatile boolean closed;

    private NokvSqlEngine(LocalNamespace namespace, Ports ports, long memoryBytes, long tempFileBytes, boolean plain,
            int longScan,
            Topology topology) {
        this.isOfCluster = topology != null;
        this.topology = topology == null
                ? Topology.alone(() -> namespace.mounts().stream().map(Mount::name).toList(), ports.entropy())
                : topology;
        this.longScan = longScan;
        this.sharesPlans = !plain;
        this.scratch = TemporarySpace.of(ports, ports.memory().rows(), MAP_ALLOWANCE_BYTES).withLimit(tempFileBytes,
                () -> SqlState.TEMP_FILE_LIMIT.failure("the temporary files of all sessions would exceed the limit of "
                        + tempFileBytes + " bytes; raise jdbc.tempFileBytes, or reduce the size of temporary tables, "
                        + "sorts and joins"));
        this.tableTails = ports.memory().sessions().limitedTo(ports.memory().sessions().limitBytes() / TAILS_SHARE);
        this.memory = ports.memory().operators().limitedTo(memoryBytes);
        this.namespace = namespace;
        this.ports = ports;
        this.plans = new PlanCache(dialect -> new SqlPlanner(new SqlGrammar(dialect), ports.clock(), plain),
                ports.memory());
    }

    /** The first engine of a process loads Calcite's classes; {@link #warmUp} brings that forward. */
    public static NokvSqlEngine open(LocalNamespace namespace, Ports ports) {
        return open(namespace, ports, UNBOUNDED, UNBOUNDED, null);
    }

    /**
     * As {@link #open(LocalNamespace, Ports)}.
     *
     * @param memoryBytes what all statements together may keep in memory for sorting, grouping and joining; each has 64 MiB at
     *        most
     * @param tempFileBytes the limit for all temporary tables and spilled rows together
     * @param topology of the database; null when this process has it alone
     */
    public static NokvSqlEngine open(LocalNamespace namespace, Ports ports, long memoryBytes, long tempFileBytes,
            Topology topology) {
        return new NokvSqlEngine(namespace, ports, memoryBytes, tempFileBytes, false, LONG_SCAN, topology);
    }

    /** For comparisons in tests: statements run as they are written, by scans and loops, without any rewriting. */
    public static NokvSqlEngine openPlain(LocalNamespace namespace, Ports ports) {
        return new NokvSqlEngine(namespace, ports, UNBOUNDED, UNBOUNDED, true, Integer.MAX_VALUE, null);
    }

    /** For comparisons in tests: the shortest scan is divided between threads if a long one would be. */
    public static NokvSqlEngine openDividing(LocalNamespace namespace, Ports ports) {
        return new NokvSqlEngine(namespace, ports, UNBOUNDED, UNBOUNDED, false, 1, null);
    }

    @Override
    public SqlSession open(SessionOptions options) {
        return Session.open(this, options);
    }

    @Override
    public SqlExecutor openExecutor(SessionOptions options) {
        return open(options, namespace, () -> true);
    }

    @Override
    public Clock clock() {
        return ports.clock();
    }

    @Override
    public SessionRegistry sessions() {
        return topology.sessions();
    }

    private SqlExecutor open(SessionOptions options, LocalNamespace seen, BooleanSupplier administers) {
        requireOpen();
        boolean usesRe2;
        try {
            usesRe2 = CallContext.current().withMaxStalenessMillis(options.maxStalenessMillis())
                    .call(() -> {
                        seen.mount(options.mount());
                        return namespace.usesRe2();
                    });
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
        return new SessionExecutor(this, options, seen, administers, usesRe2);
    }

    /**
     * The same engine for those whom a server lets in. Closing it closes nothing.
     *
     * @param seen the namespace as a principal may see it
     * @param administers whether a principal may see the nodes of the database
     */
    public SqlEngine forClients(Function<String, LocalNamespace> seen, Predicate<String> administers) {
        NokvSqlEngine all = this;
        return new SqlEngine() {
            @Override
            public SqlSession open(SessionOptions options) {
                return Session.open(this, options);
            }

            @Override
            public Clock clock() {
                return all.clock();
            }

            @Override
            public SessionRegistry sessions() {
                return all.sessions();
            }

            @Override
            public SqlExecutor openExecutor(SessionOptions options) {
                return all.open(options, seen.apply(options.principal()),
                        () -> administers.test(options.principal()));
            }

            @Override
            public void warmUp() {
                all.warmUp();
            }

            @Override
            public ServerMemory serverMemory() {
                return all.serverMemory();
            }

            @Override
            public void close() {}
        };
    }

    /**
     * Migrates a database that an earlier release has run without PostgreSQL mode, and then writes the marker of the
     * mode. It does nothing if the marker exists, can be repeated after a crash, and writes only rows that release
     * 0.9.0 understands.
     *
     * @param dialect the dialect of the views, defaults and checks that have recorded none
     */
    public void migrate(Dialect dialect) {
        if (namespace.isPostgresMode()) {
            return;
        }
        for (Mount mount : namespace.mounts()) {
            try (Session session = Session.open(this, new SessionOptions(mount.name(), ""))) {
                ((SessionExecutor) session.executor()).migrate(mount, dialect);
            }
        }
        namespace.enablePostgresMode();
    }

    /** Returns the program that runs the fragments of other nodes' statements on this node. */
    public RegionScans.Program fragmentRunner() {
        return new FragmentRunner((text, relations) -> planForFragment(text, relations).fragments(), ports, memory);
    }

    /** Plans alone until a plan exists. The first fragments arrive together, and a dedicated store has no warm-up. */
    private PlannedStatement planForFragment(StatementFragments.Text text, byte[] relations) {
        boolean cold = !hasPlannedFragment;
        if (cold) {
            coldPlanner.lock();
        }
        try {
            PlannedStatement plan = plan(text.sql(), text.declared(), text.dialect(), TempDefinitions.NONE,
                    ShippedRelations.decode(relations), () -> closed).plan();
            hasPlannedFragment = true;
            return plan;
        } finally {
            if (cold) {
                coldPlanner.unlock();
            }
        }
    }

    @Override
    public void warmUp() {
        warmingUp = true;
        try {
            TYPICAL.forEach(sql -> plan(sql, List.of(), Dialect.POSTGRESQL, TempDefinitions.NONE, StoredRelations.NONE,
                    () -> closed));
        } finally {
            warmingUp = false;
        }
    }

    /**
     * Plans a statement, or finds its plan in the cache.
     *
     * @param cancelled is polled while planning, which then fails with 57014
     */
    Prepared plan(String sql, List<Column.Type> declared, Dialect dialect, TempDefinitions temporary,
            StoredRelations stored, BooleanSupplier cancelled) {
        requireOpen();
        boolean cold = warmingUp;
        if (cold) {
            WaitFree.requireWaitingThread();
            coldPlanner.lock();
        }
        try {
            return plans.get(sql, declared, dialect, temporary, stored, cancelled);
        } finally {
            if (cold) {
                coldPlanner.unlock();
            }
        }
    }

    /** Returns the namespace without any user's restrictions. */
    LocalNamespace unrestricted() {
        return namespace;
    }

    /** Returns whether constants may become parameters. */
    boolean sharesPlans() {
        return sharesPlans;
    }

    PlanCache plans() {
        return plans;
    }

    /** Parses a statement without planning it. */
    void checkSyntax(String sql, BooleanSupplier cancelled) {
        requireOpen();
        boolean cold = warmingUp;
        if (cold) {
            WaitFree.requireWaitingThread();
            coldPlanner.lock();
        }
        try {
            plans.checkSyntax(sql, cancelled);
        } finally {
            if (cold) {
                coldPlanner.unlock();
            }
        }
    }

    @Override
    public ServerMemory serverMemory() {
        return ports.memory();
    }

    Ports ports() {
        return ports;
    }

    /** Returns the temporary files of all sessions. */
    public TemporarySpace scratch() {
        return scratch;
    }

    /** Returns the pool for the last blocks of temporary tables, which stay in memory between statements. */
    MemoryPool tableTails() {
        return tableTails;
    }

    MemoryPool memory() {
        return memory;
    }

    /** After so many rows a scan is divided between threads. */
    int longScan() {
        return longScan;
    }

    boolean isOfCluster() {
        return isOfCluster;
    }

    Topology topology() {
        return topology;
    }

    private void requireOpen() {
        if (closed) {
            throw SqlState.SHUTDOWN.failure("the database is shutting down");
        }
    }

    @Override
    public void close() {
        closed = true;
        plans.clear();
    }
}
