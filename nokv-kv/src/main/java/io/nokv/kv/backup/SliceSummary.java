package io.nokv.kv.backup;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.control.rpc.Codec;
import java.util.ArrayList;
import java.util.List;

/**
 * The digests of a slice's rows, in blocks that each fit into one {@link Page}. They let a {@link SliceProbe} recognize an unchanged slice without its rows.
 * A summary of several blocks is stored behind the end of a last, empty layer, so releases that do not know it still read the slice.
 *
 * @param data the slice without that layer
 */
record SliceSummary(Slice data, List<Block> blocks) {
    /** Half a page, which leaves room for the obsolete versions that a page reads and omits. */
    private static final int BLOCK_BYTES = PageRequest.MAX_BYTES / 2;
    /** A larger layer is no summary, so it is not read. */
    private static final int MAX_BYTES = 32 << 10;
    private static final Codec<List<Block>> BLOCKS = new Codec<Block>(
            (out, block) -> out.bytes(block.from).bytes(block.digest), in -> new Block(in.bytes(), in.bytes())).list();

    /** The rows from {@code from} up to the next block, or to the end of the slice. */
    @SuppressWarnings("ArrayRecordComponent") // These records are never compared.
    record Block(byte[] from, byte[] digest) {}

    /** Returns a slice that has no summary with that of its {@code rows}. The digest of the slice itself serves for a single block. */
    static Slice append(Slice data, List<Row> rows, int sliceBytes, LayerStore store) {
        List<Block> blocks = new ArrayList<>();
        for (List<Row> rest = rows; !rest.isEmpty();) {
            int count = RowLists.countReaching(rest, Math.min(sliceBytes, BLOCK_BYTES));
            blocks.add(new Block(blocks.isEmpty() ? data.from() : rest.getFirst().key(),
                    RowLists.digest(rest.subList(0, count))));
            rest = rest.subList(count, rest.size());
        }
        ByteWriter out = new ByteWriter().raw(Slice.emptyLayer());
        BLOCKS.write(out, blocks);
        if (blocks.size() < 2 || out.size() > MAX_BYTES) {
            return data;
        }
        List<String> layers = new ArrayList<>(data.layers());
        layers.add(store.put(out.toBytes()));
        return data.withLayers(layers);
    }

    /**
     * Returns the summary of a slice. One without a stored summary is a single block.
     *
     * @throws io.nokv.base.error.NokvException CORRUPTION if the store knows that a layer is missing or damaged
     */
    static SliceSummary read(Slice slice, LayerStore store) {
        List<String> layers = slice.layers();
        List<Long> sizes = layers.stream().map(store::size).toList();
        if (layers.size() > 1 && sizes.getLast() <= MAX_BYTES) {
            ByteReader in = new ByteReader(store.get(layers.getLast()));
            if (in.varint() == 0 && RowLists.read(in).isEmpty() && in.remaining() > 0) {
                return new SliceSummary(slice.withLayers(layers.subList(0, layers.size() - 1)), BLOCKS.read(in));
            }
        }
        return new SliceSummary(slice, List.of(new Block(slice.from(), slice.digest())));
    }
}
