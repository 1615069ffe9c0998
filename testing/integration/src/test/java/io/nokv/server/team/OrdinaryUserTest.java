package io.nokv.server.team;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.TestBed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A project of an account other than root. */
@Tag(Tier.SYSTEM)
final class OrdinaryUserTest {
    @Test
    void itsCreatorWritesThroughEveryGatewayAlsoAfterRootHas(@TempDir Path directory) throws Exception {
        assumeTrue(Files.exists(Path.of("/dev/fuse")), "FUSE is not available");
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host ada = bed.add("ada");
            ada.run("mkdir own shared; head -c 5000 /dev/urandom > data; nokv init p");
            ada.start("cd p; nokv server").readyLine();
            for (ChildProcess gateway : List.of(ada.start("cd p; nokv fuse ../own"),
                    ada.start("cd p; nokv s3 --anonymous"),
                    ada.startAsRoot("nokv fuse shared --addr 127.0.0.1:8090"))) {
                gateway.awaitLine("");
            }
            ada.run("cp data own/a; cp data shared/b; curl -fsS -X PUT http://127.0.0.1:9000/bucket");
            ada.runAsRoot("mkdir shared/of-root; for i in {1..10}; do cp data shared/of-root/$i; done");
            ada.run("curl -fsS -T data 'http://127.0.0.1:9000/bucket/d/[1-10]'");
            assertEquals("ada:ada\n", ada.run("cd shared; stat -c %U:%G . a b bucket bucket/d bucket/d/* | uniq"));
            assertEquals("", ada.run("find p ! -user ada"));

            // Root's file system checks the stored owners. On the user's own, only the grants count.
            assertNotEquals(0, ada.attempt("touch shared/of-root/new").code());
            ada.run("touch own/of-root/new; chown ada own/of-root/1");
            assertEquals("root\nada\n", ada.run("stat -c %U shared/of-root/{1,new}"));
        }
    }
}
