package io.nokv.sql.plan.rel;

import java.util.List;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.type.SqlTypeName;

/** A node that appends to each row its position, by which an {@link EffectCall} recognizes the row after joins have repeated it. */
public final class NumberedRows extends SingleRel {
    public NumberedRows(RelNode input) {
        super(input.getCluster(), input.getCluster().traitSet(), input);
    }

    @Override
    protected RelDataType deriveRowType() {
        return getCluster().getTypeFactory().builder().addAll(input.getRowType().getFieldList())
                .add("position", SqlTypeName.BIGINT).uniquify().build();
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new NumberedRows(sole(inputs));
    }
}
