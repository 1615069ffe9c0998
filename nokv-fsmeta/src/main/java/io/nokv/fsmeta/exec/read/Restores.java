package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.MountRestoreRecord;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.txn.View;
import org.jspecify.annotations.Nullable;

/** Reads of the rows that describe the restores of the database. */
public final class Restores {
    private Restores() {}

    /** Returns the last restore, or {@link RestoreRecord#NEVER}. */
    public static RestoreRecord last(View view) {
        byte[] row = view.get(Keys.restore());
        return row == null ? RestoreRecord.NEVER : NamespaceReads.decoded(Keys.restore(), row, RestoreRecord::decode);
    }

    /** Returns whether the database has been restored, and no namespace has completed that restore yet. */
    public static boolean isPending(View view) {
        return view.get(Keys.restoreMarker()) != null || last(view).progress() != null;
    }

    /** Returns the unfinished restore of one mount, or null. */
    public static @Nullable MountRestoreRecord ofMount(View view, long mount) {
        byte[] key = MountRestoreRecord.key(mount);
        byte[] row = view.get(key);
        return row == null ? null : NamespaceReads.decoded(key, row, MountRestoreRecord::decode);
    }
}
