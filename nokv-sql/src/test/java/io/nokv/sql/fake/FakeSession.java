package io.nokv.sql.fake;

import io.nokv.base.system.WaitFree;
import io.nokv.sql.api.Backend;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.Notifications;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.expr.ParameterValues;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

/** A session with snapshot transactions over the engine's map. */
final class FakeSession implements SqlExecutor {
    private final FakeEngine engine;
    private SessionState state;
    private final ConcurrentHashMap<Long, FakeResult> running = new ConcurrentHashMap<>();
    private boolean autoCommit = true;
    private TreeMap<String, Long> mine;
    private long base;
    private boolean dirty;

    FakeSession(FakeEngine engine) {
        this.engine = engine;
    }

    @Override
    public int savepoint() {
        throw new SqlFailure("0A000", "NOT_SUPPORTED", "the fake has no savepoints", null);
    }

    @Override
    public void rollbackTo(int savepoint) {
        throw new SqlFailure("0A000", "NOT_SUPPORTED", "the fake has no savepoints", null);
    }

    @Override
    public void attach(SessionState ofSession) {
        state = ofSession;
    }

    @Override
    public void attach(Backend backend) {}

    @Override
    public void checkSyntax(String sql) {
        prepare(sql, List.of());
    }

    @Override
    public void discardTemporary() {}

    @Override
    public boolean holdsRowLocks() {
        return false;
    }

    @Override
    public boolean isReplica() {
        return false;
    }

    @Override
    public boolean isAdministrator() {
        return false;
    }

    @Override
    public Notifications listen(String directory) {
        throw new UnsupportedOperationException();
    }

    @Override
    public PreparedSql prepare(String sql, List<Column.Type> declared) {
        engine.whilePlanning.run();
        return Statements.parse(sql);
    }

    @Override
    public SqlResult execute(PreparedSql statement, List<Object> values, long statementId, long maxRows,
            long timeoutMillis) {
        Statements.Prepared p = (Statements.Prepared) statement;
        List<Object> parameters = Arrays.asList(ParameterValues.bind(values, p.parameters(), state.zone()));
        return switch (p.kind()) {
            case CONTROL, COMMAND -> throw new IllegalArgumentException(p.sql());
            case CHANGE -> {
                long count = change(p, parameters);
                yield p.columns().isEmpty()
                        ? FakeResult.count(engine, count)
                        : query(Statements.parse("SELECT * FROM wide(1)"), List.of(), 0, 0);
            }
            case QUERY -> {
                FakeResult result = query(p, parameters, maxRows, timeoutMillis);
                running.put(statementId, result);
                result.onClose(() -> running.remove(statementId, result));
                yield result;
            }
        };
    }

    private TreeMap<String, Long> view() {
        synchronized (engine) {
            if (autoCommit) {
                return new TreeMap<>(engine.kv);
            }
            if (mine == null) {
                mine = new TreeMap<>(engine.kv);
                base = engine.version;
            }
            return mine;
        }
    }

    private long change(Statements.Prepared p, List<Object> parameters) {
        if (state.readOnly()) {
            throw new SqlFailure("25006", "READ_ONLY", "the connection is read-only", null);
        }
        TreeMap<String, Long> view = view();
        long count = switch (p.verb()) {
            case "insert" -> {
                String[] literals = p.argument().split(",");
                String key = p.argument().isEmpty() ? (String) parameters.get(0) : literals[0];
                Long value = p.argument().isEmpty() ? (Long) parameters.get(1) : Long.valueOf(literals[1]);
                if (view.putIfAbsent(key, value) != null) {
                    throw new SqlFailure("23505", "ALREADY_EXISTS", "key '" + key + "' exists", null);
                }
                yield 1;
            }
            case "increment" -> {
                String key = p.argument().isEmpty() ? (String) parameters.get(0) : p.argument();
                yield view.computeIfPresent(key, (_, v) -> v + 1) == null ? 0 : 1;
            }
            case "large" -> 5_000_000_000L;
            default -> {
                long size = view.size();
                view.clear();
                yield size;
            }
        };
        engine.changes.incrementAndGet();
        if (autoCommit) {
            synchronized (engine) {
                engine.kv.clear();
                engine.kv.putAll(view);
                engine.version++;
            }
        } else {
            dirty = true;
        }
        return count;
    }

