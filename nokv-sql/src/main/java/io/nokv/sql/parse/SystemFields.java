package io.nokv.sql.parse;

import io.nokv.sql.catalog.TableColumn;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.validate.SelectScope;
import org.apache.calcite.sql.validate.SqlValidatorUtil;

/**
 * The system columns that are fields of a row type, under the name that {@link TableColumn#fieldName} returns. This class removes them from stars.
 */
final class SystemFields {
    private SystemFields() {}

    /**
     * Returns a select list whose stars are replaced by the ordinary columns. Returns {@code items} itself if no table of the query has a system column.
     *
     * @param expansion returns all columns of one star
     */
    static SqlNodeList expandStars(SqlNodeList items, SelectScope scope, Function<SqlNode, SqlNodeList> expansion) {
        if (items.stream().noneMatch(ColumnName::expands) || scope.getChildren().stream()
                .noneMatch(table -> table.getRowType().getFieldNames().stream().anyMatch(TableColumn::isSystemField))) {
            return items;
        }
        SqlNodeList expanded = new SqlNodeList(items.getParserPosition());
        Set<String> labels = new HashSet<>();
        for (SqlNode item : items) {
            if (!ColumnName.expands(item)) {
                labels.add(SqlValidatorUtil.alias(item, expanded.size()));
                expanded.add(item);
                continue;
            }
            for (SqlNode column : expansion.apply(item)) {
                String label = SqlValidatorUtil.alias(column, expanded.size());
                if (!TableColumn.isSystemField(label)) {
                    // Calcite numbers the repeated names of a star in the same way.
                    String unique = SqlValidatorUtil.uniquify(label, labels, SqlValidatorUtil.EXPR_SUGGESTER);
                    expanded.add(unique.equals(label)
                            ? column
                            : SqlStdOperatorTable.AS.createCall(item.getParserPosition(), SqlUtil.stripAs(column),
                                    new SqlIdentifier(unique, item.getParserPosition())));
                }
            }
        }
        return expanded;
    }
}
