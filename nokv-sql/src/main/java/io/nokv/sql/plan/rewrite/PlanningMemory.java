package io.nokv.sql.plan.rewrite;

import io.nokv.base.memory.MemoryPool;
import io.nokv.sql.limit.RowMemory;

/** The estimated memory for planning one statement, and for its plan. Both grow with the number of tokens. Not thread-safe. */
public final class PlanningMemory implements AutoCloseable {
    /** The syntax tree, the validator's tables and the relational expressions. */
    private static final int PLANNING_BYTES_PER_TOKEN = 300;
    private static final int PLAN_BYTES_PER_TOKEN = 100;
    /** Constant folding may make a plan this much larger. Further constants are computed when the statement runs. */
    private static final long MAX_FOLDED_BYTES = 256L << 10;

    private final RowMemory values;
    private final RowMemory.Slot trees;
    private long tokens;
    private long foldedBytes;

    public PlanningMemory(MemoryPool pool) {
        values = new RowMemory(pool);
        trees = values.newSlot();
    }

    RowMemory values() {
        return values;
    }

    public void addToken() {
        tokens++;
        trees.add(PLANNING_BYTES_PER_TOKEN);
    }

    /** Returns whether the plan may grow by a folded constant, and counts it if so. */
    boolean tryFold(long growthBytes) {
        boolean fits = foldedBytes + growthBytes <= MAX_FOLDED_BYTES;
        foldedBytes += fits ? Math.max(0, growthBytes) : 0;
        return fits;
    }

    /** Returns the part of the plan's size that depends on the statement, without its text. */
    public long planBytes() {
        return tokens * PLAN_BYTES_PER_TOKEN + foldedBytes;
    }

    @Override
    public void close() {
        values.close();
    }
}
