package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.ReferenceTxnRunner;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How long a session lives, and what a file has of being open. */
class SessionsTest {
    private static final long TTL_MILLIS = 10_000;

    private final NamespaceUnderTest fs = NamespaceUnderTest
            .open(ports -> new MeanwhileRunner(new ReferenceTxnRunner(ports)));

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private long session() {
        return fs.namespace().createSession(MOUNT, "gateway", TTL_MILLIS).id();
    }

    private MutationResult open(long inode, long session) {
        return fs.apply(new Mutation.Open(MOUNT, inode, session));
    }

    private MutationResult close(long inode, long session) {
        return fs.apply(new Mutation.Close(MOUNT, inode, session));
    }

    private void pass(long millis) {
        fs.clock.passMillis(millis);
        fs.namespace().endSessionsThatAreDue();
        fs.namespace().awaitSessionsEnded();
    }

    private boolean isThere(long inode) {
        return NamespaceUnderTest.refusal(() -> fs.stat(inode)) == null;
    }

    @Test
    void aRenewalThatTheExpiryOvertakesIsRefused() {
        long session = session();
        ((MeanwhileRunner) fs.runner).afterNextRead(() -> pass(TTL_MILLIS));
        assertEquals(Reason.SESSION_NOT_FOUND,
                NamespaceUnderTest.refusal(() -> fs.namespace().renewSession(MOUNT, session)));
    }

    @Test
    void anOpenFileKeepsItsInodeWithoutAName() {
        long session = session();
        long file = fs.file(ROOT, "f", 7);
        assertEquals(file, open(file, session).entry().inode());
        assertTrue(fs.unlink(ROOT, "f").inodeRemoved());
        assertEquals(0, fs.stat(file).linkCount());
        assertEquals(7, fs.stat(file).size());
        assertEquals(9, fs.resize(file, 9).entry().attributes().size());
        assertEquals(9, fs.namespace().quota(MOUNT, ROOT).usedBytes(), "its bytes are in use");
        assertEquals(List.of(), fs.namespace().readDir(MOUNT, ROOT, null, 10, 0).items());
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> fs.link(file, ROOT, "again")));
        assertTrue(close(file, session).inodeRemoved());
        assertFalse(isThere(file));
        assertEquals(0, fs.namespace().quota(MOUNT, ROOT).usedInodes());
    }

    @Test
    void theLastOfSeveralSessionsTakesTheFileWithIt() {
        long first = session();
        long second = session();
        long file = fs.file(ROOT, "f");
        fs.link(file, ROOT, "g");
        open(file, first);
        open(file, first);
        open(file, second);
        fs.rename(ROOT, "f", ROOT, "h");
        fs.unlink(ROOT, "g");
        fs.file(ROOT, "other");
        assertTrue(fs.rename(ROOT, "other", ROOT, "h").inodeRemoved());
        assertFalse(close(file, first).inodeRemoved());
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> close(file, first)));
        assertTrue(isThere(file));
        assertTrue(close(file, second).inodeRemoved());
        assertFalse(isThere(file));
    }

    @Test
    void aFileIsMadeAndOpenedInOneStep() {
        long session = session();
        long file = fs.namespace().transact(List.of(
                new Mutation.Create(MOUNT, ROOT, FileName.of("tmp"), NewInode.file(0600)),
                new Mutation.Open(MOUNT, Mutation.resultOf(0), session),
                new Mutation.Unlink(MOUNT, ROOT, FileName.of("tmp"))), null).getFirst().entry().inode();
        assertEquals(0, fs.stat(file).linkCount());
        fs.namespace().destroySession(MOUNT, session);
        fs.namespace().awaitSessionsEnded();
        assertFalse(isThere(file));
    }

    @Test
    void aSessionThatIsNotRenewedEndsWithItsFiles() {
        long renewed = session();
        long silent = session();
        long file = fs.file(ROOT, "f");
        open(file, silent);
        fs.unlink(ROOT, "f");
        pass(TTL_MILLIS - 1);
        assertEquals(renewed, fs.namespace().renewSession(MOUNT, renewed).id());
        assertTrue(isThere(file));
        pass(1);
        assertFalse(isThere(file));
        assertEquals(Reason.SESSION_NOT_FOUND,
                NamespaceUnderTest.refusal(() -> fs.namespace().renewSession(MOUNT, silent)));
        assertEquals(Reason.SESSION_NOT_FOUND, NamespaceUnderTest.refusal(() -> open(ROOT, silent)));
        assertEquals(List.of(renewed), fs.namespace().sessions(MOUNT).stream().map(Session::id).toList());
    }

    @Test
    void whoeverOpensTheNamespaceNextGivesSessionsAllTheirTimeAnew() {
        long session = session();
        long file = fs.file(ROOT, "f");
        open(file, session);
        fs.unlink(ROOT, "f");
        fs.clock.passMillis(TTL_MILLIS - 1);
        fs.crash();
        fs.namespace().awaitSessionsEnded();
        pass(TTL_MILLIS - 1);
        assertTrue(isThere(file));
        pass(1);
        assertFalse(isThere(file));
    }

    @Test
    void aServerThatWasStoppedHearsItsClientsFirst() {
        long session = session();
        pass(3 * TTL_MILLIS);
        assertEquals(session, fs.namespace().renewSession(MOUNT, session).id());
        pass(TTL_MILLIS);
        assertEquals(List.of(), fs.namespace().sessions(MOUNT));
    }

    @Test
    void whatCannotBeOpen() {
        long session = session();
        assertEquals(Reason.IS_A_DIRECTORY, NamespaceUnderTest.refusal(() -> open(ROOT, session)));
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> open(ROOT + 99, session)));
        assertEquals(Reason.SESSION_NOT_FOUND, NamespaceUnderTest.refusal(() -> open(ROOT, session ^ 2)));
        assertEquals(Reason.INVALID_ARGUMENT, NamespaceUnderTest.refusal(() -> open(ROOT, 0)));
        assertEquals(Reason.INVALID_ARGUMENT,
                NamespaceUnderTest.refusal(() -> fs.namespace().createSession(MOUNT, "", 1)));
        assertNull(NamespaceUnderTest.refusal(() -> fs.namespace().destroySession(MOUNT, session)));
        assertEquals(Reason.SESSION_NOT_FOUND,
                NamespaceUnderTest.refusal(() -> fs.namespace().destroySession(MOUNT, session)));
    }
}
