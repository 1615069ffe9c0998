package io.nokv.load.input;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A sequence of rows with named columns. */
public interface RowSource extends AutoCloseable {
    int MAX_COLUMNS = 10_000;

    InputFormat format();

    /** Returns the column names. In a file without a header, the list grows when a row has a new field. */
    List<String> columns();

    /** Returns whether the absence of a column from the first rows says nothing about the later rows, as in JSON. */
    default boolean hasOpenColumns() {
        return false;
    }

    /** Returns the name that a column would have in a generic table: a field such as "size", an attribute such as "user.a", or "-" for none. */
    default String meaningOf(int column) {
        return columns().get(column);
    }

    /**
     * Returns the next row, or null at the end.
     *
     * @throws InputException if the rest of the input is unreadable
     */
    @Nullable
    Row next();

    /** Returns whether the text of the file writes backslashes and invalid UTF-8 as {@code \xNN}. */
    default boolean hasEscapes() {
        return false;
    }

    /** Returns whether a comma in a number may be a decimal separator. */
    default boolean mayHaveDecimalCommas() {
        return false;
    }

    /** Returns messages about lines that were skipped, such as a title. */
    default List<String> notices() {
        return List.of();
    }

    /** Returns the signs that the file is incomplete. Call it after the last row. */
    default InputEnd end() {
        return InputEnd.COMPLETE;
    }

    /** Releases the reader's resources. The caller closes the stream or file. */
    @Override
    default void close() {}
}
