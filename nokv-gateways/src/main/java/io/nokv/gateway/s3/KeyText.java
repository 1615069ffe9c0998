package io.nokv.gateway.s3;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The conversion between keys, which are text, and paths, which are bytes. A byte that is not part of valid UTF-8 becomes a private-use character, so
 * that every listed file can be read.
 */
final class KeyText {
    /** The byte 0x80 + N is the character FIRST + N. */
    private static final int FIRST = 0x10FE80;
    private static final int LAST = FIRST + 0x7f;
    private static final char HIGH_SURROGATE = Character.highSurrogate(FIRST);
    private static final char REPLACEMENT = 0xfffd;

    private KeyText() {}

    /** Returns the key of a path. If a name itself has one of the reserved characters, the bytes of that character are escaped. */
    static String of(byte[] path) {
        String plain = new String(path, StandardCharsets.UTF_8);
        if (plain.indexOf(REPLACEMENT) < 0 && plain.indexOf(HIGH_SURROGATE) < 0) {
            return plain;
        }
        StringBuilder key = new StringBuilder();
        for (int at = 0; at < path.length;) {
            int c = new String(path, at, Math.min(4, path.length - at), StandardCharsets.UTF_8).codePointAt(0);
            byte[] encoded = Character.toString(c).getBytes(StandardCharsets.UTF_8);
            boolean isValid = !isReserved(c)
                    && Arrays.equals(encoded, 0, encoded.length, path, at, Math.min(path.length, at + encoded.length));
            key.appendCodePoint(isValid ? c : FIRST + (path[at] & 0x7f));
            at += isValid ? encoded.length : 1;
        }
        return key.toString();
    }

    /** Returns the path of a key. */
    static byte[] bytes(String key) {
        if (key.indexOf(HIGH_SURROGATE) < 0) {
            return key.getBytes(StandardCharsets.UTF_8);
        }
        ByteArrayOutputStream path = new ByteArrayOutputStream();
        key.codePoints().forEach(c -> path.writeBytes(
                isReserved(c) ? new byte[]{(byte) c} : Character.toString(c).getBytes(StandardCharsets.UTF_8)));
        return path.toByteArray();
    }

    private static boolean isReserved(int c) {
        return c >= FIRST && c <= LAST;
    }
}
