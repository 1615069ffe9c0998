package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.MaterializedName;
import java.util.List;
import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for queries: WITH, set operations, VALUES, and the clauses that sort and limit the result. */
final class QueryParser {
    /** Each set operation or join in a row adds a level to the tree. */
    static final int MAX_IN_A_ROW = 400;
    private static final Set<String> CHANGES = Set.of("INSERT", "UPDATE", "DELETE", "MERGE");

    private final TokenStream in;
    private final ExpressionParser expressions;
    private final SelectParser selects;
    private final LimitParser limits;

    QueryParser(TokenStream in) {
        this.in = in;
        this.expressions = new ExpressionParser(in, this);
        this.selects = new SelectParser(in, expressions, this);
        this.limits = new LimitParser(in, expressions);
    }

    ExpressionParser expressions() {
        return expressions;
    }

    SelectParser selects() {
        return selects;
    }

    /** Returns whether a token is the first keyword of a query. */
    boolean startsQuery(int ahead) {
        return switch (in.peek(ahead).key()) {
            case "SELECT", "WITH" -> true;
            case "TABLE" -> !in.is(ahead + 1, "(");
            case "VALUES" -> expressions.operands().startsOperand(ahead + 1) || in.is(ahead + 1, "-");
            case "VALUE" -> in.is(ahead + 1, "(");
            default -> false;
        };
    }

    /** Returns whether the next token continues a query in parentheses. */
    private boolean continuesQuery() {
        return switch (in.key()) {
            case "UNION", "INTERSECT", "EXCEPT", "ORDER", "LIMIT", "OFFSET", "FETCH" -> true;
            case "MINUS" -> in.is(1, "(") || startsQuery(1);
            default -> false;
        };
    }

    /** Reads what may be a query or an expression. Both can start with any number of parentheses. */
    SqlNode queryOrExpression() {
        if (startsQuery(0)) {
            return query();
        }
        SqlNode node = expressions.expression();
        return node.isA(SqlKind.QUERY) && continuesQuery() ? continued(node) : node;
    }

    SqlNode parenthesizedQuery() {
        in.expect("(");
        SqlNode query = query();
        in.expect(")");
        return query;
    }

    SqlNode query() {
        return query(false);
    }

    /** @param defaults whether VALUES may contain DEFAULT */
    SqlNode query(boolean defaults) {
        if (!in.is("WITH")) {
            return continued(primary(defaults));
        }
        return queryAfter(withItems());
    }

    /** Reads the query after the items of its WITH. */
    SqlNode queryAfter(SqlNodeList items) {
        in.reject("MERGE");
        return with(items, continued(primary(false)));
    }

    private static SqlNode with(SqlNodeList items, SqlNode body) {
        // Calcite expects ORDER BY around WITH.
        return body instanceof SqlOrderBy sorted
                ? new SqlOrderBy(sorted.getParserPosition(), with(items, sorted.query), sorted.orderList, sorted.offset,
                        sorted.fetch)
                : new SqlWith(items.getParserPosition(), items, body);
    }

    SqlNodeList withItems() {
        SqlParserPos start = in.next().position();
        boolean recursive = in.isName(1) && in.accept("RECURSIVE");
        List<SqlNode> items = in.list(() -> withItem(recursive));
        return new SqlNodeList(items, in.span(start));
    }

    private SqlNode withItem(boolean recursive) {
        SqlIdentifier name = in.is("AS") ? in.label() : in.identifier();
        SqlNodeList columns = in.is("(") ? in.nameList() : null;
        in.expect("AS");
        if (in.acceptUnlisted("MATERIALIZED")) {
            name = new MaterializedName(name.getSimple(), name.getParserPosition());
        } else {
            in.acceptUnlisted("NOT", "MATERIALIZED");
        }
        if (in.is("(") && CHANGES.contains(in.peek(1).key())) {
            throw in.unsupported(in.peek(1).key() + " in WITH", in.peek(1).position());
        }
        SqlNode query = parenthesizedQuery();
        if (in.is("SEARCH") || in.is("CYCLE")) {
            throw in.unsupported(in.key() + " in WITH");
        }
        SqlParserPos position = name.getParserPosition();
        return new SqlWithItem(position, name, columns, query, SqlLiteral.createBoolean(recursive, position));
    }

