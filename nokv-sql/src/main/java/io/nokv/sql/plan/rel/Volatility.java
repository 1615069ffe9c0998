package io.nokv.sql.plan.rel;

import io.nokv.sql.dataset.DatasetFunctions;
import io.nokv.sql.parse.FunctionOperator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.jspecify.annotations.Nullable;

/** Checks of whether two runs of a converted query can differ. They apply before its subqueries become {@link SubPlan}s. */
public final class Volatility {
    private Volatility() {}

    /** Returns whether a second run can return other rows or repeat an effect, even if the outer values stay the same. */
    public static boolean differsBetweenRuns(RelNode query) {
        return !sources(query, with -> with.item().isCorrelated()).isEmpty();
    }

    /** Returns whether a WITH query must run only once. Samples and locks repeat themselves for one use, but not between two. */
    public static boolean differsBetweenUses(RelNode query) {
        List<Object> found = new ArrayList<>(sources(query, _ -> true));
        walk(query, _ -> true, node -> {
            if (node instanceof LockingFetch || (node instanceof RexCall call
                    && call.getOperator().getName().equals(DatasetFunctions.SAMPLED)
                    && call.getOperands().size() == 2)) {
                found.add(node);
            }
        });
        return !found.isEmpty();
    }

    /** Returns the identities of the volatile calls that are written in a query. Only its copies have the same. */
    public static List<Object> writtenIn(RelNode query) {
        Set<WithQuery.Item> own = new HashSet<>();
        List<Object> found = new ArrayList<>();
        walk(query, rel -> {
            if (rel instanceof WithScope scope) {
                own.addAll(scope.items());
            }
            return !(rel instanceof WithQuery with) || own.contains(with.item());
        }, node -> addSource(node, found));
        return found;
    }

    /** Returns the identities of the volatile calls in an expression. */
    public static List<Object> sources(RexNode expression) {
        List<Object> found = new ArrayList<>();
        walk(expression, _ -> true, node -> addSource(node, found));
        return found;
    }

    private static List<Object> sources(RelNode query, Predicate<WithQuery> enters) {
        List<Object> found = new ArrayList<>();
        walk(query, rel -> !(rel instanceof WithQuery with) || enters.test(with), node -> addSource(node, found));
        return found;
    }

    private static void addSource(RexNode node, List<Object> found) {
        if (node instanceof RexCall call && !call.getOperator().isDeterministic()) {
            found.add(call.getOperator());
        } else if (node instanceof RexCall call && call.getOperator() instanceof FunctionOperator table
                && table.function().hasEffect()) {
            found.add(call.getParserPosition());
        }
    }

    /** Visits all expressions of the nodes that {@code enters} accepts, in a fixed order, including those of subqueries and limits. */
    public static void walk(RelNode rel, Predicate<RelNode> enters, Consumer<RexNode> visitor) {
        if (enters.test(rel)) {
            rel.accept(shuttle(enters, visitor));
            rel.getInputs().forEach(input -> walk(input, enters, visitor));
        }
    }

    private static void walk(@Nullable RexNode node, Predicate<RelNode> enters, Consumer<RexNode> visitor) {
        if (node != null) {
            node.accept(shuttle(enters, visitor));
        }
    }

    private static RexShuttle shuttle(Predicate<RelNode> enters, Consumer<RexNode> visitor) {
        return new RexShuttle() {
            @Override
            public RexNode visitCall(RexCall call) {
                visitor.accept(call);
                return super.visitCall(call);
            }

            @Override
            public RexNode visitLiteral(RexLiteral literal) {
                visitor.accept(literal);
                return literal;
            }

            @Override
            public RexNode visitSubQuery(RexSubQuery query) {
                walk(query.rel, enters, visitor);
                return super.visitSubQuery(query);
            }

            @Override
            public RexNode visitDynamicParam(RexDynamicParam parameter) {
                visitor.accept(parameter);
                walk(switch (parameter) {
                    case ComputedCount count -> ComputedCount.unwrap(count);
                    case SortedChoice choice -> choice.rows();
                    case LockingFetch locking -> locking.rows;
                    default -> null;
                }, enters, visitor);
                return parameter;
            }
        };
    }
}
