package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.txn.RowRun;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.percolator.Mutation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What a transaction means to do, one {@link Change} a key, undoable to any earlier point. Not thread-safe. */
final class WriteBuffer implements BufferedWrites {
    static final int MAX_KEY_BYTES = 4 << 10;
    static final int MAX_VALUE_BYTES = 1 << 20;
    /** A commit holds each key and value in the buffer and in its batch. */
    static final int COMMIT_COPIES = 2;
    private static final int USUAL_WRITE_BYTES = 160;
    /** The estimated size of a write without its key and value: the tree node, the change, the undo record, and its share of events and totals. */
    private static final int WRITE_OVERHEAD_BYTES = 200;

    /**
     * What is to be done to one key.
     *
     * @param replaces whether {@code value} (null: delete) replaces the row
     * @param ttlMillis of a replacing value; 0: it stays
     * @param mustBeAbsent the stored row has to be absent
     * @param checked the stored row has to be unchanged, also by others' deltas
     * @param deltas not empty: changes the stored record, or finds nothing after a delete
     * @param beneath the stored record, with deltas only
     */
    record Change(boolean replaces, byte[] value, long ttlMillis, boolean mustBeAbsent, boolean checked,
            List<CounterRecord.Delta> deltas, Beneath beneath) {
        static final Change NOTHING = new Change(false, null, 0, false, false, List.of(), null);

        private Change replacing(byte[] newValue, long newTtlMillis, boolean absent) {
            return new Change(true, newValue, newTtlMillis, absent, checked, List.of(), null);
        }

        private Change adding(List<CounterRecord.Delta> more) {
            return new Change(replaces, null, 0, mustBeAbsent, checked, joined(deltas, more),
                    beneath == null ? new Beneath() : beneath);
        }

        /** Returns whether the commit has nothing to do for the key, because its write was discarded. */
        boolean isDiscarded() {
            return !replaces && !checked && deltas.isEmpty();
        }

        /** Whether a reader of this transaction sees something else than what is stored. */
        boolean shows() {
            return replaces || !deltas.isEmpty();
        }

        /** What a reader of this transaction sees over {@code stored}; either may be null for no row. */
        byte[] over(byte[] stored) {
            if (replaces) {
                return value == null ? null : value.clone();
            }
            if (deltas.isEmpty() || stored == null) {
                return stored;
            }
            return CounterRecord.decode(stored).applyUnbounded(deltas).encode();
        }

        /** A delta to a row that this transaction deleted: the commit finds nothing. */
        boolean isHopeless() {
            return replaces && !deltas.isEmpty();
        }

        /** Appends the mutation of this change, unless it is discarded. */
        void addTo(List<Mutation> mutations, byte[] key) {
            if (!isDiscarded()) {
                mutations.add(toMutation(key));
            }
        }

        Mutation toMutation(byte[] key) {
            if (!replaces) {
                return deltas.isEmpty() ? new Mutation.Check(key) : new Mutation.Add(key, deltas, checked);
            }
            if (value == null) {
                return mustBeAbsent ? new Mutation.CheckAbsent(key) : new Mutation.Delete(key);
            }
            return mustBeAbsent ? new Mutation.Insert(key, value, ttlMillis) : new Mutation.Put(key, value, ttlMillis);
        }
    }

    /** The stored row under deltas: read once, for it stays the same as long as the version of the transaction. */
    static final class Beneath {
        private View readFrom;
        private byte[] value;

        byte[] value(RecentRows recent, View stored, byte[] key) {
            if (readFrom != stored) {
                value = recent.value(stored, key);
                readFrom = stored;
            }
            return value;
        }
    }

    /** @param run the run that begins at {@code key}, or null for a single write */
    record Undo(byte[] key, Change before, @Nullable RowRun run) {}

    private final TreeMap<byte[], Change> changes = new TreeMap<>(Bytes.ORDER);
    /** A change in {@link #changes} replaces the row of a run. A run's range has no spilled change. */
    private final BufferedRuns runs = new BufferedRuns();
    private final List<Undo> undo = new ArrayList<>();
    private long changeCount;
    /** Null unless writes were spilled. A change in memory replaces the spilled one of its key. */
    private @Nullable SpilledChanges spilled;
    /** The number of writes before those in {@link #undo}. */
    private int spilledWrites;
    /** The number of keys, in memory or spilled. */
    private int size;
    /** The bytes written since the last spill, including those that were overwritten. */
    private long writtenBytes;
    /** The size of the keys and values of the changes in memory. */
    private long bytes;
    private boolean staged;
    /** False as long as no change has been {@linkplain Change#isHopeless hopeless}. */
    private boolean mayBeHopeless;
    private @Nullable FrozenWrites frozen;
    /** Null until a scan has passed many deletions. */
    private @Nullable DeletedHeads heads;
    /** The instances of {@link io.nokv.fsmeta.txn.Txn#memo}, or null. */
    private @Nullable Map<Class<?>, Object> memos;

