package io.nokv.fsmeta.exec;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.BatchPrefetch;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.quota.UsageChanges;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayList;
import java.util.List;

/** A transaction held by the caller. */
final class ExecutorTxn extends ExecutorView implements NamespaceTxn {
    private final Txn txn;
    private final ChangeSet changes;
    private final List<ChangeSet.Mark> marks = new ArrayList<>();
    private boolean outcomeUnknown;
    private Runnable beforeWrite = () -> {};

    ExecutorTxn(ViewSources sources, ChangeSets changeSets, Txn txn) {
        super(sources, txn, null);
        this.txn = txn;
        this.changes = changeSets.begin(txn);
        changes.usage.setInteractive();
    }

    /** Sets a check that runs before the commit, unless the transaction is read-only. */
    ExecutorTxn beforeWrite(Runnable check) {
        beforeWrite = check;
        return this;
    }

    @Override
    public MutationResult apply(Mutation mutation) {
        return call(() -> changes.applyOfClient(mutation, false));
    }

    @Override
    public List<MutationResult> applyAll(List<Mutation> mutations) {
        return call(() -> {
            BatchPrefetch.before(changes, mutations);
            return NamespaceTxn.super.applyAll(mutations);
        });
    }

    @Override
    boolean movesWithin(String mount) {
        return changes.movesWithin(mount);
    }

    /** With what this transaction changes. */
    @Override
    public List<Quota> quotas(String mount) {
        List<Quota> committed = super.quotas(mount);
        return call(() -> {
            long number = sources.mounts().number(txn, mount);
            return committed.stream().map(q -> {
                UsageChanges.Change own = changes.usage.of(number, q.scope());
                return new Quota(q.mount(), q.scope(), q.limitBytes(), q.limitInodes(), q.usedBytes() + own.bytes(),
                        q.usedInodes() + own.inodes());
            }).toList();
        });
    }

    @Override
    public int mark() {
        return call(() -> {
            marks.add(changes.mark());
            return marks.size() - 1;
        });
    }

    @Override
    public void rollbackTo(int mark) {
        call(() -> {
            if (mark < 0 || mark >= marks.size()) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT, "no mark " + mark + " in this transaction");
            }
            changes.rollbackTo(marks.get(mark));
            marks.subList(mark + 1, marks.size()).clear();
            return null;
        });
    }

    @Override
    public long commit() {
        return call(() -> {
            try {
                if (!txn.isReadOnly()) {
                    beforeWrite.run();
                }
                CommitOutcome outcome = changes.commit();
                if (outcome instanceof CommitOutcome.Committed committed) {
                    changes.shared.counters.changes.increment();
                    return committed.version();
                }
                throw Attempts.conflict(outcome, 1);
            } catch (NokvException e) {
                outcomeUnknown = e.code() == FailureCode.UNKNOWN_OUTCOME;
                throw e;
            } finally {
                close();
            }
        });
    }

    @Override
    public boolean isReadOnly() {
        return txn.isReadOnly();
    }

    @Override
    public void close() {
        if (!isClosed()) {
            super.close();
            txn.close();
            if (!outcomeUnknown) {
                changes.ended();
            }
        }
    }
}
