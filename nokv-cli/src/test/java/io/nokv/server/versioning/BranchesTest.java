package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The effects of Git's branches, merges and hooks on a dataset and on its other users. */
@Tag(Tier.SYSTEM)
class BranchesTest {
    private static final String DATASET = "/datasets/data";

    private GitTeam team;
    private UserShell ada;
    private Path top;

    @BeforeEach
    void track(@TempDir Path directory) throws IOException, InterruptedException {
        top = directory;
        team = new GitTeam(top);
        ada = team.newRepository("ada");
        write("a", "one");
        write("labels.csv", "1\n2\n3\n4\n5\n");
        ada.ok("track data --label v1");
        git("add -A; commit -q -m v1");
    }

    @AfterEach
    void close() throws IOException {
        team.close();
    }

    private String git(String commands) throws IOException {
        return Git.run(ada.directory(), commands);
    }

    private String gitOutput(String line) throws IOException {
        return Git.capture(ada.directory(), line).expect(0).err();
    }

    private void write(String path, String text) throws IOException {
        Folders.write(ada.file("data"), path, text);
    }

    private void publish(String label, String path, String text) throws IOException {
        write(path, text);
        ada.ok("push --label " + label);
        git("add -A; commit -q -m " + label);
    }

    private void switchTo(String arguments) throws IOException {
        git("checkout -q " + arguments);
        ada.ok("pull");
    }

    /** Returns the names that a reader of the plain path sees. */
    private String shown() {
        return ada.sql("SELECT string_agg(name, ' ' ORDER BY name) FROM files WHERE path LIKE '" + DATASET + "/%'");
    }

    private String labels() {
        return ada.sql("SELECT string_agg(label, ' ' ORDER BY label) FROM snapshots");
    }

    private UserShell login(UserShell shell, String user) {
        return team.register(shell.with("NOKV_USER", user).with("NOKV_PASSWORD", "password-of-" + user));
    }

    /** Creates the users ada, ben and ci, of whom the last may only read. */
    private void createUsers(String directory) {
        ada.sql("CREATE USER root SUPERUSER PASSWORD 'password-of-root'");
        UserShell root = login(ada, "root");
        for (String user : List.of("ada", "ben", "ci")) {
            root.sql("CREATE USER " + user + " PASSWORD 'password-of-" + user + "'");
            LocalNamespace namespace = team.server.database().namespace();
            namespace.users().grant(user, "default",
                    namespace.stat("default", EntryPath.of(directory), 0).entry().inode(),
                    user.equals("ci") ? Privilege.READ : Privilege.WRITE);
        }
        ada = login(ada, "ada");
        assertEquals("ada", ada.sql("SELECT current_user"));
    }

    private void addRemote() throws IOException {
        Git.run(top, "init -q --bare -b main remote.git");
        git("remote add origin " + top.resolve("remote.git") + "; push -q origin main");
    }

    /** Gives main the file m, and the branch exp the file e. */
    private void diverge() throws IOException {
        git("checkout -q -b exp");
        publish("e1", "e", "exp");
        switchTo("main");
        publish("v2", "m", "main");
    }

    @Test
    void thePathShowsTheDefaultBranch() throws IOException {
        git("checkout -q -b exp");
        publish("e1", "e", "exp");
        assertEquals("a labels.csv", shown());
        team.admin.ok("pull " + DATASET + " copy");
        assertEquals(Set.of("a", "labels.csv"), Folders.read(team.admin.file("copy")).keySet());
        assertEquals("1",
                ada.sql("SELECT count(*) FROM files FOR VERSION AS OF 'e1' WHERE path = '" + DATASET + "/e'"));
        switchTo("main");
        publish("v2", "m", "main");
        git("merge-tree --write-tree main exp");
        assertEquals("a labels.csv m", shown());
        assertEquals("e1 v1 v2", labels());
        switchTo("--detach exp");
        publish("detached", "x", "x");
        assertEquals("a labels.csv m", shown());
        ada.ok("push --advance");
        assertEquals("a e labels.csv x", shown());
        switchTo("main");
        ada.ok("push");
        assertEquals("a labels.csv m", shown());
        // An outdated checkout does not take the path back.
        ada.ok("pull @v1");
        ada.ok("push");
        assertEquals("a labels.csv m", shown());
        ada.ok("pull --latest");
        assertEquals("v2", GitTeam.label(Files.readString(ada.file("data.nokv"))));
    }

    @Test
    void strayEntriesStopOnlyAPushThatWouldDiscardThem() throws IOException {
        createUsers("/datasets");
        Namespace ben = new AccessControl(team.server.database().namespace(), true).as("ben");
        ben.apply(Change.create("default", EntryPath.of(DATASET + "/note"), NewInode.file(0644)), null);
        git("checkout -q -b exp");
        publish("e1", "e", "exp");
        switchTo("main");
        write("m", "main");
        ada.fails(1, "no label holds: data/note", "push");
        ben.apply(Change.create("default", EntryPath.of(DATASET + "/own"), NewInode.directory(0700)), null);
        ben.apply(Change.create("default", EntryPath.of(DATASET + "/own/secret"), NewInode.file(0644)), null);
        ada.fails(1, "own", "push --force");
        ada.ok("push --no-advance --label side");
        assertEquals(Set.of("a", "labels.csv", "m"), filesOf("side"));
        ada.ok("snapshot create " + DATASET + " --fixed --label kept");

        login(ada.cd("../ben"), "ben").ok("rm -r " + DATASET + "/own --url nokv://" + team.server.grpcAddress());
        publish("v2", "n", "next");
        assertEquals("a labels.csv m n", shown());
    }

