package io.nokv.sqlline;

import io.nokv.jdbc.NokvDriver;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.sql.Types;
import java.text.SimpleDateFormat;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sqlline.BuiltInProperty;
import sqlline.SqlLineOpts;

/** A view of a result whose values print as in psql for a person, and in Java's forms for a script. */
final class PrintedValues {
    private static final DateTimeFormatter OFFSET = DateTimeFormatter.ofPattern("xxxxx", Locale.ROOT);

    private interface Getter {
        @Nullable
        Object get() throws SQLException;
    }

    /** The JDBC type by which sqlline formats a column, and the source of its values. */
    private record Form(int type, Getter value) {}

    /** A number that prints as the server wrote it. */
    private static final class PrintedNumber extends BigDecimal {
        private static final long serialVersionUID = 1L;
        private final String text;

        PrintedNumber(String text) {
            super(text);
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private final ResultSet rows;
    private final SqlLineOpts options;
    private final Map<Integer, Form> forms = new HashMap<>();

    private PrintedValues(ResultSet rows, SqlLineOpts options) {
        this.rows = rows;
        this.options = options;
    }

    /**
     * Returns the view, or the result itself if sqlline prints it correctly.
     *
     * @param isTyped whether a person has entered the statement
     * @param zone the zone in which instants are printed with their offset; null for UTC without an offset
     */
    static ResultSet of(ResultSet rows, SqlLineOpts options, boolean isTyped, @Nullable ZoneId zone)
            throws SQLException {
        ResultSetMetaData columns = rows.getMetaData();
        if (!isOfNokv(columns)) {
            return rows;
        }
        PrintedValues values = new PrintedValues(rows, options);
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            int column = i;
            int type = columns.getColumnType(column);
            if (isTyped && !values.hasChosenFormat(type)) {
                values.forms.put(column, values.asPsql(column, type));
            } else if (columns.getColumnTypeName(column).equals("timestamp")) {
                values.forms.put(column, new Form(Types.VARCHAR, () -> values.localTimestamp(column)));
            } else if (type == Types.TIMESTAMP) {
                values.forms.put(column, new Form(Types.VARCHAR, () -> values.instant(column, zone)));
            } else if (type == Types.BIT) {
                values.forms.put(column, values.asBoolean(column));
            } else if (type == Types.BINARY && !Set.of("csv", "tsv").contains(options.getOutputFormat())) {
                values.forms.put(column, new Form(Types.VARCHAR, () -> values.hexDigits(column)));
            } else if (type == Types.BINARY) {
                values.forms.put(column, new Form(Types.VARCHAR, () -> rows.getString(column)));
            }
        }
        return values.forms.isEmpty() ? rows : values.view(ResultSet.class, rows);
    }

    private static boolean isOfNokv(ResultSetMetaData columns) {
        return columns.getClass().getPackageName().equals(NokvDriver.class.getPackageName());
    }

    private Form asBoolean(int column) {
        return new Form(Types.BOOLEAN, () -> rows.getObject(column) instanceof Boolean b ? b.toString() : null);
    }

    private @Nullable String hexDigits(int column) throws SQLException {
        byte[] bytes = rows.getBytes(column);
        return bytes == null ? null : HexFormat.of().formatHex(bytes);
    }

    private boolean hasChosenFormat(int type) {
        return switch (type) {
            case Types.TIMESTAMP -> !options.isDefault(BuiltInProperty.TIMESTAMP_FORMAT);
            case Types.DATE -> !options.isDefault(BuiltInProperty.DATE_FORMAT);
            case Types.TIME -> !options.isDefault(BuiltInProperty.TIME_FORMAT);
            default -> isNumber(type) && !options.isDefault(BuiltInProperty.NUMBER_FORMAT);
        };
    }

    private static boolean isNumber(int type) {
        return Set.of(Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.REAL, Types.DOUBLE, Types.NUMERIC)
                .contains(type);
    }

    private Form asPsql(int column, int type) {
        boolean isJson = options.getOutputFormat().equals("json");
        if (isJson && type == Types.BIT) {
            return asBoolean(column);
        }
        boolean isNullEmpty = !isJson && options.isDefault(BuiltInProperty.NULL_VALUE);
        boolean isNumber = isNumber(type);
        return new Form(isNumber ? type : Types.VARCHAR, () -> {
            String text = rows.getString(column);
            if (text == null) {
                return isNullEmpty ? "" : null;
            } else if (!isNumber) {
                return text;
            }
            return text.equals("NaN") || text.endsWith("Infinity") ? Double.valueOf(text) : new PrintedNumber(text);
        });
    }

    /** Returns the stored fields, whatever the connection's zone is. */
    private @Nullable String localTimestamp(int column) throws SQLException {
        String plain = rows.getString(column);
        return plain == null || plain.endsWith("infinity")
                ? plain
                : format(Timestamp.valueOf(rows.getObject(column, LocalDateTime.class)));
    }

    private String format(Timestamp time) {
        return options.isDefault(BuiltInProperty.TIMESTAMP_FORMAT)
                ? time.toString()
                : new SimpleDateFormat(options.getTimestampFormat(), Locale.ROOT).format(time);
    }

    private @Nullable String instant(int column, @Nullable ZoneId zone) throws SQLException {
        String plain = rows.getString(column);
        if (plain == null || plain.endsWith("infinity")) {
            return plain;
        }
        // A pattern with a zone of its own prints UTC, and says so.
        if (zone == null || (!options.isDefault(BuiltInProperty.TIMESTAMP_FORMAT)
                && options.getTimestampFormat().matches(".*[XZz].*"))) {
            return format(rows.getTimestamp(column));
        }
        ZonedDateTime time = rows.getObject(column, Instant.class).atZone(zone);
        return format(Timestamp.valueOf(time.toLocalDateTime())) + OFFSET.format(time).replaceFirst(":00$", "");
    }

    private <T> T view(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(PrintedValues.class.getClassLoader(), new Class<?>[]{type},
                (_, method, arguments) -> {
                    Form form = arguments != null && arguments[0] instanceof Integer column ? forms.get(column) : null;
                    String name = method.getName();
                    if (form != null && name.equals("getColumnType")) {
                        return form.type;
                    } else if (form != null && (name.equals("getObject") || name.equals("getString"))) {
                        return form.value.get();
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof ResultSetMetaData columns
                                ? view(ResultSetMetaData.class, columns)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }
}
