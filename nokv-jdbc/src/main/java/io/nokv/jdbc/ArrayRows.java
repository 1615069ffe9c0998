package io.nokv.jdbc;

import java.sql.DatabaseMetaData;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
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

    /** Returns the signature of rows that are PostgreSQL's texts. */
    static Meta.Signature textSignature(String typeName) {
        return new Meta.Signature(List.of(textColumn(0, "INDEX", "int4"), textColumn(1, "VALUE", typeName)), "",
                List.of(), Map.of(), Meta.CursorFactory.LIST, Meta.StatementType.SELECT);
    }

    static ColumnMetaData textColumn(int ordinal, String label, String typeName) {
        return column(ordinal, label, ColumnMetaData.scalar(Types.VARCHAR, typeName, Rep.STRING), TextType.TEXT_FORM);
    }

    static ColumnMetaData column(int ordinal, String label, ArrayElementType type, String typeName) {
        Rep rep = switch (type) {
            case BOOLEAN -> Rep.BOOLEAN;
            case VARCHAR, OTHER -> Rep.STRING;
            case VARBINARY -> Rep.BYTE_STRING;
            default -> Rep.NUMBER;
        };
        return column(ordinal, label, ColumnMetaData.scalar(type.jdbcType, typeName, rep), type.javaClass.getName());
    }

    private static ColumnMetaData column(int ordinal, String label, ColumnMetaData.AvaticaType type, String className) {
        return new ColumnMetaData(ordinal, false, false, false, false, DatabaseMetaData.columnNullable, true, 0, label,
                label, "", 0, 0, "", "", type, true, false, false, className);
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
