package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.load.directory.Exclusion;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.follow.FollowedFactsTest.Way;
import io.nokv.testing.Await;
import io.nokv.testing.CapturedLog;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for identities, exclusions and mount points, which imports and followers share. */
@Tag(Tier.SYSTEM)
class SharedRulesTest {
    private static final String ARCHIVE = "mkdir -p archive/2027/q1; mv current archive/2027/q1/ada; mkdir current; touch current/secret";

    @TempDir
    private Path directory;
    private FollowedTree tree;

    @BeforeEach
    void open() throws IOException {
        tree = new FollowedTree(directory);
        assumeTrue(!tree.shell("stat -c %W .").strip().equals("0"), "the file system has no birth times");
    }

    @AfterEach
    void close() {
        tree.close();
    }

    private void index(Way way, String script) {
        tree.shell(script);
        if (way == Way.IMPORT) {
            tree.runImport();
        } else {
            tree.follow(way == Way.EVENTS ? Watching.INOTIFY : Watching.NONE);
        }
    }

    private void change(Way way, String script) {
        tree.shell(script);
        if (way == Way.IMPORT) {
            ImportReport report = tree.runImport();
            assertTrue(report.complete(), report::toString);
        } else {
            tree.catchUp(way == Way.COMPARISON);
        }
        assertEquals(tree.shell("find . -mindepth 1 -printf '%P\\n'").lines().sorted().toList(),
                List.copyOf(tree.items().keySet()), script);
    }

