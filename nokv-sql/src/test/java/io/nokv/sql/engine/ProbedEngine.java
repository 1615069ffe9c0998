package io.nokv.sql.engine;

import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.session.Session;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The real engine over an empty database in memory, with counters and hooks for tests of the protocols. Its only mount is {@value #MOUNT}. */
public final class ProbedEngine implements SqlEngine {
    public static final String MOUNT = "main";

    public final AtomicInteger openSessions = new AtomicInteger();
    public final AtomicInteger openResults = new AtomicInteger();
    public final AtomicLong rowsRead = new AtomicLong();
    /** The number of queries whose rows an event loop has read to their end. */
    public final AtomicInteger queriesOnLoop = new AtomicInteger();
    /** The same for the threads that must not work for long. */
    public final AtomicInteger queriesOnShortThreads = new AtomicInteger();
    /** The number of {@link TestSql#BLOCKED} queries that are waiting. */
    public final AtomicInteger blocked = new AtomicInteger();
    /** Runs before each statement is planned. */
    public volatile Runnable whilePlanning = () -> {};
    /** Is added to each update count, because no test can change billions of rows. */
    public volatile long extraUpdateCount;

    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs());
    private final KvTxnRunner store = KvTxnRunner.open("data", EngineOptions.defaults(), KvOptions.defaults(), ports);
    private final NamespaceExecutor namespace = NamespaceExecutor.start(store, ports, ExecutorOptions.DEFAULT);
    private final NokvSqlEngine engine = NokvSqlEngine.open(namespace, ports);

    public ProbedEngine() {
        namespace.registerMount(MOUNT);
    }

    /** Returns the committed size of a file in the root directory, or -1 if it does not exist. */
    public long sizeOf(String name) {
        return number("SELECT coalesce(max(size), -1) FROM files WHERE name = ?", List.of(name));
    }

    public long fileCount() {
        return number("SELECT count(*) FROM files", List.of());
    }

    /** Returns the number of changes in the journal. */
    public long changeCount() {
        return number("SELECT count(*) FROM changes", List.of());
    }

    private long number(String sql, List<Object> parameters) {
        try (SqlSession session = engine.open(new SessionOptions(MOUNT, ""));
                SqlResult result = session.execute(session.prepare(sql), parameters, 1, 0, 0)) {
            return (Long) result.next()[0];
        }
    }

    @Override
    public SqlSession open(SessionOptions options) {
        return Session.open(this, options);
    }

    @Override
    public SqlExecutor openExecutor(SessionOptions options) {
        SqlExecutor executor = engine.openExecutor(options);
        openSessions.incrementAndGet();
        return (SqlExecutor) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{SqlExecutor.class},
                (_, method, arguments) -> probe(executor, method, arguments));
    }

    private Object probe(SqlExecutor executor, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("prepare")) {
            whilePlanning.run();
        }
        Object returned;
        try {
            returned = method.invoke(executor, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
        if (method.getName().equals("close")) {
            openSessions.decrementAndGet();
        }
        return returned instanceof SqlResult result
                ? new ProbedResult(result, (PreparedSql) arguments[0],
                        ((List<?>) arguments[1]).stream().anyMatch("cold"::equals))
                : returned;
    }

    /** A query with the parameter "cold" meets a wait after its last row, so an event loop must take back what it has written. */
    private final class ProbedResult implements SqlResult {
        private final SqlResult result;
        private final boolean blocks;
        private final boolean cold;
        private boolean open;

        ProbedResult(SqlResult result, PreparedSql statement, boolean cold) {
            this.result = result;
            this.blocks = statement.sql().equals(TestSql.BLOCKED);
            this.cold = cold;
            this.open = statement.returnsRows();
            openResults.addAndGet(open ? 1 : 0);
        }

        @Override
        public long updateCount() {
            return result.updateCount() < 0 ? -1 : result.updateCount() + extraUpdateCount;
        }

        @Override
        public Object[] next() {
            Object[] row;
            blocked.addAndGet(blocks ? 1 : 0);
            try {
                row = result.next();
            } finally {
                blocked.addAndGet(blocks ? -1 : 0);
            }
            if (row != null) {
                rowsRead.incrementAndGet();
            } else if (cold) {
                WaitFree.refuse();
            } else if (WaitFree.isHere()) {
                queriesOnLoop.incrementAndGet();
            } else if (!scheduler.mayWorkLong()) {
                queriesOnShortThreads.incrementAndGet();
            }
            return row;
        }

        @Override
        public void pause() {
            result.pause();
        }

        @Override
        public void close() {
            result.close();
            openResults.addAndGet(open ? -1 : 0);
            open = false;
        }
    }

    @Override
    public SessionRegistry sessions() {
        return engine.sessions();
    }

    @Override
    public Clock clock() {
        return ports.clock();
    }

    @Override
    public void warmUp() {
        engine.warmUp();
    }

    @Override
    public ServerMemory serverMemory() {
        return engine.serverMemory();
    }

    @Override
    public void close() {
        engine.close();
        namespace.close();
        store.close();
        scheduler.close();
    }
}
