package io.nokv.fsmeta.exec.change;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.KnownPaths;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import java.util.List;

/**
 * The rule of private entries for single mutations. An ordinary login cannot change, link or open a private inode of another login, and cannot create
 * one. The check is below the copies, merges and restores of trees, so it covers them too. Access control hides the entries of private directories.
 */
public final class PrivateChanges {
    private PrivateChanges() {}

    /** Returns the creator to store for a new inode. */
    static Creator creatorOf(MountChanges m, Mutation.Create create) {
        Creator given = create.inode().creator();
        if (given.id() < Creator.CALLER.id() || given.name().getBytes(UTF_8).length > Creator.MAX_NAME_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "invalid creator " + given.id() + ": the id must be at"
                            + " least -1, and the name must have at most " + Creator.MAX_NAME_BYTES + " bytes");
        }
        Actor actor = CallContext.current().actor();
        boolean isCaller = given.id() == Creator.CALLER.id();
        // The imports of earlier releases do not omit the creator, but name their source.
        if (given.id() == Principals.NO_ID || Inodes.isTrash(create.parent())
                || (isCaller && (actor == null || create.inode().facts().source() != 0))) {
            return Creator.NONE;
        }
        if (isCaller && actor != null) {
            String principal = actor.principal();
            long id = Principals.id(principal);
            return id == Principals.NO_ID
                    ? Creator.NONE
                    : new Creator(id, Principals.name(principal), given.isShared());
        }
        return given;
    }

    /** Checks the inode whose attributes or content a mutation is about to change or to share. */
    static void before(MountChanges m, Mutation mutation) {
        if (m.privateEntries() != PrivateEntries.NONE) {
            requireAccess(m, switch (mutation) {
                case Mutation.SetAttr set -> set.inode();
                case Mutation.WriteContent write -> write.inode();
                case Mutation.SetXattr set -> set.inode();
                case Mutation.RemoveXattr remove -> remove.inode();
                case Mutation.Link link -> link.inode();
                case Mutation.Open open -> open.inode();
                case Mutation.Create _,Mutation.Close _,Mutation.Rename _,Mutation.Unlink _,Mutation.RemoveDir _,Mutation.RemoveSubtree _ ->
                    0;
            });
        }
    }

    /** Checks an inode whose mode may have changed. */
    static void after(MountChanges m, Mutation mutation, MutationResult result) {
        if (mutation instanceof Mutation.SetAttr || mutation instanceof Mutation.SetXattr) {
            Attributes now = result.entry().attributes();
            admit(m, now.type(), now.mode(), now.creator());
        }
    }

    /** Checks the state that an inode gets, and records in the mount's row that it has private entries. */
    static void admit(MountChanges m, FileType type, int mode, Creator creator) {
        if (creator.privateTo(mode) == Principals.NO_ID || !m.hasPrivateFiles()) {
            return;
        }
        if (excludesCaller(creator, mode)) {
            throw new NamespaceException(Reason.PERMISSION_DENIED, "cannot create, copy or change an entry of mount "
                    + m.reads.mountName + " so that it is private to user " + creator.name()
                    + "; ask that user or a superuser");
        }
        m.expectPrivateEntries(type == FileType.DIRECTORY ? PrivateEntries.DIRECTORIES : PrivateEntries.FILES);
    }

    /** Throws PERMISSION_DENIED if an inode is private to another login, and the caller is no superuser. A missing inode passes. */
    public static void requireAccess(MountChanges m, long inode) {
        if (m.privateEntries() == PrivateEntries.NONE || CallContext.current().actor() == null) {
            return;
        }
        NamespaceReads.FoundInode found = m.reads.inode(inode);
        Attributes of = found == null ? null : m.reads.accessAttributes(inode, found);
        if (of != null && excludesCaller(of.creator(), of.mode())) {
            throw denied(m.reads.mountName, m.knownPaths(), of);
        }
    }

    /** Returns whether an inode is private to another login than the caller, who is no superuser. */
    public static boolean excludesCaller(Creator creator, int mode) {
        Actor actor = CallContext.current().actor();
        return actor != null && creator.excludes(actor.id(), mode) && actor.newGuard() != null;
    }

    /** Returns the error for an access to a private inode of another login. */
    public static NamespaceException denied(String mount, KnownPaths paths, Attributes of) {
        return new NamespaceException(Reason.PERMISSION_DENIED, paths.entry(of.inode()) + " of mount " + mount
                + " is private to user " + of.creator().name() + "; that user or a superuser can share it with chmod");
    }

    /**
     * Gives an inode the creator of the state that a restore or a merge is about to write to it, if that state has a private mode. Otherwise the
     * inode's own creator could read the private bytes of another login.
     */
    public static void adopt(MountChanges m, long inode, NamespaceReads source, Attributes state) {
        requireOpenVersion(m.changes, source, state);
        if (Creator.isPrivateMode(state.mode()) && !precedesPrivateFiles(m.changes, source)) {
            admit(m, state.type(), state.mode(), state.creator());
            setCreator(m, inode, state.creator());
        }
    }

    /** Returns the creator of a copy of an inode. The copy is shared if the original was. */
    public static Creator creatorOfCopy(ChangeSet changes, NamespaceReads source, Attributes original) {
        requireOpenVersion(changes, source, original);
        Creator creator = original.creator();
        return creator.privateTo(original.mode()) != Principals.NO_ID && precedesPrivateFiles(changes, source)
                ? creator.shared()
                : creator;
    }

    /** Throws PERMISSION_DENIED if the caller is about to copy an earlier version of a file that another login has made private. */
    private static void requireOpenVersion(ChangeSet changes, NamespaceReads source, Attributes state) {
        Actor actor = CallContext.current().actor();
        if (actor != null && state.mayBeClosedTo(actor.id())
                && changes.shared.mounts.privateEntries(source.mountName) != PrivateEntries.NONE
                && changes.closedVersions(source).excludes(actor.id(), state) && actor.newGuard() != null) {
            throw new NamespaceException(Reason.PERMISSION_DENIED, "cannot copy an earlier version of a file of mount "
                    + source.mountName + ": user " + state.creator().name()
                    + " has made the file private since; ask that user or a superuser");
        }
    }

    private static boolean precedesPrivateFiles(ChangeSet changes, NamespaceReads source) {
        Mounts mounts = changes.shared.mounts;
        return mounts.sharesHistory(source.mountName) && !mounts.has(source, MountOption.PRIVATE_FILES);
    }

    /**
     * Makes a shared file with a private mode private to the login that writes it through a file system, where the mode promises that. The login could
     * as well replace the file. A file system opens or closes the file in the same request, unlike a compaction, an import or a push.
     */
    static void claimOnWrite(ChangeSet changes, Mutation.WriteContent write, List<? extends Operation> request) {
        Actor actor = CallContext.current().actor();
        if (actor == null || actor.id() == Principals.NO_ID
                || request.stream().noneMatch(step -> handles(step, write.inode()))) {
            return;
        }
        MutationChecks.check(write);
        MountChanges m = changes.on(write.mount());
        NamespaceReads.FoundInode found = m.hasPrivateFiles() ? m.reads.inode(write.inode()) : null;
        Attributes of = found == null ? null : m.reads.accessAttributes(write.inode(), found);
        if (of != null && Creator.isPrivateMode(of.mode()) && of.creator().privateTo(of.mode()) == Principals.NO_ID) {
            setCreator(m, write.inode(), new Creator(actor.id(), Principals.name(actor.principal()), false));
        }
    }

    private static boolean handles(Operation step, long inode) {
        return (step instanceof Mutation.Open open && open.inode() == inode)
                || (step instanceof Mutation.Close close && close.inode() == inode);
    }

    /** Keeps an inode shared when it gets a private mode. */
    public static void share(MountChanges m, Attributes of) {
        setCreator(m, of.inode(), of.creator().shared());
    }

    /** Works like {@link #share} for an inode that may have been deleted. */
    public static void shareIfPresent(MountChanges m, long inode) {
        if (m.reads.inode(inode) != null) {
            share(m, m.reads.getAttr(inode));
        }
    }

    private static void setCreator(MountChanges m, long inode, Creator creator) {
        Attributes now = m.reads.getAttr(inode);
        if (!now.creator().equals(creator)) {
            requireAccess(m, inode);
            admit(m, now.type(), now.mode(), creator);
            // The mode makes the update rewrite the row that permission checks read.
            SetAttrPrimitive.update(m,
                    new Mutation.SetAttr(m.reads.mountName, inode, now.mode(), null, null, null, null, null, null),
                    body -> body.rewritten().withCreator(creator));
        }
    }
}
