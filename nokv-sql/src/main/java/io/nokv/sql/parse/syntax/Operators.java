package io.nokv.sql.parse.syntax;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.OperatorTable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlBinaryOperator;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlPrefixOperator;
import org.apache.calcite.sql.SqlSyntax;
import org.apache.calcite.sql.fun.SqlLibraryOperators;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.jspecify.annotations.Nullable;

/** The operators that are written as symbols: where one ends in the text, and which call it becomes. */
final class Operators {
    private static final String CHARACTERS = "+-*/<>=~!@#%^&|?";
    private static final int MAX_LENGTH = 63;
    private static final Set<String> ENDING_IN_SIGN = Set.of("#-", "-|-");
    private static final Map<String, SqlOperator> STANDARD = Map.ofEntries(Map.entry("=", SqlStdOperatorTable.EQUALS),
            Map.entry("<>", SqlStdOperatorTable.NOT_EQUALS), Map.entry("!=", SqlStdOperatorTable.NOT_EQUALS),
            Map.entry("<", SqlStdOperatorTable.LESS_THAN), Map.entry("<=", SqlStdOperatorTable.LESS_THAN_OR_EQUAL),
            Map.entry(">", SqlStdOperatorTable.GREATER_THAN),
            Map.entry(">=", SqlStdOperatorTable.GREATER_THAN_OR_EQUAL), Map.entry("+", SqlStdOperatorTable.PLUS),
            Map.entry("-", SqlStdOperatorTable.MINUS), Map.entry("*", SqlStdOperatorTable.MULTIPLY),
            Map.entry("/", SqlStdOperatorTable.DIVIDE), Map.entry("%", SqlStdOperatorTable.PERCENT_REMAINDER),
            Map.entry("||", SqlStdOperatorTable.CONCAT), Map.entry("&", SqlStdOperatorTable.BITAND_OPERATOR),
            Map.entry("~", SqlStdOperatorTable.POSIX_REGEX_CASE_SENSITIVE),
            Map.entry("~*", SqlStdOperatorTable.POSIX_REGEX_CASE_INSENSITIVE),
            Map.entry("!~", SqlStdOperatorTable.NEGATED_POSIX_REGEX_CASE_SENSITIVE),
            Map.entry("!~*", SqlStdOperatorTable.NEGATED_POSIX_REGEX_CASE_INSENSITIVE),
            Map.entry("~~", SqlStdOperatorTable.LIKE), Map.entry("!~~", SqlStdOperatorTable.NOT_LIKE),
            Map.entry("~~*", SqlLibraryOperators.ILIKE), Map.entry("!~~*", SqlLibraryOperators.NOT_ILIKE));
    /** The functions that mark the array of {@code x LIKE ANY (array)}, by operator. */
    private static final Map<String, String> PATTERN_MARKS = Map.of("~~", "nokv_like", "!~~", "nokv_not_like", "~~*",
            "nokv_ilike", "!~~*", "nokv_not_ilike", "~", "nokv_regex", "!~", "nokv_not_regex", "~*", "nokv_iregex",
            "!~*", "nokv_not_iregex");
    private static final Set<String> POSTGRES_INFIX = Keywords
            .words("""
                    # ## #- #> #>> && &< &<| &> *< *<= *<> *= *> *>= -> ->> -|- <-> << <<= <<| <@ <^ >> >>= >^ ? ?# ?& ?-| ?| ?|| @> @?
                    @@ @@@ ^ ^@ | |&> |>> ~<=~ ~<~ ~= ~>=~ ~>~""");
    private static final Set<String> POSTGRES_PREFIX = Keywords.words("!! # @ @-@ @@ |/ ||/ ~");
    /** Calcite uses the precedence only to print a call. The lowest one puts parentheses around it. */
    private static final int PRINTED_PRECEDENCE = 2;

    private Operators() {}

    /**
     * Returns the operator at an offset, or an empty string. It follows PostgreSQL's rule with two exceptions. A {@code ?} after other
     * characters is a parameter, except in {@code @?} and in JDBC's {@code ??}. A trailing sign belongs to the operand, as in {@code a%-1}.
     */
    static String scan(String sql, int start) {
        int end = start;
        while (end < sql.length() && end - start < MAX_LENGTH && CHARACTERS.indexOf(sql.charAt(end)) >= 0
                && !sql.startsWith("--", end) && !sql.startsWith("/*", end)
                && (sql.charAt(end) != '?' || end == start
                        || (end == start + 1 && "@?".indexOf(sql.charAt(start)) >= 0))) {
            end++;
        }
        while (end > start + 1 && "+-".indexOf(sql.charAt(end - 1)) >= 0
                && !ENDING_IN_SIGN.contains(sql.substring(start, end))) {
            end--;
        }
        return sql.substring(start, end);
    }

