package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.LinkNameRecord;

/**
 * Rename. A parent or the source missing: NOT_FOUND; a parent of another type: NOT_A_DIRECTORY; then, in this order:
 *
 * <pre>
 * a subtree is to move, source is none     NOT_A_DIRECTORY
 * NO_REPLACE and target present            ALREADY_EXISTS
 * EXCHANGE and target missing              NOT_FOUND
 * source and target are the same inode     nothing happens
 * a directory would come below itself      INTO_ITSELF
 * REPLACE, directory over other            NOT_A_DIRECTORY
 * REPLACE, other over directory            IS_A_DIRECTORY
 * REPLACE, over a directory with entries   NOT_EMPTY
 * </pre>
 *
 * {@link MoveCheck} keeps concurrent moves of directories from making a cycle.
        */
final class RenamePrimitive {
    private RenamePrimitive() {}

    /** @param subtree whether only a directory may move */
    static MutationResult apply(MountChanges m, Mutation.Rename r, boolean subtree) {
        DirectoryState source = m.reads.requireDirectory(r.fromParent()).state();
        DirectoryState target = r.toParent() == r.fromParent()
                ? source
                : m.reads.requireDirectory(r.toParent()).state();
        Found from = m.reads.requireDentry(r.fromParent(), r.fromName());
        if (subtree && !from.isDirectory()) {
            throw new NamespaceException(Reason.NOT_A_DIRECTORY,
                    "cannot rename entry " + r.fromName() + " of directory " + r.fromParent() + " of mount "
                            + m.reads.mountName + " as a subtree: it is not a directory");
        }
        Found to = m.reads.dentry(r.toParent(), r.toName());
        if (r.mode() == RenameMode.NO_REPLACE && to != null) {
            throw CreatePrimitive.exists(m, r.toParent(), r.toName());
        }
        if (r.mode() == RenameMode.EXCHANGE && to == null) {
            throw m.reads.noEntry(r.toParent(), r.toName());
        }
        if (to != null && to.inode() == from.inode()) {
            return nothing(m, r, from, to);
        }
        if (from.isDirectory() && r.fromParent() != r.toParent()) {
            MoveCheck.run(m, from.inode(), from.parent(), r.toParent());
        }
        Effects effects = new Effects(m);
        if (r.mode() == RenameMode.EXCHANGE) {
            return exchange(m, effects, from, to);
        }
        Entry replaced = null;
        boolean inodeRemoved = false;
        if (to != null) {
            checkKinds(m, from, to);
            replaced = m.reads.entry(to);
            inodeRemoved = remove(m, effects, to);
        }
        m.txn.delete(Keys.dentry(m.mount, from.parent(), from.name()));
        move(m, effects, from, r.toParent(), r.toName(), to == null, true);
        went(m, from, r.toParent(), r.toName());
        came(m, from, r.toParent(), r.toName());
        effects.knowing(r.fromParent(), source).knowing(r.toParent(), target).write();
        return new MutationResult(0, m.reads.lookup(r.toParent(), r.toName()), replaced, inodeRemoved);
    }

    /**
     * Two names of one inode. What the answer shows is checked at commit, so that it belongs to the same moment as the
     * other steps of a transaction; of a directory its name, whose counters others may move on.
     */
    private static MutationResult nothing(MountChanges m, Mutation.Rename r, Found from, Found to) {
        m.txn.check(Keys.dentry(m.mount, from.parent(), from.name()));
        m.txn.check(Keys.dentry(m.mount, to.parent(), to.name()));
        if (to.record() instanceof DentryRecord.Remote) {
            m.txn.check(Keys.inode(m.mount, to.inode()));
        }
        Entry other = r.mode() == RenameMode.EXCHANGE ? m.reads.entry(from) : null;
        return new MutationResult(0, m.reads.entry(to), other, false);
    }

    private static MutationResult exchange(MountChanges m, Effects effects, Found from, Found to) {
        if (to.isDirectory() && from.parent() != to.parent()) {
            MoveCheck.run(m, to.inode(), to.parent(), from.parent());
        }
        move(m, effects, from, to.parent(), to.name(), false, true);
        move(m, effects, to, from.parent(), from.name(), false, true);
        // Both names are free before they are taken, for whoever repeats this.
        went(m, from, to.parent(), to.name());
        went(m, to, from.parent(), from.name());
        came(m, from, to.parent(), to.name());
        came(m, to, from.parent(), from.name());
        effects.write();
        return new MutationResult(0, m.reads.lookup(to.parent(), to.name()), m.reads.lookup(from.parent(), from.name()),
                false);
    }

    private static void checkKinds(MountChanges m, Found from, Found to) {
        if (from.isDirectory() && !to.isDirectory()) {
            throw new NamespaceException(Reason.NOT_A_DIRECTORY, "entry " + to.name() + " of directory " + to.parent()
                    + " of mount " + m.reads.mountName + " is not a directory and cannot be replaced by one");
        }
        if (!from.isDirectory() && to.isDirectory()) {
            throw new NamespaceException(Reason.IS_A_DIRECTORY, "entry " + to.name() + " of directory " + to.parent()
                    + " of mount " + m.reads.mountName + " is a directory and can only be replaced by a directory");
        }
    }

