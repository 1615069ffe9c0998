package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.spill.SpillMap;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.runtime.WriteBuffer.Change;
import io.nokv.fsmeta.txn.RowRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The part of a {@link WriteBuffer} that is in temporary files: the changes by key, and the undo records that savepoints need. Not thread-safe. */
@SuppressWarnings("EnumOrdinal") // The bytes never outlive the process.
final class SpilledChanges implements AutoCloseable {
    private static final int REPLACES = 1;
    private static final int HAS_VALUE = 2;
    private static final int MUST_BE_ABSENT = 4;
    private static final int CHECKED = 8;
    /** Marks the undo record of a {@link RowRun}, which has the run's last key instead of a change. */
    private static final int RANGE = 16;
    /** The map keeps an index entry in memory for each run of this size, instead of one for each of its small pages. */
    private static final int UNDO_RUN_BYTES = 64 << 10;
    private static final List<CounterRecord.Change> DELTA_KINDS = List.of(CounterRecord.Change.values());

    private final SpillMap changes;
    /** Runs of consecutive undo records, by the number of their first write. A record is a key, and the change that the key had before. */
    private final SpillMap undo;
    /** Null until a file has failed. The maps are then in an unknown state. */
    private @Nullable NokvException failure;

    SpilledChanges(TemporarySpace space, long cacheBytes) {
        this.changes = new SpillMap(space, cacheBytes);
        this.undo = new SpillMap(space, cacheBytes / 16);
    }

    void requireIntact() {
        if (failure != null) {
            throw new NokvException(failure.code(), "the transaction must be rolled back: " + failure.getMessage(),
                    failure);
        }
    }

    private NokvException failed(NokvException e) {
        failure = e;
        return e;
    }

    @Nullable
    Change get(byte[] key) {
        requireIntact();
        try {
            byte[] value = changes.get(key);
            return value == null ? null : decode(new ByteReader(value));
        } catch (NokvException e) {
            throw failed(e);
        }
    }

    Map.@Nullable Entry<byte[], Change> up(byte[] key, boolean inclusive) {
        requireIntact();
        try {
            return decode(changes.next(key, inclusive));
        } catch (NokvException e) {
            throw failed(e);
        }
    }

    Map.@Nullable Entry<byte[], Change> down(byte @Nullable [] key) {
        requireIntact();
        try {
            return decode(changes.previous(key));
        } catch (NokvException e) {
            throw failed(e);
        }
    }

    /** Adds runs, changes that may replace their rows, and the undo records of the writes from the number {@code firstWrite} on. */
    void add(Collection<RowRun> runs, Map<byte[], Change> more, List<WriteBuffer.Undo> records, int firstWrite) {
        requireIntact();
        ByteWriter out = new ByteWriter();
        try {
            for (RowRun rows : runs) {
                for (int i = 0; i < rows.size(); i++) {
                    put(rows.keys().get(i), BufferedRuns.changeAt(rows, i), out);
                }
            }
            more.forEach((key, change) -> put(key, change, out));
            ByteWriter run = new ByteWriter();
            for (int i = 0, first = 0; i < records.size(); i++) {
                WriteBuffer.Undo record = records.get(i);
                out.reset();
                if (record.run() != null) {
                    out.u8(RANGE).raw(record.run().keys().getLast());
                } else if (record.before() != null) {
                    encode(record.before(), out);
                }
                run.bytes(record.key()).bytes(out.toBytes());
                if (run.size() >= UNDO_RUN_BYTES || i == records.size() - 1) {
                    undo.put(undoKey(firstWrite + first), run.toBytes());
                    run.reset();
                    first = i + 1;
                }
            }
        } catch (NokvException e) {
            throw failed(e);
        }
    }

    private void put(byte[] key, Change change, ByteWriter out) {
        out.reset();
        changes.put(key, encode(change, out).toBytes());
    }

