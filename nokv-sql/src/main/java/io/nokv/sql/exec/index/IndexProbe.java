package io.nokv.sql.exec.index;

import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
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
            if (!complete && row.matches()) {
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

    /** The entries of the inodes within ranges of an index on an extended attribute. */
    static final class OfAttribute extends IndexProbe {
        private final IndexSelector.Source source;
        private final XattrName attribute;
        private final Iterator<PathRange> ranges;
        private final List<Long> inodes = new ArrayList<>();
        private @Nullable Rows<NamespaceView.InodeXattr> rows;
        private boolean complete;

        OfAttribute(String index, IndexSelector.Source source, XattrName attribute, List<PathRange> ranges) {
            super(index);
            this.source = source;
            this.attribute = attribute;
            this.ranges = ranges.iterator();
        }

        @Override
        int step(int limit) {
            int read = 0;
            if (inodes.isEmpty()) {
                readInode();
            }
            // It reads one row ahead, to notice the end.
            for (; read < limit && !complete; read++) {
                readInode();
            }
            for (int at = 0; complete && at < inodes.size(); at += MAX_STEP) {
                source.execution().tick(MAX_STEP);
                source.view().namesOf(source.mount(), inodes.subList(at, Math.min(inodes.size(), at + MAX_STEP)))
                        .forEach(entry -> keys.add(new EntryKey(entry.parent(), entry.name())));
            }
            return read;
        }

        private void readInode() {
            NamespaceView.InodeXattr next = rows == null ? null : rows.next();
            while (next == null && ranges.hasNext()) {
                close();
                PathRange range = ranges.next();
                rows = Objects.requireNonNull(
                        source.view().findXattrs(source.mount(), attribute, new XattrValues(range.from(), range.to())));
                next = rows.next();
            }
            complete = next == null;
            if (next != null) {
                inodes.add(next.inode());
            }
        }

        @Override
        boolean isComplete() {
            return complete;
        }

        @Override
        public void close() {
            if (rows != null) {
                rows.close();
                rows = null;
            }
        }
    }
}
