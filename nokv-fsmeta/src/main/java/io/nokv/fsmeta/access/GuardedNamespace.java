package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.AdvisoryLockSource;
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
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Query;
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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The namespace for one user: asks {@link Rights} first, whatever is called. Thread-safe. */
final class GuardedNamespace implements LocalNamespace {
    private final LocalNamespace all;
    private final Rights rights;
    private final Actor actor;

    GuardedNamespace(LocalNamespace all, Rights rights) {
        this.all = all;
        this.rights = rights;
        this.actor = new UserActor(all, rights);
    }

    /** Reads in the whole mount, or in the part of it that the user may see. */
    private <T> T read(String mount, long version, Supplier<T> whole, Function<SubtreeView, T> ofPart) {
        Set<Long> directories = rights.requireRead(mount);
        if (directories == null) {
            return whole.get();
        }
        try (NamespaceView view = all.view(version)) {
            return ofPart.apply(new SubtreeView(view, mount, directories, rights));
        }
    }

    /** Makes a change in {@code mounts} as the user. The namespace checks each step of it through the actor. */
    private <T> T change(Collection<String> mounts, Supplier<T> change) {
        CallContext context = CallContext.current().withActor(rights.principal().isEmpty() ? null : actor);
        mounts.forEach(rights::requireRead);
        // A token is valid for all mounts, but sync reports no loss to a user who sees only a part of one.
        boolean mustBeDurable = context.asyncLeader() != 0
                && mounts.stream().anyMatch(mount -> rights.changeable(mount) != null);
        try {
            return (mustBeDurable ? context.withAsyncLeader(0) : context).call(() -> rights.asUser(change));
        } catch (NamespaceException e) {
            throw StepRights.shown(rights, mounts, e);
        }
    }

    /** Opens the latest version. The right to change something is never checked against a stale view. */
    static NamespaceView latest(LocalNamespace all) {
        return CallContext.current().withMaxStalenessMillis(0).call(() -> all.view(0));
    }

    private void requireWrite(String mount, long directory) {
        if (rights.changeable(mount) != null) {
            try (NamespaceView view = latest(all)) {
                new StepRights(rights).requireWrite(view, mount, directory);
            }
        }
    }

    /** Checks the right to change {@code directory} now and again after each transaction of a long change. */
    private LongConsumer whileWritable(String mount, long directory, LongConsumer progress) {
        requireWrite(mount, directory);
        AtomicLong checked = new AtomicLong();
        return done -> {
            if (checked.getAndSet(done) != done) {
                requireWrite(mount, directory);
            }
            progress.accept(done);
        };
    }

    private void requireSession(String mount, Consumer<SessionRights> check) {
        rights.requireWrite(mount);
        if (!rights.isUnrestricted()) {
            try (NamespaceView view = latest(all)) {
                check.accept(new SessionRights(rights, new StepRights(rights), view, mount));
            }
        }
    }

    private LocalNamespace administer(String what) {
        rights.requireAdministrator(what);
        return all;
    }

    @Override
    public Users users() {
        return new GuardedUsers(all.users(), rights);
    }

    @Override
    public Journals journals() {
        return new GuardedJournals(all, rights);
    }

    @Override
    public Contents contents() {
        return new GuardedContents(this, all, rights);
    }

    @Override
    public AdvisoryLockSource rowLocks() {
        return (mount, session) -> {
            rights.requireRead(mount);
            return all.rowLocks().advisoryLocks(mount, session);
        };
    }

    @Override
    public StoredViews storedViews() {
        return new GuardedViews(all.storedViews(), rights, (mount, action) -> change(List.of(mount), () -> {
            action.run();
            return mount;
        }));
    }

    // ---- mounts -----------------------------------------------------------------------------------------------

    @Override
    public Mount registerMount(String name) {
        return administer("register mounts").registerMount(name);
    }

    @Override
    public Mount retireMount(String name) {
        return administer("retire mounts").retireMount(name);
    }

    @Override
    public Mount purgeMount(String name) {
        rights.requireRead(name);
        return administer("purge mounts").purgeMount(name);
    }

    @Override
    public Mount mount(String name) {
        rights.requireRead(name);
        return all.mount(name);
    }

    @Override
    public List<Mount> mounts() {
        return all.mounts().stream().filter(mount -> rights.sees(mount.name())).toList();
    }

    // ---- reads ------------------------------------------------------------------------------------------------

    @Override
    public long readVersion() {
        rights.requireUser();
        return all.readVersion();
    }

