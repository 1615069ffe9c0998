package io.nokv.jdbc;

import io.nokv.jdbc.lexer.SqlLexer;
import java.sql.Array;
import java.sql.CallableStatement;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TimeZone;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.InternalProperty;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.QueryState;
import org.apache.calcite.avatica.util.Casing;
import org.apache.calcite.avatica.util.Quoting;

/** A connection. Its settings are the server's; {@link SessionCache} saves the requests for the modes that pools change. */
final class NokvConnection extends RefusingConnection {
    private static final int VALID_CHECK_DEFAULT_MILLIS = 10_000;

    private final ClientMeta client;
    private final DatabaseLink link;
    private final SessionTimes times;
    private final boolean hasDefaultFetchSize;
    /** Null until it is needed. */
    private volatile String database;
    private final TimeZone avaticaZone = super.getTimeZone();
    private final AtomicInteger lastSavepoint = new AtomicInteger();
    private final ClientInfo clientInfo = new ClientInfo(this);

    NokvConnection(NokvDriver driver, NokvFactory factory, String url, Properties info, DatabaseLink link,
            ConnectionUrl parsed) throws SQLException {
        super(driver, factory, url, info);
        this.link = link;
        times = new SessionTimes(ConnectionUrl.zone(parsed.properties()).toZoneId());
        hasDefaultFetchSize = !parsed.properties().containsKey("fetchSize");
        client = (ClientMeta) meta;
        client.attach(link);
        if (link instanceof HttpLink http) {
            http.name(id);
        }
        properties.put(InternalProperty.CASE_SENSITIVE, false);
        properties.put(InternalProperty.UNQUOTED_CASING, Casing.TO_LOWER);
        properties.put(InternalProperty.QUOTED_CASING, Casing.UNCHANGED);
        properties.put(InternalProperty.QUOTING, Quoting.DOUBLE_QUOTE);
        setNetworkTimeout(null, ConnectionUrl.number(parsed.properties(), "networkTimeoutMillis", 0));
    }

    /** Returns the zone in which Avatica converts values. Its own method parses the connection's properties for each result. */
    @Override
    public TimeZone getTimeZone() {
        return avaticaZone;
    }

    /** Opens the session, and checks the server's release. */
    void open(Map<String, String> info) throws SQLException {
        client.openConnection(handle, info);
        if (link instanceof HttpLink http && !http.hasStatedRelease() && !client.reportsMount()) {
            close();
            throw NokvDriver.serverTooOld(null);
        }
    }

    DatabaseLink link() {
        return link;
    }

    boolean hasDefaultFetchSize() {
        return hasDefaultFetchSize;
    }

    SessionTimes times() {
        return times;
    }

    ClientMeta client() {
        return client;
    }

    @Override
    public void setAutoCommit(boolean on) throws SQLException {
        Errors.call(() -> {
            if (isClosed() || !client.cache().deferAutoCommit(on)) {
                super.setAutoCommit(on);
            }
            return null;
        });
    }

    @Override
    public boolean getAutoCommit() throws SQLException {
        Boolean cached = isClosed() ? null : client.cache().autoCommit();
        return cached != null ? cached : Errors.call(super::getAutoCommit);
    }

    @Override
    public void setReadOnly(boolean on) throws SQLException {
        Errors.call(() -> {
            if (isClosed() || !client.cache().deferReadOnly(on)) {
                super.setReadOnly(on);
            }
            return null;
        });
    }

    @Override
    public boolean isReadOnly() throws SQLException {
        Boolean cached = isClosed() ? null : client.cache().readOnly();
        return cached != null ? cached : Errors.call(super::isReadOnly);
    }

    @Override
    public void setTransactionIsolation(int level) throws SQLException {
        Errors.call(() -> {
            super.setTransactionIsolation(level);
            return null;
        });
    }

    /** Uses SHOW, so that the current transaction keeps the level that it reports. */
    @Override
    public int getTransactionIsolation() throws SQLException {
        return isolation("transaction_isolation");
    }

    /** Returns the level that a setting names. */
    int isolation(String setting) throws SQLException {
        try (Statement statement = createStatement();
                ResultSet level = statement.executeQuery("SHOW " + setting)) {
            return switch (level.next() ? level.getString(1) : "") {
                case "serializable" -> TRANSACTION_SERIALIZABLE;
                case "repeatable read" -> TRANSACTION_REPEATABLE_READ;
                default -> TRANSACTION_READ_COMMITTED;
            };
        }
    }

