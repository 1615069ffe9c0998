package io.nokv.sql.exec.column;

import org.jspecify.annotations.Nullable;

/**
 * A field that an operator reads from {@link BatchRows} without building rows. Each row has a <em>cell</em>: a number, or a range of {@link #bytes}. Equal
 * numbers or bytes stand for equal values. Immutable.
 */
public interface BatchColumn {
    /** Returns whether the cells are numbers. */
    boolean isNumber();

    /** Writes the cell of each row. */
    void read(BatchRows rows, long[] cells);

    /** Returns the array that the cells of a batch refer to. */
    byte[] bytes(BatchRows rows);

    @Nullable
    Object value(byte[] bytes, long cell);

    /** Returns whether every value is its cell, as a {@code Long}. */
    boolean isBigint();

    /** Returns whether that holds for the values of one batch. */
    boolean isBigintIn(BatchRows rows);

    /** Returns whether equal bytes have equal cells within one batch. */
    boolean isDictionaryIn(BatchRows rows);

    /** Returns whether the cells are ordered like the values. Unless the column {@link #isBigint}, NULL has the cell {@link Long#MIN_VALUE}. */
    boolean isOrdered();
}
