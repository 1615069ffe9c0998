package io.nokv.load.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.load.posix.Posix;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repeated import reads an ACL only if the stored entry does not prove it unchanged. */
@Tag(Tier.SYSTEM)
class PostponedReadsTest {
    private static final String MOUNT = NamespaceUnderTest.MOUNT;
    /** Gives a file and a directory an ACL in which the uid 7 has all rights. */
    private static final String SET_ACLS = """
            import os, struct
            entries = [(1, 7, -1), (2, 7, 7), (4, 0, -1), (16, 7, -1), (32, 0, -1)]
            for path in ('d', 'd/f'):
                os.setxattr(path, 'system.posix_acl_access', struct.pack('<I', 2) + b''.join(struct.pack('<HHi', *e) for e in entries))
            """;

    @TempDir
    private Path source;
    private final NamespaceUnderTest database = TestStore.KV.namespace();
    private final LocalNamespace namespace = database.namespace();
    private final Queue<String> statuses = new ConcurrentLinkedQueue<>();

    @AfterEach
    void close() {
        database.close();
    }

    /** Imports the source, and returns how often it has read the status of the file f. A postponed read checks the status again. */
    private long run() {
        statuses.clear();
        ImportReport report = new TreeImport(namespace,
                ImportOptions.of(source.toString().getBytes(UTF_8), MOUNT).withDelete(true),
                LocalFile.temporarySpace(), () -> Posix.open(name -> statuses.add(new String(name, UTF_8)))).run();
        assertTrue(report.complete(), report::toString);
        return statuses.stream().filter(name -> name.matches("(.*/)?f")).count();
    }

    private Attributes stat(String path) {
        return namespace.lookupPath(MOUNT, path.getBytes(UTF_8), false, 0).attributes();
    }

    private boolean hasAcl(String path) {
        return namespace.listXattrs(MOUNT, stat(path).inode(), 0).stream()
                .anyMatch(xattr -> xattr.name().equals(PosixAcl.ACCESS));
    }

    @Test
    void onlyAnEntryWithTheStoredCtimeKeepsItsAclUnread() throws Exception {
        Files.createFile(Files.createDirectory(source.resolve("d")).resolve("f"));
        assumeTrue(new ProcessBuilder("python3", "-c", SET_ACLS).directory(source.toFile()).start().waitFor() == 0,
                "needs ACLs");
        // Every scan then seems to have started long after the last change.
        database.clock.stepWallMillis(System.currentTimeMillis() + 3_600_000 - database.clock.wallMillis());
        assertEquals(1, run());
        long handle = stat("/d").facts().handle();
        assertEquals(1, run());
        assertTrue(hasAcl("/d") && hasAcl("/d/f"));
        assertEquals(handle, stat("/d").facts().handle());

        namespace.apply(new Mutation.RemoveXattr(MOUNT, stat("/d/f").inode(), PosixAcl.ACCESS), null);
        assertEquals(2, run());
        assertTrue(hasAcl("/d/f"));

        Files.move(source.resolve("d"), source.resolve("e"));
        run();
        assertTrue(hasAcl("/e") && hasAcl("/e/f"));
        assertEquals(0770, stat("/e/f").mode());
        assertEquals(handle, stat("/e").facts().handle());
    }
}
