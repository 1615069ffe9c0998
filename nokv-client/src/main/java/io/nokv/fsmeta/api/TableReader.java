package io.nokv.fsmeta.api;

import io.nokv.base.codec.Slice;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The permanent tables of one mount at the version of a {@link NamespaceView}, with a transaction's own writes. A key space is a map from keys to
 * values, ordered by the unsigned bytes of the keys. The SQL layer encodes both. No key may be a prefix of another key in its space, because regions
 * split at a key with one more byte. Safe for one thread at a time.
 */
public interface TableReader {
    /** Returns the table with this name, or null. */
    @Nullable
    StoredTable find(String name);

    /** Returns the table that has {@code name} among its {@link StoredTable#otherNames}, or null. */
    @Nullable
    StoredTable findByOtherName(String name);

    /** Returns all tables, by name. */
    List<StoredTable> list();

    /** Returns the latest committed state of a table under any name, or the transaction's own change of it. Returns null if it was dropped. */
    @Nullable
    StoredTable latest(StoredTable table);

    /** Works like {@link #latest}, but may omit the commits that followed the start of the caller's SQL statement. */
    default @Nullable StoredTable asOfStatement(StoredTable table) {
        return latest(table);
    }

    /**
     * Returns the caller's privileges on a table, as bits of {@link StoredTable}. They follow from the latest grants, also in a historical view. The
     * other methods require only some privilege, because a write reads too. A statement checks its exact privileges with {@link #require}.
     */
    default int privileges(StoredTable table) {
        return StoredTable.ALL | StoredTable.OWN;
    }

    /** Fails with NOT_PERMITTED unless the caller has all of {@code wanted}. */
    default void require(StoredTable table, int wanted) {
        int missing = wanted & ~privileges(table);
        if (missing != 0) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    ((missing & StoredTable.OWN) != 0 ? "must be owner of table " : "permission denied for table ")
                            + table.name());
        }
    }

    /** Returns the value of a key, or null. */
    byte @Nullable [] get(StoredTable table, long space, byte[] key);

    /** Returns the value of each key, or null where it is absent. The keys may come in any order, and cost one request for each region. */
    List<byte @Nullable []> multiGet(StoredTable table, long space, List<byte[]> keys);

    /**
     * Opens a scan of the keys from {@code from} (inclusive) to {@code to} (exclusive). It may show writes that the transaction makes meanwhile, so
     * a statement that writes what it scans reads from a {@link NamespaceTxn#frozenView}.
     *
     * @param from null for the start of the key space
     * @param to null for its end
     */
    Cursor scan(StoredTable table, long space, byte @Nullable [] from, byte @Nullable [] to, boolean reverse);

    /**
     * Returns the access to some columns of a table through the column cache, or null if this server has no such cache.
     *
     * @param builders returns a builder of the columns that have the given ids, which are among {@code columnIds}
     */
    default @Nullable CachedRows cachedRows(StoredTable table, int[] columnIds,
            Function<int[], CachedRows.Builder> builders) {
        return null;
    }

    /** Works like {@link #cachedRows} for the entries of an index, which are in a key space of the table. */
    default @Nullable CachedRows cachedEntries(StoredTable table, long space, int[] columnIds,
            Function<int[], CachedRows.Builder> builders) {
        return null;
    }

    /** Announces scans of some ascending and disjoint ranges, so that a store on other machines sends their first entries together. */
    default void prefetch(StoredTable table, long space, List<RegionScans.RowKeys> ranges) {}

    /**
     * Returns up to about {@code count} ascending keys of existing rows, spread evenly over the table, without reading all of it. A key may be repeated. A
     * small table has few distinct keys, or none.
     */
    default List<byte[]> sampleKeys(StoredTable table, int count) {
        return List.of();
    }

    /** Returns the exact size of a table without reading its rows. */
    Size size(StoredTable table);

    /** Returns the first value of a sequence that no node has reserved. All values in the table's rows are below it. */
    long reservedValues(StoredTable table, long sequence);

    /** Works like {@link #reservedValues}, but includes the reservations after this view's version. */
    default long latestReservedValues(StoredTable table, long sequence) {
        return reservedValues(table, sequence);
    }

    /**
     * Returns the ids of the users and roles that may create tables, and perhaps {@link StoredTable#PUBLIC}. The result is the latest committed list,
     * unless the transaction has changed it.
     */
    List<Long> creators();

    /** Returns the bytes of all tables and their limit. */
    Usage usage();

    /** The number of rows, and the bytes of the keys and values in each of the table's {@link StoredTable#spaces}. */
    record Size(long rows, List<Long> bytes) {
        public long totalBytes() {
            return bytes.stream().mapToLong(Long::longValue).sum();
        }
    }

    /** The bytes of a mount's tables. The limit is 0 if there is none. */
    record Usage(long usedBytes, long limitBytes) {}

    /** A pull iterator, which the caller closes. The arrays belong to the caller. */
    interface Cursor extends AutoCloseable {
        /** Steps to the next entry, or at first to the first. Returns false at the end. */
        boolean next();

        byte[] key();

        byte[] value();

        /** Works like {@link #value}, perhaps without a copy. The bytes are valid until the next step, and must not be changed. */
        default void lendValue(Slice into) {
            byte[] value = value();
            into.set(value, 0, value.length);
        }

        @Override
        void close();
    }
}
