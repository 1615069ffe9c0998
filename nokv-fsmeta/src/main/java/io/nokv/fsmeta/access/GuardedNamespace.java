package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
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
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The namespace for one user: asks {@link Rights} first, whatever is called. Thread-safe. */
final class GuardedNamespace implements LocalNamespace {
    private final LocalNamespace all;
    private final Rights rights;

    GuardedNamespace(LocalNamespace all, Rights rights) {
        this.all = all;
        this.rights = rights;
    }

    /** Reads in the whole mount, or in the part of it that the user may see. */
    private <T> T read(String mount, long version, Supplier<T> whole, Function<SubtreeView, T> ofPart) {
        Set<Long> directories = rights.requireRead(mount);
        if (directories == null) {
            return whole.get();
        }
        NamespaceView ofOne = version == 0 && CallContext.current().maxStalenessMillis() == 0
                ? all.viewOfOneRegion()
                : null;
        if (ofOne != null) {
            try (ofOne) {
                return ofPart.apply(new SubtreeView(ofOne, mount, directories, rights.identity()));
            } catch (NamespaceException e) {
                // CONFLICT: the mount has gone to another region or leader meanwhile.
                if (e.reason() != Reason.CONFLICT) {
                    throw e;
                }
            }
        }
        try (NamespaceView view = all.view(version)) {
            return ofPart.apply(new SubtreeView(view, mount, directories, rights.identity()));
        }
    }

    /** Makes a change of what the user may change at this moment. */
    private <T> T change(Consumer<StepRights> check, Function<StepRights, T> change) {
        rights.requireUser();
        StepRights required = new StepRights(rights, this::present);
        try (required) {
            check.accept(required);
        }
        try {
            return rights.asUser(() -> change.apply(required));
        } catch (NamespaceException e) {
            throw required.shown(e);
        }
    }

    /** The right to change something is never judged by a stale view. */
    private NamespaceView present() {
        return CallContext.current().withMaxStalenessMillis(0).call(() -> all.view(0));
    }

    private LocalNamespace administer(String what) {
        rights.requireAdministrator(what);
        return all;
    }

    @Override
    public Users users() {
        return new GuardedUsers(all.users(), rights);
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
        return read(mount, version, () -> all.lookup(mount, parent, name, version), part -> part.lookup(parent, name));
    }

    @Override
    public Entry lookupPath(String mount, byte[] path, boolean followLast, long version) {
        return read(mount, version, () -> all.lookupPath(mount, path, followLast, version),
                part -> part.lookupPath(path, followLast));
    }

    @Override
    public Attributes getAttr(String mount, long inode, long version) {
        return read(mount, version, () -> all.getAttr(mount, inode, version), part -> part.getAttr(inode));
    }

