package io.nokv.sql.exec.range;

import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.exec.Execution;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of TABLE_RANGES, and the steps that all tables share. Every read goes through the user's view, so the result depends only on visible rows.
 *
 * @param view without the trash
 */
record RangeRequest(Execution x, NamespaceView view, String mount, int parts) {
    /** Up to this many rows are read instead of sampled. */
    static final int MAX_READ_ROWS = 2_000;
    /** The memory of a position, without its text. */
    static final int POSITION_BYTES = 96;
    private static final int SAMPLES_PER_PART = 128;
    private static final int MIN_SAMPLES = 1_024;
    private static final int MAX_SAMPLES = 16_384;
    private static final int ENOUGH_DISTINCT = 64;
    private static final Set<Reason> ABSENT = Set.of(Reason.NOT_FOUND, Reason.NOT_A_DIRECTORY, Reason.PERMISSION_DENIED,
            Reason.INVALID_NAME, Reason.NAME_TOO_LONG, Reason.PATH_TOO_LONG, Reason.TOO_MANY_SYMLINKS);

    /** Returns the size of the sample from which to make {@code ranges} ranges. */
    static int sampleSize(double ranges) {
        return Math.clamp((long) (ranges * SAMPLES_PER_PART), MIN_SAMPLES, MAX_SAMPLES);
    }

    /** Returns whether a sample is fine enough for {@code ranges} ranges. If not, the rows fill only a few blocks, and can be read. */
    static boolean suffices(Stream<?> sample, double ranges) {
        return sample.distinct().count() >= Math.clamp((long) (4 * ranges), 4, ENOUGH_DISTINCT);
    }

    /** Returns the number of entries below a directory. */
    long countBelow(long directory) {
        Rows<DirectoryCount> totals = view.totalsBelow(mount, directory, false, x::tick);
        return sum(totals != null ? totals : view.countBelow(mount, directory, 0));
    }

    long sum(Rows<DirectoryCount> counts) {
        long[] sum = new long[1];
        forEach(counts, count -> sum[0] += count.entries());
        return sum[0];
    }

    /** Passes all rows to {@code action}, and closes them. */
    <T> void forEach(Rows<T> rows, Consumer<T> action) {
        try (rows) {
            for (T row = rows.next(); row != null; row = rows.next()) {
                x.tick();
                action.accept(row);
            }
        }
    }

    /** Passes the names of a directory to {@code action} in order, each with the number of entries that it stands for. */
    void spreadNames(long directory, long entries, double ranges, ObjDoubleConsumer<FileName> action) {
        List<NamespaceView.EntryKey> sample = entries <= MAX_READ_ROWS
                ? List.of()
                : view.sampleEntries(mount, directory, sampleSize(ranges));
        if (suffices(sample.stream(), ranges)) {
            sample.forEach(key -> action.accept(key.name(), (double) entries / sample.size()));
        } else {
            forEach(view.scanEntries(mount, NamespaceView.EntryRange.of(directory), false),
                    entry -> action.accept(entry.name(), 1));
        }
    }

    /**
     * Returns the directories at which the user's part of the tree below a path starts, by path.
     *
     * @param base empty for the root
     */
    Map<String, Long> roots(String base) {
        Map<String, Long> roots = new TreeMap<>();
        Set<Long> granted = view.grantedDirectories(mount);
        for (long directory : granted == null ? Set.of(Namespace.ROOT_INODE) : granted) {
            ifVisible(() -> {
                String path = directory == Namespace.ROOT_INODE
                        ? ""
                        : NameEscapes.escape(view.pathOf(mount, directory));
                if (isAtOrBelow(path, base)) {
                    roots.put(path, directory);
                } else if (isAtOrBelow(base, path)) {
                    Entry entry = view.lookupPath(mount, NameEscapes.unescape(base), false);
                    // The table files does not follow symlinks.
                    if (entry.attributes().isDirectory()
                            && NameEscapes.escape(view.pathOf(mount, entry.inode())).equals(base)) {
                        roots.put(base, entry.inode());
                    }
                }
            });
        }
        List<String> all = List.copyOf(roots.keySet());
        roots.keySet().removeIf(path -> all.stream().anyMatch(other -> path.startsWith(other + "/")));
        return roots;
    }

    private static boolean isAtOrBelow(String path, String ancestor) {
        return path.equals(ancestor) || path.startsWith(ancestor + "/");
    }

    /** Runs reads of a directory. A missing directory and a hidden one both have no rows. */
    static void ifVisible(Runnable reads) {
        try {
            reads.run();
        } catch (NamespaceException e) {
            if (!ABSENT.contains(e.reason())) {
                throw e;
            }
        }
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /** Returns the condition that an expression is in a range. A null bound is absent. */
    static String between(String expression, @Nullable String from, @Nullable String to) {
        String lower = expression + " >= " + from;
        String upper = expression + " < " + to;
        return from == null ? (to == null ? "TRUE" : upper) : to == null ? lower : lower + " AND " + upper;
    }
}
