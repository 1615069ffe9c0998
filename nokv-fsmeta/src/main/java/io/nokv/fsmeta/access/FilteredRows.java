package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Rows;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rows of a scan that meet a condition. Not thread-safe. */
record FilteredRows<T>(Rows<T> found, Predicate<T> wanted) implements Rows<T> {
    @Override
    public @Nullable T next() {
        T next = found.next();
        while (next != null && !wanted.test(next)) {
            next = found.next();
        }
        return next;
    }

    @Override
    public void close() {
        found.close();
    }
}
