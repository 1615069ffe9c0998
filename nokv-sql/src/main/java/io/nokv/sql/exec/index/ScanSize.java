package io.nokv.sql.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.bounds.NameBounds;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.exec.tree.FileColumns;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.PathGlob;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An estimate of how many entries a scan reads. It counts only as far as the caller needs. Used by one thread. */
public final class ScanSize {
    /** Each count goes this many times further than needed, so that a caller whose need doubles repeats little. */
    private static final int OVERSHOOT = 4;
    private static final FileColumns OF_DIRECTORY = new FileColumns(new int[]{NamespaceTable.FILES.column("type")});

    private final IndexSelector.Source source;
    private final List<PathRange> ranges;
    private final long maxDepth;
    private long known;
    private boolean exact;

    ScanSize(IndexSelector.Source source, WalkBounds bounds) {
        this.source = source;
        List<PathRange> given = bounds.ranges(source.execution());
        long depth = bounds.maxDepth(source.execution());
        PathGlob pattern = bounds.pattern(source.execution());
        String glob = pattern == null ? "" : pattern.pattern();
        if (glob.startsWith("/")) {
            given = PathRange.intersection(given, List.of(PathRange.startingWith(glob.split("[*?\\[{]", 2)[0])));
            depth = glob.contains("**") ? depth : Math.min(depth, FileRow.depth(glob));
        }
        this.ranges = given;
        this.maxDepth = Math.min(depth, Integer.MAX_VALUE);
    }

    /**
    * Estimates the entries of a walk of some mounts, as {@link #upTo} does. Returns -1 if file modes apply to the user, because the estimate
    * could reveal hidden entries. Everything below a grant is visible to other users.
    */
    public static long ofMounts(KeyBounds mounts, WalkBounds bounds, @Nullable Expr asOf, long enough, Execution x) {
        NamespaceView view = x.views().tables(asOf, x);
        long entries = 0;
        try {
            for (String mount : KeyRanges.mounts(mounts, x, view)) {
                IndexSelector.Source source = new IndexSelector.Source(x, view, mount, ScanSize.class);
                if (view.checksModes(mount)) {
                    return -1;
                }
                entries += new ScanSize(source, bounds).upTo(Math.ceilDiv(enough, OVERSHOOT));
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return -1;
        }
        return entries;
    }

    /** Returns the estimate, or any number from {@code enough} on if it is at least that. */
    long upTo(long enough) {
        if (!exact && known < enough) {
            long limit = enough * OVERSHOOT;
            known = 0;
            for (int i = 0; i < ranges.size() && known < limit; i++) {
                known += count(ranges.get(i), limit - known);
            }
            exact = known < limit;
        }
        return known;
    }

    private long count(PathRange range, long enough) {
        // Finds the deepest directory that contains the range.
        byte[] from = range.from();
        byte[] to = range.to();
        int slash = from.length - 1;
        while (slash > 0 && (from[slash] != '/' || to == null
                || Bytes.ORDER.compare(to, Bytes.prefixEnd(Arrays.copyOf(from, slash + 1))) > 0)) {
            slash--;
        }
        String path = NameEscapes.escape(from, 0, Math.max(0, slash));
        PathRange names = range.below(slash > 0 ? Arrays.copyOf(from, slash + 1) : new byte[]{'/'});
        FileRow found = path.isEmpty() ? null : source.files().lookUp(List.of(path), OF_DIRECTORY).getFirst();
        if (source.isRestricted() && found == null) {
            // The directory may be above the granted ones.
            return below(Namespace.ROOT_INODE, 0, enough);
        }
        if (names == null || (!path.isEmpty() && (found == null || !found.entry().attributes().isDirectory()))) {
            return 0;
        }
        long directory = found == null ? Namespace.ROOT_INODE : found.entry().inode();
        return names.from().length == 0 && names.to() == null
                ? below(directory, FileRow.depth(path), enough)
                : countPart(directory, FileRow.depth(path), names, enough);
    }

    private long countPart(long directory, int depth, PathRange names, long enough) {
        int end = 0;
        while (end < names.from().length && names.from()[end] != '/') {
            end++;
        }
        FileName first = NameBounds.ceiling(Arrays.copyOf(names.from(), end));
        byte[] to = names.to();
        FileName last = to == null ? null : NameBounds.ceiling(to);
        if (first == null || (last != null && first.compareTo(last) >= 0)) {
            return 0;
        }
        long count = 0;
        try (Rows<Entry> entries = source.view().scanEntries(source.mount(),
                new EntryRange(directory, first, last == null ? directory + 1 : directory, last), false)) {
            for (Entry entry = entries.next(); entry != null; entry = count < enough ? entries.next() : null) {
                source.execution().tick();
                count += 1 + (entry.attributes().isDirectory() ? below(entry.inode(), depth + 1, enough - count) : 0);
            }
        }
        return count;
    }

    private long below(long directory, int depth, long enough) {
        return depth >= maxDepth
                ? 0
                : source.view().estimateEntries(source.mount(), directory,
                        maxDepth == Integer.MAX_VALUE ? 0 : (int) (maxDepth - depth), enough);
    }
}