    /** Takes the target away; its dentry is replaced afterwards. Whether an inode went. */
    private static boolean remove(MountChanges m, Effects effects, Found to) {
        effects.entries(to.parent(), -1, to.isDirectory());
        DirectoryDigests.nameRemoved(m, to);
        boolean gone = true;
        if (to.isDirectory()) {
            Removal.ofDirectory(m, effects, to);
        } else {
            gone = Removal.ofName(m, effects, to);
        }
        m.event(WatchEvent.Kind.REMOVED, to.parent(), to.name(), to.inode());
        return gone;
    }

    /** Moves an entry under its name into a directory that lacks the name. Its times stay. The caller removes the old dentry. */
    static void relocate(MountChanges m, Effects effects, Found moved, long toParent) {
        if (moved.isDirectory()) {
            MoveCheck.run(m, moved.inode(), moved.parent(), toParent);
        }
        move(m, effects, moved, toParent, moved.name(), true, false);
    }

    /**
     * Gives {@code moved} its new place, and counts it there and no longer in the old one.
     *
     * @param touches whether its ctime changes
     */
    private static void move(MountChanges m, Effects effects, Found moved, long toParent, FileName toName,
            boolean mustBeAbsent, boolean touches) {
        long inode = moved.inode();
        m.pathsChanged(inode, moved.record().type());
        DirectoryDigests.nameRemoved(m, moved);
        effects.entries(moved.parent(), -1, moved.isDirectory()).entries(toParent, 1, moved.isDirectory());
        DentryRecord dentry = switch (moved.record()) {
            case DentryRecord.Embedded e -> {
                InodeBody body = touches
                        ? m.withNewName(e.body().isDirectory() ? e.body().rewritten() : m.touched(e.body()))
                        : e.body().rewritten();
                effects.discharge(moved.parent(), body).charge(toParent, body);
                if (body.isDirectory()) {
                    moveDirectory(m, effects, moved, toParent, touches);
                }
                m.txn.put(Keys.inode(m.mount, inode), InodeRecord.Located.of(toParent, toName, body).encode());
                yield new DentryRecord.Embedded(inode, body);
            }
            case DentryRecord.Remote remote -> {
                moveLink(m, effects, moved, toParent, toName, touches);
                yield remote;
            }
        };
        byte[] key = Keys.dentry(m.mount, toParent, toName);
        if (mustBeAbsent) {
            m.txn.insert(key, dentry.encode(toParent));
        } else {
            m.txn.put(key, dentry.encode(toParent));
        }
    }

    private static void went(MountChanges m, Found moved, long toParent, FileName toName) {
        m.renamed(WatchEvent.Kind.RENAMED_FROM, moved.parent(), moved.name(), moved.inode(), toParent, toName);
    }

    private static void came(MountChanges m, Found moved, long toParent, FileName toName) {
        m.renamed(WatchEvent.Kind.RENAMED_TO, toParent, toName, moved.inode(), moved.parent(), moved.name());
    }

    private static void moveDirectory(MountChanges m, Effects effects, Found moved, long toParent, boolean touches) {
        if (touches) {
            effects.status(moved.inode());
        }
        m.event(WatchEvent.Kind.CHANGED, moved.inode(), null, moved.inode());
        if (moved.parent() != toParent) {
            m.changes.totals.setParent(m.mount, moved.inode(), toParent);
            boolean crosses = m.crossesScopes(moved.parent(), toParent);
            if (crosses) {
                SubtreeUsage.move(m, effects, moved.inode(), moved.parent(), toParent);
            }
            m.directoryMoved(crosses || AuthorityFence.isCrossed(m, moved.inode(), moved.parent(), toParent));
        }
    }

    private static void moveLink(MountChanges m, Effects effects, Found moved, long toParent, FileName toName,
            boolean touches) {
        long inode = moved.inode();
        NamespaceReads.FoundInode found = m.reads.requireWhole(inode);
        InodeRecord.Whole before = (InodeRecord.Whole) found.record();
        m.txn.delete(Keys.linkName(m.mount, inode, moved.parent(), moved.name()));
        LinkedScopes.afterNameRemoved(m, effects, inode, before, moved.parent());
        LinkedScopes.beforeNameAdded(m, effects, inode, before, toParent);
        m.txn.insert(Keys.linkName(m.mount, inode, toParent, toName), LinkNameRecord.encode());
        InodeBody body = touches ? m.withNewName(m.touched(before.body())) : before.body().rewritten();
        long home = Removal.isHomeWithout(m, inode, before.home(), moved.parent()) ? before.home() : toParent;
        m.txn.put(Keys.inode(m.mount, inode), new InodeRecord.Whole(body, before.links(), home).encode());
        if (home != before.home()) {
            effects.chargeLinked(before.home(), body, -1).chargeLinked(home, body, 1);
        }
        FirstNames.namesChanged(m, inode, found.version(),
                new RowKey.LinkName(m.mount, inode, moved.parent(), moved.name()),
                new RowKey.LinkName(m.mount, inode, toParent, toName));
    }

}
