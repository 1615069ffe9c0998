package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Difference.Kind;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.snapshot.TreeComparison.Found;
import io.nokv.fsmeta.exec.snapshot.TreeSide.Place;
import io.nokv.fsmeta.exec.snapshot.TreeSide.State;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The differences that one pass of a restore has found between its target and the earlier tree, and the steps that undo them. Not thread-safe. */
final class RestorePlan {
    private static final int BATCH = 4_000;
    /** The extents that one step copies. It is as many as a small file can have. */
    private static final int STEP_EXTENTS = Contents.LISTED_EXTENTS;
    /** The memory of a difference and its steps, without its paths. */
    private static final int ROW_BYTES = 320;

    /** A part of the work, and the difference that it undoes, if there is one. */
    record Step(@Nullable Found row, Consumer<Restoration> action) {}

    final RestoreRequest request;
    final TreeSide then;
    final RestoreTarget target;
    /** The files that have a name outside the target, and would need other attributes or more names. They are copied instead. */
    final Set<Long> detached = new HashSet<>();

    private final Mounts mounts;
    private final NamespaceReads latest;
    private final List<Found> rows = new ArrayList<>();
    private final List<Step> extents;

    /** @param memory receives the further bytes that are held, often 0. An exception from it ends the comparison */
    RestorePlan(TxnRunner runner, Mounts mounts, RestoreRequest request, NamespaceReads latest, TreeSide then,
            LongConsumer memory) {
        this.mounts = mounts;
        this.request = request;
        this.latest = latest;
        this.then = then;
        this.target = RestoreTarget.find(mounts, request, latest, then);
        compare(runner, memory);
        if (request.isByPath()) {
            detachSharedFiles(() -> memory.accept(0));
        }
        rows.addAll(TrashedExtras.of(rows.stream().filter(row -> !isTop(row)).toList(), latest, then,
                () -> memory.accept(0)));
        extents = extentSteps(rows, then);
    }

    private void compare(TxnRunner runner, LongConsumer memory) {
        TreeSide now = target.now();
        Runnable tick = () -> memory.accept(0);
        boolean isSameTop = now.top() == then.top();
        long[] touched = isSameTop
                ? TouchedInodes.between(now, then, runner, TouchedInodes.SMALL_TREE, memory)
                : LongStream.concat(now.inodes(tick), then.inodes(tick)).sorted().distinct().toArray();
        if (!isSameTop || target.vacancy() != null) {
            rows.add(new Found(Kind.CREATED, then.top(), then.reads.getAttr(then.top()).type(), null, Place.TOP,
                    Set.of(), false, true));
        }
        TreeComparison comparison = new TreeComparison(now.caching(), then.caching(), touched);
        for (List<Found> some = comparison.next(); some != null; some = comparison.next()) {
            tick.run();
            for (Found row : some) {
                memory.accept(ROW_BYTES + pathBytes(row.before()) + pathBytes(row.after()));
                // One top stands for the other. Below the other top, each of them is an ordinary directory.
                if (isSameTop || (row.inode() != then.top() && row.inode() != now.top())) {
                    rows.add(row);
                } else if (row.inode() == then.top() && row.before() != null) {
                    rows.add(removed(row, row.before()));
                } else if (row.inode() == now.top() && row.after() != null) {
                    rows.add(created(row, row.after(), true));
                }
            }
        }
    }

    private static int pathBytes(@Nullable Place place) {
        return place == null ? 0 : place.path().length;
    }

    private static Found removed(Found file, Place place) {
        return new Found(Kind.REMOVED, file.inode(), file.type(), place, null, Set.of(), true, false);
    }

    private static Found created(Found file, Place place, boolean isFirstName) {
        return new Found(isFirstName ? Kind.CREATED : Kind.LINKED, file.inode(), file.type(), null, place, Set.of(),
                false, true);
    }

    private static boolean isTop(Found row) {
        return Objects.equals(row.after(), Place.TOP);
    }

