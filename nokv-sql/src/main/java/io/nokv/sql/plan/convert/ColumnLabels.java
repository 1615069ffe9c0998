package io.nokv.sql.plan.convert;

import io.nokv.sql.api.Column;
import io.nokv.sql.parse.ColumnName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.calcite.sql.SqlBasicCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlWith;

/**
 * Names columns that have none: by their function or by the column that is cast, as PostgreSQL does, else {@code column1}, as
 * PostgreSQL names those of VALUES. No two of them are the same, for results also become JSON objects.
 */
public final class ColumnLabels {
    private ColumnLabels() {}

    /** @param query as it was parsed */
    public static List<Column> readable(List<Column> columns, SqlNode query) {
        if (columns.stream().noneMatch(column -> column.label().startsWith(ColumnName.UNNAMED))) {
            return columns;
        }
        List<SqlNode> items = items(query);
        Set<String> taken = new HashSet<>();
        columns.forEach(column -> taken.add(column.label()));
        List<Column> named = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            if (column.label().startsWith(ColumnName.UNNAMED)) {
                // An identifier that has not named its column is the literal UNKNOWN.
                String label = items.size() == columns.size() && !(items.get(i) instanceof SqlIdentifier)
                        ? ColumnName.of(items.get(i))
                        : null;
                column = column.withLabel(label == null ? "column" + (i + 1) : label);
                if (!taken.add(column.label())) {
                    column = column.withLabel(column.label() + "_" + (i + 1));
                    taken.add(column.label());
                }
            }
            named.add(column);
        }
        return List.copyOf(named);
    }

    /** Empty when an item may stand for several columns. */
    private static List<SqlNode> items(SqlNode query) {
        return switch (query) {
            case SqlOrderBy ordered -> items(ordered.query);
            case SqlWith with -> items(with.body);
            case SqlSelect select -> select.getSelectList().stream().anyMatch(ColumnName::isStar)
                    ? List.of()
                    : List.copyOf(select.getSelectList());
            case SqlBasicCall call when call.isA(SqlKind.SET_QUERY) -> items(call.operand(0));
            default -> List.of();
        };
    }
}
