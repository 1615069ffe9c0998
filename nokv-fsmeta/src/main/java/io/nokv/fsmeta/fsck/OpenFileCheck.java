package io.nokv.fsmeta.fsck;

import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.session.LocksRecord;
import io.nokv.fsmeta.record.session.OpenFileRecord;

/** Checks the rows of open files and their locks, in whichever group they are stored. */
final class OpenFileCheck {
    private final CheckContext context;
    private final long mount;

    OpenFileCheck(CheckContext context) {
        this.context = context;
        this.mount = context.mount.number();
    }

    /** Checks a row. Returns false if it is of another kind. Throws CORRUPTION if it cannot be decoded. */
    boolean row(RowKey key, byte[] raw, byte[] value) {
        boolean legacy = RowKey.group(raw) == Keys.MOUNT_GROUP;
        switch (key) {
            case RowKey.OpenFile open -> checkOpenFile(open, OpenFileRecord.decode(value), legacy);
            case RowKey.SessionFile file -> checkIndexEntry(file, value);
            case RowKey.Anchor _ -> Anchors.verify(value);
            case RowKey.Locks locks -> LocksRecord.decode(value, locks.inode());
            case RowKey.Openings openings -> {
                OpenFileRecord.openings(value);
                if (!legacy) {
                    require(Keys.inode(mount, openings.inode()), Kind.STRAY_ROW, openings.inode(),
                            "an open count exists for an inode that does not exist");
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void checkOpenFile(RowKey.OpenFile open, OpenFileRecord record, boolean legacy) {
        require(Keys.inode(mount, open.inode()), Kind.INODE_WITHOUT_DENTRY, open.inode(),
                "session " + open.session() + " has the inode open, but the inode does not exist");
        if (!legacy) {
            require(Keys.sessionFile(mount, record.anchor(), open.session(), open.inode()), Kind.STRAY_ROW,
                    open.inode(), "session " + open.session()
                            + " has the inode open, but it is missing from the index of open files");
        }
    }

    private void checkIndexEntry(RowKey.SessionFile file, byte[] value) {
        MarkerRecord.verify(value, RowKind.SESSION_FILE);
        require(Keys.openFile(mount, file.inode(), file.session()), Kind.STRAY_ROW, file.inode(),
                "the inode is in the index of open files, but session " + file.session() + " does not have it open");
        if (file.anchor() != Keys.MOUNT_GROUP) {
            context.requireAnchor(file.anchor(), () -> context.finding(Kind.STRAY_ROW, file.inode(), null,
                    "the inode is indexed as open in inode group " + file.anchor()
                            + ", which the mount does not list"));
        }
    }

    /** Reports a finding if the row of {@code key} is missing. */
    private void require(byte[] key, Kind kind, long inode, String detail) {
        context.lookUp(key, row -> {
            if (row == null) {
                context.finding(kind, inode, null, detail);
            }
        });
    }
}
