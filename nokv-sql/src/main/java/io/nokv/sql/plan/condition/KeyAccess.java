package io.nokv.sql.plan.condition;

import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.scan.TableScan;
import java.util.List;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * The part of a table's key that a query reads.
 *
 * @param way by which columns
 * @param points how many of the bounded columns are points
 * @param single key columns that have exactly one value
 * @param used the conditions from which the bounds were taken
 * @param residual conditions that the bounds do not decide
 * @param rows estimate of what the bounds let through
 * @param text the bounds, for EXPLAIN
 */
public record KeyAccess(TableScan.Way way, KeyBounds bounds, int points, ImmutableBitSet single, List<RexNode> used,
        TableConditions residual, double rows, String text) {
    /** Returns how many leading columns are bounded. */
    public int parts() {
        return bounds.parts().size();
    }
}
