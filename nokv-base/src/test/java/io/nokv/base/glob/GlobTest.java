package io.nokv.base.glob;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.testing.TestSeed;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The wildcards and the differences between the syntaxes. */
class GlobTest {
    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            [[:digit:]] 1 true true true
            [![:digit:]x] 1 false false false
            [[:alpha:]] é true true false
            []a-c-] - true true true
            \\* * false true true
            \\x* \\xff true false false
            a**z a/z false true false
            """)
    void eachSyntaxKeepsItsMeaning(String pattern, String text, boolean inSql, boolean inImport, boolean inGit) {
        assertEquals(List.of(inSql, inImport, inGit),
                Stream.of(Glob.Syntax.values()).map(syntax -> new Glob(pattern, syntax).matches(text)).toList());
    }

    @Test
    void wildcardsMatchLikeTheirRegularExpressions() {
        List<String> globs = List.of("a", "b", "/", "?", "*a", "*/", "**b", "/**/", "[!a]", "*", "**");
        List<String> regexes = List.of("a", "b", "/", "[^/]", "[^/]*a", "[^/]*/", ".*b", "/(.*/)?", "[^a/]", "[^/]*",
                ".*");
        TestSeed.check(GlobTest.class, random -> {
            for (int i = 0; i < 50_000; i++) {
                // Stars come last, so that no two parts form one wildcard.
                List<Integer> parts = IntStream.concat(random.ints(random.nextInt(5), 0, globs.size() - 2),
                        random.ints(1, 0, globs.size())).boxed().toList();
                String glob = parts.stream().map(globs::get).collect(Collectors.joining());
                String text = random.ints(random.nextInt(9), 0, 3).mapToObj(globs::get).collect(Collectors.joining());
                assertEquals(text.matches(parts.stream().map(regexes::get).collect(Collectors.joining())),
                        new Glob(glob, Glob.Syntax.IMPORT).matches(text), glob + " " + text);
            }
        });
    }

    @Test
    void manyWildcardsAreNotExponential() {
        assertFalse(new Glob("*a**a".repeat(30) + "b", Glob.Syntax.IMPORT).matches("a".repeat(255)));
    }
}
