package io.nokv.fsmeta.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;

/**
 * The login that has created an inode. A copy or a restore of the inode has the same creator.
 *
 * @param id the {@linkplain User#id id of the user}, which a later user of the same name does not have
 * @param isShared whether the inode is never private, like an entry of a tracked dataset
 */
public record Creator(long id, String name, boolean isShared) {
    /** The creator of an inode that was imported, or created without a login or before format 9. */
    public static final Creator NONE = new Creator(Principals.NO_ID, "", false);
    /** The placeholder in a {@link NewInode} for the login that makes the call. */
    public static final Creator CALLER = new Creator(-1, "", false);
    public static final int MAX_NAME_BYTES = 1_024;
    /** The end of the message for a chmod that cannot make an entry private. */
    public static final String PRIVACY_REMEDY = "move it into a new private directory, or replace it with a copy";

    private static final int GROUP_AND_OTHERS = 0077;

    public Creator shared() {
        return id == Principals.NO_ID ? this : new Creator(id, name, true);
    }

    /** Returns whether a mode has no bits for the group or others. */
    public static boolean isPrivateMode(int mode) {
        return (mode & GROUP_AND_OTHERS) == 0;
    }

    /** Returns the id of the login to which an inode with this creator and mode is private, or {@link Principals#NO_ID}. */
    public long privateTo(int mode) {
        return !isShared && isPrivateMode(mode) ? id : Principals.NO_ID;
    }

    /** Returns whether an inode with this creator and mode is private to another login than {@code login}. */
    public boolean excludes(long login, int mode) {
        long owner = privateTo(mode);
        return owner != Principals.NO_ID && owner != login;
    }

    /** Writes the form that rows use. */
    public void write(ByteWriter out) {
        out.u64(isShared ? -id : id).bytes(name.getBytes(UTF_8));
    }

    /** Reads the result of {@link #write}. */
    public static Creator read(ByteReader in) {
        long code = in.u64();
        return new Creator(Math.abs(code), new String(in.raw(in.varint(MAX_NAME_BYTES)), UTF_8), code < 0);
    }
}
