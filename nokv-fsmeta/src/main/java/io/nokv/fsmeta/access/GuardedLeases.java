package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.VersionLease;
import io.nokv.fsmeta.api.VersionLeases;
import java.util.List;

/** The {@link VersionLeases} for one user. The leases of others do not exist for a user who is no superuser. */
record GuardedLeases(VersionLeases all, Rights rights) implements VersionLeases {
    @Override
    public VersionLease acquire(String mount, long version, long ttlMillis, String holder) {
        rights.requireRead(mount);
        return rights.asActor(() -> all.acquire(mount, version, ttlMillis, holder));
    }

    @Override
    public VersionLease renew(String mount, long id) {
        requireVisible(mount, id);
        return all.renew(mount, id);
    }

    @Override
    public VersionLease end(String mount, long id) {
        requireVisible(mount, id);
        return all.end(mount, id);
    }

    @Override
    public List<VersionLease> list(String mount) {
        rights.requireRead(mount);
        boolean seesAll = rights.isUnrestricted();
        return all.list(mount).stream().filter(lease -> seesAll || rights.owns(lease.owner())).toList();
    }

    private void requireVisible(String mount, long id) {
        if (list(mount).stream().noneMatch(lease -> lease.id() == id)) {
            throw VersionLease.notFound(mount, id);
        }
    }
}
