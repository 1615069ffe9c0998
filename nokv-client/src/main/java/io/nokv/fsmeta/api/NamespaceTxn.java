package io.nokv.fsmeta.api;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A transaction: its reads see its own changes. Not thread-safe. */
public interface NamespaceTxn extends NamespaceView {
    /** Checks and buffers one change; a refusal leaves the transaction as it was. The result's version is 0. */
    MutationResult apply(Mutation mutation);

    /**
     * As {@link #apply} of one after the other. After a refusal some of them may
     * be applied: go back to a {@link #mark}.
     */
    default List<MutationResult> applyAll(List<Mutation> mutations) {
        return mutations.stream().map(this::apply).toList();
    }

    /**
     * As {@link #apply}, for a missing directory that is created only because a path leads through it. If a concurrent transaction commits a directory
     * of that name first, this transaction's entries move into that directory, and the returned inode number becomes invalid.
     */
    default MutationResult createParent(Mutation.Create create) {
        return apply(create);
    }

    /** Returns those of the directories that may have the setgid bit or a default ACL. The commit does not depend on the result. */
    default List<Long> directoriesWithDefaults(String mount, List<Long> directories) {
        return directories;
    }

    @Override
    TableWriter tables(String mount);

    /**
     * Merges a draft as {@link Drafts#merge} does, as a part of this transaction. Only changes of tables and merges of unrelated directories may precede
     * it. After a failure, go back to a {@link #mark}.
     *
     * @param options without a label or a dry run. The version 0 means the transaction's version
     * @return a result whose commit version is 0
     */
    MergeResult mergeDraft(String mount, long draft, MergeOptions options, LongConsumer progress);

    /**
     * Makes the commit create a fixed snapshot of a directory at exactly its own version. A transaction can have one label.
     *
     * @throws NamespaceException ALREADY_EXISTS; NOT_FOUND unless the directory existed before the transaction
     */
    void labelCommit(String mount, long directory, CommitLabel label);

    /** A mark for {@link #rollbackTo}: undoes the changes since, for a statement that fails half-way. */
    int mark();

    /** Undoes the changes since the mark, and releases the row locks taken since. */
    void rollbackTo(int mark);

    /**
     * Locks inodes until the transaction ends.
     *
     * @return the outcomes for the first inodes of the request, at least one
     */
    List<RowLockRequest.Outcome> lockRows(RowLockRequest request);

    /**
     * Makes the commit fail if another transaction moves a directory above one of these inodes, or changes that directory's permissions. A directory
     * among {@code inodes} counts too. Missing inodes are ignored. {@link #rollbackTo} undoes the call.
     */
    void dependOnPaths(String mount, List<Long> inodes);

    /** Like {@link #dependOnPaths}, for a symlink or directory that a path leads through. The commit also fails if it is renamed or removed. */
    void dependOnComponent(String mount, long inode);

    /** Returns whether a path that the transaction depends on is known to have changed after the transaction's version. */
    default boolean hasChangedPath() {
        return false;
    }

    /**
     * Writes the attributes of inodes without changing them, so that the transaction conflicts with concurrent changes of these inodes. After a
     * failure, go back to a {@link #mark}.
     *
     * @param notifies whether watches receive an event for each inode that the transaction has not written yet
     */
    void rewrite(String mount, List<Long> inodes, boolean notifies);

    /**
     * Names the session of the transaction, so that deadlocks between its row locks and {@link AdvisoryLocks} are detected. It has no effect after the
     * first lock request.
     */
    default void lockAs(long session) {}

    /**
     * Locks up to {@code limit} unfinished changes of a consumer that no other worker holds, oldest first. The commit finishes them, and a rollback
     * frees them.
     *
     * @throws NamespaceException NOT_FOUND; WATCH_EXPIRED if the consumer has fallen behind the journal's retention
     */
    List<JournalEntry> claimChanges(String mount, String consumer, int limit);

    /**
     * Notes why the caller may roll back. A consumer that {@linkplain ConsumerOptions#countsAttempts counts attempts} stores the reason with the changes
     * that the rollback frees.
     *
     * @param error the reason, or an empty text to withdraw the last one
     * @param isTransient whether the changes are not at fault, as in a conflict. The attempt then does not count
     */
    default void noteFailure(String error, boolean isTransient) {}

    /**
     * Lets a cluster postpone the next lock requests, so that one call acquires them all. A postponed request reports LOCKED. The caller must reveal
     * nothing that it has read until {@link #acquireDeferredLocks} or {@link #commit} has succeeded. The commit fails with CONFLICT where the former
     * would return false, and so may a lock request or a write. {@link #rollbackTo} discards the postponed requests.
     *
     * @return false if this transaction never postpones a request
     */
    default boolean deferLocks() {
        return false;
    }

    /**
     * Acquires the postponed locks without waiting, and postpones no further ones.
     *
     * @return false if one is busy, or its row has changed. The caller must then roll back to a mark from before {@link #deferLocks}, and can
     *         repeat its work without that call
     */
    default boolean acquireDeferredLocks() {
        return true;
    }

    /** Returns whether the transaction holds a SHARE or EXCLUSIVE lock. */
    default boolean holdsRowLocks() {
        return false;
    }

    /**
     * Undoes the changes since the mark, and moves the transaction to the latest version. It keeps its earlier changes, its marks and all its locks.
     * No scan may be open.
     *
     * @throws NamespaceException CONFLICT if a commit since the old version conflicts with the earlier changes
     */
    void restartAt(int mark);

    /**
     * Moves an unused transaction to a version that also has the commits which still wait for the disk. A crash can undo these commits, so the caller
     * must reveal nothing that it has read until {@link #commit} or {@link #close} has returned. Both wait until that version is durable.
     */
    default void readUnsynced() {}

    /**
     * Makes the transaction serializable with all others that call this. From now on it records its reads, and fails with CONFLICT rather than commit after
     * a serializable transaction that has changed them. {@link #restartAt} forgets the reads only if there were none before its mark.
     */
    void makeSerializable();

    /** Runs reads that {@link #makeSerializable} does not record, because their results do not affect the caller's changes. */
    <T extends @Nullable Object> T unrecorded(Supplier<T> reads);

    /**
     * Returns a view that shows this transaction's changes so far, and none of its later changes. The caller closes it before the transaction opens
     * another one, goes back to an earlier mark or commits.
     */
    NamespaceView frozenView();

    /** Invalidates a mark and all later ones, and keeps the changes. A long transaction saves memory by this. */
    default void release(int mark) {}

    /**
     * Does the long part of a large transaction's commit, so that it can be cancelled. Only {@link #commit} or {@link #close} may follow. Without this
     * call, {@link #commit} does the same. Throws CONFLICT as {@link #commit} does.
     *
     * @param tick runs regularly; what it throws ends the transaction without a commit
     */
    default void prepare(Runnable tick) {}

    /** Makes everything durable, or throws CONFLICT (retryable with a new transaction) and nothing happened. */
    long commit();

    /** Whether there is nothing to commit. */
    boolean isReadOnly();

    /** Drops everything that was not committed. */
    @Override
    void close();

    /** Returns the latest stored views with this transaction's changes. Changes commit and roll back with the transaction. */
    StoredViews storedViews();
}
