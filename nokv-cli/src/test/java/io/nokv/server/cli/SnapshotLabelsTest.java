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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repeated labels and schedules, through the commands and SQL. */
@Tag(Tier.INTEGRATION)
class SnapshotLabelsTest {
    @TempDir
    private Path directory;

    private String run(String... arguments) {
        return CapturedRun.of(
                Stream.concat(Stream.of(arguments), Stream.of("--data", directory.toString())).toArray(String[]::new))
                .expect(0).out();
    }

    private List<String> sql(String... statements) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:file:" + directory);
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

    @Test
    void aRepeatedLabelMeansTheNewestSnapshot() throws SQLException {
        String files = "SELECT name FROM READDIRPLUS('/d', snapshot => 'v1')";
        assertEquals(List.of("a", "b"),
                sql("INSERT INTO files (path) VALUES ('/d/a')", "SELECT * FROM SNAPSHOT_SUBTREE('/d', label => 'v1')",
                        "INSERT INTO files (path) VALUES ('/d/b')",
                        "SELECT * FROM SNAPSHOT_SUBTREE('/d', label => 'v1')",
                        "INSERT INTO files (path) VALUES ('/d/c')",
                        "SELECT * FROM SNAPSHOT_SUBTREE('/d', label => 'v1', keep_existing => true)", files));
        run("snapshot", "create", "/d", "--label", "v1", "--keep-existing");
        assertEquals(List.of("2"), sql("SELECT count(*) FROM files FOR VERSION AS OF 'v1' WHERE type = 'FILE'"));
        String diff = run("snapshot", "diff", "/d", "v1");
        assertTrue(diff.contains("/d/c") && !diff.contains("/d/b"), diff);

        run("snapshot", "retire", "/d", "v1");
        run("snapshot", "create", "/", "--label", "v1");
        assertEquals(List.of("a"), sql(files));
        assertEquals("22023", assertThrows(SQLException.class, () -> sql("SELECT VERSION_OF('v1')")).getSQLState());
    }

    @Test
    void aLabelThatIsAlsoAVersionRetiresNothing() throws SQLException {
        String first = sql("SELECT read_version FROM SNAPSHOT_SUBTREE('/', label => 'first')").getFirst();
        run("snapshot", "create", "/", "--label", first);
        CapturedRun.of("snapshot", "retire", "/", first, "--data", directory.toString()).expect(1);
        run("snapshot", "retire", "/", "0" + first);
        assertEquals(List.of(first), sql("SELECT label FROM snapshots"));
    }

    @Test
    void anOmittedNumberOfAScheduleKeepsItsValue() throws SQLException {
        String list = "SELECT concat_ws(' ', hourly, daily, weekly) FROM SNAPSHOT_SCHEDULES()";
        sql("SELECT * FROM SCHEDULE_SNAPSHOTS('/', weekly => 52)");
        String output = run("snapshot", "schedule", "/", "--hourly", "2");
        assertEquals(List.of("2 0 52"), sql(list));
        assertTrue(output.contains("This change retires 0 snapshots."), output);
        run("snapshot", "schedule", "/", "--weekly", "0");
        CapturedRun.of("snapshot", "schedule", "/", "--hourly", "0", "--data", directory.toString()).expect(2);
        assertEquals(List.of("2 0 0"), sql(list));
    }

    @Test
    void schedulesAreSetListedAndRemoved() throws SQLException {
        String list = "SELECT concat(hourly, daily, weekly, problem) FROM SNAPSHOT_SCHEDULES() s JOIN inodes i ON i.mount = s.mount AND i.inode = s.root_inode";
        assertEquals(List.of("070"), sql("SELECT * FROM SCHEDULE_SNAPSHOTS('/', daily => 7)", list));
        assertEquals("22023",
                assertThrows(SQLException.class, () -> sql("SELECT * FROM SCHEDULE_SNAPSHOTS('/')")).getSQLState());
        run("snapshot", "schedule", "/", "--hourly", "1", "--daily", "2", "--weekly", "3");
        assertEquals(List.of("123"), sql(list));
        assertTrue(run("snapshot", "schedule").contains("16777216"));
        CapturedRun.of("snapshot", "schedule", "/", "--data", directory.toString()).expect(2);
        run("snapshot", "schedule", "/", "--remove");
        assertEquals(List.of(), sql(list));
    }

