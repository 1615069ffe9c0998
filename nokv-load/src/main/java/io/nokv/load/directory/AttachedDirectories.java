package io.nokv.load.directory;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.FormerDirectory;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps grants, quotas, snapshots and mount points on their directories, for imports and followers. These are attached to the inode of an entry. The
 * invariant is that such an entry takes no other directory's identity or files until a search has shown that its own directory is gone.
 *
 * <p>A directory that has left its path is <em>deferred</em>: nothing is written at or below that path. The {@link DirectorySearch} then ends in one of
 * three ways. If it finds the directory, the entry moves there. If not, the directory is <em>gone</em>, and the entry is reused or deleted. After an I/O
 * error, the entry stays as it is. A gone entry can still meet a successor later, for example after it has moved with an ancestor. Its grants are decided then.
 *
 * <p>After {@code mv current archive/ada; mkdir current}, the granted {@code current} is deferred, found, and renamed. The new directory then gets a new
 * entry. Thread-safe.
 */
final class AttachedDirectories {
    /** The receiver of the outcomes. */
    interface Outcomes {
        void moved(List<DirectoryMover.Move> moves);

        void unknown(String path, PosixException cause);

        /** Receives a path whose new directory must not inherit the grants of its entry, in a database that cannot suspend them. */
        void blocked(String path, String cause);
    }

    /**
     * The state of an entry for which a search has ended.
     *
     * @param sharedVersion the version of a shared entry, or 0. Each scan of another source gives such an entry the same identity again
     */
    private record Gone(long inode, long sourceInode, long birthNs, long sharedVersion) {
        Gone(Entry stored) {
            this(stored.inode(), stored.attributes().facts().inode(), stored.attributes().facts().birthNs(),
                    stored.attributes().facts().isShared() ? stored.attributes().version() : 0);
        }
    }

    /** The deferred paths that are looked up again for each step, on average. All of them would make a restore with many quotas quadratic. */
    private static final int LOOKUPS_PER_STEP = 64;

    private final TreeEdits edits;
    private final LocalEntries entries;
    private final SourceCalls calls;
    private final MountTable mounts;
    private final NavigableMap<String, Entry> deferred = new TreeMap<>(BytePaths.DEPTH_FIRST);
    private final Set<Gone> gone = new HashSet<>();
    /** Those of them whose grants have been checked against a successor. The others may only be deleted. */
    private final Set<Gone> reusable = new HashSet<>();
    /** The entries whose directories are gone, but which could not be reused. A retry needs no further search. */
    private final Set<Gone> blocked = new HashSet<>();
    /** Returns the paths to which a mount point may have moved. */
    private final Supplier<Set<String>> newMounts;
    private @Nullable DirectorySearch search;
    private int stepsUntilLookup;

    AttachedDirectories(TreeEdits edits, LocalEntries entries, SourceCalls calls, MountTable mounts,
            Supplier<Set<String>> newMounts) {
        this.edits = edits;
        this.entries = entries;
        this.calls = calls;
        this.mounts = mounts;
        this.newMounts = newMounts;
    }

    /** Returns the mount points of the source that are not stored as such. */
    static Set<String> newMounts(TreeEdits edits, MountTable mounts) {
        Set<String> points = new HashSet<>(mounts.mountPoints());
        edits.find(points).forEach((path, stored) -> {
            if (stored.attributes().facts().isMountPoint()) {
                points.remove(path);
            }
        });
        return points;
    }

    /**
     * Returns the paths of those stored entries that must stay as they are until {@link #step} has settled them.
     *
     * @param departed the entries whose paths are absent, or have other files
     * @param areDeleted whether the directories below them would be deleted too
     */
    synchronized Set<String> defer(Map<String, Entry> departed, boolean areDeleted) {
        Map<String, Entry> unknown = new HashMap<>(departed);
        unknown.entrySet()
                .removeIf(each -> !each.getValue().attributes().isDirectory() || deferred.containsKey(each.getKey()));
        edits.attached(unknown, areDeleted).forEach((path, stored) -> {
            SourceFacts facts = stored.attributes().facts();
            if (!areDeleted && gone.contains(new Gone(stored)) && !reusable.contains(new Gone(stored))) {
                checkLateSuccessor(path, stored);
            } else if (facts.isMountPoint() && newMounts.get().isEmpty() && !gone.contains(new Gone(stored))
                    && isGrantedToOtherVolume(path, stored)) {
                // No other path has gained a mount, so a search would find nothing.
                blocked.add(new Gone(stored));
                deferred.put(path, stored);
            } else if ((facts.birthNs() != 0 || facts.handle() != 0) && !gone.contains(new Gone(stored))
                    && !(facts.isMountPoint() && newMounts.get().isEmpty())) {
                deferred.put(path, stored);
            }
        });
        return departed.keySet().stream().filter(path -> areDeleted ? defersWithin(path) : deferred.containsKey(path))
                .collect(Collectors.toSet());
    }

