package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The reasons that {@code docs/reference/grpc.md} and the service definition list for each call are those that the namespace gives:
 * every call is made with every combination of things that exist, do not, are of the wrong kind, too long, too full.
 */
class ReasonsTest {
    /** What takes more entries than a test can make; their own tests lower the bound or count to it. */
    private static final Map<String, Set<Reason>> BEYOND_A_TEST = Map.of("SetLock", Set.of(Reason.TOO_LARGE),
            "ChangeAuthority", Set.of(Reason.TOO_LARGE), "ChangeSource", Set.of(Reason.TOO_LARGE), "ClaimChanges",
            Set.of(Reason.WATCH_EXPIRED), "Create",
            Set.of(Reason.TOO_MANY_LINKS),
            "Rename", Set.of(Reason.TOO_MANY_LINKS), "RenameSubtree", Set.of(Reason.TOO_MANY_LINKS), "Link",
            Set.of(Reason.TOO_MANY_LINKS));
    /** The errors of the streams that the server's blob service implements, and not the namespace. ServedBlobsTest calls them. */
    private static final Map<String, Set<Reason>> OF_BLOB_SERVICE = Map.of("ReadBlobs",
            Set.of(Reason.NOT_PERMITTED, Reason.BLOB_NOT_FOUND, Reason.OVERLOADED, Reason.CORRUPTION,
                    Reason.UNSUPPORTED),
            "WriteBlobs", Set.of(Reason.ALREADY_EXISTS, Reason.NOT_PERMITTED, Reason.BLOB_NOT_FOUND, Reason.TOO_LARGE,
                    Reason.OVERLOADED, Reason.NO_SPACE, Reason.UNSUPPORTED));

    private static final List<String> MOUNTS = List.of("m", "retired", "none");
    private static final List<XattrName> XATTRS = List.of(XattrName.of("user.there"), XattrName.of("user.missing"));
    private static final long MISSING = 77L << 24;

    private final Map<String, Set<Reason>> seen = new TreeMap<>();
    private final SharedDatabases.Lease lease = SharedDatabases.inMemory("reasons", DatabaseOptions.defaults());
    private final LocalNamespace namespace = lease.database().namespace();
    private List<Long> inodes;
    private List<FileName> names;
    private final List<Long> sessions = new ArrayList<>();

    @BeforeEach
    void aTreeWithOneOfEach() {
        namespace.registerMount("m");
        namespace.registerMount("retired");
        namespace.retireMount("retired");
        long file = make("m", Namespace.ROOT_INODE, "f", file(10));
        namespace.apply(
                new Mutation.SetXattr("m", file, XATTRS.getFirst(), new byte[]{1}, Mutation.XattrMode.CREATE), null);
        long directory = make("m", Namespace.ROOT_INODE, "d", NewInode.directory(0755));
        long full = make("m", Namespace.ROOT_INODE, "full", NewInode.directory(0755));
        long below = make("m", full, "x", NewInode.directory(0755));
        long linked = make("m", full, "l", file(10));
        namespace.apply(new Mutation.Link("m", linked, Namespace.ROOT_INODE, FileName.of("l")), null);
        long symlink = make("m", Namespace.ROOT_INODE, "s", NewInode.symlink("s".getBytes(StandardCharsets.UTF_8)));
        long limited = make("m", Namespace.ROOT_INODE, "q", NewInode.directory(0755));
        long within = make("m", limited, "f", file(10));
        namespace.setQuota("m", limited, 10, 1);
        sessions.add(namespace.createSession("m", "", 0).id());
        inodes = List.of(Namespace.ROOT_INODE, file, directory, full, below, linked, symlink, limited, within,
                MISSING, 0L, -3L);
        names = List.of(FileName.of("f"), FileName.of("d"), FileName.of("full"), FileName.of("x"), FileName.of("l"),
                FileName.of("s"), FileName.of("q"), FileName.of("new"));
    }