    private FakeResult query(Statements.Prepared p, List<Object> parameters, long maxRows, long timeoutMillis) {
        long n = p.argument().isEmpty() ? 0 : Long.parseLong(p.argument());
        LongFunction<Object[]> rows = switch (p.verb()) {
            case "all" -> listed(view().entrySet().stream().map(e -> new Object[]{e.getKey(), e.getValue()}).toList());
            case "get" -> {
                String key = (String) parameters.get(0);
                Long value = view().get(key);
                LongFunction<Object[]> found = listed(
                        value == null ? List.of() : List.<Object[]>of(new Object[]{value}));
                yield i -> {
                    if (i == 1 && key.startsWith("cold")) {
                        // After the row: what was written of the answer must be taken back.
                        WaitFree.refuse();
                    } else if (i == 1 && WaitFree.isHere()) {
                        engine.queriesOnLoop.incrementAndGet();
                    }
                    return found.apply(i);
                };
            }
            case "types" -> listed(everyType());
            case "numbers" -> i -> i >= n
                    ? null
                    : new Object[]{i, "file-" + i, i * 4096, 1_700_000_000_000L + i, (int) (i % 100),
                            i % 3 == 0 ? null : (Object) (int) (i % 7)};
            case "wide" -> i -> i >= n ? null : new Object[]{"x".repeat(100_000)};
            case "endless" -> i -> new Object[]{i};
            case "fails" -> i -> {
                if (i >= n) {
                    throw new SqlFailure("22012", "DIVISION_BY_ZERO", "division by zero", null);
                }
                return new Object[]{i};
            };
            case "blocked" -> null;
            default -> listed(List.<Object[]>of(new Object[]{parameters.get(0)}));
        };
        return new FakeResult(engine, rows, maxRows, timeoutMillis);
    }

    private static LongFunction<Object[]> listed(List<Object[]> rows) {
        return i -> i < rows.size() ? rows.get((int) i).clone() : null;
    }

    private static List<Object[]> everyType() {
        return Arrays.asList(
                new Object[]{"héllo wörld ✓ 日本", 42L, 7, 1.5, new BigDecimal("12345.678"), true,
                        new byte[]{0, 1, -1, 127},
                        1_700_000_000_123L, 19_675, 45_296_789},
                new Object[]{"", Long.MAX_VALUE, Integer.MIN_VALUE, 1.0, new BigDecimal("-0.001"), false, new byte[0],
                        -1L, -1, 0},
                new Object[10]);
    }

    @Override
    public boolean cancel(long statementId) {
        FakeResult result = running.get(statementId);
        return result != null && result.cancel();
    }

    @Override
    public void cancelAll() {
        running.keySet().forEach(this::cancel);
    }

    @Override
    public void begin() {
        autoCommit = false;
    }

    @Override
    public void commit() {
        try {
            if (dirty) {
                synchronized (engine) {
                    if (engine.version != base) {
                        throw new SqlFailure("40001", "CONFLICT", "somebody else changed kv; try again", null);
                    }
                    engine.kv.clear();
                    engine.kv.putAll(mine);
                    engine.version++;
                }
            }
        } finally {
            rollback();
        }
    }

    @Override
    public void rollback() {
        mine = null;
        dirty = false;
        autoCommit = true;
    }

    @Override
    public boolean hasVersion() {
        return mine != null;
    }

    @Override
    public SqlCatalog builtInCatalog() {
        return catalog();
    }

    @Override
    public List<SqlCatalog.Index> indexes() {
        return List.of(new SqlCatalog.Index("kv_v_idx", "kv", "v", "k = 1"),
                new SqlCatalog.Index("other_idx", "other", "v", "k = 1"));
    }

    @Override
    public SqlCatalog catalog() {
        return FakeEngine.CATALOG;
    }

    @Override
    public void close() {
        rollback();
        for (FakeResult result : List.copyOf(running.values())) {
            result.close();
        }
        engine.openSessions.decrementAndGet();
    }
}
