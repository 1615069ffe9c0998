package io.nokv.sql.table;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableDefinition.Index;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Values;
import io.nokv.sql.scratch.RowSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows and indexes of a permanent table in a transaction. It buffers changes, so that one read of each key space checks the keys of many rows. A
 * row's ID is its key.
 */
public final class StoredRows implements RowStore {
    private static final int MAX_BUFFERED_ROWS = 512;
    private static final int MIN_KEYS_PER_SEEK = 64;
    private static final long MAX_BUFFERED_BYTES = 512 << 10;

    /** The buffered rows exist as values, in their encoding, and as the stored values that they replace. */
    private static final int COPIES = 3;

    private final TableDefinition table;
    private final TableDefinition.Stored place;
    private final StoredTable stored;
    private final TableWriter storage;
    private final TableLayout layout;
    private final @Nullable RowSet touched;
    private final LongConsumer memory;
    private final KeyLocks locks;
    private final Listener listener;
    private final List<RowChange> buffered = new ArrayList<>();
    private long bufferedBytes;

    /** The results of {@link #find} for the expected keys of each index that no change has used since. */
    private final Map<Index, Map<ByteBuffer, Optional<byte[]>>> expected = new HashMap<>();

    /** The lock manager for the unique keys that are about to be checked. */
    @FunctionalInterface
    public interface KeyLocks {
        void lock(long space, List<byte[]> keys);
    }

    /** The receiver of each change. {@code before} is null for an inserted row, and {@code after} for a deleted one. */
    @FunctionalInterface
    public interface Listener {
        void changed(TableDefinition table, Object @Nullable [] before, Object @Nullable [] after);
    }

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record RowChange(byte @Nullable [] key, Object @Nullable [] before, Object @Nullable [] after) {}

    /**
     * A write whose previous value is not known yet.
     *
     * @param inserted the row for which the key must be absent; null if it must be present
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record KeyChange(byte[] key, byte @Nullable [] value, Object @Nullable [] inserted) {}

    /**
     * @param touched receives the keys that the statement changes; null if it cannot meet a row twice
     * @param memory receives the size of the buffer in bytes, and throws to prevent its growth
     */
    public StoredRows(TableDefinition table, TableWriter storage, @Nullable RowSet touched, LongConsumer memory,
            KeyLocks locks, Listener listener) {
        this.table = table;
        this.place = Objects.requireNonNull(table.stored());
        this.stored = place.table();
        this.storage = storage;
        this.layout = new TableLayout(table);
        this.touched = touched;
        this.memory = memory;
        this.locks = locks;
        this.listener = listener;
    }

    /** A key that existed before the statement is touched first when its row is updated or deleted. */
    @Override
    public boolean isLive(Object id) {
        return !isNew(id);
    }

    @Override
    public boolean isNew(Object id) {
        return touched != null && touched.contains(new Object[]{id});
    }

    private void touch(byte[] key) {
        if (touched != null) {
            touched.add(new Object[]{key});
        }
    }

    @Override
    public void expect(List<Index> indexes, List<Object[]> rows) {
        flush();
        expected.clear();
        for (Index index : indexes) {
            List<byte[]> keys = rows.stream().map(row -> layout.uniqueKey(index, row)).filter(Objects::nonNull)
                    .toList();
            if (keys.isEmpty()) {
                continue;
            }
            long space = table.spaceOf(index);
            locks.lock(space, keys);
            List<byte @Nullable []> values = storage.multiGet(stored, space, keys);
            Map<ByteBuffer, Optional<byte[]>> found = HashMap.newHashMap(keys.size());
            for (int i = 0; i < keys.size(); i++) {
                found.put(ByteBuffer.wrap(keys.get(i)), Optional.ofNullable(idOf(index, keys.get(i), values.get(i))));
            }
            expected.put(index, found);
        }
    }

    private static byte @Nullable [] idOf(Index index, byte[] key, byte @Nullable [] value) {
        return value == null ? null : index.primary() ? key : TableLayout.rowKeyOf(key, value);
    }

