package io.nokv.sql.exec.window;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.expr.Values;
import java.util.Objects;

/**
 * The current row of a partition, its peers and its frame. Peers are rows that are equal in the window's order. Each position is computed only when a
 * function asks for it. A range of rows includes its start and excludes its end.
 */
final class FramePosition {
    private static final int CURRENT_POINTER = 0;
    private static final int PEERS_POINTER = 1;
    private static final int START_POINTER = 2;
    private static final int END_POINTER = 3;
    /** The number of {@linkplain PartitionRows#get pointers} that this class uses. */
    static final int POINTERS = 4;

    private final Window.Group group;
    private final PartitionRows rows;
    private final Execution x;
    private int index;
    private Object[] row = {};
    private int peersStart;
    private int peersEnd;
    private long peerGroups;
    private int start;
    private int end;
    private boolean hasFrame;
    /** The numbers of peer groups before the start and before the end of a GROUPS frame. */
    private final long[] groupsBefore = new long[2];

    FramePosition(Window.Group group, PartitionRows rows, Execution x) {
        this.group = group;
        this.rows = rows;
        this.x = x;
    }

    /** Moves forward to a row. */
    void moveTo(int newIndex) {
        index = newIndex;
        row = rows.get(CURRENT_POINTER, newIndex);
        hasFrame = false;
    }

    int index() {
        return index;
    }

    Object[] row() {
        return row;
    }

    int peersStart() {
        findPeers();
        return peersStart;
    }

    int peersEnd() {
        findPeers();
        return peersEnd;
    }

    /** Returns the number of the current row's group of peers, from 1. */
    long peerGroup() {
        findPeers();
        return peerGroups;
    }

    private void findPeers() {
        while (peersEnd <= index) {
            peersStart = peersEnd;
            peerGroups++;
            Object[] first = peersStart == index ? row : rows.get(PEERS_POINTER, peersStart);
            peersEnd = group.order().keys().isEmpty() ? rows.size() : peersStart + 1;
            while (peersEnd < rows.size() && group.order().compare(first, rows.get(PEERS_POINTER, peersEnd)) == 0) {
                x.tick();
                peersEnd++;
            }
        }
    }

    int start() {
        findFrame();
        return start;
    }

    /** Returns the end of the frame, which is its start if the frame is empty. */
    int end() {
        findFrame();
        return Math.max(start, end);
    }

    private void findFrame() {
        if (!hasFrame) {
            start = edge(group.frame().low(), true);
            end = edge(group.frame().high(), false);
            hasFrame = true;
        }
    }

    private int edge(Window.Bound bound, boolean isStart) {
        boolean byRows = group.frame().rows();
        return switch (bound.edge()) {
            case START -> 0;
            case END -> rows.size();
            case CURRENT -> byRows ? index + (isStart ? 0 : 1) : peerEdge(isStart);
            case BEFORE,
                    AFTER ->
                byRows
                        ? rowsEdge(bound, isStart)
                        : group.frame().keyType() == null ? groupsEdge(bound, isStart) : rangeEdge(bound, isStart);
        };
    }

    private int peerEdge(boolean isStart) {
        return isStart ? peersStart() : peersEnd();
    }

    private int rowsEdge(Window.Bound bound, boolean isStart) {
        long count = Math.min(Integer.MAX_VALUE, ((Number) offset(bound, Column.Type.BIGINT)).longValue());
        long at = index + (bound.edge() == Window.Edge.BEFORE ? -count : count) + (isStart ? 0 : 1);
        return Math.clamp(at, 0, rows.size());
    }

    /** Moves an edge forward by whole groups of peers. */
    private int groupsEdge(Window.Bound bound, boolean isStart) {
        long count = Math.min(Integer.MAX_VALUE, ((Number) offset(bound, Column.Type.BIGINT)).longValue());
        long wanted = peerGroup() + (bound.edge() == Window.Edge.BEFORE ? -count : count) - (isStart ? 1 : 0);
        int side = isStart ? 0 : 1;
        int pointer = isStart ? START_POINTER : END_POINTER;
        int at = isStart ? start : end;
        for (; at < rows.size() && groupsBefore[side] < wanted; groupsBefore[side]++) {
            Object[] first = rows.get(pointer, at);
            do {
                x.tick();
                at++;
            } while (at < rows.size() && group.order().compare(first, rows.get(pointer, at)) == 0);
        }
        return at;
    }

    /** Finds an edge by moving forward from that of an earlier row. The offset is the same for all rows. */
    private int rangeEdge(Window.Bound bound, boolean isStart) {
        RowOrder.Key key = group.order().keys().getFirst();
        Column.Type type = Objects.requireNonNull(group.frame().keyType());
        Object offset = offset(bound, type);
        if (row[key.field()] == null) {
            return peerEdge(isStart);
        }
        boolean subtract = (bound.edge() == Window.Edge.BEFORE) != key.descending();
        Object limit = RangeArithmetic.shift(type, row[key.field()], offset, subtract, x.zone());
        int at = isStart ? start : end;
        for (; at < rows.size(); at++) {
            x.tick();
            Object value = rows.get(isStart ? START_POINTER : END_POINTER, at)[key.field()];
            int order = value == null
                    ? key.nullsFirst() ? -1 : 1
                    : (key.descending() ? -1 : 1) * Values.compare(RangeArithmetic.comparable(type, value), limit);
            if (isStart ? order >= 0 : order > 0) {
                break;
            }
        }
        return at;
    }

    private Object offset(Window.Bound bound, Column.Type keyType) {
        Object value = bound.offset().eval(row, x);
        if (value == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the offset of a window frame must not be NULL");
        }
        if (RangeArithmetic.isInvalid(keyType, value)) {
            throw SqlState.INVALID_FRAME_OFFSET.failure("the offset of a window frame must not be negative: " + value);
        }
        return value;
    }
}
