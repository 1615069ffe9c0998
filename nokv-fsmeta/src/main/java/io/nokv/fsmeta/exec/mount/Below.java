package io.nokv.fsmeta.exec.mount;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.exec.read.WaysUp;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.InodeRecord;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.Ancestry;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/** Finds out by the I rows of a directory and those above it what it lies below. */
public record Below(TxnRunner runner, Mounts mounts, String mount) implements Ancestry {
    @Override
    public long[] pathUp(long directory, long version) {
        try {
            NamespaceReads reads = mounts.reads(runner.viewAt(version), mount);
            LongStream.Builder path = LongStream.builder().add(directory);
            long at = directory;
            for (int depth = 0; !Inodes.isRoot(at); depth++) {
                FoundInode found = reads.inode(at);
                if (found == null) {
                    return new long[0];
                }
                if (!(found.record() instanceof InodeRecord.Located located) || depth > Limits.MAX_DEPTH) {
                    throw reads.damaged("directory " + directory + " is not connected to the root");
                }
                at = located.parent();
                path.add(at);
            }
            return path.build().toArray();
        } catch (NokvException e) {
            throw e.code() == FailureCode.VERSION_TOO_OLD
                    ? new NamespaceException(Reason.WATCH_EXPIRED, e.getMessage(), e)
                    : NamespaceException.of(e);
        }
    }

    /** A watch that resumes hears that its directory was removed since, as all others did. */
    public boolean wasDirectory(long directory, long cursor) {
        try {
            mounts.reads(runner.viewAt(cursor), mount).requireDirectory(directory);
            return true;
        } catch (NamespaceException | NokvException e) {
            return false;
        }
    }

    @Override
    public boolean isBelow(long directory, long root, long version, Map<Long, Boolean> cache) {
        try {
            try {
                return isBelow(runner.viewAt(version), directory, root, cache);
            } catch (NokvException e) {
                if (e.code() != FailureCode.VERSION_TOO_OLD) {
                    throw e;
                }
                return isBelow(runner.latest(), directory, root, new HashMap<>());
            }
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    private boolean isBelow(View view, long directory, long root, Map<Long, Boolean> cache) {
        NamespaceReads reads = mounts.reads(view, mount);
        return reads.directory(directory) != null && new WaysUp(reads, at -> at == root, cache).isBelow(directory);
    }

    @Override
    public boolean isAllBelow(long root) {
        if (root != Namespace.ROOT_INODE) {
            return false;
        }
        try {
            NamespaceReads reads = mounts.reads(runner.latest(), mount);
            return Inodes.ROOTS_OF_TRASH.stream().allMatch(trash -> reads.directory(trash) == null);
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }
}
