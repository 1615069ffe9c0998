package io.nokv.fsmeta.exec.lease;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.DirectoryListing;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.inode.DentryRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reader of one response to a request for a lease. */
final class LeasedPages {
    /** The limit on the extended attributes that a page has for one inode. */
    private static final int MAX_XATTR_BYTES = 4_096;
    /** A page ends when it has read this much of extended attributes and symlink targets. */
    private static final int MAX_PAGE_BYTES = 512 << 10;
    private static final int XATTR_OVERHEAD_BYTES = 16;

    private final NamespaceReads reads;
    private long bytes;

    private LeasedPages(NamespaceReads reads) {
        this.reads = reads;
    }

    /** Reads the directory and the requested name, and also the entries if the lease is granted. */
    static DirectoryLease.Page read(NamespaceReads reads, DirectoryLease.Request request, int retryMillis) {
        long directory = request.lease().directory();
        boolean isGranted = retryMillis == LeaseTable.GRANTED;
        LeasedPages pages = new LeasedPages(reads);
        DirectoryLease.Item own = new DirectoryLease.Item(reads.entryOf(directory), true,
                isGranted ? pages.xattrs(directory) : null);
        FileName name = request.name();
        Found found = name == null ? null : reads.dentry(directory, name);
        DirectoryLease.Item named = found == null ? null : pages.item(found, reads.entry(found));
        if (!isGranted || request.limit() == 0) {
            return new DirectoryLease.Page(retryMillis, own, named, List.of(), false);
        }
        DirectoryListing.Page page = DirectoryListing.read(reads, directory, request.after(), request.limit());
        List<Entry> entries = EntryBatch.entries(reads, page.dentries());
        List<DirectoryLease.Item> items = new ArrayList<>(entries.size());
        pages.bytes = 0;
        for (int i = 0; i < entries.size() && pages.bytes < MAX_PAGE_BYTES; i++) {
            items.add(pages.item(page.dentries().get(i), entries.get(i)));
        }
        return new DirectoryLease.Page(retryMillis, own, named, items, !page.more() && items.size() == entries.size());
    }

    private DirectoryLease.Item item(Found found, Entry entry) {
        byte[] target = entry.attributes().target();
        bytes += target == null ? 0 : target.length;
        return found.record() instanceof DentryRecord.Embedded embedded && !found.isDirectory()
                ? new DirectoryLease.Item(entry, true, embedded.body().hasXattrs() ? xattrs(entry.inode()) : List.of())
                : new DirectoryLease.Item(entry, false, null);
    }

    /** Returns null if they are too large. */
    private @Nullable List<Xattr> xattrs(long inode) {
        List<Xattr> all = reads.xattrs(inode);
        int size = all.stream()
                .mapToInt(xattr -> XATTR_OVERHEAD_BYTES + xattr.name().length() + xattr.value().length).sum();
        bytes += size;
        return size > MAX_XATTR_BYTES ? null : all;
    }
}
