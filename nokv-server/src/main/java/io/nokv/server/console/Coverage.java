package io.nokv.server.console;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The known limits of the index in one tree, from which the pages mark their totals. It has no addresses, so the Space page may read it in every browser.
 *
 * @param path the directory without symlinks; null for all that the user sees of the mount
 * @param accessTimes one item for each source at, above or below the directory
 */
record Coverage(@Nullable String path, List<Gap> gaps, List<AccessTimes> accessTimes) {
    private static final int MAX_UNREAD = 2_000;

    /** The ways in which totals can differ from their source. */
    enum Kind {
        /** The directory could not be read. */
        UNREAD,
        /** The source has further unread directories, whose paths are not listed. */
        UNLISTED,
        /** No scan of the source has finished. */
        UNFINISHED,
        /** The scan has rejected keys of a bucket, or rows of a list. */
        REJECTED,
        /** A bucket has noncurrent versions. */
        NONCURRENT
    }

    /** A cause of wrong totals. {@code count} is the number of rejected keys or of noncurrent bytes, and otherwise 0. */
    record Gap(Kind kind, String path, long count) {}

    /** Whether a source records reads; null if that is unknown. {@code isList} marks a load. */
    record AccessTimes(String path, @Nullable Boolean maintained, boolean isList) {}

    /** Reads the coverage of a directory at a version, or at the latest one for 0. */
    static Coverage of(LocalNamespace namespace, String mount, @Nullable String wanted, long version) {
        try (NamespaceView view = namespace.view(version)) {
            long directory = wanted == null ? Namespace.ROOT_INODE : EscapedPaths.directory(view, mount, wanted);
            String top = wanted == null
                    ? "/"
                    : Objects.requireNonNullElse(EscapedPaths.of(view, mount, directory), wanted);
            List<Gap> gaps = new ArrayList<>();
            List<AccessTimes> times = new ArrayList<>();
            for (VisibleSource source : VisibleSource.list(namespace, view, mount)) {
                if (EscapedPaths.isWithin(source.path(), top) || EscapedPaths.isWithin(top, source.path())) {
                    times.add(new AccessTimes(source.path(), source.maintainsAtime(),
                            source.scans().kind() == Import.Kind.LOAD));
                    addGaps(source, top, gaps);
                }
            }
            return new Coverage(wanted == null ? null : top, gaps.stream().distinct().toList(), times);
        }
    }

    private static void addGaps(VisibleSource source, String top, List<Gap> gaps) {
        Import.Coverage scan = source.scans().coverage();
        List<String> unread = source.unreadPaths().stream().filter(path -> EscapedPaths.isWithin(path, top)).toList();
        int listed = Math.clamp(MAX_UNREAD - gaps.size(), 0, unread.size());
        unread.subList(0, listed).forEach(path -> gaps.add(new Gap(Kind.UNREAD, path, 0)));
        if (scan.unreadDirectories() > scan.unreadPaths().size() || unread.size() > listed) {
            gaps.add(new Gap(Kind.UNLISTED, source.path(), 0));
        }
        if (scan.startedAtMillis() == 0) {
            gaps.add(new Gap(Kind.UNFINISHED, source.path(), 0));
        }
        if (scan.rejectedKeys() > 0) {
            gaps.add(new Gap(Kind.REJECTED, source.path(), scan.rejectedKeys()));
        }
        if (scan.noncurrentBytes() > 0) {
            gaps.add(new Gap(Kind.NONCURRENT, source.path(), scan.noncurrentBytes()));
        }
    }
}
