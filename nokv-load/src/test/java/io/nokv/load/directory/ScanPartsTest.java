package io.nokv.load.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.BytePaths;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScanPartsTest {
    private static FileStatus status(FileType type, long inode) {
        return new FileStatus(type, 0755, 0, 0, 2, 1L << 40, 1, inode, 0, 0, 0, 0, 512, 0, false);
    }

    @Test
    void theRecursiveSizeOfACephDirectoryIsNotStored() {
        Predicate<XattrName> ceph = XattrName.of("ceph.dir.rbytes")::equals;
        assertEquals(0, LocalEntries.ownSize(status(FileType.DIRECTORY, 1), ceph));
        assertEquals(1L << 40, LocalEntries.ownSize(status(FileType.FILE, 1), ceph));
        assertEquals(1L << 40, LocalEntries.ownSize(status(FileType.DIRECTORY, 1), _ -> false));
    }

    @Test
    void anImportKeepsMoreFirstNamesThanItsMemoryHolds() {
        TemporarySpace scratch = LocalFile.temporarySpace().child();
        IntFunction<byte[]> path = i -> BytePaths.bytes("d/".repeat(1_900) + i);
        try (FirstNames names = new FirstNames(scratch)) {
            IntStream.range(0, 19_000).forEach(i -> assertNull(names.add(path.apply(i), status(FileType.FILE, i))));
            assertTrue(scratch.usedBytes() > 0);
            IntStream.range(0, 19_000)
                    .forEach(i -> assertArrayEquals(path.apply(i), names.add(new byte[1], status(FileType.FILE, i))));
        }
    }

    @Test
    void aFullSetOfSubtreesCoversMoreInsteadOfForgetting() {
        SubtreeSet set = new SubtreeSet();
        set.add("a/f");
        IntStream.range(0, 5_000).forEach(i -> set.add("b/c/" + i));
        assertEquals(List.of("a/f", "b/c"), set.roots());
    }

    @Test
    void anInvalidCheckpointIsIgnored() {
        Function<String, Checkpoint> at = path -> new Checkpoint("host",
                List.of(new Checkpoint.Saved("", 1, 2, 3, 4, true, new Sweep.Position(path, ""), List.of("é"))));
        assertEquals(at.apply("a/b"), Checkpoint.decode(at.apply("a/b").encode()));
        assertEquals(List.of(), Checkpoint.decode(at.apply("../b").encode()).comparisons());
        assertEquals(List.of(), Checkpoint.decode(at.apply("a/b").encode().substring(0, 12)).comparisons());
    }

    @ParameterizedTest
    @CsvSource({"f.[[:digit:]], f.1, f.d]", "[![:upper:]_], é, É", "[[:xdigit:]], f, g", "[]a], ], b", "[a\\]], ], b",
            "[a\\-c], -, b", "[a-c&], b, d", "/a[+-9]b, a.b, a/b"})
    void bracketsMatchAsInAShell(String pattern, String matched, String other) {
        assertEquals(List.of(matched),
                Stream.of(matched, other)
                        .filter(path -> Exclusion.ofPattern(pattern).matches(BytePaths.of(path.getBytes(UTF_8)), null))
                        .toList());
    }

    /** Compares every pattern of up to three tokens with the JDK's glob, in each spelling of its slashes. */
    @Test
    void generatedPatternsMatchAsTheGlobsOfTheJdk() {
        List<String> paths = sequences(List.of("a", "b", "/a", "/b"), 3);
        for (String tokens : sequences(List.of("b", "/b", "?", "a*", "a**", "{a,b/a}"), 3)) {
            String glob = "/a" + tokens + "*";
            PathMatcher expected = FileSystems.getDefault().getPathMatcher("glob:" + glob);
            for (String slash : List.of("/", "//", "/./")) {
                Exclusion rule = Exclusion.ofPattern(glob.replace("/", slash));
                for (String path : paths) {
                    assertEquals(expected.matches(Path.of("/a" + path)), rule.matches("a" + path, null),
                            () -> glob.replace("/", slash) + " on a" + path);
                }
            }
        }
    }

    private static List<String> sequences(List<String> tokens, int maxLength) {
        return maxLength == 0
                ? List.of("")
                : Stream.concat(Stream.of(""),
                        sequences(tokens, maxLength - 1).stream().flatMap(start -> tokens.stream().map(start::concat)))
                        .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', value = {"*.{a,b} x.{a,b} x.c", "{a,b} {a,b} a", "*{*,*}* {a,b} a", "*\\{a,b} {a,b} a",
            "*[{a,b}] , c", "a/**/b a/b ab", "**/b b ab"})
    void literalBracesAndEmptyLevelsMatch(String pattern, String matched, String other) {
        bracketsMatchAsInAShell(pattern, matched, other);
    }
}
