package io.nokv.sql.exec.column;

import io.nokv.sql.exec.column.NumberColumn.Form;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Values;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One condition of a scan on the rows of cached pages. It compares cells if it can, and otherwise evaluates the condition once for each distinct value of
 * its only column, or on each row. It must need only the row and the parameters. Not thread-safe.
 */
public final class PageCondition {
    private static final int MEMO_SLOTS = 1 << 12;
    /** The results in a memo. 0 stands for none. */
    private static final byte FALSE = 1;
    private static final byte TRUE = 2;

    /**
     * The form of a condition that compares a field with an operand, and its result for each of their orders.
     *
     * @param constant null if the operand is the field {@code other}
     */
    public record Comparison(int field, int other, @Nullable Expr constant, boolean ifLess, boolean ifEqual,
            boolean ifGreater) {}

    private final Expr condition;
    private final int[] fields;
    private final @Nullable Comparison comparison;
    private final Frame frame;
    private final Object[] row;
    private long[] cells = {};
    private long[] otherCells = {};
    /** The form for which the bounds or the memo hold. */
    private @Nullable Form form;
    /** The first cell that is not less than the constant, and the first that is greater. */
    private long firstEqual;
    private long firstGreater;
    private boolean hasBounds;
    private long[] memoCells = {};
    private byte[] memo = {};
    /** The dictionary for whose entries {@link #byEntry} has the results. */
    private @Nullable EncodedColumn dictionary;
    private byte[] byEntry = {};

    /** @param row receives the fields that the condition reads */
    public PageCondition(Expr condition, int[] fields, @Nullable Comparison comparison, Frame frame, Object[] row) {
        this.condition = condition;
        this.fields = fields;
        this.comparison = comparison;
        this.frame = frame;
        this.row = row;
    }

    /** Leaves out the rows that do not meet the condition. After an exception, the chosen rows are undefined. */
    public void select(PageRows rows) {
        PageColumn first = fields.length == 0 ? null : rows.column(comparison == null ? fields[0] : comparison.field);
        if (first instanceof NumberColumn numbers && fields.length == 1) {
            prepare(numbers.form);
            if (hasBounds) {
                selectByBounds(rows, numbers, Objects.requireNonNull(comparison));
            } else {
                selectByMemo(rows, numbers);
            }
        } else if (first instanceof EncodedColumn encoded && encoded.isDictionary() && fields.length == 1) {
            selectByEntry(rows, encoded);
        } else if (comparison != null && comparison.constant == null && first instanceof NumberColumn numbers
                && rows.column(comparison.other) instanceof NumberColumn others && others.form.equals(numbers.form)) {
            selectByCells(rows, numbers, others, comparison);
        } else {
            int left = 0;
            for (int i = 0; i < rows.count; i++) {
                rows.places[left] = rows.places[i];
                left += holds(rows, rows.places[i]) ? 1 : 0;
            }
            rows.count = left;
        }
    }

    private boolean holds(PageRows rows, int place) {
        frame.tick();
        for (int field : fields) {
            row[field] = rows.value(field, place);
        }
        return condition.holds(row, frame);
    }

    private void prepare(Form next) {
        if (next.equals(form)) {
            return;
        }
        Object constant = comparison == null || comparison.constant == null
                ? null
                : comparison.constant.eval(null, frame);
        form = next;
        hasBounds = constant instanceof Number;
        if (constant instanceof Number) {
            firstEqual = firstCell(next, cell -> Values.compare(next.value(cell), constant) >= 0);
            firstGreater = firstCell(next, cell -> Values.compare(next.value(cell), constant) > 0);
        } else {
            memoCells = new long[MEMO_SLOTS];
            memo = new byte[MEMO_SLOTS];
        }
    }

    /** Returns the first cell for which a monotonic test holds, or the one after the last. */
    private static long firstCell(Form form, LongPredicate test) {
        long low = form.minCell();
        for (long high = form.maxCell() + 1; low < high;) {
            long middle = low + ((high - low) >>> 1);
            if (test.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private long[] read(PageRows rows, NumberColumn numbers) {
        cells = cells.length < rows.count ? new long[rows.places.length] : cells;
        numbers.read(rows.places, rows.count, cells);
        return cells;
    }

    @SuppressWarnings("ShortCircuitBoolean") // Branches on these comparisons cannot be predicted.
    private void selectByBounds(PageRows rows, NumberColumn numbers, Comparison test) {
        // NOT_EQUALS keeps the cells outside the interval, and the others those inside.
        boolean isOutside = test.ifLess && test.ifGreater;
        long low = isOutside
                ? firstEqual
                : test.ifLess ? NumberColumn.NULL + 1 : test.ifEqual ? firstEqual : firstGreater;
        long end = isOutside
                ? firstGreater
                : test.ifGreater ? Long.MAX_VALUE : test.ifEqual ? firstGreater : firstEqual;
        boolean allInside = numbers.cells.min >= low && numbers.cells.max < end;
        boolean noneInside = numbers.cells.max < low || numbers.cells.min >= end;
        if (isOutside ? allInside : noneInside) {
            rows.count = 0;
        } else if (numbers.hasNulls() || !(isOutside ? noneInside : allInside)) {
            long[] values = read(rows, numbers);
            int[] places = rows.places;
            int left = 0;
            for (int i = 0; i < rows.count; i++) {
                long cell = values[i];
                places[left] = places[i];
                left += (((cell >= low) & (cell < end)) != isOutside) & (cell != NumberColumn.NULL) ? 1 : 0;
            }
            rows.count = left;
        }
    }

    private void selectByCells(PageRows rows, NumberColumn numbers, NumberColumn others, Comparison test) {
        long[] values = read(rows, numbers);
        otherCells = otherCells.length < rows.count ? new long[rows.places.length] : otherCells;
        others.read(rows.places, rows.count, otherCells);
        int results = (test.ifLess ? 1 : 0) | (test.ifEqual ? 2 : 0) | (test.ifGreater ? 4 : 0);
        int[] places = rows.places;
        int left = 0;
        for (int i = 0; i < rows.count; i++) {
            places[left] = places[i];
            left += values[i] == NumberColumn.NULL || otherCells[i] == NumberColumn.NULL
                    ? 0
                    : (results >> (1 + Integer.signum(Long.compare(values[i], otherCells[i])))) & 1;
        }
        rows.count = left;
    }

    private void selectByMemo(PageRows rows, NumberColumn numbers) {
        long[] values = read(rows, numbers);
        int[] places = rows.places;
        int left = 0;
        for (int i = 0; i < rows.count; i++) {
            int slot = Long.hashCode(values[i]) & (MEMO_SLOTS - 1);
            if (memo[slot] == 0 || memoCells[slot] != values[i]) {
                memo[slot] = holds(rows, places[i]) ? TRUE : FALSE;
                memoCells[slot] = values[i];
            }
            places[left] = places[i];
            left += memo[slot] - FALSE;
        }
        rows.count = left;
    }

    @SuppressWarnings("ReferenceEquality") // A column is identified by its instance.
    private void selectByEntry(PageRows rows, EncodedColumn column) {
        if (column != dictionary) {
            dictionary = column;
            byEntry = new byte[column.entries()];
        }
        int[] places = rows.places;
        int left = 0;
        for (int i = 0; i < rows.count; i++) {
            int entry = column.entryOf(places[i]);
            if (byEntry[entry] == 0) {
                byEntry[entry] = holds(rows, places[i]) ? TRUE : FALSE;
            }
            places[left] = places[i];
            left += byEntry[entry] - FALSE;
        }
        rows.count = left;
    }
}
