package io.nokv.fsmeta.record.inode;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import org.jspecify.annotations.Nullable;

/**
 * The row of an inode.
 *
 * <pre>body = 0 | varint parent | bytes name          (located)
 *      | 2 | varint parent | bytes name | varint mode | varint uid | varint gid   (located directory)
 *      | 1 | varint links | varint home | {@link InodeBody}   (whole)</pre>
 */
public sealed interface InodeRecord {
    /**
     * The inode has one name, and its attributes are in that dentry.
     *
     * @param access null for files, and for directories whose row was last written in data format 2 or earlier
     */
    record Located(long parent, FileName name, @Nullable Access access) implements InodeRecord {
        public Located(long parent, FileName name) {
            this(parent, name, null);
        }

        /** Returns the row of an inode whose dentry has {@code body}. */
        public static Located of(long parent, FileName name, InodeBody body) {
            return new Located(parent, name,
                    body.isDirectory() ? new Access(body.mode(), body.uid(), body.gid(), body.creator()) : null);
        }
    }

    /** A copy of a directory's mode, owner and group. With it, a permission check reads only the directory's own group. */
    record Access(int mode, int uid, int gid, Creator creator) {
        /** Drops the creator of a directory that is not private. */
        public Access {
            creator = creator.privateTo(mode) == Principals.NO_ID ? Creator.NONE : creator;
        }

        public Access(int mode, int uid, int gid) {
            this(mode, uid, gid, Creator.NONE);
        }
    }

    /**
     * The attributes themselves: of the root (no name, home 0) and of inodes that have or had several names, which are
     * all in P rows.
     *
     * @param home the directory in which the inode is charged; one of its names is there
     */
    record Whole(InodeBody body, long links, long home) implements InodeRecord {}

    int LOCATED = 0;
    int WHOLE = 1;
    int LOCATED_WITH_ACCESS = 2;

    default byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.INODE);
        switch (this) {
            case Located(long parent, FileName name, Access access) -> {
                out.u8(access == null ? LOCATED : LOCATED_WITH_ACCESS).varint(parent).bytes(name.bytes());
                if (access != null) {
                    out.varint(access.mode).varint(Integer.toUnsignedLong(access.uid))
                            .varint(Integer.toUnsignedLong(access.gid));
                    InodeBody.writeCreator(out, access.creator);
                }
            }
            case Whole whole -> {
                out.u8(WHOLE).varint(whole.links).varint(whole.home);
                whole.body.write(out);
                InodeBody.writeCreator(out, whole.body.creator());
            }
        }
        return out.toBytes();
    }

    static InodeRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.INODE);
        int form = in.u8();
        InodeRecord record;
        if (form == LOCATED) {
            record = new Located(in.varint(), name(in));
        } else if (form == LOCATED_WITH_ACCESS) {
            record = new Located(in.varint(), name(in),
                    new Access(in.varint(07777), InodeBody.unsignedInt(in), InodeBody.unsignedInt(in),
                            InodeBody.readCreator(in, version)));
        } else if (form == WHOLE) {
            long links = in.varint();
            long home = in.varint();
            record = new Whole(InodeBody.read(in).withCreator(InodeBody.readCreator(in, version)), links, home);
        } else {
            throw new NokvException(FailureCode.CORRUPTION, "a stored inode record has the unknown format " + form
                    + "; it is damaged or was written by a newer release");
        }
        ValueHeader.end(in, version);
        return record;
    }

    private static FileName name(ByteReader in) {
        try {
            return FileName.of(in.raw(in.varint(FileName.MAX_BYTES)));
        } catch (NamespaceException e) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "stored metadata is damaged: invalid name in an inode record: " + e.getMessage());
        }
    }
}
