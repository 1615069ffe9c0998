package io.nokv.sql.unnest;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.SelfCompiled;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorScope;

/**
 * A set-returning function in an expression. It is validated as a scalar of the element type, and {@link SetProjections}
 * then replaces it. Its name is the name of the result column.
 */
public final class SetElement extends SqlFunction implements SelfCompiled {
    SetElement(String name) {
        super(name, SqlKind.OTHER_FUNCTION,
                binding -> Unnest.elementType(binding.getTypeFactory(), binding.getOperandType(0)), null,
                OperandTypes.VARIADIC, SqlFunctionCategory.SYSTEM);
    }

    @Override
    public RelDataType deriveType(SqlValidator validator, SqlValidatorScope scope, SqlCall call) {
        validator.deriveType(scope, call.operand(0));
        return validateOperands(validator, scope, call);
    }

    @Override
    public boolean isDynamicFunction() {
        return true;
    }

    @Override
    public Expr compile(RexCall call, List<Expr> operands) {
        throw SqlState.NOT_SUPPORTED.failure("set-returning function " + getName()
                + " is allowed only in FROM, in a select list, in GROUP BY and in ORDER BY");
    }
}
