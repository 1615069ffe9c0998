package io.nokv.fsmeta.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A requirement on one entry. It is evaluated before its step and still holds when the transaction commits; otherwise the step fails with
 * CONDITION_FAILED. An entry that the caller may not see counts as absent.
 *
 * @param value the inode number or the version; 0 for the other kinds
 * @param path the entry, or null for the entry of the {@link Change} itself
 * @param isOfDestination whether the entry is the new name of a rename or link
 */
public record Condition(Kind kind, long value, @Nullable EntryPath path, boolean isOfDestination) {
    /** The property that is required. */
    public enum Kind {
        ABSENT, EXISTS, INODE, VERSION
    }

    /** @throws NamespaceException INVALID_ARGUMENT */
    public Condition {
        Objects.requireNonNull(kind, "kind");
        if ((kind == Kind.INODE || kind == Kind.VERSION) ? value <= 0 : value != 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the value of a condition of kind " + kind + " must be "
                            + (kind == Kind.INODE || kind == Kind.VERSION ? "positive" : "0") + ", not " + value);
        }
        if (path != null && isOfDestination) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a condition cannot set both `path` and `destination`; "
                            + "use `destination` for the new name of a rename or link, and `path` for any other entry");
        }
    }

    /** Requires that the entry does not exist, which includes a missing parent. */
    public static Condition absent() {
        return new Condition(Kind.ABSENT, 0, null, false);
    }

    public static Condition exists() {
        return new Condition(Kind.EXISTS, 0, null, false);
    }

    public static Condition inode(long inode) {
        return new Condition(Kind.INODE, inode, null, false);
    }

    /** Requires this {@link Attributes#version}. Inodes that changed in the same commit share it, so require the inode too. */
    public static Condition version(long version) {
        return new Condition(Kind.VERSION, version, null, false);
    }

    /** Returns the same requirement on another entry of the mount. */
    public Condition of(EntryPath other) {
        return new Condition(kind, value, other, false);
    }

    /** Returns the same requirement on the new name of a rename or link. */
    public Condition ofDestination() {
        return new Condition(kind, value, null, true);
    }
}
