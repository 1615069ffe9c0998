package io.nokv.server.reference;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The writer of the generated regions in the manual's pages. Each item of each listing belongs in exactly one region:
 *
 * <pre>{@code
 * <!-- generated fields: grpc, http
 * http.mountNames [metrics](metrics.md#privacy)
 * -->
 * ...
 * <!-- end generated -->
 * }</pre>
 *
 * Descriptions in the code have no links, so each further line of the marker names a row and a link. The link replaces its own text in the
 * row's last cell. If the cell lacks that text, the link is appended.
 */
final class Regions {
    private static final Pattern REGION = Pattern
            .compile("(?s)(<!-- generated (\\w+): (.*?)-->\n)(.*?)(<!-- end generated -->|\\z)");
    private static final Pattern LINK = Pattern.compile("(\\S+) (\\[(.+)]\\(.+\\))");

    private final Map<String, Listing> listings;
    private final Set<String> unplaced = new TreeSet<>();

    Regions(Map<String, Listing> listings) {
        this.listings = listings;
        listings.forEach((kind, listing) -> listing.items().keySet().forEach(item -> unplaced.add(kind + ": " + item)));
    }

    /** Returns the page with current regions. */
    String fill(String page) {
        return REGION.matcher(page).replaceAll(
                region -> Matcher
                        .quoteReplacement(region.group(1) + "\n" + content(region) + "\n\n" + region.group(5)));
    }

    /** Returns the items that no region has selected so far. */
    Set<String> unplaced() {
        return unplaced;
    }

    private String content(MatchResult region) {
        Listing listing = listings.get(region.group(2));
        if (listing == null) {
            throw new IllegalArgumentException("unknown list " + region.group(2) + "; use one of " + listings.keySet());
        }
        if (region.group(5).isEmpty() || region.group(4).contains("<!-- generated")) {
            throw new IllegalArgumentException("<!-- end generated --> is missing after " + region.group(1));
        }
        List<String> marker = region.group(3).strip().lines().toList();
        StringBuilder text = new StringBuilder(listing.header());
        for (String item : marker.getFirst().split(", ", -1)) {
            if (!unplaced.remove(region.group(2) + ": " + item)) {
                throw new IllegalArgumentException(
                        item + " is unknown or listed twice; remove it from " + region.group(1));
            }
            text.append(listing.items().get(item));
        }
        List<String> lines = new ArrayList<>(text.toString().strip().lines().toList());
        marker.stream().skip(1).forEach(link -> addLink(lines, link));
        return String.join("\n", lines);
    }

    private static void addLink(List<String> lines, String request) {
        Matcher link = LINK.matcher(request);
        if (!link.matches()) {
            throw new IllegalArgumentException("expected ROW [TEXT](TARGET) in a marker, but found " + request);
        }
        Pattern wanted = Pattern.compile("(\\| .*`" + Pattern.quote(link.group(1)) + "[` ].*\\| )(.*) \\|");
        for (int i = 0; i < lines.size(); i++) {
            Matcher row = wanted.matcher(lines.get(i));
            if (row.matches()) {
                Matcher phrase = Pattern.compile("(?<![^ ])" + Pattern.quote(link.group(3)) + "(?![\\w`])")
                        .matcher(row.group(2));
                String cell = phrase.find()
                        ? phrase.replaceFirst(Matcher.quoteReplacement(link.group(2)))
                        : row.group(2).replaceFirst("\\.$", "") + ". See " + link.group(2) + ".";
                lines.set(i, row.group(1) + cell + " |");
                return;
            }
        }
        throw new IllegalArgumentException("no row matches the link " + request + "; correct or remove it");
    }
}
