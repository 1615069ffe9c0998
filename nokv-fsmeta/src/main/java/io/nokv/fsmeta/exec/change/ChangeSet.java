package io.nokv.fsmeta.exec.change;

import io.nokv.base.error.NokvException;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.port.CallBatch;
import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.exec.mount.InodeAllocation;
import io.nokv.fsmeta.exec.mount.JournaledMounts;
import io.nokv.fsmeta.exec.mount.OverlayAllocation;
import io.nokv.fsmeta.exec.quota.UsageChanges;
import io.nokv.fsmeta.exec.quota.UsageCommits;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.totals.PendingDeltas;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.journal.JournalSettings;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Spillable;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.Announcement;
import io.nokv.fsmeta.watch.FeedEvent;
import io.nokv.fsmeta.watch.JournalMark;
import io.nokv.fsmeta.watch.PendingEvents;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The changes of one transaction: applies mutations one after the other, each seeing those before. Not thread-safe. */
public final class ChangeSet {
    private static final Comparator<MountChanges> BY_MOUNT = Comparator.comparingLong(m -> m.mount);

    /** A state to go back to. */
    public record Mark(int txnMark, long events, int usage, int totals) {}

    public final ChangeSets shared;
    public final Txn txn;
    public final long nowNs;
    public final UsageChanges usage = new UsageChanges();
    public final PendingDeltas totals;
    /** The transaction as a view, in which a guard finds the paths that a failure may name; null until its owner sets it. */
    public Supplier<NamespaceView> asView;
    private final Map<String, MountChanges> mounts = LinkedHashMap.newLinkedHashMap(1);
    private PendingEvents events;
    /** Whether changes produce no events. */
    private boolean silent;
    final InodeAllocation numbers;
    final Anchors.Use anchors;
    private boolean reclaiming;
    private boolean retried;
    private boolean defersQuotas;
    private boolean trial;
    /** The savepoints of a client's transaction, while an operation that does not know them runs in it. */
    private List<Mark> outerSavepoints = List.of();
    /** The steps of the client's request, or empty if they arrive one by one. */
    private List<? extends Operation> request = List.of();
    private boolean mayBeToldEarly;
    /** The version of the commit, or 0. */
    private long committedAt;
    /** The wait for a commit that is not durable yet, or null. */
    private @Nullable Runnable durability;
    /** The user who commits, and the version of the settings from which the annotation was made. */
    private @Nullable Actor actor;
    private long annotatedAt;
    private String onBehalfOf = "";
    /** Null until a path is resolved. */
    private PathDependencies paths;
    /** The keys of the quotas whose directories were removed, for the journal. Null until the first. */
    private @Nullable Set<byte[]> endedQuotas;
    /** The keys that do not count towards the limit on one transaction, because they can be spilled. */
    private int spillableKeys;
    private int maxKeys = Limits.MAX_TRANSACTION_KEYS;
    /** Null for nobody. */
    private LongConsumer whenCommitted;

    private final List<LockWaits.File> unlocked = new ArrayList<>(0);
    /** By the mount and the version from which this transaction copies. */
    private final Map<List<Long>, ClosedVersions> closedVersions = new HashMap<>(0);

    ChangeSet(ChangeSets shared, Txn txn, InodeAllocation numbers) {
        this.shared = shared;
        this.txn = txn;
        this.numbers = numbers;
        this.anchors = shared.anchors.in(txn);
        this.events = new PendingEvents(txn, shared.ports.entropy());
        this.totals = new PendingDeltas(txn, shared.ports.entropy(), shared.options.totals().maxLoggedDirectories());
        this.nowNs = shared.ports.clock().wallNanos();
    }

    /** A refusal leaves the transaction as it was. */
    public MutationResult apply(Mutation mutation) {
        return apply(mutation, false);
    }

