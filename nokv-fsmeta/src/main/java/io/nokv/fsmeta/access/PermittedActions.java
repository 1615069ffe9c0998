package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.util.Set;

/**
 * The actions that one user may attempt, for a user interface that offers only those. Each method runs the privilege checks of its action without
 * the action. The result grants nothing, because the action checks again. Thread-safe.
 */
public final class PermittedActions {
    private final LocalNamespace all;
    private final Rights rights;
    private final CallGuard guard;

    PermittedActions(LocalNamespace all, Rights rights) {
        this.all = all;
        this.rights = rights;
        this.guard = new CallGuard(all, rights);
    }

    /** Returns whether the user may change a directory, which includes taking a snapshot of it. */
    public boolean write(String mount, long directory) {
        return passes(() -> guard.requireWrite(mount, directory));
    }

    /** Returns whether the user may compare trees, which includes reviewing a draft. */
    public boolean compareTrees() {
        return passes(() -> rights.requireWholeTrees("comparing trees"));
    }

    /** Returns whether the user may restore a directory to a version, or merge a draft into it. */
    public boolean replaceTree(String mount, long directory) {
        return compareTrees() && write(mount, directory);
    }

    /** Returns the directories at which the part of a mount starts that the user may change. */
    public Set<Long> writableDirectories(String mount) {
        Set<Long> directories = rights.changeable(mount);
        return directories == null ? Set.of(Namespace.ROOT_INODE) : directories;
    }

    /** Returns whether the user may drop a draft and move its directory to the trash. */
    public boolean dropDraft(String mount, long draft) {
        return passes(() -> new GuardedDrafts(all, rights, guard).requireDrop(mount, draft, false));
    }

    public boolean schedule(String mount, long directory) {
        return passes(() -> guard.requireSchedule(mount, directory));
    }

    public boolean retire(SnapshotInfo snapshot) {
        return rights.isUnrestricted() || passes(() -> {
            try (NamespaceView view = CallGuard.latest(all)) {
                guard.requireRetire(view, snapshot);
            }
        });
    }

    /** Returns whether the user may requeue or discard the changes that a consumer has set aside. */
    public boolean useConsumer(String mount, String name) {
        return passes(() -> new GuardedJournals(all, rights).requireConsumer(mount, name));
    }

    /** Returns false for a user whose own password only a superuser can set. */
    public boolean setOwnPassword() {
        return !rights.hasToken();
    }

    private static boolean passes(Runnable check) {
        try {
            check.run();
            return true;
        } catch (NamespaceException e) {
            if (e.reason().isFailure()) {
                throw e;
            }
            return false;
        }
    }
}
