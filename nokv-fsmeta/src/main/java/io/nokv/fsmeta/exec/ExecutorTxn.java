package io.nokv.fsmeta.exec;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.Reservation;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.change.BatchSetup;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.change.CreatePrimitive;
import io.nokv.fsmeta.exec.change.Rebase;
import io.nokv.fsmeta.exec.change.SiblingBatch;
import io.nokv.fsmeta.exec.draft.Publication;
import io.nokv.fsmeta.exec.draft.TreeMerges;
import io.nokv.fsmeta.exec.journal.TransactionClaims;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.fsmeta.exec.lock.TransactionLocks;
import io.nokv.fsmeta.exec.mount.ViewTable;
import io.nokv.fsmeta.exec.quota.UsageChanges;
import io.nokv.fsmeta.exec.table.TableBudget;
import io.nokv.fsmeta.exec.table.TableChanges;
import io.nokv.fsmeta.exec.totals.PendingDeltas;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ReadSet;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** A transaction held by the caller. */
final class ExecutorTxn extends ExecutorView implements NamespaceTxn {
    private record Mark(ChangeSet.Mark changes, int locks, int paths, int claims, TableBudget.Mark tables,
            int publication, boolean hasReads) {}

    private static final int MARK_BYTES = 200;
    /** A lock has an entry in the transaction and one in the lock table. */
    private static final int LOCK_BYTES = 250;
    private static final long ALLOWANCE_BYTES = 4L << 10;

    /** The memory of the marks and the row locks. */
    private final Reservation memory;
    private final TxnRunner runner;
    private final Txn txn;
    private final ChangeSet changes;
    private final RowLocks rowLocks;
    private final List<Mark> marks = new ArrayList<>();
    private final List<ChangeSet.Mark> savepoints = new AbstractList<>() {
        @Override
        public ChangeSet.Mark get(int index) {
            return marks.get(index).changes;
        }

        @Override
        public int size() {
            return marks.size();
        }
    };
    private final Rebase rebase;
    private final TreeMerges merges;
    private final Users users;
    /** Null until the first merge or label. */
    private Publication publication;
    private final TableBudget tableBudget;
    /** By mount. */
    private final Map<String, TableChanges> tables = new TreeMap<>();
    private boolean prepared;
    /** Null unless the transaction is serializable. */
    private ReadSet reads;
    /** Null until the first lock request. */
    private TransactionLocks locks;
    /** Null until the first claim. */
    private TransactionClaims claims;
    /** 0 unless the caller has named its session. */
    private long session;
    private long commitVersion;
    private boolean outcomeUnknown;
    private boolean readsUnsynced;
    private Runnable beforeWrite = () -> {};

    ExecutorTxn(ViewSources sources, ChangeSets changeSets, RowLocks rowLocks, TreeMerges merges, Users users,
            TxnRunner runner,
            Txn txn) {
        super(sources, txn, null);
        this.runner = runner;
        this.txn = txn;
        this.rowLocks = rowLocks;
        this.users = users;
        this.merges = merges;
        this.changes = changeSets.begin(txn);
        this.rebase = new Rebase(changes, () -> changes.limitMemory(savepoints));
        this.tableBudget = new TableBudget(runner, txn);
        this.memory = new Reservation(changes.memoryPool(), ALLOWANCE_BYTES);
        changes.usage.setInteractive();
        changes.asView = () -> this;
        chargeCache();
    }

    /** Sets a check that runs before the commit, unless the transaction is read-only. */
    ExecutorTxn beforeWrite(Runnable check) {
        beforeWrite = check;
        return this;
    }

    @Override
    public MutationResult apply(Mutation mutation) {
        return call(() -> {
            changes.limitMemory(savepoints);
            return changes.applyOfClient(mutation, false);
        });
    }

    @Override
    public List<Long> directoriesWithDefaults(String mount, List<Long> directories) {
        return call(() -> CreatePrimitive.withDefaults(reads(mount), directories));
    }

