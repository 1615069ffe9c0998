package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.Moves;
import io.nokv.fsmeta.merge.RelativePaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The edits that make a stored tree equal to a folder.
 *
 * <p>Each path of the folder has at most one <i>predecessor</i>: the stored entry whose inode or attributes it keeps. The edits go from parents to their
 * entries, so a directory has its final path before it receives one. An entry that is in the way is removed, or put aside if a later edit needs it. For
 * example, exchanging the directories a and b renames a to a temporary name, b to a, and the temporary name to b.
 */
final class PushPlan {
    private static final String TEMPORARY_PREFIX = ".nokv-push-";

    final FileTree folder;
    final StoredTree stored;
    /** Whether the folder was never pushed or pulled, and the stored tree is empty. */
    final boolean isFirst;
    /** The edits that precede those of the files' contents. */
    final List<PatchEdit> structure = new ArrayList<>();
    /** The files that get a content or a mode. */
    final List<String> writes = new ArrayList<>();

    /** The paths at which the two trees may differ. */
    final NavigableSet<String> affected;
    /** The old paths of the entries that need a rename, by their new paths. */
    private final Map<String, String> renames = new HashMap<>();
    /** The predecessors of the affected paths. */
    private final Map<String, String> predecessors = new HashMap<>();
    /** The stored paths that are predecessors. */
    private final NavigableSet<String> used = new TreeSet<>();
    /** The paths that stored entries have after the edits so far, if an edit has renamed them. */
    private final Map<String, String> relocated = new HashMap<>();
    private final Set<String> removed = new HashSet<>();

    /** @param base has the local identities of the entries at the last push or pull */
    PushPlan(FileTree folder, StoredTree stored, NavigableMap<String, Item> base, Transfers.Listener listener) {
        this.folder = folder;
        this.stored = stored;
        this.isFirst = base.isEmpty() && stored.items.isEmpty();
        this.affected = RelativePaths.differing(stored.items, folder.items);
        findRenamedDirectories(base);
        Map<String, String> renamedFiles = findRenamedFiles(base);
        affected.addAll(renamedFiles.keySet());
        affected.addAll(renamedFiles.values());
        stored.paths((_, item) -> item.needsRewrite()).forEach(affected::add);
        for (String path : affected) {
            Item is = folder.items.get(path);
            String old = renames.containsKey(path) ? null : occupant(path);
            if (is != null && old != null && !used.contains(old)
                    && (is.isFile() ? stored.item(old).isFile() : Item.areSame(is, stored.item(old)))) {
                link(path, old);
            }
        }
        followRenamedFiles(renamedFiles, listener);
        findMovedFiles(base);
        SuccessorModes modes = new SuccessorModes(this, listener);
        affected.stream().filter(folder.items::containsKey).forEach(path -> place(path, modes));
        for (String old : affected) {
            if (isDropped(old) && !isDropped(RelativePaths.parent(old))) {
                remove(old);
            }
        }
    }

    /** Finds the directories whose local identity the base has at another path. One with skipped entries stays, because those must keep their paths. */
    private void findRenamedDirectories(NavigableMap<String, Item> base) {
        Map<Long, String> oldPaths = new HashMap<>();
        Map<String, Long> arrived = new TreeMap<>();
        Set<String> fixed = stored.directoriesOfSkipped();
        RelativePaths.join(base, folder.items, (path, was, is) -> {
            long before = was != null && Item.isDirectory(was) ? was.identity() : 0;
            long after = is != null && Item.isDirectory(is) ? is.identity() : 0;
            if (before != after && !fixed.contains(path)) {
                if (before != 0 && Item.isDirectory(stored.items.get(path))) {
                    oldPaths.put(before, path);
                }
                arrived.put(path, after);
            }
        });
        arrived.forEach((path, identity) -> {
            String old = oldPaths.remove(identity);
            if (old != null) {
                renames.put(path, old);
                link(path, old);
                for (String top : List.of(path, old)) {
                    affected.addAll(RelativePaths.atOrBelow(stored.items.navigableKeySet(), top));
                    affected.addAll(RelativePaths.atOrBelow(folder.items.navigableKeySet(), top));
                }
            }
        });
    }

    /** Returns the paths to which local identities trace the files that may have been renamed, by their old paths. */
    private Map<String, String> findRenamedFiles(NavigableMap<String, Item> base) {
        Map<String, Item> gone = new TreeMap<>();
        Map<String, Item> arrived = new TreeMap<>();
        Map<String, String> renamed = new TreeMap<>();
        RelativePaths.join(base, folder.items, (path, was, is) -> {
            boolean stays = was != null && is != null && was.identity() == is.identity() && was.type() == is.type();
            if (was != null && was.isFile() && was.identity() != 0 && (!stays || affected.contains(path))
                    && stored.items.getOrDefault(path, Item.SPECIAL).isFile()) {
                if (stays) {
                    // Another directory may have taken the place of its parent.
                    renamed.put(path, path);
                } else {
                    gone.put(path, was);
                }
            }
            if (is != null && is.isFile() && !stays && !base.isEmpty()) {
                arrived.put(path, is);
            }
        });
        renamed.putAll(new Moves(gone, arrived).byIdentity().found);
        return renamed;
    }

