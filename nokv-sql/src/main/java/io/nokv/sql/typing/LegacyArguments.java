package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.NamedType;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCallBinding;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.type.SqlTypeUtil;

/**
 * Conversions for the arguments of aggregates and table functions, which Calcite types. They give a value the type that it had in release 0.2.0, and
 * apply only in {@link Dialect#NOKV}.
 */
public final class LegacyArguments {
    private static final TypedCall TO_INTEGER = new TypedCall("AS INTEGER",
            (resolver, operands) -> converted(resolver, operands.getFirst(), resolver.type(Column.Type.BIGINT)));
    /** The operator of {@code CAST(value AS ANY)}, which keeps the type of the value. */
    static final TypedCall TO_ANY = new TypedCall("AS ANY",
            (resolver, operands) -> converted(resolver, operands.getFirst(), resolver.typeOf(operands.getFirst())));

    private LegacyArguments() {}

    private static Resolution converted(Resolver resolver, Operand operand, RelDataType type) {
        return new Resolution(List.of(type), resolver.nullable(type, operand.isNullable()),
                (_, _, values) -> values.getFirst());
    }

    /** Converts an argument that is a computed decimal, such as {@code sum(size) / 1024}, to an integer. Returns whether it did. */
    public static boolean toInteger(SqlCallBinding binding, int index) {
        SqlNode value = binding.getCall().operand(index);
        return isComputed(binding, value) && SqlTypeUtil.isDecimal(typeOf(binding, value))
                && replace(binding, index, TO_INTEGER.createCall(value.getParserPosition(), value));
    }

    /** Converts an argument that is an array or the result of {@code age} to text. Returns whether it did. */
    static boolean toText(SqlCallBinding binding, int index) {
        SqlNode value = binding.getCall().operand(index);
        if (!isComputed(binding, value)) {
            return false;
        }
        RelDataType type = typeOf(binding, value);
        Column.Type id = NamedType.idOf(type);
        return id != null && (id == Column.Type.INTERVAL || id.element() != null)
                && replace(binding, index, TypedCall.cast(value, Column.Type.VARCHAR));
    }

    private static boolean isComputed(SqlCallBinding binding, SqlNode value) {
        return Dialect.of(binding.getTypeFactory()) == Dialect.NOKV && !(value instanceof SqlLiteral)
                && !(value instanceof SqlDynamicParam);
    }

    private static RelDataType typeOf(SqlCallBinding binding, SqlNode value) {
        return binding.getValidator().deriveType(Objects.requireNonNull(binding.getScope()), value);
    }

    private static boolean replace(SqlCallBinding binding, int index, SqlCall converted) {
        typeOf(binding, converted);
        binding.getCall().setOperand(index, converted);
        return true;
    }
}
