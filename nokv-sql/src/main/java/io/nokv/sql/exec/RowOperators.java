package io.nokv.sql.exec;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.InputField;
import io.nokv.sql.expr.Values;
import io.nokv.sql.limit.RowMemory;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Operators that look at one row at a time. */
public final class RowOperators {
    private RowOperators() {}

    /** Over one input. */
    private abstract static class Over implements Cursor {
        final Cursor input;

        Over(Cursor input) {
            this.input = input;
        }

        @Override
        public void close() {
            input.close();
        }
    }

    /** The computation of a row from a row of the input, within one execution. */
    private interface RowFunction {
        Object[] apply(Object[] row);

        /** Releases the memory of the last row. */
        default void release() {}
    }

    /** An operator that returns one row for each row of its input. With entry columns, it forwards the batches of its input. */
    private record Projection(Operator input, List<BatchColumn> batchColumns,
            Function<Execution, RowFunction> function) implements StreamingOperator {
        @Override
        public Cursor open(Execution x, ReadRequest request) {
            Cursor rows = input.open(x, request.through(part -> new Projection(part, batchColumns, function)));
            return batchColumns != null && rows instanceof BatchCursor batches
                    ? new ProjectedBatches(batches, function.apply(x), batchColumns)
                    : new ProjectedRows(rows, function.apply(x));
        }
    }

    private static class ProjectedRows extends Over {
        final RowFunction function;

        ProjectedRows(Cursor input, RowFunction function) {
            super(input);
            this.function = function;
        }

        @Override
        public Object[] next() {
            Object[] row = input.next();
            return row == null ? null : function.apply(row);
        }

        @Override
        public void close() {
            function.release();
            super.close();
        }
    }

    private static final class ProjectedBatches extends ProjectedRows implements BatchCursor {
        private final BatchCursor batches;
        private final List<BatchColumn> columns;

        ProjectedBatches(BatchCursor batches, RowFunction function, List<BatchColumn> columns) {
            super(batches, function);
            this.columns = columns;
            this.batches = batches;
        }

        @Override
        public BatchRows nextBatch(Predicate<EntryBlock> unwanted) {
            return batches.nextBatch(unwanted);
        }

        @Override
        public Object[] nextUnbatched() {
            Object[] row = batches.nextUnbatched();
            return row == null ? null : function.apply(row);
        }

        @Override
        public BatchColumn column(int field) {
            return columns.get(field);
        }

        @Override
        public Supplier<Object[]> rowAt(int place) {
            Supplier<Object[]> row = batches.rowAt(place);
            return () -> function.apply(row.get());
        }
    }

    public static Operator filter(Operator input, Expr condition) {
        return new Filter(input, condition);
    }

    private record Filter(Operator input, Expr condition) implements StreamingOperator {
        @Override
        public List<BatchColumn> batchColumns() {
            return condition instanceof StagedFilter ? input.batchColumns() : null;
        }

        @Override
        public Cursor open(Execution x, ReadRequest request) {
            return filtered(input.open(x, request.through(part -> new Filter(part, condition))), condition, x);
        }
    }

    /** Returns the remaining rows of a cursor that meet a condition. */
    public static Cursor filtered(Cursor rows, Expr condition, Execution x) {
        if (condition instanceof StagedFilter staged && rows instanceof StagedFilter.Source source) {
            return source.filtered(staged);
        }
        return new Over(rows) {
            @Override
            public Object[] next() {
                Object[] row = input.next();
                while (row != null && !condition.holds(row, x)) {
                    x.tick();
                    row = input.next();
                }
                return row;
            }
        };
    }

    public static Operator project(Operator input, List<Expr> expressions) {
        return project(input, expressions, null);
    }

    /** @param columns what {@link Operator#batchColumns} says of the expressions */
    public static Operator project(Operator input, List<Expr> expressions, List<BatchColumn> columns) {
        Expr[] each = expressions.toArray(Expr[]::new);
        return new Projection(input, columns, x -> new RowFunction() {
            private final RowMemory.Slot slot = x.rowMemory().newSlot();

            @Override
            public Object[] apply(Object[] row) {
                slot.set(0);
                Object[] out = new Object[each.length];
                for (int i = 0; i < out.length; i++) {
                    out[i] = evaluate(each[i], row, x, slot);
                }
                return out;
            }

            @Override
            public void release() {
                slot.set(0);
            }
        });
    }

    /** Computes a field of a row, and charges it to the row's slot. */
    private static Object evaluate(Expr expression, Object[] row, Execution x, RowMemory.Slot slot) {
        if (expression instanceof InputField field) {
            return row[field.position()];
        }
        Object value = expression.eval(row, x);
        long bytes = Values.weightIfLarge(value);
        if (bytes > 0) {
            slot.add(bytes);
        }
        return value;
    }

