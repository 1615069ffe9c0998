package io.nokv.server.versioning;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Stat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The search for the changes of a dataset's live directory that no label holds, and that a new version would discard. The
 * server repeats it in the commit. This one lets a push fail before it uploads, and serves dry runs.
 */
record LiveChanges(Dataset dataset, StoredTree live, ComposedTree tree, List<StoredTree> parents, FolderRecord record,
        Transfers transfers) {
    /** Returns the paths whose unlabelled changes the new version would discard. */
    SortedSet<String> lost() throws IOException {
        SortedSet<String> lost = tree.compareWith(live, transfers);
        lost.retainAll(unlabelledChanges());
        return lost;
    }

    /** Returns the paths at which the live directory differs from its last label, unless it was rolled back to another one. */
    private Set<String> unlabelledChanges() throws IOException {
        SnapshotInfo last = dataset.versions(live.directory).stream().filter(one -> one.readVersion() <= live.version)
                .findFirst().orElse(null);
        if (last == null) {
            return live.items.keySet();
        }
        StoredTree held = parents.stream()
                .filter(parent -> parent.version == last.readVersion()).findFirst()
                .orElse(null);
        held = held == null ? dataset.list(last, record) : held;
        Set<String> changes = live.compareWith(held, transfers);
        StoredTree equal = changes.isEmpty()
                ? held
                : new LabelSearch(dataset, record, transfers).find(live, changes, Set::isEmpty);
        Set<String> unlabelled = changedAttributes(equal == null ? held : equal);
        unlabelled.addAll(equal == null ? changes : Set.of());
        return unlabelled;
    }

    /**
     * Returns the entries of other branches whose mode, owner or extended attributes differ from those in a label. The
     * push removes them from the live directory, although the user has not deleted them.
     */
    private Set<String> changedAttributes(StoredTree label) throws IOException {
        Set<String> changed = ConcurrentHashMap.newKeySet();
        transfers.forEach(live.paths((path, item) -> label.items.containsKey(path) && isOfOtherBranch(path, item)),
                path -> {
                    Stat now = live.stat(path, Stat.Part.XATTRS);
                    if (now.entry().attributes().version() > label.version
                            && !hasSameAttributes(now, label.stat(path, Stat.Part.XATTRS))) {
                        changed.add(path);
                    }
                });
        return changed;
    }

    /** Fails if the push would remove another branch's directory with a grant, a quota or another attachment. No label could bring that back. */
    void requireNoAttachments(boolean isDryRun) throws IOException {
        Map<Long, String> removed = new ConcurrentHashMap<>();
        transfers.forEach(live.paths((path, item) -> Item.isDirectory(item) && isOfOtherBranch(path, item)),
                path -> removed.put(live.stat(path).entry().inode(), path));
        List<Long> directories = List.copyOf(removed.keySet());
        List<String> attached = new ArrayList<>();
        try {
            for (int i = 0; i < directories.size(); i += DirectoryAttachments.MAX_DIRECTORIES) {
                dataset.namespace().attachments(dataset.mount(), directories.subList(i,
                        Math.min(directories.size(), i + DirectoryAttachments.MAX_DIRECTORIES))).attached()
                        .forEach(directory -> attached.add(removed.get(directory)));
            }
        } catch (NamespaceException e) {
            // A dry run needs no right to write.
            if (e.reason() != Reason.NOT_PERMITTED || !isDryRun) {
                throw e;
            }
        }
        if (!attached.isEmpty()) {
            throw NokvException.invalid("the push would remove directories of another branch from " + dataset.path()
                    + ", with their grants, quotas or other attached objects: "
                    + Report.sample(attached.stream().sorted().toList())
                    + "; attach those to the dataset itself, merge that branch, or pass --force to drop them");
        }
    }

    /** Returns whether a live entry is in neither the new version nor its parents, so that the user has not deleted it. */
    private boolean isOfOtherBranch(String path, Item item) {
        return lacks(tree, path, item) && parents.stream().allMatch(parent -> lacks(parent, path, item));
    }

    private static boolean lacks(FileTree files, String path, Item item) {
        Item found = files.items.get(path);
        return found == null || found.type() != item.type();
    }

    private static boolean hasSameAttributes(Stat now, Stat then) {
        Attributes a = now.entry().attributes();
        Attributes b = then.entry().attributes();
        return a.mode() == b.mode() && a.uid() == b.uid() && a.gid() == b.gid() && now.xattrs().equals(then.xattrs());
    }
}
