package io.nokv.load.tree;

import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.api.Xattr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Plans the mutations that create or update one entry, for {@link TreeWriter} and {@link TreeInserter}. It belongs to one thread. */
final class EntryPlanner {
    /** The attributes of a directory that the source only implies by the paths below it. */
    static final NewInode IMPLIED_DIRECTORY = NewInode.directory(0755).withCreator(Creator.NONE);

    final StepBatch batch;
    private final String mount;
    private final TreeSource source;
    private final ScanRecord scan;
    private final long nowNs;

    EntryPlanner(String mount, TreeSource source, ScanRecord scan, StepBatch batch, long nowNs) {
        this.mount = mount;
        this.source = source;
        this.scan = scan;
        this.batch = batch;
        this.nowNs = nowNs;
    }

    /** Creates an entry that is not a directory, and returns its inode for further steps. */
    long create(Directory parent, FileName name, PathEntry entry) {
        long inode = batch.add(new Mutation.Create(mount, parent.inode, name, entry.newInode(nowNs)), entry);
        boolean hasContent = entry.content != null;
        inode = writeContent(inode, entry, entry.initialSize());
        // Setting an extended attribute or the content changes ctime.
        if ((writeXattrs(inode, entry, List.of()) || hasContent) && entry.has(EntryField.CTIME)) {
            setCtime(inode, entry.get(EntryField.CTIME, 0), entry);
        }
        parent.changed = true;
        return inode;
    }

    /**
     * Creates a directory. Its extended attributes follow in {@link #completeNew}, because a default ACL would affect its entries.
     *
     * @param cause the entry that an error is attributed to, or null
     */
    void createDirectory(Directory directory, @Nullable PathEntry cause) {
        batch.create(directory, creationOf(directory), cause);
    }

    /** Sets the access ACL of a new directory at once, because its mode alone may show its entries to more users. */
    void protect(Directory directory) {
        for (Xattr xattr : directory.entry == null ? List.<Xattr>of() : directory.entry.xattrs) {
            if (xattr.name().equals(PosixAcl.ACCESS)) {
                batch.add(new Mutation.SetXattr(mount, directory.inode, xattr.name(), xattr.value(),
                        Mutation.XattrMode.ANY), directory.entry);
            }
        }
    }

    /** Returns the step that creates a directory, and notes that its parent changes. */
    Mutation.Create creationOf(Directory directory) {
        Directory parent = requireNonNull(directory.parent);
        NewInode inode = directory.entry == null
                ? IMPLIED_DIRECTORY.withFacts(scan.claim(PathEntry.NO_FACTS, true))
                : directory.entry.newInode(nowNs);
        parent.changed = true;
        return new Mutation.Create(mount, parent.inode, TreePaths.lastName(directory.path), inode);
    }

    /** Completes a new directory whose entries are all planned. */
    void completeNew(Directory directory, PathEntry entry) {
        if (writeXattrs(directory.inode, entry, List.of()) || directory.changed) {
            restoreTimes(directory.inode, entry);
        }
    }

    /** Sets the times that other steps have changed, if the entry gives them. */
    void restoreTimes(long inode, PathEntry entry) {
        if (entry.has(EntryField.MTIME) || entry.has(EntryField.CTIME)) {
            batch.add(new Mutation.SetAttr(mount, inode, null, null, null, null, given(entry, EntryField.ATIME),
                    given(entry, EntryField.MTIME), given(entry, EntryField.CTIME)), entry);
        }
    }

    void setCtime(long inode, long ctimeNs, @Nullable PathEntry cause) {
        batch.add(new Mutation.SetAttr(mount, inode, null, null, null, null, null, null, ctimeNs), cause);
    }

    /** Removes the references of a file whose bytes have changed in the source. */
    void clearContent(long inode, long size, PathEntry entry) {
        batch.add(
                new Mutation.WriteContent(mount, inode, new ContentChange.Replace(Content.none(size)), entry.mtimeNs()),
                entry);
    }

    /** Writes the entry's content, and returns the inode for further steps. A file with very many extents takes several transactions. */
    long writeContent(long inode, PathEntry entry, long storedSize) {
        long file = inode;
        for (ContentChange change : entry.contentChanges(storedSize)) {
            batch.add(new Mutation.WriteContent(mount, file, change, entry.mtimeNs()), entry);
            if (change.added().size() == Content.MAX_EXTENTS) {
                file = batch.commitAndResolve(file);
            }
        }
        return file;
    }

