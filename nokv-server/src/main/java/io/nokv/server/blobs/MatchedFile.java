package io.nokv.server.blobs;

import io.nokv.fsmeta.api.Content;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A local file and its SHA-256. The file can change after it was hashed, so each later read is verified against the digests of its chunks.
 *
 * @param checksum in the form of {@link Content#checksum}
 */
record MatchedFile(Path path, long size, String checksum, List<byte[]> chunkDigests) {
    private static final int CHUNK_BYTES = 1 << 20;

    /** Reads and hashes a whole file. */
    static MatchedFile read(Path path) throws IOException {
        MessageDigest whole = sha256();
        List<byte[]> chunkDigests = new ArrayList<>();
        long size = 0;
        try (InputStream in = Files.newInputStream(path)) {
            byte[] chunk;
            do {
                chunk = in.readNBytes(CHUNK_BYTES);
                whole.update(chunk);
                chunkDigests.add(sha256().digest(chunk));
                size += chunk.length;
            } while (chunk.length == CHUNK_BYTES);
        }
        return new MatchedFile(path, size, Content.SHA256_PREFIX + HexFormat.of().formatHex(whole.digest()),
                chunkDigests);
    }

    /** Returns a range of the hashed bytes, or throws if the file no longer has them. */
    byte[] range(long offset, int length) throws IOException {
        byte[] range = new byte[length];
        try (SeekableByteChannel channel = Files.newByteChannel(path)) {
            InputStream in = Channels.newInputStream(channel.position(offset - offset % CHUNK_BYTES));
            for (int done = 0; done < length;) {
                long at = offset + done;
                byte[] chunk = in.readNBytes(CHUNK_BYTES);
                if (!MessageDigest.isEqual(sha256().digest(chunk), chunkDigests.get((int) (at / CHUNK_BYTES)))) {
                    throw new IOException("the file has changed during the repair");
                }
                int from = (int) (at % CHUNK_BYTES);
                int count = Math.min(length - done, CHUNK_BYTES - from);
                System.arraycopy(chunk, from, range, done, count);
                done += count;
            }
        }
        return range;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }
}