    /**
     * Links renamed files to their own stored entries instead of those at their new paths, as after a renumbering. An entry stays at its path if a new file
     * has taken that path, because editors save a file by renaming it to a backup.
     */
    private void followRenamedFiles(Map<String, String> renamed, Transfers.Listener listener) {
        Set<String> newPaths = new HashSet<>(renamed.values());
        Map<String, String> followed = new HashMap<>(renamed);
        predecessors.forEach((path, old) -> {
            if (!newPaths.contains(path)) {
                followed.remove(old);
            }
        });
        renamed.keySet().stream()
                .filter(old -> !followed.containsKey(old) && !stored.stat(old, Stat.Part.XATTRS).xattrs().isEmpty())
                .findFirst()
                .ifPresent(old -> listener.warn(WarningCode.MOVED_ATTRIBUTES, old + " was renamed to "
                        + renamed.get(old)
                        + ", but the extended attributes of such files stay with the new files at their old paths; check them"));
        renamed.forEach((old, path) -> {
            String occupant = predecessors.get(path);
            if (occupant != null && (followed.containsKey(old) || followed.containsKey(occupant))) {
                predecessors.remove(path);
                used.remove(occupant);
            }
        });
        followed.forEach((old, path) -> link(path, old));
    }

    private void findMovedFiles(Map<String, Item> base) {
        Map<String, Item> gone = new TreeMap<>();
        affected.stream().filter(path -> isDropped(path) && stored.item(path).isFile()).forEach(path -> gone.put(path,
                stored.item(path).withStamp(base.getOrDefault(path, Item.SPECIAL).identity(), 0, false)));
        if (gone.isEmpty()) {
            return;
        }
        Map<String, Item> arrived = new TreeMap<>();
        affected.stream().filter(
                path -> folder.items.containsKey(path) && folder.item(path).isFile() && predecessor(path) == null)
                .forEach(path -> arrived.put(path, folder.item(path)));
        new Moves(gone, arrived).byEvidence().found.forEach((old, path) -> {
            renames.put(path, old);
            link(path, old);
        });
    }

    private void link(String path, String old) {
        predecessors.put(path, old);
        used.add(old);
    }

    /** Returns the stored entry that a path of the folder continues, or null. */
    @Nullable
    String predecessor(String path) {
        return affected.contains(path) ? predecessors.get(path) : path;
    }

    /** Returns whether a stored entry has no successor. */
    boolean isDropped(String old) {
        return stored.items.containsKey(old) && affected.contains(old) && !used.contains(old);
    }

    /** Returns the stored entry that comes to a path with the predecessor of its directory, or null. */
    private @Nullable String occupant(String path) {
        String directory = predecessor(RelativePaths.parent(path));
        String old = directory == null ? null : RelativePaths.child(directory, RelativePaths.name(path));
        return old != null && stored.items.containsKey(old) ? old : null;
    }

    private void place(String path, SuccessorModes modes) {
        Item item = folder.item(path);
        String old = predecessor(path);
        String occupant = occupant(path);
        if (occupant != null && !occupant.equals(old) && !relocated.containsKey(occupant)) {
            if (RelativePaths.atOrBelow(used, occupant).isEmpty()) {
                remove(occupant);
            } else {
                rename(occupant, RelativePaths.child(RelativePaths.parent(path),
                        TEMPORARY_PREFIX + FileTree.fingerprint(occupant)));
            }
        }
        if (old != null && !old.equals(occupant)) {
            rename(old, path);
        }
        if (item.isFile()) {
            if (old == null || !Item.areSame(item, stored.item(old)) || stored.item(old).needsRewrite()) {
                writes.add(path);
            }
        } else if (old == null) {
            structure.add(Item.isDirectory(item) ? modes.create(path) : PatchEdit.symlink(path, item.target()));
        }
    }

    private void rename(String old, String path) {
        structure.add(PatchEdit.rename(currentPath(old), path));
        relocated.put(old, path);
    }

    private void remove(String old) {
        if (removed.add(old)) {
            structure.add(PatchEdit.remove(currentPath(old)));
        }
    }

    private String currentPath(String old) {
        return RelativePaths.withAncestors(old).stream().filter(relocated::containsKey).findFirst()
                .map(above -> relocated.get(above) + old.substring(above.length())).orElse(old);
    }

    /** Makes the listing of the stored tree that of the published version. */
    void applyToListing() {
        for (String path : affected) {
            stored.items.compute(path, (_, _) -> folder.items.get(path));
        }
    }
}
