package io.nokv.server.versioning;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.merge.Item;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The search for the changes of a dataset's live directory that no label holds, and that a new version would discard. The
 * server repeats it in the commit. This one lets a push fail before it uploads, and serves dry runs.
 */
record LiveChanges(Dataset dataset, StoredTree live, @Nullable SnapshotInfo shown, ComposedTree tree, StoredTree parent,
        FolderRecord record,
        Transfers transfers) {
    /** Returns the paths whose unlabelled changes the new version would discard. */
    SortedSet<String> lost() throws IOException {
        SortedSet<String> lost = tree.compareWith(live, transfers);
        lost.retainAll(unlabelledChanges());
        return lost;
    }

    /** Returns the paths at which the live directory differs from the label that it shows. */
    private Set<String> unlabelledChanges() throws IOException {
        if (shown == null) {
            return live.items.keySet();
        }
        try {
            StoredTree held = parent.version == shown.readVersion() ? parent : dataset.list(shown, record);
            Set<String> changes = live.compareWith(held, transfers);
            changes.addAll(changedAttributes(held));
            return changes;
        } catch (NamespaceException e) {
            // The label has a private entry of another user, so only the server can compare it.
            if (e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            return Set.of();
        }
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
    void requireNoAttachments() throws IOException {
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
            if (e.reason() != Reason.NOT_PERMITTED) {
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

    /** Returns whether a live entry is in neither the new version nor its parent, so that the user has not deleted it. */
    private boolean isOfOtherBranch(String path, Item item) {
        return lacks(tree, path, item) && lacks(parent, path, item);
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
