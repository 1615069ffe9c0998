package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Stat;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The entry at the end of a path, for the reads by inode that complete the same call. */
record ReachedEntry(String mount, Stat found) {
    private static final ScopedValue<ReachedEntry> CURRENT = ScopedValue.newInstance();

    <T> T during(Function<Stat, T> read) {
        return ScopedValue.where(CURRENT, this).call(() -> read.apply(found));
    }

    /** Returns the entry that the current call has reached in this mount and version, or null. */
    static @Nullable Entry current(String mount, long version) {
        ReachedEntry reached = CURRENT.isBound() ? CURRENT.get() : null;
        return reached != null && reached.mount.equals(mount) && reached.found.version() == version
                ? reached.found.entry()
                : null;
    }
}
