package io.nokv.sql.plan.condition;

import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.scan.TableScan;
import java.util.List;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * How a table will be read.
 *
 * @param way by which columns
 * @param parts how many leading ones of them are bounded
 * @param points how many of them are points
 * @param single key columns that have exactly one value
 * @param residual conditions that the bounds do not decide
 * @param rows estimate of what the bounds let through
 * @param text the bounds, for EXPLAIN
 */
public record KeyAccess(TableScan.Way way, KeyBounds bounds, int parts, int points, ImmutableBitSet single,
        List<RexNode> residual, double rows,
        String text) {}
