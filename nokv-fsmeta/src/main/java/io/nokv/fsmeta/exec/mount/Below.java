package io.nokv.fsmeta.exec.mount;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.tree.Ancestors;
import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.Ancestry;

/** Finds out by the I rows of a directory and those above it what it lies below. */
public record Below(TxnRunner runner, Mounts mounts, String mount) implements Ancestry {
    @Override
    public long[] pathUp(long directory, long version) {
        try {
            NamespaceReads reads = mounts.reads(runner.viewAt(version), mount);
            long[] path = Ancestors.of(mount, at -> {
                FoundInode found = Inodes.isRoot(at) ? null : reads.inode(at);
                if (found == null) {
                    return Ancestors.NONE;
                }
                if (!(found.record() instanceof InodeRecord.Located located)) {
                    throw reads.damaged("directory " + directory + " is not connected to the root");
                }
                return located.parent();
            }).path(directory);
            return Inodes.isRoot(path[path.length - 1]) ? path : new long[0];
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
    public boolean isBelow(long directory, long root, long version, Memo<Boolean> cache) {
        try {
            try {
                return isBelow(runner.viewAt(version), directory, root, cache);
            } catch (NokvException e) {
                if (e.code() != FailureCode.VERSION_TOO_OLD) {
                    throw e;
                }
                return isBelow(runner.latest(), directory, root, Memo.none());
            }
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    private boolean isBelow(View view, long directory, long root, Memo<Boolean> cache) {
        NamespaceReads reads = mounts.reads(view, mount);
        return reads.directory(directory) != null
                && reads.ancestors().atOrBelow(at -> at == root, cache).test(directory);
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
