package io.nokv.sql.exec.joinorder;

import io.nokv.base.codec.ByteWriter;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.ScanCost;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ValueCodec;
import io.nokv.sql.expr.Values;
import io.nokv.sql.json.Json;
import io.nokv.sql.type.RowValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The size of a built-in or temporary table in a join: a count of the rows within its key bounds, and a sample of the first ones. */
public final class CountedInput implements InputSize {
    /** The assumed selectivity of conditions that cannot be tested on a sample. */
    private static final double UNTESTED_SELECTIVITY = 0.25;
    /** The sample of a table that has counters and no filter serves only to estimate distinct values. */
    private static final int UNFILTERED_SAMPLE_ROWS = 64;

    /** In a cluster, the first rows of a large table cost round trips for each level of its tree. Only a costly join pays for them. */
    private static final int MIN_CLUSTER_LIMIT = 1_024;

    /** A source of the number of rows that does not read them. */
    @FunctionalInterface
    public interface Counters {
        /** Returns an estimate, which may stop at {@code enough}, or -1 if the rows must be counted. */
        long rows(Execution x, long enough);
    }

    /**
     * The prepared measurement.
     *
     * @param extent has one row for each row that the input reads
     * @param filter the conditions to test on a sample, or null
     * @param hasUntested whether there are further conditions
     * @param columns for each field of the input, the column of {@code extent} from which it is computed, or -1
     * @param mountColumn the column of the mount, or -1
     * @param isLarge whether nothing but a mount or a subtree bounds the extent
     * @param isCorrelated whether the conditions read an outer row, so that each opening needs new estimates
     */
    public record Plan(Operator extent, Counters counters, @Nullable Expr filter, boolean hasUntested,
            List<Integer> columns, int mountColumn, boolean isLarge, boolean isCorrelated) implements ScanCost {
        public InputSize sizeIn(Execution x) {
            return isCorrelated ? new CountedInput(this, x) : x.memos().stateOf(this, () -> new CountedInput(this, x));
        }

        @Override
        public boolean isWithin(long limit, Execution x) {
            InputSize size = sizeIn(x);
            size.measure(limit);
            return size.cost() * (hasUntested ? ReadCost.ENTRY_FETCH : 1)
                    + (size.rows() > ReadCost.MAX_HASHED_ROWS ? ReadCost.SPILL * size.rows() : 0) <= (double) limit;
        }
    }

    private final Plan plan;
    private final Execution x;
    /** For each sampled row, the hashes of its columns. */
    private final List<int[]> sample = new ArrayList<>();
    private final Map<Integer, Double> distinct = new HashMap<>();
    private int matches;
    private long measured;
    /** The number of rows, or -1 while it is unknown. */
    private long count = -1;

    private CountedInput(Plan plan, Execution x) {
        this.plan = plan;
        this.x = x;
    }

    @Override
    public boolean measure(long limit) {
        if (count >= 0 || limit <= measured
                || (plan.isLarge && limit < MIN_CLUSTER_LIMIT && x.views().current().hasRegions())) {
            return false;
        }
        int sampleRows = plan.isLarge && plan.filter == null ? UNFILTERED_SAMPLE_ROWS : Samples.MAX_ROWS;
        boolean samples = measured < sampleRows;
        measured = limit;
        distinct.clear();
        if (samples) {
            count = read(Math.min(limit, sampleRows));
        }
        if (count < 0 && limit >= Samples.MAX_ROWS) {
            // A counter stands for a whole directory, so it reaches further than a count at the same cost.
            long enough = limit * JoinChoice.COST_PER_COUNTED_ROW;
            long estimate = plan.counters.rows(x, enough);
            if (estimate >= 0) {
                count = estimate < enough ? Math.max(estimate, sample.size()) : -1;
            } else if (limit > sampleRows) {
                count = read(limit);
            }
        }
        return samples || count >= 0;
    }

    /** Extends the sample, and returns the number of rows, or -1 if it exceeds the limit. */
    private long read(long limit) {
        long used = x.budget().used();
        long rows = 0;
        try (Cursor cursor = plan.extent.open(x)) {
            for (Object[] row = cursor.next(); row != null; row = ++rows > limit ? null : cursor.next()) {
                if (rows == sample.size() && rows < Samples.MAX_ROWS) {
                    addToSample(row);
                }
            }
        }
        x.budget().release(x.budget().used() - used);
        return rows > limit ? -1 : rows;
    }

    private void addToSample(Object[] row) {
        int[] hashes = new int[row.length];
        for (int i = 0; i < row.length; i++) {
            hashes[i] = hashOf(row[i]);
        }
        sample.add(hashes);
        matches += plan.filter == null || Samples.mayHold(plan.filter, row, x) ? 1 : 0;
    }

    /** Hashes a value that need not be a key of the join. A json value has no hash, nor has an array or a record that contains one. */
    private static int hashOf(Object value) {
        if (value instanceof Json || value instanceof ArrayValue || value instanceof RowValue) {
            ByteWriter bytes = new ByteWriter();
            ValueCodec.write(bytes, value);
            return Arrays.hashCode(bytes.toBytes());
        }
        return Values.hash(value);
    }

    @Override
    public double rows() {
        return total() * (sample.isEmpty() ? 1 : Samples.selectivity(matches, sample.size()))
                * (plan.hasUntested ? UNTESTED_SELECTIVITY : 1);
    }

    @Override
    public double total() {
        return count < 0 ? UNKNOWN_ROWS : (double) count;
    }

    @Override
    public double distinct(int field) {
        if (field >= 0 && plan.mountColumn >= 0 && plan.columns.get(field) == plan.mountColumn) {
            // Otherwise a lookup by the mount alone would seem selective until the table is sampled.
            return 1;
        }
        return field < 0 || plan.columns.get(field) < 0 || sample.isEmpty()
                ? total()
                : distinct.computeIfAbsent(plan.columns.get(field), this::estimateDistinct);
    }

    private double estimateDistinct(int column) {
        int[] hashes = sample.stream().mapToInt(row -> row[column]).toArray();
        // A column such as uid often has one value in the whole table.
        return Arrays.stream(hashes).allMatch(hash -> hash == hashes[0]) ? 1 : Samples.distinct(hashes, total());
    }

    @Override
    public boolean isMeasuredLast() {
        return plan.isLarge;
    }

    @Override
    public boolean isGuess() {
        return count < 0 || plan.filter != null || plan.hasUntested;
    }
}
