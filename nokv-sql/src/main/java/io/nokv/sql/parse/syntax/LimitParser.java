package io.nokv.sql.parse.syntax;

import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.sql.dataset.SelectionFunctions;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.LockingClauses;
import io.nokv.sql.parse.RowChoice;
import io.nokv.sql.parse.RowCounts;
import io.nokv.sql.parse.TypeName;
import io.nokv.sql.parse.TypeNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlStarExclude;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for the clauses after ORDER BY: LIMIT, OFFSET, FETCH and row locks. */
final class LimitParser {
    private static final List<String[]> LOCK_STRENGTHS = List.of(new String[]{"FOR", "UPDATE"},
            new String[]{"FOR", "NO", "KEY", "UPDATE"}, new String[]{"FOR", "SHARE"},
            new String[]{"FOR", "KEY", "SHARE"});

    private static final String ROW_NUMBER = "nokv_position";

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
        final List<LockingClauses.Clause> locks = new ArrayList<>();
    }

    /** Reads the clauses, and applies them and the sort keys to a query. As in PostgreSQL, they merge with those of a query in parentheses. */
    SqlNode sorted(SqlNode query, SqlNodeList order) {
        SqlParserPos start = in.position();
        Limits limits = new Limits();
        boolean braces = in.isAhead("{", "LIMIT") && in.accept("{");
        boolean found = true;
        while (found) {
            in.acceptUnlisted("FOR", "READ", "ONLY");
            found = lock(limits) || (!limits.hasRows && (limit(limits) || fetch(limits)))
                    || (!limits.hasOffset && offset(limits));
        }
        if (braces) {
            in.expect("}");
        }
        if (order.isEmpty() && limits.offset == null && limits.rows == null && limits.locks.isEmpty()) {
            return query;
        }
        SqlNode body = query;
        List<SqlNode> keys = new ArrayList<>();
        // A row sorts by its fields.
        order.forEach(key -> keys.addAll(key instanceof SqlCall row && row.getKind() == SqlKind.ROW
                && row.getOperandList().stream().noneMatch(SqlLiteral.class::isInstance)
                        ? row.getOperandList()
                        : List.of(key)));
        if (query instanceof SqlOrderBy inner) {
            body = inner.query;
            SqlNode innerRows = LockingClauses.rows(inner.fetch);
            limits.locks.addAll(LockingClauses.of(inner.fetch));
            if (!keys.isEmpty() && !inner.orderList.isEmpty()) {
                throw in.invalid("multiple ORDER BY clauses are not allowed", order.getParserPosition());
            }
            if ((inner.offset != null && limits.offset != null) || (innerRows != null && limits.rows != null)) {
                throw in.invalid("multiple LIMIT or OFFSET clauses are not allowed", start);
            }
            keys.addAll(inner.orderList);
            limits.offset = limits.offset == null ? inner.offset : limits.offset;
            limits.rows = limits.rows == null ? innerRows : limits.rows;
        }
        if (!keys.isEmpty() && body instanceof SqlSelect select && select.hasByClause()) {
            throw in.invalid("SELECT BY cannot be combined with ORDER BY", start);
        }
        if (hasSubquery(limits.rows) || hasSubquery(limits.offset)) {
            if (limits.withTies || !limits.locks.isEmpty()) {
                throw in.unsupported("a subquery in LIMIT or OFFSET together with WITH TIES or a locking clause",
                        start);
            }
            for (SqlNode count : Arrays.asList(limits.offset, limits.rows)) {
                if (count != null && !hasSubquery(count) && RowCounts.hasColumn(count)) {
                    throw SqlState.INVALID_COLUMN_REFERENCE.failure(
                            "LIMIT and OFFSET must not contain columns if one of them has a subquery", count);
                }
            }
            return byRowNumber(
                    keys.isEmpty()
                            ? body
                            : new SqlOrderBy(start, body, new SqlNodeList(keys, SqlParserPos.sum(keys)), null, null),
                    limits, start);
        }
        if (!limits.locks.isEmpty()) {
            requireLockable(body, limits, start);
        }
        if (limits.withTies) {
            if (keys.isEmpty()) {
                throw in.invalid("WITH TIES requires ORDER BY", start);
            }
            keys.add(Calls.function(RowChoice.WITH_TIES, start));
        }
        return new SqlOrderBy(in.span(query.getParserPosition()), body,
                keys.isEmpty() ? SqlNodeList.EMPTY : new SqlNodeList(keys, SqlParserPos.sum(keys)), limits.offset,
                LockingClauses.fetch(limits.locks, limits.rows, start));
    }

    /** Reads one locking clause. The weaker modes of PostgreSQL, which concern foreign keys, take the next stronger lock. */
    private boolean lock(Limits limits) {
        for (String[] words : LOCK_STRENGTHS) {
            if (in.acceptUnlisted(words)) {
                List<SqlIdentifier> tables = in.accept("OF") ? in.list(in::identifier) : List.of();
                Policy policy = in.accept("NOWAIT")
                        ? Policy.NOWAIT
                        : in.accept("SKIP", "LOCKED") ? Policy.SKIP : Policy.WAIT;
                limits.locks.add(new LockingClauses.Clause(String.join(" ", words),
                        words[words.length - 1].equals("UPDATE") ? Mode.EXCLUSIVE : Mode.SHARE, policy, tables));
                return true;
            }
        }
        return false;
    }

    private void requireLockable(SqlNode query, Limits limits, SqlParserPos position) {
        String words = limits.locks.getFirst().words();
        SqlNode body = query instanceof SqlWith with ? with.body : query;
        if (!(body instanceof SqlSelect)) {
            throw in.unsupported(words + (body.isA(SqlKind.SET_QUERY) ? " with UNION/INTERSECT/EXCEPT" : " of VALUES"),
                    position);
        }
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
        SqlNode count = expressions.expression();
        return hasSubquery(count) ? count : RowCounts.simplified(count, clause);
    }

    private static boolean hasSubquery(@Nullable SqlNode count) {
        return count != null && SqlUtil.containsCall(count, call -> call.isA(SqlKind.QUERY));
    }

    /** Returns a query that numbers the rows and filters them. The planner cannot run a subquery inside a limit. */
    private static SqlNode byRowNumber(SqlNode sorted, Limits limits, SqlParserPos at) {
        SqlNode numbered = Calls.select(at,
                List.of(SqlIdentifier.star(at), Calls.as(Calls.rowNumber(at), new SqlIdentifier(ROW_NUMBER, at))),
                Calls.as(sorted, new SqlIdentifier("nokv_sorted", at)));
        SqlSelect select = Calls.select(at,
                List.of(new SqlStarExclude(at, SqlIdentifier.star(at),
                        SqlNodeList.of(new SqlIdentifier(ROW_NUMBER, at)))),
                Calls.as(numbered, new SqlIdentifier("nokv_numbered_rows", at)));
        select.setWhere(Calls.function(SelectionFunctions.WITHIN_LIMIT, at, new SqlIdentifier(ROW_NUMBER, at),
                bigint(limits.offset, at), bigint(limits.rows, at)));
        return select;
    }

    private static SqlNode bigint(@Nullable SqlNode count, SqlParserPos at) {
        return TypeNames.cast(count == null
                ? SqlLiteral.createNull(at)
                : count instanceof SqlCall call && call.getOperator().equals(RowCounts.COMPUTED)
                        ? call.operand(0)
                        : count,
                TypeName.of("int8", at), at);
    }
}