    @AfterEach
    void close() {
        lease.close();
    }

    private long make(String mount, long parent, String name, NewInode inode) {
        return namespace.apply(new Mutation.Create(mount, parent, FileName.of(name), inode), null).entry().inode();
    }

    private static NewInode file(long size) {
        return new NewInode(FileType.FILE, 0644, 0, 0, size, 0, null, null);
    }

    private void note(String rpc, Runnable call) {
        try {
            call.run();
        } catch (NamespaceException e) {
            seen.computeIfAbsent(rpc, _ -> EnumSet.noneOf(Reason.class)).add(e.reason());
        }
    }

    /** Applies it in a transaction that is dropped: the tree stays. */
    private void change(String rpc, Mutation mutation) {
        note(rpc, () -> {
            try (NamespaceTxn txn = namespace.begin()) {
                txn.apply(mutation);
            }
        });
    }

    private void changes() {
        for (String mount : MOUNTS) {
            for (long inode : inodes) {
                for (Long size : Arrays.asList(null, 0L, 1_000L, -1L)) {
                    change("SetAttr", new Mutation.SetAttr(mount, inode, 0600, null, null, size, null, null, null));
                }
                for (long session : new long[]{sessions.getFirst(), 5, 0}) {
                    change("Open", new Mutation.Open(mount, inode, session));
                    change("Close", new Mutation.Close(mount, inode, session));
                }
                for (XattrName name : XATTRS) {
                    for (Mutation.XattrMode mode : Mutation.XattrMode.values()) {
                        change("SetXattr", new Mutation.SetXattr(mount, inode, name, new byte[1], mode));
                        change("SetXattr", new Mutation.SetXattr(mount, inode, name, new byte[1 << 20], mode));
                    }
                    change("RemoveXattr", new Mutation.RemoveXattr(mount, inode, name));
                }
                for (FileName name : names) {
                    change("Create", new Mutation.Create(mount, inode, name, file(0)));
                    change("Create", new Mutation.Create(mount, inode, name, file(-1)));
                    change("Create", new Mutation.Create(mount, inode, name, NewInode.directory(0755)));
                    change("Symlink", new Mutation.Create(mount, inode, name, NewInode.symlink(new byte[]{'t'})));
                    change("Symlink", new Mutation.Create(mount, inode, name, NewInode.symlink(new byte[0])));
                    change("Unlink", new Mutation.Unlink(mount, inode, name));
                    change("RemoveDir", new Mutation.RemoveDir(mount, inode, name));
                    change("RemoveSubtree", new Mutation.RemoveSubtree(mount, inode, name));
                    for (long other : inodes) {
                        change("Link", new Mutation.Link(mount, other, inode, name));
                    }
                }
            }
        }
        for (long from : inodes) {
            for (FileName name : names) {
                for (long to : inodes) {
                    for (FileName newName : names) {
                        for (RenameMode mode : RenameMode.values()) {
                            change("Rename", new Mutation.Rename("m", from, name, "m", to, newName, mode));
                        }
                    }
                }
            }
        }
        for (String mount : List.of("retired", "none")) {
            change("Rename", new Mutation.Rename(mount, Namespace.ROOT_INODE, names.get(0), mount,
                    Namespace.ROOT_INODE, names.get(1), RenameMode.REPLACE));
        }
        change("Rename", new Mutation.Rename("m", Namespace.ROOT_INODE, names.get(0), "retired",
                Namespace.ROOT_INODE, names.get(1), RenameMode.REPLACE));
    }

