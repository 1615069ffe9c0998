package io.nokv.fsmeta.access;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A user who may change {@code /pub} neither learns anything of {@code /hid} nor changes what belongs to other users. */
class GrantBordersTest {
    private static final XattrName LABEL = XattrName.of("user.label");

    private final NamespaceUnderTest t = NamespaceUnderTest.open();
    private final Users users = t.namespace().users();
    private final AccessControl access = new AccessControl(t.namespace(), false);
    private final long hid = t.mkdir(ROOT, "hid");
    private final long pub = t.mkdir(ROOT, "pub");
    private final long secret = t.file(hid, "f");
    private final long file = t.file(pub, "g");
    private LocalNamespace root;
    private LocalNamespace ada;

    @BeforeEach
    void grant() {
        users.create("root", null, true);
        users.create("ada", null, false);
        users.grant("ada", MOUNT, pub, Privilege.WRITE);
        root = access.as("root");
        ada = access.as("ada");
    }

    @AfterEach
    void close() {
        t.close();
    }

    private static FileName name(String text) {
        return FileName.of(text);
    }

    private static Mutation chmod(long inode) {
        return new Mutation.SetAttr(MOUNT, inode, 0777, null, null, null, null, null, null);
    }

    private static Mutation mkdir(long parent, String name) {
        return new Mutation.Create(MOUNT, parent, name(name), NewInode.directory(0755));
    }

    private static String failure(Runnable call) {
        return assertThrows(NamespaceException.class, call::run).toString();
    }

    private static long open(Namespace user, long inode) {
        long session = user.createSession(MOUNT, "", 0).id();
        user.apply(new Mutation.Open(MOUNT, inode, session), null);
        return session;
    }

    private static FileLock lock(long inode, long session, FileLock.Type type) {
        return FileLock.flock(inode, session, 1, type);
    }

    @Test
    void aFileLockNeedsThePosixPermissionToOpenTheFile() {
        users.setIdentity("ada", new Identity(1000, 1000, Set.of(), 0));
        long session = open(ada, file);
        FileLock whole = lock(file, session, FileLock.Type.WRITE);
        FileLock range = FileLock.posix(file, session, 1, FileLock.Type.WRITE, 0, 9);
        assertEquals(Reason.PERMISSION_DENIED, refusal(() -> ada.setLock(MOUNT, range, 0)));
        assertEquals(LockResult.Outcome.GRANTED, ada.setLock(MOUNT, whole, 0).outcome());

        root.apply(new Mutation.SetAttr(MOUNT, file, 0600, null, null, null, null, null, null), null);
        assertEquals(LockResult.Outcome.GRANTED,
                ada.setLock(MOUNT, lock(file, session, FileLock.Type.NONE), 0).outcome());
        assertEquals(Reason.PERMISSION_DENIED, refusal(() -> ada.setLock(MOUNT, whole, 0)));

        root.apply(chmod(file), null);
        assertEquals(LockResult.Outcome.GRANTED, ada.setLock(MOUNT, range, 0).outcome());
    }

    @Test
    void aResultOfAnotherMountOpensNothing() {
        t.namespace().registerMount("own");
        users.grant("ada", "own", ROOT, Privilege.READ);
        assertTrue(failure(() -> ada.transact(List.of(new Query.GetAttr("own", ROOT),
                new Query.Lookup(MOUNT, -1, name("hid")), new Query.Lookup(MOUNT, -2, name("f"))), null))
                .startsWith("NOT_PERMITTED: step 1:"));
        assertEquals(Reason.NOT_PERMITTED, refusal(
                () -> ada.transact(List.of(new Query.GetAttr("own", ROOT), new Query.GetAttr(MOUNT, -1)), null)));
    }