    @Test
    void aFixedLabelDoesNotFollowARetargetedSymlink() throws SQLException {
        String read = "SELECT name FROM SUBTREE('/current/d', snapshot => 'v1')";
        String link = "INSERT INTO files (path, type, target) VALUES ('/current', 'SYMLINK', ";
        assertEquals(List.of("x"), sql("INSERT INTO files (path) VALUES ('/a/d/x'), ('/b/d/y')", link + "'a')",
                "SELECT * FROM SNAPSHOT_SUBTREE('/a', label => 'v1', fixed => TRUE)", read));
        assertEquals("22023", assertThrows(SQLException.class, () -> sql("DELETE FROM files WHERE path = '/current'",
                link + "'b')", "SELECT * FROM SNAPSHOT_SUBTREE('/b', label => 'v1', fixed => TRUE)", read))
                .getSQLState());
        String failure = assertThrows(SQLException.class, () -> sql("DELETE FROM files WHERE path = '/current'",
                "INSERT INTO files (path) VALUES ('/current/d/z')",
                "SELECT * FROM SNAPSHOT_SUBTREE('/current', label => 'v1', fixed => TRUE)")).getMessage();
        assertTrue(failure.contains("choose another label"), failure);
    }

    @Test
    void aComputedPathSelectsItsOwnLabel() throws SQLException {
        String read = "SELECT s.name FROM (VALUES %s) r(d, l), LATERAL SUBTREE(r.d, snapshot => r.l) s ORDER BY 1";
        assertEquals(List.of("t", "v"), sql("INSERT INTO files (path) VALUES ('/train/t'), ('/val/v')",
                "SELECT * FROM SNAPSHOT_SUBTREE('/train', label => 'v1')",
                read.formatted("('/train', 'v1'), ('/val', '/train@v1')")));
        for (String query : List.of(read.formatted("('/val', 'v1')"),
                "SELECT * FROM DU('/v' || 'al', snapshot => 'v1')",
                "SELECT * FROM SUBTREE((SELECT max(path) FROM files WHERE name = 'val'), snapshot => 'v1')")) {
            assertEquals("NSSNF", assertThrows(SQLException.class, () -> sql(query)).getSQLState(), query);
        }
        assertEquals(List.of("t", "v", "w"), sql("INSERT INTO files (path) VALUES ('/train/u'), ('/val/w')",
                "SELECT * FROM SNAPSHOT_SUBTREE('/val', label => 'v1')",
                read.formatted("('/train', 'v1'), ('/val', 'v1')")));
    }

    @Test
    void aRollbackReportsTheQuotaThatADirectoryHasLost() throws SQLException {
        sql("INSERT INTO files (path) VALUES ('/ds/sub/f'), ('/ds/kept/f')");
        run("quota", "set", "/ds/sub", "--bytes", "1000");
        run("quota", "set", "/ds/kept", "--bytes", "1000");
        sql("SELECT * FROM SNAPSHOT_SUBTREE('/ds', label => 'v1')");
        sql("UPDATE files SET path = '/moved' WHERE path = '/ds/sub'");
        String warning = CapturedRun.of("snapshot", "rollback", "/ds", "v1", "--data", directory.toString()).expect(0)
                .err();
        assertTrue(warning.contains("quota of ./sub") && !warning.contains("kept"), warning);
    }

    /** Returns the warnings of a script. */
    private String warnings(String script) {
        return CapturedRun.of("sql", "-e", script, "--data", directory.toString()).expect(0).err();
    }

