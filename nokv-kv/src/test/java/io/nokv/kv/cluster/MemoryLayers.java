package io.nokv.kv.cluster;

import io.nokv.kv.backup.LayerStore;
import java.util.ArrayList;
import java.util.List;

/** The layers of backups, in memory. */
final class MemoryLayers implements LayerStore {
    private final List<byte[]> layers = new ArrayList<>();

    @Override
    public String put(byte[] layer) {
        layers.add(layer);
        return Integer.toString(layers.size() - 1);
    }

    @Override
    public byte[] get(String name) {
        return layers.get(Integer.parseInt(name));
    }

    long bytes() {
        return layers.stream().mapToLong(layer -> layer.length).sum();
    }
}
