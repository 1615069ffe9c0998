package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.ColumnName;
import io.nokv.sql.parse.RowChoice;
import io.nokv.sql.row.Trees;
import io.nokv.sql.unnest.SetFunctions;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.sql.SqlByRewriter;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlSelectKeyword;
import org.apache.calcite.sql.SqlStarExclude;
import org.apache.calcite.sql.SqlStarReplace;
import org.apache.calcite.sql.fun.SqlInternalOperators;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for SELECT up to its WINDOW clause. */
final class SelectParser {
    private final TokenStream in;
    private final ExpressionParser expressions;
    private final QueryParser queries;
    private final FromParser from;

    SelectParser(TokenStream in, ExpressionParser expressions, QueryParser queries) {
        this.in = in;
        this.expressions = expressions;
        this.queries = queries;
        this.from = new FromParser(in, expressions, queries);
    }

    FromParser from() {
        return from;
    }

    SqlSelect select() {
        SqlParserPos start = in.next().position();
        SqlNodeList keywords = new SqlNodeList(start);
        List<SqlNode> items = new ArrayList<>();
        if (in.acceptUnlisted("DISTINCT", "ON")) {
            SqlNodeList keys = expressions.operands().parenthesizedList();
            items.add(Calls.function(RowChoice.DISTINCT_ON, keys.getParserPosition(), keys.toArray(SqlNode[]::new)));
        } else if (in.is("DISTINCT") || in.is("ALL")) {
            keywords.add(SqlSelectKeyword.valueOf(in.key()).symbol(in.next().position()));
        }
        if (in.endsItem(0) && !in.is(",") && items.isEmpty() && keywords.isEmpty()) {
            items.add(noColumns(start));
        } else {
            items.addAll(items());
        }
        SqlNodeList by = in.acceptUnlisted("BY") ? new SqlNodeList(in.list(queries::sortKey), in.span(start)) : null;
        if (in.is("INTO")) {
            queries.into();
        }
        SqlNode tables = in.accept("FROM") ? from.tables() : null;
        SqlNode where = in.accept("WHERE") ? expressions.condition() : null;
        SqlNodeList group = in.accept("GROUP") ? groupBy() : null;
        SqlNode having = in.accept("HAVING") ? expressions.condition() : null;
        SqlNodeList windows = in.acceptUnlisted("WINDOW")
                ? new SqlNodeList(in.list(expressions.operands().functions().windows()::declaration), in.span(start))
                : null;
        SqlNode qualify = in.acceptUnlisted("QUALIFY") ? expressions.expression() : null;
        if (tables == null
                && (where != null || group != null || having != null || windows != null || qualify != null)) {
            // Calcite ignores these clauses without FROM.
            tables = Calls.as(SqlStdOperatorTable.VALUES.createCall(start,
                    SqlStdOperatorTable.ROW.createCall(start, Calls.integer(0, start))),
                    new SqlIdentifier("nokv_row", start));
        }
        SqlSelect select = new SqlSelect(in.span(start), keywords, new SqlNodeList(items, SqlParserPos.sum(items)),
                tables,
                where, group, having, windows, qualify, null, null, null, null);
        if (by != null && group != null) {
            throw in.invalid("SELECT BY cannot be combined with GROUP BY", by.getParserPosition());
        }
        SqlByRewriter.rewrite(select, by);
        return select;
    }

    /** Returns the item that replaces an empty select list where only the number of rows matters. */
    private SqlNode noColumns(SqlParserPos start) {
        if (!expressions.operands().isInExists()) {
            throw in.unsupported("SELECT without columns", start);
        }
        return Calls.integer(1, start);
    }

    /** Reads a select list, or the list of RETURNING. */
    List<SqlNode> items() {
        List<SqlNode> items = new ArrayList<>();
        for (SqlNode item : in.list(this::item)) {
            if (item instanceof SqlCall all && all.getKind() == SqlKind.DOT && ColumnName.isStar(all.operand(1))) {
                SqlParserPos position = all.getParserPosition();
                SetFunctions.columnsOf(all.operand(0)).forEach(column -> items.add(SqlStdOperatorTable.DOT
                        .createCall(position, Trees.copy(all.operand(0)), new SqlIdentifier(column, position))));
            } else {
                items.add(item);
            }
        }
        return items;
    }

    private SqlNode item() {
        // postgres_fdw asks for the cost of reading ctid before it decides to send a whole UPDATE or DELETE instead.
        if (in.isOnlyPlanned() && in.isAhead("CTID", "FROM")) {
            return SqlLiteral.createNull(in.next().position());
        }
        SqlNode item = in.is("*") ? SqlIdentifier.star(in.next().position()) : expressions.selectItem();
        if (item instanceof SqlIdentifier star && star.isStar()) {
            return modified(star);
        }
        if (!in.accept("AS") && !isBareAlias()) {
            return item;
        }
        SqlParserPos position = in.position();
        return Calls.as(item, in.is(Token.Kind.STRING) && !in.peek().value().isEmpty()
                ? new SqlIdentifier(in.string(), position)
                : in.label());
    }

    private boolean isBareAlias() {
        if (in.is(Token.Kind.STRING)) {
            return !in.followsString();
        }
        return from.isBareAlias() || (in.peek().isName() && !in.endsItem(0) && !in.is("RETURNING") && !in.is("WITH")
                && in.endsItem(1));
    }

    /** Reads EXCLUDE, EXCEPT or REPLACE after a star. */
    private SqlNode modified(SqlIdentifier star) {
        SqlParserPos start = star.getParserPosition();
        boolean except = in.isAhead("EXCEPT", "(") && in.isName(2) && !queries.startsQuery(2);
        if (except || in.isAhead("EXCLUDE", "(")) {
            in.skip(2);
            List<SqlNode> columns = in.list(in::tableName);
            in.expect(")");
            return new SqlStarExclude(in.span(start), star, new SqlNodeList(columns, in.span(start)));
        }
        if (in.acceptUnlisted("REPLACE", "(")) {
            List<SqlNode> columns = in.list(() -> {
                SqlNode value = expressions.expression();
                in.expect("AS");
                return Calls.as(value, in.label());
            });
            in.expect(")");
            return new SqlStarReplace(in.span(start), star, new SqlNodeList(columns, in.span(start)));
        }
        return star;
    }

    private SqlNodeList groupBy() {
        SqlParserPos start = in.position();
        in.expect("BY");
        boolean distinct = !in.accept("ALL") && in.accept("DISTINCT");
        List<SqlNode> keys = in.list(this::groupingElement);
        SqlParserPos position = in.span(start);
        return new SqlNodeList(
                distinct ? List.of(SqlInternalOperators.GROUP_BY_DISTINCT.createCall(position, keys)) : keys, position);
    }

    private SqlNode groupingElement() {
        SqlParserPos start = in.position();
        if (in.acceptUnlisted("(", ")")) {
            return new SqlNodeList(in.span(start));
        }
        SqlOperator operator;
        List<SqlNode> elements;
        if (in.acceptUnlisted("GROUPING", "SETS", "(")) {
            operator = SqlStdOperatorTable.GROUPING_SETS;
            elements = in.list(this::groupingElement);
        } else if (in.isAhead("ROLLUP", "(") || in.isAhead("CUBE", "(")) {
            operator = in.is("CUBE") ? SqlStdOperatorTable.CUBE : SqlStdOperatorTable.ROLLUP;
            in.skip(2);
            elements = expressions.expressions();
        } else {
            return expressions.expression();
        }
        in.expect(")");
        return operator.createCall(in.span(start), elements);
    }
}