    static SqlNode infix(String written, SqlParserPos position, SqlNode left, SqlNode right) {
        String symbol = written.replace("??", "?");
        SqlOperator operator = STANDARD.get(symbol);
        if (operator == null) {
            operator = registered(symbol, SqlSyntax.BINARY, 2);
        }
        return (operator == null ? new UnresolvedInfix(symbol) : operator).createCall(position, left, right);
    }

    static SqlNode prefix(String symbol, SqlParserPos position, SqlNode operand) {
        if (operand instanceof SqlNumericLiteral number && (symbol.equals("-") || symbol.equals("+"))) {
            return symbol.equals("+")
                    ? number
                    : SqlLiteral.createNegative(number, position.plus(number.getParserPosition()));
        }
        SqlOperator operator = switch (symbol) {
            case "-" -> SqlStdOperatorTable.UNARY_MINUS;
            case "+" -> SqlStdOperatorTable.UNARY_PLUS;
            default -> registered(symbol, SqlSyntax.PREFIX, 1);
        };
        return (operator == null ? new UnresolvedPrefix(symbol) : operator).createCall(position, operand);
    }

    /**
     * Returns {@code left symbol ANY (right)} or {@code left symbol ALL (right)}.
     *
     * @param right a query, or a list with an array or with several values
     * @return null if the operator cannot be quantified
     */
    static @Nullable SqlNode quantified(String symbol, boolean all, SqlParserPos position, SqlNode left,
            SqlNode right) {
        SqlKind comparison = SqlKind.EQUALS;
        SqlNode operand = right;
        String mark = PATTERN_MARKS.get(symbol);
        if (mark != null && right instanceof SqlNodeList list && list.size() == 1) {
            operand = SqlNodeList.of(list.getParserPosition(), List.of(Calls.function(mark, position, list.get(0))));
        } else if (Precedence.of(symbol) == Precedence.COMPARISON) {
            comparison = Objects.requireNonNull(STANDARD.get(symbol)).getKind();
        } else {
            return null;
        }
        return (all ? SqlStdOperatorTable.all(comparison) : SqlStdOperatorTable.some(comparison)).createCall(position,
                left, operand);
    }

    private static @Nullable SqlOperator registered(String symbol, SqlSyntax syntax, int operands) {
        return OperatorTable.named(symbol).stream().filter(operator -> operator.getKind() != SqlKind.PATTERN_ALTER)
                .filter(operator -> operator.getSyntax() == syntax
                        || (operator instanceof SqlFunction && operator.getOperandCountRange().isValidCount(operands)))
                .findFirst().orElse(null);
    }

    private static SqlFailure missing(SqlCall call, Set<String> ofPostgres) {
        String symbol = call.getOperator().getName();
        SqlParserPos where = call.getParserPosition();
        return ofPostgres.contains(symbol)
                ? SqlState.NOT_SUPPORTED.failure("operator " + symbol + " is not supported", where)
                : SqlState.UNDEFINED_FUNCTION.failure("operator does not exist: " + symbol, where);
    }

    /** An infix operator that is not in the operator table. Validation fails unless an earlier step replaces the call. */
    private static final class UnresolvedInfix extends SqlBinaryOperator {
        UnresolvedInfix(String symbol) {
            super(symbol, SqlKind.OTHER, PRINTED_PRECEDENCE, true, null, null, null);
        }

        @Override
        public RelDataType deriveType(SqlValidator validator, SqlValidatorScope scope, SqlCall call) {
            throw missing(call, POSTGRES_INFIX);
        }
    }

    /** The prefix counterpart of {@link UnresolvedInfix}. */
    private static final class UnresolvedPrefix extends SqlPrefixOperator {
        UnresolvedPrefix(String symbol) {
            super(symbol, SqlKind.OTHER, PRINTED_PRECEDENCE, null, null, null);
        }

        @Override
        public RelDataType deriveType(SqlValidator validator, SqlValidatorScope scope, SqlCall call) {
            throw missing(call, POSTGRES_PREFIX);
        }
    }
}
