package io.nokv.load.directory;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Renames stored directories to any paths, also in a cycle or into their own former subtrees. Entries that are in the way are <em>parked</em> in a
 * directory that the source lacks. They are then absent entries like any other, so a crash between two steps needs no recovery.
 *
 * <p>After {@code mv a t; mkdir a; mv t a/old}, it parks {@code a}, creates a new {@code a}, and renames the parked entry to {@code a/old}.
 */
record DirectoryMover(TreeEdits edits, LocalEntries entries, Function<String, @Nullable FileStatus> source) {
    private static final String PARKING = ".nokv-moving-";

    /** A move of a stored directory, which may be in the trash. */
    record Move(Entry stored, String from, String to) {}

    /** Applies moves. {@code rescan} receives each path whose tree must be compared afterwards. */
    void apply(List<Move> moves, Consumer<String> rescan) {
        Map<Long, Entry> unplaced = new HashMap<>();
        for (Move move : moves) {
            unplaced.put(move.stored.inode(), move.stored);
            rescan.accept(move.from);
            rescan.accept(move.to);
        }
        for (Move move : moves.stream().sorted(Comparator.comparing(Move::to, BytePaths.DEPTH_FIRST)).toList()) {
            if (clearWay(move, unplaced, rescan)) {
                Relocations locations = new Relocations(edits, entries);
                locations.add(move.stored, move.from, move.to);
                rename(unplaced.getOrDefault(move.stored.inode(), move.stored), move.to, locations.steps());
            }
            unplaced.remove(move.stored.inode());
        }
        moves.forEach(this::removeNewlyExcluded);
    }

    /** Deletes the entries below a directory that are excluded only at its new path. No scan would update or delete them there. */
    void removeNewlyExcluded(Move move) {
        ImportOptions options = entries.options();
        FileStatus top = move.stored.attributes().isDirectory()
                && options.excluded().stream().anyMatch(Exclusion.Anchored.class::isInstance)
                        ? source.apply(move.to)
                        : null;
        if (top == null) {
            return;
        }
        Map<String, Entry> excluded = new HashMap<>();
        edits.walk(move.stored.inode(), (below, entry) -> {
            String path = move.to + "/" + below;
            // An anchored rule tests only whether there is a status.
            FileStatus directory = entry.attributes().isDirectory() ? top : null;
            if (!options.excludes(BytePaths.bytes(path), directory)) {
                return true;
            }
            // An entry whose file has moved on is still needed for its labels.
            if (!options.excludes(BytePaths.bytes(move.from + "/" + below), directory) && source.apply(path) != null) {
                excluded.put(path, entry);
            }
            if (excluded.size() >= options.stepsPerTransaction()) {
                edits.remove(excluded);
                excluded.clear();
            }
            return false;
        });
        edits.remove(excluded);
    }

    /** Parks the highest entry that is in the way of a move. Returns false if the directory has already arrived with an ancestor. */
    private boolean clearWay(Move move, Map<Long, Entry> unplaced, Consumer<String> rescan) {
        for (Map.Entry<String, Entry> step : new TreeMap<>(edits.find(List.of(move.to))).entrySet()) {
            Entry entry = step.getValue();
            boolean isTarget = step.getKey().equals(move.to);
            if (isTarget && entry.inode() == move.stored.inode()) {
                return false;
            } else if (isTarget || !entry.attributes().isDirectory() || unplaced.containsKey(entry.inode())) {
                String parking = PARKING + UUID.randomUUID();
                rescan.accept(parking);
                rescan.accept(step.getKey());
                unplaced.replace(entry.inode(),
                        rename(entry, BytePaths.join(parking, entry.name().bytes()), List.of()));
                break;
            }
        }
        return true;
    }

    private Entry rename(Entry entry, String to, List<Mutation> furtherSteps) {
        long parent = edits.makeDirectories(edits.find(List.of(to)), BytePaths.parent(to));
        List<Mutation> steps = new ArrayList<>(furtherSteps);
        steps.addFirst(new Mutation.Rename(edits.mount(), entry.parent(), entry.name(), edits.mount(), parent,
                BytePaths.name(to), Mutation.RenameMode.NO_REPLACE));
        edits.commit(steps);
        return new Entry(parent, BytePaths.name(to), entry.attributes());
    }
}
