package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A purge list, from the import to its last check. */
@Tag(Tier.SYSTEM)
class RecheckCommandTest {
    private static final FileTime OLD = FileTime.from(Instant.parse("2020-01-01T00:00:00Z"));
    private static final String CUTOFF = "2021-01-01T00:00Z";
    private static final String AWKWARD = "two\nlines, \"a\" \\ ";

    @TempDir
    private Path directory;
    private Path tree;

    @BeforeEach
    void importOldFiles() throws IOException {
        tree = directory.toRealPath().resolve("tree");
        for (String name : List.of("unused", AWKWARD, "read", "written", "replaced", "removed", "linked/f")) {
            write(name);
        }
        CapturedRun.of("import", tree.toString(), "--path", "/", "--data", directory + "/data").expect(0);
    }

    /** Leaves the times that {@code cp -a} would. */
    private Path write(String name) throws IOException {
        Files.createDirectories(tree.resolve(name).getParent());
        return Files.setAttribute(Files.setLastModifiedTime(Files.writeString(tree.resolve(name), "x"), OLD),
                "lastAccessTime", OLD);
    }

    private Path list(String format, String condition) {
        Path list = directory.resolve("list." + format);
        CapturedRun.of("sql", "--data", directory + "/data", "--format", format, "-o", list.toString(), "-e",
                "SELECT '" + tree
                        + "' || path AS path, uid, source_inode, size, mtime_ns, source_ctime_ns FROM files WHERE "
                        + condition + " ORDER BY 1")
                .expect(0);
        return list;
    }

    private static CapturedRun recheck(Path list) {
        return CapturedRun.of("recheck", list.toString(), "--cutoff", CUTOFF, "--allow-noatime");
    }

    @ParameterizedTest
    @ValueSource(strings = {"csv", "tsv"})
    void onlyUnchangedAndUnreadFilesArePrinted(String format) throws IOException {
        Path list = list(format, "TRUE");
        Files.readString(tree.resolve("read"));
        assumeFalse(Files.getAttribute(tree.resolve("read"), "lastAccessTime").equals(OLD),
                "the temporary directory does not record reads");
        write("written");
        Files.move(write("new"), tree.resolve("replaced"), StandardCopyOption.REPLACE_EXISTING);
        Files.delete(tree.resolve("removed"));
        Files.createSymbolicLink(tree.resolve("linked"),
                Files.move(tree.resolve("linked"), directory.resolve("archive")));
        CapturedRun run = recheck(list).expect(0);
        assertEquals(tree.resolve(AWKWARD) + "\0" + tree.resolve("unused") + "\0", run.out());
        for (String report : List.of("read: it was accessed", "written: its size, mtime or ctime",
                "replaced: it was replaced",
                "removed: it no longer", "linked/f: the path has a symlink", "unused was created after the cutoff",
                "2 unchanged, 6 kept")) {
            assertTrue(run.err().contains(report), run::err);
        }
        assertEquals("",
                CapturedRun.of("recheck", list.toString(), "--cutoff", CUTOFF, "--uid", "54321").expect(0).out());
    }

    @Test
    void aListThatReachesItsSourceThroughASymlinkFails() throws IOException {
        Path list = list("csv", "name IN ('unused', 'f')");
        String real = Files.readString(list);
        Path scratch = Files.createSymbolicLink(tree.resolveSibling("scratch"), tree);
        String logical = real.replace(tree + "/", scratch + "/");
        Files.delete(tree.resolve("linked/f"));
        Files.delete(tree.resolve("linked"));
        CapturedRun run = recheck(Files.writeString(list, logical)).expect(1);
        assertEquals("", run.out());
        assertTrue(run.err().contains(scratch + " is a symlink to " + tree), run::err);

        // The rows of another source do not hide a symlink that is older than the cutoff.
        Files.writeString(list, real + logical.substring(logical.indexOf('\n') + 1));
        assertEquals(tree.resolve("unused") + "\0",
                CapturedRun.of("recheck", list.toString(), "--cutoff", Instant.now().toString(), "--allow-noatime")
                        .expect(1).out());
    }

    @Test
    void aRecentCopyWithOldTimesIsNotListed() {
        assertEquals("", recheck(list("csv", "greatest(atime, mtime, source_ctime, source_birth_time) < '2021-01-01'"))
                .expect(0).out());
    }

    @Test
    void theCaseOfTheHeaderIsIgnored() throws IOException {
        Path list = list("csv", "name = 'unused'");
        Files.writeString(list, Files.readString(list).replaceFirst("path", "PATH").replaceFirst("size", "Size"));
        assertEquals(tree.resolve("unused") + "\0", recheck(list).expect(0).out());
    }

