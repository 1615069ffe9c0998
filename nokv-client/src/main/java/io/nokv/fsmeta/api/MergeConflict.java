package io.nokv.fsmeta.api;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A path that a draft and its origin have changed differently. Paths are relative to the two directories, and empty for those themselves. */
public final class MergeConflict {
    private final byte[] path;
    private final Difference.Kind draft;
    private final Difference.Kind origin;
    private final byte[] changedPath;
    private final byte @Nullable [] pathInDraft;
    private final byte @Nullable [] pathInOrigin;
    private final boolean isDuplicated;

    public MergeConflict(byte[] path, Difference.Kind draft, Difference.Kind origin, byte[] changedPath) {
        this(path, draft, origin, changedPath, null, null, false);
    }

    private MergeConflict(byte[] path, Difference.Kind draft, Difference.Kind origin, byte[] changedPath,
            byte @Nullable [] pathInDraft, byte @Nullable [] pathInOrigin, boolean isDuplicated) {
        this.path = path.clone();
        this.draft = draft;
        this.origin = origin;
        this.changedPath = changedPath.clone();
        this.pathInDraft = copy(pathInDraft);
        this.pathInOrigin = copy(pathInOrigin);
        this.isDuplicated = isDuplicated;
    }

    private static byte @Nullable [] copy(byte @Nullable [] path) {
        return path == null ? null : path.clone();
    }

    /** Returns this conflict with a {@link #pathInDraft}, a {@link #pathInOrigin} and a value of {@link #isDuplicated}. */
    public MergeConflict withPlaces(byte @Nullable [] inDraft, byte @Nullable [] inOrigin, boolean duplicated) {
        return new MergeConflict(path, draft, origin, changedPath, inDraft, inOrigin, duplicated);
    }

    public byte[] path() {
        return path.clone();
    }

    /** Returns what the draft did at the path: CREATED, REMOVED, RENAMED or CHANGED. */
    public Difference.Kind draft() {
        return draft;
    }

    /** Returns what the origin did at the path. REMOVED includes a move to another path, unless the draft has removed the entry. */
    public Difference.Kind origin() {
        return origin;
    }

    /** Returns the first changed path below a directory that the other side removed or renamed. For other conflicts, it equals {@link #path}. */
    public byte[] changedPath() {
        return changedPath.clone();
    }

    /** Returns the path to which the draft has moved the entry, or null. */
    public byte @Nullable [] pathInDraft() {
        return copy(pathInDraft);
    }

    /** Returns the path at which the origin has an entry that the draft has moved or removed, or null. */
    public byte @Nullable [] pathInOrigin() {
        return copy(pathInOrigin);
    }

    /** Returns whether the origin has won, and thereby has the entry at both {@link #pathInDraft} and {@link #pathInOrigin}. */
    public boolean isDuplicated() {
        return isDuplicated;
    }

    /** Returns a sentence that names both paths if the entry {@linkplain #isDuplicated is duplicated}. */
    public Optional<String> duplicateWarning() {
        return isDuplicated && pathInDraft != null && pathInOrigin != null
                ? Optional.of(NameEscapes.escape(path) + " is now at both " + NameEscapes.escape(pathInDraft) + " and "
                        + NameEscapes.escape(pathInOrigin))
                : Optional.empty();
    }

    /** Compares the paths and kinds of two conflicts, but not the places of their entries. */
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
