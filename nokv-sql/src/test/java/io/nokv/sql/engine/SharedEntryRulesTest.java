package io.nokv.sql.engine;

import static io.nokv.sql.engine.PrivateMount.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.sql.api.SqlFailure;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sticky directories and ACLs between logins that have no uid. */
final class SharedEntryRulesTest {
    private final PrivateMount mount = new PrivateMount(true);

    @AfterEach
    void close() {
        mount.close();
    }

    private void assertRejected(String login, Mutation... steps) {
        assertEquals(Reason.OPERATION_NOT_PERMITTED,
                assertThrows(NamespaceException.class, () -> mount.as(login).transact(List.of(steps), null)).reason());
    }

    private static Mutation unlink(long directory, String name) {
        return new Mutation.Unlink(NAME, directory, FileName.of(name));
    }

    private static Mutation rename(long from, String name, long to, String newName) {
        return new Mutation.Rename(NAME, from, FileName.of(name), NAME, to, FileName.of(newName),
                Mutation.RenameMode.REPLACE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ben", "cy"})
    void aStickyDirectoryKeepsTheEntriesOfOtherLogins(String login) {
        long scratch = mount.create("root", mount.top, "scratch", NewInode.directory(01777));
        Stream.of("a", "b", "c").forEach(name -> mount.file("ada", scratch, name, 0644, "text"));
        mount.create("ada", scratch, "d", NewInode.directory(0755));
        mount.file(login, scratch, "own", 0644, "text");

        assertRejected(login, unlink(scratch, "a"));
        assertRejected(login, unlink(scratch, "a"), unlink(scratch, "b"), unlink(scratch, "c"));
        assertRejected(login, rename(scratch, "a", mount.top, "a"));
        assertRejected(login, rename(scratch, "own", scratch, "a"));
        assertRejected(login, new Mutation.RemoveDir(NAME, scratch, FileName.of("d")));
        assertRejected(login, new Mutation.RemoveSubtree(NAME, scratch, FileName.of("d")));
        String message = assertThrows(SqlFailure.class,
                () -> mount.sql.update(mount.session(login), "DELETE FROM files WHERE path LIKE '/top/scratch/%'"))
                .getMessage();
        assertTrue(message.contains("sticky"), message);

        mount.as(login).apply(unlink(scratch, "own"), null);
        mount.as("ada").apply(unlink(scratch, "a"), null);
        mount.as("root").apply(unlink(scratch, "b"), null);
        assertEquals(List.of("c", "d"), mount.lines(login, "SELECT name FROM files WHERE path LIKE '/top/scratch/%'"));
    }

    @Test
    void theCreatorOfAStickyDirectoryRemovesAnyEntry() {
        long inbox = mount.create("ben", mount.top, "inbox", NewInode.directory(01777));
        mount.file("ada", inbox, "letter", 0644, "text");
        mount.as("ben").apply(unlink(inbox, "letter"), null);
        assertEquals(List.of(), mount.lines("ben", "SELECT name FROM files WHERE name = 'letter'"));
    }

    /** Returns a step that sets user::rw-, user:1002:USER, group::GROUP, mask::rw- and other::---. */
    private static Mutation setAcl(long inode, XattrName name, int user, int group) {
        return new Mutation.SetXattr(NAME, inode, name, HexFormat.of().parseHex(
                "0200000001000600ffffffff02000%d00ea03000004000%d00ffffffff10000600ffffffff20000000ffffffff"
                        .formatted(user, group)),
                Mutation.XattrMode.ANY);
    }

    @Test
    void anAclThatNoLoginWouldObeyIsRejected() {
        long file = mount.file("ada", mount.top, "notes", 0644, "text");
        long directory = mount.create("ada", mount.top, "drafts", NewInode.directory(0755));
        assertRejected("ada", setAcl(file, PosixAcl.ACCESS, 0, 4));
        assertRejected("ada", setAcl(file, PosixAcl.ACCESS, 4, 0));
        assertRejected("ada", setAcl(directory, PosixAcl.DEFAULT, 0, 4));
        assertEquals(0644, mount.all.getAttr(NAME, file, 0).mode());

        mount.as("ada").apply(setAcl(file, PosixAcl.ACCESS, 6, 4), null);
        mount.as("root").apply(setAcl(file, PosixAcl.ACCESS, 0, 4), null);
        assertEquals(0660, mount.all.getAttr(NAME, file, 0).mode());
    }
}
