package io.nokv.sql.spill;

import io.nokv.sql.exec.join.IntervalIndex;
import io.nokv.sql.exec.join.IntervalIndex.Interval;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A summary of the intervals of stored rows, with one interval for each block of consecutive rows. The blocks grow, so that its memory is bounded. */
final class IntervalBlocks {
    private static final long MAX_BYTES = 512 << 10;
    private static final int BYTES_PER_BLOCK = 64;

    /** The interval of some rows, of which {@code first} is the first that has one. */
    private record Block(int first, Interval interval) {
        long bytes() {
            return BYTES_PER_BLOCK + Values.weight(interval.low()) + Values.weight(interval.high());
        }

        Block extendedTo(Interval later) {
            return new Block(first, interval.extendedTo(later));
        }
    }

    private List<Block> blocks = new ArrayList<>();
    private int blockRows = 4;
    private int rows;
    private long bytes;
    private @Nullable IntervalIndex index;

    /** Adds the next row. The low ends must ascend. The interval is null if the row cannot match. */
    void add(@Nullable Interval interval) {
        if (interval != null) {
            append(new Block(rows, interval));
        }
        rows++;
        if (bytes > MAX_BYTES && blocks.size() > 2) {
            List<Block> smaller = blocks;
            blocks = new ArrayList<>();
            blockRows *= 2;
            bytes = 0;
            smaller.forEach(this::append);
        }
    }

    private void append(Block block) {
        Block added = block;
        if (!blocks.isEmpty() && blocks.getLast().first / blockRows == block.first / blockRows) {
            Block before = blocks.removeLast();
            bytes -= before.bytes();
            added = before.extendedTo(block.interval);
        }
        blocks.add(added);
        bytes += added.bytes();
    }

    boolean startsAt(int row) {
        return row % blockRows == 0;
    }

    /** Returns the first row from the start of a block on that may overlap {@code wanted}, or the maximum integer. */
    int next(int row, Interval wanted) {
        if (index == null) {
            index = new IntervalIndex(blocks.stream().map(Block::interval).toList());
        }
        int low = 0;
        for (int high = blocks.size(); low < high;) {
            int middle = (low + high) >>> 1;
            if (blocks.get(middle).first < row) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        int found = index.next(low, wanted);
        return found < 0 ? Integer.MAX_VALUE : blocks.get(found).first;
    }
}
