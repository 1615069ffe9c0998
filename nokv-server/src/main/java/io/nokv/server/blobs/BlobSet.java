package io.nokv.server.blobs;

import io.nokv.fsmeta.api.BlobId;
import java.util.BitSet;

/** A hash set that stores blob ids in arrays, because a server may have to hold those of all its blobs. Not thread-safe. */
public final class BlobSet {
    private static final int MIN_SLOTS = 64;

    private long[] ids = new long[2 * MIN_SLOTS];
    private BitSet used = new BitSet();
    private long size;

    public boolean contains(BlobId blob) {
        return used.get(slot(blob.high(), blob.low()));
    }

    /** Returns whether the blob is new. */
    public boolean add(BlobId blob) {
        if (contains(blob)) {
            return false;
        }
        int slots = ids.length / 2;
        if (++size > slots - slots / 4) {
            long[] old = ids;
            BitSet wasUsed = used;
            ids = new long[Math.multiplyExact(2, slots + slots / 2)];
            used = new BitSet();
            wasUsed.stream().forEach(at -> put(old[2 * at], old[2 * at + 1]));
        }
        put(blob.high(), blob.low());
        return true;
    }

    private void put(long high, long low) {
        int at = slot(high, low);
        used.set(at);
        ids[2 * at] = high;
        ids[2 * at + 1] = low;
    }

    private int slot(long high, long low) {
        int slots = ids.length / 2;
        int at = Math.floorMod(high ^ low, slots);
        while (used.get(at) && (ids[2 * at] != high || ids[2 * at + 1] != low)) {
            at = (at + 1) % slots;
        }
        return at;
    }
}
