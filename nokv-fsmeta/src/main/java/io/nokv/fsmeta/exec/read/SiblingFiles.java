package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link RowPrefetch#siblings}: files of one directory, read with range scans instead of three point reads for each file. The scans are
 * bounded by the number of files. They can therefore miss files, and they always miss hard-linked ones.
 */
public final class SiblingFiles {
    /** A scan that passes this many rows costs about as much as the point reads for one file. */
    private static final int ROWS_PER_FILE = 12;
    private static final int MAX_XATTR_BYTES = 4 << 20;

    /** A file with one name. The caller updates it as it writes. */
    public static final class File {
        public final long parent;
        public final FileName name;
        public InodeBody body;
        /** Null if the scan has not reached the file's extended attributes. */
        public @Nullable List<Xattr> xattrs;

        private File(long parent, FileName name, InodeBody body) {
            this.parent = parent;
            this.name = name;
            this.body = body;
            this.xattrs = body.hasXattrs() ? null : new ArrayList<>(1);
        }
    }

    private final NamespaceReads reads;
    /** Has a key for each wanted inode. */
    private final Map<Long, @Nullable File> files;
    private int found;

    /** @param inodes files whose numbers are in one group */
    SiblingFiles(NamespaceReads reads, List<Long> inodes) {
        this.reads = reads;
        this.files = HashMap.newHashMap(inodes.size());
        inodes.forEach(inode -> files.put(inode, null));
        if (files.size() > 1) {
            readDentries(locate(inodes.getFirst()), locate(inodes.getLast()));
            readXattrs();
        }
    }

    /** Returns null if the scans have missed the file. */
    public @Nullable File get(long inode) {
        return files.get(inode);
    }

    private InodeRecord.@Nullable Located locate(long inode) {
        NamespaceReads.FoundInode row = reads.inode(inode);
        return row != null && row.record() instanceof InodeRecord.Located at && !Inodes.isTrash(at.parent())
                ? at
                : null;
    }

    /** Statements usually find their rows in name order, so the names of the first and the last file usually enclose the others. */
    private void readDentries(InodeRecord.@Nullable Located first, InodeRecord.@Nullable Located last) {
        if (first == null) {
            return;
        }
        long parent = first.parent();
        byte[] prefix = Keys.kindPrefix(reads.mount, Inodes.group(parent), RowKind.DENTRY);
        if (last != null && last.parent() == parent && first.name().compareTo(last.name()) < 0) {
            scanDentries(parent, prefix.length, Keys.dentry(reads.mount, parent, first.name()),
                    Bytes.successor(Keys.dentry(reads.mount, parent, last.name())));
        }
        if (2 * found < files.size()
                && reads.requireDirectory(parent).state().entries() <= (long) ROWS_PER_FILE * files.size()) {
            scanDentries(parent, prefix.length, prefix, Bytes.prefixEnd(prefix));
        }
    }

    private void scanDentries(long parent, int prefixBytes, byte[] from, byte[] to) {
        try (View.Rows rows = reads.view.scan(from, to, false)) {
            for (int left = ROWS_PER_FILE * files.size(); left > 0 && found < files.size() && rows.next(); left--) {
                byte[] key = rows.key();
                if (NamespaceReads.decoded(key, rows.value(),
                        value -> DentryRecord.decode(value, parent)) instanceof DentryRecord.Embedded file
                        && files.containsKey(file.inode()) && files.put(file.inode(),
                                new File(parent, Keys.nameOfDentry(key, prefixBytes), file.body())) == null) {
                    found++;
                }
            }
        }
    }

    private void readXattrs() {
        long first = Long.MAX_VALUE;
        long last = 0;
        for (Map.Entry<Long, @Nullable File> entry : files.entrySet()) {
            File file = entry.getValue();
            if (file != null && file.xattrs == null) {
                first = Math.min(first, entry.getKey());
                last = Math.max(last, entry.getKey());
            }
        }
        if (first < last && last - first < (long) ROWS_PER_FILE * files.size()) {
            scanXattrs(Keys.xattrs(reads.mount, first), Bytes.prefixEnd(Keys.xattrs(reads.mount, last)));
        }
    }

    /** Stops only between two inodes, so that each list is complete. */
    private void scanXattrs(byte[] from, byte[] to) {
        try (View.Rows rows = reads.view.scan(from, to, false)) {
            long inode = 0;
            long bytes = 0;
            List<Xattr> xattrs = null;
            for (int left = 4 * ROWS_PER_FILE * files.size(); rows.next(); left--) {
                byte[] key = rows.key();
                RowKey.Xattr row = (RowKey.Xattr) RowKey.parse(key);
                if (row.inode() != inode) {
                    if (left <= 0 || bytes > MAX_XATTR_BYTES) {
                        return;
                    }
                    inode = row.inode();
                    File file = files.get(inode);
                    xattrs = file == null ? null : new ArrayList<>(2);
                    if (file != null) {
                        file.xattrs = xattrs;
                    }
                }
                if (xattrs != null) {
                    byte[] value = NamespaceReads.decoded(key, rows.value(), XattrRecord::decode).value();
                    xattrs.add(new Xattr(row.name(), value));
                    bytes += value.length;
                }
            }
        }
    }
}
