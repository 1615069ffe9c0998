package io.nokv.fsmeta.client.lease;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Xattr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An entry of a {@link DirectoryCopy}, or its directory itself. Immutable. Its identity shows whether it has been replaced. */
final class CachedEntry {
    static final int ENTRY_BYTES = 400;
    private static final int XATTR_BYTES = 96;

    enum State {
        /** The lease covers the attributes, and they are here. */
        COVERED,
        /** The lease covers only the name. */
        UNCOVERED,
        /** The attributes must be read again under the lease. */
        OUTDATED
    }

    /** Null for the directory itself. */
    final @Nullable FileName name;
    final long inode;
    final FileType type;
    final State state;
    /** Null unless the state is COVERED. */
    final @Nullable Attributes attributes;
    /** Null if they are not cached. */
    final @Nullable List<Xattr> xattrs;
    /** Whether the extended attributes are too large to be cached. */
    final boolean hasLargeXattrs;

    private CachedEntry(@Nullable FileName name, long inode, FileType type, State state,
            @Nullable Attributes attributes,
            @Nullable List<Xattr> xattrs, boolean hasLargeXattrs) {
        this.name = name;
        this.inode = inode;
        this.type = type;
        this.state = state;
        this.attributes = attributes;
        this.xattrs = xattrs;
        this.hasLargeXattrs = hasLargeXattrs;
    }

    static CachedEntry of(@Nullable FileName name, DirectoryLease.Item item) {
        Attributes attributes = item.entry().attributes();
        return item.isCovered()
                ? new CachedEntry(name, attributes.inode(), attributes.type(), State.COVERED, attributes, item.xattrs(),
                        item.xattrs() == null)
                : withoutAttributes(name, attributes, State.UNCOVERED);
    }

    /** @param xattrs null if they have to be read */
    static CachedEntry covered(@Nullable FileName name, Attributes attributes, @Nullable List<Xattr> xattrs) {
        return new CachedEntry(name, attributes.inode(), attributes.type(), State.COVERED, attributes, xattrs, false);
    }

    static CachedEntry withoutAttributes(@Nullable FileName name, Attributes attributes, State state) {
        return new CachedEntry(name, attributes.inode(), attributes.type(), state, null, null, false);
    }

    CachedEntry withoutAttributes(State next) {
        return new CachedEntry(name, inode, type, next, null, null, false);
    }

    /** @param all null if they are too large */
    CachedEntry withXattrs(@Nullable List<Xattr> all) {
        return new CachedEntry(name, inode, type, state, attributes, all, all == null);
    }

    boolean lacksXattrs() {
        return state == State.COVERED && xattrs == null && !hasLargeXattrs;
    }

    /** Returns an estimate of its memory, including the indexes. */
    long bytes() {
        byte[] target = attributes == null ? null : attributes.target();
        return ENTRY_BYTES + (name == null ? 0 : name.length()) + (target == null ? 0 : target.length)
                + (xattrs == null ? 0 : bytesOf(xattrs));
    }

    static long bytesOf(List<Xattr> xattrs) {
        long bytes = 0;
        for (Xattr xattr : xattrs) {
            bytes += XATTR_BYTES + xattr.name().length() + xattr.value().length;
        }
        return bytes;
    }
}
