package io.nokv.sql.exec;

import io.nokv.base.port.ReadMeter;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.column.EntryRows;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** An operator of EXPLAIN ANALYZE: counts what {@code measured} does in each execution. It divides no scan, so one thread counts. */
public final class MeasuredOperator implements Operator {
    /** Of all openings of one operator together, its inputs included. */
    public static final class Counts {
        private long loops;
        private long rows;
        private long nanos;
        private long peakBytes;
        /** These three count the operator's own reads, without those of its inputs. */
        private final Set<Long> regions = new HashSet<>();
        private long fragments;
        private long receivedBytes;

        public synchronized int regions() {
            return regions.size();
        }

        /** Returns how many results the regions have computed. */
        public synchronized long fragments() {
            return fragments;
        }

        /** Returns the bytes of rows and results that came from other nodes. */
        public synchronized long receivedBytes() {
            return receivedBytes;
        }

        private synchronized void read(long region, long bytes, boolean isFragment) {
            regions.add(region);
            fragments += isFragment ? 1 : 0;
            receivedBytes += bytes;
        }

        /** Counts an opening in the regions. */
        public void opened() {
            loops++;
        }

        /** Adds what the operator did in a region. */
        public void add(long moreRows, long moreNanos) {
            rows += moreRows;
            nanos += moreNanos;
        }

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

    /** The counts of the innermost operator that is running. */
    private static final class Running {
        private volatile Counts counts = new Counts();
    }

    private final Operator measured;

    public MeasuredOperator(Operator measured) {
        this.measured = measured;
    }

    /** Reads all rows of a measured plan. */
    public static void run(Operator plan, Execution execution) {
        Running running = execution.stateOf(Running.class, Running::new);
        ReadMeter.within((region, bytes, isFragment) -> running.counts.read(region, bytes, isFragment), () -> {
            try (Cursor rows = plan.open(execution)) {
                while (rows.next() != null) {
                    execution.tick();
                }
            }
        });
    }

    @Override
    public Fragment fragment() {
        return measured.fragment();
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
        private final Running running;
        private final Cursor input;
        private long bytes;

        Counting(Execution execution) {
            this.execution = execution;
            this.counts = counts(execution);
            this.running = execution.stateOf(Running.class, Running::new);
            counts.loops++;
            this.input = step(() -> measured.open(execution));
        }

        private <T> T step(Supplier<T> work) {
            long begun = execution.monotonicNanos();
            long used = execution.budget().used();
            Counts outer = running.counts;
            running.counts = counts;
            T result = work.get();
            running.counts = outer;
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
        public Supplier<Object[]> rowAt(int place) {
            Supplier<Object[]> row = input.rowAt(place);
            return () -> step(row::get);
        }

        @Override
        public void ignoreOrder(boolean buildsAllRows) {
            input.ignoreOrder(buildsAllRows);
        }

        @Override
        public boolean hasOnlyRows() {
            return input.hasOnlyRows();
        }

        @Override
        public void close() {
            Counts outer = running.counts;
            running.counts = counts;
            input.close();
            running.counts = outer;
        }
    }
}
