package io.nokv.load.directory;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.load.follow.Hints.Move;
import io.nokv.load.follow.IsolatedWrites;
import io.nokv.load.follow.Problems;
import io.nokv.load.tree.FileIdentity;
import io.nokv.load.labels.IdentityMap;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the renames of a source in the namespace, where that keeps more labels than it loses. The hints for both paths of a rename make the entries
 * right in either case.
 *
 * @param source returns the status of a path in the source, or null
 * @param mayRepeat whether a rename can be reported again after it was applied
 */
record Renames(TreeEdits edits, LocalEntries entries, Function<String, @Nullable FileStatus> source,
        boolean mayRepeat) {
    private static final int MAX_PER_TRANSACTION = 500;

    /**
     * Applies the moves, and removes each one that is done from the list, because it must not be repeated after a failure.
     *
     * @param rejected receives a move that the database rejects, with the reason
     */
    void apply(List<Move> moves, Problems problems, BiConsumer<Move, String> rejected) {
        while (!moves.isEmpty()) {
            Set<String> paths = new HashSet<>();
            Set<String> withAncestors = new HashSet<>();
            int count = 0;
            while (count < Math.min(moves.size(), MAX_PER_TRANSACTION)) {
                List<String> ends = List.of(moves.get(count).from(), moves.get(count).to());
                if (ends.stream().anyMatch(path -> withAncestors.contains(path) || isBelowAny(path, paths))) {
                    break;
                }
                paths.addAll(ends);
                ends.forEach(path -> BytePaths.addWithAncestors(path, withAncestors));
                count++;
            }
            List<Move> independent = moves.subList(0, count);
            new IsolatedWrites<>(problems, this::commit, rejected).write(independent);
            independent.clear();
        }
    }

    private void commit(List<Move> moves) {
        Map<String, Entry> stored = edits
                .find(moves.stream().flatMap(move -> Stream.of(move.from(), move.to())).toList());
        List<Mutation> steps = new ArrayList<>();
        Relocations locations = new Relocations(edits, entries);
        moves.forEach(move -> plan(move, stored, steps, locations));
        // The locations follow the renames, so that their events have the new paths. The ctimes of the renamed entries come last.
        steps.sort(Comparator.comparing(step -> !(step instanceof Mutation.Rename)));
        steps.addAll((int) steps.stream().filter(Mutation.Rename.class::isInstance).count(), locations.steps());
        if (!steps.isEmpty()) {
            edits.commit(steps);
        }
    }

    /** Returns whether a path or an ancestor is excluded. No scan would update or delete an entry that was moved there. */
    private boolean isExcluded(String path) {
        for (String at = path; !at.isEmpty() && !entries.options().excluded().isEmpty(); at = BytePaths.parent(at)) {
            FileStatus status = source.apply(at);
            if (entries.options().excludes(BytePaths.bytes(at),
                    status != null && status.type() == FileType.DIRECTORY ? status : null)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isBelowAny(String path, Set<String> directories) {
        for (String above = BytePaths.parent(path); !above.isEmpty(); above = BytePaths.parent(above)) {
            if (directories.contains(above)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the old name is in use again, and the new one has its entry already. A newer entry without labels does not count, because a
     * comparison may have created it just before the rename was reported.
     */
    private boolean isApplied(Move move, Entry moved, Entry replaced) {
        FileStatus target = source.apply(move.to());
        Attributes stored = replaced.attributes();
        return target != null && target.type() == stored.type() && target.mtimeNs() == stored.mtimeNs()
                && (target.size() == stored.size() || stored.isDirectory()) && source.apply(move.from()) != null
                && (stored.createdNs() < moved.attributes().createdNs() || hasLabels(replaced));
    }

    /** Returns whether an entry, or one below it, has a label. */
    private boolean hasLabels(Entry entry) {
        return !edits.labels(List.of(entry)).getFirst().isEmpty()
                || (entry.attributes().isDirectory() && edits.hasLabelsBelow(entry.inode()));
    }

    private void plan(Move move, Map<String, Entry> stored, List<Mutation> steps, Relocations locations) {
        Entry moved = stored.get(move.from());
        Entry replaced = stored.get(move.to());
        if (moved == null || isExcluded(move.to()) || isExcluded(move.from()) || move.to().startsWith(move.from() + "/")
                || move.from().startsWith(move.to() + "/")
                || (replaced != null && replaced.inode() == moved.inode())) {
            return;
        }
        FileStatus atOldPath = source.apply(move.from());
        FileStatus status = source.apply(move.to());
        if (isSuperseded(move, moved, replaced, atOldPath, status)
                || entersAnotherGrant(move, stored)
                || (mayRepeat && replaced != null && isApplied(move, moved, replaced))) {
            return;
        }
        if (replaced != null && FileIdentity.isSame(moved.attributes(), status)
                && FileIdentity.isSame(replaced.attributes(), atOldPath)) {
            addRename(moved, replaced.parent(), move, Mutation.RenameMode.EXCHANGE, status, steps);
            steps.add(ctimeOf(replaced, atOldPath));
            prepareTree(moved, move.from(), move.to(), locations);
            prepareTree(replaced, move.to(), move.from(), locations);
            return;
        }
        boolean isDirectory = moved.attributes().isDirectory();
        // A file is often updated by renaming a temporary one over it.
        if (replaced != null && !isDirectory && edits.labels(List.of(moved)).getFirst().isEmpty()) {
            return;
        }
        if (replaced != null && edits.isProtected(replaced)) {
            return;
        }
        if (replaced != null) {
            edits.vacate(move.to(), replaced);
            if (isDirectory || replaced.attributes().isDirectory()) {
                edits.removeDeletable(Map.of(move.to(), replaced));
            }
        }
        long parent = edits.makeDirectories(stored, BytePaths.parent(move.to()));
        if (parent != 0) {
            addRename(moved, parent, move, Mutation.RenameMode.REPLACE, status, steps);
            prepareTree(moved, move.from(), move.to(), locations);
        }
    }

    private void prepareTree(Entry moved, String from, String to, Relocations locations) {
        new DirectoryMover(edits, entries, source).removeNewlyExcluded(new DirectoryMover.Move(moved, from, to));
        locations.add(moved, from, to);
    }

    /** Returns whether the new path leads through an attached directory that has left it. The scan of that path then finds the move. */
    private boolean entersAnotherGrant(Move move, Map<String, Entry> stored) {
        Map<String, Entry> displaced = new HashMap<>();
        for (String at = BytePaths.parent(move.to()); !BytePaths.isWithin(move.from(), at); at = BytePaths.parent(at)) {
            Entry entry = stored.get(at);
            FileStatus status = entry == null || !entry.attributes().isDirectory() ? null : source.apply(at);
            if (entry != null && status != null
                    && !IdentityMap.identityOf(status).matches(entry.attributes().facts())) {
                displaced.put(at, entry);
            }
        }
        return !edits.attached(displaced, false).isEmpty();
    }

    /**
     * Returns whether the present state of the source shows that the rename must not be repeated. If the file has moved nevertheless, its labels follow
     * its {@link FileIdentity}.
     */
    private static boolean isSuperseded(Move move, Entry moved, @Nullable Entry replaced,
            @Nullable FileStatus atOldPath, @Nullable FileStatus atNewPath) {
        boolean isSave = moved.attributes().type() == FileType.FILE
                && FileIdentity.originalOf(move.to()).equals(move.from());
        return isSave || (atOldPath != null && atNewPath == null) || FileIdentity.isSame(moved.attributes(), atOldPath)
                || (replaced != null && FileIdentity.isSame(replaced.attributes(), atNewPath));
    }

    private void addRename(Entry moved, long parent, Move move, Mutation.RenameMode mode, @Nullable FileStatus status,
            List<Mutation> steps) {
        steps.add(new Mutation.Rename(edits.mount(), moved.parent(), moved.name(), edits.mount(), parent,
                BytePaths.name(move.to()), mode));
        steps.add(ctimeOf(moved, status));
    }

    /** Returns the step that gives a renamed entry the ctime of its file. */
    private Mutation ctimeOf(Entry renamed, @Nullable FileStatus status) {
        return new Mutation.SetAttr(edits.mount(), renamed.inode(), null, null, null, null, null, null,
                status == null ? renamed.attributes().ctimeNs() : status.ctimeNs());
    }
}
