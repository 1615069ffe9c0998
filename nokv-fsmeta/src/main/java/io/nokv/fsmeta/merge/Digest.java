package io.nokv.fsmeta.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Content;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A SHA-256. Four numbers take less than half the memory of its text. */
public record Digest(long a, long b, long c, long d) {
    private static final Pattern CHECKSUM = Pattern.compile(Content.SHA256_PREFIX + "[0-9a-f]{64}");
    private static final int BUFFER_BYTES = 256 << 10;

    public static Digest of(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new Digest(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    public static Digest ofBytes(byte[] bytes, int length) {
        MessageDigest sha = sha256();
        sha.update(bytes, 0, length);
        return of(sha.digest());
    }

    public static Digest ofText(String text) {
        return of(sha256().digest(text.getBytes(UTF_8)));
    }

    /** Returns the digest in a file's checksum, or null for another kind of checksum. */
    public static @Nullable Digest ofChecksum(String checksum) {
        return CHECKSUM.matcher(checksum).matches()
                ? of(HexFormat.of().parseHex(checksum, Content.SHA256_PREFIX.length(), checksum.length()))
                : null;
    }

    /** Copies a stream and returns its digest, or null if it does not have {@code size} bytes. */
    public static @Nullable Digest copy(InputStream in, long size, OutputStream out, LongConsumer progress)
            throws IOException {
        MessageDigest sha = sha256();
        byte[] buffer = new byte[Math.clamp(size, 1, BUFFER_BYTES)];
        long total = 0;
        for (int count = in.read(buffer); count >= 0 && total <= size; count = in.read(buffer)) {
            sha.update(buffer, 0, count);
            out.write(buffer, 0, count);
            total += count;
            progress.accept(count);
        }
        return total == size ? of(sha.digest()) : null;
    }

    public String checksum() {
        return Content.SHA256_PREFIX + hex();
    }

    public String hex() {
        return firstHalf() + HexFormat.of().toHexDigits(c) + HexFormat.of().toHexDigits(d);
    }

    public String firstHalf() {
        return HexFormat.of().toHexDigits(a) + HexFormat.of().toHexDigits(b);
    }

    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }
}
