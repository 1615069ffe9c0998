package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.record.Keys;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Pages over ranges in which visible and hidden rows are mixed. The size and the cursor of a page depend on the visible rows only. */
record SubtreePages(Namespace all, SubtreeView part, String mount) {
    private static final int FETCH_ROWS = 1_000;
    private static final int MAX_VALUE_BYTES = 1 << 20;

    /** Returns the entries of the trash that were removed from the user's part. The user always has a trash, which may be empty. */
    DirPage trash(@Nullable FileName after, int limit) {
        if (limit < 1 || limit > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "page size must be between 1 and " + Namespace.MAX_PAGE + " entries, not " + limit);
        }
        List<Entry> visible = new ArrayList<>();
        FileName next = after;
        boolean more = part.exists(Namespace.TRASH_INODE);
        while (more) {
            DirPage page = all.readDirPlus(mount, Namespace.TRASH_INODE, next, FETCH_ROWS, part.version());
            for (Entry entry : page.entries()) {
                if (!part.has(entry.inode())) {
                    continue;
                }
                if (visible.size() == limit) {
                    return new DirPage(visible, visible.getLast().name(), part.version());
                }
                visible.add(entry);
            }
            next = page.next();
            more = next != null;
        }
        return new DirPage(visible, null, part.version());
    }

    /** Returns a page of {@link Namespace#findByXattr}. */
    XattrPage findByXattr(XattrName attribute, XattrValues values, byte @Nullable [] after, int limit) {
        List<InodeXattr> visible = new ArrayList<>();
        long bytes = 0;
        XattrPage page = all.findByXattr(mount, attribute, values, after, limit, part.version());
        while (true) {
            for (InodeXattr found : page.found()) {
                if (part.has(found.inode())) {
                    visible.add(found);
                    bytes += found.xattr().value().length;
                    if (visible.size() == limit || bytes >= MAX_VALUE_BYTES) {
                        return new XattrPage(visible, Keys.indexCursor(found.xattr().value(), found.inode()),
                                part.version());
                    }
                }
            }
            if (page.next() == null) {
                return new XattrPage(visible, null, part.version());
            }
            page = all.findByXattr(mount, attribute, values, page.next(), FETCH_ROWS, part.version());
        }
    }
}
