package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static io.nokv.server.versioning.Folders.large;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.UserShell;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder that finds its own database and version, beside Git, data loaders and the states of release 0.6.0. */
@Tag(Tier.SYSTEM)
class VersionedFolderTest {
    @TempDir
    private Path top;
    private UserShell home;
    private UserShell images;

    @BeforeEach
    void writeImages() throws IOException {
        home = UserShell.at(top).cd("home");
        images = home.cd("images");
        write(images.directory(), "cat/1.jpg", large("cat"));
        write(images.directory(), "dog/1.jpg", large("dog"));
    }

    private static List<String> names(Path folder, Predicate<Path> filter) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(filter).map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void noCommandLeavesADirectoryAndADryRunCreatesNothing() throws IOException {
        assertContains("4 created", home.ok("push images /ds --dry-run").out());
        assertEquals(List.of("images"), names(home.directory(), _ -> true));
        home.ok("push images /ds --label v1");
        home.ok("pull /ds copy");
        home.ok("pull /ds plain --state ./state");
        assertEquals(List.of("cat", "dog"), names(images.directory(), Files::isDirectory));
        assertEquals(List.of("cat", "dog"), names(home.file("copy"), Files::isDirectory));
        assertEquals(List.of("cat", "dog"), names(home.file("plain"), _ -> true));
        assertEquals(FolderTarget.read(images.directory()), FolderTarget.read(home.file("copy")));
    }

    @Test
    void aFolderRemembersItsDatabase() throws IOException {
        images.fails(2, "name the folder and the dataset", "pull");
        home.ok("push images /ds --label v1");
        assertContains("0 created", images.ok("push . /ds --label v2").out());
        home.ok("rm /ds/dog/1.jpg");
        write(images.directory(), "cat/2.jpg", "new");
        assertContains("/ds@v2 local: CREATED cat/2.jpg remote: REMOVED dog/1.jpg versions: v2 ",
                images.cd("cat").ok("status").out().replaceAll("\\s+", " "));
        images.fails(1, "nokv pull --latest", "push --label v3");
        images.ok("pull --latest");
        assertContains("0 removed", images.ok("pull").out());
        images.cd("cat").ok("push --label v3");
        images.ok("pull @v1 --only dog/");
        assertEquals(Set.of("cat/1.jpg", "cat/2.jpg", "dog/1.jpg"), read(images.directory()).keySet());

        Files.move(images.directory(), top.resolve("away"));
        UserShell away = home.cd("../away");
        away.fails(1, "cannot find the database", "push . /ds --label v4");
        assertContains("1 created", away.ok("push --label v4 --data " + home.file("nokv-data")).out());
        assertContains("/ds@v4", away.ok("pull").out());
        Files.writeString(away.file(FolderTarget.FILE), "=======\n", StandardOpenOption.APPEND);
        away.fails(1, "resolve its Git conflict", "pull");
    }

