package io.nokv.load.directory;

import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Sources;
import io.nokv.load.directory.PathReader.Found;
import io.nokv.load.directory.PathReader.State;
import io.nokv.load.follow.Hints;
import io.nokv.load.follow.IsolatedWrites;
import io.nokv.load.tree.FileIdentity;
import io.nokv.load.labels.IdentityMap;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the directories that have moved without an event, and renames their entries, which thus keep their grants, quotas and snapshots. An entry whose
 * old path was found absent first comes back from the trash.
 *
 * @param hasStableHandles tests whether the file system of an entry keeps its file handles when it is mounted again
 * @param renamer applies moves as their events would
 */
record DirectoryMoves(IdentityMap identities, PathReader reader, TreeEdits edits, DirectoryMover mover,
        Predicate<PathEntry> hasStableHandles, Consumer<List<Hints.Move>> renamer) {
    /** A stored directory and its new place. A move that {@code evicts} takes the path even if that has an entry. */
    private record Candidate(Sources.Match from, Found to, boolean evicts) {
        Hints.Move move() {
            return new Hints.Move(from.path(), to.path());
        }
    }

    /**
     * Moves entries to the found directories, and returns the stored entries of {@code paths}, which include those directories.
     *
     * @param rescan receives both paths of each move
     * @param defer returns those displaced directories that are dropped from the state; see {@link AttachedDirectories#defer}
     */
    Map<String, Entry> apply(State state, List<String> paths, Consumer<String> rescan,
            Function<Map<String, Entry>, Set<String>> defer) {
        Set<Hints.Move> tried = new HashSet<>();
        // One move can free the path for another, as in a rotation of backups.
        while (true) {
            Map<String, Entry> stored = edits.find(paths);
            defer.apply(displaced(state, stored)).forEach(state::drop);
            Set<String> ends = new HashSet<>();
            List<Hints.Move> renames = new ArrayList<>();
            for (Candidate each : confirmed(candidates(state, stored), stored, state)) {
                List<String> own = List.of(each.from.path(), each.to.path());
                if (ends.stream().noneMatch(end -> own.stream().anyMatch(path -> overlap(path, end)))
                        && tried.add(each.move())) {
                    ends.addAll(own);
                    own.forEach(rescan);
                    if (each.from.isTrashed() || each.evicts) {
                        place(each, rescan);
                    } else {
                        renames.add(each.move());
                    }
                }
            }
            if (ends.isEmpty()) {
                return stored;
            }
            renamer.accept(renames);
        }
    }

    private Map<String, Entry> displaced(State state, Map<String, Entry> stored) {
        Map<String, Entry> displaced = new HashMap<>();
        for (Found found : state.found()) {
            Entry old = found.entry().isDirectory() ? stored.get(found.path()) : null;
            if (old != null && edits.scan().displaces(found.entry(), old.attributes())) {
                displaced.put(found.path(), old);
            }
        }
        return displaced;
    }

    private static boolean overlap(String a, String b) {
        return BytePaths.isWithin(a, b) || BytePaths.isWithin(b, a);
    }

    private List<Candidate> candidates(State state, Map<String, Entry> stored) {
        Map<Sources.Identity, Found> arrived = new LinkedHashMap<>();
        for (Found found : state.found()) {
            Entry old = stored.get(found.path());
            if (found.entry().isDirectory() && !found.path().isEmpty()
                    && (old == null || old.attributes().facts().inode() == 0
                            || found.entry().hasOtherIdentityThan(old.attributes()))) {
                arrived.putIfAbsent(IdentityMap.identityOf(found.status()), found);
            }
        }
        List<Candidate> candidates = new ArrayList<>();
        identities.find(arrived.keySet(), (identity, match) -> {
            Found found = requireNonNull(arrived.get(identity));
            if (found.isProvenToBe(match.entry().attributes(), hasStableHandles)) {
                candidates.add(new Candidate(match, found, false));
            }
        });
        candidates.sort(Comparator.comparing(each -> each.from.isTrashed()));
        return candidates;
    }

    /** Returns the candidates that have left their old paths. Only an attached directory evicts an entry, or follows a move of its ancestor alone. */
    private List<Candidate> confirmed(List<Candidate> candidates, Map<String, Entry> stored, State state) {
        if (candidates.isEmpty()) {
            return candidates;
        }
        State current = reader.read(candidates.stream().map(each -> each.from.path()).toList());
        Map<String, Found> present = current.byPath();
        Map<String, Found> arrived = state.byPath();
        List<Candidate> confirmed = new ArrayList<>();
        for (Candidate each : candidates) {
            Found successor = present.get(each.from.path());
            Entry occupant = stored.get(each.to.path());
            long device = each.to.status().device();
            boolean hasLeft = successor == null
                    ? current.isAbsent(each.from.path(), device)
                    : successor.status().device() == device && !PathReader.isSameFile(successor, each.to);
            // The path of a directory in the trash follows the renames of its former parent, so it can be the new path.
            if (!hasLeft && !(each.from.isTrashed() && each.from.path().equals(each.to.path()))) {
                continue;
            }
            // A rename sets the ctime, whereas the copy in a snapshot of the file system keeps it.
            boolean isRenamed = each.from.entry().attributes().facts().ctimeNs() != each.to.status().ctimeNs();
            if ((isRenamed || !isInSnapshot(each.to.path(), arrived))
                    && !edits.attached(Map.of(each.from.path(), each.from.entry()), false).isEmpty()) {
                confirmed.add(new Candidate(each.from, each.to, true));
            } else if (hasLeft && isRenamed
                    && (occupant == null || (successor != null && isExchange(each, occupant, successor)))) {
                confirmed.add(each);
            }
        }
        return confirmed;
    }

    private boolean isExchange(Candidate move, Entry occupant, Found successor) {
        return !move.from.isTrashed() && FileIdentity.isSame(occupant.attributes(), successor.status())
                && successor.isProvenToBe(occupant.attributes(), hasStableHandles)
                && FileIdentity.isSame(move.from.entry().attributes(), move.to.status());
    }

    /** Returns whether two directories on a path have the same identity, as a directory and its snapshot do. */
    private static boolean isInSnapshot(String path, Map<String, Found> found) {
        Set<String> way = new HashSet<>(Set.of(""));
        BytePaths.addWithAncestors(path, way);
        return way.stream().map(each -> ImportOptions.FileId.of(requireNonNull(found.get(each)).status())).distinct()
                .count() < way.size();
    }

    private void place(Candidate candidate, Consumer<String> rescan) {
        try {
            mover.apply(List
                    .of(new DirectoryMover.Move(candidate.from.entry(), candidate.from.path(), candidate.to.path())),
                    rescan);
        } catch (NamespaceException e) {
            // The directory is then created anew, and the old one ends in the trash.
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_PERMITTED
                    && !IsolatedWrites.isCausedByItem(e)) {
                throw e;
            }
        }
    }
}
