package io.nokv.sql.parse.syntax;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.TypeName;
import io.nokv.sql.unnest.SetFunctions;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlIntervalQualifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlCase;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for the operands of an expression: literals, parameters, columns, constructors, CASE and parentheses, with their subscripts. */
final class OperandParser {
    private static final int MAX_WHEN_CLAUSES = 1_000;
    /** The largest exponent of PostgreSQL's NUMERIC. */
    private static final BigInteger MAX_EXPONENT = BigInteger.valueOf(131_071);

    private final TokenStream in;
    private final ExpressionParser expressions;
    private final QueryParser queries;
    private final TypeParser types;
    private final FunctionParser functions;
    private int columnReferences;
    /** The depth of the innermost open EXISTS subquery, or -1. */
    private int existsDepth = -1;

    OperandParser(TokenStream in, ExpressionParser expressions, QueryParser queries, TypeParser types) {
        this.in = in;
        this.expressions = expressions;
        this.queries = queries;
        this.types = types;
        this.functions = new FunctionParser(in, expressions, queries, types);
    }

    FunctionParser functions() {
        return functions;
    }

    /** Returns the number of column references that have been read. */
    int columnReferences() {
        return columnReferences;
    }

    SqlNode operand() {
        SqlNode operand = primary();
        for (int count = 1; in.is("[") || in.is("."); count++) {
            in.limit(count, ExpressionParser.MAX_OPERATORS, "subscripts and fields in a row");
            operand = in.is("[") ? subscript(operand) : field(operand);
        }
        return operand;
    }

    /** Reads consecutive subscripts, which address the dimensions of one array. If one is a slice, all are. */
    private SqlNode subscript(SqlNode array) {
        SqlParserPos start = in.position().withQuoting(false);
        List<SqlNode> indexes = new ArrayList<>(List.of(array));
        List<SqlNode> bounds = new ArrayList<>(List.of(array));
        while (in.is("[")) {
            in.limit(bounds.size() / 2, ExpressionParser.MAX_OPERATORS, "subscripts in a row");
            in.next();
            SqlNode first = in.is(":") ? Calls.integer(Integer.MIN_VALUE, start) : expressions.expression();
            if (in.accept(":")) {
                bounds.add(first);
                bounds.add(in.is("]") ? Calls.integer(Integer.MAX_VALUE, start) : expressions.expression());
            } else {
                indexes.add(first);
                bounds.addAll(List.of(Calls.integer(1, start), first));
            }
            in.expect("]");
        }
        return indexes.size() > bounds.size() / 2
                ? Calls.function("nokv_subscript", in.span(start), indexes.toArray(SqlNode[]::new))
                : Calls.function("nokv_slice", in.span(start), bounds.toArray(SqlNode[]::new));
    }

    private SqlNode field(SqlNode row) {
        SqlParserPos position = in.next().position();
        if (in.is("*") && row instanceof SqlCall call && SetFunctions.columnsOf(call).size() > 1 && in.endsItem(1)) {
            return SqlStdOperatorTable.DOT.createCall(position, row, SqlIdentifier.star(in.next().position()));
        }
        if (in.is("*")) {
            throw in.unsupported("(expression).*", position);
        }
        return SqlStdOperatorTable.DOT.createCall(position, row, in.label());
    }

    private SqlNode primary() {
        Token token = in.peek();
        if (token.isParameter()) {
            return in.parameter();
        }
        return switch (token.kind()) {
            case NUMBER -> number(in.next());
            case STRING -> SqlLiteral.createCharString(in.string(), token.position());
            case HEX_STRING -> bytes(in.next());
            case BIT_STRING -> throw in.unsupported("a bit string");
            case WORD -> word();
            case QUOTED_NAME -> columnOrCall();
            default -> switch (token.key()) {
                case "(" -> parenthesized();
                case "{" -> jdbcEscape();
                default -> throw in.error("an expression");
            };
        };
    }

    private static SqlNode number(Token token) {
        String digits = token.value();
        int e = Math.max(digits.indexOf('e'), digits.indexOf('E'));
        if (e < 0) {
            return SqlLiteral.createExactNumeric(digits, token.position());
        }
        if (new BigInteger(digits.substring(e + 1)).abs().compareTo(MAX_EXPONENT) > 0) {
            throw SqlState.NUMERIC_OUT_OF_RANGE
                    .failure("the exponent of a number is out of range", token.position());
        }
        return SqlLiteral.createApproxNumeric(digits, token.position());
    }

