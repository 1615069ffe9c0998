package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.plan.rel.Volatility;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/** The input of an aggregate that has only {@code min} and {@code max} of indexed columns: one row from an end of an index for each. */
final class ExtremeLowering {
    private static final Expr ONE = (_, _) -> 1L;

    private ExtremeLowering() {}

    /** Returns rows that include all extremes, or null if the aggregate needs its whole input. */
    static @Nullable PlanNode input(LogicalAggregate aggregate) {
        LeafQuery query = LeafQuery.ofUserTable(aggregate.getInput());
        if (!TableLowering.isPermanent(query) || aggregate.getGroupCount() > 0 || aggregate.getAggCallList().isEmpty()
                || Volatility.differsBetweenRuns(aggregate)) {
            return null;
        }
        List<PlanNode> ends = new ArrayList<>();
        for (AggregateCall call : aggregate.getAggCallList()) {
            SqlKind kind = call.getAggregation().getKind();
            if ((kind != SqlKind.MIN && kind != SqlKind.MAX) || call.hasFilter()) {
                return null;
            }
            RowOrder order = new RowOrder(
                    List.of(new RowOrder.Key(call.getArgList().getFirst(), kind == SqlKind.MAX, false)));
            TableLowering table = new TableLowering(query, false, new RowGoal(order, ONE, true));
            if (!table.isOrdered()) {
                return null;
            }
            PlanNode rows = table.plan();
            ends.add(new PlanNode("Limit", "fetch 1", List.of(rows), rows.type(), 1, RowOrdering.NONE,
                    RowOperators.limit(rows.operator(), null, ONE)));
        }
        return ends.size() == 1
                ? ends.getFirst()
                : new PlanNode("UnionAll", "", ends, query.type(), ends.size(), RowOrdering.NONE,
                        RowOperators.unionAll(ends.stream().map(PlanNode::operator).toList()));
    }
}
