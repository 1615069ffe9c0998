package io.nokv.sql.parse.syntax;

import io.nokv.sql.function.WithinDistinct;
import io.nokv.sql.parse.ColumnName;
import io.nokv.sql.parse.OperatorTable;
import io.nokv.sql.parse.TypeNames;
import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlSelectKeyword;
import org.apache.calcite.sql.fun.SqlCase;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for function calls, with the clauses of aggregates and window functions. */
final class FunctionParser {
    /** The functions of JDBC that have another name in SQL. */
    private static final Map<String, String> JDBC_NAMES = Map.of("UCASE", "upper", "LCASE", "lower", "LOG", "ln",
            "CHAR", "chr", "IFNULL", "coalesce", "CURDATE", "current_date", "CURTIME", "current_time");
    /** The aggregates whose result does not depend on the order of their input. */
    private static final Set<String> UNORDERED = Set.of("count", "sum", "avg", "min", "max", "bool_and", "bool_or",
            "every");

    /** Further aggregates that skip the rows in which their first argument is NULL. */
    private static final Set<String> SKIPPING_NULLS = Set.of("string_agg", "stddev", "stddev_pop", "stddev_samp",
            "variance", "var_pop", "var_samp", "bit_and", "bit_or");
    private static final Set<String> RANKINGS = Set.of("rank", "dense_rank", "percent_rank", "cume_dist");
    private static final Set<String> SEQUENCE_FUNCTIONS = Set.of("nextval", "currval", "setval");

    private final TokenStream in;
    private final ExpressionParser expressions;
    private final QueryParser queries;
    private final TypeParser types;
    private final KeywordFunctions keywordFunctions;
    private final WindowParser windows;

    FunctionParser(TokenStream in, ExpressionParser expressions, QueryParser queries, TypeParser types) {
        this.in = in;
        this.expressions = expressions;
        this.queries = queries;
        this.types = types;
        this.keywordFunctions = new KeywordFunctions(in, expressions, types);
        this.windows = new WindowParser(in, expressions, queries);
    }

    WindowParser windows() {
        return windows;
    }

    /** Reads a call in an expression, from the parenthesis after its name. */
    SqlNode call(SqlIdentifier written) {
        SqlIdentifier name = Calls.unqualified(written);
        SqlParserPos start = written.getParserPosition().withQuoting(false);
        if (name.isSimple()) {
            SqlNode special = keywordFunctions.call(name.getSimple(), start);
            if (special != null) {
                return special;
            }
            if (name.getSimple().equals("unnest")) {
                name = new SqlIdentifier("nokv_unnest", start);
            } else if (name.getSimple().equals("version") && !written.isSimple()) {
                name = new SqlIdentifier("pg_version", start);
            }
        }
        return withClauses(adapted(arguments(name, start, SqlFunctionCategory.USER_DEFINED_FUNCTION)));
    }

    /** Replaces the arguments for which there is no type: a row that is counted, and a sequence that is cast to regclass. */
    private SqlCall adapted(SqlCall call) {
        if (call.operandCount() == 0 || !(call.operand(0) instanceof SqlCall argument)) {
            return call;
        }
        SqlParserPos pos = call.getParserPosition();
        String name = Trees.name(call);
        if (name.equals("count") && call.operandCount() == 1 && argument.getKind() == SqlKind.ROW) {
            // A row counts even if its fields are NULL.
            SqlCall all = call.getOperator().createCall(pos, SqlLiteral.createExactNumeric("1", pos));
            return isDistinct(call) ? (SqlCall) withinDistinct(all, argument.getOperandList(), pos) : all;
        }
        if (SEQUENCE_FUNCTIONS.contains(name) && argument.getKind() == SqlKind.CAST
                && argument.operand(1).toString().toLowerCase(Locale.ROOT).contains("regclass")) {
            call.setOperand(0, argument.operand(0));
        }
        return call;
    }

    private static boolean isDistinct(SqlCall call) {
        return call.getFunctionQuantifier() != null
                && call.getFunctionQuantifier().getValue() == SqlSelectKeyword.DISTINCT;
    }

