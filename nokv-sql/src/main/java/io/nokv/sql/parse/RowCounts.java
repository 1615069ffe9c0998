package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.util.SqlShuttle;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.jspecify.annotations.Nullable;

/** The counts of LIMIT, OFFSET and FETCH. Calcite plans only a literal or a parameter there, so any other expression is wrapped in a marker. */
public final class RowCounts {
    /** The marker around a count that is computed when the statement runs. */
    public static final SqlFunction COMPUTED = new SqlFunction("NOKV_COUNT", SqlKind.OTHER_FUNCTION, ReturnTypes.BIGINT,
            null, OperandTypes.ANY, SqlFunctionCategory.SYSTEM);

    private static final BigDecimal MAX_COUNT = BigDecimal.valueOf(Long.MAX_VALUE);

    private RowCounts() {}

    /**
     * Returns a count as a literal, a parameter, or a call of {@link #COMPUTED}.
     *
     * @return null for NULL, which means no limit
     */
    public static @Nullable SqlNode simplified(SqlNode count, String clause) {
        // Clients cast the count, as in LIMIT $1::integer, and the planner can use a plain one.
        SqlNode plain = count instanceof SqlCall cast && cast.getKind() == SqlKind.CAST ? cast.operand(0) : count;
        if (plain instanceof SqlDynamicParam) {
            return plain;
        }
        if (SqlUtil.isNullLiteral(plain, false)) {
            return null;
        }
        SqlParserPos position = count.getParserPosition();
        if (!(plain instanceof SqlNumericLiteral number)) {
            requireNoAggregate(count, clause);
            SqlNode rows = TreeRewriter.cast(count, SqlTypeName.BIGINT, 0);
            // A column that is NULL means that the clause is absent.
            return COMPUTED.createCall(position, names(count).isEmpty()
                    ? rows
                    : SqlStdOperatorTable.COALESCE.createCall(position, rows, SqlLiteral
                            .createExactNumeric(clause.equals("OFFSET") ? "0" : MAX_COUNT.toString(), position)));
        }
        BigDecimal value = number.getValueAs(BigDecimal.class).min(MAX_COUNT).setScale(0, RoundingMode.HALF_UP);
        if (value.signum() < 0) {
            throw SqlState.INVALID_PARAMETER.failure(clause + " must not be negative", count);
        }
        return SqlLiteral.createExactNumeric(value.toPlainString(), position);
    }

    /** Returns whether a count has a name that is no function. */
    public static boolean hasColumn(SqlNode count) {
        return names(count).stream().anyMatch(name -> OperatorTable.named(name.toString()).isEmpty());
    }

    private static List<SqlIdentifier> names(SqlNode count) {
        List<SqlIdentifier> names = new ArrayList<>();
        count.accept(new SqlShuttle() {
            @Override
            public SqlNode visit(SqlIdentifier name) {
                names.add(name);
                return name;
            }
        });
        return names;
    }

    /** Qualifies the columns in a call of {@link #COMPUTED}. Fails with 42P10 unless they belong to outer queries. */
    static void qualifyColumns(SqlCall count, String clause, SqlValidatorScope scope) {
        SqlValidator validator = scope.getValidator();
        List<SqlIdentifier> columns = names(count.operand(0)).stream()
                .filter(name -> validator.makeNullaryCall(name) == null).toList();
        for (SqlIdentifier column : columns) {
            SqlValidatorScope.ResolvedImpl table = new SqlValidatorScope.ResolvedImpl();
            scope.resolve(scope.fullyQualify(column).prefix(), validator.getCatalogReader().nameMatcher(), false,
                    table);
            if (table.count() != 1 || scope.equals(table.only().scope)) {
                throw SqlState.INVALID_COLUMN_REFERENCE
                        .failure("the argument of " + clause + " must not contain columns", column);
            }
        }
        if (!columns.isEmpty()) {
            count.setOperand(0, validator.expand(count.operand(0), scope));
        }
    }

    private static void requireNoAggregate(SqlNode count, String clause) {
        count.accept(new SqlShuttle() {
            @Override
            public @Nullable SqlNode visit(SqlCall call) {

                if (call.getKind() == SqlKind.OVER || OperatorTable.isAggregate(call.getOperator())) {
                    throw SqlState.GROUPING_ERROR.failure(
                            "aggregate and window functions are not allowed in " + clause, call);
                }
                return super.visit(call);
            }
        });
    }
}