    /** Reads the set operations, ORDER BY and limits that follow the first operand of a query. */
    SqlNode continued(SqlNode first) {
        int[] count = {0};
        SqlNode query = intersections(first, count);
        while (in.is("UNION") || in.is("EXCEPT") || in.is("MINUS")) {
            SqlParserPos position = in.position();
            SqlOperator operator = setOperator(count);
            query = operator.createCall(position, query, intersections(primary(false), count));
        }
        in.couldBe("UNION");
        in.couldBe("ORDER");
        return limits.sorted(query, in.is("ORDER") ? orderBy() : SqlNodeList.EMPTY);
    }

    private SqlNode intersections(SqlNode first, int[] count) {
        SqlNode query = first;
        while (in.is("INTERSECT")) {
            SqlParserPos position = in.position();
            query = setOperator(count).createCall(position, query, primary(false));
        }
        return query;
    }

    private SqlOperator setOperator(int[] count) {
        in.limit(++count[0], MAX_IN_A_ROW, "UNION, INTERSECT and EXCEPT operators in a row");
        String keyword = in.next().key();
        boolean all = !in.accept("DISTINCT") && in.accept("ALL");
        return switch (keyword) {
            case "UNION" -> all ? SqlStdOperatorTable.UNION_ALL : SqlStdOperatorTable.UNION;
            case "INTERSECT" -> all ? SqlStdOperatorTable.INTERSECT_ALL : SqlStdOperatorTable.INTERSECT;
            default -> all ? SqlStdOperatorTable.EXCEPT_ALL : SqlStdOperatorTable.EXCEPT;
        };
    }

    private SqlNode primary(boolean defaults) {
        SqlParserPos start = in.position();
        return switch (in.key()) {
            case "SELECT" -> selects.select();
            case "VALUES", "VALUE" -> {
                in.next();
                List<SqlNode> rows = in.list(() -> row(defaults));
                yield SqlStdOperatorTable.VALUES.createCall(in.span(start), rows);
            }
            case "TABLE" -> {
                in.next();
                yield Calls.select(start, List.of(SqlIdentifier.star(start)), selects.from().table());
            }
            case "(" -> {
                in.next();
                SqlNode query = query(defaults);
                in.expect(")");
                yield query;
            }
            default -> throw in.error("SELECT, VALUES, TABLE or \"(\"");
        };
    }

    /** Reads a row of VALUES: a list in parentheses with or without ROW, or a single expression. */
    SqlCall row(boolean defaults) {
        SqlParserPos start = in.position();
        if (in.isAhead("ROW", "(")) {
            in.next();
        }
        if (!in.accept("(")) {
            return SqlStdOperatorTable.ROW.createCall(start, expressions.expression());
        }
        boolean wrapped = in.isAhead("ROW", "(");
        List<SqlNode> values = in.list(() -> defaults && in.is("DEFAULT") ? valueOrDefault() : queryOrExpression());
        in.expect(")");
        return wrapped && values.size() == 1 && values.getFirst().getKind() == SqlKind.ROW
                ? (SqlCall) values.getFirst()
                : SqlStdOperatorTable.ROW.createCall(in.span(start), values);
    }

    SqlNode valueOrDefault() {
        return in.is("DEFAULT")
                ? SqlStdOperatorTable.DEFAULT.createCall(in.next().position())
                : expressions.expression();
    }

    SqlNodeList orderBy() {
        SqlParserPos start = in.position();
        in.expect("ORDER", "BY");
        List<SqlNode> keys = in.list(this::sortKey);
        return new SqlNodeList(keys, in.span(start));
    }

    SqlNode sortKey() {
        SqlNode key = expressions.expression();
        SqlParserPos position = in.position();
        boolean descending;
        if (in.acceptUnlisted("USING")) {
            String symbol = expressions.symbol();
            if (!symbol.equals("<") && !symbol.equals(">")) {
                throw in.unsupported("ORDER BY ... USING " + symbol, position);
            }
            descending = symbol.equals(">");
        } else {
            descending = !in.accept("ASC") && in.accept("DESC");
        }
        if (descending) {
            key = SqlStdOperatorTable.DESC.createCall(position, key);
        }
        if (!in.accept("NULLS")) {
            return key;
        }
        if (in.accept("FIRST")) {
            return SqlStdOperatorTable.NULLS_FIRST.createCall(position, key);
        }
        in.expect("LAST");
        return SqlStdOperatorTable.NULLS_LAST.createCall(position, key);
    }
}
