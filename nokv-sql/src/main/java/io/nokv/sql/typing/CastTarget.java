package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Arithmetic;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.IntervalModifier;
import io.nokv.sql.type.IntervalParser;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.type.TimeField;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.sql.SqlBasicTypeNameSpec;
import org.apache.calcite.sql.SqlCollectionTypeNameSpec;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlIntervalQualifier;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlTypeNameSpec;
import org.apache.calcite.sql.SqlUserDefinedTypeNameSpec;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.jspecify.annotations.Nullable;

/**
 * The type that a CAST names, and the rule for that cast.
 *
 * @param precision the length of a text, the digits of a number, the fraction digits of a time or the bits of a TINYINT; -1 if none is given
 * @param padded whether a text is a CHAR(n)
 * @param fields the first and last field of an interval; empty if none are given
 */
record CastTarget(Column.Type id, int precision, int scale, boolean padded, List<TimeField> fields) implements Rule {
    private static final int MAX_DIGITS = 1_000;

    static CastTarget of(Column.Type id) {
        return new CastTarget(id, -1, 0, false, List.of());
    }

    /** Returns the target that a type specification or an interval qualifier names. */
    static CastTarget of(SqlNode type, Dialect dialect) {
        if (type instanceof SqlIntervalQualifier qualifier) {
            TimeField first = field(CallRewriter.unitName(qualifier));
            TimeField last = qualifier.getEndUnit() == null ? first : field(qualifier.getEndUnit().name());
            int digits = qualifier.getFractionalSecondPrecisionPreservingDefault();
            int leading = qualifier.getStartPrecisionPreservingDefault();
            if (dialect == Dialect.POSTGRESQL && first == TimeField.SECOND && digits < 0
                    && leading <= TimeValues.MAX_DIGITS) {
                // The standard reads the number in SECOND(p) as the digits before the point, and PostgreSQL as those after it.
                digits = leading;
            }
            return new CastTarget(Column.Type.INTERVAL, digits, 0,
                    false, List.of(first, last));
        }
        return of(((SqlDataTypeSpec) type).getTypeNameSpec(), dialect);
    }

    private static TimeField field(String name) {
        TimeField field = TimeField.find(name);
        if (field == null || (field.micros() == 0 && field.months() == 0)) {
            throw SqlState.INVALID_PARAMETER.failure("unit \"" + name + "\" is not a unit of an interval");
        }
        return field;
    }

    private static CastTarget of(SqlTypeNameSpec spec, Dialect dialect) {
        if (spec instanceof SqlCollectionTypeNameSpec array) {
            CastTarget element = of(array.getElementTypeName(), dialect);
            return new CastTarget(element.id.array(), element.precision, element.scale, element.padded, element.fields);
        }
        if (spec instanceof IntervalElement interval) {
            return of(interval.fields, dialect);
        }
        String name = spec.getTypeName().names.getLast().toUpperCase(Locale.ROOT);
        int precision = spec instanceof SqlBasicTypeNameSpec basic ? basic.getPrecision() : -1;
        int scale = spec instanceof SqlBasicTypeNameSpec basic && basic.getScale() != RelDataType.SCALE_NOT_SPECIFIED
                ? basic.getScale()
                : 0;
        boolean postgres = dialect == Dialect.POSTGRESQL;
        Column.Type id = switch (name) {
            case "BOOLEAN", "BOOL" -> Column.Type.BOOLEAN;
            case "TINYINT", "SMALLINT", "INT2" -> Column.Type.SMALLINT;
            case "INTEGER", "INT4" -> Column.Type.INTEGER;
            case "BIGINT", "INT8" -> Column.Type.BIGINT;
            case "REAL", "FLOAT4" -> postgres ? Column.Type.REAL : Column.Type.DOUBLE;
            case "FLOAT", "DOUBLE", "FLOAT8" -> Column.Type.DOUBLE;
            case "DECIMAL", "NUMERIC" -> Column.Type.DECIMAL;
            case "CHAR", "VARCHAR", "BPCHAR" -> Column.Type.VARCHAR;
            case "BINARY", "VARBINARY", "BYTEA" -> Column.Type.VARBINARY;
            case "TIMESTAMPTZ", "TIMESTAMP_TZ", "TIMESTAMP_WITH_LOCAL_TIME_ZONE" -> Column.Type.TIMESTAMP;
            case "TIMESTAMP" -> postgres ? Column.Type.LOCAL_TIMESTAMP : Column.Type.TIMESTAMP;
            case "DATE", "TIME", "INTERVAL", "JSON", "JSONB", "TEXT", "OID", "NAME", "REGCLASS", "REGTYPE", "REGPROC",
                    "REGPROCEDURE", "REGNAMESPACE", "REGROLE", "INT2VECTOR", "OIDVECTOR", "UUID" ->
                Column.Type.valueOf(name);
            default -> throw spec instanceof SqlUserDefinedTypeNameSpec
                    ? SqlState.UNDEFINED_OBJECT.failure("type \"" + name.toLowerCase(Locale.ROOT) + "\" does not exist")
                    : SqlState.NOT_SUPPORTED.failure("type " + name + " is not supported");
        };
        if (id == Column.Type.DECIMAL && precision != -1
                && (precision < 1 || precision > MAX_DIGITS || Math.abs(scale) > MAX_DIGITS)) {
            throw SqlState.INVALID_PARAMETER.failure(
                    "NUMERIC(" + precision + ", " + scale + ") is invalid; "
                            + (precision < 1 || precision > MAX_DIGITS
                                    ? "the precision must be between 1 and " + MAX_DIGITS
                                    : "the scale must be between -" + MAX_DIGITS + " and " + MAX_DIGITS));
        }
        if (postgres && precision == 0 && (id == Column.Type.VARCHAR || id == Column.Type.VARBINARY)) {
            throw SqlState.INVALID_PARAMETER
                    .failure("the length of type " + name.toLowerCase(Locale.ROOT) + " must be at least 1");
        }
        if (name.equals("TINYINT")) {
            return new CastTarget(id, Byte.SIZE, 0, false, List.of());
        }
        if (id == Column.Type.VARBINARY && !name.equals("BINARY")) {
            return new CastTarget(id, -1, scale, false, List.of());
        }
        boolean fixed = name.equals("CHAR");
        return new CastTarget(id, fixed && precision < 0 ? 1 : precision, scale, fixed || name.equals("BPCHAR"),
                List.of());
    }

