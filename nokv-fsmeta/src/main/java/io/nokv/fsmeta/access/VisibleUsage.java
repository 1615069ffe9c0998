package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.DirectoryCounters;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.LevelScan;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The usage of a tree in which directories may be hidden, so that the stored totals do not apply. A node that stores the mount sums the cached columns of the
 * visible entries. Any other node would have to fetch each entry, so it sums the counters of the visible directories.
 */
final class VisibleUsage {
    private static final Set<EntryBlock.Field> SUMMED_FIELDS = EnumSet.of(EntryBlock.Field.INODE, EntryBlock.Field.TYPE,
            EntryBlock.Field.LINK_COUNT, EntryBlock.Field.SIZE, EntryBlock.Field.ALLOCATED_BYTES);

    private VisibleUsage() {}

    /**
     * Implements {@link NamespaceView#countBelow} without a depth limit.
     *
     * @param listable returns those of some ascending directories that the user may list
     */
    static Rows<DirectoryCount> counts(NamespaceView all, String mount, long directory,
            UnaryOperator<long[]> listable) {
        Queue<DirectoryCount> counts = new ArrayDeque<>();
        Rows<EntryBlock> blocks = LevelScan.ofBlocks(all, mount, List.of(directory),
                EnumSet.of(EntryBlock.Field.PARENT, EntryBlock.Field.SIZE),
                all.hasRemoteRegions(mount)
                        ? level -> countLeaves(all.countersOf(mount, listable.apply(level)), counts)
                        : listable);
        return new Rows<>() {
            @Override
            public @Nullable DirectoryCount next() {
                while (counts.isEmpty()) {
                    EntryBlock block = blocks.next();
                    if (block == null) {
                        return counts.poll();
                    }
                    addCounts(block, counts);
                }
                return counts.remove();
            }

            @Override
            public void close() {
                counts.clear();
                blocks.close();
            }
        };
    }

    /** Adds a count for each directory that needs no scan, and returns the other directories. */
    private static long[] countLeaves(List<DirectoryCounters> level, Queue<DirectoryCount> counts) {
        LongStream.Builder scanned = LongStream.builder();
        for (DirectoryCounters each : level) {
            if (each.subdirectories() > 0 || each.hasExtraNames()) {
                scanned.add(each.directory());
            } else if (each.entries() > 0) {
                counts.add(new DirectoryCount(each.directory(), each.entries(), each.bytes()));
            }
        }
        return scanned.build().toArray();
    }

    /** Adds a count for each run of entries with one parent. A run ends early if its sum would overflow. */
    private static void addCounts(EntryBlock block, Queue<DirectoryCount> counts) {
        long[] parents = block.numbers(EntryBlock.Field.PARENT);
        long[] sizes = block.numbers(EntryBlock.Field.SIZE);
        for (int from = 0, to; from < block.count(); from = to) {
            long bytes = sizes[from];
            for (to = from + 1; to < block.count() && parents[to] == parents[from]
                    && sizes[to] <= Long.MAX_VALUE - bytes; to++) {
                bytes += sizes[to];
            }
            counts.add(new DirectoryCount(parents[from], to - from, bytes));
        }
    }

    /** @param listable returns those of some ascending directories that the user may list */
    static DiskUsage sum(NamespaceView all, String mount, long directory, UnaryOperator<long[]> listable,
            Runnable tick) {
        Attributes own = all.getAttr(mount, directory);
        DiskUsage counted = all.hasRemoteRegions(mount) ? sumCounters(all, mount, own, listable, tick) : null;
        return counted != null ? counted : sumEntries(all, mount, own, listable, tick);
    }

    /** Returns null if a visible directory has an additional name of a hard link, because only the entries show whether its inode is already counted. */
    private static @Nullable DiskUsage sumCounters(NamespaceView all, String mount, Attributes own,
            UnaryOperator<long[]> listable, Runnable tick) {
        long files = 0;
        long directories = 1;
        long bytes = own.size();
        long allocated = own.facts().countedBytes();
        Queue<DirectoryCounters> unsummed = new ArrayDeque<>();
        // The scan only finds the subdirectories, so it skips the directories that have none.
        try (Rows<EntryBlock> blocks = LevelScan.ofBlocks(all, mount, List.of(own.inode()), Set.of(), level -> {
            List<DirectoryCounters> counters = all.countersOf(mount, listable.apply(level));
            unsummed.addAll(counters);
            return counters.stream().filter(each -> each.subdirectories() > 0).mapToLong(DirectoryCounters::directory)
                    .toArray();
        })) {
            for (boolean hasMore = true; hasMore;) {
                tick.run();
                hasMore = blocks.next() != null;
                for (DirectoryCounters each = unsummed.poll(); each != null; each = unsummed.poll()) {
                    if (each.hasExtraNames()) {
                        return null;
                    }
                    files += each.entries() - each.subdirectories();
                    directories += each.subdirectories();
                    bytes += each.bytes();
                    allocated += each.allocatedBytes();
                }
            }
        }
        return new DiskUsage(files, directories, bytes, allocated);
    }

    private static DiskUsage sumEntries(NamespaceView all, String mount, Attributes own, UnaryOperator<long[]> listable,
            Runnable tick) {
        long files = 0;
        long directories = 1;
        long bytes = own.size();
        long allocated = own.facts().countedBytes();
        Set<Long> linked = new HashSet<>();
        try (Rows<EntryBlock> blocks = LevelScan.ofBlocks(all, mount, List.of(own.inode()), SUMMED_FIELDS,
                listable)) {
            for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
                tick.run();
                long[] types = block.numbers(EntryBlock.Field.TYPE);
                long[] links = block.numbers(EntryBlock.Field.LINK_COUNT);
                long[] sizes = block.numbers(EntryBlock.Field.SIZE);
                long[] allocations = block.numbers(EntryBlock.Field.ALLOCATED_BYTES);
                for (int i = 0; i < block.count(); i++) {
                    boolean isDirectory = types[i] == FileType.DIRECTORY.code();
                    if (isDirectory || links[i] == 1 || linked.add(block.number(EntryBlock.Field.INODE, i))) {
                        directories += isDirectory ? 1 : 0;
                        files += isDirectory ? 0 : 1;
                        bytes += sizes[i];
                        allocated += Math.max(0, allocations[i]);
                    }
                }
            }
        }
        return new DiskUsage(files, directories, bytes, allocated);
    }
}
