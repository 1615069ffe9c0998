package io.nokv.fsmeta.api;

import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** Byte strings as text without loss: valid UTF-8 as it is, other bytes and the backslash as {@code \xNN}. */
public final class NameEscapes {
    /** The characters that bytes which are no text are written with. */
    public static final String ESCAPES = "\\x0123456789abcdef";

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** 1 in each byte. */
    private static final long EACH = 0x0101010101010101L;

    private NameEscapes() {}

    public static String escape(byte[] bytes) {
        return escape(bytes, 0, bytes.length);
    }

    /** @param to exclusive */
    public static String escape(byte[] bytes, int from, int to) {
        return isPlain(bytes, from, to)
                ? new String(bytes, from, to - from, StandardCharsets.ISO_8859_1)
                : escapeRare(Arrays.copyOfRange(bytes, from, to));
    }

    /** Whether the byte is a character by itself, and shown as it is. */
    public static boolean isPlain(byte b) {
        return b >= 0x20 && b != '\\' && b != 0x7F;
    }

    /** Whether all are plain: then they are the text, one character each. */
    public static boolean isPlain(byte[] bytes, int from, int to) {
        if (to - from < Long.BYTES) {
            boolean plain = true;
            for (int i = from; i < to; i++) {
                plain &= isPlain(bytes[i]);
            }
            return plain;
        }
        long rare = 0;
        for (int i = from; i < to - Long.BYTES; i += Long.BYTES) {
            rare |= rare((long) LONGS.get(bytes, i));
        }
        return (rare | rare((long) LONGS.get(bytes, to - Long.BYTES))) == 0;
    }

    /** Not 0 when one of eight bytes is not plain. */
    private static long rare(long word) {
        long controls = word - 0x20 * EACH;
        long backslashes = (word ^ '\\' * EACH) - EACH;
        long deletes = (word ^ 0x7F * EACH) - EACH;
        // A difference that borrows turns on the highest bit of its byte; bytes with that bit are rare themselves.
        return (controls | backslashes | deletes | word) & 0x80 * EACH;
    }

    private static String escapeRare(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer chars = CharBuffer.allocate(bytes.length);
        StringBuilder out = new StringBuilder(bytes.length + 8);
        while (true) {
            CoderResult result = decoder.decode(in, chars, true);
            chars.flip();
            for (int i = 0; i < chars.length(); i++) {
                char c = chars.charAt(i);
                if (c == '\\') {
                    hex(out, (byte) '\\');
                } else {
                    out.append(c);
                }
            }
            chars.clear();
            if (!result.isError()) {
                return out.toString();
            }
            for (int i = 0; i < result.length(); i++) {
                hex(out, in.get());
            }
            decoder.reset();
        }
    }

    /** INVALID_NAME when a backslash is not followed by {@code xNN}, or a surrogate stands alone. */
    public static byte[] unescape(String text) {
        if (text.indexOf('\\') < 0) {
            return utf8(text);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
        int from = 0;
        for (int i = text.indexOf('\\'); i >= 0; i = text.indexOf('\\', from)) {
            out.writeBytes(utf8(text.substring(from, i)));
            boolean wellFormed = i + 3 < text.length() && text.charAt(i + 1) == 'x'
                    && HexFormat.isHexDigit(text.charAt(i + 2))
                    && HexFormat.isHexDigit(text.charAt(i + 3));
            if (!wellFormed) {
                throw new NamespaceException(Reason.INVALID_NAME,
                        "invalid escape in name " + text + "; write a backslash as \\x5c");
            }
            out.write(HexFormat.fromHexDigits(text, i + 2, i + 4));
            from = i + 4;
        }
        out.writeBytes(utf8(text.substring(from)));
        return out.toByteArray();
    }

    private static byte[] utf8(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                boolean pair = Character.isHighSurrogate(c) && i + 1 < text.length()
                        && Character.isLowSurrogate(text.charAt(i + 1));
                if (!pair) {
                    throw new NamespaceException(Reason.INVALID_NAME,
                            "name contains an unpaired Unicode surrogate at character " + i);
                }
                i++;
            }
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void hex(StringBuilder out, byte b) {
        out.append("\\x").append(HexFormat.of().toHexDigits(b));
    }
}
