package io.nokv.sql.plan.rel;

import io.nokv.sql.mount.DistinctKeys;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexNode;

/** What a sort gives beside the number of its rows, in the place of that number; to rules it is a number known later. */
public final class SortedChoice extends CountParameter implements DistinctKeys {
    /** Other than the indexes of '?' and of outer values. */
    private static final int FIRST_INDEX = 1 << 29;

    private final int distinctKeys;
    private final boolean ties;
    private final RexNode rows;

    /**
     * @param number another one for each in a statement: Calcite tells parameters apart by it
     * @param distinctKeys how many leading keys differ between any two rows
     * @param ties whether the equals of the last row follow
     * @param rows null: all
     */
    public SortedChoice(RelDataType type, int number, int distinctKeys, boolean ties, RexNode rows) {
        super(type, FIRST_INDEX + number, rows);
        this.distinctKeys = distinctKeys;
        this.ties = ties;
        this.rows = rows;
    }

    @Override
    CountParameter withCount(RexNode count) {
        return new SortedChoice(getType(), getIndex() - FIRST_INDEX, distinctKeys, ties, count);
    }

    @Override
    public int distinctKeys() {
        return distinctKeys;
    }

    public boolean hasTies() {
        return ties;
    }

    public RexNode rows() {
        return rows;
    }
}
