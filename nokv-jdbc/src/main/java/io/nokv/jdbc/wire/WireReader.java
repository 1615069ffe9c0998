package io.nokv.jdbc.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads protobuf's wire format from a part of an array, one field after the other. Bounds are the array's and the part's:
 * what does not fit is a {@link Malformed}. Used by one thread.
 */
public final class WireReader {
    public static final int VARINT = 0;
    public static final int FIXED64 = 1;
    public static final int BYTES = 2;

    /** The bytes are no message. */
    public static final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Malformed(String message) {
            super(message);
        }
    }

    private final byte[] bytes;
    private int at;
    private int end;

    public WireReader(byte[] bytes) {
        this.bytes = bytes;
        this.end = bytes.length;
    }

    /** The next field's number and wire type, or 0 at the end of the part. */
    public int tag() {
        return at == end ? 0 : (int) varint();
    }

    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            if (at == end) {
                throw new Malformed("malformed protobuf message: a number is truncated");
            }
            byte b = bytes[at++];
            value |= (long) (b & 0x7F) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw new Malformed("malformed protobuf message: a varint is longer than 10 bytes");
    }

    public long zigZag() {
        long value = varint();
        return (value >>> 1) ^ -(value & 1);
    }

    public double fixed64() {
        if (end - at < 8) {
            throw new Malformed("malformed protobuf message: a number is truncated");
        }
        long value = 0;
        for (int i = 7; i >= 0; i--) {
            value = (value << 8) | (bytes[at + i] & 0xFF);
        }
        at += 8;
        return Double.longBitsToDouble(value);
    }

    private int length() {
        long length = varint();
        if (length < 0 || length > end - at) {
            throw new Malformed("malformed protobuf message: a field extends past the end of the message");
        }
        return (int) length;
    }

    public String text() {
        int length = length();
        String text = new String(bytes, at, length, StandardCharsets.UTF_8);
        at += length;
        return text;
    }

    public byte[] copy() {
        int length = length();
        byte[] copy = new byte[length];
        System.arraycopy(bytes, at, copy, 0, length);
        at += length;
        return copy;
    }

    /** Returns the offset of the next byte. */
    int position() {
        return at;
    }

    /** Returns a copy of the current part from an earlier offset to its end. */
    byte[] copyFrom(int offset) {
        return Arrays.copyOfRange(bytes, offset, end);
    }

    /** Narrows the part to the message that comes; returns what {@link #leave} needs. */
    public int enter() {
        int length = length();
        int outer = end;
        end = at + length;
        return outer;
    }

    /** Back to the part around, behind the message. */
    public void leave(int outer) {
        at = end;
        end = outer;
    }
}
