package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.session.LocksRecord;
import io.nokv.fsmeta.txn.View;
import java.util.List;

/** Access to the row that stores the locks of a file. */
public final class LockRows {
    private LockRows() {}

    /** Releases the locks of a session that closes the file. */
    static void release(MountChanges m, long inode, long session) {
        byte[] key = Keys.locks(m.mount, inode);
        List<FileLock> held = held(m.txn, key, inode);
        List<FileLock> left = held.stream().filter(lock -> lock.session() != session).toList();
        if (left.size() < held.size()) {
            put(m, key, left);
            m.unlocked(inode);
        } else {
            // The session may be taking a lock at this moment.
            m.txn.check(key);
        }
    }

    public static void put(MountChanges m, byte[] key, List<FileLock> locks) {
        if (locks.isEmpty()) {
            m.txn.delete(key);
        } else {
            m.txn.put(key, LocksRecord.encode(locks));
        }
    }

    public static List<FileLock> held(View view, byte[] key, long inode) {
        byte[] row = view.get(key);
        return row == null ? List.of() : NamespaceReads.decoded(key, row, value -> LocksRecord.decode(value, inode));
    }
}