    /** Reads the arguments of a function in parentheses, with DISTINCT and ORDER BY. */
    SqlCall arguments(SqlIdentifier name, SqlParserPos start, SqlFunctionCategory category) {
        in.expect("(");
        SqlLiteral quantifier = null;
        if (in.is("DISTINCT") || in.is("ALL")) {
            quantifier = SqlSelectKeyword.valueOf(in.key()).symbol(in.next().position());
        }
        List<SqlNode> arguments = new ArrayList<>();
        if (quantifier == null && in.isAhead("*", ")")) {
            arguments.add(SqlIdentifier.star(in.next().position()));
        } else if (quantifier != null || !in.is(")")) {
            arguments.addAll(in.list(
                    () -> argument(name.names.getLast().contains("json") || name.names.getLast().equals("count"))));
        }
        SqlNodeList order = !arguments.isEmpty() && in.is("ORDER") ? queries.orderBy() : null;
        String simpleName = name.isSimple() ? name.getSimple() : "";
        if (!in.is(")") && !in.isEnd() && simpleName.startsWith("json")
                && KeywordFunctions.JSON_CLAUSES.contains(in.key())) {
            throw in.unsupported("the SQL/JSON syntax of " + simpleName.toUpperCase(Locale.ROOT));
        }
        in.expect(")");
        if (order == null && simpleName.equals("string_agg") && quantifier != null
                && quantifier.getValue() == SqlSelectKeyword.DISTINCT) {
            // PostgreSQL removes the duplicates by sorting, and users rely on the order.
            order = SqlNodeList.of(Trees.copy(arguments.getFirst()));
        }
        SqlCall call = Calls.unresolved(name, category).createCall(quantifier, in.span(start), arguments);
        return order == null || UNORDERED.contains(simpleName)
                ? call
                : SqlStdOperatorTable.WITHIN_GROUP.createCall(in.span(start), call, order);
    }

    private SqlNode argument(boolean takesRows) {
        if (in.is("VARIADIC") && (in.is(1, "ARRAY") || expressions.operands().startsOperand(1))) {
            throw in.unsupported("VARIADIC");
        }
        if (in.peek().isName() && (in.isSymbols(1, "=>") || in.isSymbols(1, ":="))) {
            SqlIdentifier name = in.label();
            in.skip(2);
            return SqlStdOperatorTable.ARGUMENT_ASSIGNMENT.createCall(in.span(name.getParserPosition()),
                    expressions.expression(), name);
        }
        SqlNode argument = queries.startsQuery(0) ? queries.query() : expressions.expression();
        if (ColumnName.isStar(argument) && !takesRows) {
            throw in.unsupported("a whole row as an argument", argument.getParserPosition());
        }
        return argument;
    }

    private SqlNode withClauses(SqlCall function) {
        SqlParserPos start = function.getParserPosition();
        SqlNode call = function;
        if (in.acceptUnlisted("IGNORE", "NULLS")) {
            call = SqlStdOperatorTable.IGNORE_NULLS.createCall(in.span(start), call);
        } else if (in.acceptUnlisted("RESPECT", "NULLS")) {
            call = SqlStdOperatorTable.RESPECT_NULLS.createCall(in.span(start), call);
        }
        if (in.acceptUnlisted("WITHIN", "DISTINCT", "(")) {
            List<SqlNode> keys = in.list(expressions::expression);
            in.expect(")");
            call = withinDistinct(function, keys, in.span(start));
        }
        if (in.acceptUnlisted("WITHIN", "GROUP", "(")) {
            if (RANKINGS.contains(Trees.name(function))) {
                throw in.unsupported(Trees.name(function) + " with WITHIN GROUP", start);
            }
            SqlNodeList order = queries.orderBy();
            in.expect(")");
            call = SqlStdOperatorTable.WITHIN_GROUP.createCall(in.span(start), call, order);
        }
        if (in.acceptUnlisted("FILTER", "(")) {
            in.expect("WHERE");
            SqlNode condition = expressions.condition();
            in.expect(")");
            call = in.is("OVER")
                    ? filteredWindowAggregate(call, condition)
                    : SqlStdOperatorTable.FILTER.createCall(in.span(start), call, condition);
        }
        if (in.acceptUnlisted("OVER")) {
            SqlNode window = in.isName(0) ? in.identifier() : windows.window();
            call = SqlStdOperatorTable.OVER.createCall(in.span(start), call, window);
        }
        return call;
    }

