package io.nokv.sql.plan.rel;

import java.util.List;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * A lateral join: the right side runs for each row of the left, whose fields it names by their place as
 * {@link io.nokv.sql.expr.OuterValue}s of the slot that the correlation id is. So the left side keeps all its fields.
 */
public final class Lateral extends Correlate {
    /** Above the ids of the correlation variables of enclosing queries, which the left side may still contain. */
    private static final int FIRST_ID = 1 << 28;

    public Lateral(RelNode left, RelNode right, int slot, ImmutableBitSet requiredColumns, JoinRelType joinType) {
        super(left.getCluster(), left.getCluster().traitSetOf(org.apache.calcite.plan.Convention.NONE), List.of(), left,
                right, new CorrelationId(FIRST_ID + slot), requiredColumns, joinType);
    }

    public int slot() {
        return getCorrelationId().getId() - FIRST_ID;
    }

    @Override
    public Correlate copy(RelTraitSet traits, RelNode left, RelNode right, CorrelationId id, ImmutableBitSet required,
            JoinRelType joinType) {
        return new Lateral(left, right, id.getId() - FIRST_ID, required, joinType);
    }
}