    /** @param subtree of a rename, whether only a directory may move */
    MutationResult apply(Mutation mutation, boolean subtree) {
        MutationChecks.check(mutation);
        Mark before = beginChange();
        try {
            MountChanges m = on(mutation.mount());
            new AuthorityFence(m, CallContext.current().era()).admit(mutation);
            PrivateChanges.before(m, mutation);
            MutationResult result = switch (mutation) {
                case Mutation.Create create -> CreatePrimitive.apply(m, create);
                case Mutation.SetAttr setAttr -> SetAttrPrimitive.apply(m, setAttr);
                case Mutation.Link link -> LinkPrimitive.apply(m, link);
                case Mutation.Open open -> OpenFiles.open(m, open);
                case Mutation.Close close -> OpenFiles.close(m, close);
                case Mutation.Unlink unlink -> UnlinkPrimitive.apply(m, unlink);
                case Mutation.RemoveDir removeDir -> RemoveDirPrimitive.apply(m, removeDir);
                case Mutation.WriteContent write -> ContentPrimitive.apply(m, write);
                case Mutation.SetXattr set -> XattrPrimitive.set(m, set);
                case Mutation.RemoveXattr remove -> XattrPrimitive.remove(m, remove);
                case Mutation.RemoveSubtree remove -> RemoveSubtreePrimitive.apply(m, remove);
                case Mutation.Rename rename -> RenamePrimitive.apply(m, rename, subtree);
            };
            PrivateChanges.after(m, mutation, result);
            StickyCheck.require(m, mutation, result);
            requireNotTooLarge();
            m.parents.applied(mutation, result);
            if (addsData(mutation)) {
                txn.addsData();
            }
            return result;
        } catch (RuntimeException | Error e) {
            rollbackTo(before);
            throw e;
        }
    }

