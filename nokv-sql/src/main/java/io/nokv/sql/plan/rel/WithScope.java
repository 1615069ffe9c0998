package io.nokv.sql.plan.rel;

import io.nokv.sql.mount.SameRows;
import java.util.List;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;

/** The body of a WITH clause below the top level. Each run of it discards the stored rows of those WITH queries that read an outer row. */
public final class WithScope extends SingleRel implements SameRows {
    private final List<WithQuery.Item> items;

    public WithScope(RelNode body, List<WithQuery.Item> items) {
        super(body.getCluster(), body.getCluster().traitSet(), body);
        this.items = items;
    }

    public List<WithQuery.Item> items() {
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
}
