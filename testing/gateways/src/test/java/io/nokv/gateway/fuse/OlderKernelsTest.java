package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Ordinary programs on a mount that lacks one optional flag of INIT, as it does on an older kernel. */
@Tag(Tier.SYSTEM)
class OlderKernelsTest {
    @TempDir
    static Path scratch;
    private static TestServer server;

    @BeforeAll
    static void start() throws IOException {
        TestMount.assumeMountable();
        server = TestServer.standalone(scratch);
        server.client().contents().setStorage(MOUNT,
                MountStorage.NONE.withBlobStore(Files.createDirectory(scratch.resolve("blobs")).toString()));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    static IntStream flags() {
        return IntStream.range(0, Integer.SIZE).filter(bit -> (KernelMount.WANTED & (1 << bit)) != 0);
    }

    @ParameterizedTest
    @MethodSource("flags")
    void programsWorkWithout(int bit) throws Exception {
        Path mounted = scratch.resolve("mounted");
        try (TestMount _ = TestMount.on(mounted, server.client(),
                new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE), ~(1 << bit))) {
            Path directory = mounted.resolve("d" + bit);
            assertEquals("755 b\nb\nc\n", ChildProcess.run(new ProcessBuilder("bash", "-ec", """
                    umask 022; mkdir $0; cd $0
                    echo a >script; chmod 755 script; sed -i s/a/b/ script
                    echo $(stat -c %a script) $(cat script)
                    ln -s script link; echo c >>link; cat link
                    """, directory.toString())).strip() + "\n");
            String script = directory.resolve("script").toString();
            assertEquals(0, Linux.call("setxattr", script, "user.a-long-name", "value", 5, 0));
            assertEquals(0, Linux.call("setxattr", script, PosixAcl.ACCESS.toString(), MountAclsTest.ACL,
                    MountAclsTest.ACL.length, 0));
            long inode = server.client().stat(MOUNT, EntryPath.of("/d" + bit + "/script"), 0).entry().inode();
            assertEquals(List.of("system.posix_acl_access", "user.a-long-name"), server.client()
                    .listXattrs(MOUNT, inode, 0).stream().map(Xattr::name).map(Object::toString).toList());
            assertEquals(0750, server.client().getAttr(MOUNT, inode, 0).mode());
        }
    }
}
