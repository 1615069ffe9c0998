package io.nokv.kv.client;

import io.nokv.base.codec.KeyValues;
import io.nokv.base.codec.Slice;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.mvcc.VersionScan;
import io.nokv.kv.store.KvStore;
import io.nokv.raft.region.KeyRange;

/** Rows of a range of one {@link KvStore}. Not thread-safe. */
public final class RowScan implements RowReader.Rows {
    private final KvStore store;
    private final KeyRange range;
    private final boolean reverse;
    private final Timestamp at;
    /** Null at the end. */
    private VersionScan open;

    RowScan(KvStore store, KeyRange range, boolean reverse, Timestamp at) {
        this.store = store;
        this.range = range;
        this.reverse = reverse;
        this.at = at;
        this.open = range.isEmpty() ? null : store.scan(range, reverse, at);
    }

    @Override
    public boolean next() {
        if (open != null && !open.next()) {
            close();
        }
        return open != null;
    }

    @Override
    public byte[] key() {
        return open.key();
    }

    @Override
    public byte[] value() {
        try {
            return open.value();
        } catch (NokvException missing) {
            store.requireReadable(at, range);
            throw missing;
        }
    }

    @Override
    public boolean skipTo(byte[] key) {
        if (!reverse) {
            open.skipTo(key);
        }
        return !reverse;
    }

    @Override
    public void take(byte[] prefix, KeyValues into) {
        open.take(prefix, into);
    }

    @Override
    public void lendKey(Slice into) {
        open.lendKey(into);
    }

    @Override
    public void lendValue(Slice into) {
        try {
            open.lendValue(into);
        } catch (NokvException missing) {
            store.requireReadable(at, range);
            throw missing;
        }
    }

    @Override
    public Timestamp commitTs() {
        return open.commitTs();
    }

    @Override
    public void close() {
        if (open != null) {
            open.close();
            open = null;
        }
    }
}
