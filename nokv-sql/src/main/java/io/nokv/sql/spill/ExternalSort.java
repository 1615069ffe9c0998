package io.nokv.sql.spill;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.scratch.RowLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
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
    private final Comparator<Object[]> order;

    public ExternalSort(Operator input, Comparator<Object[]> order) {
        this.input = input;
        this.order = order;
    }

    @Override
    public Cursor open(Execution x) {
        return new Sorting(x);
    }

    /** The next row of a run. */
    @SuppressWarnings("ArrayRecordComponent") // Heads are never compared for equality.
    private record Head(Object[] row, int number, int end, RowLog.Reader reader) {}

    private final class Sorting implements Cursor {
        private final Execution x;
        private final MemoryBudget mergeBudget;
        private final RowMemory.Slot inFlight;
        private long widestRow = 1;
        private RowLog log;
        /** The number of the first row of each run. */
        private List<Integer> runs = new ArrayList<>();
        private @Nullable Cursor merged;

        Sorting(Execution x) {
            this.x = x;
            this.mergeBudget = x.furtherBudget();
            this.inFlight = x.rowMemory().newSlot();
            this.log = new RowLog(x.terms().workspace().scratch());
        }

        @Override
        public Object @Nullable [] next() {
            if (merged == null) {
                writeRuns();
                int width = reserveMerge();
                while (runs.size() > width) {
                    mergePass(width);
                }
                merged = new Merge(0, runs.size());
            }
            return merged.next();
        }

        private void writeRuns() {
            long held = x.budget().used();
            try (Cursor cursor = input.open(x)) {
                List<Object[]> run = new ArrayList<>();
                for (boolean more = true; more; run.clear()) {
                    try (MemoryBudget budget = x.furtherBudget()) {
                        more = fill(run, cursor, budget);
                        run.sort((a, b) -> {
                            x.tick();
                            return order.compare(a, b);
                        });
                        runs.add(log.size());
                        run.forEach(log::append);
                    }
                }
            }
            x.budget().release(x.budget().used() - held);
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
            int width = Math.clamp(runs.size(), 2, MAX_MERGED_RUNS);
            long runBytes = 2 * widestRow + RowLog.BLOCK_BYTES;
            inFlight.set(0);
            while (!mergeBudget.tryCharge(runBytes * width)) {
                if (width == 2 || runBytes * width <= MIN_MERGE_BYTES) {
                    inFlight.set(runBytes * Math.min(width, runs.size()));
                    break;
                }
                width = (width + 1) / 2;
            }
            return width;
        }

        private void mergePass(int width) {
            RowLog longer = new RowLog(x.terms().workspace().scratch());
            List<Integer> starts = new ArrayList<>();
            try {
                for (int first = 0; first < runs.size(); first += width) {
                    starts.add(longer.size());
                    Merge merge = new Merge(first, Math.min(runs.size(), first + width));
                    for (Object[] row = merge.next(); row != null; row = merge.next()) {
                        longer.append(row);
                    }
                }
            } finally {
                // After a failure, the new log is closed with this cursor.
                log.close();
                log = longer;
                runs = starts;
            }
        }

        @Override
        public void close() {
            merged = Cursor.empty();
            mergeBudget.close();
            inFlight.set(0);
            log.close();
        }

        private final class Merge implements Cursor {
            private final PriorityQueue<Head> heads = new PriorityQueue<>(
                    Comparator.comparing(Head::row, order).thenComparingInt(Head::number));

            Merge(int firstRun, int endRun) {
                for (int run = firstRun; run < endRun; run++) {
                    push(runs.get(run), run + 1 < runs.size() ? runs.get(run + 1) : log.size(), log.reader(null));
                }
            }

            private void push(int number, int end, RowLog.Reader reader) {
                if (number < end) {
                    heads.add(new Head(reader.get(number), number, end, reader));
                }
            }

            @Override
            public Object @Nullable [] next() {
                x.tick();
                Head head = heads.poll();
                if (head == null) {
                    return null;
                }
                push(head.number + 1, head.end, head.reader);
                return head.row;
            }

            @Override
            public void close() {}
        }
    }
}
