package io.nokv.system.expressions;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** The identifiers of one random history: keywords, names of functions, and names that need quotes. */
final class RandomNames {
    /** Words that are values by themselves, or that the statements of the server use. */
    private static final List<String> SPECIAL = List.of("user", "current_user", "session_user", "current_role",
            "current_date", "current_time", "current_timestamp", "localtime", "localtimestamp", "current_schema",
            "current_catalog", "pi", "unknown", "null", "true", "default", "source", "altered", "fixed", "c0", "mount",
            "inode", "path", "name", "content", "location", "scope", "column1");
    private static final List<String> ODD = List.of("Mixed Case", "UPPER", "a\"b", "it's", "a.b", "a,b", "1st", "é😀",
            "a--b", "/*", "$1", "?", "a;b", "a\\b", " a", "(a)", "a\nb", "%s");

    private final Random random;
    private final List<List<String>> groups;
    private final Set<String> restricted;
    private final Map<String, String> spellings = new HashMap<>();
    private final Set<String> used = new HashSet<>();

    /** @param restricted the keywords that PostgreSQL's {@code quote_ident} quotes */
    RandomNames(Random random, List<String> keywords, Set<String> restricted, List<String> functions) {
        this.random = random;
        this.groups = List.of(SPECIAL, ODD, keywords, functions);
        this.restricted = restricted;
    }

    /** Returns an unused name as a statement spells it. NoKV matches names without regard to case, so no two differ only in case. */
    String next() {
        while (true) {
            List<String> group = groups.get(random.nextInt(groups.size()));
            String name = group.get(random.nextInt(group.size()));
            if (used.add(name.toLowerCase(Locale.ROOT))) {
                return spelled(name);
            }
        }
    }

    /** Returns the spelling of a name from the catalog. It is the same throughout a history. */
    String spelled(String name) {
        return spellings.computeIfAbsent(name,
                _ -> name.matches("[a-z_][a-z0-9_]*") && !restricted.contains(name) && random.nextInt(4) > 0
                        ? name
                        : '"' + name.replace("\"", "\"\"") + '"');
    }
}
