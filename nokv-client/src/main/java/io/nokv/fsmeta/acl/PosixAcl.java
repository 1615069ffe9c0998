package io.nokv.fsmeta.acl;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An access control list of POSIX.1e (draft 17), as Linux keeps it in an extended attribute: {@code version:u32} and for each entry {@code tag:u16
 * permissions:u16 id:u32}, little-endian. Immutable.
 */
public record PosixAcl(List<PosixAcl.Item> items) {
    public static final XattrName ACCESS = XattrName.of("system.posix_acl_access");
    public static final XattrName DEFAULT = XattrName.of("system.posix_acl_default");

    private static final int VERSION = 2;
    private static final int HEADER_BYTES = 4;
    private static final int ITEM_BYTES = 8;
    private static final int ALL = 7;
    private static final int READ = 4;
    private static final int OWNER_CLASS = 0700;
    private static final int GROUP_CLASS = 070;
    private static final int NO_ID = -1;

    private static final int USER_OBJ = 0x01;
    private static final int USER = 0x02;
    private static final int GROUP_OBJ = 0x04;
    private static final int GROUP = 0x08;
    private static final int MASK = 0x10;
    private static final int OTHER = 0x20;

    record Item(int tag, int permissions, int id) {}

    /** What a new inode gets: its mode, and its list when that says more than the mode. */
    public record Inherited(int mode, PosixAcl access) {}

    public static boolean isAcl(XattrName name) {
        return name.isAcl();
    }

    /** Parses a stored ACL. Returns null if the value is null, empty or malformed; earlier releases stored such values. */
    public static @Nullable PosixAcl stored(byte @Nullable [] value) {
        if (value == null) {
            return null;
        }
        try {
            PosixAcl acl = decode(value);
            return acl.items.isEmpty() ? null : acl;
        } catch (NamespaceException malformed) {
            return null;
        }
    }

    /** Returns the ACL that is equivalent to what release 0.2.0 enforced for a stored access ACL and a mode. */
    public static PosixAcl enforcedInFormat2(byte[] value, int mode) {
        PosixAcl acl = stored(value);
        return acl == null ? ofMalformed(mode) : acl.legacy(mode);
    }

    /** Release 0.2.0 checked the owner by the mode. It checked other users by the ACL, unless the mode had no group permissions. */
    public PosixAcl legacy(int mode) {
        return (mode & GROUP_CLASS) == 0 ? with(mode) : granting(mode, mode());
    }

    /** Release 0.2.0 denied every access for which it had to evaluate a malformed ACL. */
    public static PosixAcl ofMalformed(int mode) {
        return ofMode((mode & GROUP_CLASS) == 0 ? mode : mode & OWNER_CLASS);
    }

    /** Returns the ACL that grants users other than the owner only what both this ACL and {@code mode} allow. */
    public PosixAcl limitedBy(int mode) {
        return granting(mode, mode() & mode);
    }

    /** Returns this ACL with the owner's permissions of {@code mode}, and the group's and others' permissions of {@code bits}. */
    private PosixAcl granting(int mode, int bits) {
        int granted = (mode & OWNER_CLASS) | (bits & (GROUP_CLASS | ALL));
        if (isMode() || (granted & GROUP_CLASS) != 0 || (granted & ALL) == 0 || (mode & GROUP_CLASS) == 0) {
            return with(granted);
        }
        // An empty mask disables an ACL, which would give the named users the permissions of others. Empty entries keep them out.
        return new PosixAcl(items.stream()
                .map(item -> (item.tag & (USER | GROUP_OBJ | GROUP)) == 0 ? item : new Item(item.tag, 0, item.id))
                .toList()).with(granted | (mode & GROUP_CLASS));
    }

    /** Returns whether this ACL has the permission bits of {@code mode}. */
    public boolean agreesWith(int mode) {
        return mode() == (mode & 0777);
    }

    /** Returns the ACL that is equivalent to {@code mode}. */
    public static PosixAcl ofMode(int mode) {
        return new PosixAcl(List.of(new Item(USER_OBJ, 0, NO_ID), new Item(GROUP_OBJ, 0, NO_ID),
                new Item(OTHER, 0, NO_ID))).with(mode);
    }

    /** Returns an ACL whose mask is the group bits of {@code mode}, and that gives the owning group only the rights of others. */
    public static PosixAcl ofMask(int mode) {
        return new PosixAcl(List.of(new Item(USER_OBJ, 0, NO_ID), new Item(GROUP_OBJ, mode & ALL, NO_ID),
                new Item(MASK, 0, NO_ID), new Item(OTHER, 0, NO_ID))).with(mode);
    }

    /** Parses an ACL; a value without bytes has no entries. INVALID_ARGUMENT. */
    public static PosixAcl decode(byte[] value) {
        if (value.length == 0) {
            return new PosixAcl(List.of());
        }
        ByteBuffer in = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
        if (value.length < HEADER_BYTES || (value.length - HEADER_BYTES) % ITEM_BYTES != 0 || in.getInt() != VERSION) {
            throw invalid();
        }
        List<Item> items = new ArrayList<>();
        while (in.hasRemaining()) {
            items.add(new Item(Short.toUnsignedInt(in.getShort()), Short.toUnsignedInt(in.getShort()), in.getInt()));
        }
        PosixAcl acl = new PosixAcl(List.copyOf(items));
        acl.check();
        return acl;
    }

