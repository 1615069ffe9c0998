package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.exec.auth.ModeBits;
import org.jspecify.annotations.Nullable;

/**
 * The check of a user's rights to the sessions of one mount, and so to their open files and locks. A session belongs to the user who created
 * it. A session without an owner was created without authentication or by an earlier release; a user may use it for the files that the user
 * may change. Not thread-safe.
 */
record SessionRights(Rights rights, StepRights steps, NamespaceView view, String mount) {
    /** Requires the right to renew the session. */
    void requireRenew(long session) {
        isOwnerless(session);
    }

    /** Requires the right to end the session. */
    void requireDestroy(long session) {
        if (isOwnerless(session) && rights.changeable(mount) != null) {
            view.openFiles(mount).stream().filter(file -> file.session() == session)
                    .forEach(file -> requireFileOfOwnerless(session, file.inode()));
        }
    }

    /** Requires the right to open or close {@code inode} in the session. */
    void requireUse(long session, long inode) {
        if (isOwnerless(session)) {
            requireFileOfOwnerless(session, inode);
        }
    }

    /** Requires the right to set the lock. A file that has left the user's part can only be unlocked. */
    void requireLock(FileLock wanted) {
        requireUse(wanted.session(), wanted.inode());
        if (steps.mayChange(view, mount, wanted.inode())) {
            requirePermissions(wanted);
            return;
        }
        OpenFile open = open(wanted.session(), wanted.inode());
        if (open == null || (open.links() != 0 && wanted.type() != FileLock.Type.NONE)) {
            steps.requireWrite(view, mount, wanted.inode());
        }
    }

    private void requirePermissions(FileLock wanted) {
        Identity who = rights.identity();
        if (who != null && wanted.type() != FileLock.Type.NONE && !new ModeBits(view, mount, who).mayLock(wanted)) {
            throw new NamespaceException(Reason.PERMISSION_DENIED, "cannot lock inode " + wanted.inode() + " of mount "
                    + mount + ": uid " + Integer.toUnsignedString(who.uid())
                    + " may not open it in the mode that the lock requires");
        }
    }

    /** Fails for a session of another user. Returns whether the session has no owner. */
    private boolean isOwnerless(long session) {
        rights.requireWrite(mount);
        if (session <= 0 || rights.isUnrestricted()) {
            // The namespace rejects the number.
            return false;
        }
        Session found = view.session(mount, session);
        if (found == null) {
            throw missing(session);
        }
        if (session == Session.RECOVERY_ID || (found.owner() != Principals.NO_ID && !rights.owns(found.owner()))) {
            throw denied(session);
        }
        return found.owner() == Principals.NO_ID;
    }

    private void requireFileOfOwnerless(long session, long inode) {
        if (steps.mayChange(view, mount, inode)) {
            return;
        }
        // A file without a name is in nobody's part. A user who cannot list sessions knows this one's number only as its creator.
        OpenFile open = seesAllSessions() ? null : open(session, inode);
        if (open == null || open.links() != 0) {
            throw denied(session);
        }
    }

    private @Nullable OpenFile open(long session, long inode) {
        return view.openFiles(mount).stream().filter(file -> file.session() == session && file.inode() == inode)
                .findFirst().orElse(null);
    }

    private boolean seesAllSessions() {
        return rights.requireRead(mount) == null;
    }

    private NamespaceException denied(long session) {
        return seesAllSessions() ? rights.notOwner("session " + session + " of mount " + mount) : missing(session);
    }

    private NamespaceException missing(long session) {
        return new NamespaceException(Reason.SESSION_NOT_FOUND,
                "session " + session + " of mount " + mount + " has ended or does not exist");
    }
}
