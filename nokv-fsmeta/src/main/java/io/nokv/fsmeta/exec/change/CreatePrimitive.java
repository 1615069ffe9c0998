package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundDirectory;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.record.settings.MountRestoreRecord;
import io.nokv.fsmeta.txn.RunWriter;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Create. Parent missing: NOT_FOUND; parent of another type: NOT_A_DIRECTORY; name present: ALREADY_EXISTS. Writes the
 * dentry and the I row, for a directory its S row; adds to the parent's S row and to usage. Reads nothing that another
 * create in the same directory would change under it.
 */
public final class CreatePrimitive {
    private static final int SETGID = 02000;
    /** From this many names on, one scan of their range costs less than a lookup of each. */
    private static final int MIN_SCANNED_NAMES = 32;

    /** The destinations of the rows of new entries. */
    private record Rows(BiConsumer<byte[], byte[]> dentries, BiConsumer<byte[], byte[]> inodes,
            BiConsumer<byte[], byte[]> xattrs) {}

    private CreatePrimitive() {}

    public static MutationResult apply(MountChanges m, Mutation.Create c) {
        FoundDirectory parent = m.reads.requireDirectory(c.parent());
        requireFree(m, c, parent);
        Effects effects = new Effects(m).knowing(c.parent(), parent.state());
        BiConsumer<byte[], byte[]> insert = m.txn::insert;
        MutationResult result = create(m, NewFile.of(c), parent, effects, new Rows(insert, insert, insert));
        effects.write();
        return result;
    }

    /**
     * Creates files in one directory, and updates its counters once. Ascending names and numbers are written as runs.
     *
     * @throws ArithmeticException if the sum of the sizes overflows
     */
    static List<MutationResult> applyAll(MountChanges m, List<NewFile> files) {
        long directory = files.getFirst().create().parent();
        FoundDirectory parent = m.reads.requireDirectory(directory);
        Effects effects = new Effects(m).knowing(directory, parent.state());
        boolean areFree = areFreeByRange(m, files);
        RunWriter dentries = RunWriter.ofInserts(m.txn);
        RunWriter inodes = RunWriter.ofInserts(m.txn);
        RunWriter xattrs = RunWriter.ofInserts(m.txn);
        Rows rows = new Rows(dentries::add, inodes::add, xattrs::add);
        List<MutationResult> results = new ArrayList<>(files.size());
        long bytes = 0;
        for (NewFile file : files) {
            Mutation.Create create = file.create();
            // The checks for a used name or number must see the earlier rows, unless those are all lower.
            Entry last = results.isEmpty() ? null : results.getLast().entry();
            if (!areFree) {
                if (last != null && create.name().compareTo(last.name()) <= 0) {
                    dentries.flush();
                }
                requireFree(m, create, parent);
            }
            if (last != null && create.inode().number() != 0 && create.inode().number() <= last.inode()) {
                inodes.flush();
            }
            MutationResult result = create(m, file, parent, effects, rows);
            results.add(result);
            bytes = Math.addExact(bytes, result.entry().attributes().size());
            if (create.inode().number() == 0) {
                // A cluster must not claim this number again after a change of leader.
                parent = new FoundDirectory(parent.state().withNextInodeAtLeast(result.entry().inode() + 1), 0);
            }
        }
        dentries.flush();
        inodes.flush();
        xattrs.flush();
        effects.write();
        return results;
    }

    /** Returns true if the names ascend, and one scan shows no entry from the first to the last. A cluster has prefetched the names instead. */
    private static boolean areFreeByRange(MountChanges m, List<NewFile> files) {
        if (files.size() < MIN_SCANNED_NAMES || m.txn.remote() != null) {
            return false;
        }
        for (int i = 1; i < files.size(); i++) {
            if (files.get(i).create().name().compareTo(files.get(i - 1).create().name()) <= 0) {
                return false;
            }
        }
        Mutation.Create first = files.getFirst().create();
        try (View.Rows entries = m.txn.scan(Keys.dentry(m.mount, first.parent(), first.name()),
                Bytes.successor(Keys.dentry(m.mount, first.parent(), files.getLast().create().name())), false)) {
            return !entries.next();
        }
    }

    private static void requireFree(MountChanges m, Mutation.Create c, FoundDirectory parent) {
        if (m.hasEntry(c.parent(), parent, c.name())) {
            throw exists(m, c.parent(), c.name());
        }
    }

