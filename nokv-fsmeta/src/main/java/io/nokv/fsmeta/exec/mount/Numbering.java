package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.record.settings.GroupFenceRecord;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.txn.Peers;

/** The policy by which transactions get inode numbers. */
public sealed interface Numbering {
    /** Returns the source of numbers for one transaction. */
    InodeAllocation begin(InodeNumbers numbers);

    /** Returns the fence of a mount after the numbers that a restored database leaves out. */
    GroupFenceRecord afterRestore(GroupFenceRecord fence, RestoreRecord.Skip skip);

    /** A single server counts in its own memory, and numbers its directories consecutively. */
    record Local() implements Numbering {
        @Override
        public InodeAllocation begin(InodeNumbers numbers) {
            return new LocalAllocation(numbers);
        }

        @Override
        public GroupFenceRecord afterRestore(GroupFenceRecord fence, RestoreRecord.Skip skip) {
            return SkippedNumbers.after(fence, skip, false);
        }
    }

    /** Several servers claim the numbers of files from the directory's leader, and spread those of directories. */
    record Claimed(Peers peers) implements Numbering {
        @Override
        public InodeAllocation begin(InodeNumbers numbers) {
            return new ClaimedAllocation(peers, numbers);
        }

        @Override
        public GroupFenceRecord afterRestore(GroupFenceRecord fence, RestoreRecord.Skip skip) {
            return SkippedNumbers.after(fence, skip, true);
        }
    }
}
