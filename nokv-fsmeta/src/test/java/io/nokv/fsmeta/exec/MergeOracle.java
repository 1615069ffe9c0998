package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Difference.Kind;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The rules of a three-way merge, stated on whole listings. Each method returns the first rule that is broken, or null. */
record MergeOracle(TreeImage base, TreeImage draft, TreeImage origin, TreeImage originAtBase,
        TreeImage originAfterMerge) {
    private static String path(MergeConflict conflict) {
        return path(conflict.path());
    }

    private static String path(byte[] relative) {
        return relative.length == 0 ? "" : "/" + new String(relative, StandardCharsets.UTF_8);
    }

    private boolean isChanged(TreeImage side, String path) {
        return !Objects.equals(base.value(path), side.value(path));
    }

    private boolean isChangedBelow(TreeImage side, String path) {
        return !base.values(path).equals(side.values(path));
    }

    private boolean mustConflict(String path) {
        if (isChanged(draft, path) && isChanged(origin, path)
                && !Objects.equals(draft.timeless(path), origin.timeless(path))) {
            return true;
        }
        boolean leftDraft = !draft.isDirectory(path)
                || (draft.inode(path) != base.inode(path) && !draft.pathsOf(base.inode(path)).isEmpty());
        boolean areEquivalentFiles = !draft.isDirectory(path)
                && Objects.equals(draft.timeless(path), origin.timeless(path));
        return base.isDirectory(path) && (leftDraft || !origin.isDirectory(path)) && isChangedBelow(draft, path)
                && isChangedBelow(origin, path) && !draft.values(path).equals(origin.values(path))
                && !areEquivalentFiles;
    }

    /** Returns whether one side has replaced a directory, and the other has changed it differently. */
    private boolean isOverwritten(String path) {
        boolean isNewInOrigin = originAfterMerge.inode(path) != origin.inode(path)
                && originAtBase.inode(path) != origin.inode(path);
        return base.isDirectory(path) && draft.isDirectory(path) && origin.isDirectory(path)
                && (draft.inode(path) != base.inode(path) || isNewInOrigin) && isChangedBelow(draft, path)
                && isChangedBelow(origin, path) && TreeImage.paths(draft, origin).stream().anyMatch(
                        at -> TreeImage.isAtOrBelow(at, path)
                                && !Objects.equals(draft.timeless(at), origin.timeless(at)));
    }

    private boolean isOfReplacement(MergeConflict conflict) {
        return base.isDirectory(path(conflict))
                && (conflict.draft() == Kind.CREATED || conflict.origin() == Kind.CREATED);
    }

    /** Returns whether a side has none of the files that the base has below a directory. */
    private boolean isEmptied(TreeImage side, String directory) {
        return base.nodes().keySet().stream()
                .noneMatch(path -> TreeImage.isAtOrBelow(path, directory) && !base.isDirectory(path)
                        && !isChanged(side, path));
    }

    /** Returns whether both sides have deleted everything in a directory that had data, and each has written a file that the other lacks. */
    private boolean isRewrittenByBoth(String directory) {
        List<String> below = TreeImage.paths(base, draft, origin).stream()
                .filter(path -> path.startsWith(directory + "/")).toList();
        List<String> old = below.stream().filter(path -> base.get(path) != null).toList();
        return old.stream().anyMatch(path -> !base.isDirectory(path)) && old.stream().allMatch(this::isDeletedByBoth)
                && below.stream().anyMatch(
                        path -> origin.get(path) == null && draft.get(path) != null && !draft.isDirectory(path))
                && below.stream().anyMatch(
                        path -> draft.get(path) == null && origin.get(path) != null && !origin.isDirectory(path));
    }

    private boolean isDeletedByBoth(String path) {
        List<BlobId> blobs = base.get(path).blobs();
        return draft.get(path) == null && origin.get(path) == null && draft.pathsOf(base.inode(path)).isEmpty()
                && (base.isDirectory(path)
                        || (!blobs.isEmpty() && draft.pathsOf(blobs).isEmpty() && origin.pathsOf(blobs).isEmpty()));
    }

    /** Returns whether the origin has the base's entry of one path at another path. */
    private boolean isMovedInOrigin(String from, String to) {
        return origin.get(to) != null
                && (origin.inode(to) == originAtBase.inode(from) || origin.inode(to) == originAfterMerge.inode(from)
                        || (!base.isDirectory(from) && base.get(from).blobs().equals(origin.get(to).blobs())));
    }

    private boolean mayConflict(MergeConflict conflict) {
        String path = path(conflict);
        if (isOfReplacement(conflict)) {
            // Allowed: merged-directory-evidence
            boolean isUncertain = originAtBase.inode(path) != origin.inode(path)
                    && !origin.stamp(path).equals(originAfterMerge.stamp(path))
                    && base.nodes().keySet().stream()
                            .noneMatch(at -> base.get(at).parent() == base.inode(path) && !base.isDirectory(at)
                                    && !isChanged(origin, at) && origin.stamp(at).equals(originAfterMerge.stamp(at)));
            return isOverwritten(path) || isUncertain || (isEmptied(draft, path) && isEmptied(origin, path));
        } else if (conflict.pathInOrigin() != null && !path(conflict.pathInOrigin()).equals(path)) {
            return draft.inode(path) != base.inode(path) && isMovedInOrigin(path, path(conflict.pathInOrigin()));
        }
        return isChangedBelow(draft, path) && isChangedBelow(origin, path)
                && (conflict.origin() != Kind.RENAMED || origin.inode(path) != originAtBase.inode(path))
                && (conflict.draft() == Kind.RENAMED || !draft.values(path).equals(origin.values(path)))
                && (conflict.draft() == Kind.RENAMED || conflict.origin() == Kind.RENAMED || mustConflict(path));
    }

    private static boolean isOfMove(MergeConflict conflict) {
        return conflict.draft() == Kind.REMOVED || conflict.origin() == Kind.REMOVED;
    }

    /** Returns whether a conflict decides a path. That of two directories' attributes does not include their entries. */
    private boolean decides(MergeConflict conflict, String path) {
        String top = path(conflict);
        if (!base.isDirectory(top) && draft.isDirectory(top) && origin.isDirectory(top) && isOfMove(conflict)) {
            // Both sides have put a directory in place of the moved file, and those two are merged as usual.
            return false;
        }
        boolean isOfAttributes = draft.isDirectory(top) && origin.isDirectory(top) && conflict.draft() != Kind.RENAMED
                && conflict.origin() != Kind.RENAMED && !isOfReplacement(conflict);
        return isOfAttributes ? path.equals(top) : TreeImage.isAtOrBelow(path, top);
    }

    @Nullable
    String checkConflicts(List<MergeConflict> conflicts) {
        for (MergeConflict conflict : conflicts) {
            if (!mayConflict(conflict)) {
                return "the conflict " + conflict + " has no cause";
            }
        }
        return TreeImage.paths(base, draft, origin).stream()
                .filter(path -> (mustConflict(path) || isOverwritten(path)
                        || (conflicts.isEmpty() && isRewrittenByBoth(path)))
                        && conflicts.stream().noneMatch(one -> decides(one, path)))
                .map(path -> "the conflict at " + path + " is missing from " + conflicts).findFirst().orElse(null);
    }

    @Nullable
    String checkResult(TreeImage result, List<MergeConflict> conflicts, Winner winner) {
        for (String path : TreeImage.paths(base, draft, origin, result)) {
            boolean fromDraft = conflicts.stream().anyMatch(one -> decides(one, path))
                    ? winner == Winner.DRAFT
                    : isChanged(draft, path) || (winner == Winner.DRAFT && conflicts.stream().anyMatch(
                            one -> one.pathInOrigin() != null
                                    && TreeImage.isAtOrBelow(path, path(one.pathInOrigin()))));
            if (!Objects.equals(result.value(path), (fromDraft ? draft : origin).value(path))) {
                return path + " is not as in the " + (fromDraft ? "draft" : "origin") + ", with " + conflicts;
            }
            long inode = conflicts.isEmpty() ? keptInode(path) : 0;
            if (inode != 0 && result.inode(path) != inode) {
                return path + " has not kept inode " + inode;
            }
        }
        return null;
    }

    /**
     * Checks that a merge without conflicts has put no file in two places and has lost no deletion, and that one with conflicts reports each file
     * that both sides have moved. Every write has a new blob, so a blob identifies a file in all trees, and an inode identifies it across writes.
     */
    @Nullable
    String checkIdentities(TreeImage result, List<MergeConflict> conflicts) {
        for (String path : base.nodes().keySet()) {
            List<BlobId> blobs = base.get(path).blobs();
            List<String> atBase = originAtBase.pathsOf(blobs);
            List<String> inDraft = draft.pathsOf(base.inode(path));
            List<String> inOrigin = origin.pathsOf(blobs).isEmpty() && atBase.contains(path)
                    ? origin.pathsOf(originAtBase.inode(path))
                    : origin.pathsOf(blobs);
            List<List<String>> names = List.of(base.pathsOf(blobs), atBase, originAfterMerge.pathsOf(blobs), inDraft,
                    inOrigin);
            if (blobs.isEmpty() || names.stream().anyMatch(paths -> paths.size() > 1)) {
                continue;
            }
            Set<String> found = new TreeSet<>();
            inDraft.forEach(at -> found.addAll(result.pathsOf(draft.get(at).blobs())));
            inOrigin.forEach(at -> found.addAll(result.pathsOf(origin.get(at).blobs())));
            boolean isReported = conflicts.stream()
                    .anyMatch(one -> one.isDuplicated() && TreeImage.isAtOrBelow(path, path(one)));
            if (found.size() > 1 && (conflicts.isEmpty() || !(found.contains(path) || isReported))) {
                return "the file " + path + " has ended up at " + found;
            } else if (conflicts.isEmpty() && (inDraft.isEmpty() || inOrigin.isEmpty()) && !found.isEmpty()) {
                return "the deletion of " + path + " is lost: it is at " + found;
            }
        }
        return null;
    }

    /** Checks a merge whose list of conflicts was lost. */
    @Nullable
    String checkDecided(TreeImage result, Winner winner) {
        for (String path : TreeImage.paths(base, draft, origin, result)) {
            boolean asDraft = Objects.equals(result.value(path), draft.value(path));
            boolean asOrigin = Objects.equals(result.value(path), origin.value(path));
            boolean wonByDraft = winner == Winner.DRAFT && isChanged(draft, path);
            if (!asDraft && (!asOrigin || wonByDraft)) {
                return path + " is as in neither side, or as in the loser";
            }
        }
        return null;
    }

    /** Returns the inode of the origin that a path must have because the draft has only kept or renamed it, or 0. */
    private long keptInode(String path) {
        List<String> were = base.pathsOf(draft.inode(path));
        if (were.size() != 1 || draft.pathsOf(draft.inode(path)).size() != 1) {
            return 0;
        }
        String was = were.getFirst();
        boolean isPlainRename = draft.get(was) == null && base.get(path) == null && origin.get(path) == null;
        return (was.equals(path) || isPlainRename) && Objects.equals(base.value(was), draft.value(path))
                ? origin.inode(was)
                : 0;
    }

    @Override
    public String toString() {
        return "\nbase:" + base + "\ndraft:" + draft + "\norigin:" + origin + "\norigin at the base:" + originAtBase
                + "\norigin after the last merge:" + originAfterMerge;
    }
}
