package io.nokv.sql.parse;

import io.nokv.sql.catalog.TableDefinition;
import java.util.List;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeName;

/** The CHECK constraints of a table as a query of the row that is being written. */
public final class CheckClauses {
    private CheckClauses() {}

    /** Returns the query of one row, which has the result of each check. */
    public static ChangeRewriter.Rewritten query(TableDefinition table, List<TableDefinition.Check> wanted,
            RelationResolver relations) {
        SqlParserPos pos = SqlParserPos.ZERO;
        List<SqlNode> checks = wanted.stream()
                .<SqlNode>map(
                        check -> TreeRewriter.cast(
                                relations.expression(check.expression(),
                                        check.columns().stream().map(at -> table.columns().get(at).name()).toList()),
                                SqlTypeName.BOOLEAN, 0))
                .toList();
        SqlNode row = new SqlIdentifier(List.of(TableDefinition.Form.CURRENT.schema(table), table.name()), pos);
        return new ChangeRewriter.Rewritten(
                new TreeRewriter(List.of(), relations).rewrite(ChangeRewriter.select(pos, checks, row, null)), null,
                null);
    }
}
