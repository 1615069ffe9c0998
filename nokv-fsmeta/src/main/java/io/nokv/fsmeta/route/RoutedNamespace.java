package io.nokv.fsmeta.route;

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
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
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
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * A namespace whose mounts are in several stores: each call goes to the store of its mount. A transaction reads all of them at one version,
 * and changes all or none. Thread-safe. Closing it closes nothing.
 */
public final class RoutedNamespace implements LocalNamespace {
    private static final int ATTEMPTS = 3;

    private final Routes routes;

    public RoutedNamespace(Routes routes) {
        this.routes = routes;
    }

    /** Another one answers when the one that was asked gives its mounts up meanwhile, or this one. */
    private <T> T read(String mount, Function<Namespace, T> question) {
        if (CallContext.current().asyncLeader() != 0) {
            // Replicas have what is durable.
            return question.apply(routes.changes(mount));
        }
        for (int attempt = 1;; attempt++) {
            LocalNamespace asked = toRead(mount);
            try {
                return question.apply(asked);
            } catch (NamespaceException e) {
                if (e.reason() == Reason.VERSION_IN_FUTURE && attempt == 1 && routes.only() == null) {
                    // The leader of another region may have given that version.
                    routes.syncClock();
                    continue;
                }
                if (attempt == ATTEMPTS || e.reason() != Reason.CLOSED && e.reason() != Reason.OVERLOADED) {
                    throw e;
                }
                routes.awaitNext(mount, asked);
                if (e.reason() == Reason.OVERLOADED && toRead(mount) == asked) {
                    throw e;
                }
            }
        }
    }

    private LocalNamespace toRead(String mount) {
        LocalNamespace only = routes.only();
        return only == null ? routes.of(mount) : only;
    }

    @Override
    public Users users() {
        return new RoutedUsers(routes);
    }

    @Override
    public boolean isReadOnly() {
        return routes.isReadOnly();
    }

    // ---- mounts -----------------------------------------------------------------------------------------------

    /** The one that has the names gives it one; then that which is to have its rows makes them. */
    @Override
    public Mount registerMount(String name) {
        Mount made = routes.changesOfHome().registerMount(name);
        return made == null ? routes.changes(name).registerMount(name) : made;
    }

    @Override
    public Mount retireMount(String name) {
        return routes.changes(name).retireMount(name);
    }

    @Override
    public Mount purgeMount(String name) {
        routes.requireNewFormats();
        return routes.changes(name).purgeMount(name);
    }

    @Override
    public Mount mount(String name) {
        return read(name, of -> of.mount(name));
    }

    @Override
    public List<Mount> mounts() {
        try (NamespaceView view = view(0)) {
            return view.mounts();
        }
    }

    // ---- reads ------------------------------------------------------------------------------------------------

    @Override
    public long readVersion() {
        LocalNamespace only = routes.only();
        if (only != null) {
            long version = only.readVersion();
            if (routes.only() == only) {
                return version;
            }
        }
        try (NamespaceView view = view(0)) {
            return view.version();
        }
    }

    @Override
    public long safePoint() {
        return routes.home().safePoint();
    }

    @Override
    public Entry lookup(String mount, long parent, FileName name, long version) {
        return read(mount, of -> of.lookup(mount, parent, name, version));
    }

    @Override
    public Entry lookupPath(String mount, byte[] path, boolean followLast, long version) {
        return read(mount, of -> of.lookupPath(mount, path, followLast, version));
    }

    @Override
    public Attributes getAttr(String mount, long inode, long version) {
        return read(mount, of -> of.getAttr(mount, inode, version));
    }

    @Override
    public List<Entry> batchLookup(String mount, long parent, List<FileName> names, long version) {
        return read(mount, of -> of.batchLookup(mount, parent, names, version));
    }

    @Override
    public List<Attributes> batchGetAttr(String mount, List<Long> inodes, long version) {
        return read(mount, of -> of.batchGetAttr(mount, inodes, version));
    }

