package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;

/** What goes with a name: used by unlink, rmdir and a rename that replaces. The dentry itself is the caller's. */
final class Removal {
    private Removal() {}

    /** Takes one name from a non-directory; true when the inode went with it. */
    static boolean ofName(MountChanges m, Effects effects, Found dentry) {
        m.pathsChanged(dentry.inode(), dentry.record().type());
        return switch (dentry.record()) {
            case DentryRecord.Embedded e -> {
                ofInode(m, effects.discharge(dentry.parent(), e.body()), e.inode(), dentry.parent(), e.body());
                yield true;
            }
            case DentryRecord.Remote r -> ofLink(m, effects, r.inode(), dentry.parent(), dentry.name());
        };
    }

    /** The last name went; whoever has the file open keeps the rest. */
    private static void ofInode(MountChanges m, Effects effects, long inode, long parent, InodeBody body) {
        if (OpenFiles.outlivesName(m, inode, body)) {
            OpenFiles.orphan(m, effects, inode, parent, body);
            return;
        }
        m.txn.delete(Keys.inode(m.mount, inode));
        XattrPrimitive.removeAll(m, inode, body);
        IndexEntries.factsChanged(m, inode, body.facts(), SourceFacts.NONE);
        ContentPrimitive.remove(m, inode, body);
        effects.owned(body, null);
    }

    private static boolean ofLink(MountChanges m, Effects effects, long inode, long parent, FileName name) {
        NamespaceReads.FoundInode found = m.reads.requireWhole(inode);
        InodeRecord.Whole before = (InodeRecord.Whole) found.record();
        m.txn.delete(Keys.linkName(m.mount, inode, parent, name));
        LinkedScopes.afterNameRemoved(m, effects, inode, before, parent);
        if (before.links() == 1) {
            ofInode(m, effects.chargeLinked(before.home(), before.body(), -1), inode, parent, before.body());
            return true;
        }
        InodeBody body = m.touched(before.body());
        long home = isHomeWithout(m, inode, before.home(), parent)
                ? before.home()
                : m.reads.firstName(inode).parent();
        m.txn.put(Keys.inode(m.mount, inode), new InodeRecord.Whole(body, before.links() - 1, home).encode());
        if (home != before.home()) {
            effects.chargeLinked(before.home(), body, -1).chargeLinked(home, body, 1);
        }
        FirstNames.namesChanged(m, inode, found.version(), new RowKey.LinkName(m.mount, inode, parent, name), null);
        return false;
    }

    /** Whether an inode charged in {@code home} stays there after a name in {@code lost} went. */
    static boolean isHomeWithout(MountChanges m, long inode, long home, long lost) {
        return home != lost || hasNameIn(m, inode, home);
    }

    private static boolean hasNameIn(MountChanges m, long inode, long directory) {
        byte[] prefix = Keys.linkNamesIn(m.mount, inode, directory);
        try (View.Rows rows = m.txn.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            return rows.next();
        }
    }

    /** Takes an empty directory away. NOT_EMPTY. A create in it that commits meanwhile makes this transaction conflict. */
    static void ofDirectory(MountChanges m, Effects effects, Found dentry) {
        long inode = dentry.inode();
        DirectoryState state = m.reads.requireDirectory(inode).state();
        if (state.entries() != 0) {
            throw new NamespaceException(Reason.NOT_EMPTY, "directory " + dentry.name() + " (inode " + inode
                    + ") of mount " + m.reads.mountName + " is not empty: it has " + state.entries() + " entries");
        }
        InodeBody body = ((DentryRecord.Embedded) dentry.record()).body();
        m.directoryRemoved(inode);
        if (!m.changes.isReclaiming()) {
            m.changes.shared.directories.removed(m.txn, m.mount, inode);
        }
        m.changes.totals.setParent(m.mount, inode, 0);
        m.txn.delete(Keys.directory(m.mount, inode));
        m.txn.delete(Keys.inode(m.mount, inode));
        XattrPrimitive.removeAll(m, inode, body);
        IndexEntries.factsChanged(m, inode, body.facts(), SourceFacts.NONE);
        effects.discharge(dentry.parent(), body).owned(body, null);
        m.event(WatchEvent.Kind.REMOVED, inode, null, inode);
    }
}
