package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.EnumType;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlNode;

/** The rule of a cast to an enum type, or to an array of it. */
public record EnumCast(EnumType type, boolean toArray) implements Rule {
    public SqlCall of(SqlNode value) {
        return new TypedCall("CAST AS " + type + (toArray ? "[]" : ""), this).createCall(value.getParserPosition(),
                value);
    }

    @Override
    public Resolution resolve(Resolver resolver, List<Operand> operands) {
        Operand operand = operands.getFirst();
        if (!Coercions.isExplicit(operand.id(), toArray ? Column.Type.ENUM_ARRAY : Column.Type.ENUM)) {
            throw SqlState.DATATYPE_MISMATCH.failure(
                    "cannot cast type " + TypedCall.describe(operand) + " to " + type.name() + (toArray ? "[]" : ""),
                    operand.node());
        }
        RelDataType scalar = type.relType(resolver.types());
        RelDataType target = toArray ? resolver.arrayOf(scalar) : scalar;
        return new Resolution(List.of(operand.isUnknown() ? target : resolver.typeOf(operand)),
                resolver.nullable(target, operand.isNullable()),
                (rex, result, values) -> Coercions.cast(rex, values.getFirst(), result));
    }
}
