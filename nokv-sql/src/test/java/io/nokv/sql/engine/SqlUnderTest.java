package io.nokv.sql.engine;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.record.settings.MountDefaultsRecord;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.relation.StoredRelations;
import io.nokv.sql.type.Dialect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * An engine over a namespace with one mount "m", and one session; short words for what tests do with them.
 */
public final class SqlUnderTest implements AutoCloseable {
    public final NamespaceUnderTest fs;
    /** The ports of the namespace, with a file system for temporary files. */
    public final Ports ports;
    public final NokvSqlEngine engine;
    public final SqlSession session;
    private long statements;

    SqlUnderTest(NamespaceUnderTest fs) {
        this(fs, true);
    }

    private SqlUnderTest(NamespaceUnderTest fs, boolean isNew) {
        if (isNew) {
            MountStorage storage = MountStorage.NONE.withInlineBytes(Content.MAX_INLINE_BYTES);
            fs.namespace().enablePostgresMode();
            fs.namespace().setMountDefaults(new MountDefaultsRecord(storage));
            fs.namespace().contents().setStorage(NamespaceUnderTest.MOUNT, storage);
        }
        this.fs = fs;
        this.ports = new Ports(fs.ports.clock(), fs.ports.entropy(), fs.ports.scheduler(), new MemVfs());
        this.engine = NokvSqlEngine.open(fs.namespace(), ports);
        this.session = openSession();
    }

    public static SqlUnderTest open(TestStore store) {
        return new SqlUnderTest(store.namespace());
    }

    /** Opens a database as an earlier release has left it: without the marker of PostgreSQL mode, and without inline files. */
    static SqlUnderTest unmigrated(NamespaceUnderTest fs) {
        return new SqlUnderTest(fs, false);
    }

    /** Plans a query over built-in tables in a dialect that only stored definitions have. */
    PreparedSql prepareIn(Dialect dialect, String query) {
        return engine.plan(query, List.of(), dialect, TempDefinitions.NONE, StoredRelations.NONE, () -> false);
    }

    /** Returns all rows of a query that is planned as by {@link #prepareIn}. */
    List<List<Object>> rowsIn(Dialect dialect, String query, Object... parameters) {
        return rows(run(session, prepareIn(dialect, query), parameters));
    }

    public SqlSession openSession() {
        return engine.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "tester"));
    }

    /** A session whose statements run as they are written, without any rewriting. */
    SqlSession openPlainSession() {
        return NokvSqlEngine.openPlain(fs.namespace(), ports)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "tester"));
    }

    public SqlResult run(SqlSession in, String sql, Object... parameters) {
        return run(in, in.prepare(sql), parameters);
    }

    SqlResult run(SqlSession in, PreparedSql prepared, Object... parameters) {
        return new CheckedResult(in.execute(prepared, Arrays.asList(parameters), ++statements, 0, 0),
                prepared.columns());
    }

    /** A result whose values must be what its columns promise. */
    private record CheckedResult(SqlResult result, List<Column> columns) implements SqlResult {
        @Override
        public long updateCount() {
            return result.updateCount();
        }

        @Override
        public Object[] next() {
            Object[] row = result.next();
            for (int i = 0; row != null && i < row.length; i++) {
                Column column = columns.get(i);
                if (row[i] == null && !column.nullable()) {
                    throw new AssertionError("column " + column.label() + " is NULL and said it cannot be");
                }
            }
            return row;
        }

        @Override
        public void close() {
            result.close();
        }
    }

    /** All rows of a query. */
    public List<List<Object>> rows(String sql, Object... parameters) {
        return rows(session, sql, parameters);
    }

    public List<List<Object>> rows(SqlSession in, String sql, Object... parameters) {
        return rows(run(in, sql, parameters));
    }

    private static List<List<Object>> rows(SqlResult result) {
        try (result) {
            List<List<Object>> rows = new ArrayList<>();
            for (Object[] row = result.next(); row != null; row = result.next()) {
                rows.add(Arrays.asList(row));
            }
            return rows;
        }
    }

    /** The rows as lines of text, values separated by {@code |}. */
    public List<String> lines(String sql, Object... parameters) {
        return rows(sql, parameters).stream().map(SqlUnderTest::line).toList();
    }

    public static String line(List<Object> row) {
        return String.join("|", row.stream().map(SqlUnderTest::show).toList());
    }

    private static String show(Object value) {
        return switch (value) {
            case null -> "NULL";
            case byte[] bytes -> HexFormat.of().formatHex(bytes);
            default -> value.toString();
        };
    }

    /** The only value of the only row. */
    public Object value(String sql, Object... parameters) {
        List<List<Object>> rows = rows(sql, parameters);
        if (rows.size() != 1 || rows.getFirst().size() != 1) {
            throw new AssertionError("not one value: " + rows);
        }
        return rows.getFirst().getFirst();
    }

    public long update(String sql, Object... parameters) {
        return update(session, sql, parameters);
    }

    public long update(SqlSession in, String sql, Object... parameters) {
        try (SqlResult result = run(in, sql, parameters)) {
            return result.updateCount();
        }
    }

    public List<String> explain(String sql) {
        return lines("EXPLAIN PLAN FOR " + sql);
    }

    /** The failure of a statement, its rows included; an assertion when it succeeds. */
    public SqlFailure failure(String sql, Object... parameters) {
        return failure(session, sql, parameters);
    }

    public SqlFailure failure(SqlSession in, String sql, Object... parameters) {
        try {
            rows(in, sql, parameters);
        } catch (SqlFailure expected) {
            return expected;
        }
        throw new AssertionError("no failure: " + sql);
    }

    /** SQLSTATE of the failure of a statement. */
    public String state(String sql, Object... parameters) {
        return failure(sql, parameters).sqlState();
    }

    public List<String> columns(String sql) {
        return session.prepare(sql).columns().stream().map(Column::label).toList();
    }

    @Override
    public void close() {
        session.close();
        engine.close();
        fs.close();
    }
}
