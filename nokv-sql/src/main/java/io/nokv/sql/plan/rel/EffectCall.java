package io.nokv.sql.plan.rel;

import io.nokv.sql.exec.join.CallJoin;
import java.util.List;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.BiRel;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.validate.SqlValidatorUtil;

/** A lateral join whose right side has an effect. No rule moves anything past the node, so its left side decides alone which calls are made. */
public final class EffectCall extends BiRel {
    private final CallJoin.Options options;

    public EffectCall(RelNode rows, RelNode call, CallJoin.Options options) {
        super(rows.getCluster(), rows.getCluster().traitSet(), rows, call);
        this.options = options;
    }

    public CallJoin.Options options() {
        return options;
    }

    @Override
    protected RelDataType deriveRowType() {
        return SqlValidatorUtil.deriveJoinRowType(left.getRowType(), right.getRowType(),
                options.isOuter() ? JoinRelType.LEFT : JoinRelType.INNER, getCluster().getTypeFactory(), null,
                List.of());
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new EffectCall(inputs.getFirst(), inputs.getLast(), options);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return super.explainTerms(writer).item("options", options);
    }
}
