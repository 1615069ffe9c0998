package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.MemoryPool;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.ForwardingView;
import io.nokv.fsmeta.txn.FragmentHandler;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.RowCache;
import io.nokv.fsmeta.txn.RowCache.Segment;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.cluster.ClusterKv;
import io.nokv.kv.cluster.FragmentCursor;
import io.nokv.kv.cluster.RangeBatches;
import io.nokv.kv.cluster.RegionFragments;
import io.nokv.raft.region.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A view of a cluster at one version, with batched reads. It has no cache until the first prefetch, so single reads pay nothing. Thread-safe. */
final class ClusterView extends ForwardingView implements RemoteReads {
    /** The kind of fragment that a {@link FragmentHandler} runs. */
    private static final int FRAGMENT_KIND = 1;

    private final ClusterKv kv;
    private final View stored;
    private final @Nullable CatalogCache catalog;
    private volatile @Nullable RowCache cache;
    /** Null while the cache is not charged. Guarded by this. */
    private @Nullable MemoryPool pool;

    ClusterView(ClusterKv kv, RowReader reader, @Nullable CatalogCache catalog) {
        this.catalog = catalog;
        this.kv = kv;
        this.stored = new KvView(kv::requireOpen, reader,
                () -> new ClusterView(kv, kv.readerAtReadVersion(kv.readVersion()), catalog));
    }

    /** Makes {@code handler} run the fragments that arrive at this node. */
    static void serve(ClusterKv kv, FragmentHandler handler) {
        serve(kv, FRAGMENT_KIND, handler);
    }

    static void serve(ClusterKv kv, int kind, FragmentHandler handler) {
        kv.fragments().serve(kind, (reader, ranges, request) -> {
            ByteReader in = new ByteReader(request);
            View view = BufferedTxn.withWrites(new ClusterView(kv, reader, null), in.bytes());
            FragmentHandler.Output output = handler.run(view, spans(ranges), in.rest());
            return output == null
                    ? RegionFragments.Output.DECLINED
                    : new RegionFragments.Output(output.bytes(), output.resume());
        });
    }

    @Override
    protected View delegate() {
        RowCache rows = cache;
        if (rows == null) {
            return stored;
        }
        kv.requireOpen();
        return rows;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Versioned row = getVersioned(key);
        return row == null ? null : row.value();
    }

    @Override
    public @Nullable Versioned getVersioned(byte[] key) {
        long mount = Keys.mountOfDefinition(key);
        return catalog == null || mount == 0 ? delegate().getVersioned(key) : catalog.read(stored, mount, key);
    }

    @Override
    public long version() {
        return stored.version();
    }

    @Override
    public RemoteReads remote() {
        return this;
    }

    @Override
    public Runnable chargeCacheTo(MemoryPool to) {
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

    private synchronized RowCache cache() {
        RowCache existing = cache;
        if (existing == null) {
            existing = new RowCache(stored);
            existing.chargeTo(pool);
            cache = existing;
        }
        return existing;
    }

    @Override
    public boolean isRemote(List<Span> spans) {
        return kv.fragments().isRemote(ranges(spans));
    }

    @Override
    public void prefetch(List<byte[]> keys) {
        kv.requireOpen();
        cache().prefetch(keys);
    }

    @Override
    public void prefetch(List<Span> spans, int maxBytes) {
        kv.requireOpen();
        List<Span> missing = spans.stream().map(span -> new Span(cachedUpTo(span.from()), span.to()))
                .filter(span -> !span.isEmpty()).toList();
        if (missing.isEmpty()) {
            return;
        }
        List<RangeBatches.Prefix> prefixes = kv.batches().read(ranges(missing), new Timestamp(version()), maxBytes);
        // Backwards, so that the most urgent rows are the last to be evicted.
        for (int i = missing.size() - 1; i >= 0; i--) {
            RangeBatches.Prefix prefix = prefixes.get(i);
            if (!Arrays.equals(prefix.end(), missing.get(i).from())) {
                cache().put(new Segment(missing.get(i).from(), prefix.end(), prefix.keys(),
                        prefix.rows().stream().map(row -> new Versioned(row.value(), row.commitTs().value()))
                                .toList()));
            }
        }
    }

    @Override
    public byte[] cachedUpTo(byte[] from) {
        RowCache rows = cache;
        return rows == null ? from : rows.coveredUpTo(from);
    }

    @Override
    public void assumeEmpty(Span span) {
        cache().put(new Segment(span.from(), span.to(), List.of(), List.of()));
    }

    @Override
    public Results fragments(List<Span> spans, byte[] writes, Function<Span, byte[]> request, boolean eager) {
        return fragments(FRAGMENT_KIND, spans, writes, request, eager);
    }

    @Override
    public Results fragments(int kind, Span span, byte[] request) {
        return fragments(kind, List.of(span), Bytes.EMPTY, _ -> request, true);
    }

    private Results fragments(int kind, List<Span> spans, byte[] writes, Function<Span, byte[]> request,
            boolean eager) {
        FragmentCursor cursor = kv.fragments().open(new RegionFragments.Fragment(kind,
                new Timestamp(version()), ranges(spans),
                range -> new ByteWriter().bytes(writes).raw(request.apply(new Span(range.from(), range.to()))).finish(),
                eager));
        return new Results() {
            @Override
            public @Nullable Result next(Runnable tick) {
                kv.requireOpen();
                FragmentCursor.Part part = cursor.next(tick);
                return part == null ? null : new Result(spans(part.ranges()), part.bytes());
            }

            @Override
            public void close() {
                cursor.close();
            }
        };
    }

    private static List<KeyRange> ranges(List<Span> spans) {
        return spans.stream().map(span -> new KeyRange(span.from(), span.to())).toList();
    }

    private static List<Span> spans(List<KeyRange> ranges) {
        return ranges.stream().map(range -> new Span(range.from(), range.to())).toList();
    }
}
