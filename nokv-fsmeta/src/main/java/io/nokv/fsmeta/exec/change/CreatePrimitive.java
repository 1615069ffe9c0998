package io.nokv.fsmeta.exec.change;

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
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundDirectory;
import io.nokv.fsmeta.record.ContentRecord;
import io.nokv.fsmeta.record.DentryRecord;
import io.nokv.fsmeta.record.DirectoryState;
import io.nokv.fsmeta.record.InodeBody;
import io.nokv.fsmeta.record.InodeRecord;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MountRestoreRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Create. Parent missing: NOT_FOUND; parent of another type: NOT_A_DIRECTORY; name present: ALREADY_EXISTS. Writes the
 * dentry and the I row, for a directory its S row; adds to the parent's S row and to usage. Reads nothing that another
 * create in the same directory would change under it.
 */
public final class CreatePrimitive {
    private static final int SETGID = 02000;

    private CreatePrimitive() {}

    public static MutationResult apply(MountChanges m, Mutation.Create c) {
        FoundDirectory parent = m.reads.requireDirectory(c.parent());
        Effects effects = new Effects(m).knowing(c.parent(), parent.state());
        MutationResult result = create(m, c, null, parent, effects);
        effects.write();
        return result;
    }

    /**
     * Creates files in one directory, and updates its counters once.
     *
     * @param contents returns the content of a new file, which has that size and no rows of extents, or null for none
     * @throws ArithmeticException if the sum of the sizes overflows
     */
    static List<MutationResult> applyAll(MountChanges m, List<Mutation.Create> creates,
            IntFunction<@Nullable ContentRecord> contents) {
        long directory = creates.getFirst().parent();
        FoundDirectory parent = m.reads.requireDirectory(directory);
        Effects effects = new Effects(m).knowing(directory, parent.state());
        List<MutationResult> results = new ArrayList<>(creates.size());
        long bytes = 0;
        for (Mutation.Create create : creates) {
            MutationResult result = create(m, create, contents.apply(results.size()), parent, effects);
            results.add(result);
            bytes = Math.addExact(bytes, result.entry().attributes().size());
            if (create.inode().number() == 0) {
                // A cluster must not claim this number again after a change of leader.
                parent = new FoundDirectory(parent.state().withNextInodeAtLeast(result.entry().inode() + 1), 0);
            }
        }
        effects.write();
        return results;
    }

    private static MutationResult create(MountChanges m, Mutation.Create c, @Nullable ContentRecord content,
            FoundDirectory parent, Effects effects) {
        if (m.hasEntry(c.parent(), parent, c.name())) {
            throw exists(m, c.parent(), c.name());
        }
        NewInode n = c.inode().inheritsGroup() ? inherited(m, c.parent(), c.inode()) : c.inode();
        boolean directory = n.type() == FileType.DIRECTORY;
        long kept = c.inode().number();
        MountRestoreRecord restore = kept == 0 ? null : m.keepInode(directory, kept);
        long inode = restore == null ? m.newInode(directory, c.parent(), parent.state()) : kept;
        InodeBody body = body(n, m.nowNs(), m.storable(n.facts()));
        IndexEntries.factsChanged(m, inode, SourceFacts.NONE, body.facts());
        if (content != null) {
            body = body.withContent(ContentPrimitive.create(m, inode, content));
        }
        m.txn.insert(Keys.dentry(m.mount, c.parent(), c.name()),
                new DentryRecord.Embedded(inode, body).encode(c.parent()));
        m.txn.insert(Keys.inode(m.mount, inode), InodeRecord.Located.of(c.parent(), c.name(), body).encode());
        effects.entries(c.parent(), 1, directory).charge(c.parent(), body);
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
        return new MutationResult(0, new Entry(c.parent(), c.name(), attributes), null, false);
    }

    /** As Linux gives them in a directory with the setgid bit. */
    static NewInode inherited(MountChanges m, long parent, NewInode n) {
        Attributes from = m.checkedAttributes(parent);
        if ((from.mode() & SETGID) == 0) {
            return n;
        }
        int mode = n.type() == FileType.DIRECTORY ? n.mode() | SETGID : n.mode();
        return new NewInode(n.type(), mode, n.uid(), from.gid(), n.size(), n.rdev(), n.times(), n.target())
                .withFacts(n.facts().after(false, false, from.gid() != n.gid()));
    }

    public static NamespaceException exists(MountChanges m, long parent, io.nokv.fsmeta.api.FileName name) {
        return new NamespaceException(Reason.ALREADY_EXISTS,
                "directory " + parent + " of mount " + m.reads.mountName + " already has an entry " + name);
    }

    private static InodeBody body(NewInode n, long nowNs, SourceFacts facts) {
        boolean directory = n.type() == FileType.DIRECTORY;
        long size = n.target() == null ? n.size() : n.target().length;
        long atime = n.times() == null ? nowNs : n.times().atimeNs();
        long mtime = directory ? 0 : n.times() == null ? nowNs : n.times().mtimeNs();
        long ctime = directory ? 0 : n.times() == null ? nowNs : n.times().ctimeNs();
        byte[] target = n.target() == null ? null : n.target().clone();
        return new InodeBody(n.type(), n.mode(), n.uid(), n.gid(), size, n.rdev(), atime, mtime, ctime, nowNs, target,
                false, false, facts, 0);
    }
}
