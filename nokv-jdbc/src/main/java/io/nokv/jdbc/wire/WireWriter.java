package io.nokv.jdbc.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A writer of protobuf's wire format. It fills in the length of a nested message afterwards, so it visits each value once. Field numbers are below 16. */
public final class WireWriter {
    private static final int MAX_HEADER_BYTES = 11;

    private byte[] bytes = new byte[256];
    private int size;

    /** Starts Avatica's envelope for a message of a class, and returns what {@link #end} needs. */
    public int beginEnvelope(Class<?> message) {
        text(1, message.getName());
        return begin(2);
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(size, more)));
        }
    }

    private void tag(int field, int type, int contentBytes) {
        reserve(MAX_HEADER_BYTES + contentBytes);
        bytes[size++] = (byte) ((field << 3) | type);
    }

    private void putVarint(long value) {
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
    }

    public void varint(int field, long value) {
        tag(field, WireReader.VARINT, 0);
        putVarint(value);
    }

    public void zigZag(int field, long value) {
        varint(field, (value << 1) ^ (value >> 63));
    }

    public void fixed64(int field, double value) {
        tag(field, WireReader.FIXED64, 0);
        long bits = Double.doubleToRawLongBits(value);
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            bytes[size++] = (byte) (bits >>> shift);
        }
    }

    public void text(int field, String value) {
        bytes(field, value.getBytes(StandardCharsets.UTF_8));
    }

    public void bytes(int field, byte[] value) {
        tag(field, WireReader.BYTES, value.length);
        putVarint(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
    }

    /** Starts a nested message, and returns what {@link #end} needs. */
    public int begin(int field) {
        tag(field, WireReader.BYTES, 0);
        return ++size;
    }

    /** Ends a nested message. One of 128 bytes or more moves, because its length needs more than the reserved byte. */
    public void end(int start) {
        int length = size - start;
        int moved = (Integer.SIZE - 1 - Integer.numberOfLeadingZeros(length | 1)) / 7;
        if (moved > 0) {
            reserve(moved);
            System.arraycopy(bytes, start, bytes, start + moved, length);
        }
        size = start - 1;
        putVarint(length);
        size += length;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }
}
