package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link BlockHash} of each block of a folder's large files, by the digest of the file. A push compares a changed file with
 * the list of its base, whose bytes the folder no longer has. A missing or damaged list only costs a full upload.
 * Each list begins with its own key, and only its owner can read it. Thread-safe.
 */
final class BlockDigests {
    static final int BLOCK_BYTES = 1 << 20;
    static final long MIN_FILE_BYTES = 4L * BLOCK_BYTES;
    static final BlockDigests NONE = new BlockDigests(null);
    private static final int DIGEST_BYTES = 32;

    private final @Nullable Path directory;

    BlockDigests(@Nullable Path directory) {
        this.directory = directory;
    }

    /** A stream that hashes the blocks of the bytes that it forwards. */
    static final class Recorder extends OutputStream {
        private final Path directory;
        private final OutputStream out;
        private final BlockHash block = BlockHash.withNewKey();
        private final ByteArrayOutputStream digests = new ByteArrayOutputStream();
        private int filled;

        private Recorder(Path directory, OutputStream out) {
            this.directory = directory;
            this.out = out;
            digests.writeBytes(block.key());
        }

        @Override
        public void write(int oneByte) throws IOException {
            write(new byte[]{(byte) oneByte}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            for (int done = 0; done < length;) {
                int count = Math.min(length - done, BLOCK_BYTES - filled);
                block.update(bytes, offset + done, count);
                done += count;
                filled = (filled + count) % BLOCK_BYTES;
                if (filled == 0) {
                    digests.write(block.finish().bytes());
                }
            }
        }

        /** Stores the list for a file whose bytes have been verified. */
        void save(Digest file) throws IOException {
            if (filled > 0) {
                digests.write(block.finish().bytes());
            }
            digests.write(seal(file, digests.toByteArray(), digests.size()));
            Path partial = Files.createTempFile(Files.createDirectories(directory), "new", "");
            Files.write(partial, digests.toByteArray());
            Files.move(partial, directory.resolve(file.hex()), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Returns the checksum that binds a list to its file. */
    private static byte[] seal(Digest file, byte[] list, int length) {
        MessageDigest sha = Digest.sha256();
        sha.update(list, 0, length);
        return sha.digest(file.hex().getBytes(UTF_8));
    }

    /** Returns a stream to put in front of {@code out}, or null if the file needs no new list. */
    @Nullable
    Recorder recorder(Item file, OutputStream out) {
        Digest digest = file.digest();
        return directory == null || file.size() < MIN_FILE_BYTES
                || (digest != null && Files.exists(directory.resolve(digest.hex())))
                        ? null
                        : new Recorder(directory, out);
    }

    /**
     * The blocks of a file.
     *
     * @param offsets by the tags that {@code hash} computes
     */
    record Blocks(BlockHash hash, Map<BlockHash.Tag, Long> offsets) {}

    /** Returns the blocks of a file, or null if there is no intact list. */
    @Nullable
    Blocks read(Item file) throws IOException {
        Digest digest = file.digest();
        if (directory == null || digest == null || Files.notExists(directory.resolve(digest.hex()))) {
            return null;
        }
        byte[] list = Files.readAllBytes(directory.resolve(digest.hex()));
        int length = list.length - DIGEST_BYTES;
        if (length < BlockHash.KEY_BYTES
                || !Arrays.equals(seal(digest, list, length), Arrays.copyOfRange(list, length, list.length))) {
            return null;
        }
        Map<BlockHash.Tag, Long> offsets = new HashMap<>();
        ByteBuffer tags = ByteBuffer.wrap(list, BlockHash.KEY_BYTES, length - BlockHash.KEY_BYTES);
        for (long offset = 0; tags.hasRemaining(); offset += BLOCK_BYTES) {
            offsets.putIfAbsent(BlockHash.Tag.read(tags), offset);
        }
        return new Blocks(new BlockHash(Arrays.copyOf(list, BlockHash.KEY_BYTES)), offsets);
    }

    /** Deletes the lists of all other files. */
    void retain(Stream<Item> files) throws IOException {
        if (directory == null || Files.notExists(directory)) {
            return;
        }
        Set<String> kept = files.filter(file -> file.size() >= MIN_FILE_BYTES).map(Item::digest)
                .filter(Objects::nonNull).map(Digest::hex).collect(Collectors.toSet());
        try (DirectoryStream<Path> lists = Files.newDirectoryStream(directory)) {
            for (Path list : lists) {
                if (!kept.contains(list.getFileName().toString())) {
                    Files.delete(list);
                }
            }
        }
    }
}