    @Test
    void theFoldersOfACopiedProjectUseTheCopy() throws IOException {
        home.ok("init");
        write(images.directory(), ".git/config", "");
        assertContains("4 created", home.ok("push images /ds --label v1").out());
        home.copy(".", "../copy");
        write(top, "copy/images/cat/1.jpg", "changed");
        home.ok("push ../copy/images --label v2");
        assertEquals("1", home.sql("SELECT count(*) FROM nokv.snapshots"));
        Files.move(top.resolve("copy"), top.resolve("moved"));
        assertContains("v2", home.cd("../moved/images").status("versions"));
        home.ok("pull /ds . --force");
        assertEquals(home.file("nokv-data").toString(), home.status("database"));
        assertTrue(Files.exists(home.file("nokv.project")));
        home.cd("inner").ok("init");
        assertEquals(home.file("inner/nokv-data").toString(), home.cd("inner").status("database"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCloneGetsTheFilesAndDeletesNone(boolean commitsState) throws IOException {
        write(images.directory(), ".gitignore", "*.jpg\n");
        write(images.directory(), ".nokvignore", ".git\n");
        if (!commitsState) {
            Git.run(images.directory(), "init -q");
        }
        home.ok("push images /ds --label v1");
        assertEquals(commitsState,
                Git.run(images.directory(), "init -q; add -A; commit -q -m v1; clone -q . ../clone; ls-files")
                        .contains(FolderState.PREFIX));
        UserShell clone = home.cd("clone");
        clone.fails(2, "pass --accept", "push --label v2");
        clone.fails(1, "has not pulled: cat", "push --label v2 --accept");
        assertContains("/ds@v1: 4 created", clone.ok("pull").out());
        assertContains("0 removed", clone.ok("push --label v2 --accept").out());
        clone.ok("push --label v3");
    }

    @Test
    void aSeparateBaseProvesDeletionsOnlyInItsOwnFolder() throws IOException {
        String state = " --state " + home.file("state");
        home.ok("push images /ds --label v1" + state);
        Folders.delete(images.directory());
        assertContains("4 created", home.ok("pull /ds images" + state).out());
        Files.move(images.directory(), home.file("moved"));
        Files.createDirectory(images.directory());
        home.fails(1, "has not pulled: cat", "push images /ds --label v2" + state);
        Folders.delete(home.file("moved/dog"));
        assertContains("2 removed", home.ok("push moved /ds --label v2" + state).out());
        write(images.directory(), "cat/1.jpg", "generated again");
        assertContains("1 changed", home.ok("push images /ds --label v3" + state).out());
    }

    @Test
    void branchesWithDifferentDatasetsAreNotMixed() throws IOException {
        write(home.directory(), "other/bird", "bird");
        home.ok("push other /birds --label b1");
        home.ok("push images /ds --label v1");
        FolderTarget first = FolderTarget.read(images.directory());
        Set<String> files = read(images.directory()).keySet();
        FolderTarget.read(home.file("other")).write(images.directory());
        images.fails(1, "another dataset", "pull");
        assertEquals(files, read(images.directory()).keySet());
        images.ok("pull --force");
        first.write(images.directory());
        images.fails(1, "another dataset", "pull");
        images.ok("pull --force");
        assertEquals(files, read(images.directory()).keySet());
        Folders.delete(images.file("dog"));
        assertContains("local changes kept: 2", images.ok("pull").out());
    }

    @Test
    void onlyTheUsersDeletionsReachASecondDataset() throws IOException {
        home.ok("push images /ds --label v1");
        home.ok("push images /second --label s1");
        Folders.delete(images.file("dog"));
        assertContains("2 removed", home.ok("push images /ds --label v2").out());
        assertContains("2 removed", home.ok("push images /second --label s2").out());
        home.ok("rm /second/cat/1.jpg");
        home.ok("pull /second images");
        home.fails(1, "has not pulled: cat/1.jpg", "push images /ds --label v3");
        assertContains("1 created", home.ok("pull /ds images").out());
    }

    @Test
    void aNewHostIsConfirmedOnce() throws IOException {
        home.ok("init");
        UserShell colleague = UserShell.at(top.resolve("colleague")).cd("clone");
        try (LocalServer server = LocalServer.start(home.file("nokv-data"))) {
            home.ok("push images /ds --label v1 --addr " + server.grpcAddress());
            images.ok("pull");
            Files.copy(images.file(FolderTarget.FILE), colleague.file(FolderTarget.FILE));
            for (String command : List.of("pull", "status", "push . /ds --label v2")) {
                colleague.fails(2, "which you have not accepted", command);
            }
            colleague.ok("pull --accept");
            colleague.ok("pull");
            assertEquals(read(images.directory()), read(colleague.directory()));
        }
    }

    /** For the fixture, release 0.6.0 ran {@code push images /ds --label v1} and {@code pull /ds plain --state state}. */
    @Test
    void theStatesOfRelease6AreConverted() throws Exception {
        UserShell old = home.cd("../old/home");
        DataDirectoryRecipe.unpack("folder-6", top.resolve("old"));
        adoptState(old.file("images/.nokv"), old.file("images"));
        adoptState(old.file("state"), old.file("plain"));
        try (LocalServer server = LocalServer.start(top.resolve("old/data"))) {
            String address = " --addr " + server.grpcAddress();
            old.ok("mount set-storage default --blob-store " + old.cd("../blobs").directory().normalize() + address);
            Git.run(old.directory(),
                    "init -q; add images/.nokv; commit -q -m v1; clone -q . ../clone; rm -q -r --cached images");
            assertContains("4 created", old.ok("pull /ds ../clone/images" + address).out());
            Files.delete(old.file("images/dog/1.jpg"));
            assertContains("1 removed", old.ok("push images /ds --label v2" + address).out());
            assertEquals(List.of("cat", "dog"), names(old.file("images"), Files::isDirectory));

            String separate = " --state " + old.file("state").normalize() + address;
            assertContains("0 created, 0 changed, 1 removed", old.ok("pull /ds plain" + separate).out());
            Files.delete(old.file("plain/cat/1.jpg"));
            assertContains("1 removed", old.ok("push plain /ds --label v3" + separate).out());
        }
    }

    /** Gives the recorded state the stamps of the unpacked files, as if release 0.6.0 had written it in this folder. */
    private static void adoptState(Path states, Path folder) throws IOException {
        Path file = states.resolve(names(states, path -> path.toString().contains("base-")).getFirst());
        String state = Files.readString(file, ISO_8859_1);
        for (String name : List.of("cat/1.jpg", "dog/1.jpg")) {
            Map<String, Object> found = Files.readAttributes(folder.resolve(name),
                    "unix:ino,size,lastModifiedTime,ctime");
            String stamp = "%s %s %d %d %s".formatted(found.get("ino"), found.get("size"),
                    ((FileTime) found.get("lastModifiedTime")).to(NANOSECONDS),
                    ((FileTime) found.get("ctime")).to(NANOSECONDS), name);
            state = state.replaceFirst("(?s)\0.\\d+ \\d+ \\d+ \\d+ " + name, "\0" + (char) stamp.length() + stamp);
        }
        ByteBuffer bytes = ByteBuffer.wrap(state.getBytes(ISO_8859_1));
        CRC32 checksum = new CRC32();
        checksum.update(bytes.array(), 0, bytes.limit() - Long.BYTES);
        Files.write(file, bytes.putLong(bytes.limit() - Long.BYTES, checksum.getValue()).array());
        Files.setPosixFilePermissions(states, PosixFilePermissions.fromString("rwx------"));
    }
}
