package io.nokv.sql.exec.window;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import org.jspecify.annotations.Nullable;

/**
 * An aggregate over a moving frame. It adds the rows that enter the frame, and removes those that leave it. If the aggregate cannot
 * {@linkplain Accumulator#remove remove} a row, it starts again with the rows of the new frame.
 */
final class FrameAggregate {
    private final Window.Call call;
    private final PartitionRows rows;
    private final int addPointer;
    private final int removePointer;
    private final Execution x;
    private Accumulator state;
    /** The rows that the state covers, and how many of them it has taken. It skips those with a NULL argument. */
    private int start;
    private int end;
    private int taken;
    private long chargedBytes;
    private boolean hasResult;
    private @Nullable Object result;

    /** @param pointer the first of two {@linkplain PartitionRows#get pointers} */
    FrameAggregate(Window.Call call, PartitionRows rows, int pointer, Execution x) {
        this.call = call;
        this.rows = rows;
        this.addPointer = pointer;
        this.removePointer = pointer + 1;
        this.x = x;
        this.state = call.aggregate().get();
    }

    /** Returns the aggregate of a range of rows. The result is the same object as long as the range stays the same. */
    @Nullable
    Object over(int newStart, int newEnd) {
        if (hasResult && newStart == start && newEnd == end) {
            return result;
        }
        if (newStart < start || newEnd < end || (newStart > start && !removeUntil(newStart))) {
            release();
            state = call.aggregate().get();
            taken = 0;
            start = newStart;
            end = newStart;
        }
        long before = x.budget().used();
        for (; end < newEnd; end++) {
            Object[] values = arguments(addPointer, end);
            if (values != null) {
                state.add(values, x.budget());
                taken++;
            }
        }
        chargedBytes += x.budget().used() - before;
        result = state.result(x);
        hasResult = true;
        return result;
    }

    /** Returns false if the state must be discarded. */
    private boolean removeUntil(int newStart) {
        if (newStart >= end) {
            return false;
        }
        for (; start < newStart; start++) {
            Object[] values = arguments(removePointer, start);
            if (values != null && (--taken == 0 || !state.remove(values))) {
                return false;
            }
        }
        return true;
    }

    /** Returns null if the aggregate skips the row. */
    private Object @Nullable [] arguments(int pointer, int index) {
        x.tick();
        Object[] values = new Object[call.arguments().size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = call.arguments().get(i).eval(rows.get(pointer, index), x);
            if (values[i] == null && !state.takesNulls()) {
                return null;
            }
        }
        return values;
    }

    /** Releases the memory of the values that the state has collected. */
    void release() {
        x.budget().release(chargedBytes);
        chargedBytes = 0;
    }
}
