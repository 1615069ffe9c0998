package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.read.SiblingFiles;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.txn.RunWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * SetXattr and RemoveXattr. The inode's own attributes say whether it has any, so that removing one without costs nothing more; that they are
 * written each time also makes two changes of one inode's attributes conflict.
 */
public final class XattrPrimitive {
    private XattrPrimitive() {}

    public static MutationResult set(MountChanges m, Mutation.SetXattr s) {
        return PosixAcl.isAcl(s.name()) ? setAcl(m, s) : put(m, s);
    }

    /**
     * Validates an ACL and sets it as Linux does. An access ACL sets the permission bits of the mode, and is stored only if it has more entries
     * than the mode can express. An ACL without entries removes the stored one.
     */
    private static MutationResult setAcl(MountChanges m, Mutation.SetXattr s) {
        Attributes of = m.reads.getAttr(s.inode());
        PosixAcl acl = PosixAcl.decode(s.value());
        boolean access = s.name().equals(PosixAcl.ACCESS);
        boolean empty = acl.items().isEmpty();
        if (!access && !empty && !of.isDirectory()) {
            throw new NamespaceException(Reason.PERMISSION_DENIED,
                    "cannot set a default ACL on inode " + s.inode() + ": it is not a directory");
        }
        MutationResult result;
        if (!empty && (!access || acl.beyondMode() != null)) {
            result = put(m, s);
        } else if (m.txn.get(Keys.xattr(m.mount, s.inode(), s.name())) != null) {
            result = remove(m, new Mutation.RemoveXattr(s.mount(), s.inode(), s.name()));
        } else {
            result = changed(m, s.inode(), s.name(), require(m, s.inode()), !m.reads.storedXattrs(s.inode()).isEmpty());
        }
        int mode = access && !empty ? (of.mode() & ~0777) | acl.mode() : of.mode();
        return mode == of.mode()
                ? result
                : SetAttrPrimitive.apply(m,
                        new Mutation.SetAttr(s.mount(), s.inode(), mode, null, null, null, null, null, null));
    }

    /** Updates the access ACL of an inode, if it has one, to the permission bits of {@code mode}. The caller writes the inode. */
    static void followMode(MountChanges m, long inode, int mode) {
        byte[] key = Keys.xattr(m.mount, inode, PosixAcl.ACCESS);
        byte[] row = m.txn.get(key);
        if (row != null) {
            PosixAcl acl = PosixAcl.stored(value(key, row));
            byte[] updated = (acl == null ? PosixAcl.ofMode(mode) : acl.with(mode)).encode();
            m.txn.put(key, new XattrRecord(updated).encode());
            IndexEntries.changed(m, inode, PosixAcl.ACCESS, value(key, row), updated);
        }
    }

    /** Sets attributes other than ACLs on files whose inode numbers are in one group. */
    static List<MutationResult> setAll(MountChanges m, List<Mutation.SetXattr> sets) {
        SiblingFiles files = RowPrefetch.siblings(m.reads, sets.stream().map(Mutation.SetXattr::inode).toList());
        List<MutationResult> results = new ArrayList<>(sets.size());
        RunWriter xattrs = RunWriter.ofPuts(m.txn);
        RunWriter dentries = RunWriter.ofPuts(m.txn);
        for (Mutation.SetXattr s : sets) {
            // The runs have only rows of the scanned files, which are not read again.
            SiblingFiles.File file = files.get(s.inode());
            results.add(file == null ? put(m, s) : put(m, s, file, xattrs, dentries));
        }
        xattrs.flush();
        dentries.flush();
        return results;
    }

    /** Sets attributes other than ACLs on a directory that this change has just created. The rows and events are those of single steps. */
    static void initialize(MountChanges m, Entry directory, List<Xattr> xattrs) {
        long inode = directory.inode();
        InodeBody body = ((DentryRecord.Embedded) m.reads.requireDentry(directory.parent(), directory.name()).record())
                .body().withXattrs(true);
        for (int i = 0; i < xattrs.size(); i++) {
            writeXattr(m, new Mutation.SetXattr(m.reads.mountName, inode, xattrs.get(i).name(), xattrs.get(i).value(),
                    Mutation.XattrMode.ANY), xattrs.subList(0, i), m.txn::put);
            writeDentry(m, directory.parent(), directory.name(), inode, body, m.txn::put);
            m.event(WatchEvent.Kind.CHANGED, inode, null, inode);
        }
    }

    private static MutationResult put(MountChanges m, Mutation.SetXattr s, SiblingFiles.File file, RunWriter xattrs,
            RunWriter dentries) {
        List<Xattr> stored = file.xattrs == null ? m.reads.storedXattrs(s.inode()) : file.xattrs;
        writeXattr(m, s, stored, xattrs::add);
        stored.removeIf(xattr -> xattr.name().equals(s.name()));
        stored.add(new Xattr(s.name(), s.value()));
        file.xattrs = stored;
        file.body = touched(m, file.body, true);
        writeDentry(m, file.parent, file.name, s.inode(), file.body, dentries::add);
        return new MutationResult(0,
                new Entry(file.parent, file.name, NamespaceReads.fileAttributes(s.inode(), file.body, 1, 0)), null,
                false);
    }

    private static MutationResult put(MountChanges m, Mutation.SetXattr s) {
        FoundInode found = require(m, s.inode());
        InodeBody body = body(m, found);
        writeXattr(m, s, body.hasXattrs() ? m.reads.storedXattrs(s.inode()) : List.of(), m.txn::put);
        return changed(m, s.inode(), s.name(), found, body, true);
    }