    @Override
    public void setSchema(String schema) throws SQLException {
        Errors.call(() -> {
            super.setSchema(schema);
            return null;
        });
    }

    @Override
    public String getSchema() throws SQLException {
        return Errors.call(super::getSchema).toLowerCase(Locale.ROOT);
    }

    /** Catalogs are not used: JDBC wants such a call ignored. */
    @Override
    public void setCatalog(String catalog) throws SQLException {
        checkOpen();
    }

    @Override
    public String getCatalog() throws SQLException {
        checkOpen();
        if (database == null) {
            database = Errors.call(client::mount);
        }
        return database;
    }

    ClientInfo clientInfo() {
        return clientInfo;
    }

    @Override
    public void setClientInfo(String name, String value) throws SQLClientInfoException {
        clientInfo.set(name, value);
    }

    @Override
    public void setClientInfo(Properties values) throws SQLClientInfoException {
        clientInfo.setAll(values);
    }

    @Override
    public String getClientInfo(String name) throws SQLException {
        return clientInfo.get(name);
    }

    @Override
    public Properties getClientInfo() throws SQLException {
        return clientInfo.getAll();
    }

    @Override
    public SQLWarning getWarnings() throws SQLException {
        checkOpen();
        return clientInfo.warning();
    }

    @Override
    public void clearWarnings() throws SQLException {
        checkOpen();
        clientInfo.clearWarning();
    }

    @Override
    public void commit() throws SQLException {
        Errors.call(() -> {
            super.commit();
            return null;
        });
    }

    @Override
    public void rollback() throws SQLException {
        Errors.call(() -> {
            super.rollback();
            return null;
        });
    }

    @Override
    public Savepoint setSavepoint() throws SQLException {
        return newSavepoint(null);
    }

    @Override
    public Savepoint setSavepoint(String name) throws SQLException {
        return newSavepoint(Errors.given(name, "the name of the savepoint"));
    }

    private Savepoint newSavepoint(String name) throws SQLException {
        Savepoint savepoint = new NokvSavepoint(this, lastSavepoint.incrementAndGet(), name);
        executeOn("SAVEPOINT ", savepoint);
        return savepoint;
    }

    @Override
    public void rollback(Savepoint savepoint) throws SQLException {
        executeOn("ROLLBACK TO SAVEPOINT ", savepoint);
    }

    @Override
    public void releaseSavepoint(Savepoint savepoint) throws SQLException {
        executeOn("RELEASE SAVEPOINT ", savepoint);
    }

    private void executeOn(String command, Savepoint savepoint) throws SQLException {
        try (Statement statement = createStatement()) {
            statement.execute(command + NokvSavepoint.sqlName(savepoint, this));
        }
    }

    /** Rows come in order and cannot be changed: a statement that wants more is refused here, not at its result. */
    private static void requirePlainRows(int type, int concurrency) throws SQLException {
        if (type != ResultSet.TYPE_FORWARD_ONLY) {
            throw Errors.unsupported("a scrolling result (use TYPE_FORWARD_ONLY)");
        }
        if (concurrency != ResultSet.CONCUR_READ_ONLY) {
            throw Errors.unsupported("an updatable result (use CONCUR_READ_ONLY and UPDATE)");
        }
    }

    @Override
    public AvaticaStatement createStatement(int type, int concurrency, int holdability) throws SQLException {
        checkOpen();
        requirePlainRows(type, concurrency);
        return super.createStatement(type, concurrency, holdability);
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int type, int concurrency, int holdability)
            throws SQLException {
        checkOpen();
        requirePlainRows(type, concurrency);
        return Errors.call(() -> super.prepareStatement(sql, type, concurrency, holdability));
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int autoGeneratedKeys) throws SQLException {
        return autoGeneratedKeys == Statement.RETURN_GENERATED_KEYS ? withKeys(sql, null) : prepareStatement(sql);
    }

    @Override
    public PreparedStatement prepareStatement(String sql, String[] columnNames) throws SQLException {
        return withKeys(sql, columnNames);
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int[] columnIndexes) throws SQLException {
        throw keysByNumber();
    }

    /** @param columns null for all columns */
    private PreparedStatement withKeys(String sql, String[] columns) throws SQLException {
        GeneratedKeys keys = new GeneratedKeys();
        String text = keys.wanted(sql, columns);
        NokvPreparedStatement prepared = (NokvPreparedStatement) prepareStatement(
                keys.areWanted() ? SqlLexer.BATCH_KEYS + text : text);
        prepared.setKeys(keys);
        return prepared;
    }

