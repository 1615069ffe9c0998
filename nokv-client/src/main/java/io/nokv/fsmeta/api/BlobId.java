package io.nokv.fsmeta.api;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The id of an immutable blob in the data plane. The server generates it in {@link Contents#beginUploads}. Its first 89 bits are random, so ids are never
 * reused, cannot be guessed, and spread evenly over the prefixes of an object store.
 */
public record BlobId(long high, long low) implements Comparable<BlobId> {
    public static final int BYTES = 16;

    /** Returns the id of these bytes. Throws INVALID_ARGUMENT unless there are 16. */
    public static BlobId of(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a blob id must be " + BYTES + " bytes long, not " + bytes.length
                            + "; use an id from BeginUploads");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new BlobId(in.getLong(), in.getLong());
    }

    /** Parses the result of {@link #toString}. */
    public static BlobId parse(String text) {
        if (text.length() != 2 * BYTES || !text.chars().allMatch(HexFormat::isHexDigit)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a blob id must be 32 hexadecimal digits, not " + text);
        }
        return of(HexFormat.of().parseHex(text));
    }

    public byte[] bytes() {
        return ByteBuffer.allocate(BYTES).putLong(high).putLong(low).array();
    }

    /** Compares the ids as unsigned bytes. */
    @Override
    public int compareTo(BlobId other) {
        return high != other.high ? Long.compareUnsigned(high, other.high) : Long.compareUnsigned(low, other.low);
    }

    /** Returns 32 lower-case hexadecimal digits. */
    @Override
    public String toString() {
        return HexFormat.of().formatHex(bytes());
    }
}
