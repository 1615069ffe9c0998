package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.control.route.Route;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.FragmentHandler;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.client.RangePrefix;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.cluster.ClusterKv;
import io.nokv.kv.cluster.FragmentCursor;
import io.nokv.kv.cluster.RegionFragments;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A view of a cluster at one version, with batched reads and fragments. Thread-safe. */
final class ClusterView extends PrefetchingView implements RemoteReads.Fragments {
    /** The kind of fragment that a {@link FragmentHandler} runs. */
    private static final int FRAGMENT_KIND = 1;

    private final ClusterKv kv;
    private final @Nullable CatalogCache catalog;

    ClusterView(ClusterKv kv, RowReader reader, @Nullable CatalogCache catalog) {
        super(kv::requireOpen, new KvView(kv::requireOpen, reader,
                () -> new ClusterView(kv, kv.readerAtReadVersion(kv.readVersion()), catalog)));
        this.kv = kv;
        this.catalog = catalog;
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
    public boolean isRemote(List<Span> spans) {
        return kv.fragments().isRemote(ranges(spans));
    }

    @Override
    List<RangePrefix> read(List<KeyRange> ranges, int maxBytes) {
        return kv.batches().read(ranges, new Timestamp(version()), maxBytes);
    }

    @Override
    public Fragments regions() {
        return this;
    }

    @Override
    public Results fragments(List<Span> spans, byte[] writes, Function<Span, byte[]> request, byte[] suffix,
            boolean eager) {
        return fragments(FRAGMENT_KIND, spans, writes, request, suffix, eager);
    }

    @Override
    public Results fragments(int kind, Span span, byte[] request) {
        return fragments(kind, List.of(span), Bytes.EMPTY, _ -> request, Bytes.EMPTY, true);
    }

    @Override
    public @Nullable Span regionAround(byte[] key) {
        Route route = kv.route(key);
        return route == null ? null : spanOfRegion(route.region().range());
    }

    /** Returns the user keys of a region, whose range has keys of the engine. */
    static Span spanOfRegion(KeyRange range) {
        KeyRange keys = VersionedKey.userRange(range);
        return new Span(keys.from(), keys.to() == null ? Keys.mountPrefix(Long.MAX_VALUE) : keys.to());
    }

    @Override
    public void prepareReplicas(Span span) {
        kv.fragments().prepareReplicas(new KeyRange(span.from(), span.to()), new Timestamp(version()));
    }

    private Results fragments(int kind, List<Span> spans, byte[] writes, Function<Span, byte[]> request, byte[] suffix,
            boolean eager) {
        FragmentCursor cursor = kv.fragments()
                .open(new RegionFragments.Fragment(kind, new Timestamp(version()), ranges(spans),
                        new ByteWriter().bytes(writes).finish(),
                        range -> request.apply(new Span(range.from(), range.to())), suffix, eager));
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

    private static List<Span> spans(List<KeyRange> ranges) {
        return ranges.stream().map(range -> new Span(range.from(), range.to())).toList();
    }
}
