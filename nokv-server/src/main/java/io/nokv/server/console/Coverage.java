package io.nokv.server.console;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The known limits of the index in one tree, from which the pages mark their totals. It has no addresses, so the Space page may read it in every browser.
 *
 * @param path the directory without symlinks; null for all that the user sees of the mount
 * @param accessTimes one item for each source at, above or below the directory
 */
record Coverage(@Nullable String path, List<Gap> gaps, List<AccessTimes> accessTimes) {
    private static final int MAX_UNREAD = 2_000;
    private static final long MAX_SEARCH_NANOS = 2_000_000_000L;

    /** The ways in which totals can differ from their source. */
    enum Kind {
        /** The directory could not be read. */
        UNREAD,
        /** The source has further unread directories, whose paths are not listed. */
        UNLISTED,
        /** No scan of the source has finished. */
        UNFINISHED,
        /** The source no longer has some entries. */
        STALE,
        /** The search for unread directories has not finished. */
        UNCHECKED
    }

    /** A cause of wrong totals. {@code count} is the number of stale entries, and otherwise 0. */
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
            if (!VisibleSource.areScansRecorded(namespace)) {
                Set<Long> granted = wanted == null ? view.grantedDirectories(mount) : null;
                search(view, mount, granted == null ? List.of(directory) : granted, top, gaps);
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
        if (scan.staleEntries() > 0) {
            gaps.add(new Gap(Kind.STALE, source.path(), scan.staleEntries()));
        }
    }

    /** Finds the unread directories by their own facts, in a database whose format has no list of them. */
    private static void search(NamespaceView view, String mount, Collection<Long> directories, String top,
            List<Gap> gaps) {
        long start = System.nanoTime();
        try (Rows<EntryBlock> blocks = view.scanBelow(mount, directories, Set.of(Field.INODE, Field.UNREAD))) {
            for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
                if (System.nanoTime() - start > MAX_SEARCH_NANOS || gaps.size() > MAX_UNREAD) {
                    gaps.add(new Gap(Kind.UNCHECKED, top, 0));
                    return;
                }
                for (int i = 0; i < block.count(); i++) {
                    String path = block.number(Field.UNREAD, i) == 0
                            ? null
                            : EscapedPaths.of(view, mount, block.number(Field.INODE, i));
                    if (path != null) {
                        gaps.add(new Gap(Kind.UNREAD, path, 0));
                    }
                }
            }
        }
    }
}
