package io.nokv.jdbc;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.sql.Array;
import java.sql.Date;
import java.sql.ResultSetMetaData;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.HexFormat;
import java.util.TimeZone;
import java.util.UUID;
import org.apache.calcite.avatica.AvaticaResultSet;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.QueryState;

/**
 * Rows. Failures while rows are fetched are SQLExceptions. A TIMESTAMP is an instant: as Timestamp, Instant and
 * OffsetDateTime it is that instant; as text, LocalDateTime, Date and Time it is what clocks show in the session's zone, or
 * in that of a calendar. A number that does not fit into the Java type asked for is refused (22003).
 */
class NokvResultSet extends LabeledResultSet {
    private static final LocalTime LAST = LocalTime.MAX;
    private static final int DAY_MILLIS = 86_400_000;
    private static final long NANOS = 1_000_000L;

    private final ClientMeta client;
    private final Meta.StatementHandle owner;
    private final SessionTimes times;
    private boolean freed;
    private boolean onRow;
    /** The statement whose generated keys these are, or null. */
    private AvaticaStatement origin;

    NokvResultSet(AvaticaStatement statement, QueryState state, Meta.Signature signature, ResultSetMetaData metaData,
            TimeZone timeZone, Meta.Frame firstFrame) throws SQLException {
        super(statement, state, signature, metaData, timeZone, firstFrame);
        client = ((NokvConnection) statement.connection).client();
        times = ((NokvConnection) statement.connection).times();
        owner = statement.handle;
    }

    @Override
    protected AvaticaResultSet execute() throws SQLException {
        super.execute();
        accessorList = ColumnAccessor.all(this, accessorList);
        return this;
    }

    @Override
    protected void checkOpen() throws SQLException {
        if (isClosed()) {
            throw Errors.closed("this result");
        }
    }

    void setOrigin(AvaticaStatement change) {
        origin = change;
    }

    @Override
    public AvaticaStatement getStatement() throws SQLException {
        checkOpen();
        return origin == null ? statement : origin;
    }

    /** Refuses a column that the result does not have, and any column while there is no current row. */
    void requireValue(int column) throws SQLException {
        requireColumn(column);
        if (!onRow) {
            throw new SQLException(
                    "the result set is not positioned on a row; call next() and check that it returns true", "24000");
        }
    }

