package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds the directories of many files. Files with nearby numbers cost one range scan instead of a point read each. */
public final class FileParents {
    private static final int MIN_SCANNED_FILES = 8;
    /** Scanning this many rows costs about as much as one point read. */
    private static final int MAX_GAP = 4;

    private FileParents() {}

    /** Returns the union of {@link NamespaceReads#parentsOf} for {@code files}, which are distinct and no directories. */
    public static Set<Long> of(NamespaceReads reads, List<Long> files) {
        long[] sorted = files.stream().mapToLong(Long::longValue).sorted().toArray();
        Set<Long> parents = new LinkedHashSet<>();
        // A view of a cluster has prefetched the rows by key.
        boolean mayScan = sorted.length >= MIN_SCANNED_FILES && reads.remote() == null;
        for (int from = 0, to = 1; from < sorted.length; from = to++) {
            while (to < sorted.length && sorted[to] - sorted[to - 1] <= MAX_GAP
                    && Inodes.group(sorted[to]) == Inodes.group(sorted[from])) {
                to++;
            }
            if (mayScan && to - from >= MIN_SCANNED_FILES) {
                scan(reads, Arrays.copyOfRange(sorted, from, to), parents);
            } else {
                Arrays.stream(sorted, from, to).forEach(file -> parents.addAll(reads.parentsOf(file)));
            }
        }
        return parents;
    }

    private static void scan(NamespaceReads reads, long[] files, Set<Long> parents) {
        try (View.Rows rows = reads.view.scan(Keys.inode(reads.mount, files[0]),
                Bytes.successor(Keys.inode(reads.mount, files[files.length - 1])), false)) {
            while (rows.next()) {
                byte[] key = rows.key();
                if (RowKey.parse(key) instanceof RowKey.Inode row && Arrays.binarySearch(files, row.inode()) >= 0) {
                    parents.addAll(reads.parentsOf(row.inode(),
                            NamespaceReads.decoded(key, rows.value(), InodeRecord::decode)));
                }
            }
        }
    }
}