    /**
     * Undoes the writes with the numbers from {@code from} to before {@code to}, and returns how many keys have no change any more. A failure is
     * reported by every later call instead, because callers roll back while they handle another one.
     */
    int undo(int from, int to) {
        int removed = 0;
        try {
            for (int end = to; end > from && failure == null;) {
                Map.Entry<byte[], byte[]> run = Objects.requireNonNull(undo.previous(undoKey(end)),
                        "the mark was released");
                int first = ByteBuffer.wrap(run.getKey()).getInt();
                ByteReader in = new ByteReader(run.getValue());
                for (int write = first; write < from; write++) {
                    in.bytes();
                    in.bytes();
                }
                int keptBytes = run.getValue().length - in.remaining();
                int start = Math.max(first, from);
                removed += undoRecords(in, end - start);
                if (keptBytes == 0) {
                    undo.remove(run.getKey());
                } else {
                    undo.put(run.getKey(), Arrays.copyOf(run.getValue(), keptBytes));
                }
                end = start;
            }
        } catch (NokvException e) {
            failure = e;
        }
        return removed;
    }

    /** Applies the remaining records of a run, the last first. Returns how many keys have no change any more. */
    private int undoRecords(ByteReader run, int expected) {
        List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
        while (run.remaining() > 0) {
            records.add(Map.entry(run.bytes(), run.bytes()));
        }
        Invariant.check(records.size() == expected, "the mark was not released");
        int removed = 0;
        for (Map.Entry<byte[], byte[]> record : records.reversed()) {
            if (record.getValue().length == 0) {
                changes.remove(record.getKey());
                removed++;
            } else if (record.getValue()[0] == RANGE) {
                removed += removeRange(record.getKey(),
                        Arrays.copyOfRange(record.getValue(), 1, record.getValue().length));
            } else {
                changes.put(record.getKey(), record.getValue());
            }
        }
        return removed;
    }

    private int removeRange(byte[] first, byte[] last) {
        int removed = 0;
        for (Map.Entry<byte[], byte[]> next = changes.next(first, true); next != null
                && Arrays.compareUnsigned(next.getKey(), last) <= 0; next = changes.next(next.getKey(), false)) {
            changes.remove(next.getKey());
            removed++;
        }
        return removed;
    }

    void shrink() {
        requireIntact();
        try {
            changes.shrink();
            undo.shrink();
        } catch (NokvException e) {
            throw failed(e);
        }
    }

    private static byte[] undoKey(int write) {
        return new ByteWriter(Integer.BYTES).u32(write).finish();
    }

    /** Returns the changes in key order. */
    Iterator<Map.Entry<byte[], Change>> iterator() {
        requireIntact();
        Iterator<Map.Entry<byte[], byte[]>> entries = changes.entries().iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public Map.Entry<byte[], Change> next() {
                return Objects.requireNonNull(decode(entries.next()));
            }
        };
    }

    private static ByteWriter encode(Change change, ByteWriter out) {
        out.u8((change.replaces() ? REPLACES : 0) | (change.value() != null ? HAS_VALUE : 0)
                | (change.mustBeAbsent() ? MUST_BE_ABSENT : 0) | (change.checked() ? CHECKED : 0));
        if (change.value() != null) {
            out.bytes(change.value()).varint(change.ttlMillis());
        }
        for (CounterRecord.Delta delta : change.deltas()) {
            out.varint(delta.slot()).u8(delta.change().ordinal()).signedVarint(delta.operand()).u64(delta.min())
                    .u64(delta.max());
        }
        return out;
    }

    private static Map.@Nullable Entry<byte[], Change> decode(Map.@Nullable Entry<byte[], byte[]> entry) {
        return entry == null ? null : Map.entry(entry.getKey(), decode(new ByteReader(entry.getValue())));
    }

    private static Change decode(ByteReader in) {
        int flags = in.u8();
        byte[] value = (flags & HAS_VALUE) != 0 ? in.bytes() : null;
        long ttlMillis = value == null ? 0 : in.varint();
        List<CounterRecord.Delta> deltas = in.remaining() == 0 ? List.of() : new ArrayList<>();
        while (in.remaining() > 0) {
            deltas.add(new CounterRecord.Delta(in.varint(Integer.MAX_VALUE), DELTA_KINDS.get(in.u8()),
                    in.signedVarint(), in.u64(), in.u64()));
        }
        return new Change((flags & REPLACES) != 0, value, ttlMillis, (flags & MUST_BE_ABSENT) != 0,
                (flags & CHECKED) != 0,
                List.copyOf(deltas), deltas.isEmpty() ? null : new WriteBuffer.Beneath());
    }

    @Override
    public void close() {
        try (changes) {
            undo.close();
        }
    }
}