    private void requireColumn(int column) throws SQLException {
        NokvResultSetMetaData.requireColumn(column, columnMetaDataList.size());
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
    public boolean next() throws SQLException {
        onRow = false;
        onRow = Errors.call(super::next);
        return onRow;
    }

    /** Frees the rest of the result at the server, when there is a rest. */
    @Override
    public void close() {
        if (!freed) {
            freed = true;
            try {
                client.closeResult(owner);
            } catch (RuntimeException e) {
                // The server frees it with the statement or the connection.
            }
        }
        super.close();
    }

    private int type(int column) throws SQLException {
        return getMetaData().getColumnType(column);
    }

    /** Bytes as text are hexadecimal digits. */
    @Override
    public String getString(int column) throws SQLException {
        switch (type(column)) {
            case Types.VARBINARY -> {
                byte[] bytes = getBytes(column);
                return bytes == null ? null : HexFormat.of().formatHex(bytes);
            }
            case Types.TIMESTAMP -> {
                long instant = super.getLong(column);
                if (instant == Long.MAX_VALUE || instant == Long.MIN_VALUE) {
                    return infinity(instant);
                }
                return wasNull() ? null : timesOf(column).text(exact(column));
            }
            case Types.DATE -> {
                long day = super.getLong(column);
                return day == Integer.MAX_VALUE || day == Integer.MIN_VALUE ? infinity(day) : super.getString(column);
            }
            case Types.TIME -> {
                Instant time = exact(column);
                String text = super.getString(column);
                // Avatica shows the digits that the type announces.
                return wasNull() || time.getNano() == 0
                        ? text
                        : SessionTimes.text(LocalTime.ofInstant(exact(column), ZoneOffset.UTC));
            }
            default -> {
                return super.getString(column);
            }
        }
    }

    private static String infinity(long sign) {
        return sign > 0 ? "infinity" : "-infinity";
    }

    // Numbers

    @Override
    public byte getByte(int column) throws SQLException {
        return (byte) whole(column, Byte.MIN_VALUE, Byte.MAX_VALUE, "byte");
    }

    @Override
    public short getShort(int column) throws SQLException {
        return (short) whole(column, Short.MIN_VALUE, Short.MAX_VALUE, "short");
    }

    @Override
    public int getInt(int column) throws SQLException {
        return (int) whole(column, Integer.MIN_VALUE, Integer.MAX_VALUE, "int");
    }

    @Override
    public long getLong(int column) throws SQLException {
        return whole(column, Long.MIN_VALUE, Long.MAX_VALUE, "long");
    }

    @Override
    public float getFloat(int column) throws SQLException {
        double value = getDouble(column);
        if (Double.isFinite(value) && Float.isInfinite((float) value)) {
            throw outOfRange(column, value, "float");
        }
        return (float) value;
    }

    /** Returns the printed digits of a float with a fraction, instead of its binary value. */
    @Override
    public BigDecimal getBigDecimal(int column) throws SQLException {
        BigDecimal value = super.getBigDecimal(column);
        return value != null && value.scale() > 0 && type(column) == Types.DOUBLE
                ? BigDecimal.valueOf(getDouble(column))
                : value;
    }

    /** A fraction is cut off, as JDBC drivers do. */
    long whole(int column, long min, long max, String java) throws SQLException {
        long value;
        switch (type(column)) {
            case Types.DOUBLE -> {
                double d = super.getDouble(column);
                // 2^63 is a double, 2^63 - 1 is none.
                if (!(d >= Long.MIN_VALUE && d < -(double) Long.MIN_VALUE)) {
                    throw outOfRange(column, d, java);
                }
                value = (long) d;
            }
            case Types.DECIMAL -> {
                BigDecimal d = super.getBigDecimal(column);
                BigInteger i = d == null ? BigInteger.ZERO : d.toBigInteger();
                if (i.bitLength() > 63) {
                    throw outOfRange(column, d, java);
                }
                value = i.longValue();
            }
            default -> value = super.getLong(column);
        }
        if (value < min || value > max) {
            throw outOfRange(column, value, java);
        }
        return value;
    }

    static SQLException outOfRange(int column, Object value, String java) {
        return new SQLDataException("column " + column + ": value " + value + " is out of range for type " + java,
                "22003");
    }

    // Times

    @Override
    public Timestamp getTimestamp(int column) throws SQLException {
        return getTimestamp(column, null);
    }

    /** An instant needs no calendar; a DATE begins, and a TIME is, in its zone. */
    @Override
    public Timestamp getTimestamp(int column, Calendar calendar) throws SQLException {
        if (type(column) == Types.TIMESTAMP) {
            Instant instant = exact(column);
            if (!wasNull() && isLocal(column)) {
                times.reportOtherOffset(instant.toEpochMilli(), calendar);
                if (SessionTimes.isHistorical(instant.toEpochMilli())) {
                    return times.timestamp(local(column, null), null);
                }
            }
            return wasNull()
                    ? null
                    : instant.getNano() % NANOS == 0 ? new Timestamp(instant.toEpochMilli()) : Timestamp.from(instant);
        }
        LocalDateTime local = local(column, calendar);
        return local == null ? null : times.timestamp(local, calendar);
    }

    @Override
    public Date getDate(int column) throws SQLException {
        return getDate(column, null);
    }

    @Override
    public Date getDate(int column, Calendar calendar) throws SQLException {
        LocalDateTime local = type(column) == Types.TIME ? refuse(column, Date.class) : local(column, calendar);
        return local == null ? null : SessionTimes.date(local.toLocalDate(), calendar);
    }

    @Override
    public Time getTime(int column) throws SQLException {
        return getTime(column, null);
    }

    @Override
    public Time getTime(int column, Calendar calendar) throws SQLException {
        if (type(column) == Types.TIME) {
            long millis = super.getLong(column);
            return wasNull() ? null : SessionTimes.time(millis, calendar);
        }
        LocalDateTime local = type(column) == Types.DATE ? refuse(column, Time.class) : local(column, calendar);
        return local == null ? null : SessionTimes.time(local.toLocalTime().toNanoOfDay() / NANOS, calendar);
    }

    /** Of a TIMESTAMP, DATE (its beginning) or TIME (of 1 January 1970); null for NULL. */
    private LocalDateTime local(int column, Calendar calendar) throws SQLException {
        int type = type(column);
        if (type == Types.VARCHAR) {
            String text = getString(column);
            try {
                return text == null ? null : TextValues.toLocal(text, times.zone(calendar));
            } catch (DateTimeException e) {
                return refuse(column, Timestamp.class);
            }
        }
        if (type != Types.TIMESTAMP && type != Types.DATE && type != Types.TIME) {
            return refuse(column, Timestamp.class);
        }
        long value = super.getLong(column);
        if (wasNull()) {
            return null;
        }
        return switch (type) {
            case Types.TIMESTAMP -> timesOf(column).local(exact(column), isLocal(column) ? null : calendar);
            case Types.DATE -> LocalDate.ofEpochDay(value).atStartOfDay();
            default -> LocalDateTime.ofInstant(exact(column), ZoneOffset.UTC);
        };
    }

    /** Returns whether a TIMESTAMP has no time zone. The server marks such a column as signed. */
    private boolean isLocal(int column) {
        return columnMetaDataList.get(column - 1).signed;
    }

    /** Returns the zone in which a TIMESTAMP is shown. A fraction of a nanosecond marks a local time that the start of summer time skips. */
    private SessionTimes timesOf(int column) throws SQLException {
        return super.getBigDecimal(column).movePointRight(6).stripTrailingZeros().scale() > 0
                ? new SessionTimes(
                        times.zone().getRules().previousTransition(exact(column).plusNanos(1)).getOffsetBefore())
                : times;
    }

    /** Returns a TIMESTAMP, or a TIME on 1 January 1970, with its fraction of a millisecond. Returns the epoch for NULL. */
    private Instant exact(int column) throws SQLException {
        BigDecimal millis = super.getBigDecimal(column);
        if (millis == null) {
            return Instant.EPOCH;
        }
        BigDecimal whole = millis.setScale(0, RoundingMode.FLOOR);
        return Instant.ofEpochMilli(whole.longValue()).plusNanos(millis.subtract(whole).movePointRight(6).longValue());
    }

    /** Fails unless the value is NULL, which has every type. */
    <T> T refuse(int column, Class<?> type) throws SQLException {
        if (super.getObject(column) == null) {
            return null;
        }
        throw new SQLDataException("column " + column + " (" + getMetaData().getColumnTypeName(column)
                + ") cannot be read as " + type.getName(), "22005");
    }

    // Objects

    @Override
    public Array getArray(int column) throws SQLException {
        if (type(column) != Types.ARRAY) {
            return refuse(column, Array.class);
        }
        String text = super.getString(column);
        return text == null
                ? null
                : NokvArray.parse((NokvConnection) statement.connection, getMetaData().getColumnTypeName(column), text);
    }

    @Override
    public Object getObject(int column) throws SQLException {
        return switch (type(column)) {
            case Types.TIMESTAMP -> getTimestamp(column);
            case Types.DATE -> getDate(column);
            case Types.TIME -> getTime(column);
            case Types.ARRAY -> getArray(column);
            case Types.OTHER -> NokvResultSetMetaData.isUuid(columnMetaDataList.get(column - 1).type.name)
                    ? getUuid(column)
                    : super.getObject(column);
            default -> super.getObject(column);
        };
    }

    @Override
    public <T> T getObject(int column, Class<T> type) throws SQLException {
        if (type == null) {
            throw new SQLDataException("the class argument of getObject is missing; it must not be null", "22023");
        }
        Object value = convert(column, type);
        return value == null || wasNull() ? null : type.cast(value);
    }

    private UUID getUuid(int column) throws SQLException {
        String text = getString(column);
        try {
            return text == null ? null : UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            return refuse(column, UUID.class);
        }
    }

    private Object convert(int column, Class<?> type) throws SQLException {
        if (type == String.class) {
            return getString(column);
        } else if (type == Duration.class || type == Period.class) {
            String text = getString(column);
            return text == null
                    ? null
                    : type == Duration.class ? IntervalText.toDuration(text) : IntervalText.toPeriod(text);
        } else if (type == UUID.class) {
            return getUuid(column);
        } else if (type == Long.class) {
            return getLong(column);
        } else if (type == Integer.class) {
            return getInt(column);
        } else if (type == Short.class) {
            return getShort(column);
        } else if (type == Byte.class) {
            return getByte(column);
        } else if (type == Boolean.class) {
            return getBoolean(column);
        } else if (type == Double.class) {
            return getDouble(column);
        } else if (type == Float.class) {
            return getFloat(column);
        } else if (type == BigDecimal.class) {
            return getBigDecimal(column);
        } else if (type == BigInteger.class) {
            BigDecimal d = getBigDecimal(column);
            return d == null ? null : d.toBigInteger();
        } else if (type == byte[].class) {
            return getBytes(column);
        } else if (type == Timestamp.class || type == java.util.Date.class) {
            return getTimestamp(column);
        } else if (type == Date.class) {
            return getDate(column);
        } else if (type == Time.class) {
            return getTime(column);
        } else if (type == Object.class) {
            return getObject(column);
        } else if (type == Array.class) {
            return getArray(column);
        } else if (type.isArray()) {
            Array array = getArray(column);
            return array == null ? null : type.isInstance(array.getArray()) ? array.getArray() : refuse(column, type);
        }
        return javaTime(column, type);
    }

    Object javaTime(int column, Class<?> type) throws SQLException {
        int sqlType = type(column);
        if (type == LocalTime.class && sqlType == Types.TIME) {
            long millis = super.getLong(column);
            return millis == DAY_MILLIS ? LAST : LocalTime.ofInstant(exact(column), ZoneOffset.UTC);
        }
        boolean date = sqlType == Types.TIMESTAMP || sqlType == Types.DATE;
        if (date && (type == LocalDateTime.class || type == LocalDate.class)
                || sqlType == Types.TIMESTAMP && type == LocalTime.class) {
            LocalDateTime local = local(column, null);
            return local == null || type == LocalDateTime.class
                    ? local
                    : type == LocalDate.class ? local.toLocalDate() : local.toLocalTime();
        }
        if (sqlType != Types.TIMESTAMP
                || type != Instant.class && type != OffsetDateTime.class && type != ZonedDateTime.class) {
            return refuse(column, type);
        }
        Instant instant = exact(column);
        return type == Instant.class
                ? instant
                : type == OffsetDateTime.class ? instant.atOffset(ZoneOffset.UTC) : instant.atZone(times.zone());
    }
}
