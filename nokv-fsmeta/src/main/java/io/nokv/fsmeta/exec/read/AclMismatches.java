package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.XattrRecord;
import java.util.ArrayList;
import java.util.List;

/** The search for inodes whose stored access ACL disagrees with their mode. Only releases before 0.3.0 wrote such inodes. */
public final class AclMismatches {
    private static final int MAX_SCANNED_ROWS = 20_000;
    private static final int MAX_INODES = 200;

    /**
     * One page of the search.
     *
     * @param next the inode at which the search continues, or 0 at the end
     */
    public record Page(List<Long> inodes, long next) {}

    private AclMismatches() {}

    /** Searches the inodes of a mount from {@code from} on, including those in the trash. */
    public static Page find(NamespaceReads reads, long from) {
        List<Long> inodes = new ArrayList<>();
        byte[] start = Keys.xattrs(reads.mount, Math.max(from, Inodes.directory(Inodes.ROOT_GROUP)));
        try (MountScan scan = new MountScan(reads.view, reads.mount, RowKind.XATTR, start, null)) {
            long previous = 0;
            for (int rows = 0; scan.next(); rows++) {
                RowKey.Xattr at = (RowKey.Xattr) RowKey.parse(scan.key());
                if (at.inode() != previous && (rows >= MAX_SCANNED_ROWS || inodes.size() >= MAX_INODES)) {
                    return new Page(inodes, at.inode());
                }
                previous = at.inode();
                if (at.name().equals(PosixAcl.ACCESS) && disagrees(reads, at.inode(), scan.key(), scan.value())) {
                    inodes.add(at.inode());
                }
            }
        }
        return new Page(inodes, 0);
    }

    /** Returns whether an inode exists and has an access ACL that disagrees with its mode. */
    public static boolean disagrees(NamespaceReads reads, long inode) {
        byte[] key = Keys.xattr(reads.mount, inode, PosixAcl.ACCESS);
        byte[] row = reads.view.get(key);
        return row != null && disagrees(reads, inode, key, row);
    }

    private static boolean disagrees(NamespaceReads reads, long inode, byte[] key, byte[] row) {
        byte[] value = NamespaceReads.decoded(key, row, XattrRecord::decode).value();
        int mode = reads.getAttr(inode).mode();
        PosixAcl acl = PosixAcl.stored(value);
        return !(acl == null ? EnforcedAcls.enforced(reads, value, mode) : acl).agreesWith(mode);
    }
}
