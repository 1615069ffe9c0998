package io.nokv.server.console;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreeRef;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One page of the differences below a directory between two versions. Entries are matched by inode, so that a renamed tree is one difference. An entry
 * whose inode was replaced, as by a push or a merge, is compared by its path.
 *
 * @param to the version that was compared, which later pages must request
 * @param next the number of differences before the next page; null on the last page
 */
record DiffPage(long to, List<Change> changes, @Nullable Long next) {
    private static final int PAGE_SIZE = 500;
    private static final long MAX_BYTES = 32L << 20;
    /** The memory of a held change, without its paths. */
    private static final int CHANGE_BYTES = 128;
    private static final long MAX_NANOS = 20_000_000_000L;

    /** An entry at one of the two versions. */
    record Side(String path, @Nullable Long size) {}

    record Change(Difference.Kind kind, FileType type, @Nullable Side before, @Nullable Side after,
            List<Difference.Change> attributes) {}

    /** The type of an entry, and its path below the compared directory. */
    private record Place(FileType type, String relativePath) {
        static Place of(Change change, String oldPath, String path) {
            String relative = change.after == null
                    ? Objects.requireNonNull(change.before).path.substring(oldPath.length())
                    : change.after.path.substring(path.length());
            return new Place(change.type, relative);
        }
    }

    /**
     * Compares a directory with its state at {@code from}.
     *
     * @param path the directory at version {@code to}
     * @param to 0 for the latest version
     * @param checkpoint called regularly during the comparison
     */
    static DiffPage of(LocalNamespace namespace, String mount, String path, long from, long to, long skip,
            Runnable checkpoint) {
        try (NamespaceView before = namespace.view(from); NamespaceView after = namespace.view(to)) {
            long directory = EscapedPaths.lookup(after, mount, path).inode();
            String oldPath = EscapedPaths.of(before, mount, directory);
            long start = System.nanoTime();
            Function<Rows<Difference>, List<Change>> hold = rows -> hold(rows, oldPath == null ? path : oldPath, path,
                    limits(start, checkpoint));
            LongFunction<List<Change>> byPath = earlier -> hold
                    .apply(namespace.diffTrees(new TreeRef(mount, earlier, before.version()),
                            new TreeRef(mount, directory, after.version()), limits(start, checkpoint)));
            List<Change> changes = oldPath == null
                    ? byPath.apply(predecessor(before, mount, path))
                    : joinReplaced(hold.apply(namespace.diff(mount, directory, before.version(), after.version(),
                            limits(start, checkpoint))), oldPath, path, () -> byPath.apply(directory));
            return new DiffPage(after.version(), changes.stream().skip(skip).limit(PAGE_SIZE).toList(),
                    changes.size() - PAGE_SIZE > skip ? Long.valueOf(skip + PAGE_SIZE) : null);
        }
    }

    /** Returns the other directory that had a path at the earlier version. */
    private static long predecessor(NamespaceView before, String mount, String path) {
        try {
            return EscapedPaths.directory(before, mount, path);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
            throw new NamespaceException(Reason.NOT_FOUND, "directory " + path + " did not exist at version "
                    + before.version() + "; compare its parent instead");
        }
    }

    private static List<Change> hold(Rows<Difference> rows, String oldPath, String path, LongConsumer limits) {
        List<Change> changes = new ArrayList<>();
        try (rows) {
            for (Difference row = rows.next(); row != null; row = rows.next()) {
                Change change = new Change(row.kind(), row.attributes().type(),
                        side(oldPath, row.pathBefore(), row.before()), side(path, row.pathAfter(), row.after()),
                        row.changes().stream().sorted().toList());
                limits.accept(CHANGE_BYTES + (change.before == null ? 0 : change.before.path.length())
                        + (change.after == null ? 0 : change.after.path.length()));
                changes.add(change);
            }
        }
        return changes;
    }

    /** Replaces the removal and the creation at one path by the result of the comparison by path. That has no row if the two entries are equal. */
    private static List<Change> joinReplaced(List<Change> byInode, String oldPath, String path,
            Supplier<List<Change>> byPath) {
        Set<Place> removed = new HashSet<>();
        Set<Place> replaced = new HashSet<>();
        for (Change change : byInode) {
            if (change.before != null && change.after == null) {
                removed.add(Place.of(change, oldPath, path));
            } else if (change.before == null) {
                replaced.add(Place.of(change, oldPath, path));
            }
        }
        replaced.retainAll(removed);
        if (replaced.isEmpty()) {
            return byInode;
        }
        return Stream.concat(
                byPath.get().stream().filter(change -> replaced.contains(Place.of(change, oldPath, path))),
                byInode.stream().filter(change -> (change.before != null && change.after != null)
                        || !replaced.contains(Place.of(change, oldPath, path))))
                .toList();
    }

    private static LongConsumer limits(long start, Runnable checkpoint) {
        AtomicLong held = new AtomicLong();
        return bytes -> {
            checkpoint.run();
            if (held.addAndGet(bytes) > MAX_BYTES) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "the comparison exceeds the console's limit of 32 MiB of memory; compare a subdirectory, "
                                + "or use SNAPSHOT_DIFF in a SQL client");
            }
            if (System.nanoTime() - start > MAX_NANOS) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "the comparison exceeds the console's limit of 20 seconds; compare a subdirectory, or "
                                + "use SNAPSHOT_DIFF in a SQL client");
            }
        };
    }

    private static @Nullable Side side(String directory, byte @Nullable [] relative, @Nullable Attributes attributes) {
        return relative == null
                ? null
                : new Side(EscapedPaths.join(directory, NameEscapes.escape(relative)),
                        attributes == null ? null : attributes.size());
    }
}
