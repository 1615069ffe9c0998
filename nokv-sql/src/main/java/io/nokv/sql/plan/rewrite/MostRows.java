package io.nokv.sql.plan.rewrite;

import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.metadata.BuiltInMetadata;
import org.apache.calcite.rel.metadata.ReflectiveRelMetadataProvider;
import org.apache.calcite.rel.metadata.RelMdMaxRowCount;
import org.apache.calcite.rel.metadata.RelMetadataProvider;
import org.apache.calcite.rel.metadata.RelMetadataQuery;

/**
 * How many rows a node has at most. Calcite expects too few of three, and leaves out DISTINCT and LIMIT above: grouping sets over
 * nothing have grand totals, an anti-join with nothing keeps all rows, and a full join has those of both sides that match nothing.
 */
public final class MostRows extends RelMdMaxRowCount {
    static final RelMetadataProvider SOURCE = ReflectiveRelMetadataProvider.reflectiveSource(new MostRows(),
            BuiltInMetadata.MaxRowCount.Handler.class);

    private MostRows() {}

    @Override
    public Double getMaxRowCount(Aggregate aggregate, RelMetadataQuery metadata) {
        long totals = aggregate.getGroupSets().stream().filter(set -> set.isEmpty()).count();
        long others = aggregate.getGroupSets().size() - totals;
        if (others == 0) {
            return (double) totals;
        }
        Double input = metadata.getMaxRowCount(aggregate.getInput());
        return input == null ? null : (Double) (input * others + totals);
    }

    @Override
    public Double getMaxRowCount(Join join, RelMetadataQuery metadata) {
        Double left = metadata.getMaxRowCount(join.getLeft());
        if (!join.getJoinType().projectsRight()) {
            return left;
        }
        Double most = super.getMaxRowCount(join, metadata);
        return join.getJoinType() == JoinRelType.FULL && most != null
                ? (Double) Math.max(most, left + metadata.getMaxRowCount(join.getRight()))
                : most;
    }
}