    /** Adds a further name to a file. */
    void link(Directory parent, FileName name, long inode, PathEntry entry) {
        batch.add(new Mutation.Link(mount, inode, parent.inode, name), entry);
        if (entry.has(EntryField.CTIME)) {
            setCtime(inode, entry.get(EntryField.CTIME, 0), entry);
        }
        parent.changed = true;
    }

    /** Removes the name of a file, in the transaction that writes its replacement. */
    void unlink(Directory parent, FileName name, @Nullable PathEntry replacement) {
        batch.add(new Mutation.Unlink(mount, parent.inode, name), replacement);
    }

    /** Returns whether a field that the entry gives has another stored value. The access and change times are not compared. */
    static boolean differs(PathEntry entry, Attributes stored) {
        long uid = Integer.toUnsignedLong(stored.uid());
        long gid = Integer.toUnsignedLong(stored.gid());
        return entry.get(EntryField.MODE, stored.mode()) != stored.mode() || entry.get(EntryField.UID, uid) != uid
                || entry.get(EntryField.GID, gid) != gid
                || entry.get(EntryField.MTIME, stored.mtimeNs()) != stored.mtimeNs()
                || (stored.target() == null && entry.get(EntryField.SIZE, stored.size()) != stored.size());
    }

    /** Sets the fields that the entry gives. */
    void setAttributes(Attributes stored, PathEntry entry) {
        long inode = stored.inode();
        SourceFacts facts = entry.factsOver(stored);
        // Facts, even empty ones, show the server that a private mode is a copy and no request for privacy.
        boolean narrows = !Creator.isPrivateMode(stored.mode())
                && Creator.isPrivateMode((int) entry.get(EntryField.MODE, stored.mode()));
        Mutation.SetAttr step = new Mutation.SetAttr(mount, inode, narrow(entry, EntryField.MODE),
                narrow(entry, EntryField.UID), narrow(entry, EntryField.GID),
                entry.target == null ? given(entry, EntryField.SIZE) : null, given(entry, EntryField.ATIME),
                given(entry, EntryField.MTIME), given(entry, EntryField.CTIME))
                .withFacts(facts.isEmpty() && !narrows ? null : facts);
        if (!step.equals(new Mutation.SetAttr(mount, inode, null, null, null, null, null, null, null))) {
            batch.add(step, entry);
        }
    }

    private static @Nullable Long given(PathEntry entry, EntryField field) {
        return entry.has(field) ? entry.get(field, 0) : null;
    }

    private static @Nullable Integer narrow(PathEntry entry, EntryField field) {
        return entry.has(field) ? (int) entry.get(field, 0) : null;
    }

    /** Writes the unchanged attributes again that the server removes when the bytes change. */
    void renewUploadHeaders(long inode, PathEntry entry, List<Xattr> stored) {
        for (Xattr xattr : entry.xattrs) {
            if ((UploadHeaders.describesBytes(xattr.name()) || UploadHeaders.isDigest(xattr.name()))
                    && stored.contains(xattr)) {
                batch.add(new Mutation.SetXattr(mount, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY),
                        entry);
            }
        }
    }

    /** Writes the extended attributes that differ from the stored ones, and returns whether any did. */
    boolean writeXattrs(long inode, PathEntry entry, List<Xattr> stored) {
        if (stored.isEmpty() && entry.xattrs.isEmpty()) {
            return false;
        }
        boolean changed = false;
        List<Xattr> wanted = EntryAcls.xattrsOver(entry, stored);
        boolean isListed = entry.listsXattrs || entry.hasOnlyAcl;
        List<Xattr> labels = isListed ? ImportedXattrs.labels(stored) : stored;
        for (Xattr old : stored) {
            if ((entry.hasAllXattrs || (isListed && !labels.contains(old) && !ImportedXattrs.isLog(old))
                    || source.managedXattrs().contains(old.name()))
                    && wanted.stream().noneMatch(kept -> kept.name().equals(old.name()))) {
                batch.add(new Mutation.RemoveXattr(mount, inode, old.name()), entry);
                changed = true;
            }
        }
        for (Xattr xattr : wanted) {
            if (!stored.contains(xattr)) {
                batch.add(new Mutation.SetXattr(mount, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY),
                        entry);
                changed = true;
            }
        }
        return changed;
    }
}
