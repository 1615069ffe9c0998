package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.UserRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Users are part of the database: they outlive a restart, and fsck knows them. */
class UserTableTest {
    private static final ScramVerifier PASSWORD = ScramVerifier.of("p", new byte[ScramVerifier.SALT_BYTES]);

    private static final long ROOT = Namespace.ROOT_INODE;

    private final NamespaceUnderTest t = NamespaceUnderTest.open();

    @AfterEach
    void close() {
        t.close();
    }

    private static void refused(Reason reason, Executable call) {
        assertEquals(reason, assertThrows(NamespaceException.class, call).reason());
    }

    @Test
    void usersAndGrantsAreThereAfterARestart() {
        Users users = t.namespace().users();
        assertTrue(users.isEmpty());
        users.create("root", PASSWORD, true);
        User ada = users.create("ada@example.org", null, false);
        assertEquals(List.of(), ada.grants());
        t.namespace().registerMount("a");
        users.grant("ada@example.org", "m", ROOT, Privilege.READ);
        users.grant("ada@example.org", "a", ROOT, Privilege.READ);
        users.grant("ada@example.org", "m", ROOT, Privilege.WRITE);
        List<User> before = users.all();
        assertEquals(List.of(new Grant("a", ROOT, Privilege.READ), new Grant("m", ROOT, Privilege.WRITE)),
                before.getFirst().grants());
        assertEquals(before, t.reopen().users().all());
        assertEquals(List.of(), Fsck.findings(t.runner.latest(), 10));
        t.namespace().users().grant("ada@example.org", "a", ROOT, null);
        assertNull(t.crash().users().find("ada@example.org").privilege("a"));
        assertEquals(Privilege.WRITE, t.namespace().users().find("root").privilege("a"));
    }

    @Test
    void accessKeysSurviveOtherChangesAndEndWithTheirUser() {
        String id = "NK00000000000001";
        String verifier = AccessKey.verifierOf("token");
        Users users = t.namespace().users();
        users.create("root", PASSWORD, true);
        users.create("ada", null, false);
        List<AccessKey> keys = users.addAccessKey("ada", id, verifier).accessKeys();
        assertTrue(keys.getFirst().accepts("token") && !keys.getFirst().accepts(verifier));
        refused(Reason.ALREADY_EXISTS, () -> users.addAccessKey("root", id, verifier));
        refused(Reason.INVALID_ARGUMENT, () -> users.addAccessKey("ada", "short", verifier));
        refused(Reason.INVALID_ARGUMENT, () -> users.addAccessKey("ada", id + "2", "token"));
        refused(Reason.NOT_FOUND, () -> users.dropAccessKey("root", id));
        users.alter("ada", PASSWORD, null, false);
        users.grant("ada", "m", ROOT, Privilege.READ);
        users.setMember("ada", "root", true);
        users.setSetting("ada", "a", "b");
        users.setIdentity("ada", new Identity(1, 2, Set.of(), 0));
        assertEquals(keys, t.crash().users().find("ada").accessKeys());
        assertEquals(List.of(), Fsck.findings(t.runner.latest(), 10));

        Users reopened = t.namespace().users();
        reopened.drop("ada");
        assertEquals(List.of(), reopened.create("ada", null, false).accessKeys());
        for (int i = 0; i < AccessKey.MAX_PER_USER; i++) {
            reopened.addAccessKey("ada", id + i, verifier);
        }
        refused(Reason.TOO_LARGE, () -> reopened.addAccessKey("ada", id, verifier));
        assertEquals(AccessKey.MAX_PER_USER - 1, reopened.dropAccessKey("ada", id + 7).accessKeys().size());
    }

    @Test
    void anAdministratorIsFirstAndLast() {
        Users users = t.namespace().users();
        refused(Reason.NOT_PERMITTED, () -> users.create("ada", PASSWORD, false));
        users.create("ada", PASSWORD, true);
        refused(Reason.ALREADY_EXISTS, () -> users.create("ada", PASSWORD, true));
        users.create("bob", PASSWORD, false);
        refused(Reason.NOT_PERMITTED, () -> users.drop("ada"));
        refused(Reason.NOT_PERMITTED, () -> users.alter("ada", null, false));
        users.alter("bob", null, true);
        users.alter("ada", null, false);
        users.drop("ada");
        users.drop("bob");
        assertTrue(users.isEmpty());
    }

