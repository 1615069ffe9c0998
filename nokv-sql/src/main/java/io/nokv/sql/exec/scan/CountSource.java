package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.aggregate.Accumulators;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** What directories count of their entries; where they do not know the sizes, the entries are read. */
public final class CountSource implements Source {
    /** (mount, parent, entries, bytes) */
    public static final TableColumn.Reader[] COLUMNS = {(mount, _) -> mount, (_, s) -> ((DirectoryCount) s).directory(),
            (_, s) -> ((DirectoryCount) s).entries(), (_, s) -> ((DirectoryCount) s).bytes()};

    private final Execution x;
    private final NamespaceView view;
    private final String mount;
    private final Iterator<Rows<DirectoryCount>> parts;
    private final boolean bytes;
    private Rows<DirectoryCount> counts;

    /** @param bytes whether anybody looks at them */
    public CountSource(Execution x, NamespaceView view, String mount, Iterator<Rows<DirectoryCount>> parts,
            boolean bytes) {
        this.x = x;
        this.view = view;
        this.mount = mount;
        this.parts = parts;
        this.bytes = bytes;
    }

    /** Returns counts that add up to a whole subtree. They come from its totals if the view has them, and else from each of its directories. */
    public static CountSource ofSubtree(Execution x, NamespaceView view, String mount, long directory, boolean bytes) {
        return new CountSource(x, view, mount, List.of(subtree(x, view, mount, directory, bytes)).iterator(), bytes);
    }

    public static Rows<DirectoryCount> subtree(Execution x, NamespaceView view, String mount, long directory,
            boolean bytes) {
        Rows<DirectoryCount> totals = view.totalsBelow(mount, directory, bytes, x::tick);
        return totals != null ? totals : view.countBelow(mount, directory, 0);
    }

    @Override
    public Object next() {
        while (true) {
            if (counts == null) {
                if (!parts.hasNext()) {
                    return null;
                }
                counts = parts.next();
            }
            DirectoryCount count = counts.next();
            if (count != null) {
                return bytes && count.bytes() == DirectoryCount.UNKNOWN ? added(count) : count;
            }
            close();
        }
    }

    /**
     * Returns these counts added up in one row, or in several if the sizes overflow. The number of rows, which EXPLAIN ANALYZE shows, then does not
     * reveal whether the mount is large enough to have totals.
     */
    public Source merged() {
        List<DirectoryCount> sums = new ArrayList<>();
        try {
            for (Object row = next(); row != null; row = next()) {
                x.tick();
                DirectoryCount count = (DirectoryCount) row;
                long size = bytes ? count.bytes() : 0;
                DirectoryCount sum = sums.isEmpty() || sums.getLast().bytes() > Long.MAX_VALUE - size
                        ? new DirectoryCount(count.directory(), 0, 0)
                        : sums.removeLast();
                sums.add(new DirectoryCount(sum.directory(), sum.entries() + count.entries(), sum.bytes() + size));
            }
        } finally {
            close();
        }
        return Source.of(sums);
    }

    private DirectoryCount added(DirectoryCount count) {
        Accumulators.Accumulator sum = Accumulators.sum(0L, false).get();
        try (Rows<Entry> entries = view.scanEntries(mount, EntryRange.of(count.directory()), true)) {
            for (Entry entry = entries.next(); entry != null; entry = entries.next()) {
                x.tick();
                sum.addOne(entry.attributes().size(), x.budget());
            }
        }
        return new DirectoryCount(count.directory(), count.entries(), (Long) sum.result());
    }

    @Override
    public void close() {
        if (counts != null) {
            counts.close();
            counts = null;
        }
    }
}