    @Override
    public long safePoint() {
        rights.requireUser();
        return all.safePoint();
    }

    @Override
    public boolean isReadOnly() {
        return all.isReadOnly();
    }

    @Override
    public Entry lookup(String mount, long parent, FileName name, long version) {
        return read(mount, version, () -> all.lookup(mount, parent, name, version), part -> {
            part.requireLookup(parent, name);
            // Unlike a view, the namespace checks the permissions of an identity that is sent with the call.
            return all.lookup(mount, parent, name, part.version());
        });
    }

    @Override
    public Entry lookupPath(String mount, byte[] path, boolean followLast, long version) {
        return read(mount, version, () -> all.lookupPath(mount, path, followLast, version),
                part -> part.lookupPath(path, followLast, (_, _) -> true));
    }

    @Override
    public Stat stat(String mount, EntryPath path, long version) {
        return read(mount, version, () -> all.stat(mount, path, version),
                part -> new Stat(part.lookupPath(path, (_, _) -> true), part.version()));
    }

    @Override
    public <T> T readByPath(String mount, EntryPath path, long version, Function<Stat, T> read) {
        Stat found = stat(mount, path, version);
        return rights.identity() == null ? read.apply(found) : new ReachedEntry(mount, found).during(read);
    }

    @Override
    public Attributes getAttr(String mount, long inode, long version) {
        return read(mount, version, () -> all.getAttr(mount, inode, version), part -> part.getAttr(inode));
    }

    @Override
    public Entry lookupInode(String mount, long inode, long version) {
        return read(mount, version, () -> all.lookupInode(mount, inode, version), part -> {
            part.require(inode);
            return part.withVisibleName(all.lookupInode(mount, inode, part.version()));
        });
    }

    @Override
    public byte[] getXattr(String mount, long inode, XattrName name, long version) {
        return read(mount, version, () -> all.getXattr(mount, inode, name, version), part -> {
            part.require(inode);
            return rights.asUser(() -> all.getXattr(mount, inode, name, part.version()));
        });
    }

    @Override
    public List<Xattr> listXattrs(String mount, long inode, long version) {
        return read(mount, version, () -> all.listXattrs(mount, inode, version), part -> {
            part.require(inode);
            return all.listXattrs(mount, inode, part.version()).stream()
                    .filter(xattr -> part.mayRead(inode, xattr.name())).toList();
        });
    }

    @Override
    public List<List<Xattr>> batchListXattrs(String mount, List<Long> inodes, long version) {
        return read(mount, version, () -> all.batchListXattrs(mount, inodes, version), part -> {
            part.require(inodes.getFirst());
            List<List<Xattr>> found = all.batchListXattrs(mount, inodes.stream().takeWhile(part::has).toList(),
                    part.version());
            return IntStream.range(0, found.size())
                    .mapToObj(i -> found.get(i).stream().filter(xattr -> part.mayRead(inodes.get(i), xattr.name()))
                            .toList())
                    .toList();
        });
    }

    @Override
    public List<Entry> batchLookup(String mount, long parent, List<FileName> names, long version) {
        return read(mount, version, () -> all.batchLookup(mount, parent, names, version), part -> part.searches(parent)
                ? all.batchLookup(mount, parent, names, part.version())
                : new ArrayList<>(Collections.nCopies(names.size(), null)));
    }

    @Override
    public List<Attributes> batchGetAttr(String mount, List<Long> inodes, long version) {
        return read(mount, version, () -> all.batchGetAttr(mount, inodes, version), part -> part.batchGetAttr(inodes));
    }

    @Override
    public NamePage readDir(String mount, long directory, FileName after, int limit, long version) {
        return read(mount, version, () -> all.readDir(mount, directory, after, limit, version), part -> {
            if (directory == TRASH_INODE) {
                DirPage seen = new SubtreePages(all, part, mount).trash(after, limit);
                return new NamePage(seen.entries().stream().map(entry -> new NamePage.Item(entry.name(), entry.inode(),
                        entry.attributes().type())).toList(), seen.next(), seen.version());
            }
            part.requireList(directory);
            return all.readDir(mount, directory, after, limit, part.version());
        });
    }

    @Override
    public DirPage readDirPlus(String mount, long directory, FileName after, int limit, long version) {
        return read(mount, version, () -> all.readDirPlus(mount, directory, after, limit, version), part -> {
            if (directory == TRASH_INODE) {
                return new SubtreePages(all, part, mount).trash(after, limit);
            }
            part.requireList(directory);
            return all.readDirPlus(mount, directory, after, limit, part.version());
        });
    }

