package io.nokv.sql.parse.syntax;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.typing.GroupsOffset;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlWindow;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for window definitions. */
final class WindowParser {
    private final TokenStream in;
    private final ExpressionParser expressions;
    private final QueryParser queries;

    WindowParser(TokenStream in, ExpressionParser expressions, QueryParser queries) {
        this.in = in;
        this.expressions = expressions;
        this.queries = queries;
    }

    /** Reads {@code name AS (...)} of a WINDOW clause. */
    SqlWindow declaration() {
        SqlIdentifier name = in.identifier();
        in.expect("AS");
        SqlWindow window = window();
        window.setDeclName(name);
        return window;
    }

    /** Reads a definition in parentheses. */
    SqlWindow window() {
        SqlParserPos start = in.position();
        in.expect("(");
        boolean startsClause = in.is("PARTITION") || in.is("ROWS") || in.is("RANGE") || in.is("GROUPS");
        SqlIdentifier base = in.isName(0) && !startsClause ? in.identifier() : null;
        SqlNodeList partition = SqlNodeList.EMPTY;
        if (in.accept("PARTITION")) {
            in.expect("BY");
            partition = new SqlNodeList(expressions.expressions(), in.span(start));
        }
        in.couldBe("ORDER");
        SqlNodeList order = in.is("ORDER") ? queries.orderBy() : SqlNodeList.EMPTY;
        // Calcite has no GROUPS. Such a frame differs from a RANGE only in its offsets, which get a mark.
        boolean groups = in.accept("GROUPS");
        if (groups && base == null && order.isEmpty()) {
            throw SqlState.WINDOWING_ERROR.failure("a GROUPS frame requires an ORDER BY clause", start);
        }
        boolean rows = !groups && in.accept("ROWS");
        SqlNode lower = null;
        SqlNode upper = null;
        if (groups || rows || in.accept("RANGE")) {
            boolean between = in.accept("BETWEEN");
            lower = bound(groups);
            if (between) {
                in.expect("AND");
                upper = bound(groups);
            }
            if (in.accept("EXCLUDE") && !in.accept("NO", "OTHERS")) {
                throw in.is("CURRENT") || in.is("GROUP") || in.is("TIES")
                        ? in.unsupported("EXCLUDE in a window frame")
                        : in.error("CURRENT ROW, GROUP, TIES or NO OTHERS");
            }
        }
        SqlLiteral partial = null;
        if (in.is("ALLOW") || in.is("DISALLOW")) {
            partial = SqlLiteral.createBoolean(in.next().key().equals("ALLOW"), start);
            in.expect("PARTIAL");
        }
        in.expect(")");
        return SqlWindow.create(null, base, partition, order, SqlLiteral.createBoolean(rows, start), lower, upper,
                partial, SqlWindow.createExcludeNoOthers(start), in.span(start));
    }

    private SqlNode bound(boolean groups) {
        SqlParserPos start = in.position();
        if (in.accept("CURRENT", "ROW")) {
            return SqlWindow.createCurrentRow(in.span(start));
        }
        SqlNode offset = in.accept("UNBOUNDED") ? null : expressions.expression();
        if (groups && offset != null) {
            offset = Calls.function(GroupsOffset.NAME, start, offset);
        }
        if (in.accept("PRECEDING")) {
            return offset == null
                    ? SqlWindow.createUnboundedPreceding(start)
                    : SqlWindow.createPreceding(offset, start);
        }
        in.expect("FOLLOWING");
        return offset == null ? SqlWindow.createUnboundedFollowing(start) : SqlWindow.createFollowing(offset, start);
    }
}
