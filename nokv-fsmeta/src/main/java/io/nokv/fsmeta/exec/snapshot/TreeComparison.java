package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Difference.Change;
import io.nokv.fsmeta.api.Difference.Kind;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.snapshot.TreeSide.Place;
import io.nokv.fsmeta.exec.snapshot.TreeSide.State;
import io.nokv.fsmeta.record.inode.InodeBody;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Compares two trees by inode, some inodes at a time. Not thread-safe. */
public final class TreeComparison {
    /**
     * As a {@link io.nokv.fsmeta.api.Difference}, without attributes.
     *
     * @param type of the inode, which never changes
     * @param was whether the tree had the inode before
     * @param is whether it has it afterwards
     */
    record Found(Kind kind, long inode, FileType type, Place before, Place after, Set<Change> changes, boolean was,
            boolean is) {}

    final TreeSide before;
    final TreeSide after;
    private final long[] touched;
    private int next;

    /** @param touched the inodes that may differ, in order: {@link TouchedInodes} */
    public TreeComparison(TreeSide before, TreeSide after, long[] touched) {
        this.before = before;
        this.after = after;
        this.touched = touched;
    }

    /** What differs of the next inodes, perhaps nothing; null at the end. */
    List<Found> next() {
        if (next == touched.length) {
            return null;
        }
        List<Long> inodes = new ArrayList<>();
        int size = RowPrefetch.batchSize(after.reads);
        while (next < touched.length && inodes.size() < size) {
            inodes.add(touched[next++]);
        }
        for (TreeSide side : List.of(before, after)) {
            RowPrefetch rows = new RowPrefetch(side.reads).ancestors(true);
            inodes.forEach(rows::inode);
            rows.run();
        }
        List<State> were = before.states(inodes);
        List<State> are = after.states(inodes);
        for (TreeSide side : List.of(before, after)) {
            side.siblings(rewritten(inodes, were, are, InodeBody::hasXattrs)).xattrs();
            side.siblings(rewritten(inodes, were, are, InodeBody::hasContent)).contents();
        }
        List<Found> found = new ArrayList<>();
        for (int i = 0; i < inodes.size(); i++) {
            compare(inodes.get(i), were.get(i), are.get(i), found);
        }
        return found;
    }

    /** Returns the inodes that both trees have in different versions, of which one has some property. */
    private static List<Long> rewritten(List<Long> inodes, List<State> were, List<State> are,
            Predicate<InodeBody> property) {
        return IntStream.range(0, inodes.size())
                .filter(i -> were.get(i) != null && are.get(i) != null && were.get(i).version() != are.get(i).version()
                        && (property.test(were.get(i).body()) || property.test(are.get(i).body())))
                .mapToObj(inodes::get).toList();
    }

    /** @param was null when the tree did not have it */
    private void compare(long inode, State was, State is, List<Found> into) {
        if (was == null && is == null) {
            return;
        }
        FileType type = (is != null ? is : was).body().type();
        List<Place> gone = new ArrayList<>();
        List<Place> came = new ArrayList<>();
        Place[] same = split(was == null ? List.of() : was.places(), is == null ? List.of() : is.places(), gone, came);
        Set<Change> changes = was == null || is == null ? Set.of() : changes(inode, was, is);
        int renamed = Math.min(gone.size(), came.size());
        for (int i = 0; i < renamed; i++) {
            into.add(new Found(Kind.RENAMED, inode, type, gone.get(i), came.get(i), i == 0 ? changes : Set.of(), true,
                    true));
        }
        if (renamed == 0 && !changes.isEmpty()) {
            into.add(new Found(Kind.CHANGED, inode, type, same[0], same[1], changes, true, true));
        }
        for (Place place : gone.subList(renamed, gone.size())) {
            into.add(new Found(Kind.REMOVED, inode, type, place, null, Set.of(), true, is != null));
        }
        for (Place place : came.subList(renamed, came.size())) {
            into.add(new Found(was == null && place == came.getFirst() ? Kind.CREATED : Kind.LINKED, inode, type, null,
                    place, Set.of(), was != null, true));
        }
    }

    /** Both in order. Answers the first place that is in both, as it was and as it is. */
    private Place[] split(List<Place> were, List<Place> are, List<Place> gone, List<Place> came) {
        Place[] same = new Place[2];
        int i = 0;
        int j = 0;
        while (i < were.size() || j < are.size()) {
            int order = i == were.size() ? 1 : j == are.size() ? -1 : order(were.get(i), are.get(j));
            if (order == 0 && isBelowOtherTop(were.get(i))) {
                gone.add(were.get(i++));
                came.add(are.get(j++));
            } else if (order == 0) {
                same = same[0] == null ? new Place[]{were.get(i), are.get(j)} : same;
                i++;
                j++;
            } else if (order < 0) {
                gone.add(were.get(i++));
            } else {
                came.add(are.get(j++));
            }
        }
        return same;
    }

    /** Returns whether the directory of a name is the top of only one tree, so that the name has two different paths. */
    private boolean isBelowOtherTop(Place place) {
        return (place.parent() == before.top()) != (place.parent() == after.top());
    }

    private static int order(Place a, Place b) {
        int parents = Long.compare(a.parent(), b.parent());
        return parents != 0 || a.name() == null ? parents : Bytes.ORDER.compare(a.name().bytes(), b.name().bytes());
    }

    private Set<Change> changes(long inode, State was, State is) {
        Set<Change> changes = EnumSet.noneOf(Change.class);
        if (was.version() == is.version()) {
            return changes;
        }
        InodeBody a = was.body();
        InodeBody b = is.body();
        add(changes, Change.SIZE, a.size() != b.size());
        add(changes, Change.MODE, a.mode() != b.mode());
        add(changes, Change.UID, a.uid() != b.uid());
        add(changes, Change.GID, a.gid() != b.gid());
        add(changes, Change.MTIME, a.mtimeNs() != b.mtimeNs());
        add(changes, Change.CONTENT, (a.hasContent() || b.hasContent())
                && !StoredContent.of(before.reads, inode, a).isSameAs(StoredContent.of(after.reads, inode, b)));
        add(changes, Change.XATTRS, (a.hasXattrs() || b.hasXattrs())
                && !before.reads.storedXattrs(inode).equals(after.reads.storedXattrs(inode)));
        return changes;
    }

    private static void add(Set<Change> changes, Change change, boolean isOne) {
        if (isOne) {
            changes.add(change);
        }
    }

    /** There is nothing more to read. */
    void end() {
        next = touched.length;
    }
}