    @Test
    void aLabelDoesNotSelectTheStateOfADirectoryThatHasTakenItsPath() throws SQLException {
        String version = sql("INSERT INTO files (path) VALUES ('/ds/good'), ('/origin/half')",
                "SELECT * FROM CREATE_DRAFT('/origin', '/next')",
                "SELECT read_version FROM SNAPSHOT_SUBTREE('/ds', label => 'v1', fixed => TRUE)").getFirst();
        sql("SELECT * FROM SNAPSHOT_SUBTREE('/next', label => 'v2')",
                "SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'all')",
                "UPDATE files SET path = '/old' WHERE path = '/ds'",
                "UPDATE files SET path = '/ds' WHERE path = '/next'");
        for (String function : List.of("DRAFT_DIFF", "DRAFT_CONFLICTS", "MERGE_DRAFT")) {
            assertEquals("NSENT",
                    assertThrows(SQLException.class, () -> sql("SELECT * FROM " + function + "('/ds', 'v1')"))
                            .getSQLState());
        }
        for (String name : List.of("v1", version, "all", "v2")) {
            // Only v2 is a snapshot of the directory that is at the path now.
            boolean isOwn = name.equals("v2");
            assertEquals(isOwn ? List.of() : List.of("/ds/good"),
                    sql("SELECT path_before FROM SNAPSHOT_DIFF('/ds', '" + name + "') WHERE kind = 'REMOVED'"), name);
            assertEquals(!isOwn, CapturedRun.of("snapshot", "diff", "/ds", name, "--data", directory.toString())
                    .expect(0).out().contains("/ds/good"), name);
            run("snapshot", "restore", "/ds", name, "--missing-files", "recreate");
            assertEquals(List.of(isOwn ? "/ds/half" : "/ds/good", "/old/good", "/origin/half"),
                    sql("SELECT path FROM files WHERE type = 'FILE' ORDER BY 1"), name);
            assertEquals("", warnings("SELECT * FROM RESTORE_SUBTREE('/ds', 'v2')"));
        }
    }

    @Test
    void theLabelZeroIsNotSilentlyTakenForTheLatestVersion() throws SQLException {
        assertEquals(List.of("a"),
                sql("INSERT INTO files (path) VALUES ('/d/a')", "SELECT * FROM SNAPSHOT_SUBTREE('/d', label => '0')",
                        "INSERT INTO files (path) VALUES ('/d/b')",
                        "SELECT name FROM SUBTREE('/d', snapshot => '/d@0')"));
        assertTrue(warnings("SELECT name FROM SUBTREE('/d', snapshot => '0')").contains("@0"));
    }

    @Test
    void aRollbackOfAnUnchangedSymlinkWarns() throws SQLException {
        sql("INSERT INTO files (path) VALUES ('/d/a')",
                "INSERT INTO files (path, type, target) VALUES ('/current', 'SYMLINK', 'd')",
                "SELECT * FROM SNAPSHOT_SUBTREE('/d', label => 'v1')", "INSERT INTO files (path) VALUES ('/d/b')");
        assertTrue(warnings("SELECT * FROM ROLLBACK_PATH('/current', 'v1')").contains("symlink"));
    }

    @Test
    void aComparisonWarnsThatItOmitsUncommittedChanges() throws SQLException {
        sql("INSERT INTO files (path) VALUES ('/d/a')", "SELECT * FROM CREATE_DRAFT('/d', '/w')",
                "SELECT * FROM SNAPSHOT_SUBTREE('/w', label => 'v1')");
        for (String call : List.of("TREE_DIFF('/d', '/w')", "DRAFT_DIFF('/w')", "DRAFT_CONFLICTS('/w')",
                "SNAPSHOT_DIFF('/w', 'v1')")) {
            String query = "SELECT * FROM " + call + ";";
            assertEquals(1, warnings("BEGIN;" + query + "DELETE FROM files WHERE path = '/w/a';" + query + "ROLLBACK")
                    .lines().filter(line -> line.contains("uncommitted")).count(), call);
        }
    }
}
