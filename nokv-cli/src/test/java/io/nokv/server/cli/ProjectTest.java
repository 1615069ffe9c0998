package io.nokv.server.cli;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.project.Project;
import io.nokv.testing.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The creation of projects, and the choice of a command's database, without a server. */
class ProjectTest {
    private final UserShell home;

    ProjectTest(@TempDir Path directory) {
        home = UserShell.at(directory);
    }

    @Test
    void everyMountOfAProjectHasItsSettings() throws IOException {
        home.ok("init p");
        UserShell below = home.cd("p/a/b");
        assertEquals("the project in " + home.file("p"), below.status("selected by"));
        assertEquals("not running", below.status("server"));
        home.ok("mount register other --data p/nokv-data");
        UserShell other = below.with("NOKV_MOUNT", "other");
        assertEquals("4096", other.status("inline bytes"));
        assertTrue(Files.exists(Path.of(other.status("blob store"), "owner")));
        assertNotEquals(below.status("blob store"), other.status("blob store"));
        below.ok("fsck");
    }

    @Test
    void aRestoreThatTheConfigurationWouldNotServeNeedsADirectory() throws IOException {
        home.ok("init p");
        home.cd("p").ok("backup " + home.file("backups"));
        UserShell other = home.cd("q");
        Files.writeString(other.file("nokv.json"), "{\"store\": {\"url\": \"postgresql://ada@127.0.0.1:1/none\"}}");
        other.fails(2, "--data", "restore " + home.file("backups"));
        assertFalse(Files.exists(other.file("nokv-data")));
        other.ok("restore " + home.file("backups") + " --data " + other.file("copy"));
    }

    @Test
    void aSecondInitChangesNothing() throws IOException {
        UserShell project = home.cd("p");
        Files.writeString(project.file(".gitignore"), "*.jpg");
        project.ok("init");
        String ignored = Files.readString(project.file(".gitignore"));
        assertTrue(ignored.lines().toList().containsAll(List.of("*.jpg", "nokv-data/", "nokv-data-blobs/")), ignored);
        project.ok("mount set-storage default --inline-bytes 0");
        assertEquals("", project.ok("init --convert").err());
        assertEquals("0", project.status("inline bytes"));
        assertEquals(ignored, Files.readString(project.file(".gitignore")));
        project.fails(1, "already uses a local database", "init --url nokv://127.0.0.1:1");
        project.fails(1, "--bucket differs", "init --bucket s3://b/x");
    }

    @Test
    void optionsVariablesAndTheWorkingDirectoryComeFirst() throws IOException {
        home.ok("init p");
        UserShell below = home.cd("p/old");
        below.ok("mount register m --data nokv-data");
        assertEquals("nokv-data in the working directory", below.status("selected by"));
        assertContains("/p/old/nokv-data-blobs/", below.status("blob store"));
        assertContains("/p/nokv-data-blobs/", below.cd("deeper").status("blob store"));
        assertContains("/p/old/nokv-data-blobs/", home.cd("p").with("NOKV_DATA", "old/nokv-data").status("blob store"));
        UserShell misdirected = below.with("NOKV_URL", "no URL");
        misdirected.fails(2, "invalid URL in NOKV_URL", "mount list");
        misdirected.ok("mount list --data nokv-data");
        assertContains(home.file("p/nokv-data").toString(), misdirected.ok("status --config ./../nokv.json").out());
        below.with("NOKV_URL", "nokv://127.0.0.1:1").fails(2, "needs a data directory", "mark-restored");
        below.cd("deeper").with(Project.CEILING, home.file("p").toString()).fails(1, "no database in", "status");
    }

    @Test
    void namingTheOwnDataDirectoryKeepsTheConfiguration() throws IOException {
        UserShell project = home.cd("p");
        Files.writeString(project.file("nokv.json"), "{\"data\": \"db\", \"mount\": \"configured\"}");
        project.ok("init");
        assertContains("configured", project.with("NOKV_DATA", "db").ok("config show").out());
        assertContains("configured", project.ok("config show --data db").out());
        assertContains("\n/db/\n/db-blobs/\n", Files.readString(project.file(".gitignore")));
    }

