package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static io.nokv.server.versioning.FolderDatabase.MOUNT;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.versioning.Pull.Policy;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pushes and pulls on a mount with private files. */
@Tag(Tier.INTEGRATION)
class PrivateEntriesInDatasetsTest {
    private FolderDatabase db;
    private Path ofAda;
    private Path ofBen;

    @BeforeEach
    void createUsers(@TempDir Path top) throws IOException {
        db = new FolderDatabase(top);
        db.namespace.contents().setOption(MOUNT, MountOption.PRIVATE_FILES, true);
        db.namespace.users().create("admin", null, true);
        for (String user : List.of("ada", "ben")) {
            db.namespace.users().create(user, null, false);
            db.namespace.users().grant(user, MOUNT, Namespace.ROOT_INODE, Privilege.WRITE);
        }
        db.user = "ada";
        ofAda = top.resolve("ada");
        ofBen = top.resolve("ben");
        write(ofAda, "d/a", "text");
    }

    @AfterEach
    void close() {
        db.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"d/secret", "d/secret/inner"})
    void aPullNamesThePrivateEntryOfAnotherLogin(String created) throws IOException {
        db.push(ofAda, "v1");
        db.user = "ben";
        db.pull(ofBen, "v1", Policy.FAIL);
        db.user = "ada";
        db.asUser().apply(Change.create(MOUNT, EntryPath.of("/sets/ds/" + created), NewInode.file(0600))
                .creatingParents(NewInode.directory(0700)), null);
        db.user = "ben";
        // The first folder reads the changes since its base, and the second lists the dataset.
        for (Path folder : List.of(ofBen, ofBen.resolveSibling("new"))) {
            NamespaceException e = assertThrows(NamespaceException.class, () -> db.pull(folder, null, Policy.FAIL));
            assertEquals(Reason.PERMISSION_DENIED, e.reason());
            assertContains("cannot read ./d/secret in the dataset", e.getMessage());
            assertContains("private to user ada", e.getMessage());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".env", "keys"})
    void aPrivateEntryAmongSharedFilesStopsAPushBeforeItsUpload(String name) throws IOException {
        db.push(ofAda, "v1");
        write(ofAda, name.equals("keys") ? "keys/token" : name, "secret");
        chmod(name, "rwx------");
        assertContains("private mode: " + name + ";",
                assertThrows(IOException.class, () -> db.push(ofAda, "v2", true)).getMessage());
        assertFalse(db.calls.contains("stagePatch"), db.calls::toString);
        write(ofAda, ".nokvignore", name);
        db.push(ofAda, "v2");
        db.user = "ben";
        db.pull(ofBen, "v2", Policy.FAIL);
        assertFalse(Files.exists(ofBen.resolve(name)));
    }

    private void chmod(String path, String mode) throws IOException {
        Files.setPosixFilePermissions(ofAda.resolve(path), PosixFilePermissions.fromString(mode));
    }

    @Test
    void aFolderThatIsPrivateThroughoutNeedsOneConfirmation() throws IOException {
        for (String path : List.of("", "d", "d/a")) {
            chmod(path, "rwx------");
        }
        assertContains("private mode: ., d, d/a",
                assertThrows(IOException.class, () -> db.push(ofAda, "v1")).getMessage());
        db.confirmsSharing = true;
        db.push(ofAda, "v1");
        db.confirmsSharing = false;
        write(ofAda, "b", "text");
        chmod("b", "rw-------");
        db.push(ofAda, "v2");
        assertEquals(List.of(), db.notices);
        db.user = "ben";
        db.pull(ofBen, "v2", Policy.FAIL);
        assertEquals(read(ofAda), read(ofBen));
    }
}
