package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQLite's write-ahead log, whose index all connections map into their memory. */
@Tag(Tier.SYSTEM)
class SharedMemoryTest {
    private static String run(Path scratch, String program) throws Exception {
        try (MountedNamespace first = new MountedNamespace(scratch, TestServer::standalone);
                TestMount _ = TestMount.on(scratch.resolve("second"), first.client, scratch.resolve("contents"))) {
            return ChildProcess.run(new ProcessBuilder("python3", "-c", """
                    import sqlite3, subprocess, sys
                    def connect(mount, timeout):
                        return sqlite3.connect(mount + "/db", timeout=timeout, isolation_level=None)
                    a = connect("mounted", 60)
                    a.executescript("PRAGMA journal_mode=WAL; PRAGMA synchronous=NORMAL; CREATE TABLE t(n)")
                    """ + program).directory(scratch.toFile())).strip();
        }
    }

    @Test
    void aSecondMountFailsInsteadOfLosingRows(@TempDir Path scratch) throws Exception {
        assertEquals("2 acknowledged, 2 stored, {'disk I/O error'}\n3", run(scratch, """
                def count(connection):
                    for _ in range(60):  # The other mount releases the database shortly after its close.
                        try:
                            return connection.execute("SELECT count(*) FROM t").fetchone()[0]
                        except sqlite3.OperationalError:
                            pass
                b = connect("second", 0)
                acknowledged, errors = 0, set()
                for connection in (a, b, a):
                    try:
                        connection.execute("INSERT INTO t VALUES (1)")
                        acknowledged += 1
                    except sqlite3.OperationalError as e:
                        errors.add(str(e))
                a.close()
                print(acknowledged, "acknowledged,", count(b), "stored,", errors)
                b.execute("INSERT INTO t VALUES (2)")
                b.close()
                print(count(connect("mounted", 60)))
                """));
    }

    @Test
    void theProcessesOfOneMountShareADatabase(@TempDir Path scratch) throws Exception {
        assertEquals("4", run(scratch, """
                for n in range(2):
                    a.execute("INSERT INTO t VALUES (1)")
                    subprocess.run(["sqlite3", "mounted/db", "INSERT INTO t VALUES (2)"], check=True)
                print(a.execute("SELECT count(*) FROM t").fetchone()[0])
                """));
    }
}
