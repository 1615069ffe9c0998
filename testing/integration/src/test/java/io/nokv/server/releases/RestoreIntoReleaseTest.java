package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Today's restore, export and purge against a server that lacks their newer calls. */
@Tag(Tier.SYSTEM)
final class RestoreIntoReleaseTest {
    @Test
    void theCommandsWorkAndWarn(@TempDir Path directory) throws IOException, InterruptedException {
        try (ReleasedServer server = new ReleasedServer(Release.of("0.5.0"), directory)) {
            String address = server.endpoints().grpc();
            String backups = directory.resolve("backups").toString();
            String url = "jdbc:nokv://" + server.endpoints().jdbc() + "/";
            CapturedRun.of("sql", url + "default", "-e", "INSERT INTO files (path) VALUES ('/d/f');"
                    + " CREATE TABLE t AS SELECT path AS p FROM files; CREATE VIEW v AS SELECT 1 AS k").expect(0);
            CapturedRun.of("backup", backups, "--addr", address).expect(0);
            String[] restore = {"restore", backups, "--mount", "default", "--to-mount", "old", "--addr", address};
            String error = CapturedRun.of(restore).expect(1).err();
            assertTrue(error.contains("requires a server of release 0.6.0"), error);
            assertFalse(
                    CapturedRun.of("mount", "list", "--json", "--addr", address).expect(0).out().contains("\"old\""));

            CapturedRun.of("sql", url + "default", "-e", "DROP TABLE t").expect(0);
            CapturedRun.of("backup", backups, "--addr", address).expect(0);
            String warnings = CapturedRun.of(restore).expect(0).err();
            assertTrue(warnings.contains("new inode numbers") && warnings.contains("not restored: view v"), warnings);
            assertTrue(CapturedRun.of("sql", url + "old", "-e", "SELECT path FROM files").expect(0).out()
                    .contains("/d/f"));
            assertTrue(CapturedRun.of("export", "-", "--addr", address).expect(0).err().contains("tables"));
            CapturedRun.of("mount", "retire", "old", "--addr", address).expect(0);
            assertTrue(CapturedRun.of("mount", "purge", "old", "--addr", address).expect(0).err().contains("tables"));
        }
    }
}
