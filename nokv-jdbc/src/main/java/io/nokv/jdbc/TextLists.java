package io.nokv.jdbc;

import java.sql.DatabaseMetaData;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.Meta;
import org.jspecify.annotations.Nullable;

/** Gives lists that no statement has returned the form of a statement's result, whose values are PostgreSQL's texts. */
final class TextLists {
    private TextLists() {}

    static Meta.Signature signature(List<ColumnMetaData> columns) {
        return new Meta.Signature(columns, "", List.of(), Map.of(), Meta.CursorFactory.LIST, Meta.StatementType.SELECT);
    }

    /** @param typeName a name of {@code pg_type} */
    static ColumnMetaData column(int ordinal, String label, String typeName) {
        return new ColumnMetaData(ordinal, false, false, false, false, DatabaseMetaData.columnNullable, true, 0, label,
                label, "", 0, 0, "", "", ColumnMetaData.scalar(Types.VARCHAR, typeName, ColumnMetaData.Rep.STRING),
                true, false, false, TextType.TEXT_FORM);
    }

    /** Converts the columns of one of Avatica's lists of metadata. */
    static Meta.Signature convert(Meta.Signature typed) {
        List<ColumnMetaData> columns = new ArrayList<>();
        for (ColumnMetaData column : typed.columns) {
            columns.add(column(columns.size(), column.label, switch (column.type.id) {
                case Types.BOOLEAN -> "bool";
                case Types.SMALLINT -> "int2";
                case Types.INTEGER -> "int4";
                case Types.BIGINT -> "int8";
                default -> "varchar";
            }));
        }
        return signature(columns);
    }

    /** Converts the rows of such a list, which are all in its first frame. */
    static Meta.Frame convert(Meta.Frame typed) {
        List<Object> rows = new ArrayList<>();
        for (Object row : typed.rows) {
            rows.add(((List<?>) row).stream().map(TextLists::text).toList());
        }
        return new Meta.Frame(0, true, rows);
    }

    static @Nullable String text(@Nullable Object value) {
        return value instanceof Boolean flag ? flag ? "t" : "f" : Objects.toString(value, null);
    }
}
