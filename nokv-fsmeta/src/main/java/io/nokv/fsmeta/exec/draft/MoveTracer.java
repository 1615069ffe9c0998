package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.exec.snapshot.TreeSide.Place;
import io.nokv.fsmeta.merge.Pair;
import io.nokv.fsmeta.merge.PathComparison;
import io.nokv.fsmeta.merge.TreePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for the entries of a base that both the draft and the origin have taken from their paths. It finds where each side has them now, which a
 * comparison by path cannot tell. It follows inodes where it can, and otherwise searches for the {@link FileIdentity}. Not thread-safe.
 */
final class MoveTracer {
    private static final int TRACE_BYTES = 640;
    /** The files that one pass over a tree searches for. */
    private static final long MAX_BATCH_BYTES = 16 << 20;

    /** An entry of the base, with its path on each side. A path is null if that side has removed the entry. */
    static final class Trace {
        final byte[] path;
        final TreeNode base;
        /** Whether the draft has another entry of the same type at the path. */
        final boolean isOverwritten;
        byte @Nullable [] inDraft;
        byte @Nullable [] inOrigin;
        /** The earlier version of the origin that has this file at its path, and so gives its inode there. */
        private @Nullable TreeNode knownAt;

        private Trace(byte[] path, TreeNode base, boolean isOverwritten) {
            this.path = path;
            this.base = base;
            this.isOverwritten = isOverwritten;
        }
    }

    /** @param origins the entries of the origin at the path: the present one, and then one for each earlier version */
    private record Step(Pair<TreeNode> pair, List<@Nullable TreeNode> origins) {}

    private record Level(EntryPairs entries, Step directory, Deque<Step> page) {}

    private final TreeNode base;
    private final TreeNode draft;
    private final TreeNode origin;
    private final ChangedEntries changed;
    private final OriginHistory history;
    private final LongConsumer memory;
    private final Consumer<Trace> traces;
    private final Map<TreeNode, TreeSide> sides = new HashMap<>();
    private final List<Trace> batch = new ArrayList<>();
    /** The first new name of a file, by the later tree. */
    private final Map<TreeNode, LinkCache<Optional<Place>>> newNames = new HashMap<>();
    private final LinkCache<Boolean> twins;
    private long batchBytes;
    private long reservedBytes;
    private final Map<TreeNode, ChangedEntries> changedInOrigin = new HashMap<>();

    /**
     * @param tops the base as {@code before}, and the draft as {@code after}
     * @param traces receives a directory before its entries
     */
    MoveTracer(Pair<TreeNode> tops, TreeNode origin, ChangedEntries changed, OriginHistory history, LongConsumer memory,
            Consumer<Trace> traces) {
        this.base = Objects.requireNonNull(tops.before());
        this.draft = Objects.requireNonNull(tops.after());
        this.origin = origin;
        this.changed = changed;
        this.history = history;
        this.memory = memory;
        this.twins = new LinkCache<>(memory);
        this.traces = traces;
    }

    /** Traces the entries at and below the paths that both sides have changed. */
    void run(List<Pair<TreeNode>> contested) {
        Deque<Level> levels = new ArrayDeque<>();
        for (Pair<TreeNode> top : contested) {
            List<@Nullable TreeNode> origins = new ArrayList<>();
            origins.add(origin.resolve(top.path().bytes()));
            history.tops().forEach(earlier -> origins.add(earlier.resolve(top.path().bytes())));
            visit(new Step(top, origins), levels);
            while (!levels.isEmpty()) {
                Level level = levels.element();
                if (!level.page.isEmpty()) {
                    visit(level.page.remove(), levels);
                } else if (!fill(level)) {
                    levels.pop();
                }
            }
        }
        flush();
    }

    private static boolean fill(Level level) {
        List<Pair<TreeNode>> pairs = level.entries.nextPage();
        if (pairs.isEmpty()) {
            return false;
        }
        TreeNode.prefetch(pairs.stream().map(Pair::before));
        List<FileName> names = pairs.stream().map(pair -> Objects.requireNonNull(pair.name())).toList();
        List<Step> steps = pairs.stream().map(pair -> new Step(pair, new ArrayList<>())).toList();
        for (TreeNode directory : level.directory.origins) {
            List<@Nullable TreeNode> found = directory != null && TreeNode.isDirectory(directory)
                    ? directory.reader().lookup(directory.inode(), names)
                    : Collections.<@Nullable TreeNode>nCopies(names.size(), null);
            TreeNode.prefetch(found.stream());
            for (int i = 0; i < steps.size(); i++) {
                steps.get(i).origins.add(found.get(i));
            }
        }
        return level.page.addAll(steps);
    }

    private void visit(Step step, Deque<Level> levels) {
        memory.accept(0);
        TreeNode was = step.pair.before();
        TreeNode is = step.pair.after();
        if (was == null) {
            return;
        }
        if (is == null || is.inode() != was.inode()) {
            trace(new Trace(step.pair.path().bytes(), was, is != null && is.hasTypeOf(was)), step.origins);
        }
        if (TreeNode.isDirectory(was)) {
            levels.push(new Level(new EntryPairs(step.pair, changed), step, new ArrayDeque<>()));
        }
    }

