package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.StoredView;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Partial restores keep the names and the dialects of definitions. */
@Tag(Tier.SYSTEM)
final class RestoredDialectsTest {
    @TempDir
    private Path directory;

    private CapturedRun nokv(String database, String... arguments) {
        return CapturedRun
                .of(Stream.concat(Stream.of(arguments), Stream.of("--data", directory.resolve(database).toString()))
                        .toArray(String[]::new));
    }

    private void check(String expected, String database, String query) {
        String out = nokv(database, "sql", "-e", "SELECT 'is ' || (" + query + ")").expect(0).out();
        assertTrue(out.contains("is " + expected), out);
    }

    private String backUp() {
        String backups = directory.resolve("backups").toString();
        nokv("original", "backup", backups).expect(0);
        return backups;
    }

    @Test
    void aTableWithABuiltInNameKeepsItsViews() {
        nokv("original", "sql", "-e",
                "CREATE TABLE sessions AS SELECT 1 AS a, 2 AS b; CREATE VIEW v AS SELECT a FROM sessions; INSERT INTO files (path) VALUES ('/f');"
                        + " ALTER TABLE sessions RENAME a TO c; ALTER TABLE sessions RENAME b TO a")
                .expect(0);
        String backups = backUp();
        nokv("fresh", "restore", backups, "--mount", "default").expect(0);
        check("1", "fresh", "SELECT count(*) FROM sessions");
        check("1", "fresh", "TABLE v");
    }

    @Test
    void aViewWithoutADialectHasTheDefaultOfItsDatabaseOrTheChosenOne() {
        try (Database database = Database.open(directory.resolve("original"), DatabaseOptions.defaults())) {
            database.namespace().storedViews().put("default", "v", "SELECT concat(true)",
                    List.of(new StoredView.Field("n", "VARCHAR")), false);
        }
        String backups = backUp();
        nokv("plain", "restore", backups, "--mount", "default").expect(0);
        check("t.", "plain", "SELECT n || '.' FROM v");
        nokv("chosen", "restore", backups, "--mount", "default", "--dialect", "mysql").expect(2);
        nokv("chosen", "restore", backups, "--mount", "default", "--dialect", "nokv").expect(0);
        check("true.", "chosen", "SELECT n || '.' FROM v");
    }
}
