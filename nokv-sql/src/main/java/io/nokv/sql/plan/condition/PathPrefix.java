package io.nokv.sql.plan.condition;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Like;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlLikeOperator;
import org.jspecify.annotations.Nullable;

/** The recognition of conditions on {@code files} that select exactly the paths with one prefix. */
public final class PathPrefix {
    private static final int PATH = NamespaceTable.FILES.column("path");

    private PathPrefix() {}

    /**
     * Returns an expression for the prefix, or null if the conditions cannot select a whole directory. The expression returns null if a pattern turns
     * out to have other wildcards.
     */
    public static @Nullable Expr of(List<RexNode> conditions) {
        if (conditions.isEmpty()) {
            return (_, _) -> "/";
        }
        if (conditions.size() > 1 || !(conditions.getFirst() instanceof RexCall call) || call.getOperands().size() < 2
                || !isPath(call.getOperands().getFirst())) {
            return null;
        }
        List<RexNode> arguments = call.getOperands().subList(1, call.getOperands().size());
        if (!RelOptUtil.InputFinder.bits(arguments, null).isEmpty() || !RexUtil.isDeterministic(call)) {
            return null;
        }
        boolean isLike = call.getKind() == SqlKind.LIKE && call.getOperator() instanceof SqlLikeOperator like
                && !like.isNegated() && like.isCaseSensitive();
        if (!isLike && !call.getOperator().getName().equals("STARTS_WITH")) {
            return null;
        }
        String constant = arguments.getFirst() instanceof RexLiteral literal ? literal.getValueAs(String.class) : null;
        if (constant != null && !(constant.startsWith("/") && constant.endsWith(isLike ? "/%" : "/"))) {
            return null;
        }
        List<Expr> values = ExprCompiler.plain().compileAll(arguments);
        return isLike
                ? ofPattern(values.getFirst(), values.size() > 1 ? values.get(1) : (_, _) -> "")
                : values.getFirst();
    }

    private static boolean isPath(RexNode node) {
        return (node instanceof RexCall cast && cast.getKind() == SqlKind.CAST && RexUtil.isLosslessCast(cast))
                ? isPath(cast.getOperands().getFirst())
                : node instanceof RexInputRef ref && ref.getIndex() == PATH;
    }

    private static Expr ofPattern(Expr pattern, Expr escape) {
        return (_, frame) -> {
            if (pattern.eval(null, frame) instanceof String text && escape.eval(null, frame) instanceof String mark) {
                Like like = Like.of(text, mark, false);
                return like.isPrefix() ? like.prefix() : null;
            }
            return null;
        };
    }
}