    private void change(byte[] key, UnaryOperator<Change> change) {
        if (key.length == 0 || key.length > MAX_KEY_BYTES) {
            throw NokvException
                    .invalid("key length must be between 1 and " + MAX_KEY_BYTES + " bytes, not " + key.length);
        }
        byte[] own = key.clone();
        changeCount++;
        changes.compute(own, (_, inMemory) -> {
            Change before = inMemory == null ? inRunOrSpilled(own) : inMemory;
            Invariant.check(!staged || before == inMemory, "a staged key is not written again");
            Change after = change.apply(before == null ? Change.NOTHING : before);
            if (after.value != null && after.value.length > MAX_VALUE_BYTES) {
                throw NokvException.invalid("value of " + after.value.length + " bytes for key " + Bytes.show(key)
                        + " exceeds the limit of " + MAX_VALUE_BYTES + " bytes");
            }
            if (frozen != null) {
                frozen.beforeWrite(own, before);
            }
            if (heads != null && (!after.replaces || after.value != null)) {
                heads.written(own);
            }
            undo.add(new Undo(own, before, null));
            mayBeHopeless |= after.isHopeless();
            size += before == null ? 1 : 0;
            bytes += bytesOf(own, after) - bytesOf(own, inMemory);
            writtenBytes += own.length + (after.value == null ? 0 : after.value.length);
            return after;
        });
    }

    /** Adds a run as one write. Returns false, with nothing changed, if its range has other changes or a row is too large. */
    boolean tryAdd(RowRun run) {
        byte[] first = run.keys().getFirst();
        Map.Entry<byte[], Change> next = up(first, true);
        if (staged || first.length == 0 || runs.overlaps(run)
                || (next != null && Bytes.ORDER.compare(next.getKey(), run.keys().getLast()) <= 0)) {
            return false;
        }
        for (int i = 0; i < run.size(); i++) {
            if (run.keys().get(i).length > MAX_KEY_BYTES || run.values().get(i).length > MAX_VALUE_BYTES) {
                return false;
            }
        }
        if (frozen != null) {
            frozen.beforeWrite(run);
        }
        if (heads != null) {
            run.keys().forEach(heads::written);
        }
        runs.add(run);
        undo.add(new Undo(first, null, run));
        count(run, 1);
        return true;
    }

    private void count(RowRun run, int sign) {
        long runBytes = 0;
        for (int i = 0; i < run.size(); i++) {
            runBytes += run.keys().get(i).length + run.values().get(i).length;
        }
        changeCount++;
        size += sign * run.size();
        bytes += sign * runBytes;
        writtenBytes += sign * runBytes;
    }

    private @Nullable Change inRunOrSpilled(byte[] key) {
        Change inRun = runs.get(key);
        return inRun == null && spilled != null ? spilled.get(key) : inRun;
    }

    private static int bytesOf(byte[] key, @Nullable Change change) {
        return change == null ? 0 : key.length + (change.value == null ? 0 : change.value.length);
    }

    /** Returns the size of the keys and values of the changes in memory. */
    long bytes() {
        return bytes;
    }

    void put(byte[] key, byte[] value, long ttlMillis) {
        change(key, before -> before.replacing(value.clone(), ttlMillis, before.mustBeAbsent));
    }

    void insert(byte[] key, byte[] value) {
        change(key, before -> {
            boolean afterDelete = before.replaces && before.value == null;
            return before.replacing(value.clone(), 0, !afterDelete || before.mustBeAbsent);
        });
    }

    void delete(byte[] key) {
        change(key, before -> before.replacing(null, 0, before.mustBeAbsent));
    }

    void discard(byte[] key) {
        change(key, _ -> Change.NOTHING);
    }

    void check(byte[] key) {
        change(key, before -> new Change(before.replaces, before.value, before.ttlMillis, before.mustBeAbsent, true,
                before.deltas, before.beneath));
    }

    void add(byte[] key, List<CounterRecord.Delta> deltas) {
        change(key, before -> before.replaces && before.value != null
                ? before.replacing(changed(key, before.value, deltas), before.ttlMillis, before.mustBeAbsent)
                : before.adding(deltas));
    }

    private static byte[] changed(byte[] key, byte[] own, List<CounterRecord.Delta> deltas) {
        CounterRecord record = CounterRecord.decode(own);
        for (CounterRecord.Delta delta : deltas) {
            record = record.apply(delta);
            if (record == null) {
                throw NokvException.invalid(
                        "the counter update " + delta + " exceeds the bounds of the counter at key "
                                + Bytes.show(key)
                                + ", which this transaction wrote");
            }
        }
        return record.encode();
    }

