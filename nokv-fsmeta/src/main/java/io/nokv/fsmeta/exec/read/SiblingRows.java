package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.record.InodeRecord;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import java.util.LongSummaryStatistics;
import java.util.List;

/** Prefetches the inode rows, entries and extended attributes of files in one directory with three range scans, for changes that read them by key. */
public final class SiblingRows {
    /** Scanning this many rows costs about as much as one point read. */
    private static final int ROWS_PER_FILE = 4;

    private SiblingRows() {}

    /**
     * Does nothing if the files are scattered. The caller ends with {@link Txn#dropPrefetched}.
     *
     * @param reads the reads of {@code txn}
     * @param files whose numbers are in one group
     */
    public static void prefetch(Txn txn, NamespaceReads reads, List<Long> files) {
        LongSummaryStatistics numbers = files.stream().mapToLong(Long::longValue).summaryStatistics();
        int maxRows = ROWS_PER_FILE * files.size();
        if (numbers.getMax() - numbers.getMin() < maxRows) {
            txn.prefetch(new Span(Keys.inode(reads.mount, numbers.getMin()),
                    Bytes.successor(Keys.inode(reads.mount, numbers.getMax()))), maxRows);
            txn.prefetch(new Span(Keys.xattrs(reads.mount, numbers.getMin()),
                    Bytes.prefixEnd(Keys.xattrs(reads.mount, numbers.getMax()))), maxRows);
        }
        // Statements usually find their rows in name order, so the names of the first and the last file usually enclose the others.
        if (reads.inode(files
                .getFirst()) instanceof NamespaceReads.FoundInode(InodeRecord.Located(long parent, FileName first, _), _)
                && reads.inode(files.getLast()) instanceof NamespaceReads.FoundInode(InodeRecord.Located last, _)
                && last.parent() == parent && first.compareTo(last.name()) < 0) {
            txn.prefetch(new Span(Keys.dentry(reads.mount, parent, first),
                    Bytes.successor(Keys.dentry(reads.mount, parent, last.name()))), maxRows);
        }
    }
}
