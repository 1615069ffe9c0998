package io.nokv.fsmeta.txn;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.KeyValues;
import io.nokv.base.codec.Slice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads at one version. Keys and values are at most 4 KiB and 1 MiB. Not thread-safe unless an implementation says so. */
public interface View {
    long version();

    /** The value, or null. */
    byte[] get(byte[] key);

    /** The i-th answer belongs to the i-th key; null when absent. Keys may come in any order. */
    List<byte[]> multiGet(List<byte[]> keys);

    /** The commit version of the value that {@link #get} returns, or 0 when absent; for a key this transaction wrote, 0. */
    long versionOf(byte[] key);

    /** {@link #get} and {@link #versionOf} in one read; null when absent. */
    default Versioned getVersioned(byte[] key) {
        byte[] value = get(key);
        return value == null ? null : new Versioned(value, versionOf(key));
    }

    /** As {@link #multiGet}, with versions. */
    default List<Versioned> multiGetVersioned(List<byte[]> keys) {
        List<byte[]> values = multiGet(keys);
        List<Versioned> out = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            byte[] value = values.get(i);
            out.add(value == null ? null : new Versioned(value, versionOf(keys.get(i))));
        }
        return out;
    }

    /** Rows with {@code from <= key < to} ({@code to} null: no end), ascending or, when {@code reverse}, descending. */
    Rows scan(byte[] from, byte[] to, boolean reverse);

    /** Returns a view of the store's latest version, or null if this view belongs to a transaction. */
    default @Nullable View latest() {
        return null;
    }

    /** Returns the batched reads of this view, or null if its store is a local engine. */
    default RemoteReads remote() {
        return null;
    }

    /** Returns whether this view records what is read from it. A cache must then not answer in its place. */
    default boolean recordsReads() {
        return false;
    }

    /** Returns the means to compute at the regions of this view, or null if its store is not a cluster. */
    default RemoteReads.@Nullable Fragments regions() {
        RemoteReads remote = remote();
        return remote == null ? null : remote.regions();
    }

    /** Returns the encoded writes that this view shows and its store lacks, or null if they exceed {@code maxBytes}. */
    default byte[] uncommitted(int maxBytes) {
        return Bytes.EMPTY;
    }

    /** A value and the version that {@link #versionOf} answers for it. */
    record Versioned(byte[] value, long version) {}

    /** A pull iterator; close it. */
    interface Rows extends AutoCloseable {
        /** Steps to the next row; false at the end. Call before the first row. */
        boolean next();

        byte[] key();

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
         * without it; it may be none though there are some. Only behind a row. Afterwards there is no row until the next
         * step, until which the values hold.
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

        /** The commit version of this row; 0 for a row the reading transaction wrote itself. */
        long version();

        @Override
        void close();
    }
}
