package io.nokv.sql.engine;

import static io.nokv.sql.engine.PrivateMount.NAME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.sql.api.SqlFailure;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The rules of private entries that the model does not reach. */
final class PrivateFilesTest {
    private final PrivateMount mount = new PrivateMount(true);

    @AfterEach
    void close() {
        mount.close();
    }

    private static void assertDenied(Executable call) {
        assertEquals(Reason.PERMISSION_DENIED, assertThrows(NamespaceException.class, call).reason());
    }

    @Test
    void aColleaguesPrivateDirectoryStopsOnlyTheRollbackOfATreeThatHasIt() {
        long run = mount.create("ben", mount.top, "run", NewInode.directory(0755));
        long vault = mount.create("ada", mount.top, "vault", NewInode.directory(0700));
        mount.file("ada", vault, "key", 0644, "secret");
        long before = mount.all.readVersion();
        mount.file("ben", run, "results", 0644, "text");
        mount.as("ben").rollback(NAME, "/top/run".getBytes(UTF_8), before, _ -> {});
        assertEquals(List.of(), mount.lines("ben", "SELECT path FROM files WHERE name = 'results'"));

        mount.file("ada", mount.create("ada", run, "later", NewInode.directory(0700)), "key", 0644, "secret");
        assertDenied(() -> mount.as("ben").rollback(NAME, "/top/run".getBytes(UTF_8), before, _ -> {}));
    }

    @Test
    void anErrorNamesThePathThatTheUserMayKnow() {
        long key = mount.file("ada", mount.top, "key", 0600, "secret");
        long vault = mount.create("ada", mount.top, "vault", NewInode.directory(0700));
        mount.all.apply(new Mutation.Link(NAME, key, vault, FileName.of("alias")), null);
        mount.all.apply(new Mutation.Link(NAME, key, mount.top, FileName.of("last")), null);
        mount.all.apply(new Mutation.Unlink(NAME, mount.top, FileName.of("key")), null);
        String ofKey = "/top/last of mount " + NAME + " is private to user ada;";
        try (NamespaceView view = mount.as("ben").view(0)) {
            assertMessage(ofKey, () -> view.content(NAME, key, 0, 1, 1));
        }
        assertMessage(ofKey,
                () -> mount.as("ben").apply(new Mutation.Link(NAME, key, mount.top, FileName.of("b")), null));
        assertMessage(ofKey, () -> mount.lines("ben", "UPDATE files SET size = 0 WHERE path = '/top/last'"));
        assertMessage("/top/vault of mount", () -> mount.as("ben").lookup(NAME, vault, FileName.of("alias"), 0));
        assertMessage("the tree of /top of mount",
                () -> mount.as("ben").rollback(NAME, "/top".getBytes(UTF_8), mount.all.readVersion(), _ -> {}));
    }

    private static void assertMessage(String part, Executable call) {
        String message = assertThrows(RuntimeException.class, call).getMessage();
        assertTrue(message.contains(part), message);
    }

    @Test
    void aMountIsCheckedOnlyForTheKindsOfEntriesThatItHasHad() {
        mount.file("ada", mount.top, "shared", 0644, "text");
        assertEquals(PrivateEntries.NONE, mount.all.privateEntries(NAME));
        mount.file("ada", mount.top, "key", 0600, "secret");
        assertEquals(PrivateEntries.FILES, mount.all.privateEntries(NAME));
        try (NamespaceView view = mount.as("cy").view(0)) {
            assertNull(view.grantedDirectories(NAME));
        }
        try (NamespaceTxn open = mount.as("cy").begin()) {
            open.apply(new Mutation.Create(NAME, mount.top, FileName.of("late"), NewInode.file(0644)));
            mount.create("ada", mount.top, "keys", NewInode.directory(0700));
            open.commit();
        }
        assertEquals(PrivateEntries.DIRECTORIES, mount.sql.fs.crash().privateEntries(NAME));
    }

    @Test
    void anExistingMountKeepsItsRightsUntilItOptsIn() {
        try (PrivateMount old = new PrivateMount(false)) {
            long key = old.file("ada", old.top, "key", 0600, "secret");
            long before = old.all.readVersion();
            assertEquals("secret", old.read("ben", key, 0));
            old.all.contents().setOption(NAME, MountOption.PRIVATE_FILES, true);
            assertDenied(() -> old.read("ben", key, 0));
            assertDenied(() -> old.read("cy", key, before));
            old.all.contents().setOption(NAME, MountOption.PRIVATE_FILES, false);
            assertEquals("secret", old.read("cy", key, 0));
        }
    }

