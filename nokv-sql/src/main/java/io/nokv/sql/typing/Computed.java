package io.nokv.sql.typing;

import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.SelfCompiled;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.TypeFactory;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.OperandTypes;
import org.jspecify.annotations.Nullable;

/** A planner operator that carries its implementation. Calcite knows nothing about it, and so cannot simplify it wrongly. */
public final class Computed extends SqlFunction implements SelfCompiled {
    /** A function of arguments that are not null. It may return null. */
    @FunctionalInterface
    public interface Body {
        @Nullable
        Object apply(Object[] arguments);
    }

    /** A {@link Body} that reads the session or the statement, and so is never evaluated during planning. */
    @FunctionalInterface
    public interface SessionBody {
        @Nullable
        Object apply(Object[] arguments, Frame frame);
    }

    /** An implementation that reads the catalog or the session's state, and so runs only on the session's own node. */
    @FunctionalInterface
    public interface OfCatalog extends SelfCompiled {}

    /** The functions without regular expressions whose values depend on the dialect although their operands and types are equal. */
    private static final Set<String> OF_DIALECT = Set.of("CAST", "CONCAT", "CONCAT_WS", "UPPER", "LOWER", "TO_CHAR");

    private final boolean dynamic;
    private final SelfCompiled implementation;

    /**
     * Creates an operator. Calls with equal names, types and operands must have equal values.
     *
     * @param dynamic whether the implementation uses more of its {@link Frame} than {@code tick}
     */
    public Computed(String name, boolean dynamic, SelfCompiled implementation) {
        super(name, SqlKind.OTHER_FUNCTION, null, null, OperandTypes.VARIADIC, SqlFunctionCategory.SYSTEM);
        this.dynamic = dynamic;
        this.implementation = implementation;
    }

    /** Returns a builder for a function that is NULL if an argument is. */
    public static Resolution.Builder strict(String name, Body body) {
        return Resolution.Builder
                .of(new Computed(name, false, (_, operands) -> strict(operands, (values, _) -> body.apply(values))));
    }

    /** Like {@link #strict(String, Body)}, for a function that depends on the session. */
    public static Resolution.Builder ofSession(String name, SessionBody body) {
        return Resolution.Builder.of(new Computed(name, true, (_, operands) -> strict(operands, body)));
    }

    /** Returns an expression that is NULL if an operand is, and otherwise applies the body. */
    public static Expr strict(List<Expr> operands, SessionBody body) {
        Expr[] arguments = operands.toArray(Expr[]::new);
        return (row, frame) -> {
            Object[] values = new Object[arguments.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = arguments[i].eval(row, frame);
                if (values[i] == null) {
                    return null;
                }
            }
            frame.tick();
            return body.apply(values, frame);
        };
    }

    /** Returns this operator under another name if it belongs to a view of another dialect, so that Calcite does not merge it with the statement's. */
    public Computed inDialectOf(RelDataTypeFactory types) {
        Dialect dialect = Dialect.exact(types).ofFunctions();
        return types instanceof TypeFactory factory && factory.dialect().ofFunctions() != dialect
                && (OF_DIALECT.contains(getName()) || Dialect.mayUseRegex(getName()))
                        ? new Computed(getName() + "_" + dialect, dynamic, implementation)
                        : this;
    }

    public boolean readsCatalog() {
        return implementation instanceof OfCatalog;
    }

    @Override
    public boolean isDynamicFunction() {
        return dynamic;
    }

    @Override
    public Expr compile(RexCall call, List<Expr> operands) {
        return implementation.compile(call, operands);
    }
}