    private void reads() {
        long future = Long.MAX_VALUE - 1;
        for (String mount : MOUNTS) {
            for (long version : new long[]{0, future, -1}) {
                for (long inode : inodes) {
                    note("GetAttr", () -> namespace.getAttr(mount, inode, version));
                    note("LookupInode", () -> namespace.lookupInode(mount, inode, version));
                    XATTRS.forEach(name -> note("GetXattr", () -> namespace.getXattr(mount, inode, name, version)));
                    note("Du", () -> namespace.du(mount, inode, version));
                    note("ListXattrs", () -> namespace.listXattrs(mount, inode, version));
                    note("BatchGetAttr", () -> namespace.batchGetAttr(mount, List.of(inode), version));
                    for (FileName name : names) {
                        note("Lookup", () -> namespace.lookup(mount, inode, name, version));
                        note("BatchLookup", () -> namespace.batchLookup(mount, inode, List.of(name), version));
                    }
                    for (int limit : new int[]{0, 1, 10_001}) {
                        note("ReadDir", () -> namespace.readDir(mount, inode, null, limit, version));
                        note("BatchReadDir", () -> namespace.batchReadDir(mount, List.of(inode), limit, version));
                        note("ListSubtree", () -> namespace.listSubtree(mount, inode, TreeRange.ALL, List.of(), limit,
                                version));
                        note("ReadDirPlus", () -> namespace.readDirPlus(mount, inode, null, limit, version));
                    }
                }
                for (int limit : new int[]{0, 1}) {
                    note("FindByXattr", () -> namespace.findByXattr(mount, XATTRS.getFirst(), XattrValues.ALL, null,
                            limit, version));
                }
                for (String path : List.of("/", "/f", "/f/x", "/none/x", "/s", "/s/x", "f", "/..", "/\0",
                        "/" + "a".repeat(256), "/a".repeat(NamespaceLimits.MAX_PATH_BYTES))) {
                    note("Stat", () -> namespace.stat(mount, EntryPath.of(path), version));
                    note("ListPath", () -> namespace.readDirPlus(mount, EntryPath.of(path), null, 1, version));
                    note("Apply", () -> namespace.apply(Change.unlink(mount, EntryPath.of(path + "/none")), null));
                    note("Apply", () -> namespace
                            .apply(Change.unlink(mount, EntryPath.of("/none")).when(Condition.exists()), null));
                    note("LookupPath", () -> namespace.lookupPath(mount, path.getBytes(StandardCharsets.UTF_8), true,
                            version));
                }
            }
            note("BatchLookup", () -> namespace.batchLookup(mount, Namespace.ROOT_INODE,
                    Collections.nCopies(10_001, names.getFirst()), 0));
            note("BatchReadDir", () -> namespace.batchReadDir(mount, Collections.nCopies(10_001, 1L), 1, 0));
            note("BatchGetAttr", () -> namespace.batchGetAttr(mount, Collections.nCopies(10_001, 1L), 0));
        }
        note("GetReadVersion", namespace::readVersion);
    }

    private void journals() {
        Journals journals = namespace.journals();
        for (String mount : MOUNTS) {
            note("SetJournal", () -> journals.set(mount, 0, 0));
            note("GetJournal", () -> journals.find(mount));
            note("ReadChanges", () -> journals.read(mount,
                    new JournalQuery(0, Long.MAX_VALUE, 2, Long.MAX_VALUE, null, null, true), 1));
            for (long inode : inodes) {
                for (long version : new long[]{0, 2, Long.MAX_VALUE}) {
                    note("CreateConsumer", () -> journals.createConsumer(mount, "v" + version, inode, version, false));
                }
            }
            note("CreateConsumer", () -> journals.createConsumer(mount, "a/b", Namespace.ROOT_INODE, 0, false));
            note("ListConsumers", () -> journals.consumers(mount));
            note("ClaimChanges", () -> journals.claim(mount, "v0", ChangeClaim.of(1)));
            note("ReleaseChanges", () -> journals.release(mount, "v0", List.of(5L), ""));
            note("DropConsumer", () -> journals.dropConsumer(mount, "v0"));
            note("DropJournal", () -> journals.drop(mount));
        }
    }

