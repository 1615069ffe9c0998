package io.nokv.server.docs;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.User;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.BlobDirectories;
import io.nokv.server.project.Project;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.versioning.Folders;
import io.nokv.testing.Directories;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the guide to recovering a single server. The destination is a small file system, so the test needs the right to mount. */
@Tag(Tier.SYSTEM)
final class RecoveryGuideTest {

    private static final int FILE_BYTES = 2 << 20;

    private final Deque<String> commands = Page.of("docs/guides/recover.md").blocks().stream()
            .flatMap(block -> block.text().lines()).collect(Collectors.toCollection(ArrayDeque::new));

    @TempDir
    private Path top;
    private UserShell shell;
    private String options = "";

    /** Returns the next command of the guide, which must start with {@code words}. */
    private String next(String words) {
        assertTrue(commands.getFirst().startsWith("nokv " + words), commands.getFirst());
        return commands.removeFirst().substring("nokv ".length()).replace("/backup/nokv",
                top.resolve("backup/nokv").toString());
    }

    private CapturedRun run(int exitCode, String line) {
        return shell.run((line + options).split(" ", -1)).expect(exitCode);
    }

    private byte[] push(int seed, int size, String label) throws IOException {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        Files.write(Files.createDirectories(top.resolve("folder")).resolve("f"), bytes);
        run(0, "push " + top.resolve("folder") + " /ds --label " + label);
        return bytes;
    }

    private void assertPulls(byte[] expected, String copy) throws IOException {
        run(0, "pull /ds@v1 " + top.resolve(copy));
        assertArrayEquals(expected, Files.readAllBytes(top.resolve(copy + "/f")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerSurvivesAFullDestinationADamagedBlobAndALostDisk(boolean isPackaged) throws Exception {
        shell = UserShell.at(Files.createDirectory(top.resolve("home"))).cd("work");
        Path data = isPackaged ? Files.createDirectories(top.resolve("var/lib/nokv")) : shell.file("nokv-data");
        Path config = Files.createDirectory(top.resolve("etc")).resolve("nokv.json");
        if (isPackaged) {
            Files.writeString(config, Files.readString(SourceTree.resolve("build-tools/package/nokv.json"))
                    .replace("/var/lib/nokv", data.toString()));
            options = " --config " + config;
        } else {
            shell.ok("init");
        }
        Path disk = Files.createDirectory(top.resolve("backup"));
        assumeTrue(new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=3500k", "tmpfs", disk.toString()).start()
                .waitFor() == 0, "this user may not mount");
        try {
            byte[] labelled = fillTheDestination();
            damageABlob(data, labelled);
            loseTheDisk(data);
            assertEquals("server", next("server"));
            NokvConfig served = isPackaged
                    ? ConfigFile.find(config, top)
                    : Project.read(shell.directory()).layers().config();
            assertPulls(labelled, "restored");
            try (LocalServer server = LocalServer.start(data,
                    served.withPorts("127.0.0.1", 0, 0, 0).withPostgresPort(0))) {
                assertEquals(List.of("root"),
                        server.database().namespace().users().all().stream().map(User::name).toList());
                assertEquals(List.of(), server.database().namespace().contents().holds());
            }
            assertEquals(List.of(), List.copyOf(commands));
        } finally {
            assertEquals(0, new ProcessBuilder("umount", "-l", disk.toString()).start().waitFor());
        }
    }

    private byte[] fillTheDestination() throws IOException {
        String backup = next("backup");
        push(1, FILE_BYTES, "old");
        assertEquals("", run(0, backup).err());
        push(2, 1, "small");
        run(0, "snapshot retire /ds old --force");
        assertContains("default  1", run(0, "blobs collect --purge").out().replaceAll(" +", "  "));
        run(0, backup);
        byte[] labelled = push(3, FILE_BYTES, "v1");
        shell.withInput("secret", "user create root --superuser" + options).expect(0);
        shell.withInput("secret", "user create mallory" + options).expect(0);
        run(0, "user grant mallory --path /ds");

        assertContains("--prune", run(1, backup).err());
        run(0, next("backup /backup/nokv --prune"));
        run(0, next("backup"));
        run(0, "backup " + top.resolve("backup/nokv") + " --verify");
        return labelled;
    }

    private void damageABlob(Path data, byte[] labelled) throws IOException {
        Files.write(Folders.blobs(BlobDirectories.beside(data)).getFirst(), new byte[100], StandardOpenOption.WRITE);
        run(1, "pull /ds@v1 " + top.resolve("damaged"));
        String check = next("blobs check");
        CapturedRun found = run(1, check);
        assertContains("damaged", found.out());
        assertContains("nokv blobs repair", found.err());
        run(0, next("blobs repair"));
        run(0, check);
        assertPulls(labelled, "repaired");
    }

    private void loseTheDisk(Path data) throws IOException {
        run(0, "user drop mallory");
        Directories.delete(data);
        Directories.delete(BlobDirectories.beside(data));
        String report = run(0, next("restore")).out();
        assertContains("login root: superuser", report);
        assertTrue(report.matches("(?s).*login mallory: (read|write) on default:/ds\n.*"), report);
        run(0, next("user drop"));
        run(0, next("mount confirm-blobs"));
    }
}
