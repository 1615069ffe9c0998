package io.nokv.server.versioning;

import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The upload of a file that has an earlier version. It forwards only the blocks that the earlier version lacks, and
 * refers to that version's blobs for the others. Not thread-safe.
 */
final class ChangedBlocks extends OutputStream {
    /** The earlier version of a file. */
    record Earlier(Content content, BlockDigests.Blocks blocks) {}

    /** A range of the file, which is at {@code from} in the upload or in the earlier version. */
    private record Run(long offset, long length, boolean isNew, long from) {}

    private final Earlier earlier;
    private final StagedContent upload;
    private final byte[] block = new byte[BlockDigests.BLOCK_BYTES];
    private final List<Run> runs = new ArrayList<>();
    private int filled;
    private long size;

    ChangedBlocks(Earlier earlier, StagedContent upload) {
        this.earlier = earlier;
        this.upload = upload;
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[]{(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length;) {
            int count = Math.min(length - done, block.length - filled);
            System.arraycopy(bytes, offset + done, block, filled, count);
            done += count;
            filled += count;
            if (filled == block.length) {
                endBlock();
            }
        }
    }

    private void endBlock() throws IOException {
        earlier.blocks.hash().update(block, 0, filled);
        Long known = earlier.blocks.offsets().get(earlier.blocks.hash().finish());
        Run run = new Run(size, filled, known == null, known == null ? upload.size() : known);
        if (run.isNew) {
            upload.write(block, 0, filled);
        }
        Run last = runs.isEmpty() ? null : runs.getLast();
        if (last != null && last.isNew == run.isNew && last.from + last.length == run.from) {
            runs.set(runs.size() - 1, new Run(last.offset, last.length + filled, last.isNew, last.from));
        } else {
            runs.add(run);
        }
        size += filled;
        filled = 0;
    }

    /** Finishes the upload, and returns the content of the whole file. */
    Content finish() throws IOException {
        if (filled > 0) {
            endBlock();
        }
        NavigableMap<Long, Extent> uploaded = byEnd(upload.finish());
        NavigableMap<Long, Extent> kept = byEnd(earlier.content);
        List<Extent> extents = new ArrayList<>();
        for (Run run : runs) {
            long to = run.from + run.length;
            for (Extent extent : (run.isNew ? uploaded : kept).tailMap(run.from, false).values()) {
                if (extent.offset() >= to) {
                    break;
                }
                Extent part = extent.clip(run.from, to);
                extents.add(part.at(run.offset + part.offset() - run.from));
            }
        }
        return Content.ofExtents(size, extents);
    }

    private static NavigableMap<Long, Extent> byEnd(Content content) {
        NavigableMap<Long, Extent> extents = new TreeMap<>();
        content.extents().forEach(extent -> extents.put(extent.end(), extent));
        return extents;
    }
}
