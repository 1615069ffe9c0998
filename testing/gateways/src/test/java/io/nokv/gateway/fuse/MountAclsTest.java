package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.gateway.ServedSnapshot;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ACLs of entries, as programs of several users meet them on a mount. */
@Tag(Tier.SYSTEM)
class MountAclsTest {
    /** user::rwx, user:7:r-x, group::---, mask::r-x, other::--- */
    static final byte[] ACL = HexFormat.of().parseHex("02000000" + "01000700ffffffff" + "0200050007000000"
            + "04000000ffffffff" + "10000500ffffffff" + "20000000ffffffff");
    /** Prints the files that user 7 can read, and then those that a member of their group can read. */
    private static final String READABLE = "for u in 7:7 8:0; do for f in * */*; do"
            + " if setpriv --reuid ${u%:*} --regid ${u#*:} --clear-groups cat $f &>/dev/null; then echo -n \"$f \"; fi;"
            + " done; echo -n '| '; done";

    private static void run(Path directory, String script) throws IOException, InterruptedException {
        ChildProcess.run(new ProcessBuilder("bash", "-ec", "umask 022; " + script).directory(directory.toFile()));
    }

    private static void assertReadable(Path directory, String expected) throws IOException, InterruptedException {
        run(directory, "found=$(" + READABLE + "); echo \"$found\"; test \"$found\" = '" + expected + " | '");
    }

    private static void setAcl(Namespace client, String path, XattrName name) {
        client.apply(Change.of(new Mutation.SetXattr(MOUNT, 0, name, ACL, Mutation.XattrMode.ANY))
                .at(EntryPath.of(path)), null);
    }

    @Test
    void aclsAreEnforcedCopiedAndInherited(@TempDir Path scratch) throws Exception {
        try (MountedNamespace t = new MountedNamespace(scratch, TestServer::standalone)) {
            run(t.mounted, "mkdir closed team; touch closed/f plain secret");
            assertReadable(t.mounted, "plain secret closed/f | plain secret closed/f");
            setAcl(t.client, "/secret", PosixAcl.ACCESS);
            setAcl(t.client, "/closed", PosixAcl.ACCESS);
            setAcl(t.client, "/team", PosixAcl.DEFAULT);
            run(t.mounted, "cp -a secret copy; cp -a closed twin; sed -i s/a/b/ secret; touch team/new");
            String expected = "copy plain secret closed/f team/new twin/f | plain";
            assertReadable(t.mounted, expected);

            t.client.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "v1");
            Path old = Files.createDirectory(scratch.resolve("snapshot"));
            try (TestMount _ = TestMount.of(old, t.client,
                    ServedSnapshot.resolve(t.client, MOUNT, EntryPath.of("/"), "v1"))) {
                assertReadable(old, expected);
            }
        }
    }

    @Test
    void anAclIsReadOnceForEachVersionOfItsInode(@TempDir Path scratch) throws Exception {
        TestMount.assumeMountable();
        AtomicInteger reads = new AtomicInteger();
        Path mounted = scratch.resolve("mounted");
        try (TestServer server = TestServer.standalone(scratch)) {
            // The event of a change drops the cached ACL at an unknown time, so the tree exists before the mount.
            for (String path : List.of("/a", "/a/b")) {
                server.client().apply(Change.create(MOUNT, EntryPath.of(path), NewInode.directory(0755)), null);
                setAcl(server.client(), path, PosixAcl.ACCESS);
            }
            server.client().apply(Change.create(MOUNT, EntryPath.of("/a/b/f"), NewInode.file(0644)), null);
            try (TestMount _ = TestMount.on(mounted, ObservedClient.of(server.client(), (method, _) -> {
                if (method.contains("Xattr")) {
                    reads.incrementAndGet();
                }
            }), new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE, false), Protocol.ALL_FEATURES)) {
                String asUser = "setpriv --reuid 7 --regid 7 --clear-groups bash -ec ";
                reads.set(0);
                run(mounted, asUser + "'for i in {1..50}; do test -e a/b/f; done'");
                // The root and both directories.
                assertTrue(reads.get() <= 3, reads + " reads");
                server.client().apply(Change.of(new Mutation.RemoveXattr(MOUNT, 0, PosixAcl.ACCESS))
                        .at(EntryPath.of("/a/b")), null);
                run(mounted, asUser + "'! test -e a/b/f'");
            }
        }
    }
}
