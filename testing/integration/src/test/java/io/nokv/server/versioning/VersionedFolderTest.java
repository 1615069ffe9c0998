package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static io.nokv.server.versioning.Folders.large;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.UserShell;
import io.nokv.server.releases.Release;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder that finds its own database and version, beside Git, data loaders and release 0.6.0. */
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

    @Test
    void bothReleasesWorkOnAConvertedFolder() throws Exception {
        UserShell project = home.cd("../project");
        project.ok("init");
        try (LocalServer server = LocalServer.start(project.file("nokv-data"))) {
            String address = " --addr " + server.grpcAddress();
            released("push images /ds --label v1" + address);
            Git.run(home.directory(),
                    "init -q; add images/.nokv; commit -q -m v1; clone -q . ../clone; rm -q -r --cached images");
            assertContains("4 created", home.ok("pull /ds ../clone/images" + address).out());
            Files.delete(images.file("dog/1.jpg"));
            assertContains("1 removed", home.ok("push images /ds --label v2" + address).out());
            assertEquals(List.of("cat", "dog"), names(images.directory(), Files::isDirectory));

            assertContains("0 created, 0 changed, 0 removed", released("pull /ds images --force" + address));
            write(images.directory(), "cat/1.jpg", "second");
            assertContains("0 created, 1 changed, 0 removed", released("push images /ds --label v3" + address));
            write(images.directory(), "cat/1.jpg", "third");
            assertContains("0 created, 1 changed, 0 removed", images.ok("push --label v4 --accept").out());

            String separate = " --state " + home.file("state") + address;
            released("pull /ds plain" + separate);
            Files.delete(home.file("plain/cat/1.jpg"));
            assertContains("1 removed", home.ok("push plain /ds --label v5" + separate).out());
        }
    }

    private String released(String line) throws Exception {
        return ChildProcess.run(home.prepare(Release.of("0.6.0").command(List.of(line.split(" ", -1)))));
    }
}
