package io.nokv.fsmeta.exec.change;

import io.nokv.base.format.FormatFeature;
import io.nokv.base.memory.BoundedCache;
import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.KnownPaths;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StepGuard;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.OverlayAllocation;
import io.nokv.fsmeta.exec.mount.RecordedPaths;
import io.nokv.fsmeta.exec.quota.QuotaConfig;
import io.nokv.fsmeta.exec.quota.QuotaScopes;
import io.nokv.fsmeta.exec.quota.UsageChanges;
import io.nokv.fsmeta.exec.quota.UsageCommits;
import io.nokv.fsmeta.exec.read.AncestorCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundDirectory;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.MountRestoreRecord;
import io.nokv.fsmeta.record.table.ColumnIndexRows;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.FeedEvent;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the primitives need to change one mount in one transaction. Belongs to its {@link ChangeSet}. */
public final class MountChanges {
    private static final long MAX_EMPTY_DIRECTORIES_BYTES = 5 << 20;

    final ChangeSet changes;
    /** The transaction to write through. It maintains the column indexes, if the mount has any. */
    public Txn txn;
    public final NamespaceReads reads;
    public final long mount;
    final SettingsDependencies dependencies = new SettingsDependencies(this);
    final ImplicitParents parents = new ImplicitParents(this);
    /** The mount row as this transaction sees it; null until admitted. */
    private Mounts.State state;
    /** The version of the row as it is without this transaction; 0 until admitted. */
    private long settingsVersion;
    private QuotaConfig quotas;
    /** The indexes for which {@link #txn} was chosen. */
    private List<MountRecord.Index> maintained = List.of();
    /** Whether directories were moved or scopes removed in this transaction: what other transactions know is not enough. */
    private boolean topologyChanged;
    private boolean treesChanged;
    private boolean orphansChanged;
    private boolean directoriesMoved;
    private boolean hasDigests;
    /** The remote reads of a transaction with many steps; null otherwise. */
    private RemoteReads batched;
    private @Nullable String removalPrefix;
    boolean dropsNewFacts;
    /** Null until an inode keeps its number. */
    private @Nullable MountRestoreRecord restore;

    /** Directories whose entries are all this transaction's own; what the store has at its version stays as it is. */
    private @Nullable BoundedCache<Long, Boolean> emptyInStore;

    MountChanges(ChangeSet changes, NamespaceReads reads) {
        this.changes = changes;
        this.txn = changes.txn;
        this.reads = reads;
        this.mount = reads.mount;
    }

    /** Checks that the mount takes changes, at the start of each one. */
    void admit() {
        if (state == null) {
            state = changes.shared.mounts.settings(txn, mount, reads.mountName, changes.isReclaiming());
            settingsVersion = settingsVersion == 0 ? state.version() : settingsVersion;
            if (state.record().indexes() != maintained) {
                maintain(state.record().indexes());
            }
        }
    }

    private void maintain(List<MountRecord.Index> indexes) {
        List<ColumnIndexRows> onColumns = indexes.stream()
                .filter(index -> !changes.isTrial() && index.isOnColumns()
                        && index.state() != MountRecord.IndexState.DROPPED)
                .map(index -> new ColumnIndexRows(mount, index)).toList();
        maintained = indexes;
        txn = onColumns.isEmpty() ? changes.txn : new IndexingTxn(changes, reads, onColumns);
        changes.allowIndexRows(onColumns.size());
    }

    /** Announces what the transaction changes in this mount. Returns false if the mount's settings have changed since its version. */
    boolean prepareCommit() {
        if (treesChanged) {
            Topic.TRASH.announce(txn, mount);
        }
        if (directoriesMoved) {
            Topic.MOVES.announce(txn, mount);
        }
        if (orphansChanged) {
            Topic.ORPHANS.announce(txn, mount);
        }
        return changes.shared.settings.precheck(txn, mount, reads.mountName, this::adoptSettings);
    }

    /** Makes the commit depend on the mount's settings. Returns false if they have changed. */
    boolean requireSettings() {
        return changes.shared.settings.prepareCommit(txn, mount, reads.mountName, this::adoptSettings);
    }

    /** Lets a client's transaction commit under the quotas of {@code later}. Throws CONFLICT if a change of the settings concerns it. */
    private boolean adoptSettings(View later) {
        if (!changes.usage.isInteractive()) {
            return false;
        }
        dependencies.validate(later);
        quotas = changes.shared.quotas.config(later, mount,
                changes.shared.mounts.cachedState(later, mount, reads.mountName));
        return true;
    }

    /** Brings the transaction's own version of the mount row, if it has one, up to date with the quotas that others have set or removed. */
    void recountQuotas() {
        if (txn.written(Keys.mount(mount)) != null) {
            admit();
            QuotaConfig config = quotas();
            int scopes = config.quotas.size() - (config.quotas.containsKey(Namespace.ROOT_INODE) ? 1 : 0);
            putMountRow(state.record().withScopes(scopes).withOwners(config.hasOwners()));
        }
    }

