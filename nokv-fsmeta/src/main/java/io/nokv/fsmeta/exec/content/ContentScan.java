package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.FileContent;
import io.nokv.fsmeta.api.FileExtent;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.BatchedRows;
import io.nokv.fsmeta.exec.read.MountScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.InodeRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongPredicate;

/** A scan of the contents of a mount, by inode. It leaves out the trash as other scans do. */
public final class ContentScan extends BatchedRows<StoredContent> {
    private final NamespaceReads reads;
    private final MountScan scan;
    private final LongPredicate hidden;

    /** @param to exclusive; 0 for no end */
    private ContentScan(NamespaceReads reads, long from, long to) {
        this.reads = reads;
        this.hidden = reads.hidden(to == from + 1);
        this.scan = new MountScan(reads.view, reads.mount, RowKind.CONTENT,
                ContentKeys.content(reads.mount, Math.max(from, Namespace.ROOT_INODE)),
                to == 0 ? null : ContentKeys.content(reads.mount, Math.max(to, 1)));
    }

    /** See {@link io.nokv.fsmeta.api.NamespaceView#scanContents}. */
    public static Rows<FileContent> contents(NamespaceReads reads, long from, long to) {
        return new ContentScan(reads, from, to).flatMap(stored -> List.of(new FileContent(stored.inode(),
                stored.record().kind(), stored.record().location(), stored.record().data(), stored.record().checksum(),
                stored.record().versionId(), stored.record().etag()))
                .iterator(), (_, content) -> content);
    }

    /** See {@link io.nokv.fsmeta.api.NamespaceView#scanExtents}. */
    public static Rows<FileExtent> extents(NamespaceReads reads, long from, long to) {
        return new ContentScan(reads, from, to).flatMap(stored -> stored.iterator(0, Long.MAX_VALUE), FileExtent::new);
    }

    private <E, T> Rows<T> flatMap(Function<StoredContent, Iterator<E>> parts, BiFunction<Long, E, T> row) {
        return new BatchedRows<>() {
            private Iterator<E> current = Collections.emptyIterator();
            private long inode;

            @Override
            protected List<T> fetch(int limit) {
                List<T> found = new ArrayList<>();
                while (found.size() < limit) {
                    if (current.hasNext()) {
                        found.add(row.apply(inode, current.next()));
                        continue;
                    }
                    StoredContent next = ContentScan.this.next();
                    if (next == null) {
                        break;
                    }
                    inode = next.inode();
                    current = parts.apply(next);
                }
                return found;
            }

            @Override
            public void close() {
                super.close();
                ContentScan.this.close();
            }
        };
    }

    @Override
    protected List<StoredContent> fetch(int limit) {
        List<StoredContent> found = new ArrayList<>();
        while (found.isEmpty()) {
            while (found.size() < limit && scan.next()) {
                byte[] key = scan.key();
                found.add(StoredContent.of(reads, ((ContentKey.Head) RowKey.parse(key)).inode(), key, scan.value()));
            }
            if (found.isEmpty() || hidden.equals(NamespaceReads.NONE)) {
                break;
            }
            found = visible(found);
        }
        return found;
    }

    private List<StoredContent> visible(List<StoredContent> contents) {
        List<byte[]> keys = contents.stream().map(stored -> Keys.inode(reads.mount, stored.inode())).toList();
        List<byte[]> rows = reads.view.multiGet(keys);
        List<StoredContent> visible = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            long inode = contents.get(i).inode();
            if (rows.get(i) == null) {
                throw reads.damaged("content is stored for inode " + inode + ", which does not exist");
            }
            if (!reads.isHidden(inode, NamespaceReads.decoded(keys.get(i), rows.get(i), InodeRecord::decode), hidden)) {
                visible.add(contents.get(i));
            }
        }
        return visible;
    }

    @Override
    public void close() {
        super.close();
        scan.close();
    }
}