    /** Fills {@link #detached}, and replaces the differences of those files with the removal of their names and the creation of copies. */
    private void detachSharedFiles(Runnable tick) {
        List<Found> replacements = new ArrayList<>();
        Set<Long> checked = new HashSet<>();
        for (List<Found> batch : rows.stream()
                .filter(row -> row.type() != FileType.DIRECTORY
                        && (row.kind() == Kind.CREATED || row.kind() == Kind.LINKED || !row.changes().isEmpty()))
                .gather(Gatherers.windowFixed(BATCH)).toList()) {
            tick.run();
            Restoration.rowsOf(batch, new RowPrefetch(latest)).run();
            List<Found> shared = batch.stream().filter(row -> checked.add(row.inode()) && hasNameOutside(row.inode()))
                    .toList();
            Restoration.rowsOf(shared, new RowPrefetch(then.reads)).run();
            for (Found row : shared) {
                if (lacksNames(row.inode()) || differs(row.inode())) {
                    detached.add(row.inode());
                    State is = target.now().state(row.inode());
                    (is == null ? List.<Place>of() : is.places())
                            .forEach(place -> replacements.add(removed(row, place)));
                    List<Place> were = then.state(row.inode()).places();
                    IntStream.range(0, were.size())
                            .forEach(i -> replacements.add(created(row, were.get(i), i == 0)));
                }
            }
        }
        rows.removeIf(row -> detached.contains(row.inode()));
        rows.addAll(replacements);
    }

    private boolean hasNameOutside(long file) {
        return names(file).anyMatch(name -> !target.has(name) && latest.rootOf(name.parent()) == Namespace.ROOT_INODE);
    }

    /** Returns whether a file would need a further link. One is allowed if the bytes are known only by the inode, and the caller wants no empty copy. */
    private boolean lacksNames(long file) {
        Attributes was = then.reads.getAttr(file);
        if (was.type() == FileType.FILE && request.missing() != Missing.RECREATE && target.isFormerPath()
                && !isIndexed(was) && !StoredContent.of(then.reads, file).hasReferences()) {
            return false;
        }
        return names(file).filter(name -> target.has(name)
                || RestoreTarget.isInReach(mounts, request, latest, name.parent()))
                .count() < then.state(file).places().size();
    }

    private Stream<EntryKey> names(long file) {
        FoundInode found = latest.inode(file);
        if (found == null) {
            return Stream.empty();
        }
        return found.record() instanceof InodeRecord.Located at
                ? Stream.of(new EntryKey(at.parent(), at.name())).filter(name -> name.parent() != Inodes.ORPHANS)
                : latest.linkNames(file, Integer.MAX_VALUE).stream()
                        .map(name -> new EntryKey(name.parent(), name.name()));
    }

    private boolean differs(long file) {
        return !new TreeComparison(TreeSide.ofEntry(latest, file), TreeSide.ofEntry(then.reads, file),
                new long[]{file}).next().isEmpty();
    }

    /** Returns the differences. */
    List<Found> rows() {
        return rows;
    }

    /** Returns the size of the plan, as the limit on one transaction counts it. */
    int size() {
        return rows.size() + extents.size();
    }

    /** Returns the files whose bytes cannot be restored. */
    List<Found> missingFiles() {
        List<Found> files = new ArrayList<>();
        for (List<Found> batch : rows.stream().filter(row -> row.kind() == Kind.CREATED && row.type() == FileType.FILE)
                .gather(Gatherers.windowFixed(BATCH)).toList()) {
            Restoration.rowsOf(batch, new RowPrefetch(latest)).run();
            List<Found> gone = batch.stream().filter(row -> isGone(row.inode())).toList();
            Restoration.rowsOf(gone, new RowPrefetch(then.reads)).run();
            List<StoredContent> contents = StoredContent.ofAll(then.reads, gone.stream().map(Found::inode).toList());
            IntStream.range(0, gone.size())
                    .filter(i -> !contents.get(i).hasReferences()
                            && !isIndexed(then.reads.getAttr(gone.get(i).inode())))
                    .mapToObj(gone::get).forEach(files::add);
        }
        return files;
    }

    /** Returns whether a file is an entry of an index. Its bytes are in its source, so a new inode loses nothing. */
    static boolean isIndexed(Attributes file) {
        return file.facts().source() != 0;
    }

    private boolean isGone(long file) {
        FoundInode found = latest.inode(file);
        if (found == null || detached.contains(file)) {
            return true;
        }
        if (names(file).anyMatch(name -> target.isDisplaced(name)
                || RestoreTarget.isInReach(mounts, request, latest, name.parent()))) {
            return false;
        }
        State was = then.state(file);
        return request.origin() != 0 || was.links() <= was.places().size() || names(file).findAny().isEmpty();
    }

    static boolean mayNeedContent(Found row) {
        return row.type() == FileType.FILE
                && (row.kind() == Kind.CREATED || row.changes().contains(Difference.Change.CONTENT));
    }

