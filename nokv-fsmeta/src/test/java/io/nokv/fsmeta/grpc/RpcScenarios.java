package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.grpc.Samples.MOUNT;
import static io.nokv.fsmeta.grpc.Samples.ROOT;
import static io.nokv.fsmeta.grpc.Samples.created;
import static io.nokv.fsmeta.grpc.Samples.directory;
import static io.nokv.fsmeta.grpc.Samples.entry;
import static io.nokv.fsmeta.grpc.Samples.file;
import static io.nokv.fsmeta.grpc.Samples.name;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobOwnership;
import io.nokv.fsmeta.api.BlobPage;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ClaimedChanges;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.ResolvedVersion;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RetainedBytes;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.UpgradeCheck;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.fsmeta.api.VersionMerge;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.WriteLimits;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.SymlinkRequest;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import io.nokv.proto.fsmeta.v1.WatchSubtreeResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Sample requests and results of every RPC, for {@link EveryRpcTest}. */
final class RpcScenarios {
    private static final RequestId ID = new RequestId(-5, 77);

    /** Asks through one of the doors. */
    interface Question {
        Object ask(NamespaceClient client, Served served, boolean pipelined) throws Exception;
    }

    /**
     * @param expected what the namespace must be asked
     * @param answer what it says
     * @param value what the asker must get
     */
    record Scenario(String rpc, RecordingNamespace.Call expected, Object answer, Object value,
            Question question) {}

    /** The results for an RPC that makes two calls of the namespace. The scenario names the last. */
    interface Answers extends Function<RecordingNamespace.Call, Object> {}

    static Scenario scenario(Rpc<?, ?> rpc, RecordingNamespace.Call expected, Object answer,
            Function<NamespaceClient, Object> question) {
        return new Scenario(rpc.name(), expected, answer, answer, (client, _, _) -> question.apply(client));
    }

    static RecordingNamespace.Call call(String method, Object... arguments) {
        return new RecordingNamespace.Call(method, Arrays.asList(arguments));
    }

    private static Scenario change(Rpc<?, ?> rpc, Mutation mutation, MutationResult result) {
        return scenario(rpc, call("apply", mutation, ID), result, client -> client.apply(mutation, ID));
    }

    static final List<Scenario> SCENARIOS = scenarios();

    private RpcScenarios() {}

    private static List<Scenario> journalScenarios() {
        JournalInfo journal = new JournalInfo(MOUNT, 1, 2, 3, 4, 5);
        ConsumerOptions options = new ConsumerOptions(5, 6, 7);
        JournalConsumer consumer = new JournalConsumer(MOUNT, "c", ROOT, 2, true, 3, 4, true, "a/b", options, true, 8,
                new FailedAttempts(9, "failed", 0));
        List<JournalEntry> changes = List
                .of(new JournalEntry(2, 1, JournalEntry.Kind.DELETE, JournalEntry.Cause.TRASH, "ann", 9, null, null,
                        new JournalEntry.State(file(9), null, "s3://b/k", "v", "e", "sum"), null, Map.of("a", "b"),
                        "zoë", -1L, 2L, 3, true));
        JournalQuery query = new JournalQuery(1, 2, 3, 4, null, "ann", true);
        ChangeClaim claim = new ChangeClaim(1, 2, 3, "relay");
        return List.of(
                scenario(Rpc.SET_JOURNAL, call("set", MOUNT, 1L, 2L), journal, c -> c.journals().set(MOUNT, 1, 2)),
                scenario(Rpc.GET_JOURNAL, call("find", MOUNT), journal, c -> c.journals().find(MOUNT)),
                scenario(Rpc.READ_CHANGES, call("read", MOUNT, query, 5), changes,
                        c -> c.journals().read(MOUNT, query, 5)),
                scenario(Rpc.CREATE_CONSUMER, call("createConsumer", MOUNT, "c", ROOT, 2L, true, "a/b", options),
                        consumer,
                        c -> c.journals().createConsumer(MOUNT, "c", ROOT, 2, true, "a/b", options)),
                scenario(Rpc.LIST_CONSUMERS, call("consumers", MOUNT), List.of(consumer),
                        c -> c.journals().consumers(MOUNT)),
                scenario(Rpc.CLAIM_CHANGES, call("claim", MOUNT, "c", claim), new ClaimedChanges(changes, "other"),
                        c -> c.journals().claim(MOUNT, "c", claim)),
                scenario(Rpc.DROP_JOURNAL, call("drop", MOUNT), null, c -> {
                    c.journals().drop(MOUNT);
                    return null;
                }), scenario(Rpc.DROP_CONSUMER, call("dropConsumer", MOUNT, "c"), null, c -> {
                    c.journals().dropConsumer(MOUNT, "c");
                    return null;
                }), scenario(Rpc.RELEASE_CHANGES, call("release", MOUNT, "c", List.of(7L), "relay"), null, c -> {
                    c.journals().release(MOUNT, "c", List.of(7L), "relay");
                    return null;
                }));
    }

