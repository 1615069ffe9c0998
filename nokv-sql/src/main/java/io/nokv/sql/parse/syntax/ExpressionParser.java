package io.nokv.sql.parse.syntax;

import io.nokv.sql.dataset.SelectionFunctions;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.TypeName;
import io.nokv.sql.parse.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlLibraryOperators;
import org.apache.calcite.sql.fun.SqlPosixRegexOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;

/**
 * The parser for operators, by precedence climbing over {@link Precedence}. Operators that PostgreSQL declares non-associative, such as
 * {@code =}, associate to the left.
 */
final class ExpressionParser {
    /** Each operator in a row adds a level to the tree, and planning is recursive. */
    static final int MAX_OPERATORS = 400;
    /** Per statement. Each condition takes about 50 microseconds to plan. */
    private static final int MAX_CONDITIONS = 20_000;
    /** The collations that order by bytes, as NoKV does. */
    private static final Set<String> COLLATIONS = Set.of("default", "C", "POSIX", "ucs_basic");
    private static final Map<String, SqlOperator> PERIOD_OPERATORS = Map.of("OVERLAPS", SqlStdOperatorTable.OVERLAPS,
            "CONTAINS", SqlStdOperatorTable.CONTAINS, "EQUALS", SqlStdOperatorTable.PERIOD_EQUALS, "PRECEDES",
            SqlStdOperatorTable.PRECEDES, "SUCCEEDS", SqlStdOperatorTable.SUCCEEDS);
    private static final Set<String> NEGATABLE = Set.of("IN", "BETWEEN", "LIKE", "ILIKE", "SIMILAR");

    private final TokenStream in;
    private final TypeParser types;
    private final OperandParser operands;
    private int conditions;
    private int openPrefixes;
    /** The depth of the select item that is being read, or -1. At this depth a keyword may be the item's alias. */
    private int itemDepth = -1;

    ExpressionParser(TokenStream in, QueryParser queries) {
        this.in = in;
        this.types = new TypeParser(in);
        this.operands = new OperandParser(in, this, queries, types);
    }

    OperandParser operands() {
        return operands;
    }

    SqlNode expression() {
        return above(Precedence.NONE);
    }

    /** Reads an expression that must be boolean. */
    SqlNode condition() {
        return asCondition(expression());
    }

    /**
     * Reads {@code a ~ b || c} as {@code a ~ (b || c)}, as release 0.2.0 did. PostgreSQL groups it to the left, and rejects the resulting text
     * as a condition.
     */
    private static SqlNode asCondition(SqlNode node) {
        if (node.getKind() == SqlKind.ROW && ((SqlCall) node).operandCount() != 1) {
            throw SqlState.DATATYPE_MISMATCH.failure(
                    "a condition must be a boolean, not a row of values", node.getParserPosition());
        }
        SqlCall innermost = null;
        SqlNode first = node;
        while (first instanceof SqlCall call && call.getOperator().equals(SqlStdOperatorTable.CONCAT)) {
            innermost = call;
            first = call.operand(0);
        }
        if (innermost == null
                || !(first instanceof SqlCall match && match.getOperator() instanceof SqlPosixRegexOperator)) {
            return node;
        }
        innermost.setOperand(0, match.operand(1));
        return match.getOperator().createCall(node.getParserPosition(), match.operand(0), node);
    }

    List<SqlNode> expressions() {
        return in.list(this::expression);
    }

    /** Reads the expression of a select item. It stops before a keyword that can only be the alias. */
    SqlNode selectItem() {
        int outer = itemDepth;
        itemDepth = in.depth();
        SqlNode item = expression();
        itemDepth = outer;
        return item;
    }

    /** Returns whether a token is the last word of a select item, and so may be its alias. */
    boolean isAlias(int ahead) {
        return in.depth() == itemDepth && (in.peek(ahead).isName() || in.peek(ahead).kind() == Token.Kind.STRING)
                && in.endsItem(ahead + 1);
    }

    /** Reads an expression whose operators all have a higher precedence than {@code level}. */
    SqlNode above(Precedence level) {
        return continued(prefixed(), level);
    }

    /** Reads the operators that follow an operand. */
    SqlNode continued(SqlNode operand, Precedence level) {
        SqlNode left = operand;
        int count = 0;
        for (Precedence next = nextPrecedence(); next.compareTo(level) > 0; next = nextPrecedence()) {
            in.limit(++count, MAX_OPERATORS, "operators other than AND, OR and || in a row");
            left = infix(left, next);
        }
        in.couldBe("an operator");
        return left;
    }

