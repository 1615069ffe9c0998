package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Collection;
import java.util.List;

/**
 * The directory cache of a single server. It {@linkplain Topic#ofDirectoryRemoval announces} the removal of an empty directory, so a cached path needs
 * no read. Reads are local, so it keeps no hints. Thread-safe.
 */
public final class ExclusiveDirectoryCache extends DirectoryCache {
    public ExclusiveDirectoryCache(TxnRunner runner, long limitBytes, long maxLoanBytes) {
        super(runner, limitBytes, maxLoanBytes);
    }

    @Override
    public void removed(Txn txn, long mount, long directory) {
        txn.announce(Topic.ofDirectoryRemoval(mount, directory));
    }

    @Override
    boolean isKnownRemoved(CommitLog log, long mount, long directory, long readAt) {
        return log.lastChange(Topic.ofDirectoryRemoval(mount, directory)) > readAt;
    }

    /** The removals of the reader's own transaction are not announced yet. */
    @Override
    boolean mayMissRemovals(NamespaceReads reads) {
        return writer(reads) != null;
    }

    @Override
    void offerHint(long mount, Found found) {}

    @Override
    NamespaceReads prefetch(NamespaceReads reads, long start, Collection<byte[]> components, boolean usesCache) {
        return reads;
    }

    @Override
    NamespaceReads withRows(NamespaceReads reads, List<byte[]> keys) {
        return reads;
    }
}
