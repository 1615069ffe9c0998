package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The paths of several directories. One batch reads the directories themselves, which proves that their ancestors exist. The ancestors come from the
 * {@link DirectoryCache}, or from one more batch for each level.
 */
public final class DirectoryPaths {
    private final NamespaceReads reads;
    private final DirectoryCache cache;
    private final AncestorCache ancestors;
    private final Map<Long, EntryKey> places = new HashMap<>();
    /** The directories that have been read or queued. */
    private final Set<Long> seen = new HashSet<>();
    /** The paths from the mount's root that have been built. That of the root is empty. */
    private final Map<Long, byte[]> built = new HashMap<>(Map.of(Namespace.ROOT_INODE, Bytes.EMPTY));

    private DirectoryPaths(NamespaceReads reads, DirectoryCache cache, AncestorCache ancestors) {
        this.reads = reads;
        this.cache = cache;
        this.ancestors = ancestors;
    }

    /** Implements {@link io.nokv.fsmeta.api.NamespaceView#pathsOf}. If the directories are known to {@code exist}, they too may come from the cache. */
    public static Map<Long, byte[]> of(NamespaceReads reads, DirectoryCache cache, AncestorCache ancestors,
            Collection<Long> directories, boolean exist) {
        return new DirectoryPaths(reads, cache, ancestors)
                .find(directories.stream().filter(Inodes::mayBeDirectory).toList(), exist);
    }

    private Map<Long, byte[]> find(List<Long> directories, boolean exist) {
        List<Long> level = new ArrayList<>();
        for (long directory : directories) {
            if (exist) {
                climb(directory, level);
            } else if (!Inodes.isRoot(directory) && seen.add(directory)) {
                level.add(directory);
            }
        }
        while (!level.isEmpty()) {
            level = read(level);
        }
        Map<Long, byte[]> paths = new HashMap<>();
        for (long directory : directories) {
            byte[] path = Inodes.isRoot(directory) ? null : fromRoot(directory);
            // The cache does not hold in the trash, because the reclaimer announces nothing.
            path = path == null && (Inodes.isRoot(directory) || places.containsKey(directory))
                    ? uncached(directory)
                    : path;
            if (path != null) {
                paths.put(directory, path);
            }
        }
        return paths;
    }

    /** Reads the places of some directories, and returns their nearest ancestors that are neither known nor cached. */
    private List<Long> read(List<Long> level) {
        List<byte[]> keys = level.stream().map(directory -> Keys.inode(reads.mount, directory)).toList();
        List<View.Versioned> rows = reads.view.multiGetVersioned(keys);
        List<Long> missing = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            View.Versioned row = rows.get(i);
            if (row != null && NamespaceReads.decoded(keys.get(i), row.value(),
                    InodeRecord::decode) instanceof InodeRecord.Located at) {
                EntryKey place = new EntryKey(at.parent(), at.name());
                places.put(level.get(i), place);
                if (!Inodes.isTrash(at.parent())) {
                    cache.offerPlace(reads, level.get(i), place, row.version());
                }
                climb(at.parent(), missing);
            }
        }
        return missing;
    }

    private void climb(long start, List<Long> missing) {
        for (long directory = start; !Inodes.isRoot(directory) && seen.add(directory);) {
            EntryKey place = cache.placeOf(reads, directory);
            if (place == null) {
                missing.add(directory);
                return;
            }
            places.put(directory, place);
            directory = place.parent();
        }
    }

    /** Returns the path of a directory, or null unless the known places lead to the mount's root. */
    private byte @Nullable [] fromRoot(long directory) {
        List<FileName> names = new ArrayList<>();
        List<Long> below = new ArrayList<>();
        long at = directory;
        while (!built.containsKey(at)) {
            EntryKey place = places.get(at);
            if (place == null || below.size() > places.size()) {
                return null;
            }
            below.add(at);
            names.add(place.name());
            at = place.parent();
        }
        ByteWriter path = new ByteWriter().raw(Objects.requireNonNull(built.get(at)));
        for (int i = below.size() - 1; i >= 0; i--) {
            path.u8('/').raw(names.get(i).bytes());
            if (i <= 1) {
                // The paths of all ancestors would take quadratic memory in a deep tree.
                built.put(below.get(i), Arrays.copyOf(path.array(), path.size()));
            }
            ancestors.offerParent(reads, below.get(i), at);
            at = below.get(i);
        }
        reads.reachedFromRoot(directory);
        return built.get(directory);
    }

    private byte @Nullable [] uncached(long directory) {
        try {
            byte[] path = reads.pathOf(directory);
            return reads.hides(directory) ? null : path;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }
}
