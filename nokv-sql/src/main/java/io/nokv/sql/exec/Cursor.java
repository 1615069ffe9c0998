package io.nokv.sql.exec;

import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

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

    /** Returns whether {@link #nextEntries} is unavailable although the operator has entry columns, because other nodes made the rows. */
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
