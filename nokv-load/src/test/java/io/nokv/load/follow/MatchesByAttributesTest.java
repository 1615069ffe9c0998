package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.LocalFile;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputOptions;
import io.nokv.load.list.ListFiles;
import io.nokv.load.list.ListLoad;
import io.nokv.load.list.ListReader;
import io.nokv.load.list.PathList;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The conditions under which a file without a stored identity gives its custom attributes to one with the same size and mtime. */
class MatchesByAttributesTest {
    private FollowedTree tree;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        tree = new FollowedTree(directory);
    }

    @AfterEach
    void close() {
        tree.close();
    }

    private void load(String text, Map<String, String> options) {
        load(text, options, "/", true);
    }

    private void load(String text, Map<String, String> options, String target, boolean deletes) {
        tree.database.clock.passMillis(10_000);
        try (PathList list = new PathList(LocalFile.temporarySpace(), 1 << 16, row -> Assertions.fail(row.message()))) {
            ListReader reader = new ListReader(list, MOUNT, () -> {});
            new ListFiles(reader, LocalFile.temporarySpace(), new ByteArrayInputStream(text.getBytes(UTF_8)),
                    _ -> Assertions.fail())
                    .read(List.of("-"), new InputOptions(options, false));
            reader.finish();
            new ListLoad(tree.interruptible(), new LoadOptions(true, deletes, false, 50, 2), new LoadCounters(),
                    tree.notices::add).run(list, MOUNT, MOUNT, target.getBytes(UTF_8));
        }
    }

    private void load(String rows) {
        load("path,size,mtime_ns,md5\n" + rows, Map.of("format", "csv"));
    }

    @ParameterizedTest
    @CsvSource({"bb, true", "aa, false"})
    void anEntryOfAnEarlierLoadIsNoNewName(String md5, boolean isTagged) {
        load("ada/a.bin,5,7,aa\n");
        tree.label("ada/a.bin", "approved");
        load("ada/a.bin,5,7,aa\nbob/b.bin,5,7," + md5 + "\n");
        if (isTagged) {
            tree.label("bob/b.bin", "rejected");
        }
        load("bob/b.bin,5,7," + md5 + "\n");
        assertEquals(isTagged ? Map.of("bob/b.bin", "rejected") : Map.of(), tree.labels());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherChecksumOrInodeNumberIsAnotherFile(boolean isOfFind) {
        Consumer<String> load = isOfFind ? rows -> load(rows, Map.of("printf", "%P,%s,%T@,%i\\n")) : this::load;
        load.accept("a,5,7,11\nb,6,7,22\n");
        tree.labelAll("a", "b");
        load.accept("c,5,7,33\nd,6,7,22\n");
        assertEquals(Map.of("d", "b"), tree.labels());
    }

    @Test
    void theEntriesOfAnInterruptedLoadStayNewUnlessTheyAreTagged() {
        load("a,5,7,aa\nb,6,7,bb\n");
        tree.labelAll("a", "b");
        tree.afterEachTransaction = () -> tree.remainingTransactions.set(tree.items().containsKey("d") ? 0 : 1);
        assertThrows(CancellationException.class, () -> load("c,5,7,aa\nd,6,7,bb\n"));
        tree.afterEachTransaction = () -> {};
        tree.remainingTransactions.set(Long.MAX_VALUE);
        tree.label("d", "rejected");
        load("c,5,7,aa\nd,6,7,bb\n");
        assertEquals(Map.of("c", "a", "d", "rejected"), tree.labels());
        assertEquals(List.of(), tree.namespace.listXattrs(MOUNT, FollowedTree.ROOT, 0));
    }

    @Test
    void rewrittenHardLinksKeepTheirAttributes() {
        Map<String, String> format = Map.of("printf", "%P,%y,%s,%T@,%i,%n\\n");
        load("a,f,5,7,11,2\nb,f,5,7,11,2\n", format);
        tree.label("a", "kept");
        load("a,f,5,8,22,2\nb,f,5,8,22,2\n", format);
        assertEquals(Map.of("a", "kept", "b", "kept"), tree.labels());
    }

    @Test
    void aLoadGivesNoGrantToAnotherDirectory() {
        Map<String, String> format = Map.of("printf", "%P,%y,%U,%T@,%i\\n");
        for (int bits = 0; bits < 16; bits++) {
            boolean isGranted = (bits & 1) != 0;
            boolean hasOtherOwner = (bits & 2) != 0;
            boolean hasOtherMtime = (bits & 4) != 0;
            boolean hasMoved = (bits & 8) != 0;
            String path = "d" + bits;
            load(path + ",d,1,7,11\n", format);
            if (isGranted) {
                tree.grant(path);
            }
            String next = path + ",d," + (hasOtherOwner ? 2 : 1) + "," + (hasOtherMtime ? 8 : 7) + ",22\n" + path
                    + "/secret,f,1,7,33\n"
                    + (hasMoved ? "old,d,1,7,11\n" : "");
            boolean isOther = isGranted && (hasOtherOwner || (hasOtherMtime && hasMoved));
            load(next, format);
            assertTrue(tree.items().containsKey(path + "/secret"), next);
            assertEquals(isGranted && !isOther, isGranted && tree.granted().contains(tree.stat(path).inode()), next);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, /team, ''", "false, /team, ''", "true, /, team", "false, /, team"})
    @Tag(Tier.SYSTEM)
    void aLoadOfASubdirectoryGivesNoGrantToAnotherDirectory(boolean wasImported, String target, String top) {
        Map<String, String> format = Map.of("printf", "%P,%y,%U,%T@,%i\\n");
        tree.shell("mkdir -p team/part; touch -d @7 team team/part");
        if (wasImported) {
            tree.runImport();
        } else {
            load(tree.shell("find . -printf '" + format.get("printf") + "'"), format);
        }
        Set<Long> granted = Set.of(tree.grant("team"), tree.grant("team/part"));
        String below = top.isEmpty() ? "" : top + "/";
        String rows = top + ",d,UID,TIME,INODE1\n" + below + "part,d,UID,TIME,INODE2\n";
        rows = rows.replace("UID", Integer.toUnsignedString(tree.stat("team").uid()));

        // A remount or a restore changes only the inode numbers.
        load(rows.replace("TIME", "7").replace("INODE", "1"), format, target, false);
        assertEquals(granted, tree.granted());

        tree.afterEachTransaction = () -> assertEquals(Set.of(), tree.granted());
        load(rows.replace("TIME", "8").replace("INODE", "2") + below + "secret,f,1,7,33\n", format, target, false);
        assertTrue(tree.items().containsKey("team/secret"));
        assertEquals(Set.of(), tree.granted());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theTopOfAnotherListInsideTheTargetKeepsItsGrant() {
        Map<String, String> format = Map.of("printf", "%P,%y,%U,%T@,%i\\n");
        tree.runImport();
        load(",d,1,7,11\n", format, "/copy", true);
        long copy = tree.grant("copy");
        load(",d,2,8,22\n", format, "/copy", true);
        assertEquals(Set.of(copy), tree.granted());
    }

    @Test
    void anUnrecordedLoadStopsAtAReplacedGrant() {
        Map<String, String> format = Map.of("printf", "%P,%y,%U,%T@,%i\\n");
        String part = "part,d,1,7,10\n";
        load(part + "part/d,d,1,7,11\n", format);
        tree.grant("part/d");
        tree.importAsUserOf("part");
        assertThrows(InputException.class, () -> load(part + "part/d,d,2,7,22\npart/d/secret,f,1,7,33\n", format));
        assertFalse(tree.items().containsKey("part/d/secret"));
    }

    /** Generates each regrouping of three names into hard links, with a label on each name in turn. */
    @Test
    void aPathKeepsItsLabelHoweverItsLinksChange() {
        List<String> groupings = List.of("123", "113", "121", "122", "111");
        StringBuilder before = new StringBuilder();
        StringBuilder after = new StringBuilder();
        List<String> labelled = new ArrayList<>();
        for (String from : groupings) {
            for (String to : groupings) {
                for (int name = 0; name < 3; name++) {
                    String directory = from + to + name;
                    for (int i = 0; i < 3; i++) {
                        String row = directory + "/" + i + ",f,5,7," + directory;
                        before.append(row).append(from.charAt(i)).append('\n');
                        after.append(row).append(to.charAt(i)).append('\n');
                    }
                    labelled.add(directory + "/" + name);
                }
            }
        }
        Map<String, String> format = Map.of("printf", "%P,%y,%s,%T@,%i\\n");
        load(before.toString(), format);
        labelled.forEach(tree::labelAll);
        load(after.toString(), format);
        Map<String, String> labels = tree.labels();
        assertEquals(List.of(), labelled.stream().filter(path -> !path.equals(labels.get(path))).toList());
    }

    @Test
    void aNewHardLinkDoesNotOverwriteALabelOfItsFile() {
        Map<String, String> format = Map.of("printf", "%P,%y,%s,%T@,%i,%n\\n");
        load("a,f,5,7,11,1\nb,f,5,7,22,1\n", format);
        tree.labelAll("a", "b");
        load("a,f,5,7,11,2\nb,f,5,7,11,2\n", format);
        assertEquals(Map.of("a", "a", "b", "a"), tree.labels());
    }
}
