package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.RowChoice;
import io.nokv.sql.parse.RowCounts;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for the clauses after ORDER BY: LIMIT, OFFSET, FETCH and row locks. */
final class LimitParser {
    private final TokenStream in;
    private final ExpressionParser expressions;

    LimitParser(TokenStream in, ExpressionParser expressions) {
        this.in = in;
        this.expressions = expressions;
    }

    /** The clauses that have been read for one query. */
    private static final class Limits {
        @Nullable
        SqlNode offset;
        @Nullable
        SqlNode rows;
        boolean hasOffset;
        boolean hasRows;
        boolean withTies;
    }

    /** Reads the clauses, and applies them and the sort keys to a query. As in PostgreSQL, they merge with those of a query in parentheses. */
    SqlNode sorted(SqlNode query, SqlNodeList order) {
        SqlParserPos start = in.position();
        Limits limits = new Limits();
        boolean braces = in.isAhead("{", "LIMIT") && in.accept("{");
        boolean found = true;
        while (found) {
            rejectLocks();
            found = (!limits.hasRows && (limit(limits) || fetch(limits))) || (!limits.hasOffset && offset(limits));
        }
        if (braces) {
            in.expect("}");
        }
        if (order.isEmpty() && limits.offset == null && limits.rows == null) {
            return query;
        }
        SqlNode body = query;
        List<SqlNode> keys = new ArrayList<>(order);
        if (query instanceof SqlOrderBy inner) {
            body = inner.query;
            if (!keys.isEmpty() && !inner.orderList.isEmpty()) {
                throw in.invalid("multiple ORDER BY clauses are not allowed", order.getParserPosition());
            }
            if ((inner.offset != null && limits.offset != null) || (inner.fetch != null && limits.rows != null)) {
                throw in.invalid("multiple LIMIT or OFFSET clauses are not allowed", start);
            }
            keys.addAll(inner.orderList);
            limits.offset = limits.offset == null ? inner.offset : limits.offset;
            limits.rows = limits.rows == null ? inner.fetch : limits.rows;
        }
        if (!keys.isEmpty() && body instanceof SqlSelect select && select.hasByClause()) {
            throw in.invalid("SELECT BY cannot be combined with ORDER BY", start);
        }
        if (limits.withTies) {
            if (keys.isEmpty()) {
                throw in.invalid("WITH TIES requires ORDER BY", start);
            }
            keys.add(Calls.function(RowChoice.WITH_TIES, start));
        }
        return new SqlOrderBy(in.span(query.getParserPosition()), body,
                keys.isEmpty() ? SqlNodeList.EMPTY : new SqlNodeList(keys, SqlParserPos.sum(keys)), limits.offset,
                limits.rows);
    }

    private void rejectLocks() {
        in.reject("FOR", "UPDATE");
        in.reject("FOR", "NO", "KEY", "UPDATE");
        in.reject("FOR", "SHARE");
        in.reject("FOR", "KEY", "SHARE");
        in.acceptUnlisted("FOR", "READ", "ONLY");
    }

    private boolean limit(Limits limits) {
        if (!in.accept("LIMIT")) {
            return false;
        }
        limits.hasRows = true;
        limits.rows = in.accept("ALL") ? null : count("LIMIT");
        // MySQL's LIMIT offset, count.
        if (!limits.hasOffset && limits.rows != null && in.acceptUnlisted(",")) {
            limits.hasOffset = true;
            limits.offset = limits.rows;
            limits.rows = in.accept("ALL") ? null : count("LIMIT");
        }
        return true;
    }

    private boolean offset(Limits limits) {
        if (!in.accept("OFFSET")) {
            return false;
        }
        limits.hasOffset = true;
        limits.offset = count("OFFSET");
        acceptRows();
        return true;
    }

    private boolean fetch(Limits limits) {
        SqlParserPos start = in.position();
        if (!in.accept("FETCH")) {
            return false;
        }
        if (!in.accept("FIRST")) {
            in.expect("NEXT");
        }
        limits.hasRows = true;
        limits.rows = in.is("ROW") || in.is("ROWS") ? Calls.integer(1, start) : count("FETCH");
        if (!acceptRows()) {
            throw in.error();
        }
        limits.withTies = in.accept("WITH", "TIES");
        if (!limits.withTies) {
            in.expect("ONLY");
        }
        return true;
    }

    private boolean acceptRows() {
        return in.accept("ROWS") || in.accept("ROW");
    }

    private @Nullable SqlNode count(String clause) {
        return RowCounts.simplified(expressions.expression(), clause);
    }
}
