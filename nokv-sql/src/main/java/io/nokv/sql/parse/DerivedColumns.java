package io.nokv.sql.parse;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;

/**
 * Gives columns without a name, in subqueries of FROM and WITH, the names that a result would show: tools wrap a query and ask
 * for its columns by these.
 */
final class DerivedColumns {
    private DerivedColumns() {}

    /** Of the FROM clause; changes the select. */
    static void name(SqlSelect select) {
        if (select.getFrom() != null) {
            select.setFrom(named(select.getFrom()));
        }
    }

    /** Changes the queries of WITH. */
    static void name(SqlWith with) {
        for (SqlNode node : with.withList) {
            SqlWithItem item = (SqlWithItem) node;
            if (item.columnList == null && item.query.getKind() == SqlKind.VALUES) {
                item.columnList = new SqlNodeList(places((SqlCall) item.query), item.getParserPosition());
            } else if (item.columnList == null) {
                nameItems(item.query);
            } else {
                item.columnList.addAll(remainingNames(item.query, item.columnList));
            }
        }
    }

    private static SqlNode named(SqlNode from) {
        switch (from) {
            case SqlJoin join -> {
                join.setLeft(named(join.getLeft()));
                join.setRight(named(join.getRight()));
            }
            case SqlCall call when call.getKind() == SqlKind.AS && call.operandCount() == 2 -> {
                if (call.operand(0).getKind() == SqlKind.VALUES) {
                    List<SqlNode> operands = new ArrayList<>(call.getOperandList());
                    operands.addAll(places(call.operand(0)));
                    return call.getOperator().createCall(call.getParserPosition(), operands);
                }
                named(call.operand(0));
            }
            case SqlCall call when call.getKind() == SqlKind.AS -> {
                List<SqlNode> operands = new ArrayList<>(call.getOperandList());
                if (operands.addAll(
                        remainingNames(call.operand(0), call.getOperandList().subList(2, call.operandCount())))) {
                    return call.getOperator().createCall(call.getParserPosition(), operands);
                }
            }
            case SqlCall call when call.getKind() == SqlKind.LATERAL -> named(call.operand(0));
            case SqlCall call when call.isA(SqlKind.QUERY) -> nameItems(call);
            default -> {
                // A table, or what names its columns itself.
            }
        }
        return from;
    }

    /** Returns the names of the columns that a list of aliases does not cover, or nothing if they are not known before validation. */
    private static List<SqlNode> remainingNames(SqlNode query, List<SqlNode> aliases) {
        if (aliases.getFirst().toString().startsWith("nokv_")) {
            // A generated list must cover all columns.
            return List.of();
        }
        return switch (query) {
            case SqlOrderBy ordered -> remainingNames(ordered.query, aliases);
            case SqlWith with -> remainingNames(with.body, aliases);
            case SqlCall call when call.isA(SqlKind.SET_QUERY) || call.getKind() == SqlKind.LATERAL ->
                remainingNames(call.operand(0), aliases);
            case SqlCall values when values.getKind() == SqlKind.VALUES ->
                places(values).stream().skip(aliases.size()).toList();
            case SqlSelect select when select.getSelectList().stream()
                    .noneMatch(item -> ColumnName.expands(item)
                            || Trees.name(item).equalsIgnoreCase(RowChoice.DISTINCT_ON)) ->
                IntStream.range(aliases.size(), select.getSelectList().size()).<SqlNode>mapToObj(i -> {
                    SqlNode item = select.getSelectList().get(i);
                    String name = ColumnName.of(item.getKind() == SqlKind.AS ? ((SqlCall) item).operand(1) : item);
                    return new SqlIdentifier(name == null ? "column" + (i + 1) : name, item.getParserPosition());
                }).toList();
            default -> List.of();
        };
    }

    private static List<SqlNode> places(SqlCall values) {
        SqlNode first = values.operand(0);
        int count = first.getKind() == SqlKind.ROW ? ((SqlCall) first).operandCount() : 1;
        List<SqlNode> names = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            names.add(new SqlIdentifier("column" + i, values.getParserPosition()));
        }
        return names;
    }

    /** The first query of a UNION names the columns of all. */
    private static void nameItems(SqlNode query) {
        switch (query) {
            case SqlOrderBy ordered -> nameItems(ordered.query);
            case SqlWith with -> nameItems(with.body);
            case SqlSelect select -> nameOwnItems(select);
            case SqlCall call when call.isA(SqlKind.SET_QUERY) -> nameItems(call.operand(0));
            default -> {
                // VALUES inside of something else.
            }
        }
    }

    private static void nameOwnItems(SqlSelect select) {
        SqlNodeList items = select.getSelectList();
        boolean star = items.stream().anyMatch(ColumnName::expands);
        Set<String> taken = taken(select);
        for (int i = 0; i < items.size(); i++) {
            SqlNode item = items.get(i);
            if (item instanceof SqlIdentifier || item.getKind() == SqlKind.AS || ColumnName.expands(item)) {
                continue;
            }
            String name = ColumnName.of(item);
            name = name == null && !star ? "column" + (i + 1) : name;
            if (name != null && !(star && NamespaceTable.isColumn(name)) && taken.add(name.toLowerCase(Locale.ROOT))) {
                SqlParserPos pos = item.getParserPosition();
                items.set(i, SqlStdOperatorTable.AS.createCall(pos, item, new SqlIdentifier(name, pos)));
            }
        }
    }

    /** Names of other columns, and those that GROUP BY and HAVING mean columns of tables by. */
    private static Set<String> taken(SqlSelect select) {
        Set<String> names = new HashSet<>();
        for (SqlNode item : select.getSelectList()) {
            SqlNode named = item.getKind() == SqlKind.AS ? ((SqlCall) item).operand(1) : item;
            if (named instanceof SqlIdentifier name) {
                names.add(name.names.getLast().toLowerCase(Locale.ROOT));
            }
        }
        SqlBasicVisitor<Void> identifiers = new SqlBasicVisitor<>() {
            @Override
            public Void visit(SqlIdentifier name) {
                names.add(name.names.getLast().toLowerCase(Locale.ROOT));
                return null;
            }
        };
        if (select.getGroup() != null) {
            select.getGroup().accept(identifiers);
        }
        if (select.getHaving() != null) {
            select.getHaving().accept(identifiers);
        }
        return names;
    }
}
