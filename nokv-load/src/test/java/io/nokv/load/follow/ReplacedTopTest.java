package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Users;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.tree.LoadOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A scan of only a subdirectory of a source gives the grants of that subdirectory to no other directory. */
@Tag(Tier.SYSTEM)
class ReplacedTopTest {
    private static final String TEAM = "project/team";
    private static final String REPLACE = "mkdir ../new; touch ../new/secret; mv project/team old; mv ../new project/team";
    private static final String RESTORE = "cp -a project/team ../copy; mv project/team ../away; mv ../copy project/team";

    enum Scan {
        IMPORT, IMPORT_WITHOUT_SEEING_THE_TOP, IMPORT_THROUGH_A_SYMLINK, NEW_FOLLOWER, RUNNING_FOLLOWER,
        FOLLOWER_WITHOUT_SEEING_THE_TOP
    }

    @TempDir
    private Path directory;
    private FollowedTree tree;
    private long team;
    private final AtomicBoolean wasExposed = new AtomicBoolean();

    @BeforeEach
    void index() throws IOException {
        tree = new FollowedTree(directory);
        assumeTrue(!tree.shell("stat -c %W .").strip().equals("0"), "the file system has no birth times");
        tree.shell(
                "mkdir -p other project/team; touch project/team/f; touch -d 2020-01-01 project/team; ln -s source ../link");
        tree.runImport();
        team = tree.grant(TEAM);
        tree.subdirectory = TEAM;
        tree.afterEachTransaction = () -> wasExposed.compareAndSet(false, tree.granted().contains(team) && hasSecret());
    }

    @AfterEach
    void close() {
        tree.close();
    }

    private boolean hasSecret() {
        return tree.namespace.batchLookup(MOUNT, team, List.of(FileName.of("secret")), 0).getFirst() != null;
    }

    private void scanAsUserOf(String path) {
        Users users = tree.database.namespace().users();
        users.create("writer", null, false);
        users.grant("writer", MOUNT, tree.stat(path).inode(), Privilege.WRITE);
        tree.importer = new AccessControl(tree.database.namespace(), false).as("writer");
    }

    private void change(Scan scan, String script) {
        if (scan == Scan.IMPORT_WITHOUT_SEEING_THE_TOP || scan == Scan.FOLLOWER_WITHOUT_SEEING_THE_TOP) {
            scanAsUserOf("project");
        }
        if (scan == Scan.RUNNING_FOLLOWER) {
            tree.follow(Watching.INOTIFY);
        }
        tree.shell(script);
        switch (scan) {
            case IMPORT, IMPORT_WITHOUT_SEEING_THE_TOP -> assertTrue(tree.runImport().complete());
            case IMPORT_THROUGH_A_SYMLINK -> assertTrue(tree.runImport(directory.resolve("link"), true).complete());
            case NEW_FOLLOWER, FOLLOWER_WITHOUT_SEEING_THE_TOP -> tree.follow(Watching.INOTIFY);
            case RUNNING_FOLLOWER -> tree.catchUp(true);
        }
        tree.stop();
    }

    @ParameterizedTest
    @EnumSource
    void theGrantIsSuspendedBeforeAnyNewEntryAndReturnsWithItsDirectory(Scan scan) {
        change(scan, REPLACE);
        assertTrue(hasSecret());
        assertFalse(wasExposed.get());
        assertTrue(tree.notices.toString().contains("the grants on /project/team are suspended"),
                tree.notices::toString);

        tree.subdirectory = "";
        tree.importer = tree.namespace;
        assertTrue(tree.runImport().complete());
        assertEquals(Set.of(tree.stat("old").inode()), tree.granted());
    }

    @ParameterizedTest
    @EnumSource
    void aRestoredCopyKeepsTheGrant(Scan scan) {
        change(scan, RESTORE);
        assertEquals(Set.of(team), tree.granted());
        assertFalse(tree.notices.toString().contains("suspended"), tree.notices::toString);
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT_WITHOUT_SEEING_THE_TOP", "NEW_FOLLOWER"})
    void theGrantIsSuspendedIfTheParentIsReplacedToo(Scan scan) {
        change(scan, "mv project former; mkdir -p project/team; touch project/team/secret");
        assertTrue(hasSecret());
        assertFalse(wasExposed.get());
    }

    @Test
    void aFollowerSuspendsTheGrantOfATargetThatHasMovedWithItsFormerDirectory() {
        tree.follow(Watching.INOTIFY);
        // A scan of the whole source renames the entry in this way.
        tree.namespace.apply(new Mutation.Rename(MOUNT, tree.stat("project").inode(), FileName.of("team"),
                MOUNT, FollowedTree.ROOT, FileName.of("old"), Mutation.RenameMode.NO_REPLACE), null);
        tree.shell(REPLACE);
        Await.until("the new entry", this::hasSecret);
        assertEquals(Set.of(), tree.granted());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOwnGrantOfTheImportingUserCoversARestoredCopyButNoOtherDirectory(boolean hasOtherGrant) {
        scanAsUserOf(TEAM);
        if (hasOtherGrant) {
            tree.database.namespace().users().grant("writer", MOUNT, tree.stat("other").inode(), Privilege.WRITE);
        }
        change(Scan.IMPORT, RESTORE);
        tree.shell(REPLACE);
        NamespaceException error = assertThrows(NamespaceException.class, tree::runImport);
        assertTrue(
                error.getMessage()
                        .contains(hasOtherGrant ? "another directory has replaced" : "your grant is suspended"),
                error::getMessage);
        assertFalse(hasSecret());
    }

    @Test
    void aUserWhoCannotSuspendTheGrantWritesNothing() {
        tree.shell("mkdir project/team/part");
        tree.runImport();
        tree.importAsUserOf(TEAM + "/part");
        tree.shell(REPLACE + "; mkdir project/team/part; touch project/team/part/secret");
        NamespaceException error = assertThrows(NamespaceException.class, () -> tree.runImport(false));
        assertTrue(error.getMessage().contains("another directory has replaced"), error::getMessage);
        assertFalse(tree.items().containsKey(TEAM + "/part/secret"));
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT", "RUNNING_FOLLOWER"})
    void theTopOfASourceKeepsItsGrant(Scan scan) {
        tree.namespace.sources().scan(MOUNT, FollowedTree.ROOT, new ScanStep.Drop(1));
        change(scan, REPLACE);
        assertTrue(hasSecret());
        assertEquals(Set.of(team), tree.granted());
    }

    @Test
    void theTopOfAnotherTreeInsideTheTargetKeepsItsGrant() {
        scanAsUserOf(TEAM);
        for (String copy : List.of("monday", "tuesday")) {
            tree.shell("mkdir -p ../" + copy + "/project/team");
            assertTrue(tree.runImport(directory.resolve(copy), LoadOptions.Reach.REPLACED).complete());
            assertEquals(Set.of(team), tree.granted());
        }
    }
}
