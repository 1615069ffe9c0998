package io.nokv.sql.exec.column;

import io.nokv.base.codec.PackedColumn;
import java.math.BigDecimal;
import java.util.BitSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A cached column whose values are NULL or numbers of one {@link Form}. It packs their cells, which are ordered like the values. */
public final class NumberColumn implements PageColumn {
    /** The cell of NULL. No value has this cell, or {@link Long#MAX_VALUE}. */
    public static final long NULL = Long.MIN_VALUE;
    static final int MAX_DECIMAL_DIGITS = 18;

    enum Kind {
        INTEGER, BIGINT, DECIMAL, DOUBLE
    }

    /** The class of the values, and the scale of decimals. */
    record Form(Kind kind, int scale) {
        static final Form INTEGER = new Form(Kind.INTEGER, 0);
        static final Form BIGINT = new Form(Kind.BIGINT, 0);
        static final Form DOUBLE = new Form(Kind.DOUBLE, 0);

        static @Nullable Form of(Object value) {
            return switch (value) {
                case Integer _ -> INTEGER;
                case Long _ -> BIGINT;
                case Double _ -> DOUBLE;
                case BigDecimal number -> new Form(Kind.DECIMAL, number.scale());
                default -> null;
            };
        }

        /** Returns the cell of a value, or {@link #NULL} if this form has none for it. Equal doubles must have equal cells, which excludes -0. */
        long cell(Object value) {
            long cell = switch (value) {
                case Integer number when kind == Kind.INTEGER -> number;
                case Long number when kind == Kind.BIGINT -> number;
                case BigDecimal number when kind == Kind.DECIMAL && number.scale() == scale
                        && number.precision() <= MAX_DECIMAL_DIGITS ->
                    number.movePointRight(scale).longValue();
                case Double number when kind == Kind.DOUBLE
                        && Double.doubleToRawLongBits(number) == Double.doubleToLongBits(number + 0.0) ->
                    flipNegative(Double.doubleToRawLongBits(number));
                default -> NULL;
            };
            return cell == Long.MAX_VALUE ? NULL : cell;
        }

        Object value(long cell) {
            return switch (kind) {
                case INTEGER -> Integer.valueOf((int) cell);
                case BIGINT -> Long.valueOf(cell);
                case DECIMAL -> BigDecimal.valueOf(cell, scale);
                case DOUBLE -> Double.valueOf(Double.longBitsToDouble(flipNegative(cell)));
            };
        }

        long minCell() {
            return kind == Kind.INTEGER
                    ? Integer.MIN_VALUE
                    : kind == Kind.DOUBLE ? cell(Double.NEGATIVE_INFINITY) : NULL + 1;
        }

        long maxCell() {
            return kind == Kind.INTEGER
                    ? Integer.MAX_VALUE
                    : kind == Kind.DOUBLE ? cell(Double.NaN) : Long.MAX_VALUE - 1;
        }

        /** Converts between the bits of a double and a long with the same order. */
        private static long flipNegative(long bits) {
            return bits ^ ((bits >> (Long.SIZE - 1)) >>> 1);
        }
    }

    final Form form;
    /** A row with NULL has the cell of another row, so the bounds are those of the values. */
    final PackedColumn cells;
    /** Null if there are none. */
    private final @Nullable BitSet nulls;

    private NumberColumn(Form form, PackedColumn cells, @Nullable BitSet nulls) {
        this.form = form;
        this.cells = cells;
        this.nulls = nulls;
    }

    /** Returns the column of some values, or null unless they have one form. */
    static @Nullable NumberColumn of(IntFunction<@Nullable Object> values, int rows) {
        long[] cells = new long[rows];
        BitSet nulls = new BitSet(0);
        Form form = null;
        for (int row = 0; row < rows; row++) {
            Object value = values.apply(row);
            if (value == null) {
                nulls.set(row);
                continue;
            }
            form = form == null ? Form.of(value) : form;
            cells[row] = form == null ? NULL : form.cell(value);
            if (cells[row] == NULL) {
                return null;
            }
        }
        if (form == null) {
            return null;
        }
        long any = cells[nulls.nextClearBit(0)];
        nulls.stream().forEach(row -> cells[row] = any);
        return new NumberColumn(form, new PackedColumn(cells, rows), nulls.isEmpty() ? null : nulls);
    }

    boolean hasNulls() {
        return nulls != null;
    }

    @Override
    public @Nullable Object stored(int row) {
        return nulls != null && nulls.get(row) ? null : form.value(cells.get(row));
    }

    /** Writes the cells of some ascending rows. */
    void read(int[] rows, int count, long[] into) {
        if (count > 0 && rows[count - 1] - rows[0] == count - 1) {
            cells.read(rows[0], count, into);
        } else {
            for (int i = 0; i < count; i++) {
                into[i] = cells.get(rows[i]);
            }
        }
        for (int i = 0; nulls != null && i < count; i++) {
            into[i] = nulls.get(rows[i]) ? NULL : into[i];
        }
    }

    @Override
    public long bytes() {
        return cells.bytes() + (nulls == null ? 0 : nulls.size() / Byte.SIZE);
    }
}
