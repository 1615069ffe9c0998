package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.vfs.VfsIo;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobOwnership;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.SkippedNumbers;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.PostgresDatabases;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that restore a database or a mount, as its old clients and its blobs see them. */
@Tag(Tier.INTEGRATION)
class RestoredDatabaseTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;

    @TempDir
    private Path directory;

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private Database open(String name) {
        return Database.open(directory.resolve(name), DatabaseOptions.of(LocalServer.configWithoutBlobStores()));
    }

    private static Set<Long> create(Namespace namespace, String prefix, int count) {
        return namespace
                .transact(IntStream.range(0, count)
                        .mapToObj(i -> new Mutation.Create(MOUNT, ROOT, FileName.of(prefix + i),
                                i % 10 == 0 ? NewInode.directory(0755) : NewInode.file(0644)))
                        .toList(), null)
                .stream().map(result -> result.entry().inode()).collect(Collectors.toSet());
    }

    private static BlobId writeFile(Namespace namespace, String name) {
        BlobId blob = namespace.contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
        namespace.transact(List.of(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644)),
                new Mutation.WriteContent(MOUNT, Mutation.resultOf(0),
                        new ContentChange.Replace(Content.ofExtents(5, List.of(new Extent(0, 5, blob, 0)))))),
                null);
        return blob;
    }

    @Test
    void noCopyIssuesTheNumbersOfTheOriginalOrOfAnotherCopy() throws IOException {
        long session;
        try (Database original = open("original")) {
            create(original.namespace(), "early", 5);
            session = original.namespace().createSession(MOUNT, "job", 0).id();
        }
        CapturedRun.of("backup", path("backups"), "--no-blobs", "--data", path("original")).expect(0);
        try (Stream<Path> files = Files.walk(directory.resolve("original"))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("copy").resolve(directory.resolve("original").relativize(file)));
            }
        }
        CapturedRun.of("mark-restored", "--data", path("copy")).expect(0);
        CapturedRun.of("restore", path("backups"), "--data", path("restored")).expect(0);
        Set<Long> lost;
        try (Database original = open("original")) {
            lost = create(original.namespace(), "lost", 1_100);
        }
        Set<Long> ids = new HashSet<>(Set.of(0L));
        for (String name : List.of("copy", "restored")) {
            try (Database database = open(name)) {
                Namespace namespace = database.namespace();
                assertTrue(Collections.disjoint(lost, create(namespace, "new", 300)), name);
                assertEquals(Reason.SESSION_NOT_FOUND,
                        assertThrows(NamespaceException.class, () -> namespace.renewSession(MOUNT, session)).reason());
                assertTrue(ids.add(namespace.createSession(MOUNT, "job", 0).restoreId()));
                assertEquals(0, database.check(_ -> {}).findings());
            }
        }
    }

    @Test
    void markingExpiresTheCursorsAfterTheLastChange() {
        assertMarkingExpiresCursors(() -> {
            Database database = open("copy");
            // The next opening notices a copy, and its commit must not count as the last change.
            VfsIo.replace(new RealVfs(directory.resolve("copy")), "", "nokv.location",
                    "0 /original".getBytes(StandardCharsets.UTF_8));
            return database;
        }, "--data", path("copy"));
    }

    /** The copy of a running server has reserved versions above its last change, at which the original went on to commit. */
    private static void assertMarkingExpiresCursors(Supplier<Database> open, String option, String value) {
        long last;
        long reserved;
        try (Database database = open.get()) {
            database.namespace().journals().set(MOUNT, 0, 0);
            last = createFile(database, "copied");
            database.namespace().createSession(MOUNT, "job", 0);
            reserved = database.store().readVersion();
            assertTrue(reserved > last);
            assertFalse(hasJournalGap(database));
        }
        CapturedRun.of("mark-restored", option, value).expect(0);
        try (Database database = open.get()) {
            long first = createFile(database, "first");
            createFile(database, "second");
            assertEquals(FileName.of("first"), nextName(database, last));
            assertEquals(FileName.of("second"), nextName(database, first));
            assertEquals(Reason.WATCH_EXPIRED,
                    assertThrows(NamespaceException.class, () -> nextName(database, reserved)).reason());
            assertFalse(hasJournalGap(database));
        }
    }

    private static boolean hasJournalGap(Database database) {
        return database.namespace().journals().read(MOUNT, JournalQuery.ALL, 1_000).stream()
                .anyMatch(entry -> entry.kind() == JournalEntry.Kind.GAP);
    }

    private static long createFile(Database database, String name) {
        return database.namespace()
                .apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644)), null).version();
    }

    private static FileName nextName(Database database, long cursor) {
        try (Namespace.Watch watch = database.namespace().watchSubtree(MOUNT, ROOT, cursor)) {
            return watch.next(60_000).name();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aPostgresStoreIsMarkedByTheSameCommand() throws IOException {
        Path file = Files.writeString(directory.resolve("nokv.json"), "{\"data\": \"" + path("data")
                + "\", \"store\": {\"url\": \"" + InstalledPostgres.shared().database() + "\"}}");
        NokvConfig config = ConfigFile.find(file, directory);
        Supplier<Database> open = () -> PostgresDatabases.open(PostgresStore.of(config.store()),
                directory.resolve("data"),
                DatabaseOptions.of(config), _ -> {});
        long last;
        try (Database database = open.get()) {
            last = Collections.min(create(database.namespace(), "early", 2));
        }
        assertMarkingExpiresCursors(open, "--config", file.toString());
        try (Database database = open.get()) {
            assertTrue(Collections.min(create(database.namespace(), "new", 2)) > last + SkippedNumbers.MARGIN);
            assertFalse(database.namespace().contents().ownership(MOUNT).confirmed());
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aDrillReleasesNothingUntilItsBlobsAreConfirmed() {
        List<BlobId> queued;
        try (Database original = open("original")) {
            queued = original.namespace().contents().beginUploads(MOUNT, 0, 1, 0).blobs();
            original.namespace().contents().abortUploads(MOUNT, queued);
        }
        CapturedRun.of("backup", path("backups"), "--no-blobs", "--data", path("original")).expect(0);
        assertTrue(CapturedRun.of("restore", path("backups"), "--data", path("drill")).expect(0).out()
                .contains("confirm-blobs"));
        String remedy = "nokv mount confirm-blobs default";
        assertTrue(CapturedRun.of("doctor", "--data", path("drill")).out().contains(remedy));
        try (LocalServer server = LocalServer.start(directory.resolve("drill"))) {
            Contents contents = server.database().namespace().contents();
            Supplier<String> doctor = () -> CapturedRun
                    .of("doctor", "--data", path("drill"), "--http", server.httpAddress()).out();
            assertEquals(List.of(), contents.released(MOUNT, null, 10));
            assertTrue(doctor.get().contains(remedy));
            CapturedRun.of("mount", "confirm-blobs", "--addr", server.grpcAddress()).expect(2);
            CapturedRun.of("mount", "confirm-blobs", "--all", "--addr", server.grpcAddress()).expect(0);
            assertEquals(queued, contents.released(MOUNT, null, 10));
            assertFalse(doctor.get().contains(remedy));
        }
    }

    @Test
    void aMountWithBlobsIsRestoredUnderAnotherName() {
        MountStorage storage = MountStorage.NONE.withBlobStore(path("blobs"));
        BlobId blob;
        BlobOwnership ownership;
        try (Database original = open("original")) {
            original.namespace().contents().setStorage(MOUNT, storage);
            blob = writeFile(original.namespace(), "f");
            ownership = original.namespace().contents().ownership(MOUNT);
        }
        CapturedRun.of("backup", path("backups"), "--no-blobs", "--data", path("original")).expect(0);
        for (String name : List.of("original", "other")) {
            String warnings = CapturedRun
                    .of("restore", path("backups"), "--allow-omitted-objects",
                            "--mount", MOUNT, "--to-mount", "b", "--data", path(name))
                    .expect(0)
                    .err();
            // The blob store does not exist, which matters only without the original mount.
            assertEquals(name.equals("other"), warnings.contains("nokv blobs check --mount b"), warnings);
            try (Database database = open(name)) {
                Namespace namespace = database.namespace();
                long inode = namespace.lookup("b", ROOT, FileName.of("f"), 0).inode();
                assertEquals(blob,
                        namespace.contents().read("b", inode, 0, 0, 1, 0).content().extents().getFirst().blob());
                assertEquals(storage, namespace.mount("b").storage());
                assertEquals(new BlobOwnership(ownership.owner(), name.equals("original")),
                        namespace.contents().ownership("b"));
                assertEquals(0, database.check(_ -> {}).findings());
            }
        }
    }

    @Test
    void aMountIsNotRestoredIntoAnotherDatabaseIfABlobHasBeenCollected() throws IOException {
        BlobStore store = new DirectoryStore(directory.resolve("blobs"));
        List<BlobId> blobs;
        try (Database original = open("original")) {
            Namespace namespace = original.namespace();
            namespace.contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore(path("blobs")));
            try (MountContents contents = MountContents.open(namespace, MOUNT, ContentOptions.DEFAULT)) {
                contents.claimStore(false);
            }
            blobs = List.of(writeFile(namespace, "f"), writeFile(namespace, "g"));
        }
        for (BlobId blob : blobs) {
            store.write(blob, new byte[5], 5);
        }
        CapturedRun.of("backup", path("backups"), "--no-blobs", "--data", path("original")).expect(0);
        assertEquals("nokv: " + ConfigArguments.creationNotice(directory.resolve("other")) + "\n",
                CapturedRun.of("restore", path("backups"), "--allow-omitted-objects",
                        "--mount", MOUNT, "--to-mount", "b", "--data", path("other"))
                        .expect(0)
                        .err());

        store.delete(blobs.subList(1, 2));
        // The database "other" now has a mount that shares the blobs, but it still cannot know of their release.
        for (String name : List.of("other", "new")) {
            String error = CapturedRun
                    .of("restore", path("backups"), "--allow-omitted-objects",
                            "--mount", MOUNT, "--to-mount", "c", "--data", path(name))
                    .expect(1)
                    .err();
            assertTrue(error.contains(blobs.get(1).toString()), error);
            try (Database database = open(name)) {
                assertTrue(database.namespace().mounts().stream().noneMatch(mount -> mount.name().equals("c")));
            }
        }
    }
}
