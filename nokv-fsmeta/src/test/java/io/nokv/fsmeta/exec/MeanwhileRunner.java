package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;

/** A store in which something chosen happens right before the next commit: two changes meet, every time in the same way. */
final class MeanwhileRunner extends ForwardingTxnRunner {
    private Runnable meanwhile;
    private Runnable afterBegin;
    private Runnable afterLatest;
    private Thread reader;

    MeanwhileRunner(TxnRunner store) {
        super(store);
    }

    /** What happens once, when the next transaction that is no mere read is about to commit. */
    void beforeNextCommit(Runnable action) {
        meanwhile = action;
    }

    /** What happens once, when the next transaction has got the version that it reads. */
    void afterNextBegin(Runnable action) {
        afterBegin = action;
    }

    /** What happens once, when the next read of this thread has got its version. */
    void afterNextRead(Runnable action) {
        reader = Thread.currentThread();
        afterLatest = action;
    }

    @Override
    public View latest() {
        View view = store.latest();
        if (reader == Thread.currentThread()) {
            reader = null;
            afterLatest.run();
        }
        return view;
    }

    @Override
    public Txn begin() {
        Txn begun = store.begin();
        Runnable first = afterBegin;
        afterBegin = null;
        if (first != null) {
            first.run();
        }
        return new ForwardingTxn(begun) {
            @Override
            public CommitOutcome commit() {
                if (meanwhile != null && !txn.isReadOnly()) {
                    Runnable action = meanwhile;
                    meanwhile = null;
                    action.run();
                }
                return txn.commit();
            }
        };
    }
}
