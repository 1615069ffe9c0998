package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static io.nokv.server.versioning.Folders.large;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.server.cli.UserShell;
import io.nokv.server.project.Environment;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pointer beside a folder or a file names its tree, whatever happens to the data between two commands. */
@Tag(Tier.SYSTEM)
class TrackedPathsTest {
    private GitTeam team;
    private UserShell repo;
    private Path data;

    @BeforeEach
    void createRepository(@TempDir Path top) throws IOException, InterruptedException {
        team = new GitTeam(top);
        repo = team.newRepository("ada");
        data = repo.file("data");
    }

    @AfterEach
    void stop() throws IOException {
        team.close();
    }

    private String git(String commands) throws IOException {
        return Git.run(repo.directory(), commands);
    }

    /** Writes a file, and commits the new version with a tag of its label. */
    private void commit(String label, String file, String text) throws IOException {
        write(data, file, text);
        repo.ok((Files.exists(repo.file("data.nokv")) ? "push" : "track data") + " --label " + label);
        git("add -A; commit -q -m " + label + "; tag " + label);
    }

    private void checkOut(String revision) throws IOException {
        git("checkout -q " + revision);
        repo.ok("pull");
    }

    @Test
    void gitGetsOnlyPointersAndTheRootCoversThemAll() throws IOException {
        commit("v1", "cat/1", "cat");
        write(repo.directory(), "models/best [1].pt", large("one"));
        write(repo.directory(), "models/notes", "in Git");
        repo.run("track", "models/best [1].pt").expect(0);
        assertEquals(
                List.of(".gitattributes", ".gitignore", "data.nokv", "models/.gitignore", "models/best [1].pt.nokv",
                        "models/notes", "nokv.project"),
                git("add -A; commit -q -m both; ls-files").lines().toList());
        assertEquals(List.of("cat"), List.of(data.toFile().list()));

        write(data, "cat/2", "new");
        write(repo.directory(), "models/best [1].pt", large("two"));
        assertContains("local: CREATED data/cat/2 CHANGED models/best [1].pt unpulled: none",
                repo.ok("status").out().replaceAll("\\s+", " "));
        assertEquals(2, repo.ok("push").out().lines().count());
        git("commit -q -a -m next");
        repo.ok("push");
        assertEquals("", git("status --porcelain"));
        UserShell clone = team.cloneOf(repo, "ben");
        clone.cd("models").ok("pull");
        assertEquals(read(data), read(clone.file("data")));
        assertEquals(read(repo.file("models")), read(clone.file("models")));
        checkOut("HEAD~1");
        assertEquals(large("one"), Files.readString(repo.file("models/best [1].pt")));
        assertContains("cat/2", repo.cd("data/cat").ok("snapshot diff /datasets/data v1").out());
    }

    @Test
    void onlyItsOwnPrivateModeMakesATrackedFileNeedAConfirmation() throws IOException {
        write(repo.directory(), "models/open.pt", "open");
        write(repo.directory(), "models/closed.pt", "closed");
        Files.setAttribute(repo.file("models"), "unix:mode", 0700);
        Files.setAttribute(repo.file("models/open.pt"), "unix:mode", 0644);
        Files.setAttribute(repo.file("models/closed.pt"), "unix:mode", 0600);
        String notices = repo.ok("track models/open.pt").err();
        assertFalse(notices.contains("private mode"), notices);
        repo.fails(2, "despite their private mode: closed.pt;", "track models/closed.pt");
        repo.ok("track models/closed.pt --accept");
    }

    @Test
    void aMistypedLabelOfATrackedDatasetIsNotCreated() throws IOException {
        commit("v1", "good.png", "good");
        commit("v2", "more.png", "more");
        repo.fails(1, "has no version called V1; its labels are v2, v1",
                "track copy /datasets/data --label V1 --accept");
        assertFalse(repo.ok("snapshot list").out().contains("V1"));
    }

