package io.nokv.sqlline;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** The characters of a script: UTF-8, with or without a byte-order mark, or UTF-16 with one. Nothing else is guessed. */
final class ScriptText {
    private static final String CURE = "; save the script as UTF-8, or as UTF-16 with a byte-order mark";
    private static final Pattern LINE_END = Pattern.compile("\\r\\n?|\\n");

    private ScriptText() {}

    /** @param name what messages call the script */
    static String decode(String name, byte[] bytes) throws ScriptException {
        if (startsWith(bytes, 0xFE, 0xFF)) {
            return decode(name, bytes, 2, StandardCharsets.UTF_16BE);
        }
        if (startsWith(bytes, 0xFF, 0xFE)) {
            return decode(name, bytes, 2, StandardCharsets.UTF_16LE);
        }
        return decode(name, bytes, startsWith(bytes, 0xEF, 0xBB, 0xBF) ? 3 : 0, StandardCharsets.UTF_8);
    }

    private static boolean startsWith(byte[] bytes, int... mark) {
        for (int i = 0; i < mark.length; i++) {
            if (i >= bytes.length || Byte.toUnsignedInt(bytes[i]) != mark[i]) {
                return false;
            }
        }
        return true;
    }

    private static String decode(String name, byte[] bytes, int from, Charset charset) throws ScriptException {
        ByteBuffer in = ByteBuffer.wrap(bytes, from, bytes.length - from);
        CharBuffer out = CharBuffer.allocate(bytes.length - from);
        CoderResult result = charset.newDecoder().decode(in, out, true);
        String text = out.flip().toString();
        if (!result.isUnderflow()) {
            throw new ScriptException(place(name, text, in.position())
                    + "byte 0x%02X is not valid %s".formatted(bytes[in.position()], charset.name()) + CURE);
        }
        int nul = text.indexOf('\0');
        if (nul >= 0) {
            String before = text.substring(0, nul);
            throw new ScriptException(
                    place(name, before, from + before.getBytes(charset).length) + "a NUL character is not allowed"
                            + CURE);
        }
        return text;
    }

    private static String place(String name, String before, int offset) {
        long line = 1 + LINE_END.matcher(before).results().count();
        return name + ", line " + line + ", offset " + offset + ": ";
    }
}
