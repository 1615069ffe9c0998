package io.nokv.sql.exec.region;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.exec.AllRows;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.Pushdown;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.aggregate.Aggregate;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.exec.sort.Sort;
import io.nokv.sql.expr.Expr;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An operator that offers its {@link Fragment} to its scan, unless an operator above has offered a larger one. The results arrive in the order of the
 * scan, so rows, groups and ties have the same order wherever they are computed.
 */
public final class RegionScan implements StreamingOperator {
    /** A region returns at most this many rows for a top-N. For more, the gateway sorts all rows. */
    private static final long MAX_TOP_ROWS = 10_000;

    private final Fragment fragment;
    private final Operator local;
    private final boolean isExtensible;

    private RegionScan(Fragment fragment, Operator local, boolean isExtensible) {
        this.fragment = fragment;
        this.local = local;
        this.isExtensible = isExtensible;
    }

    /** Returns a projection of {@code input} that runs wherever the input does. It must need nothing but the row and the parameters. */
    public static Operator project(Operator input, Operator projection, String description) {
        return extend(input, projection, description, false);
    }

    /** Works like {@link #project} for a filter. */
    public static Operator filter(Operator input, Operator filter, String description) {
        return extend(input, filter, description, true);
    }

    private static Operator extend(Operator input, Operator step, String description, boolean filters) {
        Fragment below = input.fragment();
        return below == null ? step : new RegionScan(below.then(input, step, description, false, filters), step, true);
    }

    /** Returns an aggregate of {@code input} for which each region computes partial groups, if they can be merged. */
    public static Operator aggregate(Operator input, Aggregate aggregate, String description) {
        Fragment below = input.fragment();
        if (below == null || !aggregate.isMergeable()) {
            return aggregate;
        }
        Fragment partials = below.then(input, aggregate::partials, description, true, false);
        return x -> aggregate.open(x, x.views().current().hasRegions() ? new Pushdown(partials) : null);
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
        if (order == null) {
            return new RegionScan(below.then(input, RowOperators.limit(input, null, count), description, false, false),
                    input, false);
        }
        Sort sort = new Sort(input, order, null, count);
        return new RegionScan(below.scan() instanceof Fragment.EntryScan entries && sort.ranksEntries()
                ? below.selecting(candidates(entries, sort, count), description)
                : below.then(input, topN(input, sort, count), description, true, false), input, false);
    }

    private static Operator topN(Operator input, Sort sort, Expr count) {
        return x -> (Long) count.eval(null, x) > MAX_TOP_ROWS
                ? input.open(x)
                : Cursor.of(AllRows.of(sort, x, (_, _) -> {}));
    }

    private static Operator candidates(Fragment.EntryScan entries, Sort sort, Expr count) {
        return x -> {
            long rows = (Long) count.eval(null, x);
            return rows > MAX_TOP_ROWS
                    ? entries.openEntries(x)
                    : sort.candidates(entries.openEntries(x), (int) rows, x);
        };
    }

    @Override
    public @Nullable Fragment fragment() {
        return isExtensible ? fragment : null;
    }

    @Override
    public List<BatchColumn> batchColumns() {
        return local.batchColumns();
    }

    @Override
    public Cursor open(Execution x, ReadRequest read) {
        Fragment.Scan scan = fragment.scan();
        if (x.slice(scan) != null || read.pushdownTo(scan) != null || !x.views().current().hasRegions()) {
            return local.open(x, read);
        }
        Pushdown offer = new Pushdown(fragment);
        Cursor first = local.open(x, read.with(offer));
        if (!offer.isAccepted() && !scan.acceptsLate()) {
            return first;
        }
        return scan.acceptsLate() && first instanceof BatchCursor batches
                ? new ContinuedBatches(batches, offer)
                : new Continued(first, offer);
    }

    /** The rows that this node computes, followed by the results of the regions. */
    private static class Continued implements Cursor {
        private final Pushdown offer;
        Cursor rows;
        boolean isOnResults;

        Continued(Cursor first, Pushdown offer) {
            this.rows = first;
            this.offer = offer;
        }

        @Override
        public Object @Nullable [] next() {
            Object[] row = rows.next();
            return row != null || isOnResults ? row : firstResult();
        }

        Object @Nullable [] firstResult() {
            isOnResults = true;
            rows.close();
            rows = offer.results();
            return rows.next();
        }

        @Override
        public void close() {
            isOnResults = true;
            rows.close();
        }
    }

    /** The same with the batches of this node. The results are unbatched rows. */
    private static final class ContinuedBatches extends Continued implements BatchCursor {
        private final BatchCursor batches;
        private @Nullable BatchRows pending;

        ContinuedBatches(BatchCursor batches, Pushdown offer) {
            super(batches, offer);
            this.batches = batches;
        }

        @Override
        public Object @Nullable [] nextUnbatched() {
            if (isOnResults) {
                return rows.next();
            }
            Object[] row = batches.nextUnbatched();
            pending = row == null ? batches.nextBatch(null) : null;
            return row != null || pending != null ? row : firstResult();
        }

        @Override
        public @Nullable BatchRows nextBatch(@Nullable Predicate<EntryBlock> unwanted) {
            BatchRows batch = pending;
            pending = null;
            return batch;
        }

        @Override
        public Supplier<Object[]> rowAt(int place) {
            return batches.rowAt(place);
        }

        @Override
        public @Nullable BatchColumn column(int field) {
            return batches.column(field);
        }
    }
}