    private static List<Scenario> contentScenarios() {
        BlobId blob = new BlobId(-1, 2);
        List<BlobId> blobs = List.of(blob, new BlobId(3, -4));
        List<Extent> extents = List.of(new Extent(1, 2, blob, 3));
        ContentPage page = new ContentPage(Content.ofExtents(9, extents).withChecksum("sum"), 5, 12);
        ContentPage inline = new ContentPage(Content.inline(new byte[]{0, -1}), 0, 12);
        List<Scenario> all = new ArrayList<>(List.of(
                scenario(Rpc.GET_CONTENT, call("read", MOUNT, 9L, 1L, 2L, 3, 0L), page,
                        c -> c.contents().read(MOUNT, 9, 1, 2, 3, 0)),
                scenario(Rpc.BATCH_GET_CONTENT, call("readAll", MOUNT, List.of(8L, 9L), 0L),
                        Arrays.asList(null, inline), c -> c.contents().readAll(MOUNT, List.of(8L, 9L), 0)),
                scenario(Rpc.READ_DIR_PLUS, call("readDirPlus", MOUNT, ROOT, null, 5, 0L),
                        new ContentDirPage(new DirPage(List.of(entry(ROOT, "f", ROOT + 9)), null, 12), List.of(page)),
                        c -> c.contents().readDirPlus(MOUNT, ROOT, null, 5, 0)),
                scenario(Rpc.BEGIN_UPLOADS, call("beginUploads", MOUNT, 9L, 2, 7L), new Uploads(blobs, 8),
                        c -> c.contents().beginUploads(MOUNT, 9, 2, 7)),
                scenario(Rpc.BEGIN_UPLOADS, call("adoptBlobs", MOUNT, blobs, 7L), new Uploads(blobs, 8),
                        c -> c.contents().adoptBlobs(MOUNT, blobs, 7)),
                scenario(Rpc.RENEW_UPLOADS, call("renewUploads", MOUNT, blobs, 7L), 8L,
                        c -> c.contents().renewUploads(MOUNT, blobs, 7)),
                scenario(Rpc.LIST_RELEASED_BLOBS, call("released", MOUNT, blob, 2), blobs,
                        c -> c.contents().released(MOUNT, blob, 2)),
                scenario(Rpc.ABORT_UPLOADS, call("abortUploads", MOUNT, blobs), null, c -> {
                    c.contents().abortUploads(MOUNT, blobs);
                    return null;
                }), scenario(Rpc.ACKNOWLEDGE_BLOBS, call("acknowledge", MOUNT, blobs), null, c -> {
                    c.contents().acknowledge(MOUNT, blobs);
                    return null;
                })));
        all.add(scenario(Rpc.MEASURE_RETAINED_BLOBS, call("measureRetained", MOUNT),
                Stream.of(RetainedBytes.Cause.values()).map(cause -> new RetainedBytes(cause, 7, 8, true)).toList(),
                c -> c.contents().measureRetained(MOUNT)));
        all.add(scenario(Rpc.LIST_BLOBS, call("listBlobs", MOUNT, "ab"), new BlobPage(blobs, blobs.subList(0, 1), "cd"),
                c -> c.contents().listBlobs(MOUNT, "ab")));
        BlobMove.Store bucket = new BlobMove.Store("s3://b/p", "http://localhost", "r");
        all.add(scenario(Rpc.MOVE_BLOBS, call("moveBlobs", MOUNT, BlobMove.Phase.FENCED, 7L, bucket),
                new BlobMove(BlobMove.Phase.FENCED, 8, new BlobMove.Store("/old", "", ""), bucket, true),
                c -> c.contents().moveBlobs(MOUNT, BlobMove.Phase.FENCED, 7, bucket)));
        all.add(scenario(Rpc.GET_BLOB_STATES, call("blobStates", MOUNT, blobs), List.of(BlobState.values()),
                c -> c.contents().blobStates(MOUNT, blobs)));
        MountStorage storage = new MountStorage("s3://b/p", List.of("s3://c/", "file:///d"), "http://localhost", "r");
        all.add(scenario(Rpc.SET_MOUNT_STORAGE, call("setStorage", MOUNT, storage),
                new Mount(MOUNT, ROOT, 1, Mount.State.ACTIVE, 1, 0, storage),
                c -> c.contents().setStorage(MOUNT, storage)));
        all.add(scenario(Rpc.SET_MOUNT_OPTION, call("setOption", MOUNT, MountOption.SERVE_BLOBS, true),
                new Mount(MOUNT, ROOT, 1, Mount.State.ACTIVE, 1, 0, storage, Set.of(MountOption.values())),
                c -> c.contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true)));
        BackupHold hold = new BackupHold("h", "/backups", "b", 1, 2, 3, 4);
        all.add(scenario(Rpc.BEGIN_HOLD, call("beginHold", "h", "/backups", 7L), hold,
                c -> c.contents().beginHold("h", "/backups", 7)));
        all.add(scenario(Rpc.FINISH_HOLD, call("finishHold", "h", "b", 2L), hold,
                c -> c.contents().finishHold("h", "b", 2)));
        all.add(scenario(Rpc.LIST_HOLDS, call("holds"), List.of(hold), c -> c.contents().holds()));
        all.add(scenario(Rpc.DROP_HOLD, call("dropHold", "h"), null, c -> {
            c.contents().dropHold("h");
            return null;
        }));
        all.add(change(Rpc.WRITE_CONTENT, new Mutation.WriteContent(MOUNT, 9, new ContentChange.Write(extents), -7L),
                created("f", ROOT + 9)));
        return all;
    }

    private static List<Scenario> scenarios() {
        List<Scenario> all = contentScenarios();
        all.addAll(journalScenarios());
        MutationResult made = created("f", ROOT + 9);
        all.add(change(Rpc.CREATE,
                new Mutation.Create(MOUNT, ROOT, name("f"),
                        new NewInode(FileType.CHAR_DEVICE, 0600, 1, 2, 3, 4, new NewInode.Times(5, 6, 7), null)),
                made));
        all.add(change(Rpc.SET_ATTR, new Mutation.SetAttr(MOUNT, ROOT + 9, 0, null, 7, 0L, null, -1L, null), made));
        all.add(scenario(Rpc.LOOKUP_INODE, call("lookupInode", MOUNT, ROOT + 9, 12L), entry(ROOT, "f", ROOT + 9),
                client -> client.lookupInode(MOUNT, ROOT + 9, 12)));
        XattrName label = XattrName.of("user.label");
        byte[] value = {1, 0, -1};
        all.add(change(Rpc.SET_XATTR,
                new Mutation.SetXattr(MOUNT, ROOT + 9, label, value, Mutation.XattrMode.CREATE), made));
        all.add(change(Rpc.REMOVE_XATTR, new Mutation.RemoveXattr(MOUNT, ROOT + 9, label), made));
        all.add(new Scenario("GetXattr", call("getXattr", MOUNT, ROOT + 9, label, 12L), value, new Xattr(label, value),
                (client, _, _) -> new Xattr(label, client.getXattr(MOUNT, ROOT + 9, label, 12))));
        List<Xattr> xattrs = List.of(new Xattr(XattrName.of("a/b"), new byte[0]), new Xattr(label, value));
        all.add(scenario(Rpc.LIST_XATTRS, call("listXattrs", MOUNT, ROOT + 9, 0L), xattrs,
                client -> client.listXattrs(MOUNT, ROOT + 9, 0)));
        all.add(change(Rpc.LINK, new Mutation.Link(MOUNT, ROOT + 9, ROOT, name("g")), made));
        all.add(change(Rpc.OPEN, new Mutation.Open(MOUNT, ROOT + 9, Long.MAX_VALUE), made));
        all.add(change(Rpc.CLOSE, new Mutation.Close(MOUNT, ROOT + 9, Long.MAX_VALUE), made));
        FileLock wanted = FileLock.posix(ROOT + 9, 5, -7, FileLock.Type.WRITE, 3, FileLock.TO_THE_END);
        FileLock held = new FileLock(ROOT + 9, 6, 1, FileLock.Kind.FLOCK, FileLock.Type.READ, 0, 9, Long.MAX_VALUE);
        all.add(scenario(Rpc.SET_LOCK, call("setLock", MOUNT, wanted, 99L),
                new LockResult(LockResult.Outcome.DEADLOCK, held), c -> c.setLock(MOUNT, wanted, 99)));
        all.add(scenario(Rpc.GET_LOCK, call("getLock", MOUNT, wanted), held, c -> c.getLock(MOUNT, wanted)));
        DirectoryLease lease = new DirectoryLease(ROOT, Long.MAX_VALUE);
        DirectoryLease.Request leasing = new DirectoryLease.Request(7, lease, name("f"), name("e"), 9);
        DirectoryLease.Item covered = new DirectoryLease.Item(entry(ROOT, "f", ROOT + 9), true,
                List.of(new Xattr(XattrName.of("user.a"), new byte[]{1})));
        all.add(scenario(Rpc.LEASE_DIRECTORY, call("leaseDirectory", MOUNT, leasing),
                new DirectoryLease.Page(3,
                        new DirectoryLease.Item(new Entry(ROOT, null, directory(ROOT)), true, List.of()),
                        covered, List.of(covered, new DirectoryLease.Item(entry(ROOT, "g", ROOT + 8), false, null)),
                        true),
                c -> c.leaseDirectory(MOUNT, leasing)));
        DirectoryLease.Renewal renewal = new DirectoryLease.Renewal(7, DirectoryLease.Action.POLL, List.of(lease), 250);
        all.add(scenario(Rpc.RENEW_DIRECTORY_LEASES, call("renewDirectoryLeases", MOUNT, renewal),
                new DirectoryLease.Status(7, 999, List.of(lease)), c -> c.renewDirectoryLeases(MOUNT, renewal)));
        all.add(scenario(Rpc.SYNC, call("sync", MOUNT, Long.MAX_VALUE, 7L), 9L, c -> c.sync(MOUNT, Long.MAX_VALUE, 7)));
        Session session = new Session(MOUNT, Long.MAX_VALUE, "gateway \u20ac", 5, 7);
        all.add(scenario(Rpc.CREATE_SESSION, call("createSession", MOUNT, "gateway", 7L, 0L), session,
                c -> c.createSession(MOUNT, "gateway", 7)));
        all.add(scenario(Rpc.RENEW_SESSION, call("renewSession", MOUNT, 5L), session, c -> c.renewSession(MOUNT, 5)));
        all.add(scenario(Rpc.DESTROY_SESSION, call("destroySession", MOUNT, 5L), session,
                c -> c.destroySession(MOUNT, 5)));
        all.add(scenario(Rpc.LIST_SESSIONS, call("sessions", MOUNT), List.of(session, session),
                c -> c.sessions(MOUNT)));
        all.add(change(Rpc.UNLINK, new Mutation.Unlink(MOUNT, ROOT, name("f")),
                new MutationResult(3, entry(ROOT, "f", ROOT + 9), null, true)));
        all.add(change(Rpc.REMOVE_DIR, new Mutation.RemoveDir(MOUNT, ROOT, name("d")),
                new MutationResult(3, new Entry(ROOT, name("d"), directory(2 * ROOT)), null, true)));
        all.add(change(Rpc.REMOVE_SUBTREE, new Mutation.RemoveSubtree(MOUNT, ROOT, name("t")),
                new MutationResult(3, new Entry(ROOT, name("t"), directory(2 * ROOT)), null, false)));
        all.add(change(Rpc.RENAME,
                new Mutation.Rename(MOUNT, ROOT, name("a"), "other", 2 * ROOT, name("b"), Mutation.RenameMode.REPLACE),
                new MutationResult(3, entry(ROOT, "b", ROOT + 9), entry(ROOT, "b", ROOT + 10), true)));
        Mutation.Rename move = new Mutation.Rename(MOUNT, ROOT, name("a"), MOUNT, 2 * ROOT, name("b"),
                Mutation.RenameMode.EXCHANGE);
        all.add(new Scenario("RenameSubtree", call("renameSubtree", move, ID), made, made,
                (client, _, _) -> client.renameSubtree(move, ID)));
        Mutation.Create link = new Mutation.Create(MOUNT, ROOT, name("s"),
                new NewInode(FileType.SYMLINK, 0777, 8, 9, 6, 0, null, null));
        SymlinkRequest symlink = SymlinkRequest.newBuilder().setMount(MOUNT).setParent(ROOT)
                .setName(ByteString.copyFromUtf8("s")).setTarget(ByteString.copyFromUtf8("target")).setUid(8).setGid(9)
                .setRequestId(WireRequests.id(ID)).build();
        all.add(new Scenario("Symlink", call("apply", link, ID), made, made, (_, served, pipelined) -> {
            var response = pipelined
                    ? Rpc.SYMLINK.response(checked(served.pipelined(Rpc.SYMLINK, symlink)))
                    : served.unary(Rpc.SYMLINK, symlink);
            return io.nokv.fsmeta.grpc.wire.WireValues.result(response);
        }));
        List<Operation> steps = List.of(new Mutation.RemoveDir(MOUNT, ROOT, name("d")),
                new Query.Lookup(MOUNT, Mutation.resultOf(0), name("x")), new Query.GetAttr(MOUNT, ROOT),
                new MayFail(new Mutation.Unlink(MOUNT, ROOT, name("y"))));
        all.add(scenario(Rpc.TRANSACT, call("transact", steps, ID),
                List.of(made, new MutationResult(0, entry(ROOT, "x", ROOT + 1), null, false), made,
                        new MutationResult(0, null, null, false,
                                new MutationResult.Refusal(Reason.NOT_FOUND, "no y"))),
                client -> client.transact(steps, ID)));
        EntryPath path = EntryPath.below(ROOT, new byte[]{'a', '/', -1}).with(EntryPath.Symlinks.NONE);
        Change byPath = Change.rename(MOUNT, path, EntryPath.of("/b/c"), Mutation.RenameMode.REPLACE)
                .creatingParents(NewInode.directory(0700)).when(Condition.version(5),
                        Condition.absent().ofDestination(), Condition.inode(7).of(path), Condition.exists());
        all.add(new Scenario("Apply", call("transact", List.of(byPath), ID), List.of(made), made,
                (client, _, _) -> client.apply(byPath, ID)));
        Stat stat = new Stat(entry(ROOT, "f", ROOT + 9), 12);
        all.add(scenario(Rpc.STAT, call("stat", MOUNT, path, 12L), stat, client -> client.stat(MOUNT, path, 12)));
        DiskUsage usage = new DiskUsage(1, 2, 3);
        all.add(new Scenario("ListPath", call("du", MOUNT, ROOT + 9, 12L),
                (Answers) asked -> asked.method().equals("stat") ? stat : usage, usage,
                (client, _, _) -> client.du(MOUNT, path, 0)));
        all.add(scenario(Rpc.LOOKUP, call("lookup", MOUNT, ROOT, name("f"), 12L), entry(ROOT, "f", ROOT + 9),
                client -> client.lookup(MOUNT, ROOT, name("f"), 12)));
        all.add(scenario(Rpc.LOOKUP_PATH, call("lookupPath", MOUNT, "/a/\u00ff", true, 0L),
                entry(ROOT, "f", ROOT + 9),
                client -> client.lookupPath(MOUNT, new byte[]{'/', 'a', '/', (byte) 0xff}, true, 0)));
        all.add(scenario(Rpc.GET_ATTR, call("getAttr", MOUNT, ROOT + 9, -1L), file(ROOT + 9),
                client -> client.getAttr(MOUNT, ROOT + 9, -1)));
        all.add(scenario(Rpc.READ_DIR, call("readDir", MOUNT, ROOT, name("a"), 3, 5L),
                new NamePage(List.of(new NamePage.Item(name("b"), 1, FileType.FIFO),
                        new NamePage.Item(name("c"), 2, FileType.DIRECTORY)), null, 5),
                client -> client.readDir(MOUNT, ROOT, name("a"), 3, 5)));
        all.add(scenario(Rpc.READ_DIR_PLUS, call("readDirPlus", MOUNT, ROOT, null, 2, 0L),
                new DirPage(List.of(entry(ROOT, "b", 1), entry(ROOT, "c", 2)), name("c"), 5),
                client -> client.readDirPlus(MOUNT, ROOT, null, 2, 0)));
        all.add(scenario(Rpc.BATCH_LOOKUP,
                call("batchLookup", MOUNT, ROOT, List.of(name("b"), name("c"), name("d")), 4L),
                Arrays.asList(entry(ROOT, "b", 1), null, entry(ROOT, "d", 2)),
                client -> client.batchLookup(MOUNT, ROOT, List.of(name("b"), name("c"), name("d")), 4)));
        all.add(scenario(Rpc.BATCH_GET_ATTR, call("batchGetAttr", MOUNT, List.of(5L, 6L), 4L),
                Arrays.asList(null, file(6)), client -> client.batchGetAttr(MOUNT, List.of(5L, 6L), 4)));
        all.add(scenario(Rpc.BATCH_READ_DIR, call("batchReadDir", MOUNT, List.of(ROOT, 9L, 2 * ROOT), 3, 5L),
                Arrays.asList(new DirPage(List.of(entry(ROOT, "b", 1)), null, 5), null,
                        new DirPage(List.of(entry(2 * ROOT, "c", 2), entry(2 * ROOT, "d", 3)), name("d"), 5)),
                client -> client.batchReadDir(MOUNT, List.of(ROOT, 9L, 2 * ROOT), 3, 5)));
        TreeRange range = new TreeRange(new byte[]{'a', '/'}, new byte[]{'a', '/', -1}, new byte[]{'b'},
                TreeRange.Directories.GROUPS);
        TreePage page = new TreePage(List.of(
                new TreePage.Item(new byte[]{'a', '/', 'x'}, entry(2 * ROOT, "x", ROOT + 9), xattrs),
                new TreePage.Item(new byte[]{'a', '/', 'y', '/'}, entry(2 * ROOT, "y", ROOT + 10), List.of())),
                new byte[]{-1}, 5);
        all.add(new Scenario("ListSubtree",
                call("listSubtree", MOUNT, ROOT, List.of("a/", "a/\u00ff", "b", TreeRange.Directories.GROUPS),
                        List.of(label), 3, 5L),
                page, show(page),
                (client, _, _) -> show(client.listSubtree(MOUNT, ROOT, range, List.of(label), 3, 5))));
        all.add(scenario(Rpc.DU, call("du", MOUNT, ROOT, 5L), new DiskUsage(7, 8, 9L << 40),
                client -> client.du(MOUNT, ROOT, 5)));
        all.add(scenario(Rpc.GET_READ_VERSION, call("readVersion"), Long.MIN_VALUE, NamespaceClient::readVersion));
        Mount mount = new Mount(MOUNT, ROOT, 1, Mount.State.ACTIVE, 1234, 0);
        Mount retired = new Mount(MOUNT, ROOT, 1, Mount.State.RETIRED, 1234, 5678);
        all.add(scenario(Rpc.REGISTER_MOUNT, call("registerMount", MOUNT), mount, c -> c.registerMount(MOUNT)));
        all.add(scenario(Rpc.RETIRE_MOUNT, call("retireMount", MOUNT), retired, c -> c.retireMount(MOUNT)));
        all.add(scenario(Rpc.GET_STORAGE_FORMAT, call("storageFormat"), new FormatStatus(7, 8),
                c -> c.storageFormat()));
        all.add(scenario(Rpc.FINALIZE_UPGRADE, call("finalizeUpgrade", true), new FormatStatus(8, 8),
                c -> c.finalizeUpgrade(true)));
        all.add(scenario(Rpc.CHECK_UPGRADE, call("checkUpgrade", "m", 7L),
                new UpgradeCheck(List.of(new UpgradeCheck.LostEntry("/a", "ada")), 9), c -> c.checkUpgrade("m", 7)));
        all.add(scenario(Rpc.PURGE_MOUNT, call("purgeMount", MOUNT), retired, c -> c.purgeMount(MOUNT)));
        SubtreeAuthority authority = new SubtreeAuthority(ROOT, "a", 7, "b");
        all.add(scenario(Rpc.CHANGE_AUTHORITY,
                call("changeAuthority", MOUNT, ROOT, SubtreeAuthority.Action.HAND_OVER, "b", 7L), authority,
                c -> c.changeAuthority(MOUNT, ROOT, SubtreeAuthority.Action.HAND_OVER, "b", 7)));
        all.add(scenario(Rpc.LIST_AUTHORITIES, call("authorities", MOUNT), List.of(authority),
                c -> c.authorities(MOUNT)));
        all.addAll(SourceScenarios.all());
        all.add(scenario(Rpc.GET_MOUNT, call("mount", MOUNT), mount, c -> c.mount(MOUNT)));
        BlobTransfers.Range carried = new BlobTransfers.Range(3, 4, new Extent(5, 2, new BlobId(6, 7), 8, 99));
        all.add(new Scenario("ReadBlobs", call("mount", MOUNT + List.of(carried)), mount, "[0, 1, 2]", (c, _, _) -> {
            byte[] bytes = new byte[3];
            c.contents().transfers().read(MOUNT, List.of(new BlobTransfers.Read(carried, bytes, 1)));
            return Arrays.toString(bytes);
        }));
        all.add(scenario(Rpc.WRITE_BLOBS, call("mount", MOUNT + carried.extent().blob() + "[1, 2]"), mount, c -> {
            c.contents().transfers().write(MOUNT,
                    List.of(new BlobTransfers.Write(carried.extent().blob(), 2, new byte[]{1, 2, 3}, 2)));
            return mount;
        }));
        all.add(new Scenario("ProbeBlobStore", call("mount", MOUNT + "id"), mount, BlobTransfers.Match.SAME,
                (c, _, _) -> c.contents().transfers().probe(MOUNT, "id", "challenge"::equals)));
        all.add(scenario(Rpc.LIST_MOUNTS, call("mounts"), List.of(mount, retired), NamespaceClient::mounts));
        Quota quota = new Quota(MOUNT, ROOT, 1, 2, 3, 4);
        all.add(scenario(Rpc.GET_QUOTA_USAGE, call("quota", MOUNT, ROOT), quota, c -> c.quota(MOUNT, ROOT)));
        all.add(scenario(Rpc.GET_ATTACHMENTS, call("attachments", MOUNT, List.of(7L, 8L, 9L)),
                new DirectoryAttachments(List.of(7L, 9L), List.of(9L)),
                c -> c.attachments(MOUNT, List.of(7L, 8L, 9L))));
        all.add(scenario(Rpc.GET_WRITE_LIMITS, call("writeLimits", MOUNT, EntryPath.of("/a/b")),
                new WriteLimits(5, List.of(new WriteLimits.Limit(ROOT, 9), new WriteLimits.Limit(-8, 7))),
                c -> c.writeLimits(MOUNT, EntryPath.of("/a/b"))));
        all.add(scenario(Rpc.SET_QUOTA, call("setQuota", MOUNT, ROOT, 1L, 2L), quota,
                c -> c.setQuota(MOUNT, ROOT, 1, 2)));
        all.add(scenario(Rpc.LIST_QUOTAS, call("quotas", MOUNT), List.of(quota, quota), c -> c.quotas(MOUNT)));
        XattrIndex index = new XattrIndex(MOUNT, "labels", label, true);
        all.add(scenario(Rpc.CREATE_INDEX, call("createIndex", MOUNT, "labels", label), index,
                c -> c.createIndex(MOUNT, "labels", label)));
        all.add(scenario(Rpc.DROP_INDEX, call("dropIndex", MOUNT, "labels"), index, c -> c.dropIndex(MOUNT, "labels")));
        all.add(scenario(Rpc.LIST_INDEXES, call("indexes", MOUNT),
                List.of(index, new XattrIndex(MOUNT, "b", XattrName.of("b"), false)), c -> c.indexes(MOUNT)));
        XattrPage found = new XattrPage(List.of(new InodeXattr(ROOT + 9, new Xattr(label, value))), new byte[]{-1}, 5);
        all.add(new Scenario("FindByXattr", call("findByXattr", MOUNT, label, "a to b", "\u00ff\u0000", 3, 5L), found,
                show(found), (client, _, _) -> show(client.findByXattr(MOUNT, label,
                        new XattrValues(new byte[]{'a'}, new byte[]{'b'}), new byte[]{-1, 0}, 3, 5))));
        SnapshotInfo snapshot = new SnapshotInfo(MOUNT, ROOT, 55, "before \u00e4", 66);
        all.add(scenario(Rpc.SNAPSHOT_SUBTREE, call("snapshotSubtree", MOUNT, ROOT, "before \u00e4", 0L), snapshot,
                c -> c.snapshotSubtree(MOUNT, ROOT, "before \u00e4")));
        all.add(scenario(Rpc.RETIRE_SNAPSHOT_SUBTREE, call("retireSnapshot", MOUNT, ROOT, 55L, false), snapshot,
                c -> c.retireSnapshot(MOUNT, ROOT, 55)));
        SnapshotInfo fixed = new SnapshotInfo(MOUNT, ROOT, 55, "v1", 66, 0, 0, false,
                new SnapshotInfo.Fixed(EntryPath.of("/d"), "first", "ann"));
        all.add(scenario(Rpc.RETIRE_SNAPSHOT_SUBTREE, call("retireSnapshot", MOUNT, ROOT, 55L, true), fixed,
                c -> c.retireSnapshot(MOUNT, ROOT, 55, true)));
        all.add(scenario(Rpc.CREATE_FIXED_SNAPSHOT,
                call("createFixedSnapshot", MOUNT, ROOT, "v1", "first", "ann", true),
                fixed, c -> c.createFixedSnapshot(MOUNT, ROOT, "v1", "first", "ann", true)));
        all.add(scenario(Rpc.RESOLVE_VERSION, call("resolveVersion", MOUNT, "v1", EntryPath.of("/d/f")),
                new ResolvedVersion(55, fixed), c -> c.resolveVersion(MOUNT, "v1", EntryPath.of("/d/f"))));
        all.add(scenario(Rpc.RESOLVE_VERSION, call("resolveVersion", MOUNT, "7", null), new ResolvedVersion(7, null),
                c -> c.resolveVersion(MOUNT, "7", null)));
        all.add(scenario(Rpc.MEASURE_SNAPSHOT_BLOBS, call("measureBlobs", MOUNT),
                List.of(new SnapshotRetention.Space(ROOT, 55, 9)), c -> c.retention().measureBlobs(MOUNT)));
        all.add(scenario(Rpc.LIST_SNAPSHOTS, call("snapshots", MOUNT), List.of(snapshot), c -> c.snapshots(MOUNT)));
        all.add(scenario(Rpc.SNAPSHOT_SUBTREE, call("ensureSnapshot", MOUNT, ROOT, "v1", 7L), snapshot,
                c -> c.ensureSnapshot(MOUNT, ROOT, "v1", 7)));
        SnapshotSchedule schedule = new SnapshotSchedule(MOUNT, ROOT, 1, 2, 3, 4, "paused", 0, 5);
        all.add(scenario(Rpc.SET_SNAPSHOT_SCHEDULE, call("scheduleSnapshots", MOUNT, ROOT, 1, 2, 3), schedule,
                c -> c.scheduleSnapshots(MOUNT, ROOT, 1, 2, 3)));
        all.add(scenario(Rpc.LIST_SNAPSHOT_SCHEDULES, call("snapshotSchedules", MOUNT), List.of(schedule),
                c -> c.snapshotSchedules(MOUNT)));
        all.add(scenario(Rpc.NARROW_SNAPSHOT, call("narrow", MOUNT, ROOT, 7L), new SnapshotInfo(MOUNT, ROOT, 7, "v", 1),
                c -> c.retention().narrow(MOUNT, ROOT, 7)));
        all.add(scenario(Rpc.CONFIGURE_SNAPSHOTS, call("keepsHistory"), true, c -> c.retention().keepsHistory()));
        all.add(scenario(Rpc.CONFIGURE_SNAPSHOTS, call("setKeepsHistory", false), null, c -> {
            c.retention().setKeepsHistory(false);
            return null;
        }));
        all.add(scenario(Rpc.ESTIMATE_SNAPSHOT_SPACE, call("estimateSpace", MOUNT),
                List.of(new SnapshotRetention.Space(ROOT, 7, 8)), c -> c.retention().estimateSpace(MOUNT)));
        BlobOwnership ownership = new BlobOwnership("a-1", true);
        all.add(scenario(Rpc.GET_BLOB_OWNERSHIP, call("ownership", MOUNT), ownership,
                c -> c.contents().ownership(MOUNT)));
        all.add(scenario(Rpc.SET_BLOB_OWNERSHIP, call("confirmOwnership", MOUNT), ownership,
                c -> c.contents().confirmOwnership(MOUNT)));
        all.add(scenario(Rpc.SET_BLOB_OWNERSHIP, call("shareBlobs", MOUNT, "a-1"), ownership,
                c -> c.contents().shareBlobs(MOUNT, "a-1")));
        WatchEvent event = new WatchEvent(18, 5, WatchEvent.Kind.RENAMED_FROM, MOUNT, ROOT, name("a"), 9, 2 * ROOT,
                name("b"));
        all.add(new Scenario("WatchSubtree", call("watch", MOUNT, ROOT, 17L, 10),
                event, event,
                (client, served, pipelined) -> pipelined
                        ? watched(client)
                        : watched(served)));
        Difference renamed = new Difference(Difference.Kind.RENAMED, 9, new byte[]{'a', '/', -1}, new byte[0], file(9),
                file(9), EnumSet.allOf(Difference.Change.class));
        Difference removed = new Difference(Difference.Kind.REMOVED, 8, new byte[]{'b'}, null, file(8), null, Set.of());
        all.add(new Scenario("SnapshotDiff", call("diff", MOUNT, ROOT, 55L, -1L), List.of(renamed, removed),
                show(renamed) + show(removed), (client, _, _) -> {
                    try (Rows<Difference> rows = client.diff(MOUNT, ROOT, 55, -1, _ -> {})) {
                        String got = show(rows.next()) + show(rows.next());
                        assertNull(rows.next());
                        return got;
                    }
                }));
        all.add(scenario(Rpc.RESTORE_SUBTREE, call("restoreSubtree", MOUNT, ROOT, -5L, RestoreResult.Missing.SKIP,
                true),
                new RestoreResult(7L << 40, 3),
                c -> c.restoreSubtree(MOUNT, ROOT, -5, RestoreResult.Missing.SKIP, true, _ -> {})));
        PathRestore restore = new PathRestore(ROOT, -5, ROOT, null, RestoreResult.Missing.SKIP, false, 3 * ROOT);
        all.add(scenario(Rpc.RESTORE_SUBTREE, call("restorePath", MOUNT, restore),
                new PathRestore.Result(-7, 7L << 40, 3, List.of("the quota of ./a")),
                c -> c.restorePath(MOUNT, restore, _ -> {})));
        all.add(scenario(Rpc.CLONE_SUBTREE, call("cloneSubtree", MOUNT, ROOT, -5L, 2 * ROOT, name("copy")),
                Long.MAX_VALUE, c -> c.cloneSubtree(MOUNT, ROOT, -5, 2 * ROOT, name("copy"), _ -> {})));
        TreeRef older = new TreeRef(MOUNT, ROOT, 55);
        TreeRef newer = new TreeRef("other", 2 * ROOT, -1);
        all.add(new Scenario("DiffTrees", call("diffTrees", older, newer), List.of(removed), "REMOVED",
                (client, _, _) -> {
                    try (Rows<Difference> rows = client.diffTrees(older, newer, _ -> {})) {
                        return rows.next().kind().name();
                    }
                }));
        all.add(scenario(Rpc.ROLLBACK, call("rollback", MOUNT, 3 * ROOT, -5L, ROOT, name("ds")),
                new RollbackResult(-7, 8, List.of("the quota of ./a")),
                c -> c.rollback(MOUNT, 3 * ROOT, -5, ROOT, name("ds"), _ -> {})));
        DraftInfo draft = new DraftInfo(MOUNT, 3 * ROOT, 2 * ROOT, -9, 10);
        all.add(scenario(Rpc.CREATE_DRAFT, call("create", MOUNT, 2 * ROOT, -5L, ROOT, name("work")), draft,
                c -> c.drafts().create(MOUNT, 2 * ROOT, -5, ROOT, name("work"), _ -> {})));
        all.add(scenario(Rpc.LIST_DRAFTS, call("list", MOUNT), List.of(draft), c -> c.drafts().list(MOUNT)));
        all.add(scenario(Rpc.ATTACH_DRAFT, call("attach", MOUNT, 2 * ROOT, 3 * ROOT),
                new DraftInfo(MOUNT, 3 * ROOT, 2 * ROOT, -9, 10, 2 * ROOT),
                c -> c.drafts().attach(MOUNT, 2 * ROOT, 3 * ROOT)));
        all.add(scenario(Rpc.DROP_DRAFT, call("drop", MOUNT, ROOT, true), draft,
                c -> c.drafts().drop(MOUNT, ROOT, true)));
        Patch patch = new Patch(ROOT, -1, -2, -3, new CommitLabel("v1", "why", "ann"));
        List<PatchEdit> edits = List.of(PatchEdit.directory("d", 0700, -2), PatchEdit.rename("a", "b"),
                PatchEdit.file("f", 0644, -7, Content.inline(new byte[]{1})).getFirst());
        all.add(scenario(Rpc.STAGE_PATCH, call("stagePatch", MOUNT, patch, 4, edits), true, c -> {
            c.drafts().stagePatch(MOUNT, patch, 4, edits);
            return true;
        }));
        all.add(scenario(Rpc.READ_PATCH, call("readPatch", MOUNT, ROOT, -1L, 4), new PatchBatch(-2, 5, 6, edits),
                c -> c.drafts().readPatch(MOUNT, ROOT, -1, 4)));
        all.add(scenario(Rpc.PUBLISH_PATCH, call("publishPatch", MOUNT, patch), 9L,
                c -> c.drafts().publishPatch(MOUNT, patch, _ -> {})));
        VersionMerge versions = new VersionMerge(ROOT, "a/b", new TreeRef(MOUNT, 1, 2), new TreeRef(MOUNT, 3, 4),
                new TreeRef(MOUNT, 5, 6), MergeOptions.Winner.DRAFT);
        all.add(scenario(Rpc.MERGE_VERSIONS, call("mergeVersions", MOUNT, versions),
                new VersionMerge.Result(
                        new SnapshotInfo(MOUNT, ROOT, 7, "key", 8, Principals.NO_ID, 9, false,
                                new SnapshotInfo.Fixed(EntryPath.of("/d"), "", "", List.of(4L, 6L),
                                        SnapshotInfo.Fixed.NEVER)),
                        "sha256:0", List.of(new VersionMerge.Conflict("a", "moved to b")), 2, List.of("n"),
                        List.of("w")),
                c -> c.drafts().mergeVersions(MOUNT, versions, _ -> {})));
        all.add(scenario(Rpc.FIND_RETIRED_LABELS, call("retiredLabels", MOUNT, EntryPath.of("/d"), List.of("v1", "v2")),
                List.of("v2"), c -> c.drafts().retiredLabels(MOUNT, EntryPath.of("/d"), List.of("v1", "v2"))));
        all.add(scenario(Rpc.LIST_WRITABLE_DIRECTORIES, call("writableDirectories", MOUNT), List.of(EntryPath.of("/d")),
                c -> c.drafts().writableDirectories(MOUNT)));
        HistoryMark mark = new HistoryMark(-4, 5);
        all.add(scenario(Rpc.MARK_HISTORY, call("markHistory", MOUNT), mark, c -> c.drafts().markHistory(MOUNT)));
        all.add(scenario(Rpc.CHECK_HISTORY, call("hasHistory", MOUNT, mark), true,
                c -> c.drafts().hasHistory(MOUNT, mark)));
        MergeOptions merge = new MergeOptions(-5, MergeOptions.Winner.ORIGIN, true);
        MergeConflict conflict = new MergeConflict(new byte[]{'a'}, Difference.Kind.RENAMED, Difference.Kind.CHANGED,
                new byte[]{'a', '/', (byte) 0xfe});
        all.add(scenario(Rpc.MERGE_DRAFT, call("merge", MOUNT, ROOT, merge),
                new MergeResult(true, -5, 6, 7, Collections.nCopies(30_000, conflict), List.of("a")),
                c -> c.drafts().merge(MOUNT, ROOT, merge, _ -> {})));
        UsageReport report = new UsageReport(9, 5_000, List.of(new UsageReport.Difference(-5, false, 1, 2, 3, 4),
                new UsageReport.Difference(ROOT, true, 5, 6, 7, 8)));
        all.add(scenario(Rpc.CHECK_USAGE, call("checkUsage", MOUNT, true), report,
                c -> c.checkUsage(MOUNT, true, _ -> {})));
        TableRestore finish = new TableRestore.Finish(5, List.of("ann", "public"));
        all.add(scenario(Rpc.RESTORE_TABLES, call("restoreTables", MOUNT, finish), List.of("ann"),
                c -> c.restoreTables(MOUNT, finish)));
        MountRestore view = new MountRestore.AddView("v", "SELECT 1", List.of(new StoredView.Field("k", "int")), "ann",
                List.of("public"));
        all.add(scenario(Rpc.RESTORE_MOUNT, call("restoreMount", MOUNT, view),
                new MountRestore.Result(3, List.of("ann")),
                c -> c.restoreMount(MOUNT, view)));
        all.add(scenario(Rpc.LIST_OWNED_OBJECTS, call("ownedObjects", MOUNT, 5L, 7L),
                List.of(new OwnedObjects(OwnedKind.VIEW, 2, List.of("v"))), c -> c.ownedObjects(MOUNT, 5, 7)));
        TwoFiles files = new TwoFiles();
        all.add(new Scenario("CopyDatabase", call("copyDatabase"), files,
                "layout 77 " + files.files() + " 2:second 1:first",
                (client, _, _) -> {
                    try (DatabaseCopy copy = client.copyDatabase()) {
                        StringBuilder got = new StringBuilder(
                                copy.layout() + " " + copy.version() + " " + copy.files());
                        for (DatabaseCopy.File file : copy.files().reversed()) {
                            got.append(' ').append(file.name()).append(':');
                            copy.read(file, bytes -> got.append(StandardCharsets.UTF_8.decode(bytes)));
                        }
                        return got.toString();
                    }
                }));
        all.add(new Scenario("CopyCluster", call("copyCluster"), new RepeatingCopy(), "[7] 600000",
                (client, _, _) -> {
                    try (ClusterCopy copy = client.copyCluster()) {
                        return Arrays.toString(copy.header()) + " " + copy.read(new byte[6]).length;
                    }
                }));
        all.add(scenario(Rpc.CHECK_DATABASE, call("checkDatabase"), new DatabaseCheck(1, 2, 3, 4, 5, 6, 7),
                c -> c.checkDatabase(_ -> {}, _ -> {})));
        return all;
    }

    /** Responds with more than one message holds. */
    private static final class RepeatingCopy implements ClusterCopy {
        @Override
        public byte[] header() {
            return new byte[]{7};
        }

        @Override
        public byte[] read(byte[] request) {
            return new byte[100_000 * request.length];
        }

        @Override
        public void close() {}
    }

    private static String show(XattrPage page) {
        return page.version() + " " + Arrays.toString(page.next()) + page.found();
    }

    private static String show(TreePage page) {
        StringBuilder text = new StringBuilder(page.version() + " " + Arrays.toString(page.next()));
        page.items().forEach(item -> text.append(Arrays.toString(item.key())).append(item.entry())
                .append(item.xattrs()));
        return text.toString();
    }

    private static String show(Difference d) {
        return d.kind() + " " + d.inode() + " " + Arrays.toString(d.pathBefore()) + Arrays.toString(d.pathAfter())
                + d.before() + d.after() + d.changes() + "\n";
    }

    /** On the call for many watches. */
    private static WatchEvent watched(NamespaceClient client) {
        try (Watch watch = client.watch(MOUNT, ROOT, 17, 10)) {
            return watch.next(Gate.PATIENCE_MILLIS);
        }
    }

    /** On a call of its own. */
    private static WatchEvent watched(Served served) {
        Iterator<WatchSubtreeResponse> messages = served.stub().watchSubtree(WatchSubtreeRequest.newBuilder()
                .setMount(MOUNT).setDirectory(ROOT).setCursor(17).setWindowEvents(10).build());
        assertTrue(messages.next().hasReady());
        return WireValues.event(MOUNT, messages.next().getEvents(0));
    }

    private static io.nokv.proto.fsmeta.v1.PipelineReply checked(io.nokv.proto.fsmeta.v1.PipelineReply reply) {
        if (reply.hasError()) {
            throw io.nokv.fsmeta.grpc.wire.WireErrors.exception(reply.getError());
        }
        return reply;
    }
}
