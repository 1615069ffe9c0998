package io.nokv.sql.exec.joinorder;

import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.join.JoinKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The search for the cheapest left-deep order of a join, given estimates of its inputs. Round k extends partial joins of k inputs by one input.
 *
 * <p>Invariant: after each round, every remaining set of inputs has the cheapest order among those that extend a survivor of the round before. One
 * order for each set is enough, because the cost of a later step depends only on the set and its number of rows. A required order of the rows needs
 * no second candidate either: the caller fixes the first input, and the search then offers only steps that keep the order.
 *
 * <p>Two rules can lose the optimum. A cross product is offered only if no input is connected, which removes most sets. And a round keeps only
 * {@link #MAX_PARTIAL_JOINS} sets, ranked by cost plus rows, because the next step pays for each row. Neither rule can strand the search: an outer,
 * semi or anti join requires only inputs that are written before it, so every set can be extended.
 *
 * <p>For example, 40 files join 12,000 boxes by path, and the boxes join 4 classes. Round 1 reaches {files, boxes} by 40 lookups and by a scan of the
 * boxes, and keeps the lookups. It reaches {boxes, classes} only by reading all boxes, and omits the cross product {files, classes}. Round 2 extends
 * both sets to the whole join, and keeps "scan files, lookup boxes, hash classes".
 */
final class JoinSearch {
    /**
     * The search runs in every execution, so its time must not be exponential. This width drops no set for up to six inputs, which have at most 20
     * subsets of one size, nor for a chain of up to 25.
     */
    private static final int MAX_PARTIAL_JOINS = 24;

    /** The assumed selectivity of a condition that is no equality, of one that bounds an index, and of a semi or anti join with such conditions. */
    private static final double FILTER_SELECTIVITY = 0.3;
    private static final double RANGE_SELECTIVITY = 0.01;
    private static final double SUBQUERY_SELECTIVITY = 0.7;

    /** The cost of a probe of a hash table, and of building a joined row. */
    private static final double ROW_COST = 0.5;

    /** The ways to add an input to the rows joined so far. */
    enum Method {
        /** The input is the first. */
        SCAN,
        /** The joined rows go through one of the input's steps. */
        LOOKUP,
        /** The input is hashed, and the joined rows probe it. */
        HASH,
        /** The joined rows are hashed, and the input probes them. */
        PROBE
    }

    /** A join of some inputs, which ends with {@code input}. */
    record Partial(@Nullable Partial previous, int input, Method method, @Nullable JoinStep step, long joined,
            double rows,
            double cost) {}

    private final List<JoinInput> inputs;
    private final List<JoinCondition> conditions;
    private final Map<Integer, InputSize> sizes;
    private final int requestCost;
    private final double[] inputRows;

    /** The selectivity of each condition by itself, and after the earlier conditions between the same inputs. */
    private final double[] alone;
    private final double[] marginal;

    /** @param sizes by the positions of the inputs that have a scan */
    JoinSearch(List<JoinInput> inputs, List<JoinCondition> conditions, Map<Integer, InputSize> sizes, int requestCost) {
        this.inputs = inputs;
        this.conditions = conditions;
        this.sizes = sizes;
        this.requestCost = requestCost;
        this.inputRows = new double[inputs.size()];
        this.alone = new double[conditions.size()];
        this.marginal = new double[conditions.size()];
        sizes.forEach((i,
                size) -> inputRows[i] = Math.max(1, inputs.get(i).kind() == JoinKind.SEMI && inputs.get(i).width() == 1
                        ? Math.min(size.rows(), size.distinct(0))
                        : size.rows()));
        Map<Long, Double> between = new HashMap<>();
        for (int i = 0; i < alone.length; i++) {
            JoinCondition condition = conditions.get(i);
            alone[i] = condition.isEquality() ? 1 / Math.max(1, distinct(condition)) : RANGE_SELECTIVITY;
            marginal[i] = FILTER_SELECTIVITY;
            if (condition.isEquality()) {
                Double before = between.get(condition.inputs());
                double all = before == null
                        ? alone[i]
                        : Math.max(before * alone[i], 1 / Math.max(1, compositeKeys(condition)));
                between.put(condition.inputs(), all);
                marginal[i] = before == null ? all : all / before;
            }
        }
    }

    private @Nullable InputSize sizeOf(JoinCondition.Side side) {
        return Long.bitCount(side.inputs()) == 1 ? sizes.get(Long.numberOfTrailingZeros(side.inputs())) : null;
    }

    /** Returns the number of values in an equality. A column that is compared with a unique one is assumed to refer to it. */
    private double distinct(JoinCondition equality) {
        JoinCondition.Side a = equality.sides().getFirst();
        JoinCondition.Side b = equality.sides().getLast();
        InputSize ofA = sizeOf(a);
        InputSize ofB = sizeOf(b);
        if (ofA instanceof SampledTable first && ofB instanceof SampledTable second
                && first.isUnique(a.field()) != second.isUnique(b.field())) {
            return (first.isUnique(a.field()) ? first : second).total();
        }
        return ofA == null || (ofB != null && ofB.total() > ofA.total())
                ? largerDistinct(ofB, b, ofA, a)
                : largerDistinct(ofA, a, ofB, b);
    }

    /** Returns the greater number of values of two sides. It samples the smaller input only if that has enough rows to matter. */
    private static double largerDistinct(@Nullable InputSize larger, JoinCondition.Side ofLarger,
            @Nullable InputSize smaller, JoinCondition.Side ofSmaller) {
        double values = larger == null ? 1 : larger.distinct(ofLarger.field());
        return Math.max(values, smaller == null || smaller.total() <= values ? 1 : smaller.distinct(ofSmaller.field()));
    }

    /** Returns the most values of several equalities together. Between two tables, they are assumed to refer to the smaller one. */
    private double compositeKeys(JoinCondition equality) {
        InputSize a = sizeOf(equality.sides().getFirst());
        InputSize b = sizeOf(equality.sides().getLast());
        return a instanceof SampledTable && b instanceof SampledTable
                ? Math.min(a.total(), b.total())
                : Math.max(a == null ? 1 : a.total(), b == null ? 1 : b.total());
    }

    /**
     * Returns the cheapest join of all inputs.
     *
     * @param first the input whose order the join must keep, or -1
     * @param fraction the part of the result that the consumer reads
     */
    Partial best(int first, double fraction) {
        List<Partial> partials = new ArrayList<>();
        for (int i : first < 0 ? sizes.keySet() : Set.of(first)) {
            partials.add(new Partial(null, i, Method.SCAN, null, 1L << i, Math.max(1, fraction * inputRows[i]),
                    inputs.get(i).kind() == JoinKind.SEMI ? scanCost(i) : fraction * scanCost(i)));
        }
        boolean streams = first >= 0 || fraction < 1;
        for (int count = 1; count < inputs.size(); count++) {
            Map<Long, Partial> longer = new LinkedHashMap<>();
            Consumer<Partial> offer = next -> longer.merge(next.joined, next, (a, b) -> a.cost <= b.cost ? a : b);
            for (Partial partial : partials) {
                long connected = connectedTo(partial.joined);
                for (int i = 0; i < inputs.size(); i++) {
                    if (((connected == 0 ? ~partial.joined : connected) & (1L << i)) != 0) {
                        extend(partial, i, streams, offer);
                    }
                }
            }
            partials = new ArrayList<>(longer.values());
            partials.sort(Comparator.comparingDouble(partial -> partial.cost + partial.rows));
            partials = partials.subList(0, Math.min(partials.size(), MAX_PARTIAL_JOINS));
        }
        return partials.getFirst();
    }

    /** Returns the inputs that can be added without a cross product. */
    private long connectedTo(long joined) {
        long adjacent = 0;
        for (JoinCondition condition : conditions) {
            long missing = condition.inputs() & ~joined;
            adjacent |= Long.bitCount(missing) == 1 ? missing : 0;
        }
        long connected = 0;
        for (int i = 0; i < inputs.size(); i++) {
            JoinInput input = inputs.get(i);
            boolean isReady = input.scan() == null
                    ? (input.steps().getFirst().required() & ~joined) == 0
                    : (adjacent & (1L << i)) != 0;
            connected |= isReady ? 1L << i : 0;
        }
        return connected & ~joined;
    }

    private double scanCost(int input) {
        InputSize size = Objects.requireNonNull(sizes.get(input));
        double penalty = Objects.requireNonNull(inputs.get(input).scan()).isLastResort() ? InputSize.UNKNOWN_ROWS : 0;
        return penalty + requestCost + size.cost() + (inputs.get(input).kind() == JoinKind.SEMI ? size.rows() : 0);
    }

    /** Offers each way to add one input. */
    private void extend(Partial left, int index, boolean streams, Consumer<Partial> offer) {
        JoinInput input = inputs.get(index);
        InputSize size = sizes.get(index);
        long added = 1L << index;
        long joined = left.joined | added;
        double pairs = left.rows
                * (size != null ? inputRows[index] : input.kind().showsRight() ? 1 : SUBQUERY_SELECTIVITY);
        double filter = 1;
        // If equalities imply each other, only the least selective one counts.
        Map<Integer, Double> implied = new HashMap<>();
        for (int i = 0; i < conditions.size(); i++) {
            int equivalence = conditions.get(i).equivalence();
            if (!conditions.get(i).appliesAt(left.joined, added)) {
                continue;
            }
            if (equivalence >= 0 && conditions.get(i).sideOf(added) >= 0) {
                implied.merge(equivalence, marginal[i], Math::max);
            } else if (size != null && conditions.get(i).sideOf(added) >= 0) {
                pairs *= marginal[i];
            } else {
                filter *= marginal[i];
            }
        }
        for (double selectivity : implied.values()) {
            pairs *= selectivity;
        }
        double rows = Math.max(1, pairs * filter);
        for (JoinStep step : input.steps()) {
            if ((step.required() & ~left.joined) == 0) {
                offer.accept(new Partial(left, index, Method.LOOKUP, step, joined, rows,
                        left.cost + left.rows * lookupCost(step.cost(), size)));
            }
        }
        if (size != null) {
            boolean probes = !streams && left.rows < inputRows[index];
            double hashed = probes ? left.rows : inputRows[index];
            double cost = scanCost(index) + ReadCost.HASH * hashed + ROW_COST * pairs
                    + (left.rows + inputRows[index]) * (hashed > ReadCost.MAX_HASHED_ROWS ? ReadCost.SPILL : ROW_COST);
            offer.accept(new Partial(left, index, probes ? Method.PROBE : Method.HASH, null, joined, rows,
                    left.cost + cost));
        }
    }

    private double lookupCost(JoinStep.Cost cost, @Nullable InputSize size) {
        double rows = size == null || cost.bounds().isEmpty() ? 1 : size.total();
        for (int condition : cost.bounds()) {
            rows *= alone[condition];
        }
        return (double) cost.requests() * requestCost + Math.max(1, rows) * (cost.perRow() + ROW_COST);
    }
}
