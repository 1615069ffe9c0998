package io.nokv.sql.typing;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;

/**
 * Keeps Calcite from expanding a CASE into AND and OR where the result would be wrong. The expansion treats constants of different types or scales
 * as different values, so it would choose the second branch of {@code CASE x WHEN 7 THEN false WHEN 7.0 THEN true END}.
 */
final class CaseGuard {
    private CaseGuard() {}

    /** Returns the operands of a CASE. The first condition is hidden if one value is tested for equality with constants of several forms. */
    static List<RexNode> guarded(RexBuilder rex, List<RexNode> operands) {
        Map<RexNode, Set<Object>> forms = new HashMap<>();
        operands.forEach(operand -> collect(operand, forms));
        if (forms.values().stream().allMatch(each -> each.size() == 1)) {
            return operands;
        }
        List<RexNode> guarded = new ArrayList<>(operands);
        RexNode first = operands.getFirst();
        guarded.set(0, rex.makeCall(first.getType(), ComparisonRules.OPAQUE_TEXT, List.of(first)));
        return guarded;
    }

    private static void collect(RexNode node, Map<RexNode, Set<Object>> forms) {
        if (!(node instanceof RexCall call)) {
            return;
        }
        List<RexNode> operands = call.getOperands();
        if (call.isA(SqlKind.EQUALS) || call.isA(SqlKind.NOT_EQUALS)) {
            for (int i = 0; i < 2; i++) {
                RexNode constant = operands.get(i);
                RexNode tested = operands.get(1 - i);
                if (RexUtil.isConstant(constant) && !(constant instanceof RexDynamicParam)
                        && !(tested instanceof RexLiteral)) {
                    forms.computeIfAbsent(tested, _ -> new HashSet<>()).add(formOf(constant));
                }
            }
        }
        operands.forEach(operand -> collect(operand, forms));
    }

    /** An expression is folded later, so its form is not known yet. */
    private static Object formOf(RexNode constant) {
        return constant instanceof RexLiteral literal
                ? List.of(literal.getType(), literal.getValue() instanceof BigDecimal number ? number.scale() : 0)
                : constant;
    }
}
