package io.nokv.sql.pgcatalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.Interval;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The conversion of plain Java values to the executor's representation of a column's type. */
final class CatalogValues {
    private CatalogValues() {}

    /** Converts a Number, String, Boolean, Duration, or a List of those. */
    static @Nullable Object convert(Column.Type type, @Nullable Object value) {
        return switch (value) {
            case null -> null;
            case List<?> elements -> ArrayValue.of(DataTypes.of(type.element()),
                    elements.stream().map(each -> convert(type.element(), each)).toList(),
                    type == Column.Type.INT2VECTOR || type == Column.Type.OIDVECTOR ? 0 : 1);
            case Duration duration -> new Interval(0, 0, TimeUnit.MICROSECONDS.convert(duration));
            case Number number when type == Column.Type.SMALLINT || type == Column.Type.INTEGER -> number.intValue();
            case Number number when type == Column.Type.REAL -> number.doubleValue();
            case Number number -> number.longValue();
            default -> value;
        };
    }

    /** Returns the value that PostgreSQL's catalog tables use for "none". */
    static @Nullable Object zero(Column.Type type) {
        return switch (type) {
            case BOOLEAN -> false;
            case CHAR -> "";
            case SMALLINT, INTEGER, BIGINT, REAL, OID, REGPROC -> convert(type, 0);
            default -> null;
        };
    }
}
