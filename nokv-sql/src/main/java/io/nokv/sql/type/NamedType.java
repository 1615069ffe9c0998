package io.nokv.sql.type;

import io.nokv.sql.api.Column;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rel.type.RelDataTypeFamily;
import org.apache.calcite.sql.SqlCollation;
import org.apache.calcite.sql.type.AbstractSqlType;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/**
 * A planner type that Calcite lacks. Calcite treats it as the standard type with the same values if there is one (OID as BIGINT), and
 * otherwise as an opaque type that it can only pass on.
 */
@SuppressWarnings("serial") // Planner types are never serialized.
public final class NamedType extends AbstractSqlType {
    /** A variation that keeps a result of {@link Dialect#NOKV} in the type that it had in earlier releases. */
    public enum Variant {
        PLAIN,
        /** An integer that PostgreSQL has as a NUMERIC, such as a sum. Its quotients have fractions. */
        EXACT,
        /** A DOUBLE that PostgreSQL has as a NUMERIC, such as an average. ROUND takes its halves away from zero. */
        DECIMAL_DOUBLE,
        /** An INTERVAL without months that is returned as its milliseconds. */
        MILLIS,
        /** An INTERVAL that is returned as its months. */
        MONTHS,
        /** An INTERVAL that is returned as text. */
        TEXT,
        /** A CHAR(n) in either dialect. Comparisons ignore its trailing blanks. */
        PADDED
    }

    private record Family(Column.Type id) implements RelDataTypeFamily {}

    /** Calcite compares families by identity. */
    private static final Map<Column.Type, Family> FAMILIES = new ConcurrentHashMap<>();

    private final Column.Type id;
    private final Variant variant;
    private final @Nullable EnumType enumType;
    private final int length;

    NamedType(Column.Type id, Variant variant, @Nullable EnumType enumType, boolean nullable) {
        this(id, variant, enumType, 0, nullable);
    }

    private NamedType(Column.Type id, Variant variant, @Nullable EnumType enumType, int length, boolean nullable) {
        super(baseOf(id), nullable, null);
        this.length = length;
        this.id = id;
        this.variant = variant;
        this.enumType = enumType;
        computeDigest();
    }

    /** Returns the NOT NULL type whose results are described as exactly {@code id}. */
    public static RelDataType of(RelDataTypeFactory types, Column.Type id) {
        return id == Column.Type.SMALLINT ? of(types, id, Variant.PLAIN) : standard(types, id);
    }

    public static RelDataType of(RelDataTypeFactory types, Column.Type id, Variant variant) {
        return types.createTypeWithNullability(new NamedType(id, variant, null, false), false);
    }

    /**
     * Returns the NOT NULL type of a CHAR(n). Different lengths are different types, whose common type is {@link #unevenlyPadded}.
     *
     * @param length 0 if it is unknown
     */
    public static RelDataType padded(RelDataTypeFactory types, int length) {
        return types.createTypeWithNullability(new NamedType(Column.Type.VARCHAR, Variant.PADDED, null, length, false),
                false);
    }

    /** Like {@link #of}, except that {@link Dialect#NOKV} describes a SMALLINT as an INTEGER. */
    public static RelDataType standard(RelDataTypeFactory types, Column.Type id) {
        Column.Type element = id.element();
        if (id == Column.Type.INT2VECTOR || id == Column.Type.OIDVECTOR) {
            return types.createTypeWithNullability(
                    new VectorSqlType(types.createTypeWithNullability(of(types, element), true), false), false);
        }
        if (element != null) {
            return types.createArrayType(types.createTypeWithNullability(of(types, element), true), -1);
        }
        return switch (id) {
            case BOOLEAN, INTEGER, BIGINT, DOUBLE, VARCHAR, VARBINARY, DATE, TIME, NULL ->
                types.createSqlType(baseOf(id));
            case TIMESTAMP -> types.createSqlType(baseOf(id), 3);
            case SMALLINT -> Dialect.of(types) == Dialect.NOKV
                    ? types.createSqlType(SqlTypeName.SMALLINT)
                    : of(types, id, Variant.PLAIN);
            default -> of(types, id, Variant.PLAIN);
        };
    }

