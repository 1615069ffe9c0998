package io.nokv.fsmeta.access;

import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.exec.support.InodeSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A transaction of one user, who must still have his rights when he commits. Not thread-safe. */
final class GuardedTxn extends GuardedView<NamespaceTxn> implements NamespaceTxn {
    /** A short statement that has changed more inodes checks them at a new version. */
    private static final int MAX_PATH_DEPENDENCIES = 64;

    private final Supplier<NamespaceView> latest;
    private final LongFunction<NamespaceView> viewAt;
    private final StepRights steps;
    private final GuardedDrafts drafts;
    private final Set<String> changed = new TreeSet<>();
    /** The mounts that were changed with the right to change all of them. No inode was checked there. */
    private final Set<String> changedAsWhole = new TreeSet<>();
    private boolean isPrepared;
    /** Whether the commit depends on the paths of all inodes whose rights were checked. */
    private boolean hasGrantedPaths;

    /** @param latest opens a view of what others have committed */
    GuardedTxn(NamespaceTxn all, Rights rights, Supplier<NamespaceView> latest, LongFunction<NamespaceView> viewAt,
            GuardedDrafts drafts) {
        super(all, rights);
        this.latest = latest;
        this.viewAt = viewAt;
        this.drafts = drafts;
        this.steps = new StepRights(rights);
    }

    @Override
    public MutationResult apply(Mutation mutation) {
        steps.require(all, mutation, LongUnaryOperator.identity());
        return applyPermitted(List.of(mutation)).getFirst();
    }

    @Override
    public List<Long> directoriesWithDefaults(String mount, List<Long> directories) {
        rights.requireRead(mount);
        return all.directoriesWithDefaults(mount, directories);
    }

    @Override
    public MutationResult createParent(Mutation.Create create) {
        steps.require(all, create, LongUnaryOperator.identity());
        return applyPermitted(List.of(create), () -> List.of(all.createParent(create))).getFirst();
    }

    @Override
    public List<MutationResult> applyAll(List<Mutation> mutations) {
        int permitted = 0;
        try {
            for (Mutation mutation : mutations) {
                steps.require(all, mutation, LongUnaryOperator.identity());
                permitted++;
            }
        } catch (NamespaceException e) {
            // One before it may be refused for another reason, which comes first.
            applyPermitted(mutations.subList(0, permitted));
            throw e;
        }
        return applyPermitted(mutations);
    }

    private List<MutationResult> applyPermitted(List<Mutation> mutations) {
        return applyPermitted(mutations, () -> all.applyAll(mutations));
    }

    private List<MutationResult> applyPermitted(List<Mutation> mutations, Supplier<List<MutationResult>> apply) {
        mutations.forEach(mutation -> changes(mutation.mount()));
        try {
            List<MutationResult> results = new ArrayList<>(rights.asActor(() -> rights.asUser(apply)));
            for (int i = 0; i < results.size(); i++) {
                results.set(i, steps.shown(all, mutations.get(i), results.get(i)));
            }
            return results;
        } catch (NamespaceException e) {
            steps.invalidate();
            throw StepRights.shown(rights, changed, e);
        } finally {
            invalidate();
        }
    }

    @Override
    public MergeResult mergeDraft(String mount, long draft, MergeOptions options, LongConsumer progress) {
        rights.requireWholeTrees("merging a draft");
        rights.requireWrite(mount);
        drafts.guard().requireCopyable(mount, draft, options.version() == 0 ? all.version() : options.version());
        long origin = drafts.get(mount, draft).origin();
        drafts.requireMergeable(mount, draft, options.version() == 0 ? all.version() : options.version(), origin);
        return changeTree(mount, origin,
                () -> all.mergeDraft(mount, draft, options, progress));
    }

    @Override
    public void labelCommit(String mount, long directory, CommitLabel label) {
        drafts.guard().requireWrite(mount, directory);
        changeTree(mount, directory, () -> {
            all.labelCommit(mount, directory, label);
            return true;
        });
    }

    private <T> T changeTree(String mount, long directory, Supplier<T> change) {
        steps.requireWrite(all, mount, directory);
        changes(mount);
        try {
            return drafts.guard().change(List.of(mount), change);
        } finally {
            steps.invalidate();
            invalidate();
        }
    }

    private void changes(String mount) {
        changed.add(mount);
        if (rights.changeable(mount) == null) {
            changedAsWhole.add(mount);
        }
    }

    @Override
    public void rewrite(String mount, List<Long> inodes, boolean notifies) {
        rights.requireWrite(mount);
        inodes.forEach(inode -> steps.requireLock(all, mount, inode));
        changes(mount);
        try {
            rights.asActor(() -> {
                all.rewrite(mount, inodes, notifies);
                return mount;
            });
        } catch (NamespaceException e) {
            throw StepRights.shown(rights, changed, e);
        }
    }

    @Override
    public void dependOnPaths(String mount, List<Long> inodes) {
        rights.requireRead(mount);
        all.dependOnPaths(mount, inodes);
    }

    @Override
    public void dependOnComponent(String mount, long inode) {
        rights.requireRead(mount);
        all.dependOnComponent(mount, inode);
    }

    @Override
    public boolean hasChangedPath() {
        return all.hasChangedPath();
    }

    @Override
    public TableWriter tables(String mount) {
        rights.requireRead(mount);
        return new GuardedTables(all.tables(mount), rights, mount);
    }

    @Override
    public StoredViews storedViews() {
        return new GuardedViews(all.storedViews(), rights,
                (mount, action) -> drafts.guard().change(List.of(mount), () -> {
                    action.run();
                    return mount;
                }));
    }

