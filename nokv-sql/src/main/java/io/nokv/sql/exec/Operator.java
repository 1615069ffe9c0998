package io.nokv.sql.exec;

import io.nokv.sql.exec.column.EntryColumn;
import java.util.List;

/** A physical operator with its inputs. Immutable, shared by all executions of a plan. */
@FunctionalInterface
public interface Operator {
    /** Begins; reads no more than it must before the first {@link Cursor#next}. */
    Cursor open(Execution execution);

    /**
     * How the fields of its rows are read from the entries that {@link Cursor#nextEntries} gives, null for one that takes a row;
     * null when its rows are not entries.
     */
    default List<EntryColumn> entryColumns() {
        return null;
    }

    /** Returns the fragment that computes the rows of this operator in the regions, or null if the operators above it cannot run there. */
    default Fragment fragment() {
        return null;
    }
}