    /** Returns whether a full disk rejects the mutation. Reading a file may require opening it. */
    private static boolean addsData(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Create _,Mutation.Link _,Mutation.Rename _,Mutation.SetAttr _,Mutation.SetXattr _,Mutation.WriteContent _ ->
                true;
            case Mutation.Unlink _,Mutation.RemoveDir _,Mutation.RemoveSubtree _,Mutation.RemoveXattr _,Mutation.Open _,Mutation.Close _ ->
                false;
        };
    }

    /** Returns the mark to which a change that begins now is rolled back if it fails. */
    Mark beginChange() {
        whenCommitted = null;
        return mark();
    }

    public void requireNotTooLarge() {
        if (isTooLarge()) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "a transaction can write at most " + maxKeys + " rows"
                            + (txn.spillable() == null ? " in this store; split it into several" : ""));
        }
        requireCommittable(0);
    }

    /** Fails with TOO_LARGE if one commit cannot hold the writes, the events and {@code moreBytes}. Reserves their memory. */
    public void requireCommittable(long moreBytes) {
        try {
            if (!trial) {
                txn.requireCommittable(events.unpagedBytes() + moreBytes);
                txn.reserveMemory(memoryPool(), events.unpagedBytes() + moreBytes);
            }
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    /**
     * Runs {@code step} for the first of {@code items}, until the transaction is large enough for background work. One step can write thousands of rows.
     *
     * @return how many items it took; at least one, unless there is none
     */
    public <T> int fill(List<T> items, Consumer<T> step) {
        int taken = 0;
        while (taken < items.size() && (taken == 0
                || (txn.size() < Limits.BACKGROUND_KEYS && txn.bufferedBytes() < Limits.BACKGROUND_BYTES))) {
            step.accept(items.get(taken++));
        }
        return taken;
    }

    public MemoryPool memoryPool() {
        return shared.ports.memory().transactions();
    }

    boolean isTooLarge() {
        return !trial && txn.size() - spillableKeys > maxKeys;
    }

    /** Raises the limit on keys, so that a transaction does not become too large only because its mount has column indexes. */
    void allowIndexRows(int indexes) {
        maxKeys = Math.max(maxKeys, Limits.MAX_TRANSACTION_KEYS * (1 + Math.min(indexes, Limits.MAX_ALLOWED_INDEXES)));
    }

    /**
     * Moves writes and events to disk if they are many and the store can commit them from there. A client's transaction calls this between mutations.
     *
     * @param inUse the marks that are still in use, oldest first
     */
    public void limitMemory(List<Mark> inUse) {
        List<Mark> savepoints = inUse.isEmpty() ? outerSavepoints : inUse;
        totals.releaseMarksAfter(savepoints.isEmpty() ? 0 : savepoints.getLast().totals);
        Spillable spillable = txn.spillable();
        if (spillable == null) {
            return;
        }
        if (events.endMutation() || spillable.isFull()) {
            events.writePages(spillable.changeRetentionMillis());
            spillable.spill(savepoints.stream().mapToInt(Mark::txnMark).filter(mark -> mark > 0).findFirst()
                    .orElse(Integer.MAX_VALUE));
            usage.releaseMarksAfter(savepoints.isEmpty() ? 0 : savepoints.getLast().usage);
        }
        spillableKeys = txn.size();
    }

    /**
     * Starts an attempt to commit a client's transaction, and does the long part of a large commit; see {@link Spillable#stage}. Only {@link #commit}
     * or {@link Rebase#prepareRetry} may follow.
     */
    public @Nullable CommitOutcome stage(Runnable tick) {
        mounts.values().forEach(MountChanges::recountQuotas);
        mounts.values().forEach(m -> m.parents.redirectEvents());
        events.finishPages();
        totals.finishPages();
        txn.beginCommitAttempt();
        Spillable spillable = txn.spillable();
        return spillable == null ? null : spillable.stage(tick);
    }

    /** Stops checking each change against quotas. The caller checks the net growth with {@link QuotaCheck}, or has reserved it. */
    public void deferQuotas() {
        defersQuotas = true;
    }

    /** Runs an operation that normally has a transaction of its own. It keeps the client's savepoints, and defers only its own quota checks. */
    public <T> T nested(List<Mark> savepoints, Supplier<T> operation) {
        outerSavepoints = savepoints;
        try {
            return operation.get();
        } finally {
            outerSavepoints = List.of();
            defersQuotas = false;
        }
    }

    boolean defersQuotas() {
        return defersQuotas;
    }

    /** Makes this a transaction of any size that is never committed. It shows whether changes would succeed, and how they would change usage. */
    public ChangeSet asTrial() {
        trial = true;
        defersQuotas = true;
        return this;
    }

    /** Gives the next new inode the number of its original, if these changes are an overlay and lack that number. A branch's files thus keep theirs. */
    public void keepNumber(String mount, long inode) {
        if (numbers instanceof OverlayAllocation overlay && on(mount).reads.inode(inode) == null) {
            overlay.useNext(inode);
        }
    }

    public boolean isTrial() {
        return trial;
    }

    ClosedVersions closedVersions(NamespaceReads source) {
        long version = source.view.version();
        return closedVersions.computeIfAbsent(List.of(source.mount, version),
                _ -> new ClosedVersions(shared.runner.latest(), shared.horizons, source.mountName, source.mount,
                        version));
    }

    /** Frees the events and the rollback state of a trial. */
    public void compactTrial() {
        events.rollbackTo(0);
        usage.releaseMarks();
        totals.rollbackTo(0);
        txn.releaseMarks();
    }

    /** Announces the steps that {@link #applyOfClient} is about to receive. */
    public void expectSteps(List<? extends Operation> steps) {
        request = steps;
    }

    /** As {@link #apply}, for clients: nothing comes into directories that were removed, nor back from what was removed for good. */
    public MutationResult applyOfClient(Mutation mutation, boolean subtree) {
        ChmodCheck.require(this, mutation, request);
        ChmodCheck.requireEnforceable(this, mutation, request);
        if (mutation instanceof Mutation.WriteContent write) {
            PrivateChanges.claimOnWrite(this, write, request);
        }
        return applyPermitted(mutation, subtree);
    }

    /** Works like {@link #applyOfClient} for an edit of a push, whose private modes do not request privacy. */
    public MutationResult applyOfPush(Mutation mutation) {
        return applyPermitted(mutation, false);
    }

    private MutationResult applyPermitted(Mutation mutation, boolean subtree) {
        requireOutsideTrash(mutation.mount(), directoryOfNewName(mutation));
        if (mutation instanceof Mutation.Rename r && r.fromParent() > 0 && r.mount() != null) {
            if (r.mode() == Mutation.RenameMode.EXCHANGE) {
                requireOutsideTrash(r.mount(), r.fromParent());
            }
            shared.trash.requireRestorable(on(r.mount()), r.fromParent());
        }
        requireNoTrashRecord(mutation);
        if (mutation instanceof Mutation.RemoveSubtree r && r.parent() == Inodes.TRASH
                && shared.isRestoring.test(on(r.mount()).reads)) {
            throw new NamespaceException(Reason.OVERLOADED, "cannot empty the trash of mount " + r.mount()
                    + " while a restore may need the entries in the trash; try again when the restore has finished");
        }
        Identity who = CallContext.current().identity();
        if (who != null) {
            MutationChecks.check(mutation);
            return new PermittedChanges(this, on(mutation.mount()), who, subtree).apply(mutation);
        }
        if (mutation instanceof Mutation.Create create && create.inode() != null
                && (create.inode().inheritsGroup() || !NewInode.Omitted.NONE.equals(create.inode().omitted()))) {
            MutationChecks.check(create);
            MountChanges m = on(create.mount());
            return Creation.withoutIdentity(m, create.parent(), create.inode()).apply(m, create);
        }
        return apply(mutation, subtree);
    }

    /** As {@link #applyOfClient}, for a missing parent directory; see {@link ImplicitParents}. */
    public MutationResult createParent(Mutation.Create create) {
        MutationResult result = applyOfClient(create, false);
        on(create.mount()).parents.created(result.entry());
        return result;
    }

    /** Writes the attributes of the inode that {@code unchanged} names as they are. The caller checks the permissions. */
    public void rewrite(Mutation.SetAttr unchanged, boolean notifies) {
        requireNoTrashRecord(unchanged);
        MountChanges m = on(unchanged.mount());
        new AuthorityFence(m, CallContext.current().era()).admit(unchanged);
        PrivateChanges.before(m, unchanged);
        SetAttrPrimitive.rewrite(m, unchanged.inode(), notifies);
        m.parents.changed(unchanged.inode());
        txn.addsData();
        requireNotTooLarge();
    }

    /** Rejects a change of a directory directly below the trash. Its attributes decide who sees the removed tree and where it is restored. */
    private void requireNoTrashRecord(Mutation mutation) {
        long inode = switch (mutation) {
            case Mutation.SetAttr set -> set.inode();
            case Mutation.SetXattr set -> set.inode();
            case Mutation.RemoveXattr remove -> remove.inode();
            default -> 0;
        };
        if (Inodes.mayBeDirectory(inode) && mutation.mount() != null
                && on(mutation.mount()).reads.parentsOf(inode).contains(Inodes.TRASH)) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "directory " + inode + " of mount " + mutation.mount()
                    + " is a trash entry and cannot be changed; restore it first");
        }
    }

    /** NOT_FOUND. Arguments that are invalid are left for the change to refuse. */
    public void requireOutsideTrash(String mount, long directory) {
        if (directory > 0 && !Inodes.isTrash(directory) && mount != null) {
            shared.trash.requireOutside(on(mount), directory);
        }
    }

    /** 0 when the change makes no name. */
    public static long directoryOfNewName(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Create create -> create.parent();
            case Mutation.Link link -> link.parent();
            case Mutation.Rename rename -> rename.toParent();
            default -> 0;
        };
    }

    /** For what is no mutation of its own. */
    public MountChanges on(String mount) {
        MountChanges m = mounts.get(mount);
        if (m == null) {
            m = new MountChanges(this, shared.mounts.reads(txn, mount));
            mounts.put(mount, m);
        }
        m.admit();
        return m;
    }

    public Mark mark() {
        return new Mark(txn.mark(), events.mark(), usage.mark(), totals.mark());
    }

    public void rollbackTo(Mark mark) {
        whenCommitted = null;
        events.rollbackTo(mark.events);
        txn.rollbackTo(mark.txnMark);
        usage.rollbackTo(mark.usage);
        totals.rollbackTo(mark.totals);
        mounts.values().forEach(MountChanges::rolledBack);
    }

    Collection<MountChanges> mounts() {
        return mounts.values();
    }

    /** Runs changes that watches do not receive. */
    void withoutEvents(Runnable action) {
        silent = true;
        try {
            action.run();
        } finally {
            silent = false;
        }
    }

    /** Replaces each event by the result of {@code rewrite}, or drops it if that is null. Invalidates all marks. */
    void rewriteEvents(Function<FeedEvent, @Nullable FeedEvent> rewrite) {
        PendingEvents old = events;
        events = new PendingEvents(txn, shared.ports.entropy());
        old.drain(page -> {
            page.stream().map(rewrite).filter(Objects::nonNull).forEach(events::add);
            limitMemory(List.of());
        });
        if (old.isPaged()) {
            // Only paged events are exempt from the limit on a watch's unread events.
            events.writePages(Objects.requireNonNull(txn.spillable()).changeRetentionMillis());
        }
    }

    /** Reports only the removal of directories, to their own watches, and not that of each entry. A purged mount accepts these changes. */
    public ChangeSet reclaiming() {
        reclaiming = true;
        return this;
    }

    boolean isReclaiming() {
        return reclaiming;
    }

    void event(FeedEvent event) {
        if (!silent && (!reclaiming || event.kind() != WatchEvent.Kind.REMOVED || event.name() == null)) {
            events.add(event);
        }
    }

    /** None of them is a removal. */
    void events(Announcement.Encoded encoded) {
        if (!silent && encoded.count() > 0) {
            events.add(encoded);
        }
    }

    /** Whether the trash of a mount was changed; also when that was rolled back. */
    public boolean movesWithin(String mount) {
        MountChanges changed = mounts.get(mount);
        return changed != null && changed.changesTrash();
    }

    /**
     * Whoever makes the changes may be told of them before they are durable. So that it can be found out whether they were, the commit can be
     * found by its version, also when there is nothing to tell of it. To be called first.
     */
    public void mayBeToldEarly() {
        mayBeToldEarly = true;
        numbers.mayAnswerEarly();
    }

    /** Whether a crash would leave nothing behind that is at odds with what was told. */
    public boolean canBeToldEarly() {
        return numbers.isDurable();
    }

    /** {@code told} gets the version of the commit, unless a further change or a rollback comes before it. */
    void whenCommittedAsItIs(LongConsumer told) {
        whenCommitted = told;
    }

    /** Declares that a conflict runs the transaction again without the client noticing. It may then write rows that only help later transactions. */
    public void retriedOnConflict() {
        retried = true;
    }

    boolean isRetriedOnConflict() {
        return retried;
    }

    public PathDependencies paths() {
        if (paths == null) {
            paths = new PathDependencies(txn, shared.runner);
        }
        return paths;
    }

    /** Returns the key of a directory on the transaction's paths that has changed up to {@code newer}, or null. */
    byte @Nullable [] findChangedPath(View newer) {
        return paths == null ? null : paths.findChanged(() -> newer);
    }

    /** A rollback need not undo this, because the journal compares the row before and after the commit. */
    void quotaEnded(byte[] key) {
        if (endedQuotas == null) {
            endedQuotas = new TreeSet<>(Arrays::compareUnsigned);
        }
        endedQuotas.add(key);
    }

    void directoryMoved() {
        if (paths != null) {
            paths.directoryMoved();
        }
    }

    /** Locks of the file will be given up. */
    void unlocked(LockWaits.File file) {
        unlocked.add(file);
    }

    /** Commits, with the events for the watchers. */
    public CommitOutcome commit() {
        actor = CallContext.current().actor();
        onBehalfOf = CallContext.current().onBehalfOf();
        annotate();
        anchors.prepareCommit();
        if (paths != null) {
            paths.prepareCommit();
        }
        // In one order for all, so that no two commits wait for each other.
        List<MountChanges> changed = new ArrayList<>(mounts.values());
        changed.sort(BY_MOUNT);

        List<UsageCommits.Part> parts = new ArrayList<>(changed.size());
        for (MountChanges mount : changed) {
            if (!mount.prepareCommit()) {
                return new CommitOutcome.Conflict(Keys.mount(mount.mount));
            }
            if (mount.changesUsage()) {
                parts.add(mount.usagePart());
            }
        }
        for (LockWaits.File file : unlocked) {
            if (!shared.led.leads(file.mount())) {
                Topic.LOCKS.announce(txn, file.mount());
            }
        }
        CommitOutcome outcome = parts.isEmpty()
                ? commitUnderSettings(changed)
                : shared.usage.commit(txn, usage, parts, () -> commitUnderSettings(changed));
        if (outcome instanceof CommitOutcome.Committed(long version)) {
            committedAt = version;
            if (durability == null) {
                notifyOfCommit();
            }
        }
        return outcome;
    }

    private void notifyOfCommit() {
        if (whenCommitted != null) {
            whenCommitted.accept(committedAt);
        }
        unlocked.forEach(shared.lockWaits::changed);
        for (MountChanges mount : mounts.values()) {
            shared.totals.grew(mount.mount, mount.reads.mountName, totals);
            if (shared.columns != null) {
                shared.columns.grew(mount.mount, mount.reads.mountName, totals.addedInodes(mount.mount));
            }
        }
    }

    /** Lets the {@link CallBatch} wait for durability, after {@link #ended}. The commit must be the last thing that the call does. */
    public void deferDurability() {
        txn.deferDurability(wait -> durability = wait);
    }

    /** Checks the settings last, after any refill of an allowance, so that a change of them has the least time to fail the commit. */
    private CommitOutcome commitUnderSettings(List<MountChanges> changed) {
        for (MountChanges mount : changed) {
            if (!mount.requireSettings()) {
                return new CommitOutcome.Conflict(Keys.mount(mount.mount));
            }
        }
        if (settingsVersion() != annotatedAt) {
            // A journal may have started.
            annotate();
        }
        return txn.commit();
    }

    /** Sets the annotation of the commit: the events, the deltas of the subtree totals, and the mark for journals. */
    private void annotate() {
        annotatedAt = settingsVersion();
        byte[] deltas = totals.encode();
        if (mayBeToldEarly || !events.isEmpty() || deltas.length > 0) {
            events.annotate(deltas, events.isEmpty() ? null : journalMark());
        }
    }

    private @Nullable JournalMark journalMark() {
        Map<Long, JournalSettings> journals = shared.journaled.at(txn, annotatedAt);
        if (journals.isEmpty()) {
            return null;
        }
        List<Long> recorded = new ArrayList<>(1);
        for (MountChanges m : mounts.values()) {
            if (journals.containsKey(m.mount)) {
                recorded.add(m.mount);
            }
        }
        return recorded.isEmpty()
                ? null
                : new JournalMark(recorded, JournaledMounts.nameOf(actor),
                        endedQuotas == null ? List.of() : List.copyOf(endedQuotas), onBehalfOf);
    }

    /** Returns a version that shows the latest settings of the changed mounts. */
    private long settingsVersion() {
        long version = txn.version();
        for (MountChanges m : mounts.values()) {
            version = Math.max(version, shared.runner.commitLog().lastChange(Topic.SETTINGS.of(m.mount)));
        }
        return version;
    }

    /** To be called once, when the transaction has ended with a known outcome. */
    public void ended() {
        ended(CallBatch::defer);
    }

    /** Returns whether other clients may wait for this transaction, because it releases locks or space. */
    public boolean releasesResources() {
        return !unlocked.isEmpty() || mounts.values().stream().anyMatch(MountChanges::changesUsage);
    }

    /** Works like {@link #ended()}, and passes the wait for a commit that is not durable yet to {@code waiter}. */
    public void ended(Consumer<Runnable> waiter) {

        Runnable wait = durability;
        if (wait == null) {
            numbers.end(committedAt != 0);
            return;
        }
        waiter.accept(() -> {
            try {
                wait.run();
            } catch (NokvException e) {
                throw NamespaceException.of(e);
            }
            notifyOfCommit();
            // Not earlier: a counter of inode numbers that is evicted is read again from durable rows.
            numbers.end(true);
        });
    }

    public Horizons horizons() {
        return shared.horizons;
    }
}
