package io.nokv.fsmeta.grpc;

import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.ResolvedVersion;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.UpgradeCheck;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.fsmeta.api.WriteLimits;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Notes every call and answers what the test told it to. */
public final class RecordingNamespace implements Namespace {
    /** A method with its arguments. */
    public record Call(String method, List<Object> arguments) {
        static Call of(String method, Object... arguments) {
            return new Call(method, Arrays.asList(arguments));
        }
    }

    /** All calls so far, oldest first. */
    public final Queue<Call> calls = new ConcurrentLinkedQueue<>();

    private volatile Function<Call, Object> answers = call -> {
        throw new IllegalStateException("nobody said what " + call.method() + " answers");
    };

    public void answer(Function<Call, Object> value) {
        answers = value;
    }

    @SuppressWarnings("unchecked")
    private <T> T call(String method, Object... arguments) {
        Call call = Call.of(method, arguments);
        calls.add(call);
        try {
            return (T) answers.apply(call);
        } catch (WaitFree.WouldWait e) {
            calls.remove(call); // it will be made again
            throw e;
        }
    }

    @Override
    public Journals journals() {
        return (Journals) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Journals.class},
                (_, method, arguments) -> call(method.getName(), arguments));
    }

    @Override
    public Contents contents() {
        return (Contents) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Contents.class},
                (_, method, arguments) -> call(method.getName(), arguments == null ? new Object[0] : arguments));
    }

    @Override
    public DatabaseCopy copyDatabase() {
        return call("copyDatabase");
    }

    @Override
    public ClusterCopy copyCluster() {
        return call("copyCluster");
    }

    @Override
    public DatabaseCheck checkDatabase(Consumer<DatabaseCheck.Finding> findings, LongConsumer progress) {
        return call("checkDatabase");
    }

    @Override
    public FormatStatus storageFormat() {
        return call("storageFormat");
    }

    @Override
    public FormatStatus finalizeUpgrade(boolean keepsShared) {
        return call("finalizeUpgrade", keepsShared);
    }

    @Override
    public UpgradeCheck checkUpgrade(String mount, long from) {
        return call("checkUpgrade", mount, from);
    }

    @Override
    public Mount registerMount(String name) {
        return call("registerMount", name);
    }

    @Override
    public Mount retireMount(String name) {
        return call("retireMount", name);
    }

    @Override
    public Mount purgeMount(String name) {
        return call("purgeMount", name);
    }

    @Override
    public Mount mount(String name) {
        return call("mount", name);
    }

    @Override
    public List<Mount> mounts() {
        return call("mounts");
    }

    @Override
    public long readVersion() {
        return this.<Long>call("readVersion");
    }

    @Override
    public Entry lookup(String mount, long parent, FileName name, long version) {
        return call("lookup", mount, parent, name, version);
    }

    @Override
    public Entry lookupPath(String mount, byte[] path, boolean followLast, long version) {
        return call("lookupPath", mount, new String(path, java.nio.charset.StandardCharsets.ISO_8859_1), followLast,
                version);
    }

    @Override
    public Stat stat(String mount, EntryPath path, long version) {
        return call("stat", mount, path, version);
    }

    @Override
    public Attributes getAttr(String mount, long inode, long version) {
        return call("getAttr", mount, inode, version);
    }

    @Override
    public Entry lookupInode(String mount, long inode, long version) {
        return call("lookupInode", mount, inode, version);
    }

    @Override
    public byte[] getXattr(String mount, long inode, XattrName name, long version) {
        return call("getXattr", mount, inode, name, version);
    }

    @Override
    public List<Xattr> listXattrs(String mount, long inode, long version) {
        return call("listXattrs", mount, inode, version);
    }

    @Override
    public List<Entry> batchLookup(String mount, long parent, List<FileName> names, long version) {
        return call("batchLookup", mount, parent, List.copyOf(names), version);
    }

    @Override
    public List<Attributes> batchGetAttr(String mount, List<Long> inodes, long version) {
        return call("batchGetAttr", mount, List.copyOf(inodes), version);
    }

    @Override
    public NamePage readDir(String mount, long directory, FileName after, int limit, long version) {
        return call("readDir", mount, directory, after, limit, version);
    }

    @Override
    public DirPage readDirPlus(String mount, long directory, FileName after, int limit, long version) {
        return call("readDirPlus", mount, directory, after, limit, version);
    }

    @Override
    public List<DirPage> batchReadDir(String mount, List<Long> directories, int limit, long version) {
        return call("batchReadDir", mount, List.copyOf(directories), limit, version);
    }

    @Override
    public TreePage listSubtree(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        return call("listSubtree", mount, directory, List.of(text(range.prefix()), text(range.start()),
                text(range.end()), range.directories()), xattrs, limit, version);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Override
    public DiskUsage du(String mount, long directory, long version) {
        return call("du", mount, directory, version);
    }

    @Override
    public Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress) {
        return call("diff", mount, directory, from, to);
    }

    @Override
    public MutationResult apply(Mutation mutation, RequestId id) {
        return call("apply", mutation, id);
    }

    @Override
    public MutationResult renameSubtree(Mutation.Rename rename, RequestId id) {
        return call("renameSubtree", rename, id);
    }

    @Override
    public List<MutationResult> transact(List<? extends Operation> steps, RequestId id) {
        return call("transact", List.copyOf(steps), id);
    }

    @Override
    public Quota setQuota(String mount, long scope, long limitBytes, long limitInodes) {
        return call("setQuota", mount, scope, limitBytes, limitInodes);
    }

    @Override
    public Quota quota(String mount, long scope) {
        return call("quota", mount, scope);
    }

    @Override
    public DirectoryAttachments attachments(String mount, List<Long> directories) {
        return call("attachments", mount, directories);
    }

    @Override
    public WriteLimits writeLimits(String mount, EntryPath path) {
        return call("writeLimits", mount, path);
    }

    @Override
    public List<Quota> quotas(String mount) {
        return call("quotas", mount);
    }

    @Override
    public MountRestore.Result restoreMount(String mount, MountRestore step) {
        return call("restoreMount", mount, step);
    }

    @Override
    public List<OwnedObjects> ownedObjects(String mount, long directory, long version) {
        return call("ownedObjects", mount, directory, version);
    }

    @Override
    public List<String> restoreTables(String mount, TableRestore step) {
        return call("restoreTables", mount, step);
    }

    @Override
    public UsageReport checkUsage(String mount, boolean repair, LongConsumer progress) {
        return call("checkUsage", mount, repair);
    }

    @Override
    public XattrIndex createIndex(String mount, String name, XattrName attribute) {
        return call("createIndex", mount, name, attribute);
    }

    @Override
    public XattrIndex dropIndex(String mount, String name) {
        return call("dropIndex", mount, name);
    }

    @Override
    public List<XattrIndex> indexes(String mount) {
        return call("indexes", mount);
    }

    @Override
    public XattrPage findByXattr(String mount, XattrName attribute, XattrValues values, byte[] after, int limit,
            long version) {
        return call("findByXattr", mount, attribute, text(values.from()) + " to " + text(values.to()), text(after),
                limit, version);
    }

    @Override
    public SubtreeAuthority changeAuthority(String mount, long directory, SubtreeAuthority.Action action, String owner,
            long era) {
        return call("changeAuthority", mount, directory, action, owner, era);
    }

    @Override
    public Sources sources() {
        return (Sources) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Sources.class},
                (_, method, arguments) -> call("sources." + method.getName(), arguments));
    }

    @Override
    public List<SubtreeAuthority> authorities(String mount) {
        return call("authorities", mount);
    }

    @Override
    public SnapshotInfo snapshotSubtree(String mount, long rootInode, String label) {
        return snapshotSubtree(mount, rootInode, label, 0);
    }

    @Override
    public SnapshotInfo snapshotSubtree(String mount, long rootInode, String label, long ttlMillis) {
        return call("snapshotSubtree", mount, rootInode, label, ttlMillis);
    }

    @Override
    public SnapshotInfo ensureSnapshot(String mount, long rootInode, String label, long ttlMillis) {
        return call("ensureSnapshot", mount, rootInode, label, ttlMillis);
    }

    @Override
    public SnapshotSchedule scheduleSnapshots(String mount, long rootInode, int hourly, int daily, int weekly) {
        return call("scheduleSnapshots", mount, rootInode, hourly, daily, weekly);
    }

    @Override
    public List<SnapshotSchedule> snapshotSchedules(String mount) {
        return call("snapshotSchedules", mount);
    }

    @Override
    public SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion) {
        return retireSnapshot(mount, rootInode, readVersion, false);
    }

    @Override
    public SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion, boolean force) {
        return call("retireSnapshot", mount, rootInode, readVersion, force);
    }

    @Override
    public SnapshotInfo createFixedSnapshot(String mount, long rootInode, String label, String message, String author,
            boolean keepExisting) {
        return call("createFixedSnapshot", mount, rootInode, label, message, author, keepExisting);
    }

    @Override
    public ResolvedVersion resolveVersion(String mount, String name, EntryPath path) {
        return call("resolveVersion", mount, name, path);
    }

    @Override
    public SnapshotRetention retention() {
        return (SnapshotRetention) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{SnapshotRetention.class},
                (_, method, arguments) -> call(method.getName(), arguments == null ? new Object[0] : arguments));
    }

    @Override
    public List<SnapshotInfo> snapshots(String mount) {
        return call("snapshots", mount);
    }

    @Override
    public RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, LongConsumer progress) {
        progress.accept(1);
        return call("restoreSubtree", mount, directory, version, missing, fromItself);
    }

    @Override
    public long cloneSubtree(String mount, long directory, long version, long toParent, FileName toName,
            LongConsumer progress) {
        progress.accept(1);
        return this.<Long>call("cloneSubtree", mount, directory, version, toParent, toName);
    }

    @Override
    public Rows<Difference> diffTrees(TreeRef before, TreeRef after, LongConsumer progress) {
        return call("diffTrees", before, after);
    }

    @Override
    public PathRestore.Result restorePath(String mount, PathRestore restore, LongConsumer progress) {
        return call("restorePath", mount, restore);
    }

    @Override
    public RollbackResult rollback(String mount, long inode, long version, long directory, FileName name,
            LongConsumer progress) {
        return call("rollback", mount, inode, version, directory, name);
    }

    @Override
    public Drafts drafts() {
        return (Drafts) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Drafts.class},
                (_, method, arguments) -> call(method.getName(),
                        Arrays.stream(arguments).filter(argument -> !(argument instanceof LongConsumer)).toArray()));
    }

    @Override
    public Session createSession(String mount, String client, long ttlMillis, long directory) {
        return call("createSession", mount, client, ttlMillis, directory);
    }

    @Override
    public Session renewSession(String mount, long session) {
        return call("renewSession", mount, session);
    }

    @Override
    public Session destroySession(String mount, long session) {
        return call("destroySession", mount, session);
    }

    @Override
    public List<Session> sessions(String mount) {
        return call("sessions", mount);
    }

    @Override
    public LockResult setLock(String mount, FileLock wanted, long waitMillis) {
        return call("setLock", mount, wanted, waitMillis);
    }

    @Override
    public FileLock getLock(String mount, FileLock wanted) {
        return call("getLock", mount, wanted);
    }

    @Override
    public DirectoryLease.Page leaseDirectory(String mount, DirectoryLease.Request request) {
        return call("leaseDirectory", mount, request);
    }

    @Override
    public DirectoryLease.Status renewDirectoryLeases(String mount, DirectoryLease.Renewal renewal) {
        return call("renewDirectoryLeases", mount, renewal);
    }

    @Override
    public long sync(String mount, long leader, long version) {
        return this.<Long>call("sync", mount, leader, version);
    }

    @Override
    public Watch watch(String mount, long directory, long cursor, int windowEvents) {
        return call("watch", mount, directory, cursor, windowEvents);
    }

    @Override
    public Watch watchSubtree(String mount, long directory, long cursor) {
        return call("watchSubtree", mount, directory, cursor);
    }

    @Override
    public Watch watchSubtreeWithLabels(String mount, long directory, long cursor) {
        return call("watchSubtreeWithLabels", mount, directory, cursor);
    }

    @Override
    public void close() {
        call("close");
    }
}
