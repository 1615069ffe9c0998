package io.nokv.load.directory;

import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.load.directory.PathReader.Found;
import io.nokv.load.directory.PathReader.State;
import io.nokv.load.follow.Hints;
import io.nokv.load.follow.IsolatedWrites;
import io.nokv.load.labels.FileIdentity;
import io.nokv.load.labels.IdentityMap;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the directories that have moved without an event, and renames their entries, which thus keep their grants, quotas and snapshots. An entry whose
 * old path was found absent first comes back from the trash.
 *
 * @param hasStableHandles tests whether the file system of an entry keeps its file handles when it is mounted again
 * @param renamer applies moves as their events would
 */
record DirectoryMoves(IdentityMap identities, PathReader reader, TreeEdits edits, LocalEntries entries,
        Predicate<PathEntry> hasStableHandles, Consumer<List<Hints.Move>> renamer) {
    private record Candidate(Sources.Match from, Found to) {
        Hints.Move move() {
            return new Hints.Move(from.path(), to.path());
        }
    }

    /**
     * Moves entries to the found directories, and returns the stored entries of {@code paths}, which include those directories.
     *
     * @param rescan receives both paths of each move
     */
    Map<String, Entry> apply(State state, List<String> paths, Consumer<String> rescan) {
        Set<Hints.Move> tried = new HashSet<>();
        // One move can free the path for another, as in a rotation of backups.
        while (true) {
            Map<String, Entry> stored = edits.find(paths);
            Set<String> ends = new HashSet<>();
            List<Hints.Move> renames = new ArrayList<>();
            for (Candidate each : confirmed(candidates(state, stored), stored)) {
                List<String> own = List.of(each.from.path(), each.to.path());
                if (ends.stream().noneMatch(end -> own.stream().anyMatch(path -> overlap(path, end)))
                        && tried.add(each.move())) {
                    ends.addAll(own);
                    own.forEach(rescan);
                    if (each.from.isTrashed()) {
                        restore(each, stored);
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

    private static boolean overlap(String a, String b) {
        return BytePaths.isWithin(a, b) || BytePaths.isWithin(b, a);
    }

    private List<Candidate> candidates(State state, Map<String, Entry> stored) {
        Map<Sources.Identity, Found> arrived = new LinkedHashMap<>();
        for (Found found : state.found()) {
            Entry old = stored.get(found.path());
            if (found.entry().isDirectory() && !found.path().isEmpty()
                    && (old == null || found.entry().hasOtherIdentityThan(old.attributes()))) {
                arrived.putIfAbsent(IdentityMap.identityOf(found.status()), found);
            }
        }
        List<Candidate> candidates = new ArrayList<>();
        identities.find(arrived.keySet(), (identity, match) -> {
            Found found = requireNonNull(arrived.get(identity));
            Attributes old = match.entry().attributes();
            // A rename sets the ctime, whereas the copy in a snapshot of the file system keeps it.
            if (old.facts().ctimeNs() != found.status().ctimeNs() && isProven(old, found)) {
                candidates.add(new Candidate(match, found));
            }
        });
        candidates.sort(Comparator.comparing(each -> each.from.isTrashed()));
        return candidates;
    }

    /** File systems reuse inode numbers, so the number alone must not give a directory the grants of another. */
    private boolean isProven(Attributes stored, Found found) {
        SourceFacts facts = stored.facts();
        if (!stored.isDirectory() || facts.inode() != found.status().inode()) {
            return false;
        }
        return (facts.birthNs() != 0 && found.status().birthNs() != 0)
                ? facts.birthNs() == found.status().birthNs()
                : facts.handle() != 0 && facts.handle() == found.entry().get(EntryField.SOURCE_HANDLE, 0)
                        && hasStableHandles.test(found.entry());
    }

    /** Returns the candidates that have left their old paths, for a free path or in an exchange. */
    private List<Candidate> confirmed(List<Candidate> candidates, Map<String, Entry> stored) {
        if (candidates.isEmpty()) {
            return candidates;
        }
        State current = reader.read(candidates.stream().map(each -> each.from.path()).toList());
        Map<String, Found> present = current.byPath();
        return candidates.stream().filter(each -> {
            Found successor = present.get(each.from.path());
            Entry occupant = stored.get(each.to.path());
            long device = each.to.status().device();
            if (successor == null) {
                return occupant == null && current.isAbsent(each.from.path(), device);
            }
            return successor.status().device() == device && !PathReader.isSameFile(successor, each.to)
                    && (occupant == null
                            || (!each.from.isTrashed() && FileIdentity.isSame(occupant.attributes(), successor.status())
                                    && isProven(occupant.attributes(), successor)
                                    && FileIdentity.isSame(each.from.entry().attributes(), each.to.status())));
        }).toList();
    }

    private void restore(Candidate candidate, Map<String, Entry> stored) {
        Entry removed = candidate.from.entry();
        String path = candidate.to.path();
        try {
            long parent = edits.makeDirectories(stored, BytePaths.parent(path));
            if (parent != 0) {
                Relocations locations = new Relocations(edits, entries);
                locations.add(removed, candidate.from.path(), path);
                List<Mutation> steps = new ArrayList<>(locations.steps());
                steps.addFirst(
                        new Mutation.Rename(edits.mount(), removed.parent(), removed.name(), edits.mount(), parent,
                                BytePaths.name(path), Mutation.RenameMode.NO_REPLACE));
                edits.commit(steps);
            }
        } catch (NamespaceException e) {
            // The directory is then created anew, and the old one stays in the trash.
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_PERMITTED
                    && !IsolatedWrites.isCausedByItem(e)) {
                throw e;
            }
        }
    }
}
