package io.nokv.sql.exec;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.limit.RowMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An operator that reads some rows ahead, and fetches the inodes that they name together. The consumer then reads each inode without a round trip. With
 * a local store, it returns the cursor of its input. The input must have no effects, because a limit above may not need all rows.
 */
public record InodeLookahead(Operator input, List<Key> keys, InodeRows needed) implements StreamingOperator {
    private static final int FIRST_BATCH = 64;
    private static final int MAX_BATCH = 1_024;
    private static final long MAX_BYTES = 512 << 10;

    /** A function that finds the inodes that the consumer reads for a row. */
    public interface Key {
        void find(Object[] row, Execution x, Consumer<Inode> found);
    }

    /** An inode of a mount in a view. */
    public record Inode(NamespaceView view, String mount, long number) {}

    private record Place(NamespaceView view, String mount) {}

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        return InodeRows.mayBeRemote(x.views().current())
                ? new Rows(input.open(x, request.ordered().through(part -> new InodeLookahead(part, keys, needed))), x)
                : input.open(x, request);
    }

    private final class Rows implements Cursor {
        private final Cursor source;
        private final Execution x;
        private final Deque<Object[]> ahead = new ArrayDeque<>();
        private final RowMemory.Slot memory;
        private int batch = FIRST_BATCH;
        private boolean hasEnded;
        /** The failure of the input after the rows that were read ahead. */
        private @Nullable RuntimeException failure;

        Rows(Cursor source, Execution x) {
            this.source = source;
            this.x = x;
            this.memory = x.rowMemory().newSlot();
        }

        @Override
        public Object @Nullable [] next() {
            if (ahead.isEmpty() && !hasEnded) {
                readAhead();
                prefetch();
            }
            if (ahead.isEmpty() && failure != null) {
                throw failure;
            }
            return ahead.poll();
        }

        private void readAhead() {
            long bytes = 0;
            try {
                while (!hasEnded && ahead.size() < batch && bytes < MAX_BYTES) {
                    Object[] row = source.next();
                    hasEnded = row == null;
                    if (row != null) {
                        ahead.add(row);
                        bytes += MemoryBudget.weight(row);
                    }
                }
            } catch (SqlFailure | ArithmeticException e) {
                if (!SqlErrors.isDataError(e)) {
                    throw e;
                }
                failure = e;
                hasEnded = true;
            }
            memory.set(bytes);
            batch = Math.min(MAX_BATCH, 4 * batch);
        }

        /** Leaves the errors of single rows to the consumer, which may not evaluate those rows. */
        private void prefetch() {
            Map<Place, Set<Long>> wanted = new LinkedHashMap<>();
            Consumer<Inode> want = inode -> wanted
                    .computeIfAbsent(new Place(inode.view, inode.mount), _ -> new LinkedHashSet<>()).add(inode.number);
            try {
                ahead.forEach(row -> keys.forEach(key -> key.find(row, x, want)));
                wanted.forEach((place, inodes) -> needed.prefetch(place.view, place.mount, inodes));
            } catch (NamespaceException e) {
                if (!e.reason().isConclusive()) {
                    throw e;
                }
            } catch (SqlFailure | ArithmeticException e) {
                if (!SqlErrors.isDataError(e)) {
                    throw e;
                }
            }
        }

        @Override
        public void close() {
            hasEnded = true;
            failure = null;
            ahead.clear();
            memory.set(0);
            source.close();
        }
    }
}
