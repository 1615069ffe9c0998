package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Merges in which both sides have moved, removed or replaced the same entries. */
class MergeIdentitiesTest {
    private final ContentFixture t = new ContentFixture();
    private long draft;

    @AfterEach
    void close() {
        t.close();
    }

    private static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the directory of a path, and creates it if it is missing. */
    private long parent(String path) {
        String above = path.substring(0, path.lastIndexOf('/'));
        return above.isEmpty()
                ? ROOT
                : NamespaceUnderTest.refusal(() -> t.inodeOf(above)) == null
                        ? t.inodeOf(above)
                        : t.fs.mkdir(parent(above), name(above));
    }

    /** Runs commands on paths below a directory. {@code bare} creates a file without a content reference. */
    private void run(String top, String commands) {
        for (String command : commands.split(", ", -1)) {
            String[] words = command.split(" ", -1);
            String path = top + "/" + words[1];
            String to = top + "/" + words[words.length - 1];
            switch (words[0]) {
                case "put" -> t.file(parent(path), name(path), t.upload());
                case "bare" -> t.fs.file(parent(path), name(path), 0);
                case "edit" -> t.write(t.inodeOf(path), new Extent(0, 20, t.upload(), 0));
                case "rm" -> t.removeTree(parent(path), name(path));
                case "mv" -> t.fs.rename(parent(path), name(path), parent(to), name(to));
                case "ln" -> t.fs.link(t.inodeOf(path), parent(to), name(to));
                case "cp" -> t.file(parent(to), name(to), t.read(t.inodeOf(path)));
                default -> throw new IllegalArgumentException(command);
            }
        }
    }

    private void createDraft(long version) {
        draft = t.fs.namespace().drafts().create(MOUNT, t.inodeOf("/ds"), version, ROOT, FileName.of("work"), _ -> {})
                .inode();
    }

    private MergeResult merge(Winner winner) {
        return t.fs.namespace().drafts().merge(MOUNT, draft, MergeOptions.DEFAULT.withWinner(winner), _ -> {});
    }

    private String conflicts() {
        return merge(Winner.NONE).conflicts().stream().map(one -> PlainTree.text(one.path())).toList().toString();
    }

