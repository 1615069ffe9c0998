package io.nokv.jdbc;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Date;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TimeZone;
import java.util.function.Function;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.QueryState;
import org.jspecify.annotations.Nullable;

/** The rows of a connection with {@code compatibility=postgresql}. Its values are PostgreSQL's texts, which the getters convert as pgJDBC does. */
final class TextResultSet extends NokvResultSet {
    private final NokvConnection connection;
    private final List<TextType> types;

    TextResultSet(AvaticaStatement statement, QueryState state, Meta.Signature signature, ResultSetMetaData metaData,
            TimeZone timeZone, Meta.Frame firstFrame) throws SQLException {
        super(statement, state, signature, metaData, timeZone, firstFrame);
        connection = (NokvConnection) statement.connection;
        types = signature.columns.stream().map(column -> TextType.named(column.type.name)).toList();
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

    @Override
    long whole(int column, long min, long max, String java) throws SQLException {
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

    @Override
    @Nullable
    Object javaTime(int column, Class<?> wanted) throws SQLException {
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
}