    /** Prepares the reuse of an entry whose path had no directory when it was found to be gone. */
    private void checkLateSuccessor(String path, Entry stored) {
        if (isDirectory(path)) {
            blocked.add(new Gone(stored));
            deferred.put(path, stored);
        } else if (edits.scan().isRecorded()) {
            // The caller may have read a successor that has left again.
            edits.scan().suspendGrants(stored);
        }
    }

    /** Returns whether a directory at or below a path is deferred. */
    synchronized boolean defersWithin(String path) {
        String next = deferred.ceilingKey(path);
        return next != null && BytePaths.isWithin(next, path);
    }

    /** Continues the search for the deferred directories. Returns false if there is none. */
    synchronized boolean step(Outcomes outcomes) {
        if (search != null && --stepsUntilLookup > 0) {
            DirectorySearch running = search;
            if (!running.step()) {
                finish(running, edits.find(deferred.keySet()), outcomes);
            }
            return true;
        }
        stepsUntilLookup = deferred.size() / LOOKUPS_PER_STEP;
        // An event, or the identity map, may have moved an entry meanwhile.
        Map<String, Entry> stored = edits.find(deferred.keySet());
        deferred.entrySet().removeIf(each -> !isSame(each.getValue(), stored.get(each.getKey())));
        for (String path : List.copyOf(deferred.keySet())) {
            Entry entry = stored.get(path);
            if (entry != null && blocked.contains(new Gone(entry))) {
                deferred.remove(path);
                releaseOrBlock(path, entry, outcomes);
            }
        }
        if (deferred.isEmpty()) {
            search = null;
            return false;
        }
        DirectorySearch running = search != null
                ? search
                : new DirectorySearch(calls, entries, mounts, Map.copyOf(deferred), newMounts.get());
        search = running;
        if (!running.step()) {
            finish(running, stored, outcomes);
        }
        return true;
    }

    private void finish(DirectorySearch ended, Map<String, Entry> stored, Outcomes outcomes) {
        search = null;
        if (!defersAncestors(ended)) {
            settle(ended, stored, outcomes);
        }
    }

    private static boolean isSame(Entry entry, @Nullable Entry other) {
        return other != null && entry.inode() == other.inode();
    }

    /** Returns whether a new path leads through a further directory that has left. The next search includes that one. */
    private boolean defersAncestors(DirectorySearch ended) {
        Map<String, Entry> stored = edits
                .find(ended.places().values().stream().map(place -> place.found().path()).toList());
        Map<String, Entry> displaced = new HashMap<>();
        for (DirectorySearch.Place place : ended.places().values()) {
            for (DirectorySearch.Place at = place; at != null; at = at.parent()) {
                Entry entry = stored.get(at.found().path());
                if (entry != null && edits.scan().displaces(at.found().entry(), entry.attributes())) {
                    displaced.put(at.found().path(), entry);
                }
            }
        }
        return !ended.wanted().keySet().containsAll(defer(displaced, false));
    }

    private void settle(DirectorySearch ended, Map<String, Entry> stored, Outcomes outcomes) {
        List<DirectoryMover.Move> moves = new ArrayList<>();
        PosixException failure = ended.failure();
        ended.wanted().forEach((path, wanted) -> {
            Entry entry = stored.get(path);
            if (entry == null || !isSame(wanted, entry)) {
                return;
            }
            deferred.remove(path);
            DirectorySearch.Place place = ended.places().get(path);
            if (failure != null) {
                outcomes.unknown(path, failure);
            } else if (place == null || hasPreferredEntry(place.found(), path, entry)) {
                releaseOrBlock(path, entry, outcomes);
            } else {
                moves.add(new DirectoryMover.Move(entry, path, place.found().path()));
            }
        });
        outcomes.moved(moves);
    }