    private SqlNode bytes(Token token) {
        String digits = token.value();
        if (!digits.chars().allMatch(HexFormat::isHexDigit)) {
            throw in.invalid("X'...' must contain only hexadecimal digits", token.position());
        }
        if (digits.length() % 2 != 0) {
            throw in.unsupported("a bit string that is not whole bytes", token.position());
        }
        return SqlLiteral.createBinaryString(HexFormat.of().parseHex(digits), token.position());
    }

    private SqlNode word() {
        SqlParserPos start = in.position();
        boolean parenthesis = in.is(1, "(");
        return switch (in.key()) {
            case "NULL" -> SqlLiteral.createNull(in.next().position());
            case "TRUE", "FALSE" -> SqlLiteral.createBoolean(in.next().key().equals("TRUE"), start);
            case "CASE" -> conditional();
            case "ALL" -> throw in.error("an expression");
            case "LEFT", "RIGHT", "SOME" -> parenthesis ? functions.call(in.label()) : columnOrCall();
            case "ARRAY" -> parenthesis || in.is(1, "[") || in.peek(1).kind() == Token.Kind.STRING
                    ? array()
                    : columnOrCall();
            case "ROW", "PERIOD" -> parenthesis ? row() : columnOrCall();
            case "EXISTS" -> parenthesis ? subqueryTest(SqlStdOperatorTable.EXISTS) : columnOrCall();
            case "UNIQUE" -> parenthesis ? subqueryTest(SqlStdOperatorTable.UNIQUE) : columnOrCall();
            case "INTERVAL" -> isIntervalCount() ? intervalCount() : columnOrCall();
            case "SPECIFIC" -> {
                if (in.isName(1) && in.is(2, "(") && !Keywords.CONNECTIVES.contains(in.peek(1).key())) {
                    in.next();
                }
                yield columnOrCall();
            }
            default -> columnOrCall();
        };
    }

    private SqlNode columnOrCall() {
        // In a select list, a string after one of these columns is its alias.
        boolean typedAsColumn = (in.is("NAME") || in.is("PATH")) && in.peek(1).kind() == Token.Kind.STRING
                && !expressions.isAlias(1);
        if (typedAsColumn || types.isLiteral()) {
            return types.literal();
        }
        in.reject("COLLATION", "FOR");
        if (!in.isName(0) || (Keywords.CONNECTIVES.contains(in.key()) && startsOperand(1) && !expressions.isAlias(1))) {
            throw in.error("an expression");
        }
        SqlIdentifier name = in.qualifiedName();
        if (in.is("(") && !name.isStar()) {
            return functions.call(name);
        }
        columnReferences++;
        return name;
    }

    /** Returns whether a token starts an operand and cannot continue an expression. */
    boolean startsOperand(int ahead) {
        Token token = in.peek(ahead);
        return switch (token.kind()) {
            case END -> false;
            case SYMBOL -> token.key().equals("(") || token.key().equals("?");
            case WORD -> token.key().equals("NULL") || token.key().equals("CASE") || (in.isName(ahead)
                    && !token.key().equals("NOT") && !Keywords.CONNECTIVES.contains(token.key()));
            default -> true;
        };
    }

    /** Returns whether {@code INTERVAL count unit} comes next, where the count is not a string. */
    private boolean isIntervalCount() {
        int count = in.is(1, "-") || in.is(1, "+") ? 2 : 1;
        Token token = in.peek(count);
        if (token.key().equals("(")) {
            return count == 1 && !types.isLiteral();
        }
        int unit = token.isName() && in.is(count + 1, ".") ? count + 3 : count + 1;
        return (token.kind() == Token.Kind.NUMBER || token.isParameter() || in.isName(count))
                && types.isIntervalUnit(unit);
    }

    private SqlNode intervalCount() {
        SqlParserPos start = in.next().position();
        SqlNode count = in.is("(") ? parenthesizedList().get(0) : expressions.above(Precedence.SIGN);
        SqlIntervalQualifier unit = types.intervalFields();
        return count instanceof SqlNumericLiteral number && number.isInteger()
                ? SqlLiteral.createInterval(1, number.toValue(), unit, in.span(start))
                : SqlStdOperatorTable.MULTIPLY.createCall(in.span(start), count,
                        SqlLiteral.createInterval(1, "1", unit, start));
    }

