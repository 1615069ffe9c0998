package io.nokv.sql.plan;

import io.nokv.sql.catalog.IndexPredicate;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.composite.ArrayQuantifier;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.parameter.ParameterUses;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/** The search for parameters whose literals would give a better access path. It reads the optimized query, so it also sees through views. */
final class DecisiveParameters {
    private static final Set<SqlKind> LOWER_BOUNDS = Set.of(SqlKind.GREATER_THAN, SqlKind.GREATER_THAN_OR_EQUAL,
            SqlKind.LIKE);
    private static final Set<SqlKind> UPPER_BOUNDS = Set.of(SqlKind.LESS_THAN, SqlKind.LESS_THAN_OR_EQUAL,
            SqlKind.LIKE);

    private final ParameterUses uses;

    DecisiveParameters(ParameterUses uses) {
        this.uses = uses;
    }

    /** Records the decisive parameters of a query, and returns the query. */
    RelNode inspect(RelNode rel) {
        if (rel instanceof Filter filter) {
            List<RexNode> terms = RelOptUtil.conjunctions(filter.getCondition());
            boolean hasPoints = terms.stream().anyMatch(term -> term.isA(SqlKind.EQUALS) || isList(term, true));
            for (RexNode term : terms) {
                // Only literals remove a branch of a UNION, make an outer join an inner one, or turn NOT IN and <> into ranges.
                if (RelOptUtil.InputFinder.bits(term).isEmpty()
                        || (filter.getInput() instanceof Join join && join.getJoinType().isOuterJoin() && hasList(term))
                        || (!hasPoints && (isList(term, false) || term.isA(SqlKind.NOT_EQUALS)))) {
                    mark(term);
                }
            }
            markForPartialIndexes(LeafQuery.ofUserTable(filter));
            if (LeafQuery.of(filter) != null) {
                markCompeting(filter, terms, LOWER_BOUNDS);
                markCompeting(filter, terms, UPPER_BOUNDS);
                // Only literals join a list with other alternatives into ranges of a key.
                terms.stream().filter(term -> term.isA(SqlKind.OR) && hasList(term)).forEach(this::mark);
            }
        }
        rel.getInputs().forEach(this::inspect);
        return rel;
    }

    /** Only literals prove that a partial index has all wanted rows. */
    private void markForPartialIndexes(@Nullable LeafQuery query) {
        if (query != null && query.leaf() instanceof LeafQuery.UserTableLeaf leaf) {
            for (TableDefinition.Index index : leaf.relation().table().indexes()) {
                IndexPredicate predicate = index.predicate();
                if (predicate != null) {
                    query.conditions().stream()
                            .filter(term -> predicate.compares(RelOptUtil.InputFinder.bits(term)::get))
                            .forEach(this::mark);
                }
            }
        }
    }

    /** Marks bounds on the same side of a column. The key of a built-in table uses only one of them, whereas a walk uses all bounds of the path. */
    private void markCompeting(Filter filter, List<RexNode> terms, Set<SqlKind> side) {
        int path = filter.getRowType().getFieldNames().indexOf("path");
        terms.stream()
                .filter(term -> term instanceof RexCall call && call.isA(side)
                        && call.getOperands().getFirst() instanceof RexInputRef column && column.getIndex() != path)
                .collect(Collectors.groupingBy(term -> ((RexCall) term).getOperands().getFirst())).values().stream()
                .filter(bounds -> bounds.size() > 1).flatMap(List::stream).forEach(this::mark);
    }

    private static boolean isList(RexNode term, boolean isMembership) {
        return term instanceof RexCall call && (call.isA(SqlKind.NOT)
                ? isList(call.getOperands().getFirst(), !isMembership)
                : call.getOperator() instanceof ArrayQuantifier list && list.isMembership() == isMembership);
    }

    private static boolean hasList(RexNode term) {
        return term instanceof RexCall call && (call.getOperator() instanceof ArrayQuantifier
                || call.getOperands().stream().anyMatch(DecisiveParameters::hasList));
    }

    private void mark(RexNode node) {
        if (node instanceof RexCall call) {
            call.getOperands().forEach(this::mark);
        } else if (node instanceof RexDynamicParam parameter && !(node instanceof OuterValue)) {
            uses.addDecisive(parameter.getIndex());
        }
    }
}
