package io.nokv.sql.plan.rel;

import io.nokv.sql.expr.OuterValue;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.rex.RexVisitor;
import org.jspecify.annotations.Nullable;

/**
 * A parameter that stands for a count in LIMIT or OFFSET, and hides its expression from Calcite's rules. A count that reads
 * an outer row is visible to visitors, so that every pass finds and binds that reference as it does any other.
 */
public abstract class CountParameter extends RexDynamicParam {
    private final @Nullable RexNode correlatedCount;

    CountParameter(RelDataType type, int index, @Nullable RexNode count) {
        super(type, index);
        correlatedCount = count != null && (RexUtil.containsCorrelation(count) || OuterValue.isIn(count))
                ? count
                : null;
    }

    /** Returns the same parameter for another expression. */
    abstract CountParameter withCount(RexNode count);

    @Override
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // A shuttle returns the same node if it has changed nothing.
    public <R> R accept(RexVisitor<R> visitor) {
        if (correlatedCount == null) {
            return super.accept(visitor);
        }
        R visited = correlatedCount.accept(visitor);
        return visitor instanceof RexShuttle
                ? (R) (visited == correlatedCount ? this : withCount((RexNode) visited))
                : visited;
    }
}
