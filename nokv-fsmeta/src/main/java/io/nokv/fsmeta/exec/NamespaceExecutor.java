package io.nokv.fsmeta.exec;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.ColumnIndexes;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.exec.auth.Authorities;
import io.nokv.fsmeta.exec.auth.UserTable;
import io.nokv.fsmeta.exec.index.MountIndexes;
import io.nokv.fsmeta.exec.journal.JournalService;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.DirectoryListing;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PathWalk;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.read.ReadViews;
import io.nokv.fsmeta.exec.read.TreeListing;
import io.nokv.fsmeta.exec.read.XattrListing;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.session.FileLocks;
import io.nokv.fsmeta.exec.session.Sessions;
import io.nokv.fsmeta.exec.snapshot.RestoreRequest;
import io.nokv.fsmeta.exec.snapshot.SubtreeRestore;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.ChangeFeeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The namespace over a {@link TxnRunner}: every front of the database calls this. Thread-safe. Any number of executors may work on
 * a {@linkplain TxnRunner#isDistributed distributed} store at once: what they cache follows the store's topics. Closing it does not close the store.
        */
public final class NamespaceExecutor implements LocalNamespace {
    final NamespaceParts parts;
    private final ChangeFeeds feed;
    private final Transactions transactions;
    private final Watches watches;
    private final Sessions sessions;
    private final FileLocks locks;
    private final MountIndexes indexes;
    private final UsageCheck usageCheck;
    private volatile Supplier<DatabaseCopy> copies;
    private final NamespaceStartup startup;
    private volatile boolean closed;

    private NamespaceExecutor(NamespaceParts parts) {
        this.parts = parts;
        this.startup = new NamespaceStartup(parts);
        this.feed = parts.feed;
        this.transactions = parts.transactions;
        this.watches = parts.watches;
        this.sessions = parts.sessions;
        this.locks = parts.fileLocks;
        this.indexes = parts.indexes;
        this.usageCheck = parts.usageCheck;
    }

    /** Opens the namespace that is in the store: lets garbage collection start, and resumes background work. */
    public static LocalNamespace open(TxnRunner runner, Ports ports, ExecutorOptions options) {
        return start(runner, ports, options);
    }

    /** As {@link #open}, for who reads {@link #stats}. */
    public static NamespaceExecutor start(TxnRunner runner, Ports ports, ExecutorOptions options) {
        NamespaceExecutor executor = null;
        try {
            executor = new NamespaceExecutor(new NamespaceParts(runner, ports, options));
            if (!runner.isReadOnly()) {
                executor.startup.resume();
            }
            executor.parts.users.start();
            return executor;
        } catch (RuntimeException e) {
            if (executor != null) {
                executor.close();
            }
            throw e instanceof NokvException failure ? NamespaceException.of(failure) : e;
        }
    }

    /** Returns the versions that snapshots, journals and unfinished restores need. Reads the latest version. */
    public NeededVersions neededVersions() {
        return call(parts.storedHolds::versions);
    }

    /** Returns the number that a mount has in keys, or 0 if no call has used the mount yet. */
    public long cachedMountNumber(String mount) {
        return parts.mounts.cachedNumber(mount);
    }

    private <T> T call(Supplier<T> action) {
        if (closed) {
            throw new NamespaceException(Reason.CLOSED, "the namespace is closed");
        }
        try {
            return action.get();
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    private static NamespaceException readsOnly() {
        return new NamespaceException(Reason.READ_ONLY,
                "cannot write or watch on this read-only port; connect to the main gRPC or SQL port of a node");
    }

    private <T> T change(Supplier<T> action) {
        if (parts.runner.isReadOnly()) {
            throw readsOnly();
        }
        return call(() -> {
            startup.finish();
            return action.get();
        });
    }

    private <T> T read(String mount, long version, Function<NamespaceReads, T> action) {
        return call(() -> action.apply(parts.mounts.reads(parts.viewAt(version), mount)));
    }

    /** Its failures are those of the namespace, too. */
    @Override
    public Users users() {
        return parts.users;
    }

    @Override
    public Journals journals() {
        return new JournalService(parts.journals, this::call, this::change);
    }

    @Override
    public StoredViews storedViews() {
        return parts.newStoredViews(this::call, this::change);
    }

    @Override
    public Contents contents() {
        return new ExecutorContents(this, parts, this::call, this::change);
    }

    /** Releases the blobs that are due in the mounts that this node leads, without waiting for the next poll. */
    public void collectBlobs() {
        parts.collector.collect(call(() -> parts.mounts.own(parts.runner.latest())));
    }

    /** {@code told} runs after every change of a user, before its call returns. */
    public void whenUsersChange(Runnable told) {
        parts.users.whenChanged(told);
    }

    /** What a replica knows of the users goes on to count while it is {@code cutOff} from whoever changes them. */
    public void keepUsersWhile(BooleanSupplier cutOff) {
        parts.users.keepWhile(cutOff);
    }

    /** How long those who read the users of a replica may go by what they have read. */
    public static long usersValidNanos() {
        return UserTable.VALID_NANOS;
    }

    // ---- mounts -----------------------------------------------------------------------------------------------

    @Override
    public Mount registerMount(String name) {
        return change(() -> parts.mounts.register(name));
    }

    @Override
    public Mount retireMount(String name) {
        return change(() -> parts.mounts.retire(name));
    }

    @Override
    public Mount purgeMount(String name) {
        return change(() -> parts.mounts.purge(name));
    }

    @Override
    public Mount mount(String name) {
        return call(() -> parts.mounts.mount(parts.viewAt(0), name));
    }

    @Override
    public List<Mount> mounts() {
        return call(() -> parts.mounts.list(parts.runner.latest()));
    }

    // ---- reads ------------------------------------------------------------------------------------------------

    @Override
    public long readVersion() {
        return call(() -> ReadViews.latestVersion(parts.runner, parts.asyncLeader));
    }

    /** The names of mounts by the numbers that keys have. */
    public Map<Long, String> mountNames() {
        return call(() -> Mounts.registered(parts.runner.latest()).stream()
                .collect(Collectors.toMap(Mounts.Registered::mount, Mounts.Registered::name)));
    }

    @Override
    public long safePoint() {
        return call(parts.runner.history()::safePoint);
    }

    @Override
    public boolean isReadOnly() {
        return parts.runner.isReadOnly();
    }

    @Override
    public Entry lookup(String mount, long parent, FileName name, long version) {
        return read(mount, version, reads -> {
            Permissions.ofCall(reads, parent, Permissions.SEARCH);
            return reads.lookup(parent, name);
        });
    }

    @Override
    public Entry lookupPath(String mount, byte[] path, boolean followLast, long version) {
        return read(mount, version, reads -> PathWalk.lookup(reads, parts.viewSources.directories(), path, followLast));
    }

    @Override
    public Stat stat(String mount, EntryPath path, long version) {
        return read(mount, version, reads -> PathWalk.stat(reads, parts.viewSources.directories(), path));
    }

    @Override
    public Attributes getAttr(String mount, long inode, long version) {
        return read(mount, version, reads -> reads.getAttr(inode));
    }

    @Override
    public Entry lookupInode(String mount, long inode, long version) {
        return read(mount, version, reads -> reads.entryOf(inode));
    }

    @Override
    public byte[] getXattr(String mount, long inode, XattrName name, long version) {
        return read(mount, version, reads -> {
            Permissions.ofXattr(reads, inode, name);
            return reads.xattr(inode, name);
        });
    }

    @Override
    public List<Xattr> listXattrs(String mount, long inode, long version) {
        return read(mount, version, reads -> XattrListing.of(reads, inode));
    }

    @Override
    public List<List<Xattr>> batchListXattrs(String mount, List<Long> inodes, long version) {
        checkBatch(inodes.size());
        return read(mount, version, reads -> XattrListing.ofAll(reads, inodes));
    }

    @Override
    public List<Entry> batchLookup(String mount, long parent, List<FileName> names, long version) {
        checkBatch(names.size());
        List<EntryKey> keys = new ArrayList<>(names.size());
        for (FileName name : names) {
            keys.add(new EntryKey(parent, name));
        }
        return read(mount, version, reads -> {
            Permissions.ofCall(reads, parent, Permissions.SEARCH);
            return EntryBatch.entries(reads, EntryBatch.dentries(reads, keys));
        });
    }

    @Override
    public List<Attributes> batchGetAttr(String mount, List<Long> inodes, long version) {
        checkBatch(inodes.size());
        return read(mount, version, reads -> EntryBatch.attributes(reads, inodes));
    }

    private static void checkBatch(int size) {
        if (size > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "batch of " + size + " items exceeds the limit of " + Namespace.MAX_PAGE + "; split the batch");
        }
    }

    @Override
    public NamePage readDir(String mount, long directory, FileName after, int limit, long version) {
        return read(mount, version, reads -> {
            Permissions.ofCall(reads, directory, Permissions.READ);
            return DirectoryListing.names(reads, directory, after, limit);
        });
    }

    @Override
    public DirPage readDirPlus(String mount, long directory, FileName after, int limit, long version) {
        return read(mount, version, reads -> {
            Permissions.ofCall(reads, directory, Permissions.READ | Permissions.SEARCH);
            return DirectoryListing.entries(reads, directory, after, limit);
        });
    }

    @Override
    public List<DirPage> batchReadDir(String mount, List<Long> directories, int limit, long version) {
        checkBatch(directories.size());
        return read(mount, version, reads -> {
            directories
                    .forEach(directory -> Permissions.ofCall(reads, directory, Permissions.READ | Permissions.SEARCH));
            return DirectoryListing.pages(reads, directories, limit);
        });
    }

    @Override
    public TreePage listSubtree(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        Permissions.notForIdentities("listing a whole tree");
        return read(mount, version, reads -> TreeListing.page(reads, directory, range, xattrs, limit));
    }

    @Override
    public DiskUsage du(String mount, long directory, long version) {
        Permissions.notForIdentities("summing the usage of a whole tree");
        try (NamespaceView view = view(version)) {
            return view.du(mount, directory, () -> {});
        }
    }

    @Override
    public Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress) {
        return call(() -> parts.diff(mount, directory, from, to, progress));
    }

    @Override
    public ExecutorView view(long version) {
        return call(() -> {
            View view = parts.viewAt(version);
            History.Retention retention = parts.runner.history().retain(view.version(), "view");
            return new ExecutorView(parts.viewSources, view, retention);
        });
    }

    // ---- changes ----------------------------------------------------------------------------------------------

    @Override
    public NamespaceTxn begin(long version) {
        return call(() -> new ExecutorTxn(parts.viewSources, parts.changeSets, parts.rowLocks, parts.runner,
                version == 0 ? parts.runner.begin() : parts.runner.begin(version)).beforeWrite(startup::finish));
    }

    @Override
    public RowLocks rowLocks() {
        return parts.rowLocks;
    }

    @Override
    public MutationResult apply(Mutation mutation, RequestId id) {
        return change(() -> transactions.run(List.of(mutation), id)).get(0);
    }

    @Override
    public MutationResult renameSubtree(Mutation.Rename rename, RequestId id) {
        return change(() -> transactions.renameSubtree(rename, id));
    }

    @Override
    public List<MutationResult> transact(List<? extends Operation> steps, RequestId id) {
        return change(() -> transactions.run(steps, id));
    }

    @Override
    public long sync(String mount, long leader, long version) {
        return change(() -> parts.sync(mount, leader, version));
    }

    // ---- quotas -----------------------------------------------------------------------------------------------

    @Override
    public Quota setQuota(String mount, long scope, long limitBytes, long limitInodes) {
        return change(() -> parts.quotas.set(mount, scope, limitBytes, limitInodes));
    }

    @Override
    public boolean compareAndSetQuota(Quota expected, long limitBytes, long limitInodes) {
        return change(() -> parts.quotas.compareAndSet(expected, limitBytes, limitInodes));
    }

    @Override
    public Quota quota(String mount, long scope) {
        return read(mount, 0, reads -> parts.quotas.get(reads, scope));
    }

    @Override
    public List<Quota> quotas(String mount) {
        return read(mount, 0, parts.quotas::list);
    }

    @Override
    public UsageReport checkUsage(String mount, boolean repair, LongConsumer progress) {
        return change(() -> usageCheck.run(mount, repair, progress));
    }

    @Override
    public XattrIndex createIndex(String mount, String name, XattrName attribute) {
        return change(() -> indexes.create(mount, name, attribute));
    }

    @Override
    public XattrIndex dropIndex(String mount, String name) {
        return change(() -> indexes.drop(mount, name));
    }

    @Override
    public List<XattrIndex> indexes(String mount) {
        return read(mount, 0, reads -> MountIndexes.list(parts.mounts, reads));
    }

    @Override
    public XattrPage findByXattr(String mount, XattrName attribute, XattrValues values, byte[] after, int limit,
            long version) {
        Permissions.notForIdentities("finding inodes by an attribute");
        try (ExecutorView view = view(version)) {
            return view.findXattrs(mount, attribute, values, after, limit);
        }
    }

    @Override
    public ColumnIndexes columnIndexes() {
        return indexes.ofColumns(this::change);
    }

    /** Waits until all indexes are built, and those that were dropped are gone. */
    public void awaitIndexes() {
        indexes.await();
    }

    // ---- subtree authorities ----------------------------------------------------------------------------------

    @Override
    public SubtreeAuthority changeAuthority(String mount, long directory, SubtreeAuthority.Action action, String owner,
            long era) {
        return change(() -> new Authorities(transactions, mount, directory).change(action, owner, era));
    }

    @Override
    public Sources sources() {
        return parts.newSources(this::call, this::change);
    }

    @Override
    public List<SubtreeAuthority> authorities(String mount) {
        return read(mount, 0, Authorities::list);
    }

    // ---- snapshots --------------------------------------------------------------------------------------------

    @Override
    public SnapshotInfo snapshotSubtree(String mount, long rootInode, String label, long ttlMillis) {
        return change(() -> parts.snapshots.publish(mount, rootInode, label, ttlMillis));
    }

    @Override
    public SnapshotInfo ensureSnapshot(String mount, long rootInode, String label, long ttlMillis) {
        return change(() -> parts.snapshots.ensure(mount, rootInode, label, ttlMillis));
    }

    @Override
    public SnapshotSchedule scheduleSnapshots(String mount, long rootInode, int hourly, int daily, int weekly) {
        return change(() -> parts.schedules.set(mount, rootInode, hourly, daily, weekly));
    }

    @Override
    public List<SnapshotSchedule> snapshotSchedules(String mount) {
        return read(mount, 0, parts.schedules::list);
    }

    @Override
    public SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion) {
        return change(() -> parts.snapshots.retire(mount, rootInode, readVersion));
    }

    @Override
    public SnapshotRetention retention() {
        return new ExecutorRetention(parts, this::call, this::change);
    }

    @Override
    public List<SnapshotInfo> snapshots(String mount) {
        return read(mount, 0, parts.snapshots::list);
    }

    @Override
    public RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, LongConsumer progress) {
        return restoreSubtree(mount, directory, version, missing, fromItself, SubtreeRestore.AT_ONCE, progress);
    }

    /** @param atOnce how many differences go into one transaction */
    RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, int atOnce, LongConsumer progress) {
        RestoreRequest request = new RestoreRequest(mount, directory, version, missing, fromItself,
                CallContext.current().era());
        return change(
                () -> new RemovedTreeRestore(this, parts, (at, held) -> parts.side(mount, directory, at, held), request,
                        progress).run(atOnce));
    }

    @Override
    public long cloneSubtree(String mount, long directory, long version, long toParent, FileName toName,
            LongConsumer progress) {
        return change(() -> {
            Deque<History.Retention> held = new ArrayDeque<>();
            try {
                return parts.newSubtreeClone(parts.side(mount, directory, version, held), mount, toParent,
                        toName, progress).run();
            } finally {
                held.forEach(History.Retention::close);
            }
        });
    }

    // ---- sessions ---------------------------------------------------------------------------------------------

    @Override
    public Session createSession(String mount, String client, long ttlMillis) {
        return change(() -> sessions.create(mount, client, ttlMillis));
    }

    @Override
    public Session renewSession(String mount, long session) {
        return change(() -> sessions.renew(mount, session));
    }

    @Override
    public Session destroySession(String mount, long session) {
        return change(() -> sessions.destroy(mount, session));
    }

    @Override
    public List<Session> sessions(String mount) {
        return read(mount, 0, Sessions::list);
    }

    @Override
    public LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        return change(() -> locks.set(mount, wanted, waitMillis));
    }

    @Override
    public FileLock getLock(String mount, FileLock wanted) {
        return read(mount, 0, reads -> FileLocks.get(reads, wanted));
    }

    /** What happens by itself when the time has come. */
    void endSessionsThatAreDue() {
        sessions.expire();
    }

    /** Waits until all is closed that sessions had open which have ended. */
    void awaitSessionsEnded() {
        sessions.await();
    }

    // ---- watch ------------------------------------------------------------------------------------------------

    @Override
    public Watch watch(String mount, long directory, long cursor, int windowEvents) {
        Watches.checkWindow(cursor, windowEvents);
        return change(() -> watches.ofDirectory(mount, directory, cursor, windowEvents));
    }

    @Override
    public Watch watchSubtree(String mount, long directory, long cursor) {
        Watches.checkCursor(cursor);
        return change(() -> watches.ofSubtree(mount, directory, cursor));
    }

    /** Delivers all commits up to the latest version to the open watches. */
    void awaitWatches() {
        feed.catchUp();
    }

    // ---- copy ---------------------------------------------------------------------------------------------------

    /** Whoever opened the store knows its files. */
    public void copyWith(Supplier<DatabaseCopy> files) {
        copies = files;
    }

    @Override
    public DatabaseCopy copyDatabase() {
        Supplier<DatabaseCopy> files = copies;
        return files == null ? LocalNamespace.super.copyDatabase() : call(files);
    }

    @Override
    public ClusterCopy copyCluster() {
        return call(parts::copyCluster);
    }

    @Override
    public DatabaseCheck checkDatabase(Consumer<DatabaseCheck.Finding> findings, LongConsumer progress) {
        return call(() -> Fsck.checkOnline(parts.runner, findings, progress));
    }

    /** Waits until interrupted restores have finished, all that was removed for good is gone, and the subtree totals are up to date. */
    void awaitReclaimed() {
        parts.restores.await();
        parts.reclaimer.await();
        parts.totals.await();
    }

    /** What was done since the namespace was opened. */
    public NamespaceStats stats() {
        return NamespaceStats.of(parts.counters, feed.stats());
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            parts.asynchronous.await();
            parts.lockWaits.close();
            parts.rowLocks.close();
            sessions.close();
            parts.allowances.stop();
            parts.led.close();
            parts.totals.close();
            parts.leases.close();
            parts.users.close();
            feed.close();
            parts.closeColumns();
        }
    }
}