    @Override
    public MutationResult createParent(Mutation.Create create) {
        return call(() -> {
            changes.limitMemory(savepoints);
            return changes.createParent(create);
        });
    }

    @Override
    public List<MutationResult> applyAll(List<Mutation> mutations) {
        return call(() -> {
            BatchSetup.before(changes, mutations);
            List<MutationResult> results = new ArrayList<>(mutations.size());
            SiblingBatch.applyAll(changes, mutations, results, () -> changes.limitMemory(savepoints),
                    mutation -> results.add(apply(mutation)));
            return results;
        });
    }

    @Override
    boolean movesWithin(String mount) {
        return reads != null || changes.movesWithin(mount);
    }

    @Override
    PendingDeltas pendingDeltas() {
        return reads == null ? changes.totals : null;
    }

    @Override
    public void makeSerializable() {
        if (reads == null) {
            reads = new ReadSet();
            readThrough(reads.recording(txn));
            tables.values().forEach(each -> each.readThrough(reads.recording(txn)));
            rebase.validate(reads);
        }
    }

    @Override
    public <T> T unrecorded(Supplier<T> hidden) {
        return reads == null ? hidden.get() : reads.without(hidden);
    }

    /** With what this transaction changes. */
    @Override
    public List<Quota> quotas(String mount) {
        return withUsage(mount, changes.usage);
    }

    private List<Quota> withUsage(String mount, UsageChanges usage) {
        List<Quota> committed = super.quotas(mount);
        return call(() -> {
            long number = sources.mounts().number(txn, mount);
            return committed.stream().map(q -> {
                UsageChanges.Change own = usage.of(number, q.scope());
                return new Quota(q.mount(), q.scope(), q.limitBytes(), q.limitInodes(), q.usedBytes() + own.bytes(),
                        q.usedInodes() + own.inodes());
            }).toList();
        });
    }

    @Override
    public NamespaceView frozenView() {
        return call(() -> new FrozenView(txn.freeze(), changes.usage.copy()));
    }

    /** It has no record of the pending changes of directories, so it counts entries instead of reading totals. */
    private final class FrozenView extends ExecutorView {
        private final Txn frozen;
        private final UsageChanges usage;

        FrozenView(Txn frozen, UsageChanges usage) {
            super(ExecutorTxn.this.sources, reads == null ? frozen : reads.recording(frozen), null);
            this.frozen = frozen;
            this.usage = usage;
        }

        @Override
        boolean movesWithin(String mount) {
            return ExecutorTxn.this.movesWithin(mount);
        }

        @Override
        public List<Quota> quotas(String mount) {
            return withUsage(mount, usage);
        }

        @Override
        public void close() {
            super.close();
            frozen.close();
        }
    }

    @Override
    public int mark() {
        return call(() -> {
            reserve(1, 0);
            marks.add(new Mark(changes.mark(), locks == null ? 0 : locks.count(), changes.paths().mark(),
                    claims == null ? 0 : claims.mark(), tableBudget.mark(),
                    publication == null ? 0 : publication.mark(), reads != null && !reads.isEmpty()));
            return marks.size() - 1;
        });
    }

    @Override
    public void rollbackTo(int mark) {
        call(() -> {
            undo(mark);
            if (claims != null) {
                claims.failSince(marks.get(mark).claims);
            }
            if (locks != null) {
                locks.releaseSince(marks.get(mark).locks);
            }
            try {
                rebase.afterRollback();
            } catch (NamespaceException | NokvException _) {
                // A rollback must not fail. The commit tries the merge again, and reports why it is impossible.
                undo(mark);
            }
            return null;
        });
    }

    private void reserve(int moreMarks, int moreLocks) {
        memory.resize((long) MARK_BYTES * (marks.size() + moreMarks)
                + (long) LOCK_BYTES * ((locks == null ? 0 : locks.count()) + moreLocks)
                + (reads == null ? 0 : reads.bytes()));
    }

