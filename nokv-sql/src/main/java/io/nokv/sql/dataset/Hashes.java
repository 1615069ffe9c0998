package io.nokv.sql.dataset;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** Hash functions of text. Users store their results and split datasets by them, so they must never change. */
final class Hashes {
    private static final int BLOCK = 12;
    private static final List<Integer> MIX_ROTATIONS = List.of(4, 6, 8, 16, 19, 4);
    private static final List<Integer> FINAL_ROTATIONS = List.of(14, 11, 25, 16, 4, 14, 24);

    private Hashes() {}

    /** Returns the first 15 hexadecimal digits of the MD5 of the text's UTF-8, as a number. */
    static long stable(String text) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("MD5").digest(text.getBytes(StandardCharsets.UTF_8)))
                    .getLong() >>> 4;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns Bob Jenkins's lookup3 hash with the initial state and the tail handling of PostgreSQL on little-endian machines. */
    static long jenkins(String text, long seed) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int initial = 0x9E3779B9 + bytes.length + 3_923_095;
        int[] state = {initial, initial, initial};
        if (seed != 0) {
            state[0] += (int) (seed >>> 32);
            state[1] += (int) seed;
            mix(state);
        }
        int tail = bytes.length - bytes.length % BLOCK;
        for (int i = 0; i < bytes.length; i++) {
            int word = i % BLOCK / Integer.BYTES;
            // The tail leaves the lowest byte of the last word free.
            int shift = Byte.SIZE * (i % Integer.BYTES + (i >= tail && word == 2 ? 1 : 0));
            state[word] += Byte.toUnsignedInt(bytes[i]) << shift;
            if (i % BLOCK == BLOCK - 1) {
                mix(state);
            }
        }
        for (int round = 0; round < FINAL_ROTATIONS.size(); round++) {
            int source = state[(round + 1) % 3];
            state[(round + 2) % 3] = (state[(round + 2) % 3] ^ source)
                    - Integer.rotateLeft(source, FINAL_ROTATIONS.get(round));
        }
        return ((long) state[1] << 32) | Integer.toUnsignedLong(state[2]);
    }

    private static void mix(int[] state) {
        for (int round = 0; round < MIX_ROTATIONS.size(); round++) {
            int source = state[(round + 2) % 3];
            state[round % 3] = (state[round % 3] - source) ^ Integer.rotateLeft(source, MIX_ROTATIONS.get(round));
            state[(round + 2) % 3] += state[(round + 1) % 3];
        }
    }
}
