package io.nokv.sql.plan.condition;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.tree.FilesByXattr;
import io.nokv.sql.expr.ExprCompiler;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeUtil;

/** The search for conditions on the table {@code files} that compare an extended attribute with a value. */
public final class XattrConditions {
    private static final int XATTRS = NamespaceTable.FILES.column("xattrs");

    private XattrConditions() {}

    public static List<FilesByXattr> in(List<RexNode> conditions) {
        List<FilesByXattr> found = new ArrayList<>();
        for (RexNode condition : conditions) {
            for (int side = 0; condition.isA(SqlKind.EQUALS) && side < 2; side++) {
                List<RexNode> sides = ((RexCall) condition).getOperands();
                if (sides.get(side) instanceof RexCall field && field.getOperator().getName().equals("->>")
                        && field.getOperands().getFirst() instanceof RexInputRef column && column.getIndex() == XATTRS
                        && isFixedText(field.getOperands().get(1)) && isFixedText(sides.get(1 - side))) {
                    found.add(new FilesByXattr(ExprCompiler.plain().compile(field.getOperands().get(1)),
                            ExprCompiler.plain().compile(sides.get(1 - side))));
                }
            }
        }
        return found;
    }

    private static boolean isFixedText(RexNode node) {
        return SqlTypeUtil.inCharFamily(node.getType()) && RelOptUtil.InputFinder.bits(node).isEmpty();
    }
}
