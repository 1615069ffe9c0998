package io.nokv.sql.exec.scan;

import io.nokv.base.error.Invariant;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MeasuredOperator;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.StagedFilter;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.expr.Expr;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A scan of a permanent table that chooses its index while it runs. It starts with the preferred index. Each time that its cost has quadrupled, it
 * counts the entries of every alternative up to that cost, and switches to one that ends there. So a consumer that stops early never pays for a long
 * count. The scan stores the keys of the rows that it has returned, and skips them after a switch.
 *
 * @param reads all alternatives, including the preferred one
 * @param isLimited whether the consumer probably stops after a few rows
 * @param sorted null if the rows may come in any order
 */
public record AdaptiveScan(StoredScan preferred, List<TableRead> reads, FirstCount firstCount, boolean isLimited,
        @Nullable Sorted sorted) implements StreamingOperator {
    /** A read of this cost is taken without regard to the others. */
    static final long SMALL_COST = 32 * (1 + ReadCost.FETCH);

    /** The choice becomes final when the stored keys reach this size. */
    private static final int MAX_KEY_BYTES = 32 << 10;
    private static final int KEY_OVERHEAD_BYTES = 96;
    private static final int GROWTH = 4;

    /** The point at which a scan first counts its alternatives. */
    public enum FirstCount {
        /** Before the first row, because nothing speaks for the preferred index. */
        AT_ONCE,
        /** After a few rows, which are probably all that it must read. */
        SOON,
        /** When the choice becomes final, because the only alternative is to read the whole table. */
        LATE
    }

    /**
     * The parts of a scan whose preferred index supplies an order.
     *
     * @param filter the conditions, which the scan applies itself, so that it stores only the keys of matching rows
     * @param sort brings the rows of another index into the order
     */
    public record Sorted(Expr filter, UnaryOperator<Operator> sort) {}

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        TableRead small = firstCount == FirstCount.AT_ONCE ? TableRead.firstWithin(reads, SMALL_COST, x) : null;
        return small == null ? new Undecided(x, request) : rest(small, Set.of(), x).open(x, request);
    }

    @Override
    public List<@Nullable BatchColumn> batchColumns() {
        return preferred.batchColumns();
    }

    private Operator rest(TableRead read, Set<ByteBuffer> returned, Execution x) {
        MeasuredOperator.record(read.label(), x);
        if (sorted == null) {
            return read.without(returned);
        }
        Operator matching = RowOperators.filter(read.without(returned), sorted.filter);
        return read.equals(preferred) ? matching : sorted.sort.apply(matching);
    }

    private final class Undecided implements StagedFilter.Source, BatchCursor {
        private final Execution x;
        private final ReadRequest request;
        private final ScannedRows rows;
        private final List<ByteBuffer> returned = new ArrayList<>();
        private long keyBytes;
        private long cost;
        private long nextCount = firstCount == FirstCount.LATE ? Long.MAX_VALUE : SMALL_COST;
        private @Nullable Cursor decided;
        private @Nullable StagedFilter filter;

        Undecided(Execution x, ReadRequest request) {
            this.x = x;
            this.request = request;
            this.rows = preferred.rows(x, Set.of());
            if (firstCount != FirstCount.LATE) {
                MeasuredOperator.record(preferred.label(), x);
            }
        }

        @Override
        public Cursor filtered(StagedFilter by) {
            Invariant.check(filter == null && decided == null, "a scan receives its filter before its first row");
            filter = by;
            return this;
        }

        @Override
        public Object @Nullable [] next() {
            return next(false);
        }

        @Override
        public Object @Nullable [] nextUnbatched() {
            return next(true);
        }

        @Override
        public @Nullable BatchRows nextBatch(@Nullable Predicate<EntryBlock> unwanted) {
            return decided instanceof BatchCursor batches ? batches.nextBatch(unwanted) : null;
        }

        @Override
        public Supplier<Object[]> rowAt(int place) {
            return ((BatchCursor) Objects.requireNonNull(decided)).rowAt(place);
        }

        @Override
        public @Nullable BatchColumn column(int field) {
            return rows.column(field);
        }

        private Object @Nullable [] next(boolean stopsAtBatch) {
            while (decided == null) {
                TableRead chosen = choose();
                if (chosen != null) {
                    Cursor rest = continueWith(chosen);
                    decided = filter == null ? rest : RowOperators.filtered(rest, filter, x);
                    continue;
                }
                Object[] row = rows.next();
                if (row == null) {
                    return null;
                }
                cost += preferred.rowCost();
                if (sorted == null || sorted.filter.holds(row, x)) {
                    returned.add(ByteBuffer.wrap(rows.key()));
                    keyBytes += KEY_OVERHEAD_BYTES + returned.getLast().capacity();
                    if (filter == null || filter.holds(row, x)) {
                        return row;
                    }
                }
            }
            return stopsAtBatch && decided instanceof BatchCursor batches ? batches.nextUnbatched() : decided.next();
        }

        private @Nullable TableRead choose() {
            if (keyBytes >= MAX_KEY_BYTES) {
                return isLimited && (sorted != null || firstCount == FirstCount.LATE)
                        ? preferred
                        : TableRead.cheapest(reads, GROWTH * cost, x);
            }
            if (cost < nextCount) {
                return null;
            }
            nextCount *= GROWTH;
            return TableRead.firstWithin(reads, nextCount, x);
        }

        private Cursor continueWith(TableRead chosen) {
            if (chosen.equals(preferred)) {
                return sorted == null ? rows.divisible(request) : RowOperators.filter(_ -> rows, sorted.filter).open(x);
            }
            rows.close();
            return rest(chosen, new HashSet<>(returned), x).open(x, request);
        }

        @Override
        public void close() {
            (decided == null ? rows : decided).close();
            decided = Cursor.empty();
        }
    }
}
