package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The check that a login's chmod or ACL gives an entry the privacy that it asks for. It reads only rows that the chmod itself reads. */
final class ChmodCheck {
    private ChmodCheck() {}

    /**
     * Rejects a mutation that would remove the last bits of the group and others from an entry that is always shared. Also
     * rejects an ACL that would share a private entry with some users, because all logins without a uid would get it.
     *
     * @param request all steps of the mutation's request, if they are known
     */
    static void require(ChangeSet changes, Mutation mutation, List<? extends Operation> request) {
        Actor actor = CallContext.current().actor();
        PosixAcl acl = aclOf(mutation);
        boolean namesUsers = acl != null && acl.admitsOnlyNamed();
        if (actor == null || !(namesUsers || setsPrivateMode(mutation)) || actor.id() == Principals.NO_ID) {
            return;
        }
        MutationChecks.check(mutation);
        MountChanges m = changes.on(mutation.mount());
        if (!m.hasPrivateFiles()) {
            return;
        }
        long inode = mutation instanceof Mutation.SetAttr set ? set.inode() : ((Mutation.SetXattr) mutation).inode();
        Attributes entry = m.reads.getAttr(inode);
        Creator creator = entry.creator();
        // rsync, tar and cp repeat the mode of an existing entry, and may change its owner's bits meanwhile.
        if (namesUsers
                ? creator.privateTo(entry.mode()) == Principals.NO_ID
                : Creator.isPrivateMode(entry.mode()) || (creator.id() != Principals.NO_ID && !creator.isShared())) {
            return;
        }
        if (mutation instanceof Mutation.SetXattr && isCopied(inode, request)) {
            return;
        }
        if (namesUsers) {
            throw new NamespaceException(Reason.OPERATION_NOT_PERMITTED, "cannot share the private entry "
                    + m.knownPaths().entry(inode)
                    + " of mount " + mutation.mount()
                    + " with only some users: every login with a grant and without a uid would get it; share it with chmod g+r, or move it"
                    + " into a directory on which only those users have grants");
        }
        throw new NamespaceException(Reason.OPERATION_NOT_PERMITTED,
                "cannot make " + m.knownPaths().entry(inode) + " of mount " + mutation.mount() + " private: "
                        + (creator.isShared()
                                ? "a push has shared it"
                                : "it has no creator, because it was imported, or created without a login or before format 9")
                        + "; " + Creator.PRIVACY_REMEDY);
    }

    /** Rejects an ACL that keeps a user or a group from reading a shared entry, if it comes from an ordinary login without a uid. Such logins ignore ACLs. */
    static void requireEnforceable(ChangeSet changes, Mutation mutation, List<? extends Operation> request) {
        CallContext context = CallContext.current();
        Actor actor = context.actor();
        if (!(mutation instanceof Mutation.SetXattr set) || actor == null || context.identity() != null) {
            return;
        }
        PosixAcl acl = set.name() != null && PosixAcl.isAcl(set.name()) ? PosixAcl.stored(set.value()) : null;
        if (acl == null || !acl.deniesReading() || Creator.isPrivateMode(acl.mode()) || actor.newGuard() == null
                || isCopied(set.inode(), request)) {
            return;
        }
        MutationChecks.check(set);
        MountChanges m = changes.on(set.mount());
        Attributes entry = m.reads.getAttr(set.inode());
        if (m.hasPrivateFiles() && entry.facts().source() == 0) {
            throw new NamespaceException(Reason.OPERATION_NOT_PERMITTED,
                    "cannot set an ACL on " + m.knownPaths().entry(set.inode()) + " of mount " + set.mount()
                            + " that denies reading to a user or a group: logins without a uid ignore ACLs; make the"
                            + " entry private with chmod go=, or move it into a directory with fewer grants");
        }
    }

    /** Returns whether a request copies the state of another entry to an inode. An import writes an entry's ACL before its attributes. */
    private static boolean isCopied(long inode, List<? extends Operation> request) {
        return request.stream()
                .anyMatch(step -> step instanceof Mutation.SetAttr set && set.inode() == inode && isCopy(set));
    }

    private static boolean setsPrivateMode(Mutation mutation) {
        if (mutation instanceof Mutation.SetAttr set) {
            return set.mode() != null && Creator.isPrivateMode(set.mode()) && !isCopy(set);
        }
        PosixAcl acl = aclOf(mutation);
        return acl != null && Creator.isPrivateMode(acl.mode());
    }

    private static @Nullable PosixAcl aclOf(Mutation mutation) {
        return mutation instanceof Mutation.SetXattr set && PosixAcl.ACCESS.equals(set.name())
                ? PosixAcl.stored(set.value())
                : null;
    }

    /** Returns whether a step copies the state of another entry, as imports and restores do. A chmod sets neither facts nor a ctime. */
    private static boolean isCopy(Mutation.SetAttr set) {
        return set.facts() != null || set.ctimeNs() != null;
    }
}