    private static SqlTypeName baseOf(Column.Type id) {
        return switch (id) {
            case BOOLEAN -> SqlTypeName.BOOLEAN;
            case SMALLINT -> SqlTypeName.SMALLINT;
            case INTEGER -> SqlTypeName.INTEGER;
            case BIGINT, OID, REGCLASS, REGTYPE, REGPROC, REGPROCEDURE, REGNAMESPACE, REGROLE -> SqlTypeName.BIGINT;
            case REAL, DOUBLE -> SqlTypeName.DOUBLE;
            case DECIMAL -> SqlTypeName.DECIMAL;
            case VARCHAR, TEXT, NAME, CHAR -> SqlTypeName.VARCHAR;
            case VARBINARY -> SqlTypeName.VARBINARY;
            case TIMESTAMP -> SqlTypeName.TIMESTAMP;
            case DATE -> SqlTypeName.DATE;
            case TIME -> SqlTypeName.TIME;
            case NULL -> SqlTypeName.NULL;
            default -> SqlTypeName.OTHER;
        };
    }

    /** Returns the type of a planner type's values, or null if there is none, as for a row. */
    public static Column.@Nullable Type idOf(RelDataType type) {
        if (type instanceof NamedType named) {
            return named.id;
        }
        if (type instanceof VectorSqlType vector) {
            return vector.id();
        }
        return switch (type.getSqlTypeName()) {
            case BOOLEAN -> Column.Type.BOOLEAN;
            case TINYINT, SMALLINT -> Column.Type.SMALLINT;
            case INTEGER -> Column.Type.INTEGER;
            case BIGINT -> Column.Type.BIGINT;
            case FLOAT, REAL, DOUBLE -> Column.Type.DOUBLE;
            case DECIMAL -> Column.Type.DECIMAL;
            case CHAR, VARCHAR, SYMBOL, ANY -> Column.Type.VARCHAR;
            case BINARY, VARBINARY -> Column.Type.VARBINARY;
            case TIMESTAMP, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> Column.Type.TIMESTAMP;
            case DATE -> Column.Type.DATE;
            case TIME -> Column.Type.TIME;
            case NULL, UNKNOWN -> Column.Type.NULL;
            case ARRAY -> {
                RelDataType component = type.getComponentType();
                Column.Type element = component == null ? null : idOf(component);
                yield element == null ? null : element.array();
            }
            default -> null;
        };
    }

    public static Variant variantOf(RelDataType type) {
        return type instanceof NamedType named ? named.variant : Variant.PLAIN;
    }

    NamedType withNullability(boolean nullable) {
        return nullable == isNullable() ? this : new NamedType(id, variant, enumType, length, nullable);
    }

    @Nullable
    EnumType enumType() {
        return enumType;
    }

    @Override
    protected void generateTypeString(StringBuilder out, boolean withDetail) {
        out.append(id == Column.Type.DECIMAL ? "NUMERIC" : id.name());
        if (withDetail) {
            // Calcite interns types by this string.
            out.append(' ').append(enumType == null ? variant : enumType).append(length != 0 ? "(" + length + ")" : "");
        }
    }

    @Override
    public RelDataTypeFamily getFamily() {
        return typeName == SqlTypeName.OTHER ? FAMILIES.computeIfAbsent(id, Family::new) : super.getFamily();
    }

    @Override
    public int getPrecision() {
        return switch (typeName) {
            case SMALLINT -> 5;
            case INTEGER -> 10;
            case BIGINT -> 19;
            case DOUBLE -> 15;
            default -> PRECISION_NOT_SPECIFIED;
        };
    }

    @Override
    public int getScale() {
        return SqlTypeName.INT_TYPES.contains(typeName) ? 0 : SCALE_NOT_SPECIFIED;
    }

    @Override
    public @Nullable Charset getCharset() {
        return typeName == SqlTypeName.VARCHAR ? StandardCharsets.UTF_8 : null;
    }

    @Override
    public @Nullable SqlCollation getCollation() {
        return typeName == SqlTypeName.VARCHAR ? SqlCollation.IMPLICIT : null;
    }

    /** Returns the type of an expression that chooses between a CHAR(n) column and other texts. Its equal values can differ in their padding. */
    public static RelDataType unevenlyPadded(RelDataTypeFactory types) {
        return padded(types, -1);
    }

    public static boolean isUnevenlyPadded(RelDataType type) {
        return type instanceof NamedType named && named.length < 0;
    }

    /** Returns whether the values of a type are padded to a known length, or unevenly. */
    public static boolean hasKnownPadding(RelDataType type) {
        return type instanceof NamedType named && named.length != 0;
    }
}
