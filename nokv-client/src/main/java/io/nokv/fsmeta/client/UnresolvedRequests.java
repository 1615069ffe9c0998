package io.nokv.fsmeta.client;

import java.util.LinkedHashSet;

/**
 * The latest changes that ended with UNKNOWN_OUTCOME, so that the client recognizes them when the caller sends them again. Only hash codes are kept,
 * since marking a first attempt as a retry is harmless. Thread-safe.
 */
final class UnresolvedRequests {
    private static final int MAX_REQUESTS = 16_384;

    private final LinkedHashSet<Integer> hashes = new LinkedHashSet<>();
    private volatile boolean isEmpty = true;

    /** @param request a message that includes its request id */
    void add(Object request) {
        int hash = request.hashCode();
        synchronized (hashes) {
            hashes.remove(hash);
            hashes.add(hash);
            if (hashes.size() > MAX_REQUESTS) {
                hashes.remove(hashes.iterator().next());
            }
            isEmpty = false;
        }
    }

    boolean contains(Object request) {
        if (isEmpty) {
            return false;
        }
        int hash = request.hashCode();
        synchronized (hashes) {
            return hashes.contains(hash);
        }
    }
}
