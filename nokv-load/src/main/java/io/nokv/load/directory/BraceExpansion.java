package io.nokv.load.directory;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The expansion of lists such as <code>*.{tmp,bak}</code>. A pattern without a star can be the name of a file, so its braces stay literal. */
final class BraceExpansion {
    private static final int MAX_PATTERNS = 1_000;
    /** Matches an escape, a bracket expression, or an innermost list with its members in group 1. */
    private static final Pattern TOKEN = Pattern
            .compile("(?s)\\\\.|\\[[!^]?]?+(?:\\[:\\w+:]|\\\\.|[^]])*+]|\\{([^{}\\[\\\\,]*+,[^{}\\[\\\\]*+)}");

    private BraceExpansion() {}

    /** Returns the pattern itself, followed by its expansions. */
    static List<String> of(String glob) {
        List<String> patterns = new ArrayList<>(List.of(glob));
        if (glob.contains("*")) {
            expand(glob, patterns);
        }
        return patterns.stream().distinct().toList();
    }

    private static void expand(String glob, List<String> patterns) {
        for (Matcher token = TOKEN.matcher(glob); token.find();) {
            List<String> members = token.group(1) == null ? List.of() : List.of(token.group(1).split(",", -1));
            // A pattern such as *{*,*}* selects names with braces. Its expansion would match every name.
            if (!members.isEmpty() && members.stream().noneMatch(member -> member.matches("[*?]+"))) {
                String before = glob.substring(0, token.start());
                String after = glob.substring(token.end());
                members.forEach(member -> expand(before + member + after, patterns));
                return;
            }
        }
        if (patterns.size() > MAX_PATTERNS) {
            throw new IllegalArgumentException(
                    "its braces give more than " + MAX_PATTERNS + " patterns; use wildcards");
        }
        if (!glob.isEmpty()) {
            patterns.add(glob);
        }
    }
}
