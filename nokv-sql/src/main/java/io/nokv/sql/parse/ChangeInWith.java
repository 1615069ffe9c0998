package io.nokv.sql.parse;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;

/**
 * An item of a top-level WITH clause that is an INSERT, UPDATE, DELETE or MERGE. It is planned as a statement of its own. The rest of the statement reads
 * its RETURNING rows from a table.
 *
 * @param items the whole WITH clause
 * @param index the position of this item in it
 */
public record ChangeInWith(SqlNodeList items, int index, ParsedStatement.Planned change) {
    private static final String NO_ROWS = "nokv_no_returning";

    public String name() {
        return item().name.getSimple();
    }

    private SqlWithItem item() {
        return (SqlWithItem) items.get(index);
    }

    /** Returns the change with a copy of the items before it. The changes among these must have been {@linkplain #readFrom replaced}. */
    public ParsedStatement.Planned statement() {
        SqlParserPos position = items.getParserPosition();
        SqlNode tree = index == 0
                ? change.tree()
                : new SqlWith(position, (SqlNodeList) Trees.copy(new SqlNodeList(items.subList(0, index), position)),
                        change.tree());
        return new ParsedStatement.Planned(tree, change.returning(), null, change.parameters(), change.clauses(),
                List.of());
    }

    /** Replaces the change with a query of the table that holds its result, and gives the columns these names. */
    public void readFrom(TableDefinition result, List<String> names) {
        SqlParserPos position = item().getParserPosition();
        List<SqlNode> columns = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            columns.add(as(new SqlIdentifier(result.columns().get(i).name(), position), names.get(i)));
        }
        item().query = ChangeRewriter.select(position, columns,
                new SqlIdentifier(List.of(TableDefinition.Form.RETURNED.schema(), result.name()), position), null);
    }

    /** Replaces a change that has no RETURNING clause. */
    public void markAsReturningNothing() {
        SqlParserPos position = item().getParserPosition();
        item().columnList = null;
        item().query = ChangeRewriter.select(position, List.of(as(SqlLiteral.createBoolean(true, position), NO_ROWS)),
                null, null);
    }

    public static boolean returnsNothing(SqlWithItem item) {
        return item.query instanceof SqlSelect select && select.getSelectList().getFirst() instanceof SqlCall as
                && as.getKind() == SqlKind.AS && as.operand(1).toString().equals(NO_ROWS);
    }

    private static SqlNode as(SqlNode value, String name) {
        SqlParserPos position = value.getParserPosition();
        return SqlStdOperatorTable.AS.createCall(position, value, new SqlIdentifier(name, position));
    }
}
