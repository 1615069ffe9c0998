package io.nokv.sql.exec;

import java.util.Iterator;
import java.util.List;

/** Rows, pulled one by one. One thread at a time. */
public interface Cursor extends AutoCloseable {
    /** The next row, or null at the end and after it. Rows may be shared: nobody changes one that came from a cursor. */
    Object[] next();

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
