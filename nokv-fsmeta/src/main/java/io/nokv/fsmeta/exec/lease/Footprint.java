package io.nokv.fsmeta.exec.lease;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.KeyHead;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.UserRecord;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The directories whose leases a commit concerns. They follow from the written rows, so no kind of client or background work can omit one. The attributes
 * of a file with one name are in its dentry, and a change of its extended attributes writes that too.
 */
final class Footprint implements CommitGate.Rows {
    /** A commit that changes more directories concerns all leases. */
    private static final int MAX_DIRECTORIES = 65_536;

    final Set<Directory> directories = new LinkedHashSet<>();
    /** The new parents of the directories that move. */
    final Map<Directory, Long> moves = new LinkedHashMap<>();
    private final View before;
    private boolean concernsAll;

    Footprint(View before) {
        this.before = before;
    }

    /** Returns whether the commit changes rights, or too many directories to list. */
    boolean concernsAll() {
        return concernsAll;
    }

    boolean isEmpty() {
        return !concernsAll && directories.isEmpty();
    }

    @Override
    public void written(byte[] key, byte @Nullable [] value) {
        KeyHead head = concernsAll ? null : KeyHead.of(key);
        if (head == null) {
            return;
        } else if (head.mount() == Keys.SYSTEM_MOUNT) {
            concernsAll = (head.kind() == RowKind.USER && changesRights(before.get(key), value))
                    || (head.kind() == RowKind.MOUNT && head.group() != Keys.MOUNT_GROUP
                            && privateEntriesIn(before.get(key)) != privateEntriesIn(value));
            return;
        }
        Directory directory = new Directory(head.mount(), Inodes.directory(head.group()));
        if (head.kind() == RowKind.DENTRY || head.kind() == RowKind.DIRECTORY || head.isOfDirectory()) {
            directories.add(directory);
        }
        if (value != null && head.kind() == RowKind.DENTRY) {
            // A subdirectory has some of its attributes here.
            DentryRecord dentry = DentryRecord.decode(value, directory.inode());
            if (dentry.type() == FileType.DIRECTORY) {
                directories.add(new Directory(head.mount(), dentry.inode()));
            }
        } else if (value != null && head.kind() == RowKind.INODE && head.isOfDirectory()) {
            byte[] old = before.get(key);
            if (old != null && privateTo(value) != Principals.NO_ID && privateTo(value) != privateTo(old)) {
                // Other logins lose all directories below this one.
                concernsAll = true;
                return;
            }
            if (old != null && parentIn(old) != parentIn(value)) {
                moves.put(directory, parentIn(value));
            }
        }
        concernsAll = directories.size() > MAX_DIRECTORIES;
    }

    private static boolean changesRights(byte @Nullable [] oldUser, byte @Nullable [] newUser) {
        return oldUser == null || newUser == null || !Arrays.equals(rightsIn(oldUser), rightsIn(newUser));
    }

    /** Returns a user's row without the password and the settings. Every user may change those, and they affect no open connection. */
    private static byte[] rightsIn(byte[] userRow) {
        UserRecord user = UserRecord.decode(userRow);
        return new UserRecord(user.login(), user.administrator(), "", user.createdAtMillis(), user.grants(),
                user.memberOf(), user.identity(), Map.of(), user.accessKeys()).encode();
    }

    private static PrivateEntries privateEntriesIn(byte @Nullable [] mountRow) {
        return mountRow == null ? PrivateEntries.NONE : MountRecord.decode(mountRow).privateEntries();
    }

    private static long privateTo(byte[] inodeRow) {
        return InodeRecord.decode(inodeRow) instanceof InodeRecord.Located(_, _, InodeRecord.Access access)
                && access != null
                        ? access.creator().privateTo(access.mode())
                        : Principals.NO_ID;
    }

    private static long parentIn(byte[] inodeRow) {
        return InodeRecord.decode(inodeRow) instanceof InodeRecord.Located at ? at.parent() : 0;
    }
}
