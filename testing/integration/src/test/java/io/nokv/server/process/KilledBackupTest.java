package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.base.system.SystemClock;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kill -9} of a backup, and of the server in the middle of one: the next backup goes on, and holds what was acknowledged. */
@Tag(Tier.SYSTEM)
class KilledBackupTest {
    private static final int CHANGES = 300;

    @TempDir
    Path directory;

    private boolean has(Path where, String end) throws IOException {
        try (var files = Files.list(where)) {
            return files.anyMatch(file -> file.toString().endsWith(end));
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private void await(Path where, String end, boolean wanted) throws IOException {
        Await.until("a file *" + end + (wanted ? " to appear in " : " to leave ") + where,
                () -> has(where, end) == wanted);
    }

    @Test
    void theNextBackupGoesOn() throws Exception {
        Path data = directory.resolve("data");
        Path log = directory.resolve("server.log");
        Path backups = directory.resolve("backups");
        AtomicLong acknowledged = new AtomicLong();
        Storm storm;
        try (ServerProcess server = ServerProcess.server(data, log);
                NamespaceClient client = server.connectWithFewRetries()) {
            storm = new Storm(client, "storm", acknowledged, 1);
            Thread writer = Thread.ofPlatform().start(storm);
            Await.until("acknowledged changes", () -> acknowledged.get() >= CHANGES || !writer.isAlive());
            try (ServerProcess backup = ServerProcess.command(directory.resolve("backup.log"), "backup",
                    backups.toString(), "--addr", server.address("grpc"), "--rate", "1")) {
                await(backups.resolve("parts"), ".tmp", true);
                assertTrue(has(data.resolve("engine"), ".building"));
                backup.kill();
            }
            await(data.resolve("engine"), ".building", false);

            try (BackupDirectory half = BackupDirectory.openOrCreate(new RealVfs(backups), "backups");
                    DatabaseCopy copy = client.copyDatabase()) {
                assertEquals(0, half.names().size());
                assertThrows(NamespaceException.class,
                        () -> half.add(copy, new SystemClock(), _ -> server.kill(), _ -> null));
                assertEquals(0, half.names().size());
            }
            writer.join();
        }
        assertTrue(acknowledged.get() >= CHANGES, Files.readString(log));
        try (Database database = Database.open(data, DatabaseOptions.defaults())) {
            assertTrue(!has(data.resolve("engine"), ".building"));
            storm.verify(database.namespace());
        }
        CapturedRun.of("backup", backups.toString(), "--data", data.toString()).expect(0);
        Path restored = directory.resolve("restored");
        CapturedRun.of("restore", backups.toString(), "--data", restored.toString()).expect(0);
        try (Database database = Database.open(restored, DatabaseOptions.defaults())) {
            assertTrue(database.check(finding -> fail(finding.toString())).clean());
            storm.verify(database.namespace());
        }
    }
}
