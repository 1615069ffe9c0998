package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Format 8 has no partial indexes. Its migration adds them, without a step of the operator. */
@Tag(Tier.INTEGRATION)
final class PartialIndexFormatTest {
    private static final String TABLE = "CREATE TABLE queue (id int PRIMARY KEY, state text);"
            + " INSERT INTO queue VALUES (1, 'queued'), (2, 'done'), (3, NULL)";
    private static final String INDEX = "CREATE UNIQUE INDEX queued ON queue (state) WHERE state = 'queued'";

    @TempDir
    private Path directory;

    private String format8(String name) throws Exception {
        Path data = Files.createDirectory(directory.resolve(name));
        DataDirectoryRecipe.unpack("nokv-8", data);
        return data.toString();
    }

    private static CapturedRun sql(String data, String statements) {
        return CapturedRun.of("sql", "--data", data, "--mount", "jobs", "-e", statements);
    }

    @Test
    void aPartialIndexIsCreatedAndRestoredAfterTheMigration() throws Exception {
        String data = format8("data");
        CapturedRun.of("sql", "--data", data, "-e", "INSERT INTO nokv.mounts (mount) VALUES ('jobs')").expect(0);
        sql(data, TABLE).expect(0);
        assertEquals(9, DataDirectory.formatOf(Path.of(data)));
        sql(data, INDEX
                + "; UPDATE queue SET state = 'done' WHERE id = 1; UPDATE queue SET state = 'queued' WHERE id = 3")
                .expect(0);
        CapturedRun.of("fsck", "--data", data).expect(0);

        String backup = directory.resolve("backup").toString();
        CapturedRun.of("backup", backup, "--data", data).expect(0);
        String target = format8("target");
        String[] restore = {"restore", backup, "--mount", "jobs", "--data", target};
        CapturedRun.of(restore).expect(0);
        assertTrue(sql(target, "INSERT INTO queue VALUES (4, 'queued')").err().contains("\"queued\""));
        CapturedRun.of("fsck", "--data", target).expect(0);
    }
}