    private SqlNode prefixed() {
        SqlParserPos position = in.position();
        if (in.acceptUnlisted("NOT")) {
            return SqlStdOperatorTable.NOT.createCall(position, asCondition(prefixOperand(Precedence.NOT)));
        }
        if (in.isAhead("OPERATOR", "(")) {
            String symbol = symbol();
            return Operators.prefix(symbol, position, prefixOperand(Precedence.OTHER));
        }
        String symbol = in.is("?") ? "" : in.operator();
        boolean isSign = symbol.equals("-") || symbol.equals("+");
        if (!isSign && Precedence.of(symbol) != Precedence.OTHER) {
            return operands.operand();
        }
        in.skip(symbol.length());
        return Operators.prefix(symbol, position, prefixOperand(isSign ? Precedence.SIGN : Precedence.OTHER));
    }

    private SqlNode prefixOperand(Precedence level) {
        in.limit(++openPrefixes, MAX_OPERATORS, "prefix operators in a row");
        SqlNode operand = above(level);
        openPrefixes--;
        return operand;
    }

    /** Returns the precedence of the infix or postfix operator that comes next, or NONE. */
    private Precedence nextPrecedence() {
        if (in.is(Token.Kind.SYMBOL)) {
            return in.isSymbols(0, "::") ? Precedence.CAST : Precedence.of(in.operator());
        }
        if (in.is("ISNULL") || in.is("NOTNULL")) {
            return Precedence.IS;
        }
        Precedence level = switch (in.key()) {
            case "OR" -> Precedence.OR;
            case "AND" -> Precedence.AND;
            case "IS" -> Precedence.IS;
            case "IN", "BETWEEN", "LIKE", "ILIKE", "SIMILAR" -> Precedence.PATTERN;
            case "NOT" -> NEGATABLE.contains(in.peek(1).key()) ? Precedence.PATTERN : Precedence.NONE;
            case "OPERATOR" -> in.is(1, "(") ? Precedence.OTHER : Precedence.NONE;
            case "AT" -> in.is(1, "TIME") || in.is(1, "LOCAL") ? Precedence.AT : Precedence.NONE;
            case "COLLATE" -> Precedence.COLLATE;
            case "OVERLAPS" -> Precedence.CAST;
            case "CONTAINS", "EQUALS", "PRECEDES", "SUCCEEDS", "IMMEDIATELY" ->
                in.endsItem(1) ? Precedence.NONE : Precedence.COMPARISON;
            default -> Precedence.NONE;
        };
        return level != Precedence.NONE && isAlias(0) ? Precedence.NONE : level;
    }

    /** Reads {@code bit(n)::integer}, the usual way to get a number from a hexadecimal hash. There are no values of type bit. */
    private SqlNode bitsAsInteger(SqlNode text, SqlParserPos position) {
        in.skip(2);
        Long bits = in.integer();
        in.expect(")");
        in.skip(2);
        TypeName type = types.type();
        int width = type.dimensions() > 0
                ? 0
                : type.name().equals("int4") ? Integer.SIZE : type.name().equals("int8") ? Long.SIZE : 0;
        if (bits == null || bits < 1 || bits > width) {
            throw in.unsupported("type bit, other than in text::bit(n)::integer or text::bit(n)::bigint,", position);
        }
        return TypeNames.cast(Calls.function(SelectionFunctions.BITS, position, text, Calls.integer(bits, position),
                Calls.integer(width, position)), type, position);
    }

    private SqlNode infix(SqlNode left, Precedence level) {
        SqlParserPos position = in.position();
        if (in.isSymbols(0, "::")) {
            in.skip(2);
            if (in.isAhead("BIT", "(") && in.is(3, ")") && in.isSymbols(4, "::")) {
                return bitsAsInteger(left, position);
            }
            return TypeNames.cast(left, types.type(), in.span(left.getParserPosition()));
        }
        if (in.is(Token.Kind.SYMBOL) || in.is("OPERATOR")) {
            return symbolic(left, level);
        }
        return switch (in.key()) {
            case "OR" -> conditions(left, SqlStdOperatorTable.OR, level);
            case "AND" -> conditions(left, SqlStdOperatorTable.AND, level);
            case "ISNULL" -> SqlStdOperatorTable.IS_NULL.createCall(in.next().position(), left);
            case "NOTNULL" -> SqlStdOperatorTable.IS_NOT_NULL.createCall(in.next().position(), left);
            case "IS" -> test(left);
            case "AT" -> {
                in.reject("AT", "LOCAL");
                in.expect("AT", "TIME", "ZONE");
                yield Calls.function("nokv_at_time_zone", position, left, above(level));
            }
            case "COLLATE" -> collated(left);
            default -> level == Precedence.PATTERN ? predicate(left) : periods(left);
        };
    }