    @Override
    public Entry lookupInode(String mount, long inode, long version) {
        return read(mount, of -> of.lookupInode(mount, inode, version));
    }

    @Override
    public byte[] getXattr(String mount, long inode, XattrName name, long version) {
        return read(mount, of -> of.getXattr(mount, inode, name, version));
    }

    @Override
    public List<Xattr> listXattrs(String mount, long inode, long version) {
        return read(mount, of -> of.listXattrs(mount, inode, version));
    }

    @Override
    public NamePage readDir(String mount, long directory, FileName after, int limit, long version) {
        return read(mount, of -> of.readDir(mount, directory, after, limit, version));
    }

    @Override
    public DirPage readDirPlus(String mount, long directory, FileName after, int limit, long version) {
        return read(mount, of -> of.readDirPlus(mount, directory, after, limit, version));
    }

    @Override
    public List<DirPage> batchReadDir(String mount, List<Long> directories, int limit, long version) {
        return read(mount, of -> of.batchReadDir(mount, directories, limit, version));
    }

    @Override
    public TreePage listSubtree(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        return read(mount, of -> of.listSubtree(mount, directory, range, xattrs, limit, version));
    }

    @Override
    public DiskUsage du(String mount, long directory, long version) {
        return read(mount, of -> of.du(mount, directory, version));
    }

