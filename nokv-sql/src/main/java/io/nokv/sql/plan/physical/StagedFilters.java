package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.StagedFilter;
import io.nokv.sql.exec.column.PageCondition.Comparison;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.Portability;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/** The compiler of a table's conditions into a {@link StagedFilter}. */
final class StagedFilters {
    private StagedFilters() {}

    /** @param conditions are deterministic, and read only the table's columns */
    static StagedFilter of(List<RexNode> conditions) {
        return new StagedFilter(ExprCompiler.plain().compileAll(conditions).toArray(Expr[]::new),
                conditions.stream().map(each -> RelOptUtil.InputFinder.bits(each).toArray()).toArray(int[][]::new),
                Portability.prefix(conditions),
                conditions.stream().map(StagedFilters::comparison).toArray(Comparison[]::new));
    }

    private static @Nullable Comparison comparison(RexNode condition) {
        if (!(condition instanceof RexCall call) || !Portability.isPortable(call)
                || !(call.isA(SqlKind.ORDER_COMPARISON) || call.isA(SqlKind.EQUALS) || call.isA(SqlKind.NOT_EQUALS))) {
            return null;
        }
        boolean isReversed = !(call.getOperands().getFirst() instanceof RexInputRef);
        RexNode operand = call.getOperands().get(isReversed ? 0 : 1);
        if (!(call.getOperands().get(isReversed ? 1 : 0) instanceof RexInputRef field)
                || !(operand instanceof RexInputRef || RelOptUtil.InputFinder.bits(operand).isEmpty())) {
            return null;
        }
        SqlKind kind = isReversed ? call.getKind().reverse() : call.getKind();
        return new Comparison(field.getIndex(), operand instanceof RexInputRef other ? other.getIndex() : -1,
                operand instanceof RexInputRef ? null : ExprCompiler.plain().compile(operand),
                kind == SqlKind.LESS_THAN || kind == SqlKind.LESS_THAN_OR_EQUAL || kind == SqlKind.NOT_EQUALS,
                kind == SqlKind.EQUALS || kind == SqlKind.LESS_THAN_OR_EQUAL || kind == SqlKind.GREATER_THAN_OR_EQUAL,
                kind == SqlKind.GREATER_THAN || kind == SqlKind.GREATER_THAN_OR_EQUAL || kind == SqlKind.NOT_EQUALS);
    }
}
