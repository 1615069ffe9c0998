package io.nokv.server.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the generated lists of the reference are current. With {@code -Dnokv.rewrite=true}, it rewrites them. */
@Tag(Tier.LINT)
class GeneratedListsTest {
    private static final String END = "<!-- end generated -->";

    @Test
    void theListsAreThoseOfTheCode() throws Exception {
        CommandListings commands = new CommandListings();
        Regions regions = new Regions(Map.of("command", commands.commands(), "options", commands.options(),
                "fields", ServerListings.fields(), "tokens", ServerListings.tokens(), "errors", ServerListings.errors(),
                "metrics", ServerListings.metrics(), "columns", ServerListings.columns(), "functions",
                ServerListings.functions(), "rpcs", ServerListings.rpcs(), "warnings", ServerListings.warnings()));
        List<Path> stale = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SourceTree.resolve("docs/reference"))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md")).sorted().toList()) {
                String stored = Files.readString(page);
                String current = regions.fill(stored);
                if (Boolean.getBoolean("nokv.rewrite")) {
                    Files.writeString(page, current);
                } else if (!current.equals(stored)) {
                    stale.add(SourceTree.ROOT.relativize(page));
                }
            }
        }
        assertEquals(Set.of(), regions.unplaced(),
                "name these items in a marker <!-- generated ... --> in docs/reference");
        assertEquals(List.of(), stale,
                "these pages differ from the code; edit the descriptions there, and run ./nokv docs-reference");
    }

    private static Regions sample() {
        return new Regions(
                Map.of("list", new Listing("", Map.of("a", Markdown.row("`a`", "Unlimited, or a limit"), "b", ""))));
    }

    @Test
    void aRegionGetsItsItemsAndLinks() {
        String marker = "before\n<!-- generated list: a\na [limit](x.md)\na [More](y.md)\n-->\n";
        Regions regions = sample();
        assertEquals(marker + "\n| `a` | Unlimited, or a [limit](x.md). See [More](y.md). |\n\n" + END + "\nafter",
                regions.fill(marker + "stale\n" + END + "\nafter"));
        assertEquals(Set.of("list: b"), regions.unplaced());
    }

    @Test
    void invalidMarkersAreRejected() {
        for (String region : List.of("other: a -->\n" + END, "list: c -->\n" + END, "list: a, a -->\n" + END,
                "list: a\nc [x](x.md)\n-->\n" + END, "list: a\nno link\n-->\n" + END, "list: a -->\nprose",
                "list: a -->\nprose\n<!-- generated list: b -->\n" + END)) {
            assertThrows(IllegalArgumentException.class, () -> sample().fill("<!-- generated " + region), region);
        }
    }

    @Test
    void literalsBecomeCodeSpans() {
        assertEquals("Run `nokv backup --list` (or `-x`) on `'*.tmp'`, `a_b` and `s3://B/P`, with TLS.",
                Markdown.text("Run nokv backup --list (or -x) on '*.tmp', `a_b` and s3://B/P, with TLS."));
    }
}