    private SqlNode withinDistinct(SqlCall call, List<SqlNode> keys, SqlParserPos pos) {
        if (call.getKind() == SqlKind.WITHIN_GROUP) {
            return SqlStdOperatorTable.WITHIN_GROUP.createCall(pos, withinDistinct(call.operand(0), keys, pos),
                    call.operand(1));
        }
        String name = call.getOperator().getName().toLowerCase(Locale.ROOT);
        SqlOperator function = OperatorTable.named(name).stream().filter(SqlOperator::isAggregator).findFirst()
                .orElse(null);
        if (!(function instanceof SqlAggFunction aggregate) || call.operandCount() == 0) {
            throw in.unsupported("WITHIN DISTINCT with this function", pos);
        }
        if (isDistinct(call)) {
            // Each value counts only once already.
            return call;
        }
        List<SqlNode> values = new ArrayList<>(call.getOperandList());
        if (!aggregate.getOperandCountRange().isValidCount(values.size())) {
            throw in.unsupported("WITHIN DISTINCT with these arguments", pos);
        }
        if (aggregate.getKind() == SqlKind.COUNT && values.size() == 1 && ColumnName.isStar(values.getFirst())) {
            values.set(0, SqlLiteral.createExactNumeric("1", pos));
        }
        return WithinDistinct.call(aggregate, values, keys, pos);
    }

    /** Replaces the argument by NULL in the rows that fail {@code condition}. The planner has no filters for window functions. */
    private SqlNode filteredWindowAggregate(SqlNode function, SqlNode condition) {
        SqlParserPos pos = function.getParserPosition();
        String name = Trees.name(function);
        if (name.equals("array_agg") && function instanceof SqlCall all && all.operandCount() == 1
                && !isDistinct(all)) {
            // It keeps NULLs, so it evaluates the filter itself.
            return Calls.function("nokv_filtered_array_agg", pos,
                    SqlCase.createSwitched(pos, null, SqlNodeList.of(Trees.copy(condition)),
                            SqlNodeList.of(all.<SqlNode>operand(0)), null),
                    SqlStdOperatorTable.IS_TRUE.createCall(pos, condition));
        }
        if (!(function instanceof SqlCall call) || call.operandCount() == 0
                || !(UNORDERED.contains(name) || SKIPPING_NULLS.contains(name))) {
            throw in.unsupported("FILTER with this window function", pos);
        }
        SqlNode value = ColumnName.isStar(call.operand(0)) ? SqlLiteral.createExactNumeric("1", pos) : call.operand(0);
        call.setOperand(0, SqlCase.createSwitched(pos, null, SqlNodeList.of(condition), SqlNodeList.of(value), null));
        return call;
    }

    /** Reads the function of the JDBC escape {@code {fn ...}}. */
    SqlNode jdbcCall() {
        SqlParserPos start = in.position();
        String key = in.is(1, "(") ? in.key() : "";
        String renamed = JDBC_NAMES.get(key);
        if (renamed != null) {
            in.next();
            return call(new SqlIdentifier(renamed, start));
        }
        if (!Set.of("LOCATE", "CONVERT", "SPACE", "DATABASE").contains(key)) {
            return expressions.expression();
        }
        in.skip(2);
        SqlNode call = switch (key) {
            case "LOCATE" -> SqlStdOperatorTable.POSITION.createCall(start, expressions.expressions());
            case "SPACE" ->
                Calls.function("repeat", start, SqlLiteral.createCharString(" ", start), expressions.expression());
            case "CONVERT" -> {
                SqlNode value = expressions.expression();
                in.expect(",");
                yield TypeNames.cast(value, types.jdbcType(), start);
            }
            default -> new SqlIdentifier("current_catalog", start);
        };
        in.expect(")");
        return call;
    }
}