    private SqlNode conditions(SqlNode first, SqlOperator operator, Precedence level) {
        List<SqlNode> terms = new ArrayList<>(List.of(asCondition(first)));
        while (nextPrecedence() == level) {
            in.limit(++conditions, MAX_CONDITIONS, "AND and OR operators");
            in.next();
            terms.add(asCondition(above(level)));
        }
        return Calls.chain(operator, terms);
    }

    /** Reads an operator symbol, which may be written as {@code OPERATOR(pg_catalog.symbol)}. */
    String symbol() {
        boolean wrapped = in.acceptUnlisted("OPERATOR", "(");
        if (wrapped && in.peek().isName()) {
            SqlIdentifier schema = in.label();
            in.expect(".");
            if (!schema.getSimple().equals("pg_catalog")) {
                throw SqlState.UNDEFINED_FUNCTION.failure("schema " + schema.getSimple() + " has no operators;"
                        + " omit the schema or use pg_catalog", schema.getParserPosition());
            }
        }
        String symbol = in.operator();
        if (symbol.isEmpty()) {
            throw in.error("an operator");
        }
        in.skip(symbol.length());
        if (wrapped) {
            in.expect(")");
        }
        return symbol;
    }

    private SqlNode symbolic(SqlNode left, Precedence level) {
        SqlParserPos position = in.position();
        String symbol = symbol();
        if (isQuantifier()) {
            return quantified(left, symbol, position);
        }
        SqlNode right = above(level);
        if (!symbol.equals("||")) {
            return Operators.infix(symbol, position, left, right);
        }
        List<SqlNode> terms = new ArrayList<>(List.of(left, right));
        while (in.operator().equals("||")) {
            in.skip(2);
            terms.add(above(level));
        }
        return Calls.chain(SqlStdOperatorTable.CONCAT, ArraysAsText.inConcatenation(terms));
    }

    private boolean isQuantifier() {
        return (in.is("ANY") || in.is("SOME") || in.is("ALL")) && in.is(1, "(");
    }

    private SqlNode quantified(SqlNode left, String symbol, SqlParserPos position) {
        String quantifier = in.next().key();
        SqlNode right = queryOrList();
        SqlNode call = Operators.quantified(symbol, quantifier.equals("ALL"), position, left, right);
        if (call == null) {
            throw in.unsupported("operator " + symbol + " with " + quantifier
                    + (right instanceof SqlNodeList ? "" : " and a subquery"), position);
        }
        return call;
    }

    private SqlNode queryOrList() {
        SqlNodeList list = operands.parenthesizedList();
        return list.size() == 1 && list.get(0).isA(SqlKind.QUERY) ? list.get(0) : list;
    }

    /** Reads IS and its test. */
    private SqlNode test(SqlNode left) {
        SqlParserPos position = in.next().position();
        boolean not = in.accept("NOT");
        if (in.acceptUnlisted("JSON")) {
            SqlNode test = json(left, position);
            return not ? SqlStdOperatorTable.NOT.createCall(position, test) : test;
        }
        if (in.accept("DISTINCT")) {
            in.expect("FROM");
            return (not ? SqlStdOperatorTable.IS_NOT_DISTINCT_FROM : SqlStdOperatorTable.IS_DISTINCT_FROM)
                    .createCall(position, left, above(Precedence.IS));
        }
        SqlOperator operator = switch (in.key()) {
            case "NULL" -> not ? SqlStdOperatorTable.IS_NOT_NULL : SqlStdOperatorTable.IS_NULL;
            case "TRUE" -> not ? SqlStdOperatorTable.IS_NOT_TRUE : SqlStdOperatorTable.IS_TRUE;
            case "FALSE" -> not ? SqlStdOperatorTable.IS_NOT_FALSE : SqlStdOperatorTable.IS_FALSE;
            case "UNKNOWN" -> not ? SqlStdOperatorTable.IS_NOT_UNKNOWN : SqlStdOperatorTable.IS_UNKNOWN;
            case "DOCUMENT", "NORMALIZED" -> throw in.unsupported("IS " + in.key(), position);
            case "NFC", "NFD", "NFKC", "NFKD" -> throw in.unsupported("IS NORMALIZED", position);
            default -> throw in.error("NULL, TRUE, FALSE, UNKNOWN or DISTINCT FROM");
        };
        return operator.createCall(in.next().position(), left);
    }

