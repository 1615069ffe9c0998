package io.nokv.sql.mount;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.sql.SqlKind;

/** The mapping from the fields of a correlation variable to the input row of the node that contains the subquery. */
public final class OuterRow {
    private OuterRow() {}

    /**
     * Returns the position of a field in the row that the node's expressions read, or -1 if the row lacks it.
     *
     * @param variable the type of the correlation variable
     */
    public static int position(RelDataType variable, int field, RelNode node) {
        List<String> names = variable.getFieldNames();
        RelNode below = node.getInputs().size() == 1 ? node.getInput(0) : node;
        while (below instanceof LogicalFilter having) {
            below = having.getInput();
        }
        if (below instanceof LogicalAggregate aggregate && !names.equals(aggregate.getRowType().getFieldNames())) {
            // Above a GROUP BY, Calcite leaves some variables typed as the row before grouping.
            return afterGrouping(aggregate, beforeGrouping(aggregate.getInput(), names, field));
        }
        int width = node.getInputs().stream().mapToInt(input -> input.getRowType().getFieldCount()).sum();
        return names.size() == width ? field : -1;
    }

    /** Returns the position of an input field that is a key, or that the aggregate carries because the keys determine it. */
    private static int afterGrouping(LogicalAggregate aggregate, int field) {
        List<AggregateCall> calls = aggregate.getAggCallList();
        int key = aggregate.getGroupSet().toList().indexOf(field);
        for (int i = 0; key < 0 && i < calls.size(); i++) {
            if (calls.get(i).getAggregation().getKind() == SqlKind.ANY_VALUE
                    && calls.get(i).getArgList().equals(List.of(field))) {
                return aggregate.getGroupCount() + i;
            }
        }
        return key;
    }

    /** The input of an aggregate is the variable's row or a projection of it. */
    private static int beforeGrouping(RelNode input, List<String> names, int field) {
        if (names.equals(input.getRowType().getFieldNames())) {
            return field;
        }
        return input instanceof LogicalProject project
                ? IntStream.range(0, project.getProjects().size())
                        .filter(i -> project.getProjects().get(i) instanceof RexInputRef ref && ref.getIndex() == field)
                        .findFirst().orElse(-1)
                : -1;
    }
}
