package io.nokv.sql.exec.scan;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.exec.IndexOrder;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.table.KeyCodec;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The entries of an index in an order that no single pass yields, such as {@code priority DESC, id}. It seeks the next value of the first key, and
 * then reads the entries with that value in the order of the other keys.
 */
final class MixedOrderCursor implements TableReader.Cursor {
    private static final byte[] NULL_KEY = {(byte) KeyCodec.NULL};

    /** The reads of one index. */
    interface Entries {
        TableReader.Cursor scan(List<PathRange> ranges, boolean backward);

        /** Returns the bytes of the first columns in the key of the cursor's current entry. */
        byte[] prefix(TableReader.Cursor entry, int columns);
    }

    private record Pending(List<PathRange> ranges, IndexOrder order) {}

    private final Entries entries;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private TableReader.Cursor current;

    MixedOrderCursor(Entries entries, List<PathRange> ranges, IndexOrder order) {
        this.entries = entries;
        this.current = entries.scan(List.of(), false);
        pending.push(new Pending(ranges, order));
    }

    @Override
    public boolean next() {
        while (!current.next()) {
            Pending next = pending.poll();
            if (next == null) {
                return false;
            }
            if (next.order.isUniform()) {
                current.close();
                current = entries.scan(next.ranges, next.order.startsBackward());
            } else {
                split(next.ranges, next.order);
            }
        }
        return true;
    }

    /** Separates either the NULLs of the first key, or its next value, from the other entries. */
    private void split(List<PathRange> ranges, IndexOrder order) {
        RowOrder.Key key = order.keys().getFirst();
        try (TableReader.Cursor first = entries.scan(ranges, key.descending())) {
            if (!first.next()) {
                return;
            }
            if (key.nullsFirst() != key.descending()) {
                byte[] nulls = Bytes.concat(entries.prefix(first, key.field()), NULL_KEY);
                pushHalves(ranges, nulls, key.nullsFirst(), order.withStoredNulls(), order.withStoredNulls());
            } else {
                byte[] value = entries.prefix(first, key.field() + 1);
                pushHalves(ranges, key.descending() ? value : Bytes.prefixEnd(value), key.descending(), order.rest(),
                        order);
            }
        }
    }

    private void pushHalves(List<PathRange> ranges, byte[] border, boolean upperFirst, IndexOrder ofFirst,
            IndexOrder ofSecond) {
        List<PathRange> lower = PathRange.intersection(ranges, List.of(new PathRange(Bytes.EMPTY, border)));
        List<PathRange> upper = PathRange.intersection(ranges, List.of(new PathRange(border, null)));
        pending.push(new Pending(upperFirst ? lower : upper, ofSecond));
        pending.push(new Pending(upperFirst ? upper : lower, ofFirst));
    }

    @Override
    public byte[] key() {
        return current.key();
    }

    @Override
    public byte[] value() {
        return current.value();
    }

    @Override
    public void close() {
        current.close();
    }
}
