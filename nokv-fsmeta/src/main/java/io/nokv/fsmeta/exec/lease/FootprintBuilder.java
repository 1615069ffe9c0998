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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The builder of a commit's {@link Footprint}. The footprint follows from the written rows, so no kind of client or background work can omit a directory. The
 * attributes of a file with one name are in its dentry, and a change of its extended attributes writes that too. Not thread-safe.
 */
final class FootprintBuilder implements CommitGate.Rows {
    /** A commit that changes more directories concerns all leases. */
    private static final int MAX_DIRECTORIES = 65_536;
    /** The old values of this many rows are read together. */
    private static final int BATCH_ROWS = 256;

    /** A written row whose effect depends on its old value. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Update(KeyHead head, byte[] key, byte @Nullable [] value) {}

    private final View before;
    private final Set<Directory> directories = new LinkedHashSet<>();
    private final Map<Directory, Long> moves = new LinkedHashMap<>();
    private final List<Update> updates = new ArrayList<>();
    private boolean concernsAll;

    FootprintBuilder(View before) {
        this.before = before;
    }

    Footprint build(Caller caller) {
        compareUpdates();
        return concernsAll
                ? new Footprint(caller, true, Set.of(), Map.of())
                : new Footprint(caller, false, directories, moves);
    }

    @Override
    public void written(byte[] key, byte @Nullable [] value, boolean isNew) {
        KeyHead head = concernsAll ? null : KeyHead.of(key);
        if (head == null) {
            return;
        } else if (head.mount() == Keys.SYSTEM_MOUNT) {
            if (head.kind() == RowKind.USER || (head.kind() == RowKind.MOUNT && head.group() != Keys.MOUNT_GROUP)) {
                compareLater(new Update(head, key, value));
            }
            return;
        }
        Directory directory = directoryOf(head);
        if (head.kind() == RowKind.DENTRY || head.kind() == RowKind.DIRECTORY || head.isOfDirectory()) {
            directories.add(directory);
        }
        if (value != null && head.kind() == RowKind.DENTRY) {
            // A subdirectory has some of its attributes here.
            DentryRecord dentry = DentryRecord.decode(value, directory.inode());
            if (dentry.type() == FileType.DIRECTORY) {
                directories.add(new Directory(head.mount(), dentry.inode()));
            }
        } else if (value != null && !isNew && head.kind() == RowKind.INODE && head.isOfDirectory()) {
            compareLater(new Update(head, key, value));
        }
        concernsAll |= directories.size() > MAX_DIRECTORIES;
    }

    private static Directory directoryOf(KeyHead head) {
        return new Directory(head.mount(), Inodes.directory(head.group()));
    }

    private void compareLater(Update update) {
        updates.add(update);
        if (updates.size() == BATCH_ROWS) {
            compareUpdates();
        }
    }

    private void compareUpdates() {
        if (!concernsAll && !updates.isEmpty()) {
            List<byte[]> oldValues = before.multiGet(updates.stream().map(Update::key).toList());
            for (int i = 0; i < updates.size(); i++) {
                compare(updates.get(i).head, oldValues.get(i), updates.get(i).value);
            }
        }
        updates.clear();
    }

    private void compare(KeyHead head, byte @Nullable [] old, byte @Nullable [] value) {
        if (head.kind() == RowKind.USER) {
            concernsAll |= changesRights(old, value);
        } else if (head.kind() == RowKind.MOUNT) {
            concernsAll |= privateEntriesIn(old) != privateEntriesIn(value);
        } else if (old != null && value != null) {
            // If a directory becomes private, other logins lose all directories below it.
            concernsAll |= privateTo(value) != Principals.NO_ID && privateTo(value) != privateTo(old);
            if (parentIn(old) != parentIn(value)) {
                moves.put(directoryOf(head), parentIn(value));
            }
        }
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
