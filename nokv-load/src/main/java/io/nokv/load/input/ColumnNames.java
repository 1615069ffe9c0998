package io.nokv.load.input;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The columns of a file without a header. A column is added when a row first has it. */
final class ColumnNames {
    private final List<String> names = new ArrayList<>();
    private final Map<String, Integer> positions = new HashMap<>();

    /** Returns the names. The list grows with the columns. */
    List<String> list() {
        return names;
    }

    /** Sets a value of the row that starts at {@code line}. */
    void set(List<@Nullable Object> values, String name, @Nullable Object value, long line) {
        Integer position = positions.get(name);
        set(values, position == null ? add(name, line) : position, value);
    }

    static void set(List<@Nullable Object> values, int position, @Nullable Object value) {
        while (values.size() <= position) {
            values.add(null);
        }
        values.set(position, value);
    }

    /** Adds a column, even if another one has the same name, and returns its position. */
    int add(String name, long line) {
        if (names.size() == RowSource.MAX_COLUMNS) {
            throw new InputException(
                    "line " + line + ": the file has more than " + RowSource.MAX_COLUMNS + " different field names");
        }
        positions.putIfAbsent(name, names.size());
        names.add(name);
        return names.size() - 1;
    }
}
