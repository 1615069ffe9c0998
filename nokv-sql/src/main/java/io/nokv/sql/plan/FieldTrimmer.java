package io.nokv.sql.plan;

import java.util.Set;
import org.apache.calcite.plan.RelOptCluster;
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
import org.apache.calcite.sql2rel.RelFieldTrimmer;
import org.apache.calcite.util.ImmutableBitSet;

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
        return trimFields((Sort) node, used, extra);
    }

    public TrimResult trimFields(LogicalAggregate node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        return trimFields((Aggregate) node, used, extra);
    }

    public TrimResult trimFields(LogicalJoin node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        return trimFields((Join) node, used, extra);
    }

    public TrimResult trimFields(LogicalTableScan node, ImmutableBitSet used, Set<RelDataTypeField> extra) {
        return trimFields((TableScan) node, used, extra);
    }
}
