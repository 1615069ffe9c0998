package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.Difference.Kind;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The rules of a three-way merge, stated on whole listings. Each method returns the first rule that is broken, or null. */
record MergeOracle(TreeImage base, TreeImage draft, TreeImage origin, TreeImage originAtBase) {
    private static String path(MergeConflict conflict) {
        return conflict.path().length == 0 ? "" : "/" + new String(conflict.path(), StandardCharsets.UTF_8);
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

    private boolean mayConflict(MergeConflict conflict) {
        String path = path(conflict);
        return isChangedBelow(draft, path) && isChangedBelow(origin, path)
                && (conflict.origin() != Kind.RENAMED || origin.inode(path) != originAtBase.inode(path))
                && (conflict.draft() == Kind.RENAMED || !draft.values(path).equals(origin.values(path)))
                && (conflict.draft() == Kind.RENAMED || conflict.origin() == Kind.RENAMED || mustConflict(path));
    }

    /** Returns whether a conflict decides a path. That of two directories' attributes does not include their entries. */
    private boolean decides(MergeConflict conflict, String path) {
        String top = path(conflict);
        boolean isOfAttributes = draft.isDirectory(top) && origin.isDirectory(top) && conflict.draft() != Kind.RENAMED
                && conflict.origin() != Kind.RENAMED;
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
                .filter(path -> mustConflict(path) && conflicts.stream().noneMatch(one -> decides(one, path)))
                .map(path -> "the conflict at " + path + " is missing from " + conflicts).findFirst().orElse(null);
    }

    @Nullable
    String checkResult(TreeImage result, List<MergeConflict> conflicts, Winner winner) {
        for (String path : TreeImage.paths(base, draft, origin, result)) {
            boolean fromDraft = conflicts.stream().anyMatch(one -> decides(one, path))
                    ? winner == Winner.DRAFT
                    : isChanged(draft, path);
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
        return "\nbase:" + base + "\ndraft:" + draft + "\norigin:" + origin;
    }
}
