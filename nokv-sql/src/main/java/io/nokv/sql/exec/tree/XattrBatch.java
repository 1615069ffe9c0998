package io.nokv.sql.exec.tree;

import com.google.common.primitives.Longs;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.expr.Values;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The extended attributes of the first of some inodes, as the column {@code xattrs} shows them. It has those of at least one inode. */
public final class XattrBatch {
    static final long MAX_BYTES = 1 << 20;
    /** Inodes whose numbers differ by at most this much have their extended attributes read in one scan. */
    private static final int MAX_GAP = 256;

    private final Map<Long, Map<String, @Nullable String>> found = new HashMap<>();
    private long bytes;
    /** The first inode that was not read. */
    private long end = Long.MAX_VALUE;

    /**
     * @param restricted whether the user sees only parts of the mount
     * @param wanted in ascending order, without duplicates
     */
    public XattrBatch(NamespaceView view, String mount, boolean restricted, long[] wanted) {
        boolean isPrefetched = view.prefetchInodes(mount, Longs.asList(wanted), false);
        // A restricted view walks all granted directories before it scans a range of inodes.
        int gap = restricted || isPrefetched ? 0 : MAX_GAP;
        for (int first = 0, last = 0; first < wanted.length && end == Long.MAX_VALUE; first = ++last) {
            while (last + 1 < wanted.length && wanted[last + 1] - wanted[last] <= gap) {
                last++;
            }
            try (Rows<NamespaceView.InodeXattr> scan = view.scanXattrs(mount, wanted[first], wanted[last] + 1)) {
                read(wanted, scan);
            }
        }
    }

    private void read(long[] wanted, Rows<NamespaceView.InodeXattr> scan) {
        for (NamespaceView.InodeXattr next = scan.next(); next != null; next = scan.next()) {
            if (bytes > MAX_BYTES && !found.containsKey(next.inode())) {
                end = next.inode();
                return;
            }
            if (Arrays.binarySearch(wanted, next.inode()) >= 0) {
                String name = next.xattr().name().escaped();
                String text = FileRow.textOf(next.xattr().value());
                found.computeIfAbsent(next.inode(), _ -> new HashMap<>()).put(name, text);
                bytes += Values.weight(name) + Values.weight(text);
            }
        }
    }

    /** Returns the approximate size of the attributes on the heap. */
    long bytes() {
        return bytes;
    }

    /** Returns whether the batch has reached one of the wanted inodes. */
    public boolean has(long inode) {
        return inode < end;
    }

    /** Returns the values of an inode's attributes by name. A binary value is null. */
    public Map<String, @Nullable String> of(long inode) {
        return found.getOrDefault(inode, Map.of());
    }
}
