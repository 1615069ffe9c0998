package io.nokv.sql.expr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.type.Dialect;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class PatternsTest {
    @Test
    void bothDialectsAcceptTheSameSyntaxAndAsciiTexts() {
        List<String> tokens = List.of(
                "a b A . * + ? | ( ) ) (?: (?i) (?i: (?-i) (?U) (?P<n> [ [ ] ] ^ $ - : { } {2} {1,} {,1} {01} \\b \\B \\A \\z \\Q \\E \\pL \\P{Lu} \\w \\D \\. \\\\ \\141 \\x{62} \\t [:alpha:] [:^xdigit:]"
                        .split(" ", -1));
        TestSeed.check(PatternsTest.class, random -> {
            for (int i = 0; i < Tier.size(2_000, 200_000); i++) {
                String pattern = random.ints(random.nextInt(7), 0, tokens.size()).mapToObj(tokens::get)
                        .collect(Collectors.joining());
                assertEquals(found(Dialect.NOKV, pattern), found(Dialect.POSTGRESQL, pattern), pattern);
            }
        });
    }

    private static String found(Dialect dialect, String pattern) {
        Patterns.Cache cache = new Patterns.Cache(dialect);
        try {
            return List.of("", "a", "A", "aab", "b-a", "]", "a{01}", ":\t.").stream()
                    .filter(text -> Patterns.isFound(cache, () -> {}, text, pattern, "")).toList()
                    .toString();
        } catch (SqlFailure e) {
            return e.sqlState();
        }
    }

    @Test
    void theGroupsOfALongMatchNeedNoBacktracking() {
        assertEquals("a",
                Patterns.first(new Patterns.Cache(Dialect.POSTGRESQL), () -> {}, "a".repeat(200_000),
                        "(a|a.*b|(a*)*c)*", true));
    }

    @Test
    void aLongSearchCanBeCancelledAndAnAnchoredOneEndsEarly() {
        Runnable cancelled = () -> {
            throw new CancellationException();
        };
        String text = "a".repeat(100_000);
        for (Dialect dialect : List.of(Dialect.NOKV, Dialect.POSTGRESQL)) {
            Patterns.Cache cache = new Patterns.Cache(dialect);
            assertThrows(CancellationException.class,
                    () -> Patterns.first(cache, cancelled::run, text, "a|a.*b", false));
            assertEquals(1, Patterns.count(cache, cancelled::run, text, "^a"));
            assertEquals(0, Patterns.count(cache, cancelled::run, text, "(^b)c"));
            assertEquals("c", Patterns.first(cache, () -> {}, text + "bc", "ab(.)", true));
        }
    }

    @Test
    void aReplacementStopsAtTheLimitOfAText() {
        assertEquals("54000",
                assertThrows(SqlFailure.class,
                        () -> Patterns.replace(new Patterns.Cache(Dialect.POSTGRESQL), () -> {},
                                "a".repeat(100_000), ".*", "\\&".repeat(100_000), ""))
                        .sqlState());
    }
}