    @Override
    public NamespaceView frozenView() {
        return new GuardedView<>(all.frozenView(), rights);
    }

    @Override
    public int mark() {
        return all.mark();
    }

    @Override
    public void rollbackTo(int mark) {
        all.rollbackTo(mark);
        steps.invalidate();
        invalidate();
    }

    /** Locks only inodes that the user may change. A WRITE lock on another one is left out, because the change that follows reports the error. */
    @Override
    public List<RowLockRequest.Outcome> lockRows(RowLockRequest request) {
        String mount = request.mount();
        if (rights.changeable(mount) == null) {
            return all.lockRows(request);
        }
        List<Long> permitted = request.inodes().stream().takeWhile(inode -> steps.mayLock(all, mount, inode))
                .toList();
        if (!permitted.isEmpty()) {
            return all.lockRows(
                    new RowLockRequest(mount, permitted, request.mode(), request.policy(), request.wanted()));
        }
        if (request.mode() != RowLockRequest.Mode.WRITE) {
            steps.requireLock(all, mount, request.inodes().getFirst());
        }
        return List.of(RowLockRequest.Outcome.LOCKED);
    }

    @Override
    public List<JournalEntry> claimChanges(String mount, String consumer, int limit) {
        steps.requireConsumer(all, mount, consumer);
        changes(mount);
        return journals().masked(mount, rights.asActor(() -> all.claimChanges(mount, consumer, limit)));
    }

    @Override
    public void noteFailure(String error, boolean isTransient) {
        all.noteFailure(error, isTransient);
    }

    @Override
    public void lockAs(long session) {
        all.lockAs(session);
    }

    @Override
    public boolean deferLocks() {
        return all.deferLocks();
    }

    @Override
    public boolean acquireDeferredLocks() {
        return all.acquireDeferredLocks();
    }

    @Override
    public boolean holdsRowLocks() {
        return all.holdsRowLocks();
    }

    @Override
    public void restartAt(int mark) {
        try {
            all.restartAt(mark);
        } catch (NamespaceException e) {
            throw StepRights.shown(rights, changed, e);
        } finally {
            steps.invalidate();
            invalidate();
        }
    }

    @Override
    public void readUnsynced() {
        all.readUnsynced();
        steps.invalidate();
        invalidate();
    }

    @Override
    public void makeSerializable() {
        all.makeSerializable();
    }

    @Override
    public <T extends @Nullable Object> T unrecorded(Supplier<T> reads) {
        return all.unrecorded(reads);
    }

    @Override
    public boolean isReadOnly() {
        return all.isReadOnly();
    }

    @Override
    public void release(int mark) {
        all.release(mark);
    }

    @Override
    public void prepare(Runnable tick) {
        try {
            dependOnGrantedPaths();
            all.prepare(tick);
        } catch (NamespaceException e) {
            throw StepRights.shown(rights, changed, e);
        }
    }

    /**
     * Makes the commit of a single statement in a cluster fail if a changed inode has left its place since the statement's version. The check of the
     * rights then needs no newer version.
     */
    private void dependOnGrantedPaths() {
        if (!isPrepared && StatementScope.currentVersion() == all.version()
                && steps.inside().values().stream().mapToLong(InodeSet::size).sum() <= MAX_PATH_DEPENDENCIES) {
            steps.inside().forEach((mount, inodes) -> all.dependOnPaths(mount,
                    Arrays.stream(inodes.toSortedArray()).boxed().toList()));
            hasGrantedPaths = true;
        }
        isPrepared = true;
    }

    @Override
    public long commit() {
        // The rights are checked after the long part of the commit.
        prepare(() -> {});
        requireRights();
        try {
            return rights.asActor(all::commit);
        } catch (NamespaceException e) {
            throw StepRights.shown(rights, changed, e);
        }
    }

    private void requireRights() {
        for (String mount : changed) {
            if (rights.requireWrite(mount) != null && !rights.hasWholeMount(mount) && changedAsWhole.contains(mount)) {
                throw rights.readOnly("mount " + mount);
            }
        }
        if (!steps.inside().isEmpty()) {
            try (NamespaceView now = hasGrantedPaths ? viewAt.apply(all.version()) : latest.get()) {
                steps.inside().forEach((mount, inodes) -> {
                    long[] sorted = inodes.toSortedArray();
                    for (int from = 0; from < sorted.length; from += Namespace.MAX_PAGE) {
                        requireStillInside(now, mount,
                                Arrays.stream(sorted, from, Math.min(sorted.length, from + Namespace.MAX_PAGE)).boxed()
                                        .toList());
                    }
                });
            }
        }
    }

    /** What was moved away meanwhile is not his to change any more, and who tries again is told so. */
    private void requireStillInside(NamespaceView now, String mount, List<Long> inodes) {
        Set<Long> directories = rights.requireWrite(mount);
        if (directories == null) {
            return;
        }
        SubtreeView part = new SubtreeView(now, mount, directories, rights);
        List<Long> asked = inodes.stream().filter(inode -> !part.has(inode)).toList();
        for (Attributes attributes : now.batchGetAttr(mount, asked)) {
            // An inode that is absent was created by this transaction, or its removal makes the commit fail.
            if (attributes != null) {
                throw new NamespaceException(Reason.CONFLICT,
                        "inode " + attributes.inode() + " of mount " + mount
                                + " was moved by a concurrent transaction; run the transaction again");
            }
        }
    }
}
