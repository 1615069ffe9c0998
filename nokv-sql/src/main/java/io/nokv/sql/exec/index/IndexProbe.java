package io.nokv.sql.exec.index;

import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An attempt to find all entries that a query needs in an index. It advances in steps, so that it can be abandoned when it costs too much. */
abstract class IndexProbe implements AutoCloseable {
    private static final int MAX_STEP = 1_024;

    private final String index;
    final List<EntryKey> keys = new ArrayList<>();
    private long work;

    private IndexProbe(String index) {
        this.index = index;
    }

    final String index() {
        return index;
    }

    /** Reads at most {@code rows} further rows of the index, and returns how many it may have read. */
    abstract int step(int rows);

    abstract boolean isComplete();

    /** Continues until it has read {@code total} rows of the index in all. Returns whether {@link #keys} is then complete. */
    final boolean advanceTo(long total, Execution x) {
        while (!isComplete() && work < total) {
            int read = step((int) Math.min(total - work, MAX_STEP));
            work = Math.max(work + read, keys.size());
            x.tick(read);
        }
        return isComplete() && work <= total;
    }

    @Override
    public abstract void close();

    /** The entries within ranges of an index on columns. */
    static final class OfRanges extends IndexProbe {
        private final ColumnIndex.Scan scan;

        OfRanges(String index, ColumnIndex.Scan scan) {
            super(index);
            this.scan = scan;
        }

        @Override
        int step(int rows) {
            keys.addAll(scan.next(rows));
            return rows;
        }

        @Override
        boolean isComplete() {
            return scan.isFinished();
        }

        @Override
        public void close() {
            scan.close();
        }
    }

    /** The first matching entries in the order of an index on columns. */
    static final class OfFirstRows extends IndexProbe {
        private final ColumnIndex.Scan scan;
        private final IndexSelector.Source source;
        private final IndexedRows rows;
        private final int field;
        private final long count;
        private final boolean withTies;
        private long stepRows;
        private @Nullable Object last;
        private boolean complete;

        /** @param withTies whether the entries that equal the last one in {@code field} are needed as well */
        OfFirstRows(String index, ColumnIndex.Scan scan, IndexSelector.Source source, IndexedRows rows, int field,
                long count, boolean withTies) {
            super(index);
            this.scan = scan;
            this.source = source;
            this.rows = rows;
            this.field = field;
            this.count = count;
            this.withTies = withTies;
            this.stepRows = Math.min(count, MAX_STEP) + (withTies ? 1 : 0);
        }

        @Override
        int step(int limit) {
            int wanted = (int) Math.min(Math.min(stepRows, rows.batchSize()), limit);
            stepRows = 2L * wanted;
            List<EntryKey> found = scan.next(wanted);
            for (int at = 0; at < found.size() && !complete; at += rows.batchSize()) {
                rows.read(source, found.subList(at, Math.min(found.size(), at + rows.batchSize())))
                        .forEach(this::offer);
            }
            return wanted;
        }

        private void offer(IndexedRows.Row row) {
            complete |= keys.size() >= count && !Values.same(last, row.values()[field]);
            if (!complete && rows.matches(row, source.execution())) {
                keys.add(row.key());
                last = row.values()[field];
                complete = keys.size() >= count && !withTies;
            }
        }

        @Override
        boolean isComplete() {
            return complete || scan.isFinished();
        }

        @Override
        public void close() {
            scan.close();
        }
    }

    /** The entries of several probes, which must all complete. */
    static final class OfAll extends IndexProbe {
        private final List<IndexProbe> probes;

        OfAll(List<IndexProbe> probes) {
            super(probes.stream().map(IndexProbe::index).distinct().collect(Collectors.joining(", ")));
            this.probes = probes;
        }

        @Override
        int step(int rows) {
            int read = probes.stream().filter(probe -> !probe.isComplete()).findFirst().orElseThrow().step(rows);
            if (isComplete()) {
                probes.stream().flatMap(probe -> probe.keys.stream()).distinct().forEach(keys::add);
            }
            return read;
        }

        @Override
        boolean isComplete() {
            return probes.stream().allMatch(IndexProbe::isComplete);
        }

        @Override
        public void close() {
            probes.forEach(IndexProbe::close);
        }
    }

    /** The entries of the inodes that an index on an extended attribute returns. */
    static final class OfAttribute extends IndexProbe {
        /** Rejecting this many entries of the index takes about as long as fetching one file with its attributes. */
        private static final int REJECTED_PER_KEY = 128;

        private final IndexSelector.Source source;
        private final AttributeCursor entries;
        private final List<Long> inodes = new ArrayList<>();
        private long reported;

        /** @param values the stored values to read, of which {@code test} selects some */
        OfAttribute(XattrIndex index, IndexSelector.Source source, List<PathRange> values, AttributeFilter.Test test) {
            super(index.name());
            this.source = source;
            this.entries = new AttributeCursor(source.execution(), source.view(), source.mount(), index.attribute(),
                    values, entry -> test.accepts(FileRow.textOf(entry.xattr().value())));
        }

        private long cost() {
            return inodes.size() + entries.rejected() / REJECTED_PER_KEY;
        }

        @Override
        int step(int limit) {
            // It reads one row ahead, to notice the end.
            while (!entries.isFinished() && cost() <= reported + limit) {
                InodeXattr entry = entries.step();
                if (entry != null) {
                    inodes.add(entry.inode());
                }
            }
            for (int at = 0; entries.isFinished() && at < inodes.size(); at += MAX_STEP) {
                source.execution().tick(MAX_STEP);
                source.view().namesOf(source.mount(), inodes.subList(at, Math.min(inodes.size(), at + MAX_STEP)))
                        .forEach(entry -> keys.add(new EntryKey(entry.parent(), entry.name())));
            }
            int read = (int) Math.min(limit, cost() - reported);
            reported += read;
            return read;
        }

        @Override
        boolean isComplete() {
            return entries.isFinished();
        }

        @Override
        public void close() {
            entries.close();
        }
    }
}
