package io.nokv.sql.engine;

import static io.nokv.sql.engine.PrivateMount.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.UpgradeCheck;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.record.settings.MountDefaultsRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The finalization of an upgrade on a mount that an earlier release has created without private files. */
final class PrivacyUpgradeTest {
    private static final String PATHS = "SELECT path FROM files WHERE type = 'FILE'";

    private final PrivateMount mount = new PrivateMount(false);

    @AfterEach
    void close() {
        mount.close();
    }

    private NamespaceExecutor upgraded() {
        NamespaceExecutor server = mount.sql.fs.namespace();
        server.createMountsWith(new MountDefaultsRecord(MountStorage.NONE, Set.of(MountOption.values()), 0, 0),
                (_, _) -> "");
        return server;
    }

    private void finalizeUpgrade(boolean keepsShared) {
        upgraded().finalizeUpgrade(keepsShared);
    }

    private List<String> lostEntries() {
        List<String> lost = new ArrayList<>();
        long from = 0;
        do {
            UpgradeCheck page = upgraded().checkUpgrade(NAME, from);
            page.entries().forEach(entry -> lost.add(entry.path() + " " + entry.creator()));
            from = page.next();
        } while (from != 0);
        return lost.stream().sorted().toList();
    }

    private boolean reads(String login, long inode, long version) {
        return PrivateMount.succeeds(() -> mount.read(login, inode, version));
    }

    private static NewInode ofBen(FileType type, int mode) {
        return new NewInode(type, mode, 1000, 1000, 0, 0, null, null);
    }

    private long createVault() {
        return mount.file("ada", mount.create("ada", mount.top, "vault", NewInode.directory(0700)), "note", 0644, "n");
    }

    @Test
    void otherLoginsLoseTheEntriesButLabelsKeepTheirReaders() {
        long key = mount.file("ada", mount.top, "key", 0600, "secret");
        long note = createVault();
        mount.file("ada", mount.top, "shared", 0644, "text");
        long before = mount.all.snapshotSubtree(NAME, mount.top, "before").readVersion();
        assertEquals(List.of("/top/key ada", "/top/vault ada"), lostEntries());
        assertTrue(reads("ben", key, 0));
        finalizeUpgrade(false);
        assertEquals(List.of(), lostEntries());
        long after = mount.all.snapshotSubtree(NAME, mount.top, "after").readVersion();

        assertEquals(Set.of(MountOption.PRIVATE_FILES), mount.all.mount(NAME).options());
        for (String login : List.of("ben", "cy")) {
            for (long inode : List.of(key, note)) {
                assertFalse(reads(login, inode, 0));
                assertFalse(reads(login, inode, after));
                assertTrue(reads(login, inode, before));
                assertTrue(reads("ada", inode, 0));
            }
            assertEquals(List.of("/top/key", "/top/shared", "/top/vault/note"),
                    mount.lines(login, PATHS.replace("files", "files FOR VERSION AS OF " + before)));
            assertEquals(List.of("/top/key", "/top/shared"), mount.lines(login, PATHS));
        }
        mount.as("cy").cloneSubtree(NAME, mount.top, before, Namespace.ROOT_INODE, FileName.of("copy"), _ -> {});
        assertTrue(mount.lines("cy", PATHS).contains("/copy/vault/note"));
        assertTrue(mount.sql.fs.crash().sharesHistory(NAME));
    }

    @Test
    void aDirectoryThatASuperuserHasPreparedForAUidStaysOpenToThatUid() {
        mount.all.users().setIdentity("ben", new Identity(1000, 1000, Set.of(), 0));
        long home = mount.create("root", mount.top, "home", ofBen(FileType.DIRECTORY, 0700));
        long profile = mount.create("root", home, "profile", ofBen(FileType.FILE, 0600));
        long own = mount.file("root", mount.top, "own", 0600, "secret");
        long before = mount.all.snapshotSubtree(NAME, mount.top, "before").readVersion();
        assertEquals(List.of("/top/own root"), lostEntries());
        finalizeUpgrade(false);

        mount.write("ben", profile, "mine");
        assertFalse(reads("cy", own, 0));
        assertEquals(PrivateEntries.FILES, mount.all.privateEntries(NAME));
        mount.as("root").apply(new Mutation.SetAttr(NAME, home, 0750, null, null, null, null, null, null), null);
        mount.as("root").rollback(NAME, home, before, mount.top, FileName.of("home"), _ -> {});
        long restored = mount.as("ben").batchLookup(NAME, home, List.of(FileName.of("profile")), 0).getFirst().inode();
        mount.write("ben", restored, "still mine");
        assertEquals("still mine", mount.read("ben", restored, 0));
    }

    @Test
    void anAdministratorCanKeepAllEntriesSharedIncludingThoseInTheTrash() {
        long key = mount.file("ada", mount.top, "key", 0600, "secret");
        for (int i = 0; i < 450; i++) {
            mount.create("ada", mount.top, "file" + i, NewInode.file(0600));
        }
        createVault();
        mount.as("ada").apply(new Mutation.RemoveSubtree(NAME, mount.top, FileName.of("vault")), null);
        assertEquals(452, lostEntries().size());
        finalizeUpgrade(true);

        assertEquals(PrivateEntries.NONE, mount.all.privateEntries(NAME));
        long later = mount.file("ada", mount.top, "later", 0600, "secret");
        assertFalse(reads("ben", later, 0));
        assertTrue(reads("ben", key, 0));
    }

    @Test
    void aRepeatedFinalizationLeavesLaterChoicesAlone() {
        long key = mount.file("ada", mount.top, "key", 0600, "secret");
        long before = mount.all.snapshotSubtree(NAME, mount.top, "before").readVersion();
        finalizeUpgrade(false);
        finalizeUpgrade(true);
        assertFalse(reads("ben", key, 0));

        mount.all.contents().setOption(NAME, MountOption.PRIVATE_FILES, false);
        finalizeUpgrade(false);
        assertTrue(reads("ben", key, 0));
        mount.all.contents().setOption(NAME, MountOption.PRIVATE_FILES, true);
        assertFalse(reads("ben", key, before));
    }
}
