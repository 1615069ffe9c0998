package io.nokv.sql.exec.window;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Computes the window functions of one partition, row by row. It keeps no state for each row, so the partition may be larger than the memory. Only an
 * aggregate that collects its values, such as {@code array_agg}, needs memory for its frame.
 */
public final class PartitionEvaluator implements AutoCloseable {
    private static final int POINTERS_PER_CALL = 2;

    private final Window.Group group;
    private final PartitionRows rows;
    private final Execution x;
    private final FramePosition position;
    /** By call; null for a call that is no aggregate. */
    private final @Nullable FrameAggregate[] aggregates;
    private int next;

    public PartitionEvaluator(Window.Group group, PartitionRows rows, Execution x) {
        this.group = group;
        this.rows = rows;
        this.x = x;
        this.position = new FramePosition(group, rows, x);
        this.aggregates = new FrameAggregate[group.calls().size()];
        for (int call = 0; call < aggregates.length; call++) {
            if (group.calls().get(call).function() == Window.Function.AGGREGATE) {
                aggregates[call] = new FrameAggregate(group.calls().get(call), rows, pointer(call), x);
            }
        }
    }

    private static int pointer(int call) {
        return FramePosition.POINTERS + POINTERS_PER_CALL * call;
    }

    /** Moves to the next row and returns it, or null at the end of the partition. */
    public Object @Nullable [] advance() {
        if (next == rows.size()) {
            return null;
        }
        x.tick();
        position.moveTo(next++);
        return position.row();
    }

    /** Returns the result of one of the group's calls for the current row. */
    public @Nullable Object result(int call) {
        int size = rows.size();
        return switch (group.calls().get(call).function()) {
            case ROW_NUMBER -> position.index() + 1L;
            case RANK -> position.peersStart() + 1L;
            case DENSE_RANK -> position.peerGroup();
            case PERCENT_RANK -> size == 1 ? 0.0 : (double) position.peersStart() / (size - 1);
            case CUME_DIST -> (double) position.peersEnd() / size;
            case NTILE -> ntile(positive(call, 0, "NTILE"));
            case LAG -> shifted(call, -1);
            case LEAD -> shifted(call, 1);
            case FIRST_VALUE -> nth(call, 1L);
            case LAST_VALUE -> position.start() < position.end() ? valueAt(call, position.end() - 1) : null;
            case NTH_VALUE -> nth(call, positive(call, 1, "NTH_VALUE"));
            case AGGREGATE -> Objects.requireNonNull(aggregates[call]).over(position.start(), position.end());
        };
    }

    private @Nullable Object argument(int call, int index) {
        return group.calls().get(call).arguments().get(index).eval(position.row(), x);
    }

    /** Returns the first argument of a call for another row. */
    private @Nullable Object valueAt(int call, int row) {
        return group.calls().get(call).arguments().getFirst().eval(rows.get(pointer(call), row), x);
    }

    private long positive(int call, int index, String function) {
        Number value = (Number) argument(call, index);
        if (value == null || value.longValue() < 1) {
            throw SqlState.INVALID_PARAMETER.failure("argument of " + function + " must be 1 or more: " + value);
        }
        return value.longValue();
    }

    private @Nullable Object nth(int call, long number) {
        return number > position.end() - position.start()
                ? null
                : valueAt(call, (int) (position.start() + number - 1));
    }

    private Long ntile(long tiles) {
        int index = position.index();
        long small = rows.size() / tiles;
        long large = rows.size() % tiles;
        long inLarge = large * (small + 1);
        return 1 + (index < inLarge ? index / (small + 1) : large + (index - inLarge) / Math.max(1, small));
    }

    private @Nullable Object shifted(int call, int direction) {
        int arguments = group.calls().get(call).arguments().size();
        Object offset = arguments > 1 ? argument(call, 1) : (Object) 1L;
        if (offset == null) {
            return null;
        }
        long at = position.index() + direction * ((Number) offset).longValue();
        if (at >= 0 && at < rows.size()) {
            return valueAt(call, (int) at);
        }
        return arguments > 2 ? argument(call, 2) : null;
    }

    @Override
    public void close() {
        for (FrameAggregate aggregate : aggregates) {
            if (aggregate != null) {
                aggregate.release();
            }
        }
    }
}
