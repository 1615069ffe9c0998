package io.nokv.load.input;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The layout of the text that a program prints, as regular expressions over the bytes of a line. {@link ListingRows} gives the named groups
 * their meaning, so another program needs only another row of {@link #ALL}.
 *
 * @param command the program's name in messages
 * @param entry a line that describes a file
 * @param ignored a line that describes no file, such as a total
 */
record ListingFormat(InputFormat format, String command, Pattern entry, Pattern ignored) {
    private static final String MODE = "(?<mode>[-dlpscbh][-rwxsStT]{9}[+.@]?)";
    private static final String SIZE = "(?:(?<size>\\d+)|(?<rounded>[\\d.,]+[BKkMGTPE])|(?<major>\\d{1,9}), *+(?<minor>\\d{1,9}))";
    private static final String ISO_MINUTES = "\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d";
    private static final String ISO_TIME = ISO_MINUTES + "(?::\\d\\d(?:\\.\\d+)?)?";
    /** A month's name in any language, or its number with a sign such as the Japanese one. */
    private static final String MONTH = "[^ \\d]{1,30}+";
    private static final String LS_TIME = "(?:(?<time>" + ISO_MINUTES + ":\\d\\d(?:\\.\\d+)? [-+]\\d{4}|" + ISO_TIME
            + "|\\d{4}-\\d\\d-\\d\\d )"
            + "|(?<lstime>(?:\\d{0,2}" + MONTH + " ++\\d\\d?|\\d\\d?\\.? ++" + MONTH
            + ") ++(?:\\d\\d?:\\d\\d(?::\\d\\d \\d{4})?|\\d{4})"
            + "|\\d\\d-\\d\\d \\d\\d:\\d\\d))";
    /** The columns of ls -l after the link count. A group's name can contain spaces. */
    private static final String LS_COLUMNS = " ++(?<owner>\\S++)(?: ++(?<group>\\S.{0,100}?))?? ++" + SIZE + " ++"
            + LS_TIME + " (?<path>.+)";
    static final List<String> STORAGE_CLASSES = List.of("STANDARD_IA", "STANDARD", "REDUCED_REDUNDANCY", "ONEZONE_IA",
            "INTELLIGENT_TIERING", "GLACIER_IR", "GLACIER", "DEEP_ARCHIVE", "OUTPOSTS", "EXPRESS_ONEZONE", "NEARLINE",
            "COLDLINE", "ARCHIVE", "MULTI_REGIONAL", "REGIONAL");
    private static final String HASH = "(?<hash>\\p{XDigit}{32}|\\p{XDigit}{40}|\\p{XDigit}{56}|\\p{XDigit}{64}|\\p{XDigit}{96}|\\p{XDigit}{128})";
    private static final String TOTALS = " *Total (?:Objects|Size): .*";
    private static final String NOTHING = "(?!)";

    /** If several layouts match equally many lines, the first one applies. */
    private static final List<ListingFormat> ALL = List.of(
            // The size ends in column 30, which tells "5 Bytes" from a key that starts with "Bytes".
            of(InputFormat.AWS_S3_LS, "aws s3 ls",
                    "(?:(?<time>" + ISO_MINUTES
                            + ":\\d\\d) ++(?:(?<size>\\d+)|(?<rounded>[\\d.]+ (?:Bytes?|[KMGTPE]iB)))"
                            + "(?<=.{30})| *+PRE(?= .*/$)) (?<key>.+)",
                    TOTALS),
            of(InputFormat.MC_LS, "mc ls",
                    "\\[(?<time>" + ISO_TIME + ") (?<zone>[-+\\w]+)] ++(?<rounded>[\\d.]+(?:[KMGTPE]i)?B) (?:(?<class>"
                            + String.join("|", STORAGE_CLASSES)
                            + ") )?+(?<version>\\S+ v\\d+ (?:PUT|DEL) )?(?<key>.+)",
                    TOTALS),
            // A directory has a hyphen where ls has a link count.
            of(InputFormat.HDFS_LS, "hdfs dfs -ls",
                    "(?=d\\S+ +-|-.{10} [ \\d]{3})" + MODE + " ++(?:-|(?<replication>\\d+)) (?<owner>\\S++) ++"
                            + "(?<group>\\S.{0,100}?) ++(?:(?<size>\\d+)|(?<rounded>[\\d.]+ [KMGTPE])) (?<time>"
                            + ISO_MINUTES + ") (?<path>.+)",
                    "Found \\d+ items?"),
            of(InputFormat.TAR, "tar tv",
                    MODE + " (?<owner>[^/]{1,100})/(?<group>\\S.{0,100}?) ++" + SIZE + " (?<time>" + ISO_TIME
                            + ") ++(?<path>.+)",
                    NOTHING),
            // The tar of BSD and macOS prints the columns of ls, with a link count of 0.
            of(InputFormat.TAR, "tar tv", MODE + " ++0" + LS_COLUMNS, NOTHING),
            // The word for "total" depends on the language.
            of(InputFormat.LS, "ls -l", MODE + " ++\\d++" + LS_COLUMNS, "[^ \\d]{1,30} [\\d.,]+[BKkMGTPE]?|.*:"),
            of(InputFormat.SHA256SUM, "sha256sum", "(?<escaped>\\\\)?" + HASH + " [ *](?<path>.+)", NOTHING),
            of(InputFormat.SHA256SUM, "sha256sum",
                    "(?<escaped>\\\\)?(?<algorithm>[A-Z][\\w-]{1,20}) ?\\((?<path>.+)\\) ?= " + HASH, NOTHING));

    private static ListingFormat of(InputFormat format, String command, String entry, String ignored) {
        return new ListingFormat(format, command, Pattern.compile(entry, Pattern.DOTALL),
                Pattern.compile(ignored, Pattern.DOTALL));
    }

    /** Returns the layout that matches most of the lines, or null if none matches half of them. A format that the user has given always applies. */
    static @Nullable ListingFormat find(InputFormat wanted, List<String> lines) {
        ListingFormat best = null;
        long bestScore = -1;
        for (ListingFormat layout : ALL) {
            long entries = lines.stream().filter(layout.entry.asMatchPredicate()).count();
            long known = lines.stream().filter(layout.entry.asMatchPredicate().or(layout.ignored.asMatchPredicate()))
                    .count();
            boolean applies = layout.format == wanted
                    || (wanted == InputFormat.AUTO && entries > 0 && entries >= lines.size() - known);
            if (applies && known > bestScore) {
                best = layout;
                bestScore = known;
            }
        }
        return best;
    }

    /** Returns whether any of the lines is an entry or a total of {@code ls -l}. */
    static boolean hasLongLines(List<String> lines) {
        return ALL.stream().filter(layout -> layout.format == InputFormat.LS).anyMatch(layout -> lines.stream()
                .anyMatch(line -> layout.entry.matcher(line).matches() || line.matches("total [\\d.,]+[BKkMGTPE]?")));
    }
}
