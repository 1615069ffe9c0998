package io.nokv.sql.plan.rel;

import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/** The FETCH of a converted query with locking clauses, until {@link LockingRel} replaces its sort. To Calcite it appears as a parameter. */
public final class LockingFetch extends CountParameter {
    /** Distinct from the indexes of parameters, outer values, {@link SortedChoice}s and {@link ComputedCount}s. */
    private static final int FIRST_INDEX = (1 << 29) + (1 << 27);

    final String words;
    final List<LockedTables.Table> tables;
    final @Nullable RexNode rows;

    /** @param number unique within the statement */
    public LockingFetch(RelDataType type, int number, String words, List<LockedTables.Table> tables,
            @Nullable RexNode rows) {
        super(type, FIRST_INDEX + number, rows);
        this.words = words;
        this.tables = tables;
        this.rows = rows;
    }

    @Override
    CountParameter withCount(RexNode count) {
        return new LockingFetch(getType(), getIndex() - FIRST_INDEX, words, tables, count);
    }
}