    @Test
    void aColleagueCannotLinkReplaceOrOpenUpAPrivateFile() {
        long key = mount.file("ada", mount.top, "key", 0600, "secret");
        assertDenied(() -> mount.as("cy").apply(new Mutation.Link(NAME, key, mount.top, FileName.of("link")), null));
        assertDenied(() -> mount.as("cy")
                .apply(Change.create(NAME, EntryPath.of("/top/key"), NewInode.file(0644)).replacing(), null));
        assertDenied(() -> mount.as("cy").apply(
                new Mutation.SetXattr(NAME, key, XattrName.of("user.a"), new byte[0], Mutation.XattrMode.ANY), null));
        assertThrows(SqlFailure.class,
                () -> mount.sql.update(mount.session("ben"), "UPDATE files SET mode = 420 WHERE path = '/top/key'"));
        assertThrows(SqlFailure.class, () -> mount.sql.update(mount.session("ben"),
                "INSERT INTO files (path, content) SELECT '/top/copy', content FROM files WHERE path = '/top/key'"));
        NewInode forged = NewInode.file(0644).withCreator(mount.all.getAttr(NAME, key, 0).creator());
        assertEquals(Reason.NOT_PERMITTED,
                assertThrows(NamespaceException.class, () -> mount.create("cy", mount.top, "forged", forged)).reason());
    }

    @Test
    void aCopyOfAPrivateContentIsPrivateUnlessTheStatementGivesAMode() {
        mount.file("ada", mount.top, "key", 0600, "secret");
        mount.file("ada", mount.top, "text", 0644, "text");
        String ofKey = " FROM files WHERE path = '/top/key'";
        Stream.of("CREATE TEMP TABLE staged AS SELECT name, content FROM files WHERE type = 'FILE'",
                "INSERT INTO files (path, content) SELECT '/top/copy-' || name, content FROM staged",
                "MERGE INTO files f USING staged s ON f.path = '/top/merged-' || s.name"
                        + " WHEN NOT MATCHED THEN INSERT (path, content) VALUES ('/top/merged-' || s.name, s.content)",
                "INSERT INTO files (path, mode, content) SELECT '/top/with-mode', 420, content" + ofKey,
                "INSERT INTO files (path, content) SELECT '/top/without-member', content - 'private'" + ofKey)
                .forEach(statement -> mount.sql.update(mount.session("ada"), statement));
        assertEquals(List.of("copy-key|384", "key|384", "merged-key|384"),
                mount.lines("ben", "SELECT name, mode FROM files WHERE content ->> 'kind' = 'HIDDEN'"));
        assertEquals(List.of("copy-text", "merged-text", "text", "with-mode", "without-member"),
                mount.lines("ben", "SELECT name FROM files WHERE mode = 420"));
        assertThrows(SqlFailure.class, () -> mount.sql.update(mount.session("ada"),
                "INSERT INTO files (path, content) SELECT '/top/bad', content || '{\"private\": \"yes\"}'" + ofKey));
    }

    @Test
    void onlyTheCurrentOptionMarksAContentAsPrivate() {
        try (PrivateMount old = new PrivateMount(false)) {
            old.file("ada", old.top, "key", 0600, "secret");
            String query = "SELECT content ->> 'private' FROM files FOR VERSION AS OF " + old.all.readVersion()
                    + " WHERE name = 'key'";
            assertEquals(List.of("NULL"), old.lines("ada", query));
            old.all.contents().setOption(NAME, MountOption.PRIVATE_FILES, true);
            assertEquals(List.of("true"), old.lines("ada", query));
        }
    }

    @Test
    void aFileThatIsSharedAgainKeepsItsPrivateVersionsClosed() {
        long file = mount.file("ada", mount.top, "notes", 0644, "text");
        long shared = mount.all.readVersion();
        mount.chmod("ada", file, 0600);
        mount.write("ada", file, "secret");
        long hidden = mount.all.readVersion();
        mount.write("ada", file, "text");
        mount.chmod("ada", file, 0644);
        assertEquals("text", mount.read("ben", file, shared));
        assertDenied(() -> mount.read("ben", file, hidden));
    }

