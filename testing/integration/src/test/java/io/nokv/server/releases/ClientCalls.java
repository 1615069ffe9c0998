package io.nokv.server.releases;

import static io.nokv.fsmeta.api.Namespace.ROOT_INODE;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.ClaimedChanges;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.testing.Await;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A program that uses the Java client's calls, with the current classes or with those of a release. The calls can change only
 * when a release is recorded, and must exist in that release.
 */
final class ClientCalls {
    static final String FILE = "calls.txt";
    private static final long WAIT_MILLIS = 120_000;

    private final Namespace client;
    private final String mount;
    private final Transcript calls;

    private ClientCalls(Namespace client, String mount, Transcript calls) {
        this.client = client;
        this.mount = mount;
        this.calls = calls;
    }

    /** Prints the transcript. The argument is that of {@link #run}. */
    public static void main(String[] arguments) {
        run(arguments[0]).forEach(System.out::println);
    }

    /** Makes the calls on a new database at the gRPC address. Uses both transports. */
    static List<String> run(String address) {
        int colon = address.lastIndexOf(':');
        NamespaceClientOptions options = NamespaceClientOptions.of(address.substring(0, colon),
                Integer.parseInt(address.substring(colon + 1)));
        List<List<String>> transcripts = new ArrayList<>();
        for (boolean pipelined : List.of(true, false)) {
            try (NamespaceClient client = NamespaceClient.connect(options.withPipelined(pipelined))) {
                ClientCalls program = new ClientCalls(client, pipelined ? "pipelined" : "unary", new Transcript());
                program.new Release1().run();
                program.new Release2().run();
                program.new Release3().run();
                program.new Release4().run();
                program.new Release5().run();
                program.new Release6().run();
                program.new Release7().run();
                program.new Release8().run();
                program.new Release9().run();
                program.calls.add("retireMount", () -> client.retireMount(program.mount));
                transcripts.add(program.calls.lines());
            }
        }
        Map<String, String> different = Transcript.missing(transcripts.get(0), transcripts.get(1));
        if (!different.isEmpty()) {
            throw new AssertionError("the transports return different results: " + different);
        }
        return transcripts.getFirst();
    }

