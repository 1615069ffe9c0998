package io.nokv.fsmeta.exec;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.Invariant;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.read.BlockScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.ScanMemory;
import io.nokv.fsmeta.exec.read.SpanView;
import io.nokv.fsmeta.exec.read.StoredDirectories;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A view with one scan of blocks: the entries of some directories within a span of keys. The scan reports the subdirectories that it passes, and can
 * stop between two blocks. It hides the bounds of the blocks, because a cached page can include directories that the user may not see. Not thread-safe.
 */
final class DirectorySlice extends ExecutorView {
    /** A receiver of the subdirectories that the next level must list. */
    interface Subdirectories {
        /** Receives the directory that is entry {@code i} of a block. */
        void add(EntryBlock block, int i);
    }

    private static final long DIRECTORY = FileType.DIRECTORY.code();

    private final NamespaceReads reads;
    private final long[] groups;
    private final Span span;
    private final @Nullable Span region;
    private final @Nullable LevelPaths paths;
    private final Subdirectories subdirectories;
    private BooleanSupplier shouldStop = () -> false;
    private boolean isOpened;
    private boolean hasEnded;
    private byte @Nullable [] resume;

    /**
     * @param groups ascending; the span may divide only the first and the last
     * @param region the keys that this node stores around the span; null if it fetches the rows from other nodes
     * @param paths those of the directories; null if the scan needs none
     */
    DirectorySlice(NamespaceReads reads, long[] groups, Span span, @Nullable Span region, @Nullable ColumnCache cache,
            @Nullable LevelPaths paths, Subdirectories subdirectories) {
        super(reads.view, cache);
        this.reads = reads;
        this.groups = groups;
        this.span = span;
        this.region = region;
        this.paths = paths;
        this.subdirectories = subdirectories;
    }

    /** Makes the scan stop before the next block once {@code condition} holds. At least one block is read before. */
    void stopWhen(BooleanSupplier condition) {
        shouldStop = condition;
    }

    /** Returns whether the scan has ended or stopped, so that the reported subdirectories belong to the entries that were read. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Returns the key at which the scan has stopped, or null if it has not. */
    byte @Nullable [] resume() {
        return resume;
    }

    @Override
    NamespaceReads reads(String mount) {
        throw new IllegalStateException("a part of a tree supports only its scan of blocks");
    }

    @Override
    public byte[] pathOf(String mount, long directory) {
        return paths == null ? super.pathOf(mount, directory) : paths.pathOf(Inodes.group(directory));
    }

    @Override
    public Rows<EntryBlock> scanBlocks(String mount, EntryRange range, Set<Field> wanted) {
        Invariant.check(!isOpened, "a part of a tree is scanned once");
        isOpened = true;
        Set<Field> fields = EnumSet.of(Field.PARENT, Field.INODE, Field.TYPE);
        fields.addAll(wanted);
        int first = groups.length > 0 && isDivided(groups[0]) ? 1 : 0;
        int end = groups.length > first && isDivided(groups[groups.length - 1]) ? groups.length - 1 : groups.length;
        Deque<Supplier<Rows<EntryBlock>>> parts = new ArrayDeque<>();
        if (first > 0) {
            parts.add(() -> scanDivided(groups[0], fields));
        }
        if (first < end) {
            parts.add(() -> scanWhole(Arrays.copyOfRange(groups, first, end), fields));
        }
        if (end < groups.length) {
            parts.add(() -> scanDivided(groups[end], fields));
        }
        return new Blocks(parts);
    }

    private boolean isDivided(long group) {
        return Bytes.ORDER.compare(Keys.kindPrefix(reads.mount, group, RowKind.DENTRY), span.from()) < 0
                || Bytes.ORDER.compare(Keys.kindEnd(reads.mount, group, RowKind.DENTRY), span.to()) > 0;
    }

    private Rows<EntryBlock> scanDivided(long group, Set<Field> fields) {
        return new BlockScan(localReads(new SpanView(reads.view, List.of(span))),
                EntryRange.of(Inodes.directory(group)), fields, new ScanMemory.Spare());
    }

    private Rows<EntryBlock> scanWhole(long[] whole, Set<Field> fields) {
        return region == null
                ? new StoredDirectories(reads, whole, 0, whole.length, fields, new ScanMemory.Spare())
                : columns.scanLocal(localReads(reads.view), whole, Keys.firstGroupReaching(reads.mount, region.to()),
                        fields);
    }

    /** Returns reads that scan the entries in a view without prefetching them, and that hide no directory. */
    private NamespaceReads localReads(View entries) {
        return new NamespaceReads(reads.view, reads.mount, reads.mountName) {
            @Override
            public View scanned(RowKind kind) {
                return kind == RowKind.DENTRY ? entries : super.scanned(kind);
            }

            @Override
            public LongPredicate hidden(boolean one) {
                return NONE;
            }

            @Override
            public @Nullable RemoteReads remote() {
                return null;
            }
        };
    }

    private final class Blocks implements Rows<EntryBlock> {
        private final Deque<Supplier<Rows<EntryBlock>>> parts;
        private @Nullable Rows<EntryBlock> part;
        private boolean hasProgress;

        Blocks(Deque<Supplier<Rows<EntryBlock>>> parts) {
            this.parts = parts;
        }

        @Override
        public @Nullable EntryBlock next() {
            EntryBlock block = call(this::read);
            if (block != null && hasProgress && shouldStop.getAsBoolean()) {
                resume = Keys.dentry(reads.mount, block.number(Field.PARENT, 0), block.name(0));
                block = null;
            }
            if (block == null) {
                hasEnded = true;
                close();
                return null;
            }
            hasProgress = true;
            block.hideBounds();
            reportSubdirectories(block);
            return block;
        }

        private void reportSubdirectories(EntryBlock block) {
            long[] types = block.numbers(Field.TYPE);
            for (int i = 0, count = block.count(); i < count; i++) {
                if (types[i] == DIRECTORY
                        && (paths == null || paths.descendsFrom(Inodes.group(block.number(Field.PARENT, i))))) {
                    subdirectories.add(block, i);
                }
            }
        }

        /** Returns the next block that has an entry, or null. */
        private @Nullable EntryBlock read() {
            while (part != null || !parts.isEmpty()) {
                part = part == null ? parts.remove().get() : part;
                EntryBlock block = part.next();
                if (block == null) {
                    part.close();
                    part = null;
                } else if (block.count() > 0) {
                    return block;
                }
            }
            return null;
        }

        @Override
        public void close() {
            parts.clear();
            if (part != null) {
                part.close();
                part = null;
            }
        }
    }
}
