package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlUtil;
import org.jspecify.annotations.Nullable;

/** The reduction of the counts in LIMIT, OFFSET and FETCH to what Calcite plans: a literal or a parameter. */
public final class RowCounts {
    private static final BigDecimal MAX_COUNT = BigDecimal.valueOf(Long.MAX_VALUE);

    private RowCounts() {}

    /**
     * Returns a count as a literal or a parameter.
     *
     * @return null for NULL, which means no limit
     * @throws SqlFailure 22023 for a negative count, 0A000 for a count that is neither constant arithmetic nor a parameter
     */
    public static @Nullable SqlNode simplified(SqlNode count, String clause) {
        SqlNode plain = withoutCasts(count);
        if (plain instanceof SqlDynamicParam) {
            return plain;
        }
        if (SqlUtil.isNullLiteral(plain, false)) {
            return null;
        }
        BigDecimal value = evaluate(plain, clause).setScale(0, RoundingMode.HALF_UP);
        if (value.signum() < 0) {
            throw SqlState.INVALID_PARAMETER.failure(clause + " must not be negative" + TreeRewriter.at(count));
        }
        return SqlLiteral.createExactNumeric(value.min(MAX_COUNT).toPlainString(), count.getParserPosition());
    }

    private static SqlNode withoutCasts(SqlNode count) {
        SqlNode plain = count;
        while (plain instanceof SqlCall cast && cast.getKind() == SqlKind.CAST) {
            plain = cast.operand(0);
        }
        return plain;
    }

    /** Returns whether it is an integer literal, or a sum, difference or product of such. */
    private static boolean isInteger(SqlNode node) {
        return node instanceof SqlCall call
                ? call.isA(Set.of(SqlKind.PLUS, SqlKind.MINUS, SqlKind.TIMES)) && call.operandCount() == 2
                        && call.getOperandList().stream().allMatch(RowCounts::isInteger)
                : node instanceof SqlNumericLiteral number && number.isInteger()
                        && number.getValueAs(BigDecimal.class).abs().compareTo(MAX_COUNT) <= 0;
    }

    private static BigDecimal evaluate(SqlNode count, String clause) {
        if (count instanceof SqlNumericLiteral number) {
            return number.getValueAs(BigDecimal.class);
        }
        if (count instanceof SqlCharStringLiteral text) {
            String digits = text.getValueAs(String.class).strip();
            if (!digits.matches("[+-]?\\d{1,19}")) {
                throw SqlState.INVALID_TEXT.failure(clause + " must be an integer" + TreeRewriter.at(count));
            }
            return new BigDecimal(digits);
        }
        if (count instanceof SqlCall call && isInteger(call)) {
            BigDecimal left = evaluate(call.operand(0), clause);
            BigDecimal right = evaluate(call.operand(1), clause);
            return switch (call.getKind()) {
                case PLUS -> left.add(right);
                case MINUS -> left.subtract(right);
                default -> left.multiply(right);
            };
        }
        throw SqlState.NOT_SUPPORTED
                .failure("an expression in " + clause + " is not supported" + TreeRewriter.at(count));
    }
}