    @Test
    void anAdministratorWhoMayNotLogInLooksAfterNobody() {
        Users users = t.namespace().users();
        refused(Reason.NOT_PERMITTED, () -> users.create("ada", PASSWORD, true, false));
        users.create("ada", PASSWORD, true);
        users.create("admins", null, true, false);
        refused(Reason.NOT_PERMITTED, () -> users.drop("ada"));
        refused(Reason.NOT_PERMITTED, () -> users.alter("ada", null, null, false));
        refused(Reason.NOT_PERMITTED, () -> users.alter("ada", null, false));
        users.drop("admins");
        users.drop("ada");
        assertTrue(users.isEmpty());
    }

    @Test
    void membersHaveWhatTheirRolesHave() {
        Users users = t.namespace().users();
        t.namespace().registerMount("a");
        users.create("root", PASSWORD, true);
        users.create("ada", PASSWORD, false);
        for (String role : List.of("readers", "writers", "staff")) {
            users.create(role, null, false, false);
        }
        users.grant("readers", "m", ROOT, Privilege.READ);
        users.grant("writers", "m", ROOT, Privilege.WRITE);
        users.grant("writers", "a", ROOT, Privilege.READ);
        users.setMember("staff", "readers", true);
        assertEquals(Privilege.READ, users.setMember("ada", "staff", true).privilege("m"));
        assertFalse(users.find("ada").sees("a"));
        users.setMember("readers", "writers", true);
        for (Users each : List.of(users, t.reopen().users())) {
            assertEquals(Privilege.WRITE, each.find("ada").privilege("m"));
            assertTrue(each.find("ada").sees("a"));
            assertEquals(List.of("staff"), each.find("ada").memberOf());
            assertEquals(Set.of("staff", "readers", "writers"), each.find("ada").inherited().keySet());
        }
        assertEquals(List.of(), Fsck.findings(t.runner.latest(), 10));
        Users now = t.namespace().users();
        for (List<String> circle : List.of(List.of("ada", "ada"), List.of("writers", "staff"),
                List.of("readers", "staff"))) {
            refused(Reason.INTO_ITSELF, () -> now.setMember(circle.get(0), circle.get(1), true));
        }
        refused(Reason.NOT_EMPTY, () -> now.drop("writers"));
        now.setMember("readers", "writers", false);
        now.drop("writers");
        assertEquals(Privilege.READ, now.find("ada").privilege("m"));
        // Without grants of its own; who has its name later has not its members.
        now.drop("staff");
        assertNull(now.find("ada").privilege("m"));
        now.create("staff", null, false, false);
        now.grant("staff", "m", ROOT, Privilege.WRITE);
        assertFalse(now.find("ada").sees("m"));
    }

    @Test
    void whatIsNotThereIsRefused() {
        Users users = t.namespace().users();
        for (String name : List.of("", "a b", "-a", "a:b", "\u00E9", "a".repeat(64))) {
            refused(Reason.INVALID_NAME, () -> users.create(name, PASSWORD, true));
        }
        users.create("a".repeat(63), PASSWORD, true);
        refused(Reason.NOT_FOUND, () -> users.drop("bob"));
        refused(Reason.NOT_FOUND, () -> users.alter("bob", PASSWORD, null));
        refused(Reason.NOT_FOUND, () -> users.setMember("bob", "a".repeat(63), true));
        refused(Reason.NOT_FOUND, () -> users.setMember("a".repeat(63), "bob", false));
        refused(Reason.NOT_FOUND, () -> users.grant("bob", "m", ROOT, Privilege.READ));
        refused(Reason.MOUNT_NOT_FOUND, () -> users.grant("a".repeat(63), "none", ROOT, Privilege.READ));
    }

    @Test
    void fsckFindsUsersThatCannotBe() {
        try (Txn txn = t.runner.begin()) {
            txn.insert(Keys.user("bad"), new byte[]{1, 2, 3});
            txn.insert(Keys.user("stray"), new UserRecord(true, false, "no verifier", 0,
                    List.of(new UserRecord.Granted(77, 1L << 24, Privilege.READ)), List.of("gone"), null).encode());
            txn.commit();
        }
        assertEquals(4, Fsck.findings(t.runner.latest(), 10).size());
    }
}
