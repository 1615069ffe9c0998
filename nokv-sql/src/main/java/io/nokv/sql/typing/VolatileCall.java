package io.nokv.sql.typing;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.SelfCompiled;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.OperandTypes;
import org.jspecify.annotations.Nullable;

/**
 * The operator of one written call of a volatile function. Each written call has its own operator, so no rewrite merges two of them. The copies
 * that CASE, BETWEEN and other forms make of one call share its operator, and have one value for each row.
 */
public final class VolatileCall extends SqlFunction implements SelfCompiled {
    /** The name of the call of a default that was planned separately, and may be volatile. */
    public static final String DEFAULT = "NOKV_VOLATILE_DEFAULT";

    private final Computed function;

    private VolatileCall(Computed function, int number) {
        super(function.getName() + "#" + number, SqlKind.OTHER_FUNCTION, null, null, OperandTypes.VARIADIC,
                SqlFunctionCategory.SYSTEM);
        this.function = function;
    }

    /** The volatile calls of one statement. */
    static final class Registry {
        /** The copies of a call have the same position object. Equal positions can come from different texts, such as two defaults. */
        private final IdentityHashMap<SqlParserPos, VolatileCall> calls = new IdentityHashMap<>();

        /** Returns the converted call with its own operator if the function is volatile, and otherwise unchanged. */
        RexNode identify(FunctionTable functions, RexBuilder rex, SqlCall written, RexNode converted) {
            String name = written.getOperator().getName();
            return functions.has(name, Effect.VOLATILE) && converted instanceof RexCall call
                    && call.getOperator() instanceof Computed function
                            ? rex.makeCall(call.getType(), calls.computeIfAbsent(written.getParserPosition(),
                                    _ -> new VolatileCall(function, calls.size())), call.getOperands())
                            : converted;
        }
    }

    private static final class LastValue {
        Object @Nullable [] row;
        @Nullable
        Object value;
    }

    /** Returns an expression that is evaluated once for each row array, however many expressions with the same owner are evaluated on it. */
    @SuppressWarnings("ReferenceEquality") // Equal rows need values of their own.
    public static Expr oncePerRow(Object owner, Expr expression) {
        return (row, frame) -> {
            LastValue last = ((Execution) frame).memos().stateOf(owner, LastValue::new);
            if (row == null || last.row != row) {
                last.value = expression.eval(row, frame);
                last.row = row;
            }
            return last.value;
        };
    }

    public String functionName() {
        return function.getName();
    }

    @Override
    public boolean isDeterministic() {
        return false;
    }

    @Override
    public boolean isDynamicFunction() {
        return true;
    }

    @Override
    public Expr compile(RexCall call, List<Expr> operands) {
        return oncePerRow(this, function.compile(call, operands));
    }
}
