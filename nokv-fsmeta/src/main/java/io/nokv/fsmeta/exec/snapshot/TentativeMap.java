package io.nokv.fsmeta.exec.snapshot;

import java.util.HashMap;
import java.util.Map;

/** A map whose newest entries are those of a transaction under way, which may have to run again. Not thread-safe. */
final class TentativeMap<K, V> {
    private final Map<K, V> kept = new HashMap<>();
    private final Map<K, V> tentative = new HashMap<>();

    V getOrDefault(K key, V otherwise) {
        V value = tentative.get(key);
        return value != null ? value : kept.getOrDefault(key, otherwise);
    }

    boolean contains(K key) {
        return getOrDefault(key, null) != null;
    }

    void put(K key, V value) {
        tentative.put(key, value);
    }

    /** The transaction was committed. */
    void keep() {
        kept.putAll(tentative);
        tentative.clear();
    }

    /** The transaction runs again. */
    void drop() {
        tentative.clear();
    }
}