    @Override
    public Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress) {
        return read(mount, of -> of.diff(mount, directory, from, to, progress));
    }

    @Override
    public NamespaceView view(long version) {
        LocalNamespace only = routes.only();
        if (only != null) {
            NamespaceView view = only.view(version);
            if (routes.only() == only) {
                return view;
            }
            // It had to catch up, and learned that some mounts are elsewhere.
            view.close();
        }
        if (version > routes.heard()) {
            // The leader of any region may have given it.
            routes.syncClock();
        }
        return new RoutedView<>(routes, version, LocalNamespace::view);
    }

    @Override
    public NamespaceView viewOfOneRegion() {
        return routes.only() == null ? new OneStoreView(routes) : null;
    }

    // ---- changes ----------------------------------------------------------------------------------------------

    @Override
    public NamespaceTxn begin(long version) {
        LocalNamespace only = routes.only();
        // Who reads only here learns at his first change that another one leads.
        if (only != null && (!only.isReadOnly() || routes.isReadOnly())) {
            NamespaceTxn txn = only.begin(version);
            if (routes.only() == only) {
                return txn;
            }
            txn.close();
        }
        if (version != 0) {
            // Its commit follows all earlier ones, though its reads do not.
            routes.syncClock();
        }
        return new RoutedTxn(routes, version);
    }

    @Override
    public MutationResult apply(Mutation mutation, RequestId id) {
        return routes.changes(mutation.mount()).apply(mutation, id);
    }

    @Override
    public MutationResult renameSubtree(Mutation.Rename rename, RequestId id) {
        return routes.changes(rename.mount()).renameSubtree(rename, id);
    }

    @Override
    public List<MutationResult> transact(List<? extends Operation> steps, RequestId id) {
        // The store of the first step remembers the answers, and sees to the others.
        Namespace first = steps.isEmpty() ? routes.changesOfHome() : routes.changes(steps.getFirst().mount());
        return first.transact(steps, id);
    }

    @Override
    public long sync(String mount, long leader, long version) {
        return routes.changes(mount).sync(mount, leader, version);
    }

    // ---- quotas -----------------------------------------------------------------------------------------------

    @Override
    public Quota setQuota(String mount, long scope, long limitBytes, long limitInodes) {
        if (QuotaScope.isOwner(scope) && (limitBytes != 0 || limitInodes != 0)) {
            routes.requireNewFormats();
        }
        return routes.changes(mount).setQuota(mount, scope, limitBytes, limitInodes);
    }

    /** Whoever changes a mount knows its usage without counting. */
    @Override
    public Quota quota(String mount, long scope) {
        return routes.changes(mount).quota(mount, scope);
    }

    @Override
    public List<Quota> quotas(String mount) {
        return routes.changes(mount).quotas(mount);
    }

    @Override
    public UsageReport checkUsage(String mount, boolean repair, LongConsumer progress) {
        return routes.changes(mount).checkUsage(mount, repair, progress);
    }

    // ---- indexes ----------------------------------------------------------------------------------------------

    @Override
    public XattrIndex createIndex(String mount, String name, XattrName attribute) {
        routes.requireNewFormats();
        return routes.changes(mount).createIndex(mount, name, attribute);
    }

    @Override
    public XattrIndex dropIndex(String mount, String name) {
        return routes.changes(mount).dropIndex(mount, name);
    }

    @Override
    public List<XattrIndex> indexes(String mount) {
        return read(mount, of -> of.indexes(mount));
    }

    @Override
    public XattrPage findByXattr(String mount, XattrName attribute, XattrValues values, byte[] after, int limit,
            long version) {
        return read(mount, of -> of.findByXattr(mount, attribute, values, after, limit, version));
    }

    // ---- subtree authorities ----------------------------------------------------------------------------------

    @Override
    public SubtreeAuthority changeAuthority(String mount, long directory, SubtreeAuthority.Action action, String owner,
            long era) {
        // Not for each hand-over: that must be possible while a node is down.
        if (authorities(mount).isEmpty()) {
            routes.requireNewFormats();
        }
        return routes.changes(mount).changeAuthority(mount, directory, action, owner, era);
    }

    @Override
    public List<SubtreeAuthority> authorities(String mount) {
        return read(mount, of -> of.authorities(mount));
    }

    // ---- snapshots --------------------------------------------------------------------------------------------

    @Override
    public SnapshotInfo snapshotSubtree(String mount, long rootInode, String label) {
        return routes.changes(mount).snapshotSubtree(mount, rootInode, label);
    }

    @Override
    public RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, LongConsumer progress) {
        return routes.changes(mount).restoreSubtree(mount, directory, version, missing, fromItself, progress);
    }

    @Override
    public long cloneSubtree(String mount, long directory, long version, long toParent, FileName toName,
            LongConsumer progress) {
        return routes.changes(mount).cloneSubtree(mount, directory, version, toParent, toName, progress);
    }

    @Override
    public SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion) {
        return routes.changes(mount).retireSnapshot(mount, rootInode, readVersion);
    }

    @Override
    public List<SnapshotInfo> snapshots(String mount) {
        return read(mount, of -> of.snapshots(mount));
    }

    // ---- sessions ---------------------------------------------------------------------------------------------

    @Override
    public Session createSession(String mount, String client, long ttlMillis) {
        return routes.changes(mount).createSession(mount, client, ttlMillis);
    }

    @Override
    public Session renewSession(String mount, long session) {
        return routes.changes(mount).renewSession(mount, session);
    }

    @Override
    public Session destroySession(String mount, long session) {
        return routes.changes(mount).destroySession(mount, session);
    }

    @Override
    public List<Session> sessions(String mount) {
        return read(mount, of -> of.sessions(mount));
    }

    @Override
    public LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        return routes.changes(mount).setLock(mount, wanted, waitMillis);
    }

    @Override
    public FileLock getLock(String mount, FileLock wanted) {
        return read(mount, of -> of.getLock(mount, wanted));
    }

    // ---- watch ------------------------------------------------------------------------------------------------

    @Override
    public Watch watch(String mount, long directory, long cursor, int windowEvents) {
        return routes.changes(mount).watch(mount, directory, cursor, windowEvents);
    }

    @Override
    public Watch watchSubtree(String mount, long directory, long cursor) {
        return routes.changes(mount).watchSubtree(mount, directory, cursor);
    }

    // ---- copy ---------------------------------------------------------------------------------------------------

    @Override
    public DatabaseCopy copyDatabase() {
        return routes.home().copyDatabase();
    }

    @Override
    public void close() {}
}