    /** What the user does not see is no directory, as 0 is none. */
    @Override
    public List<DirPage> batchReadDir(String mount, List<Long> directories, int limit, long version) {
        return read(mount, version, () -> all.batchReadDir(mount, directories, limit, version),
                part -> all.batchReadDir(mount,
                        directories.stream().map(directory -> part.lists(directory) ? directory : Long.valueOf(0))
                                .toList(),
                        limit, part.version()));
    }

    @Override
    public TreePage listSubtree(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        return read(mount, version, () -> all.listSubtree(mount, directory, range, xattrs, limit, version), part -> {
            part.require(directory);
            rights.requireWholeTrees("listing a whole tree");
            return all.listSubtree(mount, directory, range, xattrs, limit, part.version());
        });
    }

    @Override
    public DiskUsage du(String mount, long directory, long version) {
        return read(mount, version, () -> all.du(mount, directory, version), part -> {
            part.requireList(directory);
            return rights.identity() == null ? all.du(mount, directory, part.version()) : part.du(directory, () -> {});
        });
    }

    /** What is below a directory that is seen at both versions is seen, too. */
    @Override
    public Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress) {
        rights.requireWholeTrees("comparing trees");
        return all.diff(mount, directory, requireSeen(mount, directory, from), requireSeen(mount, directory, to),
                progress);
    }

    @Override
    public NamespaceView view(long version) {
        rights.requireUser();
        return new GuardedView<>(all.view(version), rights);
    }

    // ---- changes ----------------------------------------------------------------------------------------------

    @Override
    public NamespaceTxn begin(long version) {
        rights.requireUser();
        return new GuardedTxn(all.begin(version), rights, () -> latest(all));
    }

    @Override
    public MutationResult apply(Mutation mutation, RequestId id) {
        return change(Collections.singleton(mutation.mount()), () -> all.apply(mutation, id));
    }

    @Override
    public MutationResult renameSubtree(Mutation.Rename rename, RequestId id) {
        return change(Collections.singleton(rename.mount()), () -> all.renameSubtree(rename, id));
    }

    @Override
    public List<MutationResult> transact(List<? extends Operation> steps, RequestId id) {
        Set<String> mounts = new LinkedHashSet<>();
        steps.forEach(step -> mounts.add(step.mount()));
        return change(mounts, () -> {
            if (mounts.size() > 1) {
                requireResultsOfSameMount(steps);
            }
            return all.transact(steps, id);
        });
    }

    /** An inode number means nothing in another mount. In a mount where the user has only a part, such a reference is rejected outright. */
    private void requireResultsOfSameMount(List<? extends Operation> steps) {
        for (int i = 0; i < steps.size(); i++) {
            Operation step = steps.get(i);
            for (long inode : StepRights.inodesOf(step)) {
                long index = -1 - inode;
                if (inode < 0 && index < i && !Objects.equals(steps.get((int) index).mount(), step.mount())
                        && (step instanceof Query
                                ? rights.requireRead(step.mount())
                                : rights.changeable(step.mount())) != null) {
                    throw new NamespaceException(Reason.NOT_PERMITTED,
                            "cannot use the result of step " + index
                                    + ", because that result is not an inode of mount " + step.mount())
                            .inStep(i);
                }
            }
        }
    }

    /** Who may see or change a part of the mount has every change answered when it is durable, since his parts are looked for in what is. */
    @Override
    public long sync(String mount, long leader, long version) {
        boolean whole = rights.changeable(mount) == null;
        // CHANGES_LOST would reveal whether a hidden commit has that version.
        long now = all.sync(mount, leader, rights.requireRead(mount) == null ? version : Math.min(version, 0));
        return whole ? now : 0;
    }

    // ---- quotas -----------------------------------------------------------------------------------------------

    @Override
    public Quota setQuota(String mount, long scope, long limitBytes, long limitInodes) {
        rights.requireRead(mount);
        return rights.asActor(() -> administer("set quotas").setQuota(mount, scope, limitBytes, limitInodes));
    }

    @Override
    public boolean compareAndSetQuota(Quota expected, long limitBytes, long limitInodes) {
        rights.requireRead(expected.mount());
        return rights.asActor(() -> administer("set quotas").compareAndSetQuota(expected, limitBytes, limitInodes));
    }

    @Override
    public Quota quota(String mount, long scope) {
        return read(mount, 0, () -> all.quota(mount, scope), part -> {
            part.requireList(scope);
            return all.quota(mount, scope);
        });
    }

    @Override
    public List<Quota> quotas(String mount) {
        return read(mount, 0, () -> all.quotas(mount), SubtreeView::quotas);
    }

    @Override
    public UsageReport checkUsage(String mount, boolean repair, LongConsumer progress) {
        rights.requireRead(mount);
        return administer("check usage").checkUsage(mount, repair, progress);
    }

    // ---- indexes ----------------------------------------------------------------------------------------------

    /** It costs every change of the attribute something, whoever makes it. */
    @Override
    public XattrIndex createIndex(String mount, String name, XattrName attribute) {
        rights.requireRead(mount);
        return administer("create indexes").createIndex(mount, name, attribute);
    }

    @Override
    public XattrIndex dropIndex(String mount, String name) {
        rights.requireRead(mount);
        return administer("drop indexes").dropIndex(mount, name);
    }

    @Override
    public ColumnIndexes columnIndexes() {
        return new GuardedIndexes(all.columnIndexes(), rights);
    }

    @Override
    public List<XattrIndex> indexes(String mount) {
        rights.requireRead(mount);
        return all.indexes(mount);
    }

    @Override
    public XattrPage findByXattr(String mount, XattrName attribute, XattrValues values, byte[] after, int limit,
            long version) {
        return read(mount, version, () -> all.findByXattr(mount, attribute, values, after, limit, version), part -> {
            rights.requireWholeTrees("finding inodes by an attribute");
            return new SubtreePages(all, part, mount).findByXattr(attribute, values, after, limit);
        });
    }

    // ---- subtree authorities ----------------------------------------------------------------------------------

    @Override
    public SubtreeAuthority changeAuthority(String mount, long directory, SubtreeAuthority.Action action, String owner,
            long era) {
        rights.requireRead(mount);
        if (action == SubtreeAuthority.Action.SEIZE) {
            rights.requireAdministrator("seize a subtree");
        }
        requireWrite(mount, directory);
        return change(List.of(mount), () -> all.changeAuthority(mount, directory, action, owner, era));
    }

    @Override
    public Sources sources() {
        return new GuardedSources(all, rights);
    }

    @Override
    public List<SubtreeAuthority> authorities(String mount) {
        return read(mount, 0, () -> all.authorities(mount), SubtreeView::authorities);
    }

    // ---- snapshots --------------------------------------------------------------------------------------------

    @Override
    public SnapshotInfo snapshotSubtree(String mount, long rootInode, String label, long ttlMillis) {
        requireWrite(mount, rootInode);
        return change(List.of(mount), () -> all.snapshotSubtree(mount, rootInode, label, ttlMillis));
    }

    @Override
    public SnapshotInfo ensureSnapshot(String mount, long rootInode, String label, long ttlMillis) {
        requireWrite(mount, rootInode);
        return change(List.of(mount), () -> all.ensureSnapshot(mount, rootInode, label, ttlMillis));
    }

    @Override
    public SnapshotSchedule scheduleSnapshots(String mount, long rootInode, int hourly, int daily, int weekly) {
        requireWrite(mount, rootInode);
        if (!rights.isUnrestricted() && all.snapshotSchedules(mount).stream().anyMatch(
                old -> old.rootInode() == rootInode && old.owner() != Principals.NO_ID && !rights.owns(old.owner()))) {
            throw rights.notOwner("the snapshot schedule of directory " + rootInode);
        }
        return change(List.of(mount), () -> all.scheduleSnapshots(mount, rootInode, hourly, daily, weekly));
    }

    @Override
    public List<SnapshotSchedule> snapshotSchedules(String mount) {
        return read(mount, 0, () -> all.snapshotSchedules(mount),
                part -> all.snapshotSchedules(mount).stream().filter(one -> part.has(one.rootInode())).toList());
    }

    @Override
    public SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion) {
        requireWrite(mount, rootInode);
        if (!rights.isUnrestricted()) {
            try (NamespaceView view = latest(all)) {
                for (SnapshotInfo snapshot : view.snapshots(mount)) {
                    if (snapshot.rootInode() == rootInode && snapshot.readVersion() == readVersion
                            && snapshot.owner() != Principals.NO_ID && !rights.owns(snapshot.owner())) {
                        throw rights.notOwner("the snapshot of " + rootInode + " at version " + readVersion);
                    }
                }
            }
        }
        return change(List.of(mount), () -> all.retireSnapshot(mount, rootInode, readVersion));
    }

    @Override
    public SnapshotRetention retention() {
        return new GuardedRetention(all, rights);
    }

    @Override
    public List<SnapshotInfo> snapshots(String mount) {
        return read(mount, 0, () -> all.snapshots(mount), SubtreeView::snapshots);
    }

    @Override
    public RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, LongConsumer progress) {
        boolean part = rights.requireWrite(mount) != null;
        rights.requireWholeTrees("restoring a tree");
        long from = requireSeen(mount, directory, version);
        LongConsumer checked = whileWritable(mount, directory, progress);
        return change(List.of(mount),
                () -> all.restoreSubtree(mount, directory, from, missing, part || fromItself, checked));
    }

    /** Requires that a directory, and so its whole tree, is visible at {@code version}. Returns the version that was checked. */
    private long requireSeen(String mount, long directory, long version) {
        return read(mount, version, () -> version, part -> {
            part.require(directory);
            return part.version();
        });
    }

    @Override
    public long cloneSubtree(String mount, long directory, long version, long toParent, FileName toName,
            LongConsumer progress) {
        rights.requireWholeTrees("cloning a tree");
        long from = requireSeen(mount, directory, version);
        LongConsumer checked = whileWritable(mount, toParent, progress);
        return change(List.of(mount), () -> all.cloneSubtree(mount, directory, from, toParent, toName, checked));
    }

    // ---- sessions ---------------------------------------------------------------------------------------------

    @Override
    public Session createSession(String mount, String client, long ttlMillis) {
        rights.requireWrite(mount);
        return change(List.of(mount), () -> all.createSession(mount, client, ttlMillis));
    }

    @Override
    public Session renewSession(String mount, long session) {
        requireSession(mount, check -> check.requireRenew(session));
        return all.renewSession(mount, session);
    }

    @Override
    public Session destroySession(String mount, long session) {
        requireSession(mount, check -> check.requireDestroy(session));
        return all.destroySession(mount, session);
    }

    /** A user who may see only a part of the mount sees only the user's own sessions. */
    @Override
    public List<Session> sessions(String mount) {
        return read(mount, 0, () -> all.sessions(mount), part -> part.sessions(rights));
    }

    @Override
    public LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        requireSession(mount, check -> check.requireLock(wanted));
        LockResult result = all.setLock(mount, wanted, waitMillis);
        return result.outcome() == LockResult.Outcome.GRANTED
                ? result
                : read(mount, 0, () -> result, part -> new LockResult(result.outcome(), shown(part, result.lock())));
    }

    @Override
    public FileLock getLock(String mount, FileLock wanted) {
        return read(mount, 0, () -> all.getLock(mount, wanted), part -> {
            part.require(wanted.inode());
            return shown(part, all.getLock(mount, wanted));
        });
    }

    /** Hides the session of another user from a user who cannot list it. */
    private FileLock shown(SubtreeView part, FileLock held) {
        return held == null || part.isOwnSession(held.session())
                ? held
                : new FileLock(held.inode(), 0, held.owner(), held.kind(), held.type(), held.start(), held.end(),
                        held.token());
    }

    // ---- watch ------------------------------------------------------------------------------------------------

    @Override
    public Watch watch(String mount, long directory, long cursor, int windowEvents) {
        Runnable check = () -> read(mount, 0, () -> null, part -> {
            part.requireList(directory);
            return null;
        });
        check.run();
        return new GuardedWatch(all.watch(mount, directory, cursor, windowEvents), all, rights, mount, check);
    }

    @Override
    public Watch watchSubtree(String mount, long directory, long cursor) {
        Runnable check = () -> read(mount, 0, () -> null, part -> {
            part.requireList(directory);
            rights.requireWholeTrees("watching a whole tree");
            return null;
        });
        check.run();
        return new GuardedWatch(all.watchSubtree(mount, directory, cursor), all, rights, mount, check);
    }

    // ---- copy ---------------------------------------------------------------------------------------------------

    @Override
    public DatabaseCopy copyDatabase() {
        return administer("copy the database").copyDatabase();
    }

    @Override
    public ClusterCopy copyCluster() {
        return administer("copy the database").copyCluster();
    }

    @Override
    public DatabaseCheck checkDatabase(Consumer<DatabaseCheck.Finding> findings, LongConsumer progress) {
        return administer("check the database").checkDatabase(findings, progress);
    }

    /** Leaves the namespace open. */
    @Override
    public void close() {}
}
