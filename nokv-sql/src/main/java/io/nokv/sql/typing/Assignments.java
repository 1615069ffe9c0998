package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.IntervalModifier;
import io.nokv.sql.type.NamedType;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlIntervalQualifier;
import org.apache.calcite.sql.SqlNode;

/** The conversions, beside a cast, of a value that is stored in a user's table. */
public final class Assignments {
    /** The function that removes the padding of a CHAR(n), and returns any other value as it is. A column would treat the padding as significant. */
    public static final String UNPADDED = "nokv_unpadded";

    private Assignments() {}

    static void register(FunctionTable table) {
        table.add(UNPADDED, (Rule) (resolver, operands) -> {
            if (operands.size() != 1) {
                return null;
            }
            Operand value = operands.getFirst();
            boolean padded = value.variant() == NamedType.Variant.PADDED;
            RelDataType text = resolver.type(Column.Type.VARCHAR);
            RelDataType type = value.isUnknown() ? text : resolver.typeOf(value);
            return new Resolution(List.of(type), resolver.nullable(padded ? text : type, value.isNullable()),
                    padded ? ComparisonRules.TRIM_PADDING : (_, _, values) -> values.getFirst());
        });
    }

    /**
     * Returns a call that converts a value unless it is NULL, and keeps its type.
     *
     * @param name identifies the conversion in a plan
     */
    public static SqlNode converted(SqlNode value, String name, UnaryOperator<Object> conversion) {
        return new TypedCall(name, (resolver, operands) -> {
            RelDataType type = resolver.typeOf(operands.getFirst());
            return new Resolution(List.of(type), resolver.nullable(type, operands.getFirst().isNullable()),
                    Computed.strict(name, values -> conversion.apply(values[0])));
        }).createCall(value.getParserPosition(), value);
    }

    /** Returns the restrictions of a column that is declared with these fields. */
    public static IntervalModifier modifierOf(SqlIntervalQualifier fields) {
        return CastTarget.of(fields, Dialect.POSTGRESQL).interval();
    }

    /** Returns a cast that reads a number without a unit as the last field of an interval column. */
    public static SqlNode toInterval(SqlNode value, IntervalModifier column) {
        return TypedCall.cast(value,
                new CastTarget(Column.Type.INTERVAL, column.digits(), 0, false, List.of(column.first(), column.last())),
                value.getParserPosition());
    }
}