    private void contents() {
        Contents contents = namespace.contents();
        List<BlobId> aborted = contents.beginUploads("m", 0, 1, 0).blobs();
        contents.abortUploads("m", aborted);
        List<Extent> extents = List.of(new Extent(0, 1, aborted.getFirst(), 0));
        for (String mount : MOUNTS) {
            for (long inode : inodes) {
                for (ContentChange change : List.of(new ContentChange.Write(extents), new ContentChange.Truncate(1_000),
                        new ContentChange.Compact(extents, extents),
                        new ContentChange.Replace(Content.ofExtents(1, extents)))) {
                    change("WriteContent", new Mutation.WriteContent(mount, inode, change));
                }
                note("GetContent", () -> contents.read(mount, inode, 0, 0, 1, 0));
                note("BatchGetContent", () -> contents.readAll(mount, List.of(inode), 0));
            }
            note("BeginUploads", () -> contents.beginUploads(mount, 0, 1, 0));
            note("BeginUploads", () -> contents.adoptBlobs(mount, aborted, 0));
            note("RenewUploads", () -> contents.renewUploads(mount, aborted, 0));
            note("AbortUploads", () -> contents.abortUploads(mount, aborted));
            note("GetBlobOwnership", () -> contents.ownership(mount));
            note("SetBlobOwnership", () -> contents.shareBlobs(mount, "other-1"));
            note("ListReleasedBlobs", () -> contents.released(mount, null, 1));
            note("MeasureRetainedBlobs", () -> contents.measureRetained(mount));
            note("ListBlobs", () -> contents.listBlobs(mount, ""));
            note("MoveBlobs", () -> contents.moveBlobs(mount, BlobMove.Phase.DONE, 7, BlobMove.Store.NONE));
            note("GetBlobStates", () -> contents.blobStates(mount, aborted));
            note("SetMountStorage", () -> contents.setStorage(mount, MountStorage.NONE));
            note("SetMountOption", () -> contents.setOption(mount, MountOption.SERVE_BLOBS, false));
            note("AcknowledgeBlobs", () -> contents.acknowledge(mount, List.of(new BlobId(1, 2))));
        }
    }

    private List<String> publishTable(String mount, String name) {
        try (NamespaceTxn txn = namespace.begin()) {
            txn.tables(mount).setLimit(1);
            txn.commit();
        }
        StoredTable table = new StoredTable(1, name, 2, 0, List.of(), List.of(3L), List.of(), List.of(),
                new byte[name.equals("large") ? StoredTable.MAX_DEFINITION_BYTES : 1]);
        return namespace.restoreTables(mount,
                new TableRestore.Publish(table, new TableReader.Size(1, List.of(2L)), List.of(), "", Map.of()));
    }

