package io.nokv.fsmeta.exec.lease;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.DirectoryListing;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reader of one response to a request for a lease. */
final class LeasedPages {
    /** The limit on the extended attributes that a page has for one inode. */
    private static final int MAX_XATTR_BYTES = 4_096;
    /** A page ends when it has read this much of extended attributes and symlink targets. */
    private static final int MAX_PAGE_BYTES = 512 << 10;
    private static final int XATTR_OVERHEAD_BYTES = 16;
    /** The size of a dentry's row with a long name. Entries beyond the prefetched bytes take another call. */
    private static final int DENTRY_BYTES = 192;

    private final NamespaceReads reads;
    private long bytes;

    private LeasedPages(NamespaceReads reads) {
        this.reads = reads;
    }

    /** Reads the directory and the requested name, and also the entries if the lease is granted. */
    static DirectoryLease.Page read(NamespaceReads reads, DirectoryLease.Request request, int retryMillis) {
        long directory = request.lease().directory();
        boolean isGranted = retryMillis == LeaseTable.GRANTED;
        boolean lists = isGranted && request.limit() > 0;
        LeasedPages pages = new LeasedPages(reads);
        pages.prefetchDirectory(request, lists);
        reads.requireDirectory(directory);
        DirectoryLease.Item own = new DirectoryLease.Item(reads.entryOf(directory), true,
                isGranted ? pages.xattrs(directory) : null);
        FileName name = request.name();
        Found found = name == null ? null : reads.dentry(directory, name);
        DirectoryListing.Page page = lists
                ? DirectoryListing.read(reads, directory, request.after(), request.limit())
                : new DirectoryListing.Page(List.of(), true);
        List<Entry> entries = EntryBatch.entries(reads, page.dentries());
        pages.prefetchXattrs(Stream.concat(Stream.ofNullable(found), page.dentries().stream()));
        DirectoryLease.Item named = found == null ? null : pages.item(found, reads.entry(found));
        List<DirectoryLease.Item> items = new ArrayList<>(entries.size());
        pages.bytes = 0;
        for (int i = 0; i < entries.size() && pages.bytes < MAX_PAGE_BYTES; i++) {
            items.add(pages.item(page.dentries().get(i), entries.get(i)));
        }
        return new DirectoryLease.Page(retryMillis, own, named, items, !page.more() && items.size() == entries.size());
    }

    /** Fetches the directory's own rows, the requested name and the first entries from a remote region with one call. */
    private void prefetchDirectory(DirectoryLease.Request request, boolean lists) {
        RemoteReads remote = reads.remote();
        if (remote == null) {
            return;
        }
        long directory = request.lease().directory();
        List<Span> spans = new ArrayList<>(List.of(Span.ofKey(Keys.inode(reads.mount, directory)),
                Span.ofKey(Keys.directory(reads.mount, directory))));
        FileName name = request.name();
        if (name != null) {
            spans.add(Span.ofKey(Keys.dentry(reads.mount, directory, name)));
        }
        spans.add(Span.ofPrefix(Keys.xattrs(reads.mount, directory)));
        if (lists) {
            spans.add(DirectoryListing.spanAfter(reads.mount, directory, request.after()));
        }
        remote.prefetch(spans, MAX_XATTR_BYTES + (lists ? request.limit() * DENTRY_BYTES : 0));
    }

    /** Fetches the extended attributes of files from their remote regions with two calls to each. */
    private void prefetchXattrs(Stream<Found> dentries) {
        RemoteReads remote = reads.remote();
        if (remote != null) {
            List<Long> files = dentries.filter(found -> found.record() instanceof DentryRecord.Embedded embedded
                    && !found.isDirectory() && embedded.body().hasXattrs()).map(Found::inode).distinct().toList();
            remote.prefetch(files.stream().map(file -> Keys.inode(reads.mount, file)).toList());
            remote.prefetch(files.stream().map(file -> Span.ofPrefix(Keys.xattrs(reads.mount, file))).toList(),
                    MAX_PAGE_BYTES);
        }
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