    @Test
    void anUnlinkedOpenFileStaysPrivate() {
        long key = mount.file("ada", mount.top, "key", 0600, "secret");
        long session = mount.as("ada").createSession(NAME, "mount", 60_000).id();
        mount.as("ada").apply(new Mutation.Open(NAME, key, session), null);
        mount.as("ada").apply(new Mutation.Unlink(NAME, mount.top, FileName.of("key")), null);
        assertEquals("secret", mount.read("ada", key, 0));
        assertDenied(() -> mount.read("cy", key, 0));
        assertNull(mount.as("cy").contents().readAll(NAME, List.of(key), 0).getFirst());
        assertEquals(List.of(), mount.lines("cy", "SELECT checksum FROM contents"));
        assertDenied(() -> mount.write("cy", key, "other"));
    }

    @Test
    void aGrantBelowAPrivateDirectoryOpensNothing() {
        long keys = mount.create("ada", Namespace.ROOT_INODE, "keys", NewInode.directory(0755));
        long inner = mount.create("ada", keys, "inner", NewInode.directory(0755));
        long file = mount.file("ada", inner, "file", 0644, "text");
        mount.all.users().grant("ben", NAME, inner, Privilege.WRITE);
        assertEquals("text", mount.read("ben", file, 0));
        mount.chmod("ada", keys, 0700);
        assertFalse(PrivateMount.succeeds(() -> mount.read("ben", file, 0)));
        assertEquals(List.of(), mount.lines("ben", "SELECT path FROM files"));
    }

    @Test
    void aRestoreGivesPrivateBytesBackToTheirCreator() {
        mount.file("ada", mount.top, "key", 0600, "secret");
        long version = mount.all.readVersion();
        mount.as("ben").apply(new Mutation.Unlink(NAME, mount.top, FileName.of("key")), null);
        mount.file("ben", mount.top, "key", 0644, "bait");
        assertDenied(() -> mount.as("ben").restoreSubtree(NAME, mount.top, version, RestoreResult.Missing.RECREATE,
                false, _ -> {}));
        mount.as("root").restoreSubtree(NAME, mount.top, version, RestoreResult.Missing.RECREATE, false, _ -> {});
        long restored = mount.all.lookup(NAME, mount.top, FileName.of("key"), 0).inode();
        assertEquals("secret", mount.read("ada", restored, 0));
        assertDenied(() -> mount.read("ben", restored, 0));
    }

    @Test
    void aRestoreTakesNothingOutOfAPrivateDirectoryInTheTrash() {
        long project = mount.create("ada", mount.top, "project", NewInode.directory(0755));
        mount.file("ada", project, "old", 0644, "text");
        long version = mount.all.readVersion();
        long keys = mount.create("ada", mount.top, "keys", NewInode.directory(0700));
        FileName name = FileName.of("project");
        mount.as("ada").apply(
                new Mutation.Rename(NAME, mount.top, name, NAME, keys, name, Mutation.RenameMode.NO_REPLACE), null);
        long key = mount.file("ada", project, "key", 0644, "secret");
        mount.as("ada").apply(new Mutation.RemoveSubtree(NAME, mount.top, FileName.of("keys")), null);

        mount.as("ben").restoreSubtree(NAME, mount.top, version, RestoreResult.Missing.RECREATE, false, _ -> {});
        assertEquals("text",
                mount.read("ben", mount.all.stat(NAME, EntryPath.of("/top/project/old"), 0).entry().inode(), 0));
        assertFalse(PrivateMount.succeeds(() -> mount.read("ben", key, 0)));
        assertEquals("secret", mount.read("ada", key, 0));
    }

    @Test
    void aMergeCannotCopyThePrivateFileOfAnotherLogin() {
        long data = mount.create("ada", mount.top, "data", NewInode.directory(0755));
        long draft = mount.as("ada").drafts().create(NAME, data, 0, mount.top, FileName.of("draft"), _ -> {}).inode();
        mount.file("ada", draft, "key", 0600, "secret");
        assertDenied(() -> mount.as("ben").drafts().merge(NAME, draft, MergeOptions.DEFAULT, _ -> {}));
        mount.as("ada").drafts().merge(NAME, draft, MergeOptions.DEFAULT, _ -> {});
        assertDenied(() -> mount.read("ben", mount.all.lookup(NAME, data, FileName.of("key"), 0).inode(), 0));
    }

