package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.joinorder.CountedInput;
import io.nokv.sql.exec.joinorder.InputSize;
import io.nokv.sql.exec.joinorder.PrefetchedInput;
import io.nokv.sql.exec.joinorder.SampledTable;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.condition.Restriction;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.util.ImmutableBitSet;

/** The means by which an execution measures the inputs of a {@link JoinGraph}. */
final class JoinSizes {
    /** The columns of built-in tables whose conditions bound a read. Any other condition could make a few rows take a whole scan. */
    private static final List<String> KEY_COLUMNS = List.of("mount", "path", "parent", "inode");

    private JoinSizes() {}

    /** @param rows the operator of the input */
    static Function<Execution, InputSize> of(RelNode input, Operator rows, LeafLowering leaves) {
        LeafQuery table = LeafQuery.ofUserTable(input);
        if (TableLowering.isPermanent(table)) {
            return ofPermanent(table)::sizeIn;
        }
        LeafQuery query = table != null ? table : leaves.queryOf(input);
        if (query == null || query.leaf() instanceof LeafQuery.FunctionLeaf) {
            return x -> new PrefetchedInput(rows, x);
        }
        List<RexNode> bounds = table != null
                ? new TableLowering(table, false).bounding()
                : keyBounds(leaves.conditionsOf(query));
        Operator extent = leaves
                .lowerInner(new LeafQuery(query.leaf(), bounds, null, ImmutableBitSet.of(), query.leaf().rowType()))
                .operator();
        int filters = query.conditions().size() - bounds.size();
        return x -> new CountedInput(extent, filters > 0, x);
    }

    private static List<RexNode> keyBounds(TableConditions conditions) {
        return KEY_COLUMNS.stream().map(conditions::column)
                .flatMap(column -> column < 0 ? Stream.empty() : conditions.on(column).stream())
                .filter(Restriction::isDeterministic).map(Restriction::condition).distinct().toList();
    }

    private static SampledTable.Plan ofPermanent(LeafQuery query) {
        TableLowering table = new TableLowering(query, false);
        List<Integer> columns = query.projects() == null
                ? IntStream.range(0, query.type().getFieldCount()).boxed().toList()
                : query.projects().stream().map(JoinSizes::fieldOf).toList();
        Set<Integer> unique = table.access().table().uniqueIndexes().stream()
                .filter(index -> index.columns().size() == 1)
                .map(index -> index.columns().getFirst()).collect(Collectors.toSet());
        List<RexNode> sampled = query.conditions().stream().filter(JoinSizes::isCheap).toList();
        return new SampledTable.Plan(table.reads(),
                sampled.isEmpty() || table.access().isLookup()
                        ? null
                        : LeafShape.conjunction(sampled, ExprCompiler.plain()),
                columns, unique,
                LeafLowering.isCorrelated(query));
    }

    /** Returns whether an expression reads nothing but its row, the parameters and outer rows. */
    private static boolean isCheap(RexNode node) {
        return Portability.isPortable(node.accept(new RexShuttle() {
            @Override
            public RexNode visitDynamicParam(RexDynamicParam parameter) {
                return new RexDynamicParam(parameter.getType(), 0);
            }
        }));
    }

    /** Returns the only field that an expression reads, or -1. */
    static int fieldOf(RexNode node) {
        ImmutableBitSet fields = RelOptUtil.InputFinder.bits(node);
        return fields.cardinality() == 1 ? fields.nth(0) : -1;
    }
}
