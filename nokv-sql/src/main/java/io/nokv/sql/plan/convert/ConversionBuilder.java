package io.nokv.sql.plan.convert;

import com.google.common.collect.Iterables;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.calcite.plan.Contexts;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptSchema;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.tools.RelBuilder;

/**
 * Builds the algebra that conversion asks for, node by node. Calcite's own builder leaves out projections that change
 * nothing and merges others, and conversion then takes the node below for the projection: correlated subqueries in it look
 * at other fields, or conversion fails.
 */
public final class ConversionBuilder extends RelBuilder {
    public ConversionBuilder(RelOptCluster cluster, RelOptSchema schema, boolean plain) {
        super(Contexts.of(config(plain)), cluster, schema);
    }

    private static Config config(boolean plain) {
        Config config = Config.DEFAULT.withSimplifyValues(false).withBloat(-1);
        return plain
                ? config.withSimplify(false).withSimplifyLimit(false).withPruneInputOfAggregate(false)
                        .withDedupAggregateCalls(false)
                : config;
    }

    /** The configuration is ours. */
    @Override
    public RelBuilder transform(UnaryOperator<Config> ignored) {
        return this;
    }

    private boolean isCorrelated() {
        return !RelOptUtil.getVariablesUsed(peek()).isEmpty();
    }

    @Override
    public RelBuilder project(Iterable<? extends RexNode> nodes, Iterable<? extends String> names, boolean force,
            Iterable<CorrelationId> variables) {
        return super.project(nodes, names, force || isCorrelated(), variables);
    }

    @Override
    public RelBuilder projectNamed(Iterable<? extends RexNode> nodes, Iterable<? extends String> names, boolean force,
            Iterable<CorrelationId> variables) {
        // Calcite renames VALUES in place, and fails if a column has no name.
        boolean unnamedValues = peek() instanceof Values && names != null && Iterables.any(names, Objects::isNull);
        return super.projectNamed(nodes, names, force || unnamedValues || isCorrelated(), variables);
    }
}