    private static MutationResult create(MountChanges m, NewFile file, FoundDirectory parent, Effects effects,
            Rows rows) {
        Mutation.Create c = file.create();
        ContentRecord content = file.content();
        NewInode n = c.inode().inheritsGroup() ? inherited(m, c.parent(), c.inode()) : c.inode();
        boolean directory = n.type() == FileType.DIRECTORY;
        long kept = c.inode().number();
        MountRestoreRecord restore = kept == 0 ? null : m.keepInode(directory, kept);
        long inode = restore == null ? m.newInode(directory, c.parent(), parent.state()) : kept;
        InodeBody body = body(n, m.nowNs(), SetAttrPrimitive.storable(m, n.facts()))
                .withCreator(PrivateChanges.creatorOf(m, c));
        PrivateChanges.admit(m, body.type(), body.mode(), body.creator());
        IndexEntries.factsChanged(m, inode, SourceFacts.NONE, body.facts());
        if (content != null) {
            body = body.withContent(ContentPrimitive.create(m, inode, content));
        }
        if (!file.xattrs().isEmpty()) {
            body = body.withXattrs(true);
        }
        rows.dentries.accept(Keys.dentry(m.mount, c.parent(), c.name()),
                new DentryRecord.Embedded(inode, body).encode(c.parent()));
        rows.inodes.accept(Keys.inode(m.mount, inode), InodeRecord.Located.of(c.parent(), c.name(), body).encode());
        effects.entries(c.parent(), 1, directory).charge(c.parent(), body).digest(c.parent(),
                DirectoryDigests.ofNew(m, c.name(), body));
        if (Inodes.isTrash(c.parent())) {
            // Full quotas are why trees are removed.
            effects.ownedAnyway(body);
        } else {
            effects.owned(null, body);
        }
        Attributes attributes;
        if (directory) {
            long mtime = n.times() == null ? m.nowNs() : n.times().mtimeNs();
            long ctime = n.times() == null ? m.nowNs() : n.times().ctimeNs();
            long next = restore == null ? m.changes.numbers.nextInode(inode) : inode + restore.fileEnd();
            DirectoryState state = new DirectoryState(0, 0, mtime, ctime, next, 0, 0);
            m.txn.insert(Keys.directory(m.mount, inode), state.encode());
            m.changes.totals.setParent(m.mount, inode, c.parent());
            m.emptyInStore(inode);
            attributes = NamespaceReads.directoryAttributes(inode, body, 0, new FoundDirectory(state, 0));
        } else {
            if (restore == null) {
                effects.numbered(c.parent(), inode);
            }
            attributes = NamespaceReads.fileAttributes(inode, body, 1, 0);
        }
        m.event(WatchEvent.Kind.CREATED, c.parent(), c.name(), inode);
        for (Xattr xattr : file.xattrs()) {
            rows.xattrs.accept(Keys.xattr(m.mount, inode, xattr.name()), new XattrRecord(xattr.value()).encode());
            IndexEntries.changed(m, inode, xattr.name(), null, xattr.value());
            m.event(WatchEvent.Kind.CHANGED, c.parent(), c.name(), inode);
        }
        return new MutationResult(0, new Entry(c.parent(), c.name(), attributes), null, false);
    }

    /** Returns those of the directories that have the setgid bit or a default ACL. It reads their rows in one batch. */
    public static List<Long> withDefaults(NamespaceReads reads, List<Long> directories) {
        List<Long> valid = directories.stream().filter(inode -> inode > 0 && Inodes.mayBeDirectory(inode)).toList();
        List<byte[]> keys = new ArrayList<>();
        for (long directory : valid) {
            keys.add(Keys.inode(reads.mount, directory));
            keys.add(Keys.xattr(reads.mount, directory, PosixAcl.DEFAULT));
        }
        List<byte[]> rows = keys.isEmpty() ? List.of() : reads.view.multiGet(keys);
        List<Long> found = new ArrayList<>();
        for (int i = 0; i < valid.size(); i++) {
            byte[] row = rows.get(2 * i);
            if (row != null) {
                var inode = new NamespaceReads.FoundInode(
                        NamespaceReads.decoded(keys.get(2 * i), row, InodeRecord::decode), 0);
                if (rows.get(2 * i + 1) != null || (reads.accessAttributes(valid.get(i), inode).mode() & SETGID) != 0) {
                    found.add(valid.get(i));
                }
            }
        }
        return found;
    }

    /** As Linux gives them in a directory with the setgid bit. */
    static NewInode inherited(MountChanges m, long parent, NewInode n) {
        Attributes from = m.checkedAttributes(parent);
        if ((from.mode() & SETGID) == 0) {
            return n;
        }
        int mode = n.type() == FileType.DIRECTORY ? n.mode() | SETGID : n.mode();
        return new NewInode(n.type(), mode, n.uid(), from.gid(), n.size(), n.rdev(), n.times(), n.target())
                .withFacts(n.facts().after(false, false, from.gid() != n.gid())).withCreator(n.creator());
    }

    public static NamespaceException exists(MountChanges m, long parent, io.nokv.fsmeta.api.FileName name) {
        return new NamespaceException(Reason.ALREADY_EXISTS,
                "directory " + parent + " of mount " + m.reads.mountName + " already has an entry " + name);
    }

    private static InodeBody body(NewInode n, long nowNs, SourceFacts facts) {
        boolean directory = n.type() == FileType.DIRECTORY;
        long size = n.target() == null ? n.size() : n.target().length;
        // Interfaces such as stat need a number for an unknown atime.
        long atime = n.times() == null ? nowNs : facts.lacksAtime() ? n.times().mtimeNs() : n.times().atimeNs();
        long mtime = directory ? 0 : n.times() == null ? nowNs : n.times().mtimeNs();
        long ctime = directory ? 0 : n.times() == null ? nowNs : n.times().ctimeNs();
        byte[] target = n.target() == null ? null : n.target().clone();
        return new InodeBody(n.type(), n.mode(), n.uid(), n.gid(), size, n.rdev(), atime, mtime, ctime, nowNs, target,
                false, false, facts, 0);
    }
}
