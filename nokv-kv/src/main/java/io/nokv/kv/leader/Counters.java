package io.nokv.kv.leader;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;

/** Counters by key, of which the least recently used are forgotten. Thread-safe. */
final class Counters {
    private static final int MAX_COUNTERS = 16_384;

    private final LinkedHashMap<String, Long> next = new LinkedHashMap<>(16, 0.75f, true);

    /** Returns the first of {@code count} numbers that are at least {@code floor} and above all that are remembered for {@code key}. */
    synchronized long claim(byte[] key, long floor, int count) {
        String name = new String(key, StandardCharsets.ISO_8859_1);
        long first = Math.max(floor, next.getOrDefault(name, floor));
        next.put(name, first + count);
        if (next.size() > MAX_COUNTERS) {
            next.pollFirstEntry();
        }
        return first;
    }
}
