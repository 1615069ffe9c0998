package io.nokv.server.versioning;

import io.nokv.load.posix.SharedSyncs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A model of the disk below a directory, which loses the bytes of the files that no shared sync has seen. */
final class VolatileDisk implements SharedSyncs {
    private final Path top;
    /** The synced sizes by inode. */
    private final Map<Object, Long> durable = new HashMap<>();
    private final Set<Path> covered = new HashSet<>();
    int syncs;

    VolatileDisk(Path top) throws IOException {
        this.top = top;
        sync();
        syncs = 0;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(top)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    @Override
    public boolean covers(Path directory) {
        covered.add(directory);
        return true;
    }

    @Override
    public void sync() throws IOException {
        syncs++;
        for (Path file : files()) {
            durable.put(Files.getAttribute(file, "unix:ino"), Files.size(file));
        }
    }

    /** Empties the files that were not synced, except for the state of a folder, which has its own syncs. Returns their number. */
    int cutPower() throws IOException {
        int lost = 0;
        for (Path file : files()) {
            if (!covered.isEmpty() && !file.getFileName().toString().startsWith(FolderState.PREFIX)
                    && durable.getOrDefault(Files.getAttribute(file, "unix:ino"), 0L) != Files.size(file)) {
                Files.write(file, new byte[0]);
                lost++;
            }
        }
        return lost;
    }

    @Override
    public void close() {}
}
