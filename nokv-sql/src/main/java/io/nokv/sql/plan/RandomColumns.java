package io.nokv.sql.plan;

import io.nokv.sql.exec.Operator;
import io.nokv.sql.dataset.DatasetFunctions;
import io.nokv.sql.spill.SortedRows;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * A node that appends random numbers to each row of its input. Every call of {@code random()} is replaced by such a column. The rules may then copy
 * and move the expressions that use it, and each still sees one value per row.
 */
final class RandomColumns extends SingleRel {
    private final int count;

    private RandomColumns(RelNode input, int count) {
        super(input.getCluster(), input.getTraitSet(), input);
        this.count = count;
    }

    /** Replaces the calls in all projections and filters of a tree. */
    static RelNode extract(RelNode root) {
        return root.accept(new RelHomogeneousShuttle() {
            @Override
            public RelNode visit(RelNode rel) {
                return switch (super.visit(rel)) {
                    case LogicalProject project when project.getProjects().stream().anyMatch(RandomColumns::isRandom) ->
                        project(project);
                    case LogicalFilter filter when isRandom(filter.getCondition()) -> filter(filter);
                    case RelNode other -> other;
                };
            }
        });
    }

    private static boolean isRandom(RexNode node) {
        return RexUtil.findOperatorCall(DatasetFunctions.RANDOM, node) != null;
    }

    private static RelNode project(LogicalProject project) {
        Replacer replacer = new Replacer(project.getInput());
        List<RexNode> replaced = replacer.apply(project.getProjects());
        // No column can be pruned through this node, so those that are not used become NULL below it.
        ImmutableBitSet used = RelOptUtil.InputFinder.bits(project.getProjects(), null);
        RexBuilder rex = project.getCluster().getRexBuilder();
        RelNode input = LogicalProject.create(project.getInput(), List.of(),
                project.getInput().getRowType().getFieldList().stream()
                        .<RexNode>map(field -> used.get(field.getIndex())
                                ? new RexInputRef(field.getIndex(), field.getType())
                                : rex.makeNullLiteral(rex.getTypeFactory().createSqlType(SqlTypeName.INTEGER)))
                        .toList(),
                project.getInput().getRowType().getFieldNames(), Set.of());
        return LogicalProject.create(new RandomColumns(input, replacer.columns.size()), List.of(), replaced,
                project.getRowType(), Set.of());
    }

    private static RelNode filter(LogicalFilter filter) {
        RexBuilder rex = filter.getCluster().getRexBuilder();
        Map<Boolean, List<RexNode>> random = RelOptUtil.conjunctions(filter.getCondition()).stream()
                .collect(Collectors.partitioningBy(RandomColumns::isRandom));
        List<RexNode> fixed = random.getOrDefault(false, List.of());
        RelNode input = fixed.isEmpty()
                ? filter.getInput()
                : LogicalFilter.create(filter.getInput(), RexUtil.composeConjunction(rex, fixed));
        Replacer replacer = new Replacer(input);
        RexNode condition = RexUtil.composeConjunction(rex, replacer.apply(random.getOrDefault(true, List.of())));
        return LogicalProject.create(LogicalFilter.create(new RandomColumns(input, replacer.columns.size()), condition),
                List.of(), rex.identityProjects(input.getRowType()), input.getRowType(), Set.of());
    }

    private static final class Replacer extends RexShuttle {
        private final int width;
        /** Calcite shares one call between the terms of BETWEEN and IN. */
        private final IdentityHashMap<RexCall, RexNode> columns = new IdentityHashMap<>();

        Replacer(RelNode input) {
            width = input.getRowType().getFieldCount();
        }

        @Override
        public RexNode visitCall(RexCall call) {
            return call.getOperator().equals(DatasetFunctions.RANDOM)
                    ? columns.computeIfAbsent(call, _ -> new RexInputRef(width + columns.size(), call.getType()))
                    : super.visitCall(call);
        }
    }

    @Override
    protected RelDataType deriveRowType() {
        RelDataTypeFactory.Builder row = getCluster().getTypeFactory().builder()
                .addAll(input.getRowType().getFieldList());
        for (int i = 0; i < count; i++) {
            row.add("random", SqlTypeName.DOUBLE);
        }
        return row.uniquify().build();
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new RandomColumns(sole(inputs), count);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return super.explainTerms(writer).item("count", count);
    }

    /** The operator is not divided between threads, so a seed determines its values. */
    PlanNode lower(Lowering lowering, @Nullable ImmutableBitSet needed) {
        int width = input.getRowType().getFieldCount();
        PlanNode rows = lowering.lower(input, needed == null ? null : needed.get(0, width));
        Operator source = rows.operator();
        int total = width + count;
        return new PlanNode("Random", "", List.of(rows), getRowType(), rows.rows(), rows.ordering(),
                SortedRows.mapped(source, x -> row -> {
                    Object[] longer = Arrays.copyOf(row, total);
                    for (int i = width; i < total; i++) {
                        longer[i] = x.terms().workspace().random().next();
                    }
                    return longer;
                }));
    }
}
