package io.nokv.fsmeta.fsck;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.LocksRecord;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.OpenFileRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;

/** Checks the rows of open files and their locks, in whichever group they are stored. */
final class OpenFileCheck {
    private final MountCheck mount;

    OpenFileCheck(MountCheck mount) {
        this.mount = mount;
    }

    /** Checks a row. Returns false if it is of another kind. */
    boolean row(RowKey key, byte[] raw, byte[] value) {
        boolean legacy = RowKey.group(raw) == Keys.MOUNT_GROUP;
        try {
            switch (key) {
                case RowKey.OpenFile open -> checkOpenFile(open, OpenFileRecord.decode(value), legacy);
                case RowKey.SessionFile file -> checkIndexEntry(file, value);
                case RowKey.Anchor _ -> MarkerRecord.verify(value, RowKind.ANCHOR);
                case RowKey.Locks locks -> LocksRecord.decode(value, locks.inode());
                case RowKey.Openings openings -> {
                    OpenFileRecord.openings(value);
                    if (!legacy && isMissing(Keys.inode(mount.mount, openings.inode()))) {
                        stray(openings.inode(), "a counter of openings for an inode that does not exist");
                    }
                }
                default -> {
                    return false;
                }
            }
        } catch (NokvException e) {
            mount.damaged(raw, e);
        }
        return true;
    }

    private void checkOpenFile(RowKey.OpenFile open, OpenFileRecord record, boolean legacy) {
        if (isMissing(Keys.inode(mount.mount, open.inode()))) {
            mount.finding(Finding.Kind.INODE_WITHOUT_DENTRY, open.inode(), null,
                    "session " + open.session() + " has it open, and it is not there");
        }
        if (!legacy && isMissing(Keys.sessionFile(mount.mount, record.anchor(), open.session(), open.inode()))) {
            stray(open.inode(), "session " + open.session() + " has it open, but the index of open files lacks it");
        }
    }

    private void checkIndexEntry(RowKey.SessionFile file, byte[] value) {
        MarkerRecord.verify(value, RowKind.SESSION_FILE);
        if (isMissing(Keys.openFile(mount.mount, file.inode(), file.session()))) {
            stray(file.inode(),
                    "the index of open files has it, but session " + file.session() + " does not have it open");
        }
        if (file.anchor() != Keys.MOUNT_GROUP && isMissing(Keys.anchor(mount.mount, file.anchor()))) {
            stray(file.inode(), "it is indexed as open in group " + file.anchor() + ", which the mount does not list");
        }
    }

    private boolean isMissing(byte[] key) {
        return mount.view.get(key) == null;
    }

    private void stray(long inode, String detail) {
        mount.finding(Finding.Kind.STRAY_ROW, inode, null, detail);
    }
}
