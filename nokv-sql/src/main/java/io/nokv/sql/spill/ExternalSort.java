package io.nokv.sql.spill;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.memory.Reservation;
import io.nokv.base.spill.SortedRuns;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.sort.PrefixSort;
import io.nokv.sql.expr.ValueCodec;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.scratch.RowLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A stable merge sort in bounded memory. */
public final class ExternalSort implements Operator {
    private static final long MAX_RUN_BYTES = 16L << 20;
    /** A run may have this size even if the pool of the operators is full. It is then charged as rows in flight. */
    private static final long MIN_RUN_BYTES = 256L << 10;
    private static final int MAX_MERGED_RUNS = 128;
    /** The same for the current rows of the runs that are merged. */
    private static final long MIN_MERGE_BYTES = 1L << 20;

    private final Operator input;
    private final RowOrder order;

    public ExternalSort(Operator input, RowOrder order) {
        this.input = input;
        this.order = order;
    }

    @Override
    public Cursor open(Execution x) {
        return new Sorting(x);
    }

    private final class Sorting implements Cursor {
        private final Execution x;
        private final MemoryBudget mergeBudget;
        private final RowMemory.Slot inFlight;
        private long widestRow = 1;
        private final TemporarySpace space;
        private final SortedRuns<Object[]> runs;
        private SortedRuns<Object[]>.@Nullable Merge merged;
        private boolean closed;

        Sorting(Execution x) {
            this.x = x;
            this.mergeBudget = x.memory().newBudget();
            this.inFlight = x.rowMemory().newSlot();
            this.space = x.terms().workspace().scratch();
            this.runs = new SortedRuns<>(space, RowLog.BLOCK_BYTES, ValueCodec::readRow, order);
        }

        @Override
        public Object @Nullable [] next() {
            if (closed) {
                return null;
            }
            if (merged == null) {
                writeRuns();
                runs.reduceTo(reserveMerge(), RowLog.BLOCK_BYTES, x::tick);
                merged = runs.merge(RowLog.BLOCK_BYTES);
            }
            x.tick();
            return merged.next();
        }

        private void writeRuns() {
            long held = x.budget().used();
            try (Cursor cursor = input.open(x)) {
                List<Object[]> run = new ArrayList<>();
                for (boolean more = true; more; run.clear()) {
                    try (MemoryBudget budget = x.memory().newBudget()) {
                        more = fill(run, cursor, budget);
                        write(PrefixSort.sorted(run, order, x));
                    }
                }
            }
            x.budget().release(x.budget().used() - held);
        }

        private void write(List<Object[]> run) {
            ByteWriter out = new ByteWriter();
            for (Object[] row : run) {
                try (Reservation encoding = RowLog.reserveEncoding(space, row)) {
                    ValueCodec.writeLocalRow(out, row);
                    runs.append(out.array(), 0, out.size());
                    out.reset();
                    // The buffer of a wide row must not outlive its reservation.
                    out = encoding == null ? out : new ByteWriter();
                }
            }
            runs.endRun();
        }

        /** Reads one run, and returns false at the end of the input. */
        private boolean fill(List<Object[]> run, Cursor cursor, MemoryBudget budget) {
            long bytes = 0;
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                run.add(row);
                long weight = MemoryBudget.weight(row);
                bytes += weight;
                widestRow = Math.max(widestRow, weight);
                inFlight.set(Math.min(bytes, MIN_RUN_BYTES));
                if (bytes > MAX_RUN_BYTES || (bytes > MIN_RUN_BYTES && !budget.tryCharge(weight))) {
                    return true;
                }
            }
            return false;
        }

        /** Returns how many runs to merge at a time. A merge keeps one row of each run, both encoded and decoded. */
        private int reserveMerge() {
            int width = Math.clamp(runs.runCount(), 2, MAX_MERGED_RUNS);
            long runBytes = 2 * widestRow + RowLog.BLOCK_BYTES;
            inFlight.set(0);
            while (!mergeBudget.tryCharge(runBytes * width)) {
                if (width == 2 || runBytes * width <= MIN_MERGE_BYTES) {
                    inFlight.set(runBytes * Math.min(width, runs.runCount()));
                    break;
                }
                width = (width + 1) / 2;
            }
            return width;
        }

        @Override
        public void close() {
            closed = true;
            merged = null;
            mergeBudget.close();
            inFlight.set(0);
            runs.close();
        }
    }
}
