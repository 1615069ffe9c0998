package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryCount;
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
import org.jspecify.annotations.Nullable;

/** The usage of a tree in which directories may be hidden. It sums the columns of the visible entries, because the stored totals include hidden ones. */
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
        Rows<EntryBlock> blocks = LevelScan.ofBlocks(all, mount, List.of(directory),
                EnumSet.of(EntryBlock.Field.PARENT, EntryBlock.Field.SIZE), listable);
        return new Rows<>() {
            private final Queue<DirectoryCount> counts = new ArrayDeque<>();

            @Override
            public @Nullable DirectoryCount next() {
                while (counts.isEmpty()) {
                    EntryBlock block = blocks.next();
                    if (block == null) {
                        return null;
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
        long files = 0;
        long directories = 1;
        Attributes own = all.getAttr(mount, directory);
        long bytes = own.size();
        long allocated = own.facts().countedBytes();
        Set<Long> linked = new HashSet<>();
        try (Rows<EntryBlock> blocks = LevelScan.ofBlocks(all, mount, List.of(directory), SUMMED_FIELDS,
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
