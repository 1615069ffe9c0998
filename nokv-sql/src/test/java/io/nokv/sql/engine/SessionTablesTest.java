package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import org.junit.jupiter.api.Test;

/** What an operator sees of the clients of a mount, and how he ends one. */
class SessionTablesTest {
    private static final String MOUNT = NamespaceUnderTest.MOUNT;

    @Test
    void aSessionIsSeenWithItsFilesAndLocksAndEnded() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.REFERENCE)) {
            long session = sql.fs.namespace().createSession(MOUNT, "gateway", 0).id();
            long other = sql.fs.namespace().createSession(MOUNT, "other", 0).id();
            long file = sql.fs.file(NamespaceUnderTest.ROOT, "f", 7);
            sql.fs.apply(new Mutation.Open(MOUNT, file, session));
            sql.fs.namespace().setLock(MOUNT, FileLock.posix(file, session, 3, FileLock.Type.WRITE, 5, 9), 0);
            sql.fs.namespace().setLock(MOUNT, FileLock.flock(file, session, 4, FileLock.Type.READ), 0);
            sql.fs.unlink(NamespaceUnderTest.ROOT, "f");
            assertEquals("gateway", sql.value("SELECT client FROM sessions WHERE session = " + session));
            assertEquals(7L, sql.value("SELECT size FROM open_files WHERE link_count = 0 AND inode = " + file));
            assertEquals(9L, sql.value("SELECT last_byte FROM locks WHERE kind = 'POSIX' AND first_byte = 5"));
            assertEquals(1L, sql.value("SELECT count(*) FROM locks WHERE kind = 'FLOCK' AND last_byte IS NULL"));
            assertEquals("42501", sql.state("DELETE FROM nokv.locks"));
            assertEquals("42501", sql.state("INSERT INTO nokv.sessions (session) VALUES (5)"));
            sql.update("DELETE FROM nokv.sessions WHERE client = 'gateway'");
            assertEquals(other, sql.value("SELECT session FROM sessions"));
        }
    }
}
