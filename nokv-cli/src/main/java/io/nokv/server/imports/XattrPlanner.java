package io.nokv.server.imports;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.server.posix.PosixException;
import io.nokv.server.trees.DirectoryPages;
import java.util.List;
import java.util.TreeMap;

/** Brings the extended attributes of entries to those of the source. */
final class XattrPlanner {
    private final DirectoryPages pages;
    private final String mount;
    private final Tally tally;

    XattrPlanner(DirectoryPages pages, String mount, Tally tally) {
        this.pages = pages;
        this.mount = mount;
        this.tally = tally;
    }

    /** Those of an entry of the source; null, and noted, when they cannot be read or taken: what the namespace has stays then. */
    List<Xattr> read(DirectoryScan scan, byte[] name) {
        List<Xattr> found;
        try {
            found = scan.xattrs(name);
        } catch (PosixException e) {
            tally.failed(e.getMessage());
            return null;
        }
        long bytes = found.stream().mapToLong(xattr -> xattr.name().length() + xattr.value().length).sum();
        if (found.size() > NamespaceLimits.MAX_XATTRS || bytes > NamespaceLimits.MAX_XATTRS_BYTES) {
            tally.failed("skipped the extended attributes of " + scan.directory.shown(name) + ": it has " + found.size()
                    + " attributes of " + bytes + " bytes, and the limits are " + NamespaceLimits.MAX_XATTRS
                    + " attributes and " + NamespaceLimits.MAX_XATTRS_BYTES + " bytes");
            return null;
        }
        return found;
    }

    /** Sets those of an inode that the transaction makes; false when there are none. */
    boolean create(long inode, List<Xattr> wanted, ImportBatch batch) {
        if (wanted == null) {
            return false;
        }
        wanted.forEach(xattr -> set(inode, xattr, batch));
        return !wanted.isEmpty();
    }

    /** Changes what differs; false when nothing does. */
    boolean update(long inode, List<Xattr> wanted, ImportBatch batch) {
        if (wanted == null) {
            return false;
        }
        TreeMap<XattrName, Xattr> there = new TreeMap<>();
        pages.xattrs(inode).forEach(xattr -> there.put(xattr.name(), xattr));
        boolean differs = false;
        for (Xattr xattr : wanted) {
            if (!xattr.equals(there.remove(xattr.name()))) {
                set(inode, xattr, batch);
                differs = true;
            }
        }
        there.keySet().forEach(name -> batch.add(new Mutation.RemoveXattr(mount, inode, name), null));
        return differs || !there.isEmpty();
    }

    private void set(long inode, Xattr xattr, ImportBatch batch) {
        batch.add(new Mutation.SetXattr(mount, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY), null);
    }
}