    @ParameterizedTest
    @EnumSource
    void aGrantFollowsItsDirectory(Way way) {
        index(way, "mkdir -p current other/x; touch current/own");
        long granted = tree.grant("current");
        tree.labelAll("current/own");
        AtomicBoolean wasExposed = new AtomicBoolean();
        tree.afterEachTransaction = () -> wasExposed.compareAndSet(false,
                tree.namespace.readDir(MOUNT, granted, null, 10, 0).items().size() > 1);
        for (List<String> move : List.of(List.of(ARCHIVE, "archive/2027/q1/ada"),
                List.of("rm -r other; mv archive/2027/q1 other", "other/ada"),
                List.of("mv other/ada t; mkdir other/ada; mv t other/ada/old", "other/ada/old"),
                List.of("mkdir -p z/z; mv other/ada z/z; ln -s ../z other/ada", "z/z/ada/old"),
                List.of("rm -r current; mv z/z/ada/old current", "current"))) {
            change(way, move.getFirst());
            assertEquals(granted, tree.stat(move.getLast()).inode(), move::toString);
            assertEquals(Map.of(move.getLast() + "/own", "current/own"), tree.labels());
        }
        assertFalse(wasExposed.get());
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT", "COMPARISON"})
    void grantsFollowACycleAndStayIfTheirDirectoryIsGone(Way way) {
        index(way, "mkdir a b c rebuilt deleted; touch -d 2020-01-01 rebuilt");
        List<Long> granted = Stream.of("a", "b", "c", "rebuilt").map(tree::grant).toList();
        tree.grant("deleted");
        change(way, "mv c t; mv b c; mv a b; mv t a; cp -a rebuilt new; mv -T new rebuilt; rmdir deleted");
        assertTrue(tree.notices.toString().contains("rebuilt was replaced"));
        assertEquals(granted, Stream.of("b", "c", "a", "rebuilt").map(path -> tree.stat(path).inode()).toList());
    }

    @Test
    void anInterruptedMoveOfAGrantIsCompleted() {
        index(Way.IMPORT, "mkdir current; touch current/own");
        long granted = tree.grant("current");
        String path = "current";
        boolean isInterrupted = true;
        for (int commits = 0; isInterrupted; commits++) {
            tree.shell("mv " + path + " t; mkdir " + path + "; mv t " + path + "/d");
            path += "/d";
            tree.remainingTransactions.set(commits);
            try {
                tree.runImport();
                isInterrupted = false;
            } catch (CancellationException _) {
                tree.remainingTransactions.set(Long.MAX_VALUE);
                if (commits % 2 == 0) {
                    tree.follow(Watching.NONE);
                    tree.stop();
                }
                change(Way.IMPORT, "true");
            }
            assertEquals(granted, tree.stat(path).inode(), "after " + commits + " transactions");
        }
    }

    @Test
    void anImportThatMayNotDeleteGivesAMovedGrantToTheNewEntry() {
        index(Way.IMPORT, "mkdir current");
        tree.grant("current");
        tree.shell(ARCHIVE);
        assertTrue(tree.runImport(false).complete());
        assertTrue(tree.items().containsKey("current/secret"));
        assertEquals(Set.of(tree.stat("archive/2027/q1/ada").inode()), tree.granted());
    }

    @Test
    void aGrantedDirectoryThatMovesTakesItsStoredBytesAlong() {
        index(Way.IMPORT, "mkdir current; touch current/f");
        long granted = tree.grant("current");
        tree.push(granted, "pushed");
        tree.shell("mv current new");
        tree.runImport();
        assertEquals(Set.of("new", "new/f", "new/pushed"), tree.items().keySet());
        assertEquals(granted, tree.stat("new").inode());
    }

    @Test
    void anImportThatMayNotDeleteReusesAnEntryWithoutGrants() {
        index(Way.IMPORT, "mkdir current");
        tree.namespace.setQuota(MOUNT, tree.stat("current").inode(), 0, 100);
        tree.shell(ARCHIVE);
        assertEquals(List.of(), tree.runImport(false).warnings());
        assertTrue(tree.items().containsKey("current/secret"));
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT", "COMPARISON"})
    void aStaleEntryDoesNotEvictTheGrantOfTheNewPath(Way way) {
        index(Way.IMPORT, "mkdir old");
        tree.grant("old");
        tree.shell("mv old new");
        tree.runImport(false);
        long granted = tree.grant("new");
        index(way, "true");
        assertTrue(tree.notices.toString().contains("snapshots of old are dropped"));
        assertEquals(Set.of("new"), tree.items().keySet());
        assertEquals(granted, tree.stat("new").inode());
    }

    @Test
    void aSlowCallIsAwaitedAtTheNextAttempt() {
        tree.shell("mkdir d; touch d/slow");
        tree.hangMillis = 500;
        tree.slowName = "slow";
        tree.start(Watching.NONE);
        Await.until("the second attempt", () -> tree.items().containsKey("d/slow"));
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void aNewlyExcludedEntryIsDeleted(Way way) {
        index(Way.IMPORT, "mkdir d.tmp; touch core.tmp kept d.tmp/f");
        tree.excluded = Set.of(Exclusion.ofPattern("*.tmp"));
        index(way, "true");
        assertEquals(Set.of("kept"), tree.items().keySet());
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT", "COMPARISON"})
    void aGrantDoesNotPassToTheVolumeOfAnotherOwner(Way way) {
        assumeTrue(tree.run(
                "mkdir disk ../a ../b ../c; touch ../a/f ../b/g ../c/secret; chown 4711 ../c && mount --bind ../a disk") == 0,
                "mounting needs root");
        try {
            index(way, "true");
            long granted = tree.grant("disk");
            change(way, "umount -l disk; mount --bind ../b disk");
            assertEquals(Set.of(granted), tree.granted());
            change(way, "umount -l disk; mount --bind ../c disk");
            assertEquals(Set.of(), tree.granted());
        } finally {
            tree.stop();
            tree.shell("umount -l disk");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMountPointMovesWithItsParent(Way way) {
        assumeTrue(tree.run("mkdir -p run/data; mount -t tmpfs tmpfs run/data") == 0, "mounting needs root");
        try {
            index(way, "touch run/data/old");
            change(way, "mv run run.old; mkdir -p run/data; touch run/data/f");
            change(way, "mkdir -p z/z/z; mv run.old z/z/z/run; mkdir -p run.old/data; touch run.old/data/f");
        } finally {
            tree.stop();
            tree.shell("umount -l run/data || umount -l run.old/data || umount -l z/z/z/run/data");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rm d/b", "rm -r d", "touch new; mv new d/b"})
    void aWriteThroughANameThatIsGoneReachesTheOthers(String removal) {
        index(Way.COMPARISON, "mkdir d; touch a; ln a d/b");
        tree.shell("echo x >> d/b; " + removal);
        tree.hints.add("d/b", false);
        tree.catchUp(false);
        assertEquals(2, tree.stat("a").size());
    }

    @Test
    void aBtrfsSubvolumeIsNoMountPoint() {
        assumeTrue(tree.run("truncate -s 128M ../image; mkfs.btrfs -q ../image; mount -o loop ../image .") == 0,
                "needs root and btrfs-progs");
        try {
            index(Way.IMPORT, "btrfs subvolume create v; touch v/old");
            change(Way.IMPORT, "btrfs subvolume delete v; mkdir v; touch v/new");
        } finally {
            tree.shell("umount -l " + tree.top);
        }
    }

    @Test
    void aFirstComparisonKeepsItsBudgetOfGets() {
        tree.shell("mkdir -p d{1..5}/{1..100}; touch d{1..5}/{1..100}/f{1..10}");
        tree.batch = 1_000;
        tree.start(Watching.INOTIFY);
        // Polling the database all along would add gets in proportion to the time.
        Await.until("the last slice", () -> tree.statusCalls.get() >= 5_500);
        tree.catchUp(false);
        long gets = ((KvTxnRunner) tree.database.runner).kv().engine().stats().reads().gets();
        System.out.println("gets for 5000 files: " + gets);
        assertTrue(gets <= 0.5 * 5_000, gets + " gets");
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT", "COMPARISON"})
    void aGrantDoesNotPassToTheDirectoryOfAnotherOwner(Way way) {
        assumeTrue(tree.run("mkdir home limited ../next; touch ../next/secret; chown 4711 ../next") == 0, "needs root");
        index(way, "touch -d 2020-01-01 home ../next");
        long granted = tree.grant("home");
        tree.namespace.setQuota(MOUNT, tree.stat("limited").inode(), 0, 100);
        change(way, "mv limited ..; cp -a ../next limited");
        change(way, "mv home ..; mv ../next home");
        assertEquals(Set.of(), tree.granted());
        // A restore sets the owner last.
        change(way, "chown --reference ../home home");
        assertEquals(granted, tree.stat("home").inode());
        assertEquals(Set.of(granted), tree.granted());
    }

    @ParameterizedTest
    @EnumSource
    void entriesThatMoveIntoAnExclusionAreDeleted(Way way) {
        tree.excluded = Set.of(Exclusion.ofPattern("/done/*/*.key"), Exclusion.ofPattern("/done/*/cache/"));
        index(way, "mkdir -p done {a,b}/cache; touch {a,b}/{f,x.key,cache/f}");
        tree.grant("a");
        tree.shell("mv a b done");
        if (way == Way.IMPORT) {
            tree.runImport();
        } else {
            tree.catchUp(way == Way.COMPARISON);
        }
        assertEquals(Set.of("done", "done/a", "done/a/f", "done/b", "done/b/f"), tree.items().keySet());
    }

    @Test
    void aDirectoryWithTwoPathsIsCurrentAtBoth() {
        index(Way.EVENTS, "mkdir a b");
        assumeTrue(tree.run("mount --bind a b") == 0, "mounting needs root");
        try {
            tree.catchUp(true);
            change(Way.EVENTS, "touch a/f");
        } finally {
            tree.shell("umount -l b; rmdir b");
        }
        change(Way.EVENTS, "touch a/g");
        change(Way.EVENTS, "touch a/h");
    }

    @ParameterizedTest
    @CsvSource({"IMPORT, root", "IMPORT, writer", "IMPORT, posix", "COMPARISON, root", "COMPARISON, writer"})
    void aGrantDoesNotPassToANewDirectoryOfTheSameOwner(Way way, String user) {
        // The importer with a uid must own the entries.
        assumeTrue(tree.run("mkdir current limited; chown -R 4711:4711 .") == 0, "needs root");
        tree.runImport();
        tree.grant("current");
        tree.namespace.setQuota(MOUNT, tree.stat("limited").inode(), 0, 100);
        var users = tree.database.namespace().users();
        for (String name : List.of("writer", "posix")) {
            users.create(name, null, false);
            users.grant(name, MOUNT, FollowedTree.ROOT, Privilege.WRITE);
        }
        users.setIdentity("posix", new Identity(4711, 4711, Set.of(), 0));
        tree.importer = new AccessControl(tree.database.namespace(), false).as(user);
        index(way, "true");
        change(way, "mv limited ..; mkdir limited; touch limited/f; chown -R 4711:4711 limited");

        tree.shell("mv current ..; mkdir current; touch current/secret; chown -R 4711:4711 current");
        change(way, "true");
        assertEquals(Set.of(), tree.granted());
    }

    @Test
    void anUnrecordedImportStopsAtAReplacedGrant() {
        index(Way.IMPORT, "mkdir -p part/current");
        long granted = tree.grant("part/current");
        tree.importAsUserOf("part");
        tree.shell("mv part/current ..; mkdir part/current; touch part/current/secret");
        String warnings = tree.runImport().warnings().toString();
        assertTrue(warnings.contains("revoke"), warnings);
        assertFalse(tree.items().containsKey("part/current/secret"));
        tree.database.namespace().users().grant("ada", MOUNT, granted, null);
        change(Way.IMPORT, "true");
    }

    @Test
    void anUnrecordedImportThatMayNotDeleteLeavesAMovedGrantAlone() {
        index(Way.IMPORT, "mkdir -p part/current");
        tree.grant("part/current");
        tree.importAsUserOf("part");
        tree.shell("cd part; " + ARCHIVE);
        assertTrue(tree.runImport(false).warnings().toString().contains("--no-delete"));
        assertFalse(tree.items().containsKey("part/current/secret"));
    }

    @Test
    void anUnrecordedImportReplacesNoLabelledEntry() {
        index(Way.IMPORT, "mkdir part; touch part/f");
        tree.labelAll("part/f");
        tree.importAsUserOf("part");
        tree.shell("cd part; mv f g; mkdir f");
        NamespaceException error = assertThrows(NamespaceException.class, tree::runImport);
        assertTrue(error.getMessage().contains("requires write access to the whole target"), error::getMessage);
        assertEquals(Map.of("part/f", "part/f"), tree.labels());
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT", "COMPARISON"})
    void aRestoredTreeKeepsItsGrants(Way way) {
        index(way, "mkdir -p p/ada; touch p/ada/f; touch -d '2020-01-01 00:00:00.5' p/ada p");
        List<Long> granted = Stream.of("p", "p/ada").map(tree::grant).toList();
        for (String restore : List.of("mv p ../old; cp -a ../old p", "tar cf ../p.tar p; rm -r p; tar xf ../p.tar")) {
            change(way, restore);
            assertEquals(granted, List.of(tree.stat("p").inode(), tree.stat("p/ada").inode()), restore);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT", "COMPARISON"})
    void twoEntriesOfADirectoryKeepTheirObjectsWhileBothPathsExist(Way way) {
        index(Way.IMPORT, "mkdir old");
        long limited = tree.stat("old").inode();
        tree.namespace.setQuota(MOUNT, limited, 0, 100);
        tree.shell("mv old new");
        tree.runImport(false);
        long granted = tree.grant("new");
        index(way, "mkdir old");
        assertEquals(List.of(limited, granted), List.of(tree.stat("old").inode(), tree.stat("new").inode()));
    }

    @Test
    void aClampedTimeIsReported() {
        assumeTrue(tree.shell("touch now; touch -d 2300-06-01 late; date -r late +%Y").strip().equals("2300"),
                "the file system clamps times");
        ImportReport report = tree.runImport();
        assertTrue(report.complete() && report.warnings().toString().contains("late has a time outside"),
                report::toString);
        try (CapturedLog log = new CapturedLog("io.nokv.load.directory.MirrorWriter")) {
            index(Way.COMPARISON, "true");
            tree.catchUp(true);
            assertEquals(report.warnings().size(), log.messages().size());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDeletedTreeDoesNotCountInTheLinksOfOtherFiles(Way way) {
        index(way, "mkdir -p old/d; touch old/d/f; ln old/d/f old/g; cp -al old new");
        tree.labelAll("new/g");
        change(way, "rm -r old");
        assertEquals(2, tree.stat("new/g").linkCount());
        assertEquals(Map.of("new/d/f", "new/g", "new/g", "new/g"), tree.labels());
    }

    @ParameterizedTest
    @ValueSource(strings = {"'.', os.O_TMPFILE", "'first', os.O_APPEND"})
    void aWriteThroughALostNameReachesTheRemainingOne(String opened) throws IOException {
        index(Way.EVENTS, "mkdir d; touch d/first");
        Process writer = new ProcessBuilder("python3", "-uc", """
                import os
                file = os.open(%s | os.O_WRONLY)
                os.link(f'/proc/self/fd/{file}', 'second', dst_dir_fd=os.open('.', 0))
                os.unlink('first')
                print('linked')
                print(os.write(file, input().encode()))
                """.formatted(opened)).directory(tree.top.resolve("d").toFile()).redirectErrorStream(true).start();
        try {
            assertEquals("linked", writer.inputReader().readLine());
            tree.catchUp(false);
            tree.shell("mv d e");
            tree.catchUp(false);
            writer.outputWriter().append("abc").close();
            assertEquals("3", writer.inputReader().readLine());
            tree.catchUp(false);
            assertEquals(3, tree.stat("e/second").size());
        } finally {
            writer.destroyForcibly();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void labelsWaitForAFileInAnUnreadableDirectory(boolean hasEvents) {
        index(Way.COMPARISON, "touch f deleted");
        tree.labelAll("f", "deleted");
        tree.deniedName = "hidden";
        tree.shell("mkdir stage; mv f stage/hidden; rm deleted");
        if (hasEvents) {
            tree.hints.add("stage", true);
            tree.hints.add("f", false);
            tree.catchUp(false);
        }
        tree.catchUp(true);
        tree.catchUp(true);
        assertEquals(Map.of(), tree.labels());
        tree.deniedName = "";
        change(Way.COMPARISON, "true");
        assertEquals(Map.of("stage/hidden", "f"), tree.labels());
    }

    @Test
    void aSecondCopyOfATemplateKeepsTheGrantWithAWarning() {
        index(Way.IMPORT, "mkdir -p ../template/out; touch -d 2020-01-01 ../template; cp -a ../template current");
        long granted = tree.grant("current");
        change(Way.IMPORT, "mv current ..; cp -a ../template current; touch current/out/next");
        assertTrue(tree.notices.toString().contains("current was replaced; its grants"));
        assertEquals(granted, tree.stat("current").inode());
    }
}
