package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static io.nokv.server.versioning.Folders.large;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.server.cli.UserShell;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The versions of a tracked folder on several Git branches: their pushes, merges, parents and retirement. */
@Tag(Tier.SYSTEM)
class VersionHistoryTest {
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

    /** Returns the parents and the state of each version. */
    private static Map<String, String> log(UserShell shell) throws IOException {
        Map<String, String> versions = new TreeMap<>();
        JsonMapper.builder().build().readTree(shell.ok("log --json").out()).forEach(row -> versions.put(
                row.get("label").asText(),
                row.get("parents").toString().replace("\"", "") + " " + row.get("state").asText()));
        return versions;
    }

    private List<String> unneeded() {
        return repo.ok("prune").out().lines().skip(1).map(row -> row.split(" +", -1)[1]).toList();
    }

    @Test
    void neitherAnUnmergedBranchNorARevertedFileEntersAPush() throws IOException {
        commit("v1", "a", large("a"));
        git("checkout -q -b experiment");
        Files.delete(data.resolve("a"));
        write(data, "exp", "exp");
        repo.ok("push --replace --label exp");
        git("commit -q -a -m exp");
        checkOut("main");
        commit("v2", "fix", "fix");
        assertEquals(Set.of("a", "fix"), team.filesOf("v2").keySet());
        git("revert --no-edit v2");
        repo.ok("pull");
        commit("v3", "next", "next");
        assertEquals(Set.of("a", "next"), team.filesOf("v3").keySet());
        assertEquals(Map.of("v1", "[] kept", "exp", "[v1] kept", "v2", "[v1] kept", "v3", "[v1] current"), log(repo));
    }

    @Test
    void gitMergesTwoBranchesAndAConflictWaitsForAWinner() throws IOException {
        commit("v1", "a", "one");
        git("checkout -q -b topic");
        commit("side", "b", "theirs");
        checkOut("main");
        commit("v2", "c", "ours");
        git("merge -q --no-edit topic");
        repo.ok("pull");
        assertEquals(Map.of("a", "one", "b", "theirs", "c", "ours"), read(data));
        repo.ok("push");
        assertTrue(log(repo).containsValue("[v2,side] current"));

        commit("v3", "a", "ours");
        checkOut("-b other side");
        write(data, "d", "theirs");
        commit("theirs", "a", "theirs");
        checkOut("main");
        assertFalse(Git.succeeds(repo.directory(), "merge --no-edit other"));
        assertContains("v3 and theirs conflict at a;", team.driverErrors.getFirst());
        repo.fails(1, "resolve it with nokv merge", "pull");
        repo.fails(1, "conflict at a;", "merge");
        repo.ok("merge --winner ours");
        git("commit -q --no-edit");
        repo.ok("pull");
        assertEquals(Map.of("a", "ours", "b", "theirs", "c", "ours", "d", "theirs"), read(data));
    }

    @Test
    void aMergeCreatesItsLabelAlsoIfOneSideHasAllChanges() throws IOException {
        commit("v1", "a", "one");
        commit("side", "b", "two");
        repo.ok("pull @v1");
        repo.ok("merge side --label release");
        repo.ok("merge v1 --label again");
        repo.ok("merge side");
        assertEquals(Map.of("a", "one", "b", "two"), team.filesOf("release"));
        assertEquals(Map.of("v1", "[] kept", "side", "[v1] kept", "release", "[side] kept", "again",
                "[release] current"), log(repo));
    }

    @Test
    void aMergeRecreatesAPrivateDirectoryAsPrivate() throws IOException {
        commit("v1", "a", "one");
        Files.createDirectory(data.resolve("private"), FolderWriter.permissions(0700));
        // Only a folder without shared files can publish a private directory.
        Files.createFile(data.resolve("private/b"), FolderWriter.permissions(0600));
        Files.setAttribute(data.resolve("a"), "unix:mode", 0600);
        commit("side", "private/b", "secret");
        repo.ok("pull @v1");
        commit("v2", "c", "ours");
        repo.ok("merge side");
        assertEquals(0700, team.server.database().namespace()
                .lookupPath("default", "/datasets/data/private".getBytes(UTF_8), true, 0).attributes().mode());
    }

    @Test
    void aPushKeepsChangesThatNoLabelHolds() throws IOException {
        write(data, "b", "two");
        commit("v1", "a", "one");
        commit("v2", "c", "three");
        repo.ok("snapshot rollback /datasets/data v1");
        commit("v3", "d", "after a rollback");
        repo.ok("rm /datasets/data/b");
        write(data, "a", "changed");
        repo.fails(1, "has changes that no label holds: data/b", "push");
        repo.ok("snapshot create /datasets/data --fixed --label direct");
        repo.ok("push --label v4");
        repo.ok("merge direct");
        repo.ok("pull");
        assertEquals(Map.of("a", "changed", "c", "three", "d", "after a rollback"), read(data));
        repo.ok("rm /datasets/data/c");
        write(data, "e", "five");
        repo.ok("push --force --label v5");
        assertEquals(read(data), team.filesOf("v5"));
    }

