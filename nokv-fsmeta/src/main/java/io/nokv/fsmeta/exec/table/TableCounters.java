package io.nokv.fsmeta.exec.table;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.txn.Txn;

/**
 * The allocation of ids and sequence values. It reserves each block in a durable transaction of its own before it hands out a number, so no number
 * repeats after a crash or on another node. Thread-safe.
 */
public final class TableCounters {
    /** The blocks of a sequence double from the first size to the second, so that a restart skips few values of a quiet table. */
    private static final int MIN_BLOCK = 32;
    private static final int MAX_BLOCK = 65_536;
    private static final long CACHE_BYTES = 1 << 20;
    private static final int ENTRY_BYTES = 64;

    private record Sequence(long mount, long id) {}

    private static final class Block {
        long next;
        long end;
        int size = MIN_BLOCK;
    }

    private final Attempts attempts;
    private final BoundedCache<Sequence, Block> blocks = new BoundedCache<>(CACHE_BYTES, (_, _) -> ENTRY_BYTES);

    public TableCounters(Attempts attempts) {
        this.attempts = attempts;
    }

    /** Reserves {@code count} consecutive ids, and returns the first. */
    long reserveIds(long mount, long count) {
        byte[] key = TableKeys.part(mount, TableKeys.IDS);
        return attempts.runContended(txn -> {
            byte[] row = txn.get(key);
            long first = row == null ? 1 : NamespaceReads.decoded(key, row, v -> NumberRecord.decode(v, RowKind.TABLE));
            txn.put(key, NumberRecord.encode(RowKind.TABLE, Math.addExact(first, count)));
            return first;
        }).value();
    }

    /** Returns the next values of a committed sequence. */
    long[] next(long mount, StoredTable table, long sequence, int count) {
        long[] values = new long[count];
        int taken = 0;
        Block block;
        int spare;
        synchronized (this) {
            Sequence id = new Sequence(mount, sequence);
            block = blocks.get(id);
            if (block == null) {
                block = new Block();
                blocks.put(id, block);
            }
            while (taken < count && block.next < block.end) {
                values[taken++] = block.next++;
            }
            if (taken == count) {
                return values;
            }
            spare = block.size;
        }
        long wanted = (long) count - taken + spare;
        long next = attempts.runContended(txn -> advance(txn, TableKeys.data(mount, sequence), table, wanted)).value();
        while (taken < count) {
            values[taken++] = next++;
        }
        synchronized (this) {
            // Another thread may have reserved a later block meanwhile.
            if (next >= block.end) {
                block.next = next;
                block.end = next + spare;
                block.size = Math.min(MAX_BLOCK, 2 * spare);
            }
        }
        return values;
    }

    /** Advances a sequence in {@code txn}, and returns the first of the values. */
    static long advance(Txn txn, byte[] key, StoredTable table, long count) {
        byte[] row = txn.get(key);
        if (row == null) {
            throw StoredTableReader.changed(table);
        }
        long first = NamespaceReads.decoded(key, row, value -> NumberRecord.decode(value, RowKind.TABLE_DATA));
        txn.put(key, NumberRecord.encode(RowKind.TABLE_DATA, Math.addExact(first, count)));
        return first;
    }
}