    boolean changesUsage() {
        return changes.usage.isChanged(mount);
    }

    public UsageChanges usage() {
        return changes.usage;
    }

    UsageCommits.Part usagePart() {
        admit();
        return new UsageCommits.Part(mount, reads.mountName, quotas());
    }

    /**
     * Returns the {@linkplain NamespaceReads#accessAttributes attributes for a permission check}, or null if the inode does not exist. A change of its
     * mode, owner or ACL conflicts with this transaction.
     */
    Attributes checkedAttributes(long inode) {
        NamespaceReads.FoundInode found = reads.inode(inode);
        if (found == null) {
            return null;
        }
        Attributes attributes = reads.accessAttributes(inode, found);
        if (found.record() instanceof InodeRecord.Located at && at.access() == null) {
            txn.check(Keys.dentry(mount, at.parent(), at.name()));
            if (attributes.isDirectory() && changes.isRetriedOnConflict()) {
                txn.put(Keys.inode(mount, inode), new InodeRecord.Located(at.parent(), at.name(),
                        new InodeRecord.Access(attributes.mode(), attributes.uid(), attributes.gid(),
                                attributes.creator()))
                        .encode());
            }
        } else {
            txn.check(Keys.inode(mount, inode));
        }
        return attributes;
    }

    /** Rewrites the I row of a directory whose mode, owner or ACL changes. Permission checks rely on that row. */
    void accessChanged(long inode, InodeRecord.Located at, InodeBody body) {
        if (body.isDirectory()) {
            txn.put(Keys.inode(mount, inode), InodeRecord.Located.of(at.parent(), at.name(), body).encode());
            pathsChanged(inode, body.type());
        }
    }

    /** Announces that an inode loses a name or gets other permissions, if paths can lead through it. See {@link PathDependencies}. */
    void pathsChanged(long inode, FileType type) {
        // Only the transaction that creates a directory writes its S row whole.
        boolean isPassable = type == FileType.SYMLINK
                || (type == FileType.DIRECTORY && txn.written(Keys.directory(mount, inode)) == null);
        if (isPassable && !changes.isReclaiming()) {
            txn.announce(Topic.ofPathComponent(mount, inode));
        }
    }

    /** The time of the change, for all it touches. */
    long nowNs() {
        return changes.nowNs;
    }

    /**
     * Whether a time that somebody set lies in the future: a change ends that. Other times do not go back by a change, which
     * may have read the clock before one that came first.
     */
    boolean isFuture(long timeNs) {
        return timeNs > nowNs() && timeNs > changes.shared.ports.clock().wallNanos();
    }

    InodeBody touched(InodeBody body) {
        return body.withCtime(present(body.ctimeNs()));
    }

    /** The present for a time that was {@code before}. */
    long present(long before) {
        return isFuture(before) ? nowNs() : Math.max(nowNs(), before);
    }

    void event(WatchEvent.Kind kind, long directory, FileName name, long inode) {
        if (directory == Inodes.ORPHANS) {
            return;
        }
        changes.event(new FeedEvent(kind, mount, reads.mountName, directory, name, inode, 0, null));
    }

    /** Reports the fixed snapshot that this transaction creates of a directory. */
    public void labeled(long directory, String label) {
        changes.event(FeedEvent.ofLabel(mount, reads.mountName, directory, label));
    }

    void renamed(WatchEvent.Kind kind, long directory, FileName name, long inode, long otherDirectory,
            FileName otherName) {
        changes.event(new FeedEvent(kind, mount, reads.mountName, directory, name, inode, otherDirectory, otherName));
    }

    /** The number of entries of a root of the trash is another from now on. */
    void trashChanged(long root) {
        orphansChanged |= root == Inodes.ORPHANS;
        treesChanged |= root != Inodes.ORPHANS;
    }

    /** Notes that a directory moves into or out of the trash. */
    void trashCrossed() {
        treesChanged = true;
    }

    boolean changesTrash() {
        return treesChanged || orphansChanged;
    }

    /** Somebody may wait for what is free now. */
    public void unlocked(long inode) {
        changes.unlocked(new LockWaits.File(mount, inode));
    }

    boolean changesTrees() {
        return treesChanged;
    }

    /** The quotas of the mount as this transaction sees them. */
    public QuotaConfig quotas() {
        if (quotas == null) {
            quotas = changes.shared.quotas.config(txn, mount, state);
        }
        return quotas;
    }

