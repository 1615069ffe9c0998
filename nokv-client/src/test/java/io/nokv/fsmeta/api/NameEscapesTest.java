package io.nokv.fsmeta.api;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class NameEscapesTest {
    private static final int LONGEST = 20;

    /** Each byte at each place of names of each length, between others. */
    @Test
    void oneByteDecidesWhetherANameIsPlain() {
        for (int length = 1; length <= LONGEST; length++) {
            for (int at = 0; at < length; at++) {
                for (int b = 0; b < 256; b++) {
                    byte[] bytes = new byte[length + 2];
                    Arrays.fill(bytes, (byte) (b % 2 == 0 ? ' ' : '~'));
                    bytes[0] = '\\';
                    bytes[length + 1] = 0x7F;
                    bytes[at + 1] = (byte) b;
                    boolean isPlain = b >= 0x20 && b != '\\' && b < 0x7F;
                    assertEquals(isPlain, NameEscapes.isPlain(bytes, 1, length + 1), "byte " + b + " at " + at);
                    byte[] name = Arrays.copyOfRange(bytes, 1, length + 1);
                    assertArrayEquals(name, NameEscapes.unescape(NameEscapes.escape(name)));
                }
            }
        }
    }
}
