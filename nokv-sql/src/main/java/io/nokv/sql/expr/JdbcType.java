package io.nokv.sql.expr;

import io.nokv.sql.api.Column;
import io.nokv.sql.type.DataType;
import java.sql.Types;
import org.apache.calcite.avatica.ColumnMetaData.Rep;

/**
 * The name and the representation of a type on the JDBC port.
 *
 * @param code a constant of {@link Types}
 * @param rep NUMBER for every value that travels as a number, because Avatica's client rewrites other representations to it
 * @param displaySize 0 if it depends on the column
 */
public record JdbcType(int code, String name, Rep rep, String className, int displaySize, boolean signed) {
    public static JdbcType of(Column.Type type) {
        return switch (type) {
            case BOOLEAN -> new JdbcType(Types.BOOLEAN, "BOOLEAN", Rep.BOOLEAN, "java.lang.Boolean", 5, false);
            case INTEGER -> new JdbcType(Types.INTEGER, "INTEGER", Rep.NUMBER, "java.lang.Integer", 11, true);
            case BIGINT -> new JdbcType(Types.BIGINT, "BIGINT", Rep.NUMBER, "java.lang.Long", 20, true);
            case DOUBLE -> new JdbcType(Types.DOUBLE, "DOUBLE", Rep.NUMBER, "java.lang.Double", 24, true);
            case DECIMAL -> new JdbcType(Types.DECIMAL, "DECIMAL", Rep.NUMBER, "java.math.BigDecimal", 40, true);
            case VARCHAR -> new JdbcType(Types.VARCHAR, "VARCHAR", Rep.STRING, "java.lang.String", 0, false);
            case VARBINARY -> new JdbcType(Types.VARBINARY, "VARBINARY", Rep.BYTE_STRING, "[B", 0, false);
            case TIMESTAMP -> new JdbcType(Types.TIMESTAMP, "TIMESTAMP", Rep.NUMBER, "java.sql.Timestamp", 23, false);
            // The flag for signed numbers marks a timestamp without a time zone for NoKV's driver.
            case LOCAL_TIMESTAMP ->
                new JdbcType(Types.TIMESTAMP, "TIMESTAMP", Rep.NUMBER, "java.sql.Timestamp", 23, true);
            case DATE -> new JdbcType(Types.DATE, "DATE", Rep.NUMBER, "java.sql.Date", 10, false);
            case TIME -> new JdbcType(Types.TIME, "TIME", Rep.NUMBER, "java.sql.Time", 12, false);
            case NULL -> new JdbcType(Types.NULL, "NULL", Rep.OBJECT, "java.lang.Object", 4, false);
            default -> {
                DataType other = DataTypes.of(type);
                yield other.jdbcCarrier() != Column.Type.VARCHAR || other.jdbcType() == Types.VARCHAR
                        ? of(other.jdbcCarrier())
                        : new JdbcType(other.jdbcType(), type.name().replace("_ARRAY", " ARRAY"), Rep.STRING,
                                "java.lang.String", 0, false);
            }
        };
    }

    /** Returns the characters, bytes or digits that {@code DatabaseMetaData.getColumns} reports as COLUMN_SIZE. */
    public static int columnSize(Column column) {
        return switch (DataTypes.of(column.type()).jdbcCarrier()) {
            case BOOLEAN -> 1;
            case INTEGER -> 10;
            case BIGINT -> 19;
            case DOUBLE -> 15;
            case DECIMAL -> column.precision() > 0 ? column.precision() : 38;
            case TIMESTAMP -> 23;
            case DATE -> 10;
            case TIME -> 12;
            case NULL -> 0;
            default -> column.precision() > 0 ? column.precision() : Integer.MAX_VALUE;
        };
    }
}