    private static NamespaceException invalid() {
        return new NamespaceException(Reason.INVALID_ARGUMENT,
                "invalid POSIX ACL: expected version 2 and entries in the format and order of Linux, as setfacl writes them");
    }

    /** Each class of entries follows the one before; those of users and groups need a mask. */
    private void check() {
        int last = 0;
        boolean named = false;
        int seen = 0;
        for (Item item : items) {
            boolean repeats = item.tag == USER || item.tag == GROUP;
            if (Integer.bitCount(item.tag) != 1 || item.tag > OTHER || item.tag < last || item.tag == last && !repeats
                    || (item.permissions & ~ALL) != 0) {
                throw invalid();
            }
            named |= repeats;
            last = item.tag;
            seen |= item.tag;
        }
        int needed = USER_OBJ | GROUP_OBJ | OTHER | (named ? MASK : 0);
        if (!items.isEmpty() && (seen & needed) != needed) {
            throw invalid();
        }
    }

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + items.size() * ITEM_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(VERSION);
        items.forEach(item -> out.putShort((short) item.tag).putShort((short) item.permissions).putInt(item.id));
        return out.array();
    }

    private Item find(int tag) {
        return items.stream().filter(item -> item.tag == tag).findFirst().orElse(null);
    }

    /** Whether it permits {@code wanted} (r 4, w 2, x 1). */
    public boolean permits(Identity who, Attributes of, int wanted) {
        Item mask = find(MASK);
        int most = mask == null ? ALL : mask.permissions;
        boolean inGroup = false;
        for (Item item : items) {
            int granted = item.permissions;
            switch (item.tag) {
                case USER_OBJ -> {
                    if (who.uid() == of.uid()) {
                        return (granted & wanted) == wanted;
                    }
                }
                case USER -> {
                    if (who.uid() == item.id) {
                        return (granted & most & wanted) == wanted;
                    }
                }
                case GROUP_OBJ, GROUP -> {
                    if (who.isIn(item.tag == GROUP_OBJ ? of.gid() : item.id)) {
                        inGroup = true;
                        if ((granted & wanted) == wanted) {
                            return (granted & most & wanted) == wanted;
                        }
                    }
                }
                case OTHER -> {
                    return !inGroup && (granted & wanted) == wanted;
                }
                default -> {
                    // The mask is known.
                }
            }
        }
        return false;
    }

    /** Returns whether only named users and groups have rights besides the owner. The mode then shows their rights as those of the group. */
    public boolean admitsOnlyNamed() {
        return (mode() & GROUP_CLASS) != 0
                && items.stream().noneMatch(item -> (item.tag & (GROUP_OBJ | OTHER)) != 0 && item.permissions != 0);
    }

    /** Returns whether an entry that the mode does not show keeps a user or a group from reading. */
    public boolean deniesReading() {
        return !isMode() && items.stream()
                .anyMatch(item -> (item.tag & (USER | GROUP_OBJ | GROUP)) != 0 && (item.permissions & READ) == 0);
    }

    /** Returns this ACL with further permissions for the owning group, and for the entry of one user if it has one. */
    public PosixAcl widened(int permissions, int uid) {
        return new PosixAcl(items.stream()
                .map(item -> (item.tag & (GROUP_OBJ | MASK)) != 0 || (item.tag == USER && item.id == uid)
                        ? new Item(item.tag, item.permissions | permissions, item.id)
                        : item)
                .toList());
    }

    public boolean isMode() {
        return items.stream().allMatch(item -> (item.tag & (USER_OBJ | GROUP_OBJ | OTHER)) != 0);
    }

    /** The bits of a mode that this one stands for. */
    public int mode() {
        Item group = find(MASK) == null ? find(GROUP_OBJ) : find(MASK);
        return find(USER_OBJ).permissions << 6 | group.permissions << 3 | find(OTHER).permissions;
    }

    /** The same with the permissions that {@code mode} has. */
    public PosixAcl with(int mode) {
        int ofGroup = find(MASK) == null ? GROUP_OBJ : MASK;
        return new PosixAcl(items.stream().map(item -> {
            int permissions = item.tag == USER_OBJ
                    ? mode >> 6 & ALL
                    : item.tag == ofGroup ? mode >> 3 & ALL : item.tag == OTHER ? mode & ALL : item.permissions;
            return new Item(item.tag, permissions, item.id);
        }).toList());
    }

    /** As the default list of a directory in which an inode is made with {@code mode}. */
    public Inherited inherit(int mode) {
        int both = mode & ~0777 | mode & mode();
        PosixAcl access = with(both);
        return new Inherited(both, access.isMode() ? null : access);
    }

    /** Null when the mode says as much. */
    public PosixAcl beyondMode() {
        return isMode() ? null : this;
    }
}
