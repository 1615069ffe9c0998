package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The restore of a directory from a backup brings back its labels. */
@Tag(Tier.SYSTEM)
class RestoredLabelsTest {
    @TempDir
    private Path directory;

    private CapturedRun nokv(String... words) {
        return CapturedRun.of(Stream.concat(Stream.of(words), Stream.of("--data", directory.resolve("data").toString()))
                .toArray(String[]::new));
    }

    private List<String> sql(String script) {
        return nokv("sql", "--format", "csv", "-e", script).expect(0).out().lines().skip(1)
                .map(line -> line.replace("\"", "")).toList();
    }

    private String backUpTwoVersions() {
        sql("INSERT INTO files (path, size) VALUES ('/ds/a', 1), ('/ds/sub/b', 2)");
        sql("SELECT * FROM SNAPSHOT_SUBTREE('/ds', label => 'v1', fixed => TRUE, message => 'first')");
        sql("SELECT * FROM SNAPSHOT_SUBTREE('/ds/sub', label => 'part')");
        sql("UPDATE files SET size = 5 WHERE path = '/ds/a'");
        sql("SELECT * FROM SNAPSHOT_SUBTREE('/ds', label => 'v2', fixed => TRUE, message => 'second')");
        String backups = directory.resolve("backups").toString();
        nokv("backup", backups).expect(0);
        return backups;
    }

    private List<String> sizes(String path, String label) {
        return sql("SELECT size FROM SUBTREE('" + path + "', snapshot => '" + label
                + "') WHERE type = 'FILE' ORDER BY path");
    }

    @Test
    void retiredLabelsReturnWithTheirOwnFiles() {
        String backups = backUpTwoVersions();
        sql("SELECT * FROM snapshots s, LATERAL RETIRE_SNAPSHOT(s.mount, s.root_inode, s.read_version, force => TRUE)");
        sql("DELETE FROM files WHERE path LIKE '/ds%'");
        assertEquals("", nokv("restore", backups, "--path", "/ds").expect(0).err());
        assertEquals(List.of("part", "v1 first", "v2 second"),
                sql("SELECT trim(concat(label, ' ', message)) FROM snapshots ORDER BY 1"));
        assertEquals(List.of(List.of("1", "2"), List.of("5", "2"), List.of("2"), List.of("5", "2")),
                List.of(sizes("/ds", "v1"), sizes("/ds", "v2"), sizes("/ds/sub", "part"), sizes("/ds", "0")));
        assertEquals("[]", nokv("trash", "list", "--json").expect(0).out().replaceAll("\\s", ""));
        nokv("snapshot", "restore", "/ds", "v1", "--missing-files", "recreate").expect(0);
        assertEquals(List.of("1", "2"), sizes("/ds", "0"));
    }

    @Test
    void aLabelThatStillExistsIsNeitherCopiedNorReported() {
        assertEquals("", nokv("restore", backUpTwoVersions(), "--path", "/ds", "--to", "/copy").expect(0).err());
        assertEquals(List.of("3"), sql("SELECT count(*) FROM snapshots"));
    }

    @Test
    void aLabelThatNowMeansAnotherVersionIsReportedAndDoesNotMove() {
        String backups = backUpTwoVersions();
        sql("UPDATE files SET size = 9 WHERE path = '/ds/sub/b'");
        sql("SELECT * FROM snapshots s, LATERAL RETIRE_SNAPSHOT(s.mount, s.root_inode, s.read_version) WHERE label = 'part'");
        sql("SELECT * FROM SNAPSHOT_SUBTREE('/ds/sub', label => 'part')");
        sql("DELETE FROM files WHERE path LIKE '/ds%'");
        String error = nokv("restore", backups, "--path", "/ds").expect(1).err();
        assertTrue(error.contains("part on /ds/sub") && error.contains("nothing was restored"), error);
        nokv("restore", backups, "--path", "/ds", "--allow-omitted-objects").expect(0);
        assertEquals(List.of("9"), sizes("/ds/sub", "part"));
    }
}
