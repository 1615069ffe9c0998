package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.inode.RefreshedRows;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ReadSet;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The move of a client's transaction, with its buffered changes, to a later version. The server cannot run such a transaction again, so the move
 * resolves the conflicts on rows that the client has not asked to change: the mount's settings ({@link SettingsDependencies}), the allowances of
 * quotas, the bytes of tables, missing parent directories ({@link ImplicitParents}), and {@linkplain RefreshedRows refreshed access times}.
 * Any other conflict fails the transaction. Not thread-safe.
 */
public final class Rebase {
    private static final long SERIAL_COMMITS = Topic.SERIAL_COMMITS.of(Keys.SYSTEM_MOUNT);

    private final ChangeSet changes;
    private final Txn txn;
    private final Runnable limitMemory;
    private int failedCommits;
    /** Null unless the transaction is serializable. */
    private @Nullable ReadSet reads;

    /** @param limitMemory runs between the steps of a long merge */
    public Rebase(ChangeSet changes, Runnable limitMemory) {
        this.changes = changes;
        this.txn = changes.txn;
        this.limitMemory = limitMemory;
    }

    /** Lets the transaction move only while the rows that it has read are unchanged. */
    public void validate(ReadSet ofTransaction) {
        reads = ofTransaction;
    }

    /** Makes an attempt to commit fail if a serializable transaction has committed after the version to which the reads are validated. */
    public void orderCommit() {
        if (reads != null && !txn.isReadOnly()) {
            txn.requireUnchanged(SERIAL_COMMITS, txn.version());
            txn.announce(SERIAL_COMMITS);
        }
    }

    /** Moves to the latest version. After a failure, the caller must roll back to a mark or close the transaction. */
    public void toLatest() {
        to(changes.shared.runner.begin());
    }

    /** As {@link #toLatest}, to the version of an unused transaction, which this closes. */
    public void to(Txn newer) {
        try (newer) {
            move(newer, false);
        }
    }

    /** Merges directories again after a rollback has undone their merge, so that the transaction does not hide the committed ones. */
    public void afterRollback() {
        if (changes.mounts().stream().anyMatch(m -> m.parents.hasUndoneMerge())) {
            List<Runnable> merges = new ArrayList<>();
            detachParents(changes.shared.runner.viewAt(txn.version()), true, merges);
            run(merges);
        }
    }

    /**
     * Undoes a failed attempt to commit, and moves to the latest version for the next attempt.
     *
     * @throws NamespaceException CONFLICT if the transaction cannot commit
     */
    public void prepareRetry(CommitOutcome failure) {
        ChangeSets shared = changes.shared;
        if (!txn.undoCommitAttempt() || !(isTransient(failure) || hasCollisions())) {
            throw conflict(failure);
        }
        changes.mounts().forEach(MountChanges::rolledBack);
        new Attempts(shared.runner, shared.ports, shared.options, shared.counters).next(++failedCommits, failure);
        try (Txn newer = shared.runner.begin()) {
            move(newer, true);
        }
    }

    private NamespaceException conflict(CommitOutcome failure) {
        long scope = changes.usage.exceededScope();
        return scope == 0
                ? Conflicts.of(changes, failure)
                : new NamespaceException(Reason.CONFLICT, "conflict with a concurrent change of the quota "
                        + QuotaScope.describe(scope) + ": its limit was lowered or its usage has grown, and the "
                        + "transaction no longer fits");
    }

    /** Returns whether the failure may be absent at a later version. */
    private boolean isTransient(CommitOutcome failure) {
        return switch (failure) {
            case CommitOutcome.Outdated(long topic) ->
                topic == SERIAL_COMMITS || changes.mounts().stream().anyMatch(m -> Topic.SETTINGS.of(m.mount) == topic);
            case CommitOutcome.Conflict(byte[] key) -> isTransient(key);
            case CommitOutcome.AlreadyExists(byte[] key) -> isTransient(key);
            case CommitOutcome.Missing(byte[] key) -> isTransient(key);
            case CommitOutcome.OutOfBounds(byte[] key, int _) -> changes.usage.exceededScope() == 0 && isTransient(key);
            case CommitOutcome.Committed _ -> false;
        };
    }

    private boolean isTransient(byte[] key) {
        if (!Keys.isNamespaceKey(key)) {
            return false;
        }
        RowKey row = RowKey.parse(key);
        return row instanceof RowKey.MountState || row instanceof RowKey.Counter || row instanceof RowKey.CounterList
                || (row instanceof RowKey.Table table && table.part() == TableKeys.USAGE)
                || ((row instanceof RowKey.Dentry || row instanceof RowKey.Inode) && RefreshedRows
                        .isOnlyRefreshedSince(txn.version(), key, changes.shared.runner.latest().getVersioned(key)))
                || changes.mounts().stream().anyMatch(m -> m.mount == row.mount() && m.parents.mayCollideOn(row));
    }

    private boolean hasCollisions() {
        return changes.mounts().stream()
                .anyMatch(m -> !m.parents.isEmpty() && !m.parents.collisions(changes.shared.runner.latest()).isEmpty());
    }

    /** @param findsAll whether to search for all collisions even if that takes long. Otherwise the commit may find them. */
    private void move(Txn newer, boolean findsAll) {
        boolean advances = newer.version() > txn.version();
        if (!advances && !findsAll && changes.mounts().stream().allMatch(m -> m.parents.isEmpty())) {
            return;
        }
        if (advances && reads != null
                && reads.findChanged(changes.shared.runner.viewAt(txn.version()), newer) != null) {
            throw new NamespaceException(Reason.CONFLICT,
                    "could not serialize access: a concurrent transaction has changed what this one has read");
        }
        List<Runnable> afterwards = new ArrayList<>();
        View target = advances ? newer : changes.shared.runner.viewAt(txn.version());
        for (MountChanges m : txn.isReadOnly() ? List.<MountChanges>of() : changes.mounts()) {
            m.dependencies.validate(target);
            byte[] mountRow = txn.written(Keys.mount(m.mount));
            if (mountRow != null) {
                // Only the numbers of quotas can differ from the stored row. The commit recounts them.
                txn.discard(Keys.mount(m.mount));
                afterwards.add(() -> txn.put(Keys.mount(m.mount), mountRow));
            }
        }
        detachParents(target, findsAll, afterwards);
        byte[] changed = advances ? advanceTo(newer) : null;
        if (changed != null && !findsAll && detachParents(target, true, afterwards)) {
            changed = advanceTo(newer);
        }
        if (changed != null) {
            throw Conflicts.of(changes, new CommitOutcome.Conflict(changed));
        }
        changes.usage.advanced();
        changes.mounts().forEach(MountChanges::advanced);
        run(afterwards);
    }

    private void run(List<Runnable> steps) {
        if (!steps.isEmpty()) {
            steps.forEach(Runnable::run);
            changes.mounts().forEach(m -> m.parents.settled());
        }
    }

    private byte @Nullable [] advanceTo(Txn newer) {
        byte[] changed = changes.findChangedPath(newer);
        return changed != null ? changed : txn.advanceTo(newer);
    }

    /** Frees the names of the implicit parents that {@code target} has too, and adds their merges. Returns whether there are any. */
    private boolean detachParents(View target, boolean findsAll, List<Runnable> merges) {
        int before = merges.size();
        for (MountChanges m : changes.mounts()) {
            if (findsAll || m.parents.areFew()) {
                for (var own : m.parents.collisions(target)) {
                    m.parents.detach(own);
                    merges.add(() -> m.parents.merge(own, limitMemory));
                }
            }
        }
        return merges.size() > before;
    }
}