    private void undo(int mark) {
        if (mark < 0 || mark >= marks.size()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot roll back: there is no savepoint " + mark + " in this transaction");
        }
        changes.rollbackTo(marks.get(mark).changes);
        changes.paths().rollbackTo(marks.get(mark).paths);
        tableBudget.rollbackTo(marks.get(mark).tables);
        if (publication != null) {
            publication.rollbackTo(marks.get(mark).publication);
        }
        marks.subList(mark + 1, marks.size()).clear();
    }

    @Override
    public void restartAt(int mark) {
        call(() -> {
            undo(mark);
            if (claims != null) {
                claims.forgetSince(marks.get(mark).claims);
            }
            if (locks != null) {
                locks.restartAt(marks.get(mark).locks);
            }
            if (reads != null && !marks.get(mark).hasReads) {
                reads.clear();
            }
            try {
                rebase.toLatest();
            } catch (RuntimeException | Error e) {
                noteFailure(e);
                undo(mark);
                throw e;
            } finally {
                chargeCache();
            }
            return null;
        });
    }

    @Override
    public void readUnsynced() {
        if (!runner.isDistributed()) {
            readsUnsynced = true;
            call(() -> {
                rebase.to(runner.beginOrdered());
                return null;
            });
        }
    }

    @Override
    public List<RowLockRequest.Outcome> lockRows(RowLockRequest request) {
        return call(() -> {
            return locksWithRoom(Math.min(request.wanted(), request.inodes().size()))
                    .acquire(sources.mounts().number(txn, request.mount()), request);
        });
    }

    /** Returns the locks, after it has reserved the memory for so many more. */
    private TransactionLocks locksWithRoom(int more) {
        if (locks == null) {
            locks = rowLocks.begin(txn, session);
        }
        reserve(0, more);
        return locks;
    }

    @Override
    public MergeResult mergeDraft(String mount, long draft, MergeOptions options, LongConsumer progress) {
        return call(() -> changes.nested(savepoints, () -> publication().merge(mount, draft, options, progress)));
    }

    @Override
    public void labelCommit(String mount, long directory, CommitLabel label) {
        call(() -> changes.nested(savepoints, () -> {
            publication().label(mount, directory, label);
            return null;
        }));
    }

    private Publication publication() {
        if (publication == null) {
            beforeWrite.run();
            publication = merges.publicationOf(changes);
        }
        return publication;
    }

    @Override
    public StoredViews storedViews() {
        return new ViewTable(runner, txn, sources.mounts(), users, this::call, () -> {
            changes.limitMemory(savepoints);
            changes.requireNotTooLarge();
        });
    }

    @Override
    public TableWriter tables(String mount) {
        return call(() -> tables.computeIfAbsent(mount, _ -> {
            TableChanges created = new TableChanges(
                    new TableChanges.Context(runner, changes, tableBudget, sources.tableCounters(),
                            sources.unpublished(), this::afterTableWrite, this::locksWithRoom, this::requireOpen,
                            columns.cache()),
                    sources.mounts().number(txn, mount), mount);
            if (reads != null) {
                created.readThrough(reads.recording(txn));
            }
            return created;
        }));
    }

    private void afterTableWrite() {
        if (locks != null) {
            locks.deferred().endIfLong();
        }
        changes.limitMemory(savepoints);
    }

    @Override
    public List<JournalEntry> claimChanges(String mount, String consumer, int limit) {
        return call(() -> {
            ChangeClaim.checkLimit(limit);
            TransactionLocks held = locksWithRoom(limit);
            if (claims == null) {
                claims = new TransactionClaims(sources.claims());
            }
            List<JournalEntry> claimed = claims.claim(txn, held, mount, consumer, limit);
            changes.requireNotTooLarge();
            return claimed;
        });
    }

    @Override
    public void noteFailure(String error, boolean isTransient) {
        if (claims != null) {
            claims.noteFailure(error, isTransient);
        }
    }

    private void noteFailure(Throwable failure) {
        if (claims != null) {
            claims.noteFailure(failure);
        }
    }