    /** Without its place when that is not seen. */
    @Override
    public Entry lookupInode(String mount, long inode, long version) {
        return read(mount, version, () -> all.lookupInode(mount, inode, version), part -> {
            part.require(inode);
            Entry found = all.lookupInode(mount, inode, part.version());
            return part.lists(found.parent()) ? found : new Entry(0, null, found.attributes());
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
    public List<Entry> batchLookup(String mount, long parent, List<FileName> names, long version) {
        return read(mount, version, () -> all.batchLookup(mount, parent, names, version), part -> part.lists(parent)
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
                DirPage seen = trash(part, mount, after, limit);
                return new NamePage(seen.entries().stream().map(entry -> new NamePage.Item(entry.name(), entry.inode(),
                        entry.attributes().type())).toList(), seen.next(), seen.version());
            }
            part.requireList(directory);
            return all.readDir(mount, directory, after, limit, part.version());
        });
    }

    /** What was removed where the user may see it. */
    private DirPage trash(SubtreeView part, String mount, FileName after, int limit) {
        DirPage page = all.readDirPlus(mount, TRASH_INODE, after, limit, part.version());
        List<Entry> seen = page.entries().stream().filter(entry -> part.has(entry.inode())).toList();
        return seen.isEmpty() && page.next() != null
                ? trash(part, mount, page.next(), limit)
                : new DirPage(seen, page.next(), page.version());
    }

    @Override
    public DirPage readDirPlus(String mount, long directory, FileName after, int limit, long version) {
        return read(mount, version, () -> all.readDirPlus(mount, directory, after, limit, version), part -> {
            if (directory == TRASH_INODE) {
                return trash(part, mount, after, limit);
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
            rights.requireWholeTrees("a listing of a whole tree");
            return all.listSubtree(mount, directory, range, xattrs, limit, part.version());
        });
    }

    @Override
    public DiskUsage du(String mount, long directory, long version) {
        return read(mount, version, () -> all.du(mount, directory, version), part -> part.du(directory, () -> {}));
    }

    /** What is below a directory that is seen at both versions is seen, too. */
    @Override
    public Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress) {
        rights.requireWholeTrees("a comparison of trees");
        read(mount, from, () -> null, part -> {
            part.require(directory);
            return null;
        });
        long last = read(mount, to, () -> to, part -> {
            part.require(directory);
            return part.version();
        });
        return all.diff(mount, directory, from, last, progress);
    }

    @Override
    public NamespaceView view(long version) {
        rights.requireUser();
        return new GuardedView<>(all.view(version), rights);
    }

    @Override
    public NamespaceView viewOfOneRegion() {
        rights.requireUser();
        NamespaceView view = all.viewOfOneRegion();
        return view == null ? null : new GuardedView<>(view, rights);
    }

    // ---- changes ----------------------------------------------------------------------------------------------

    @Override
    public NamespaceTxn begin(long version) {
        rights.requireUser();
        return new GuardedTxn(all.begin(version), rights, this::present);
    }

    @Override
    public MutationResult apply(Mutation mutation, RequestId id) {
        return change(required -> required.require(mutation), _ -> all.apply(mutation, id));
    }

    @Override
    public MutationResult renameSubtree(Mutation.Rename rename, RequestId id) {
        return change(required -> required.require(rename), _ -> all.renameSubtree(rename, id));
    }

    @Override
    public List<MutationResult> transact(List<? extends Operation> steps, RequestId id) {
        return change(required -> steps.forEach(required::require),
                required -> all.transact(steps, id).stream().map(required::shown).toList());
    }

    /** Who may see or change a part of the mount has every change answered when it is durable, since his parts are looked for in what is. */
    @Override
    public long sync(String mount, long leader, long version) {
        boolean whole = rights.changeable(mount) == null;
        long now = all.sync(mount, leader, version);
        return whole ? now : 0;
    }

    // ---- quotas -----------------------------------------------------------------------------------------------

    @Override
    public Quota setQuota(String mount, long scope, long limitBytes, long limitInodes) {
        rights.requireRead(mount);
        return administer("set quotas").setQuota(mount, scope, limitBytes, limitInodes);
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
    public List<XattrIndex> indexes(String mount) {
        rights.requireRead(mount);
        return all.indexes(mount);
    }

    @Override
    public XattrPage findByXattr(String mount, XattrName attribute, XattrValues values, byte[] after, int limit,
            long version) {
        return read(mount, version, () -> all.findByXattr(mount, attribute, values, after, limit, version), part -> {
            rights.requireWholeTrees("finding inodes by an attribute");
            XattrPage page = all.findByXattr(mount, attribute, values, after, limit, part.version());
            return new XattrPage(page.found().stream().filter(found -> part.has(found.inode())).toList(), page.next(),
                    page.version());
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
        return change(required -> required.requireWrite(mount, directory),
                _ -> all.changeAuthority(mount, directory, action, owner, era));
    }

    @Override
    public List<SubtreeAuthority> authorities(String mount) {
        return read(mount, 0, () -> all.authorities(mount), SubtreeView::authorities);
    }

    // ---- snapshots --------------------------------------------------------------------------------------------

    @Override
    public SnapshotInfo snapshotSubtree(String mount, long rootInode, String label) {
        return change(required -> required.requireWrite(mount, rootInode),
                _ -> all.snapshotSubtree(mount, rootInode, label));
    }

    @Override
    public SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion) {
        return change(required -> required.requireWrite(mount, rootInode),
                _ -> all.retireSnapshot(mount, rootInode, readVersion));
    }

    @Override
    public List<SnapshotInfo> snapshots(String mount) {
        return read(mount, 0, () -> all.snapshots(mount), SubtreeView::snapshots);
    }

    @Override
    public RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, LongConsumer progress) {
        boolean part = rights.requireWrite(mount) != null;
        rights.requireWholeTrees("setting a tree back");
        if (part) {
            requireSeen(mount, directory, version);
        }
        return change(required -> required.requireWrite(mount, directory),
                _ -> all.restoreSubtree(mount, directory, version, missing, part || fromItself, progress));
    }

    /** Also what is below a directory that is seen at a version is seen then. */
    private void requireSeen(String mount, long directory, long version) {
        read(mount, version, () -> null, part -> {
            part.require(directory);
            return null;
        });
    }

    @Override
    public long cloneSubtree(String mount, long directory, long version, long toParent, FileName toName,
            LongConsumer progress) {
        rights.requireWholeTrees("a copy of a tree");
        requireSeen(mount, directory, version);
        return change(required -> required.requireWrite(mount, toParent),
                _ -> all.cloneSubtree(mount, directory, version, toParent, toName, progress));
    }

    // ---- sessions ---------------------------------------------------------------------------------------------

    @Override
    public Session createSession(String mount, String client, long ttlMillis) {
        rights.requireWrite(mount);
        return all.createSession(mount, client, ttlMillis);
    }

    @Override
    public Session renewSession(String mount, long session) {
        rights.requireWrite(mount);
        return all.renewSession(mount, session);
    }

    /** Nobody knows the number but whoever began it and those who see the whole mount. */
    @Override
    public Session destroySession(String mount, long session) {
        rights.requireWrite(mount);
        return all.destroySession(mount, session);
    }

    /** Who may see a part of the mount sees no sessions, which are of the whole. */
    @Override
    public List<Session> sessions(String mount) {
        return read(mount, 0, () -> all.sessions(mount), _ -> List.of());
    }

    /** The file is open, so the user was asked for it before. */
    @Override
    public LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        boolean whole = rights.requireWrite(mount) == null;
        LockResult result = all.setLock(mount, wanted, waitMillis);
        return whole || result.outcome() == LockResult.Outcome.GRANTED
                ? result
                : new LockResult(result.outcome(), withoutSession(result.lock()));
    }

    @Override
    public FileLock getLock(String mount, FileLock wanted) {
        return read(mount, 0, () -> all.getLock(mount, wanted), part -> {
            part.require(wanted.inode());
            FileLock held = all.getLock(mount, wanted);
            return held == null ? null : withoutSession(held);
        });
    }

    /** Whoever knows the number of a session can end it. */
    private static FileLock withoutSession(FileLock held) {
        return new FileLock(held.inode(), 0, held.owner(), held.kind(), held.type(), held.start(), held.end(),
                held.token());
    }

    // ---- watch ------------------------------------------------------------------------------------------------

    @Override
    public Watch watch(String mount, long directory, long cursor, int windowEvents) {
        shown(mount, directory, null);
        return new GuardedWatch(all.watch(mount, directory, cursor, windowEvents),
                event -> shown(mount, directory, event));
    }

    /** Without the other end of a rename when that is not seen. NOT_FOUND when the directory is not. */
    private WatchEvent shown(String mount, long directory, WatchEvent event) {
        return read(mount, 0, () -> event, part -> {
            part.requireList(directory);
            return event == null || event.otherParent() == 0 || part.lists(event.otherParent())
                    ? event
                    : event.withoutOther();
        });
    }

    @Override
    public Watch watchSubtree(String mount, long directory, long cursor) {
        shown(mount, directory, null);
        rights.requireWholeTrees("a watch of a whole tree");
        return new GuardedWatch(all.watchSubtree(mount, directory, cursor), event -> {
            rights.requireWholeTrees("a watch of a whole tree");
            return shown(mount, directory, event);
        });
    }

    // ---- copy ---------------------------------------------------------------------------------------------------

    @Override
    public DatabaseCopy copyDatabase() {
        return administer("copy the database").copyDatabase();
    }

    /** Leaves the namespace open. */
    @Override
    public void close() {}
}
