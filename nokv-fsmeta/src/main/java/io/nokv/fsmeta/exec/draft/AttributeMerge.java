package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.ListingSides;
import java.util.HashMap;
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
 * The three-way merge of the modes, owners and extended attributes of two versions. Each of these is merged by itself, and follows a file that either side
 * has moved. A removal wins over a change of attributes. Used once.
 */
final class AttributeMerge {
    private static final int EXECUTABLE_BITS = 0111;

    /**
     * The attributes of one entry.
     *
     * @param modeSource the entry that has the mode, and so decides whether it is private
     */
    record State(TreeNode modeSource, int uid, int gid, Map<XattrName, Xattr> xattrs) {
        static State of(TreeNode node) {
            return new State(node, node.attributes().uid(), node.attributes().gid(),
                    node.xattrs().stream().collect(Collectors.toMap(Xattr::name, xattr -> xattr)));
        }

        int mode() {
            return modeSource.attributes().mode();
        }
    }

    /** The paths at which both sides have changed one attribute differently. It is empty if there is a winner. */
    final SortedSet<String> conflicts = new TreeSet<>();
    /** The attributes of the result's entries, where they may differ from ours. */
    final Map<String, State> merged = new TreeMap<>();
    private final VersionListing base;
    private final VersionListing ours;
    private final VersionListing theirs;
    private final Winner winner;

    AttributeMerge(VersionListing base, VersionListing ours, VersionListing theirs, Winner winner) {
        this.base = base;
        this.ours = ours;
        this.theirs = theirs;
        this.winner = winner;
    }

    /** @param taken the paths at which {@code result} has their file */
    void compute(ListingSides sides, Set<String> taken, Map<String, Item> result, Runnable tick) {
        Map<String, String> origins = new HashMap<>();
        sides.movesInSource().forEach((old, path) -> origins.put(path, old));
        for (String their : Stream.concat(taken.stream(), theirs.changed.stream()).filter(theirs.items::containsKey)
                .distinct().sorted().toList()) {
            tick.run();
            Item item = Objects.requireNonNull(theirs.items.get(their));
            String old = pathIn(base.items, origins.getOrDefault(their, their), item);
            String our = pathIn(ours.items, old == null ? their : sides.pathInTarget(old), item);
            String path = taken.contains(their) ? their : our;
            if (path != null && pathIn(result, path, item) != null) {
                State state = State.of(theirs.node(their));
                if (our != null && (old != null || Item.areSame(item, ours.items.get(our)))) {
                    merged.put(path, merge(path, old == null ? null : State.of(base.node(old)),
                            State.of(ours.node(our)), state));
                } else if (taken.contains(their)) {
                    // If the sides have added different files, the winner's file keeps its own attributes.
                    merged.put(path, state);
                }
            }
        }
    }

    private static @Nullable String pathIn(Map<String, Item> tree, String path, Item like) {
        return tree.getOrDefault(path, Item.SPECIAL).type() == like.type() ? path : null;
    }

    private State merge(String path, @Nullable State inBase, State our, State their) {
        // Two users who have added the same entry may have different umasks and uids, which is no conflict.
        State old = inBase == null ? new State(their.modeSource, their.uid, their.gid, Map.of()) : inBase;
        Map<XattrName, Xattr> xattrs = new TreeMap<>();
        Stream.of(our, their).flatMap(side -> side.xattrs.keySet().stream()).distinct().forEach(name -> this
                .choose(path, Optional.ofNullable(old.xattrs.get(name)), Optional.ofNullable(our.xattrs.get(name)),
                        Optional.ofNullable(their.xattrs.get(name)))
                .ifPresent(xattr -> xattrs.put(name, xattr)));
        // The executable bits of a file are merged with its bytes.
        int ignored = their.modeSource.type() == FileType.FILE ? EXECUTABLE_BITS : 0;
        int mode = choose(path, old.mode() & ~ignored, our.mode() & ~ignored, their.mode() & ~ignored);
        return new State(mode == (our.mode() & ~ignored) ? our.modeSource : their.modeSource,
                choose(path, old.uid, our.uid, their.uid), choose(path, old.gid, our.gid, their.gid), xattrs);
    }

    private <T> T choose(String path, T old, T our, T their) {
        if (our.equals(their) || their.equals(old)) {
            return our;
        } else if (our.equals(old) || winner == Winner.DRAFT) {
            return their;
        } else if (winner == Winner.NONE) {
            conflicts.add(path);
        }
        return our;
    }
}
