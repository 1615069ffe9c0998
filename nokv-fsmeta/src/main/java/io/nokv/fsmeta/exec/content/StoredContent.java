package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.ExtentRecord;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The content of one file in one view. */
public record StoredContent(View view, long mount, long inode, ContentRecord record) {
    private static final int PAGE = 1_024;

    /** An extent that is a row of a list. */
    record Listed(long list, Extent extent) {}

    /** Reads the content of an inode, unless its body says that it has none. */
    public static StoredContent of(NamespaceReads reads, long inode, InodeBody body) {
        byte[] key = ContentKeys.content(reads.mount, inode);
        byte[] row = body.hasContent() ? reads.view.get(key) : null;
        if (row == null && body.hasContent()) {
            throw reads.damaged("the content row of inode " + inode + " is missing");
        }
        return of(reads, inode, key, row);
    }

    /** Reads the content of an inode that exists. */
    public static StoredContent of(NamespaceReads reads, long inode) {
        NamespaceReads.FoundInode found = reads.inode(inode);
        if (found == null) {
            throw reads.noInode(inode);
        }
        return of(reads, inode, switch (found.record()) {
            case InodeRecord.Whole whole -> whole.body();
            case InodeRecord.Located at ->
                ((DentryRecord.Embedded) reads.requireDentry(at.parent(), at.name()).record()).body();
        });
    }

    /** Reads the contents of many inodes in one batch. A missing inode has the kind NONE. */
    public static List<StoredContent> ofAll(NamespaceReads reads, List<Long> inodes) {
        List<byte[]> keys = inodes.stream().map(inode -> ContentKeys.content(reads.mount, inode)).toList();
        List<byte[]> rows = keys.isEmpty() ? List.of() : reads.view.multiGet(keys);
        return IntStream.range(0, keys.size()).mapToObj(i -> of(reads, inodes.get(i), keys.get(i), rows.get(i)))
                .toList();
    }

    /** Reads a content row without the inode. A missing inode has the kind NONE. */
    public static StoredContent ofRow(NamespaceReads reads, long inode) {
        byte[] key = ContentKeys.content(reads.mount, inode);
        return of(reads, inode, key, reads.view.get(key));
    }

    static StoredContent of(NamespaceReads reads, long inode, byte[] key, byte @Nullable [] row) {
        return new StoredContent(reads.view, reads.mount, inode,
                row == null ? ContentRecord.NONE : NamespaceReads.decoded(key, row, ContentRecord::decode));
    }

    /** Returns whether NoKV knows where the bytes are. */
    public boolean hasReferences() {
        return record.kind() != Content.Kind.NONE;
    }

    /** Returns the first {@code limit} extents between two offsets, clipped to them. */
    public List<Extent> extents(long from, long to, int limit) {
        Stream<Extent> found = record.isPaged()
                ? listed(from, to, limit).stream().map(Listed::extent)
                : record.extents().stream().filter(e -> from < to && e.end() > from && e.offset() < to).limit(limit);
        return found.map(extent -> extent.clip(from, to)).toList();
    }

    /** Returns the first {@code limit} rows of a paged file that overlap a range. */
    List<Listed> listed(long from, long to, int limit) {
        List<Listed> found = new ArrayList<>();
        for (int i = 0; i < record.segments().size() && found.size() < limit; i++) {
            ContentRecord.Segment segment = record.segments().get(i);
            long start = Math.max(from, segment.from());
            if (start < Math.min(to, record.segmentEnd(i))) {
                try (View.Rows rows = scan(view, mount, inode, segment.list(), start, record.segmentEnd(i))) {
                    while (found.size() < limit && rows.next()) {
                        Extent extent = NamespaceReads.decoded(rows.key(), rows.value(), ExtentRecord::decode);
                        if (extent.offset() < to) {
                            found.add(new Listed(segment.list(), extent));
                        }
                        if (extent.end() >= to) {
                            break;
                        }
                    }
                }
            }
        }
        return found;
    }

    /** Scans the rows of a list that end after {@code from} and not after {@code to}. */
    public static View.Rows scan(View view, long mount, long inode, long list, long from, long to) {
        return view.scan(ContentKeys.extent(mount, inode, list, from + 1),
                Bytes.prefixEnd(ContentKeys.extent(mount, inode, list, to)), false);
    }

    /** Returns the clipped extents between two offsets. It reads them page by page. */
    public Iterator<Extent> iterator(long from, long to) {
        return new Iterator<>() {
            private final Deque<Extent> page = new ArrayDeque<>();
            private long next = from;

            @Override
            public boolean hasNext() {
                if (page.isEmpty() && next < to) {
                    page.addAll(extents(next, to, PAGE));
                    next = page.size() < PAGE ? to : page.getLast().end();
                }
                return !page.isEmpty();
            }

            @Override
            public Extent next() {
                var _ = hasNext();
                return page.remove();
            }
        };
    }

    /** Returns whether both files have the same kind, checksum and bytes. */
    public boolean isSameAs(StoredContent other) {
        ContentRecord that = other.record;
        return record.kind() == that.kind() && record.checksum().equals(that.checksum())
                && record.location().equals(that.location()) && Arrays.equals(record.data(), that.data())
                && record.versionId().equals(that.versionId()) && record.etag().equals(that.etag())
                && ((!record.isPaged() && !that.isPaged() && record.extents().equals(that.extents()))
                        || referToSameBytes(iterator(0, Long.MAX_VALUE), other.iterator(0, Long.MAX_VALUE)));
    }

    /** Returns whether two lists map the same offsets to the same bytes of blobs, however they are divided into extents. */
    public static boolean referToSameBytes(Iterator<Extent> left, Iterator<Extent> right) {
        Extent a = rest(null, 0, left);
        Extent b = rest(null, 0, right);
        while (a != null && b != null) {
            if (a.offset() != b.offset() || a.blobOffset() != b.blobOffset() || !a.blob().equals(b.blob())) {
                return false;
            }
            long compared = Math.min(a.end(), b.end());
            a = rest(a, compared, left);
            b = rest(b, compared, right);
        }
        return a == null && b == null;
    }

    private static @Nullable Extent rest(@Nullable Extent extent, long from, Iterator<Extent> further) {
        if (extent != null && extent.end() > from) {
            return extent.clip(from, Long.MAX_VALUE);
        }
        return further.hasNext() ? further.next() : null;
    }
}
