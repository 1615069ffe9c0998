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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One page of the differences below a directory between two versions.
 *
 * @param to the version that was compared, which later pages must request
 * @param next the number of differences before the next page; null on the last page
 */
record DiffPage(long to, List<Change> changes, @Nullable Long next) {
    private static final int PAGE_SIZE = 500;
    private static final long MAX_BYTES = 32L << 20;
    private static final long MAX_NANOS = 20_000_000_000L;

    /** An entry at one of the two versions. */
    record Side(String path, @Nullable Long size) {}

    record Change(Difference.Kind kind, FileType type, @Nullable Side before, @Nullable Side after,
            List<Difference.Change> attributes) {}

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
            if (oldPath == null) {
                throw new NamespaceException(Reason.NOT_FOUND, "directory " + path + " did not exist at version "
                        + before.version() + "; compare its parent instead");
            }
            LongConsumer limits = limits(checkpoint);
            List<Change> changes = new ArrayList<>();
            try (Rows<Difference> rows = namespace.diff(mount, directory, before.version(), after.version(), limits)) {
                Difference row = rows.next();
                for (long seen = 0; row != null && changes.size() < PAGE_SIZE; row = rows.next(), seen++) {
                    limits.accept(0);
                    if (seen >= skip) {
                        changes.add(new Change(row.kind(), row.attributes().type(),
                                side(oldPath, row.pathBefore(), row.before()), side(path, row.pathAfter(), row.after()),
                                row.changes().stream().sorted().toList()));
                    }
                }
                return new DiffPage(after.version(), changes, row == null ? null : skip + changes.size());
            }
        }
    }

    private static LongConsumer limits(Runnable checkpoint) {
        long start = System.nanoTime();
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
