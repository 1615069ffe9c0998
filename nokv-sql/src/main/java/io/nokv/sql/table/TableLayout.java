package io.nokv.sql.table;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableDefinition.Index;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys and values that store a permanent table's rows and index entries. They are a stored format. Not thread-safe. */
public final class TableLayout {
    private final TableDefinition table;
    private final @Nullable Index primaryKey;
    private final RowCodec codec;
    private final ByteWriter out = new ByteWriter();
    /** The tests of the partial indexes, by their IDs. */
    private final Map<Integer, Predicate<Object[]>> predicates = new TreeMap<>();

    /**
     * The entry of one row in a secondary index.
     *
     * @param isUnique whether the key has only the row's values, so that a second row with these values is a duplicate
     */
    @SuppressWarnings("ArrayRecordComponent") // Entries are compared by their arrays.
    public record Entry(byte[] key, byte[] value, boolean isUnique) {}

    public TableLayout(TableDefinition table) {
        this.table = table;
        this.primaryKey = table.primaryKey();
        this.codec = new RowCodec(table, null, 0);
    }

    /** Returns the stored form of a row. Fails with 54000 if it is too large. */
    byte[] valueOf(Object[] row) {
        out.reset();
        codec.write(out, row);
        if (out.size() > TableWriter.MAX_VALUE_BYTES) {
            throw SqlState.LIMIT_EXCEEDED.failure("a row of table " + table.name() + " has " + out.size()
                    + " bytes, but the limit is " + TableWriter.MAX_VALUE_BYTES)
                    .withHint("store large values as files");
        }
        return out.toBytes();
    }

    /** Returns the key of a row in the primary key or in a unique index. Returns null if a part of it is NULL, or a partial index omits the row. */
    byte @Nullable [] uniqueKey(Index index, Object[] row) {
        return isIndexed(index, row) && writeKey(index, row) ? checkedKey(index) : null;
    }

    private boolean isIndexed(Index index, Object[] row) {
        return !index.isPartial()
                || predicates.computeIfAbsent(index.id(), _ -> PredicateValues.rowsOf(table, index)).test(row);
    }

    /** Returns the key of a row of a table without a primary key. */
    static byte[] hiddenKey(long number) {
        return KeyCodec.of(Column.Type.BIGINT, number);
    }

    /** Returns the entry of a row, or null if a partial index omits it. Fails with 54000 if its key is too large. */
    public @Nullable Entry entry(Index index, Object[] row, byte[] rowKey) {
        if (!isIndexed(index, row)) {
            return null;
        }
        boolean isUnique = writeKey(index, row) && index.unique();
        if (!isUnique) {
            out.raw(rowKey);
        }
        byte[] key = checkedKey(index);
        out.reset();
        // The value is the length of the row's key at the end of the entry's key, or 0 and that key.
        return new Entry(key, (isUnique ? out.varint(0).raw(rowKey) : out.varint(rowKey.length)).toBytes(), isUnique);
    }

    /** Returns the key of the row that an index entry belongs to. */
    public static byte[] rowKeyOf(byte[] entryKey, byte[] entryValue) {
        ByteReader in = new ByteReader(entryValue);
        int length = in.varint(entryKey.length);
        return length == 0 ? in.rest() : Arrays.copyOfRange(entryKey, entryKey.length - length, entryKey.length);
    }

    /** Returns the entries that a stored row must have, one for each secondary index and then its guards. A missing entry or guard is null. */
    public List<@Nullable Entry> entriesOf(byte[] rowKey, byte[] rowValue) {
        Object[] row = codec.read(rowValue);
        List<@Nullable Entry> entries = new ArrayList<>();
        table.secondaryIndexes().forEach(index -> entries.add(entry(index, row, rowKey)));
        for (int index : table.references().guarded()) {
            byte[] key = guardKey(table.index(index), row);
            entries.add(key == null ? null : new Entry(key, TableWriter.guardValue(), true));
        }
        return entries;
    }

    /** Returns the keys of a stored row's guards, by their key spaces. */
    public Map<Long, byte[]> guardsOf(byte[] rowValue) {
        Object[] row = codec.read(rowValue);
        Map<Long, byte[]> guards = new TreeMap<>();
        for (int index : table.references().guarded()) {
            byte[] key = guardKey(table.index(index), row);
            if (key != null) {
                guards.put(table.guardSpaceOf(index), key);
            }
        }
        return guards;
    }

    /** Returns the key of a row's guard for a referenced index. Returns null if a part of it is NULL, because no child can refer to it. */
    public byte @Nullable [] guardKey(Index index, Object[] row) {
        out.reset();
        for (int column : index.columns()) {
            if (row[column] == null) {
                return null;
            }
            KeyCodec.write(out, table.columns().get(column).keyType(), row[column]);
        }
        return out.toBytes();
    }

    /** Returns the start of the keys of an index that agree with a row in their first {@code count} columns. */
    public byte[] prefix(Index index, int count, Object[] row) {
        writeKey(index, count, row);
        return out.toBytes();
    }

    /** Returns the key that a stored row must have, or null if the table has no primary key. */
    public byte @Nullable [] keyOf(byte[] rowValue) {
        return primaryKey == null ? null : uniqueKey(primaryKey, codec.read(rowValue));
    }

    /** Returns the bytes that the first columns of an index contribute to the key of a stored row. */
    public byte[] keyPrefix(Index index, byte[] rowValue, int columns) {
        writeKey(index, columns, codec.read(rowValue));
        return out.toBytes();
    }

    /** Returns false if one of the values is NULL. */
    private boolean writeKey(Index index, Object[] row) {
        return writeKey(index, index.columns().size(), row);
    }

    private boolean writeKey(Index index, int count, Object[] row) {
        out.reset();
        boolean complete = true;
        for (int i = 0; i < count; i++) {
            int column = index.columns().get(i);
            KeyCodec.write(out, table.columns().get(column).keyType(), row[column]);
            complete &= row[column] != null;
        }
        return complete;
    }

    private byte[] checkedKey(Index index) {
        if (out.size() > TableWriter.MAX_KEY_BYTES) {
            throw SqlState.LIMIT_EXCEEDED.failure("a key of index \"" + index.name() + "\" has " + out.size()
                    + " bytes, but the limit is " + TableWriter.MAX_KEY_BYTES)
                    .withHint("index a column with a hash of the value instead");
        }
        return out.toBytes();
    }
}
