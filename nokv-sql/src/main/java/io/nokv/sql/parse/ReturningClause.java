package io.nokv.sql.parse;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TempTable;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.calcite.sql.util.SqlShuttle;

/** The RETURNING of a change as a query of one row by its key. */
public final class ReturningClause {
    /** The number of parameters that follow those of the statement: up to three columns of a key, and the value of {@code merge_action()}. */
    public static final int PARAMETERS = 4;

    private ReturningClause() {}

    /**
     * Returns the query of one changed row.
     *
     * @param parameters how many the whole statement has; {@link #PARAMETERS} more follow them
     */
    public static ChangeRewriter.Rewritten query(ParsedStatement.Planned parsed, int parameters,
            RelationResolver relations) {
        SqlSelect query = parsed.returning();
        requirePlain(query);
        if (!parsed.clauses().whens().isEmpty()) {
            query.setSelectList(withMergeAction(query.getSelectList(), parameters + PARAMETERS - 1));
        }
        if (parsed.clauses().from() != null && query.getSelectList().stream()
                .anyMatch(item -> item instanceof SqlIdentifier star && star.isStar() && star.names.size() == 1)) {
            throw SqlState.NOT_SUPPORTED.failure(
                    "RETURNING can use only the columns of the changed table, but * includes the joined"
                            + " tables; qualify * with the table's name, as in files.*",
                    query);
        }
        ChangeTarget target = new ChangeTarget(ChangeRewriter.body(parsed.tree()), relations);
        NamespaceTable table = target.table();
        if (table == null) {
            query.setFrom(target.in(TempTable.Form.CURRENT.schema()));
            return new ChangeRewriter.Rewritten(new TreeRewriter().rewrite(query), null, null);
        }
        if (table.changesAtOnce()) {
            throw SqlState.NOT_SUPPORTED
                    .failure("RETURNING is not supported for table " + table.tableName(), query);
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

    private static SqlNodeList withMergeAction(SqlNodeList items, int parameter) {
        SqlShuttle replacement = new SqlShuttle() {
            @Override
            public SqlNode visit(SqlCall call) {
                return isMergeAction(call)
                        ? TreeRewriter.cast(new SqlDynamicParam(parameter, call.getParserPosition()),
                                SqlTypeName.VARCHAR, 0)
                        : super.visit(call);
            }
        };
        return new SqlNodeList(items.stream().map(item -> isMergeAction(item)
                ? SqlStdOperatorTable.AS.createCall(item.getParserPosition(), item,
                        new SqlIdentifier(Trees.name(item), item.getParserPosition()))
                : item).map(item -> item.accept(replacement)).toList(), items.getParserPosition());
    }

    private static boolean isMergeAction(SqlNode node) {
        return Trees.name(node).equals("merge_action") && ((SqlCall) node).operandCount() == 0;
    }

    private static void requirePlain(SqlSelect clause) {
        clause.getSelectList().accept(new SqlBasicVisitor<Void>() {
            @Override
            public Void visit(SqlCall call) {
                if (OperatorTable.isAggregate(call.getOperator())) {
                    throw SqlState.GROUPING_ERROR
                            .failure("aggregate functions are not allowed in RETURNING", call);
                }
                if (call.isA(SqlKind.QUERY) || call.getKind() == SqlKind.OVER) {
                    throw SqlState.NOT_SUPPORTED.failure(
                            "subqueries and window functions are not supported in RETURNING", call);
                }
                return super.visit(call);
            }
        });
    }
}
