package io.nokv.sql.parse;

import static io.nokv.sql.parse.TreeRewriter.at;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDelete;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlInsert;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUpdate;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;

/** The RETURNING of a change as a query of one row by its key. */
public final class ReturningClause {
    private ReturningClause() {}

    /**
     * @param query the list behind RETURNING, as a SELECT without a FROM
     * @param statement the change as it was parsed
     * @param parameters how many the whole statement has; one for each column of the key follows them
     */
    public static ChangeRewriter.Rewritten query(SqlSelect query, SqlNode statement, int parameters) {
        SqlNode change = statement instanceof SqlWith with ? with.body : statement;
        requirePlain(query);
        SqlNode target = switch (change) {
            case SqlInsert insert -> insert.getTargetTable();
            case SqlUpdate update -> update.getTargetTable();
            default -> ((SqlDelete) change).getTargetTable();
        };
        SqlIdentifier alias = switch (change) {
            case SqlUpdate update -> update.getAlias();
            case SqlDelete delete -> delete.getAlias();
            default -> target instanceof SqlCall as ? as.operand(1) : null;
        };
        NamespaceTable table = ChangeRewriter.table(target);
        if (table.changesAtOnce()) {
            throw SqlState.NOT_SUPPORTED.failure("changes of " + table.tableName() + " return no rows" + at(query));
        }

        SqlParserPos pos = target.getParserPosition();
        SqlIdentifier name = alias == null ? new SqlIdentifier(table.tableName(), pos) : alias;
        SqlIdentifier everywhere = new SqlIdentifier(List.of(Catalog.ALL_MOUNTS, table.tableName()), pos);
        query.setFrom(SqlStdOperatorTable.AS.createCall(pos, everywhere, name));
        List<SqlNode> key = new ArrayList<>();
        for (TableColumn column : table.columns().subList(0, table.keyColumns())) {
            key.add(SqlStdOperatorTable.EQUALS.createCall(pos,
                    new SqlIdentifier(List.of(name.getSimple(), column.name()), pos),
                    new SqlDynamicParam(parameters + key.size(), pos)));
        }
        query.setWhere(key.stream().reduce((a, b) -> SqlStdOperatorTable.AND.createCall(pos, a, b)).orElseThrow());
        return new ChangeRewriter.Rewritten(new TreeRewriter().rewrite(query), null);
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
