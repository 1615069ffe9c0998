package io.nokv.sql.exec;

import io.nokv.base.port.ReadMeter;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An operator of EXPLAIN ANALYZE: counts what {@code measured} does in each execution. It divides no scan, so one thread counts. */
public final class MeasuredOperator implements StreamingOperator {
    /** Of all openings of one operator together, its inputs included. */
    public static final class Counts {
        private long loops;
        private long rows;
        private long nanos;
        private long peakBytes;
        private long examined;
        private long cached;
        /** These three count the operator's own reads, without those of its inputs. */
        private final Set<Long> regions = new HashSet<>();
        private long fragments;
        private long receivedBytes;
        /** The access paths of the current opening in the order of their use, and the distinct such lists of the earlier ones. */
        private List<String> paths = new ArrayList<>();
        private final Set<List<String>> earlierPaths = new LinkedHashSet<>();

        /** Returns the access paths that the operator itself has used, such as "walk, scan". Openings that differ are separated by semicolons. */
        public String access() {
            return Stream.concat(earlierPaths.stream(), Stream.of(paths)).filter(each -> !each.isEmpty()).distinct()
                    .map(each -> String.join(", ", each))
                    .collect(Collectors.joining("; "));
        }

        /** Adds an access path to the current opening. */
        public void used(AccessPath path) {
            used(path.label());
        }

        private void used(String path) {
            if (paths.isEmpty() || !paths.getLast().equals(path)) {
                paths.add(path);
            }
        }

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

        /** Counts an opening, here or in the regions. */
        public void opened() {
            loops++;
            earlierPaths.add(paths);
            paths = new ArrayList<>();
        }

        /** Adds what the operator did in a region. */
        public void add(long moreRows, long moreNanos) {
            rows += moreRows;
            nanos += moreNanos;
        }

        /** Adds rows that a region has taken from its column cache. */
        public void addCached(long moreRows) {
            cached += moreRows;
        }

        /** Returns the rows of permanent tables that the operator itself has taken from a column cache, on any node. */
        public long cached() {
            return cached;
        }

        public long loops() {
            return loops;
        }

        public long rows() {
            return rows;
        }

        /** Returns the rows and pairs that the operator itself has {@linkplain Execution#examine examined}. */
        public long examined() {
            return examined;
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
        /** The innermost of them that EXPLAIN lists, and whether an unlisted one runs within it. */
        private Counts listed = counts;
        private boolean isInUnlisted;
        private long examined;
        private long cached;

        /** Attributes the rows that were examined since the last call. */
        void settle(Execution execution) {
            long total = execution.views().examined();
            listed.examined += total - examined;
            examined = total;
            listed.cached += execution.views().cached() - cached;
            cached = execution.views().cached();
        }
    }

    private final Operator measured;
    private final boolean isListed;

    /** @param isListed false if EXPLAIN omits the operator and its inputs. Their examined rows then count for the consumer */
    public MeasuredOperator(Operator measured, boolean isListed) {
        this.isListed = isListed;
        this.measured = measured;
    }

    /** Reads all rows of a measured plan. */
    public static void run(Operator plan, Execution execution) {
        Running running = execution.memos().stateOf(Running.class, Running::new);
        ReadMeter.within((region, bytes, isFragment) -> running.counts.read(region, bytes, isFragment), () -> {
            try (Cursor rows = plan.open(execution)) {
                while (rows.next() != null) {
                    execution.tick();
                }
            }
        });
    }

    /** Adds an access path to the counts of the innermost running operator, if the execution is measured. */
    public static void record(String path, Execution execution) {
        Running running = execution.memos().stateOf(Running.class, () -> null);
        if (running != null) {
            running.counts.used(path);
        }
    }

    @Override
    public Fragment fragment() {
        return measured.fragment();
    }

    @Override
    public double expectedRows(Execution execution) {
        return measured.expectedRows(execution);
    }

    public Counts counts(Execution execution) {
        return execution.memos().stateOf(this, Counts::new);
    }

    @Override
    public List<BatchColumn> batchColumns() {
        return measured.batchColumns();
    }

    @Override
    public Cursor open(Execution execution, ReadRequest request) {
        Meter meter = new Meter(execution);
        Cursor input = meter
                .step(() -> measured.open(execution, new ReadRequest(request.form(), null, request.pushdown())));
        return input instanceof BatchCursor batches
                ? new CountedBatches(meter, batches)
                : new CountedRows(meter, input);
    }

    /** The measurement of one opening. */
    private final class Meter {
        private final Execution execution;
        private final Counts counts;
        private final Running running;
        private long bytes;

        Meter(Execution execution) {
            this.execution = execution;
            this.counts = counts(execution);
            this.running = execution.memos().stateOf(Running.class, Running::new);
            counts.opened();
        }

        private <T> T step(Supplier<T> work) {
            long begun = execution.monotonicNanos();
            long used = execution.budget().used();
            Counts outer = running.counts;
            running.counts = counts;
            Counts outerListed = running.listed;
            boolean wasInUnlisted = running.isInUnlisted;
            running.settle(execution);
            running.isInUnlisted |= !isListed;
            running.listed = running.isInUnlisted ? outerListed : counts;
            T result;
            try {
                result = work.get();
            } finally {
                // An operator that spills continues after a failure.
                running.settle(execution);
                running.listed = outerListed;
                running.isInUnlisted = wasInUnlisted;
                running.counts = outer;
            }
            counts.nanos += execution.monotonicNanos() - begun;
            bytes += execution.budget().used() - used;
            counts.peakBytes = Math.max(counts.peakBytes, bytes);
            return result;
        }
    }

    private static class CountedRows implements Cursor {
        final Meter meter;
        private final Cursor input;

        CountedRows(Meter meter, Cursor input) {
            this.meter = meter;
            this.input = input;
        }

        @Override
        public Object[] next() {
            Object[] row = meter.step(input::next);
            meter.counts.rows += row == null ? 0 : 1;
            return row;
        }

        @Override
        public void close() {
            Counts outer = meter.running.counts;
            meter.running.counts = meter.counts;
            input.close();
            meter.running.counts = outer;
        }
    }

    private static final class CountedBatches extends CountedRows implements BatchCursor {
        private final BatchCursor batches;

        CountedBatches(Meter meter, BatchCursor batches) {
            super(meter, batches);
            this.batches = batches;
        }

        /** Skips no block, so that the count does not depend on how the entries are stored. */
        @Override
        public BatchRows nextBatch(Predicate<EntryBlock> unwanted) {
            BatchRows entries = meter.step(() -> batches.nextBatch(null));
            meter.counts.rows += entries == null ? 0 : entries.count();
            return entries;
        }

        @Override
        public Object[] nextUnbatched() {
            Object[] row = meter.step(batches::nextUnbatched);
            meter.counts.rows += row == null ? 0 : 1;
            return row;
        }

        @Override
        public BatchColumn column(int field) {
            return batches.column(field);
        }

        @Override
        public Supplier<Object[]> rowAt(int place) {
            Supplier<Object[]> row = batches.rowAt(place);
            return () -> meter.step(row);
        }
    }
}
