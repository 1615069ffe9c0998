package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.LevelScan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Scans of a mount that see some directories of it with what is below. They cost what is seen, not what the mount has: the directories are
 * walked once, and their numbers are kept. Safe for one thread at a time.
 */
final class SubtreeScans {
    private static final int BATCH = 1_000;

    private final NamespaceView all;
    private final String mount;
    private final SubtreeView part;
    private final Collection<Long> granted;
    /** Both ascending and without repetitions; null until they are needed. Empty directories may be missing from the first. */
    private long[] directories;
    private long[] inodes;

    SubtreeScans(SubtreeView part, NamespaceView all, String mount, Collection<Long> granted) {
        this.all = all;
        this.mount = mount;
        this.part = part;
        this.granted = granted;
    }

    /** Finds the directories. Their counters lead to them without reading the leaves, unless modes have to be checked. */
    private void findDirectories() {
        if (directories == null && part.showsWholeTrees()) {
            LongStream.Builder found = LongStream.builder();
            forEachGranted(directory -> all.countBelow(mount, directory, 0), count -> found.add(count.directory()));
            directories = found.build().sorted().distinct().toArray();
        } else if (directories == null) {
            directories = findListable();
        }
    }

    /** Returns the directories that a scan of the visible entries enters. */
    private long[] findListable() {
        LongStream.Builder found = LongStream.builder();
        try (Rows<EntryBlock> blocks = LevelScan.ofBlocks(all, mount, roots(), Set.of(),
                level -> {
                    long[] listable = part.retainListable(level);
                    Arrays.stream(listable).forEach(found);
                    return listable;
                })) {
            EntryBlock block = blocks.next();
            while (block != null) {
                block = blocks.next();
            }
        }
        return found.build().sorted().distinct().toArray();
    }

    private void findInodes() {
        if (inodes != null) {
            return;
        }
        LongStream.Builder seen = LongStream.builder();
        LongStream.Builder parents = LongStream.builder();
        granted.forEach(seen::add);
        granted.stream().filter(part::lists).forEach(parents::add);
        forEachGranted(directory -> part.walk(directory, 0), entry -> {
            seen.add(entry.entry().inode());
            if (entry.entry().attributes().isDirectory() && part.lists(entry.entry().inode())) {
                parents.add(entry.entry().inode());
            }
        });
        directories = directories != null ? directories : parents.build().sorted().distinct().toArray();
        inodes = seen.build().sorted().distinct().toArray();
    }

    /** Returns the granted directories that the view shows. A view for tables does not show those in the trash. */
    private Collection<Long> roots() {
        return granted.isEmpty() ? granted : all.pathsOf(mount, granted).keySet();
    }

    private <T> void forEachGranted(LongFunction<Rows<T>> below, Consumer<T> action) {
        for (long directory : roots()) {
            if (!part.lists(directory)) {
                continue;
            }
            try (Rows<T> rows = below.apply(directory)) {
                for (T row = rows.next(); row != null; row = rows.next()) {
                    action.accept(row);
                }
            } catch (NamespaceException e) {
                if (e.reason() != Reason.NOT_FOUND) {
                    throw e;
                }
                // Removed, or not there yet at this version.
            }
        }
    }

    /** Returns the directories from {@code first} to {@code last} whose entries are visible. */
    LongStream directories(long first, long last) {
        findDirectories();
        return Arrays.stream(directories, from(directories, first), directories.length).takeWhile(each -> each <= last);
    }

    /** The first place in {@code numbers} with at least {@code number}. */
    private static int from(long[] numbers, long number) {
        int found = Arrays.binarySearch(numbers, number);
        return found < 0 ? -found - 1 : found;
    }

    /** As {@link NamespaceView#scanEntries}. */
    Rows<Entry> entries(EntryRange range, boolean attributes) {
        findDirectories();
        return new Rows<>() {
            private int next = from(directories, range.fromParent());
            private Rows<Entry> open;

            @Override
            public Entry next() {
                while (true) {
                    Entry entry = open == null ? null : open.next();
                    if (entry != null) {
                        return entry;
                    }
                    close();
                    EntryRange part = next == directories.length ? null : part(range, directories[next++]);
                    if (part == null) {
                        next = directories.length;
                        return null;
                    }
                    open = all.scanEntries(mount, part, attributes);
                }
            }

            @Override
            public void close() {
                if (open != null) {
                    open.close();
                    open = null;
                }
            }
        };
    }

    /** What {@code range} has of a directory that is not before it; null when the directory is behind. */
    private static EntryRange part(EntryRange range, long directory) {
        boolean last = directory == range.toParent() && range.toName() != null;
        if (range.toParent() != 0 && directory >= range.toParent() && !last) {
            return null;
        }
        return new EntryRange(directory, directory == range.fromParent() ? range.fromName() : null,
                last ? directory : directory + 1, last ? range.toName() : null);
    }

    /** As {@link NamespaceView#scanXattrs}: a scan for each run of numbers without a gap. */
    Rows<InodeXattr> xattrs(long first, long end) {
        findInodes();
        return new Rows<>() {
            private int next = from(inodes, first);
            private final int behind = end == 0 ? inodes.length : from(inodes, end);
            private Rows<InodeXattr> open;
            /** The end of the inodes that have been offered for a prefetch. */
            private int offered;
            private boolean isPrefetched;

            @Override
            public InodeXattr next() {
                while (true) {
                    InodeXattr xattr = open == null ? null : open.next();
                    if (xattr != null) {
                        return xattr;
                    }
                    close();
                    if (next >= behind) {
                        return null;
                    }
                    if (next >= offered) {
                        offered = Math.min(behind, next + BATCH);
                        isPrefetched = all.prefetchInodes(mount, Arrays.stream(inodes, next, offered).boxed().toList(),
                                false);
                    }
                    long from = inodes[next++];
                    while (next < (isPrefetched ? offered : behind) && inodes[next] == inodes[next - 1] + 1) {
                        next++;
                    }
                    open = all.scanXattrs(mount, from, inodes[next - 1] + 1);
                }
            }

            @Override
            public void close() {
                if (open != null) {
                    open.close();
                    open = null;
                }
            }
        };
    }

    /** As {@link NamespaceView#scanInodes}. */
    Rows<Attributes> inodes(long first, long end) {
        findInodes();
        return new Rows<>() {
            private int next = from(inodes, first);
            private final int behind = end == 0 ? inodes.length : from(inodes, end);
            private Iterator<Attributes> batch = List.<Attributes>of().iterator();

            @Override
            public Attributes next() {
                while (true) {
                    while (batch.hasNext()) {
                        Attributes attributes = batch.next();
                        if (attributes != null) {
                            return attributes;
                        }
                    }
                    if (next >= behind) {
                        return null;
                    }
                    List<Long> numbers = new ArrayList<>();
                    while (next < behind && numbers.size() < BATCH) {
                        numbers.add(inodes[next++]);
                    }
                    batch = all.batchGetAttr(mount, numbers).iterator();
                }
            }

            @Override
            public void close() {
                next = behind;
            }
        };
    }
}
