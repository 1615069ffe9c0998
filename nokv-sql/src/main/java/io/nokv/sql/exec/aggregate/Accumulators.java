package io.nokv.sql.exec.aggregate;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.RowKey;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Values;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/** Aggregate functions. One instance per group; values arrive without NULLs unless said otherwise. */
public final class Accumulators {
    static final Object[] NO_ARGUMENTS = {};

    private Accumulators() {}

    /** The state of one aggregate in one group. */
    public interface Accumulator {
        /** @param arguments none is null, except for {@link #singleValue} and with {@link #takesNulls} */
        void add(Object[] arguments, MemoryBudget budget);

        /** As {@link #add}, for one argument. */
        default void addOne(Object argument, MemoryBudget budget) {
            add(new Object[]{argument}, budget);
        }

        /** As {@link #addOne}, for a BIGINT. */
        default void addBigint(long argument, MemoryBudget budget) {
            addOne(argument, budget);
        }

        /** Returns whether adding the sum of some BIGINTs has the same effect as adding each of them. */
        default boolean isAdditive() {
            return false;
        }

        /** As that many times {@link #add} without arguments. */
        default void addRows(long rows, MemoryBudget budget) {
            for (long i = 0; i < rows; i++) {
                add(NO_ARGUMENTS, budget);
            }
        }

        /**
         * Removes a row that was added, for a moving window frame. At least one row remains.
         *
         * @return false if the result would not be exact. The state must then be discarded
         */
        default boolean remove(Object[] arguments) {
            return false;
        }

        /** Returns the state as a value or as nested arrays of values. Only for a call that is mergeable. */
        default Object partial() {
            return result();
        }

        /** Adds the {@link #partial} of another accumulator of the same function. By default a state is one more argument. */
        default void merge(Object partial, MemoryBudget budget) {
            if (partial != null) {
                addOne(partial, budget);
            }
        }

        /** Returns whether rows with a NULL argument are added too. */
        default boolean takesNulls() {
            return false;
        }

        Object result();

        /** Returns the result for a statement. Operators call this method, because some results depend on the session. */
        default Object result(Frame frame) {
            return result();
        }
    }

