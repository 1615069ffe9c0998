package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.LegacyKeys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.settings.GroupFenceRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;

/**
 * The row from which a mount's directory numbers are reserved. It starts in group 0 of the mount. A cluster moves it to the mount's settings in the
 * root region, so that a node can reserve numbers while the mount's first region is unavailable.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record GroupFence(byte[] key, GroupFenceRecord record) {
    public static GroupFence read(View view, long mount) {
        byte[] key = Keys.movedGroupFence(mount);
        byte[] row = view.get(key);
        if (row == null) {
            key = Keys.groupFence(mount);
            row = view.get(key);
        }
        return new GroupFence(key, NamespaceReads.decoded(key, row, GroupFenceRecord::decode));
    }

    /** Returns whether the row is in the root region. It is moved only once group 0 has no answers of the first data format. */
    public static boolean isMoved(View view, long mount) {
        return view.get(Keys.movedGroupFence(mount)) != null;
    }

    /** Returns whether group 0 has an answer to a request. */
    public static boolean hasAnswersInGroupZero(View view, long mount) {
        return PrefixScan.firstKey(view, LegacyKeys.prefix(mount, RowKind.REQUEST)) != null;
    }

    /** Deletes the row from group 0 if it is there and may move. The caller must then {@link #write} the result. */
    public GroupFence movedIfPossible(Txn txn, long mount) {
        if (!Arrays.equals(key, Keys.groupFence(mount)) || hasAnswersInGroupZero(txn, mount)) {
            return this;
        }
        txn.delete(key);
        return new GroupFence(Keys.movedGroupFence(mount), record);
    }

    public void write(Txn txn, GroupFenceRecord next) {
        txn.put(key, next.encode());
    }
}
