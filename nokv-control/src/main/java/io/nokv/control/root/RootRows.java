package io.nokv.control.root;

import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Read access to the control plane's rows: family LOCAL of the root region, on its leader or on any replica. Thread-safe. */
public interface RootRows {
    /** The id of the root region, which starts at the empty key. */
    long REGION = 1;

    Cursor cursor(Range range);

    /** Returns the rows as the leader of the root sees them. A read waits for the writes in flight that it covers. */
    static RootRows of(Engine root) {
        return range -> root.cursor(Family.LOCAL, range, null);
    }

    default byte @Nullable [] get(byte[] key) {
        try (Cursor cursor = cursor(Range.prefix(key))) {
            cursor.seekToFirst();
            return cursor.isValid() && Arrays.equals(cursor.key(), key) ? cursor.value() : null;
        }
    }
}
