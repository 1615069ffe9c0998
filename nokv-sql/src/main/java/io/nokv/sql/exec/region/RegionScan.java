package io.nokv.sql.exec.region;

import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.exec.AllRows;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.ScanExtent;
import io.nokv.sql.exec.ScanExtent.Slice;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.aggregate.Aggregate;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.sort.Sort;
import io.nokv.sql.expr.Expr;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * An operator that runs its {@link Fragment} in the regions when this node lacks their rows, and otherwise runs as planned. The results arrive in key
 * order, so rows, groups and ties have the same order as on a single server.
 */
public final class RegionScan implements StreamingOperator {
    /** A region returns at most this many rows for a top-N. For more, the gateway sorts all rows. */
    private static final long MAX_TOP_ROWS = 10_000;
    private static final int FIRST_PAGE_BYTES = 32 << 10;
    private static final int MAX_PAGE_DOUBLINGS = 5;

    private final Fragment fragment;
    private final Operator local;
    /** Turns the rows of the fragment into those of this operator; null if they are the same. */
    private final @Nullable BiFunction<Cursor, Execution, Cursor> merge;
    private final boolean isExtensible;

    private RegionScan(Fragment fragment, Operator local, @Nullable BiFunction<Cursor, Execution, Cursor> merge,
            boolean isExtensible) {
        this.fragment = fragment;
        this.local = local;
        this.merge = merge;
        this.isExtensible = isExtensible;
    }

    /** Returns {@code scan} as an operator that may run in the regions. Its residual condition must need nothing but the row and the parameters. */
    public static Operator of(Fragment.Scan scan, String description) {
        StatementFragments statement = StatementFragments.planned();
        return statement == null || scan.regionTable() == null
                ? scan
                : new RegionScan(Fragment.of(statement, scan, description), scan, null, true);
    }

    /** Returns a projection of {@code input} that runs wherever the input does. */
    public static Operator project(Operator input, Operator projection, String description) {
        Fragment below = input.fragment();
        return below == null
                ? projection
                : new RegionScan(below.then(input, projection, description, false), projection, null, true);
    }

    /** Returns an aggregate of {@code input} for which each region computes partial groups, if they can be merged. */
    public static Operator aggregate(Operator input, Aggregate aggregate, String description) {
        Fragment below = input.fragment();
        return below == null || !aggregate.isMergeable()
                ? aggregate
                : new RegionScan(below.then(input, aggregate::partials, description, true), aggregate,
                        aggregate::combine, false);
    }

    /**
     * Returns {@code input} for a consumer that takes only its first rows. Each region returns only its own first rows.
     *
     * @param order null for the order of the input
     */
    public static Operator firstRows(Operator input, @Nullable RowOrder order, @Nullable Expr offset, Expr fetch,
            String description) {
        Fragment below = input.fragment();
        if (below == null) {
            return input;
        }
        Expr count = (row, frame) -> {
            long sum = RowOperators.count(fetch.eval(row, frame), "FETCH")
                    + (offset == null ? 0 : RowOperators.count(offset.eval(row, frame), "OFFSET"));
            return sum < 0 ? Long.MAX_VALUE : sum;
        };
        Operator first = order == null
                ? RowOperators.limit(input, null, count)
                : topN(input, new Sort(input, order, null, count), count);
        return new RegionScan(below.then(input, first, description, order != null), input, null, false);
    }

    private static Operator topN(Operator input, Sort sort, Expr count) {
        return x -> (Long) count.eval(null, x) > MAX_TOP_ROWS
                ? input.open(x)
                : Cursor.of(AllRows.of(sort, x, (_, _) -> {}));
    }

    @Override
    public @Nullable Fragment fragment() {
        return isExtensible ? fragment : null;
    }

    @Override
    public List<EntryColumn> entryColumns() {
        return local.entryColumns();
    }