    private static FileName name(String text) {
        return FileName.of(text);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private long inode(String path) {
        return client.lookupPath(mount, bytes(path), false, 0).attributes().inode();
    }

    private void apply(String call, Mutation mutation) {
        calls.add(call, () -> client.apply(mutation, null));
    }

    private final class Release1 {
        void run() {
            calls.add("registerMount", () -> client.registerMount(mount));
            calls.add("mount", () -> client.mount(mount));
            calls.add("unknownMount", () -> client.mount("missing"));
            calls.add("mounts", () -> client.mounts().contains(client.mount(mount)));
            apply("mkdir", new Mutation.Create(mount, ROOT_INODE, name("d"), NewInode.directory(0755)));
            long d = inode("/d");
            calls.add("setQuota", () -> client.setQuota(mount, d, 1_000, 20));
            try (Namespace.Watch watch = client.watch(mount, d, 0, 100)) {
                apply("create", new Mutation.Create(mount, d, name("f"), NewInode.file(0640)));
                calls.add("watch", () -> watch.next(WAIT_MILLIS));
            }
            changes(d, inode("/d/f"));
            reads(d, inode("/d/f"));
        }

        private void changes(long d, long f) {
            apply("createExisting", new Mutation.Create(mount, d, name("f"), NewInode.file(0640)));
            apply("setAttr", new Mutation.SetAttr(mount, f, 0600, 5, 6, 700L, null, null, null));
            apply("exceedQuota", new Mutation.SetAttr(mount, f, null, null, null, 1_001L, null, null, null));
            apply("symlink", new Mutation.Create(mount, d, name("s"), NewInode.symlink(bytes("f"))));
            apply("link", new Mutation.Link(mount, f, d, name("l")));
            apply("rename", new Mutation.Rename(mount, d, name("l"), mount, d, name("r"), Mutation.RenameMode.REPLACE));
            apply("unlink", new Mutation.Unlink(mount, d, name("r")));
            apply("removeFullDirectory", new Mutation.RemoveDir(mount, ROOT_INODE, name("d")));
            Mutation once = new Mutation.Create(mount, ROOT_INODE, name("e"), NewInode.directory(0700));
            calls.add("requestId", () -> client.apply(once, new RequestId(1, 2)));
            calls.add("retry", () -> client.apply(once, new RequestId(1, 2)));
            calls.add("renameSubtree", () -> client.renameSubtree(new Mutation.Rename(mount, ROOT_INODE, name("e"),
                    mount, ROOT_INODE, name("g"), Mutation.RenameMode.NO_REPLACE), null));
            calls.add("transact", () -> client.transact(List.of(new Query.GetAttr(mount, f),
                    new Mutation.RemoveDir(mount, ROOT_INODE, name("g"))), null));
        }

        private void reads(long d, long f) {
            calls.add("lookup", () -> client.lookup(mount, d, name("s"), client.readVersion()));
            calls.add("lookupMissing", () -> client.lookup(mount, d, name("x"), 0));
            calls.add("lookupPath", () -> client.lookupPath(mount, bytes("/d/s"), true, 0));
            calls.add("getAttr", () -> client.getAttr(mount, f, 0));
            calls.add("batchLookup", () -> client.batchLookup(mount, d, List.of(name("f"), name("x")), 0));
            calls.add("batchGetAttr", () -> client.batchGetAttr(mount, List.of(f, d), 0));
            calls.add("readDir", () -> client.readDir(mount, d, null, 1, 0));
            calls.add("readDirPlus", () -> client.readDirPlus(mount, d, name("f"), 10, 0));
            calls.add("quota", () -> client.quota(mount, d));
            calls.add("quotas", () -> client.quotas(mount));
            long version = client.snapshotSubtree(mount, d, "first").readVersion();
            calls.add("snapshots", () -> client.snapshots(mount));
            calls.add("retireSnapshot", () -> client.retireSnapshot(mount, d, version));
        }
    }

    private final class Release2 {
        private final long d = inode("/d");
        private final long f = inode("/d/f");

        void run() {
            xattrs();
            trees();
            sessions();
            largeResponses();
            calls.add("acquire", () -> client.changeAuthority(mount, d, SubtreeAuthority.Action.ACQUIRE, "me", 0));
            calls.add("authorities", () -> client.authorities(mount));
            calls.add("release", () -> client.changeAuthority(mount, d, SubtreeAuthority.Action.RELEASE, "me",
                    client.authorities(mount).getFirst().era()));
            client.sync(mount);
            calls.add("checkUsage", () -> client.checkUsage(mount, false, _ -> {}));
            calls.add("purgeMount",
                    () -> client.purgeMount(client.retireMount(client.registerMount(mount + "-gone").name()).name()));
        }

        private void xattrs() {
            XattrName label = XattrName.of("user.label");
            apply("setXattr", new Mutation.SetXattr(mount, f, label, bytes("cat"), Mutation.XattrMode.CREATE));
            calls.add("getXattr", () -> client.getXattr(mount, f, label, 0));
            calls.add("listXattrs", () -> client.listXattrs(mount, f, 0));
            calls.add("createIndex", () -> client.createIndex(mount, "labels", label).name());
            Await.until("the index is built", () -> client.indexes(mount).getFirst().ready());
            calls.add("indexes", () -> client.indexes(mount));
            calls.add("findByXattr", () -> client.findByXattr(mount, label, XattrValues.ALL, null, 10, 0));
            calls.add("dropIndex", () -> client.dropIndex(mount, "labels"));
            calls.add("listSubtree", () -> client.listSubtree(mount, d, TreeRange.ALL, List.of(label), 10, 0));
            apply("removeXattr", new Mutation.RemoveXattr(mount, f, label));
        }

        private void trees() {
            calls.add("lookupInode", () -> client.lookupInode(mount, f, 0));
            calls.add("batchReadDir", () -> client.batchReadDir(mount, List.of(d), 10, 0));
            calls.add("du", () -> client.du(mount, d, 0));
            long version = client.snapshotSubtree(mount, d, "second").readVersion();
            try (Namespace.Watch watch = client.watchSubtree(mount, ROOT_INODE, 0)) {
                apply("truncate", new Mutation.SetAttr(mount, f, null, null, null, 1L, null, null, null));
                calls.add("watchSubtree", () -> watch.next(WAIT_MILLIS));
            }
            try (Rows<?> differences = client.diff(mount, d, version, 0, _ -> {})) {
                calls.add("diff", differences::next);
            }
            calls.add("restoreSubtree",
                    () -> client.restoreSubtree(mount, d, version, RestoreResult.Missing.SKIP, _ -> {}));
            calls.add("cloneSubtree",
                    () -> client.du(mount, client.cloneSubtree(mount, d, 0, ROOT_INODE, name("copy"), _ -> {}), 0));
            apply("removeSubtree", new Mutation.RemoveSubtree(mount, ROOT_INODE, name("copy")));
        }

        private void sessions() {
            long session = client.createSession(mount, "corpus", WAIT_MILLIS).id();
            calls.add("renewSession", () -> client.renewSession(mount, session));
            calls.add("sessions", () -> client.sessions(mount));
            apply("open", new Mutation.Open(mount, f, session));
            calls.add("setLock",
                    () -> client.setLock(mount, FileLock.posix(f, session, 1, FileLock.Type.WRITE, 0, 9), 0));
            calls.add("getLock", () -> client.getLock(mount, FileLock.posix(f, session, 2, FileLock.Type.READ, 5, 6)));
            apply("close", new Mutation.Close(mount, f, session));
            calls.add("destroySession", () -> client.destroySession(mount, session));
        }

        /** Each response exceeds gRPC's default limit of 4 MiB. */
        private void largeResponses() {
            apply("longSymlink",
                    new Mutation.Create(mount, ROOT_INODE, name("long"), NewInode.symlink(bytes("t".repeat(500)))));
            Query lookup = new Query.Lookup(mount, ROOT_INODE, name("long"));
            calls.add("manyReads", () -> client.transact(Collections.nCopies(10_000, lookup), null).size());
            calls.add("manyReadsAndAChange", () -> client.transact(IntStream.range(0, 10_000)
                    .mapToObj(i -> i < 9_999 ? lookup : new Mutation.Unlink(mount, ROOT_INODE, name("long"))).toList(),
                    null).size());
        }
    }

    private final class Release3 {
        void run() {
            EntryPath path = EntryPath.of("/d/p");
            calls.add("createByPath", () -> client.apply(Change.create(mount, path, NewInode.file(0644)), null));
            calls.add("stat", () -> client.stat(mount, path, 0));
            calls.add("readDirByPath", () -> client.readDirPlus(mount, EntryPath.of("/d"), null, 10, 0));
            calls.add("duByPath", () -> client.du(mount, EntryPath.of("/d"), 0));
            long p = inode("/d/p");
            BlobId blob = client.contents().beginUploads(mount, p, 1, 0).blobs().getFirst();
            apply("writeContent", new Mutation.WriteContent(mount, p,
                    new ContentChange.Replace(Content.ofExtents(9, List.of(new Extent(0, 9, blob, 0))))));
            calls.add("readContent", () -> client.contents().read(mount, p, 0, 9, 10, 0));
            calls.add("batchListXattrs", () -> client.batchListXattrs(mount, List.of(p), 0));
            calls.add("snapshotWithTtl", () -> client.snapshotSubtree(mount, ROOT_INODE, "third", WAIT_MILLIS));
            calls.add("unlinkByPath", () -> client.apply(Change.unlink(mount, path), null));
        }
    }

    private final class Release4 {
        private final long d = inode("/d");

        void run() {
            journal();
            snapshots();
            sources();
            blobs();
        }

        private void journal() {
            Journals journals = client.journals();
            calls.add("setJournal", () -> journals.set(mount, WAIT_MILLIS * 10, 1 << 20).maxBytes());
            calls.add("createConsumer", () -> journals.createConsumer(mount, "indexer", d, 0, false).directory());
            apply("journaledCreate", new Mutation.Create(mount, d, name("j"), NewInode.file(0644)));
            apply("journaledRename",
                    new Mutation.Rename(mount, d, name("j"), mount, d, name("k"), Mutation.RenameMode.REPLACE));
            Await.until("the journal has both changes", () -> journals.read(mount, JournalQuery.ALL, 10).size() == 2);
            calls.add("readChanges", () -> journals.read(mount, JournalQuery.ALL, 10));
            calls.add("getJournal", () -> journals.find(mount).changes());
            ChangeClaim claim = new ChangeClaim(1, WAIT_MILLIS, 0, "reader");
            ClaimedChanges first = journals.claim(mount, "indexer", claim);
            calls.add("claimChanges", () -> first);
            journals.release(mount, "indexer", first.ids(), "reader");
            calls.add("claimReleasedChanges", () -> journals.claim(mount, "indexer", claim).ids().equals(first.ids()));
            calls.add("finishChanges",
                    () -> client.transact(List.of(new FinishChanges(mount, "indexer", first.ids())), null).size());
            calls.add("claimNextChanges", () -> journals.claim(mount, "indexer", claim).changes().getFirst().kind());
            calls.add("consumers", () -> journals.consumers(mount).stream().map(JournalConsumer::name).toList());
            journals.dropConsumer(mount, "indexer");
            calls.add("claimFromDroppedConsumer", () -> journals.claim(mount, "indexer", claim));
            journals.drop(mount);
            calls.add("getDroppedJournal", () -> journals.find(mount));
        }

        private void snapshots() {
            long version = client.ensureSnapshot(mount, d, "fourth", 0).readVersion();
            calls.add("ensureSnapshot", () -> client.ensureSnapshot(mount, d, "fourth", 0).readVersion() == version);
            calls.add("keepsHistory", () -> client.retention().keepsHistory());
            calls.add("narrowSnapshot", () -> client.retention().narrow(mount, d, version));
            calls.add("estimateSpace", () -> client.retention().estimateSpace(mount).stream()
                    .anyMatch(space -> space.readVersion() == version));
            calls.add("scheduleSnapshots", () -> client.scheduleSnapshots(mount, d, 1, 2, 3));
            calls.add("snapshotSchedules", () -> client.snapshotSchedules(mount));
            // Zero is a value in this call, not an omitted option.
            calls.add("replaceSchedule", () -> client.scheduleSnapshots(mount, d, 4, 0, 0));
            calls.add("removeSchedule", () -> client.scheduleSnapshots(mount, d, 0, 0, 0));
            calls.add("noSchedules", () -> client.snapshotSchedules(mount));
        }

        private void sources() {
            Sources sources = client.sources();
            Source claimed = sources.change(mount, d,
                    new SourceChange.Claim("s3://bucket/d/", "none", "follower", WAIT_MILLIS));
            calls.add("claimSource", () -> claimed);
            calls.add("requestComparison", () -> sources.change(mount, d, new SourceChange.Request(true)));
            calls.add("sources", () -> sources.list(mount, 0));
            long token = claimed.lease().token();
            calls.add("releaseSource",
                    () -> sources.change(mount, d, new SourceChange.Report(token, 0, 0, 1, "", "memo", true)));
            calls.add("dropSource", () -> sources.change(mount, d, new SourceChange.Drop()).address());
        }

        private void blobs() {
            Contents contents = client.contents();
            calls.add("setStorage", () -> contents.setStorage(mount,
                    new MountStorage("s3://bucket/blobs", List.of("s3://bucket/d/"), "", "us-east-1")));
            calls.add("blobStates",
                    () -> contents.blobStates(mount, contents.beginUploads(mount, d, 1, 0).blobs()));
            calls.add("ownership", () -> contents.ownership(mount).confirmed());
            calls.add("confirmOwnership", () -> contents.confirmOwnership(mount).confirmed());
            calls.add("beginHold", () -> contents.beginHold(mount, "/backups", WAIT_MILLIS));
            calls.add("finishHold", () -> contents.finishHold(mount, "first", client.readVersion()));
            calls.add("holds", contents::holds);
            contents.dropHold(mount);
            calls.add("noHolds", contents::holds);
        }
    }

    private final class Release5 {
        void run() {
            apply("mkdirDataset", new Mutation.Create(mount, ROOT_INODE, name("ds"), NewInode.directory(0755)));
            long ds = inode("/ds");
            apply("createWithFacts",
                    new Mutation.Create(mount, ds, name("a"),
                            new NewInode(FileType.FILE, 0644, 1, 2, 3, 0, null, null, false,
                                    new SourceFacts(4096, "ada", "staff", 77, 0))));
            calls.add("createFixedSnapshot", () -> client.createFixedSnapshot(mount, ds, "v1", "first", "ada", false));
            calls.add("reuseFixedLabel", () -> client.createFixedSnapshot(mount, ds, "v1", "", "", false));
            calls.add("resolveVersion", () -> client.resolveVersion(mount, "v1", EntryPath.of("/ds/a")));
            long version = client.resolveVersion(mount, "v1", null).version();
            drafts(ds);
            try (Rows<?> differences = client.diffTrees(new TreeRef(mount, ds, version), new TreeRef(mount, ds, 0),
                    _ -> {})) {
                calls.add("diffTrees", differences::next);
            }
            calls.add("rollback", () -> client.rollback(mount, bytes("/ds"), version, _ -> {}));
            calls.add("measureBlobs", () -> client.retention().measureBlobs(mount).stream()
                    .filter(space -> space.readVersion() == version).toList());
            calls.add("retireFixedSnapshot", () -> client.retireSnapshot(mount, ds, version));
            calls.add("forceRetirement", () -> client.retireSnapshot(mount, ds, version, true));
            failures(ds);
            calls.add("beginTableRestore", () -> client.restoreTables(mount, new TableRestore.Begin(10)));
            calls.add("finishTableRestore",
                    () -> client.restoreTables(mount, new TableRestore.Finish(0, List.of("absent"))));
        }

        private void drafts(long ds) {
            Drafts drafts = client.drafts();
            long draft = drafts.create(mount, ds, 0, ROOT_INODE, name("draft"), _ -> {}).inode();
            calls.add("drafts", () -> drafts.list(mount));
            apply("createInDraft", new Mutation.Create(mount, draft, name("b"), NewInode.file(0600)));
            apply("createInOrigin", new Mutation.Create(mount, ds, name("b"), NewInode.file(0644)));
            calls.add("conflictingMerge", () -> drafts.merge(mount, draft, MergeOptions.DEFAULT, _ -> {}));
            calls.add("mergeDraft",
                    () -> drafts.merge(mount, draft, new MergeOptions(0, MergeOptions.Winner.DRAFT, false), _ -> {}));
            calls.add("dropDraft", () -> drafts.drop(mount, draft, true));
            calls.add("getDroppedDraft", () -> drafts.get(mount, draft));
        }

        private void failures(long ds) {
            Journals journals = client.journals();
            journals.set(mount, WAIT_MILLIS * 10, 1 << 20);
            calls.add("followPath",
                    () -> journals
                            .createConsumer(mount, "paths", ROOT_INODE, 0, false, "/ds", new ConsumerOptions(2, 0, 0))
                            .followPath());
            apply("followedCreate", new Mutation.Create(mount, ds, name("c"), NewInode.file(0644)));
            List<Long> ids = Await.value("a change to claim",
                    () -> journals.claim(mount, "paths", ChangeClaim.of(1)).ids(), claimed -> !claimed.isEmpty());
            journals.fail(mount, "paths", new ChangeFailure(ids, "", "unreadable", ChangeFailure.Effect.SET_ASIDE));
            calls.add("claimAfterSetAside",
                    () -> List.of(ids.size(), journals.claim(mount, "paths", ChangeClaim.of(1)).ids().size()));
        }
    }

    private final class Release6 {
        void run() {
            long ds = client.stat(mount, EntryPath.of("/ds"), 0).entry().inode();
            calls.add("setInlineBytes",
                    () -> client.contents().setStorage(mount, MountStorage.NONE.withInlineBytes(100)).storage());
            Drafts drafts = client.drafts();
            long draft = drafts.createPartial(mount, ds, 0, ROOT_INODE, name("partial"), List.of(bytes("d")), _ -> {})
                    .inode();
            apply("createInPartialDraft", new Mutation.Create(mount, draft, name("d"), NewInode.file(0600)));
            calls.add("labelledMerge", () -> drafts.merge(mount, draft,
                    MergeOptions.DEFAULT.withLabel(new CommitLabel("v6", "sixth", "ada")), _ -> {}));
            calls.add("resolvePath", () -> client.resolvePath(mount, "v6", EntryPath.of("/ds/d")));
            calls.add("dropPartialDraft", () -> drafts.drop(mount, draft, true));
            long loose = client
                    .apply(new Mutation.Create(mount, ROOT_INODE, name("loose"), NewInode.directory(0755)), null)
                    .entry().inode();
            calls.add("attachDraft", () -> drafts.attach(mount, ds, loose));
            calls.add("ownedObjects", () -> client.ownedObjects(mount, ds, 0));
            calls.add("findIdentities", () -> client.sources().find(mount, ds, List.of(new Sources.Identity(77, 0))));
            calls.add("measureRetained", () -> client.contents().measureRetained("default"));
            calls.add("checkMountRestore",
                    () -> client.restoreMount("unused", new MountRestore.Check("backup", List.of(), 0, 0)));
        }
    }

    private final class Release7 {
        void run() {
            apply("mkdirForPatch", new Mutation.Create(mount, ROOT_INODE, name("patched"), NewInode.directory(0755)));
            long directory = inode("/patched");
            Drafts drafts = client.drafts();
            HistoryMark mark = drafts.markHistory(mount);
            calls.add("hasHistory", () -> drafts.hasHistory(mount, mark));
            calls.add("lacksHistory",
                    () -> drafts.hasHistory(mount, new HistoryMark(mark.writer(), mark.version() + 1)));
            Patch patch = new Patch(directory, 7, 1, mark.version(), new CommitLabel("v7", "seventh", "ada"));
            drafts.stagePatch(mount, patch, 0, List.of(PatchEdit.directory("d", 0755, 5), PatchEdit.symlink("l", "d"),
                    PatchEdit.rename("d", "e"), PatchEdit.setMode("e", 0700), PatchEdit.remove("l")));
            drafts.stagePatch(mount, patch, 1, PatchEdit.file("e/f", 0640, 1, Content.inline(bytes("abc"))));
            calls.add("readPatch", () -> drafts.readPatch(mount, directory, 7, 1));
            long version = drafts.publishPatch(mount, patch, _ -> {});
            calls.add("publishPatchAgain", () -> drafts.publishPatch(mount, patch, _ -> {}) == version);
            calls.add("patchedFile", () -> client.stat(mount, EntryPath.of("/patched/e/f"), version));
            calls.add("sessionWithDirectory", () -> client.createSession(mount, "fuse", 60_000, directory));
            calls.add("describeRestore", () -> client.restoreMount("unused", new MountRestore.Describe("")));
        }
    }

    private final class Release8 {
        void run() {
            calls.add("capabilities", () -> client.capabilities().contains(Capability.RECORDED_SCANS));
            calls.add("storageFormat", () -> client.storageFormat().isPending());
            calls.add("finalizeUpgrade", () -> client.finalizeUpgrade().isPending());
            calls.add("writeLimits", () -> client.writeLimits(mount, EntryPath.of("/d/f")));
            calls.add("attachments", () -> client.attachments(mount, List.of(inode("/d"), inode("/patched/e"))));
            calls.add("setOption", () -> client.contents().setOption(mount, MountOption.POSIX_DEFAULTS, true));
            apply("mkdirForScan", new Mutation.Create(mount, ROOT_INODE, name("scanned"), NewInode.directory(0755)));
            long directory = inode("/scanned");
            client.apply(new Mutation.SetAttr(mount, directory, null, 7, 8, null, null, null, null), null);
            apply("createWithOmittedOwner",
                    new Mutation.Create(mount, directory, name("f"), NewInode.file(0644).omittingAll()));
            scans(directory, inode("/scanned/f"));
            leases(inode("/patched/e"));
            blobs();
        }

        private void scans(long directory, long f) {
            Sources sources = client.sources();
            ScanStatus begun = sources.scan(mount, directory, new ScanStep.Begin("file://host/tree",
                    Import.Kind.IMPORT, new Sources.Identity(5, 0), true, false, false));
            calls.add("beginScan", () -> begun);
            client.apply(new Mutation.SetXattr(mount, f, XattrName.of("user.label"), bytes("cat"),
                    Mutation.XattrMode.CREATE), null);
            ScanStatus kept = sources.scan(mount, directory, new ScanStep.Keep(
                    List.of(new ScanStep.Departure("f", f, KeptAttributes.Fate.REMOVED, List.of(), 0, 0)), List.of(),
                    false));
            calls.add("keepAttributes", () -> kept);
            client.apply(new Mutation.Unlink(mount, directory, name("f")), null);
            KeptAttributes.Query lost = new KeptAttributes.Query(0, KeptAttributes.Selection.LOST, List.of(), "", 0);
            calls.add("keptAttributes", () -> sources.kept(mount, lost));
            sources.scan(mount, directory, new ScanStep.Release(kept.kept(), List.of()));
            calls.add("releasedAttributes", () -> sources.kept(mount, lost));
            calls.add("settleGrants", () -> sources.scan(mount, directory, new ScanStep.SettleGrants()));
            calls.add("finishScan", () -> sources.scan(mount, directory,
                    new ScanStep.Finish(begun.owners().own(), Import.Coverage.NONE.withUnread(1, List.of("locked")))));
            calls.add("imports", () -> sources.imports(mount, 0));
        }

        private void leases(long directory) {
            long holder = client.renewDirectoryLeases(mount,
                    new DirectoryLease.Renewal(0, DirectoryLease.Action.EXTEND, List.of(), 0)).holder();
            // Whether the lease is granted depends on time, but the named entry does not.
            calls.add("leaseDirectory", () -> client.leaseDirectory(mount,
                    new DirectoryLease.Request(holder, new DirectoryLease(directory, 1), name("f"), null, 10)).named()
                    .entry());
            calls.add("endLeases", () -> client.renewDirectoryLeases(mount,
                    new DirectoryLease.Renewal(holder, DirectoryLease.Action.END, List.of(), 0)));
        }

        private void blobs() {
            Contents contents = client.contents();
            calls.add("listBlobs", () -> contents.listBlobs(mount, "").referenced().size());
            calls.add("readBlobMove", () -> contents.moveBlobs(mount, BlobMove.Phase.NONE, 0, BlobMove.Store.NONE));
            calls.add("probeBlobStore", () -> contents.transfers().probe(mount, "", _ -> false));
        }
    }

    private final class Release9 {
        void run() {
            long directory = inode("/patched");
            long parent = client.resolveVersion(mount, "v7", null).snapshot().readVersion();
            Patch patch = new Patch(directory, 9, 1, 0, new CommitLabel("v9", "ninth", "ada"),
                    new Lineage(List.of(parent), directory, false));
            try (Namespace.Watch watch = client.watchSubtreeWithLabels(mount, directory, 0)) {
                client.drafts().stagePatch(mount, patch, 0, List.of(PatchEdit.setOwner("e/f", 7, 8)));
                long version = client.drafts().publishPatch(mount, patch, _ -> {});
                calls.add("childFile", () -> client.stat(mount, EntryPath.of("/patched/e/f"), version));
                calls.add("watchWithLabels", () -> watch.next(WAIT_MILLIS).kind());
            }
            calls.add("parentOfChild", () -> List.of(parent)
                    .equals(client.resolveVersion(mount, "v9", null).snapshot().fixed().parents()));
        }
    }
}
