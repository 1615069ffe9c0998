package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.SystemClock;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup keeps the blobs of its files and snapshots until it is pruned. */
@Tag(Tier.SYSTEM)
final class BackupBlobsTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;

    @TempDir
    private Path directory;

    private Database open(String name) {
        DatabaseOptions defaults = DatabaseOptions.defaults();
        return Database.open(directory.resolve(name), new DatabaseOptions(defaults.engine(),
                defaults.transactions().withRetentionMillis(1), defaults.trashMillis(), MOUNT));
    }

    private BackupJob.Result backUp(Database database, int keep, LongConsumer fetched) {
        try (BackupDirectory backups = BackupDirectory.openOrCreate(directory.resolve("backups"), new SystemClock())) {
            return BackupJob.run(database.namespace(), backups,
                    new BackupJob.Options("backups", keep, BackupJob.DEFAULT_HOLD_MILLIS), new SystemClock(), fetched);
        }
    }

    private Database restore() {
        CapturedRun.of("restore", directory.resolve("backups").toString(), "--data",
                directory.resolve("restored").toString()).expect(0);
        return open("restored");
    }

    private static long create(Namespace namespace, String name) {
        return namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644)), null).entry()
                .inode();
    }

    private static BlobId rewrite(Namespace namespace, long file) {
        BlobId blob = namespace.contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
        namespace.apply(new Mutation.WriteContent(MOUNT, file,
                new ContentChange.Replace(Content.ofExtents(1, List.of(new Extent(0, 1, blob, 0))))), null);
        return blob;
    }

    private static BlobId blobOf(Namespace namespace, long file, long version) {
        return namespace.contents().read(MOUNT, file, 0, 0, 1, version).content().extents().getFirst().blob();
    }

    /** Lets the retention pass, which a newer blob proves by its release. Returns the other released blobs. */
    private static Set<BlobId> released(Database database) {
        Namespace namespace = database.namespace();
        BlobId probe = rewrite(namespace, create(namespace, "probe"));
        namespace.apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of("probe")), null);
        Await.until("the probe to be released", () -> {
            ((KvTxnRunner) database.store()).kv().collectGarbage();
            ((NamespaceExecutor) namespace).collectBlobs();
            return namespace.contents().released(MOUNT, null, 100).contains(probe);
        });
        Set<BlobId> released = new TreeSet<>(namespace.contents().released(MOUNT, null, 100));
        namespace.contents().acknowledge(MOUNT, List.copyOf(released));
        released.remove(probe);
        return released;
    }

    @Test
    void aFileThatChangesAfterTheBackupKeepsItsOldBlobUntilTheBackupIsPruned() {
        try (Database database = open("data")) {
            long file = create(database.namespace(), "f");
            BlobId old = rewrite(database.namespace(), file);
            Backup first = backUp(database, 1, _ -> {}).added().backup();
            rewrite(database.namespace(), file);
            assertEquals(Set.of(), released(database));
            assertTrue(database.store().history().safePoint() > first.version(), "the hold keeps no rows");
            try (Database restored = restore()) {
                assertEquals(old, blobOf(restored.namespace(), file, 0));
            }
            BackupJob.Result second = backUp(database, 1, _ -> {});
            assertEquals(List.of(second.hold()), database.namespace().contents().holds());
            assertEquals(Set.of(old), released(database));
        }
    }

    @Test
    void theVerificationChecksTheBlobsOfEveryHeldBackupAndNoOthers() throws IOException {
        Path blobs = Files.createDirectory(directory.resolve("blobs"));
        List<Path> files = new ArrayList<>();
        try (Database database = open("data")) {
            Namespace namespace = database.namespace();
            namespace.contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore(blobs.toUri().toString()));
            try (MountContents contents = MountContents.open(namespace, MOUNT, ContentOptions.DEFAULT)) {
                contents.claimStore(false);
            }
            long file = create(namespace, "f");
            for (int i = 0; i < 3; i++) {
                files.add(blobs.resolve(BlobStore.name(rewrite(namespace, file))));
                Files.createDirectories(files.getLast().getParent());
                Files.write(files.getLast(), new byte[1]);
                assertEquals(Set.of(), released(database));
                backUp(database, 2, _ -> {});
            }
        }
        String[] verify = {"backup", directory.resolve("backups").toString(), "--verify"};
        // Only the pruned backup needed the first blob, and only the older of the two others needs the second.
        Files.delete(files.get(0));
        assertEquals("", CapturedRun.of(verify).expect(0).err());
        Files.delete(files.get(1));
        String report = CapturedRun.of(verify).expect(1).out();
        assertTrue(report.contains("lacks 1 of the held blobs, such as " + files.get(1).getFileName()), report);
        Files.move(blobs, directory.resolve("away"));
        assertTrue(CapturedRun.of(verify).expect(1).out().contains("cannot check the blobs of mount default"));
        CapturedRun.of("backup", directory.resolve("backups").toString(), "--verify", "--no-blobs").expect(0);
    }

    @Test
    void aSnapshotThatIsRetiredAfterTheBackupIsReadableAfterTheRestore() {
        try (Database database = open("data")) {
            Namespace namespace = database.namespace();
            long file = create(namespace, "f");
            BlobId blob = rewrite(namespace, file);
            long v1 = namespace.snapshotSubtree(MOUNT, ROOT, "v1").readVersion();
            List<String> shown = WholeNamespace.at(database.namespace(), v1);
            namespace.apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of("f")), null);
            assertEquals(Set.of(), released(database));
            backUp(database, 0, _ -> {});
            namespace.retireSnapshot(MOUNT, ROOT, v1);
            assertEquals(Set.of(), released(database));
            try (Database restored = restore()) {
                assertEquals(shown, WholeNamespace.at(restored.namespace(), v1));
                assertEquals(blob, blobOf(restored.namespace(), file, v1));
            }
        }
    }

    @Test
    void aRestoredDatabaseGoesOnToHoldItsBackup() {
        long file;
        BlobId old;
        String name;
        try (Database database = open("data")) {
            file = create(database.namespace(), "f");
            old = rewrite(database.namespace(), file);
            name = backUp(database, 0, _ -> {}).added().backup().name();
        }
        try (Database restored = restore()) {
            restored.namespace().contents().confirmOwnership(MOUNT);
            rewrite(restored.namespace(), file);
            backUp(restored, 0, _ -> {});
            assertEquals(Set.of(), released(restored));
        }
        String data = directory.resolve("restored").toString();
        assertTrue(CapturedRun.of("hold", "list", "--data", data).expect(0).out().contains(name));
        CapturedRun.of("hold", "drop", name, "--data", data).expect(0);
        assertTrue(CapturedRun.of("hold", "drop", name, "--data", data).expect(1).err().contains("NOT_FOUND"));
        try (Database restored = open("restored")) {
            List<BackupHold> left = restored.namespace().contents().holds();
            assertEquals(1, left.size());
            restored.namespace().contents().dropHold(left.getFirst().id());
            assertEquals(Set.of(old), released(restored));
        }
    }

    @Test
    void aFailedBackupLeavesNoHoldAndTheNextOneDropsThatOfAKilledOne() {
        try (Database database = open("data")) {
            assertThrows(IllegalStateException.class, () -> backUp(database, 0, _ -> {
                throw new IllegalStateException("a failure");
            }));
            assertEquals(List.of(), database.namespace().contents().holds());
            assertThrows(ThreadKilled.class, () -> backUp(database, 0, _ -> {
                throw new ThreadKilled();
            }));
            assertEquals(1, database.namespace().contents().holds().size());
            BackupHold hold = backUp(database, 0, _ -> {}).hold();
            assertEquals(List.of(hold), database.namespace().contents().holds());
        }
    }

    /** A failure that no cleanup catches. */
    static final class ThreadKilled extends Error {
        private static final long serialVersionUID = 1;
    }

    /** Creates /d with the file f, whose blob is returned, and its draft /work. */
    private static BlobId createDraft(Namespace namespace) {
        long top = namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("d"), NewInode.directory(0755)), null)
                .entry().inode();
        BlobId blob = rewrite(namespace, namespace
                .apply(new Mutation.Create(MOUNT, top, FileName.of("f"), NewInode.file(0644)), null).entry().inode());
        namespace.drafts().create(MOUNT, top, 0, ROOT, FileName.of("work"), _ -> {});
        return blob;
    }

    private static long inode(Namespace namespace, String path) {
        return namespace.stat(MOUNT, EntryPath.of(path), 0).entry().inode();
    }

    @Test
    void aDraftKeepsItsBaseAndOnlyItsOwnBlobsThroughARestore() {
        try (Database database = open("data")) {
            Namespace namespace = database.namespace();
            long outside = create(namespace, "outside");
            BlobId other = rewrite(namespace, outside);
            BlobId ofBase = createDraft(namespace);
            DraftInfo draft = namespace.drafts().list(MOUNT).getFirst();
            long file = inode(namespace, "/work/f");
            rewrite(namespace, outside);
            rewrite(namespace, inode(namespace, "/d/f"));
            BlobId changed = rewrite(namespace, file);
            assertEquals(Set.of(other), released(database));
            backUp(database, 0, _ -> {});
            try (Database restored = restore()) {
                Namespace copy = restored.namespace();
                copy.contents().confirmOwnership(MOUNT);
                copy.contents().holds().forEach(hold -> copy.contents().dropHold(hold.id()));
                assertEquals(Set.of(), released(restored));
                assertEquals(List.of(draft), copy.drafts().list(MOUNT));
                assertEquals(ofBase, blobOf(copy, file, draft.baseVersion()));
                MergeResult result = copy.drafts().merge(MOUNT, draft.inode(),
                        MergeOptions.DEFAULT.withWinner(MergeOptions.Winner.DRAFT), _ -> {});
                assertEquals(1, result.conflicts().size());
                assertEquals(changed, blobOf(copy, inode(copy, "/d/f"), 0));
                assertEquals(Set.of(ofBase), released(restored));
            }
        }
    }

    @Test
    void aDraftWhoseBaseIsOlderThanTheBackupIsReportedAndCannotBeMerged() {
        long draft;
        long version;
        try (Database database = open("data")) {
            Namespace namespace = database.namespace();
            createDraft(namespace);
            draft = inode(namespace, "/work");
            rewrite(namespace, inode(namespace, "/work/f"));
            released(database);
            try (NamespaceTxn holdsSafePoint = database.namespace().begin()) {
                version = holdsSafePoint.version();
                namespace.drafts().drop(MOUNT, draft, true);
                ((KvTxnRunner) database.store()).kv().collectGarbage();
                backUp(database, 0, _ -> {});
            }
        }
        String warnings = CapturedRun.of("restore", directory.resolve("backups").toString(), "--as-of",
                Long.toString(version), "--data", directory.resolve("restored").toString()).expect(0).err();
        assertTrue(warnings.contains("keeps its files but cannot be merged"), warnings);
        try (Database restored = open("restored")) {
            Drafts drafts = restored.namespace().drafts();
            assertEquals(Reason.VERSION_TOO_OLD, assertThrows(NamespaceException.class,
                    () -> drafts.merge(MOUNT, draft, MergeOptions.DEFAULT, _ -> {})).reason());
            drafts.drop(MOUNT, draft, true);
        }
    }

    @Test
    void aFixedSnapshotKeepsItsLabelAndItsBlobsThroughARestore() {
        try (Database database = open("data")) {
            Namespace namespace = database.namespace();
            long top = namespace
                    .apply(new Mutation.Create(MOUNT, ROOT, FileName.of("d"), NewInode.directory(0755)), null)
                    .entry().inode();
            long file = namespace.apply(new Mutation.Create(MOUNT, top, FileName.of("f"), NewInode.file(0644)), null)
                    .entry().inode();
            long outside = create(namespace, "outside");
            BlobId own = rewrite(namespace, file);
            BlobId other = rewrite(namespace, outside);
            SnapshotInfo v1 = namespace.createFixedSnapshot(MOUNT, top, "v1", "first", "ann", false);
            rewrite(namespace, file);
            rewrite(namespace, outside);
            assertEquals(Set.of(other), released(database));
            backUp(database, 0, _ -> {});
            namespace.retireSnapshot(MOUNT, top, v1.readVersion(), true);
            assertEquals(Set.of(), released(database));
            try (Database restored = restore()) {
                Namespace copy = restored.namespace();
                copy.contents().confirmOwnership(MOUNT);
                copy.contents().holds().forEach(hold -> copy.contents().dropHold(hold.id()));
                assertEquals(Set.of(), released(restored));
                assertEquals(v1, copy.resolveVersion(MOUNT, "v1", EntryPath.of("/d/f")).snapshot());
                assertEquals(own, blobOf(copy, file, v1.readVersion()));
                assertEquals(Reason.ALREADY_EXISTS,
                        assertThrows(NamespaceException.class, () -> copy.snapshotSubtree(MOUNT, top, "v1")).reason());
                copy.retireSnapshot(MOUNT, top, v1.readVersion(), true);
                assertEquals(Set.of(own), released(restored));
            }
        }
    }
}