    /** Returns an operator that rearranges the values of each row. */
    public static Operator map(Operator input, UnaryOperator<Object[]> function) {
        return new Projection(input, null, _ -> function::apply);
    }

    /** Works like {@link #map} for a function that moves all fields to {@code offset} in a row of {@code width} fields. */
    public static Operator shift(Operator input, int offset, int width, UnaryOperator<Object[]> function) {
        List<BatchColumn> columns = input.batchColumns();
        return new Projection(input, columns == null
                ? null
                : IntStream.range(-offset, width - offset)
                        .mapToObj(field -> field >= 0 && field < columns.size() ? columns.get(field) : null).toList(),
                _ -> function::apply);
    }

    /** As {@link #project}, for plain fields. The field -1 is NULL. */
    public static Operator fields(Operator input, int[] fields) {
        List<BatchColumn> columns = input.batchColumns();
        RowFunction pick = row -> {
            Object[] out = new Object[fields.length];
            for (int i = 0; i < out.length; i++) {
                out[i] = fields[i] < 0 ? null : row[fields[i]];
            }
            return out;
        };
        return new Projection(input,
                columns == null
                        ? null
                        : Arrays.stream(fields).mapToObj(field -> field < 0 ? null : columns.get(field)).toList(),
                _ -> pick);
    }

    /** @param offset null: 0; @param fetch null: all; any kind of number, 22023 when negative or NULL */
    public static Operator limit(Operator input, Expr offset, Expr fetch) {
        return x -> {
            long skip = offset == null ? 0 : count(offset.eval(null, x), "OFFSET");
            long most = fetch == null ? Long.MAX_VALUE : count(fetch.eval(null, x), "FETCH");
            if (most == 0) {
                return Cursor.empty();
            }
            return new Over(input.open(x)) {
                private long toSkip = skip;
                private long left = most;

                @Override
                public Object[] next() {
                    while (toSkip > 0 && left > 0) {
                        x.tick();
                        if (input.next() == null) {
                            left = 0;
                        }
                        toSkip--;
                    }
                    if (left == 0) {
                        return null;
                    }
                    left--;
                    Object[] row = input.next();
                    if (row == null || left == 0) {
                        input.close();
                        left = 0;
                    }
                    return row;
                }
            };
        };
    }

    public static long count(Object value, String clause) {
        BigDecimal number = switch (value) {
            case null -> throw SqlState.INVALID_PARAMETER.failure(clause + " must not be NULL");
            case BigDecimal d -> d.setScale(0, RoundingMode.HALF_UP);
            case Double d -> new BigDecimal(d).setScale(0, RoundingMode.HALF_EVEN);
            default -> BigDecimal.valueOf(((Number) value).longValue());
        };
        if (number.signum() < 0) {
            throw SqlState.INVALID_PARAMETER.failure(clause + " must not be negative: " + number);
        }
        return number.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValueExact();
    }

    /** Rows of constant expressions; none: empty. */
    public static Operator values(List<List<Expr>> rows) {
        return values(rows, null);
    }

    /** @param shared gives one row, which the expressions see; null: they see none */
    public static Operator values(List<List<Expr>> rows, Operator shared) {
        return x -> new Cursor() {
            private final Object[] seen = shared == null ? null : first(shared, x);
            private final RowMemory.Slot slot = x.rowMemory().newSlot();
            private int at;

            @Override
            public Object[] next() {
                x.tick();
                if (at == rows.size()) {
                    return null;
                }
                slot.set(0);
                List<Expr> row = rows.get(at++);
                Object[] values = new Object[row.size()];
                for (int i = 0; i < values.length; i++) {
                    values[i] = evaluate(row.get(i), seen, x, slot);
                }
                return values;
            }

            @Override
            public void close() {
                slot.set(0);
                at = rows.size();
            }
        };
    }

    private static Object[] first(Operator input, Execution x) {
        try (Cursor cursor = input.open(x)) {
            return cursor.next();
        }
    }

    /** UNION ALL: one input after the other; each is opened when its turn comes. */
    public static Operator unionAll(List<Operator> inputs) {
        return x -> new Cursor() {
            private int at;
            private Cursor current;

            @Override
            public Object[] next() {
                while (true) {
                    if (current == null) {
                        if (at == inputs.size()) {
                            return null;
                        }
                        current = inputs.get(at++).open(x);
                    }
                    Object[] row = current.next();
                    if (row != null) {
                        return row;
                    }
                    current.close();
                    current = null;
                }
            }

            @Override
            public void close() {
                at = inputs.size();
                if (current != null) {
                    current.close();
                    current = null;
                }
            }
        };
    }
}
