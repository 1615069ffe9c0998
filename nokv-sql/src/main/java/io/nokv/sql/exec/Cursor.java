package io.nokv.sql.exec;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.exec.column.EntryRows;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Rows, pulled one by one. One thread at a time. */
public interface Cursor extends AutoCloseable {
    /** The next row, or null at the end and after it. Rows may be shared: nobody changes one that came from a cursor. */
    Object[] next();

    /**
     * Asks for the rest in parts that can be read at the same time: {@code rest} gets them, in order, once this cursor has read many
     * rows; then it gives only the rows before theirs. Never called when it keeps all rows to itself. Before the first row.
     */
    default void whenLong(Consumer<List<Operator>> rest) {}

    /**
     * The next rows as entries that nobody made rows of, at least one; null at the end. Only where the operator has {@link
     * Operator#entryColumns}; who begins with it does not ask for {@link #next}.
     */
    default EntryRows nextEntries() {
        throw new AssertionError("these rows are no entries");
    }

    /** Returns the row of one of the entries that {@link #nextEntries} returned last, by its place in their block. It can be built until the cursor closes. */
    default Supplier<Object[]> rowAt(int place) {
        throw new AssertionError("these rows are no entries");
    }

    /** Allows {@link #nextEntries} to leave out the blocks that a predicate accepts by their minima and maxima. Must be called before the first row. */
    default void skipBlocks(Predicate<EntryBlock> unwanted) {}

    /**
     * Allows the rows to come in any order. Must be called before the first row and before {@link #hasOnlyRows}, and after {@link #whenLong}.
     *
     * @param buildsAllRows false if the caller prefers {@link #nextEntries} and requests few of their rows
     */
    default void ignoreOrder(boolean buildsAllRows) {}

    /** Returns whether {@link #nextEntries} is unavailable in this execution, although the operator has entry columns. */
    default boolean hasOnlyRows() {
        return false;
    }

    /** Idempotent. */
    @Override
    void close();

    /** No rows. */
    static Cursor empty() {
        return of(List.of());
    }

    static Cursor of(List<Object[]> rows) {
        Iterator<Object[]> each = rows.iterator();
        return new Cursor() {
            @Override
            public Object[] next() {
                return each.hasNext() ? each.next() : null;
            }

            @Override
            public void close() {}
        };
    }
}
