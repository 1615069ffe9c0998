package io.nokv.fsmeta.record.table;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.record.Counters;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The counter record of one version of a table: its rows, and then the bytes of each key space. Every writer adds to it, and every change of the
 * definition deletes it. Additions conflict with a deletion but not with each other, so the row also orders writers and changes of the definition.
 */
public final class TableSize {
    private TableSize() {}

    public static byte[] encode(TableReader.Size size) {
        long[] slots = new long[1 + size.bytes().size()];
        slots[0] = size.rows();
        for (int i = 1; i < slots.length; i++) {
            slots[i] = size.bytes().get(i - 1);
        }
        return new CounterRecord(ValueHeader.of(RowKind.TABLE), slots).encode();
    }

    public static TableReader.Size decode(byte[] value, int spaces) {
        CounterRecord record = Counters.decode(value, RowKind.TABLE, 1 + spaces);
        return new TableReader.Size(record.slot(0), IntStream.rangeClosed(1, spaces).mapToObj(record::slot).toList());
    }

    /** Returns the deltas for writes to the key space at {@code position}. */
    public static List<Delta> added(int position, long entries, long bytes) {
        return position == 0
                ? List.of(Delta.add(0, entries), Delta.add(1, bytes))
                : List.of(Delta.add(1 + position, bytes));
    }
}
