package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.merge.MergePlan;
import io.nokv.fsmeta.merge.Pair;
import io.nokv.fsmeta.merge.PathComparison;
import io.nokv.fsmeta.merge.TreePath;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The mutations that give the live directory of a tracked dataset the tree of a new version. Used once.
 *
 * <p>The invariant is that the version is its first parent with its author's edits. The writer makes the live directory
 * like that parent, the caller applies the edits, and {@link #finish} fails if the result lacks something that no label
 * holds. The attributes of the top directory belong to the dataset, and so stay.
 */
final class VersionWriter {
    private static final int MAX_PLANNED_NAMES = 10_000;

    private static final int PATHS_IN_MESSAGE = 10;
    private static final int EXECUTABLE = 0100;

    final VersionRemover remover;
    private final ChangeSet changes;
    private final TxnRunner runner;
    private final String mount;
    private final LiveDataset live;
    private final TreeWork work;
    /** The entries whose unlabelled attributes were set while the live directory had the parent. Those count as edits. */
    private final Set<Long> editedInPlace = new HashSet<>();
    private long count;

    VersionWriter(ChangeSet changes, TxnRunner runner, LiveDataset live, TreeWork work) {
        this.changes = changes;
        this.runner = runner;
        this.mount = live.top.reader().reads().mountName;
        this.live = live;
        this.work = work;
        this.remover = new VersionRemover(changes, live, work);
        changes.deferQuotas();
    }

    /** Returns the number of entries that {@link #copyDraft} has created, changed, renamed or removed. */
    long count() {
        return count;
    }

    /** Makes the live directory like the tree of a label, or empties it if {@code parent} is null. */
    void switchTo(@Nullable TreeNode parent) {
        boolean isAtParent = parent != null && live.isAt(parent.reader().reads().view.version());
        for (Pair<TreeNode> change : isAtParent ? live.unlabelled() : List.<Pair<TreeNode>>of()) {
            if (LiveDataset.haveSameFile(change.before(), change.after())) {
                editedInPlace.add(Objects.requireNonNull(change.after()).inode());
            }
        }
        Pair<TreeNode> tops = new Pair<>(TreePath.TOP, live.top.entry().name(), live.top, parent);
        if (parent == null) {
            requirePermissions(tops, ChangedEntries.UNKNOWN);
            EntryPairs entries = new EntryPairs(tops, ChangedEntries.UNKNOWN);
            for (List<Pair<TreeNode>> page = entries.nextPage(); !page.isEmpty(); page = entries.nextPage()) {
                page.forEach(entry -> remover.remove(Objects.requireNonNull(entry.before()).key(), false));
            }
        } else if (!isAtParent || editedInPlace.size() < live.unlabelled().size()) {
            ChangedEntries changed = ChangedEntries.between(live.top, parent, runner, work);
            requirePermissions(tops, changed);
            new MergeWriter(entryWriter(), tops,
                    planEdits(tops, changed, live.top.entry().parent(), work),
                    changed, work).run(changed.renames());
        }
        remover.endSparing();
    }

    /**
     * Makes the live directory like a draft, which is a copy of the parent with its author's edits.
     *
     * @param sinceBase the changes from {@code base} to {@code draft}
     */
    void copyDraft(TreeNode base, TreeNode draft, ChangedEntries sinceBase) {
        Pair<TreeNode> tops = new Pair<>(TreePath.TOP, live.top.entry().name(), live.top, draft);
        EntryWriter writer = entryWriter();
        new MergeWriter(writer, tops, List.of(new MergeWriter.Edit(live.top.entry().parent(), tops, true)),
                ChangedEntries.UNKNOWN, work).run(sinceBase.renames());
        writer.applyChanges(live.top.inode(), base, draft);
        count = writer.count();
    }

    EntryWriter entryWriter() {
        return new EntryWriter(changes, mount, work::report, remover,
                inode -> inode == live.top.inode() || editedInPlace.contains(inode));
    }

    /** Returns the mode that an edit gives a file. The author has read the mode of the parent, and so only knows the executable bit. */
    int modeFor(Attributes file, int edited) {
        if (!editedInPlace.contains(file.inode())) {
            return edited;
        } else if (((file.mode() ^ edited) & EXECUTABLE) == 0) {
            return file.mode();
        }
        return (edited & EXECUTABLE) == 0
                ? file.mode() & ~0111
                : file.mode() | EXECUTABLE | ((file.mode() & 0044) >> 2);
    }

    /** Checks that a POSIX identity could make each change of a switch by its own calls. Restored entries keep their owners. */
    private void requirePermissions(Pair<TreeNode> tops, ChangedEntries changed) {
        Identity who = CallContext.current().identity();
        if (who == null || who.isRoot()) {
            return;
        }
        Permissions may = new Permissions(live.top.reader().reads(), who);
        PathComparison<TreeNode> comparison = new PathComparison<>(tops, changed, () -> work.accept(0));
        for (Pair<TreeNode> pair = comparison.next(); pair != null; pair = comparison.next()) {
            byte[] path = pair.path().bytes();
            TreeNode old = pair.before();
            if (path.length > 0 && (old == null || !editedInPlace.contains(old.inode()))) {
                int name = Objects.requireNonNull(pair.name()).length();
                try {
                    requirePermission(may, live.top.resolve(Arrays.copyOf(path, Math.max(0, path.length - name - 1))),
                            old, pair.after());
                } catch (NamespaceException e) {
                    throw new NamespaceException(e.reason(), "cannot give ./" + NameEscapes.escape(path)
                            + " the state of the parent version: " + e.getMessage(), e);
                }
            }
        }
    }

    private static void requirePermission(Permissions may, @Nullable TreeNode directory, @Nullable TreeNode old,
            @Nullable TreeNode next) {
        if (old != null && next != null && old.hasTypeOf(next) && old.type() != FileType.SYMLINK) {
            Attributes was = old.attributes();
            Attributes is = next.attributes();
            if (!may.owns(was)) {
                may.require(was, Permissions.WRITE);
                if (was.mode() != is.mode() || (was.isDirectory() && (was.uid() != is.uid() || was.gid() != is.gid()))
                        || !systemXattrs(old).equals(systemXattrs(next))) {
                    may.requireOwner(was);
                }
            }
        } else if (directory != null && TreeNode.isDirectory(directory)) {
            may.require(directory.attributes(), Permissions.WRITE | Permissions.SEARCH);
            if (old != null && (directory.attributes().mode() & Permissions.STICKY) != 0
                    && !may.owns(directory.attributes())) {
                may.requireOwner(old.attributes());
            }
        }
    }

    private static List<Xattr> systemXattrs(TreeNode entry) {
        return entry.xattrs().stream().filter(xattr -> !xattr.name().escaped().startsWith("user.")).toList();
    }

    /**
     * Completes the tree of the version.
     *
     * @param parents the trees of all parents. The author has deleted what they have and the result lacks
     * @throws NamespaceException CONDITION_FAILED if the result lacks something that no label holds, unless {@code force} is set
     */
    void finish(List<TreeNode> parents, boolean force) {
        remover.removeSpared();
        if (force) {
            return;
        }
        TreeNode result = new TreeNode.Reader(changes.on(mount).reads).inode(live.top.inode());
        String loss = describeLoss(live,
                live.unlabelled().stream().filter(change -> isLost(change, result, parents)).toList());
        if (loss != null) {
            throw new NamespaceException(Reason.CONDITION_FAILED, loss);
        }
        TreeSide before = new TreeSide(live.top.reader().reads(), live.top.inode());
        List<byte[]> detached = remover.attached().stream().filter(directory -> !remover.isInDataset(directory))
                .map(directory -> before.state(directory).places().getFirst().path())
                .filter(path -> parents.stream().noneMatch(parent -> TreeNode.isDirectory(parent.resolve(path))))
                .toList();
        if (!detached.isEmpty()) {
            throw new NamespaceException(Reason.CONDITION_FAILED,
                    "the new version would remove directories that its parents lack, with their grants, quotas or other"
                            + " attached objects: " + sample(detached)
                            + "; attach those to the dataset itself, merge the version that has them, or force a push to drop them");
        }
    }

    private boolean isLost(Pair<TreeNode> change, TreeNode result, List<TreeNode> parents) {
        work.accept(0);
        byte[] path = change.path().bytes();
        TreeNode changed = change.after();
        if (changed != null && editedInPlace.contains(changed.inode())) {
            return false;
        }
        TreeNode kept = result.resolve(path);
        if (changed == null || !LiveDataset.haveSameFile(change.before(), changed)) {
            return !LiveDataset.haveSameFile(changed, kept)
                    || (changed != null && kept != null && !kept.xattrs().containsAll(changed.xattrs()));
        }
        return kept == null
                ? parents.stream().noneMatch(parent -> LiveDataset.haveSameFile(parent.resolve(path), changed))
                : !LiveDataset.areSame(changed, kept);
    }

    /** Returns the error message for unlabelled changes that a new version lacks, or null if there are none. */
    static @Nullable String describeLoss(LiveDataset live, List<Pair<TreeNode>> changes) {
        return changes.isEmpty()
                ? null
                : NameEscapes.escape(live.top.reader().reads().pathOf(live.top.inode()))
                        + " has changes that no label holds: "
                        + sample(changes.stream().map(change -> change.path().bytes()).toList())
                        + "; keep them with a fixed snapshot of that directory, or roll it back to a label";
    }

    private static String sample(List<byte[]> paths) {
        return paths.stream().limit(PATHS_IN_MESSAGE).map(NameEscapes::escape).collect(Collectors.joining(", "))
                + (paths.size() > PATHS_IN_MESSAGE ? " and " + (paths.size() - PATHS_IN_MESSAGE) + " more" : "");
    }

    /**
     * Returns the edits that make one tree like another.
     *
     * @param tops the target as {@code before}, and the source as {@code after}
     * @param directory contains the target
     */
    private static List<MergeWriter.Edit> planEdits(Pair<TreeNode> tops, ChangedEntries changed, long directory,
            TreeWork work) {
        // One edit of the whole tree needs no memory for each change. Separate edits preserve more hard links.
        return changed.hasAtMost(MAX_PLANNED_NAMES)
                ? MergeWriter.Edit
                        .of(new MergePlan<>(new DraftSides(changed, null, work), tops.before(), Winner.DRAFT, work)
                                .compute(tops), directory)
                : List.of(new MergeWriter.Edit(directory, tops, true));
    }
}