    private String files() {
        return PlainTree.read(t.fs.namespace(), t.inodeOf("/ds"), 0).list().entrySet().stream()
                .filter(entry -> entry.getValue().type() == FileType.FILE).map(Map.Entry::getKey)
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            put t/0            | rm t, put t/1            | rm t, put t/2            | [t]    | t/1
            put t/y/0          | rm t, put t/y/1          | rm t, put t/z/2          | [t]    | t/y/1
            put t/0            | rm t/0, put t/1          | rm t/0, put t/2          | [t]    | t/1
            put t/0            | rm t, put t/1            | put t/2                  | [t]    | t/1
            put t/0            | put t/1                  | rm t, put t/2            | [t]    | t/0 t/1
            put t/0, bare t/_S | rm t/0, put t/1          | rm t/0, put t/2          | [t]    | t/1 t/_S
            put t/0, put t/e/0, rm t/e/0 | rm t/0, put t/1 | rm t/0, put t/2         | [t]    | t/1
            put t/y/0, put k   | rm t/y, put t/a/1        | rm t/y, put t/b/2        | [t]    | k t/a/1
            put t/y/0          | rm t/y/0, put t/a/1      | rm t/y/0, put t/a/2      | [t]    | t/a/1
            put t/0            | rm t/0, put t/a/1        | rm t/0, put t/a/2        | [t]    | t/a/1
            put t/y/m/0        | rm t/y, put t/1          | rm t/y, put t/2          | [t]    | t/1
            put t/y/0, put t/z/0 | rm t/y, put t/a/1      | rm t/y, put t/b/2        | []     | t/a/1 t/b/2 t/z/0
            put t/_tmp/0       | rm t/_tmp, put t/1       | rm t/_tmp, put t/2       | []     | t/1 t/2
            put t/0, put t/e/0 | rm t/0, put t/1          | rm t/0, put t/2          | []     | t/1 t/2 t/e/0
            put in/1           | mv in/1 train/1, rm in   | mv in/1 test/1, rm in    | [in/1] | train/1
            bare in/1          | mv in/1 train/1, rm in   | mv in/1 test/1, rm in    | [in/1] | train/1
            put in/1           | mv in/1 train/1, rm in   | rm in                    | [in/1] | train/1
            put in/1           | rm in                    | mv in/1 test/1, rm in    | [in/1] | ''
            put in/1           | mv in/1 x/1, mv in out   | mv in/1 y/1, mv in out   | [in/1] | x/1
            put in/1           | cp in/1 train/1, rm in   | cp in/1 test/1, rm in    | [in/1] | train/1
            put a              | rm a                     | mv a b                   | [a]    | ''
            put a              | rm a                     | mv a b, edit b           | [a]    | ''
            put a              | rm a                     | ln a b, rm a             | [a]    | ''
            put a              | mv a b                   | mv a c                   | [a]    | b
            put a, put b       | mv a b                   | rm a                     | [a]    | b
            put a              | rm a, put a/1            | mv a c, put a/2          | [a]    | a/1 a/2
            put d/1, put d/2   | rm d                     | mv d e                   | [d]    | ''
            put a, put b       | rm a, put c              | rm a, put d              | []     | b c d
            put in/1           | mv in/1 x/1, put in/2    | mv in/1 x/1, put in/3    | []     | in/2 in/3 x/1
            put in/1           | mv in/1 x/1, rm in       | mv in x                  | []     | x/1
            put t/0            | rm t, put t/1            | put u                    | []     | t/1 u
            put a, cp a b      | rm a                     | rm a, mv b c             | []     | c
            put a, ln a b      | rm a                     | rm a                     | []     | b
            bare a, bare b     | rm a                     | rm a, mv b c, bare d     | []     | c d
            """)
    void bothSidesChangeTheSameEntries(String base, String inDraft, String inOrigin, String conflicts,
            String wonByDraft) {
        run("/ds", base);
        createDraft(0);
        run("/work", inDraft);
        run("/ds", inOrigin);
        assertEquals(conflicts, conflicts());
        merge(Winner.DRAFT);
        assertEquals(wonByDraft, files());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void identitiesOutlastAMerge(boolean expires) {
        run("/ds", "put early, put t/0");
        createDraft(0);
        run("/ds", "mv early x");
        run("/work", "put merged, put junk, put u/0");
        assertEquals("[]", conflicts());
        run("/ds", "mv merged y, rm junk, rm u, put u/1");
        run("/work", "rm early, rm merged, rm junk, put u/2");
        if (expires) {
            t.expire();
        }
        assertEquals("[early, merged, u]", conflicts());
    }

    @Test
    void aDraftOfAnEarlierVersionSeesTheMovesBeforeItsCreation() {
        run("/ds", "put a");
        long version = t.fs.namespace().readVersion();
        run("/ds", "mv a b");
        createDraft(version);
        run("/work", "rm a");
        assertEquals("[a]", conflicts());
    }

    @Test
    void aDirectoryOfTheLastMergeCanReplaceAnother() {
        run("/ds", "put t/0");
        createDraft(0);
        run("/work", "put staged/1");
        assertEquals("[]", conflicts());
        run("/ds", "rm t, mv staged t");
        run("/work", "put t/2");
        assertEquals("[t]", conflicts());
    }

    @Test
    void aChangeOfModeIsNoReplacement() {
        run("/ds", "put a");
        createDraft(0);
        run("/work", "put t/0");
        assertEquals("[]", conflicts());
        t.fs.apply(new Mutation.SetAttr(MOUNT, t.inodeOf("/ds/t"), 0700, null, null, null, null, null, null));
        run("/work", "put t/1");
        t.expire();
        assertEquals("[]", conflicts());
    }

    @Test
    void aFileIsFoundWhereARollbackOfTheLastMergeHasRecreatedIt() {
        run("/ds", "put a");
        createDraft(0);
        run("/work", "mv a b");
        long before = merge(Winner.NONE).commitVersion() - 1;
        run("/ds", "rm b");
        t.fs.namespace().rollback(MOUNT, t.inodeOf("/ds"), before, t.inodeOf("/ds"), null, _ -> {});
        run("/work", "rm b");
        assertEquals("[b]", conflicts());
    }
}