    /** COUNT(*) and COUNT(x). */
    public static Supplier<Accumulator> count() {
        return () -> new Accumulator() {
            private long count;

            @Override
            public void merge(Object partial, MemoryBudget budget) {
                count += (Long) partial;
            }

            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                count++;
            }

            @Override
            public void addOne(Object argument, MemoryBudget budget) {
                count++;
            }

            @Override
            public void addBigint(long argument, MemoryBudget budget) {
                count++;
            }

            @Override
            public void addRows(long rows, MemoryBudget budget) {
                count += rows;
            }

            @Override
            public boolean remove(Object[] arguments) {
                count--;
                return true;
            }

            @Override
            public Object result() {
                return count;
            }
        };
    }

    /**
    * @param whenEmpty NULL, or 0 for $SUM0
    * @param unbounded whether the sum is a NUMERIC, which may exceed a BIGINT
    */
    public static Supplier<Accumulator> sum(Object whenEmpty, boolean unbounded) {
        return () -> new Accumulator() {
            private boolean seen;
            private long whole;
            /** The sum once values that are not whole came; null before. */
            private Number other;

            @Override
            public Object partial() {
                return seen ? result() : null;
            }

            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                addOne(arguments[0], budget);
            }

            @Override
            public void addOne(Object argument, MemoryBudget budget) {
                if (other == null && (argument instanceof Long || argument instanceof Integer)) {
                    addWhole(((Number) argument).longValue());
                } else {
                    other = other != null || seen
                            ? plus(other == null ? whole : other, (Number) argument)
                            : (Number) argument;
                    seen = true;
                }
            }

            @Override
            public void addBigint(long argument, MemoryBudget budget) {
                if (other == null) {
                    addWhole(argument);
                } else {
                    addOne(argument, budget);
                }
            }

            @Override
            public boolean isAdditive() {
                return true;
            }

            @Override
            public boolean remove(Object[] arguments) {
                if (other != null) {
                    return false;
                }
                long before = whole;
                long value = ((Number) arguments[0]).longValue();
                whole -= value;
                return ((before ^ value) & (before ^ whole)) >= 0;
            }

            private void addWhole(long value) {
                long sum = whole + value;
                if (((whole ^ sum) & (value ^ sum)) < 0) {
                    if (!unbounded) {
                        throw tooLarge();
                    }
                    other = BigDecimal.valueOf(whole).add(BigDecimal.valueOf(value));
                }
                whole = sum;
                seen = true;
            }

            @Override
            public Object result() {
                return !seen ? whenEmpty : other == null ? (Object) whole : other;
            }
        };
    }

    /** Returns SUM of REAL. It rounds the total to that type, so that the result equals the value that the client sees. */
    public static Supplier<Accumulator> realSum() {
        return () -> new Accumulator() {
            private final Accumulator total = sum(null, false).get();

            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                total.add(arguments, budget);
            }

            @Override
            public Object result() {
                return total.result() instanceof Number number ? (Object) (double) number.floatValue() : null;
            }
        };
    }

    private static Number plus(Number a, Number b) {
        if (a instanceof Double || b instanceof Double) {
            return a.doubleValue() + b.doubleValue();
        }
        if (a instanceof BigDecimal || b instanceof BigDecimal) {
            return decimal(a).add(decimal(b));
        }
        try {
            return Math.addExact(a.longValue(), b.longValue());
        } catch (ArithmeticException _) {
            throw tooLarge();
        }
    }

    private static RuntimeException tooLarge() {
        return SqlState.NUMERIC_OUT_OF_RANGE.failure("the result of SUM is out of range for type BIGINT");
    }

    private static BigDecimal decimal(Number n) {
        return n instanceof BigDecimal d ? d : BigDecimal.valueOf(n.longValue());
    }

    public static Supplier<Accumulator> extreme(boolean greatest) {
        return () -> new Accumulator() {
            private Object best;

            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                addOne(arguments[0], budget);
            }

            @Override
            public void addOne(Object argument, MemoryBudget budget) {
                if (best == null || (greatest
                        ? Values.compare(argument, best) > 0
                        : Values.compare(argument, best) < 0)) {
                    best = argument;
                }
            }

            @Override
            public void addBigint(long argument, MemoryBudget budget) {
                if (!(best instanceof Long known) || (greatest ? argument > known : argument < known)) {
                    addOne(argument, budget);
                }
            }

            @Override
            public Object result() {
                return best;
            }
        };
    }

    /** ANY_VALUE, FIRST_VALUE. */
    public static Supplier<Accumulator> first() {
        return () -> new Accumulator() {
            private Object first;
            private boolean seen;

            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                if (!seen) {
                    first = arguments[0];
                    seen = true;
                }
            }

            @Override
            public Object result() {
                return first;
            }
        };
    }

    /** A scalar subquery: 21000 for a second row. Takes NULLs. */
    public static Supplier<Accumulator> singleValue() {
        return () -> new Accumulator() {
            private Object value;
            private boolean seen;

            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                if (seen) {
                    throw SqlState.CARDINALITY_VIOLATION.failure("a scalar subquery returned more than one row");
                }
                value = arguments[0];
                seen = true;
            }

            @Override
            public Object result() {
                return value;
            }
        };
    }

    /** LISTAGG. It skips a NULL value, and takes a NULL separator as empty. A {@code binary} result is collected as one character for each byte. */
    public static Supplier<Accumulator> joined(boolean binary) {
        return () -> new Accumulator() {
            private StringBuilder text;

            @Override
            public boolean takesNulls() {
                return true;
            }

            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                if (arguments[0] == null) {
                    return;
                }
                String next = characters(arguments[0]);
                String separator = text == null ? "" : arguments.length > 1 ? characters(arguments[1]) : ",";
                budget.charge(2 * (textBytes(separator) + textBytes(next)));
                text = text == null ? new StringBuilder() : text;
                text.append(separator).append(next);
            }

            private String characters(Object value) {
                if (value == null) {
                    return "";
                }
                if (value instanceof byte[] != binary) {
                    throw SqlState.DATATYPE_MISMATCH
                            .failure("the value and the separator must both be text or both be bytea");
                }
                return value instanceof byte[] bytes ? new String(bytes, StandardCharsets.ISO_8859_1) : (String) value;
            }

            private static long textBytes(String part) {
                return Math.max(part.length(), Values.weightIfLarge(part));
            }

            @Override
            public Object result(Frame frame) {
                frame.rowMemory().require(text == null ? 0 : text.length());
                return result();
            }

            @Override
            public Object result() {
                return text == null
                        ? null
                        : binary ? text.toString().getBytes(StandardCharsets.ISO_8859_1) : text.toString();
            }
        };
    }

    /** BIT_AND (0), BIT_OR (1), BIT_XOR (2). */
    public static Supplier<Accumulator> bits(int operation) {
        return () -> new Accumulator() {
            private Number bits;

            @Override
            public void add(Object[] arguments, MemoryBudget budget) {
                long value = ((Number) arguments[0]).longValue();
                long before = bits == null ? value : bits.longValue();
                long after = switch (operation) {
                    case 0 -> before & value;
                    case 1 -> before | value;
                    default -> bits == null ? value : before ^ value;
                };
                bits = arguments[0] instanceof Integer ? (Number) (int) after : (Number) after;
            }

            @Override
            public Object result() {
                return bits;
            }
        };
    }

    static Accumulator distinct(Accumulator inner) {
        return new Distinct(inner, new LinkedHashSet<>());
    }

    private record Distinct(Accumulator inner, Set<RowKey> seen) implements Accumulator {
        @Override
        public void add(Object[] arguments, MemoryBudget budget) {
            if (seen.add(new RowKey(arguments))) {
                budget.charge(MemoryBudget.weight(arguments) + 64);
                inner.add(arguments, budget);
            }
        }

        @Override
        public Object partial() {
            return seen.stream().map(key -> key.values).toArray();
        }

        @Override
        public void merge(Object partial, MemoryBudget budget) {
            for (Object arguments : (Object[]) partial) {
                add((Object[]) arguments, budget);
            }
        }

        @Override
        public Object result() {
            return inner.result();
        }

        @Override
        public Object result(Frame frame) {
            return inner.result(frame);
        }
    }
}
