package io.nokv.jdbc;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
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
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.Function;
import org.apache.calcite.avatica.AvaticaResultSet;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.QueryState;
import org.jspecify.annotations.Nullable;

/** The rows of a result. The server sends PostgreSQL's texts, which the getters convert as pgJDBC does. */
final class NokvResultSet extends LabeledResultSet {
    private final NokvConnection connection;
    private final Meta.StatementHandle owner;
    private final List<TextType> types;
    private boolean freed;
    private boolean onRow;
    /** The statement whose generated keys these are, or null. */
    private AvaticaStatement origin;

    NokvResultSet(AvaticaStatement statement, QueryState state, Meta.Signature signature, ResultSetMetaData metaData,
            TimeZone timeZone, Meta.Frame firstFrame) throws SQLException {
        super(statement, state, signature, metaData, timeZone, firstFrame);
        connection = (NokvConnection) statement.connection;
        types = signature.columns.stream().map(column -> TextType.named(column.type.name)).toList();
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
                connection.client().closeResult(owner);
            } catch (RuntimeException e) {
                // The server frees it with the statement or the connection.
            }
        }
        super.close();
    }

    private TextType typeOf(int column) throws SQLException {
        NokvResultSetMetaData.requireColumn(column, types.size());
        return types.get(column - 1);
    }

    private <T> @Nullable T read(int column, Class<?> wanted, Function<String, T> conversion) throws SQLException {
        String text = getString(column);
        try {
            return text == null ? null : conversion.apply(text);
        } catch (ArithmeticException e) {
            throw outOfRange(column, text, wanted.getSimpleName());
        } catch (IllegalArgumentException | DateTimeException e) {
            return refuse(column, wanted);
        }
    }

    @Override
    public @Nullable String getString(int column) throws SQLException {
        checkOpen();
        return accessorList.get(column - 1).getString();
    }

    @Override
    public boolean getBoolean(int column) throws SQLException {
        return Objects.requireNonNullElse(read(column, boolean.class, TextValues::toBoolean), false);
    }

    /** Cuts off a fraction, as JDBC drivers do. */
    private long whole(int column, long min, long max, String java) throws SQLException {
        long value = Objects.requireNonNullElse(read(column, long.class, TextValues::toLong), 0L);
        if (value < min || value > max) {
            throw outOfRange(column, value, java);
        }
        return value;
    }

    @Override
    public float getFloat(int column) throws SQLException {
        return Objects.requireNonNullElse(read(column, float.class, Float::valueOf), 0f);
    }

    @Override
    public double getDouble(int column) throws SQLException {
        return Objects.requireNonNullElse(read(column, double.class, Double::valueOf), 0d);
    }

    @Override
    public @Nullable BigDecimal getBigDecimal(int column) throws SQLException {
        return read(column, BigDecimal.class, TextValues::toDecimal);
    }

    @Override
    @Deprecated
    public @Nullable BigDecimal getBigDecimal(int column, int scale) throws SQLException {
        return read(column, BigDecimal.class,
                text -> TextValues.toDecimal(text).setScale(scale, RoundingMode.HALF_EVEN));
    }

    @Override
    public @Nullable InputStream getAsciiStream(int column) throws SQLException {
        return read(column, InputStream.class,
                text -> new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII)));
    }

    @Override
    public @Nullable Object getObject(int column, @Nullable Map<String, Class<?>> types) throws SQLException {
        if (types != null && !types.isEmpty()) {
            throw Errors.unsupported("a type map");
        }
        return getObject(column);
    }

    @Override
    public byte @Nullable [] getBytes(int column) throws SQLException {
        return typeOf(column) == TextType.BYTEA
                ? (byte[]) getObject(column)
                : read(column, byte[].class, text -> text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public @Nullable Timestamp getTimestamp(int column, Calendar calendar) throws SQLException {
        return read(column, Timestamp.class,
                text -> TimeFields.parse(text).toTimestamp(connection.times().zone(calendar)));
    }

    @Override
    public @Nullable Date getDate(int column, Calendar calendar) throws SQLException {
        return read(column, Date.class, text -> TimeFields.parse(text).toDate(SessionTimes.javaZone(calendar)));
    }

    @Override
    public @Nullable Time getTime(int column, Calendar calendar) throws SQLException {
        return read(column, Time.class, text -> TimeFields.parse(text).toTime(SessionTimes.javaZone(calendar)));
    }

    @Override
    public @Nullable Array getArray(int column) throws SQLException {
        if (typeOf(column) != TextType.ARRAY) {
            return refuse(column, Array.class);
        }
        String element = columnMetaDataList.get(column - 1).type.name.substring(1);
        return read(column, Array.class, text -> new NokvArray(connection, element,
                TextType.named(element).parseArray(text, connection.times().zone()), text));
    }

    @Override
    public @Nullable Object getObject(int column) throws SQLException {
        TextType type = typeOf(column);
        return type == TextType.ARRAY
                ? getArray(column)
                : read(column, type.javaClass, text -> type.parse(text, connection.times().zone()));
    }

    private @Nullable Object javaTime(int column, Class<?> wanted) throws SQLException {
        TextType type = typeOf(column);
        boolean isTimestamp = type.jdbcType == Types.TIMESTAMP;
        boolean hasDate = isTimestamp || type == TextType.DATE;
        ZoneId zone = connection.times().zone();
        return read(column, wanted, text -> {
            TimeFields fields = TimeFields.parse(text);
            if (wanted == LocalTime.class && (isTimestamp || type == TextType.TIME)) {
                return text.equals("24:00:00") ? LocalTime.MAX : fields.local().toLocalTime();
            } else if (wanted == LocalDate.class && hasDate) {
                return fields.local().toLocalDate();
            } else if (wanted == LocalDateTime.class && hasDate) {
                return fields.local();
            } else if (wanted == OffsetDateTime.class && isTimestamp) {
                return fields.toOffsetDateTime();
            } else if (wanted == ZonedDateTime.class && isTimestamp) {
                return fields.atZone(zone);
            } else if (wanted == Instant.class && isTimestamp) {
                return fields.atZone(zone).toInstant();
            }
            throw new DateTimeException("no conversion to " + wanted.getName());
        });
    }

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

    private static SQLException outOfRange(int column, Object value, String java) {
        return new SQLDataException("column " + column + ": value " + value + " is out of range for type " + java,
                "22003");
    }

    @Override
    public Timestamp getTimestamp(int column) throws SQLException {
        return getTimestamp(column, null);
    }

    @Override
    public Date getDate(int column) throws SQLException {
        return getDate(column, null);
    }

    @Override
    public Time getTime(int column) throws SQLException {
        return getTime(column, null);
    }

    /** Fails unless the value is NULL, which has every type. */
    private <T> T refuse(int column, Class<?> type) throws SQLException {
        if (getString(column) == null) {
            return null;
        }
        throw new SQLDataException("column " + column + " (" + getMetaData().getColumnTypeName(column)
                + ") cannot be read as " + type.getName(), "22005");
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
}
