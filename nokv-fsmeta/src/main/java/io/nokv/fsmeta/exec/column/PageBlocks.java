package io.nokv.fsmeta.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The entries that some pages have in a range of groups, as blocks that decode their columns on demand. Not thread-safe. */
final class PageBlocks implements Rows<EntryBlock> {
    /** A few decoded columns of this length fit into the CPU's first-level cache. */
    private static final int MAX_BLOCK_ROWS = 1_024;

    private final EntryBlock block;
    private final LongPredicate hidden;
    private List<ColumnPage> pages = List.of();
    private int nextPage;
    private long from;
    private long to;
    private @Nullable ColumnPage page;
    /** The remaining directories of the page, as indexes into its groups. */
    private int directory;
    private int directoryEnd;
    /** The remaining rows of the current run of visible directories. */
    private int row;
    private int rowEnd;

    /** @param hidden the directories to leave out */
    PageBlocks(Set<Field> fields, LongPredicate hidden) {
        this.block = EntryBlock.window(fields);
        this.hidden = hidden;
    }

    void start(List<ColumnPage> newPages, long fromGroup, long toGroup) {
        pages = newPages;
        nextPage = 0;
        from = fromGroup;
        to = toGroup;
        page = null;
    }

    @Override
    public @Nullable EntryBlock next() {
        if (block.areBoundsRejected()) {
            // All blocks of a page have the same bounds.
            page = null;
        }
        while (true) {
            if (page != null && row < rowEnd) {
                int count = Math.min(MAX_BLOCK_ROWS, rowEnd - row);
                block.show(page, row, count);
                row += count;
                return block;
            }
            if (page != null && directory < directoryEnd) {
                nextRun(page);
            } else if (nextPage < pages.size()) {
                page = pages.get(nextPage++);
                directory = page.indexOf(from);
                directoryEnd = page.indexOf(to);
                rowEnd = row;
            } else {
                return null;
            }
        }
    }

    private void nextRun(ColumnPage of) {
        int end = hidden.equals(NamespaceReads.NONE) ? directoryEnd : directory;
        while (end < directoryEnd && !hidden.test(Inodes.directory(of.groups[end]))) {
            end++;
        }
        row = of.starts[directory];
        rowEnd = of.starts[end];
        directory = end + 1;
    }

    @Override
    public void close() {
        start(List.of(), 0, 0);
    }
}
