package io.nokv.server.folders;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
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
 * The SHA-256 of each block of a folder's large files, by the digest of the file. A push compares a changed file with
 * the list of its base, whose bytes the folder no longer has. A missing or damaged list only costs a full upload.
 * Thread-safe.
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
        private final MessageDigest block = Digest.sha256();
        private final ByteArrayOutputStream digests = new ByteArrayOutputStream();
        private int filled;

        private Recorder(Path directory, OutputStream out) {
            this.directory = directory;
            this.out = out;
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
                    digests.write(block.digest());
                }
            }
        }

        /** Stores the list for a file whose bytes have been verified. */
        void save(Digest file) throws IOException {
            if (filled > 0) {
                digests.write(block.digest());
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

    /** Returns the offset of each block of a file by the block's digest, or an empty map if there is no intact list. */
    Map<Digest, Long> offsets(Item file) throws IOException {
        Map<Digest, Long> offsets = new HashMap<>();
        Digest digest = file.digest();
        if (directory == null || digest == null || Files.notExists(directory.resolve(digest.hex()))) {
            return offsets;
        }
        byte[] list = Files.readAllBytes(directory.resolve(digest.hex()));
        int length = list.length - DIGEST_BYTES;
        if (length < 0 || !Arrays.equals(seal(digest, list, length), Arrays.copyOfRange(list, length, list.length))) {
            return offsets;
        }
        for (int at = 0; at < length; at += DIGEST_BYTES) {
            offsets.putIfAbsent(Digest.of(Arrays.copyOfRange(list, at, at + DIGEST_BYTES)),
                    (long) (at / DIGEST_BYTES) * BLOCK_BYTES);
        }
        return offsets;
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
