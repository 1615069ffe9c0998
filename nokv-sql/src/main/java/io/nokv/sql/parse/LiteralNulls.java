package io.nokv.sql.parse;

import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.sql.JoinConditionType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlStarExclude;
import org.apache.calcite.sql.SqlStarReplace;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.jspecify.annotations.Nullable;

/** An analysis of a parsed query that follows literal NULLs through derived tables and WITH queries. If in doubt, it treats a column as computed. */
final class LiteralNulls {
    /** The sources of a column's values. A column with several has the one that is listed last. */
    private enum Origin {
        LITERAL, NULL_LITERAL, COMPUTED
    }

    private record Field(String table, String name, Origin origin) {}

    /** Stands for any number of columns that only validation can list. */
    private static final Field UNKNOWN = new Field("", "*", Origin.COMPUTED);
    private static final Set<SqlKind> GROUPING_SETS = Set.of(SqlKind.ROLLUP, SqlKind.CUBE, SqlKind.GROUPING_SETS,
            SqlKind.GROUP_BY_DISTINCT);

    private LiteralNulls() {}

    /** Returns whether a column of the query has a literal NULL, and no other way to be NULL. */
    static boolean explainNulls(SqlNode query, int column) {
        List<Field> fields = positioned(fields(query, Map.of()));
        return column < fields.size() && fields.get(column).origin == Origin.NULL_LITERAL;
    }

    /** Returns the first fields, whose positions are known. */
    private static List<Field> positioned(List<Field> fields) {
        return fields.stream().takeWhile(field -> !field.name.equals(UNKNOWN.name)).toList();
    }

    private static List<Field> fields(@Nullable SqlNode node, Map<String, List<Field>> named) {
        return switch (node) {
            case null -> List.of();
            case SqlOrderBy ordered -> fields(ordered.query, named);
            case SqlWith with -> fields(with.body, withItems(with, named));
            case SqlSelect select -> selected(select, fields(select.getFrom(), named));
            case SqlIdentifier table when table.isSimple() ->
                renamed(named.getOrDefault(table.getSimple(), List.of(UNKNOWN)), table.getSimple(), List.of());
            case SqlJoin join when !join.isNatural() && join.getConditionType() != JoinConditionType.USING -> {
                List<Field> both = new ArrayList<>(
                        padded(fields(join.getLeft(), named), join.getJoinType().generatesNullsOnLeft()));
                both.addAll(padded(fields(join.getRight(), named), join.getJoinType().generatesNullsOnRight()));
                yield both;
            }
            case SqlCall call -> switch (call.getKind()) {
                case AS -> renamed(fields(call.operand(0), named), call.<SqlIdentifier>operand(1).getSimple(),
                        call.getOperandList().subList(2, call.operandCount()));
                case LATERAL -> fields(call.operand(0), named);
                case UNION, INTERSECT, EXCEPT -> call.getOperandList().stream().map(query -> fields(query, named))
                        .reduce(LiteralNulls::merged).orElseThrow();
                case VALUES -> call.getOperandList().stream().map(LiteralNulls::row).reduce(LiteralNulls::merged)
                        .orElseThrow();
                default -> List.of(UNKNOWN);
            };
            default -> List.of(UNKNOWN);
        };
    }

    private static Map<String, List<Field>> withItems(SqlWith with, Map<String, List<Field>> outer) {
        Map<String, List<Field>> named = new HashMap<>(outer);
        for (SqlNode node : with.withList) {
            SqlWithItem item = (SqlWithItem) node;
            String name = item.name.getSimple();
            if (item.recursive.booleanValue()) {
                named.remove(name);
            }
            named.put(name,
                    renamed(fields(item.query, named), name, item.columnList == null ? List.of() : item.columnList));
        }
        return named;
    }

    private static List<Field> selected(SqlSelect select, List<Field> from) {
        List<Field> input = padded(from,
                select.getGroup() != null && select.getGroup().stream().anyMatch(key -> key.isA(GROUPING_SETS)));
        List<Field> fields = new ArrayList<>();
        for (SqlNode item : select.getSelectList()) {
            if (item instanceof SqlStarExclude || item instanceof SqlStarReplace) {
                fields.add(UNKNOWN);
            } else if (item instanceof SqlIdentifier star && star.isStar()) {
                List<Field> visible = visible(input, star);
                fields.addAll(visible.isEmpty() ? List.of(UNKNOWN) : visible);
            } else if (item instanceof SqlCall as && as.getKind() == SqlKind.AS) {
                fields.add(new Field("", as.<SqlIdentifier>operand(1).getSimple(), origin(as.operand(0), input)));
            } else if (!Trees.name(item).equalsIgnoreCase(RowChoice.DISTINCT_ON)) {
                fields.add(new Field("", item instanceof SqlIdentifier column ? column.names.getLast() : "",
                        origin(item, input)));
            }
        }
        return fields;
    }

    /** Returns the fields of the table that qualifies a name, or all fields if the name has no qualifier. */
    private static List<Field> visible(List<Field> input, SqlIdentifier name) {
        return input.stream().filter(field -> name.names.size() == 1
                || (name.names.size() == 2 && field.table.equals(name.names.getFirst()))).toList();
    }

    private static Origin origin(SqlNode value, List<Field> input) {
        if (value instanceof SqlCall cast && cast.getKind() == SqlKind.CAST) {
            return origin(cast.operand(0), input);
        }
        if (value instanceof SqlIdentifier column) {
            return visible(input, column).stream().filter(field -> field.name.equals(column.names.getLast()))
                    .map(Field::origin).max(Origin::compareTo).orElse(Origin.COMPUTED);
        }
        return SqlUtil.isNullLiteral(value, false)
                ? Origin.NULL_LITERAL
                : value.getKind() == SqlKind.LITERAL ? Origin.LITERAL : Origin.COMPUTED;
    }

    private static List<Field> row(SqlNode row) {
        List<SqlNode> cells = row.getKind() == SqlKind.ROW ? ((SqlCall) row).getOperandList() : List.of(row);
        return IntStream.range(0, cells.size())
                .mapToObj(i -> new Field("", "column" + (i + 1), origin(cells.get(i), List.of()))).toList();
    }

    private static List<Field> merged(List<Field> first, List<Field> second) {
        int known = Math.min(positioned(first).size(), positioned(second).size());
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < first.size(); i++) {
            Origin origin = i < known ? second.get(i).origin : Origin.COMPUTED;
            Field field = first.get(i);
            fields.add(origin.compareTo(field.origin) > 0 ? new Field(field.table, field.name, origin) : field);
        }
        return fields;
    }

    private static List<Field> renamed(List<Field> fields, String table, List<SqlNode> names) {
        List<Field> source = names.size() > positioned(fields).size() ? positioned(fields) : fields;
        List<Field> renamed = new ArrayList<>();
        for (int i = 0; i < source.size(); i++) {
            renamed.add(new Field(table,
                    i < names.size() ? ((SqlIdentifier) names.get(i)).getSimple() : source.get(i).name,
                    source.get(i).origin));
        }
        if (source.size() < fields.size()) {
            renamed.add(new Field(table, UNKNOWN.name, Origin.COMPUTED));
        }
        return renamed;
    }

    /** Marks the fields as computed if an outer join or a grouping set can replace them with NULL. */
    private static List<Field> padded(List<Field> fields, boolean canBeNull) {
        return canBeNull
                ? fields.stream().map(field -> new Field(field.table, field.name, Origin.COMPUTED)).toList()
                : fields;
    }
}