    /** The scopes with quotas around an inode charged in {@code directory}, below the root, sorted. */
    long[] scopesAround(long directory) {
        dependencies.onPlace(directory);
        QuotaConfig config = quotas();
        if (!config.hasScopesBelowRoot()) {
            return QuotaScopes.NONE;
        }
        return QuotaScopes.around(reads, config, directory, memoOfSettings(AncestorCache.Fact.QUOTA_SCOPES));
    }

    /** Whether a directory that moves between these parents leaves or enters a quota scope. */
    boolean crossesScopes(long fromParent, long toParent) {
        return !Arrays.equals(scopesAround(fromParent), scopesAround(toParent));
    }

    /** A directory has another parent from now on. */
    void directoryMoved(boolean crossesScopes) {
        changes.directoryMoved();
        directoriesMoved = true;
        topologyChanged = true;

        if (crossesScopes) {
            putMountRow(state.record());
        }
    }

    /** Removes the quota and the authority of a directory that goes; the commit sees to what is kept of its usage. */
    void directoryRemoved(long directory) {
        dependencies.onPlace(directory);
        dropAuthorities(authority -> authority.directory() == directory);
        if (quotas().quotas.containsKey(directory)) {
            if (state.record().purged()) {
                RecordedPaths.delete(txn, mount, OwnedKind.QUOTA, directory, "");
            } else {
                new RecordedPaths(reads, OwnedKind.QUOTA).end(txn, directory,
                        quotas().quotas.get(directory).describe());
            }
            changes.quotaEnded(Keys.quota(mount, directory));
            txn.delete(Keys.quota(mount, directory));
            putMountRow(state.record().withScopes(state.record().scopes() - 1));
            topologyChanged = true;
        }
    }

    /** Returns whether the server supplies what clients omit from new entries. */
    boolean hasPosixDefaults() {
        admit();
        return state.record().has(MountOption.POSIX_DEFAULTS);
    }

    /** Returns whether the mount has the option for private files. */
    boolean hasPrivateFiles() {
        admit();
        return state.record().has(MountOption.PRIVATE_FILES);
    }

    public PrivateEntries privateEntries() {
        admit();
        return state.record().privateEntries();
    }

    /** Makes readers check for private entries from this commit on. */
    void expectPrivateEntries(PrivateEntries kinds) {
        if (privateEntries().compareTo(kinds) < 0) {
            putMountRow(state.record().withPrivateEntries(kinds));
        }
    }

    /** Returns whether directories have {@link DirectoryDigests}. */
    boolean hasDigests() {
        hasDigests = hasDigests || changes.shared.runner.isActive(FormatFeature.DIRECTORY_DIGESTS);
        return hasDigests;
    }

    /** Whether files may be open. */
    boolean hasSessions() {
        admit();
        return state.record().sessions();
    }

    /** Returns whether clients may have files open whose rows a crash has undone. */
    boolean isRecovering() {
        return changes.shared.liveSessions.isRecovering(txn, mount) && state.record().state() == Mount.State.ACTIVE;
    }

    /** Returns whether a session exists at the transaction's version. */
    public boolean hasSession(long session) {
        return changes.shared.liveSessions.find(txn, mount, session) != null;
    }

    /** From now on whoever removes the last name of a file asks whether it is open. */
    void firstSession() {
        putMountRow(state.record().withSessions());
    }

    /** Which every change of an attribute keeps in step. */
    public List<MountRecord.Index> indexes() {
        admit();
        return state.record().indexes();
    }

    public void putIndexes(List<MountRecord.Index> indexes) {
        putMountRow(state.record().withIndexes(indexes));
    }

    public long nextIndexNumber() {
        return Math.max(indexes().stream().mapToLong(MountRecord.Index::id).max().orElse(0),
                state.record().retiredIndexes()) + 1;
    }

    /** Makes all later indexes take higher numbers. */
    public void retireIndexNumber(long number) {
        putMountRow(state.record().withRetiredIndexes(Math.max(number, state.record().retiredIndexes())));
    }

    public List<SubtreeAuthority> authorities() {
        admit();
        return state.record().authorities();
    }

    /**
     * Returns the memo of a fact that holds until the mount's row is written. Every change of a quota or an authority writes it, and so does every move
     * of a directory across one. The memo caches nothing if this transaction's own changes may affect the fact.
     */
    <T> Memo<T> memoOfSettings(AncestorCache.Fact<T> fact) {
        admit();
        return topologyChanged || state.version() == 0 ? Memo.none() : changes.shared.ancestors.memo(fact, reads);
    }

    public void putAuthorities(List<SubtreeAuthority> all) {
        putMountRow(state.record().withAuthorities(all));
    }

    public void dropAuthorities(Predicate<SubtreeAuthority> ended) {
        if (authorities().stream().anyMatch(ended)) {
            putAuthorities(authorities().stream().filter(ended.negate()).toList());
        }
    }

