package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.IntervalModifier;
import io.nokv.sql.type.NamedType;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.sql.type.SqlTypeName;

/**
 * A column of a table or table function.
 *
 * @param name lower case
 * @param type OTHER if only {@code id} describes it
 * @param precision length of VARCHAR and VARBINARY, fraction digits of TIMESTAMP, digits of DECIMAL, else 0
 * @param reader takes the value out of one source row; null in a temporary table
 * @param isSystem see {@link #asSystem}
 * @param enumType null unless {@code id} is ENUM
 * @param isChar whether the type is CHAR(n), {@code bpchar} or an array of them, in which trailing blanks are insignificant
 */
public record TableColumn(String name, SqlTypeName type, int precision, boolean nullable, String remarks, Reader reader,
        Column.Type id, int scale, boolean isSystem, EnumType enumType, boolean isChar) {
    /** The prefix of a system column's name in Calcite's row type. It keeps the column out of Calcite's own name resolution. */
    private static final String SYSTEM_PREFIX = "nokv$";

    /** Reads one value, in the form that {@link Column.Type} says. */
    public interface Reader {
        /** @param source what the namespace handed out: an Entry, Attributes, ... as the table says */
        Object read(String mount, Object source);
    }

    /** Creates an ordinary column. */
    public TableColumn(String name, SqlTypeName type, int precision, boolean nullable, String remarks, Reader reader,
            Column.Type id, int scale) {
        this(name, type, precision, nullable, remarks, reader, id, scale, false, null, false);
    }

    TableColumn(String name, SqlTypeName type, int precision, boolean nullable, String remarks, Reader reader) {
        this(name, type, precision, nullable, remarks, reader, Column.Type.valueOf(type.name()), 0);
    }

    /** Creates a column of a temporary table. */
    public static TableColumn of(String name, Column.Type id, int precision, int scale, boolean nullable) {
        SqlTypeName type = switch (id) {
            case BIGINT -> SqlTypeName.BIGINT;
            case INTEGER -> SqlTypeName.INTEGER;
            case VARCHAR, TEXT -> SqlTypeName.VARCHAR;
            default -> SqlTypeName.OTHER;
        };
        return new TableColumn(name, type, precision, nullable, "", null, id, scale);
    }

    static TableColumn bigint(String name, String remarks, Reader reader) {
        return new TableColumn(name, SqlTypeName.BIGINT, 0, false, remarks, reader);
    }

    static TableColumn integer(String name, String remarks, Reader reader) {
        return new TableColumn(name, SqlTypeName.INTEGER, 0, false, remarks, reader);
    }

    static TableColumn text(String name, int length, String remarks, Reader reader) {
        return new TableColumn(name, SqlTypeName.VARCHAR, length, false, remarks, reader);
    }

    static TableColumn timestamp(String name, String remarks, Reader reader) {
        return new TableColumn(name, SqlTypeName.TIMESTAMP, 3, false, remarks, reader);
    }

    TableColumn described(String newRemarks, Reader newReader) {
        return new TableColumn(name, type, precision, nullable, newRemarks, newReader, id, scale, isSystem, enumType,
                isChar);
    }

    public TableColumn withRemarks(String newRemarks) {
        return described(newRemarks, reader);
    }

    /** Returns this column with an enum type. */
    public TableColumn withEnum(EnumType labels) {
        return new TableColumn(name, SqlTypeName.OTHER, 0, nullable, remarks, reader, Column.Type.ENUM, 0, isSystem,
                labels, false);
    }

    /** Returns this column with another value of {@link #isChar}. */
    public TableColumn withChar(boolean ignoresBlanks) {
        return new TableColumn(name, type, precision, nullable, remarks, reader, id, scale, isSystem, enumType,
                ignoresBlanks);
    }

    /** Returns the form in which a column that {@link #isChar} stores a text: padded to its length if it has one, and otherwise trimmed. */
    public String padded(String text) {
        String trimmed = unpadded(text);
        return trimmed + " ".repeat(Math.max(0, precision - trimmed.codePointCount(0, trimmed.length())));
    }

    /** Returns a text without its trailing blanks. */
    public static String unpadded(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(0, end);
    }

    /** Returns whether the column {@link #isChar} and is no array. */
    public boolean isPadded() {
        return isChar && id == Column.Type.VARCHAR;
    }

    TableColumn asNullable() {
        return new TableColumn(name, type, precision, true, remarks, reader, id, scale, isSystem, enumType, isChar);
    }

    /**
     * Returns this column as a system column. {@code *}, whole rows and the catalogs omit it, and any other column of the same name takes precedence, so
     * adding one changes no existing query. It must follow all ordinary columns of its table.
     */
    TableColumn asSystem() {
        return new TableColumn(name, type, precision, nullable, remarks, reader, id, scale, true, enumType, isChar);
    }

    /** Returns the name of this column in Calcite's row type. */
    public String fieldName() {
        return isSystem ? systemField(name) : name;
    }

    /** Returns the name that a system column has in Calcite's row type. */
    public static String systemField(String column) {
        return SYSTEM_PREFIX + column;
    }

    /** Returns whether a field of Calcite's row type is a system column. */
    public static boolean isSystemField(String field) {
        return field.startsWith(SYSTEM_PREFIX);
    }

    /** Returns the columns that are not system columns. */
    public static List<TableColumn> ordinary(List<TableColumn> columns) {
        return columns.stream().filter(column -> !column.isSystem).toList();
    }

    /** Calcite's type of this column. */
    public RelDataType type(RelDataTypeFactory types) {
        if (enumType != null) {
            return types.createTypeWithNullability(enumType.relType(types), nullable);
        }
        if (isChar) {
            RelDataType text = NamedType.padded(types, precision);
            return types.createTypeWithNullability(
                    isPadded() ? text : types.createArrayType(types.createTypeWithNullability(text, true), -1),
                    nullable);
        }
        RelDataType plain = precision <= 0
                ? NamedType.of(types, id)
                : id == Column.Type.DECIMAL
                        ? types.createSqlType(SqlTypeName.DECIMAL, precision, scale)
                        : types.createSqlType(type, precision);
        return types.createTypeWithNullability(plain, nullable);
    }

    /** As DatabaseMetaData shows it. */
    public Column shown(String table) {
        return hasExactTimes()
                ? new Column(name, table, id, timeDigits(), 0, nullable, remarks)
                : new Column(name, table, isPadded() && precision > 0 ? Column.Type.CHAR : id.external(), precision,
                        hasPackedModifier() ? 0 : scale, nullable,
                        remarks);
    }

    /**
     * Returns the stored {@code scale} of a time column with microseconds. The columns of earlier releases with milliseconds have 0.
     *
     * @param digits the declared precision from 0 to 6, or -1 for none
     */
    public static int timeScale(int digits) {
        return digits + 2;
    }

    /** Returns whether the column rounds times to {@link #timeDigits}. Other columns cut them to milliseconds. */
    public boolean hasExactTimes() {
        return scale > 0 && id.hasTimes();
    }

    /** Returns the digits of a second's fraction that a time column keeps. */
    public int timeDigits() {
        return !hasExactTimes() ? 3 : modifier() < 0 ? 6 : modifier();
    }

    /**
     * Returns whether {@code scale} holds the {@link #modifier}, because the planner's type cannot express it. This applies to the elements of an array, to
     * intervals, and to a NUMERIC whose scale is negative or exceeds its precision.
     */
    public boolean hasPackedModifier() {
        return switch (id) {
            case VARCHAR_ARRAY, DECIMAL_ARRAY -> scale > 0;
            case DECIMAL, INTERVAL, INTERVAL_ARRAY -> scale > 0xFFFF;
            default -> false;
        };
    }

    /** Returns whether the column is an interval with fields, as in {@code interval day}. */
    public boolean hasIntervalFields() {
        return id == Column.Type.INTERVAL && IntervalModifier.unpack(modifier()).hasFields();
    }

    /** Returns a scalar column with the precision and scale of a text or number that {@link #hasPackedModifier}. */
    public TableColumn unpacked() {
        int packed = scale - Integer.BYTES;
        return switch (id) {
            case VARCHAR_ARRAY -> of(name, Column.Type.VARCHAR, packed, 0, true);

            default -> of(name, Column.Type.DECIMAL, packed >> Short.SIZE, PostgresType.numericScale(packed), true);
        };
    }

    /** Returns PostgreSQL's type modifier, or -1. */
    public int modifier() {
        if (hasPackedModifier()) {
            return scale;
        }
        return hasExactTimes() ? scale - timeScale(0) : PostgresType.modifier(id, precision, scale);
    }

    /** Returns the type whose encoding the column's keys have. */
    public Column.Type keyType() {
        return !hasExactTimes() ? id : id.element() == null ? Column.Type.DECIMAL : Column.Type.DECIMAL_ARRAY;
    }
}
