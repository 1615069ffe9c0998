package io.nokv.kv.client;

import io.nokv.base.codec.KeyValues;
import io.nokv.base.codec.Slice;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.store.StoredRow;
import java.util.List;

/** Reads at one version. Thread-safe, unlike the rows of its scans. */
public interface RowReader {
    Timestamp at();

    /** A row, or null. */
    StoredRow get(byte[] key);

    /** @param sortedKeys ascending, without duplicates; the i-th answer belongs to the i-th key, null when absent */
    List<StoredRow> multiGet(List<byte[]> sortedKeys);

    /** The rows with {@code from <= key < to} ({@code to} null: no end). Close it. */
    Rows scan(byte[] from, byte[] to, boolean reverse);

    /** A pull iterator; all but {@link #next} and {@link #close} require a row. */
    interface Rows extends AutoCloseable {
        /** Steps to the next row; false at the end. */
        boolean next();

        byte[] key();

        /** VERSION_TOO_OLD when the safe point passed this scan and took a long value with it. */
        byte[] value();

        /** As {@link #key}, perhaps without a copy: lent until the next step. */
        default void lendKey(Slice into) {
            byte[] key = key();
            into.set(key, 0, key.length);
        }

        /** As {@link #value}, perhaps without a copy: lent until the next step. */
        default void lendValue(Slice into) {
            byte[] value = value();
            into.set(value, 0, value.length);
        }

        /**
         * Goes on over rows that lie together, as long as their keys begin with {@code prefix}, and puts them into {@code into}, keys
         * without it; it may be none. Afterwards there is no row until the next step, until which the values hold.
         */
        default void take(byte[] prefix, KeyValues into) {
            into.truncate(0);
        }

        /**
         * Has the next step go to the first row at or after {@code key}, which lies ahead of a row; false when that takes another scan,
         * and nothing changed.
         */
        default boolean skipTo(byte[] key) {
            return false;
        }

        /** When the row was committed. */
        Timestamp commitTs();

        @Override
        void close();
    }
}
