package io.nokv.server.load;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.list.PathEntry;
import io.nokv.load.list.PathField;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Plans the steps that create, update or remove one entry, and counts them. It belongs to one thread. */
final class EntryWriter {
    final StepBatch batch;
    private final MergeContext context;
    private final String mount;

    EntryWriter(MergeContext context) {
        this.context = context;
        this.mount = context.mount();
        this.batch = new StepBatch(context);
    }

    void create(Directory parent, FileName name, PathEntry entry) {
        long inode = batch.add(new Mutation.Create(mount, parent.inode, name, entry.newInode(context.nowNs())), entry);
        boolean hasContent = entry.content != null;
        inode = writeContent(inode, entry, entry.get(PathField.SIZE, 0));
        // Setting an extended attribute or the content changes ctime.
        if ((writeXattrs(inode, entry, List.of()) || hasContent) && entry.has(PathField.CTIME)) {
            setAttributes(inode, entry);
        }
        parent.changed = true;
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

    /** Removes a name. A directory goes to the trash with everything below it. */
    void remove(Directory parent, Entry stored) {
        long entries = 1;
        if (stored.attributes().isDirectory()) {
            DiskUsage usage = context.namespace().du(mount, stored.inode(), 0);
            entries = usage.files() + usage.directories();
            if (!context.options().dryRun()) {
                removeDirectory(stored);
            }
        } else {
            batch.add(new Mutation.Unlink(mount, parent.inode, stored.name()), null);
        }
        parent.changed = true;
        context.counters().addDeletion(parent.pathOf(stored.name()), entries);
    }

    private void removeDirectory(Entry stored) {
        try {
            context.namespace().apply(new Mutation.RemoveSubtree(mount, stored.parent(), stored.name()), null);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.UNSUPPORTED) {
                throw e;
            }
            // A user with a uid needs the permission for each entry, and cannot use the trash.
            TargetDirectory.removeEntries(context.namespace(), mount, stored.inode());
            context.namespace().apply(new Mutation.RemoveDir(mount, stored.parent(), stored.name()), null);
        }
    }

    /** Returns whether a field that the entry gives has another stored value. The access and change times are not compared. */
    static boolean differs(PathEntry entry, Attributes stored) {
        long uid = Integer.toUnsignedLong(stored.uid());
        long gid = Integer.toUnsignedLong(stored.gid());
        return entry.get(PathField.MODE, stored.mode()) != stored.mode() || entry.get(PathField.UID, uid) != uid
                || entry.get(PathField.GID, gid) != gid
                || entry.get(PathField.MTIME, stored.mtimeNs()) != stored.mtimeNs()
                || (stored.target() == null && entry.get(PathField.SIZE, stored.size()) != stored.size());
    }

    /** Sets the fields that the entry gives. */
    void setAttributes(long inode, PathEntry entry) {
        Mutation.SetAttr step = new Mutation.SetAttr(mount, inode, narrow(entry, PathField.MODE),
                narrow(entry, PathField.UID), narrow(entry, PathField.GID),
                entry.target == null ? given(entry, PathField.SIZE) : null, given(entry, PathField.ATIME),
                given(entry, PathField.MTIME), given(entry, PathField.CTIME));
        if (!step.equals(new Mutation.SetAttr(mount, inode, null, null, null, null, null, null, null))) {
            batch.add(step, entry);
        }
    }

    private static @Nullable Long given(PathEntry entry, PathField field) {
        return entry.has(field) ? entry.get(field, 0) : null;
    }

    private static @Nullable Integer narrow(PathEntry entry, PathField field) {
        return entry.has(field) ? (int) entry.get(field, 0) : null;
    }

    /** Writes the extended attributes that differ from the stored ones, and returns whether any did. */
    boolean writeXattrs(long inode, PathEntry entry, List<Xattr> stored) {
        boolean changed = false;
        for (Xattr old : stored) {
            if (context.removes(old.name())
                    && entry.xattrs.stream().noneMatch(kept -> kept.name().equals(old.name()))) {
                batch.add(new Mutation.RemoveXattr(mount, inode, old.name()), entry);
                changed = true;
            }
        }
        for (Xattr xattr : entry.xattrs) {
            if (!stored.contains(xattr)) {
                batch.add(new Mutation.SetXattr(mount, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY),
                        entry);
                changed = true;
            }
        }
        return changed;
    }

    /** Returns the stored extended attributes by inode. */
    Map<Long, List<Xattr>> readXattrs(List<Long> inodes) {
        Map<Long, List<Xattr>> xattrs = new HashMap<>();
        for (int done = 0; done < inodes.size();) {
            // A response may cover only the first inodes.
            for (List<Xattr> found : context.namespace().batchListXattrs(mount,
                    inodes.subList(done, Math.min(inodes.size(), done + Namespace.MAX_PAGE)), 0)) {
                xattrs.put(inodes.get(done++), found);
            }
        }
        return xattrs;
    }
}
