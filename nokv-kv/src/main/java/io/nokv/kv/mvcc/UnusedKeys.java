package io.nokv.kv.mvcc;

import io.nokv.base.codec.Bytes;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * The keys of a request that have no record at all: no version, deletion or rollback record. One seek proves this for a whole run of keys, which
 * then need no point reads. Not thread-safe.
 */
public final class UnusedKeys {
    /** A seek costs about as much as this many point reads. */
    private static final int KEYS_PER_SEEK = 4;
    private static final int MAX_SKIPPED_KEYS = 256;

    private final List<byte[]> ascending;
    /** The position of the latest key that was found. */
    private int position;

    private UnusedKeys(List<byte[]> ascending) {
        this.ascending = ascending;
    }

    /**
     * Finds unused keys. It may miss some, because it seeks less often among keys that are in use.
     *
     * @param keys distinct; the caller must already have excluded their other writers
     * @param isPending whether a key has a write that {@code applied} does not show yet
     */
    public static UnusedKeys among(List<byte[]> keys, Engine applied, Predicate<byte[]> isPending) {
        // In this order: a write stops being pending only when the engine shows it.
        List<byte[]> sorted = new ArrayList<>(keys);
        sorted.removeIf(isPending);
        sorted.sort(Bytes.ORDER);
        List<byte[]> unused = new ArrayList<>(sorted.size());
        if (sorted.isEmpty()) {
            return new UnusedKeys(unused);
        }
        try (Cursor records = applied.cursor(Family.WRITE,
                VersionedKey.versionsBetween(sorted.getFirst(), Bytes.successor(sorted.getLast())), null)) {
            for (int from = 0, skipped = 1; from < sorted.size();) {
                records.seek(VersionedKey.prefix(sorted.get(from)));
                int end = sorted.size();
                int next = end;
                if (records.isValid()) {
                    byte[] used = VersionedKey.userKeyOf(records.key());
                    int found = Collections.binarySearch(sorted, used, Bytes.ORDER);
                    end = found < 0 ? -1 - found : found;
                    next = found < 0 ? end : end + 1;
                }
                unused.addAll(sorted.subList(from, end));
                skipped = end - from >= KEYS_PER_SEEK ? 0 : Math.min(2 * skipped + 1, MAX_SKIPPED_KEYS);
                from = next + skipped;
            }
        }
        return new UnusedKeys(unused);
    }

    /** Returns whether a key is known to be unused. It is fastest for keys in ascending order. */
    public boolean contains(byte[] key) {
        if (position + 1 < ascending.size() && Arrays.equals(ascending.get(position + 1), key)) {
            position++;
            return true;
        }
        int found = Collections.binarySearch(ascending, key, Bytes.ORDER);
        position = found < 0 ? position : found;
        return found >= 0;
    }
}
