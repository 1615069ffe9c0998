package io.nokv.content;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The symlinks of a fixed snapshot whose targets are outside its directory, so that it does not hold their bytes. Not thread-safe. */
final class OutsideLinks {
    private static final int MAX_CACHED_DIRECTORIES = 100_000;

    private final Namespace namespace;
    private final SnapshotInfo snapshot;
    private final Map<Long, Boolean> inside = new HashMap<>();

    OutsideLinks(Namespace namespace, SnapshotInfo snapshot) {
        this.namespace = namespace;
        this.snapshot = snapshot;
    }

    /** Returns the entry to which a symlink leads, or null if it has none that the user can see. */
    @Nullable
    Entry target(Entry link) {
        EntryPath path = EntryPath.below(link.parent(), link.name().bytes()).with(EntryPath.Symlinks.ALL);
        return orNull(() -> namespace.stat(snapshot.mount(), path, snapshot.readVersion()).entry());
    }

    boolean isInside(Entry entry) {
        if (inside.size() > MAX_CACHED_DIRECTORIES) {
            inside.clear();
        }
        return entry.inode() == snapshot.rootInode() || inside.computeIfAbsent(entry.parent(), this::isAtOrBelowRoot);
    }

    private boolean isAtOrBelowRoot(long directory) {
        Set<Long> passed = new HashSet<>();
        for (long at = directory; at != snapshot.rootInode();) {
            long inode = at;
            Entry entry = passed.add(at)
                    ? orNull(() -> namespace.lookupInode(snapshot.mount(), inode, snapshot.readVersion()))
                    : null;
            if (entry == null) {
                return false;
            }
            at = entry.parent();
        }
        return true;
    }

    private static @Nullable Entry orNull(Supplier<Entry> lookup) {
        try {
            return lookup.get();
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, PERMISSION_DENIED, TOO_MANY_SYMLINKS, NAME_TOO_LONG, PATH_TOO_LONG ->
                    null;
                default -> throw e;
            };
        }
    }
}
