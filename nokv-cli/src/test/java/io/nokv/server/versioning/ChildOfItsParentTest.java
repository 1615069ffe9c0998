package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.UserShell;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A version is its parents with its author's edits, whichever client publishes it, and whichever branch has pushed last. */
@Tag(Tier.SYSTEM)
class ChildOfItsParentTest {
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

    /** Writes files, whose bytes are their names and the label, and commits the new version with a tag of that label. */
    private void commit(String label, String... files) throws IOException {
        for (String file : files) {
            write(data, file, file + label);
        }
        repo.ok((Files.exists(repo.file("data.nokv")) ? "push --replace" : "track data") + " --label " + label);
        git("add -A; commit -q -m " + label + "; tag " + label);
    }

    private void checkOut(String revision) throws IOException {
        git("checkout -q " + revision);
        repo.ok("pull");
    }

    @Test
    void aLabelledDraftLacksTheBranchOfAColleague() throws IOException {
        commit("v1", "a", "b", "bad");
        Files.delete(data.resolve("a"));
        commit("exp", "exp");
        repo.ok("draft create /datasets/data /curated --at v1");
        repo.sql("DELETE FROM files WHERE path = '/curated/bad'");
        repo.ok("draft merge /curated --label v2");
        assertEquals(Set.of("a", "b"), team.filesOf("v2").keySet());
        assertEquals(repo.sql("SELECT read_version FROM nokv.snapshots WHERE label = 'v1'"),
                repo.sql("SELECT parents FROM nokv.snapshots WHERE label = 'v2'"));
    }

    @Test
    void attributesStayWithTheirBytesAndAreMerged() throws IOException {
        commit("v1", "a");
        commit("v2", "new", "only");
        repo.sql("UPDATE files SET xattrs = '{\"user.label\": \"cat\"}' WHERE name IN ('a', 'new', 'only')");
        repo.ok("snapshot create /datasets/data --fixed --label marked");
        checkOut("v1");
        commit("other", "new");
        assertEquals(Map.of("a", Set.of(), "new", Set.of()), team.attributesOf("other"));
        repo.ok("pull @marked");
        commit("v3", "b");
        Set<String> label = Set.of("user.label");
        assertEquals(Map.of("a", label, "b", Set.of(), "new", label, "only", label), team.attributesOf("v3"));

        checkOut("v1");
        Folders.move(data, "a", "moved");
        commit("moved");
        repo.ok("merge v3 --label both");
        assertEquals(Map.of("moved", label, "b", Set.of(), "new", label, "only", label), team.attributesOf("both"));
    }

    @Test
    void readingTheHistoryOfAMergeChangesNothing() throws IOException {
        commit("v1", "a");
        commit("left", "b");
        checkOut("-b topic v1");
        commit("right", "c");
        checkOut("main");
        git("merge -q --no-edit topic");
        repo.ok("pull");
        commit("v2", "d");
        String labels = repo.ok("log --json").out();
        assertFalse(git("log --remerge-diff -1 HEAD^").contains("label:"));
        assertEquals(labels, repo.ok("log --json").out());
        assertEquals("1", repo.sql("SELECT count(*) FROM files WHERE path = '/datasets/data/d'"));
        assertEquals(List.of(), team.driverOutput);
    }

    @Test
    void aDriverThatCannotStartLeavesMarkers() throws IOException {
        git("config --remove-section merge.nokv");
        commit("v1", "a");
        commit("left", "b");
        checkOut("-b topic v1");
        commit("right", "c");
        Path config = repo.file(".git/config");
        Files.writeString(config,
                Files.readString(config).replaceFirst("(driver = \"?)\\S+ merge", "$1nokv-is-missing merge"));
        assertContains("nokv-is-missing", Files.readString(config));
        assertFalse(Git.succeeds(repo.directory(), "merge --no-edit main"));
        assertContains("<<<<<<<", Files.readString(repo.file("data.nokv")));
        repo.ok("merge");
    }

