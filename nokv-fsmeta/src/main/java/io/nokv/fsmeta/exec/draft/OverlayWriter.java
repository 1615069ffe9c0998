package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.content.BlobReferences;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ExtentRecord;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.history.OverlayRecord;
import io.nokv.fsmeta.record.history.OverlayRecord.Row;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The writer that stores the tree rows of an uncommitted transaction as an overlay, and keeps the blobs that these rows refer to. Used once. */
final class OverlayWriter {
    /** The rows that describe a tree. The others count usage and references of the live tree. */
    private static final Set<RowKind> KINDS = EnumSet.of(RowKind.DENTRY, RowKind.INODE, RowKind.DIRECTORY,
            RowKind.XATTR,
            RowKind.LINK_NAME, RowKind.CONTENT, RowKind.EXTENT, RowKind.INDEX_ENTRY, RowKind.COLUMN_INDEX);
    private static final int PAGE_BYTES = 64 << 10;
    /** The index is one row. */
    private static final int MAX_INDEX_BYTES = 1_000_000;
    private static final int BLOB_BYTES = 96;

    private final ChangeSet changes;
    private final MountChanges m;
    private final long version;
    private final TreeWork work;
    private final List<byte[]> lastKeys = new ArrayList<>();
    private final List<Row> page = new ArrayList<>();
    private final Set<BlobId> seen = new HashSet<>();
    /** One extent of each blob that is not held yet, with its file. */
    private final Map<Extent, Long> unheld = new LinkedHashMap<>();
    private long pageBytes;
    private long indexBytes;

    OverlayWriter(ChangeSet changes, MountChanges m, long version, TreeWork work) {
        this.changes = changes;
        this.m = m;
        this.version = version;
        this.work = work;
    }

    void write(Txn scratch) {
        work.close();
        scratch.forEachWritten((key, value) -> {
            if (Keys.isNamespaceKey(key) && KINDS.contains(Keys.kindOf(key))) {
                add(new Row(key, value));
            }
        });
        writePage();
        holdBlobs();
        changes.txn.insert(Keys.overlay(m.mount, version, OverlayRecord.INDEX), OverlayRecord.encodeIndex(lastKeys));
        changes.txn.insert(Keys.overlay(Keys.SYSTEM_MOUNT, version, OverlayRecord.INDEX),
                new OverlayRecord(m.mount, lastKeys.size()).encode());
        changes.limitMemory(List.of());
        changes.requireNotTooLarge();
    }

    private void add(Row row) {
        byte[] value = row.value();
        long bytes = (long) row.key().length + (value == null ? 0 : value.length);
        if (pageBytes + bytes > PAGE_BYTES) {
            writePage();
        }
        page.add(row);
        pageBytes += bytes;
        RowKind kind = Keys.kindOf(row.key());
        if (value != null && (kind == RowKind.CONTENT || kind == RowKind.EXTENT)) {
            switch (RowKey.parse(row.key())) {
                case ContentKey.Head head ->
                    ContentRecord.decode(value).extents().forEach(extent -> add(extent, head.inode()));
                case ContentKey.ListedExtent listed -> add(ExtentRecord.decode(value), listed.inode());
                default -> throw new AssertionError(kind);
            }
        }
    }

    private void add(Extent extent, long inode) {
        if (seen.add(extent.blob())) {
            work.accept(BLOB_BYTES);
            unheld.put(extent, inode);
            if (unheld.size() == BlobReferences.MAX_DROPPED_BLOBS) {
                holdBlobs();
            }
        }
    }

    private void holdBlobs() {
        if (!unheld.isEmpty()) {
            changes.shared.blobs.holdFor(changes.txn, m.mount, version, unheld);
            unheld.clear();
        }
    }

    private void writePage() {
        if (page.isEmpty()) {
            return;
        }
        lastKeys.add(page.getLast().key());
        indexBytes += page.getLast().key().length + Short.BYTES;
        if (indexBytes > MAX_INDEX_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "the branch differs from the dataset's directory by more than "
                            + ((lastKeys.size() * (long) PAGE_BYTES) >> 20)
                            + " MiB of metadata; merge the default branch into it, or push it to a dataset of its own");
        }
        changes.txn.insert(Keys.overlay(m.mount, version, OverlayRecord.INDEX + lastKeys.size()),
                OverlayRecord.encodePage(page));
        page.clear();
        pageBytes = 0;
        work.accept(0);
        changes.limitMemory(List.of());
        changes.requireNotTooLarge();
    }
}
