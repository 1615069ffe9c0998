package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.releases.AllowedDifferences.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A difference from the previous release is accepted only with its upgrade step in the release notes. */
final class AllowedDifferencesTest {
    private static final List<String> NOTES = List.of("| **Sums.** `a \\| b` is exact. | Right results | Cast it. |",
            "| **No step** | Right results | None. |", "| **No gain** | | Cast it. |", "| **No cells** |");

    private static Differences allowing(String... lines) {
        return new Differences(Kind.SCRIPT, new AllowedDifferences(List.of(lines), NOTES));
    }

    private static void assertRejected(String expected, Executable check) {
        String message = assertThrows(AssertionError.class, check).getMessage();
        assertTrue(message.contains(expected), message);
    }

    @Test
    void everyListedDifferenceHasItsUpgradeStep() {
        assertDoesNotThrow(AllowedDifferences::read);
    }

    @ParameterizedTest
    @ValueSource(strings = {"No step", "No gain", "No cells", "No row"})
    void aBreakNeedsAGainAndAStep(String name) {
        assertRejected("no row with a gain and an upgrade step", () -> allowing("# Break: " + name, "script SELECT 1"));
    }

    @Test
    void eachParagraphNeedsABreak() {
        assertRejected("SELECT 2", () -> allowing("# Break: Sums", "script SELECT 1", "", "# Why", "script SELECT 2"));
    }

    @Test
    void anAllowedResultIsNoAllowedFailure() {
        Differences differences = allowing("# Break: Sums", "script SELECT 1");
        differences.compare("a.iq", "SELECT 1", "> 1", "> 2");
        differences.assertExact();
        differences.compare("a.iq", "SELECT 1", "> 1", "! 42601 syntax");
        assertRejected("script fails SELECT 1", differences::assertAllowed);
    }

    @Test
    void aPatternAllowsOnlyItsMatchesAndMustHaveOne() {
        Differences differences = allowing("# Break: Sums", "script ~ ^a\\.iq:", "record ~ .");
        assertRejected("remove these lines", differences::assertExact);
        differences.compare("a.iq", "SELECT 1", "> 1", "> 2");
        differences.assertExact();
        differences.compare("b.iq", "SELECT 1", "> 1", "> 2");
        assertRejected("in b.iq", differences::assertAllowed);
    }
}
