package io.nokv.fsmeta.api;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A path that a draft and its origin have changed differently. Paths are relative to the two directories, and empty for those themselves. */
public final class MergeConflict {
    private final byte[] path;
    private final Difference.Kind draft;
    private final Difference.Kind origin;
    private final byte[] changedPath;

    public MergeConflict(byte[] path, Difference.Kind draft, Difference.Kind origin, byte[] changedPath) {
        this.path = path.clone();
        this.draft = draft;
        this.origin = origin;
        this.changedPath = changedPath.clone();
    }

    public byte[] path() {
        return path.clone();
    }

    /** Returns what the draft did at the path: CREATED, REMOVED, RENAMED or CHANGED. */
    public Difference.Kind draft() {
        return draft;
    }

    /** Returns what the origin did at the path. It cannot be told whether the origin renamed or removed an entry that is gone, so both are REMOVED. */
    public Difference.Kind origin() {
        return origin;
    }

    /** Returns the first changed path below a directory that the other side removed or renamed. For other conflicts, it equals {@link #path}. */
    public byte[] changedPath() {
        return changedPath.clone();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MergeConflict that && Arrays.equals(path, that.path) && draft == that.draft
                && origin == that.origin && Arrays.equals(changedPath, that.changedPath);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(path);
    }

    @Override
    public String toString() {
        return (path.length == 0 ? "." : NameEscapes.escape(path)) + " (" + draft.name().toLowerCase(Locale.ROOT)
                + " in the draft, " + origin.name().toLowerCase(Locale.ROOT) + " in the origin)";
    }
}
