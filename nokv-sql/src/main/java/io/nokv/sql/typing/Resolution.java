package io.nokv.sql.typing;

import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlOperator;

/**
 * A resolved call.
 *
 * @param operands the type to which each operand is converted. An operand that already has values of that type is passed as it is
 * @param result the type of the call, with its nullability
 */
public record Resolution(List<RelDataType> operands, RelDataType result, Builder builder) {
    /** The factory of a call's expression. */
    @FunctionalInterface
    public interface Builder {
        /** Builds an expression of {@code type} from the converted operands. */
        RexNode build(RexBuilder rex, RelDataType type, List<RexNode> operands);

        /** Returns a builder for a call of one of Calcite's operators, which the planner can reason about. */
        static Builder of(SqlOperator operator) {
            return (rex, type, operands) -> rex.makeCall(type, operator, operands);
        }
    }
}