    @Test
    void aPushKeepsTheUnlabelledAttributesOfAnotherBranchsEntries() throws IOException {
        commit("v1", "a", "one");
        write(data, "untouched", "three");
        commit("side", "pii/b", "two");
        Namespace namespace = team.server.database().namespace();
        long file = namespace.stat("default", EntryPath.of("/datasets/data/pii/b"), 0).entry().inode();
        namespace.apply(new Mutation.SetXattr("default", file, XattrName.of("user.class"), "cat".getBytes(UTF_8),
                Mutation.XattrMode.ANY), null);
        repo.ok("chmod 700 /datasets/data/pii");
        repo.ok("pull @v1");
        write(data, "c", "four");
        repo.fails(1, "no label holds: data/pii, data/pii/b;", "push");
        repo.ok("snapshot create /datasets/data --fixed --label direct");
        long directory = namespace.stat("default", EntryPath.of("/datasets/data/pii"), 0).entry().inode();
        namespace.setQuota("default", directory, 1_000, 0);
        repo.fails(1, "other attached objects: pii;", "push");
        namespace.setQuota("default", directory, 0, 0);
        repo.ok("push");
    }

    @Test
    void theAdviceForUnlabelledChangesBringsNoOtherBranchAlong() throws IOException {
        commit("v1", "a", "one");
        commit("experiment", "exp", "unmerged");
        repo.ok("pull @v1");
        repo.run("sql", "-e", "INSERT INTO files (path, type) VALUES ('/datasets/data/note', 'DIRECTORY')").expect(0);
        write(data, "fix", "two");
        repo.fails(1, "nokv merge LABEL --base experiment can add", "push");
        repo.ok("snapshot create /datasets/data --fixed --label direct");
        repo.ok("push --label v2");
        repo.ok("merge direct --base experiment");
        repo.ok("pull");
        assertEquals(List.of(true, true, false),
                Stream.of("fix", "note", "exp").map(name -> Files.exists(data.resolve(name))).toList());
    }

    @Test
    void aPrivateDirectoryStaysPrivateWhenItsBranchPushesAgain() throws IOException {
        commit("old", "a", "one");
        commit("v1", "pii/b", "two");
        repo.ok("chmod 700 /datasets/data/pii");
        commit("v2", "pii/c", "three");
        UserShell other = team.cloneOf(repo, "ben");
        other.ok("pull @old");
        write(other.file("data"), "d", "four");
        other.ok("push --label branch");
        commit("v3", "e", "five");
        assertEquals(0700, team.server.database().namespace().stat("default", EntryPath.of("/datasets/data/pii"), 0)
                .entry().attributes().mode());
    }

    @Test
    void aPullKeepsAMoveAndADeletion() throws IOException {
        write(data, "train/y", "two");
        write(data, "z", "three");
        commit("v1", "train/x", "one");
        Files.move(data.resolve("train/x"), Files.createDirectory(data.resolve("test")).resolve("x"));
        Files.delete(data.resolve("z"));
        repo.ok("pull");
        assertEquals(Map.of("test/x", "one", "train/y", "two"), read(data));
    }

    @Test
    void theRepositorysIgnoreRulesAlsoApplyToAnotherDataset() throws IOException {
        write(repo.directory(), ".nokvignore", "*.env\n");
        write(data, "secret.env", "private");
        commit("v1", "a", "one");
        repo.ok("push data /shared/x --label a --state ../state");
        team.admin.ok("pull /shared/x@a check");
        assertEquals(Map.of("a", "one"), read(team.admin.file("check")));
    }

    @Test
    void theHistorySurvivesRetiredLabelsARollbackAndARestore() throws IOException {
        commit("v1", "a", "one");
        commit("fork", "b", "two");
        commit("between", "c", "three");
        commit("left", "d", "four");
        repo.ok("pull @fork");
        Files.delete(data.resolve("b"));
        repo.ok("push --label right");
        repo.ok("snapshot retire /datasets/data between --force");
        repo.ok("snapshot rollback /datasets/data v1");
        Map<String, String> history = Map.of("v1", "[] kept", "fork", "[v1] kept", "between", "[fork] retired", "left",
                "[between] kept", "right", "[fork] current");
        assertEquals(history, log(repo));

        team.admin.ok("backup ./backup");
        UserShell restored = team.admin.cd("../restored");
        restored.ok("restore " + team.admin.file("backup") + " --data ./nokv-data");
        assertEquals(history, log(repo.with("NOKV_DATA", restored.file("nokv-data").toString())));

        repo.ok("snapshot retire /datasets/data fork --force");
        repo.fails(1, "the common ancestor fork of right and left was retired", "merge left");
        repo.ok("merge left --base v1");
    }