    private void administration() {
        note("ListMounts", namespace::mounts);
        note("BeginHold", () -> namespace.contents().beginHold("", "/backups", 1));
        note("FinishHold", () -> namespace.contents().finishHold("none", "b", 1));
        note("ListHolds", namespace.contents()::holds);
        note("DropHold", () -> namespace.contents().dropHold("none"));
        for (String mount : List.of("m", "retired", "none", "", "a/b", "a".repeat(300))) {
            for (int attempt = 0; attempt < 2; attempt++) {
                note("RestoreTables", () -> namespace.restoreTables(mount, new TableRestore.Begin(9)));
            }
            for (String name : List.of("", "large", "beyond the limit")) {
                note("RestoreTables", () -> publishTable(mount, name));
            }
            for (MountRestore step : List.of(new MountRestore.AddView("", "", List.of(), "", List.of()),
                    new MountRestore.AddView("v", "", List.of(), "", List.of()),
                    new MountRestore.Check("", List.of("v"), 1, 0),
                    new MountRestore.Check("", List.of(), Long.MAX_VALUE, 0),
                    new MountRestore.Check("", List.of(), 1, 2))) {
                note("RestoreMount", () -> namespace.restoreMount(mount, step));
            }
            for (long inode : inodes) {
                note("RestoreMount",
                        () -> namespace.restoreMount(mount, new MountRestore.AddSchedule(inode, 0, 0, 1, "")));
                note("AttachDraft", () -> namespace.drafts().attach(mount, inode, MISSING));
                note("ListOwnedObjects", () -> namespace.ownedObjects(mount, inode, 0));
            }
            stagePatches(mount);
            note("GetAttachments", () -> namespace.attachments(mount, List.of(Namespace.ROOT_INODE)));
            note("GetMount", () -> namespace.mount(mount));
            for (String path : List.of("/f", "/f/below", "/q/new/new")) {
                note("GetWriteLimits", () -> namespace.writeLimits(mount, EntryPath.of(path)));
            }
            note("ListQuotas", () -> namespace.quotas(mount));
            note("ListSnapshots", () -> namespace.snapshots(mount));
            note("ListDrafts", () -> namespace.drafts().list(mount));
            note("DropDraft", () -> namespace.drafts().drop(mount, MISSING, true));
            note("NarrowSnapshot", () -> namespace.retention().narrow(mount, 1, 1));
            note("EstimateSnapshotSpace", () -> namespace.retention().estimateSpace(mount));
            note("MeasureSnapshotBlobs", () -> namespace.retention().measureBlobs(mount));
            note("ResolveVersion", () -> namespace.resolveVersion(mount, "none", null));
            note("ConfigureSnapshots", namespace.retention()::keepsHistory);
            note("ListSnapshotSchedules", () -> namespace.snapshotSchedules(mount));
            note("ListSessions", () -> namespace.sessions(mount));
            note("ListIndexes", () -> namespace.indexes(mount));
            for (int i = 0; i <= XattrIndex.MOST; i++) {
                String index = "i" + i;
                note("CreateIndex", () -> namespace.createIndex(mount, index, XATTRS.getFirst()));
            }
            note("CreateIndex", () -> namespace.createIndex(mount, "i0", XATTRS.getFirst()));
            note("CreateIndex", () -> namespace.createIndex(mount, "", XATTRS.getFirst()));
            note("PurgeMount", () -> namespace.purgeMount(mount));
            note("ListAuthorities", () -> namespace.authorities(mount));
            for (long inode : inodes) {
                for (String owner : List.of("", "other")) {
                    note("ChangeAuthority",
                            () -> namespace.changeAuthority(mount, inode, SubtreeAuthority.Action.HAND_OVER, owner, 1));
                }
            }
            note("ListSources", () -> namespace.sources().list(mount, 0));
            note("ListImports", () -> namespace.sources().imports(mount, 0));
            note("ListKeptAttributes", () -> namespace.sources().kept(mount,
                    new KeptAttributes.Query(0, KeptAttributes.Selection.LOST, List.of(), "", 0)));
            for (long inode : inodes) {
                note("FindIdentities", () -> namespace.sources().find(mount, inode, List.of()));
                note("RecordScan",
                        () -> namespace.sources().scan(mount, inode, new ScanStep.Release(List.of(), List.of())));
                for (SourceChange change : List.of(new SourceChange.Claim("a", "none", "f", 3_000),
                        new SourceChange.Claim("b", "none", "f", 3_000),
                        new SourceChange.Report(1, 0, 0, 0, "", "", false))) {
                    note("ChangeSource", () -> namespace.sources().change(mount, inode, change));
                }
            }
            note("DropIndex", () -> namespace.dropIndex(mount, "none"));
            inodes.forEach(inode -> note("CreateSession", () -> namespace.createSession(mount, "", 0, inode)));
            for (long number : new long[]{-1, 0, 1_000}) {
                note("CreateSession", () -> namespace.createSession(mount, "", number));
                note("Sync", () -> namespace.sync(mount, 0, number));
                note("RenewSession", () -> namespace.renewSession(mount, number));
                note("DestroySession", () -> namespace.destroySession(mount, number));
            }
            for (long inode : inodes) {
                for (long session : new long[]{sessions.getFirst(), 5}) {
                    FileLock wanted = FileLock.flock(inode, session, 1, FileLock.Type.WRITE);
                    note("SetLock", () -> namespace.setLock(mount, wanted, 0));
                    note("GetLock", () -> namespace.getLock(mount, wanted));
                }
                note("GetQuotaUsage", () -> namespace.quota(mount, inode));
                note("RetireSnapshotSubtree", () -> namespace.retireSnapshot(mount, inode, 5));
                note("SetSnapshotSchedule", () -> namespace.scheduleSnapshots(mount, inode, 0, 0, 1));
                note("SetSnapshotSchedule", () -> namespace.scheduleSnapshots(mount, inode, 0, 0, 0));
                note("SnapshotSubtree", () -> namespace.snapshotSubtree(mount, inode, "label"));
                note("CreateFixedSnapshot", () -> {
                    long version = namespace.createFixedSnapshot(mount, inode, "fixed", "", "", false).readVersion();
                    note("SnapshotSubtree", () -> namespace.snapshotSubtree(mount, inode, "fixed"));
                    note("RetireSnapshotSubtree", () -> namespace.retireSnapshot(mount, inode, version));
                });
                note("SnapshotSubtree", () -> namespace.snapshotSubtree(mount, inode, "l".repeat(2_000)));
                for (long limit : new long[]{-1, 0, 1_000}) {
                    note("SetQuota", () -> namespace.setQuota(mount, inode, limit, limit));
                }
            }
            note("RegisterMount", () -> namespace.registerMount(mount));
        }
        for (String mount : List.of("none", "a/b", "retired")) {
            note("RetireMount", () -> namespace.retireMount(mount.equals("none") ? "never" : mount));
        }
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void everyCallGivesTheReasonsThatAreListedAndNoOthers() {
        changes();
        reads();
        administration();
        contents();
        journals();
        Page page = Page.of("docs/reference/grpc.md");
        Map<String, Set<Reason>> listed = listed(page);
        Map<String, Set<Reason>> anyCall = new TreeMap<>();
        for (String section : List.of("Changes", "Reads", "Mounts, quotas, snapshots", "Subtree authority", "Sources",
                "Uploads and released blobs", "Journals and consumers", "Sessions and open files")) {
            Page part = page.section(section);
            Set<Reason> general = reasons(Page.code(part.line("Each of these calls can also fail with")));
            part.table("RPC", "description")
                    .forEach(row -> anyCall.put(Page.plain(row.get(0)), general));
        }
        Map<String, Set<Reason>> expected = new TreeMap<>();
        Map<String, Set<Reason>> given = new TreeMap<>();
        for (String rpc : anyCall.keySet()) {
            if (!rpc.equals("Transact") && !rpc.equals("RenameSubtree")) {
                Set<Reason> own = copy(seen.getOrDefault(rpc, Set.of()));
                own.removeAll(anyCall.get(rpc));
                own.addAll(BEYOND_A_TEST.getOrDefault(rpc, Set.of()));
                own.addAll(OF_BLOB_SERVICE.getOrDefault(rpc, Set.of()));
                given.put(rpc, own);
                expected.put(rpc, listed.get(rpc));
            }
        }
        assertEquals(show(given), show(expected),
                "left what the namespace gave, right what docs/reference/grpc.md lists");
    }

    /** A rename of a subtree is a rename that is refused for everything but directories. */
    @Test
    void aSubtreeRenameIsRefusedAsARename() {
        for (FileName name : List.of(FileName.of("f"), FileName.of("l"), FileName.of("s"))) {
            note("RenameSubtree", () -> namespace.renameSubtree(new Mutation.Rename("m", Namespace.ROOT_INODE, name,
                    "m", Namespace.ROOT_INODE, FileName.of("new"), RenameMode.REPLACE), null));
        }
        assertEquals(Set.of(Reason.NOT_A_DIRECTORY), seen.get("RenameSubtree"));
        Map<String, Set<Reason>> listed = listed(Page.of("docs/reference/grpc.md"));
        assertEquals(listed.get("Rename"), listed.get("RenameSubtree"));
    }

    /** The steps of a transaction that only read. */
    @Test
    void aReadingStepIsRefusedAsTheCall() {
        for (long inode : inodes) {
            for (FileName name : names) {
                note("Lookup", () -> namespace.transact(List.of(new Query.Lookup("m", inode, name)), null));
            }
            note("GetAttr", () -> namespace.transact(List.of(new Query.GetAttr("m", inode)), null));
        }
        Map<String, Set<Reason>> listed = listed(Page.of("docs/reference/grpc.md"));
        for (String rpc : List.of("Lookup", "GetAttr")) {
            Set<Reason> own = copy(seen.get(rpc));
            own.removeAll(Set.of(Reason.INVALID_ARGUMENT));
            assertEquals(listed.get(rpc), own, rpc);
        }
    }

    /** What the tables list, by call. */
    private static Map<String, Set<Reason>> listed(Page page) {
        Map<String, Set<Reason>> listed = new TreeMap<>();
        for (String section : List.of("Changes", "Reads", "Mounts, quotas, snapshots",
                "Subtree authority", "Sources", "Uploads and released blobs", "Journals and consumers",
                "Sessions and open files", "Streams", "Routing")) {
            for (List<String> row : page.section(section).table("RPC", "description")) {
                listed.put(Page.plain(row.get(0)), reasons(Page.code(row.get(1))));
            }
        }
        return listed;
    }

    /** Those of the words that are reasons. */
    private static Set<Reason> reasons(Collection<String> words) {
        Set<Reason> reasons = EnumSet.noneOf(Reason.class);
        for (Reason reason : Reason.values()) {
            if (words.contains(reason.name())) {
                reasons.add(reason);
            }
        }
        return reasons;
    }

    private static Set<Reason> copy(Set<Reason> reasons) {
        Set<Reason> copy = EnumSet.noneOf(Reason.class);
        copy.addAll(reasons);
        return copy;
    }

    /** One line a call, so that a difference is seen. */
    private static String show(Map<String, Set<Reason>> reasons) {
        StringBuilder text = new StringBuilder();
        reasons.forEach((rpc, set) -> text.append(rpc).append(' ').append(new TreeSet<>(set)).append('\n'));
        return text.toString();
    }

    private void stagePatches(String mount) {
        Drafts drafts = namespace.drafts();
        note("ReadPatch", () -> drafts.readPatch(mount, MISSING, 1, 0));
        note("MarkHistory", () -> drafts.markHistory(mount));
        note("CheckHistory", () -> drafts.hasHistory(mount, new HistoryMark(1, 1)));
        note("ListWritableDirectories", () -> drafts.writableDirectories(mount));
        for (int labels : List.of(1, 1_001)) {
            note("FindRetiredLabels",
                    () -> drafts.retiredLabels(mount, EntryPath.of("/d"), Collections.nCopies(labels, "v1")));
        }
        SnapshotInfo used = namespace.snapshotSubtree("m", Namespace.ROOT_INODE, "used");
        for (long inode : inodes) {
            for (String label : List.of("used", "free")) {
                for (Content content : List.of(Content.inline(new byte[5_000]),
                        Content.ofExtents(11, List.of(new Extent(0, 11, new BlobId(1, 1), 0))))) {
                    note("StagePatch",
                            () -> drafts.stagePatch(mount, new Patch(inode, 1, 1, 1, new CommitLabel(label, "", "")),
                                    0, PatchEdit.file("p", 0644, 0, content)));
                }
            }
        }
        namespace.retireSnapshot("m", used.rootInode(), used.readVersion());
    }
}
