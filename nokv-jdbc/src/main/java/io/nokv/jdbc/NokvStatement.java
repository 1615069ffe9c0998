package io.nokv.jdbc;

import java.sql.BatchUpdateException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Arrays;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.Meta;

/** A statement. Cancel and time limit reach the server; a closed result is freed there. */
final class NokvStatement extends AvaticaStatement
        implements
            QuotingStatement,
            NokvConnection.LocallyClosable,
            FetchSize,
            GeneratedKeys.Owner,
            StatementWarnings.Owner {
    private final ClientMeta client;
    private final GeneratedKeys keys = new GeneratedKeys();
    private final StatementWarnings warnings = new StatementWarnings();
    private boolean hasFetchSize;
    private int batchSize;

    NokvStatement(NokvConnection connection, Meta.StatementHandle h, int type, int concurrency, int holdability)
            throws SQLException {
        super(connection, h, type, concurrency, holdability);
        client = connection.client();
        updateCount = -1;
        setFetchDirection(ResultSet.FETCH_FORWARD);
    }

    @Override
    public boolean execute(String sql) throws SQLException {
        keys.unwanted();
        return Errors.call(() -> super.execute(sql));
    }

    @Override
    public ResultSet executeQuery(String sql) throws SQLException {
        if (!MultiStatement.split(sql).isEmpty()) {
            throw Errors.of("42601", 0, "syntax error: only one statement is allowed in a query, but another follows "
                    + "the semicolon [SYNTAX_ERROR]", null);
        }
        keys.unwanted();
        return Errors.call(() -> {
            super.execute(sql);
            if (openResultSet == null) {
                throw new SQLException("the statement was executed but returns no rows; use executeUpdate", "07005");
            }
            return openResultSet;
        });
    }

    @Override
    public long executeLargeUpdate(String sql) throws SQLException {
        keys.unwanted();
        return update(sql);
    }

    private long update(String sql) throws SQLException {
        long count = Errors.call(() -> super.executeLargeUpdate(sql));
        if (openResultSet != null) {
            openResultSet.close();
            throw new SQLException("this statement returns rows; use executeQuery", "07005");
        }
        return count;
    }

    /** A text that is missing is as wrong as an empty one: executing the batch says so. */
    @Override
    public void addBatch(String sql) throws SQLException {
        super.addBatch(sql == null ? "" : sql);
        batchSize++;
    }

    @Override
    public void clearBatch() throws SQLException {
        super.clearBatch();
        batchSize = 0;
    }

    @Override
    public long[] executeLargeBatch() throws SQLException {
        return batch(batchSize, super::executeLargeBatch);
    }

    /** Runs a batch. After a failure, all entries count as failed, as in pgJDBC. */
    static long[] batch(int size, Errors.Body<long[]> body) throws SQLException {
        try {
            return body.run();
        } catch (SQLException | RuntimeException e) {
            SQLException why = Errors.translate(e);
            long[] counts = new long[size];
            Arrays.fill(counts, EXECUTE_FAILED);
            BatchUpdateException failure = new BatchUpdateException(why.getMessage(), why.getSQLState(),
                    why.getErrorCode(), counts, why);
            failure.setNextException(why);
            throw failure;
        }
    }

    /** Callable from any thread while the statement runs. Without a running statement, nothing happens. */
    @Override
    public void cancel() throws SQLException {
        cancel(client, handle);
    }

    static void cancel(ClientMeta client, Meta.StatementHandle handle) throws SQLException {
        Errors.call(() -> client.cancel(handle));
    }

    @Override
    public void close() throws SQLException {
        Errors.call(() -> {
            super.close();
            return null;
        });
    }

    @Override
    public void setFetchSize(int rows) throws SQLException {
        super.setFetchSize(rows);
        hasFetchSize = true;
    }

    @Override
    public boolean hasDefaultFetchSize() {
        return !hasFetchSize && ((NokvConnection) connection).hasDefaultFetchSize();
    }

    @Override
    public void closeLocally() {
        closed = true;
    }

    @Override
    public boolean getMoreResults() throws SQLException {
        return getMoreResults(CLOSE_CURRENT_RESULT);
    }

    @Override
    public boolean getMoreResults(int current) throws SQLException {
        return Errors.call(() -> {
            super.getMoreResults(current == CLOSE_ALL_RESULTS ? CLOSE_CURRENT_RESULT : current);
            Meta.MetaResultSet next = client.nextResult(handle);
            if (next == null) {
                return false;
            }
            updateCount = next.updateCount;
            openResultSet = ((NokvConnection) connection).open(this, next);
            return openResultSet != null;
        });
    }

    /** JDBC escapes are ordinary SQL here, so that there is nothing to switch. */
    @Override
    public void setEscapeProcessing(boolean enable) throws SQLException {
        checkOpen();
    }

    @Override
    public void setPoolable(boolean poolable) throws SQLException {
        checkOpen();
    }

    @Override
    public StatementWarnings warnings() {
        return warnings;
    }

    @Override
    public SQLWarning getWarnings() throws SQLException {
        checkOpen();
        return warnings.first();
    }

    @Override
    public void clearWarnings() throws SQLException {
        checkOpen();
        warnings.clear();
    }

    @Override
    public GeneratedKeys keys() {
        return keys;
    }

    @Override
    public ResultSet getGeneratedKeys() throws SQLException {
        checkOpen();
        return ((NokvConnection) connection).result(keys, this);
    }

    /** @param columns null: the inode that an INSERT made */
    private long updateWithKeys(String sql, String[] columns) throws SQLException {
        return update(keys.wanted(sql, columns));
    }

    private boolean executeWithKeys(String sql, String[] columns) throws SQLException {
        String returning = keys.wanted(sql, columns);
        return Errors.call(() -> super.execute(returning));
    }

    @Override
    public int executeUpdate(String sql, int autoGeneratedKeys) throws SQLException {
        return (int) executeLargeUpdate(sql, autoGeneratedKeys);
    }

    @Override
    public long executeLargeUpdate(String sql, int autoGeneratedKeys) throws SQLException {
        return autoGeneratedKeys == Statement.RETURN_GENERATED_KEYS
                ? updateWithKeys(sql, null)
                : executeLargeUpdate(sql);
    }

    @Override
    public boolean execute(String sql, int autoGeneratedKeys) throws SQLException {
        return autoGeneratedKeys == Statement.RETURN_GENERATED_KEYS ? executeWithKeys(sql, null) : execute(sql);
    }

    @Override
    public int executeUpdate(String sql, String[] columnNames) throws SQLException {
        return (int) executeLargeUpdate(sql, columnNames);
    }

    @Override
    public long executeLargeUpdate(String sql, String[] columnNames) throws SQLException {
        return updateWithKeys(sql, columnNames);
    }

    @Override
    public boolean execute(String sql, String[] columnNames) throws SQLException {
        return executeWithKeys(sql, columnNames);
    }

    @Override
    public int executeUpdate(String sql, int[] columnIndexes) throws SQLException {
        throw NokvConnection.keysByNumber();
    }

    @Override
    public long executeLargeUpdate(String sql, int[] columnIndexes) throws SQLException {
        throw NokvConnection.keysByNumber();
    }

    @Override
    public boolean execute(String sql, int[] columnIndexes) throws SQLException {
        throw NokvConnection.keysByNumber();
    }

    @Override
    protected void checkOpen() throws SQLException {
        if (isClosed()) {
            throw Errors.closed("this statement");
        }
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return Errors.call(() -> super.unwrap(Errors.given(type, "the class to unwrap to")));
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return type != null && super.isWrapperFor(type);
    }

    @Override
    public void setCursorName(String name) throws SQLException {
        throw Errors.unsupported("a named cursor");
    }

    @Override
    public void setMaxFieldSize(int bytes) throws SQLException {
        Errors.call(() -> {
            super.setMaxFieldSize(bytes);
            return null;
        });
    }

    @Override
    public void setQueryTimeout(int seconds) throws SQLException {
        Errors.call(() -> {
            super.setQueryTimeout(seconds);
            return null;
        });
    }

    @Override
    public void setLargeMaxRows(long rows) throws SQLException {
        Errors.call(() -> {
            super.setLargeMaxRows(rows);
            return null;
        });
    }
}
