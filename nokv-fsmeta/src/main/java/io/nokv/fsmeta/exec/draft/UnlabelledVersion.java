package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.ChangeSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The merge of a draft that was created at a label of a tracked dataset, before its transaction gets a label.
 *
 * @param needsLabel whether the merge has replaced the tree of another branch, which only a version may do
 * @param obstacle the reason why the merged tree is not the parent with the draft's changes, or null
 */
record UnlabelledVersion(DraftInfo draft, long parent, boolean needsLabel, @Nullable String obstacle) {
    /** Fails with CONDITION_FAILED if the merged tree cannot become a version. */
    void check() {
        if (obstacle != null) {
            throw new NamespaceException(Reason.CONDITION_FAILED, obstacle);
        }
    }

    /** Adds the label to the transaction, and makes it the parent of the draft's next version. */
    void label(CommitLabels labels, ChangeSet changes, CommitLabel label) {
        check();
        labels.addVersion(changes, draft.mount(), draft.origin(), label, List.of(parent));
        DraftTable.setParentToOwnCommit(changes.txn, changes.on(draft.mount()).mount, draft.inode());
    }
}