    /** As few deltas as do the same: a record that a transaction adds to ten thousand times has no more than one of a slot. */
    private static List<CounterRecord.Delta> joined(List<CounterRecord.Delta> first, List<CounterRecord.Delta> then) {
        if (first.isEmpty() && haveDistinctSlots(then)) {
            return List.copyOf(then);
        }
        List<CounterRecord.Delta> all = new ArrayList<>(first.size() + then.size());
        all.addAll(first);
        for (CounterRecord.Delta delta : then) {
            int last = all.size() - 1;
            while (last >= 0 && all.get(last).slot() != delta.slot()) {
                last--;
            }
            CounterRecord.Delta both = last < 0 ? null : all.get(last).then(delta);
            if (both == null) {
                all.add(delta);
            } else {
                all.set(last, both);
            }
        }
        return List.copyOf(all);
    }

    private static boolean haveDistinctSlots(List<CounterRecord.Delta> deltas) {
        long slots = 0;
        for (int i = 0; i < deltas.size(); i++) {
            slots |= 1L << deltas.get(i).slot();
        }
        return Long.bitCount(slots) == deltas.size();
    }

    /** Returns the writes as they are now. Until the result is closed, the buffer must not be rolled back to an earlier mark. */
    FrozenWrites freeze() {
        Invariant.check(frozen == null, "a transaction has one frozen view at a time");
        frozen = new FrozenWrites(this);
        return frozen;
    }

    void unfreeze(FrozenWrites closed) {
        frozen = closed.equals(frozen) ? null : frozen;
    }

    @Override
    public Change get(byte[] key) {
        Change own = changes.isEmpty() ? null : changes.get(key);
        return own == null ? inRunOrSpilled(key) : own;
    }

    @Override
    public Map.Entry<byte[], Change> up(byte[] key, boolean inclusive) {
        Map.Entry<byte[], Change> own = changes.isEmpty()
                ? null
                : inclusive ? changes.ceilingEntry(key) : changes.higherEntry(key);
        own = nearer(own, runs.up(key, inclusive), 1);
        return spilled == null ? own : nearer(own, spilled.up(key, inclusive), 1);
    }

    @Override
    public Map.Entry<byte[], Change> down(byte[] key) {
        Map.Entry<byte[], Change> own = changes.isEmpty()
                ? null
                : key == null ? changes.lastEntry() : changes.lowerEntry(key);
        own = nearer(own, runs.down(key), -1);
        return spilled == null ? own : nearer(own, spilled.down(key), -1);
    }

    private static Map.Entry<byte[], Change> nearer(Map.Entry<byte[], Change> own, Map.Entry<byte[], Change> older,
            int direction) {
        return older == null || own != null && direction * Bytes.ORDER.compare(own.getKey(), older.getKey()) <= 0
                ? own
                : older;
    }

    /** Returns whether memory holds more than about {@code maxWrites} writes. The limit is lower after the first spill. */
    boolean isFull(int maxWrites) {
        long limit = spilled == null ? maxWrites : Math.ceilDiv(maxWrites, 8);
        return undo.size() + runs.rows() >= limit || writtenBytes >= limit * USUAL_WRITE_BYTES;
    }

    /** Moves the changes to temporary files, with the undo records from {@code oldestMark} on. */
    void spill(int oldestMark, Supplier<SpilledChanges> files) {
        spilled = spilled == null ? files.get() : spilled;
        int dropped = Math.clamp((long) oldestMark - spilledWrites, 0, undo.size());
        spilled.add(runs.all(), changes, undo.subList(dropped, undo.size()), spilledWrites + dropped);
        if (frozen != null) {
            frozen.spill(files);
        }
        spilledWrites = mark();
        changes.clear();
        runs.clear();
        undo.clear();
        writtenBytes = 0;
        bytes = 0;
    }

    /** Returns the estimated size of the writes in memory, while they are committed. */
    long heapBytes() {
        return (long) WRITE_OVERHEAD_BYTES * (Math.max(undo.size(), changes.size()) + runs.rows())
                + COMMIT_COPIES * writtenBytes;
    }

    /** Reduces the memory of the spilled writes to a minimum. */
    void shrinkCache() {
        if (spilled != null) {
            spilled.shrink();
        }
    }

    boolean isSpilled() {
        return spilled != null;
    }

    /** Spills all changes and returns them. Afterwards {@link #toMutations} has only later changes, which must be of other keys. */
    SpilledChanges stage() {
        SpilledChanges all = Objects.requireNonNull(spilled);
        spill(Integer.MAX_VALUE, () -> all);
        staged = true;
        return all;
    }

    /** Permits changes of the staged keys again, after the store has dropped them. */
    void unstage() {
        staged = false;
    }

