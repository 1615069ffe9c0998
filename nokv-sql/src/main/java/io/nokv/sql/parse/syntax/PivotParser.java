package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.WrappedRows;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlPivot;
import org.apache.calcite.sql.SqlUnpivot;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for PIVOT and UNPIVOT, which Calcite has and PostgreSQL lacks. */
final class PivotParser {
    private final TokenStream in;
    private final ExpressionParser expressions;
    private final QueryParser queries;

    PivotParser(TokenStream in, ExpressionParser expressions, QueryParser queries) {
        this.in = in;
        this.expressions = expressions;
        this.queries = queries;
    }

    /** Reads the optional clauses after a FROM item. An alias with a list of columns starts in the same way. */
    SqlNode pivoted(SqlNode item) {
        if (item instanceof SqlJoin) {
            return item;
        }
        SqlNode result = in.isAhead("PIVOT", "(") && in.is(3, "(") ? pivot(item) : item;
        boolean unpivots = in.is("UNPIVOT") && (in.is(1, "INCLUDE") || in.is(1, "EXCLUDE")
                || (in.is(1, "(") && (in.is(2, "(") || in.is(3, "FOR"))));
        return unpivots ? unpivot(result) : result;
    }

    private SqlNode pivot(SqlNode item) {
        SqlParserPos start = in.position();
        in.skip(2);
        List<SqlNode> aggregates = in.list(() -> named(expressions.operands().functions().call(in.tableName())));
        in.expect("FOR");
        SqlNodeList axes = names();
        in.expect("IN", "(");
        List<SqlNode> values = in.is(")") ? List.of() : in.list(() -> named(tuple()));
        in.expect(")", ")");
        SqlParserPos position = in.span(start);
        return new SqlPivot(position, item, new SqlNodeList(aggregates, position), axes,
                new SqlNodeList(values, position));
    }

    private SqlNode unpivot(SqlNode item) {
        SqlParserPos start = in.next().position();
        boolean includeNulls = !in.accept("EXCLUDE", "NULLS") && in.accept("INCLUDE", "NULLS");
        in.expect("(");
        SqlNodeList measures = names();
        in.expect("FOR");
        SqlNodeList axes = names();
        in.expect("IN", "(");
        List<SqlNode> values = in.list(() -> {
            SqlNodeList columns = names();
            return in.accept("AS") ? SqlStdOperatorTable.AS.createCall(in.span(start), columns, tuple()) : columns;
        });
        in.expect(")", ")");
        SqlParserPos position = in.span(start);
        return new SqlUnpivot(position, item, includeNulls, measures, axes, new SqlNodeList(values, position));
    }

    private SqlNodeList tuple() {
        SqlCall row = WrappedRows.unwrapped(queries.row(false));
        return new SqlNodeList(row.getOperandList(), row.getParserPosition());
    }

    private SqlNode named(SqlNode node) {
        return in.accept("AS") || (in.isName(0) && !in.is("FOR")) ? Calls.as(node, in.label()) : node;
    }

    private SqlNodeList names() {
        SqlParserPos position = in.position();
        return in.is("(") ? in.nameList() : new SqlNodeList(List.of(in.identifier()), position);
    }
}
