package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static io.nokv.load.follow.FollowedTree.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Users;
import io.nokv.load.directory.Exclusion;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An import of a subdirectory of a source stores what a scan of the whole source would store there. */
@Tag(Tier.SYSTEM)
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
                        new ScanStep.Begin("file://" + ScanOrigin.hostName() + tree.top.resolve(TEAM) + "/",
                                Import.Kind.IMPORT, ScanOrigin.NO_TOP, false, false, true))
                .owners().enclosing();
        assertEquals(new ScanStatus.Enclosing(0, TEAM,
                new ScanExclusions(List.of(new ScanExclusions.Rule("", "*.{tmp,bak}"),
                        new ScanExclusions.Rule("", "/*/team/*.key"), new ScanExclusions.Rule(TEAM + "/cache", ""),
                        new ScanExclusions.Rule(TEAM + "/logs", "./project//team/logs/")), false)),
                source);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ln other/f project/team/a", "ln other/f project/team/a; ln other/f project/team/z",
            "ln -f other/f project/team/old", "echo more >> other/f; chmod 600 other/f; ln other/f project/team/a",
            "cp -al other project/team/copy", "ln other/g project/team/a; ln other/g project/team/old-g2",
            "ln project/team/old-g project/team/a",
            "mkdir project/team/d; for i in $(seq 300); do ln other/f project/team/d/$i; done"})
    void aNewHardLinkSharesTheEntryOfItsFile(String script) {
        tree.shell(
                "echo f > other/f; echo g > other/g; ln -s f other/s; touch project/team/old; ln other/g project/team/old-g");
        tree.runImport();
        tree.label("other/f", "f");
        long labelled = tree.stat("other/f").inode();
        tree.shell(script);
        refresh(TEAM);

        Map<Long, Long> entriesByFile = new HashMap<>();
        for (String line : tree.shell("find project/team other ! -type d -printf '%p %i %n %s %m\\n'").split("\n",
                -1)) {
            if (!line.isEmpty()) {
                String path = line.substring(0, line.indexOf(' '));
                Attributes stored = tree.stat(path);
                assertEquals(line, path + " " + stored.facts().inode() + " " + stored.linkCount() + " " + stored.size()
                        + " " + Integer.toOctalString(stored.mode()));
                assertEquals(entriesByFile.computeIfAbsent(stored.facts().inode(), _ -> stored.inode()),
                        stored.inode());
                assertFalse(stored.facts().isUnconfirmed(), path);
            }
        }
        assertEquals(labelled, tree.stat("other/f").inode());
        assertEquals("f", tree.labels().get("other/f"));
        ImportReport again = refresh(TEAM);
        assertEquals(0, again.created() + again.updated());
    }

    @Test
    void aStaleEntryIsNotTakenForAnotherNameOfAFile() {
        tree.shell("touch other/f");
        tree.runImport();
        tree.shell("ln other/f ../outside; mv other/f project/team/a; touch other/f");
        refresh(TEAM);
        assertEquals(1, tree.stat(TEAM + "/a").linkCount());
    }

    @Test
    void onlyANewNameOfAFileWithOutsideNamesCausesASearch() {
        tree.shell("touch ../outside; ln ../outside project/team/old");
        tree.runImport();
        tree.shell("touch project/team/a; ln project/team/a project/team/b");
        AtomicBoolean hasSearched = new AtomicBoolean();
        tree.importer = (Namespace) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("listSubtree") && arguments[1].equals(ROOT)) {
                        hasSearched.set(true);
                    }
                    try {
                        return method.invoke(tree.namespace, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        refresh(TEAM);
        assertFalse(hasSearched.get());
        tree.shell("ln ../outside project/team/new");
        refresh(TEAM);
        assertTrue(hasSearched.get());
    }

    @Test
    void aUserOfTheSubdirectoryStoresAHardLinkAsASeparateFile() {
        tree.shell("touch other/f");
        tree.runImport();
        importAsUserOfTeam();
        tree.shell("ln other/f project/team/a");
        refresh(TEAM);
        assertEquals(1, tree.stat(TEAM + "/a").linkCount());
    }

    @Test
    void aUserOfTheSubdirectoryGetsNoWarningOfAReplacedSource() {
        tree.runImport();
        importAsUserOfTeam();
        assertEquals(List.of(), refresh(TEAM).warnings());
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
