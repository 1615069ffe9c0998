package io.nokv.fsmeta.runtime;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.cluster.ClusterKv;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The rows that define tables and views, and their absence, on a node of a cluster. {@link Topic#CATALOG} validates them. Thread-safe. */
final class CatalogCache {
    private static final long MAX_BYTES = 2 << 20;
    private static final int ENTRY_BYTES = 160;

    /** A row that holds from version {@code from} to {@code readAt}, and beyond while the topic does not change. */
    private record Entry(View.@Nullable Versioned row, long from, long readAt) {}

    private final ClusterKv kv;
    private final BoundedCache<ByteBuffer, Entry> entries = new BoundedCache<>(MAX_BYTES,
            (key, entry) -> (long) ENTRY_BYTES + key.remaining() + (entry.row == null ? 0 : entry.row.value().length));

    CatalogCache(ClusterKv kv) {
        this.kv = kv;
    }

    /** Returns the row that {@code stored} has for a definition in a mount, or null. The caller owns the result. */
    View.@Nullable Versioned read(View stored, long mount, byte[] key) {
        long version = stored.version();
        if (!kv.hasCompleteMarks(version)) {
            return stored.getVersioned(key);
        }
        kv.requireOpen();
        long mark = kv.marks().last(Topic.CATALOG.of(mount)).value();
        Entry entry = entries.get(ByteBuffer.wrap(key));
        if (entry == null || version < entry.from || (version > entry.readAt && mark > entry.readAt)) {
            Entry read = new Entry(stored.getVersioned(key), Math.min(mark, version), version);
            if (entry == null || entry.readAt < version) {
                entries.put(ByteBuffer.wrap(key.clone()), read);
            }
            entry = read;
        }
        return entry.row == null ? null : new View.Versioned(entry.row.value().clone(), entry.row.version());
    }
}