    @Test
    void aConversionIsShownFirstAndKeepsTheOldFormatUntilThen() throws Exception {
        UserShell old = home.cd("old");
        DataDirectoryRecipe.unpack("nokv-6", Files.createDirectory(old.file("nokv-data")));
        assertContains("Mount second stores new files of up to 4096 bytes", old.run("init").expect(1).out());
        assertEquals("none", old.status("blob store"));
        assertEquals("nokv 6\n", Files.readString(old.file("nokv-data/nokv.format")));
        assertFalse(Files.exists(old.file("nokv.json")) || Project.isMarked(old.directory()));
        old.ok("init --convert");
        assertContains("/old/nokv-data-blobs/", old.cd("below").status("blob store"));
        assertEquals("4096", old.status("inline bytes"));
        assertEquals("4096", old.sql("SELECT size FROM files WHERE path = '/run/weights'"));
    }

    @Test
    void aCleanedProjectGetsNoNewDatabaseByAccident() throws IOException {
        home.ok("init p");
        Directories.delete(home.file("p/nokv-data"));
        for (String command : List.of("sql -e VALUES(1)", "mount register m", "user list", "import ./")) {
            home.cd("p/a").fails(1, "the project has no database", command);
        }
        home.ok("init p");
        assertEquals("4096", home.cd("p/a").status("inline bytes"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sql -e VALUES(1)", "mount register m", "import ./in",
            "push ./in /d --label v1"})
    void aCommandReportsTheDatabaseThatItCreates(String command) throws IOException {
        Files.writeString(home.cd("in").file("f"), "text");
        String errors = home.ok(command).err();
        assertContains("creating a new database in " + home.file("nokv-data"), errors);
        assertEquals("", home.ok("sql -e VALUES(1)").err());
    }

    @Test
    void aPullOrAListingCreatesNoDatabase() {
        for (String command : List.of("user list", "user list-keys")) {
            assertContains("no database in", home.ok(command).err());
        }
        for (String command : List.of("pull /d ./out", "snapshot list", "mount list", "status")) {
            home.fails(1, "no database in", command);
        }
        assertFalse(Files.exists(home.file("nokv-data")));
    }

    @Test
    void aProjectOfAnotherUserIsRejected() throws IOException {
        home.ok("init p");
        assumeTrue(System.getProperty("user.name").equals("root"), "changing a file's owner needs root");
        Files.setAttribute(home.file("p/nokv.project"), "unix:uid", 12345);
        home.cd("p/a").fails(2, "belongs to the user", "mount list");
        home.ok("mount list --config ./p/nokv.json");
    }

    @Test
    void theHostsOfACloneNeedAcceptanceAfterEachChange() throws IOException {
        UserShell clone = home.cd("clone");
        Files.writeString(clone.file("nokv.project"), "\uFEFFurl = nokv://127.0.0.1:1/m?sslrootcert=ca.crt\r\n");
        Files.writeString(clone.file("ca.crt"), "first");
        for (String command : List.of("mount list", "sql -e VALUES(1)", "s3 --anonymous", "stats", "cluster nodes",
                "init")) {
            clone.fails(2, "which you have not accepted", command);
        }
        assertContains("Accepted nokv://127.0.0.1:1/m", clone.ok("init --accept").out());
        clone.ok("config check");
        Files.writeString(clone.file("ca.crt"), "second");
        clone.fails(2, "which you have not accepted", "config check");
        Files.writeString(clone.file("nokv.project"), "");
        Files.writeString(clone.file("nokv.json"), "{\"store\": {\"url\": \"postgresql://u@127.0.0.1:1/d\"}}");
        clone.fails(2, "postgresql://127.0.0.1:1/d, which you have not accepted", "mount list");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nokv://", "nokv://ada:secret@h/m", "nokv://h/m/path", "nokv://h/m@v1", "nokv://h:70000",
            "nokv://h,/m", "h:8090",
            "nokv://h?password=secret", "nokv://h?sslmode=prefer", "nokv://h?sslmode=require&sslmode=disable",
            "nokv://h?sslrootcert=%x"})
    void anInvalidUrlIsRejectedWithoutBeingRepeated(String url) {
        String errors = home.run("init", "p", "--url", url).expect(2).err();
        assertContains("invalid URL in --url", errors);
        assertFalse(errors.contains("secret"), errors);
    }

    @Test
    void eachMountGetsItsOwnPrefixOfABucket() throws IOException {
        home.ok("init p --bucket s3://b/team/ --endpoint http://127.0.0.1:1");
        UserShell project = home.cd("p");
        project.ok("mount register ml");
        assertContains("s3://b/team/ml-", project.ok("mount storage ml").out());
        assertContains("http://127.0.0.1:1", project.ok("mount storage default").out());
    }
}