    /** @param stored all extended attributes that the inode has */
    private static void writeXattr(MountChanges m, Mutation.SetXattr s, List<Xattr> stored,
            BiConsumer<byte[], byte[]> rows) {
        byte[] before = null;
        for (Xattr xattr : stored) {
            before = xattr.name().equals(s.name()) ? xattr.value() : before;
        }
        boolean exists = before != null;
        if (exists && s.mode() == Mutation.XattrMode.CREATE) {
            throw new NamespaceException(Reason.ALREADY_EXISTS,
                    "inode " + s.inode() + " of mount " + m.reads.mountName + " already has an extended attribute "
                            + s.name());
        }
        if (!exists && s.mode() == Mutation.XattrMode.REPLACE) {
            throw m.reads.noXattr(s.inode(), s.name());
        }
        checkRoom(m, s, stored);
        rows.accept(Keys.xattr(m.mount, s.inode(), s.name()), new XattrRecord(s.value()).encode());
        IndexEntries.changed(m, s.inode(), s.name(), before, s.value());
    }

    private static void writeDentry(MountChanges m, long parent, FileName name, long inode, InodeBody body,
            BiConsumer<byte[], byte[]> rows) {
        DirectoryDigests.attributesWritten(m, parent, body);
        rows.accept(Keys.dentry(m.mount, parent, name), new DentryRecord.Embedded(inode, body).encode(parent));
        m.event(WatchEvent.Kind.CHANGED, parent, name, inode);
    }

    private static void checkRoom(MountChanges m, Mutation.SetXattr s, List<Xattr> stored) {
        int count = 1;
        long bytes = s.name().length() + s.value().length;
        for (Xattr other : stored) {
            if (!other.name().equals(s.name())) {
                count++;
                bytes += other.name().length() + other.value().length;
            }
        }
        if (count > NamespaceLimits.MAX_XATTRS) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "cannot set the extended attribute: inode " + s.inode() + " of mount " + m.reads.mountName
                            + " would have " + count + " extended attributes; the limit is "
                            + NamespaceLimits.MAX_XATTRS);
        }
        if (bytes > NamespaceLimits.MAX_XATTRS_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "cannot set the extended attribute: inode " + s.inode() + " of mount " + m.reads.mountName
                            + " would have " + bytes + " bytes of extended attributes; the limit is "
                            + NamespaceLimits.MAX_XATTRS_BYTES + " bytes");
        }
    }

    public static MutationResult remove(MountChanges m, Mutation.RemoveXattr r) {
        FoundInode found = require(m, r.inode());
        byte[] key = Keys.xattr(m.mount, r.inode(), r.name());
        byte[] before = m.txn.get(key);
        if (before == null) {
            throw m.reads.noXattr(r.inode(), r.name());
        }
        m.txn.delete(key);
        IndexEntries.changed(m, r.inode(), r.name(), value(key, before), null);
        return changed(m, r.inode(), r.name(), found, !m.reads.storedXattrs(r.inode()).isEmpty());
    }

    private static byte[] value(byte[] key, byte[] row) {
        return NamespaceReads.decoded(key, row, XattrRecord::decode).value();
    }

    private static FoundInode require(MountChanges m, long inode) {
        FoundInode found = m.reads.inode(inode);
        if (found == null) {
            throw m.reads.noInode(inode);
        }
        return found;
    }

    /** @param has whether the inode has extended attributes now */
    private static MutationResult changed(MountChanges m, long inode, XattrName name, FoundInode found, boolean has) {
        return changed(m, inode, name, found, body(m, found), has);
    }

    private static InodeBody body(MountChanges m, FoundInode found) {
        return switch (found.record()) {
            case InodeRecord.Located at ->
                ((DentryRecord.Embedded) m.reads.requireDentry(at.parent(), at.name()).record()).body();
            case InodeRecord.Whole whole -> whole.body();
        };
    }

    private static MutationResult changed(MountChanges m, long inode, XattrName name, FoundInode found, InodeBody body,
            boolean has) {
        boolean directory = switch (found.record()) {
            case InodeRecord.Located at -> {
                writeDentry(m, at.parent(), at.name(), inode, touched(m, body, has), m.txn::put);
                if (PosixAcl.isAcl(name)) {
                    m.accessChanged(inode, at, body);
                }
                yield body.isDirectory();
            }
            case InodeRecord.Whole whole -> {
                m.txn.put(Keys.inode(m.mount, inode),
                        new InodeRecord.Whole(touched(m, whole.body(), has), whole.links(), whole.home()).encode());
                if (PosixAcl.isAcl(name)) {
                    m.pathsChanged(inode, whole.body().type());
                }
                FirstNames.attributesChanged(m, inode, found.version());
                yield whole.body().isDirectory();
            }
        };
        if (directory) {
            new Effects(m).status(inode).write();
            m.event(WatchEvent.Kind.CHANGED, inode, null, inode);
        }
        return new MutationResult(0,
                found.record() instanceof InodeRecord.Located ? m.reads.entryOf(inode, found) : m.reads.entryOf(inode),
                null, false);
    }

    private static InodeBody touched(MountChanges m, InodeBody body, boolean has) {
        return (body.isDirectory() ? body : m.touched(body)).withXattrs(has);
    }

    /** All attributes of an inode that goes. */
    static void removeAll(MountChanges m, long inode, InodeBody body) {
        if (body.hasXattrs()) {
            for (Xattr xattr : m.reads.storedXattrs(inode)) {
                m.txn.delete(Keys.xattr(m.mount, inode, xattr.name()));
                IndexEntries.changed(m, inode, xattr.name(), xattr.value(), null);
            }
        }
    }
}
