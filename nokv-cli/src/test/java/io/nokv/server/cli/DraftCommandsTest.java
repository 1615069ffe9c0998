package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drafts, and diffs and rollbacks by path, through the commands and SQL. */
@Tag(Tier.INTEGRATION)
class DraftCommandsTest {
    private static final String FILES = "SELECT name || '=' || size FROM READDIRPLUS('/ds')";

    @TempDir
    private Path directory;
    private String data = "data";

    private CapturedRun run(String line) {
        return CapturedRun.of(Stream.concat(Stream.of(line.split(" ")),
                Stream.of("--data", directory.resolve(data).toString())).toArray(String[]::new));
    }

    private String output(String line) {
        return run(line).expect(0).out().replaceAll(" +", " ");
    }

    /** Returns the first column of the last statement. */
    private List<String> sql(String... statements) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:file:" + directory.resolve(data));
                Statement statement = connection.createStatement()) {
            for (String text : statements) {
                rows.clear();
                for (ResultSet result = statement.execute(text) ? statement.getResultSet() : null; result != null
                        && result.next();) {
                    rows.add(result.getString(1));
                }
            }
        }
        return rows;
    }

    private String state(String statement) {
        return assertThrows(SQLException.class, () -> sql(statement)).getSQLState();
    }

    @BeforeEach
    void createDataset() throws SQLException {
        sql("INSERT INTO files (path, size) VALUES ('/ds/a', 1), ('/ds/b', 2)",
                "SELECT * FROM SNAPSHOT_SUBTREE('/ds', label => 'v1', fixed => TRUE)");
    }

    @Test
    void aDraftSurvivesABackupAndIsMergedWithAWinner() throws SQLException {
        assertTrue(output("draft create /ds /work --at v1").contains("default /work /ds "));
        sql("UPDATE files SET size = 10 WHERE path = '/work/a'", "UPDATE files SET size = 11 WHERE path = '/ds/a'",
                "DELETE FROM files WHERE path = '/work/b'");
        output("backup " + directory.resolve("backup"));
        data = "restored";
        output("restore " + directory.resolve("backup"));

        assertTrue(
                output("draft list").matches("(?s).* held_bytes held_blob_bytes\\s.*default /work /ds .* \\d+ 0\\s.*"));
        assertEquals(List.of("/work"), sql("SELECT draft_path FROM DRAFTS() WHERE held_bytes >= held_blob_bytes"));
        assertTrue(run("doctor").out().contains("mount default has 1 draft, whose base keeps the version of"));
        String diff = output("draft diff /work");
        assertTrue(diff.contains("CHANGED FILE a 1 10 size") && diff.contains("REMOVED FILE b 2"), diff);
        assertTrue(output("draft conflicts /work").contains("a CHANGED CHANGED a"));
        String failure = run("draft merge /work").expect(1).err();
        assertTrue(failure.contains("1 conflict: a (changed in the draft, changed in the origin)"), failure);
        assertEquals("NSCND", state("SELECT * FROM MERGE_DRAFT('/work')"));
        assertEquals(List.of("a=11", "b=2"), sql(FILES));

        assertTrue(output("draft merge /work --winner draft").contains("/work 2 1 "));
        assertEquals(List.of("a=10"), sql(FILES));
        output("draft drop /work --keep-files");
        assertTrue(run("draft merge /work").expect(1).err().contains("/work is not a draft"));
    }

    @Test
    void anOverwrittenDirectoryIsComparedAndRolledBack() throws SQLException {
        output("rm -r /ds");
        sql("INSERT INTO files (path, size) VALUES ('/ds/part-0', 5)");
        assertEquals(List.of("REMOVED /ds/a", "REMOVED /ds/b", "CREATED /ds/part-0"),
                sql("SELECT kind || ' ' || coalesce(path_after, path_before) FROM SNAPSHOT_DIFF('/ds', 'v1')"));
        assertEquals(List.of("REMOVED a", "REMOVED b", "CREATED part-0"),
                sql("SELECT kind || ' ' || relative_path FROM TREE_DIFF('/ds', '/ds', 'v1')"));
        assertTrue(output("snapshot compare /ds --from v1").contains("CREATED FILE part-0"));
        output("snapshot rollback /ds v1");
        assertEquals(List.of("a=1", "b=2"), sql(FILES));
    }

    @Test
    void eachLabelOfATreeDiffIsResolvedForItsOwnPath() throws SQLException {
        assertEquals(List.of("REMOVED b"), sql("INSERT INTO files (path) VALUES ('/other/x')",
                "SELECT * FROM CLONE_SUBTREE('/ds', '/other/ds')", "DELETE FROM files WHERE path = '/other/ds/b'",
                "SELECT * FROM SNAPSHOT_SUBTREE('/other', label => 'v1', fixed => TRUE)",
                "DELETE FROM files WHERE path = '/other/ds/a'",
                "SELECT kind || ' ' || relative_path FROM TREE_DIFF('/ds', '/other/ds', 'v1', 'v1')"));
    }

    @Test
    void aMergeTakesALabel() throws SQLException {
        sql("SELECT * FROM CREATE_DRAFT('/ds', '/work')", "INSERT INTO files (path) VALUES ('/work/c'), ('/ds/d')");
        assertTrue(run("draft merge /work --label v2 --if-unchanged").expect(1).err().contains("./d differs"));
        String merged = output("draft merge /work --label v2 -m why");
        assertTrue(merged.strip().endsWith(sql("SELECT read_version FROM snapshots WHERE message = 'why'").getFirst()));
    }

    @Test
    void invalidArgumentsAreRejected() throws SQLException {
        sql("SELECT * FROM CREATE_DRAFT('/ds', '/work')");
        assertEquals("22023", state("SELECT * FROM MERGE_DRAFT('/work', winner => 'mine')"));
        assertEquals("22023", state("SELECT * FROM CREATE_DRAFT('/', '/inner')"));
        assertEquals("NSENT", state("SELECT * FROM DRAFT_DIFF('/ds')"));
        assertEquals("NSENT", state("SELECT * FROM ROLLBACK_PATH('/ds/never', 'v1')"));
        assertEquals("22004",
                state("SELECT * FROM MERGE_DRAFT('/work', (SELECT max(size) FROM files WHERE size < 0))"));
        assertEquals(List.of("/work"), sql("SELECT draft_path FROM DRAFTS()"));
    }

    @Test
    void aMergeNamesTheFilesThatItLeavesInTwoPlaces() throws SQLException {
        sql("SELECT * FROM CREATE_DRAFT('/ds', '/work')", "UPDATE files SET path = '/work/x' WHERE path = '/work/a'",
                "UPDATE files SET path = '/ds/y' WHERE path = '/ds/a'");
        String warning = run("draft merge /work --winner origin").expect(0).err();
        assertTrue(warning.contains("a is now at both x and y"), warning);
        assertEquals(List.of("b p q"), sql("UPDATE files SET path = '/work/p' WHERE path = '/work/b'",
                "UPDATE files SET path = '/ds/q' WHERE path = '/ds/b'",
                "SELECT concat_ws(' ', relative_path, path_in_draft, path_in_origin) FROM DRAFT_CONFLICTS('/work')"));
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:file:" + directory.resolve(data));
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT * FROM MERGE_DRAFT('/work', winner => 'ORIGIN')");
            assertTrue(statement.getWarnings().getMessage().contains("b is now at both p and q"));
        }
    }

    @Test
    void theCommandsReadASnapshotThroughTheNewPathOfItsDirectory() throws SQLException {
        sql("UPDATE files SET path = '/new' WHERE path = '/ds'", "DELETE FROM files WHERE path = '/new/a'");
        assertTrue(output("snapshot compare /new --from v1").contains("REMOVED FILE a"));
        assertTrue(output("export --mount default --path /new --at v1 " + directory.resolve("v1.jsonl"))
                .contains("3 names"));
        output("snapshot clone /new v1 /copy");
        output("draft create /new /work --at v1");
        output("snapshot rollback /new v1");
        assertEquals(List.of("/copy/a", "/new/a", "/work/a"),
                sql("SELECT path FROM files WHERE name = 'a' ORDER BY 1"));
    }

    private List<String> published() throws SQLException {
        return sql("SELECT name FROM SUBTREE('/ds') ORDER BY 1");
    }

    @Test
    void aRecreatedDraftIsAttachedOnlyOnRequestAndKeepsThePermissionsOfItsOrigin() throws SQLException {
        sql("UPDATE files SET mode = 448 WHERE path = '/ds'", "SELECT * FROM CREATE_DRAFT('/ds', '/work')",
                "DELETE FROM files WHERE path LIKE '/work/%'", "DELETE FROM files WHERE path = '/work'",
                "INSERT INTO files (path) VALUES ('/work/c')");
        assertTrue(run("draft merge /work").expect(1).err().contains("nokv draft attach"));
        assertTrue(output("draft attach /ds /work").contains("REMOVED FILE a"));
        // The preview has not shown this file, so the merge must not delete it.
        sql("INSERT INTO files (path) VALUES ('/ds/later')");
        assertTrue(run("draft merge /work").expect(1).err().contains("1 conflict"));
        String previewed = sql("SELECT to_version FROM ATTACH_DRAFT('/ds', '/work') WHERE relative_path = 'later'")
                .getFirst();
        sql("INSERT INTO files (path) VALUES ('/work/d')");
        assertEquals(List.of("a", "b", "later"), published());
        output("draft merge /work --if-unchanged --label v2 --at " + previewed);
        assertEquals(List.of("c"), published());
        assertEquals(List.of("448"), sql("SELECT mode FROM files WHERE path = '/ds'"));
        sql("INSERT INTO files (path) VALUES ('/ds/e')", "SELECT * FROM MERGE_DRAFT('/work')");
        assertEquals(List.of("c", "d", "e"), published());
        assertEquals("22023", state("SELECT * FROM ATTACH_DRAFT('/', '/work')"));
    }

    @Test
    void aDraftIsAttachedToItsRecreatedOrigin() throws SQLException {
        sql("SELECT * FROM CREATE_DRAFT('/ds', '/work')", "DELETE FROM files WHERE path LIKE '/ds/%'",
                "DELETE FROM files WHERE path = '/ds'", "INSERT INTO files (path) VALUES ('/work/c'), ('/ds/x')",
                "SELECT * FROM ROLLBACK_PATH('/ds', 'v1')");
        assertTrue(run("draft merge /work").expect(1).err().contains("nokv draft attach"));
        assertEquals(List.of("c"), sql("SELECT relative_path FROM ATTACH_DRAFT('/ds', '/work')"));
        output("draft merge /work");
        assertEquals(List.of("a", "b", "c"), published());
    }

    @Test
    void aMergeAfterARollbackWarnsThatItOmitsTheEarlierChanges() throws SQLException {
        sql("SELECT * FROM CREATE_DRAFT('/ds', '/work')", "INSERT INTO files (path) VALUES ('/work/c')",
                "SELECT * FROM MERGE_DRAFT('/work')", "INSERT INTO files (path) VALUES ('/work/d')");
        assertEquals("", run("draft merge /work").expect(0).err());
        sql("SELECT * FROM ROLLBACK_PATH('/ds', 'v1')", "INSERT INTO files (path) VALUES ('/work/e')");
        assertTrue(run("draft merge /work").expect(0).err().contains("paths such as ./d"));
        output("draft attach /ds /work");
        assertEquals("", run("draft merge /work").expect(0).err());
        assertEquals(List.of("a", "b", "c", "d", "e"), published());
    }

    @Test
    void droppingADraftNamesTheSnapshotOfItsReview() throws SQLException {
        String version = sql("SELECT * FROM CREATE_DRAFT('/ds', '/work')",
                "SELECT read_version FROM SNAPSHOT_SUBTREE('/work', label => 'review', fixed => TRUE)").getLast();
        assertTrue(run("draft drop /work").expect(0).err().contains(version));
        output("snapshot retire /work review --force");
        assertEquals(List.of("v1"), sql("SELECT label FROM snapshots"));
    }

    @Test
    void aPinnedSessionNamesTheDirectoryOfItsLabel() throws SQLException {
        sql("INSERT INTO files (path) VALUES ('/other/x')",
                "SELECT * FROM SNAPSHOT_SUBTREE('/other', label => 'v1', fixed => TRUE)");
        String count = "SELECT count(*) FROM files WHERE type = 'FILE'";
        assertEquals(List.of("2"), sql("SET nokv.snapshot = '/ds@v1'", count));
        assertEquals(List.of("3"), sql("SET nokv.snapshot = '/other@v1'", count));
        assertEquals("NSSNF", state("SELECT 1 FROM files FOR VERSION AS OF '/ds@v9'"));
        String failure = assertThrows(SQLException.class, () -> sql("SET nokv.snapshot = 'v1'", count)).getMessage();
        assertTrue(failure.contains("'/DIRECTORY@v1'"), failure);
    }

    @Test
    void aConflictOfAnAttachedDraftRecommendsANewPreview() throws SQLException {
        sql("INSERT INTO files (path) VALUES ('/work/c')", "SELECT * FROM ATTACH_DRAFT('/ds', '/work')",
                "INSERT INTO files (path) VALUES ('/ds/late')");
        String failure = assertThrows(SQLException.class, () -> sql("SELECT * FROM MERGE_DRAFT('/work')")).getMessage();
        assertTrue(failure.contains("attach it again"), failure);
        assertTrue(run("draft merge /work").expect(1).err().contains("attach it again"));
    }
}
