package io.nokv.fsmeta.exec.journal;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.JournalEntry.State;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.watch.FeedEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The inodes of a batch of events before and after their commits. It reads them in bulk at the two ends of the batch. Only an inode that several
 * commits change is read at the versions between. Not thread-safe.
 */
final class InodeStates {
    private final NamespaceReads start;
    private final NamespaceReads end;
    private final Map<Long, Found> atStart;
    private final Map<Long, Found> atEnd;

    InodeStates(List<FeedEvent> events, NamespaceReads start, NamespaceReads end) {
        this.start = start;
        this.end = end;
        this.atStart = fetch(start, events,
                Set.of(WatchEvent.Kind.CHANGED, WatchEvent.Kind.REMOVED, WatchEvent.Kind.RENAMED_FROM));
        this.atEnd = fetch(end, events, Set.of(WatchEvent.Kind.CHANGED, WatchEvent.Kind.CREATED, WatchEvent.Kind.LINKED,
                WatchEvent.Kind.RENAMED_TO));
    }

    private static Map<Long, Found> fetch(NamespaceReads reads, List<FeedEvent> events, Set<WatchEvent.Kind> kinds) {
        List<EntryKey> names = events.stream().filter(event -> event.name() != null && kinds.contains(event.kind()))
                .map(event -> new EntryKey(event.directory(), event.name())).toList();
        Map<Long, Found> found = new HashMap<>();
        RowPrefetch further = new RowPrefetch(reads);
        for (Found dentry : names.isEmpty() ? List.<Found>of() : EntryBatch.dentries(reads, names)) {
            if (dentry != null) {
                found.put(dentry.inode(), dentry);
                if (!(dentry.record() instanceof DentryRecord.Embedded e) || e.body().isDirectory()
                        || e.body().hasXattrs() || e.body().hasContent()) {
                    further.inode(dentry.inode());
                }
            }
        }
        further.run();
        return found;
    }

    /** Notes that a commit of the batch has changed the inodes of these events. */
    void passed(List<FeedEvent> events) {
        if (!atStart.isEmpty()) {
            events.forEach(event -> atStart.remove(event.inode()));
        }
    }

    @Nullable
    State before(long inode, LoggedCommit commit) {
        Found found = atStart.get(inode);
        // The times of a directory change without an event of its own.
        return found == null || found.isDirectory() ? read(commit.before(), inode) : of(start, found);
    }

    @Nullable
    State after(long inode, LoggedCommit commit) {
        Found found = atEnd.get(inode);
        State last = found == null || found.version() > commit.version ? null : of(end, found);
        return last != null && last.attributes().version() <= commit.version ? last : read(commit.after(), inode);
    }

    private static @Nullable State read(NamespaceReads reads, long inode) {
        NamespaceReads.FoundInode found = reads.inode(inode);
        return found == null ? null : switch (found.record()) {
            case InodeRecord.Located at -> of(reads, reads.requireDentry(at.parent(), at.name()));
            case InodeRecord.Whole whole -> of(reads, reads.entryOf(inode, found).attributes(), whole.body());
        };
    }

    static State of(NamespaceReads reads, Found dentry) {
        return of(reads, reads.attributes(dentry), dentry.record() instanceof DentryRecord.Embedded e
                ? e.body()
                : ((InodeRecord.Whole) reads.requireWhole(dentry.inode()).record()).body());
    }

    private static State of(NamespaceReads reads, Attributes attributes, InodeBody body) {
        List<Xattr> xattrs = body.hasXattrs() ? reads.storedXattrs(attributes.inode()) : List.of();
        long bytes = 0;
        for (Xattr xattr : xattrs) {
            bytes += xattr.name().length() + xattr.value().length;
        }
        ContentRecord content = body.hasContent()
                ? StoredContent.of(reads, attributes.inode(), body).record()
                : ContentRecord.NONE;
        return new State(attributes, bytes > State.MAX_XATTR_BYTES ? null : xattrs, content.location(),
                content.versionId(), content.etag(), content.checksum());
    }
}
