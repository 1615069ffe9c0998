package io.nokv.sql.expr;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.DataType;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.sql.Types;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HexFormat;

/** A type whose values are numbers, strings or bytes of the JDK. */
record ScalarType(Column.Type id, int oid, int size, Column.Type jdbcCarrier) implements DataType {
    /** 2000-01-01, from which PostgreSQL's binary forms count. */
    private static final int EPOCH_DAY = 10_957;
    private static final long EPOCH_MILLIS = EPOCH_DAY * 86_400_000L;

    ScalarType(Column.Type id, int oid, int size) {
        this(id, oid, size, id);
    }

    @Override
    public String format(Object value, ZoneId zone) {
        return switch (id) {
            case BOOLEAN -> (Boolean) value ? "t" : "f";
            case REAL -> ValueText.ofFloat(((Number) value).floatValue());
            case DOUBLE -> ValueText.ofDouble(((Number) value).doubleValue());
            case DECIMAL -> Values.decimal((Number) value).toPlainString();
            case VARBINARY -> "\\x" + HexFormat.of().formatHex((byte[]) value);
            case TIMESTAMP -> ValueText.ofInstant(value, zone, true);
            case LOCAL_TIMESTAMP -> ValueText.ofInstant(value, ZoneOffset.UTC, false);
            case DATE -> Infinity.isDate((Integer) value)
                    ? Infinity.text((Integer) value)
                    : ValueText.ofDate(LocalDate.ofEpochDay((Integer) value));
            case TIME -> ValueText.ofTime(TimeValues.microOfDay(value), new StringBuilder()).toString();
            default -> value.toString();
        };
    }

    @Override
    public Object parse(String text, ZoneId zone) {
        return switch (id) {
            case BOOLEAN -> Casts.toBoolean(text);
            case SMALLINT -> Arithmetic.bounded(Casts.parseWhole(text, "SMALLINT"), Short.MIN_VALUE, Short.MAX_VALUE,
                    "SMALLINT");
            case INTEGER -> Arithmetic.bounded(Casts.parseWhole(text, "INTEGER"), Integer.MIN_VALUE, Integer.MAX_VALUE,
                    "INTEGER");
            case BIGINT, OID -> Casts.parseWhole(text, id.name());
            case REAL -> Casts.toReal(Casts.parseDouble(text));
            case DOUBLE -> Casts.parseDouble(text);
            case DECIMAL -> Casts.parseDecimal(text, "DECIMAL");
            case VARBINARY -> ValueText.parseBytes(text);
            case TIMESTAMP -> LocalTimes.parse(text, zone);
            case LOCAL_TIMESTAMP -> LocalTimes.parseLocal(text);
            case DATE -> TimeText.date(text);
            case TIME -> TimeText.time(text);
            default -> text;
        };
    }

    @Override
    public void write(Object value, ByteBuf out) {
        switch (id) {
            case BOOLEAN -> out.writeBoolean((Boolean) value);
            case SMALLINT -> out.writeShort(((Number) value).intValue());
            case INTEGER, OID -> out.writeInt(((Number) value).intValue());
            case BIGINT -> out.writeLong(((Number) value).longValue());
            case REAL -> out.writeFloat(((Number) value).floatValue());
            case DOUBLE -> out.writeDouble(((Number) value).doubleValue());
            case DECIMAL -> NumericBinary.write(out, Values.decimal((Number) value));
            case VARBINARY -> out.writeBytes((byte[]) value);
            case TIMESTAMP, LOCAL_TIMESTAMP ->
                out.writeLong(value instanceof Long whole && Infinity.is(whole)
                        ? whole
                        : (TimeValues.millis(value) - EPOCH_MILLIS) * 1_000L + TimeValues.nanos(value) / 1_000);
            case DATE -> out.writeInt((Integer) value - (Infinity.isDate((Integer) value) ? 0 : EPOCH_DAY));
            case TIME -> out.writeLong(TimeValues.microOfDay(value));
            case CHAR -> out.writeByte(((String) value).isEmpty() ? 0 : ((String) value).charAt(0));
            default -> ByteBufUtil.writeUtf8(out, value.toString());
        }
    }

    @Override
    public Object read(ByteBuf in) {
        return switch (id) {
            case BOOLEAN -> in.readBoolean();
            case SMALLINT -> (int) in.readShort();
            case INTEGER -> in.readInt();
            case OID -> in.readUnsignedInt();
            case BIGINT -> in.readLong();
            case REAL -> (double) in.readFloat();
            case DOUBLE -> in.readDouble();
            case DECIMAL -> NumericBinary.read(in);
            case VARBINARY -> ByteBufUtil.getBytes(in.readSlice(in.readableBytes()));
            case TIMESTAMP, LOCAL_TIMESTAMP -> {
                long micros = in.readLong();
                yield Infinity.is(micros)
                        ? (Number) micros
                        : TimeValues.timestamp(Math.floorDiv(micros, 1_000L) + EPOCH_MILLIS,
                                Math.floorMod(micros, 1_000L) * 1_000);
            }
            case DATE -> {
                int days = in.readInt();
                yield Infinity.isDate(days) ? days : DateTimes.checkedDate((long) days + EPOCH_DAY);
            }
            case TIME -> TimeValues.time(Math.clamp(in.readLong(), 0, TimeText.END_OF_DAY * 1_000L) * 1_000);
            case CHAR -> readText(in).replace("\0", "");
            default -> readText(in);
        };
    }

    private static String readText(ByteBuf in) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(in.readSlice(in.readableBytes()).nioBuffer()).toString();
        } catch (CharacterCodingException e) {
            throw new SqlFailure("22021", SqlState.INVALID_TEXT.name(),
                    "invalid byte sequence for encoding \"UTF8\"", e);
        }
    }

    @Override
    public int compare(Object a, Object b) {
        return Values.compare(a, b);
    }

    @Override
    public int hash(Object value) {
        return Values.hash(value);
    }

    @Override
    public int jdbcType() {
        return Types.VARCHAR;
    }

    @Override
    public Object toJdbc(Object value, ZoneId zone) {
        return switch (id) {
            case LOCAL_TIMESTAMP -> TimeValues.ofWall(value, zone);
            // The shortest digits of the REAL, not those of its exact value.
            case REAL -> Double.valueOf(Float.toString(((Number) value).floatValue()));
            default -> value;
        };
    }
}