    private void forgetExpected(Object @Nullable [] row) {
        if (row != null) {
            expected.forEach((index, found) -> {
                byte[] key = layout.uniqueKey(index, row);
                if (key != null) {
                    found.remove(ByteBuffer.wrap(key));
                }
            });
        }
    }

    @Override
    public @Nullable Object find(Index index, Object[] row) {
        byte[] key = layout.uniqueKey(index, row);
        if (key == null) {
            return null;
        }
        Optional<byte[]> known = expected.getOrDefault(index, Map.of()).get(ByteBuffer.wrap(key));
        if (known != null) {
            return known.orElse(null);
        }
        flush();
        long space = table.spaceOf(index);
        locks.lock(space, List.of(key));
        return idOf(index, key, storage.get(stored, space, key));
    }

    @Override
    public void change(@Nullable Object id, Object @Nullable [] before, Object @Nullable [] after) {
        byte[] key = (byte[]) id;
        if (key != null) {
            touch(key);
        }
        if (!expected.isEmpty()) {
            forgetExpected(before);
            forgetExpected(after);
        }
        listener.changed(table, before, after);
        buffered.add(new RowChange(key, before, after));
        bufferedBytes += weight(before) + weight(after);
        if (buffered.size() == MAX_BUFFERED_ROWS || bufferedBytes >= MAX_BUFFERED_BYTES) {
            flush();
        }
    }

    private static long weight(Object @Nullable [] row) {
        long bytes = 0;
        for (int i = 0; row != null && i < row.length; i++) {
            bytes += Values.weight(row[i]);
        }
        return bytes;
    }

    @Override
    public void flush() {
        if (buffered.isEmpty()) {
            return;
        }
        try {
            memory.accept(COPIES * bufferedBytes);
            byte[][] newKeys = writeRows();
            for (Index index : table.secondaryIndexes()) {
                writeEntries(index, newKeys);
            }
            for (int index : table.references().guarded()) {
                writeGuards(table.index(index));
            }
        } finally {
            buffered.clear();
            bufferedBytes = 0;
            memory.accept(0);
        }
    }

    /** Returns the new key of each buffered row that is not deleted. */
    private byte[][] writeRows() {
        Index primaryKey = table.primaryKey();
        int inserts = 0;
        for (int i = 0; primaryKey == null && i < buffered.size(); i++) {
            inserts += buffered.get(i).key == null ? 1 : 0;
        }
        long[] numbers = inserts == 0 ? new long[0] : storage.nextValues(stored, place.keyCounter(), inserts);
        int usedNumbers = 0;
        byte[][] newKeys = new byte[buffered.size()][];
        List<KeyChange> changes = new ArrayList<>(buffered.size());
        for (int i = 0; i < newKeys.length; i++) {
            RowChange row = buffered.get(i);
            if (row.after != null) {
                newKeys[i] = primaryKey != null
                        ? Objects.requireNonNull(layout.uniqueKey(primaryKey, row.after))
                        : row.key != null ? row.key : TableLayout.hiddenKey(numbers[usedNumbers++]);
            }
            boolean keepsKey = Arrays.equals(row.key, newKeys[i]);
            if (row.key != null && !keepsKey) {
                changes.add(new KeyChange(row.key, null, null));
            }
            if (row.after != null) {
                touch(newKeys[i]);
                changes.add(new KeyChange(newKeys[i], layout.valueOf(row.after), keepsKey ? null : row.after));
            }
        }
        writeChecked(place.storage(), primaryKey, changes);
        return newKeys;
    }

