package io.nokv.gateway.fuse;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.gateway.ServedSnapshot;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The inodes with ACLs in one page of a snapshot's listing. The kernel requests the ACL of each file, so the first request reads all. Thread-safe. */
final class ListedAcls {
    private final long[] inodes;
    /** The number of inodes whose attributes have been read. */
    private int read;
    private final Set<Long> withAcls = new HashSet<>();

    ListedAcls(List<Entry> page) {
        this.inodes = page.stream().mapToLong(Entry::inode).toArray();
    }

    synchronized boolean hasAcl(Namespace namespace, ServedSnapshot snapshot, long inode) {
        while (read < inodes.length) {
            List<Long> rest = Arrays.stream(inodes, read, inodes.length).boxed().toList();
            for (List<Xattr> xattrs : namespace.batchListXattrs(snapshot.mount(), rest, snapshot.version())) {
                if (xattrs.stream().anyMatch(xattr -> PosixAcl.isAcl(xattr.name()))) {
                    withAcls.add(inodes[read]);
                }
                read++;
            }
        }
        return withAcls.contains(inode);
    }
}
