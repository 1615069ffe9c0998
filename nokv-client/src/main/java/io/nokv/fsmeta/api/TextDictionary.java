package io.nokv.fsmeta.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Distinct texts of up to 255 bytes in one array, each after its length. The code of a text is its offset, and 0 for the empty text. Not thread-safe. */
public final class TextDictionary {
    private final Map<String, Integer> codes = new HashMap<>();
    private byte[] bytes = new byte[1];
    private int size = 1;

    /** Returns the text with a code in the {@link #bytes} of a dictionary. */
    public static String decode(byte[] bytes, long code) {
        return new String(bytes, (int) code + 1, Byte.toUnsignedInt(bytes[(int) code]), UTF_8);
    }

    /** Returns the code of a text, which it adds if necessary. */
    public int encode(String text) {
        return text.isEmpty() ? 0 : codes.computeIfAbsent(text, this::append);
    }

    private int append(String text) {
        byte[] encoded = text.getBytes(UTF_8);
        int code = size;
        size += 1 + encoded.length;
        if (size > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * size);
        }
        bytes[code] = (byte) encoded.length;
        System.arraycopy(encoded, 0, bytes, code + 1, encoded.length);
        return code;
    }

    /** Returns the array, without copying it. */
    public byte[] bytes() {
        return bytes;
    }
}
