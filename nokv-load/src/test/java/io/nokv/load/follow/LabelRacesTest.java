package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Labels stay on their files when the source changes while it is read, and when a comparison is interrupted. */
@Tag(Tier.SYSTEM)
class LabelRacesTest {
    /** The ways to compare a whole tree. */
    enum Comparison {
        IMPORT, IMPORT_WITHOUT_DELETE, FOLLOWER
    }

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
        try (FollowedTree closed = tree) {
            closed.stop();
            assertEquals(List.of(), Fsck.findings(closed.database.runner.latest(), 10));
        }
    }

    /** Adds hints that the follower reads together. */
    private void hint(String... paths) {
        Hints hints = tree.hints;
        synchronized (hints) {
            List.of(paths).forEach(path -> hints.add(path, false));
        }
    }

    private void compare(Comparison how) {
        if (how == Comparison.FOLLOWER) {
            tree.follow(Watching.INOTIFY);
            tree.stop();
        } else {
            tree.runImport(how == Comparison.IMPORT);
        }
    }

    private void assertSameEntries() {
        assertEquals(tree.shell("find . -mindepth 1 -printf '%P\\n'").lines().sorted().toList(),
                List.copyOf(tree.items().keySet()));
        assertEquals(tree.shell("stat -c %.9Y . | tr -d .").strip(), Long.toString(tree.stat("").mtimeNs()));
    }

    /** The follower reads both directories before the exchange, and their entries after it. */
    @Test
    void twoDirectoriesAreExchangedDuringOneRead() {
        tree.shell("mkdir x y; touch x/both x/one z; echo 1 | tee y/both y/one; ln -s 1 x/link; ln -s 2 y/link");
        tree.follow(Watching.INOTIFY);
        tree.labelAll("x", "x/both", "y/both", "x/one", "x/link", "y/link");
        tree.beforeStatusOf("z", () -> SourceChurnTest.exchange(tree.top.resolve("x"), tree.top.resolve("y")));
        hint("x/both", "y/both", "x/one", "y/one", "x/link", "y/link", "z");
        tree.catchUp(false);
        tree.catchUp(false);
        assertEquals(Map.of("y", "x", "y/both", "x/both", "x/both", "y/both", "y/one", "x/one", "y/link", "x/link",
                "x/link", "y/link"), tree.labels());
        assertSameEntries();
    }

    /** Another file takes the path of a labelled one, and moves on before the follower has moved the labels. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSuccessorOfALabelledFileMovesOn(boolean hasMoved) {
        tree.shell("touch a z");
        tree.follow(Watching.NONE);
        tree.labelAll("a");
        tree.shell("echo new > tmp; " + (hasMoved ? "mv a b; " : "") + "mv tmp a");
        tree.beforeStatusOf("z", () -> {
            tree.shell("mv a c; touch a");
            hint("a", "c");
        });
        hint("a", "b", "z");
        tree.catchUp(false);
        tree.catchUp(false);
        // If the labelled file is gone, its successor was a new version of it.
        assertEquals(Map.of(hasMoved ? "b" : "c", "a"), tree.labels());
    }

    /** The move causes a comparison, which takes many steps to reach the other name. That name is saved just then. */
    @Test
    void oneNameOfAHardLinkedFileMovesWithoutAnEventAndTheOtherIsSaved() {
        String other = "d/".repeat(100) + "other";
        tree.shell("mkdir -p " + "d/".repeat(100) + "; touch first; ln first " + other);
        tree.follow(Watching.NONE);
        tree.labelAll("first");
        tree.shell("mv first moved");
        tree.beforeStatusOf("other", () -> tree.shell("echo new > tmp; mv tmp " + other));
        hint("first", "moved");
        tree.catchUp(false);
        tree.catchUp(true);
        assertEquals(Map.of("moved", "first", other, "first"), tree.labels());
    }

    @ParameterizedTest
    @EnumSource
    void anInterruptedComparisonKeepsTheLabelsOfAPathThatChangedItsType(Comparison how) {
        tree.shell("mkdir -p d m z/1/2/3; touch b c d/in other z/1/stop; cd m; touch $(seq 900)");
        compare(how);
        tree.labelAll("b", "c", "d/in");
        boolean deletes = how != Comparison.IMPORT_WITHOUT_DELETE;
        tree.shell("mv b c z/1/2/3; mkdir b; ln -s target c" + (deletes ? "; mv d z/1/2/3; touch d" : ""));
        if (how == Comparison.FOLLOWER) {
            tree.followUntil("stop");
        } else {
            tree.beforeStatusOf("stop", () -> {
                throw new CancellationException();
            });
            assertThrows(CancellationException.class, () -> tree.runImport(deletes));
        }
        assertEquals(List.of(FileType.DIRECTORY, FileType.SYMLINK),
                List.of(tree.stat("b").type(), tree.stat("c").type()));
        assertFalse(tree.items().containsKey("z/1/2/3/b"));
        compare(how);
        assertEquals(Map.of("z/1/2/3/b", "b", "z/1/2/3/c", "c", deletes ? "z/1/2/3/d/in" : "d/in", "d/in"),
                tree.labels());
        assertSameEntries();
    }

    @Test
    void aLoggedLabelMayBeLargerThanAChunkOfTheLog() {
        tree.shell("touch f");
        tree.runImport();
        String value = "x".repeat(65_536);
        tree.label("f", value);
        tree.shell("mv f g; mkdir f");
        // The first transaction writes the log, and the second replaces the entry.
        tree.remainingTransactions.set(2);
        assertThrows(CancellationException.class, tree::runImport);
        assertEquals(Map.of(), tree.labels());
        tree.remainingTransactions.set(Long.MAX_VALUE);
        tree.runImport();
        assertEquals(Map.of("g", value), tree.labels());
        assertSameEntries();
    }

    @Test
    void anEditorsSaveIsNotLogged() {
        tree.shell("touch f");
        tree.follow(Watching.NONE);
        tree.labelAll("f");
        tree.shell("mv f f~; echo new > f");
        tree.remainingTransactions.set(100);
        hint("f", "f~");
        tree.catchUp(false);
        assertEquals(Map.of("f", "f"), tree.labels());
        // One transaction writes the files, and one their directory.
        assertEquals(98, tree.remainingTransactions.get());
    }

    @Test
    void aSourceMayHaveTheNameOfTheDirectoryForDisplacedEntries() {
        tree.shell("mkdir .nokv-displaced; touch .nokv-displaced/own f");
        tree.runImport();
        tree.labelAll(".nokv-displaced/own", "f");
        tree.shell("mv f g; mkdir f");
        tree.runImport();
        assertEquals(Map.of(".nokv-displaced/own", ".nokv-displaced/own", "g", "f"), tree.labels());
        assertSameEntries();
    }

    /** Files that are copied within one tick of the kernel's clock differ only in their inode numbers, and a move of their directory changes no ctime. */
    @ParameterizedTest
    @EnumSource
    void directoriesWithIdenticalFilesAreExchanged(Comparison how) {
        tree.shell("mkdir x y; echo 1 > x/shard; cp -p x/shard y/shard");
        compare(how);
        Attributes x = tree.stat("x/shard");
        Attributes y = tree.stat("y/shard");
        tree.labelAll("x/shard");
        // Each entry gets the ctime of the file that will take its path.
        tree.namespace.transact(List.of(withCtime(x, y.ctimeNs()), withCtime(y, x.ctimeNs())), null);
        SourceChurnTest.exchange(tree.top.resolve("x"), tree.top.resolve("y"));
        compare(how);
        assertEquals(Map.of("y/shard", "x/shard"), tree.labels());
        SourceFacts moved = tree.stat("y/shard").facts();
        assertTrue(moved.inode() == x.facts().inode() && moved.birthNs() == x.facts().birthNs());
    }

    private static Mutation withCtime(Attributes of, long ctimeNs) {
        return new Mutation.SetAttr(MOUNT, of.inode(), null, null, null, null, null, null, ctimeNs);
    }
}