    private SqlNode json(SqlNode text, SqlParserPos position) {
        String kind = Set.of("VALUE", "OBJECT", "ARRAY", "SCALAR").contains(in.key()) ? in.name() : "value";
        in.reject("WITH", "UNIQUE");
        if (in.acceptUnlisted("WITHOUT", "UNIQUE")) {
            in.accept("KEYS");
        }
        return Calls.function("nokv_is_json", position, text, SqlLiteral.createCharString(kind, position));
    }

    /** Reads IN, BETWEEN, LIKE, ILIKE or SIMILAR TO, each with an optional NOT. */
    private SqlNode predicate(SqlNode left) {
        SqlParserPos position = in.position();
        boolean not = in.accept("NOT");
        String keyword = in.next().key();
        if (keyword.equals("IN")) {
            return (not ? SqlStdOperatorTable.NOT_IN : SqlStdOperatorTable.IN).createCall(position, left,
                    queryOrList());
        }
        if (keyword.equals("BETWEEN")) {
            return between(left, not, position);
        }
        SqlOperator operator;
        if (keyword.equals("SIMILAR")) {
            in.expect("TO");
            operator = not ? SqlStdOperatorTable.NOT_SIMILAR_TO : SqlStdOperatorTable.SIMILAR_TO;
        } else if (isQuantifier()) {
            return quantified(left, (not ? "!~~" : "~~") + (keyword.equals("ILIKE") ? "*" : ""), position);
        } else if (keyword.equals("LIKE")) {
            operator = not ? SqlStdOperatorTable.NOT_LIKE : SqlStdOperatorTable.LIKE;
        } else {
            operator = not ? SqlLibraryOperators.NOT_ILIKE : SqlLibraryOperators.ILIKE;
        }
        SqlNode pattern = above(Precedence.PATTERN);
        boolean braces = in.acceptUnlisted("{", "ESCAPE");
        if (!braces && (isAlias(0) || !in.accept("ESCAPE"))) {
            return operator.createCall(position, left, pattern);
        }
        SqlNode escape = above(Precedence.PATTERN);
        if (braces) {
            in.expect("}");
        }
        return operator.createCall(position, left, pattern, escape);
    }

    private SqlNode between(SqlNode value, boolean not, SqlParserPos position) {
        SqlOperator operator;
        if (!in.accept("ASYMMETRIC") && in.accept("SYMMETRIC")) {
            operator = not ? SqlStdOperatorTable.SYMMETRIC_NOT_BETWEEN : SqlStdOperatorTable.SYMMETRIC_BETWEEN;
        } else {
            operator = not ? SqlStdOperatorTable.NOT_BETWEEN : SqlStdOperatorTable.BETWEEN;
        }
        SqlNode lower = prefixOperand(Precedence.AND);
        in.expect("AND");
        return operator.createCall(position, value, lower, above(Precedence.PATTERN));
    }

    /** Reads OVERLAPS, or another of the standard's predicates on periods. */
    private SqlNode periods(SqlNode left) {
        SqlParserPos position = in.position();
        SqlOperator operator = PERIOD_OPERATORS.get(in.next().key());
        if (operator == null && in.accept("PRECEDES")) {
            operator = SqlStdOperatorTable.IMMEDIATELY_PRECEDES;
        } else if (operator == null) {
            in.expect("SUCCEEDS");
            operator = SqlStdOperatorTable.IMMEDIATELY_SUCCEEDS;
        }
        return operator.createCall(position, left,
                above(operator.getKind() == SqlKind.OVERLAPS ? Precedence.CAST : Precedence.COMPARISON));
    }

    private SqlNode collated(SqlNode text) {
        SqlParserPos position = in.next().position();
        SqlIdentifier collation = Calls.unqualified(in.qualifiedName());
        if (!collation.isSimple() || !COLLATIONS.contains(collation.getSimple())) {
            throw in.unsupported("COLLATE \"" + collation + "\"", position);
        }
        return text;
    }
}
