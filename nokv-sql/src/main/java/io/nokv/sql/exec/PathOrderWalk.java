package io.nokv.sql.exec;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.expr.PathGlob;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries below one directory in the order of their paths, limited to a range. That order is not depth first: {@code a.txt} sorts between
 * {@code a} and {@code a/b}. A directory therefore waits on a stack until the listing of its parent has passed its key, which is its name and a slash.
 */
final class PathOrderWalk implements Rows<FileRow> {
    /** Below this depth a listing is closed while its subdirectory is read, which bounds the memory for very deep trees. */
    private static final int MAX_OPEN_LISTINGS = 64;

    /**
     * The parts of a walk's request that are the same in all directories.
     *
     * @param attributes whether more than the inode number and the type is needed
     * @param glob null to enter all directories
     */
    record Options(boolean attributes, @Nullable PathGlob glob, long maxDepth) {}

    private static final class Subdirectory {
        final Entry entry;
        final byte[] key;

        Subdirectory(Entry entry) {
            this.entry = entry;
            this.key = Arrays.copyOf(entry.name().bytes(), entry.name().length() + 1);
            key[key.length - 1] = '/';
        }
    }

    private final NamespaceView view;
    private final String mount;
    private final Options options;
    private final Runnable tick;
    /** The path of the deepest open directory. */
    private final StringBuilder path;
    private final Deque<Level> levels = new ArrayDeque<>();
    private final int baseDepth;

    /** @param base the path of the directory; empty for the root */
    PathOrderWalk(NamespaceView view, String mount, long directory, String base, PathRange range, Options options,
            Runnable tick) {
        this.view = view;
        this.mount = mount;
        this.options = options;
        this.tick = tick;
        this.path = new StringBuilder(base).append('/');
        this.baseDepth = FileRow.depth(base);
        open(directory, range.below(TextOrder.bytes(base + "/")),
                options.glob == null ? PathGlob.DEAD : options.glob.stateAfter(base));
    }

    private void open(long directory, @Nullable PathRange range, long state) {
        if (range != null && baseDepth + levels.size() < options.maxDepth
                && (options.glob == null || options.glob.continues(state))) {
            levels.push(new Level(directory, range, state));
        }
    }

    @Override
    public @Nullable FileRow next() {
        while (!levels.isEmpty()) {
            tick.run();
            Level level = levels.element();
            path.setLength(level.pathLength);
            if (level.isAtSubdirectory()) {
                enter(level, level.waiting.pop());
                continue;
            }
            Entry entry = level.peek();
            if (entry == null) {
                levels.pop();
                continue;
            }
            level.ahead = null;
            if (entry.attributes().isDirectory()) {
                level.waiting.push(new Subdirectory(entry));
            }
            return new FileRow(path.append(entry.name().escaped()).toString(), entry, null);
        }
        return null;
    }

    private void enter(Level parent, Subdirectory child) {
        if (levels.size() > MAX_OPEN_LISTINGS) {
            parent.closeListing();
        }
        String name = child.entry.name().escaped();
        path.append(name).append('/');
        open(child.entry.inode(), parent.range.below(child.key),
                options.glob == null ? PathGlob.DEAD : options.glob.step(parent.state, name));
    }

    @Override
    public void close() {
        levels.forEach(Level::closeListing);
        levels.clear();
    }

    /** One open directory. */
    private final class Level {
        final long directory;
        final PathRange range;
        final long state;
        final int pathLength = path.length();
        /** A directory that is pushed later has a smaller key. */
        final Deque<Subdirectory> waiting = new ArrayDeque<>(2);
        /** The names that remain to be listed; null at the end. */
        private @Nullable PathRange names;
        private @Nullable Rows<Entry> listing;
        private @Nullable FileName last;
        @Nullable
        Entry ahead;

        Level(long directory, PathRange range, long state) {
            this.directory = directory;
            this.range = range;
            this.state = state;
            List<PathRange> wanted = PathRange.intersection(List.of(range),
                    List.of(PathRange.startingWith(options.glob == null ? "" : options.glob.namePrefix(state))));
            names = wanted.isEmpty() ? null : wanted.getFirst();
            findEarlierDirectories(range.from());
        }

        /** Finds the directories whose names sort before the range although their entries may be in it. */
        private void findEarlierDirectories(byte[] from) {
            List<NamespaceView.EntryKey> keys = new ArrayList<>(0);
            for (int end = 0; end < from.length && end <= FileName.MAX_BYTES; end++) {
                if (Byte.toUnsignedInt(from[end]) <= '/') {
                    byte[] name = Arrays.copyOf(from, end);
                    FileName valid = NameBounds.ceiling(name);
                    if (valid != null && Arrays.equals(valid.bytes(), name)) {
                        keys.add(new NamespaceView.EntryKey(directory, valid));
                    }
                    if (from[end] == '/') {
                        break;
                    }
                }
            }
            if (!keys.isEmpty()) {
                view.batchLookup(mount, keys).stream()
                        .filter(found -> found != null && found.attributes().isDirectory())
                        .forEach(found -> waiting.push(new Subdirectory(found)));
            }
        }

        boolean isAtSubdirectory() {
            Subdirectory first = waiting.peek();
            if (first == null) {
                return false;
            }
            // No listed name precedes the directory in which the range starts.
            if (Bytes.startsWith(range.from(), first.key)) {
                return true;
            }
            Entry next = peek();
            return next == null || Arrays.compareUnsigned(first.key, next.name().bytes()) < 0;
        }

        @Nullable
        Entry peek() {
            if (ahead == null && names != null) {
                listing = listing == null ? list(names) : listing;
                ahead = listing == null ? null : listing.next();
                if (ahead == null) {
                    names = null;
                    closeListing();
                } else {
                    last = ahead.name();
                }
            }
            return ahead;
        }

        private @Nullable Rows<Entry> list(PathRange wanted) {
            FileName from = last == null ? NameBounds.ceiling(wanted.from()) : NameBounds.above(last.bytes());
            FileName to = wanted.to() == null ? null : NameBounds.ceiling(wanted.to());
            return from == null || (to != null && from.compareTo(to) >= 0)
                    ? null
                    : view.scanEntries(mount,
                            new NamespaceView.EntryRange(directory, from, to == null ? directory + 1 : directory, to),
                            options.attributes);
        }

        void closeListing() {
            if (listing != null) {
                listing.close();
                listing = null;
            }
        }
    }
}
