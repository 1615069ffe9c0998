package io.nokv.load.tree;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Xattr;

/** The correction of the POSIX ACLs of an entry before it is written. */
final class EntryAcls {
    private EntryAcls() {}

    /** Corrects the ACLs and the mode of an entry, and returns the number of invalid ACLs that it removed. */
    static int correct(PathEntry entry) {
        int removed = removeInvalid(entry);
        reconcile(entry);
        return removed;
    }

    /** Earlier releases stored and exported any bytes as an ACL. The namespace treats such ACLs as absent, and so does a load. */
    private static int removeInvalid(PathEntry entry) {
        int removed = 0;
        for (Xattr xattr : entry.xattrs) {
            if (PosixAcl.isAcl(xattr.name()) && (PosixAcl.stored(xattr.value()) == null
                    || !(entry.isDirectory() || xattr.name().equals(PosixAcl.ACCESS)))) {
                entry.xattrs = entry.xattrs.stream().filter(other -> !other.equals(xattr)).toList();
                removed++;
            }
        }
        return removed;
    }

    /** Limits the mode and the access ACL of an entry to what both allow. Otherwise the one that is written last would widen the other. */
    private static void reconcile(PathEntry entry) {
        for (Xattr xattr : entry.xattrs) {
            PosixAcl acl = xattr.name().equals(PosixAcl.ACCESS) ? PosixAcl.stored(xattr.value()) : null;
            int mode = (int) entry.get(EntryField.MODE, 0);
            if (acl != null && entry.has(EntryField.MODE) && !acl.agreesWith(mode)) {
                PosixAcl limited = acl.limitedBy(mode);
                entry.set(EntryField.MODE, (mode & ~0777) | limited.mode());
                entry.xattrs = entry.xattrs.stream()
                        .map(other -> other.equals(xattr) ? new Xattr(PosixAcl.ACCESS, limited.encode()) : other)
                        .toList();
            }
        }
    }
}
