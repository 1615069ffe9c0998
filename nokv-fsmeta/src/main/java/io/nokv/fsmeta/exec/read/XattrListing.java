package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Xattr;
import java.util.ArrayList;
import java.util.List;

/** Lists the extended attributes of inodes for the caller's identity. */
public final class XattrListing {
    private static final int MAX_BYTES = 1 << 20;
    private static final int OVERHEAD_BYTES = 16;

    private XattrListing() {}

    /** Implements {@link Namespace#listXattrs}. */
    public static List<Xattr> of(NamespaceReads reads, long inode) {
        Permissions.ofXattrs(reads, inode);
        Identity who = CallContext.current().identity();
        return reads.xattrs(inode).stream().filter(xattr -> !Permissions.isHidden(who, xattr.name().toString()))
                .toList();
    }

    /** Implements {@link Namespace#batchListXattrs}. */
    public static List<List<Xattr>> ofAll(NamespaceReads reads, List<Long> inodes) {
        RowPrefetch rows = new RowPrefetch(reads);
        inodes.forEach(rows::inode);
        rows.run();
        List<List<Xattr>> all = new ArrayList<>();
        long bytes = 0;
        for (long inode : inodes) {
            List<Xattr> xattrs;
            try {
                xattrs = of(reads, inode);
            } catch (NamespaceException e) {
                if (all.isEmpty()) {
                    throw e;
                }
                break;
            }
            bytes += OVERHEAD_BYTES + xattrs.stream()
                    .mapToLong(xattr -> (long) OVERHEAD_BYTES + xattr.name().length() + xattr.value().length).sum();
            if (bytes > MAX_BYTES && !all.isEmpty()) {
                break;
            }
            all.add(xattrs);
        }
        return all;
    }
}