    private void trace(Trace trace, List<@Nullable TreeNode> origins) {
        boolean isDirectory = TreeNode.isDirectory(trace.base);
        trace.inDraft = follow(trace.base, base, draft);
        if (FileIdentity.match(trace.base, origins.getFirst())) {
            trace.inOrigin = trace.path;
        } else if (trace.inDraft != null && !isDirectory
                && FileIdentity.match(trace.base, origin.resolve(trace.inDraft))) {
            trace.inOrigin = trace.inDraft;
        }
        for (int i = 1; i < origins.size() && trace.inOrigin == null && trace.knownAt == null; i++) {
            TreeNode earlier = origins.get(i);
            if (earlier != null && earlier.hasTypeOf(trace.base)) {
                byte[] path = follow(earlier, history.tops().get(i - 1), origin);
                trace.knownAt = !isDirectory && FileIdentity.match(trace.base, earlier)
                        ? history.tops().get(i - 1)
                        : null;
                // Otherwise it may be another entry, which the last merge has renamed.
                if (path != null && (trace.knownAt != null || history.hasNewName(earlier.inode()))) {
                    trace.inOrigin = path;
                }
            }
        }
        if (isDirectory || Arrays.equals(trace.inOrigin, trace.path)
                || (trace.inDraft != null && trace.inOrigin != null)) {
            traces.accept(trace);
            return;
        }
        batch.add(trace);
        batchBytes += TRACE_BYTES + 3L * trace.path.length + FileIdentity.of(trace.base).approximateBytes();
        memory.accept(Math.max(0, batchBytes - reservedBytes));
        reservedBytes = Math.max(reservedBytes, batchBytes);
        if (batchBytes > MAX_BATCH_BYTES) {
            flush();
        }
    }

    /** Returns the path that an entry has in a later version of its tree, or null. The other hard links that it already had do not count. */
    private byte @Nullable [] follow(TreeNode entry, TreeNode earlier, TreeNode later) {
        if (entry.inode() == later.inode()) {
            // The top directory has no name in its tree.
            return null;
        }
        Place kept = side(later).place(entry.key().parent(), entry.key().name());
        NamespaceReads.Found there = kept == null ? null : later.reader().reads().dentry(kept.parent(), kept.name());
        if (kept != null && there != null && there.inode() == entry.inode()) {
            return kept.path();
        }
        return newNames.computeIfAbsent(later, _ -> new LinkCache<>(memory)).get(entry, () -> {
            List<Place> places = places(later, entry);
            return (places.isEmpty() ? places : ChangedEntries.without(places, places(earlier, entry))).stream()
                    .findFirst();
        }).map(Place::path).orElse(null);
    }

    private TreeSide side(TreeNode top) {
        return sides.computeIfAbsent(top, _ -> new TreeSide(top.reader().reads(), top.inode()));
    }

    private List<Place> places(TreeNode top, TreeNode entry) {
        TreeSide.State state = side(top).state(entry.inode());
        return state == null ? List.of() : state.places();
    }

    /** Searches for the files that no inode leads to: those that a client has moved by a copy, and those whose inode in the origin is unknown. */
    private void flush() {
        search(batch.stream().filter(trace -> trace.inDraft == null && FileIdentity.of(trace.base).survivesCopy())
                .toList(),
                base, draft, changed, (trace, path) -> trace.inDraft = path);
        List<Trace> lost = batch.stream().filter(trace -> trace.inOrigin == null
                && (trace.knownAt == null || FileIdentity.of(trace.base).survivesCopy())).toList();
        // The commit does not depend on what a search has passed over. Any writer of the origin would otherwise restart the merge.
        TreeNode present = new TreeNode.Reader(origin.reader().reads()).inode(origin.inode());
        if (lost.stream().anyMatch(trace -> trace.knownAt == null)) {
            search(lost, base, present, ChangedEntries.UNKNOWN, (trace, path) -> trace.inOrigin = path);
        } else {
            for (TreeNode earlier : history.tops()) {
                List<Trace> known = lost.stream().filter(trace -> earlier.equals(trace.knownAt)).toList();
                if (!known.isEmpty()) {
                    search(known, earlier, present,
                            changedInOrigin.computeIfAbsent(earlier, top -> history.changedSince(top, memory)),
                            (trace, path) -> trace.inOrigin = path);
                }
            }
        }
        batch.forEach(traces);
        batch.clear();
        batchBytes = 0;
    }

    /** Searches the entries in which {@code later} differs from {@code earlier}. */
    private void search(List<Trace> wanted, TreeNode earlier, TreeNode later, ChangedEntries between,
            BiConsumer<Trace, byte[]> found) {
        Map<FileIdentity, Deque<Trace>> open = new HashMap<>();
        wanted.forEach(trace -> open.computeIfAbsent(FileIdentity.of(trace.base), _ -> new ArrayDeque<>(1)).add(trace));
        PathComparison<TreeNode> differences = new PathComparison<>(new Pair<>(TreePath.TOP, null, earlier, later),
                between,
                () -> memory.accept(0));
        while (!open.isEmpty()) {
            Pair<TreeNode> pair = differences.next();
            if (pair == null) {
                return;
            }
            TreeNode file = pair.after();
            if (file != null && !TreeNode.isDirectory(file)) {
                FileIdentity identity = FileIdentity.of(file);
                Deque<Trace> waiting = open.get(identity);
                if (waiting != null && !isTwin(file, pair.path().bytes())) {
                    found.accept(waiting.remove(), pair.path().bytes());
                    if (waiting.isEmpty()) {
                        open.remove(identity);
                    }
                }
            }
        }
    }

    /** Returns whether a file stands for another entry of the base, which has the same identity as the one that is searched for. */
    private boolean isTwin(TreeNode file, byte[] path) {
        Stream<byte[]> earlier = Stream.concat(Stream.of(base), history.tops().stream())
                .flatMap(top -> places(top, file).stream()).map(Place::path);
        return FileIdentity.match(file, base.resolve(path))
                || twins.get(file, () -> earlier.anyMatch(at -> FileIdentity.match(file, base.resolve(at))));
    }
}
