package io.nokv.sql.exec;

import java.util.List;
import java.util.function.Supplier;

/** An operator of EXPLAIN ANALYZE: counts what {@code measured} does in each execution. It divides no scan, so one thread counts. */
public final class MeasuredOperator implements Operator {
    /** Of all openings of one operator together, its inputs included. */
    public static final class Counts {
        private long loops;
        private long rows;
        private long nanos;
        private long peakBytes;

        public long loops() {
            return loops;
        }

        public long rows() {
            return rows;
        }

        public long nanos() {
            return nanos;
        }

        /** The most memory that one opening has kept between two rows. */
        public long peakBytes() {
            return peakBytes;
        }
    }

    private final Operator measured;

    public MeasuredOperator(Operator measured) {
        this.measured = measured;
    }

    public Counts counts(Execution execution) {
        return execution.stateOf(this, Counts::new);
    }

    @Override
    public List<EntryColumn> entryColumns() {
        return measured.entryColumns();
    }

    @Override
    public Cursor open(Execution execution) {
        return new Counting(execution);
    }

    private final class Counting implements Cursor {
        private final Execution execution;
        private final Counts counts;
        private final Cursor input;
        private long bytes;

        Counting(Execution execution) {
            this.execution = execution;
            this.counts = counts(execution);
            counts.loops++;
            this.input = step(() -> measured.open(execution));
        }

        private <T> T step(Supplier<T> work) {
            long begun = execution.monotonicNanos();
            long used = execution.budget().used();
            T result = work.get();
            counts.nanos += execution.monotonicNanos() - begun;
            bytes += execution.budget().used() - used;
            counts.peakBytes = Math.max(counts.peakBytes, bytes);
            return result;
        }

        @Override
        public Object[] next() {
            Object[] row = step(input::next);
            counts.rows += row == null ? 0 : 1;
            return row;
        }

        @Override
        public EntryRows nextEntries() {
            EntryRows entries = step(input::nextEntries);
            counts.rows += entries == null ? 0 : entries.count();
            return entries;
        }

        @Override
        public void close() {
            input.close();
        }
    }
}
