package io.nokv.sql.exec.aggregate;

import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.Interval;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** PERCENTILE_CONT and PERCENTILE_DISC of a fraction, or an array of fractions, and the values of all rows. */
public final class Percentile implements Accumulator {
    private final boolean continuous;
    private final Comparator<Object> order;
    private final List<Object> values = new ArrayList<>();
    private final DataType type;
    private Object fractions = 0;

    private Percentile(boolean continuous, boolean descending, DataType type) {
        this.type = type;
        this.continuous = continuous;
        this.order = descending ? (a, b) -> Values.compare(b, a) : Values::compare;
    }

    /**
     * @param continuous whether there are results between two values
     * @param type the type of the result for one fraction
     */
    public static Supplier<Accumulator> of(boolean continuous, boolean descending, DataType type) {
        return () -> new Percentile(continuous, descending, type);
    }

    @Override
    public void add(Object[] arguments, MemoryBudget budget) {
        fractions = arguments[0];
        budget.charge(Values.weight(arguments[1]) + 8);
        values.add(arguments[1]);
    }

    @Override
    public Object result() {
        if (values.isEmpty()) {
            return null;
        }
        values.sort(order);
        return fractions instanceof ArrayValue array ? array.map(type, this::valueAt) : valueAt(fractions);
    }

    private Object valueAt(Object given) {
        double fraction = ((Number) given).doubleValue();
        if (!(fraction >= 0 && fraction <= 1)) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("percentile value " + given + " is not between 0 and 1");
        }
        if (!continuous) {
            return values.get((int) Math.max(0, Math.ceil(fraction * values.size()) - 1));
        }
        double place = fraction * (values.size() - 1);
        if (values.get((int) Math.floor(place)) instanceof Interval lower) {
            return lower.plus(((Interval) values.get((int) Math.ceil(place))).plus(lower.negate())
                    .times(place - Math.floor(place)));
        }
        double low = ((Number) values.get((int) Math.floor(place))).doubleValue();
        double high = ((Number) values.get((int) Math.ceil(place))).doubleValue();
        return low + (high - low) * (place - Math.floor(place));
    }
}