    @Override
    public Cursor open(Execution x, ReadRequest read) {
        Fragment.Scan scan = fragment.scan();
        if (x.slice(scan) != null || !x.views().current().hasRegions()) {
            return local.open(x, read);
        }
        Slice whole = scan.wholeSlice(x);
        List<Mount> mounts = whole.extents().stream()
                .map(extent -> new Mount(extent, inRegions(x, whole.view(), extent)))
                .toList();
        byte[] request = mounts.stream().allMatch(mount -> mount.regions == null)
                ? null
                : FragmentRunner.request(fragment, x);
        if (request == null) {
            return x.open(local, read, scan, whole);
        }
        fragment.measured().forEach(operator -> operator.counts(x).opened());
        if (fragment.measured().isEmpty()) {
            scan.accessPath().record(x);
        } else {
            fragment.measured().getFirst().counts(x).used(scan.accessPath());
        }
        Cursor rows = new Results(x, whole.view(), mounts.iterator(), request);
        return merge == null ? rows : merge.apply(rows, x);
    }

    /** The scan of one mount; {@code regions} is null if it runs on this node. */
    private record Mount(ScanExtent extent, @Nullable RegionScans regions) {}

    private @Nullable RegionScans inRegions(Execution x, NamespaceView view, ScanExtent extent) {
        RegionScans.Table table = Objects.requireNonNull(fragment.scan().regionTable());
        List<RegionScans.Range> ranges = extent.ranges();
        long points = ranges.stream().filter(range -> range.from() == range.to()).count();
        // Single inodes are looked up, not scanned. A plain listing needs no planner on the store.
        boolean isLookup = table == RegionScans.Table.INODES
                ? points > 0
                : ranges.size() == 1 && points == 1 && (table != RegionScans.Table.ENTRIES || !fragment.reduces());
        try (Rows<DirectoryCount> totals = fragment.scan().totals(x, view, extent.mount())) {
            return totals != null || isLookup || extent.names().isEmpty()
                    ? null
                    : view.inRegions(extent.mount(), table, ranges);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.MOUNT_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    /** The rows of the fragment: mount by mount, and within a mount part by part. */
    private final class Results implements Cursor {
        private final Execution x;
        private final NamespaceView view;
        private final Iterator<Mount> mounts;
        private final byte[] request;
        private final AtomicInteger calls = new AtomicInteger();
        private @Nullable ScanExtent extent;
        private @Nullable Rows<RegionScans.Part> parts;
        private Cursor rows = Cursor.empty();
        private boolean closed;

        Results(Execution x, NamespaceView view, Iterator<Mount> mounts, byte[] request) {
            this.x = x;
            this.view = view;
            this.mounts = mounts;
            this.request = request;
        }

        @Override
        public Object @Nullable [] next() {
            while (!closed) {
                x.tick();
                Object[] row = rows.next();
                if (row != null) {
                    return row;
                }
                rows.close();
                rows = Cursor.empty();
                advance();
            }
            return null;
        }

        private void advance() {
            switch (parts == null ? null : parts.next()) {
                case RegionScans.Computed computed -> rows = FragmentRunner.rows(fragment, computed.result(), x);
                case RegionScans.Declined declined -> rows = runHere(declined.view());
                case null -> nextMount();
            }
        }

        private void nextMount() {
            if (!mounts.hasNext()) {
                close();
                return;
            }
            closeParts();
            Mount mount = mounts.next();
            extent = mount.extent;
            if (mount.regions == null) {
                rows = runHere(view);
            } else {
                parts = mount.regions.run(
                        () -> FragmentRunner.forCall(request, mount.extent,
                                FIRST_PAGE_BYTES << Math.min(calls.getAndIncrement(), MAX_PAGE_DOUBLINGS)),
                        fragment.eager(), x.cancellation()::tickOfWait);
            }
        }

        private Cursor runHere(NamespaceView part) {
            return x.open(fragment.rows(), ReadRequest.ORDERED, fragment.scan(),
                    new Slice(part, List.of(Objects.requireNonNull(extent)), false));
        }

        private void closeParts() {
            if (parts != null) {
                parts.close();
                parts = null;
            }
        }

        @Override
        public void close() {
            closed = true;
            rows.close();
            closeParts();
        }
    }
}