    @Override
    public @Nullable Resolution resolve(Resolver resolver, List<Operand> operands) {
        Operand operand = operands.getFirst();
        if (Coercions.isNumber(id)
                && (operand.variant() == NamedType.Variant.MILLIS || operand.variant() == NamedType.Variant.MONTHS)) {
            // The text of such an interval is its number.
            return resolve(resolver,
                    List.of(new Operand(resolver.nullable(resolver.type(Column.Type.VARCHAR), operand.isNullable()),
                            operand.node())));
        }
        if (id == Column.Type.INTERVAL && fields.isEmpty() && Coercions.isNumber(operand.id())
                && resolver.dialect() == Dialect.NOKV) {
            return new CastTarget(id, precision, scale, padded, List.of(TimeField.SECOND, TimeField.SECOND))
                    .resolve(resolver, operands);
        }
        boolean hasUnit = id == Column.Type.INTERVAL && !fields.isEmpty();
        boolean counted = hasUnit && Coercions.isNumber(operand.id());
        if (!counted && !Coercions.isExplicit(operand.id(), Coercions.baseOf(id))) {
            return null;
        }
        RelDataType result = resolver.nullable(type(resolver, operand), operand.isNullable());
        RelDataType plain = padded && id.element() == null ? result : NamedType.of(resolver.types(), id);
        RelDataType source = operand.isUnknown() && operand.text() == null && !id.isObjectName() && !id.hasObjectNames()
                ? plain
                : resolver.typeOf(operand);
        Dialect dialect = resolver.dialect();
        String text = operand.text();
        if (hasUnit && text != null) {
            String canonical = parse(text).toString();
            return new Resolution(List.of(source), result,
                    (rex, type, _) -> Coercions.cast(rex, rex.makeLiteral(canonical), type));
        }
        if (hasUnit && (counted || SqlTypeUtil.inCharFamily(source))) {
            return new Resolution(List.of(source), result, Computed.strict(toString(),
                    values -> counted ? units((Number) values[0]) : parse((String) values[0])));
        }
        UnaryOperator<Object> modifier = modifier(dialect);
        return new Resolution(List.of(source), result, (rex, type, values) -> {
            if (modifier == null) {
                return Coercions.cast(rex, values.getFirst(), type);
            }
            return Computed.strict(toString(), converted -> modifier.apply(converted[0])).build(rex, type,
                    List.of(Coercions.cast(rex, values.getFirst(), plain)));
        });
    }

