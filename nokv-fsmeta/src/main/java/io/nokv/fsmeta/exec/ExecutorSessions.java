package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.fsmeta.exec.session.FileLocks;
import io.nokv.fsmeta.exec.session.Sessions;
import java.util.List;

/** The sessions and locks of a {@link NamespaceExecutor}. */
interface ExecutorSessions extends ExecutorCalls {
    @Override
    default RowLocks rowLocks() {
        return parts().rowLocks;
    }

    @Override
    default Session createSession(String mount, String client, long ttlMillis, long directory) {
        return gate().change(() -> parts().sessions.create(mount, client, ttlMillis, directory));
    }

    @Override
    default Session renewSession(String mount, long session) {
        return gate().change(() -> parts().sessions.renew(mount, session));
    }

    @Override
    default Session destroySession(String mount, long session) {
        return gate().change(() -> parts().sessions.destroy(mount, session));
    }

    @Override
    default List<Session> sessions(String mount) {
        return gate().read(mount, 0, Sessions::list);
    }

    @Override
    default LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        return gate().change(() -> parts().fileLocks.set(mount, wanted, waitMillis));
    }

    @Override
    default FileLock getLock(String mount, FileLock wanted) {
        return gate().read(mount, 0, reads -> FileLocks.get(reads, wanted));
    }

    @Override
    default DirectoryLease.Page leaseDirectory(String mount, DirectoryLease.Request request) {
        return gate().call(() -> parts().directoryLeases.lease(mount, request));
    }

    @Override
    default DirectoryLease.Status renewDirectoryLeases(String mount, DirectoryLease.Renewal renewal) {
        return gate().call(() -> parts().directoryLeases.renew(mount, renewal));
    }
}
