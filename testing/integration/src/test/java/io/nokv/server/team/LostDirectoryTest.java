package io.nokv.server.team;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.TestBed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server whose data directory is deleted. */
@Tag(Tier.SYSTEM)
final class LostDirectoryTest {
    @Test
    void theServerEnds(@TempDir Path directory) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host host = bed.add("ada");
            ChildProcess server = host.start("nokv server --data data");
            server.readyLine();
            host.run("rm -r data");
            Await.until("the end of the server", () -> !server.isAlive());
            assertEquals(1, server.await());
            assertContains("has been deleted, moved or replaced", server.errors());
            host.run("test ! -e data");
        }
    }

    @Test
    void noNewDatabaseIsServedBesideTheOldBlobs(@TempDir Path directory) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host host = bed.add("ada");
            ChildProcess first = host.start("nokv server --data data");
            first.readyLine();
            Host.kill(first);
            host.run("rm -r data/*");
            ChildProcess server = host.start("nokv server --data data");
            assertNotEquals(0, server.await());
            assertContains("nokv restore", server.errors());
            assertEquals("", host.run("ls -A data"));
            host.start("rm -r data-blobs; nokv server --data data").readyLine();
        }
    }
}
