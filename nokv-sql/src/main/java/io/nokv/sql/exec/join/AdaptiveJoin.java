package io.nokv.sql.exec.join;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MeasuredOperator;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.ScanCost;
import io.nokv.sql.exec.StreamingOperator;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A join that looks up each left row in a table or subquery, until the lookups have cost as much as hashing the table would. It then hashes the table
 * for the remaining rows. So it needs no estimate of its left side, and stays within a constant factor of the better method. If there
 * is an estimate, it switches up to {@link #MAX_FORESIGHT} times earlier. Keeps the left order.
 *
 * @param lookups joins some left rows by lookups
 * @param leftRows estimates the rows of a left side that has no estimate of its own, or returns 0
 * @param scanCost the cost of the right side of {@code hashed}
 * @param hashCost the cost of building the table of {@code hashed}
 * @param isHashWeaker whether the lookups are narrowed by a condition that the hash table cannot use
 * @param external joins some left rows on disk
 */
public record AdaptiveJoin(Operator left, UnaryOperator<Operator> lookups, ToDoubleFunction<Execution> leftRows,
        ScanCost scanCost, ScanCost hashCost, boolean isHashWeaker, HashJoin hashed,
        UnaryOperator<Operator> external) implements StreamingOperator {
    /** The cost of the lookups at which the table is first counted. */
    private static final long FIRST_COUNT = 512;

    /** A join on disk costs about this many scans of its table. */
    private static final int EXTERNAL_FACTOR = 32;

    private static final int MAX_FORESIGHT = 8;

    /** The progress of one thread. */
    private static final class Progress {

        private double expectedRows;
        private long rows;
        private long cost;
        private long nextCount = FIRST_COUNT;
        private boolean isTooLarge;
        private volatile @Nullable JoinTable table;
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        Progress own = new Progress();
        Progress helper = new Progress();
        double expected = left.expectedRows(x);
        own.expectedRows = expected;
        helper.expectedRows = expected;
        return new Running(left.open(x, request.ordered().through(
                part -> in -> new Running(part.open(in), in, in.isPart() && own.table == null ? helper : own))), x,
                own);
    }

    private final class Running implements Cursor {
        private final Cursor input;
        private final Execution x;
        private final Progress progress;
        private Cursor joined;
        private boolean looksUp;

        /** Whether the lookups have ended before the left side. */
        private boolean switches;

        /** The execution's read cost when the current lookup started or resumed. */
        private long mark;

        Running(Cursor input, Execution x, Progress progress) {
            this.input = input;
            this.x = x;
            this.progress = progress;
            JoinTable table = progress.table;
            this.looksUp = table == null;
            this.joined = table == null
                    ? lookups.apply(_ -> new LookedUpRows()).open(x)
                    : hashed.probe(table, input, x);
        }

        @Override
        public Object @Nullable [] next() {
            if (!looksUp) {
                return joined.next();
            }
            mark = x.views().readCost();
            Object[] row = joined.next();
            progress.cost += x.views().readCost() - mark;
            if (row != null || !switches) {
                return row;
            }
            looksUp = false;
            joined.close();
            JoinTable table = progress.table;
            MeasuredOperator.record(table == null ? "lookup, merge" : "lookup, hash", x);
            joined = table == null ? external.apply(_ -> input).open(x) : hashed.probe(table, input, x);
            return joined.next();
        }

        private boolean shouldSwitch() {
            progress.rows++;
            if (progress.cost < progress.nextCount) {
                return false;
            }
            progress.nextCount = progress.cost + progress.cost / 2;
            if (progress.expectedRows == 0) {
                progress.expectedRows = leftRows.applyAsDouble(x);
            }
            double foresight = Math.clamp(progress.expectedRows / progress.rows - 1, 1, MAX_FORESIGHT);
            return progress.isTooLarge
                    ? scanCost.isWithin(progress.cost / EXTERNAL_FACTOR, x)
                    : hashCost.isWithin((long) (foresight * progress.cost), x) && tryToHash();
        }

        private boolean tryToHash() {
            long used = x.budget().used();
            try {
                JoinTable table = hashed.tryBuild(x);
                // A probe must not compare more rows than a lookup reads.
                if (table == null || !(isHashWeaker || table.hasFailedKey())
                        || table.rowsPerKey() * progress.rows <= progress.cost) {
                    progress.table = table;
                    progress.isTooLarge = table == null;
                    return table != null;
                }
            } catch (SqlFailure | ArithmeticException e) {
                // The lookups report the error if they reach its row.
                if (!SqlErrors.isDataError(e)) {
                    throw e;
                }
            }
            x.budget().release(x.budget().used() - used);
            progress.nextCount = Long.MAX_VALUE;
            return false;
        }

        @Override
        public void close() {
            looksUp = false;
            joined.close();
            input.close();
        }

        /** The left rows before the switch. */
        private final class LookedUpRows implements Cursor {
            @Override
            public Object @Nullable [] next() {
                progress.cost += x.views().readCost() - mark;
                switches = looksUp && shouldSwitch();
                Object[] row = switches ? null : input.next();
                mark = x.views().readCost();
                return row;
            }

            @Override
            public void close() {}
        }
    }
}