    @Test
    @Tag(Tier.SLOW)
    void aLongHistoryStaysWithinTheLimitsOfAttributes() throws IOException {
        commit("v1", "a", "one");
        Namespace namespace = team.server.database().namespace();
        try (MountContents contents = MountContents.open(namespace, "default", ContentOptions.DEFAULT)) {
            Dataset dataset = new Dataset(contents, EntryPath.of("/datasets/data"));
            for (int i = 0; i < 800; i++) {
                // Each byte of these names takes three in the archive.
                SnapshotInfo label = dataset.label(new CommitLabel(i + "?".repeat(250), "", ""));
                if (i % 100 == 99) {
                    dataset.history().archive(List.of(label.readVersion()))
                            .forEach(step -> namespace.apply(step, null));
                }
            }
            List<Xattr> archive = namespace.listXattrs("default", dataset.find(0), 0);
            assertEquals(16, archive.size());
            assertEquals(List.of(), dataset.history().archive(List.of(dataset.versions().getFirst().readVersion())));
            assertEquals(801, dataset.history().nodes().size());
        }
    }

    @Test
    void pruneRejectsACloneThatFetchesOnlySomeBranches() throws IOException {
        commit("v1", "a", "one");
        git("checkout -q -b topic");
        commit("side", "b", "two");
        checkOut("main");
        commit("v2", "c", "three");
        Git.run(repo.file(".."), "clone -q --depth 1 file://" + repo.directory() + " shallow");
        UserShell clone = repo.cd("../shallow");
        Git.run(clone.directory(), "fetch -q --unshallow");
        clone.fails(1, "only some branches of origin", "prune --retire side");
        Git.run(clone.directory(), "remote set-branches origin *; fetch -q origin");
        clone.fails(1, "side is needed", "prune --retire side");
    }

    @Test
    void pruneStopsAtAPointerThatAFilterHasStored() throws IOException {
        commit("v1", "a", "one");
        write(data, "b", "two");
        repo.ok("push --label filtered");
        String pointer = Files.readString(repo.file("data.nokv"));
        write(repo.directory(), "data.nokv", "version https://git-lfs.github.com/spec/v1\noid sha256:" + "0".repeat(64)
                + "\nsize " + pointer.length() + "\n");
        git("commit -q -a -m filtered");
        write(repo.directory(), "data.nokv", pointer);
        commit("v3", "c", "three");

        repo.fails(1, "cannot read the pointer data.nokv", "prune --retire filtered");
        assertContains("filtered", repo.ok("prune --skip data.nokv").out());
    }

    @Test
    void pruneKeepsThePointerThatAStoppedRebaseOrMergeHasStashed() throws IOException {
        commit("v1", "a", "one");
        for (String branch : List.of("left", "right")) {
            write(repo.directory(), "code", branch);
            git("checkout -q -b " + branch + " v1; add code; commit -q -m code");
            git("checkout -q v1");
        }
        git("checkout -q right");
        repo.ok("push --label stashed");
        repo.ok("snapshot create /datasets/data --fixed --label newest");
        for (String command : List.of("rebase", "merge")) {
            assertFalse(Git.succeeds(repo.directory(), command + " --autostash left"));
            assertEquals(List.of(), unneeded());
            git(command + " --abort");
        }
    }

    @Test
    void pruneKeepsWhatGitOrAMergeNeeds() throws IOException {
        commit("v1", "a", "one");
        for (String label : List.of("tried", "fork", "stashed", "stashed-later", "staged", "elsewhere", "dropped",
                "last")) {
            write(data, label, label);
            repo.ok("push --label " + label);
            if (label.startsWith("stashed")) {
                git("stash -q");
                repo.ok("pull @fork");
            } else if (label.equals("staged")) {
                git("add data.nokv");
            } else if (label.equals("elsewhere")) {
                git("worktree add -q --detach ../second");
                Files.copy(repo.file("data.nokv"), repo.file("../second/data.nokv"),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
        repo.ok("pull @v1");
        assertEquals(List.of("dropped", "tried"), unneeded());
        assertContains("\"bytes\":8,", repo.ok("prune --json").out());
        repo.fails(1, "fork is needed", "prune --retire tried --retire fork");
        assertEquals(List.of("dropped", "tried"), unneeded());
        repo.ok("prune --retire tried");
        assertEquals(List.of("dropped"), unneeded());
        Git.run(repo.file(".."), "clone -q --depth 1 file://" + repo.directory() + " shallow");
        repo.cd("../shallow").fails(1, "shallow clone", "prune");
    }
}
