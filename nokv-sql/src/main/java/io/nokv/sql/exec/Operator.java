package io.nokv.sql.exec;

import io.nokv.sql.exec.column.BatchColumn;
import java.util.List;

/** A physical operator with its inputs. Immutable, shared by all executions of a plan. */
@FunctionalInterface
public interface Operator {
    /** Begins; reads no more than it must before the first {@link Cursor#next}. */
    Cursor open(Execution execution);

    /** Opens the operator for a consumer that reads all its rows. Only a {@link StreamingOperator} uses the request. */
    default Cursor open(Execution execution, ReadRequest request) {
        return open(execution);
    }

    /**
     * Returns how each field is read from the batches of a {@link BatchCursor}, with null for a field that needs the row. Returns null if this operator
     * never opens such a cursor.
     */
    default List<BatchColumn> batchColumns() {
        return null;
    }

    /** Returns the number of rows that an execution has estimated for this operator, or 0. */
    default double expectedRows(Execution execution) {
        return 0;
    }

    /** Returns the fragment that computes the rows of this operator in the regions, or null if the operators above it cannot run there. */
    default Fragment fragment() {
        return null;
    }

    /** Returns the operator whose counts a region reports for this one. It differs from this operator if this one only chooses between plans. */
    default Operator reportedByRegions() {
        return this;
    }
}
