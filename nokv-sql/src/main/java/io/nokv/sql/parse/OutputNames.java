package io.nokv.sql.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlShuttle;
import org.apache.calcite.util.Litmus;
import org.jspecify.annotations.Nullable;

/**
 * The resolution of bare names in ORDER BY, GROUP BY and DISTINCT ON to output columns. Calcite knows only aliases and column names.
 * PostgreSQL also knows implicit names, such as {@code count}, and accepts a name that several equal columns have.
 */
final class OutputNames {
    private OutputNames() {}

    /** Returns the query with such names resolved. It may modify its argument. */
    static SqlCall resolved(SqlCall query) {
        if (query instanceof SqlSelect select) {
            if (select.getGroup() != null) {
                select.getGroup().forEach(key -> nameGroupKey(key, select));
            }
            distinctKeys(select).forEach(key -> nameItems(key, select));
        }
        if (!(query instanceof SqlOrderBy sorted) || !(firstSelect(sorted.query) instanceof SqlSelect select)) {
            return query;
        }
        for (int i = 0; i < sorted.orderList.size(); i++) {
            SqlNode key = sorted.orderList.get(i);
            nameItems(SqlUtil.stripOrderModifiers(key), select);
            sorted.orderList.set(i, byPosition(key, items(select)));
        }
        return withDistinctNames(sorted, items(select));
    }

    /** Returns the SELECT that names the columns of a query, or null. */
    private static @Nullable SqlNode firstSelect(SqlNode query) {
        SqlNode node = query;
        while (!(node instanceof SqlSelect)) {
            switch (node) {
                case SqlOrderBy sorted -> node = sorted.query;
                case SqlWith with -> node = with.body;
                case SqlCall call when call.isA(SqlKind.SET_QUERY) -> node = call.operand(0);
                default -> {
                    return null;
                }
            }
        }
        return node;
    }

    private static List<SqlNode> distinctKeys(SqlSelect select) {
        return select.getSelectList().get(0) instanceof SqlCall mark
                && mark.getOperator().getName().equals(RowChoice.DISTINCT_ON) ? mark.getOperandList() : List.of();
    }

    /** Returns a modifiable view of the select list without the mark of DISTINCT ON. */
    private static List<SqlNode> items(SqlSelect select) {
        SqlNodeList list = select.getSelectList();
        return list.subList(distinctKeys(select).isEmpty() ? 0 : 1, list.size());
    }

    private static @Nullable String explicitName(SqlNode item) {
        return switch (item) {
            case SqlIdentifier column -> column.names.getLast();
            case SqlCall as when as.getKind() == SqlKind.AS -> as.operand(1).toString();
            default -> null;
        };
    }

    private static void nameGroupKey(SqlNode key, SqlSelect select) {
        if (key instanceof SqlCall call
                && call.isA(Set.of(SqlKind.GROUPING_SETS, SqlKind.ROLLUP, SqlKind.CUBE, SqlKind.ROW))) {
            call.getOperandList().forEach(operand -> nameGroupKey(operand, select));
        } else {
            nameItems(key, select);
        }
    }

    /** Gives an alias to the items whose implicit name is the key. */
    private static void nameItems(SqlNode key, SqlSelect select) {
        if (!(key instanceof SqlIdentifier name) || !name.isSimple()) {
            return;
        }
        List<SqlNode> items = items(select);
        if (items.stream().anyMatch(item -> name.getSimple().equalsIgnoreCase(explicitName(item)))) {
            return;
        }
        boolean hasStar = items.stream().anyMatch(ColumnName::isStar);
        for (int i = 0; i < items.size(); i++) {
            SqlNode item = items.get(i);
            // A star also returns the column after which a cast is named.
            if (name.getSimple().equalsIgnoreCase(ColumnName.of(item))
                    && !(hasStar && item.getKind() == SqlKind.CAST)) {
                items.set(i, SqlStdOperatorTable.AS.createCall(item.getParserPosition(), item,
                        new SqlIdentifier(name.getSimple(), item.getParserPosition())));
            }
        }
    }

    /** Replaces a name that several equal items have with the position of the first. */
    private static SqlNode byPosition(SqlNode key, List<SqlNode> items) {
        if (key instanceof SqlCall direction && !SqlUtil.stripOrderModifiers(key).equals(key)) {
            direction.setOperand(0, byPosition(direction.operand(0), items));
        }
        if (!(key instanceof SqlIdentifier name) || !name.isSimple()) {
            return key;
        }
        List<SqlNode> named = items.stream().filter(item -> name.getSimple().equalsIgnoreCase(explicitName(item)))
                .toList();
        if (named.size() < 2 || !named.stream()
                .allMatch(item -> SqlUtil.stripAs(item).equalsDeep(SqlUtil.stripAs(named.getFirst()), Litmus.IGNORE))) {
            return key;
        }
        int index = items.indexOf(named.getFirst());
        return items.subList(0, index).stream().anyMatch(ColumnName::isStar)
                ? key
                : SqlLiteral.createExactNumeric(Integer.toString(index + 1), key.getParserPosition());
    }

    /** Calcite sorts a set operation through {@code SELECT *}, which fails if two columns have one name. This selects them by position. */
    private static SqlCall withDistinctNames(SqlOrderBy sorted, List<SqlNode> items) {
        SqlNode body = sorted.query instanceof SqlWith with ? with.body : sorted.query;
        if (!body.isA(SqlKind.SET_QUERY) || items.stream().anyMatch(ColumnName::isStar)) {
            return sorted;
        }
        List<String> names = items.stream().map(OutputNames::explicitName).filter(Objects::nonNull)
                .map(name -> name.toLowerCase(Locale.ROOT)).toList();
        if (Set.copyOf(names).size() == names.size()) {
            return sorted;
        }
        SqlParserPos position = sorted.getParserPosition();
        List<SqlNode> alias = new ArrayList<>(List.of(sorted.query, new SqlIdentifier("nokv_rows", position)));
        SqlNodeList columns = new SqlNodeList(position);
        for (SqlNode item : items) {
            String column = "nokv_" + columns.size();
            String label = Objects.requireNonNullElse(explicitName(item), ColumnName.UNNAMED + columns.size());
            alias.add(new SqlIdentifier(column, position));
            columns.add(SqlStdOperatorTable.AS.createCall(position, new SqlIdentifier(column, position),
                    new SqlIdentifier(label, position)));
        }
        SqlSelect select = new SqlSelect(position, null, columns, SqlStdOperatorTable.AS.createCall(position, alias),
                null,
                null, null, null, null, null, null, null, null);
        return new SqlOrderBy(position, select, sorted.orderList, sorted.offset, sorted.fetch);
    }

    /** Returns whether an identifier in the tree ends with the name. */
    static boolean mentions(SqlNode tree, String name) {
        boolean[] found = {false};
        tree.accept(new SqlShuttle() {
            @Override
            public SqlNode visit(SqlIdentifier identifier) {
                found[0] |= identifier.names.getLast().equalsIgnoreCase(name);
                return identifier;
            }
        });
        return found[0];
    }
}
