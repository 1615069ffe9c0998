package io.nokv.sql.exec.joinorder;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MeasuredOperator;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.join.HashJoin;
import io.nokv.sql.exec.join.JoinKind;
import io.nokv.sql.exec.join.JoinRange;
import io.nokv.sql.exec.joinorder.JoinSearch.Method;
import io.nokv.sql.exec.joinorder.JoinSearch.Partial;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.spill.ExternalJoin;
import io.nokv.sql.spill.Spilling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A join of several inputs whose order and methods are chosen each time that it is opened. It measures the inputs with a growing limit, until the
 * best order is so cheap that more counting would not pay. Every intermediate row has the fields of all inputs, so the compiled conditions fit any order.
 *
 * @param width the number of those fields
 * @param wanted the number of rows after which the consumer probably stops; null if it reads all
 * @param ordered null if the rows may come in any order
 * @param usualFirst the input that starts the join unless another order is clearly cheaper, so that small results have a stable order; or -1
 */
public record JoinChoice(List<JoinInput> inputs, List<JoinCondition> conditions, int width, @Nullable Expr wanted,
        @Nullable Ordered ordered, int usualFirst) implements StreamingOperator {
    private static final long FIRST_LIMIT = 16;
    static final long MAX_LIMIT = 1 << 18;
    static final int GROWTH = 4;

    /** Measuring ends once the join costs at most this many times the limit. */
    static final int COST_PER_COUNTED_ROW = 32;
    /** A smaller difference in cost does not displace the usual first input. */
    private static final int NEGLIGIBLE_COST = 2_048;
    private static final int SORT_COST_PER_ROW = 4;

    /**
     * The input that supplies the order of the result.
     *
     * @param rows reads the input in that order; null if its usual scan does
     * @param sort sorts the result of a join that starts elsewhere; null if the join must start with this input
     */
    public record Ordered(int input, @Nullable Operator rows, @Nullable UnaryOperator<Operator> sort) {}

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        return new Running(x, request);
    }

    private final class Running implements Cursor {
        private final Execution x;
        private final ReadRequest request;
        private final Map<Integer, InputSize> sizes = new TreeMap<>();
        private final List<String> steps = new ArrayList<>();
        private @Nullable Cursor rows;

        /** The sort that the chosen join needs, or null. */
        private @Nullable UnaryOperator<Operator> sort;

        Running(Execution x, ReadRequest request) {
            this.x = x;
            this.request = request;
        }

        @Override
        public Object @Nullable [] next() {
            if (rows == null) {
                Operator join = assemble(choose());
                MeasuredOperator.record(String.join(", ", steps), x);
                rows = (sort == null ? join : sort.apply(join)).open(x, request.ordered());
            }
            return rows.next();
        }

        private Partial choose() {
            for (int i = 0; i < inputs.size(); i++) {
                JoinInput.Scan scan = inputs.get(i).scan();
                if (scan != null) {
                    sizes.put(i, scan.size().apply(x));
                }
            }
            Partial best = null;
            for (long limit = FIRST_LIMIT;; limit *= GROWTH) {
                for (boolean isLast : new boolean[]{false, true}) {
                    boolean changed = false;
                    for (InputSize size : sizes.values()) {
                        changed |= size.isMeasuredLast() == isLast && size.measure(limit);
                    }
                    best = best == null || changed ? search() : best;
                    if (sizes.size() == 1 || (isLast && limit >= MAX_LIMIT)
                            || best.cost() <= (double) (COST_PER_COUNTED_ROW * limit)) {
                        return best;
                    }
                }
            }
        }

        private Partial search() {
            JoinSearch search = new JoinSearch(inputs, conditions, sizes, ReadCost.request(x));
            int first = ordered == null ? -1 : ordered.input;
            sort = ordered == null ? null : ordered.sort;
            Partial whole = search.best(sort == null ? first : -1, 1);
            double fraction = wanted == null
                    ? 1
                    : Math.min(1, ((Number) wanted.eval(null, x)).doubleValue() / whole.rows());
            Partial best = whole;
            if (wanted != null || sort != null) {
                Partial early = search.best(first, fraction);
                if (early.cost() <= whole.cost() + (wanted == null ? SORT_COST_PER_ROW * whole.rows() : 0)) {
                    sort = null;
                    best = early;
                }
            }
            Partial usual = first < 0 && usualFirst >= 0 ? search.best(usualFirst, fraction) : best;
            return usual.cost() <= best.cost() + NEGLIGIBLE_COST ? usual : best;
        }

        private boolean keepsOrder() {
            return ordered != null && sort == null;
        }

        private Operator assemble(Partial join) {
            JoinInput input = inputs.get(join.input());
            Partial previous = join.previous();
            Operator left = previous == null ? null : assemble(previous);
            steps.add(join.method().name().toLowerCase(Locale.ROOT) + " " + input.name());
            long added = 1L << join.input();
            List<JoinCondition> unchecked = new ArrayList<>(conditions);
            unchecked.removeIf(each -> !each.appliesAt(join.joined() & ~added, added));
            JoinStep step = join.step();
            Operator joined;
            if (left == null) {
                joined = placed(
                        ordered != null && ordered.rows != null && keepsOrder() ? ordered.rows : scan(join.input()),
                        input, -1, 0);
            } else if (step == null) {
                joined = hashed(left, join, unchecked);
            } else {
                unchecked.removeIf(each -> input.scan() != null && (each.inputs() & ~(step.required() | added)) == 0);
                Operator stepped = step.after(left, Objects.requireNonNull(previous).rows());
                joined = input.kind().showsRight() ? placed(stepped, input, 0, width) : stepped;
            }
            for (JoinCondition condition : unchecked) {
                joined = RowOperators.filter(joined, condition.test());
            }
            return joined;
        }

        private Operator scan(int input) {
            return Objects.requireNonNull(sizes.get(input))
                    .finish(Objects.requireNonNull(inputs.get(input).scan()).rows());
        }

        private boolean isGuess(long some) {
            return sizes.entrySet().stream()
                    .anyMatch(size -> (some & (1L << size.getKey())) != 0 && size.getValue().isGuess());
        }

        /** Returns a hash join, and removes the conditions that it decides. */
        private Operator hashed(Operator left, Partial join, List<JoinCondition> unchecked) {
            JoinInput input = inputs.get(join.input());
            long added = 1L << join.input();
            List<Expr> leftKeys = new ArrayList<>();
            List<Expr> inputKeys = new ArrayList<>();
            boolean computed = false;
            for (JoinCondition condition : unchecked) {
                int side = condition.sideOf(added);
                if (side >= 0) {
                    inputKeys.add(condition.sides().get(side).ofInput());
                    leftKeys.add(condition.sides().get(1 - side).ofJoined());
                    computed |= !condition.sides().stream().allMatch(JoinCondition.Side::isColumn);
                }
            }
            if (!computed) {
                unchecked.removeIf(each -> each.sideOf(added) >= 0);
            }
            // A row whose key fails meets all others, so equal columns guard the expressions.
            unchecked.sort(Comparator.comparing(
                    each -> !each.isEquality() || !each.sides().stream().allMatch(JoinCondition.Side::isColumn)));
            boolean isHashed = join.method() == Method.HASH;
            JoinRange range = JoinRange
                    .of(unchecked.stream().map(each -> each.bound(added, isHashed)).filter(Objects::nonNull).toList());
            Operator own = scan(join.input());
            Operator probe = isHashed ? left : own;
            Operator build = isHashed ? own : left;
            HashJoin.Keys keys = new HashJoin.Keys(isHashed ? leftKeys : inputKeys, isHashed ? inputKeys : leftKeys,
                    computed, range);
            int probeFields = isHashed ? width : input.width();
            Operator external = new ExternalJoin(probe, build, keys, probeFields, width + input.width() - probeFields,
                    JoinKind.INNER, null, keepsOrder());
            return new Spilling(
                    HashJoin.inner(probe, build, keys, !isGuess(isHashed ? join.joined() & ~added : added),
                            isHashed
                                    ? (joined, row) -> with(joined, row, input)
                                    : (row, joined) -> with(joined, row, input)),
                    placed(external, input, isHashed ? 0 : probeFields, isHashed ? probeFields : 0), input);
        }

        @Override
        public void close() {
            if (rows != null) {
                rows.close();
            }
            rows = Cursor.empty();
            sizes.values().forEach(InputSize::close);
        }
    }

    /** Returns joined rows from rows that have the earlier joined row at {@code joinedAt}, unless that is -1, and an input's row at {@code inputAt}. */
    private Operator placed(Operator rows, JoinInput input, int joinedAt, int inputAt) {
        UnaryOperator<Object[]> place = row -> {
            Object[] joined = joinedAt < 0 ? new Object[width] : Arrays.copyOfRange(row, joinedAt, joinedAt + width);
            System.arraycopy(row, inputAt, joined, input.offset(), input.width());
            return joined;
        };
        return joinedAt < 0 ? RowOperators.shift(rows, input.offset(), width, place) : RowOperators.map(rows, place);
    }

    private static Object[] with(Object[] joined, Object[] row, JoinInput input) {
        Object[] result = joined.clone();
        for (int i = 0; i < input.width(); i++) {
            result[input.offset() + i] = row[i];
        }
        return result;
    }
}
