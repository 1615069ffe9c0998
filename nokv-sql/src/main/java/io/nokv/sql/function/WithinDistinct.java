package io.nokv.sql.function;

import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import io.nokv.sql.expr.Frame;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCallBinding;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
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
    /** The number of operands that belong to the function. */
    private final int arity;

    private WithinDistinct(SqlAggFunction function, int arity) {
        super(function.getName(), null, SqlKind.OTHER_FUNCTION, function::inferReturnType, null, OperandTypes.VARIADIC,
                SqlFunctionCategory.SYSTEM, false, false, Optionality.OPTIONAL);
        this.function = function;
        this.arity = arity;
    }

    public static SqlCall call(SqlAggFunction function, List<SqlNode> values, List<SqlNode> keys,
            SqlParserPos position) {
        List<SqlNode> operands = new ArrayList<>(values);
        operands.addAll(keys);
        // Calcite compares calls by name and operands. This constant distinguishes f(a, b) with the key c from f(a) with the keys b and c.
        operands.add(SqlLiteral.createExactNumeric(Integer.toString(values.size()), position));
        return new WithinDistinct(function, values.size()).createCall(SqlSelectKeyword.DISTINCT.symbol(position),
                position, operands);
    }

    /** Returns the aggregate function that receives the values. */
    public SqlAggFunction function() {
        return function;
    }

    @Override
    public RelDataType deriveType(SqlValidator validator, SqlValidatorScope scope, SqlCall call) {
        call.getOperandList().forEach(operand -> validator.deriveType(scope, operand));
        SqlCall plain = function.createCall(call.getParserPosition(), call.getOperandList().subList(0, arity));
        function.checkOperandTypes(new SqlCallBinding(validator, scope, plain), true);
        for (int i = 0; i < arity; i++) {
            call.setOperand(i, plain.operand(i));
        }
        return inferReturnType(new SqlCallBinding(validator, scope, call));
    }

    @Override
    public RelDataType inferReturnType(SqlOperatorBinding binding) {
        return function.inferReturnType(binding);
    }

    /** Returns an accumulator that passes the function's own arguments to {@code values}. A key may be NULL. */
    public Accumulator withoutKeys(Accumulator values) {
        return new Accumulator() {
            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                Object[] own = Arrays.copyOf(arguments, arity);
                if (values.takesNulls() || !Arrays.asList(own).contains(null)) {
                    values.add(own, budget);
                }
            }

            @Override
            public @Nullable Object result(Frame frame) {
                return values.result(frame);
            }

            @Override
            public @Nullable Object result() {
                return values.result();
            }
        };
    }
}
