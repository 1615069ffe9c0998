package io.nokv.fsmeta.exec.mount;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.GroupFence;
import io.nokv.fsmeta.exec.read.MountScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.settings.GroupFenceRecord;
import io.nokv.fsmeta.record.settings.MountRestoreRecord;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.txn.Txn;

/** The reservation that lets a restored mount keep the inode numbers of its original. Thread-safe. */
public record KeptNumbers(Attempts attempts, Mounts mounts, InodeNumbers numbers, Numbering numbering,
        Entropy entropy) {
    private static final long GROUP_SIZE = 1L << Inodes.SEQ_BITS;
    private static final int MAX_INPUT_CHARS = 512;

    /** Returns the first step of the restore of the mount that {@code original} reads. {@code latest} reads the same mount in the whole backup. */
    public static MountRestore.Begin describe(String input, NamespaceReads original, NamespaceReads latest,
            long fileEnd) {
        long end = Math.max(fileEnd, fileEnd(latest));
        return new MountRestore.Begin(input, GroupFence.read(latest.view, latest.mount).record().encode(),
                original.view.version() == latest.view.version() ? end : Math.max(end, fileEnd(original)));
    }

    /** Counts deleted files too, because a table may still refer to them. */
    private static long fileEnd(NamespaceReads reads) {
        long end = 1;
        try (MountScan rows = new MountScan(reads.view, reads.mount, RowKind.DIRECTORY,
                Keys.groupPrefix(reads.mount, Inodes.ROOT_GROUP),
                Keys.groupPrefix(reads.mount, Inodes.group(Inodes.ORPHANS)))) {
            while (rows.next()) {
                long next = NamespaceReads.decoded(rows.key(), rows.value(), DirectoryState::decode).nextInode();
                end = Math.max(end, Inodes.group(next) == rows.group() ? Inodes.seq(next) : GROUP_SIZE);
            }
        }
        return end;
    }

    /** Runs {@link MountRestore.Begin}, and returns the end of the reserved groups, or 0. */
    public long begin(String name, MountRestore.Begin step) {
        GroupFenceRecord original = validate(step);
        MountRestoreRecord record = attempts.run(txn -> {
            NamespaceReads reads = mounts.reads(txn, name);
            mounts.admit(txn, reads.mount, name);
            MountRestoreRecord restore = Restores.ofMount(txn, reads.mount);
            if (restore == null || !restore.input().equals(step.input())) {
                restore = reserve(txn, reads, step, original);
                txn.put(MountRestoreRecord.key(reads.mount), restore.encode());
            }
            return restore;
        }).value();
        numbers.skipTo(mounts.cachedNumber(name), Namespace.ROOT_INODE, Namespace.ROOT_INODE + record.fileEnd());
        return record.groupEnd();
    }

    private MountRestoreRecord reserve(Txn txn, NamespaceReads reads, MountRestore.Begin step,
            GroupFenceRecord original) {
        RestoreRecord.Skip ofDatabase = Restores.last(txn).total();
        GroupFence fence = GroupFence.read(txn, reads.mount);
        DirectoryState root = reads.requireDirectory(Namespace.ROOT_INODE).state();
        boolean isUnused = fence.record().equals(SkippedNumbers.ofNewMount(ofDatabase))
                && root.nextInode() == SkippedNumbers
                        .after(DirectoryState.empty(Namespace.ROOT_INODE, 0, 0), ofDatabase).nextInode();
        if (!isUnused) {
            return new MountRestoreRecord(step.input(), 0, 0);
        }
        RestoreRecord.Skip skip = SkippedNumbers.draw(entropy).plus(ofDatabase);
        long fileEnd = Math.min(step.fileEnd() + skip.files(), GROUP_SIZE);
        // These writes conflict with every concurrent creation in the mount.
        fence.write(txn, numbering.afterRestore(original, skip));
        txn.put(Keys.directory(reads.mount, Namespace.ROOT_INODE),
                root.withNextInodeAtLeast(Namespace.ROOT_INODE + fileEnd).encode());
        return new MountRestoreRecord(step.input(), original.next(), fileEnd);
    }

    private static GroupFenceRecord validate(MountRestore.Begin step) {
        String problem = "cannot restore the mount: the description of its inode numbers is invalid";
        try {
            GroupFenceRecord fence = GroupFenceRecord.decode(step.fence());
            if (step.input().length() <= MAX_INPUT_CHARS && step.fileEnd() > 0 && step.fileEnd() <= GROUP_SIZE
                    && fence.next() > Inodes.ROOT_GROUP && fence.next() < Inodes.GROUP_LIMIT / 4
                    && SpreadGroups.isValid(fence)) {
                return fence;
            }
        } catch (NokvException e) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, problem, e);
        }
        throw new NamespaceException(Reason.INVALID_ARGUMENT, problem);
    }

    public void finish(String name) {
        attempts.run(txn -> {
            txn.delete(MountRestoreRecord.key(mounts.number(txn, name)));
            return name;
        });
    }
}