    /** Releases an entry that does not move, after suspending the grants that would pass to a directory that is no copy of its own. In an unrecorded scan, they block it. */
    private void releaseOrBlock(String path, Entry entry, Outcomes outcomes) {
        if (!entry.attributes().facts().isMountPoint() || isGrantedToOtherVolume(path, entry)) {
            FileStatus successor = calls.status(path);
            if (successor == null || successor.type() != FileType.DIRECTORY) {
                gone.add(new Gone(entry));
                return;
            }
            boolean isRestored = isRestored(path, entry.attributes(), successor);
            if (!isRestored && edits.scan().isRecorded()) {
                edits.scan().suspendGrants(entry);
            } else if (!isRestored && edits.mayHaveGrants(entry)) {
                blocked.add(new Gone(entry));
                outcomes.blocked(path,
                        "the directory " + BytePaths.shown(path) + " was replaced by one of uid "
                                + Integer.toUnsignedString(successor.uid())
                                + ", and its entry may have grants for the former files;"
                                + " revoke them, or remove the entry in NoKV. Grants on its parent cover every successor");
                return;
            }
            edits.scan().warn("the directory " + BytePaths.shown(path)
                    + " was replaced; its " + ((isRestored || !edits.scan().isRecorded()) ? "grants, " : "")
                    + "quotas and snapshots now apply to the new directory, so check them");
        }
        release(entry);
    }

    /**
     * Returns whether a directory has a second attached entry at its new path, which stays. A mount point yields to an older entry, because it is attached from its creation.
     */
    private boolean hasPreferredEntry(PathReader.Found found, String path, Entry entry) {
        Entry other = edits.find(List.of(found.path())).get(found.path());
        if (other == null || other.inode() == entry.inode() || !found.isProvenToBe(other.attributes(), _ -> true)
                || edits.attached(Map.of(found.path(), other), false).isEmpty()) {
            return false;
        }
        if (found.isMountPoint()) {
            return other.attributes().createdNs() <= entry.attributes().createdNs();
        }
        if (!isDirectory(path)) {
            edits.scan().warn("the directory " + BytePaths.shown(found.path())
                    + " has a second entry at " + BytePaths.shown(path) + "; the grants, quotas and snapshots of "
                    + BytePaths.shown(path) + " are dropped by --delete or --follow, so check the remaining ones");
        }
        return true;
    }

    /**
    * Returns whether a directory is a restored copy of a stored one. A file system that numbers its inodes anew at each mount keeps the
     * birth time instead.
    */
    private boolean isRestored(String path, Attributes stored, FileStatus successor) {
        long birthNs = successor.birthNs();
        return FormerDirectory.of(stored).isRestoredAs(successor.uid(), successor.mtimeNs(),
                birthNs != 0 ? birthNs : successor.ctimeNs())
                || (successor.uid() == stored.uid() && birthNs == stored.facts().birthNs() && calls.test(path,
                        _ -> !FileSystems.hasStableInodes(entries.localPath(BytePaths.bytes(path)))));
    }

    /** Returns whether a granted mount point has the file system of another owner. A new identity alone is no evidence, because a remount can change it. */
    private boolean isGrantedToOtherVolume(String path, Entry stored) {
        FileStatus root = mounts.mountPoints().contains(path) ? calls.status(path) : null;
        return root != null && root.uid() != stored.attributes().uid() && edits.mayHaveGrants(stored);
    }

    private boolean isDirectory(String path) {
        FileStatus status = calls.status(path);
        return status != null && status.type() == FileType.DIRECTORY;
    }

    /** Allows an entry to be reused or deleted. */
    synchronized void release(Entry stored) {
        gone.add(new Gone(stored));
        reusable.add(new Gone(stored));
    }

    /** Drops the results of earlier searches. */
    synchronized void forgetGone() {
        gone.clear();
        reusable.clear();
        blocked.clear();
    }
}
