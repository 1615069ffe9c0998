package io.nokv.fsmeta.exec;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.RegionScans.Part;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.txn.FragmentHandler;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one scan that runs in the regions, and their dispatch on the receiving node.
 *
 * <pre>
 * header = varint:mount bytes:name u8:source
 * </pre>
 */
final class FragmentCalls {
    /** The sources of {@link TreeFragments} and {@link RowFragments}. Lower numbers are those of {@link TableFragments}. */
    static final int TREE = 4;
    static final int ROWS = 5;
    /** A transaction with more uncommitted data reads the rows itself, because each call would carry all of it. */
    private static final int MAX_WRITE_BYTES = 1 << 20;

    private final NamespaceReads reads;
    private final RemoteReads.Fragments remote;
    private final int source;
    private final byte[] writes;

    private FragmentCalls(NamespaceReads reads, RemoteReads.Fragments remote, int source, byte[] writes) {
        this.reads = reads;
        this.remote = remote;
        this.source = source;
        this.writes = writes;
    }

    /** Returns null if this node stores all of {@code spans}, or if the regions cannot run the scan. */
    static @Nullable FragmentCalls of(NamespaceReads reads, int source, List<Span> spans) {
        RemoteReads.Fragments remote = reads.view.regions();
        byte[] writes = remote != null && reads.view.remote().isRemote(spans)
                ? reads.view.uncommitted(MAX_WRITE_BYTES)
                : null;
        return remote == null || writes == null ? null : new FragmentCalls(reads, remote, source, writes);
    }

    @Nullable
    Span regionAround(byte[] key) {
        return remote.regionAround(key);
    }

    /**
     * Returns the parts of some spans in key order.
     *
     * @param body appends the rest of the request for the keys of one region; any thread may call it
     * @param suffix ends every request
     * @param computed returns the program's share of a region's result
     * @param declined returns the view in which the caller reads some spans itself
     */
    Rows<Part> run(List<Span> spans, BiConsumer<Span, ByteWriter> body, byte[] suffix, boolean eager, Runnable tick,
            UnaryOperator<byte[]> computed, Function<List<Span>, NamespaceView> declined) {
        RemoteReads.Results results = remote.fragments(spans, writes, span -> {
            ByteWriter out = new ByteWriter().varint(reads.mount)
                    .bytes(reads.mountName.getBytes(StandardCharsets.UTF_8)).u8(source);
            body.accept(span, out);
            return out.finish();
        }, suffix, eager);
        return new Rows<>() {
            @Override
            public @Nullable Part next() {
                RemoteReads.Result result;
                try {
                    result = results.next(tick);
                } catch (NokvException e) {
                    throw NamespaceException.of(e);
                }
                if (result == null) {
                    return null;
                }
                return result.bytes() != null
                        ? new RegionScans.Computed(computed.apply(result.bytes()))
                        : new RegionScans.Declined(declined.apply(result.spans()));
            }

            @Override
            public void close() {
                results.close();
            }
        };
    }

    /** Returns the handler with which a node runs {@code program} for the scans of other nodes. */
    static FragmentHandler handler(RegionScans.Program program, Supplier<@Nullable ColumnCache> columns) {
        return (view, spans, request) -> {
            ByteReader in = new ByteReader(request);
            NamespaceReads reads = new NamespaceReads(view, in.varint(),
                    new String(in.bytes(), StandardCharsets.UTF_8));
            int source = in.varint(ROWS);
            return switch (source) {
                case TREE -> TreeFragments.serve(reads, spans, in, program, columns.get());
                case ROWS -> RowFragments.serve(reads, spans, in, program, columns.get());
                default -> TableFragments.serve(reads, source, spans, in, program, columns.get());
            };
        };
    }
}
