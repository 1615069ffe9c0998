package io.nokv.sql.plan.physical;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.calcite.rel.type.RelDataType;

/**
 * The planner's guess about an operator, in the form of PostgreSQL's EXPLAIN. It rests on fixed table sizes, not on statistics, so it reveals nothing
 * about the data.
 *
 * @param startupCost the cost before the first row
 * @param totalCost includes the inputs
 * @param width the bytes of a row
 */
record Estimate(double startupCost, double totalCost, double rows, int width) {
    /** PostgreSQL's cpu_tuple_cost. */
    private static final double COST_PER_ROW = 0.01;
    private static final double MAX_ROWS = 1e100;
    /** PostgreSQL's guess for a value of variable length. */
    private static final int VARIABLE_BYTES = 32;
    /** The operators that read all their input before they return a row. */
    private static final Set<String> BLOCKING = Set.of("Sort", "TopN", "HashAggregate");

    static Estimate of(PlanNode node, List<Estimate> inputs) {
        double rows = Math.min(Math.rint(node.rows()), MAX_ROWS);
        double below = inputs.stream().mapToDouble(Estimate::totalCost).sum();
        return new Estimate(
                BLOCKING.contains(node.name()) ? below : inputs.stream().mapToDouble(Estimate::startupCost).sum(),
                below + rows * COST_PER_ROW, rows,
                node.type().getFieldList().stream().mapToInt(field -> bytesOf(field.getType())).sum());
    }

    private static int bytesOf(RelDataType type) {
        return switch (type.getSqlTypeName()) {
            case BOOLEAN -> 1;
            case SMALLINT -> Short.BYTES;
            case INTEGER, DATE -> Integer.BYTES;
            case BIGINT, DOUBLE, TIME, TIMESTAMP -> Long.BYTES;
            default -> VARIABLE_BYTES;
        };
    }

    String text() {
        return String.format(Locale.ROOT, "(cost=%.2f..%.2f rows=%.0f width=%d)", startupCost, totalCost, rows, width);
    }

    void addTo(ObjectNode plan) {
        plan.put("Startup Cost", rounded(startupCost, 2)).put("Total Cost", rounded(totalCost, 2))
                .put("Plan Rows", rounded(rows, 0)).put("Plan Width", width);
    }

    private static BigDecimal rounded(double value, int digits) {
        return BigDecimal.valueOf(value).setScale(digits, RoundingMode.HALF_UP);
    }
}
