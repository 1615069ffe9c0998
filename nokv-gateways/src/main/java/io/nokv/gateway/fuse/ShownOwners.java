package io.nokv.gateway.fuse;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.Login;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.XattrName;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The owners, modes and ACLs that the kernel sees. On the mount of a login without root, they show who has created an entry, and that the grantees can read
 * a shared one. The kernel checks the user against them, so a colleague's shared entry also gives the user's group the rights of its owner. Thread-safe.
 */
final class ShownOwners {
    /** @param added the permissions that the group has beyond the stored ones */
    record Shown(int mode, int uid, int gid, int added) {}

    /** The provider of the rules for a mount. */
    interface Source {
        ShownOwners of(Namespace namespace, String mount) throws IOException;
    }

    /** The owner that stands for a login without a local account. */
    static final int NOBODY = 65_534;
    /** The group {@code users}, which stands for all logins with a grant. */
    static final int GRANTEES = 100;

    private static final int READ = 4;
    private static final int WRITE = 2;
    private static final int SEARCH = 1;
    private static final int PASSWD_BYTES = 128;
    private static final int UID_OFFSET = 16;
    private static final int STRINGS_BYTES = 64 << 10;

    final IdMapping users;
    final IdMapping groups;
    /** {@link Login#NONE} if creators do not affect what is shown. */
    private final Login login;
    private final boolean hasPrivateFiles;
    private final Map<String, Integer> accounts = new ConcurrentHashMap<>();

    private ShownOwners(IdMapping users, IdMapping groups, Login login, boolean hasPrivateFiles) {
        this.users = users;
        this.groups = groups;
        this.login = login;
        this.hasPrivateFiles = hasPrivateFiles;
    }

    /** Returns the rules that show the stored values. */
    static ShownOwners stored() throws IOException {
        return new ShownOwners(IdMapping.ofUsers(), IdMapping.ofGroups(), Login.NONE, false);
    }

    static ShownOwners ofThisProcess(Namespace namespace, String mount) throws IOException {
        return of(namespace, mount, IdMapping.ofUsers(), IdMapping.ofGroups());
    }

    /** Returns the rules for a mount by the local user of the mappings. */
    static ShownOwners of(Namespace namespace, String mountName, IdMapping users, IdMapping groups) {
        Mount mount = users.isRoot() ? null : namespace.mount(mountName);
        return mount == null || !mount.has(MountOption.POSIX_DEFAULTS)
                ? new ShownOwners(users, groups, Login.NONE, false)
                : new ShownOwners(users.showingAllAsOwn(), groups, namespace.login(),
                        mount.has(MountOption.PRIVATE_FILES));
    }

    Shown of(Attributes entry, boolean isReadOnly) {
        int mode = entry.mode();
        int gid = groups.shown(entry.gid());
        if (login.id() == Principals.NO_ID) {
            return new Shown(mode, users.shown(entry.uid()), gid, 0);
        }
        int uid = ownerOf(entry);
        boolean isOwn = uid == users.own();
        if (hasPrivateFiles && entry.creator().privateTo(mode) != Principals.NO_ID && (isOwn || !login.isSuperuser())) {
            return new Shown(mode, uid, gid, 0);
        }
        int reading = entry.isDirectory() ? READ | SEARCH : READ;
        int needed = isOwn ? reading : reading | ((mode >> 6) & (isReadOnly ? SEARCH : WRITE | SEARCH));
        if ((mode & (mode >> 3) & needed) == needed) {
            return new Shown(mode, uid, gid, 0);
        }
        int group = isOwn && groups.maps(GRANTEES) ? GRANTEES : groups.own();
        return new Shown(mode | (needed << 3), uid, group, needed);
    }

    /** Returns the value of an extended attribute. An access ACL gets the permissions of the shown mode, because the kernel checks the ACL instead. */
    byte[] xattr(Attributes entry, boolean isReadOnly, XattrName name, byte[] value) {
        PosixAcl acl = name.equals(PosixAcl.ACCESS) ? PosixAcl.stored(value) : null;
        return acl == null ? value : acl.widened(of(entry, isReadOnly).added, users.own()).encode();
    }

    private int ownerOf(Attributes entry) {
        Creator creator = entry.creator();
        boolean hasCreator = creator.id() != Principals.NO_ID;
        // The kernel rejects writes to an inode whose owner has no mapping, so a rootless container cannot show another owner.
        if (!users.maps(NOBODY)
                || (hasCreator ? creator.id() == login.id() : entry.uid() == users.stored(users.own()))) {
            return users.own();
        }
        int uid = hasCreator ? accounts.computeIfAbsent(creator.name(), ShownOwners::findAccount) : entry.uid();
        return uid != users.own() && users.maps(uid) ? uid : users.own() == NOBODY ? 0 : NOBODY;
    }

    private static int findAccount(String name) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment passwd = arena.allocate(PASSWD_BYTES, Long.BYTES);
            MemorySegment result = arena.allocate(ValueLayout.ADDRESS);
            Linux.call("getpwnam_r", name, passwd, arena.allocate(STRINGS_BYTES), STRINGS_BYTES, result);
            return result.get(ValueLayout.ADDRESS, 0).address() == 0
                    ? NOBODY
                    : passwd.get(ValueLayout.JAVA_INT, UID_OFFSET);
        }
    }
}