    private void putMountRow(MountRecord record) {
        txn.put(Keys.mount(mount), record.encode());
        state = new Mounts.State(record, 0);
        quotas = null;
    }

    /** Forgets what was derived from writes that are gone. */
    void rolledBack() {
        parents.rolledBack();
        state = null;
        quotas = null;
    }

    /** Forgets what was read at the transaction's former version. */
    void advanced() {
        rolledBack();
        emptyInStore = null;
        batched = null;
    }

    /** Notes that the store has no entries in {@code directory} at this transaction's version. */
    void emptyInStore(long directory) {
        if (emptyInStore == null) {
            emptyInStore = new BoundedCache<>(MAX_EMPTY_DIRECTORIES_BYTES, (_, _) -> BoundedCache.LONG_BYTES);
        }
        emptyInStore.put(directory, true);
    }

    /** Whether {@code parent} has an entry {@code name}, as this transaction sees it. */
    boolean hasEntry(long parent, FoundDirectory found, FileName name) {
        if (found.version() != 0 && found.state().entries() == 0) {
            emptyInStore(parent);
        }
        return emptyInStore != null && emptyInStore.get(parent) != null
                ? txn.written(Keys.dentry(mount, parent, name)) != null
                : reads.dentry(parent, name) != null;
    }

    /** The number of a new inode in {@code parent}, whose state the transaction sees as {@code seen}. */
    long newInode(boolean directory, long parent, DirectoryState seen) {
        long inode = directory ? changes.numbers.directory(mount) : changes.numbers.file(mount, parent, seen);
        // An overlay can reuse the number of a directory, whose group may still have rows.
        assumeNoRows(directory && !(changes.numbers instanceof OverlayAllocation), inode);
        return inode;
    }

    /** Checks that a restored inode may keep its number, and returns the restore that has reserved it. */
    MountRestoreRecord keepInode(boolean directory, long inode) {
        restore = restore == null ? Restores.ofMount(txn, mount) : restore;
        if (restore == null || !restore.reserves(inode, directory)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot create inode " + inode + ": no restore has reserved that number in mount "
                            + reads.mountName);
        }
        // A batch in a cluster saves the remote read. The insertion of the row then fails its commit.
        byte[] key = Keys.inode(mount, inode);
        if ((batched == null ? txn.get(key) : txn.written(key)) != null) {
            throw new NamespaceException(Reason.ALREADY_EXISTS,
                    "inode " + inode + " already exists in mount " + reads.mountName);
        }
        // The group of a restored directory may already have the rows of files that were moved out of it.
        assumeNoRows(false, inode);
        return restore;
    }

    private void assumeNoRows(boolean directory, long inode) {
        if (batched != null) {
            // Later steps may read the rows of the new inode, and the store has none.
            // An adopted blob can name a group before its directory exists, so the span ends before the blobs.
            long group = Inodes.group(inode);
            (directory
                    ? List.of(new Span(Keys.groupPrefix(mount, group), Keys.kindPrefix(mount, group, RowKind.BLOB)))
                    : List.of(Span.ofPrefix(Keys.xattrs(mount, inode)), Span.ofPrefix(Keys.linkNames(mount, inode))))
                    .forEach(batched::assumeEmpty);
        }
    }

    /** Returns a prefetch for many changes in this mount. It includes the rows that they read besides those of their own inodes and names. */
    public RowPrefetch prefetch() {
        batched = reads.remote();
        boolean checksTrash = !changes.isReclaiming() && (changesTrash() || !changes.shared.trash.isEmpty(reads));
        return new RowPrefetch(reads).openFiles(hasSessions())
                .ancestors(checksTrash || quotas().hasScopesBelowRoot() || !authorities().isEmpty())
                .removalPrefix(() -> removalPrefix().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the start of the names of the trash directories that this transaction creates. */
    String removalPrefix() {
        if (removalPrefix == null) {
            removalPrefix = RemoveSubtreePrimitive.namePrefix(nowNs());
        }
        return removalPrefix;
    }

    /** Returns the body of an inode that gets a new name. Only a follower has seen that name in the source, so any other caller leaves it unconfirmed. */
    InodeBody withNewName(InodeBody body) {
        return body.facts().source() == 0 || (CallContext.current().era() & SourceRecord.TOKEN_FLAG) != 0
                ? body
                : body.withFacts(body.facts().withUnconfirmed(true));
    }

    /** Returns the paths that a failure may name to the caller. */
    public KnownPaths knownPaths() {
        Actor actor = CallContext.current().actor();
        StepGuard guard = actor == null ? null : actor.newGuard();
        if (guard == null) {
            return reads::pathOf;
        }
        return changes.asView != null ? guard.knownPaths(changes.asView.get(), reads.mountName) : inode -> {
            throw NamespaceException.notFound("no path of inode " + inode + " is known to be visible");
        };
    }
}
