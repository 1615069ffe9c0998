package io.nokv.server.backup;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The block in front of a member of a tar archive (POSIX ustar).
 *
 * @param regular whether the member is a file, and no directory or link
 */
record TarHeader(String name, long bytes, boolean regular) {
    static final int BLOCK_BYTES = 512;
    /** What eleven octal digits hold. */
    static final long MAX_BYTES = (1L << 33) - 1;
    static final int MAX_NAME_BYTES = 100;

    private static final int MODE = 100;
    private static final int UID = 108;
    private static final int GID = 116;
    private static final int SIZE = 124;
    private static final int MTIME = 136;
    private static final int CHECKSUM = 148;
    private static final int TYPE = 156;
    private static final int MAGIC = 257;

    /** Whether the block ends the archive. */
    static boolean isEnd(byte[] block) {
        return Arrays.equals(block, new byte[BLOCK_BYTES]);
    }

    /** Null when the block is no header. */
    static TarHeader decode(byte[] block) {
        long bytes = octal(block, SIZE, MTIME);
        if (bytes < 0 || octal(block, CHECKSUM, TYPE) != checksum(block)) {
            return null;
        }
        return new TarHeader(text(block, 0, MAX_NAME_BYTES).replaceFirst("^\\./", ""), bytes, block[TYPE] == '0');
    }

    /** Of a file that its owner alone may read. */
    byte[] encode(long mtimeSeconds) {
        byte[] block = new byte[BLOCK_BYTES];
        put(block, 0, name);
        put(block, MODE, "0000600");
        put(block, UID, "0000000");
        put(block, GID, "0000000");
        put(block, SIZE, "%011o".formatted(bytes));
        put(block, MTIME, "%011o".formatted(mtimeSeconds));
        put(block, TYPE, "0");
        put(block, MAGIC, "ustar\0" + "00");
        put(block, CHECKSUM, "%06o\0 ".formatted(checksum(block)));
        return block;
    }

    /** The sum of all bytes, with blanks in place of the checksum itself. */
    private static long checksum(byte[] block) {
        long sum = 0;
        for (int i = 0; i < BLOCK_BYTES; i++) {
            sum += i >= CHECKSUM && i < TYPE ? ' ' : block[i] & 0xFF;
        }
        return sum;
    }

    private static void put(byte[] block, int at, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        System.arraycopy(bytes, 0, block, at, bytes.length);
    }

    private static String text(byte[] block, int from, int to) {
        int end = from;
        while (end < to && block[end] != 0) {
            end++;
        }
        return new String(block, from, end - from, StandardCharsets.UTF_8);
    }

    /** -1 when the field is no number. */
    private static long octal(byte[] block, int from, int to) {
        String digits = text(block, from, to).strip();
        return digits.matches("[0-7]+") ? Long.parseLong(digits, 8) : -1;
    }
}