    @Test
    void theResultOfCloseGrantsNothing() {
        long session = open(ada, file);
        t.rename(pub, "g", hid, "moved");
        t.resize(file, 77);
        Mutation close = new Mutation.Close(MOUNT, file, session);
        assertTrue(failure(
                () -> ada.transact(List.of(close, new Mutation.Link(MOUNT, -1, pub, name("back")), chmod(-1)), null))
                .startsWith("NOT_FOUND: step 1:"));
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.setLock(MOUNT, lock(file, session, FileLock.Type.WRITE), 0)));

        Entry closed = ada.apply(close, null).entry();
        assertEquals(List.of(file, 0L, 0L), List.of(closed.inode(), closed.parent(), closed.attributes().size()));
        assertNull(closed.name());
        assertEquals(1, t.stat(file).linkCount());
    }

    @Test
    void aDroppedUserDoesNotBecomeTheNextOfThatName() {
        String principal = Principals.of(users.find("ada"));
        long version = ada.snapshotSubtree(MOUNT, pub, "").readVersion();
        users.drop("ada");
        // The clock stands still, so both users are created in the same millisecond.
        assertNotEquals(Principals.id(principal), users.create("ada", null, true).id());
        assertEquals(Reason.NOT_AUTHENTICATED, refusal(ada::mounts));
        assertEquals(Reason.NOT_AUTHENTICATED, refusal(access.as(principal)::mounts));
        assertEquals(Reason.NOT_AUTHENTICATED, refusal(() -> ada.users().find("absent")));
        assertFalse(access.isAdministrator(principal));

        users.alter("ada", null, false);
        users.grant("ada", MOUNT, pub, Privilege.WRITE);
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> access.as("ada").retireSnapshot(MOUNT, pub, version)));
    }

    @Test
    void theIdOfAUserIsTheSameInEveryRelease() {
        assertEquals(6410223008304451272L,
                new User("ada", true, false, null, 1_767_225_600_000L, List.of(), List.of(), Map.of(), null).id());
    }

    @Test
    void sessionsAndLocksBelongToTheirCreator() {
        long session = open(root, secret);
        root.setLock(MOUNT, lock(secret, session, FileLock.Type.WRITE), 0);
        List<Runnable> attempts = List.of(() -> ada.destroySession(MOUNT, session),
                () -> ada.renewSession(MOUNT, session),
                () -> ada.setLock(MOUNT, lock(secret, session, FileLock.Type.NONE), 0),
                () -> ada.apply(new Mutation.Close(MOUNT, secret, session), null),
                () -> ada.apply(new Mutation.Open(MOUNT, file, session), null));
        attempts.forEach(attempt -> assertEquals(Reason.SESSION_NOT_FOUND, refusal(attempt)));
        long own = open(ada, file);
        assertEquals(List.of(own), ada.sessions(MOUNT).stream().map(Session::id).toList());
        for (Privilege privilege : Privilege.values()) {
            users.grant("ada", MOUNT, ROOT, privilege);
            attempts.forEach(attempt -> assertEquals(Reason.NOT_PERMITTED, refusal(attempt)));
        }

        LocalNamespace restarted = new AccessControl(t.reopen(), false).as("ada");
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> restarted.destroySession(MOUNT, session)));
        assertEquals(session, restarted.getLock(MOUNT, lock(secret, own, FileLock.Type.READ)).session());
        restarted.destroySession(MOUNT, own);
    }

    @Test
    void aSessionWithoutAnOwnerIsUsableForTheFilesThatTheUserMayChange() {
        users.grant("ada", MOUNT, ROOT, Privilege.READ);
        long foreign = open(t.namespace(), secret);
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.destroySession(MOUNT, foreign)));
        assertEquals(Reason.NOT_PERMITTED,
                refusal(() -> ada.setLock(MOUNT, lock(secret, foreign, FileLock.Type.NONE), 0)));
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.apply(new Mutation.Close(MOUNT, secret, foreign), null)));

        long earlier = open(t.namespace(), file);
        ada.renewSession(MOUNT, earlier);
        assertEquals(LockResult.Outcome.GRANTED,
                ada.setLock(MOUNT, lock(file, earlier, FileLock.Type.WRITE), 0).outcome());
        ada.destroySession(MOUNT, earlier);
    }

    @Test
    void aSnapshotIsRetiredByItsOwnerOrASuperuser() {
        long ofRoot = root.snapshotSubtree(MOUNT, pub, "").readVersion();
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.retireSnapshot(MOUNT, pub, ofRoot)));
        root.retireSnapshot(MOUNT, pub, ada.snapshotSubtree(MOUNT, pub, "").readVersion());
        ada.retireSnapshot(MOUNT, pub, t.namespace().snapshotSubtree(MOUNT, pub, "no owner").readVersion());
        assertEquals(List.of(ofRoot), root.snapshots(MOUNT).stream().map(SnapshotInfo::readVersion).toList());
    }

    @Test
    void theCursorOfAnIndexHasOnlyVisibleValues() {
        t.namespace().createIndex(MOUNT, "labels", LABEL);
        long second = t.file(pub, "h");
        Map.of(secret, "a secret", file, "b", t.file(hid, "i"), "c secret", second, "d").forEach((inode, value) -> t
                .apply(new Mutation.SetXattr(MOUNT, inode, LABEL, NameEscapes.unescape(value),
                        Mutation.XattrMode.ANY)));
        t.namespace().awaitIndexes();
        byte[] after = null;
        for (long expected : List.of(file, second)) {
            XattrPage page = ada.findByXattr(MOUNT, LABEL, XattrValues.ALL, after, 1, 0);
            assertEquals(expected, page.found().getFirst().inode());
            after = page.next();
            assertFalse(NameEscapes.escape(after).contains("secret"));
        }
        XattrPage last = ada.findByXattr(MOUNT, LABEL, XattrValues.ALL, after, 1, 0);
        assertEquals(List.of(), last.found());
        assertNull(last.next());
    }

    @Test
    void thePagesOfTheTrashHaveOnlyVisibleNames() {
        assertEquals(List.of(), ada.readDirPlus(MOUNT, Namespace.TRASH_INODE, null, 1, 0).entries());
        ada.apply(new Mutation.RemoveSubtree(MOUNT, pub, name("g")), null);
        t.clock.passMillis(1);
        t.apply(new Mutation.RemoveSubtree(MOUNT, hid, name("f")));
        DirPage page = ada.readDirPlus(MOUNT, Namespace.TRASH_INODE, null, 1, 0);
        assertNull(page.next());
        Entry removal = page.entries().getFirst();
        try (NamespaceView view = ada.view(0)) {
            assertEquals("/.trash/" + removal.name().escaped(),
                    NameEscapes.escape(view.pathOf(MOUNT, removal.inode())));
        }
    }

    @Test
    void aResultNamesAFileByAVisibleName() {
        t.link(secret, pub, "shared");
        assertEquals(name("shared"), ada.apply(chmod(secret), null).entry().name());
        assertEquals(name("shared"), ada.lookupInode(MOUNT, secret, 0).name());
        assertEquals(pub, ada.transact(List.of(new Query.GetAttr(MOUNT, secret)), null).getFirst().entry().parent());
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.transact(
                List.of(new Mutation.Unlink(MOUNT, pub, name("shared")), new Query.GetAttr(MOUNT, -1)), null)));
        try (NamespaceTxn txn = ada.begin()) {
            assertEquals(name("shared"), txn.apply(chmod(secret)).entry().name());
        }
    }

    @Test
    void aPathDoesNotPassThroughHiddenEntries() {
        t.symlink(hid, "link", "/pub");
        t.symlink(pub, "probe", "/hid/../pub/g");
        t.symlink(pub, "up", "../pub/g");
        for (String path : List.of("/hid/link/g", "/pub/probe")) {
            assertEquals(Reason.NOT_FOUND, refusal(() -> ada.lookupPath(MOUNT, NameEscapes.unescape(path), true, 0)));
        }
        assertEquals(file, ada.lookupPath(MOUNT, NameEscapes.unescape("/pub/up"), true, 0).inode());
        t.apply(new Mutation.SetAttr(MOUNT, hid, 0700, null, null, null, null, null, null));
        assertEquals(Reason.NOT_FOUND, refusal(() -> CallContext.of(new Identity(5, 5, Set.of(), 0))
                .call(() -> ada.lookupPath(MOUNT, NameEscapes.unescape("/hid/f"), true, 0))));
    }

    @Test
    void aWatchDoesNotReplayWhatHappenedWhileItsDirectoryWasHidden() {
        long moved = t.mkdir(hid, "d");
        long cursor = ada.readVersion();
        t.file(moved, "secret");
        t.unlink(moved, "secret");
        t.rename(hid, "d", pub, "d");
        t.file(moved, "public");
        try (Watch watch = ada.watch(MOUNT, moved, cursor, 100)) {
            assertEquals(name("public"), watch.next(0).name());
            assertNull(watch.next(0));
        }
    }

    @Test
    void aHiddenAuthorityIsNotNamed() {
        root.changeAuthority(MOUNT, ROOT, SubtreeAuthority.Action.ACQUIRE, "secret", 0);
        String message = failure(() -> ada.apply(mkdir(pub, "d"), null));
        assertTrue(message.startsWith("FENCED") && !message.contains("secret"), message);
    }

    @Test
    void eachUserHasRequestIdsOfItsOwn() {
        RequestId id = new RequestId(1, 2);
        root.apply(mkdir(hid, "d"), id);
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.apply(mkdir(hid, "d"), id)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.apply(mkdir(hid, "e"), id)));

        root.apply(mkdir(pub, "d"), id);
        long made = ada.apply(mkdir(pub, "e"), id).entry().inode();
        assertEquals(made, ada.apply(mkdir(pub, "e"), id).entry().inode());
        assertEquals("REQUEST_ID_REUSED: request id 1-2 was already used for a different request",
                failure(() -> ada.apply(mkdir(pub, "f"), id)));
    }

    @Test
    void aRetryGetsItsFirstResultAfterItsDirectoryIsGone() {
        long directory = t.mkdir(pub, "d");
        t.file(directory, "f");
        List<Mutation> steps = List.of(new Mutation.Unlink(MOUNT, directory, name("f")),
                new Mutation.RemoveDir(MOUNT, pub, name("d")));
        long version = ada.transact(steps, new RequestId(1, 2)).getFirst().version();
        assertEquals(version, ada.transact(steps, new RequestId(1, 2)).getFirst().version());
        // An earlier release stored no owner with a request id.
        long made = t.namespace().apply(mkdir(pub, "e"), new RequestId(3, 4)).entry().inode();
        assertEquals(made, ada.apply(mkdir(pub, "e"), new RequestId(3, 4)).entry().inode());
    }

    @Test
    void aTransactionDoesNotCommitWithARightThatWasRevoked() {
        users.grant("ada", MOUNT, ROOT, Privilege.WRITE);
        try (NamespaceTxn txn = ada.begin()) {
            txn.apply(chmod(secret));
            users.grant("ada", MOUNT, ROOT, Privilege.READ);
            assertEquals(Reason.NOT_PERMITTED, refusal(txn::commit));
        }
    }
}
