package io.nokv.jdbc;

import java.sql.Date;
import java.sql.DatabaseMetaData;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.List;
import java.util.Map;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.ColumnMetaData.Rep;
import org.apache.calcite.avatica.Meta;

/** The columns and values of {@link java.sql.Array#getResultSet}, in the form in which the server sends rows. */
final class ArrayRows {
    private ArrayRows() {}

    static Meta.Signature signature(ArrayElementType type, String typeName) {
        return new Meta.Signature(List.of(column(0, "INDEX", ArrayElementType.INTEGER, "INTEGER"),
                column(1, "VALUE", type, typeName)), "", List.of(), Map.of(), Meta.CursorFactory.LIST,
                Meta.StatementType.SELECT);
    }

    private static ColumnMetaData column(int ordinal, String label, ArrayElementType type, String typeName) {
        Rep rep = switch (type) {
            case BOOLEAN -> Rep.BOOLEAN;
            case VARCHAR, OTHER -> Rep.STRING;
            case VARBINARY -> Rep.BYTE_STRING;
            default -> Rep.NUMBER;
        };
        return new ColumnMetaData(ordinal, false, false, false, false, DatabaseMetaData.columnNullable, true, 0, label,
                label, "", 0, 0, "", "", ColumnMetaData.scalar(type.jdbcType, typeName, rep), true, false, false,
                type.javaClass.getName());
    }

    static Object wireValue(Object element) {
        if (element instanceof Timestamp timestamp) {
            return timestamp.toInstant().toEpochMilli();
        }
        if (element instanceof Date date) {
            return (int) date.toLocalDate().toEpochDay();
        }
        return element instanceof Time time
                ? (Object) (int) (SessionTimes.time(time, null).toNanoOfDay() / 1_000_000)
                : element;
    }
}
