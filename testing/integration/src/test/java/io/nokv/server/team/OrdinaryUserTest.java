package io.nokv.server.team;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.SourceTree;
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

    @Test
    void aJobMountsInTheBackgroundAndInAUserNamespace(@TempDir Path directory) throws Exception {
        assumeTrue(Files.exists(Path.of("/dev/fuse")), "FUSE is not available");
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host ada = bed.add("ada");
            ada.run("mkdir own inner; nokv init p");
            ada.start("cd p; nokv server").readyLine();
            String mount = "nokv fuse --addr 127.0.0.1:8090 --background --log fuse.log ";

            ada.runAsRoot("echo > /etc/fuse.conf");
            Host.Result denied = ada.attempt(mount + "own --allow-other");
            assertEquals(1, denied.code());
            assertTrue(denied.err().contains("user_allow_other"), denied.err());
            ada.runAsRoot("echo user_allow_other > /etc/fuse.conf");
            assertEquals("mounted on own\n", ada.run(mount + "own --allow-other; echo first > own/file"));
            assertEquals("first\n", ada.runAsRoot("cat own/file"));

            String job = Files.readString(SourceTree.resolve("docs/guides/fuse.md"))
                    .replaceFirst("(?s).*?(#!/bin/bash\n#SBATCH.*?)```.*", "$1");
            ada.export("NOKV_URL", "nokv://127.0.0.1:8090/default");
            ada.run("mkdir own/vision; echo 'import sys; open(sys.argv[1] + \"/model\", \"w\").write(\"7\")' > train.py");
            ada.run("srun() { \"$@\"; }\n" + job);
            assertEquals("7", ada.run("cat own/vision/model"));

            assumeTrue(ada.attempt("unshare -Urm true").code() == 0, "user namespaces are not available");
            assertEquals("0:0\n", ada.run("unshare -Urm bash -ec '" + mount
                    + "inner >&2; echo second >> inner/file; touch inner/new; stat -c %u:%g inner/new; umount inner'"));
            assertEquals("first\nsecond\n", ada.run("cat own/file"));
            assertEquals(ada.uid() + "," + ada.uid(), ada
                    .run("cd p; unset NOKV_URL; nokv sql --format csv -e \"SELECT uid, gid FROM files WHERE path = '/new'\"")
                    .replace("\"", "").lines().toList().getLast());
        }
    }
}
