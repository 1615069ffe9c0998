package io.nokv.server.blobs;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.TestBed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A laptop that has a copy of the server's project at the same path. */
@Tag(Tier.SYSTEM)
class CopiedProjectTest {
    @Test
    void theBytesOfAPushArriveOrItFails(@TempDir Path directory) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host server = bed.add("db");
            Host laptop = bed.add("laptop");
            laptop.run(
                    "nokv init /tmp/project; cp -a /tmp/project .; mkdir data; head -c 100000 /dev/urandom > data/a");
            laptop.copyTo(server, "project");
            server.start("cp -a project /tmp; cd /tmp/project; nokv server --insecure --listen 0.0.0.0").readyLine();
            laptop.export("NOKV_URL", "nokv://" + server.address());
            String blobs = "find /tmp/project/nokv-data-blobs -type f -size +50k | wc -l";

            assertContains("through the server", laptop.run("nokv push data /data --label v1; nokv status"));
            assertEquals("1\n", server.run(blobs));

            Host.Result unserved = laptop.attempt("""
                    nokv mount set-storage default --serve-blobs=false
                    head -c 100000 /dev/urandom > data/b
                    nokv push data /data --label v2
                    """);
            assertEquals(1, unserved.code());
            assertContains("--serve-blobs=true", unserved.err());
            assertEquals("0\n", laptop.run(blobs));
            assertEquals(laptop.run("cksum < data/a"),
                    server.run("cd /tmp/project; nokv pull /data out > /dev/null; cat out/* | cksum"));
        }
    }
}
