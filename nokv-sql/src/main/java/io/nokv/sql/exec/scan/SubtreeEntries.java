package io.nokv.sql.exec.scan;

import io.nokv.base.tree.NumberOrderWalk;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.EntryRows;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A reader of the entries below one directory. It tests the ancestry on the columns: an entry is wanted if the scan has met its
 * parent as a wanted entry. It reads ranges of directories, which grow while most of their entries are wanted and otherwise shrink to one directory.
 * Its cost therefore depends on the subtree and not on the mount.
 */
final class SubtreeEntries implements TreeBatches.Reader {
    private static final long DIRECTORY = FileType.DIRECTORY.code();
    /** The difference between the numbers of consecutive directories. */
    private static final long STEP = 1L << Identifiers.INODE_SEQUENCE_BITS;
    private static final long MAX_WIDTH = 1 << 16;
    private static final int SHRINK_FACTOR = 4;
    /** The memory of a remaining directory, in an array that may be half empty. */
    private static final int DIRECTORY_BYTES = 2 * Long.BYTES;

    private final Execution x;
    private final ScannedTree tree;
    private final List<Condition> conditions;
    private final Set<Field> fields = EnumSet.of(Field.PARENT, Field.INODE, Field.TYPE);
    /** A sweep with too many remaining directories leaves new ones to another, which runs first. */
    private final Deque<Sweep> sweeps = new ArrayDeque<>();
    private final int maxRemaining;
    private final EntryRows rows = new EntryRows();
    private long chargedBytes;

    SubtreeEntries(Execution x, ScannedTree tree, TreeBatches.Plan plan, long directory) {
        this.x = x;
        this.tree = tree;
        this.conditions = BlockConditions.bind(plan.conditions(), x, tree.mount());
        this.maxRemaining = 3 * x.longScan();
        fields.addAll(plan.reader().needed());
        conditions.forEach(condition -> fields.addAll(condition.needed()));
        NumberOrderWalk walk = new NumberOrderWalk(tree.mount());
        walk.add(directory);
        sweeps.push(new Sweep(walk));
    }

    @Override
    public @Nullable EntryRows next(@Nullable Predicate<EntryBlock> unwanted) {
        while (!sweeps.isEmpty()) {
            Sweep sweep = sweeps.element();
            EntryBlock block = sweep.nextBlock();
            if (block == null) {
                sweeps.pop();
                continue;
            }
            x.tick(block.count());
            sweep.select(block);
            x.examine(rows.count());
            chargeMemory();
            if (rows.count() > 0 && (unwanted == null || !unwanted.test(block))) {
                rows.narrow(conditions);
                if (rows.count() > 0) {
                    return rows;
                }
            }
        }
        return null;
    }

    private void chargeMemory() {
        long bytes = (long) DIRECTORY_BYTES * (sweeps.element().walk.size() + (sweeps.size() - 1L) * maxRemaining);
        if (bytes > chargedBytes) {
            long more = bytes - chargedBytes;
            chargedBytes = bytes;
            x.budget().charge(more);
        }
    }

    @Override
    public void close() {
        sweeps.forEach(Sweep::closeScan);
        sweeps.clear();
        x.budget().release(chargedBytes);
        chargedBytes = 0;
    }

    /** The scans that read the directories of one walk. */
    private final class Sweep {
        private final NumberOrderWalk walk;
        private @Nullable Rows<EntryBlock> scan;
        /** The end of the latest range, and its width in directories. */
        private long end;
        private long width = 1;
        /** The entries of that range so far. */
        private long seen;
        private long wanted;
        private boolean abandonsRange;

        Sweep(NumberOrderWalk walk) {
            this.walk = walk;
        }

        /** Returns null if no directory remains. */
        @Nullable
        EntryBlock nextBlock() {
            if (abandonsRange) {
                closeScan();
            }
            while (true) {
                if (scan != null) {
                    EntryBlock block = scan.next();
                    if (block != null) {
                        return block;
                    }
                    walk.reach(end - STEP);
                    closeScan();
                }
                long from = walk.next();
                if (from == 0) {
                    return null;
                }
                x.tick();
                open(from);
            }
        }

        private void open(long from) {
            boolean isDense = 2 * wanted >= seen && from >= end && from - end < width * STEP;
            width = Math.clamp(isDense ? 2 * width : width / SHRINK_FACTOR, 1, MAX_WIDTH);
            end = from + Math.min(width, (Long.MAX_VALUE - from) / STEP) * STEP;
            seen = 0;
            wanted = 0;
            scan = tree.view().scanBlocksWithTrash(tree.mount(),
                    end == from + STEP ? EntryRange.of(from) : new EntryRange(from, null, end, null), fields);
        }

        /** Chooses the entries of the subtree, and adds their subdirectories to a walk. */
        void select(EntryBlock block) {
            long[] parents = block.numbers(Field.PARENT);
            long[] types = block.numbers(Field.TYPE);
            int count = block.count();
            NumberOrderWalk receiver = walk.size() < maxRemaining ? walk : walk.fork();
            boolean isWanted = false;
            rows.chooseNone(block);
            for (int from = 0, to = 0; from < count; from = to) {
                while (to < count && parents[to] == parents[from]) {
                    to++;
                }
                isWanted = walk.reach(parents[from]);
                if (isWanted) {
                    rows.add(from, to);
                    addSubdirectories(block, types, from, to, receiver);
                }
            }
            seen += count;
            wanted += rows.count();
            // A large directory outside the subtree is skipped by starting another range.
            abandonsRange = count > 0 && !isWanted && (rows.count() == 0 || !walk.hasBefore(end));
            if (!receiver.equals(walk) && receiver.size() > 0) {
                sweeps.push(new Sweep(receiver));
            }
        }

        private static void addSubdirectories(EntryBlock block, long[] types, int from, int to, NumberOrderWalk into) {
            for (int i = from; i < to; i++) {
                if (types[i] == DIRECTORY) {
                    into.add(block.number(Field.INODE, i));
                }
            }
        }

        void closeScan() {
            abandonsRange = false;
            if (scan != null) {
                scan.close();
                scan = null;
            }
        }
    }
}
