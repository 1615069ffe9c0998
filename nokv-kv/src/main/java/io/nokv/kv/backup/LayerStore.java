package io.nokv.kv.backup;

/** The place where backups keep the layers of their slices. Layers never change, and backups share them. */
public interface LayerStore {
    /** Stores a layer and returns its name. */
    String put(byte[] layer);

    /**
     * Returns a layer.
     *
     * @throws io.nokv.base.error.NokvException CORRUPTION if it is missing or damaged
     */
    byte[] get(String name);

    /**
     * Returns the size of a layer. A store may avoid reading it, and then misses damage that it has not been notified of.
     *
     * @throws io.nokv.base.error.NokvException CORRUPTION if it is missing or damaged
     */
    default long size(String name) {
        return get(name).length;
    }
}
