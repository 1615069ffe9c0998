package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history that snapshots keep in new and in upgraded databases, through the commands and SQL. */
@Tag(Tier.INTEGRATION)
class SnapshotHistoryTest {
    private static final String OLD_SNAPSHOTS = "nokv snapshot narrow --all";
    private static final String SETTING = "nokv snapshot settings --keep-history false";

    @TempDir
    private Path directory;

    private CapturedRun run(String... arguments) {
        return CapturedRun
                .of(Stream.concat(Stream.of(arguments), Stream.of("--data", directory.resolve("data").toString()))
                        .toArray(String[]::new));
    }

    private String withHistory() throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:file:" + directory.resolve("data"));
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT string_agg(label, ' ' ORDER BY label) FROM snapshots"
                        + " WHERE keeps_history AND held_bytes >= 0")) {
            assertTrue(result.next());
            return result.getString(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nokv-3", "backup-1"})
    void anUpgradedDatabaseKeepsItsHistoryUntilThatIsChanged(String format) throws Exception {
        Path unpacked = Files.createDirectory(directory.resolve(format.startsWith("backup") ? "backup" : "data"));
        DataDirectoryRecipe.unpack(format, unpacked);
        if (format.startsWith("backup")) {
            run("restore", unpacked.toString()).expect(0);
        }
        run("snapshot", "create", "/run", "--label", "new").expect(0);
        assertEquals("before new", withHistory());
        String findings = run("doctor").out();
        assertTrue(findings.contains("mount default has 2 snapshots") && findings.contains(OLD_SNAPSHOTS)
                && findings.contains(SETTING), findings);

        run("snapshot", "settings", "--keep-history", "false").expect(0);
        run("snapshot", "create", "/run", "--label", "newer").expect(0);
        run("snapshot", "narrow", "/run", "new").expect(0);
        assertEquals("before", withHistory());
        run("snapshot", "narrow", "--all").expect(0);
        assertEquals(null, withHistory());
        findings = run("doctor").out();
        assertFalse(findings.contains(OLD_SNAPSHOTS) || findings.contains(SETTING), findings);
        run("fsck").expect(0);
    }

    @Test
    void aNewDatabaseKeepsOnlyTheVersionsOfItsSnapshots() {
        run("mount", "register", "m").expect(0);
        run("snapshot", "create", "/", "--label", "v1").expect(0);
        assertEquals("[{\"keep_history\":false}]",
                run("snapshot", "settings", "--json").expect(0).out().replaceAll("\\s", ""));
        String list = run("snapshot", "list", "--json").expect(0).out().replaceAll("\\s", "");
        assertTrue(list.contains("\"keeps_history\":false,\"held_bytes\":0"), list);
        run("snapshot", "narrow").expect(2);
        run("snapshot", "narrow", "/", "v1", "--all").expect(2);
        run("snapshot", "narrow", "/", "none").expect(1);
    }
}
