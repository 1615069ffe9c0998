package io.nokv.fsmeta.access;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.fsck.Fsck;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rights of a user with a grant on {@code /pub} to a file that the user has open when it loses its last name. */
class UnlinkedFileRightsTest {
    private final NamespaceUnderTest t = NamespaceUnderTest.open();
    private final Users users = t.namespace().users();
    private final AccessControl access = new AccessControl(t.namespace(), false);
    private final long hid = t.mkdir(ROOT, "hid");
    private final long pub = t.mkdir(ROOT, "pub");
    private final long tmp = t.mkdir(pub, "tmp");
    private final long file = t.file(tmp, "f");
    private LocalNamespace ada;
    private long session;

    @BeforeEach
    void open() {
        users.create("root", null, true);
        ada = writerOfPub("ada");
        session = ada.createSession(MOUNT, "", 0).id();
        ada.apply(new Mutation.Open(MOUNT, file, session), null);
    }

    @AfterEach
    void close() {
        t.close();
    }

    private LocalNamespace writerOfPub(String name) {
        users.create(name, null, false);
        users.grant(name, MOUNT, pub, Privilege.WRITE);
        return access.as(name);
    }

    private void chmod(long inode, int mode) {
        t.apply(new Mutation.SetAttr(MOUNT, inode, mode, null, null, null, null, null, null));
    }

    /** Commits a write with the steps of the FUSE gateway. */
    private void write(LocalNamespace user, long inSession) {
        BlobId blob = t.namespace().contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
        user.transact(List.of(new Query.GetAttr(MOUNT, file), new Mutation.Open(MOUNT, file, inSession),
                new Mutation.WriteContent(MOUNT, file, new ContentChange.Write(List.of(new Extent(0, 7, blob, 0))))),
                null);
    }

    private void assertUsable(LocalNamespace user) {
        write(user, session);
        assertEquals(0, user.getAttr(MOUNT, file, 0).linkCount());
        assertEquals(7, user.contents().read(MOUNT, file, 0, 0, 1, 0).content().size());
    }

    private void assertHidden(LocalNamespace user, long inSession) {
        assertEquals(Reason.NOT_FOUND, refusal(() -> user.getAttr(MOUNT, file, 0)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> user.contents().read(MOUNT, file, 0, 0, 1, 0)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> user.apply(new Mutation.Open(MOUNT, file, inSession), null)));
    }

    @Test
    void theFileIsUsableUntilItIsClosed() {
        ada.apply(new Mutation.Unlink(MOUNT, tmp, FileName.of("f")), null);
        assertUsable(ada);
        try (NamespaceView view = ada.view(0)) {
            assertEquals(List.of(file),
                    view.withoutTrash().openFiles(MOUNT).stream().map(OpenFile::inode).toList());
        }
        assertEquals(Reason.NOT_FOUND,
                refusal(() -> ada.apply(new Mutation.Link(MOUNT, file, pub, FileName.of("back")), null)));
        t.rmdir(pub, "tmp");
        LocalNamespace restarted = new AccessControl(t.crash(), false).as("ada");
        assertUsable(restarted);
        assertEquals(List.of(), Fsck.findings(t.runner.latest(), 10));
        assertTrue(restarted.apply(new Mutation.Close(MOUNT, file, session), null).inodeRemoved());
    }

    @Test
    void aReplacedFileIsUsable() {
        t.file(hid, "new");
        t.rename(hid, "new", tmp, "f");
        assertUsable(ada);
    }

    @Test
    void aUserWhoDoesNotHaveTheFileOpenDoesNotSeeIt() {
        LocalNamespace bob = writerOfPub("bob");
        long ofBob = bob.createSession(MOUNT, "", 0).id();
        bob.apply(new Mutation.Open(MOUNT, file, ofBob), null);
        t.unlink(tmp, "f");
        write(bob, ofBob);
        bob.apply(new Mutation.Close(MOUNT, file, ofBob), null);
        assertHidden(bob, ofBob);
        assertUsable(ada);
    }

    @Test
    void aFileThatHadLeftTheGrantStaysHidden() {
        t.rename(pub, "tmp", hid, "tmp");
        t.unlink(tmp, "f");
        assertHidden(ada, session);
        t.rmdir(hid, "tmp");
        assertHidden(ada, session);
    }

    @Test
    void theLastNameOfAHardLinkedFileDecides() {
        t.link(file, hid, "f");
        t.unlink(tmp, "f");
        t.unlink(hid, "f");
        assertHidden(ada, session);
    }

    @Test
    void theCurrentGrantsApply() {
        users.grant("ada", MOUNT, hid, Privilege.WRITE);
        t.unlink(tmp, "f");
        users.grant("ada", MOUNT, pub, Privilege.READ);
        assertEquals(0, ada.getAttr(MOUNT, file, 0).linkCount());
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> write(ada, session)));
        users.grant("ada", MOUNT, pub, null);
        assertHidden(ada, session);
    }

    @Test
    void thePosixPermissionsApply() {
        users.grant("ada", MOUNT, ROOT, Privilege.WRITE);
        users.setIdentity("ada", new Identity(1000, 1000, Set.of(), 0));
        chmod(file, 0666);
        t.unlink(tmp, "f");
        assertUsable(ada);
        chmod(file, 0600);
        assertEquals(Reason.PERMISSION_DENIED, refusal(() -> ada.contents().read(MOUNT, file, 0, 0, 1, 0)));
        chmod(tmp, 0700);
        assertHidden(ada, session);
    }
}