    @Test
    void theEntriesOfAPushStayShared() {
        long data = mount.create("ada", mount.top, "data", NewInode.directory(0755));
        long file = mount.file("ada", data, "file", 0644, "text");
        Patch patch = new Patch(data, 1, 1, mount.all.readVersion(), new CommitLabel("v1", "", ""));
        Drafts drafts = mount.as("ben").drafts();
        drafts.stagePatch(NAME, patch, 0,
                List.of(PatchEdit.directory("inner", 0700, null), PatchEdit.setMode("file", 0600)));
        drafts.publishPatch(NAME, patch, _ -> {});
        assertEquals("text", mount.read("cy", file, 0));
        assertEquals(List.of("/top/data/file|384|ada", "/top/data/inner|448|ben"),
                mount.lines("cy", "SELECT path, mode, creator FROM files WHERE path LIKE '/top/data/%'"));
        assertEquals(PrivateEntries.NONE, mount.all.privateEntries(NAME));
    }

    @Test
    void aReportGroupsByCreatorAndAnImportedEntryHasNone() {
        mount.file("ada", mount.top, "a", 0600, "123");
        mount.file("ben", mount.top, "b", 0644, "12");
        long imported = mount.create("ada", mount.top, "c", NewInode.file(0600).withCreator(Creator.NONE));
        mount.write("cy", imported, "1");
        assertEquals(List.of("NULL|1", "ada|3", "ben|2"),
                mount.lines("ben", "SELECT creator, sum(size) FROM files WHERE type = 'FILE' GROUP BY creator"));
    }

    private static void assertCannotBePrivate(Executable call) {
        NamespaceException e = assertThrows(NamespaceException.class, call);
        assertEquals(Reason.OPERATION_NOT_PERMITTED, e.reason());
        assertTrue(e.getMessage().contains("new private directory"), e::getMessage);
    }

    private static Mutation chmod(long inode, int mode) {
        return new Mutation.SetAttr(NAME, inode, mode, null, null, null, null, null, null);
    }

    private static Mutation setAcl(long inode, PosixAcl acl) {
        return new Mutation.SetXattr(NAME, inode, PosixAcl.ACCESS, acl.encode(), Mutation.XattrMode.ANY);
    }

    @Test
    void aChmodFailsIfItCannotMakeTheEntryPrivate() {
        long old = mount.create("ada", mount.top, "old", NewInode.directory(0755).withCreator(Creator.NONE));
        long pushed = mount.create("ada", mount.top, "pushed",
                NewInode.file(0644).withCreator(Creator.CALLER.shared()));
        for (String login : List.of("ada", "root")) {
            for (long inode : List.of(old, pushed)) {
                assertCannotBePrivate(() -> mount.chmod(login, inode, 0700));
                assertCannotBePrivate(() -> mount.as(login).apply(setAcl(inode, PosixAcl.ofMode(0700)), null));
                assertCannotBePrivate(
                        () -> mount.as(login).transact(List.of(setAcl(inode, PosixAcl.ofMask(0700))), null));
                try (NamespaceTxn open = mount.as(login).begin()) {
                    assertCannotBePrivate(() -> open.apply(chmod(inode, 0700)));
                }
            }
            SqlFailure failure = assertThrows(SqlFailure.class,
                    () -> mount.sql.update(mount.session(login), "UPDATE files SET mode = 448 WHERE name = 'old'"));
            assertTrue(failure.getMessage().contains("has no creator"), failure::getMessage);
        }
        assertEquals(List.of("old|493", "pushed|420"),
                mount.lines("cy", "SELECT name, mode FROM files WHERE path LIKE '/top/%'"));

        // The remedy that the message names works.
        long file = mount.file("ada", old, "file", 0644, "secret");
        long keys = mount.create("ada", mount.top, "keys", NewInode.directory(0700));
        FileName name = FileName.of("old");
        mount.as("ada").apply(
                new Mutation.Rename(NAME, mount.top, name, NAME, keys, name, Mutation.RenameMode.NO_REPLACE), null);
        assertFalse(PrivateMount.succeeds(() -> mount.read("cy", file, 0)));
    }

