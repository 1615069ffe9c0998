package io.nokv.load.input;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of an input file.
 *
 * @param line the line on which the row starts, or its number in a Parquet file, counted from 1
 * @param values the values by column, of the types that {@link Cells} describes; trailing nulls may be omitted
 * @param error the reason why the row cannot be split into values, or null. The rows after it are still readable.
 */
public record Row(long line, List<@Nullable Object> values, @Nullable String error) {
    public Row(long line, List<@Nullable Object> values) {
        this(line, values, null);
    }

    static Row malformed(long line, String error) {
        return new Row(line, List.of(), error);
    }

    public @Nullable Object get(int column) {
        return column < values.size() ? values.get(column) : null;
    }
}
