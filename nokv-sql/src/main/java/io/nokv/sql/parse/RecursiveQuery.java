package io.nokv.sql.parse;

import io.nokv.sql.catalog.NamespaceTable;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeName;

/** WITH RECURSIVE x AS (first UNION step): the last UNION joins the two, however many there are. */
final class RecursiveQuery {
    private RecursiveQuery() {}

    /** Null when it is none. */
    static SqlNode rewritten(SqlNode node, TreeRewriter rewriter) {
        if (!(node instanceof SqlWithItem item) || !item.recursive.booleanValue()
                || !(item.query instanceof SqlCall union) || union.getKind() != SqlKind.UNION) {
            return null;
        }
        SqlNode first = union.operand(0).accept(rewriter);
        if (first instanceof SqlSelect select) {
            select.setSelectList(new SqlNodeList(
                    select.getSelectList().stream().map(RecursiveQuery::anyLength).toList(),
                    select.getSelectList().getParserPosition()));
        }
        SqlNode query = union.getOperator().createCall(union.getParserPosition(), first,
                union.operand(1).accept(rewriter));
        return new SqlWithItem(item.getParserPosition(), item.name, item.columnList, query, item.recursive);
    }

    /** Texts grow from round to round, as paths do. */
    private static SqlNode anyLength(SqlNode column) {
        if (column.getKind() == SqlKind.AS) {
            ((SqlCall) column).setOperand(0, text(((SqlCall) column).operand(0)));
            return column;
        }
        SqlNode text = text(column);
        return text == column || !(column instanceof SqlIdentifier name)
                ? text
                : SqlStdOperatorTable.AS.createCall(name.getParserPosition(), text,
                        new SqlIdentifier(name.names.getLast(), name.getParserPosition()));
    }

    private static SqlNode text(SqlNode value) {
        boolean bounded = switch (value) {
            case SqlCharStringLiteral _ -> true;
            case SqlIdentifier name -> NamespaceTable.typeOfColumn(name.names.getLast()) == SqlTypeName.VARCHAR;
            case SqlCall cast when cast.getKind() == SqlKind.CAST ->
                cast.operand(1).toString().matches("VARCHAR\\(\\d+\\)");
            default -> false;
        };
        return bounded ? TreeRewriter.cast(value, SqlTypeName.VARCHAR, 0) : value;
    }
}
