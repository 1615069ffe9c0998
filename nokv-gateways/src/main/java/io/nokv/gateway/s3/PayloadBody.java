package io.nokv.gateway.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The bytes of an object as they are uploaded. When they end, their length and every checksum that came with them are checked. One thread. */
final class PayloadBody extends FilterInputStream {
    /** @param expected is known when the body has ended */
    private record Check(ChecksumAlgorithm algorithm, Supplier<String> expected, S3Error error) {}

    /** The size up to which a body is not worth the calls that find its limit. */
    private static final long MAX_UNLIMITED_BYTES = 8 << 20;

    private final List<Check> checks = new ArrayList<>();
    /** Each digest is computed once, however many checks and callers need it. */
    private final Map<ChecksumAlgorithm, MessageDigest> digests = new EnumMap<>(ChecksumAlgorithm.class);
    private final Map<ChecksumAlgorithm, byte[]> results = new EnumMap<>(ChecksumAlgorithm.class);
    /** The algorithm of the checksum that is stored with the object; null for none. */
    private ChecksumAlgorithm stored;
    private final long expectedLength;
    private long length;
    private boolean ended;
    private long maxBytes = Long.MAX_VALUE;
    /** The source of {@link #maxBytes}, until it has been called. */
    private @Nullable LongSupplier pendingLimit;

    private PayloadBody(InputStream in, long expectedLength) {
        super(in);
        this.expectedLength = expectedLength;
    }

    /** @param chain what signs parts of the body; null when nothing is signed */
    static PayloadBody of(Request request, SignatureV4.Chain chain) {
        String sha256 = request.header("x-amz-content-sha256");
        boolean chunked = sha256 != null && sha256.startsWith("STREAMING-");
        ChunkedBody chunks = chunked
                ? new ChunkedBody(request.body(), sha256.startsWith("STREAMING-UNSIGNED") ? null : chain)
                : null;
        // The decoded length also exposes chunks that x-amz-content-sha256 does not announce. Their framing must not be stored as data.
        String decodedLength = request.header("x-amz-decoded-content-length");
        String length = chunked || decodedLength != null ? decodedLength : request.header("content-length");
        PayloadBody body = new PayloadBody(chunked ? chunks : request.body(), length == null ? -1 : parse(length));
        String md5 = request.header("content-md5");
        if (md5 != null) {
            body.checks.add(new Check(ChecksumAlgorithm.MD5, () -> md5, S3Error.BAD_DIGEST));
        }
        if (sha256 != null && !chunked && !sha256.equals(SignatureV4.UNSIGNED)) {
            body.checks.add(new Check(ChecksumAlgorithm.SHA256, () -> base64(sha256), S3Error.WRONG_SHA256));
        }
        // The checksum headers of CompleteMultipartUpload describe the object, not the body.
        if (!request.method().equals("POST") || !request.has("uploadId")) {
            request.headers().forEach((name, value) -> {
                if (ChecksumAlgorithm.ofHeader(name) != null) {
                    body.check(name, () -> value);
                }
            });
        }
        String trailer = request.header("x-amz-trailer");
        if (trailer != null && !chunked) {
            throw S3Error.INVALID_REQUEST.because("x-amz-trailer needs a body in the aws-chunked encoding");
        } else if (trailer != null) {
            for (String name : trailer.toLowerCase(Locale.ROOT).split(",")) {
                body.check(name.strip(), () -> chunks.trailers().get(name.strip()));
            }
        }
        body.checks.forEach(check -> body.compute(check.algorithm));
        return body;
    }

    /** Wraps the source of a copy, which has nothing to check. */
    static PayloadBody of(InputStream source) {
        return new PayloadBody(source, -1);
    }

    /** Sets the source of the limit that the quotas put on a large body, and checks the declared length. */
    void limit(LongSupplier source) {
        pendingLimit = source;
        requireFits(expectedLength);
    }

    /** Returns whether the source of the limit has not been needed yet. */
    boolean isLimitPending() {
        return pendingLimit != null;
    }

    private void requireFits(long bytes) {
        if (pendingLimit != null && bytes > MAX_UNLIMITED_BYTES) {
            maxBytes = pendingLimit.getAsLong();
            pendingLimit = null;
        }
        if (bytes > maxBytes) {
            throw S3Error.QUOTA_EXCEEDED
                    .because("a body of " + bytes + " bytes or more exceeds a quota of the object; raise the quota");
        }
    }

    /** Adds a digest. Call it before the first read. */
    void compute(ChecksumAlgorithm algorithm) {
        digests.computeIfAbsent(algorithm, ChecksumAlgorithm::newDigest);
    }

    /** Selects the algorithm of {@link #checksum}, unless it is null. Call it before the first read. */
    PayloadBody storing(@Nullable ChecksumAlgorithm algorithm) {
        if (algorithm != null) {
            stored = algorithm;
            compute(algorithm);
        }
        return this;
    }

    /** Returns a digest after the body has ended. */
    byte[] digest(ChecksumAlgorithm algorithm) {
        return results.get(algorithm);
    }

    /** Returns the checksum to store after the body has ended, or null if the request has none. */
    @Nullable
    ObjectChecksum checksum() {
        return stored == null ? null : ObjectChecksum.of(stored, digest(stored));
    }

    /** Returns the length that the request has declared, or -1. */
    long expectedLength() {
        return expectedLength;
    }

    /** Returns the number of bytes that have been read. */
    long length() {
        return length;
    }

    private static long parse(String length) {
        try {
            return Long.parseLong(length);
        } catch (NumberFormatException e) {
            throw S3Error.INVALID_ARGUMENT.because("the length of the body is no number: " + length);
        }
    }

    private static String base64(String hex) {
        try {
            return Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
        } catch (IllegalArgumentException e) {
            throw S3Error.INVALID_ARGUMENT.because("x-amz-content-sha256 is no hash: " + hex);
        }
    }

    private void check(String name, Supplier<String> expected) {
        ChecksumAlgorithm algorithm = ChecksumAlgorithm.ofHeader(name);
        if (algorithm == null) {
            throw S3Error.NOT_IMPLEMENTED.because("the trailer " + name + " is not implemented");
        }
        stored = algorithm;
        checks.add(new Check(algorithm, expected, S3Error.BAD_DIGEST));
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int most) throws IOException {
        int count = ended ? -1 : in.read(into, offset, most);
        if (count >= 0) {
            digests.values().forEach(digest -> digest.update(into, offset, count));
            length += count;
            requireFits(length);
            if (expectedLength >= 0 && length > expectedLength) {
                throw S3Error.INCOMPLETE_BODY
                        .because("the body has more than the declared " + expectedLength + " bytes");
            }
        } else if (!ended) {
            ended = true;
            end();
        }
        return count;
    }

    private void end() {
        if (expectedLength >= 0 && length != expectedLength) {
            throw S3Error.INCOMPLETE_BODY.because("the body has " + length + " bytes, not " + expectedLength);
        }
        digests.forEach((algorithm, digest) -> results.put(algorithm, digest.digest()));
        for (Check check : checks) {
            String result = Base64.getEncoder().encodeToString(digest(check.algorithm));
            String expected = check.expected.get();
            if (!result.equals(expected)) {
                throw check.error.because("the body has the checksum " + result + ", not " + expected);
            }
        }
    }
}
