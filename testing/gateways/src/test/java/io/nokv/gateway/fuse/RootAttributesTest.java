package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first access of a new mount, whose root has the mode 0 until the kernel has accepted its attributes. */
@Tag(Tier.SYSTEM)
final class RootAttributesTest {
    @Test
    void aConcurrentInvalidationDoesNotDenyTheFirstAccess(@TempDir Path scratch)
            throws IOException, InterruptedException {
        TestMount.assumeMountable();
        Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path mounted = Files.createDirectory(scratch.resolve("mounted"));
        long root = Namespace.ROOT_INODE;
        try (KernelMount kernel = KernelMount.on(mounted, "test", root, false, false, ShownOwners.stored())) {
            kernel.serve(request -> {
                if (request.opcode() != Protocol.GETATTR) {
                    throw new Errno.Refusal(Errno.ENOSYS);
                }
                kernel.forgetInode(root, false); // The watch reports a change of the root.
                request.answerAttributes(
                        new Attributes(root, FileType.DIRECTORY, 0755, 0, 0, 2, 0, 0, 0, 0, 0, 0, 1, null),
                        Request.ATTRIBUTE_CACHE);
                return true;
            }, GatewayMetrics.NONE, Protocol.ALL_FEATURES & ~Protocol.POSIX_ACL);
            assertEquals(0, new ProcessBuilder("setpriv", "--reuid", "7", "--regid", "7", "--clear-groups", "env", "-C",
                    "mounted", "true").directory(scratch.toFile()).start().waitFor());
        }
    }
}
