package io.nokv.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.NClob;
import java.sql.ParameterMetaData;
import java.sql.Ref;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.RowId;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLType;
import java.sql.SQLWarning;
import java.sql.SQLXML;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Map;
import java.util.UUID;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.remote.TypedValue;

/**
 * A prepared statement. Beside what Avatica takes, parameters may be java.time values; the server reads local ones in the
 * session's zone, and converts values to what the statement expects or refuses them. Streams are read at once.
 */
final class NokvPreparedStatement extends RefusingPreparedStatement
        implements
            NokvConnection.LocallyClosable,
            FetchSize,
            GeneratedKeys.Owner,
            StatementWarnings.Owner {
    /** The values that stand for infinite times, as in pgJDBC. */
    private static final Map<Temporal, String> INFINITIES = Map.of(LocalDate.MAX, "infinity", LocalDate.MIN,
            "-infinity", LocalDateTime.MAX, "infinity",
            LocalDateTime.MIN, "-infinity", OffsetDateTime.MAX, "infinity", OffsetDateTime.MIN, "-infinity");

    private GeneratedKeys keys = new GeneratedKeys();
    private final StatementWarnings warnings = new StatementWarnings();
    private boolean hasFetchSize;
    /** Whether the server's statement has other columns than its text would have now. */
    private boolean isOutdated;
    private final NokvConnection owner;

    NokvPreparedStatement(NokvConnection connection, Meta.StatementHandle h, Meta.Signature signature, int type,
            int concurrency, int holdability) throws SQLException {
        super(connection, h, signature, type, concurrency, holdability);
        owner = connection;
        updateCount = -1;
        setFetchDirection(ResultSet.FETCH_FORWARD);
    }

    Meta.Signature signature() {
        return getSignature();
    }

    private boolean returnsRows() {
        return !getSignature().columns.isEmpty() && !keys.areWanted();
    }

    /** Like pgJDBC, prepares the statement again if its columns have changed. If that error has aborted a transaction, the next execution succeeds. */
    private ResultSet run(boolean update) throws SQLException {
        if (isOutdated) {
            prepareAtServer();
        }
        try {
            return owner.runPrepared(this, update);
        } catch (SQLException | RuntimeException e) {
            SQLException failure = Errors.translate(e);
            if (!Errors.isOfChangedColumns(failure) || !owner.client().discardPlan(handle)) {
                throw failure;
            }
            isOutdated = true;
            try {
                prepareAtServer();
                return Errors.call(() -> owner.runPrepared(this, update));
            } catch (SQLException again) {
                throw "25P02".equals(again.getSQLState()) ? failure : again;
            }
        }
    }

    @Override
    public boolean execute() throws SQLException {
        return Errors.call(() -> {
            checkOpen();
            updateCount = -1;
            return run(false) != null;
        });
    }

    @Override
    public ResultSet executeQuery() throws SQLException {
        return Errors.call(() -> {
            checkOpen();
            if (!returnsRows()) {
                throw new SQLException("this statement returns no rows; use executeUpdate", "07005");
            }
            updateCount = -1;
            return run(false);
        });
    }

    @Override
    public long executeLargeUpdate() throws SQLException {
        return Errors.call(() -> {
            checkOpen();
            if (returnsRows()) {
                throw new SQLException("this statement returns rows; use executeQuery", "07005");
            }
            if (run(true) != null) {
                throw new SQLException("the statements were executed, but the first returns rows; use execute",
                        "07005");
            }
            return updateCount;
        });
    }

    @Override
    public long[] executeLargeBatch() throws SQLException {
        keys.clear();
        return parameterValueBatch.isEmpty()
                ? new long[0]
                : NokvStatement.batch(parameterValueBatch.size(), () -> {
                    try {
                        prepareAtServer();
                    } catch (SQLException e) {
                        parameterValueBatch.clear();
                        throw e;
                    }
                    return super.executeLargeBatch();
                });
    }

    /** Prepares a statement that has only a cached signature, for a call that cannot carry its text. */
    private void prepareAtServer() throws SQLException {
        checkOpen();
        Meta.StatementHandle prepared = Errors.call(() -> owner.client().prepareIfCached(handle));
        if (prepared != null) {
            connection.statementMap.put(prepared.id, this);
            connection.statementMap.remove(handle.id);
            handle = prepared;
            setSignature(prepared.signature);
            isOutdated = false;
        }
    }

    @Override
    public ResultSetMetaData getMetaData() throws SQLException {
        prepareAtServer();
        return handle.signature.columns.isEmpty() ? null : new NokvResultSetMetaData(this, handle.signature);
    }

    @Override
    public ParameterMetaData getParameterMetaData() throws SQLException {
        prepareAtServer();
        return new PostgresParameterMetaData(getSignature().parameters);
    }

    @Override
    public void cancel() throws SQLException {
        NokvStatement.cancel(owner.client(), handle);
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
    public boolean getMoreResults(int current) throws SQLException {
        return Errors.call(() -> {
            super.getMoreResults(current == CLOSE_ALL_RESULTS ? CLOSE_CURRENT_RESULT : current);
            Meta.MetaResultSet next = owner.client().nextResult(handle);
            if (next == null) {
                return false;
            }
            updateCount = next.updateCount;
            openResultSet = owner.open(this, next);
            return openResultSet != null;
        });
    }

    @Override
    public void setEscapeProcessing(boolean enable) throws SQLException {
        checkOpen();
    }

    @Override
    public void setPoolable(boolean poolable) throws SQLException {
        checkOpen();
    }

    void setKeys(GeneratedKeys wanted) {
        keys = wanted;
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
        return owner.result(keys, this);
    }

    // Parameters

    @Override
    public void setNull(int index, int sqlType, String typeName) throws SQLException {
        setNull(index, sqlType);
    }

    /** @param rep what the server takes the value for; @param value null for NULL */
    private void set(int index, ColumnMetaData.Rep rep, Object value) throws SQLException {
        getSite(index);
        slots[index - 1] = value == null ? TypedValue.EXPLICIT_NULL : TypedValue.ofSerial(rep, value);
    }

    @Override
    public void setTimestamp(int index, Timestamp x) throws SQLException {
        setTimestamp(index, x, null);
    }

    @Override
    public void setTimestamp(int index, Timestamp x, Calendar calendar) throws SQLException {
        setAsText(index, x, calendar);
    }

    @Override
    public void setDate(int index, Date x) throws SQLException {
        setDate(index, x, null);
    }

    @Override
    public void setDate(int index, Date x, Calendar calendar) throws SQLException {
        setAsText(index, x, calendar);
    }

    @Override
    public void setTime(int index, Time x) throws SQLException {
        setTime(index, x, null);
    }

    @Override
    public void setTime(int index, Time x, Calendar calendar) throws SQLException {
        setAsText(index, x, calendar);
    }

    /** Binds a time as pgJDBC does: as the text of its fields and its offset. */
    private void setAsText(int index, java.util.Date x, Calendar calendar) throws SQLException {
        set(index, ColumnMetaData.Rep.STRING, x == null ? null : owner.times().parameterText(x, calendar));
    }

    /** @param x a LocalDateTime, LocalDate or LocalTime */
    private void setLocal(int index, Temporal x) throws SQLException {
        if (x instanceof LocalDateTime t) {
            set(index, ColumnMetaData.Rep.JAVA_UTIL_DATE, sent(t.toInstant(ZoneOffset.UTC)));
        } else if (x instanceof LocalTime t && t.getNano() % 1_000_000 != 0) {
            setString(index, t.toString());
        } else if (x instanceof LocalDate d) {
            set(index, ColumnMetaData.Rep.JAVA_SQL_DATE, Math.toIntExact(d.toEpochDay()));
        } else {
            set(index, ColumnMetaData.Rep.JAVA_SQL_TIME, (int) (((LocalTime) x).toNanoOfDay() / 1_000_000L));
        }
    }

    @Override
    public void setObject(int index, Object x) throws SQLException {
        Instant instant = instant(x);
        if (x instanceof Temporal && INFINITIES.containsKey(x)) {
            setString(index, INFINITIES.get(x));
        } else if (x instanceof Timestamp t) {
            setTimestamp(index, t);
        } else if (instant != null) {
            set(index, ColumnMetaData.Rep.JAVA_SQL_TIMESTAMP, sent(instant));
        } else if (x instanceof LocalDateTime || x instanceof LocalDate || x instanceof LocalTime) {
            setLocal(index, (Temporal) x);
        } else if (x instanceof Duration || x instanceof Period || x instanceof UUID) {
            setString(index, x.toString());
        } else if (x instanceof Date d) {
            setDate(index, d);
        } else if (x instanceof Time t) {
            setTime(index, t);
        } else if (x instanceof BigInteger big) {
            setBigDecimal(index, new BigDecimal(big));
        } else if (x == null || x instanceof String || x instanceof Number || x instanceof Boolean
                || x instanceof byte[] || x instanceof Character) {
            super.setObject(index, x);
        } else if (NokvArray.isArray(x)) {
            getSite(index);
            slots[index - 1] = NokvArray.parameter(owner, x);
        } else {
            setString(index, textOfPgObject(x));
        }
    }

    /** Returns the text of pgJDBC's PGobject, in which libraries bind JSON, intervals and enums. Rejects any other object. */
    private static String textOfPgObject(Object x) throws SQLException {
        for (Class<?> type = x.getClass(); type != null; type = type.getSuperclass()) {
            if (type.getName().equals("org.postgresql.util.PGobject")) {
                try {
                    return (String) type.getMethod("getValue").invoke(x);
                } catch (ReflectiveOperationException e) {
                    throw new SQLDataException("cannot read a parameter of class " + x.getClass().getName(), "22000",
                            e);
                }
            }
        }
        throw Errors.unsupported("a parameter of class " + x.getClass().getName());
    }

    @Override
    public void setArray(int index, Array x) throws SQLException {
        setObject(index, x);
    }

    /** The server knows the type that the statement wants, and refuses what Avatica's conversions would cut off. */
    @Override
    public void setObject(int index, Object x, int sqlType) throws SQLException {
        switch (sqlType) {
            case Types.CHAR, Types.VARCHAR, Types.LONGVARCHAR, Types.NCHAR, Types.NVARCHAR, Types.LONGNVARCHAR,
                    Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY -> {
                if (x instanceof Temporal || x instanceof java.util.Date) {
                    setObject(index, x);
                } else if ((x instanceof Number || x instanceof Boolean || x instanceof UUID || x instanceof Character)
                        && sqlType != Types.BINARY && sqlType != Types.VARBINARY && sqlType != Types.LONGVARBINARY) {
                    setString(index, x.toString());
                } else {
                    super.setObject(index, x, sqlType);
                }
            }
            case Types.BIT, Types.BOOLEAN, Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.REAL,
                    Types.FLOAT, Types.DOUBLE, Types.DECIMAL, Types.NUMERIC, Types.DATE, Types.TIME, Types.TIMESTAMP,
                    Types.TIME_WITH_TIMEZONE, Types.TIMESTAMP_WITH_TIMEZONE ->
                setObject(index, x);
            case Types.ARRAY, Types.OTHER -> setObject(index, x);
            default -> super.setObject(index, x, sqlType);
        }
    }

    /** The scale is that of a DECIMAL. */
    @Override
    public void setObject(int index, Object x, int sqlType, int scale) throws SQLException {
        boolean decimal = sqlType == Types.DECIMAL || sqlType == Types.NUMERIC;
        setObject(index, decimal && x instanceof BigDecimal d ? d.setScale(scale, RoundingMode.HALF_UP) : x, sqlType);
    }

    @Override
    public void setObject(int index, Object x, SQLType type) throws SQLException {
        setObject(index, x, Errors.given(type, "the type").getVendorTypeNumber());
    }

    @Override
    public void setObject(int index, Object x, SQLType type, int scale) throws SQLException {
        setObject(index, x, Errors.given(type, "the type").getVendorTypeNumber(), scale);
    }

    private static long sent(Instant instant) {
        return instant.getNano() % 1_000_000 == 0 ? instant.toEpochMilli() : SessionTimes.withMicros(instant);
    }

    /** Null when it is none. */
    private static Instant instant(Object x) {
        if (x instanceof Instant i) {
            return i;
        } else if (x instanceof OffsetDateTime t) {
            return t.toInstant();
        } else if (x instanceof ZonedDateTime t) {
            return t.toInstant();
        } else if (x instanceof java.util.Date d && !(x instanceof Date) && !(x instanceof Time)) {
            return Instant.ofEpochMilli(d.getTime()).plusNanos(d instanceof Timestamp t ? t.getNanos() % 1_000_000 : 0);
        }
        return null;
    }

    private void setBytesOf(int index, InputStream x, long length) throws SQLException {
        try {
            setBytes(index, x == null ? null : length < 0 ? x.readAllBytes() : x.readNBytes(Math.toIntExact(length)));
        } catch (IOException e) {
            throw new SQLDataException("parameter " + index + " cannot be read: " + e.getMessage(), "22000", e);
        }
    }

    private void setTextOf(int index, Reader x, long length) throws SQLException {
        try {
            StringWriter text = new StringWriter();
            if (x != null) {
                x.transferTo(text);
            }
            String all = text.toString();
            setString(index, x == null
                    ? null
                    : length < 0 ? all : all.substring(0, (int) Math.min(length, all.length())));
        } catch (IOException e) {
            throw new SQLDataException("parameter " + index + " cannot be read: " + e.getMessage(), "22000", e);
        }
    }

    @Override
    public void setBinaryStream(int index, InputStream x) throws SQLException {
        setBytesOf(index, x, -1);
    }

    @Override
    public void setBinaryStream(int index, InputStream x, int length) throws SQLException {
        setBytesOf(index, x, length);
    }

    @Override
    public void setBinaryStream(int index, InputStream x, long length) throws SQLException {
        setBytesOf(index, x, length);
    }

    @Override
    public void setBlob(int index, InputStream x) throws SQLException {
        setBytesOf(index, x, -1);
    }

    @Override
    public void setBlob(int index, InputStream x, long length) throws SQLException {
        setBytesOf(index, x, length);
    }

    @Override
    public void setCharacterStream(int index, Reader x) throws SQLException {
        setTextOf(index, x, -1);
    }

    @Override
    public void setCharacterStream(int index, Reader x, int length) throws SQLException {
        setTextOf(index, x, length);
    }

    @Override
    public void setCharacterStream(int index, Reader x, long length) throws SQLException {
        setTextOf(index, x, length);
    }

    @Override
    public void setNCharacterStream(int index, Reader x) throws SQLException {
        setTextOf(index, x, -1);
    }

    @Override
    public void setNCharacterStream(int index, Reader x, long length) throws SQLException {
        setTextOf(index, x, length);
    }

    @Override
    public void setClob(int index, Reader x) throws SQLException {
        setTextOf(index, x, -1);
    }

    @Override
    public void setClob(int index, Reader x, long length) throws SQLException {
        setTextOf(index, x, length);
    }

    @Override
    public void setNClob(int index, Reader x) throws SQLException {
        setTextOf(index, x, -1);
    }

    @Override
    public void setNClob(int index, Reader x, long length) throws SQLException {
        setTextOf(index, x, length);
    }

    @Override
    public void setNString(int index, String x) throws SQLException {
        setString(index, x);
    }

    @Override
    public void setNClob(int index, NClob x) throws SQLException {
        throw Errors.unsupported("an NCLOB parameter");
    }

    @Override
    public void setRowId(int index, RowId x) throws SQLException {
        throw Errors.unsupported("a ROWID parameter");
    }

    @Override
    public void setSQLXML(int index, SQLXML x) throws SQLException {
        throw Errors.unsupported("an XML parameter");
    }

    @Override
    public void setRef(int index, Ref x) throws SQLException {
        throw Errors.unsupported("a REF parameter");
    }

    @Override
    public void setURL(int index, URL x) throws SQLException {
        throw Errors.unsupported("a URL parameter");
    }

    @Override
    public void setBlob(int index, Blob x) throws SQLException {
        setBytesOf(index, x == null ? null : x.getBinaryStream(), -1);
    }

    @Override
    public void setClob(int index, Clob x) throws SQLException {
        setTextOf(index, x == null ? null : x.getCharacterStream(), -1);
    }

    @Override
    @Deprecated
    public void setUnicodeStream(int index, InputStream x, int length) throws SQLException {
        throw Errors.unsupported("a Unicode stream parameter (use setCharacterStream)");
    }

    @Override
    public void setAsciiStream(int index, InputStream x) throws SQLException {
        setAsciiStream(index, x, -1L);
    }

    @Override
    public void setAsciiStream(int index, InputStream x, int length) throws SQLException {
        setAsciiStream(index, x, (long) length);
    }

    @Override
    public void setAsciiStream(int index, InputStream x, long length) throws SQLException {
        setTextOf(index, x == null ? null : new InputStreamReader(x, StandardCharsets.US_ASCII), length);
    }
}