    private RelDataType type(Resolver resolver, Operand operand) {
        RelDataTypeFactory types = resolver.types();
        if (padded) {
            return id.element() == null ? paddedType(resolver, operand) : resolver.arrayOf(NamedType.padded(types, 0));
        }
        if (id == Column.Type.INTERVAL && resolver.dialect() == Dialect.NOKV) {
            return NamedType.of(types, id, variant(operand));
        }
        // The precision tells JDBC how many digits to print.
        if (id == Column.Type.TIME
                && (precision > 0 || (precision < 0 && Objects.toString(operand.text(), "").contains(".")))) {
            return types.createSqlType(SqlTypeName.TIME, 3);
        }
        if (id == Column.Type.DECIMAL && precision > 0 && scale >= 0 && scale <= precision) {
            return types.createSqlType(SqlTypeName.DECIMAL, precision, scale);
        }
        return id == Column.Type.VARCHAR && precision > 0
                ? types.createSqlType(SqlTypeName.VARCHAR, precision)
                : resolver.type(id);
    }

    private RelDataType paddedType(Resolver resolver, Operand operand) {
        if (resolver.dialect() != Dialect.POSTGRESQL) {
            return NamedType.padded(resolver.types(), 0);
        }
        if (precision > 0) {
            return NamedType.padded(resolver.types(), precision);
        }
        return operand.variant() == NamedType.Variant.PADDED
                ? resolver.typeOf(operand)
                : NamedType.unevenlyPadded(resolver.types());
    }

    /** An interval that is known to have only months, or none, is returned as a number. */
    private NamedType.Variant variant(Operand operand) {
        String text = operand.text();
        if (text == null) {
            return Coercions.isNumber(operand.id()) && !fields.isEmpty()
                    ? fields.getLast().months() > 0 ? NamedType.Variant.MONTHS : NamedType.Variant.MILLIS
                    : operand.variant() == NamedType.Variant.TEXT ? NamedType.Variant.PLAIN : operand.variant();
        }
        Interval value = fields.isEmpty() ? IntervalParser.parse(text) : parse(text);
        if (value.months() == 0) {
            return !fields.isEmpty() && fields.getLast().months() > 0
                    ? NamedType.Variant.MONTHS
                    : NamedType.Variant.MILLIS;
        }
        return value.days() == 0 && value.micros() == 0 ? NamedType.Variant.MONTHS : NamedType.Variant.PLAIN;
    }

    private Interval parse(String text) {
        return restrict(IntervalParser.parse(text, fields.getFirst(), fields.getLast()));
    }

    private Interval units(Number count) {
        return Interval.of(fields.getLast()).times(count.doubleValue());
    }

    private Interval restrict(Interval value) {
        return interval().restrict(value);
    }

    IntervalModifier interval() {
        return fields.isEmpty()
                ? IntervalModifier.ofDigits(precision)
                : new IntervalModifier(fields.getFirst(), fields.getLast(), precision);
    }

    /** Returns the function that enforces the length or precision, or null if there is nothing to enforce. */
    private @Nullable UnaryOperator<Object> modifier(Dialect dialect) {
        if (id.element() != null) {
            UnaryOperator<Object> each = new CastTarget(id.element(), precision, scale, padded, fields)
                    .modifier(dialect);
            return each == null ? null : value -> ((ArrayValue) value).map(((ArrayValue) value).elementType(), each);
        }
        if (id == Column.Type.INTERVAL && (precision >= 0 || !fields.isEmpty())) {
            return value -> restrict((Interval) value);
        }
        boolean rounds = precision < TimeValues.MAX_DIGITS && dialect == Dialect.POSTGRESQL;
        return precision < 0 ? null : switch (id) {
            case SMALLINT -> value -> Arithmetic.bounded((Integer) value, Byte.MIN_VALUE, Byte.MAX_VALUE, "TINYINT");
            case VARCHAR -> value -> Casts.fitText((String) value, precision, padded);
            // BINARY(n) pads with zeros, and never cuts.
            case VARBINARY -> value -> Arrays.copyOf((byte[]) value, Math.max(precision, ((byte[]) value).length));
            case DECIMAL -> value -> Casts.fitDecimal(Values.decimal((Number) value), precision, scale);
            case TIMESTAMP, LOCAL_TIMESTAMP -> rounds ? value -> TimeValues.round(id, value, precision) : null;
            case TIME -> rounds
                    ? value -> TimeValues.round(id, value, precision)
                    : precision == 0 ? value -> ((Number) value).intValue() / 1_000 * 1_000 : null;
            default -> null;
        };
    }

    /** Returns the type's name with its modifiers, which distinguishes the casts in a plan. */
    @Override
    public String toString() {
        return (padded ? id.name().replace("VARCHAR", "CHAR") : id.name()) + (fields.isEmpty() ? "" : fields.toString())
                + (precision < 0 ? "" : "(" + precision + (id == Column.Type.DECIMAL ? ", " + scale : "") + ")");
    }
}