    /** Reads a subquery or a list of expressions in parentheses. A subquery is the only element of the result. */
    SqlNodeList parenthesizedList() {
        SqlParserPos start = in.position();
        in.expect("(");
        List<SqlNode> items = new ArrayList<>(List.of(queries.queryOrExpression()));
        while (in.accept(",")) {
            items.add(expressions.expression());
        }
        in.expect(")");
        return new SqlNodeList(items, in.span(start));
    }

    private SqlNode parenthesized() {
        SqlNodeList items = parenthesizedList();
        if (items.size() > 1) {
            return SqlStdOperatorTable.ROW.createCall(items.getParserPosition(), items.getList());
        }
        // The standard's (a - b) DAY. The units that PostgreSQL does not reserve may be aliases.
        if (items.get(0) instanceof SqlCall difference && difference.getKind() == SqlKind.MINUS
                && types.isIntervalUnit(0) && (types.isStandardIntervalUnit() || !expressions.isAlias(0))) {
            return SqlStdOperatorTable.MINUS_DATE.createCall(items.getParserPosition(), difference.operand(0),
                    difference.operand(1), types.intervalFields());
        }
        return items.get(0);
    }

    private SqlNode row() {
        SqlParserPos start = in.next().position();
        if (in.isAhead("(", ")")) {
            throw in.unsupported("ROW without fields", start);
        }
        List<SqlNode> fields = parenthesizedList().getList();
        return SqlStdOperatorTable.ROW.createCall(in.span(start), fields);
    }

    private SqlNode subqueryTest(SqlOperator operator) {
        SqlParserPos start = in.next().position();
        int outer = existsDepth;
        existsDepth = in.depth() + 1;
        SqlNode query = queries.parenthesizedQuery();
        existsDepth = outer;
        return operator.createCall(start, query);
    }

    /** Returns whether the query that is being read is the operand of EXISTS. */
    boolean isInExists() {
        return existsDepth == in.depth();
    }

    private SqlNode array() {
        SqlParserPos start = in.next().position();
        if (in.is(Token.Kind.STRING)) {
            return primary();
        }
        return in.is("[")
                ? elements(start)
                : SqlStdOperatorTable.ARRAY_QUERY.createCall(start, queries.parenthesizedQuery());
    }

    private SqlNode elements(SqlParserPos start) {
        in.expect("[");
        List<SqlNode> elements = in.is("]")
                ? List.of()
                : in.is("[") ? in.list(() -> elements(in.position())) : expressions.expressions();
        in.expect("]");
        return SqlStdOperatorTable.ARRAY_VALUE_CONSTRUCTOR.createCall(in.span(start), elements);
    }

    private SqlNode conditional() {
        in.enter();
        SqlParserPos start = in.next().position();
        SqlNode value = in.is("WHEN") ? null : expressions.expression();
        SqlNodeList conditions = new SqlNodeList(start);
        SqlNodeList results = new SqlNodeList(start);
        in.expect("WHEN");
        do {
            in.limit(conditions.size() + 1, MAX_WHEN_CLAUSES, "WHEN clauses in one CASE");
            List<SqlNode> cases = value == null ? List.of(expressions.condition()) : expressions.expressions();
            conditions.add(cases.size() == 1 ? cases.getFirst() : new SqlNodeList(cases, SqlParserPos.sum(cases)));
            in.expect("THEN");
            results.add(expressions.expression());
        } while (in.accept("WHEN"));
        SqlNode otherwise = in.accept("ELSE") ? expressions.expression() : null;
        in.expect("END");
        in.leave();
        return SqlCase.createSwitched(in.span(start), value, conditions, results, otherwise);
    }

    /** Reads the escapes of JDBC for dates, times and functions. */
    private SqlNode jdbcEscape() {
        in.expect("{");
        SqlNode value;
        if (in.accept("FN")) {
            value = functions.jdbcCall();
        } else {
            String type = switch (in.key()) {
                case "D" -> "date";
                case "T" -> "time";
                case "TS" -> "timestamp";
                default -> throw in.error("fn, d, t or ts");
            };
            value = types.literalOf(TypeName.of(type, in.next().position()));
        }
        in.expect("}");
        return value;
    }
}
