package io.nokv.server.blobs;

import static io.nokv.content.store.BlobFormat.BLOCK_BYTES;
import static io.nokv.content.store.BlobFormat.CHECKSUM_BYTES;

import io.nokv.content.store.BlobFormat;
import io.nokv.fsmeta.api.BlobId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A blob that is assembled in memory from its intact blocks and from ranges of files. Not thread-safe. */
final class RebuiltBlob implements BlobBytes {
    private final BlobId blob;
    private final int dataBytes;
    private final byte[] bytes;
    /** The number of leading bytes that the store still has. */
    private final int storedBytes;
    /** The bytes that are in an intact block or in an added range. */
    private final BitSet proven = new BitSet();
    private boolean isContradicted;

    /** Starts with the remains of the blob, which are null if it is missing. */
    RebuiltBlob(BlobId blob, int dataBytes, @Nullable BlobBytes remains) {
        this.blob = blob;
        this.dataBytes = dataBytes;
        this.bytes = new byte[dataBytes + (int) BlobFormat.checksumBytes(dataBytes)];
        ByteBuffer into = ByteBuffer.wrap(bytes);
        if (remains != null) {
            remains.read(chunk -> into.put(chunk, 0, Math.min(chunk.length, into.remaining())));
        }
        this.storedBytes = into.position();
        blockStarts().filter(this::matchesStoredChecksum).forEach(start -> proven.set(start, blockEnd(start)));
    }

    private IntStream blockStarts() {
        return IntStream.iterate(0, start -> start < dataBytes, start -> start + BLOCK_BYTES);
    }

    private int blockEnd(int start) {
        return Math.min(dataBytes, start + BLOCK_BYTES);
    }

    private boolean matchesStoredChecksum(int start) {
        int at = dataBytes + start / BLOCK_BYTES * CHECKSUM_BYTES;
        return at + CHECKSUM_BYTES <= storedBytes && ByteBuffer.wrap(bytes).getInt(at) == BlobFormat.checksum(blob,
                start, bytes, start, blockEnd(start) - start);
    }

    /** Adds bytes that are known to be the blob's. */
    void add(int offset, byte[] range) {
        int end = offset + range.length;
        for (int from = proven.nextSetBit(offset); from >= 0 && from < end;) {
            int to = Math.min(end, proven.nextClearBit(from));
            isContradicted |= !Arrays.equals(bytes, from, to, range, from - offset, to - offset);
            from = proven.nextSetBit(to);
        }
        System.arraycopy(range, 0, bytes, offset, range.length);
        proven.set(offset, end);
    }

    /** Writes the checksums and returns true, unless a block is still unproven, or a range has contradicted an intact block or another range. */
    boolean seal() {
        if (isContradicted || blockStarts()
                .anyMatch(start -> proven.nextClearBit(start) < blockEnd(start) && !matchesStoredChecksum(start))) {
            return false;
        }
        BlobFormat.seal(blob, bytes, dataBytes);
        return true;
    }

    @Override
    public long size() {
        return bytes.length;
    }

    @Override
    public void read(Consumer<byte[]> next) {
        next.accept(bytes);
    }
}
