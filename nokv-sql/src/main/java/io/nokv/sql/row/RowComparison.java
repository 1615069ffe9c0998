package io.nokv.sql.row;

import com.google.common.collect.Lists;
import io.nokv.sql.api.Column;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.SelfCompiled;
import io.nokv.sql.expr.Values;
import io.nokv.sql.typing.ComparisonRules;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Resolver;
import io.nokv.sql.typing.TypedCall;
import java.util.ArrayList;
import java.util.List;

import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.jspecify.annotations.Nullable;

/**
 * An ordering comparison of two rows. The operands alternate: {@code (a, b) < (x, y)} has a, x, b, y. The first pair that
 * differs or has a NULL decides.
 */
public final class RowComparison extends SqlFunction implements SelfCompiled {
    private final SqlKind comparison;

    private RowComparison(SqlKind comparison) {
        super("ROW " + comparison.sql, SqlKind.OTHER_FUNCTION, ReturnTypes.BOOLEAN_NULLABLE, null,
                OperandTypes.VARIADIC, SqlFunctionCategory.SYSTEM);
        this.comparison = comparison;
    }

    /** Returns the operator for validation, which types each pair of fields as a comparison. */
    static TypedCall of(SqlKind comparison) {
        RowComparison operator = new RowComparison(comparison);
        return new TypedCall(operator.getName(), operator::resolve);
    }

    private @Nullable Resolution resolve(Resolver resolver, List<Operand> operands) {
        List<RelDataType> types = new ArrayList<>();
        for (int i = 0; i < operands.size(); i += 2) {
            List<RelDataType> pair = ComparisonRules.operandTypes(resolver, operands.subList(i, i + 2), false);
            if (pair == null) {
                return null;
            }
            types.addAll(pair);
        }
        return new Resolution(types,
                resolver.nullable(resolver.type(Column.Type.BOOLEAN), Operand.anyNullable(operands)),
                (rex, type, values) -> rex.makeCall(type, this, Lists.partition(values, 2).stream()
                        .flatMap(pair -> ComparisonRules.comparable(rex, pair).stream()).toList()));
    }

    public SqlKind comparison() {
        return comparison;
    }

    /** Returns whether the left row must be the greater one. */
    public boolean isGreater() {
        return comparison == SqlKind.GREATER_THAN || comparison == SqlKind.GREATER_THAN_OR_EQUAL;
    }

    @Override
    public Expr compile(RexCall call, List<Expr> operands) {
        Expr[] fields = operands.toArray(Expr[]::new);
        boolean greater = isGreater();
        boolean orEqual = comparison == SqlKind.LESS_THAN_OR_EQUAL || comparison == SqlKind.GREATER_THAN_OR_EQUAL;
        return (row, frame) -> {
            for (int i = 0; i < fields.length; i += 2) {
                Object left = fields[i].eval(row, frame);
                Object right = fields[i + 1].eval(row, frame);
                if (left == null || right == null) {
                    return null;
                }
                int order = Values.compare(left, right);
                if (order != 0) {
                    return (order > 0) == greater;
                }
            }
            return orEqual;
        };
    }
}
