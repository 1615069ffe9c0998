package io.nokv.fsmeta.exec.journal;

import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;

/** Applies the quiet time of a consumer during one claim. Not thread-safe. */
final class QuietFiles {
    private static final int MAX_CACHED_INODES = 10_000;

    private final boolean isOff;
    /** A file is quiet if it has not changed after this time. */
    private final long quietSinceMillis;
    /** An older change is delivered although its file still changes, because the retention would otherwise expire the consumer. */
    private final long overdueMillis;
    private final NamespaceReads reads;
    private final LongPredicate isInTree;
    private final Map<Long, Boolean> busy = new HashMap<>();

    QuietFiles(OpenConsumer at, long nowMillis) {
        long quietMillis = at.consumer().options().quietMillis();
        this.isOff = quietMillis == 0;
        this.quietSinceMillis = nowMillis - quietMillis;
        this.overdueMillis = nowMillis - at.journal().settings().retentionMillis() / 2;
        this.reads = at.journal().reads();
        this.isInTree = reads.ancestors().atOrBelow(directory -> directory == at.consumer().directory(),
                Memo.ofBooleans());
    }

    private boolean mayWait(JournalEntry change) {
        return !isOff && !change.requeued() && change.timeMillis() > overdueMillis;
    }

    /** Returns whether a change is younger than the quiet time. All later changes are then too. */
    boolean isTooYoung(JournalEntry change) {
        return mayWait(change) && change.timeMillis() > quietSinceMillis;
    }

    /** Returns whether the file of an older change has changed again within the quiet time. */
    boolean isBusy(JournalEntry change) {
        if (!mayWait(change) || !change.kind().isOfFiles()) {
            return false;
        }
        if (busy.size() == MAX_CACHED_INODES) {
            busy.clear();
        }
        return busy.computeIfAbsent(change.inode(), this::hasChangedRecently);
    }

    /** A file that has left the consumer's tree does not count, because its workers may have no right to learn when it changes. */
    private boolean hasChangedRecently(long inode) {
        NamespaceReads.FoundInode found = reads.inode(inode);
        return found != null
                && reads.entryOf(inode, found).attributes().version() >>> TxnRunner.LOGICAL_BITS > quietSinceMillis
                && reads.parentsOf(inode).stream().anyMatch(isInTree::test);
    }
}
