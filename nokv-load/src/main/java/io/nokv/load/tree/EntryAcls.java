package io.nokv.load.tree;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Xattr;
import java.util.List;
import java.util.stream.Stream;

/** The correction of the POSIX ACLs of an entry before it is written. */
final class EntryAcls {
    private EntryAcls() {}

    /** Corrects the ACLs and the mode of an entry, and returns the number of invalid ACLs that it removed. */
    static int correct(PathEntry entry) {
        int removed = removeInvalid(entry);
        reconcile(entry);
        substituteUnknown(entry);
        return removed;
    }

    /** Returns the extended attributes to write for an entry, given the stored ones. */
    static List<Xattr> xattrsOver(PathEntry entry, List<Xattr> stored) {
        if (entry.hasOnlyAcl) {
            // The list marks the ACL as imported, so that it is removed with the source's. The other imported attributes stay listed.
            List<Xattr> labels = ImportedXattrs.labels(stored);
            List<Xattr> imported = Stream.concat(entry.xattrs.stream().filter(EntryAcls::isAccess),
                    stored.stream()
                            .filter(old -> !labels.contains(old) && !isAccess(old) && !ImportedXattrs.isLog(old)))
                    .toList();
            return Stream.concat(ImportedXattrs.withList(imported).stream(),
                    entry.xattrs.stream().filter(label -> !isAccess(label))).toList();
        }
        boolean keepsAcl = entry.has(EntryField.UNKNOWN_ACL) && !entry.hasAllXattrs
                && stored.stream().anyMatch(EntryAcls::isAccess);
        return keepsAcl ? entry.xattrs.stream().filter(xattr -> !isAccess(xattr)).toList() : entry.xattrs;
    }

    private static boolean isAccess(Xattr xattr) {
        return xattr.name().equals(PosixAcl.ACCESS);
    }

    /** Gives an entry whose ACL is unknown one in which the group has only the rights of others, because the mode has the mask in their place. */
    private static void substituteUnknown(PathEntry entry) {
        int mode = (int) entry.get(EntryField.MODE, 0);
        if (entry.has(EntryField.UNKNOWN_ACL) && ((mode >> 3) & ~mode & 7) != 0 && entry.type != FileType.SYMLINK
                && entry.xattrs.stream().noneMatch(EntryAcls::isAccess)) {
            entry.xattrs = Stream.concat(entry.xattrs.stream(),
                    Stream.of(new Xattr(PosixAcl.ACCESS, PosixAcl.ofMask(mode).encode()))).toList();
        } else {
            entry.clear(EntryField.UNKNOWN_ACL);
        }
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
