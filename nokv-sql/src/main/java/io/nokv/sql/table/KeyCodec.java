package io.nokv.sql.table;

import io.nokv.base.codec.ByteWriter;
import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.TextOrder;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.Values;
import io.nokv.sql.json.JsonValue;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.type.EnumValue;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.Uuid;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of values in the keys of permanent tables. It is a stored format. Keys compare as {@link Values#compare} orders their values, with NULL
 * last, and equal values have equal keys. No key is a prefix of another, so keys can be concatenated. Keys are never decoded.
 */
public final class KeyCodec {
    /** The key of NULL. Every other key starts with a smaller byte. */
    public static final int NULL = 0xFE;

    /** The first byte of every key that does not start with an integer. */
    private static final int VALUE = 0x01;
    private static final int END = 0x00;
    private static final int ESCAPED_ZERO = 0xFF;

    /** The first byte of the integer 0. Each further byte of a number moves it by one. */
    private static final int ZERO = 0x80;

    /** The bytes that order the texts which mean the same bytes: before the text without escapes, that text, and after it. */
    private static final int BEFORE_PLAIN = 0x01;
    private static final int PLAIN = 0x02;
    private static final int AFTER_PLAIN = 0x03;

    private KeyCodec() {}

    /** Returns the key of one value. */
    public static byte[] of(Column.Type type, @Nullable Object value) {
        ByteWriter out = new ByteWriter(32);
        write(out, type, value);
        return out.finish();
    }

    /** Returns the bytes with which the keys of all texts start that mean a sequence of bytes beginning with {@code prefix}. */
    public static byte[] ofTextPrefix(byte[] prefix) {
        return writeEscaped(new ByteWriter(prefix.length + 1).u8(VALUE), prefix).finish();
    }

    /** Returns whether the values of a type are stored as integers. */
    public static boolean isWhole(Column.Type type) {
        return switch (type) {
            case SMALLINT, INTEGER, BIGINT, OID, DATE, TIME, TIMESTAMP, LOCAL_TIMESTAMP -> true;
            default -> false;
        };
    }

    /** Appends the key of a value. */
    public static void write(ByteWriter out, Column.Type type, @Nullable Object value) {
        switch (value) {
            case null -> out.u8(NULL);
            case BigDecimal time when type.hasTimes() ->
                // Such a column stores no fraction, so the key must match no row.
                writeAbove(out, TimeValues.millis(time));
            case Number number when isWhole(type) -> writeWhole(out, number.longValue());
            case Number number when type == Column.Type.DECIMAL -> writeDecimal(out, Values.decimal(number));
            case Number number -> writeDouble(out.u8(VALUE), number.doubleValue());
            case String text -> writeText(out.u8(VALUE), text);
            case Boolean truth -> writeWhole(out, truth ? 1 : 0);
            case byte[] bytes -> writeBytes(out.u8(VALUE), bytes);
            case EnumValue each -> writeWhole(out, each.rank());
            case Uuid uuid -> out.u8(VALUE).u64(uuid.high()).u64(uuid.low());
            case Interval interval -> {
                writeWhole(out, (long) interval.months() * Interval.MONTH_DAYS + interval.days()
                        + Math.floorDiv(interval.micros(), Interval.DAY));
                writeWhole(out, Math.floorMod(interval.micros(), Interval.DAY));
            }
            case ArrayValue array -> writeArray(out.u8(VALUE), array,
                    type == Column.Type.DECIMAL_ARRAY ? Column.Type.DECIMAL : array.elementType().id());
            case Jsonb json when json.kind() == JsonValue.Kind.ARRAY && json.elements().isEmpty() ->
                // As in PostgreSQL, an empty array at the top level precedes all other values.
                out.u8(VALUE).u8(END);
            case Jsonb json -> writeJson(out.u8(VALUE), json);
            default -> throw SqlState.UNDEFINED_OBJECT.failure("values of type " + type + " cannot be part of a key");
        }
    }

    /** Writes a key between all keys that start with an integer and those of the next integer. */
    private static void writeAbove(ByteWriter out, long value) {
        writeWhole(out, value);
        out.u8(NULL + 1);
    }

    private static void writeWhole(ByteWriter out, long value) {
        int length = (Long.SIZE + 7 - Long.numberOfLeadingZeros(value < 0 ? ~value : value)) / Byte.SIZE;
        out.u8(value < 0 ? ZERO - 1 - length : ZERO + length);
        for (int i = length - 1; i >= 0; i--) {
            out.u8((int) (value >>> (Byte.SIZE * i)) & 0xFF);
        }
    }

    /** Both zeros have one key, and so have all NaNs, which are the largest values. */
    private static void writeDouble(ByteWriter out, double value) {
        long bits = Double.doubleToLongBits(value == 0 ? 0.0 : value);
        out.u64(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
    }

    /** Writes the sign, the exponent, and the digits in pairs without trailing zeros. */
    private static void writeDecimal(ByteWriter out, BigDecimal value) {
        int sign = value.signum();
        writeWhole(out, sign);
        if (sign == 0) {
            return;
        }
        writeWhole(out, sign * ((long) value.precision() - value.scale()));
        String digits = value.unscaledValue().abs().toString();
        int length = digits.length();
        while (digits.charAt(length - 1) == '0') {
            length--;
        }
        int invert = sign < 0 ? 0xFF : 0;
        for (int i = 0; i < length; i += 2) {
            int pair = 10 * (digits.charAt(i) - '0') + (i + 1 < length ? digits.charAt(i + 1) - '0' : 0);
            out.u8((pair + 1) ^ invert);
        }
        out.u8(END ^ invert);
    }

    /** Follows {@link TextOrder}: the bytes that the text means decide, and then its characters. */
    private static void writeText(ByteWriter out, String text) {
        byte[] bytes = TextOrder.bytes(text);
        writeEscaped(out, bytes).u8(END);
        if (isSimple(text)) {
            out.u8(PLAIN);
            return;
        }
        String plain = new String(bytes, StandardCharsets.UTF_8);
        int order = Arrays.equals(plain.getBytes(StandardCharsets.UTF_8), bytes) ? text.compareTo(plain) : -1;
        out.u8(order < 0 ? BEFORE_PLAIN : order == 0 ? PLAIN : AFTER_PLAIN);
        if (order != 0) {
            ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * text.length());
            chars.asCharBuffer().put(text);
            writeBytes(out, chars.array());
        }
    }

    private static boolean isSimple(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' || Character.isSurrogate(c)) {
                return false;
            }
        }
        return true;
    }

    private static void writeBytes(ByteWriter out, byte[] bytes) {
        writeEscaped(out, bytes).u8(END).u8(PLAIN);
    }

    private static ByteWriter writeEscaped(ByteWriter out, byte[] bytes) {
        int from = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == 0) {
                out.raw(bytes, from, i + 1 - from).u8(ESCAPED_ZERO);
                from = i + 1;
            }
        }
        return out.raw(bytes, from, bytes.length - from);
    }

    private static void writeArray(ByteWriter out, ArrayValue array, Column.Type elementType) {
        for (Object element : array.elements()) {
            write(out, elementType, element);
        }
        writeWhole(out.u8(END), array.dimensions().size());
        array.dimensions().forEach(dimension -> writeWhole(out, dimension.length()));
        array.dimensions().forEach(dimension -> writeWhole(out, dimension.lower()));
    }

    private static void writeJson(ByteWriter out, Jsonb json) {
        switch (json.kind()) {
            case NULL -> out.u8(1);
            case STRING ->
                writeBytes(out.u8(2), ((String) json.as(JsonValue.Kind.STRING)).getBytes(StandardCharsets.UTF_8));
            case NUMBER -> writeDecimal(out.u8(3), (BigDecimal) json.as(JsonValue.Kind.NUMBER));
            case BOOLEAN -> out.u8(4).u8((Boolean) json.as(JsonValue.Kind.BOOLEAN) ? 1 : 0);
            case ARRAY -> {
                writeWhole(out.u8(5), json.elements().size());
                json.elements().forEach(element -> writeJson(out, element));
            }
            case OBJECT -> {
                writeWhole(out.u8(6), json.members().size());
                for (Map.Entry<String, Jsonb> member : json.members()) {
                    writeBytes(out, member.getKey().getBytes(StandardCharsets.UTF_8));
                    writeJson(out, member.getValue());
                }
            }
        }
    }
}
