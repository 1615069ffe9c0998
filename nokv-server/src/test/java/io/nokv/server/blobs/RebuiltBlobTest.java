package io.nokv.server.blobs;

import static io.nokv.content.store.BlobFormat.BLOCK_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.store.BlobFormat;
import io.nokv.fsmeta.api.BlobId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rebuilt blob has only proven bytes. */
class RebuiltBlobTest {
    private static final BlobId BLOB = new BlobId(1, 2);
    private static final int DATA_BYTES = 2 * BLOCK_BYTES + 100;

    private final byte[] intact = new byte[DATA_BYTES + (int) BlobFormat.checksumBytes(DATA_BYTES)];

    RebuiltBlobTest() {
        new Random(1).nextBytes(intact);
        BlobFormat.seal(BLOB, intact, DATA_BYTES);
    }

    private RebuiltBlob damagedAt(int offset) {
        byte[] remains = intact.clone();
        remains[offset] ^= 1;
        return new RebuiltBlob(BLOB, DATA_BYTES, new BlobBytes() {
            @Override
            public long size() {
                return remains.length;
            }

            @Override
            public void read(Consumer<byte[]> next) {
                next.accept(remains);
            }
        });
    }

    private RebuiltBlob with(RebuiltBlob blob, int from, int to) {
        blob.add(from, Arrays.copyOfRange(intact, from, to));
        return blob;
    }

    @Test
    void aMissingBlobNeedsEveryByte() {
        RebuiltBlob blob = with(new RebuiltBlob(BLOB, DATA_BYTES, null), 0, DATA_BYTES - 1);
        assertFalse(blob.seal());
        assertTrue(with(blob, DATA_BYTES - 9, DATA_BYTES).seal());
        blob.read(bytes -> assertArrayEquals(intact, bytes));
    }

    @Test
    void aDamagedBlockNeedsOnlyTheBytesThatMakeItMatchItsChecksum() {
        RebuiltBlob blob = with(damagedAt(BLOCK_BYTES + 5), 0, BLOCK_BYTES + 5);
        assertFalse(blob.seal());
        assertTrue(with(blob, BLOCK_BYTES + 5, BLOCK_BYTES + 6).seal());
        blob.read(bytes -> assertArrayEquals(intact, bytes));
    }

    @Test
    void bytesThatDifferFromAnIntactBlockAreRejected() {
        RebuiltBlob blob = damagedAt(0);
        intact[DATA_BYTES - 1] ^= 1;
        assertFalse(with(blob, 0, DATA_BYTES).seal());
    }

    @Test
    void aFileThatChangesAfterItWasHashedIsRejected(@TempDir Path directory) throws IOException {
        Path path = Files.write(directory.resolve("f"), intact);
        MatchedFile file = MatchedFile.read(path);
        assertArrayEquals(Arrays.copyOfRange(intact, 7, 10), file.range(7, 3));
        intact[8] ^= 1;
        Files.write(path, intact);
        assertThrows(IOException.class, () -> file.range(7, 3));
    }
}
