package io.nokv.sql.exec.tree;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.bounds.NameBounds;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.expr.PathGlob;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The entries below one directory in the order of their paths, limited to a range. That order is not depth first: {@code a.txt} sorts between
 * {@code a} and {@code a/b}. A directory therefore waits on a stack until the listing of its parent has passed its key, which is its name and a slash.
 */
final class PathOrderWalk implements Rows<FileRow> {
    /** Below this depth a listing is closed while its subdirectory is read, which bounds the memory for very deep trees. */
    private static final int MAX_OPEN_LISTINGS = 64;
    private static final long DIRECTORY = FileType.DIRECTORY.code();
    private static final long SYMLINK = FileType.SYMLINK.code();

    /**
     * The parts of a walk's request that are the same in all directories.
     *
     * @param fields the attributes that the entries need, including the inode number and the type
     * @param targets whether symlinks need their targets
     * @param glob null to enter all directories
     */
    record Options(Set<Field> fields, boolean targets, Filter filter, @Nullable PathGlob glob, long maxDepth) {}

    /** A test of entries before their paths are built. The walk enters directories whether or not they pass. */
    interface Filter {
        boolean accepts(EntryBlock block, int i);

        /** Returns whether {@link PathOrderWalk#next} should return null now. The next call continues the walk. */
        default boolean pauses() {
            return false;
        }
    }

    private static final class Subdirectory {
        final long inode;
        /** The name and a slash. */
        final byte[] key;

        Subdirectory(long inode, byte[] names, int from, int to) {
            this.inode = inode;
            this.key = Arrays.copyOfRange(names, from, to + 1);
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
        while (!levels.isEmpty() && !options.filter.pauses()) {
            tick.run();
            Level level = levels.element();
            if (level.isAtSubdirectory()) {
                enter(level, level.waiting.pop());
                continue;
            }
            EntryBlock block = level.peek();
            if (block == null) {
                levels.pop();
                continue;
            }
            int i = level.at++;
            long type = block.number(Field.TYPE, i);
            if (type == DIRECTORY) {
                level.waiting.push(new Subdirectory(block.number(Field.INODE, i), block.names(), block.nameFrom(i),
                        block.nameTo(i)));
            }
            if (options.filter.accepts(block, i)) {
                Entry entry = options.targets && type == SYMLINK
                        ? level.symlink(block, i)
                        : block.entry(i, level.directory, block.name(i));
                return new FileRow(
                        level.start() + NameEscapes.escape(block.names(), block.nameFrom(i), block.nameTo(i)),
                        entry, null);
            }
        }
        return null;
    }

    private void enter(Level parent, Subdirectory child) {
        if (levels.size() > MAX_OPEN_LISTINGS) {
            parent.closeListing();
        }
        String name = NameEscapes.escape(child.key, 0, child.key.length - 1);
        path.setLength(parent.pathLength);
        path.append(name).append('/');
        open(child.inode, parent.range.below(child.key),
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
        private @Nullable Rows<EntryBlock> listing;
        /** The name at which a closed listing continues. */
        private @Nullable FileName resume;
        private @Nullable EntryBlock block;
        /** The next entry of the block. */
        int at;
        /** The remaining symlinks of the block, with their targets. */
        private @Nullable Map<FileName, Entry> symlinks;
        private @Nullable String start;

        Level(long directory, PathRange range, long state) {
            this.directory = directory;
            this.range = range;
            this.state = state;
            if (options.glob == null && range.from().length == 0) {
                names = range;
                return;
            }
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
                        .forEach(found -> waiting
                                .push(new Subdirectory(found.inode(), found.name().bytes(), 0, found.name().length())));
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
            EntryBlock next = peek();
            return next == null || Arrays.compareUnsigned(first.key, 0, first.key.length, next.names(),
                    next.nameFrom(at), next.nameTo(at)) < 0;
        }

        /** Returns the path of this directory and a slash. */
        String start() {
            start = start == null ? path.substring(0, pathLength) : start;
            return start;
        }

        /** Returns the block that has the next entry at {@link #at}, or null at the end. */
        @Nullable
        EntryBlock peek() {
            if (names != null && (block == null || at == block.count())) {
                listing = listing == null ? list(names) : listing;
                block = listing == null ? null : listing.next();
                at = 0;
                symlinks = null;
                if (block == null) {
                    names = null;
                    closeListing();
                }
            }
            return block;
        }

        private @Nullable Rows<EntryBlock> list(PathRange wanted) {
            boolean isBounded = resume != null || wanted.from().length > 0;
            FileName from = resume != null || !isBounded ? resume : NameBounds.ceiling(wanted.from());
            FileName to = wanted.to() == null ? null : NameBounds.ceiling(wanted.to());
            return isBounded && (from == null || (to != null && from.compareTo(to) >= 0))
                    ? null
                    : view.scanBlocks(mount,
                            new NamespaceView.EntryRange(directory, from, to == null ? directory + 1 : directory, to),
                            options.fields);
        }

        /** Returns a symlink of the block with its target. One lookup reads the targets of all that follow. */
        Entry symlink(EntryBlock of, int i) {
            if (symlinks == null) {
                symlinks = view.batchLookup(mount,
                        IntStream.range(i, of.count()).filter(each -> of.number(Field.TYPE, each) == SYMLINK)
                                .mapToObj(each -> new NamespaceView.EntryKey(directory, of.name(each))).toList())
                        .stream().filter(Objects::nonNull).collect(Collectors.toMap(Entry::name, entry -> entry));
            }
            Entry entry = symlinks.get(of.name(i));
            // The session's transaction may have removed it since the listing was read.
            return entry != null ? entry : of.entry(i, directory, of.name(i));
        }

        void closeListing() {
            start = null;
            if (block != null) {
                resume = at < block.count() ? block.name(at) : NameBounds.above(block.name(at - 1).bytes());
                names = resume == null ? null : names;
                block = null;
            }
            if (listing != null) {
                listing.close();
                listing = null;
            }
        }
    }
}
