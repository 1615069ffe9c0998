package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The extended attributes that have been read of one version of an inode.
 *
 * @param missing the names that the inode lacks
 * @param isComplete whether it lacks all names other than those of {@code present}
 */
record CachedXattrs(List<Xattr> present, List<XattrName> missing, boolean isComplete) {
    static final CachedXattrs UNKNOWN = new CachedXattrs(List.of(), List.of(), false);
    private static final CachedXattrs NONE = new CachedXattrs(List.of(), List.of(), true);

    /** The limit for one inode. It has room for two ACLs of about 20 entries. */
    private static final int MAX_BYTES = 512;
    private static final int OVERHEAD_BYTES = 64;

    static CachedXattrs of(List<Xattr> all) {
        return all.isEmpty() ? NONE : new CachedXattrs(all, List.of(), true);
    }

    boolean knows(XattrName name) {
        return isComplete || missing.contains(name) || value(name) != null;
    }

    /** Returns null if the attribute is missing or has not been read. */
    byte @Nullable [] value(XattrName name) {
        return present.stream().filter(xattr -> xattr.name().equals(name)).findAny().map(Xattr::value).orElse(null);
    }

    /** @param value null for a missing attribute */
    CachedXattrs with(XattrName name, byte @Nullable [] value) {
        if (knows(name)) {
            return this;
        }
        return value == null
                ? new CachedXattrs(present, Stream.concat(missing.stream(), Stream.of(name)).toList(), false)
                : new CachedXattrs(Stream.concat(present.stream(), Stream.of(new Xattr(name, value))).toList(), missing,
                        false);
    }

    boolean isTooLarge() {
        return present.stream().mapToInt(xattr -> OVERHEAD_BYTES + xattr.name().length() + xattr.value().length).sum()
                + missing.stream().mapToInt(name -> OVERHEAD_BYTES + name.length()).sum() > MAX_BYTES;
    }
}
