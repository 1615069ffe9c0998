package io.nokv.content;

import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The extents of a range of one version of a file. It caches one page. Thread-safe. */
final class ExtentPages {
    private final MountContents contents;
    private final long inode;
    private final long end;
    private final ContentPage first;
    private final long firstFrom;
    private ContentPage page;
    private long pageFrom;

    /** @param first the extents from {@code from} */
    ExtentPages(MountContents contents, long inode, long from, long end, ContentPage first) {
        this.contents = contents;
        this.inode = inode;
        this.end = end;
        this.first = first;
        this.firstFrom = from;
        this.page = first;
        this.pageFrom = from;
    }

    long version() {
        return first.version();
    }

    /** Returns the same extents with a cached page of their own. It does not wait for a page that is being loaded. */
    ExtentPages duplicate() {
        return new ExtentPages(contents, inode, firstFrom, end, first);
    }

    /** Returns the first extent that ends after an offset, or null. */
    synchronized @Nullable Extent atOrAfter(long offset) {
        if (offset >= end) {
            return null;
        }
        if (offset < pageFrom) {
            load(offset);
        }
        Extent found = search(offset);
        if (found == null && page.next() != 0) {
            load(offset);
            found = search(offset);
        }
        return found;
    }

    private void load(long from) {
        page = contents.page(inode, from, end, page.version());
        pageFrom = from;
    }

    private @Nullable Extent search(long offset) {
        List<Extent> extents = page.content().extents();
        int low = 0;
        int high = extents.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (extents.get(middle).end() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < extents.size() ? extents.get(low) : null;
    }
}
