package io.nokv.benchmark.spark;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.KeyValues;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.engine.NokvSqlEngine;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The sizes of a table's ranges, and the stored rows of the table that dividing it and reading all ranges visit. The server has no such counter, so this
 * runs the catalog's statements in an embedded database without a column cache.
 */
final class RangeCosts {
    private static final int KEY_HEADER_BYTES = 5;

    private final Thread reader = Thread.currentThread();
    private long visited;
    private long statements;

    private RangeCosts() {}

    static void print(Path data, int partitions) {
        RangeCosts costs = new RangeCosts();
        try (ThreadScheduler scheduler = new ThreadScheduler(2)) {
            Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, new RealVfs(data));
            try (TxnRunner store = KvTxnRunner.open("engine", EngineOptions.defaults(), KvOptions.defaults(), ports);
                    LocalNamespace namespace = NamespaceExecutor.open(costs.counting(store, TxnRunner.class), ports,
                            ExecutorOptions.DEFAULT.withColumnCache(0, ExecutorOptions.DEFAULT.columnPageRows()));
                    NokvSqlEngine engine = NokvSqlEngine.open(namespace, ports);
                    SqlSession session = engine.open(new SqlEngine.SessionOptions("default", "benchmark"))) {
                System.out.println(
                        "| Table | Rows | Read to divide | Read in all, over its rows | Largest partition over the mean |");
                System.out.println("|---|--:|--:|--:|--:|");
                costs.print(session, "files", "path, size", partitions);
                costs.print(session, "entries", "parent, name, size", partitions);
                try (NamespaceView view = namespace.view(0)) {
                    view.tables("default").list().stream().map(StoredTable::name).filter(name -> !name.equals("warm"))
                            .forEach(name -> costs.print(session, name, "id", partitions));
                }
            }
        }
    }

    private void print(SqlSession session, String table, String columns, int partitions) {
        visited = 0;
        List<String> predicates = new ArrayList<>();
        query(session, "SELECT predicate FROM TABLE_RANGES('" + table + "', " + partitions + ")",
                row -> predicates.add((String) row[0]));
        long toDivide = visited;
        LongSummaryStatistics sizes = predicates.stream()
                .mapToLong(predicate -> query(session, "SELECT " + columns + " FROM " + table + " WHERE " + predicate,
                        _ -> {}))
                .summaryStatistics();
        System.out.printf(Locale.ROOT, "| %s | %,d | %,d | %.3f | %.2f |%n", table, sizes.getSum(), toDivide,
                (double) visited / sizes.getSum(), (double) sizes.getMax() * partitions / sizes.getSum());
    }

    private long query(SqlSession session, String sql, Consumer<Object[]> action) {
        long rows = 0;
        try (SqlResult result = session.execute(session.prepare(sql), List.of(), ++statements, 0, 0)) {
            for (Object[] row = result.next(); row != null; row = result.next(), rows++) {
                action.accept(row);
            }
        }
        return rows;
    }

    /** Returns a store, view or cursor that counts the directory entries and table rows that this thread reads. */
    private <T> T counting(Object target, Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
            Object result;
            try {
                result = method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
            }
            if (!Thread.currentThread().equals(reader)) {
                return result;
            }
            visited += switch (method.getName()) {
                case "next" -> Boolean.TRUE.equals(result) ? count(((View.Rows) target).key()) : 0;
                case "take" -> count((byte[]) arguments[0]) * ((KeyValues) arguments[1]).count();
                case "get", "getVersioned" -> count((byte[]) arguments[0]);
                case "multiGet", "multiGetVersioned" ->
                    ((List<?>) arguments[0]).stream().mapToLong(key -> count((byte[]) key)).sum();
                default -> 0;
            };
            Class<?> returned = method.getReturnType();
            return result != null && (returned == View.class || returned == View.Rows.class)
                    ? counting(result, returned)
                    : result;
        }));
    }

    /** Returns 1 if a key or prefix belongs to a directory entry or a row of a permanent table, and otherwise 0. */
    private static long count(byte[] key) {
        ByteReader in = new ByteReader(key, KEY_HEADER_BYTES, key.length - KEY_HEADER_BYTES);
        // The mount and the group.
        in.orderedUnsigned();
        in.orderedUnsigned();
        int kind = in.u8();
        return kind == RowKind.DENTRY.letter() || kind == RowKind.TABLE_DATA.letter() ? 1 : 0;
    }
}
