package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRange.Directories;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.support.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * A walk below a directory in the order of {@link TreeRange}. Names come from the store in their own order, in which {@code a} is before {@code
 * a-b}; what is below {@code a} comes after it. So a directory waits until no further name begins with its own and a byte before the slash. Those
 * that wait begin with each other, so they are 255 at most. One thread.
 */
final class KeyWalk {
    private static final int FIRST_PAGE = 32;

    /** A leaf of the tree, or a directory. */
    record Leaf(byte[] key, Found found) {}

    /** One directory on the way down. */
    private final class Level {
        final Found self;
        final byte[] path;
        private final long directory;
        /** The innermost first. */
        private final Deque<Found> waiting = new ArrayDeque<>();
        /** The directory that the start of the range lies below, and the rest of it; null for none. */
        private FileName cut;
        private byte[] rest;
        private byte[] from;
        private List<Found> page = List.of();
        private int at;
        private boolean more = true;
        private int size = FIRST_PAGE;
        private boolean isEmpty;

        /**
         * @param self null for the one that the walk begins in
         * @param start relative to it
         */
        Level(Found self, long directory, byte[] path, byte[] start) {
            this.self = self;
            this.directory = directory;
            this.path = path;
            int slash = indexOfSlash(start);
            isEmpty = start.length == 0;
            from = start;
            if (slash >= 0) {
                byte[] first = Arrays.copyOf(start, slash);
                rest = Arrays.copyOfRange(start, slash + 1, start.length);
                from = Arrays.copyOf(start, slash + 1);
                from[slash] = '/' + 1;
                cut = slash <= FileName.MAX_BYTES && isName(first, slash) ? FileName.of(first) : null;
            }
            waitBefore(start, slash < 0 ? start.length : slash);
        }

        /** Directories whose names {@code start} begins with: the scan begins behind them, what is below comes later. */
        private void waitBefore(byte[] start, int length) {
            List<EntryKey> names = new ArrayList<>();
            for (int i = 1; i < length && i <= FileName.MAX_BYTES && start[i - 1] != 0; i++) {
                if (start[i] >= 0 && start[i] < '/' && isName(start, i)) {
                    names.add(new EntryKey(directory, FileName.of(Arrays.copyOf(start, i))));
                }
            }
            if (cut != null) {
                names.add(new EntryKey(directory, cut));
            }
            for (Found found : names.isEmpty() ? List.<Found>of() : EntryBatch.dentries(reads, names)) {
                if (found != null && found.isDirectory()) {
                    waiting.push(found);
                }
            }
        }

        /** What of the start of the range lies below a directory of this level; empty when all of it is wanted. */
        byte[] startIn(Found found) {
            return found.name().equals(cut) ? rest : Bytes.EMPTY;
        }

        /** Null at the end of the directory. */
        Found next() {
            while (true) {
                Found head = head();
                Found last = waiting.peek();
                if (last != null && (head == null || Arrays.compareUnsigned(key(last), key(head)) < 0)) {
                    return waiting.pop();
                }
                if (head == null) {
                    return null;
                }
                at++;
                if (!head.isDirectory()) {
                    return head;
                }
                waiting.push(head);
            }
        }

        private Found head() {
            if (at == page.size() && more) {
                DirectoryListing.Page read = DirectoryListing.from(reads, directory, from, size);
                page = read.dentries();
                more = read.more();
                at = 0;
                size = Math.min(size * 2, Limits.BATCH);
                if (!page.isEmpty()) {
                    isEmpty = false;
                    from = Bytes.successor(page.getLast().name().bytes());
                }
            }
            return at == page.size() ? null : page.get(at);
        }
    }

    private final NamespaceReads reads;
    private final TreeRange range;
    /** Null for none. */
    private final byte[] end;
    private final Deque<Level> levels = new ArrayDeque<>();

    /** NOT_FOUND, NOT_A_DIRECTORY. */
    KeyWalk(NamespaceReads reads, long directory, TreeRange range) {
        this.reads = range.directories() == Directories.GROUPS ? reads : TreeReadAhead.of(reads, 0);
        this.range = range;
        byte[] prefixEnd = range.prefix().length == 0 ? null : Bytes.prefixEnd(range.prefix());
        byte[] start = Arrays.compareUnsigned(range.start(), range.prefix()) < 0 ? range.prefix() : range.start();
        end = range.end().length == 0 || prefixEnd != null && Arrays.compareUnsigned(prefixEnd, range.end()) < 0
                ? prefixEnd
                : range.end();
        reads.requireDirectory(directory);
        levels.push(new Level(null, directory, Bytes.EMPTY, start));
    }

    /** Null at the end. */
    Leaf next() {
        while (!levels.isEmpty()) {
            Level level = levels.peek();
            Found found = level.next();
            Leaf leaf;
            if (found == null) {
                levels.pop();
                if (!level.isEmpty || level.self == null || range.directories() == Directories.ALL) {
                    continue;
                }
                leaf = new Leaf(level.path, level.self);
            } else {
                leaf = new Leaf(Bytes.concat(level.path, key(found)), found);
            }
            if (end != null && Arrays.compareUnsigned(leaf.key, end) >= 0) {
                levels.clear();
                return null;
            }
            if (found == null || !found.isDirectory()) {
                return leaf;
            }
            byte[] start = level.startIn(found);
            if (range.directories() != Directories.GROUPS || leaf.key.length <= range.prefix().length) {
                if (levels.size() > Limits.MAX_DEPTH) {
                    throw reads.damaged("directory " + found.inode() + " is part of a cycle of parent directories");
                }
                levels.push(new Level(found, found.inode(), leaf.key, start));
                if (range.directories() == Directories.ALL && start.length == 0) {
                    return leaf;
                }
            } else if (hasAny(leaf, start)) {
                return leaf;
            }
        }
        return null;
    }

    /** Whether the range has a key below the directory, when it begins there with {@code start} or ends there. */
    private boolean hasAny(Leaf directory, byte[] start) {
        boolean ends = end != null && Bytes.startsWith(end, directory.key);
        if (!ends && start.length == 0) {
            return true;
        }
        byte[] last = ends ? Arrays.copyOfRange(end, directory.key.length, end.length) : Bytes.EMPTY;
        return new KeyWalk(reads, directory.found.inode(), new TreeRange(Bytes.EMPTY, start, last, Directories.EMPTY))
                .next() != null || start.length == 0 && isEmpty(directory);
    }

    private boolean isEmpty(Leaf directory) {
        return reads.requireDirectory(directory.found.inode()).state().entries() == 0;
    }

    /** Relative to the directory that has it. */
    private static byte[] key(Found found) {
        byte[] name = found.name().bytes();
        if (!found.isDirectory()) {
            return name;
        }
        byte[] key = Arrays.copyOf(name, name.length + 1);
        key[name.length] = '/';
        return key;
    }

    private static int indexOfSlash(byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '/') {
                return i;
            }
        }
        return -1;
    }

    /** Whether the first {@code length} bytes, which have no slash, are neither empty, "." nor "..", and have no NUL. */
    private static boolean isName(byte[] bytes, int length) {
        for (int i = 0; i < length; i++) {
            if (bytes[i] == 0) {
                return false;
            }
        }
        return length > 2 || length > 0 && !(bytes[0] == '.' && (length == 1 || bytes[1] == '.'));
    }
}