    /** Returns the steps that copy the extents of large files. */
    private static List<Step> extentSteps(List<Found> rows, TreeSide then) {
        List<Step> steps = new ArrayList<>();
        rows.stream().filter(RestorePlan::mayNeedContent).map(Found::inode).gather(Gatherers.windowFixed(BATCH))
                .flatMap(inodes -> StoredContent.ofAll(then.reads, inodes).stream()).forEach(content -> {
                    long inode = content.inode();
                    ContentCopy.ranges(content, STEP_EXTENTS)
                            .forEach(range -> steps.add(new Step(null, r -> r.copyExtents(inode, range))));
                });
        return steps;
    }

    /** @param freesFirst whether steps that free quota precede the others */
    List<Step> steps(boolean freesFirst) {
        List<Step> steps = new ArrayList<>();
        // An entry that is removed from a directory in the trash would be deleted, so the top leaves the trash first.
        if (target.vacancy() != null) {
            rows.stream().filter(row -> row.kind() == Kind.CREATED && isTop(row))
                    .forEach(row -> steps.add(new Step(row, r -> r.place(row))));
        }
        if (freesFirst) {
            steps.addAll(freeingSteps());
        }
        rows.stream().filter(row -> row.after() != null && row.kind() != Kind.CHANGED && !isTop(row))
                .sorted(Comparator.comparing(row -> row.after().path(), Bytes.ORDER))
                .forEach(row -> steps.add(new Step(row, r -> r.place(row))));
        // Names of what stays first, before the directories that they are in go.
        // A renamed file keeps its old name if a directory from the trash brought the wanted one along.
        rows.stream().filter(row -> (row.kind() == Kind.REMOVED && row.is())
                || (row.kind() == Kind.RENAMED && row.type() != FileType.DIRECTORY))
                .forEach(row -> steps.add(new Step(row, r -> r.remove(row))));
        rows.stream().filter(row -> row.kind() == Kind.REMOVED && !row.is())
                .sorted(Comparator.comparing(row -> row.before().path(), Bytes.ORDER))
                .forEach(row -> steps.add(new Step(row, r -> r.remove(row))));
        rows.stream().filter(row -> row.kind() == Kind.CREATED || !row.changes().isEmpty())
                .forEach(row -> steps.add(new Step(row, r -> r.change(row))));
        steps.addAll(extents);
        return steps;
    }

    /** Returns steps that free quota and depend on no other step. Running them first keeps the batches of a full scope small. */
    private List<Step> freeingSteps() {
        TreeSide now = target.now();
        TreeSet<byte[]> needed = new TreeSet<>(Bytes.ORDER);
        rows.stream().filter(row -> row.before() != null && (row.is() || row.after() != null))
                .forEach(row -> needed.add(row.before().path()));
        List<Step> steps = new ArrayList<>();
        for (List<Found> batch : rows.stream().filter(row -> row.was() && row.before() != null)
                .gather(Gatherers.windowFixed(BATCH)).toList()) {
            Restoration.rowsOf(batch, new RowPrefetch(now.reads)).run();
            Restoration.rowsOf(batch, new RowPrefetch(then.reads)).run();
            for (Found row : batch) {
                if (row.kind() == Kind.REMOVED && !row.is() && isDispensable(row, needed, now, then)) {
                    steps.add(new Step(row, r -> r.remove(row)));
                } else if (row.kind() != Kind.REMOVED && !row.changes().isEmpty()
                        && then.reads.getAttr(row.inode()).size() < now.reads.getAttr(row.inode()).size()) {
                    steps.add(new Step(row, r -> r.change(row)));
                }
            }
        }
        return steps;
    }

    /** Returns whether a new entry can neither stand in for a lost one nor contain something that the restore needs. */
    private static boolean isDispensable(Found row, NavigableSet<byte[]> needed, TreeSide now, TreeSide then) {
        boolean isInTop = row.before().parent() == now.top();
        long parent = isInTop ? then.top() : row.before().parent();
        if ((!isInTop && parent == then.top()) || !then.hasDirectory(parent)
                || then.reads.dentry(parent, row.before().name()) != null) {
            return false;
        }
        if (row.type() != FileType.DIRECTORY) {
            return now.reads.getAttr(row.inode()).linkCount() == 1;
        }
        byte[] below = Bytes.concat(row.before().path(), new byte[]{'/'});
        byte[] next = needed.ceiling(below);
        return next == null || !Bytes.startsWith(next, below);
    }
}