    @Override
    public void dependOnPaths(String mount, List<Long> inodes) {
        call(() -> {
            changes.paths().onPathsOf(reads(mount), sources.ancestors(), inodes);
            return null;
        });
    }

    @Override
    public void dependOnComponent(String mount, long inode) {
        call(() -> {
            changes.paths().onComponent(reads(mount), sources.ancestors(), inode);
            return null;
        });
    }

    @Override
    public boolean hasChangedPath() {
        return call(() -> changes.paths().findChanged(runner::latest) != null);
    }

    @Override
    public void rewrite(String mount, List<Long> inodes, boolean notifies) {
        List<Mutation.SetAttr> unchanged = inodes.stream()
                .map(inode -> new Mutation.SetAttr(mount, inode, null, null, null, null, null, null, null)).toList();
        call(() -> {
            BatchSetup.before(changes, unchanged);
            for (Mutation.SetAttr each : unchanged) {
                changes.limitMemory(savepoints);
                changes.rewrite(each, notifies);
            }
            return null;
        });
    }

    @Override
    public void lockAs(long ofSession) {
        session = ofSession;
    }

    @Override
    public boolean deferLocks() {
        return rowLocks.batches() != null && call(() -> {
            locksWithRoom(0).defer();
            return true;
        });
    }

    @Override
    public boolean acquireDeferredLocks() {
        // A failed commit has closed the transaction.
        return locks == null || (isClosed() ? !locks.deferred().isRejected() : call(locks.deferred()::finish));
    }

    @Override
    public boolean holdsRowLocks() {
        return locks != null && locks.hasExplicitLocks();
    }

    @Override
    public void release(int mark) {
        if (mark >= 0 && mark < marks.size()) {
            marks.subList(mark, marks.size()).clear();
        }
    }

    @Override
    public void prepare(Runnable tick) {
        call(() -> {
            try {
                if (!prepared) {
                    if (locks != null) {
                        locks.deferred().prepareCommit();
                    }
                    if (locks != null && !txn.isReadOnly()) {
                        locks.prepareCommit();
                    }
                    if (publication != null) {
                        publication.prepare();
                    }
                    marks.clear();
                    stage(tick);
                    prepared = true;
                }
                return null;
            } catch (RuntimeException | Error e) {
                noteFailure(e);
                close();
                throw e;
            }
        });
    }

    private void stage(Runnable tick) {
        for (CommitOutcome failure = changes.stage(tick); failure != null; failure = changes.stage(tick)) {
            prepareRetry(failure);
        }
    }

    private void prepareRetry(CommitOutcome failure) {
        rebase.prepareRetry(failure);
        chargeCache();
    }

    @Override
    public long commit() {
        return call(() -> {
            try {
                prepare(() -> {});
                while (true) {
                    if (!txn.isReadOnly()) {
                        beforeWrite.run();
                    }
                    tableBudget.prepareCommit();
                    rebase.orderCommit();
                    CommitOutcome outcome = locks == null ? changes.commit() : locks.commit(changes::commit);
                    if (outcome instanceof CommitOutcome.Committed committed) {
                        changes.shared.counters.changes.increment();
                        commitVersion = committed.version();
                        return commitVersion;
                    }
                    prepareRetry(outcome);
                    stage(() -> {});
                }
            } catch (NokvException e) {
                outcomeUnknown = e.code() == FailureCode.UNKNOWN_OUTCOME;
                noteFailure(e);
                throw e;
            } catch (NamespaceException e) {
                noteFailure(e);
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
            memory.close();
            if (claims != null && commitVersion == 0) {
                claims.failSince(0);
            }
            if (locks != null) {
                locks.releaseAll(commitVersion);
            }
            if (!outcomeUnknown) {
                changes.ended();
                tables.values().forEach(TableChanges::ended);
            }
            if (publication != null) {
                publication.end(commitVersion != 0);
            }
            if (readsUnsynced && !outcomeUnknown && commitVersion <= txn.version()) {
                // A view opens only when its version is durable.
                runner.viewAt(txn.version());
            }
        }
    }
}
