package io.nokv.sql.postgres;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Infinity;
import io.nokv.sql.expr.RelativeTimes;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.session.TextParameters;
import io.nokv.sql.type.DataType;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;

/**
 * Parameters as a client sends them, as values that the engine takes. Text of most types is left to the engine, which reads it
 * as CAST does.
 */
final class ParameterReader {
    private ParameterReader() {}

    /** @param type OID as the client declared it or was told; @param number from 1, for messages */
    static Object read(byte[] value, int type, boolean binary, int number) {
        if (value == null) {
            return null;
        }
        if (!binary) {
            return TextParameters.read(MessageReader.utf8(value, 0, value.length), type);
        }
        DataType known = DataTypes.ofOid(type);
        if (known == null) {
            throw new SqlFailure("0A000", "NOT_SUPPORTED",
                    "binary values of the type with OID " + type
                            + " are not supported; send the value in text format",
                    null).inParameter(number);
        }
        if (known.size() > 0 && known.id() != Column.Type.NAME && known.size() != value.length) {
            throw new SqlFailure("22P03", "INVALID_PARAMETER",
                    "incorrect binary data format in bind parameter " + number, null);
        }
        return binary(value, known);
    }

    /** Decodes a value. Times become objects of java.time, so that the engine can tell them from numbers. */
    private static Object binary(byte[] bytes, DataType type) {
        Object value = DataTypes.decode(type, bytes);
        if (RelativeTimes.appliesTo(type.id())
                && (value instanceof Long time
                        ? Infinity.is(time)
                        : value instanceof Integer day && Infinity.isDate(day))) {
            return Infinity.text(((Number) value).longValue());
        }
        return switch (type.id()) {
            case REAL -> ((Double) value).floatValue();
            case DATE -> LocalDate.ofEpochDay((Integer) value);
            case TIME -> LocalTime.ofNanoOfDay(Math.min(TimeValues.microOfDay(value), 86_399_999_999L) * 1_000);
            case LOCAL_TIMESTAMP -> LocalDateTime.ofInstant(TimeValues.instant(value), ZoneOffset.UTC);
            case TIMESTAMP -> TimeValues.instant(value);
            default -> value;
        };
    }

    static byte[] bytes(String text) {
        return (byte[]) DataTypes.of(Column.Type.VARBINARY).parse(text, ZoneOffset.UTC);
    }
}
