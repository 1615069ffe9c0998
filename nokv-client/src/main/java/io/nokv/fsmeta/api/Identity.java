package io.nokv.fsmeta.api;

import java.util.Set;

/**
 * Whom a call is made for, as the kernel of Linux knows him: what that would refuse him is refused, with PERMISSION_DENIED for EACCES and
 * OPERATION_NOT_PERMITTED for EPERM. User 0 may do everything.
 *
 * @param groups beside {@code gid}, at most {@link #MAX_GROUPS}
 * @param umask bits that new inodes do not get, unless their directory has a default ACL
 */
public record Identity(int uid, int gid, Set<Integer> groups, int umask) {
    public static final int MAX_GROUPS = 256;

    public Identity {
        groups = Set.copyOf(groups);
        if (groups.size() > MAX_GROUPS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a POSIX identity can have at most " + MAX_GROUPS + " groups, not " + groups.size());
        }
        if ((umask & ~0777) != 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the umask must be between 0 and 777 (octal), not " + Integer.toOctalString(umask));
        }
    }

    public boolean isRoot() {
        return uid == 0;
    }

    public boolean isIn(int group) {
        return group == gid || groups.contains(group);
    }
}
