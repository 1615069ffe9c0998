package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.NamedType;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperatorBinding;
import org.apache.calcite.sql.fun.SqlBasicAggFunction;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.SqlTypeFamily;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;

/**
 * {@code PERCENTILE_CONT(0.5) WITHIN GROUP (ORDER BY size)} as an aggregate function of the fraction and the value, with the
 * types of PostgreSQL.
 */
final class Percentiles {
    private static final List<String> NAMES = List.of("PERCENTILE_CONT", "PERCENTILE_DISC");
    /** Behind the name of a function whose values descend. */
    private static final String DESCENDING = " DESC";

    private Percentiles() {}

    static List<SqlAggFunction> all() {
        return NAMES.stream().flatMap(name -> List.of(function(name), function(name + DESCENDING)).stream()).toList();
    }

    private static SqlAggFunction function(String name) {
        return SqlBasicAggFunction.create(name, SqlKind.OTHER_FUNCTION, Percentiles::type,
                OperandTypes.family(SqlTypeFamily.NUMERIC, SqlTypeFamily.ANY));
    }

    private static RelDataType type(SqlOperatorBinding binding) {
        RelDataType value = binding.getOperandType(1);
        if (!binding.getOperator().getName().startsWith(NAMES.getFirst())
                || NamedType.idOf(value) == Column.Type.INTERVAL) {
            return binding.getTypeFactory().createTypeWithNullability(value, true);
        }
        if (!SqlTypeUtil.isNumeric(value)) {
            throw SqlState.UNDEFINED_FUNCTION
                    .failure("percentile_cont requires a numeric argument; use percentile_disc for other types");
        }
        return binding.getTypeFactory().createTypeWithNullability(
                binding.getTypeFactory().createSqlType(SqlTypeName.DOUBLE), true);
    }

    /** The call itself when it is something else. */
    static SqlCall withoutGroup(SqlCall call) {
        if (call.getKind() != SqlKind.WITHIN_GROUP || !(call.operand(0) instanceof SqlCall percentile)
                || !NAMES.contains(percentile.getOperator().getName().toUpperCase(java.util.Locale.ROOT))
                || percentile.operandCount() != 1) {
            return call;
        }
        SqlNodeList order = call.operand(1);
        if (order.size() != 1) {
            throw SqlState.UNDEFINED_FUNCTION
                    .failure(percentile.getOperator().getName() + " requires exactly one ORDER BY expression"
                            + TreeRewriter.at(call));
        }
        SqlNode value = order.get(0);
        boolean descending = false;
        while (value.getKind() == SqlKind.DESCENDING || value.getKind() == SqlKind.NULLS_FIRST
                || value.getKind() == SqlKind.NULLS_LAST) {
            descending |= value.getKind() == SqlKind.DESCENDING;
            value = ((SqlCall) value).operand(0);
        }
        String name = percentile.getOperator().getName().toUpperCase(java.util.Locale.ROOT);
        return function(descending ? name + DESCENDING : name).createCall(call.getParserPosition(),
                percentile.operand(0), value);
    }
}
