package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static io.nokv.load.follow.FollowedTree.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.posix.Posix;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The facts that imports and followers store, and the labels that follow their files. */
@Tag(Tier.SYSTEM)
class FollowedFactsTest {
    /** The ways in which changes reach the index. */
    enum Way {
        IMPORT, COMPARISON, EVENTS
    }

    @TempDir
    private Path directory;
    private FollowedTree tree;

    @BeforeEach
    void open() throws IOException {
        tree = new FollowedTree(directory);
    }

    @AfterEach
    void close() {
        tree.close();
    }

    private void index(Way way, String script) {
        tree.shell(script);
        if (way == Way.EVENTS) {
            tree.follow(Watching.INOTIFY);
        } else {
            tree.runImport();
        }
    }

    private void change(Way way, String script) {
        tree.shell(script);
        switch (way) {
            case IMPORT -> tree.runImport();
            case EVENTS -> tree.catchUp(false);
            case COMPARISON -> {
                tree.follow(Watching.INOTIFY);
                tree.stop();
            }
        }
    }

    private void assumeBirthTimes() {
        assumeTrue(!tree.shell("stat -c %W .").strip().equals("0"), "the file system has no birth times");
    }

    private void replaceFacts(UnaryOperator<SourceFacts> change) {
        tree.items().values().forEach(item -> tree.namespace.apply(
                Mutation.SetAttr.refresh(MOUNT, item.entry().inode(), null,
                        change.apply(item.entry().attributes().facts())),
                null));
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT", "COMPARISON"})
    void aReadUpdatesTheAccessTimeAndNothingElse(Way way) {
        index(way, "echo 1 > used; echo 2 > unused; sync used unused; touch -a -d '400 days ago' used unused");
        // The first comparison of a follower adds the entries to the identity map.
        change(way, "true");
        Attributes used = tree.stat("used");
        Attributes unused = tree.stat("unused");
        tree.shell("cat used");
        long atime = Long.parseLong(tree.shell("stat -c %X used").strip());
        assumeTrue(atime > TimeUnit.NANOSECONDS.toSeconds(used.atimeNs()), "the file system has no access times");
        try (Namespace.Watch watch = tree.namespace.watchSubtree(MOUNT, ROOT, 0)) {
            change(way, "true");
            assertEquals(atime, TimeUnit.NANOSECONDS.toSeconds(tree.stat("used").atimeNs()));
            assertEquals(List.of(used.ctimeNs(), used.version()),
                    List.of(tree.stat("used").ctimeNs(), tree.stat("used").version()));
            assertEquals(unused, tree.stat("unused"));
            tree.label("unused", "marker");
            assertEquals(unused.inode(), watch.next(10_000).inode());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSparseFileCountsItsAllocatedBytesAndOwnersHaveNames(Way way) {
        index(way, "mkdir d; echo data > d/image");
        change(way, "truncate -s 1G d/image; ln d/image link; head -c 10000 /dev/urandom > full; sync full d/image");
        SourceFacts facts = tree.stat("d/image").facts();
        assertEquals(tree.shell("find d/image -printf '%b %i'"), facts.allocatedBytes() / 512 + " " + facts.inode());
        assertEquals(tree.shell("stat --printf '%U:%G' d/image").replace("UNKNOWN", ""),
                facts.ownerName() + ":" + facts.groupName());
        if (way == Way.EVENTS) {
            tree.catchUp(true);
        }
        DiskUsage usage = tree.namespace.du(MOUNT, ROOT, 0);
        assertEquals(tree.shell("du -sB1 . | cut -f1").strip(), Long.toString(usage.allocatedBytes()));
        assertTrue(usage.bytes() > 1 << 30 && usage.allocatedBytes() < 1 << 20, usage::toString);
    }

    @ParameterizedTest
    @EnumSource
    void aLabelDoesNotMoveToAnotherFileWithTheSameAttributes(Way way) {
        index(way, "mkdir v1 ../v2; echo 1 > v1/a.bin; cp -p v1/a.bin ../v2/b.bin");
        tree.labelAll("v1/a.bin");
        change(way, "mv ../v2 .; rm v1/a.bin");
        assertEquals(Map.of(), tree.labels());
    }

    @ParameterizedTest
    @EnumSource
    void labelsSurviveTheSavesOfEditors(Way way) {
        index(way, "touch vim emacs sed slow");
        tree.labelAll("vim", "emacs", "sed", "slow");
        change(way, """
                mv vim vim~; echo new > vim; rm vim~
                mv emacs emacs~; echo new > emacs
                echo new > tmp; mv tmp sed
                mv slow slow~""");
        change(way, "echo new > slow; rm slow~");
        assertEquals(Map.of("vim", "vim", "emacs", "emacs", "sed", "sed", "slow", "slow"), tree.labels());
    }

    @ParameterizedTest
    @EnumSource
    void labelsFollowTheirFiles(Way way) {
        assumeBirthTimes();
        index(way, "mkdir x y; touch f a b same1 same2 log log.1 x/in y/in file linked");
        tree.labelAll("f", "a", "b", "log", "log.1", "x", "x/in", "y/in", "file", "linked");
        tree.label("same1", "same");
        tree.label("same2", "same");
        change(way, """
                mkdir done; mv f done/; chmod 444 done/f
                mv a t; mv b a; mv t b
                mv same1 t; mv same2 same1; mv t same2
                mv log.1 log.2; mv log log.1; touch log
                mv x t; mv y x; mv t y
                mv file moved; mkdir file
                ln linked another""");
        assertEquals(Map.ofEntries(Map.entry("done/f", "f"), Map.entry("a", "b"), Map.entry("b", "a"),
                Map.entry("same1", "same"), Map.entry("same2", "same"), Map.entry("log.1", "log"),
                Map.entry("log.2", "log.1"), Map.entry("y", "x"), Map.entry("y/in", "x/in"), Map.entry("x/in", "y/in"),
                Map.entry("moved", "file"), Map.entry("linked", "linked"), Map.entry("another", "linked")),
                tree.labels());
    }

    @Test
    void aChangeLogWithoutRenamesMovesLabels() {
        assumeBirthTimes();
        tree.shell("touch old");
        tree.follow(Watching.NONE);
        tree.labelAll("old");
        tree.shell("mv old new; echo more >> new");
        tree.hints.add("new", false);
        tree.hints.add("old", false);
        tree.catchUp(false);
        assertEquals(Map.of("new", "old"), tree.labels());
    }

    @Test
    void theFirstComparisonAfterAnUpgradeRecordsTheFactsWithoutEvents() {
        index(Way.IMPORT, "mkdir d; echo 1 > d/kept; echo 22 > ../moved; sync d/kept ../moved");
        replaceFacts(_ -> SourceFacts.NONE);
        try (Namespace.Watch watch = tree.namespace.watchSubtree(MOUNT, ROOT, 0)) {
            change(Way.COMPARISON, "true");
            assertNotEquals(0, tree.stat("d/kept").facts().inode());
            assertNotNull(tree.stat("d").facts().knownAllocatedBytes());
            tree.labelAll("d/kept");
            assertEquals(tree.stat("d/kept").inode(), watch.next(10_000).inode());
        }
        // A file that moves while the follower is upgraded has no stored identity yet.
        change(Way.IMPORT, "mv ../moved .");
        tree.labelAll("moved");
        replaceFacts(_ -> SourceFacts.NONE);
        change(Way.COMPARISON, "mv moved d/there");
        assertEquals(Map.of("d/kept", "d/kept", "d/there", "moved"), tree.labels());
    }

    @Test
    void aFileSystemThatRenumbersItsFilesChangesNoEntry() {
        index(Way.IMPORT, "mkdir d; touch d/f");
        long inode = tree.stat("d/f").facts().inode();
        replaceFacts(facts -> new SourceFacts(facts.allocatedBytes(), "", "", facts.inode() + 1, 0));
        assertEquals(0, tree.runImport().updated());
        assertEquals(inode, tree.stat("d/f").facts().inode());
    }

    @Test
    void withoutBirthTimesAMoveNeedsTheSameInodeAndAttributes() {
        index(Way.IMPORT, "echo 1 > same; echo 22 > changed; echo 333 > copied");
        tree.labelAll("same", "changed", "copied");
        replaceFacts(facts -> new SourceFacts(facts.allocatedBytes(), "", "", facts.inode(), 0));
        change(Way.IMPORT, "mv same a; mv changed b; echo more >> b; cp -p copied c; rm copied");
        assertEquals(Map.of("a", "same"), tree.labels());
    }

    @Test
    void anUnmountedBindMountOfTheSameDeviceKeepsItsEntries() {
        tree.shell("mkdir bound ../data; touch other ../data/file");
        assumeTrue(tree.run("mount --bind ../data bound") == 0, "this user may not mount");
        try {
            tree.follow(Watching.INOTIFY);
            tree.labelAll("bound/file");
        } finally {
            tree.shell("umount -l bound");
        }
        assertTrue(String.valueOf(tree.obstacle(true)).contains("bound is not mounted"));
        assertEquals(Map.of("bound/file", "bound/file"), tree.labels());
    }

    @Test
    void anUnmountDuringAnImportDeletesNothing() {
        tree.shell("mkdir bound ../data; touch later ../data/file");
        assumeTrue(tree.run("mount --bind ../data bound") == 0, "this user may not mount");
        try {
            tree.runImport();
            tree.beforeStatusOf("later", () -> tree.shell("umount -l bound"));
            assertEquals(1, tree.runImport().failed());
            assertTrue(tree.items().containsKey("bound/file"));
        } finally {
            tree.run("umount -l bound");
        }
    }

    @Test
    void theSourceSaysWhenAFileSystemDoesNotMaintainAccessTimes() {
        assumeTrue(tree.run("mount -t tmpfs -o relatime tmpfs .") == 0, "this user may not mount");
        try {
            tree.shell("mkdir inner");
            tree.follow(Watching.INOTIFY);
            assertEquals(SourceHealth.AccessTimes.MAINTAINED, tree.state().health().accessTimes());
            tree.shell("mount -t tmpfs -o noatime tmpfs inner");
            tree.catchUp(true);
            Await.until("the source reports it",
                    () -> tree.state().health().accessTimes() == SourceHealth.AccessTimes.NOT_MAINTAINED);
        } finally {
            tree.stop();
            tree.shell("umount -l " + tree.top);
        }
    }

    @Test
    void aFileThatWouldOverflowTheTotalIsSkipped() {
        assumeTrue(tree.run("mount -t tmpfs tmpfs .") == 0, "this user may not mount");
        try {
            tree.shell("truncate -s 5E a b; touch c");
            assertEquals(1, tree.runImport().failed());
            assertEquals(List.of("a", "c"), List.copyOf(tree.items().keySet()));
        } finally {
            tree.shell("umount -l " + tree.top);
        }
    }

    @Test
    void aDirectoryIsScannedWhenItBecomesReadable() {
        tree.shell("mkdir d; touch d/denied");
        // Root may read every file, but an overlong path counts as a denial too.
        tree.beforeStatusOf("denied", () -> {
            try (Posix posix = Posix.open()) {
                posix.status(new byte[Posix.MAX_PATH_BYTES], false);
            }
        });
        tree.start(Watching.INOTIFY);
        Await.until("the problem", () -> !tree.state().health().problems().isEmpty());
        tree.catchUp(false);
        assertEquals(List.of("d"), List.copyOf(tree.items().keySet()));
        tree.shell("chmod 775 d");
        tree.catchUp(false);
        assertEquals(List.of("d", "d/denied"), List.copyOf(tree.items().keySet()));
        assertEquals(List.of(), tree.state().health().problems());
    }

    @Test
    void aHardLinkThatAComparisonSeesBeforeItsEventReachesTheOtherName() {
        tree.shell("mkdir d; touch a d/z");
        tree.follow(Watching.INOTIFY);
        tree.beforeStatusOf("z", () -> tree.shell("rm d/z; ln a d/z; echo 123 > d/z"));
        tree.catchUp(true);
        tree.catchUp(false);
        assertEquals(4, tree.stat("a").size());
        assertEquals(tree.stat("a").inode(), tree.stat("d/z").inode());
    }
}