    @Test
    void aPushAfterAnotherBranchNeedsFewCallsAndFillsNoTrash() throws Exception {
        commit("v1", "a");
        commit("many", IntStream.range(0, 600).mapToObj(i -> "d" + i % 7 + "/" + i).toArray(String[]::new));
        // The quota has room for the larger branch, but not for a copy of it in the trash.
        try (NamespaceClient client = team.server.connect()) {
            client.setQuota("default", Namespace.ROOT_INODE, 0, 700);
        }
        UserShell colleague = team.cloneOf(repo, "bob");
        colleague.ok("pull @v1");
        for (int round = 0; round < 3; round++) {
            write(colleague.file("data"), "b", "round " + round);
            colleague.ok("push");
            write(data, "c", "round " + round);
            long before = countCalls();
            repo.ok("push");
            long calls = countCalls() - before;
            System.out.println("calls of a push: " + calls);
            assertTrue(calls > 0 && calls <= 40, calls + " calls");
        }
        assertTrue(repo.ok("trash list").out().lines().count() <= 1, "the trash has entries that labels hold");
    }

    private long countCalls() throws IOException {
        try (InputStream in = URI.create("http://" + team.server.httpAddress() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> line.contains("rpc=") && line.contains("outcome="))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum();
        }
    }

    @Test
    void onePushRevivesACommitAfterARestore() throws IOException {
        commit("v1", "a");
        team.loseAfterBackup(() -> commit("v2", "b"));
        UserShell colleague = team.cloneOf(repo, "bob");
        colleague.fails(1, "--revive", "pull");
        colleague.fails(1, "does not have exactly the files", "push --revive");
        Files.move(data.resolve("b"), repo.file("b"));
        repo.fails(1, "nor the cache has the bytes of b", "push --revive");
        Files.move(repo.file("b"), data.resolve("b"));
        assertContains("are lost", repo.ok("push --revive --label again").err());
        assertEquals("", git("status --porcelain"));
        assertContains("using the label again", colleague.ok("pull").err());
        assertEquals(read(data), read(colleague.file("data")));
        commit("v3", "c");
        assertFalse(repo.ok("prune").out().contains("again"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoreKeepsTheBaseOfAVersionThatSurvivesOrIsRevived(boolean isLost) throws IOException {
        commit("v1", "edited", "deleted", "old", "replaced");
        if (!isLost) {
            commit("v2", "b");
        }
        UserShell colleague = team.cloneOf(repo, "bob");
        Path copy = colleague.file("data");
        team.loseAfterBackup(() -> {
            if (isLost) {
                commit("v2", "b");
            }
            Git.run(colleague.directory(), "pull -q");
            colleague.ok("pull");
        });
        if (isLost) {
            repo.ok("push --revive");
        }
        Files.delete(data.resolve("old"));
        commit("v3", "replaced");

        write(copy, "edited", "by bob");
        Files.delete(copy.resolve("deleted"));
        Git.run(colleague.directory(), "pull -q");
        colleague.ok("pull");
        colleague.ok("push --label v4");
        assertEquals(Map.of("b", "bv2", "edited", "by bob", "replaced", "replacedv3"), team.filesOf("v4"));
    }

    @Test
    void aPullAfterARestoreKeepsTheFilesOfALostVersion() throws IOException {
        commit("v1", "a");
        team.loseAfterBackup(() -> commit("v2", "b"));
        assertContains("ignoring the base", repo.ok("pull data@v1").err());
        assertEquals(Set.of("a", "b"), read(data).keySet());
    }

    @Test
    void aFolderThatMovesWithItsPointerKeepsItsBase() throws IOException {
        commit("v1", "edited", "deleted", "kept");
        git("mv data.nokv renamed.nokv");
        Path renamed = Files.move(data, repo.file("renamed"));
        write(renamed, "edited", "later");
        Files.delete(renamed.resolve("deleted"));
        repo.ok("push --dry-run");
        repo.ok("pull");
        repo.ok("push --label v2");
        assertEquals(Map.of("edited", "later", "kept", "keptv1"), team.filesOf("v2"));
    }

    @Test
    void pythonPublishesNoFolderThatTheCommandHasLeftStaleOrPartial() throws IOException, InterruptedException {
        String publish = """
                try:
                    print(nokv.Version.of_pointer('data.nokv').publish('data', label='child').label)
                except nokv.errors.ConditionFailed:
                    print('rejected')
                """;
        commit("v1", "a");
        commit("v2", "b");
        UserShell partial = team.cloneOf(repo, "bob");
        partial.ok("pull --only a");
        assertEquals("rejected", GitTeam.python(partial, publish).strip());

        checkOut("v1");
        git("checkout -q v2");
        write(data, "c", "new");
        assertEquals("rejected", GitTeam.python(repo, publish).strip());
        repo.ok("pull");
        assertEquals("child", GitTeam.python(repo, publish).strip());
        assertEquals(Set.of("a", "b", "c"), team.filesOf("child").keySet());
    }

    /** Writes a tracked file, whose bytes are the label, and commits the new version with a tag of that label. */
    private void commitFile(String file, String label) throws IOException {
        write(repo.directory(), file, label);
        repo.ok((Files.exists(repo.file(file + ".nokv")) ? "push" : "track " + file + " /datasets/data") + " --label "
                + label);
        git("add -A; commit -q -m " + label + "; tag " + label);
    }

    /** Returns the label of the child that Python has published, or "rejected". */
    private static String publishByPython(UserShell shell, String path, String label)
            throws IOException, InterruptedException {
        return GitTeam.python(shell, """
                try:
                    print(nokv.Version.of_pointer('%1$s.nokv').publish('%1$s', label='%2$s', pointer='%1$s.nokv').label)
                except nokv.errors.ConditionFailed:
                    print('rejected')
                """.formatted(path, label)).strip();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileThatMovesWithItsPointerKeepsItsBase(boolean movesDirectory) throws IOException {
        commitFile("old/model", "v1");
        commitFile("old/model", "v2");
        checkOut("v1");
        git("checkout -q v2");
        if (movesDirectory) {
            git("mv old new");
        } else {
            Files.createDirectory(repo.file("new"));
            git("mv old/model.nokv new");
            Files.move(repo.file("old/model"), repo.file("new/model"));
        }
        repo.fails(2, "has not pulled the version that its pointer names", "push");
        repo.ok("pull");
        assertEquals("v2", Files.readString(repo.file("new/model")));

        git("mv new/model.nokv model.nokv");
        Files.writeString(Files.move(repo.file("new/model"), repo.file("model")), "edited");
        repo.ok("push --dry-run");
        repo.ok("pull");
        repo.ok("push --label v3");
        assertEquals(Map.of("model", "edited"), team.filesOf("v3"));
    }

    @Test
    void anotherFileDoesNotTakeTheBaseOfAMovedPointer() throws IOException {
        commitFile("old/model", "v1");
        git("mv old/model.nokv model.nokv");
        write(repo.directory(), "model", "unrelated");
        repo.fails(2, "is not the copy that was last pushed or pulled here", "push");
    }

    @Test
    void pythonPublishesNoFileThatTheCommandHasLeftStale() throws IOException, InterruptedException {
        commitFile("old/model", "v1");
        commitFile("old/model", "v2");
        checkOut("v1");
        git("checkout -q v2");
        assertEquals("rejected", publishByPython(repo, "old/model", "stale"));
        git("mv old/model.nokv model.nokv");
        Files.move(repo.file("old/model"), repo.file("model"));
        assertEquals("rejected", publishByPython(repo, "model", "moved"));

        repo.ok("pull");
        for (String label : List.of("v3", "v4")) {
            write(repo.directory(), "model", label);
            assertEquals(label, publishByPython(repo, "model", label));
        }
        write(repo.directory(), "model", "v5");
        repo.ok("push --label v5");
        write(repo.directory(), "model", "v6");
        assertEquals("v6", publishByPython(repo, "model", "v6"));
        assertEquals(Map.of("model", "v6"), team.filesOf("v6"));
    }

    @Test
    void neitherClientPublishesAFileThatPythonHasLeftStale() throws IOException, InterruptedException {
        commitFile("model", "v1");
        commitFile("model", "v2");
        git("checkout -q v1");
        GitTeam.python(repo, "nokv.Version.of_pointer('model.nokv').download('model', force=True)");
        assertEquals("", git("status --porcelain"));
        git("checkout -q v2");
        repo.fails(2, "has not pulled the version that its pointer names", "push");
        assertEquals("rejected", publishByPython(repo, "model", "stale"));
        team.whileStopped(() -> repo.fails(3, "the cache lacks model", "pull"));
        repo.ok("pull");
        assertEquals("v2", Files.readString(repo.file("model")));
    }

    @Test
    void neitherClientPublishesAnInterruptedDownload() throws IOException, InterruptedException {
        commitFile("model", "v1");
        commitFile("model", "v2");
        git("checkout -q v1");
        GitTeam.python(repo, """
                import os
                replace = os.replace
                def replace_and_die(source, target):
                    replace(source, target)
                    if os.path.basename(target) == 'model':
                        os._exit(0)
                os.replace = replace_and_die
                nokv.Version.of_pointer('model.nokv').download('model')
                """);
        assertEquals("v1", Files.readString(repo.file("model")));
        git("checkout -q v2");
        assertEquals("rejected", publishByPython(repo, "model", "stale"));
        assertEquals(2, repo.run("push").code());
        repo.ok("pull");
        assertEquals("v2", Files.readString(repo.file("model")));
    }

    @Test
    void aDownloadOfARetiredVersionIsNotPushedAsAnEdit() throws IOException, InterruptedException {
        commitFile("model", "v1");
        commitFile("model", "v2");
        git("checkout -q v1");
        GitTeam.python(repo, "nokv.Version.of_pointer('model.nokv').download('model')");
        git("checkout -q v2");
        repo.ok("snapshot retire /datasets/data v1 --force");
        repo.fails(2, "has not pulled the version that its pointer names", "push");
        repo.ok("status");
        assertEquals(2, repo.run("push").code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "data/a"})
    void pythonPublishesNoTrackedPathWithoutABase(String file) throws IOException, InterruptedException {
        write(repo.directory(), file, "v1");
        commit("v1");
        UserShell colleague = team.cloneOf(repo, "bob");
        write(colleague.directory(), file, "of any version");
        assertEquals("rejected", publishByPython(colleague, "data", "unknown"));
        GitTeam.python(colleague, "nokv.Version.of_pointer('data.nokv').publish('data', label='v2', replace=True)");
        assertEquals(List.of("of any version"), List.copyOf(team.filesOf("v2").values()));
    }

    @Test
    void pythonPublishesNoFileThatTheCommandHasPulledFromAnotherDataset() throws IOException, InterruptedException {
        commitFile("model", "v1");
        git("rm -q model.nokv");
        write(repo.directory(), "model", "other");
        repo.ok("track model /datasets/other");
        git("add -A; commit -q -m other; checkout -q v1");
        assertEquals("rejected", publishByPython(repo, "model", "mixed"));
    }

    @Test
    void aMergeWithARevivedVersionBringsNoDeletedFileBack() throws IOException {
        commit("v1", "a", "bad");
        team.loseAfterBackup(() -> {
            Files.delete(data.resolve("bad"));
            commit("v2", "b");
        });
        repo.ok("push --revive");
        checkOut("-b topic v1");
        commit("side", "c");
        repo.ok("merge v2");
        assertEquals(Set.of("a", "b", "c"), team.filesOf(Pointer.read(repo.file("data.nokv")).label()).keySet());
        git("checkout -q data.nokv");
        git("merge -q --no-edit main");
        repo.ok("pull");
        assertEquals(Set.of("a", "b", "c"), read(data).keySet());
    }

    @Test
    void aSparseCheckoutDeletesTheDataAndAPullRestoresWhatWasPushed() throws IOException {
        write(repo.file("kept"), "code", "");
        write(repo.file("sets/data"), "pushed", "a");
        repo.ok("track sets/data");
        git("add -A; commit -q -m first");
        write(repo.file("sets/data"), "local", "b");
        git("sparse-checkout set --cone kept; sparse-checkout disable");
        repo.ok("pull");
        assertEquals(Set.of("pushed"), read(repo.file("sets/data")).keySet());
        assertContains("git sparse-checkout set",
                Files.readString(SourceTree.resolve("docs/reference/commands/versions.md")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMergeKeepsANewFileWithTheBytesOfARemovedOne(boolean isCommon) throws IOException {
        write(data, "labels/1.txt", "cat");
        write(data, "labels/2.txt", isCommon ? "cat" : "dog");
        commit("v1");
        Files.delete(data.resolve("labels/1.txt"));
        commit("theirs", "other");
        checkOut("v1");
        Files.delete(data.resolve("labels/1.txt"));
        write(data, "labels/9.txt", "cat");
        commit("ours");
        if (!isCommon) {
            repo.fails(1, "labels/1.txt (moved to labels/9.txt)", "merge theirs");
        }
        repo.ok("merge theirs --label both" + (isCommon ? "" : " --winner theirs"));
        assertEquals(Set.of("labels/2.txt", "labels/9.txt", "other"), team.filesOf("both").keySet());
    }

    @Test
    void removingADirectoryAndOneOfItsFilesIsNoConflict() throws IOException {
        commit("v1", "a", "d/1", "d/2");
        Files.delete(data.resolve("d/1"));
        commit("file");
        checkOut("v1");
        Folders.delete(data.resolve("d"));
        commit("directory");
        repo.ok("merge file --label first");
        repo.ok("pull @file");
        repo.ok("merge directory --label second");
        assertEquals(Set.of("a"), team.filesOf("first").keySet());
        assertEquals(Set.of("a"), team.filesOf("second").keySet());
    }

    @Test
    void diffComparesRevisionsLabelsAndLocalFiles() throws IOException {
        commit("v1", "a", "b");
        Files.delete(data.resolve("a"));
        commit("v2", "b", "c");
        String expected = repo.ok("diff @v1 @v2").out();
        assertEquals(List.of("data/a", "data/b", "data/c"),
                expected.lines().skip(1).map(row -> row.split(" +", -1)[1]).toList());
        assertEquals(expected, repo.ok("diff HEAD~1 HEAD").out());
        assertEquals(expected, repo.ok("diff HEAD~1").out());
        write(data, "d", "local");
        assertContains("data/d", repo.ok("diff").out());
    }

    @Test
    void aSubdirectoryCanBePulledAndTracked() throws IOException {
        commit("v1", "cat/1", "dog/1");
        UserShell colleague = team.cloneOf(repo, "bob");
        colleague.ok("pull data/cat");
        assertEquals(Set.of("cat/1"), read(colleague.file("data")).keySet());

        UserShell other = team.newRepository("eve");
        other.ok("track cats /datasets/data/cat --label v1 --accept");
        other.ok("pull");
        write(other.file("cats"), "2", "new");
        other.ok("push --label v2");
        assertEquals(Set.of("1", "2"), read(other.file("cats")).keySet());
        assertEquals(Set.of("cat/1", "cat/2", "dog/1"), team.filesOf("v2").keySet());
    }

    @Test
    void aSwitchBetweenCachedVersionsNeedsNoServer() throws IOException {
        write(data, "a", Folders.large(1));
        commit("v1", "small");
        Map<String, String> first = read(data);
        write(data, "a", Folders.large(2));
        commit("v2", "b");
        Map<String, String> second = read(data);
        checkOut("v1");
        team.whileStopped(() -> {
            checkOut("v2");
            assertEquals(second, read(data));
            checkOut("v1");
            assertEquals(first, read(data));
        });
        commit("v3", "c");
        assertEquals(Set.of("a", "small", "c"), team.filesOf("v3").keySet());
    }

    @Test
    void pythonAndTheCommandShareFoldersAndPointers() throws Exception {
        write(data, "d/large", Folders.large(1));
        Files.createSymbolicLink(data.resolve("link"), Path.of("d/large"));
        commit("v1", "a", "d.txt");
        commit("v2", "b");
        UserShell colleague = team.cloneOf(repo, "bob");
        GitTeam.python(colleague, """
                version = nokv.Version.of_pointer("data.nokv")
                version.download("data")
                version.write_pointer("data.nokv")
                """);
        assertEquals("", Git.run(colleague.directory(), "status --porcelain"));
        write(colleague.file("data"), "a", "changed");
        Files.delete(colleague.file("data/b"));
        colleague.ok("push --label v3");
        assertEquals(read(colleague.file("data")), team.filesOf("v3"));

        assertEquals("v4", GitTeam.python(repo,
                """
                        with nokv.Client() as client, client.watch("/datasets/data", recursive=True, labels=True) as watch:
                            nokv.Version.of_label("/datasets/data", "v1").publish_edits({"e/new": b"x" * 5000}, label="v4").write_pointer("data.nokv")
                            print(next(event.name for event in watch if event.kind == "labeled"), end="")
                        """));
        repo.ok("pull");
        assertEquals(Set.of("a", "d.txt", "d/large", "e/new", "link"), read(data).keySet());
    }

    @Test
    void pythonKeepsWhatAPullHasSkipped() throws Exception {
        Files.createSymbolicLink(Files.createDirectories(data).resolve("0link"), Path.of("a"));
        commit("v1", "a", "back\\slash", "dog/1", "gone");
        UserShell colleague = team.cloneOf(repo, "bob");
        Path rules = Files.writeString(colleague.file(".nokvignore"), "dog/\n");
        colleague.ok("pull");
        Files.delete(rules);
        for (String name : List.of("0link", "back\\slash", "gone")) {
            Files.delete(colleague.file("data/" + name));
        }
        GitTeam.python(colleague, "nokv.Version.of_pointer('data.nokv').publish('data', label='v2')");
        assertEquals(Set.of("a", "dog/1"), team.filesOf("v2").keySet());
    }

    @Test
    void aPushPublishesTheChangesThatADownloadHasKept() throws Exception {
        commit("v1", "edited", "deleted", "replaced");
        commit("v2", "replaced", "added");
        checkOut("v1");
        write(data, "edited", "mine");
        Files.delete(data.resolve("deleted"));
        git("checkout -q v2");
        GitTeam.python(repo, "nokv.Version.of_pointer('data.nokv').download('data')");
        repo.ok("push --label v3");
        assertEquals(Map.of("edited", "mine", "replaced", "replacedv2", "added", "addedv2"), team.filesOf("v3"));
    }

    @Test
    void aPushKeepsWhatADownloadHasSkipped() throws Exception {
        commit("v1", "a", "dog/1");
        UserShell colleague = team.cloneOf(repo, "bob");
        Path rules = Files.writeString(colleague.file(".nokvignore"), "dog/\n");
        GitTeam.python(colleague, "nokv.Version.of_pointer('data.nokv').download('data')");
        Files.delete(rules);
        write(colleague.file("data"), "b", "new");
        colleague.run("push").expect(2);
        colleague.ok("pull");
        colleague.ok("push --label v2");
        assertEquals(Set.of("a", "b", "dog/1"), team.filesOf("v2").keySet());
    }
}