    private void writeEntries(Index index, byte[][] newKeys) {
        List<KeyChange> checked = new ArrayList<>();
        List<TableWriter.Write> blind = new ArrayList<>();
        for (int i = 0; i < newKeys.length; i++) {
            RowChange row = buffered.get(i);
            TableLayout.Entry old = row.key == null || row.before == null
                    ? null
                    : layout.entry(index, row.before, row.key);
            TableLayout.Entry added = row.after == null ? null : layout.entry(index, row.after, newKeys[i]);
            if (old != null && added != null && Arrays.equals(old.key(), added.key())
                    && Arrays.equals(old.value(), added.value())) {
                continue;
            }
            // An entry that ends with its row's key needs no check of its own.
            if (old != null && old.isUnique()) {
                checked.add(new KeyChange(old.key(), null, null));
            } else if (old != null) {
                blind.add(new TableWriter.Write(old.key(), old.value(), null));
            }
            if (added != null && added.isUnique()) {
                checked.add(new KeyChange(added.key(), added.value(), row.after));
            } else if (added != null) {
                blind.add(new TableWriter.Write(added.key(), null, added.value()));
            }
        }
        long space = table.spaceOf(index);
        if (!checked.isEmpty()) {
            writeChecked(space, index, checked);
        }
        if (!blind.isEmpty()) {
            storage.write(stored, space, blind);
        }
    }

    /** Writes the guards of the keys that appear or disappear. The index itself has been checked for duplicates. */
    private void writeGuards(Index index) {
        byte[] guard = TableWriter.guardValue();
        List<byte[]> removed = new ArrayList<>();
        List<TableWriter.Write> writes = new ArrayList<>();
        for (RowChange row : buffered) {
            byte[] old = row.before == null ? null : layout.guardKey(index, row.before);
            byte[] added = row.after == null ? null : layout.guardKey(index, row.after);
            if (old != null && !Arrays.equals(old, added)) {
                removed.add(old);
                writes.add(new TableWriter.Write(old, guard, null));
            }
            if (added != null && !Arrays.equals(old, added)) {
                writes.add(new TableWriter.Write(added, null, guard));
            }
        }
        long space = table.guardSpaceOf(index.id());
        if (!removed.isEmpty()) {
            locks.lock(space, removed);
        }
        storage.write(stored, space, writes);
    }

    /** Returns whether nothing is stored from the first to the last of some ascending keys, as is usual in a sorted load. */
    private boolean isUnused(long space, List<byte[]> keys) {
        try (TableReader.Cursor existing = storage.scan(stored, space, keys.getFirst(), Bytes.successor(keys.getLast()),
                false)) {
            return !existing.next();
        }
    }

    /** Reads all keys at once, and then applies the changes in their order. */
    private void writeChecked(long space, @Nullable Index index, List<KeyChange> changes) {
        List<byte[]> keys = new ArrayList<>(changes.size());
        List<byte[]> unlocked = new ArrayList<>(changes.size());
        boolean ascending = true;
        for (KeyChange change : changes) {
            ascending = ascending && (keys.isEmpty() || Arrays.compareUnsigned(keys.getLast(), change.key) < 0);
            keys.add(change.key);
            // The statement has locked the rows that it found, and a hidden key cannot collide.
            if (index != null && (change.inserted != null || !index.primary())) {
                unlocked.add(change.key);
            }
        }
        if (!unlocked.isEmpty()) {
            locks.lock(space, unlocked);
        }
        List<byte @Nullable []> values = ascending && keys.size() >= MIN_KEYS_PER_SEEK && isUnused(space, keys)
                ? Collections.nCopies(keys.size(), null)
                : storage.multiGet(stored, space, keys);
        // Ascending keys cannot repeat.
        Map<ByteBuffer, KeyChange> latest = ascending ? null : HashMap.newHashMap(changes.size());
        List<TableWriter.Write> writes = new ArrayList<>(changes.size());
        for (int i = 0; i < changes.size(); i++) {
            KeyChange change = changes.get(i);
            KeyChange earlier = latest == null ? null : latest.put(ByteBuffer.wrap(change.key), change);
            byte[] before = earlier == null ? values.get(i) : earlier.value;
            if (change.inserted != null && before != null && index != null) {
                throw Constraints.duplicate(table, index, change.inserted);
            }
            if ((change.inserted == null) == (before == null)) {
                throw SqlState.CORRUPTION.failure("the stored keys of table " + table.name()
                        + " do not match its rows; run nokv fsck");
            }
            writes.add(new TableWriter.Write(change.key, before, change.value));
        }
        storage.write(stored, space, writes);
    }
}
