package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;

/**
 * A prefetch of the rows of files in the same directory with a few range scans, for work that then reads them by key. It skips scattered files, and
 * does nothing in a cluster, which has {@link RowPrefetch}.
 */
public final class SiblingRows {
    /** Scanning this many rows costs about as much as one point read. */
    private static final int ROWS_PER_FILE = 4;
    private static final int MIN_FILES = 8;

    private final NamespaceReads reads;
    private final ObjIntConsumer<Span> cache;
    private final List<List<Long>> groups;

    /** @param cache reads at most so many rows of a span into the cache from which {@code reads} are served */
    public SiblingRows(NamespaceReads reads, ObjIntConsumer<Span> cache, List<Long> inodes) {
        this.reads = reads;
        this.cache = cache;
        Map<Long, List<Long>> byGroup = new TreeMap<>();
        if (inodes.size() >= MIN_FILES && reads.remote() == null) {
            inodes.stream().filter(inode -> !Inodes.mayBeDirectory(inode))
                    .forEach(file -> byGroup.computeIfAbsent(Inodes.group(file), _ -> new ArrayList<>()).add(file));
        }
        this.groups = byGroup.values().stream().filter(files -> files.size() >= MIN_FILES).toList();
    }

    /** Prefetches the inode rows and the entries. */
    public SiblingRows entries() {
        byNumber(Keys::inode, Bytes::successor);
        groups.forEach(this::dentries);
        return this;
    }

    public SiblingRows xattrs() {
        byNumber(Keys::xattrs, Bytes::prefixEnd);
        return this;
    }

    public SiblingRows contents() {
        byNumber(ContentKeys::content, Bytes::successor);
        return this;
    }

    private interface KeyOfInode {
        byte[] of(long mount, long inode);
    }

    private void byNumber(KeyOfInode key, UnaryOperator<byte[]> end) {
        for (List<Long> files : groups) {
            LongSummaryStatistics numbers = files.stream().mapToLong(Long::longValue).summaryStatistics();
            int maxRows = ROWS_PER_FILE * files.size();
            if (numbers.getMax() - numbers.getMin() < maxRows) {
                cache.accept(new Span(key.of(reads.mount, numbers.getMin()),
                        end.apply(key.of(reads.mount, numbers.getMax()))), maxRows);
            }
        }
    }

    /** Reads from the lowest to the highest name in the directory of the first file. */
    private void dentries(List<Long> files) {
        InodeRecord.Located first = null;
        InodeRecord.Located last = null;
        for (long file : files) {
            if (reads.inode(file) instanceof NamespaceReads.FoundInode(InodeRecord.Located at, _)
                    && (first == null || at.parent() == first.parent())) {
                first = first == null || at.name().compareTo(first.name()) < 0 ? at : first;
                last = last == null || at.name().compareTo(last.name()) > 0 ? at : last;
            }
        }
        if (first != null && last != null) {
            cache.accept(new Span(Keys.dentry(reads.mount, first.parent(), first.name()),
                    Bytes.successor(Keys.dentry(reads.mount, last.parent(), last.name()))),
                    ROWS_PER_FILE * files.size());
        }
    }
}
