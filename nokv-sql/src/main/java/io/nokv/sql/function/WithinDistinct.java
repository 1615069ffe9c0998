package io.nokv.sql.function;

import io.nokv.sql.exec.Accumulators.Accumulator;
import io.nokv.sql.exec.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCallBinding;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlOperatorBinding;
import org.apache.calcite.sql.SqlSelectKeyword;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.util.Optionality;
import org.jspecify.annotations.Nullable;

/**
 * The aggregate {@code f(value) WITHIN DISTINCT (keys)}, which adds a value once for each key. It is planned as {@code f(DISTINCT value, keys)} with
 * an operator of its own, so that no optimization of {@code f} can overlook the keys.
 */
public final class WithinDistinct extends SqlAggFunction {
    private final SqlAggFunction function;

    private WithinDistinct(SqlAggFunction function) {
        super(function.getName(), null, SqlKind.OTHER_FUNCTION, null, null, OperandTypes.VARIADIC,
                SqlFunctionCategory.SYSTEM, false, false, Optionality.FORBIDDEN);
        this.function = function;
    }

    public static SqlCall call(SqlAggFunction function, SqlNode value, List<SqlNode> keys, SqlParserPos position) {
        List<SqlNode> operands = new ArrayList<>(List.of(value));
        operands.addAll(keys);
        return new WithinDistinct(function).createCall(SqlSelectKeyword.DISTINCT.symbol(position), position, operands);
    }

    /** Returns the aggregate function that receives the values. */
    public SqlAggFunction function() {
        return function;
    }

    @Override
    public RelDataType deriveType(SqlValidator validator, SqlValidatorScope scope, SqlCall call) {
        call.getOperandList().forEach(operand -> validator.deriveType(scope, operand));
        SqlCall plain = function.createCall(call.getParserPosition(), call.<SqlNode>operand(0));
        function.checkOperandTypes(new SqlCallBinding(validator, scope, plain), true);
        call.setOperand(0, plain.operand(0));
        return inferReturnType(new SqlCallBinding(validator, scope, call));
    }

    @Override
    public RelDataType inferReturnType(SqlOperatorBinding binding) {
        return function.inferReturnType(binding);
    }

    /** Returns an accumulator that passes the first argument to {@code values}. A key may be NULL. */
    public static Accumulator withoutKeys(Accumulator values) {
        return new Accumulator() {
            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                if (arguments[0] != null) {
                    values.addOne(arguments[0], budget);
                }
            }

            @Override
            public @Nullable Object result() {
                return values.result();
            }
        };
    }
}
