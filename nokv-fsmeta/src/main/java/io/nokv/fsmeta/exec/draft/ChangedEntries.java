package io.nokv.fsmeta.exec.draft;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.snapshot.TouchedInodes;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.exec.snapshot.TreeSide.Place;
import io.nokv.fsmeta.exec.snapshot.TreeSide.State;
import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.merge.Pair;
import io.nokv.fsmeta.merge.Pairing;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The names that may differ between two versions of one tree, with the names of all directories above them, and the renames. A comparison by path
 * visits only these names, so its cost does not depend on the size of the tree.
 */
final class ChangedEntries implements Pairing<TreeNode> {
    /** For unrelated trees, which are listed in full. */
    static final ChangedEntries UNKNOWN = new ChangedEntries(false);

    private static final int ENTRY_BYTES = 128;
    private static final Comparator<FileName> BY_BYTES = Comparator.comparing(FileName::bytes, Bytes.ORDER);

    /** A name of an inode that has become another name. */
    record Rename(Place from, Place to) {}

    private final boolean isKnown;
    private final Map<Long, SortedSet<FileName>> names = new HashMap<>();
    private final List<Rename> renames = new ArrayList<>();
    /** The renames that change a path, by inode. */
    private final Map<Long, Rename> moved = new HashMap<>();

    private ChangedEntries(boolean isKnown) {
        this.isKnown = isKnown;
    }

    /** @param memory receives the further bytes that are held, often 0. An exception from it ends the search */
    static ChangedEntries between(TreeNode before, TreeNode after, TxnRunner runner, LongConsumer memory) {
        if (!TreeNode.isDirectory(before) || before.inode() != after.inode()
                || before.reader().reads().mount != after.reader().reads().mount) {
            return UNKNOWN;
        }
        TreeSide was = new TreeSide(before.reader().reads(), before.inode());
        TreeSide is = new TreeSide(after.reader().reads(), after.inode());
        long[] touched = TouchedInodes.between(was, is, runner, TouchedInodes.SMALL_TREE, memory);
        ChangedEntries changed = new ChangedEntries(true);
        InodeSet walkedBefore = new InodeSet();
        InodeSet walkedAfter = new InodeSet();
        int size = RowPrefetch.batchSize(is.reads);
        for (int from = 0; from < touched.length; from += size) {
            List<Long> inodes = Arrays.stream(touched, from, Math.min(touched.length, from + size)).boxed().toList();
            List<List<Place>> were = places(was, inodes);
            List<List<Place>> are = places(is, inodes);
            for (int i = 0; i < inodes.size(); i++) {
                memory.accept(0);
                were.get(i).forEach(place -> changed.add(place, was, is, walkedBefore, memory));
                are.get(i).forEach(place -> changed.add(place, is, was, walkedAfter, memory));
                changed.addRenames(inodes.get(i), were.get(i), are.get(i), memory);
            }
        }
        return changed;
    }

    private static List<List<Place>> places(TreeSide side, List<Long> inodes) {
        RowPrefetch rows = new RowPrefetch(side.reads).ancestors(true);
        inodes.forEach(rows::inode);
        rows.run();
        List<List<Place>> places = new ArrayList<>();
        for (State state : side.states(inodes)) {
            places.add(state == null ? List.of() : state.places());
        }
        return places;
    }

    private void add(Place place, TreeSide side, TreeSide other, InodeSet walked, LongConsumer memory) {
        // A directory that only one version has is listed in full.
        if (place.parent() == 0 || !other.hasDirectory(place.parent())) {
            return;
        }
        add(place.parent(), place.name(), memory);
        for (long at = place.parent(); at != side.top() && walked.add(at);) {
            InodeRecord.Located located = (InodeRecord.Located) side.reads.inode(at).record();
            add(located.parent(), located.name(), memory);
            at = located.parent();
        }
    }

    private void add(long directory, FileName name, LongConsumer memory) {
        if (names.computeIfAbsent(directory, _ -> new TreeSet<>(BY_BYTES)).add(name)) {
            memory.accept(ENTRY_BYTES + name.length());
        }
    }

    private void addRenames(long inode, List<Place> were, List<Place> are, LongConsumer memory) {
        if (were.isEmpty() || are.isEmpty() || were.getFirst().parent() == 0) {
            return;
        }
        List<Place> gone = without(were, are);
        List<Place> came = without(are, were);
        for (int i = 0; i < Math.min(gone.size(), came.size()); i++) {
            Rename rename = new Rename(gone.get(i), came.get(i));
            memory.accept(4L * ENTRY_BYTES + rename.from.path().length + rename.to.path().length);
            renames.add(rename);
            if (!Arrays.equals(rename.from.path(), rename.to.path())) {
                moved.putIfAbsent(inode, rename);
            }
        }
    }

    static List<Place> without(List<Place> places, List<Place> others) {
        Set<EntryKey> keys = others.stream().map(Place::key).collect(Collectors.toSet());
        return places.stream().filter(place -> !keys.contains(place.key())).toList();
    }

    @Override
    public Supplier<List<Pair<TreeNode>>> pages(Pair<TreeNode> directories) {
        return new EntryPairs(directories, this)::nextPage;
    }

    /** Returns the names to compare in a pair of directories, or null if they must be listed. */
    @Nullable
    Iterator<FileName> namesIn(Pair<TreeNode> pair) {
        TreeNode before = pair.before();
        TreeNode after = pair.after();
        return isKnown && before != null && after != null && before.inode() == after.inode()
                ? names.getOrDefault(before.inode(), Collections.emptySortedSet()).iterator()
                : null;
    }

    /** Returns whether no more than {@code limit} names are known to need a comparison. */
    boolean hasAtMost(int limit) {
        return isKnown && names.values().stream().mapToLong(Set::size).sum() <= limit;
    }

    List<Rename> renames() {
        return renames;
    }

    /** Returns the rename that gave a node's inode another path, or null. */
    @Nullable
    Rename moveOf(@Nullable TreeNode node) {
        return node == null ? null : moved.get(node.inode());
    }
}
