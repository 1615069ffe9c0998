package io.nokv.fsmeta.api;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One change of a {@link Patch}. Its paths are relative to the patch's directory, follow no symlink, and mean the tree after the earlier edits.
 *
 * @param target the new path of a rename, the target of a symlink, or the escaped name of an extended attribute
 * @param uid the owner of a new entry; null for the owner of the patch's directory. A call with a POSIX identity ignores it
 * @param gid the group that {@link Kind#SET_OWNER} sets, or that of a job's new entry with a uid
 * @param value the value that {@link Kind#SET_XATTR} sets
 */
@SuppressWarnings("ArrayRecordComponent") // The methods equals and hashCode compare the bytes.
public record PatchEdit(Kind kind, String path, String target, int mode, @Nullable Integer uid, long mtimeNs,
        Content content, int gid, byte[] value) {
    private static final Content NO_CONTENT = Content.none(0);
    private static final int FIXED_BYTES = 96;
    private static final int EXTENT_BYTES = 64;

    /** The kinds of edits. */
    public enum Kind {
        /** Removes an entry with everything below it. In a job, it removes only a file that exists. */
        REMOVE,
        /** Moves an entry to a free path. */
        RENAME, MAKE_DIRECTORY, MAKE_SYMLINK,
        /** Creates a file. If it replaces another, it takes that file's owner and extended attributes. */
        PUT_FILE,
        /** Adds extents to the file of the preceding edit. */
        ADD_EXTENTS, SET_MODE, SET_XATTR,
        /** Removes an extended attribute, unless it is missing. */
        REMOVE_XATTR, SET_OWNER,
        /** Creates a directory unless it exists. This kind and the following ones belong to {@linkplain Patch#isJob jobs}. */
        ENSURE_DIRECTORY,
        /** Creates a file as any client would, and removes an earlier file of that name. */
        ADD_FILE,
        /** Removes all entries below a directory, except for the directories that earlier edits have ensured. The empty path means the top. */
        PRUNE,
        /** Fails with ALREADY_EXISTS if a directory has entries. The empty path means the top. */
        REQUIRE_EMPTY;

        /** The kinds in the order of their stored and transmitted numbers, which start at 1. */
        public static final List<Kind> BY_NUMBER = List.of(REMOVE, RENAME, MAKE_DIRECTORY, MAKE_SYMLINK, PUT_FILE,
                ADD_EXTENTS, SET_MODE, SET_XATTR, REMOVE_XATTR, SET_OWNER, ENSURE_DIRECTORY, ADD_FILE, PRUNE,
                REQUIRE_EMPTY);

        public int number() {
            return BY_NUMBER.indexOf(this) + 1;
        }

        /** Returns whether only a job can have such an edit. */
        public boolean isOfJob() {
            return compareTo(ENSURE_DIRECTORY) >= 0;
        }

        /** Returns whether the edit changes an owner or an extended attribute, which needs format 9. */
        public boolean isOfAttributes() {
            return this == SET_XATTR || this == REMOVE_XATTR || this == SET_OWNER;
        }
    }

    public PatchEdit(Kind kind, String path, String target, int mode, @Nullable Integer uid, long mtimeNs,
            Content content) {
        this(kind, path, target, mode, uid, mtimeNs, content, 0, new byte[0]);
    }

    public static PatchEdit setXattr(String path, Xattr xattr) {
        return new PatchEdit(Kind.SET_XATTR, path, xattr.name().escaped(), 0, null, 0, NO_CONTENT, 0, xattr.value());
    }

    public static PatchEdit removeXattr(String path, XattrName name) {
        return new PatchEdit(Kind.REMOVE_XATTR, path, name.escaped(), 0, null, 0, NO_CONTENT);
    }

    public static PatchEdit setOwner(String path, int uid, int gid) {
        return new PatchEdit(Kind.SET_OWNER, path, "", 0, uid, 0, NO_CONTENT, gid, new byte[0]);
    }

    public static PatchEdit remove(String path) {
        return new PatchEdit(Kind.REMOVE, path, "", 0, null, 0, NO_CONTENT);
    }

    public static PatchEdit rename(String path, String newPath) {
        return new PatchEdit(Kind.RENAME, path, newPath, 0, null, 0, NO_CONTENT);
    }

    public static PatchEdit directory(String path, int mode, @Nullable Integer uid) {
        return new PatchEdit(Kind.MAKE_DIRECTORY, path, "", mode, uid, 0, NO_CONTENT);
    }

    public static PatchEdit symlink(String path, String target) {
        return new PatchEdit(Kind.MAKE_SYMLINK, path, target, 0777, null, 0, NO_CONTENT);
    }

    public static PatchEdit setMode(String path, int mode) {
        return new PatchEdit(Kind.SET_MODE, path, "", mode, null, 0, NO_CONTENT);
    }

    /** Returns the edits that write a file with any number of extents. */
    public static List<PatchEdit> file(String path, int mode, long mtimeNs, Content content) {
        List<Extent> extents = content.extents();
        List<PatchEdit> edits = new ArrayList<>(1);
        for (int i = 0; i == 0 || i < extents.size(); i += Content.MAX_EXTENTS) {
            edits.add(new PatchEdit(i == 0 ? Kind.PUT_FILE : Kind.ADD_EXTENTS, path, "", mode, null, mtimeNs,
                    content.withExtents(extents.subList(i, Math.min(extents.size(), i + Content.MAX_EXTENTS)))));
        }
        return edits;
    }

    /** Returns an upper bound on the size of this edit in a message or a row. */
    public long encodedBytes() {
        long chars = (long) path.length() + target.length() + content.checksum().length() + content.location().length()
                + content.versionId().length() + content.etag().length();
        return FIXED_BYTES + 3 * chars + value.length + content.data().length
                + (long) EXTENT_BYTES * content.extents().size();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PatchEdit that && fields().equals(that.fields());
    }

    @Override
    public int hashCode() {
        return fields().hashCode();
    }

    private List<@Nullable Object> fields() {
        return Arrays.asList(kind, path, target, mode, uid, mtimeNs, content, gid, ByteBuffer.wrap(value));
    }
}