    @Test
    void anAclCannotShareAPrivateFileWithOnlySomeUsers() {
        long key = mount.file("ada", mount.top, "key", 0600, "secret");
        // user::rw-, user:12345:r--, group::---, mask::r--, other::---
        PosixAcl named = PosixAcl.decode(HexFormat.of().parseHex(
                "02000000" + "01000600ffffffff" + "0200040039300000" + "04000000ffffffff" + "10000400ffffffff"
                        + "20000000ffffffff"));
        assertEquals(Reason.OPERATION_NOT_PERMITTED,
                assertThrows(NamespaceException.class, () -> mount.as("ada").apply(setAcl(key, named), null)).reason());
        assertDenied(() -> mount.read("ben", key, 0));
        mount.chmod("ada", key, 0640);
        assertEquals(Reason.OPERATION_NOT_PERMITTED,
                assertThrows(NamespaceException.class, () -> mount.as("ada").apply(setAcl(key, named), null)).reason());
    }

    @Test
    void aWriteThroughAFileSystemMakesASharedFileWithAPrivateModePrivate() {
        long session = mount.as("ada").createSession(NAME, "mount", 60_000).id();
        for (Creator creator : List.of(Creator.NONE, Creator.CALLER.shared())) {
            long file = mount.create("ben", mount.top, "file" + creator.id(), NewInode.file(0600).withCreator(creator));
            mount.as("ada").apply(new Mutation.Open(NAME, file, session), null);
            mount.write("ada", file, "text");
            assertEquals("text", mount.read("cy", file, 0));
            mount.as("ada")
                    .transact(List.of(new Mutation.Open(NAME, file, session), new Mutation.WriteContent(NAME, file,
                            new ContentChange.Replace(Content.inline(new byte[]{'s'})))), null);
            assertEquals("s", mount.read("ada", file, 0));
            assertDenied(() -> mount.read("ben", file, 0));
        }
    }

    @Test
    void otherChangesOfTheModeOfASharedEntrySucceed() {
        long old = mount.create("ada", mount.top, "old", NewInode.directory(0500).withCreator(Creator.NONE));
        // rsync and cp repeat a mode, and make a read-only directory writable while they fill it.
        List.of(0500, 0700, 0500, 0750, 0755).forEach(mode -> mount.chmod("ada", old, mode));
        mount.all.apply(chmod(old, 0700), null);

        // An import writes the ACL before the attributes, which come with the facts of the source.
        mount.chmod("ada", old, 0755);
        Mutation mirrored = new Mutation.SetAttr(NAME, old, 0700, null, null, null, null, null, null)
                .withFacts(new SourceFacts(0, "ada", "ada", 7, 0));
        mount.as("ada").apply(mirrored, null);
        mount.chmod("ada", old, 0755);
        mount.as("ada").transact(List.of(setAcl(old, PosixAcl.ofMask(0700)), mirrored), null);
        // A restore gives the root of a mount its mode together with its ctime.
        mount.as("root").apply(new Mutation.SetAttr(NAME, Namespace.ROOT_INODE, 0700, null, null, null, 1L, 1L, 1L),
                null);
        assertEquals(List.of("448"), mount.lines("cy", "SELECT mode FROM files WHERE name = 'old'"));

        mount.chmod("ada", old, 0755);
        mount.all.contents().setOption(NAME, MountOption.PRIVATE_FILES, false);
        mount.chmod("ada", old, 0700);
    }

    @Test
    void aPushGivesAnEntryWithoutACreatorAPrivateMode() {
        long data = mount.create("ada", mount.top, "data", NewInode.directory(0755));
        long file = mount.create("ada", data, "file", NewInode.file(0644).withCreator(Creator.NONE));
        Patch patch = new Patch(data, 1, 1, mount.all.readVersion(), new CommitLabel("v1", "", ""));
        mount.as("ben").drafts().stagePatch(NAME, patch, 0, List.of(PatchEdit.setMode("file", 0600)));
        mount.as("ben").drafts().publishPatch(NAME, patch, _ -> {});
        assertEquals(0600, mount.all.getAttr(NAME, file, 0).mode());
    }
}
