package io.nokv.sql.exec;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cursor that can return directory entries or the rows of a table in column batches, so that a consumer builds only the rows that it keeps. Only an operator with
 * {@link Operator#batchColumns} opens one. A consumer of batches calls {@link #nextUnbatched} before each one, and then no longer calls {@link #next}.
 */
public interface BatchCursor extends Cursor {
    /**
     * Returns the next entries, at least one, or null at the end. The next call overwrites the result.
     *
     * @param unwanted identifies, by their minima and maxima, the blocks that may be left out; null if all are needed
     */
    @Nullable
    BatchRows nextBatch(@Nullable Predicate<EntryBlock> unwanted);

    /** Returns the next row if it is in no batch, as the uncached rows of a table are. Returns null if a batch or the end follows. */
    default Object @Nullable [] nextUnbatched() {
        return null;
    }

    /** Returns how a field is read from the batches, or null if it needs the row or is unknown. */
    default @Nullable BatchColumn column(int field) {
        return null;
    }

    /** Returns the row of an entry of the last batch, by its place in the block. The row can be built until the cursor closes. */
    Supplier<Object[]> rowAt(int place);
}
