package io.nokv.sql.plan.effect;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.plan.effect.Placed.Timing;
import io.nokv.sql.plan.rel.Effects;
import io.nokv.sql.plan.rel.LockingRel;
import io.nokv.sql.plan.rel.SubPlan;
import io.nokv.sql.plan.rel.WithQuery;
import io.nokv.sql.plan.rel.WithScope;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.RepeatUnion;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.TableSpool;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSnapshot;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * The pass that plans each call of a function with an effect like a change: it computes the input, and then calls. {@link CallAssembly} moves the calls
 * above joins, filters, projections and sorts. This class handles the nodes that a call cannot pass, and reports what may still be done to their rows.
 */
public final class EffectPlanner {
    /**
     * A query with its calls in place.
     *
     * @param callsOnDemand whether it may make further calls after it has returned its first row
     */
    public record Planned(RelNode query, boolean callsOnDemand) {}

    private final IntSupplier slots;
    private boolean callsOnDemand;

    private EffectPlanner(IntSupplier slots) {
        this.slots = slots;
    }

    /**
     * Returns a query with its calls in place. Its subqueries must already be {@link SubPlan}s.
     *
     * @throws SqlFailure 0A000 if a call could be made for a row that is then excluded without regard to its result
     */
    public static Planned plan(RelNode query, IntSupplier slots) {
        EffectPlanner planner = new EffectPlanner(slots);
        RelNode placed = planner.placeAll(query).rel();
        return new Planned(placed, planner.callsOnDemand);
    }

    /** Works like {@link #plan}, for a subquery whose rows IN or ANY compares. That comparison is a condition on them. */
    public static RelNode planCompared(RelNode query, IntSupplier slots) {
        Placed placed = new EffectPlanner(slots).placeAll(query);
        if (placed.timing() != Timing.ONCE && placed.results().isEmpty()) {
            throw lateExclusion(query, "the comparison with its subquery");
        }
        return placed.rel();
    }

    private Placed placeAll(RelNode query) {
        return place(query.accept(new RelHomogeneousShuttle() {
            @Override
            public RelNode visit(RelNode rel) {
                RelNode copy = super.visit(rel);
                return copy instanceof WithQuery with && !FlatQuery.canFlatten(with) ? placeIfIndependent(with) : copy;
            }
        }));
    }

    /** A stored WITH query is independent of its readers if the statement says so, or if its calls take no rows. */
    private RelNode placeIfIndependent(WithQuery with) {
        Placed rows = place(with.getInput());
        if ((rows.hasInput() && !with.item().isMaterialized()) || with.item().isCorrelated()) {
            return with;
        }
        with.item().markIndependent();
        return with.copy(with.getTraitSet(), List.of(rows.rel()));
    }

    int newSlot() {
        return slots.getAsInt();
    }

    static SqlFailure lateExclusion(RelNode call, String cause) {
        String function = Objects.requireNonNull(Effects.firstIn(call)).toUpperCase(Locale.ROOT);
        return SqlState.NOT_SUPPORTED
                .failure("cannot call " + function + " here, because " + cause + " would exclude rows after its effect")
                .withHint("select the rows in a subquery, and call the function in the outer query;"
                        + " to call it for all rows, use WITH ... AS MATERIALIZED");
    }

    Placed place(RelNode rel) {
        Placed placed = placeNode(rel);
        callsOnDemand |= placed.timing() != Timing.ONCE;
        return placed;
    }

    private Placed placeNode(RelNode rel) {
        if (Effects.firstIn(rel) == null || rel.getInputs().isEmpty() || rel instanceof LogicalSnapshot) {
            return Placed.whole(rel);
        } else if (FlatQuery.canFlatten(rel)) {
            return new CallAssembly(this, new FlatQuery(rel, slots), null).build();
        } else if (rel instanceof LogicalSort sort) {
            return new CallAssembly(this, new FlatQuery(sort.getInput(), slots), sort).build();
        }
        List<Placed> inputs = rel.getInputs().stream().map(this::place).toList();
        RelNode copy = rel.copy(rel.getTraitSet(), inputs.stream().map(Placed::rel).toList());
        boolean repeats = Effects.repeatsInExpressionsOf(rel);
        if ((!repeats && inputs.stream().noneMatch(Placed::hasInput))
                || (rel instanceof WithQuery with && with.item().isMaterialized())) {
            return Placed.whole(copy);
        }
        ImmutableBitSet results = inputs.stream().map(Placed::results).reduce(ImmutableBitSet::intersect).orElseThrow();
        Timing timing = inputs.stream().map(Placed::timing).reduce(Timing.ONCE, Timing::and);
        return switch (rel) {
            case WithQuery _,WithScope _ -> new Placed(copy, results, true, timing);
            case LogicalUnion union -> new Placed(copy, results, true, union.all ? timing : timing.buffered());
            case SetOp _ when results.isEmpty() -> throw lateExclusion(rel, "INTERSECT or EXCEPT");
            case SetOp _,RepeatUnion _,TableSpool _,LockingRel _ -> new Placed(copy, results, true, timing.buffered());
            case LogicalAggregate groups -> new Placed(copy, resultsOf(groups, results), true,
                    groups.getGroupCount() == 0 ? Timing.ONCE : timing.buffered());
            case LogicalProject windows -> new Placed(copy, fields(rel, field -> {
                RexNode value = windows.getProjects().get(field);
                return (!repeats || Effects.repeatsIn(value))
                        && (!inputs.getFirst().hasInput() || FlatQuery.columnsOf(value).intersects(results));
            }), true, repeats ? Timing.AHEAD : timing.buffered());
            case LogicalJoin _ when repeats -> throw lateExclusion(rel, "the ON clause of an outer join");
            default -> new Placed(copy, ImmutableBitSet.of(), true, timing.buffered());
        };
    }

    private static ImmutableBitSet resultsOf(LogicalAggregate groups, ImmutableBitSet ofInput) {
        int keys = groups.getGroupCount();
        return fields(groups, field -> field < keys
                ? ofInput.get(groups.getGroupSet().nth(field))
                : groups.getGroupSet().intersects(ofInput)
                        || groups.getAggCallList().get(field - keys).getArgList().stream().anyMatch(ofInput::get));
    }

    private static ImmutableBitSet fields(RelNode rel, IntPredicate isWanted) {
        return ImmutableBitSet.of(IntStream.range(0, rel.getRowType().getFieldCount()).filter(isWanted).toArray());
    }
}
