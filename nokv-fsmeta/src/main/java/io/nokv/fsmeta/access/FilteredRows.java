package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Rows;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The rows of a scan that meet a condition. Not thread-safe. */
record FilteredRows<T>(Rows<T> found, Predicate<T> wanted) implements Rows<T> {
    /** Returns the rows whose inodes meet a condition. It tests an inode once for all its rows that follow each other. */
    static <T> Rows<T> byInode(Rows<T> found, ToLongFunction<T> inodeOf, LongPredicate wanted) {
        return new FilteredRows<>(found, new Predicate<>() {
            private long inode;
            private boolean isWanted;

            @Override
            public boolean test(T next) {
                if (inodeOf.applyAsLong(next) != inode) {
                    inode = inodeOf.applyAsLong(next);
                    isWanted = wanted.test(inode);
                }
                return isWanted;
            }
        });
    }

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
