package io.nokv.fsmeta.record.inode;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The attributes of an inode that are stored as such. A directory's mtime and ctime are in its {@link DirectoryState}
 * and 0 here.
 *
 * <pre>body = flags | varint mode | varint uid | varint gid | varint size | [varint rdev] | times | [bytes target] | [facts] | [varint kept version]
 * flags = type (bits 0-2) | has rdev (bit 3) | has extended attributes (bit 4) | has content (bit 5)
 *       | has {@linkplain SourceFacts#write facts} (bit 6) | has a kept version (bit 7)
 * times = signed birth | signed atime - birth | (no directory:) signed mtime - birth | signed ctime - mtime</pre>
 *
 * @param target not null exactly for a symlink; not copied
 * @param hasXattrs whether there are X rows of the inode
 * @param keptVersion the version of the last change, if only {@linkplain #refreshed refreshes} have written the row since; otherwise 0
 * @param creator follows the body at the end of a row, since format 9
 */
public record InodeBody(FileType type, int mode, int uid, int gid, long size, long rdev, long atimeNs, long mtimeNs,
        long ctimeNs, long createdNs, byte[] target, boolean hasXattrs, boolean hasContent,
        SourceFacts facts, long keptVersion, Creator creator) {
    /** The flag of a file with a {@link ContentRecord}. */
    static final int CONTENT = 32;
    static final int KEPT_VERSION = 128;
    static final int FACTS = 64;
    private static final int RDEV = 8;
    private static final int XATTRS = 16;
    private static final int TYPE_MASK = 7;

    /** Creates the body of an inode without content and facts. */
    public InodeBody(FileType type, int mode, int uid, int gid, long size, long rdev, long atimeNs, long mtimeNs,
            long ctimeNs, long createdNs, byte[] target, boolean hasXattrs) {
        this(type, mode, uid, gid, size, rdev, atimeNs, mtimeNs, ctimeNs, createdNs, target, hasXattrs, false,
                SourceFacts.NONE, 0);
    }

    /** Creates the body of an inode without a creator. */
    public InodeBody(FileType type, int mode, int uid, int gid, long size, long rdev, long atimeNs, long mtimeNs,
            long ctimeNs, long createdNs, byte[] target, boolean hasXattrs, boolean hasContent, SourceFacts facts,
            long keptVersion) {
        this(type, mode, uid, gid, size, rdev, atimeNs, mtimeNs, ctimeNs, createdNs, target, hasXattrs, hasContent,
                facts, keptVersion, Creator.NONE);
    }

    public InodeBody withCreator(Creator newCreator) {
        return newCreator.equals(creator)
                ? this
                : new InodeBody(type, mode, uid, gid, size, rdev, atimeNs, mtimeNs, ctimeNs, createdNs, target,
                        hasXattrs, hasContent, facts, keptVersion, newCreator);
    }

    /** Ends a row with a creator, if there is one. */
    static void writeCreator(ByteWriter out, Creator creator) {
        if (creator.id() != Principals.NO_ID) {
            creator.write(out);
        }
    }

    /** Reads the creator at the end of a row. The further bytes of a later version of the row have another meaning. */
    static Creator readCreator(ByteReader in, int version) {
        return version == ValueHeader.VERSION && in.remaining() > 0 ? Creator.read(in) : Creator.NONE;
    }

    /** Returns the version of the last change, given the version of the row. */
    public long version(long rowVersion) {
        return keptVersion == 0 ? rowVersion : keptVersion;
    }

    /** Returns the body with a new atime and new facts, for a row that keeps showing {@code version}. Each other copy of a body drops that version. */
    public InodeBody refreshed(long newAtimeNs, SourceFacts newFacts, long version) {
        return new InodeBody(type, mode, uid, gid, size, rdev, newAtimeNs, mtimeNs, ctimeNs, createdNs, target,
                hasXattrs, hasContent, newFacts, version, creator);
    }

    public InodeBody withFacts(SourceFacts newFacts) {
        return refreshed(atimeNs, newFacts, 0);
    }

    /** Returns the same attributes for a write that gives the inode a new version. */
    public InodeBody rewritten() {
        return keptVersion == 0 ? this : withFacts(facts);
    }

    public boolean isDirectory() {
        return type == FileType.DIRECTORY;
    }

    public InodeBody withCtime(long newCtimeNs) {
        return new InodeBody(type, mode, uid, gid, size, rdev, atimeNs, mtimeNs, newCtimeNs, createdNs, target,
                hasXattrs, hasContent, facts, 0, creator);
    }

    public InodeBody withMode(int newMode) {
        return new InodeBody(type, newMode, uid, gid, size, rdev, atimeNs, mtimeNs, ctimeNs, createdNs, target,
                hasXattrs, hasContent, facts, 0, creator);
    }

    public InodeBody withXattrs(boolean has) {
        return new InodeBody(type, mode, uid, gid, size, rdev, atimeNs, mtimeNs, ctimeNs, createdNs, target, has,
                hasContent, facts, 0, creator);
    }

    public InodeBody withContent(boolean has) {
        return new InodeBody(type, mode, uid, gid, size, rdev, atimeNs, mtimeNs, ctimeNs, createdNs, target, hasXattrs,
                has, facts, 0, creator);
    }

    public void write(ByteWriter out) {
        out.u8(type.code() | (rdev == 0 ? 0 : RDEV) | (hasXattrs ? XATTRS : 0) | (hasContent ? CONTENT : 0)
                | (facts.isEmpty() ? 0 : FACTS) | (keptVersion == 0 ? 0 : KEPT_VERSION));
        out.varint(mode).varint(Integer.toUnsignedLong(uid)).varint(Integer.toUnsignedLong(gid)).varint(size);
        if (rdev != 0) {
            out.varint(rdev);
        }
        out.signedVarint(createdNs).signedVarint(atimeNs - createdNs);
        if (!isDirectory()) {
            out.signedVarint(mtimeNs - createdNs).signedVarint(ctimeNs - mtimeNs);
        }
        if (type == FileType.SYMLINK) {
            out.bytes(target);
        }
        if (!facts.isEmpty()) {
            facts.write(out, isDirectory() ? atimeNs : mtimeNs);
        }
        if (keptVersion != 0) {
            out.varint(keptVersion);
        }
    }

    public static InodeBody read(ByteReader in) {
        int flags = in.u8();
        FileType type = FileType.ofCode(flags & TYPE_MASK);
        if (type == null) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "stored metadata is damaged: invalid inode flags " + Integer.toHexString(flags));
        }
        int mode = in.varint(07777);
        int uid = unsignedInt(in);
        int gid = unsignedInt(in);
        long size = in.varint();
        long rdev = (flags & RDEV) == 0 ? 0 : in.varint();
        long created = in.signedVarint();
        long atime = created + in.signedVarint();
        boolean directory = type == FileType.DIRECTORY;
        long mtime = directory ? 0 : created + in.signedVarint();
        long ctime = directory ? 0 : mtime + in.signedVarint();
        byte[] target = type == FileType.SYMLINK ? in.raw(in.varint(NamespaceLimits.MAX_TARGET_BYTES)) : null;
        return new InodeBody(type, mode, uid, gid, size, rdev, atime, mtime, ctime, created, target,
                (flags & XATTRS) != 0, (flags & CONTENT) != 0,
                (flags & FACTS) == 0 ? SourceFacts.NONE : SourceFacts.read(in, directory ? atime : mtime),
                (flags & KEPT_VERSION) == 0 ? 0 : in.varint());
    }

    static int unsignedInt(ByteReader in) {
        long value = in.varint();
        if (value >>> 32 != 0) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "a stored inode record is damaged: its uid or gid " + value + " does not fit in 32 bits");
        }
        return (int) value;
    }
}