    /** A key whose delta can find nothing, or null. */
    byte[] hopelessKey() {
        if (!mayBeHopeless) {
            return null;
        }
        for (Map.Entry<byte[], Change> entry : changes.entrySet()) {
            if (entry.getValue().isHopeless()) {
                return entry.getKey();
            }
        }
        return null;
    }

    /** Returns the changes in memory, by key. */
    List<Mutation> toMutations() {
        List<Mutation> mutations = new ArrayList<>(changes.size() + runs.rows());
        Iterator<Map.Entry<byte[], Change>> singles = changes.entrySet().iterator();
        Map.Entry<byte[], Change> single = singles.hasNext() ? singles.next() : null;
        for (RowRun run : runs.all()) {
            for (int i = 0; i < run.size(); i++) {
                byte[] key = run.keys().get(i);
                int order = 1;
                while (single != null && order != 0 && (order = Bytes.ORDER.compare(single.getKey(), key)) <= 0) {
                    single.getValue().addTo(mutations, single.getKey());
                    single = singles.hasNext() ? singles.next() : null;
                }
                if (order != 0) {
                    BufferedRuns.changeAt(run, i).addTo(mutations, key);
                }
            }
        }
        for (; single != null; single = singles.hasNext() ? singles.next() : null) {
            single.getValue().addTo(mutations, single.getKey());
        }
        return mutations;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long changeCount() {
        return changeCount;
    }

    int mark() {
        return Math.addExact(spilledWrites, undo.size());
    }

    /** INVALID_ARGUMENT for a mark that was not given, or was rolled back before. */
    void rollbackTo(int mark) {
        if (mark < 0 || mark > mark()) {
            throw NokvException.invalid(
                    "cannot roll back: there is no savepoint " + mark + " in a transaction of " + mark() + " writes");
        }
        Invariant.check(!staged, "a staged transaction is not rolled back to a mark");
        if (mark < mark()) {
            dropDerived();
        }
        if (mark == 0 && spilled != null) {
            clear();
            return;
        }
        while (!undo.isEmpty() && mark() > mark) {
            Undo last = undo.removeLast();
            if (last.run != null) {
                undo(last.run);
                continue;
            }
            changeCount++;
            byte[] undone = changes.get(last.key).value;
            writtenBytes -= last.key.length + (undone == null ? 0 : undone.length);
            if (last.before == null) {
                bytes -= bytesOf(last.key, changes.remove(last.key));
                size--;
            } else {
                bytes += bytesOf(last.key, last.before) - bytesOf(last.key, changes.put(last.key, last.before));
            }
        }
        if (spilled != null && mark < spilledWrites) {
            // The changes that remain in memory equal the spilled changes, and would hide their rollback.
            changes.clear();
            bytes = 0;
            changeCount++;
            size -= spilled.undo(mark, spilledWrites);
            spilledWrites = mark;
        }
    }

    private void undo(RowRun run) {
        // Undoing a later write of one of its keys has left a copy of the run's row.
        Map<byte[], Change> copies = changes.subMap(run.keys().getFirst(), true, run.keys().getLast(), true);
        copies.forEach((key, copy) -> bytes -= bytesOf(key, copy));
        copies.clear();
        runs.remove(run);
        count(run, -1);
    }

    void releaseMarks() {
        undo.clear();
    }

    /** Keys that were changed since, each once. */
    List<byte[]> changedSince(int mark) {
        TreeSet<byte[]> keys = new TreeSet<>(Bytes.ORDER);
        undo.subList(mark - spilledWrites, undo.size())
                .forEach(write -> keys.addAll(write.run == null ? List.of(write.key) : write.run.keys()));
        return List.copyOf(keys);
    }

    /** Forgets everything. */
    void clear() {
        dropDerived();
        changeCount++;
        changes.clear();
        runs.clear();
        undo.clear();
        size = 0;
        spilledWrites = 0;
        writtenBytes = 0;
        bytes = 0;
        SpilledChanges files = spilled;
        spilled = null;
        if (files != null) {
            files.close();
        }
    }

    /** Returns the key at which a forward scan of a range can start, because no row before it is visible. */
    byte[] scanStart(byte[] from, byte @Nullable [] to) {
        return heads == null ? from : heads.start(from, to);
    }

    /** Records that no row is visible from one key up to another, exclusively. */
    void foundDeleted(byte[] from, byte[] end) {
        if (heads == null) {
            heads = new DeletedHeads();
        }
        heads.add(from, end);
    }

    <T> T memo(Class<T> type, Supplier<T> create) {
        if (memos == null) {
            memos = HashMap.newHashMap(1);
        }
        return type.cast(memos.computeIfAbsent(type, _ -> create.get()));
    }

    /** Drops the caches that depend on the earlier writes, or on the stored rows beneath them. */
    void dropDerived() {
        heads = null;
        memos = null;
    }
}