    private Set<String> filesOf(String label) throws IOException {
        Folders.delete(ada.file("../check"));
        ada.ok("pull " + DATASET + "@" + label + " ../check");
        return Folders.read(ada.file("../check")).keySet();
    }

    @Test
    void oneCommandRevivesTheVersionsOfAllCommits() throws IOException {
        for (int i = 0; i < 300; i++) {
            write("many/" + i, ("file " + i).repeat(300));
        }
        publish("v2", "b", "two");
        publish("secret", "key", "a secret");
        Files.delete(ada.file("data/key"));
        publish("v3", "c", "three");
        ada.ok("snapshot retire " + DATASET + " secret --force");
        team.loseAfterBackup(() -> {
            publish("v4", "d", "four");
            git("checkout -q -b exp");
            publish("e1", "e", "exp");
            switchTo("main");
            publish("v5", "f", "five");
            git("merge -q --no-edit exp");
            ada.ok("pull");
            publish("v6", "g", "six");
        });
        CapturedRun run = ada.ok("push --revive");
        assertContains("skipping " + DATASET + "@secret, which was retired", run.err());
        assertContains("1 created, 0 changed, 0 removed; 3 bytes", run.out());
        assertTrue(labels().matches("e1 merge-\\w+ v1 v2 v3 v4 v5 v6"), labels());
        assertContains("a b c d e f g labels.csv many", shown());
        for (String commit : git("log --format=%H --all --invert-grep --grep=secret").lines().toList()) {
            git("checkout -q " + commit);
            assertFalse(ada.ok("pull").out().contains("local changes"));
        }
        assertEquals("", git("status --porcelain"));
    }

    @Test
    void aReaderTestsAMergeAndLeavesNothing() throws IOException {
        diverge();
        createUsers("/datasets");
        UserShell ci = login(team.cloneOf(ada, "ci"), "ci");
        Git.run(ci.directory(), "merge -q --no-commit origin/exp");
        ci.ok("pull");
        assertEquals(Set.of("a", "e", "labels.csv", "m"), Folders.read(ci.file("data")).keySet());
        Git.run(ci.directory(), "merge --abort");
        ci.ok("pull");
        assertEquals("e1 v1 v2", labels());
        assertEquals("a labels.csv m", shown());
    }

    @Test
    void aColleaguePullsAMergeBeforeAndAfterGitPushPublishesIt() throws IOException {
        addRemote();
        diverge();
        git("merge -q --no-edit exp");
        assertEquals(1, ada.ok("prune").out().lines().count());
        UserShell ben = team.cloneOf(ada, "ben");
        ben.ok("pull");
        assertEquals(Set.of("a", "e", "labels.csv", "m"), Folders.read(ben.file("data")).keySet());
        assertEquals("e1 v1 v2", labels());
        gitOutput("push -q origin main:review");
        String merge = GitTeam.label(Files.readString(ada.file("data.nokv")));
        assertEquals("e1 " + merge + " v1 v2", labels());
        assertEquals("a labels.csv m", shown());
        assertContains(DATASET + " now shows " + merge, gitOutput("push -q origin main"));
        assertEquals("a e labels.csv m", shown());
        assertContains("0 created", ben.ok("pull").out());
        assertEquals("", Git.run(ben.directory(), "status --porcelain"));
    }

    @Test
    void gitPushLeavesNoCommitWithoutItsVersion() throws IOException {
        addRemote();
        team.loseAfterBackup(() -> publish("v2", "b", "two"));
        UserShell ben = team.cloneOf(ada, "ben");
        Git.run(ben.directory(), "remote set-url origin " + top.resolve("remote.git") + "; fetch -q origin");
        ben.run("pull").expect(1);
        assertContains("the server lacks " + DATASET + "@v2",
                Git.capture(ben.directory(), "push origin main").expect(1).err());
        assertContains("published " + DATASET + "@v2", gitOutput("push -q origin main"));
        ben.ok("pull");
        assertEquals("a b labels.csv", shown());
    }

