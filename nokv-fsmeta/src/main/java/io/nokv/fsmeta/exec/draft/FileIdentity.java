package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.record.inode.ContentRecord;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The evidence by which a merge recognizes a file under another inode number. A blob or a location identifies a file by itself. Inline bytes, a
 * symlink's target or a mere size can be equal by chance, so they count only together with the mtime.
 *
 * @param mtimeNs 0 if the content identifies the file
 */
record FileIdentity(FileType type, long size, List<Object> content, long mtimeNs) {
    /** Returns the identity of an entry that is not a directory. */
    static FileIdentity of(TreeNode file) {
        Attributes a = file.attributes();
        StoredContent stored = file.content();
        ContentRecord record = stored.record();
        List<Extent> first = stored.extents(0, Long.MAX_VALUE, 1);
        if (!first.isEmpty()) {
            return new FileIdentity(a.type(), a.size(), List.of(first.getFirst().blob(), first.getFirst().blobOffset()),
                    0);
        } else if (!record.location().isEmpty()) {
            return new FileIdentity(a.type(), a.size(), List.of(record.location(), record.versionId(), record.etag()),
                    0);
        }
        return new FileIdentity(a.type(), a.size(),
                List.of(ByteBuffer.wrap(a.target() == null ? record.data() : a.target()), a.rdev()), a.mtimeNs());
    }

    /** Returns whether two entries are the same file, or are both directories. */
    static boolean match(TreeNode entry, @Nullable TreeNode other) {
        return other != null && entry.hasTypeOf(other) && (TreeNode.isDirectory(entry) || of(entry).equals(of(other)));
    }

    /** Returns whether a client's copy of the file, which has another mtime, has this identity too. */
    boolean survivesCopy() {
        return !(content.getFirst() instanceof ByteBuffer);
    }

    long approximateBytes() {
        return content.stream().mapToLong(part -> part instanceof ByteBuffer bytes
                ? bytes.capacity()
                : part instanceof String text ? text.length() : Long.BYTES).sum();
    }
}
