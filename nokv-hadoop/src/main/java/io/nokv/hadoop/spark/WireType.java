package io.nokv.hadoop.spark;

import io.nokv.base.codec.ByteWriter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.unsafe.types.UTF8String;
import org.postgresql.core.Oid;
import org.postgresql.util.ByteConverter;

/** The types in which values travel, and their binary format in {@code COPY}. */
enum WireType {
    BOOLEAN("boolean", Oid.BOOL, DataTypes.BooleanType),
    SMALLINT("smallint", Oid.INT2, DataTypes.ShortType),
    /** Only for writing. */
    BYTE("smallint", Oid.INT2, DataTypes.ByteType),
    INTEGER("integer", Oid.INT4, DataTypes.IntegerType),
    BIGINT("bigint", Oid.INT8, DataTypes.LongType),
    REAL("real", Oid.FLOAT4, DataTypes.FloatType),
    DOUBLE("double precision", Oid.FLOAT8, DataTypes.DoubleType),
    NUMERIC("numeric", Oid.NUMERIC, DecimalType.SYSTEM_DEFAULT()),
    TEXT("text", Oid.TEXT, DataTypes.StringType),
    BYTEA("bytea", Oid.BYTEA, DataTypes.BinaryType),
    DATE("date", Oid.DATE, DataTypes.DateType),
    TIMESTAMPTZ("timestamp with time zone", Oid.TIMESTAMPTZ, DataTypes.TimestampType),
    TIMESTAMP("timestamp without time zone", Oid.TIMESTAMP, DataTypes.TimestampNTZType);

    /** PostgreSQL counts from the year 2000, and Spark from 1970. The extreme values are the infinities in both. */
    private static final int EPOCH_DAYS = 10_957;
    private static final long EPOCH_MICROS = EPOCH_DAYS * 86_400_000_000L;

    final String sql;
    final int oid;
    @SuppressWarnings("ImmutableEnumChecker") // Spark's types are immutable.
    final DataType spark;

    WireType(String sql, int oid, DataType spark) {
        this.sql = sql;
        this.oid = oid;
        this.spark = spark;
    }

    /** Returns Spark's internal form of the value that starts at {@code at}. The result may refer to the buffer. */
    Object read(ByteBuffer in, int at, int length, DataType type) {
        int from = in.arrayOffset() + at;
        return switch (this) {
            case BOOLEAN -> in.get(at) != 0;
            case SMALLINT, BYTE -> in.getShort(at);
            case INTEGER -> in.getInt(at);
            case BIGINT -> in.getLong(at);
            case REAL -> in.getFloat(at);
            case DOUBLE -> in.getDouble(at);
            case NUMERIC -> decimal(ByteConverter.numeric(in.array(), from, length), (DecimalType) type);
            case TEXT -> UTF8String.fromBytes(in.array(), from, length);
            case BYTEA -> Arrays.copyOfRange(in.array(), from, from + length);
            case DATE -> shiftDays(in.getInt(at), EPOCH_DAYS);
            case TIMESTAMPTZ, TIMESTAMP -> shiftMicros(in.getLong(at), EPOCH_MICROS);
        };
    }

    private static Decimal decimal(Number number, DecimalType type) {
        Decimal decimal = number instanceof BigDecimal exact ? Decimal.apply(exact) : null;
        if (decimal == null || !decimal.changePrecision(type.precision(), type.scale())) {
            throw new ArithmeticException("the number " + number + " does not fit into Spark's " + type.sql());
        }
        return decimal;
    }

    private static int shiftDays(int days, int by) {
        return days == Integer.MAX_VALUE || days == Integer.MIN_VALUE ? days : Math.addExact(days, by);
    }

    private static long shiftMicros(long micros, long by) {
        return micros == Long.MAX_VALUE || micros == Long.MIN_VALUE ? micros : Math.addExact(micros, by);
    }

    /** Appends the length and the bytes of a value that is not NULL. */
    ByteWriter write(ByteWriter out, SpecializedGetters row, int i, DataType type) {
        return switch (this) {
            case BOOLEAN -> out.u32(1).u8(row.getBoolean(i) ? 1 : 0);
            case SMALLINT -> out.u32(Short.BYTES).u16(row.getShort(i) & 0xFFFF);
            case BYTE -> out.u32(Short.BYTES).u16(row.getByte(i) & 0xFFFF);
            case INTEGER -> out.u32(Integer.BYTES).u32(row.getInt(i));
            case BIGINT -> out.u32(Long.BYTES).u64(row.getLong(i));
            case REAL -> out.u32(Float.BYTES).u32(Float.floatToIntBits(row.getFloat(i)));
            case DOUBLE -> out.u32(Double.BYTES).u64(Double.doubleToLongBits(row.getDouble(i)));
            case NUMERIC -> sized(out, ByteConverter.numeric(row
                    .getDecimal(i, ((DecimalType) type).precision(), ((DecimalType) type).scale()).toJavaBigDecimal()));
            case TEXT -> sized(out, row.getUTF8String(i).getBytes());
            case BYTEA -> sized(out, row.getBinary(i));
            case DATE -> out.u32(Integer.BYTES).u32(shiftDays(row.getInt(i), -EPOCH_DAYS));
            case TIMESTAMPTZ, TIMESTAMP -> out.u32(Long.BYTES).u64(shiftMicros(row.getLong(i), -EPOCH_MICROS));
        };
    }

    static ByteWriter sized(ByteWriter out, byte[] bytes) {
        return out.u32(bytes.length).raw(bytes);
    }
}
