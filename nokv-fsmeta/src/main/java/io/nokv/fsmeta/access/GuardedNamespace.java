package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.ColumnIndexes;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.DetachedObject;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.VersionLeases;
import java.util.List;

/**
 * The namespace of one user. Each interface that it implements checks the {@link Rights} for one group of calls. Nothing is delegated implicitly, so a
 * new call fails with UNSUPPORTED until it has a check. Thread-safe.
 */
record GuardedNamespace(LocalNamespace all, Rights rights, CallGuard guard)
        implements
            GuardedReads,
            GuardedChanges,
            GuardedSnapshots,
            GuardedSessions,
            GuardedAdministration {
    GuardedNamespace(LocalNamespace all, Rights rights) {
        this(all, rights, new CallGuard(all, rights));
    }

    @Override
    public Users users() {
        return new GuardedUsers(all.users(), rights);
    }

    @Override
    public Journals journals() {
        return new GuardedJournals(all, rights);
    }

    @Override
    public Contents contents() {
        return new GuardedContents(this, all, rights);
    }

    @Override
    public StoredViews storedViews() {
        return new GuardedViews(all.storedViews(), rights, (mount, action) -> guard.change(List.of(mount), () -> {
            action.run();
            return mount;
        }));
    }

    @Override
    public List<DetachedObject> detachedObjects(String mount) {
        rights.requireRead(mount);
        return guard.administer("list detached objects").detachedObjects(mount);
    }

    @Override
    public List<DetachedObject> dropDetached(String mount, long directory) {
        return guard.change(List.of(mount),
                () -> guard.administer("drop detached objects").dropDetached(mount, directory));
    }

    @Override
    public boolean isReadOnly() {
        return all.isReadOnly();
    }

    @Override
    public ColumnIndexes columnIndexes() {
        return new GuardedIndexes(all.columnIndexes(), rights);
    }

    @Override
    public VersionLeases versionLeases() {
        return new GuardedLeases(all.versionLeases(), rights);
    }

    @Override
    public Sources sources() {
        return new GuardedSources(all, rights);
    }

    @Override
    public SnapshotRetention retention() {
        return new GuardedRetention(all, rights);
    }

    /** Leaves the namespace open. */
    @Override
    public void close() {}
}
