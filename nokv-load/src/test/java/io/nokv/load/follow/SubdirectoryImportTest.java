package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static io.nokv.load.follow.FollowedTree.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Users;
import io.nokv.load.directory.Exclusion;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.tree.ScanRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An import of a subdirectory of a source stores what a scan of the whole source would store there. */
class SubdirectoryImportTest {
    private static final String TEAM = "project/team";
    private static final Set<Exclusion> RULES = Set.of(Exclusion.ofPattern("*.{tmp,bak}"),
            Exclusion.ofPath(TEAM + "/cache"), Exclusion.ofPattern("/*/team/*.key"),
            Exclusion.ofPattern("./project//team/logs/"), Exclusion.ofPath("secret"), Exclusion.ofPattern("/plans"));

    private FollowedTree tree;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        tree = new FollowedTree(directory);
        tree.shell("mkdir -p other project/team");
    }

    @AfterEach
    void close() {
        tree.close();
    }

    private ImportReport refresh(String subdirectory) {
        tree.subdirectory = subdirectory;
        ImportReport report = tree.runImport();
        tree.subdirectory = "";
        assertTrue(report.complete(), report::toString);
        return report;
    }

    private List<String> entriesBelow(String directory) {
        return tree.items().keySet().stream().filter(path -> path.startsWith(directory + "/"))
                .map(path -> path.substring(directory.length() + 1)).toList();
    }

    private void importAsUserOfTeam() {
        Users users = tree.database.namespace().users();
        users.create("root", null, true);
        users.create("writer", null, false);
        users.grant("writer", MOUNT, tree.stat(TEAM).inode(), Privilege.WRITE);
        tree.importer = new AccessControl(tree.database.namespace(), false).as("writer");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itInheritsTheExclusionsOfTheLatestWholeScan(boolean wasFollowed) {
        tree.excluded = RULES;
        if (wasFollowed) {
            tree.follow(Watching.INOTIFY);
            tree.stop();
        } else {
            tree.runImport();
        }
        tree.shell("cd project/team; mkdir cache logs plans secret; touch a.tmp b.key c.own cache/f plans/d.key");
        tree.excluded = Set.of(Exclusion.ofPattern("/c.own"));
        assertEquals(5, refresh(TEAM).excluded());
        assertEquals(List.of("plans", "plans/d.key", "secret"), entriesBelow(TEAM));

        tree.excluded = Set.of();
        refresh(TEAM);
        assertEquals(List.of("c.own", "plans", "plans/d.key", "secret"), entriesBelow(TEAM));
        tree.runImport();
        assertEquals(0, refresh(TEAM).excluded());
    }

    @Test
    void anExcludedDirectoryCanBeImportedSeparately() {
        tree.shell("mkdir -p secret/inner; touch secret/inner/a.tmp");
        tree.excluded = RULES;
        tree.runImport();
        tree.excluded = Set.of();
        refresh("secret/inner");
        assertEquals(List.of("a.tmp"), entriesBelow("secret/inner"));
    }

    @Test
    void aUserOfTheSubdirectoryReceivesNoRuleForOtherPaths() {
        tree.excluded = RULES;
        tree.runImport();
        importAsUserOfTeam();
        ScanStatus.Enclosing source = tree.importer.sources()
                .scan(MOUNT, tree.stat(TEAM).inode(),
                        new ScanStep.Begin("file://" + ScanRecord.hostName() + tree.top.resolve(TEAM) + "/",
                                Import.Kind.IMPORT, ScanRecord.NO_TOP, false, false, true))
                .owners().enclosing();
        assertEquals(new ScanStatus.Enclosing(0, TEAM,
                new ScanExclusions(List.of(new ScanExclusions.Rule("", "*.{tmp,bak}"),
                        new ScanExclusions.Rule("", "/*/team/*.key"), new ScanExclusions.Rule(TEAM + "/cache", ""),
                        new ScanExclusions.Rule(TEAM + "/logs", "./project//team/logs/")), false)),
                source);
    }

    @Test
    void exclusionsThatAreTooLargeToStoreStillApply() {
        tree.shell("mkdir other/0");
        tree.excluded = IntStream.range(0, ScanExclusions.MAX_BYTES / 10).mapToObj(i -> Exclusion.ofPath("other/" + i))
                .collect(Collectors.toSet());
        assertTrue(tree.runImport().complete());
        assertFalse(tree.items().containsKey("other/0"));
    }
}
