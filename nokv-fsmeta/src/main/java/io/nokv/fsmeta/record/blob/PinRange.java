package io.nokv.fsmeta.record.blob;

/**
 * The {@linkplain HorizonRecord#trees pinned trees} of one directory between two versions, both inclusive. No tree is added below the horizon, so a
 * range of such versions can only lose members.
 *
 * @param root the directory, or {@link #ANY_ROOT}
 */
public record PinRange(long root, long first, long last) {
    /** The root of a range that includes the trees of all directories. */
    public static final long ANY_ROOT = 0;

    /** Returns the part from {@code version} on, which may be empty. */
    public PinRange from(long version) {
        return new PinRange(root, Math.max(first, version), last);
    }
}
