package io.nokv.server.parquet;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Array;
import java.sql.Date;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;
import org.jspecify.annotations.Nullable;

/** A column of a query result with its Parquet type. Arrays become lists, and types that Spark lacks, such as TIME, become strings. */
final class ResultColumn {
    private static final int MAX_PRECISION = 38;
    private static final int DECIMAL_BYTES = 16;
    /** The scale of an unconstrained column with fractions, unless its values need another. */
    private static final int USUAL_SCALE = 18;

    private enum Kind {
        BOOLEAN, INTEGER, BIGINT, DOUBLE, DECIMAL, BINARY, TIMESTAMP, DATE, STRING
    }

    private final String name;
    private final int position;
    private final Kind kind;
    private final boolean array;
    private final boolean unconstrained;
    private int scale;
    private int integerDigits;

    /** @param position the position in the result, from 1 */
    ResultColumn(String name, int position, ResultSetMetaData metadata) throws SQLException {
        this.name = name;
        this.position = position;
        String typeName = metadata.getColumnTypeName(position);
        this.array = typeName.startsWith("_");
        this.kind = switch (typeName.substring(array ? 1 : 0)) {
            case "bool" -> Kind.BOOLEAN;
            case "int2", "int4", "smallserial", "serial" -> Kind.INTEGER;
            case "int8", "bigserial", "oid" -> Kind.BIGINT;
            case "float4", "float8" -> Kind.DOUBLE;
            case "numeric" -> Kind.DECIMAL;
            case "bytea" -> Kind.BINARY;
            case "timestamp", "timestamptz" -> Kind.TIMESTAMP;
            case "date" -> Kind.DATE;
            default -> Kind.STRING;
        };
        int precision = metadata.getPrecision(position);
        this.unconstrained = kind == Kind.DECIMAL && (array || precision <= 0 || precision > MAX_PRECISION);
        this.scale = unconstrained ? 0 : Math.clamp(metadata.getScale(position), 0, MAX_PRECISION);
    }

    boolean needsSample() {
        return unconstrained;
    }

    /** Widens the scale of an unconstrained numeric column for a value of the sample. */
    void observe(@Nullable Object value) {
        if (unconstrained && value instanceof Object[] elements) {
            Arrays.stream(elements).forEach(this::observe);
        } else if (unconstrained && value instanceof BigDecimal number) {
            scale = Math.max(scale, number.scale());
            integerDigits = Math.max(integerDigits, number.precision() - number.scale());
        }
    }

    private int scale() {
        return unconstrained && scale > 0
                ? Math.max(0, Math.min(Math.max(scale, USUAL_SCALE), MAX_PRECISION - integerDigits))
                : scale;
    }

    Type parquetType() {
        Types.PrimitiveBuilder<PrimitiveType> type = switch (kind) {
            case BOOLEAN -> Types.optional(PrimitiveTypeName.BOOLEAN);
            case INTEGER -> Types.optional(PrimitiveTypeName.INT32);
            case BIGINT -> Types.optional(PrimitiveTypeName.INT64);
            case DOUBLE -> Types.optional(PrimitiveTypeName.DOUBLE);
            case DECIMAL -> Types.optional(PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY).length(DECIMAL_BYTES)
                    .as(LogicalTypeAnnotation.decimalType(scale(), MAX_PRECISION));
            case BINARY -> Types.optional(PrimitiveTypeName.BINARY);
            case TIMESTAMP -> Types.optional(PrimitiveTypeName.INT64)
                    .as(LogicalTypeAnnotation.timestampType(true, LogicalTypeAnnotation.TimeUnit.MICROS));
            case DATE -> Types.optional(PrimitiveTypeName.INT32).as(LogicalTypeAnnotation.dateType());
            case STRING -> Types.optional(PrimitiveTypeName.BINARY).as(LogicalTypeAnnotation.stringType());
        };
        return array ? Types.optionalList().element(type.named("element")).named(name) : type.named(name);
    }

    @Nullable
    Object read(ResultSet rows) throws SQLException {
        if (array) {
            Array elements = rows.getArray(position);
            return elements == null ? null : elements.getArray();
        }
        return switch (kind) {
            case STRING -> rows.getString(position);
            case TIMESTAMP -> rows.getObject(position, Instant.class);
            case DATE -> rows.getObject(position, LocalDate.class);
            case DOUBLE -> rows.getObject(position, Double.class);
            case BOOLEAN, INTEGER, BIGINT, DECIMAL, BINARY -> rows.getObject(position);
        };
    }

    /** @throws IllegalArgumentException if the column's type cannot hold the value */
    void write(RecordConsumer out, @Nullable Object value) {
        if (value == null) {
            return;
        }
        out.startField(name, position - 1);
        if (array) {
            writeList(out, (Object[]) value);
        } else {
            writeValue(out, value);
        }
        out.endField(name, position - 1);
    }

    private void writeList(RecordConsumer out, @Nullable Object[] elements) {
        out.startGroup();
        if (elements.length > 0) {
            out.startField("list", 0);
            for (Object element : elements) {
                if (element instanceof Object[]) {
                    throw invalid("a multidimensional array cannot be written to Parquet; cast it to text");
                }
                out.startGroup();
                if (element != null) {
                    out.startField("element", 0);
                    writeValue(out, element);
                    out.endField("element", 0);
                }
                out.endGroup();
            }
            out.endField("list", 0);
        }
        out.endGroup();
    }

    private void writeValue(RecordConsumer out, Object value) {
        switch (kind) {
            case BOOLEAN -> out.addBoolean((Boolean) value);
            case INTEGER -> out.addInteger(((Number) value).intValue());
            case BIGINT -> out.addLong(((Number) value).longValue());
            case DOUBLE -> out.addDouble(((Number) value).doubleValue());
            case DECIMAL -> out.addBinary(decimal((BigDecimal) value));
            case BINARY -> out.addBinary(Binary.fromConstantByteArray((byte[]) value));
            case TIMESTAMP -> out.addLong(Instant.EPOCH
                    .until(value instanceof Timestamp time ? time.toInstant() : (Instant) value, ChronoUnit.MICROS));
            case DATE -> out.addInteger(
                    Math.toIntExact(
                            (value instanceof Date date ? date.toLocalDate() : (LocalDate) value).toEpochDay()));
            case STRING -> out.addBinary(Binary.fromString(value.toString()));
        }
    }

    private Binary decimal(BigDecimal value) {
        BigDecimal exact = value.stripTrailingZeros();
        if (exact.scale() > scale() || exact.setScale(scale()).precision() > MAX_PRECISION) {
            throw invalid(value.toPlainString() + " does not fit DECIMAL(" + MAX_PRECISION + ", " + scale()
                    + "); cast the column to DECIMAL(p, s) or DOUBLE");
        }
        BigInteger unscaled = exact.setScale(scale()).unscaledValue();
        byte[] minimal = unscaled.toByteArray();
        byte[] bytes = new byte[DECIMAL_BYTES];
        Arrays.fill(bytes, (byte) (unscaled.signum() < 0 ? -1 : 0));
        System.arraycopy(minimal, 0, bytes, DECIMAL_BYTES - minimal.length, minimal.length);
        return Binary.fromConstantByteArray(bytes);
    }

    private IllegalArgumentException invalid(String cause) {
        return new IllegalArgumentException("column \"" + name + "\": " + cause);
    }
}
