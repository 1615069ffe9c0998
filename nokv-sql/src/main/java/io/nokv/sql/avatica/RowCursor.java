package io.nokv.sql.avatica;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.expr.Values;
import io.nokv.sql.limit.RowMemory;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.calcite.avatica.Meta;

/**
 * A result on its way to the client, frame by frame. Holds one row of look-ahead and, while there is room, the frame sent
 * last, so that a fetch whose answer was lost can be repeated; never the rest. Used under its connection's turn.
 */
final class RowCursor implements AutoCloseable {
    /** The rows of the first frame if the client does not choose. */
    static final int DEFAULT_FRAME_ROWS = 1_000;
    /** Most rows of a frame. */
    static final int MAX_FRAME_ROWS = 5_000;
    /** The later frames of a query grow up to this size, if the client does not choose. */
    static final int MAX_GROWN_FRAME_ROWS = 20_000;
    private static final int GROWTH_FACTOR = 4;
    /** A frame ends with the row that reaches this estimate of its size. */
    static final int MAX_FRAME_BYTES = 1 << 20;
    /** The heap that a value takes besides its bytes. */
    private static final long CELL_BYTES = 24;

    private final SqlResult result;
    private final boolean isOfChange;
    private final boolean mayGrow;
    private final MemoryPool kept;
    /** The failure that ended a grown frame, and that the next fetch reports. Null if there is none. */
    private RuntimeException failure;
    private Object[] ahead;
    private boolean ended;
    private long position;
    /** Null also when there was no room for it. */
    private Meta.Frame last;
    private long lastBytes;

    /**
     * @param isOfChange whether the rows are those of a change or claim that may have committed; a lack of memory then does not fail them
     * @param mayGrow whether reading ahead has no side effects
     */
    RowCursor(SqlResult result, boolean isOfChange, boolean mayGrow, MemoryPool kept) {
        this.mayGrow = mayGrow;
        this.isOfChange = isOfChange;
        this.result = result;
        this.kept = kept;
    }

    /** 0 and below mean "as you like": Spark asks for 0 and must not get an empty table. */
    static int clamp(int wanted) {
        return wanted <= 0 ? DEFAULT_FRAME_ROWS : Math.min(wanted, MAX_FRAME_ROWS);
    }

    boolean ended() {
        return ended;
    }

    /** The frame that starts at {@code offset}: the next one, or the last one again. */
    Meta.Frame frame(long offset, int wantedRows) {
        if (offset != position) {
            if (last != null && offset == last.offset) {
                return last;
            }
            throw Failures.of("24000", "BAD_OFFSET",
                    "cannot fetch row " + offset + ": rows before " + position + " were already sent");
        }
        if (failure != null) {
            throw failure;
        }
        boolean grows = mayGrow && wantedRows <= 0 && position > 0;
        int limit = grows
                ? Math.clamp(GROWTH_FACTOR * position, DEFAULT_FRAME_ROWS, MAX_GROWN_FRAME_ROWS)
                : clamp(wantedRows);
        List<Object> rows = new ArrayList<>(Math.min(limit, 256));
        long bytes = 0;
        Reservation memory = RequestContext.current().responseMemory();
        Object[] row = ahead != null ? ahead : advance();
        ahead = null;
        while (row != null) {
            long more = weight(row);
            if (memory != null && !memory.tryResize(RowMemory.ENCODING_COPIES * (bytes + more))) {
                if (!rows.isEmpty()) {
                    break;
                }
                if (!isOfChange) {
                    throw memory.pool().exhausted(RowMemory.ENCODING_COPIES * more);
                }
                memory.overdraw(RowMemory.ENCODING_COPIES * more);
            }
            rows.add(Arrays.asList(row));
            bytes += more;
            try {
                row = advance();
            } catch (RuntimeException e) {
                if (!grows || rows.size() <= DEFAULT_FRAME_ROWS) {
                    throw e;
                }
                // The client receives the same rows before the error as with frames of the default size.
                rows.subList((rows.size() - 1) / DEFAULT_FRAME_ROWS * DEFAULT_FRAME_ROWS, rows.size()).clear();
                failure = e;
                row = null;
            }
            if (rows.size() >= limit || bytes >= MAX_FRAME_BYTES) {
                break;
            }
        }
        if (!ended && failure == null) {
            result.pause();
        }
        ahead = row;
        position += rows.size();
        Meta.Frame frame = new Meta.Frame(offset, ended, rows);
        forgetLast();
        long heapBytes = bytes + (rows.isEmpty() ? 0 : CELL_BYTES * rows.size() * ((List<?>) rows.getFirst()).size());
        // The first frame of a complete result is not fetched again.
        if (!(ended && offset == 0) && kept.tryReserve(heapBytes)) {
            last = frame;
            lastBytes = heapBytes;
        }
        return frame;
    }

    private void forgetLast() {
        kept.release(lastBytes);
        lastBytes = 0;
        last = null;
    }

    private Object[] advance() {
        if (ended) {
            return null;
        }
        Object[] row = result.next();
        if (row == null) {
            ended = true;
            result.close();
        }
        return row;
    }

    private static long weight(Object[] row) {
        long sum = 0;
        for (Object value : row) {
            sum += switch (value) {
                case null -> 4;
                case String s -> Math.max(8L + s.length(), Values.weightIfLarge(s));
                case byte[] b -> 8L + b.length;
                case BigDecimal d -> 8L + d.precision();
                default -> 12;
            };
        }
        return sum;
    }

    @Override
    public void close() {
        ended = true;
        ahead = null;
        forgetLast();
        result.close();
    }
}
