package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The mounts that get options, and those that must not. */
final class MountOptionsTest {
    private static final List<String> ALL = List.of("serve_blobs", "posix_defaults", "private_files");

    private final UserShell home;

    MountOptionsTest(@TempDir Path directory) {
        home = UserShell.at(directory);
    }

    private static List<String> options(UserShell shell, String mount) {
        return ALL.stream().filter(shell.ok("mount storage " + mount).out()::contains).toList();
    }

    @Test
    void aProjectsMountsHaveThemUntilTheyAreTurnedOff() throws Exception {
        UserShell project = home.cd("p");
        project.ok("init");
        project.ok("mount register other");
        project.ok("mount set-storage other --inline-bytes 1");
        assertEquals(ALL, options(project, "other"));
        project.ok("mount set-storage default --serve-blobs=false");
        project.ok("init --convert");
        assertEquals(List.of("posix_defaults", "private_files"), options(project, "default"));
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:file:" + project.file("nokv-data"));
                Statement sql = connection.createStatement();
                ResultSet row = sql
                        .executeQuery("SELECT 1 FROM MOUNT_STORAGE() WHERE posix_defaults AND NOT serve_blobs")) {
            assertTrue(row.next());
        }
    }

    @Test
    void anExistingMountGetsThemOnlyOnRequest() throws IOException {
        UserShell project = home.cd("p");
        project.ok("mount register old --data nokv-data");
        project.ok("mount set-storage old --serve-blobs=false --posix-defaults=false --private-files=false");
        project.ok("init --convert");
        project.ok("mount register new");
        assertEquals(ALL, options(project, "new"));
        assertEquals(List.of(), options(project, "old"));

        project.ok("backup ./backups");
        project.ok("restore ./backups --mount old --to-mount copy --allow-omitted-objects");
        assertEquals(List.of(), options(project, "copy"));
        project.ok("mount register plain --data other");
        project.ok("restore ./backups --mount new --to-mount copy --data other --allow-omitted-objects");
        assertEquals(ALL, options(project, "copy --data other"));

        String warning = project.ok("mount set-storage old --serve-blobs --posix-defaults=true --private-files").err();
        assertTrue(warning.contains("stay shared") && warning.contains("[exposed-data]"), warning);
        project.ok("mount set-storage old --private-files --fail-on-warnings");
        assertEquals(ALL, options(project, "old"));
    }

    @Test
    void aMountOfFormat7GetsThemOnlyOnRequest() throws IOException {
        UserShell project = home.cd("p");
        DataDirectoryRecipe.unpack("nokv-7", project.cd("nokv-data").directory());
        project.ok("init --convert");
        assertTrue(Files.readString(project.file("nokv.json")).contains("\"blobs\" : true"));
        assertEquals(List.of(), options(project, "default"));
        project.ok("mount set-storage default --serve-blobs");
    }

    @Test
    void anUpgradeGivesExistingMountsOnlyPrivateFilesAndNewMountsAllOptions() throws IOException {
        DataDirectoryRecipe.unpack("nokv-7", home.cd("nokv-data").directory());
        home.ok("mount register new");
        assertEquals(ALL, options(home, "new"));
        assertEquals("4096", home.with("NOKV_MOUNT", "new").status("inline bytes"));
        try (Database database = Database.open(home.file("nokv-data"), DatabaseOptions.defaults())) {
            database.namespace().users().create("ada", null, true);
            new AccessControl(database.namespace(), false).as("ada")
                    .apply(Change.create("default", EntryPath.of("/key"), NewInode.file(0600)), null);
        }
        String lost = "default:/key becomes private to ada\n";
        assertTrue(home.ok("upgrade --check").out().startsWith(lost));
        assertEquals(List.of(), options(home, "default"));
        assertTrue(home.ok("upgrade").out().startsWith(lost + "finalized"));
        assertEquals(List.of("private_files"), options(home, "default"));
        assertEquals("no entry becomes private\n", home.ok("upgrade --check").out());
    }

    @Test
    void anInvalidOwnerIsRejected() throws IOException {
        Files.writeString(home.cd("p").file("nokv.json"), "{\"newMounts\": {\"rootOwner\": \"4294967296:0\"}}");
        home.fails(2, "must be UID:GID", "init p");
    }
}
