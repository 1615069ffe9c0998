package io.nokv.base.codec;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;

/** Byte strings as keys: unsigned order, successors, printing. */
public final class Bytes {
    public static final byte[] EMPTY = new byte[0];

    /** Unsigned lexicographic order, the order of every key in the system. */
    public static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    private Bytes() {}

    public static boolean startsWith(byte[] bytes, byte[] prefix) {
        return bytes.length >= prefix.length && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** The smallest string greater than every string with this prefix, or null when there is none (all 0xFF). */
    public static byte[] prefixEnd(byte[] prefix) {
        for (int i = prefix.length - 1; i >= 0; i--) {
            if (prefix[i] != (byte) 0xFF) {
                byte[] end = Arrays.copyOf(prefix, i + 1);
                end[i]++;
                return end;
            }
        }
        return null;
    }

    /** The smallest string greater than {@code key}: {@code key} followed by a zero byte. */
    public static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    public static byte[] concat(byte[] a, byte[] b) {
        byte[] out = Arrays.copyOf(a, a.length + b.length);
        System.arraycopy(b, 0, out, a.length, b.length);
        return out;
    }

    /** Printable ASCII as it is, the rest as \xNN; for messages. */
    public static String show(byte[] bytes) {
        StringBuilder out = new StringBuilder(bytes.length + 8);
        for (byte b : bytes) {
            if (b >= 0x20 && b < 0x7F && b != '\\') {
                out.append((char) b);
            } else {
                out.append("\\x").append(HexFormat.of().toHexDigits(b));
            }
        }
        return out.toString();
    }

    /** The bytes that {@link #show} made {@code shown} of. */
    public static byte[] ofShown(String shown) {
        byte[] out = new byte[shown.length()];
        int length = 0;
        for (int i = 0; i < shown.length(); i++) {
            if (shown.charAt(i) == '\\') {
                out[length++] = (byte) HexFormat.fromHexDigits(shown, i + 2, i + 4);
                i += 3;
            } else {
                out[length++] = (byte) shown.charAt(i);
            }
        }
        return Arrays.copyOf(out, length);
    }
}
