package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.AdvisoryLockSource;
import io.nokv.fsmeta.api.AdvisoryLocks;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SessionLock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sessions and locks of a {@link GuardedNamespace}. */
interface GuardedSessions extends GuardedCalls {
    @Override
    default AdvisoryLockSource rowLocks() {
        return new AdvisoryLockSource() {
            @Override
            public AdvisoryLocks advisoryLocks(String mount, long session) {
                rights().requireRead(mount);
                return all().rowLocks().advisoryLocks(mount, session);
            }

            @Override
            public SessionLock.State locksOf(long session, @Nullable List<SessionLock> contended) {
                rights().requireAdministrator("listing the locks of a session");
                return all().rowLocks().locksOf(session, contended);
            }
        };
    }

    @Override
    default Session createSession(String mount, String client, long ttlMillis, long directory) {
        rights().requireWrite(mount);
        if (directory != 0) {
            var _ = getAttr(mount, directory, 0); // Fails unless the user sees it.
        }
        return guard().change(List.of(mount), true, () -> all().createSession(mount, client, ttlMillis, directory));
    }

    @Override
    default Session renewSession(String mount, long session) {
        guard().requireSession(mount, check -> check.requireRenew(session));
        return all().renewSession(mount, session);
    }

    @Override
    default Session destroySession(String mount, long session) {
        guard().requireSession(mount, check -> check.requireDestroy(session));
        return all().destroySession(mount, session);
    }

    /** A user who may see only a part of the mount sees only the user's own sessions. */
    @Override
    default List<Session> sessions(String mount) {
        return guard().read(mount, 0, () -> all().sessions(mount),
                part -> new OwnSessions(part.all, part, rights()).sessions());
    }

    @Override
    default LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        guard().requireSession(mount, check -> check.requireLock(wanted));
        LockResult result = all().setLock(mount, wanted, waitMillis);
        return result.outcome() == LockResult.Outcome.GRANTED
                ? result
                : guard().read(mount, 0, () -> result,
                        part -> new LockResult(result.outcome(), shown(part, result.lock())));
    }

    @Override
    default FileLock getLock(String mount, FileLock wanted) {
        return guard().read(mount, 0, () -> all().getLock(mount, wanted), part -> {
            part.require(wanted.inode());
            return shown(part, all().getLock(mount, wanted));
        });
    }

    /** The page shows the latest version, so the rights are never checked against a stale view. */
    @Override
    default DirectoryLease.Page leaseDirectory(String mount, DirectoryLease.Request request) {
        return CallContext.current().withMaxStalenessMillis(0).call(() -> leaseIfVisible(mount, request));
    }

    /** Checks the rights again after the grant. A change of them is then either seen by that check, or recalls the lease. */
    private DirectoryLease.Page leaseIfVisible(String mount, DirectoryLease.Request request) {
        boolean isRestricted = guard().read(mount, 0, () -> false, part -> {
            rights().requireWholeTrees("a directory lease");
            part.requireList(request.lease().directory());
            return true;
        });
        DirectoryLease.Page page = rights().asActor(() -> all().leaseDirectory(mount, new DirectoryLease.Request(
                request.holder(), request.lease(), request.name(), request.after(), request.limit(), isRestricted)));
        return guard().read(mount, 0, () -> page, part -> {
            rights().requireWholeTrees("a directory lease");
            part.requireList(request.lease().directory());
            DirectoryLease.Item own = new DirectoryLease.Item(part.withVisibleName(page.directory().entry()), true,
                    page.directory().xattrs());
            return isRestricted
                    ? new DirectoryLease.Page(page.retryMillis(), own, page.named(), page.entries(), page.isComplete())
                    : new DirectoryLease.Page(1, own, page.named(), List.of(), false);
        });
    }

    @Override
    default DirectoryLease.Status renewDirectoryLeases(String mount, DirectoryLease.Renewal renewal) {
        rights().requireRead(mount);
        rights().requireWholeTrees("a directory lease");
        return rights().asActor(() -> all().renewDirectoryLeases(mount, renewal));
    }

    /** Hides the session of another user from a user who cannot list it. */
    private FileLock shown(SubtreeView part, FileLock held) {
        return held == null || part.isOwnSession(held.session())
                ? held
                : new FileLock(held.inode(), 0, held.owner(), held.kind(), held.type(), held.start(), held.end(),
                        held.token());
    }
}
