package io.nokv.fsmeta.runtime;

import io.nokv.base.memory.MemoryPool;
import io.nokv.raft.region.KeyRange;
import io.nokv.fsmeta.txn.ForwardingView;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.RowCache;
import io.nokv.fsmeta.txn.RowCache.Segment;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.client.RangePrefix;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A view of rows on other machines, with batched reads. It has no cache until the first prefetch, so single reads pay nothing. Thread-safe. */
abstract class PrefetchingView extends ForwardingView implements RemoteReads {
    /** The view without the cache. */
    final View stored;

    private final Runnable requireOpen;
    private volatile @Nullable RowCache cache;
    /** Null while the cache is not charged. Guarded by this. */
    private @Nullable MemoryPool pool;

    PrefetchingView(Runnable requireOpen, View stored) {
        this.requireOpen = requireOpen;
        this.stored = stored;
    }

    /** Returns the first rows of each range, about {@code maxBytes} in all. The first range always advances. */
    abstract List<RangePrefix> read(List<KeyRange> ranges, int maxBytes);

    @Override
    protected final View delegate() {
        RowCache rows = cache;
        if (rows == null) {
            return stored;
        }
        requireOpen.run();
        return rows;
    }

    @Override
    public final long version() {
        return stored.version();
    }

    @Override
    public final RemoteReads remote() {
        return this;
    }

    @Override
    public abstract @Nullable Fragments regions();

    @Override
    public final Runnable chargeCacheTo(MemoryPool to) {
        setPool(to);
        return () -> setPool(null);
    }

    private synchronized void setPool(@Nullable MemoryPool to) {
        pool = to;
        RowCache existing = cache;
        if (existing != null) {
            existing.chargeTo(to);
            cache = to == null ? null : existing;
        }
    }

    final synchronized RowCache cache() {
        RowCache existing = cache;
        if (existing == null) {
            existing = new RowCache(stored);
            existing.chargeTo(pool);
            cache = existing;
        }
        return existing;
    }

    @Override
    public final void prefetch(List<byte[]> keys) {
        requireOpen.run();
        cache().prefetch(keys);
    }

    @Override
    public final void prefetch(List<Span> spans, int maxBytes) {
        requireOpen.run();
        List<Span> missing = spans.stream().map(span -> new Span(cachedUpTo(span.from()), span.to()))
                .filter(span -> !span.isEmpty()).toList();
        if (missing.isEmpty()) {
            return;
        }
        List<RangePrefix> prefixes = read(ranges(missing), maxBytes);
        // Backwards, so that the most urgent rows are the last to be evicted.
        for (int i = missing.size() - 1; i >= 0; i--) {
            RangePrefix prefix = prefixes.get(i);
            if (!Arrays.equals(prefix.end(), missing.get(i).from())) {
                cache().put(new Segment(missing.get(i).from(), prefix.end(), prefix.keys(),
                        prefix.rows().stream().map(row -> new Versioned(row.value(), row.commitTs().value()))
                                .toList()));
            }
        }
    }

    @Override
    public final byte[] cachedUpTo(byte[] from) {
        RowCache rows = cache;
        return rows == null ? from : rows.coveredUpTo(from);
    }

    @Override
    public final void assumeEmpty(Span span) {
        cache().put(new Segment(span.from(), span.to(), List.of(), List.of()));
    }

    static List<KeyRange> ranges(List<Span> spans) {
        return spans.stream().map(span -> new KeyRange(span.from(), span.to())).toList();
    }
}
