package io.nokv.sql.parse;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.error.SqlState;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SelectScope;
import org.apache.calcite.sql.validate.SqlNameMatcher;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/**
 * The system columns that are fields of a row type, under the name that {@link TableColumn#fieldName} returns. This class finds such a field by the name
 * of its column, and removes it from stars.
 */
final class SystemFields {
    private static final Set<String> NAMES = Stream
            .concat(Arrays.stream(NamespaceTable.values()).map(NamespaceTable::columns),
                    Arrays.stream(TableFunction.values()).map(TableFunction::columns))
            .flatMap(List::stream).filter(TableColumn::isSystem).map(TableColumn::name)
            .collect(Collectors.toUnmodifiableSet());

    private SystemFields() {}

    /** Returns the field of the system column that a name denotes, or null if it denotes an ordinary column or nothing. */
    static @Nullable SqlIdentifier find(SqlIdentifier name, SqlValidatorScope scope) {
        String column = name.names.getLast().toLowerCase(Locale.ROOT);
        if (name.names.size() > 2 || !NAMES.contains(column)) {
            return null;
        }
        SqlNameMatcher matcher = scope.getValidator().getCatalogReader().nameMatcher();
        String field = TableColumn.systemField(column);
        SqlParserPos at = name.getParserPosition().withQuoting(false);
        if (!name.isSimple()) {
            SqlValidatorScope.ResolvedImpl table = new SqlValidatorScope.ResolvedImpl();
            scope.resolve(name.names.subList(0, 1), matcher, false, table);
            return table.count() == 1 && matcher.field(table.only().namespace.getRowType(), field) != null
                    ? new SqlIdentifier(List.of(name.names.getFirst(), field), at)
                    : null;
        }
        if (!scope.findQualifyingTableNames(column, name, matcher).isEmpty()) {
            return null;
        }
        Set<String> tables = scope.findQualifyingTableNames(field, name, matcher).keySet();
        if (tables.size() > 1) {
            throw SqlState.AMBIGUOUS_COLUMN.failure("column reference \"" + column + "\" is ambiguous", name);
        }
        return tables.isEmpty() ? null : new SqlIdentifier(List.of(tables.iterator().next(), field), at);
    }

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
