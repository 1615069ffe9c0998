package io.nokv.gateway.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/**
 * Converts between text and header values, in which each character stands for one byte. HTTP prescribes no encoding: the SDKs for Python and Java
 * send UTF-8, and Node.js sends Latin-1.
 */
final class HeaderText {
    private HeaderText() {}

    /** Returns the text of a value: its bytes as UTF-8 if they are valid UTF-8, and otherwise as Latin-1. */
    static String decode(String value) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(value.getBytes(ISO_8859_1))).toString();
        } catch (CharacterCodingException _) {
            return value;
        }
    }

    /** Returns the value whose bytes are the UTF-8 of a text. */
    static String utf8(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /** Returns the value for a response: Latin-1, as which most clients read it, or UTF-8 for a text that Latin-1 cannot represent. */
    static String encode(String text) {
        return text.chars().allMatch(c -> c <= 0xff) ? text : utf8(text);
    }

    /** Returns whether a header can carry the text. */
    static boolean isValid(String text) {
        return text.chars().noneMatch(c -> (c < ' ' && c != '\t') || c == 0x7f);
    }
}
