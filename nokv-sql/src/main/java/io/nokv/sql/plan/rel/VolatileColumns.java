package io.nokv.sql.plan.rel;

import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.SelfCompiled;
import io.nokv.sql.typing.VolatileCall;
import java.util.List;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;

/**
 * A node that appends the values of volatile expressions to each row of its input. No rule sees these expressions or moves anything past the node, so
 * each is evaluated once for each row, whether or not its value is used.
 */
public final class VolatileColumns extends SingleRel {
    /** Evaluates its first operand on a row array of its own, as {@link VolatileCall#oncePerRow} needs. Further operands only tie it to fields. */
    public static final SqlOperator NEW_ROW = new NewRow();

    private final List<RexNode> expressions;

    public VolatileColumns(RelNode input, List<RexNode> expressions) {
        super(input.getCluster(), input.getCluster().traitSet(), input);
        this.expressions = List.copyOf(expressions);
    }

    public List<RexNode> expressions() {
        return expressions;
    }

    @Override
    protected RelDataType deriveRowType() {
        RelDataTypeFactory.Builder row = getCluster().getTypeFactory().builder()
                .addAll(input.getRowType().getFieldList());
        expressions.forEach(expression -> row.add("volatile", expression.getType()));
        return row.uniquify().build();
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new VolatileColumns(sole(inputs), expressions);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return super.explainTerms(writer).item("expressions", expressions);
    }

    private static final class NewRow extends SqlFunction implements SelfCompiled {
        NewRow() {
            super("NOKV_NEW_ROW", SqlKind.OTHER_FUNCTION, ReturnTypes.ARG0, null, OperandTypes.VARIADIC,
                    SqlFunctionCategory.SYSTEM);
        }

        @Override
        public boolean isDeterministic() {
            return false;
        }

        @Override
        public Expr compile(RexCall call, List<Expr> operands) {
            Expr value = operands.getFirst();
            return (row, frame) -> value.eval(row == null ? new Object[0] : row.clone(), frame);
        }
    }
}
