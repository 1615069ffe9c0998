package io.nokv.sql.plan;

import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.SharedRows;
import io.nokv.sql.mount.SameRows;
import java.util.List;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The body of a WITH clause below the top level. Each run of it discards the stored rows of those WITH queries that read an outer row. */
final class WithScope extends SingleRel implements SameRows {
    private final List<WithQuery.Item> items;

    WithScope(RelNode body, List<WithQuery.Item> items) {
        super(body.getCluster(), body.getCluster().traitSet(), body);
        this.items = items;
    }

    List<WithQuery.Item> items() {
        return items;
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new WithScope(sole(inputs), items);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return super.explainTerms(writer).item("item", items.getFirst().number());
    }

    PlanNode lower(Lowering lowering, @Nullable ImmutableBitSet needed) {
        PlanNode body = lowering.lower(input, needed);
        Operator rows = body.operator();
        List<SharedRows> stored = items.stream().map(WithQuery.Item::rows).toList();
        return new PlanNode("With", String.join(", ", items.stream().map(WithQuery.Item::name).toList()), List.of(body),
                getRowType(),
                body.rows(), body.ordering(), x -> {
                    stored.forEach(each -> each.discard(x));
                    return rows.open(x);
                });
    }
}
