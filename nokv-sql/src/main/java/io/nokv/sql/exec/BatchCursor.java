package io.nokv.sql.exec;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.exec.column.EntryRows;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over directory entries that can return them in column batches, so that a consumer builds only the rows that it keeps. Only an operator with
 * {@link Operator#entryColumns} opens one. A consumer calls either {@link #next} or {@link #nextBatch}, never both.
 */
public interface BatchCursor extends Cursor {
    /**
     * Returns the next entries, at least one, or null at the end. The next call overwrites the result.
     *
     * @param unwanted identifies, by their minima and maxima, the blocks that may be left out; null if all are needed
     */
    @Nullable
    EntryRows nextBatch(@Nullable Predicate<EntryBlock> unwanted);

    /** Returns the row of an entry of the last batch, by its place in the block. The row can be built until the cursor closes. */
    Supplier<Object[]> rowAt(int place);
}
