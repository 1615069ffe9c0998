package io.nokv.fsmeta.exec;

import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.exec.change.TrashKnowledge;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import java.util.function.LongPredicate;

/**
 * Reads for tables, whose rows must not depend on the way to them: what is in the trash is left out however it is asked for. That needs a look at
 * the directories above, but for those that are known, and none while the trash is empty.
 */
final class TableReads extends NamespaceReads {
    /** Null when the trash is empty. */
    private final LongPredicate trash;
    private Memo<Boolean> places = Memo.none();

    /** @param knowledge null when the view sees moves that are not committed */
    TableReads(View view, long mount, String mountName, TrashKnowledge knowledge) {
        super(view, mount, mountName);
        boolean isEmpty = knowledge == null ? TrashKnowledge.isEmptyNow(this) : knowledge.isEmpty(this);
        if (!isEmpty) {
            places = knowledge == null ? Memo.ofBooleans() : knowledge.places(this);
        }
        this.trash = isEmpty ? null : ancestors().atOrBelow(Inodes::isTrash, places);
    }

    @Override
    public void reachedFromRoot(long directory) {
        places.put(directory, false);
    }

    @Override
    public LongPredicate hidden(boolean one) {
        return trash == null ? NONE : one ? trash : super.hidden(false);
    }

    @Override
    public LongPredicate hiddenFromFew() {
        return hidden(true);
    }

    @Override
    public boolean hides(long directory) {
        return trash != null && trash.test(directory);
    }

    @Override
    public boolean hides(long inode, InodeRecord record) {
        return isHidden(inode, record, hidden(true));
    }
}