    @Override
    public CallableStatement prepareCall(String sql) throws SQLException {
        return prepareCall(sql, ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_READ_ONLY);
    }

    @Override
    public CallableStatement prepareCall(String sql, int type, int concurrency) throws SQLException {
        return prepareCall(sql, type, concurrency, getHoldability());
    }

    @Override
    public CallableStatement prepareCall(String sql, int type, int concurrency, int holdability) throws SQLException {
        return FunctionCall.prepare(Errors.given(sql, "the statement"),
                query -> prepareStatement(query, type, concurrency, holdability));
    }

    static SQLException keysByNumber() {
        return Errors.unsupported("requesting generated keys by column index (use column names)");
    }

    ResultSet result(GeneratedKeys keys, AvaticaStatement change) throws SQLException {
        NokvResultSet result = (NokvResultSet) result(keys);
        result.setOrigin(change);
        return result;
    }

    private ResultSet result(GeneratedKeys keys) throws SQLException {
        return Errors.call(() -> createResultSet(keys.result(client.createStatement(handle)), new QueryState("")));
    }

    /** Opens a further result of a statement, whose rows the driver has. Returns null for an update count. */
    NokvResultSet open(AvaticaStatement statement, Meta.MetaResultSet result) throws SQLException {
        if (result.updateCount != -1) {
            return null;
        }
        NokvResultSet rows = ((NokvFactory) factory).newResultSet(statement, new QueryState(""), result.signature,
                getTimeZone(), result.firstFrame);
        rows.execute();
        return rows;
    }

    /** Returns a result over rows that the driver has. */
    ResultSet result(Meta.Signature signature, List<Object> rows) throws SQLException {
        GeneratedKeys holder = new GeneratedKeys();
        holder.keep(signature, rows);
        return result(holder);
    }

    @Override
    public Array createArrayOf(String typeName, Object[] elements) throws SQLException {
        checkOpen();
        return new NokvArray(this, Errors.given(typeName, "the element type name for createArrayOf"),
                Errors.given(elements, "the array"));
    }

    /** Our SQL needs no translation. */
    @Override
    public String nativeSQL(String sql) throws SQLException {
        checkOpen();
        return sql;
    }

    @Override
    public Map<String, Class<?>> getTypeMap() throws SQLException {
        checkOpen();
        return Map.of();
    }

    /** Longest wait for an answer, in milliseconds; 0 for no limit. The executor is not used. */
    @Override
    public void setNetworkTimeout(Executor executor, int milliseconds) throws SQLException {
        if (milliseconds < 0) {
            throw new SQLDataException("timeout must not be negative: " + milliseconds, "22023");
        }
        super.setNetworkTimeout(executor, milliseconds);
        client.setNetworkTimeoutMillis(milliseconds);
    }

    /** Asks the server. */
    @Override
    public boolean isValid(int timeoutSeconds) throws SQLException {
        if (timeoutSeconds < 0) {
            throw new SQLDataException("timeout must not be negative: " + timeoutSeconds, "22023");
        }
        if (isClosed()) {
            return false;
        }
        try {
            client.ping(timeoutSeconds == 0 ? VALID_CHECK_DEFAULT_MILLIS : 1_000L * timeoutSeconds);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    /** Gives up the connection without waiting for a request in progress. */
    @Override
    public void abort(Executor executor) throws SQLException {
        link.close();
        if (!isClosed()) {
            try {
                super.close();
            } catch (SQLException e) {
                // The server learns of it when it finds the connection idle.
            }
        }
    }

    /** A server that is gone has nothing left to close: that is no failure. */
    @Override
    public void close() throws SQLException {
        if (isClosed()) {
            return;
        }
        try {
            for (AvaticaStatement open : statementMap.values()) {
                ((LocallyClosable) open).closeLocally();
            }
            statementMap.clear();
            super.close();
        } catch (SQLException e) {
            SQLException failure = Errors.translate(e);
            if (!String.valueOf(failure.getSQLState()).startsWith("08")) {
                throw failure;
            }
        } finally {
            link.close();
        }
    }

    /** A statement that its connection takes along when it closes: the server does the same at its end. */
    interface LocallyClosable {
        void closeLocally();
    }

    /** Runs a prepared statement; how {@link NokvPreparedStatement} gets to a protected method. */
    ResultSet runPrepared(NokvPreparedStatement statement, boolean update) throws SQLException {
        return executeQueryInternal(statement, update ? null : statement.signature(), null,
                new QueryState(statement.signature().sql), update);
    }
}
