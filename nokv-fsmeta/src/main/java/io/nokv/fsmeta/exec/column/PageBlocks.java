package io.nokv.fsmeta.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileName;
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
    /** In smaller directories, testing every name is cheaper than two binary searches and a block for each directory. */
    private static final int MIN_SEARCHED_ROWS = 128;

    private final EntryBlock block;
    private final LongPredicate hidden;
    private List<ColumnPage> pages = List.of();
    private byte @Nullable [] wantedFrom;
    private byte @Nullable [] wantedTo;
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

    /** Allows the blocks to omit the names outside a range. The end is exclusive, and null is no bound. */
    void wantNames(@Nullable FileName first, @Nullable FileName end) {
        wantedFrom = first == null ? null : first.bytes();
        wantedTo = end == null ? null : end.bytes();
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
        if ((wantedFrom != null || wantedTo != null) && of.rows() >= MIN_SEARCHED_ROWS * of.groups.length) {
            nextWantedNames(of);
            return;
        }
        int end = hidden.equals(NamespaceReads.NONE) ? directoryEnd : directory;
        while (end < directoryEnd && !hidden.test(Inodes.directory(of.groups[end]))) {
            end++;
        }
        row = of.starts[directory];
        rowEnd = of.starts[end];
        directory = end + 1;
    }

    private void nextWantedNames(ColumnPage of) {
        int index = directory++;
        if (hidden.test(Inodes.directory(of.groups[index]))) {
            return;
        }
        int start = of.starts[index];
        int end = of.starts[index + 1];
        row = wantedFrom == null ? start : of.firstAtOrAfter(wantedFrom, start, end);
        rowEnd = wantedTo == null ? end : of.firstAtOrAfter(wantedTo, row, end);
        if (row == rowEnd && directory == directoryEnd) {
            // One unwanted entry returns control to the caller, which checks for cancellation.
            row = start;
            rowEnd = start + 1;
        }
    }

    @Override
    public void close() {
        start(List.of(), 0, 0);
    }
}