    @Test
    void gitNamesWhatTheDataLacksAndOtherHooksKeepRunning() throws IOException {
        addRemote();
        publish("v2", "b", "two");
        assertContains("data does not have the version that its pointer names; run nokv pull",
                gitOutput("checkout -q HEAD~1"));
        assertEquals("", gitOutput("checkout -q main"));
        write("b", "changed");
        assertContains("this commit lacks the unpublished changes of data/b",
                gitOutput("commit -q --allow-empty -m code"));
        ada.ok("push");
        assertContains("commit data.nokv too", gitOutput("commit -q --allow-empty -m more"));
        Path own = Files.writeString(ada.file(".git/hooks/pre-push"),
                "#!/bin/sh\necho \"own $(basename \"$0\") $1 $(cut -d' ' -f1)\"\n");
        Path other = Files.writeString(ada.file(".git/hooks/post-merge"), "#!/usr/bin/perl\nprint 1;\n");
        assertTrue(own.toFile().setExecutable(true) && other.toFile().setExecutable(true));
        ada.ok("pull");
        git("commit -q -a -m data");
        assertContains("nokv_hook=pre-push", Files.readString(own));
        assertEquals("own pre-push origin refs/heads/main\n", gitOutput("push -q origin main"));
        assertEquals("#!/usr/bin/perl\nprint 1;\n", Files.readString(other));
        git("config nokv.hooks false");
        assertEquals("", gitOutput("checkout -q HEAD~1"));
    }

    @Test
    void aConflictIsResolvedWithTheUsersOwnFile() throws IOException {
        git("checkout -q -b ben");
        write("e", "ben");
        publish("relabelled", "labels.csv", "1\n2\n3\n4\nfive\n");
        switchTo("main");
        Files.delete(ada.file("data/a"));
        publish("dropped", "labels.csv", "2\n3\n4\n5\n");
        assertFalse(Git.succeeds(ada.directory(), "merge -q ben"));
        ada.fails(1, "nokv merge --extract PATH", "merge");
        List<String> files = ada.ok("merge --extract data/labels.csv").out().lines().toList();
        write("labels.csv", gitOutput("merge-file -p " + String.join(" ", files)));
        ada.ok("merge --resolved labels.csv");
        assertEquals("UU data.nokv", git("status --porcelain").strip());
        assertEquals("dropped relabelled v1", labels());
        ada.ok("push --label merged");
        git("commit -q -a --no-edit");
        assertEquals(Map.of("e", "ben", "labels.csv", "2\n3\n4\nfive"), team.filesOf("merged"));
        assertContains("merged      dropped, relabelled", ada.ok("log").out());
    }

    @Test
    void pythonAloneStartsADatasetMergesItAndOpensItWithoutTheServer() throws IOException, InterruptedException {
        UserShell ben = team.newRepository("ben");
        Folders.write(ben.file("set"), "a", "one".repeat(1_000));
        String publish = "nokv.Version.of_pointer('set.nokv').publish('set', label='%s', pointer='set.nokv')";
        String download = "import warnings; warnings.simplefilter('ignore')\n"
                + "nokv.Version.of_pointer('set.nokv', nokv.Client(timeout=%d)).download('%s')";
        GitTeam.python(ben, "nokv.Version.track('set', label='s1')");
        Git.run(ben.directory(), "add -A; commit -q -m s1; checkout -q -b exp");
        assertEquals(".gitattributes\n.gitignore\nnokv.project\nset.nokv",
                Git.run(ben.directory(), "ls-files").strip());
        Folders.write(ben.file("set"), "e", "exp");
        GitTeam.python(ben, publish.formatted("e1"));
        assertEquals("1", ben.sql("SELECT count(*) FROM files WHERE path LIKE '/datasets/set/%'"));
        Git.run(ben.directory(), "commit -q -a -m e1; checkout -q main");
        GitTeam.python(ben, download.formatted(60, "set"));
        Folders.write(ben.file("set"), "m", "main");
        GitTeam.python(ben, publish.formatted("s2"));
        Git.run(ben.directory(), "commit -q -a -m s2");
        assertFalse(Git.succeeds(ben.directory(), "-c merge.nokv.driver=false merge -q exp"));
        assertContains("merged", GitTeam.python(ben,
                "import sys, nokv.__main__; sys.argv[1:] = ['merge']; sys.exit(nokv.__main__.main())"));
        Git.run(ben.directory(), "commit -q --no-edit");
        GitTeam.python(ben, download.formatted(60, "set"));
        Map<String, String> merged = Folders.read(ben.file("set"));
        assertEquals(Set.of("a", "e", "m"), merged.keySet());
        team.whileStopped(() -> {
            try {
                GitTeam.python(ben, download.formatted(1, "../copy"));
                assertEquals(merged, Folders.read(ben.file("../copy")));
                Git.run(ben.directory(), "checkout -q exp");
                GitTeam.python(ben, download.formatted(1, "set"));
                assertEquals(Set.of("a", "e"), Folders.read(ben.file("set")).keySet());
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        });
        // The command continues with the state that the package has written.
        Folders.write(ben.file("set"), "j", "java");
        assertContains("1 created, 0 changed, 0 removed", ben.ok("push").out());
    }

    @Test
    void theDefaultDatasetIsInsideTheGrantOfItsUser() throws IOException {
        ada.sql("INSERT INTO files (path, type) VALUES ('/shared', 'DIRECTORY')");
        createUsers("/shared");
        Folders.write(ada.file("images"), "cat", "cat");
        assertContains("names /shared/images@", ada.ok("track images").out());
    }
}
