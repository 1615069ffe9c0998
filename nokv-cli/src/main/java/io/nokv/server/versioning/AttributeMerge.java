package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The three-way merge of the modes, owners and extended attributes of two versions. Each of these is merged by itself,
 * and follows a file that either side has moved. A removal wins over a change of attributes. Used once.
 */
final class AttributeMerge {
    private static final Set<Difference.Change> OF_ATTRIBUTES = Set.of(Difference.Change.MODE, Difference.Change.UID,
            Difference.Change.GID, Difference.Change.XATTRS);
    private static final int EXECUTABLE_BITS = 0111;

    /** The attributes of one entry. */
    private record State(int mode, int uid, int gid, Map<XattrName, Xattr> xattrs) {
        static State of(StoredTree tree, String path) {
            Stat stat = tree.stat(path, Stat.Part.XATTRS);
            Attributes found = stat.entry().attributes();
            return new State(found.mode(), found.uid(), found.gid(),
                    stat.xattrs().stream().collect(Collectors.toMap(Xattr::name, xattr -> xattr)));
        }
    }

    /** The paths of one entry. It is missing from a tree whose path is null. */
    private record Places(@Nullable String base, @Nullable String ours, String theirs) {}

    /** The paths at which both sides have changed one attribute differently. It is empty if there is a winner. */
    final SortedSet<String> conflicts = new TreeSet<>();

    private final Dataset dataset;
    private final StoredTree base;
    private final StoredTree ours;
    private final StoredTree theirs;
    private final VersionMerge.@Nullable Side winner;
    private final Transfers transfers;
    /** The attributes of the result's entries, where they may differ from ours. */
    private final Map<String, State> merged = new TreeMap<>();

    AttributeMerge(Dataset dataset, StoredTree base, StoredTree ours, StoredTree theirs,
            VersionMerge.@Nullable Side winner, Transfers transfers) {
        this.dataset = dataset;
        this.base = base;
        this.ours = ours;
        this.theirs = theirs;
        this.winner = winner;
        this.transfers = transfers;
    }

    /** @param taken the paths at which {@code result} has their file */
    void compute(PullSides sides, Set<String> taken, FileTree result) throws IOException {
        Map<String, String> origins = new HashMap<>();
        sides.movesInSource().forEach((old, path) -> origins.put(path, old));
        Map<String, Places> entries = new TreeMap<>();
        for (String their : candidates(taken)) {
            Item item = theirs.item(their);
            String old = pathIn(base, origins.getOrDefault(their, their), item);
            String our = pathIn(ours, old == null ? their : sides.pathInTarget(old), item);
            String path = taken.contains(their) ? their : our;
            if (path != null && pathIn(result, path, item) != null) {
                if (old != null || our == null || Item.areSame(item, ours.item(our))) {
                    entries.put(path, new Places(old, our, their));
                } else if (taken.contains(their)) {
                    // The sides have added different files, and the winner's file keeps its own attributes.
                    entries.put(path, new Places(null, null, their));
                }
            }
        }
        base.preload(entries.values().stream().map(Places::base).filter(Objects::nonNull).toList(), transfers);
        ours.preload(entries.values().stream().map(Places::ours).filter(Objects::nonNull).toList(), transfers);
        theirs.preload(entries.values().stream().map(Places::theirs).toList(), transfers);
        entries.forEach((path, places) -> merged.put(path, merge(path, places)));
    }

    private static @Nullable String pathIn(FileTree tree, String path, Item like) {
        return tree.items.getOrDefault(path, Item.SPECIAL).type() == like.type() ? path : null;
    }

    /** Returns their entries that the result takes, or whose attributes differ from those in the base. */
    private Set<String> candidates(Set<String> taken) {
        Set<String> paths = new TreeSet<>(taken);
        if (!dataset.diff(base.ref(), theirs.ref(), change -> {
            if (change.after() != null
                    && (change.before() == null || !Collections.disjoint(change.changes(), OF_ATTRIBUTES))) {
                paths.add(new String(change.pathAfter(), UTF_8));
            }
        })) {
            paths.addAll(theirs.items.keySet());
        }
        paths.retainAll(theirs.items.keySet());
        return paths;
    }

    private State merge(String path, Places places) {
        State their = State.of(theirs, places.theirs);
        if (places.ours == null) {
            return their;
        }
        State our = State.of(ours, places.ours);
        // Two users who have added the same entry may have different umasks and uids, which is no conflict.
        State old = places.base == null
                ? new State(their.mode, their.uid, their.gid, Map.of())
                : State.of(base, places.base);
        Map<XattrName, Xattr> xattrs = new TreeMap<>();
        Stream.of(our, their).flatMap(side -> side.xattrs.keySet().stream()).distinct().forEach(name -> this
                .choose(path, Optional.ofNullable(old.xattrs.get(name)), Optional.ofNullable(our.xattrs.get(name)),
                        Optional.ofNullable(their.xattrs.get(name)))
                .ifPresent(xattr -> xattrs.put(name, xattr)));
        // The executable bits of a file are merged with its bytes.
        int ignored = theirs.item(places.theirs).isFile() ? EXECUTABLE_BITS : 0;
        int mode = choose(path, old.mode & ~ignored, our.mode & ~ignored, their.mode & ~ignored);
        return new State(mode == (our.mode & ~ignored) ? our.mode : their.mode,
                choose(path, old.uid, our.uid, their.uid),
                choose(path, old.gid, our.gid, their.gid), xattrs);
    }

    private <T> T choose(String path, T old, T our, T their) {
        if (our.equals(their) || their.equals(old)) {
            return our;
        } else if (our.equals(old) || winner == VersionMerge.Side.theirs) {
            return their;
        } else if (winner == null) {
            conflicts.add(path);
        }
        return our;
    }

    /** Returns the edits that give the entries their merged attributes after the other edits of a plan. */
    List<PatchEdit> edits(PushPlan plan) {
        List<PatchEdit> edits = new ArrayList<>();
        Attributes top = merged.isEmpty()
                ? null
                : dataset.namespace().batchGetAttr(dataset.mount(), List.of(dataset.whole().find(0)), 0).getFirst();
        merged.forEach((path, wanted) -> {
            Item item = plan.folder.item(path);
            String predecessor = plan.predecessor(path);
            State old = predecessor == null
                    ? new State(item.mode(), top == null ? -1 : top.uid(), top == null ? -1 : top.gid(), Map.of())
                    : State.of(ours, predecessor);
            int first = edits.size();
            if (old.uid != wanted.uid || old.gid != wanted.gid) {
                edits.add(PatchEdit.setOwner(path, wanted.uid, wanted.gid));
            }
            old.xattrs.keySet().stream().filter(name -> !wanted.xattrs.containsKey(name))
                    .forEach(name -> edits.add(PatchEdit.removeXattr(path, name)));
            wanted.xattrs.values().stream().filter(xattr -> !xattr.equals(old.xattrs.get(xattr.name())))
                    .forEach(xattr -> edits.add(PatchEdit.setXattr(path, xattr)));
            int mode = item.isFile() ? item.applyTo(wanted.mode) : wanted.mode;
            // An ACL sets the mode too.
            boolean hasNewAcl = edits.size() > first && wanted.xattrs.keySet().stream().anyMatch(XattrName::isAcl);
            if (item.type() != FileType.SYMLINK
                    && (hasNewAcl || mode != (item.isFile() ? item.applyTo(old.mode) : old.mode))) {
                edits.add(PatchEdit.setMode(path, mode));
            }
        });
        return edits;
    }
}
