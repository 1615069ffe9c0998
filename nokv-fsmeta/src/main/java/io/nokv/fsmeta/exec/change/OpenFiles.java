package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.UnlinkedFile;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.session.OpenFileRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Open and Close, and what becomes of an open file that loses its last name: it moves to {@link Inodes#ORPHANS}, where it goes with its last
 * session.
 *
 * <p>Whoever opens a file checks its I row and increments its counter of openings; whoever takes its last name writes the one and checks the other.
 * So of two at once one runs again, and further openings of an open file do not conflict. The first opening creates the counter, and the last close deletes it.
 */
public final class OpenFiles {
    /** The number of former directories in the name of an unlinked file. The name has at most 255 bytes. */
    private static final int MAX_FORMER_DIRECTORIES = 10;

    private OpenFiles() {}

    static MutationResult open(MountChanges m, Mutation.Open o) {
        requireSession(m, o.session());
        Entry entry = m.reads.entryOf(o.inode());
        if (entry.attributes().type() == FileType.DIRECTORY) {
            throw new NamespaceException(Reason.IS_A_DIRECTORY,
                    "cannot open inode " + o.inode() + " of mount " + m.reads.mountName + ": it is a directory");
        }
        record(m, o.inode(), o.session());
        return new MutationResult(0, entry, null, false);
    }

    private static void record(MountChanges m, long inode, long session) {
        m.txn.check(Keys.inode(m.mount, inode));
        byte[] key = Keys.openFile(m.mount, inode, session);
        if (m.txn.get(key) == null) {
            long anchor = SessionFiles.add(m, inode, session);
            m.txn.put(key, new OpenFileRecord(Math.floorDiv(m.nowNs(), 1_000_000), anchor).encode());
            byte[] counter = Keys.openings(m.mount, inode);
            if (m.txn.get(counter) == null) {
                m.txn.insert(counter, OpenFileRecord.noOpenings());
            } else {
                m.txn.add(counter, List.of(OpenFileRecord.opening()));
            }
        } else {
            m.txn.check(key);
        }
    }

    /** Returns whether a file outlives its last name. After a restart it is opened in the recovery session, because a client may have it open. */
    static boolean outlivesName(MountChanges m, long inode, InodeBody body) {
        if (body.type() != FileType.FILE || !m.isRecovering()) {
            return isOpen(m, inode);
        }
        requireSession(m, Session.RECOVERY_ID);
        record(m, inode, Session.RECOVERY_ID);
        return true;
    }

    /** Its end conflicts with this transaction. */
    private static void requireSession(MountChanges m, long session) {
        if (!m.hasSession(session)) {
            throw noSession(m.reads, session);
        }
        m.txn.requireUnchanged(Topic.ofSession(m.mount, session), m.txn.version());
    }

    public static NamespaceException noSession(NamespaceReads reads, long session) {
        return new NamespaceException(Reason.SESSION_NOT_FOUND,
                "session " + session + " of mount " + reads.mountName + " has ended or does not exist");
    }

    static MutationResult close(MountChanges m, Mutation.Close c) {
        requireOpen(m, c.inode(), c.session());
        Entry entry = m.reads.entryOf(c.inode());
        return new MutationResult(0, entry, null, release(m, c.inode(), c.session()));
    }

    /** SESSION_NOT_FOUND, NOT_FOUND. Whoever closes the file meanwhile conflicts with this transaction. */
    public static void requireOpen(MountChanges m, long inode, long session) {
        requireSession(m, session);
        byte[] key = Keys.openFile(m.mount, inode, session);
        if (m.txn.get(key) == null) {
            throw new NamespaceException(Reason.NOT_FOUND, "session " + session + " of mount " + m.reads.mountName
                    + " does not have inode " + inode + " open");
        }
        m.txn.check(key);
    }

    /** Ends that a session has a file open; whether the file went. */
    public static boolean release(MountChanges m, long inode, long session) {
        byte[] key = Keys.openFile(m.mount, inode, session);
        long anchor = NamespaceReads.decoded(key, m.txn.get(key), OpenFileRecord::decode).anchor();
        m.txn.delete(key);
        m.txn.delete(Keys.sessionFile(m.mount, anchor, session, inode));
        LockRows.release(m, inode, session);
        m.txn.check(Keys.inode(m.mount, inode));
        FoundInode found = m.reads.inode(inode);
        if (found == null || !(found.record() instanceof InodeRecord.Located at) || at.parent() != Inodes.ORPHANS) {
            if (PrefixScan.firstKey(m.txn, Keys.openFiles(m.mount, inode)) == null) {
                dropCounter(m, inode);
            }
            return false;
        }
        if (isOpen(m, inode)) {
            return false;
        }
        Found dentry = m.reads.requireDentry(Inodes.ORPHANS, at.name());
        InodeBody body = ((DentryRecord.Embedded) dentry.record()).body();
        m.txn.delete(Keys.dentry(m.mount, Inodes.ORPHANS, at.name()));
        m.txn.delete(Keys.inode(m.mount, inode));
        XattrPrimitive.removeAll(m, inode, body);
        IndexEntries.factsChanged(m, inode, body.facts(), SourceFacts.NONE);
        ContentPrimitive.remove(m, inode, body);
        new Effects(m).entries(Inodes.ORPHANS, -1, false).discharge(Inodes.ORPHANS, body)
                .owned(body, null).write();
        return true;
    }

    /** Whether a session has the file open; that it is so still holds at the commit. */
    private static boolean isOpen(MountChanges m, long inode) {
        if (!m.hasSessions()) {
            return false;
        }
        byte[] open = PrefixScan.firstKey(m.txn, Keys.openFiles(m.mount, inode));
        if (open == null) {
            dropCounter(m, inode);
        } else {
            m.txn.check(open);
        }
        return open != null;
    }

    /** Deletes the counter of a file that is not open, and conflicts with a concurrent opening. Two concurrent closes may have left the counter. */
    private static void dropCounter(MountChanges m, long inode) {
        byte[] counter = Keys.openings(m.mount, inode);
        if (m.txn.get(counter) == null) {
            m.txn.check(counter);
        } else {
            m.txn.delete(counter);
        }
    }

    /** The file has no name from now on. It counts for the mount's quota, and for those of directories no more. */
    static void orphan(MountChanges m, Effects effects, long inode, long parent, InodeBody body) {
        FileName name = orphanName(m, inode, parent);
        m.txn.put(Keys.inode(m.mount, inode), new InodeRecord.Located(Inodes.ORPHANS, name).encode());
        m.txn.insert(Keys.dentry(m.mount, Inodes.ORPHANS, name),
                new DentryRecord.Embedded(inode, m.touched(body)).encode(Inodes.ORPHANS));
        effects.entries(Inodes.ORPHANS, 1, false).charge(Inodes.ORPHANS, body);
    }

    /** Returns "inode.parent.grandparent...". Grants need the ancestors, because the parent may be removed while the file is open. */
    private static FileName orphanName(MountChanges m, long inode, long parent) {
        StringBuilder name = new StringBuilder().append(inode);
        long directory = parent;
        for (int i = 0; i < MAX_FORMER_DIRECTORIES && directory != 0 && !Inodes.isTrash(directory); i++) {
            name.append('.').append(directory);
            directory = Inodes.isRoot(directory) ? 0 : m.changes.shared.ancestors.parentOf(m.reads, directory);
        }
        return FileName.of(name.toString());
    }

    /** Returns null unless the inode is an open file without a name. */
    public static UnlinkedFile unlinked(NamespaceReads reads, long inode) {
        FoundInode found = reads.inode(inode);
        if (found == null || !(found.record() instanceof InodeRecord.Located at) || at.parent() != Inodes.ORPHANS) {
            return null;
        }
        List<Long> sessions = new ArrayList<>();
        PrefixScan.forEach(reads.view, Keys.openFiles(reads.mount, inode),
                (key, _) -> sessions.add(((RowKey.OpenFile) RowKey.parse(key)).session()));
        return new UnlinkedFile(Stream.of(at.name().escaped().split("\\.")).skip(1).map(Long::valueOf).toList(),
                sessions);
    }

    /** Prepares a mount for its first session. */
    public static void prepare(MountChanges m) {
        if (m.hasSessions()) {
            return;
        }
        m.firstSession();
        RemoveSubtreePrimitive.makeRoot(m, Inodes.ORPHANS);
    }

    /** By inode and session. */
    public static List<OpenFile> list(NamespaceReads reads) {
        SortedMap<RowKey.OpenFile, OpenFileRecord> all = SessionFiles.all(reads.view, reads.mount);
        List<RowKey.OpenFile> keys = List.copyOf(all.keySet());
        List<Long> times = all.values().stream().map(OpenFileRecord::openedAtMillis).toList();
        List<Attributes> attributes = EntryBatch.attributes(reads,
                keys.stream().map(RowKey.OpenFile::inode).toList());
        List<OpenFile> files = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            Attributes a = attributes.get(i);
            if (a != null) {
                files.add(new OpenFile(a.inode(), keys.get(i).session(), times.get(i), a.linkCount(), a.size()));
            }
        }
        return files;
    }
}
