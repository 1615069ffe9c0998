package io.nokv.load.directory;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Sources;
import io.nokv.load.directory.PathReader.Found;
import io.nokv.load.directory.PathReader.State;
import io.nokv.load.labels.IdentityMap;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.FileIdentity;
import io.nokv.load.tree.PathEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Gives all names of a hard-linked file one inode. The source confirms each name from the identity map, so no device number needs to be stored. */
record LinkedNames(IdentityMap identities, PathReader reader) {
    static boolean isLinked(Found found) {
        return !found.entry().isDirectory() && found.status().linkCount() > 1;
    }

    /**
     * Sets {@link PathEntry#linkTo} for the found names.
     *
     * @param stored has the entries of the linked names
     * @return the paths to write afterwards, because they have another inode or older attributes
     */
    Set<String> join(State state, Map<String, Entry> stored) {
        Collection<List<Found>> files = state.found().stream().filter(LinkedNames::isLinked)
                .collect(Collectors.groupingBy(found -> ImportOptions.FileId.of(found.status()))).values();
        Set<String> again = new HashSet<>();
        if (files.isEmpty()) {
            return again;
        }
        Map<String, Found> written = state.byPath();
        Map<Sources.Identity, List<Sources.Match>> others = new HashMap<>();
        identities.find(files.stream().filter(names -> !isJoined(names, stored))
                .map(names -> IdentityMap.identityOf(names.getFirst().status())).toList(), (identity, match) -> {
                    if (!match.isTrashed() && !written.containsKey(match.path())) {
                        others.computeIfAbsent(identity, _ -> new ArrayList<>()).add(match);
                    }
                });
        State current = others.isEmpty()
                ? state
                : reader.read(others.values().stream().flatMap(List::stream).map(Sources.Match::path).toList());
        Map<String, Found> present = current.byPath();
        for (List<Found> names : files) {
            FileStatus file = names.getFirst().status();
            List<Sources.Match> known = new ArrayList<>(storedNames(names, stored));
            for (Sources.Match other : others.getOrDefault(IdentityMap.identityOf(file), List.of())) {
                Attributes of = other.entry().attributes();
                // The entry of a name that has moved without an event still leads to the inode.
                if (of.type() == file.type() && (PathReader.isSameFile(names.getFirst(), present.get(other.path()))
                        || (current.isAbsent(other.path(), file.device()) && FileIdentity.isSame(of, file)))) {
                    known.add(other);
                }
            }
            // The oldest inode is the most likely to have labels.
            Sources.Match kept = known.stream()
                    .min(Comparator.<Sources.Match>comparingLong(match -> match.entry().attributes().createdNs())
                            .thenComparingLong(match -> match.entry().inode()))
                    .orElse(null);
            String first = kept == null ? names.getFirst().path() : kept.path();
            names.forEach(name -> name.entry().linkTo = name.path().equals(first) ? null : BytePaths.bytes(first));
            if (kept != null) {
                known.stream().filter(other -> other.entry().inode() != kept.entry().inode()).map(Sources.Match::path)
                        .filter(path -> present.containsKey(path) && !written.containsKey(path)).forEach(again::add);
                if (!written.containsKey(first) && isOutdated(kept.entry().attributes(), file)) {
                    again.add(names.getFirst().path());
                }
            }
        }
        return again;
    }

    private static List<Sources.Match> storedNames(List<Found> names, Map<String, Entry> stored) {
        List<Sources.Match> matches = new ArrayList<>();
        for (Found name : names) {
            Entry entry = stored.get(name.path());
            if (entry != null && entry.attributes().type() == name.status().type()
                    && (entry.attributes().facts().inode() == 0
                            || IdentityMap.identityOf(name.status()).matches(entry.attributes().facts()))) {
                matches.add(new Sources.Match(name.path(), entry, false));
            }
        }
        return matches;
    }

    /** Returns whether one of the names has an inode with as many names as the file. */
    private static boolean isJoined(List<Found> names, Map<String, Entry> stored) {
        return storedNames(names, stored).stream()
                .anyMatch(match -> match.entry().attributes().linkCount() == names.getFirst().status().linkCount());
    }

    private static boolean isOutdated(Attributes stored, FileStatus file) {
        return stored.facts().ctimeNs() != file.ctimeNs() || stored.size() != file.size()
                || stored.mtimeNs() != file.mtimeNs()
                || stored.mode() != file.mode() || stored.uid() != file.uid() || stored.gid() != file.gid();
    }
}
