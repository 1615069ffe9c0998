package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.gateway.ServedSnapshot;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An open directory of a snapshot. It caches one page of entries with their contents. Offsets count the entries, which never change. Thread-safe. */
final class SnapshotListing {
    private static final int PAGE_ENTRIES = 1_000;
    /** The number of entries before the first name: "." and "..". */
    private static final int DOTS = 2;

    private final Contents contents;
    private final ServedSnapshot snapshot;
    private final SnapshotInodes inodes;
    private final long directory;
    private @Nullable ContentDirPage page;
    private @Nullable ListedAcls acls;
    /** The offset of the page's first entry. */
    private long pageOffset;

    SnapshotListing(Contents contents, ServedSnapshot snapshot, SnapshotInodes inodes, long directory) {
        this.contents = contents;
        this.snapshot = snapshot;
        this.inodes = inodes;
        this.directory = directory;
    }

    /** Puts the entries from {@code offset} that fit. With {@code plus}, each also counts as a lookup. */
    synchronized void put(ByteBuffer out, long offset, boolean plus, Request r) {
        long next = Math.max(offset, DOTS);
        ContentDirPage current = pageAt(next);
        if ((offset == 0 && !Listing.putDots(out, directory, 1, ".", plus))
                || (offset <= 1 && !Listing.putDots(out, directory, 2, "..", plus))) {
            return;
        }
        List<Entry> entries = current.page().entries();
        for (; next - pageOffset < entries.size(); next++) {
            int index = (int) (next - pageOffset);
            Entry entry = entries.get(index);
            byte[] name = entry.name().bytes();
            if (!Listing.fits(out, name.length, plus)) {
                return;
            }
            if (plus) {
                inodes.add(entry, current.contents().get(index), acls);
                r.putEntry(out, entry.attributes(), SnapshotFiles.CACHE_TIME, SnapshotFiles.CACHE_TIME);
            }
            Listing.putItem(out, entry.inode(), next + 1, entry.attributes().type(), name);
        }
    }

    /** Returns the page that contains an offset, or the last one. */
    private ContentDirPage pageAt(long offset) {
        ContentDirPage current = page;
        if (current == null || offset < pageOffset) {
            current = load(null, DOTS);
        }
        while (offset - pageOffset >= current.page().entries().size() && current.page().next() != null) {
            current = load(current.page().next(), pageOffset + current.page().entries().size());
        }
        return current;
    }

    private ContentDirPage load(@Nullable FileName after, long offset) {
        ContentDirPage loaded = contents.readDirPlus(snapshot.mount(), directory, after, PAGE_ENTRIES,
                snapshot.version());
        page = loaded;
        acls = new ListedAcls(loaded.page().entries());
        pageOffset = offset;
        return loaded;
    }
}
