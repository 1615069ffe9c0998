package io.nokv.server.console;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourcePaths;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the file browser shows about one entry.
 *
 * @param content null unless the entry is a regular file
 * @param moreXattrs whether the inode has more extended attributes than are listed
 * @param source the place in the source; null unless a visible source has shown the entry at this path
 */
record EntryDetails(String path, Stat stat, @Nullable ContentReference content, List<ExtendedAttribute> xattrs,
        boolean moreXattrs, SourcePaths.@Nullable Place source) {
    private static final int MAX_XATTRS = 100;
    private static final int MAX_PREVIEW_BYTES = 1_024;

    /** The attributes of an inode, with unsigned owners. The names of its owner and group are empty if they are unknown. */
    record Stat(long inode, FileType type, int mode, long uid, long gid, long links, long size, long rdev,
            @Nullable Long atimeNs, long mtimeNs, long ctimeNs, long createdNs, long version, @Nullable String target,
            SourceFacts.ScanState scan, boolean mountPoint, String ownerName, String groupName) {
        static Stat of(Attributes a) {
            return new Stat(a.inode(), a.type(), a.mode(), Integer.toUnsignedLong(a.uid()),
                    Integer.toUnsignedLong(a.gid()), a.totalLinkCount(), a.size(), a.rdev(),
                    a.facts().lacksAtime() ? null : a.atimeNs(), a.mtimeNs(), a.ctimeNs(), a.createdNs(), a.version(),
                    a.target() == null ? null : NameEscapes.escape(a.target()), a.facts().scanState(),
                    a.facts().isMountPoint(), a.facts().ownerName(), a.facts().groupName());
        }
    }

    /** The start of a byte string, escaped like a name, and the length of the whole string. */
    record Preview(String text, int bytes, boolean truncated) {
        static Preview of(byte[] value) {
            int length = Math.min(value.length, MAX_PREVIEW_BYTES);
            return new Preview(NameEscapes.escape(value, 0, length), value.length, length < value.length);
        }
    }

    record ExtendedAttribute(String name, Preview value) {}

    static EntryDetails of(NamespaceView view, String mount, String path, Attributes attributes,
            BooleanSupplier servesBlobs, SourcePaths.@Nullable Place source) {
        List<ExtendedAttribute> xattrs = new ArrayList<>();
        try (Rows<InodeXattr> rows = view.scanXattrs(mount, attributes.inode(), attributes.inode() + 1)) {
            InodeXattr row = rows.next();
            for (; row != null && xattrs.size() < MAX_XATTRS; row = rows.next()) {
                xattrs.add(new ExtendedAttribute(row.xattr().name().escaped(), Preview.of(row.xattr().value())));
            }
            return new EntryDetails(path, Stat.of(attributes),
                    ContentReference.of(view, mount, attributes, servesBlobs), xattrs,
                    row != null, source);
        }
    }
}
