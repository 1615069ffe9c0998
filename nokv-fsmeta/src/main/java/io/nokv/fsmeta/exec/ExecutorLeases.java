package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.VersionLease;
import io.nokv.fsmeta.api.VersionLeases;
import io.nokv.fsmeta.exec.snapshot.VersionLeaseTable;
import java.util.List;

/** The {@link VersionLeases} of an executor. Thread-safe. */
record ExecutorLeases(NamespaceParts parts, CallGate gate) implements VersionLeases {
    @Override
    public VersionLease acquire(String mount, long version, long ttlMillis, String holder) {
        return gate.change(() -> parts.versionLeases.acquire(mount, version, ttlMillis, holder));
    }

    @Override
    public VersionLease renew(String mount, long id) {
        return gate.change(() -> parts.versionLeases.renew(mount, id));
    }

    @Override
    public VersionLease end(String mount, long id) {
        return gate.change(() -> parts.versionLeases.end(mount, id));
    }

    @Override
    public List<VersionLease> list(String mount) {
        return gate.read(mount, 0, reads -> VersionLeaseTable.list(reads.view, mount));
    }
}
