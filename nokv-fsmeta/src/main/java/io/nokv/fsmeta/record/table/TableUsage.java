package io.nokv.fsmeta.record.table;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.fsmeta.record.Counters;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.ArrayList;
import java.util.List;

/**
 * The counter record of the bytes of all tables in a mount. It stores the room that is left instead of the usage, so that the bound of a writer's delta
 * does not depend on the limit.
 *
 * @param room negative if the limit was set below the usage
 */
public record TableUsage(long limit, long room) {
    public static final long UNLIMITED = 1L << 62;
    public static final TableUsage EMPTY = new TableUsage(UNLIMITED, UNLIMITED);

    private static final int LIMIT = 0;
    private static final int ROOM = 1;

    public long used() {
        return limit - room;
    }

    public TableUsage after(long newLimit, long growth) {
        return new TableUsage(newLimit, newLimit - used() - growth);
    }

    /** Returns the deltas that lead to {@link #after}. They fail if the growth does not fit, or if two changes of the limit overlap. */
    public List<Delta> deltas(long newLimit, long growth) {
        List<Delta> deltas = new ArrayList<>(2);
        if (newLimit != limit) {
            deltas.add(Delta.addBounded(LIMIT, newLimit - limit, newLimit, newLimit));
        }
        deltas.add(Delta.addBounded(ROOM, newLimit - limit - growth, growth > 0 ? 0 : Long.MIN_VALUE, Long.MAX_VALUE));
        return deltas;
    }

    public byte[] encode() {
        return new CounterRecord(ValueHeader.of(RowKind.TABLE), limit, room).encode();
    }

    public static TableUsage decode(byte[] value) {
        CounterRecord record = Counters.decode(value, RowKind.TABLE, 2);
        return new TableUsage(record.slot(LIMIT), record.slot(ROOM));
    }
}
