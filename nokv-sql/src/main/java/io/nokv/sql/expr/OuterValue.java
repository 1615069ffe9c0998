package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexVisitorImpl;

/**
 * A value of the outer row that a subquery or the right side of a lateral join is run for. To the plan inside it is what
 * '?' is to a statement: a constant of each run, which no rule can take for a column of any row.
 */
public final class OuterValue extends RexDynamicParam {
    private static final int FIELD_BITS = 15;
    private static final int MAX_SLOTS = 1 << 14;

    private final int slot;
    private final int field;
    private final String name;

    private OuterValue(RelDataType type, int slot, int field, String name) {
        // Beyond the index of every '?', and another one for each value: Calcite tells parameters apart by it.
        super(type, 1 << 30 | slot << FIELD_BITS | field);
        this.slot = slot;
        this.field = field;
        this.name = name;
    }

    /**
     * 54001 for a statement with more of them than can be told apart.
     *
     * @param slot of the outer row in a {@link Frame}
     * @param name for people
     */
    public static OuterValue of(RelDataType type, int slot, int field, String name) {
        if (slot >= MAX_SLOTS || field >= 1 << FIELD_BITS) {
            throw SqlState.STATEMENT_TOO_COMPLEX.failure(
                    slot >= MAX_SLOTS
                            ? "the statement has too many subqueries; simplify it"
                            : "the outer query of a correlated subquery has more than " + (1 << FIELD_BITS)
                                    + " columns");
        }
        return new OuterValue(type, slot, field, name);
    }

    /** Whether any of {@code nodes} looks at an outer row. */
    public static boolean isIn(RexNode... nodes) {
        boolean[] found = new boolean[1];
        for (RexNode node : nodes) {
            node.accept(new RexVisitorImpl<Void>(true) {
                @Override
                public Void visitDynamicParam(RexDynamicParam parameter) {
                    found[0] |= parameter instanceof OuterValue;
                    return null;
                }
            });
        }
        return found[0];
    }

    public int slot() {
        return slot;
    }

    public int field() {
        return field;
    }

    public String name() {
        return name;
    }
}
