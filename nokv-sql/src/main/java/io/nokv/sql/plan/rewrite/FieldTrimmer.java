package io.nokv.sql.plan.rewrite;

import io.nokv.sql.plan.rel.VolatileColumns;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.RelFactories;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalTableScan;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexPermuteInputsShuttle;
import org.apache.calcite.sql2rel.RelFieldTrimmer;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.calcite.util.mapping.Mapping;
import org.apache.calcite.util.mapping.MappingType;
import org.apache.calcite.util.mapping.Mappings;

/**
 * Removes unused fields. Calcite finds the method for a node by reflection, anew for each statement, and pays an exception for each class and
 * interface that has none. These overloads match the usual nodes at the first attempt. They are public because reflection calls them.
 */
public final class FieldTrimmer extends RelFieldTrimmer {
    FieldTrimmer(RelOptCluster cluster) {
        super(null, RelFactories.LOGICAL_BUILDER.create(cluster, null));
    }

    public TrimResult trimFields(LogicalProject node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        return trimFields((Project) node, used, extra);
    }

    public TrimResult trimFields(LogicalFilter node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        return trimFields((Filter) node, used, extra);
    }

    public TrimResult trimFields(LogicalSort node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        if (!node.getCollation().getKeys().isEmpty()
                || (node.fetch instanceof RexLiteral count && RexLiteral.longValue(count) == 0)) {
            return trimFields((Sort) node, used, extra);
        }
        // Calcite would merge an OFFSET into the LIMIT below it, and so apply the two in the wrong order.
        TrimResult input = trimChild(node, node.getInput(), used, Set.of());
        return result(node.copy(node.getTraitSet(), List.of(input.left)), input.right, node);
    }

    /** Keeps every appended field, because its expression is evaluated even if its value is unused. */
    public TrimResult trimFields(VolatileColumns node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        int width = node.getInput().getRowType().getFieldCount();
        int count = node.expressions().size();
        TrimResult input = trimChild(node, node.getInput(),
                used.get(0, width).union(RelOptUtil.InputFinder.bits(node.expressions(), null)), Set.of());
        int trimmed = input.left.getRowType().getFieldCount();
        Mapping mapping = Mappings.create(MappingType.INVERSE_SURJECTION, width + count, trimmed + count);
        input.right.forEach(pair -> mapping.set(pair.source, pair.target));
        for (int i = 0; i < count; i++) {
            mapping.set(width + i, trimmed + i);
        }
        return result(new VolatileColumns(input.left,
                new RexPermuteInputsShuttle(input.right, input.left).apply(node.expressions())), mapping, node);
    }

    public TrimResult trimFields(LogicalAggregate node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        return trimFields((Aggregate) node, used, extra);
    }

    public TrimResult trimFields(LogicalJoin node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        RexNode condition = NullSafeEqualities.guard(node.getCondition(), node.getCluster().getRexBuilder());
        Join guarded = condition.equals(node.getCondition())
                ? node
                : node.copy(node.getTraitSet(), condition, node.getLeft(), node.getRight(), node.getJoinType(),
                        node.isSemiJoinDone());
        return trimFields(guarded, used, extra);
    }

    public TrimResult trimFields(LogicalTableScan node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        return trimFields((TableScan) node, used, extra);
    }
}