    @Test
    void aDamagedListPrintsNothing() throws IOException {
        Path list = list("csv", "name = 'unused'");
        String text = Files.readString(list);
        for (String damaged : List.of(text.replace("source_inode", "inode"),
                text.replaceAll("\\d{19}(?!\\d*/)", "1.6E+18"),
                text.replace("unused", "unused\\x00/x"), text.replace(tree + "/", ""))) {
            assertEquals("", recheck(Files.writeString(list, damaged)).expect(1).out());
        }
        CapturedRun.of("recheck", list.toString(), "--cutoff", "9999-01-01T00:00Z").expect(2);
    }

    @Test
    void aFileSystemWithoutAccessTimesIsRejected() throws InterruptedException, IOException {
        Path list = list("csv", "name = 'unused'");
        assumeTrue(new ProcessBuilder("mount", "-o", "bind,noatime", tree.toString(), tree.toString()).start()
                .waitFor() == 0, "mounting needs root");
        try {
            assertEquals("", CapturedRun.of("recheck", list.toString(), "--cutoff", CUTOFF).expect(1).out());
            assertEquals(tree.resolve("unused") + "\0", recheck(list).expect(0).out());
        } finally {
            assertEquals(0, new ProcessBuilder("umount", tree.toString()).start().waitFor());
        }
    }

    @Test
    void aFileThatWasWrittenAfterTheCutoffIsKept() throws IOException {
        Files.setLastModifiedTime(write("log"), FileTime.from(Instant.now()));
        CapturedRun.of("import", tree.toString(), "--path", "/", "--data", directory + "/data").expect(0);
        assertEquals("", recheck(list("csv", "name = 'log'")).expect(0).out());
    }

    @Test
    void anUnknownFileSystemCausesAWarning() throws InterruptedException, IOException {
        Path list = list("csv", "name = 'unused'");
        assumeTrue(new ProcessBuilder("mount", "-t", "ramfs", "ramfs", tree.toString()).start().waitFor() == 0,
                "mounting needs root");
        try {
            assertTrue(CapturedRun.of("recheck", list.toString(), "--cutoff", CUTOFF).expect(0).err()
                    .contains("may not record reads"));
        } finally {
            assertEquals(0, new ProcessBuilder("umount", tree.toString()).start().waitFor());
        }
    }

    @Test
    void aFileThatRecordsNoReadsIsRejected() throws InterruptedException, IOException {
        assumeTrue(new ProcessBuilder("sh", "-c", "chattr +A read").directory(tree.toFile()).start().waitFor() == 0,
                "needs chattr and a file system with flags");
        CapturedRun.of("import", tree.toString(), "--path", "/", "--data", directory + "/data").expect(0);
        Path list = list("csv", "name = 'read'");
        assertEquals("", CapturedRun.of("recheck", list.toString(), "--cutoff", CUTOFF).expect(1).out());
        assertEquals(tree.resolve("read") + "\0", recheck(list).expect(0).out());
    }

    @Test
    void openAndMappedFilesAreKept() throws IOException {
        try (Arena arena = Arena.ofConfined(); FileChannel _ = FileChannel.open(tree.resolve("written"))) {
            try (FileChannel mapped = FileChannel.open(tree.resolve("read"))) {
                mapped.map(FileChannel.MapMode.READ_ONLY, 0, 1, arena);
            }
            write("read");
            CapturedRun.of("import", tree.toString(), "--path", "/", "--data", directory + "/data").expect(0);
            CapturedRun run = recheck(list("csv", "name IN ('read', 'unused', 'written')")).expect(0);
            assertEquals(tree.resolve("unused") + "\0", run.out());
            assertEquals(2, run.err().lines().filter(line -> line.endsWith("open or mapped")).count(), run::err);
        }
    }

    @Test
    void aFileThatIsOpenAtAnotherPathIsKept() throws IOException {
        assumeTrue(Files.readString(Path.of("/proc/self/fdinfo/1")).contains("ino:"), "needs Linux 5.14");
        try (FileChannel _ = FileChannel.open(Files.createLink(directory.resolve("other"), tree.resolve("read")))) {
            CapturedRun.of("import", tree.toString(), "--path", "/", "--data", directory + "/data").expect(0);
            assertEquals(tree.resolve("unused") + "\0",
                    recheck(list("csv", "name IN ('read', 'unused')")).expect(0).out());
        }
    }

    @Test
    void aSocketIsKeptWhileItIsBound() throws IOException {
        Process server = new ProcessBuilder("python3", "-uc", """
                import os, socket
                for name in 'linked/a socket', 'a socket':
                    server = socket.socket(socket.AF_UNIX)
                    server.bind(name)
                    os.utime(name, (1, 1))
                print('bound')
                input()
                """).directory(tree.toFile()).redirectErrorStream(true).start();
        try {
            assertEquals("bound", server.inputReader().readLine());
            CapturedRun.of("import", tree.toString(), "--path", "/", "--data", directory + "/data").expect(0);
            assertEquals(tree.resolve("linked/a socket") + "\0",
                    recheck(list("csv", "name = 'a socket'")).expect(0).out());
        } finally {
            server.destroyForcibly();
        }
    }
}
