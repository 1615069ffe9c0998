package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lock that a session holds or awaits. All nodes give the same lock the same numbers.
 *
 * @param space distinguishes the mounts and the kinds of keys
 */
public record SessionLock(Kind kind, long space, long key, RowLockRequest.Mode mode) {
    /** The order gives the codes in messages. */
    public enum Kind {
        /** A lock of a file, a row or a table. */
        DATA, ADVISORY, ADVISORY_PAIR
    }

    /**
     * The locks of a session at one moment.
     *
     * @param waitMillis when the wait for {@code awaited} began
     */
    public record State(@Nullable SessionLock awaited, long waitMillis, List<SessionLock> held) {
        public static final State NONE = new State(null, 0, List.of());
    }

    /** Returns whether two sessions cannot hold both locks at once. */
    public boolean conflictsWith(SessionLock other) {
        return space == other.space && key == other.key && mode.conflictsWith(other.mode);
    }
}
