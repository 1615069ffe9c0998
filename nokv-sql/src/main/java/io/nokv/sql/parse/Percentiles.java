package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.row.Trees;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.TypedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperatorBinding;
import org.apache.calcite.sql.SqlUnresolvedFunction;
import org.apache.calcite.sql.fun.SqlBasicAggFunction;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;

/**
 * {@code PERCENTILE_CONT(0.5) WITHIN GROUP (ORDER BY size)} as an aggregate function of the fraction and the value, with the
 * types of PostgreSQL. {@code MODE()} becomes a function of the value alone.
 */
final class Percentiles {
    private static final List<String> NAMES = List.of("PERCENTILE_CONT", "PERCENTILE_DISC", "MODE");
    /** Behind the name of a function whose values descend. */
    private static final String DESCENDING = " DESC";

    private Percentiles() {}

    static List<SqlAggFunction> all() {
        return NAMES.stream().flatMap(name -> List.of(function(name), function(name + DESCENDING)).stream()).toList();
    }

    private static SqlAggFunction function(String name) {
        return SqlBasicAggFunction.create(name, SqlKind.OTHER_FUNCTION, Percentiles::type,
                name.startsWith("MODE") ? OperandTypes.ANY : OperandTypes.ANY_ANY);
    }

    private static RelDataType type(SqlOperatorBinding binding) {
        RelDataType element = elementType(binding);
        RelDataType fraction = binding.getOperandType(0);
        if (binding.getOperandCount() == 1 || SqlTypeUtil.isNumeric(fraction) || SqlTypeUtil.isNull(fraction)) {
            return element;
        }
        Column.Type fractions = DataTypes.of(fraction).id().element();
        Column.Type result = DataTypes.of(element).id();
        if (fractions == null || result.element() != null
                || !SqlTypeUtil.isNumeric(NamedType.of(binding.getTypeFactory(), fractions))) {
            throw SqlState.UNDEFINED_FUNCTION
                    .failure("the argument of a percentile must be a number or an array of numbers");
        }
        return binding.getTypeFactory()
                .createTypeWithNullability(NamedType.of(binding.getTypeFactory(), result.array()), true);
    }

    private static RelDataType elementType(SqlOperatorBinding binding) {
        RelDataType value = binding.getOperandType(binding.getOperandCount() - 1);
        if (!binding.getOperator().getName().startsWith(NAMES.getFirst())
                || NamedType.idOf(value) == Column.Type.INTERVAL) {
            return binding.getTypeFactory().createTypeWithNullability(value, true);
        }
        if (!SqlTypeUtil.isNumeric(value)) {
            throw SqlState.UNDEFINED_FUNCTION
                    .failure("percentile_cont requires a numeric argument")
                    .withHint("use percentile_disc for other types");
        }
        return binding.getTypeFactory().createTypeWithNullability(
                binding.getTypeFactory().createSqlType(SqlTypeName.DOUBLE), true);
    }

    /** The call itself when it is something else. */
    static SqlCall withoutGroup(SqlCall call) {
        if (call.getOperator() instanceof SqlUnresolvedFunction
                && NAMES.contains(Trees.name(call).toUpperCase(Locale.ROOT))) {
            throw (Trees.name(call).equals("mode") ? SqlState.WRONG_OBJECT_TYPE : SqlState.UNDEFINED_FUNCTION)
                    .failure(Trees.name(call) + " needs WITHIN GROUP (ORDER BY ...)", call);
        }
        if (call.getKind() != SqlKind.WITHIN_GROUP || !(call.operand(0) instanceof SqlCall percentile)
                || !NAMES.contains(percentile.getOperator().getName().toUpperCase(Locale.ROOT))
                || percentile.operandCount() != (Trees.name(percentile).equals("mode") ? 0 : 1)) {
            return call;
        }
        SqlNodeList order = call.operand(1);
        if (order.size() != 1) {
            throw SqlState.UNDEFINED_FUNCTION
                    .failure(percentile.getOperator().getName() + " requires exactly one ORDER BY expression", call);
        }
        SqlNode value = order.get(0);
        boolean descending = false;
        while (value.getKind() == SqlKind.DESCENDING || value.getKind() == SqlKind.NULLS_FIRST
                || value.getKind() == SqlKind.NULLS_LAST) {
            descending |= value.getKind() == SqlKind.DESCENDING;
            value = ((SqlCall) value).operand(0);
        }
        String name = percentile.getOperator().getName().toUpperCase(Locale.ROOT);
        List<SqlNode> operands = new ArrayList<>(percentile.getOperandList());
        // An untyped literal such as '{0.5, 0.9}' is an array if it looks like one.
        operands.replaceAll(fraction -> fraction instanceof SqlCharStringLiteral text
                ? TypedCall.cast(text,
                        text.getValueAs(String.class).contains("{") ? Column.Type.DOUBLE.array() : Column.Type.DOUBLE)
                : fraction);
        operands.add(value);
        return function(descending ? name + DESCENDING : name).createCall(call.getParserPosition(), operands);
    }
}
