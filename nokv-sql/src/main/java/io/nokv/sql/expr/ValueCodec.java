package io.nokv.sql.expr;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.json.JsonValue;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.json.JsonbTrees;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.EnumValue;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.ObjectNameType;
import io.nokv.sql.type.RowValue;
import io.nokv.sql.type.Uuid;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of SQL values between nodes, in temporary files and in the rows of permanent tables. It is self-describing and lossless, down to the Java class of a number. Nodes of
 * different releases exchange it, so a tag never changes its meaning.
 */
public final class ValueCodec {
    /** Signals a value that has no encoding. Its fragment then runs on the gateway. */
    public static final class UnsupportedValueException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnsupportedValueException(Object value) {
            super("cannot encode a value of " + value.getClass());
        }
    }

    private static final int NULL = 0;
    private static final int FALSE = 1;
    private static final int TRUE = 2;
    private static final int INTEGER = 3;
    private static final int BIGINT = 4;
    private static final int DOUBLE = 5;
    private static final int DECIMAL = 6;
    private static final int UTF8 = 7;
    private static final int UTF16 = 8;
    private static final int BYTES = 9;
    private static final int ROW = 10;
    private static final int INTERVAL = 11;
    private static final int ARRAY = 12;
    private static final int JSON = 13;
    private static final int OBJECT_NAME = 14;
    /** A jsonb value that is read without parsing. Release 0.3.0 cannot read it, so it is only written to temporary files. */
    private static final int JSONB_TREE = 15;
    private static final int UUID = 16;
    private static final int RECORD = 17;
    private static final int ENUM = 24;

    private static final BitSet NO_FIELDS = new BitSet();

    private ValueCodec() {}

    public static void writeRow(ByteWriter out, @Nullable Object[] row) {
        out.varint(row.length);
        for (Object value : row) {
            write(out, value);
        }
    }

    /** Writes a row that only this process will read. */
    public static void writeLocalRow(ByteWriter out, @Nullable Object[] row) {
        out.varint(row.length);
        for (Object value : row) {
            if (value instanceof Jsonb tree) {
                out.u8(JSONB_TREE).bytes(JsonbTrees.encode(tree));
            } else {
                write(out, value);
            }
        }
    }

    public static Object[] readRow(ByteReader in) {
        return readRow(in, null);
    }

    /** Reads a row and decodes only the {@code wanted} fields, or all if that is null. The other fields are NULL. */
    public static Object[] readRow(ByteReader in, @Nullable BitSet wanted) {
        Object[] row = new Object[in.varint(in.remaining())];
        for (int i = 0; i < row.length; i++) {
            if (wanted == null || wanted.get(i)) {
                row[i] = read(in);
            } else {
                skip(in);
            }
        }
        return row;
    }

    /** Returns the position after the value that starts at {@code at}. Fails with CORRUPTION if it exceeds {@code end}. */
    public static int after(byte[] bytes, int at, int end) {
        int tag = at + 1 < end ? bytes[at] : -1;
        int next = Integer.MAX_VALUE;
        if (tag == INTEGER || tag == BIGINT) {
            next = afterVarint(bytes, at + 1, end);
        } else if (tag == UTF8 && bytes[at + 1] >= 0) {
            next = at + 2 + bytes[at + 1];
        } else if (tag == DECIMAL && bytes[at + 1] >= 0) {
            next = afterVarint(bytes, at + 2 + bytes[at + 1], end);
        } else if (tag == DOUBLE) {
            next = at + 1 + Double.BYTES;
        }
        return next <= end ? next : afterAny(bytes, at, end);
    }

    private static int afterVarint(byte[] bytes, int from, int end) {
        int at = from;
        while (at < end && bytes[at] < 0) {
            at++;
        }
        return at + 1;
    }

    private static int afterAny(byte[] bytes, int at, int end) {
        ByteReader in = new ByteReader(bytes, at, end - at);
        skip(in);
        return in.position();
    }

    /** Decodes the value from {@code at} to {@code end}, which {@link #after} has returned. */
    public static @Nullable Object read(byte[] bytes, int at, int end) {
        int tag = bytes[at];
        if ((tag == INTEGER || tag == BIGINT) && end - at <= Long.BYTES) {
            long raw = 0;
            for (int i = end - 1; i > at; i--) {
                raw = (raw << 7) | (bytes[i] & 0x7F);
            }
            long value = (raw >>> 1) ^ -(raw & 1);
            return tag == INTEGER ? (Object) (int) value : (Object) value;
        }
        if (tag == UTF8 && bytes[at + 1] >= 0) {
            return new String(bytes, at + 2, end - at - 2, StandardCharsets.UTF_8);
        }
        if (tag == DECIMAL && bytes[at + 1] > 0 && bytes[at + 1] <= Long.BYTES && end == at + 3 + bytes[at + 1]) {
            long unscaled = bytes[at + 2];
            for (int i = at + 3; i < end - 1; i++) {
                unscaled = (unscaled << Byte.SIZE) | (bytes[i] & 0xFF);
            }
            return BigDecimal.valueOf(unscaled, (bytes[end - 1] >>> 1) ^ -(bytes[end - 1] & 1));
        }
        return read(new ByteReader(bytes, at, end - at));
    }

    /** Skips one value without decoding it. */
    public static void skip(ByteReader in) {
        int tag = in.u8();
        switch (tag) {
            case INTEGER, BIGINT -> in.varint();
            case DECIMAL -> {
                in.skipBytes();
                in.varint();
            }
            case UTF8, UTF16, BYTES, JSONB_TREE -> in.skipBytes();
            case JSON -> {
                skip(in);
                skip(in);
            }
            case ARRAY -> {
                skip(in);
                for (long left = 2 * in.varint(); left > 0; left--) {
                    in.varint();
                }
                readRow(in, NO_FIELDS);
            }
            default -> read(tag, in);
        }
    }

    public static void write(ByteWriter out, @Nullable Object value) {
        switch (value) {
            case null -> out.u8(NULL);
            case Long number -> out.u8(BIGINT).signedVarint(number);
            case String text -> writeText(out, text);
            case Integer number -> out.u8(INTEGER).signedVarint(number);
            case Boolean truth -> out.u8(truth ? TRUE : FALSE);
            case Double number -> out.u8(DOUBLE).u64(Double.doubleToRawLongBits(number));
            case BigDecimal number ->
                out.u8(DECIMAL).bytes(number.unscaledValue().toByteArray()).signedVarint(number.scale());
            case byte[] bytes -> out.u8(BYTES).bytes(bytes);
            case Object[] row -> writeRow(out.u8(ROW), row);
            case Interval interval -> out.u8(INTERVAL).signedVarint(interval.months()).signedVarint(interval.days())
                    .signedVarint(interval.micros());
            case Uuid uuid -> out.u8(UUID).u64(uuid.high()).u64(uuid.low());
            case EnumValue each ->
                writeText(out.u8(ENUM).u64(each.fingerprint()).signedVarint(each.rank()), each.label());
            case RowValue row -> {
                out.u8(RECORD).varint(row.fields().size());
                for (RowValue.Field field : row.fields()) {
                    writeText(out, field.name());
                    writeText(out, field.type().id().name());
                }
                writeRow(out, row.values().toArray());
            }
            case ArrayValue array -> {
                writeText(out.u8(ARRAY), array.elementType().id().name());
                out.varint(array.dimensions().size());
                array.dimensions().forEach(dimension -> out.signedVarint(dimension.lower()).varint(dimension.length()));
                writeRow(out, array.elements().toArray());
            }
            case JsonValue json -> {
                writeText(out.u8(JSON), json.type().id().name());
                writeText(out, json.toString());
            }
            case ObjectNameType.Named named -> {
                writeText(out.u8(OBJECT_NAME), named.type().id().name());
                writeText(out.signedVarint(named.oid()), named.name());
            }
            default -> throw new UnsupportedValueException(value);
        }
    }

    /** Uses UTF-16 for a text with surrogates, because UTF-8 would lose an unpaired one. */
    public static void writeText(ByteWriter out, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                ByteBuffer chars = ByteBuffer.allocate(2 * text.length());
                chars.asCharBuffer().put(text);
                out.u8(UTF16).bytes(chars.array());
                return;
            }
        }
        out.u8(UTF8).bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String readText(ByteReader in) {
        return (String) Objects.requireNonNull(read(in));
    }

    public static @Nullable Object read(ByteReader in) {
        return read(in.u8(), in);
    }

    private static @Nullable Object read(int tag, ByteReader in) {
        return switch (tag) {
            case NULL -> null;
            case FALSE -> false;
            case TRUE -> true;
            case INTEGER -> Integer.valueOf((int) in.signedVarint());
            case BIGINT -> Long.valueOf(in.signedVarint());
            case DOUBLE -> Double.valueOf(Double.longBitsToDouble(in.u64()));
            case DECIMAL -> readDecimal(in);
            case UTF8 -> in.utf8();
            case UTF16 -> ByteBuffer.wrap(in.bytes()).asCharBuffer().toString();
            case BYTES -> in.bytes();
            case ROW -> readRow(in);
            case INTERVAL -> new Interval((int) in.signedVarint(), (int) in.signedVarint(), in.signedVarint());
            case UUID -> new Uuid(in.u64(), in.u64());
            case ENUM -> new EnumValue(in.u64(), in.signedVarint(), readText(in));
            case RECORD -> readRecord(in);
            case ARRAY -> readArray(in);
            case JSON -> readType(in).parse(readText(in), ZoneOffset.UTC);
            case JSONB_TREE -> {
                in.varint();
                yield JsonbTrees.read(in);
            }
            case OBJECT_NAME -> new ObjectNameType.Named(readType(in), in.signedVarint(), readText(in));
            default -> throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "another node sent a value of unknown kind " + tag + "; check that all nodes run the same release");
        };
    }

    private static BigDecimal readDecimal(ByteReader in) {
        int length = in.varint(in.remaining());
        if (length == 0 || length > Long.BYTES) {
            return new BigDecimal(new BigInteger(in.raw(length)), (int) in.signedVarint());
        }
        long unscaled = (byte) in.u8();
        for (int i = 1; i < length; i++) {
            unscaled = (unscaled << Byte.SIZE) | in.u8();
        }
        return BigDecimal.valueOf(unscaled, (int) in.signedVarint());
    }

    private static DataType readType(ByteReader in) {
        return DataTypes.of(Column.Type.valueOf(readText(in)));
    }

    private static RowValue readRecord(ByteReader in) {
        List<RowValue.Field> fields = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            fields.add(new RowValue.Field(readText(in), readType(in)));
        }
        return new RowValue(fields, Arrays.asList(readRow(in)));
    }

    private static ArrayValue readArray(ByteReader in) {
        DataType element = readType(in);
        List<ArrayValue.Dimension> dimensions = new ArrayList<>();
        for (int left = in.varint(ArrayValue.MAX_DIMENSIONS); left > 0; left--) {
            dimensions.add(new ArrayValue.Dimension((int) in.signedVarint(), in.varint(Integer.MAX_VALUE)));
        }
        return new ArrayValue(element, dimensions, Arrays.asList(readRow(in)));
    }
}