    @Test
    void aPullKeepsDeletionsUntilTheUserUndoesThem() throws IOException {
        write(data, "bad.png", "bad");
        write(data, "part-a", "rows");
        commit("v1", "good.png", "good");
        commit("v2", "more.png", "more");
        checkOut("v1");
        Files.delete(data.resolve("bad.png"));
        Files.delete(data.resolve("part-a"));
        write(data, "part-b", "rewritten rows");
        git("checkout -q main");
        repo.fails(2, "run nokv pull", "push");

        assertContains("keeping local deletions of bad.png, part-a; nokv status lists them, and nokv pull --only",
                repo.ok("pull").err());
        Map<String, String> curated = Map.of("good.png", "good", "more.png", "more", "part-b", "rewritten rows");
        assertEquals(curated, read(data));
        repo.ok("push --label v3");
        git("commit -q -a -m v3");
        UserShell clone = team.cloneOf(repo, "ben");
        clone.ok("pull");
        assertEquals(curated, read(clone.file("data")));

        Files.delete(data.resolve("good.png"));
        repo.ok("pull --only good.png");
        assertEquals(curated, read(data));
        for (String file : curated.keySet()) {
            Files.delete(data.resolve(file));
        }
        repo.ok("pull");
        assertEquals(curated, read(data));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r", "\r\n", "\n"})
    void ignoreRulesHaveAnyLineEnd(String end) throws IOException {
        write(data, ".nokvignore", String.join(end, "# secrets", "", "*.env", "Icon[\r]", "") + "Thumbs\r\r\n");
        for (String ignored : List.of("secret.env", "Icon\r", "Thumbs\r")) {
            write(data, ignored, "private");
        }
        commit("v1", "a", "one");
        UserShell clone = team.cloneOf(repo, "ben");
        clone.ok("pull");
        assertEquals(Set.of(".nokvignore", "a"), Set.of(clone.file("data").toFile().list()));
    }

    @Test
    void gitIgnoresTheDataOnABranchWithoutItsPointerAndAfterARename() throws IOException {
        git("add -A; commit -q -m code; branch older");
        commit("v1", "a", "private");
        git("checkout -q older");
        assertEquals("", git("status --porcelain"));
        git("checkout -q main");
        Files.createDirectory(repo.file("sets [1]"));
        Files.move(repo.file("data.nokv"), repo.file("sets [1]/images.nokv"));
        git("add -A; commit -q -m rename");
        UserShell clone = team.cloneOf(repo, "ben");
        clone.ok("pull");
        assertEquals(Map.of("a", "private"), read(clone.file("sets [1]/images")));
        assertEquals("", Git.run(clone.directory(), "status --porcelain"));
    }

    @Test
    void branchesThatTrackDifferentPathsMergeWithoutAConflict() throws IOException {
        git("add -A; commit -q -m code; branch other");
        for (String branch : List.of("main", "other")) {
            git("checkout -q " + branch);
            for (String path : List.of(branch + ".pt", "sets/" + branch)) {
                write(repo.directory(), path, branch);
                repo.ok("track " + path);
            }
            git("add -A; commit -q -m " + branch);
        }
        git("merge -q --no-edit main");
        assertEquals(List.of("/other", "/main"), Files.readAllLines(repo.file("sets/.gitignore")));
        assertContains("/other.pt\n/main.pt\n", Files.readString(repo.file(".gitignore")));
    }

    @Test
    void anExistingDatasetIsTrackedWithALabelOfItsLiveFiles() throws IOException {
        write(repo.file("source"), "a", "one");
        write(repo.file("source"), "b", "two");
        repo.ok("push source /datasets/data --label v1 --state ./state");
        repo.ok("rm /datasets/data/b");
        repo.ok("track data");
        repo.ok("pull");
        assertEquals(Map.of("a", "one"), read(data));
        assertEquals(read(data), team.filesOf(Pointer.read(repo.file("data.nokv")).label()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPushThatIsKilledAroundItsPointerCanBeRepeated(boolean writesPointer) throws IOException {
        commit("v1", "a", "one");
        write(data, "b", large("two"));
        Environment environment = new Environment(repo.directory(), repo.variables());
        TrackedPath path = TrackedPath.of(data, environment);
        Pointer first = Pointer.read(path.pointerFile());
        try (MountContents contents = MountContents.open(team.server.database().namespace(), "default",
                ContentOptions.DEFAULT)) {
            Dataset dataset = new Dataset(contents, EntryPath.of(first.dataset()));
            try (WorkingCopy copy = new WorkingCopy(path, false, dataset, new WorkingCopy.Setting(environment,
                    new LocalTree.Exclusions(List.of(), true), new Transfers(1, _ -> {}), false))) {
                assertThrows(FolderDatabase.Killed.class,
                        () -> copy.push(copy.finder().resolve(first),
                                new Push.Options(new CommitLabel("v2", "", ""), false, false, false), true, _ -> {},
                                equal -> equal, (version, digest) -> {
                                    (writesPointer ? first.to(version, digest) : first).write(path.pointerFile());
                                    throw new FolderDatabase.Killed();
                                }));
            }
        }
        assertContains("; 0 bytes", repo.ok("push --label v2").out());
        assertEquals("v2", Pointer.read(path.pointerFile()).label());
        repo.ok("pull @v1");
        assertEquals(Map.of("a", "one"), read(data));
    }

    @Test
    void aDefaultNameDoesNotJoinLocalFilesWithAnotherDataset() throws IOException {
        commit("v1", "train", "one");
        write(repo.directory(), "validation/data/test", "two");
        repo.fails(1, "/datasets/data exists already", "track validation/data --accept");
        assertFalse(Files.exists(repo.file("validation/data.nokv")));
        repo.ok("track validation/data /datasets/validation");
    }

    @Test
    void badInputTracksNothing() throws IOException {
        commit("v1", "cat/1", "cat");
        repo.fails(1, "data is tracked, which includes", "track data/cat");
        repo.fails(1, "neither missing nor the dataset", "track missing");
        repo.fails(1, "is not inside a project", "track .");
        repo.fails(1, "is already tracked", "track data /other");
        repo.fails(1, "is tracked in default:/datasets/data", "push data /other --label v2");
        repo.fails(1, "no version called v9", "pull @v9");
        write(data, "cat/2", "new");
        repo.fails(1, "already names another version", "push --label v1");
        assertEquals("", git("status --porcelain"));
        write(repo.directory(), "data.nokv", "type: folder\n");
        repo.fails(1, "is no valid pointer", "pull");
    }

    @Test
    void noPointerIsWrittenWhereABareCommandWouldMissIt() throws IOException {
        Files.createSymbolicLink(data, Files.createDirectory(repo.file("../disk")));
        write(data, "raw/a", "one");
        write(repo.directory(), ".hidden/sets/raw/a", "one");
        repo.fails(1, "below data, which is a symlink", "track data/raw");
        repo.fails(1, "below .hidden, which is hidden", "track .hidden/sets/raw");
        repo.ok("track data");
    }

    @Test
    void aBareCommandSkipsThePointersThatGitIgnores() throws IOException {
        write(repo.directory(), ".gitignore", "/backup/\n");
        commit("v1", "a", "one");
        write(repo.directory(), "build/.gitignore", "*\n");
        for (String directory : List.of("backup", "build")) {
            write(repo.directory(), directory + "/data.nokv", Files.readString(repo.file("data.nokv")));
        }
        repo.ok("pull");
        assertFalse(Files.exists(repo.file("backup/data")) || Files.exists(repo.file("build/data")));
        repo.ok("pull backup/data");
        write(repo.directory(), "backup/data/a", "edited copy");
        assertEquals("none", repo.status("local"));
        repo.ok("push");
        assertEquals("v1", Pointer.read(repo.file("backup/data.nokv")).label());

        git("add -f backup/data.nokv");
        assertEquals("CHANGED backup/data/a", repo.status("local"));
        write(repo.directory(), "build/model", "new");
        repo.fails(1, "Git ignores build/model.nokv", "track build/model");

        // Git's rules say nothing about the pointers of a project that it ignores as a whole.
        Files.copy(repo.file("nokv.project"), repo.file("build/nokv.project"));
        repo.cd("build").ok("pull");
        assertEquals(read(data), read(repo.file("build/data")));
    }

    @Test
    void aCachedFolderOfAnotherCommitGivesWayToThePointer() throws IOException {
        commit("v1", "a", "one");
        write(data, "gone", "only in v1");
        repo.ok("push --label v1b");
        Folders.copy(data, repo.file("../cached"));
        Files.delete(data.resolve("gone"));
        commit("v2", "a", "two");
        for (UserShell job : List.of(team.cloneOf(repo, "ci"), repo)) {
            Folders.delete(job.file("data"));
            Folders.copy(repo.file("../cached"), job.file("data"));
            job.fails(2, "is not the copy that was last pushed or pulled", "push");
            job.ok("pull");
            assertEquals(Map.of("a", "two"), read(job.file("data")));
        }
        Folders.delete(data);
        write(data, "a", "in no version");
        repo.fails(1, "local changes: data/a", "pull");
    }

    @Test
    void aMissingEmptiedOrReplacedFolderIsPushedOnlyAfterAConfirmation() throws IOException {
        commit("v1", "part-a", "a");
        Files.delete(data.resolve("part-a"));
        repo.fails(2, "has none of the files", "push");
        assertContains("1 created", repo.ok("pull").out());
        Folders.delete(data);
        repo.fails(2, "data is missing", "push");
        write(data, "part-b", "b");
        repo.fails(2, "--replace", "push");
        repo.ok("push --replace --label v2");
        assertEquals(Map.of("part-b", "b"), team.filesOf("v2"));
    }

    @Test
    void aSymlinkedFolderIsRecordedAndFollowedOnlyAfterAConfirmation() throws IOException {
        Files.createSymbolicLink(data, Files.createDirectory(repo.file("../disk")));
        commit("v1", "a", "one");
        commit("v2", "a", "two");
        UserShell clone = team.cloneOf(repo, "ben");
        Files.createSymbolicLink(clone.file("data"), Files.createDirectory(repo.file("../private")));
        clone.fails(2, "data is a symlink to", "pull");
        clone.ok("pull --accept");
        assertEquals(Map.of("a", "two"), read(repo.file("../private")));
    }

    @Test
    void aCheckoutShowsInTheStatusAndAPushWaitsForThePull() throws IOException {
        commit("v1", "x", "one");
        commit("v2", "x", "two");
        git("checkout -q v1");
        write(data, "mine", "new");
        assertEquals("CHANGED data/x", repo.status("unpulled"));
        assertEquals("CREATED data/mine", repo.status("local"));
        repo.fails(2, "has not pulled the version that its pointer names", "push");
        repo.ok("pull --only x");
        git("checkout -q v2");
        assertContains("keeping local changes of mine", repo.ok("pull").err());
        assertEquals(Map.of("x", "two", "mine", "new"), read(data));
        repo.ok("pull @v1 --only x");
        repo.ok("push --label v3");
        assertEquals(Map.of("x", "one", "mine", "new"), team.filesOf("v3"));
    }

    @Test
    void anEmptyVersionGetsOnlyTheUsersChanges() throws IOException {
        Files.createDirectory(data);
        repo.ok("track data --label empty");
        git("add -A; commit -q -m empty; checkout -q -b experiment");
        commit("experiment", "exp", "unmerged");
        git("checkout -q main");
        repo.fails(2, "has not pulled the version that its pointer names", "push");
        UserShell clone = team.cloneOf(repo, "ben");
        write(clone.file("data"), "secret", "was here before the pointer");
        clone.fails(2, "is not the copy that was last pushed or pulled", "push");
    }

    @Test
    void unfetchedAndIgnoredPathsComeFromTheParentAndNotFromAnotherBranch() throws IOException {
        write(data, "b/1", "one");
        commit("v1", "a/1", "one");
        UserShell clone = team.cloneOf(repo, "ben");
        write(data, "run.log", "of the branch");
        commit("other", "b/1", "of the branch");
        write(clone.directory(), ".nokvignore", "*.log\n/data/a/secret\n");
        clone.ok("pull --only a");
        write(clone.file("data"), "a/2", "two");
        write(clone.file("data"), "a/secret", "password");
        clone.ok("push --label v2");
        assertEquals(Map.of("a/1", "one", "a/2", "two", "b/1", "one"), team.filesOf("v2"));
    }

    @Test
    void aPullFailsIfTheVersionHasTheFileUnderAnotherName() throws IOException {
        write(repo.directory(), "model.pt", large("weights"));
        repo.ok("track model.pt --label v1");
        git("add -A; mv model.pt.nokv best.pt.nokv; commit -q -m rename");
        Files.move(repo.file("model.pt"), repo.file("best.pt"));
        UserShell clone = team.cloneOf(repo, "ben");
        clone.fails(1, "has no file best.pt, only model.pt", "pull");
        assertContains("; 0 bytes", repo.ok("push --replace").out());
        git("commit -q -a -m push");
        Git.run(clone.directory(), "pull -q");
        clone.ok("pull");
        assertEquals(large("weights"), Files.readString(clone.file("best.pt")));
    }

    @Test
    void aFileBecomesAFolderAndAFileAgain() throws IOException {
        write(repo.directory(), "data", large("one"));
        repo.ok("track data --label file");
        git("add -A; commit -q -m file; tag file");
        UserShell clone = team.cloneOf(repo, "ben");
        clone.ok("pull");
        Files.move(data, repo.file("part"));
        write(data, "more/b", "two");
        Files.move(repo.file("part"), data.resolve("a"));
        assertEquals("CHANGED data", repo.status("local"));
        repo.fails(1, "has local changes", "pull");
        repo.fails(2, "data is a folder, but its pointer names a file", "push");
        repo.ok("push --replace --label folder");
        git("commit -q -a -m folder; tag folder");
        Map<String, String> files = Map.of("a", "one+5000", "more/b", "two");
        assertEquals(files, team.filesOf("folder"));

        Git.run(clone.directory(), "pull -q");
        assertEquals("none", clone.status("local"));
        assertEquals("CHANGED data/", clone.status("unpulled"));
        clone.fails(2, "data is a file, but its pointer names a folder", "push");
        clone.ok("pull --dry-run");
        assertTrue(Files.isRegularFile(clone.file("data")));
        clone.ok("pull");
        assertEquals(files, read(clone.file("data")));

        checkOut("file");
        assertEquals(large("one"), Files.readString(data));
        checkOut("main");
        assertEquals(files, read(data));
        Folders.delete(data);
        write(repo.directory(), "data", "three");
        repo.ok("push --replace --label again");
        git("commit -q -a -m again");
        assertEquals(Map.of("data", "three"), team.filesOf("again"));
        assertEquals("none", repo.status("local"));

        Git.run(clone.directory(), "pull -q");
        write(clone.directory(), ".nokvignore", "*.log\n");
        write(clone.file("data"), "more/run.log", "in no version");
        clone.fails(1, "more/run.log", "pull --force");
        Files.move(clone.file("data/more/run.log"), clone.file("data/new"));
        clone.fails(1, "has local changes", "pull");
        assertEquals(3, read(clone.file("data")).size());
        clone.ok("pull --force");
        assertEquals("three", Files.readString(clone.file("data")));
        write(clone.directory(), "data", "edited");
        Git.run(clone.directory(), "checkout -q HEAD~1");
        clone.fails(1, "has local changes", "pull");
        assertEquals("edited", Files.readString(clone.file("data")));
    }

    @Test
    void aPulledFileIsNewerThanWhatWasBuiltFromTheOldOne() throws IOException {
        write(data, "a", "one");
        Files.setLastModifiedTime(data.resolve("a"), FileTime.fromMillis(1_000));
        repo.ok("track data --label v1");
        commit("v2", "a", "two");
        FileTime built = Files.getLastModifiedTime(data.resolve("a"));
        repo.ok("pull @v1");
        assertTrue(Files.getLastModifiedTime(data.resolve("a")).compareTo(built) > 0);
    }

    @Test
    void aFileSystemWithoutExecutableBitsChangesNone() throws IOException {
        write(data, "run", "script");
        assertTrue(data.resolve("run").toFile().setExecutable(true));
        commit("v1", "a", "one");
        git("config core.fileMode false");
        assertTrue(data.resolve("a").toFile().setExecutable(true));
        assertEquals("none", repo.status("local"));
        write(data, "b", "two");
        assertTrue(data.resolve("b").toFile().setExecutable(true));
        repo.ok("push --label v2");
        assertEquals(Map.of("run", "script*", "a", "one", "b", "two"), team.filesOf("v2"));
    }

    @Test
    void rulesThatGitHasChangedAreALocalChangeOfAClone() throws IOException {
        write(data, ".nokvignore", "*.tmp\n");
        commit("v1", "a", "one");
        write(data, ".nokvignore", "*.log\n");
        git("add -f data/.nokvignore; commit -q -m rules");
        UserShell clone = team.cloneOf(repo, "ben");
        clone.ok("pull");
        assertEquals(read(data), read(clone.file("data")));
    }

    @Test
    void aConvertedFolderKeepsItsChangesAndItsOldCommits() throws IOException {
        write(data, "cat/1", "one");
        write(data, "cat/2", "two");
        write(repo.directory(), ".gitignore", "data/*/\n");
        repo.ok("push data /old --label v1");
        git("add -A; commit -q -m v1; tag v1");
        UserShell colleague = team.cloneOf(repo, "ben");
        colleague.cd("data").ok("pull");
        Files.delete(data.resolve("cat/2"));
        repo.ok("track data");
        assertEquals(List.of("cat"), List.of(data.toFile().list()));
        assertContains("1 removed", repo.ok("push --label v2").out());
        git("add -A; commit -q -m v2");

        write(colleague.file("data"), "cat/1", "edited");
        Git.run(colleague.directory(), "pull -q");
        colleague.ok("pull");
        assertEquals(Map.of("cat/1", "edited"), read(colleague.file("data")));

        git("checkout -q v1");
        repo.cd("data").ok("pull");
        assertEquals(Map.of("cat/1", "one", "cat/2", "two"), read(data));
        checkOut("main");
        assertEquals(Map.of("cat/1", "one"), read(data));
        assertEquals(1, repo.ok("prune").out().lines().count());
    }
}
