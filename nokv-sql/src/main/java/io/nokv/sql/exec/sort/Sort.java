package io.nokv.sql.exec.sort;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.exec.AllRows;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Division;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.expr.Expr;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Sorts in memory within the budget; with a limit keeps only the rows that can be in the answer. Stable. */
public final class Sort implements Operator {
    /** Above this a limit is no help: everything is sorted. */
    private static final long TOP_LIMIT = 100_000;
    /** Bits: a part of a scan has fewer rows than that. */
    private static final int ROWS_OF_PART = 40;

    private final Operator input;
    private final RowOrder order;
    private final Expr offset;
    private final Expr fetch;
    /** The first key, if entries can be compared by it before they become rows; else null. */
    private final BatchColumn firstKey;

    /** @param offset null: 0; @param fetch null: all */
    public Sort(Operator input, RowOrder order, Expr offset, Expr fetch) {
        this.input = input;
        this.order = order;
        this.offset = offset;
        this.fetch = fetch;
        List<BatchColumn> each = input.batchColumns();
        BatchColumn first = each == null ? null : each.get(order.keys().getFirst().field());
        this.firstKey = first != null && first.isOrdered() ? first : null;
    }

    private record Numbered(Object[] row, long number) {}

    @Override
    public Cursor open(Execution x) {
        long skip = offset == null ? 0 : RowOperators.count(offset.eval(null, x), "OFFSET");
        long most = fetch == null ? Long.MAX_VALUE : RowOperators.count(fetch.eval(null, x), "FETCH");
        if (most == 0) {
            return Cursor.empty();
        }
        return new Cursor() {
            private Iterator<Object[]> sorted;

            @Override
            public Object[] next() {
                if (sorted == null) {
                    sorted = skip <= TOP_LIMIT && most <= TOP_LIMIT ? top(x, (int) (skip + most)) : all(x);
                    for (long i = 0; i < skip && sorted.hasNext(); i++) {
                        sorted.next();
                    }
                    left = most;
                }
                return left-- > 0 && sorted.hasNext() ? sorted.next() : null;
            }

            private long left;

            @Override
            public void close() {
                sorted = java.util.Collections.emptyIterator();
            }
        };
    }

    private Iterator<Object[]> all(Execution x) {
        List<Object[]> rows = AllRows.of(input, x, (row, holder) -> holder.budget().charge(MemoryBudget.weight(row)));
        return PrefixSort.sorted(rows, order, x).iterator();
    }

    /** The first rows by the order, in order; of equal ones those that came first. */
    private Iterator<Object[]> top(Execution x, int count) {
        AtomicLong threshold = TopCandidates.newThreshold();
        Best best = new Best(count, threshold);
        ReadRequest.Form form = firstKey == null ? ReadRequest.Form.UNORDERED_ROWS : ReadRequest.Form.BATCHES;
        Division.gather(input, form, x, best, () -> new Best(count, threshold), this::gather)
                .ifPresent(others -> others.worstFirst.forEach(each -> best.add(each, x.budget())));
        return best.sorted().iterator();
    }

    private void gather(int part, Cursor cursor, Execution x, Best best) {
        best.number = Math.max(best.number, (long) part << ROWS_OF_PART);
        if (firstKey != null && cursor instanceof BatchCursor batches) {
            addEntries(batches, best, x);
        } else {
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                x.tick();
                best.add(row, x.budget());
            }
        }
    }

    /** Returns whether entries can be compared by the first key before they become rows. */
    public boolean ranksEntries() {
        return firstKey != null;
    }

    /** Reads and closes a cursor, and returns the rows of its entries that may be among the first {@code count}, in the cursor's order. */
    public Cursor candidates(BatchCursor cursor, int count, Execution x) {
        List<Object[]> rows = new ArrayList<>();
        long used = x.budget().used();
        try (cursor) {
            select(cursor, new Best(count, TopCandidates.newThreshold()).candidates, x, row -> {
                x.budget().charge(MemoryBudget.weight(row));
                rows.add(row);
            });
        }
        x.budget().release(x.budget().used() - used);
        return Cursor.of(rows);
    }

    /** Makes rows of the entries that may be among the best. */
    private void addEntries(BatchCursor cursor, Best best, Execution x) {
        select(cursor, best.candidates, x, row -> {
            x.tick();
            best.add(row, x.budget());
        });
    }

    private void select(BatchCursor cursor, TopCandidates candidates, Execution x, Consumer<Object[]> keep) {
        long[] cells = {};
        boolean descending = order.keys().getFirst().descending();
        boolean nullsAreGreatest = !firstKey.isBigint() && descending == order.keys().getFirst().nullsFirst();
        Predicate<EntryBlock> unwanted = firstKey instanceof EntryColumn ofEntries
                ? block -> candidates.excludes(ofEntries.bound(block, descending))
                : null;
        while (true) {
            for (Object[] row = cursor.nextUnbatched(); row != null; row = cursor.nextUnbatched()) {
                // Equal rows keep the order of their arrival.
                candidates.flush(keep);
                keep.accept(row);
            }
            BatchRows rows = cursor.nextBatch(unwanted);
            if (rows == null) {
                break;
            }
            int count = rows.count();
            x.tick(count);
            cells = cells.length < count ? new long[count] : cells;
            firstKey.read(rows, cells);
            for (int i = 0; nullsAreGreatest && i < count; i++) {
                cells[i] = cells[i] == Long.MIN_VALUE ? Long.MAX_VALUE : cells[i];
            }
            int[] places = rows.places();
            candidates.offer(cells, count, i -> cursor.rowAt(places[i]));
            if (candidates.needsFlush()) {
                candidates.flush(keep);
            }
        }
        candidates.flush(keep);
    }

    private final class Best {
        private final int count;
        private final PriorityQueue<Numbered> worstFirst = new PriorityQueue<>((a, b) -> compare(b, a));
        /** Of the next row: equal ones are in its order. */
        private long number;
        private final TopCandidates candidates;

        Best(int count, AtomicLong threshold) {
            this.count = count;
            this.candidates = new TopCandidates(count, order.keys().getFirst().descending(), order.keys().size() > 1,
                    threshold);
        }

        private int compare(Numbered a, Numbered b) {
            int c = order.compare(a.row, b.row);
            return c != 0 ? c : Long.compare(a.number, b.number);
        }

        boolean isFull() {
            return worstFirst.size() == count;
        }

        Object[] worst() {
            return worstFirst.peek().row;
        }

        void add(Object[] row, MemoryBudget budget) {
            if (!isFull() || order.compare(row, worst()) < 0) {
                add(new Numbered(row, number++), budget);
            }
        }

        void add(Numbered row, MemoryBudget budget) {
            if (isFull()) {
                if (compare(row, worstFirst.peek()) >= 0) {
                    return;
                }
                budget.release(MemoryBudget.weight(worstFirst.poll().row));
            }
            budget.charge(MemoryBudget.weight(row.row));
            worstFirst.add(row);
        }

        List<Object[]> sorted() {
            Object[][] sorted = new Object[worstFirst.size()][];
            for (int i = sorted.length - 1; i >= 0; i--) {
                sorted[i] = worstFirst.poll().row;
            }
            return List.of(sorted);
        }
    }
}
