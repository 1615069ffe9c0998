package io.nokv.sql.parse;

import static io.nokv.sql.parse.TreeRewriter.at;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TempTable;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;

/** The RETURNING of a change as a query of one row by its key. */
public final class ReturningClause {
    private ReturningClause() {}

    /**
     * Returns the query of one changed row.
     *
     * @param parameters how many the whole statement has; in the namespace, one for each column of the key follows them
     */
    public static ChangeRewriter.Rewritten query(ParsedStatement.Planned parsed, int parameters,
            RelationResolver relations) {
        SqlSelect query = parsed.returning();
        requirePlain(query);
        if (parsed.clauses().from() != null && query.getSelectList().stream()
                .anyMatch(item -> item instanceof SqlIdentifier star && star.isStar() && star.names.size() == 1)) {
            throw SqlState.NOT_SUPPORTED.failure(
                    "RETURNING can use only the columns of the changed table, but * includes the joined"
                            + " tables; qualify * with the table's name, as in files.*" + at(query));
        }
        ChangeTarget target = new ChangeTarget(ChangeRewriter.body(parsed.tree()), relations);
        NamespaceTable table = target.table();
        if (table == null) {
            query.setFrom(target.in(TempTable.Form.CURRENT.schema()));
            return new ChangeRewriter.Rewritten(new TreeRewriter().rewrite(query), null, null);
        }
        if (table.changesAtOnce()) {
            throw SqlState.NOT_SUPPORTED
                    .failure("RETURNING is not supported for table " + table.tableName() + at(query));
        }
        SqlParserPos pos = target.position();
        query.setFrom(target.in(Catalog.ALL_MOUNTS));
        List<SqlNode> key = new ArrayList<>();
        for (TableColumn column : table.columns().subList(0, table.keyColumns())) {
            key.add(SqlStdOperatorTable.EQUALS.createCall(pos, target.column(column.name()),
                    new SqlDynamicParam(parameters + key.size(), pos)));
        }
        query.setWhere(key.stream().reduce((a, b) -> SqlStdOperatorTable.AND.createCall(pos, a, b)).orElseThrow());
        return new ChangeRewriter.Rewritten(new TreeRewriter().rewrite(query), null, null);
    }

    private static void requirePlain(SqlSelect clause) {
        clause.getSelectList().accept(new SqlBasicVisitor<Void>() {
            @Override
            public Void visit(SqlCall call) {
                if (OperatorTable.isAggregate(call.getOperator())) {
                    throw SqlState.GROUPING_ERROR
                            .failure("aggregate functions are not allowed in RETURNING" + at(call));
                }
                if (call.isA(SqlKind.QUERY) || call.getKind() == SqlKind.OVER) {
                    throw SqlState.NOT_SUPPORTED.failure(
                            "subqueries and window functions are not supported in RETURNING" + at(call));
                }
                return super.visit(call);
            }
        });
    }
}
