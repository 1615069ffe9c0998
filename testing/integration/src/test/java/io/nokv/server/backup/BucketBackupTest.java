package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.SystemClock;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.load.bucket.S3Address;
import io.nokv.server.backup.BackupBlobsTest.ThreadKilled;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.s3.S3Connection;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups, restores and exports with MinIO. */
@Tag(Tier.SYSTEM)
final class BucketBackupTest {
    private static TestBucket bucket;
    private static S3Connection s3;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path files) throws IOException {
        bucket = new TestBucket(files);
        s3 = new S3Connection(bucket.settings().withRetryMillis(10_000), _ -> {});
    }

    @AfterAll
    static void stop() {
        if (bucket != null) {
            s3.close();
            bucket.close();
        }
    }

    private static CapturedRun nokv(String... arguments) {
        return CapturedRun.of(Stream.concat(Stream.of(arguments), bucket.options().stream()).toArray(String[]::new));
    }

    private static void make(Namespace namespace, String name) {
        namespace.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)),
                null);
    }

    private List<String> restored(String location, String name) {
        Path target = directory.resolve(name);
        nokv("restore", location, "--backup", name, "--data", target.toString()).expect(0);
        try (Database database = Database.open(target, DatabaseOptions.defaults())) {
            return WholeNamespace.at(database.namespace(), 0);
        }
    }

    @Test
    void twoDatabasesShareAPrefix() {
        String location = "s3://acme/two databases+/";
        NokvConfig config = LocalServer.config();
        try (LocalServer one = LocalServer.start(directory.resolve("one"), config);
                LocalServer two = LocalServer.start(directory.resolve("two"), config)) {
            List<LocalServer> servers = List.of(one, two);
            for (int round = 0; round < 4; round++) {
                LocalServer server = servers.get(round % 2);
                make(server.database().namespace(), "f" + round);
                nokv("backup", location, "--addr", server.grpcAddress(), "--keep", "1").expect(0);
            }
            assertTrue(nokv("sql", "--backup", location, "--backup-name",
                    two.database().namespace().contents().holds().getFirst().backup(), "-e", "SELECT path FROM files")
                    .expect(0).out().contains("/f3"));
            assertEquals(2, nokv("backup", location, "--verify").expect(0).out().lines()
                    .filter(line -> line.contains("none")).count());
            for (LocalServer server : servers) {
                List<BackupHold> holds = server.database().namespace().contents().holds();
                assertEquals(1, holds.size());
                assertEquals(WholeNamespace.at(server.database().namespace(), 0),
                        restored(location, holds.getFirst().backup()));
            }
            assertTrue(nokv("restore", location, "--backup",
                    two.database().namespace().contents().holds().getFirst().backup(), "--mount", "default",
                    "--to-mount", "copy", "--addr",
                    one.grpcAddress()).expect(0).out().contains("2 entries"));
        }
    }

    @Test
    void anExportIsTheSameAsInAFileAndBadAddressesAreRejected() throws IOException {
        String data = directory.resolve("data").toString();
        try (Database database = Database.open(Path.of(data), DatabaseOptions.defaults())) {
            make(database.namespace(), "f");
        }
        for (String name : List.of("names.jsonl.gz", "names.parquet")) {
            Path file = directory.resolve(name);
            assertEquals(CapturedRun.of("export", file.toString(), "--data", data).expect(0).out(),
                    nokv("export", "s3://acme/exports/" + name, "--data", data).expect(0).out());
            try (InputStream object = s3.open("s3://acme/exports/" + name)) {
                assertArrayEquals(Files.readAllBytes(file), object.readAllBytes());
            }
        }
        nokv("export", "s3://acme/exports/failed.jsonl", "--mount", "none", "--data", data).expect(1);
        assertFalse(s3.folder(S3Address.parse("s3://acme/exports/")).exists("failed.jsonl"));
        Map.of("backup s3://acme/exports", "contains files that are not backups", "backup s3://missing/x",
                "NoSuchBucket", "restore s3://acme/nothing", "there are no backups", "backup s3://acme/x.tar",
                "tar file", "export s3://acme/exports/", "names no object").forEach((command, message) -> {
                    String error = nokv((command + " --data " + data).split(" ", -1)).expect(1).err();
                    assertTrue(error.contains(message), error);
                });
        nokv("backup", directory.resolve("local").toString(), "--data", data).expect(2);
    }

    /** A process that is killed before one of its changes. Its lock is left out, because the next process would wait a minute for it. */
    private static final class Mortal extends ForwardingVfs {
        private int changesLeft;

        Mortal(Vfs below, int changes) {
            super(below);
            changesLeft = changes;
        }

        private void change() {
            if (changesLeft-- <= 0) {
                throw new ThreadKilled();
            }
        }

        @Override
        public void rename(String from, String to) {
            change();
            below.rename(from, to);
        }

        @Override
        public void delete(String path) {
            change();
            below.delete(path);
        }

        @Override
        public AutoCloseable lock(String path) {
            return () -> {};
        }
    }

    private static boolean tryBackUp(Database database, String location, int changes) {
        try (BackupDirectory backups = BackupDirectory
                .openOrCreate(new Mortal(s3.folder(S3Address.parse(location)), changes), location)) {
            BackupJob.run(database.namespace(), backups,
                    new BackupJob.Options(location, 1, BackupJob.DEFAULT_HOLD_MILLIS), new SystemClock(), _ -> {});
            return true;
        } catch (ThreadKilled e) {
            return false;
        }
    }

    @Test
    void aKillAtAnyChangeLeavesTheFinishedBackupsUsableAndHeld() {
        String location = "s3://acme/kills/";
        try (Database database = Database.open(directory.resolve("data"), DatabaseOptions.defaults())) {
            Map<String, List<String>> restored = new HashMap<>();
            boolean killedWhilePruning = false;
            boolean finished = false;
            for (int changes = 0; !finished; changes++) {
                assertTrue(tryBackUp(database, location, Integer.MAX_VALUE));
                assertEquals(1, database.namespace().contents().holds().size());
                make(database.namespace(), "f" + changes);
                finished = tryBackUp(database, location, changes);
                List<String> held = database.namespace().contents().holds().stream().map(BackupHold::backup).toList();
                try (BackupDirectory backups = new BackupLocation(location).open(() -> s3)) {
                    assertFalse(backups.names().isEmpty());
                    killedWhilePruning |= backups.names().size() == 2;
                    for (String name : backups.names()) {
                        assertTrue(held.contains(name), name + " after " + changes + " changes");
                        assertEquals(WholeNamespace.at(database.namespace(), backups.read(name).version()),
                                restored.computeIfAbsent(name, _ -> restored(location, name)));
                    }
                }
            }
            assertTrue(killedWhilePruning);
        }
    }
}
