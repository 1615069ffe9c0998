package io.nokv.sql.catalog;

import java.util.List;

/** A row of TABLE_RANGES. */
public record RangeRow(int part, String condition, long rows) {
    static List<TableColumn> columns() {
        return List.of(TableColumn.integer("part", "Number of the range, from 0", (_, s) -> ((RangeRow) s).part),
                TableColumn.text("predicate", 65_536, "Condition for WHERE that selects the range",
                        (_, s) -> ((RangeRow) s).condition),
                TableColumn.bigint("estimated_rows", "Approximate number of its rows", (_, s) -> ((RangeRow) s).rows));
    }
}
