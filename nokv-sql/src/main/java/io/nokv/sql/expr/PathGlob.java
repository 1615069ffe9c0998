package io.nokv.sql.expr;

import io.nokv.base.glob.Glob;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A shell pattern for paths. It is matched name by name, so that a walk can skip the directories that cannot lead to a match. A state is the set of
 * pattern segments that the next name may match. Immutable.
 */
public final class PathGlob {
    /** The state in which no path can match any more. */
    public static final long DEAD = 0;
    private static final int MAX_SEGMENTS = 62;
    private static final int MAX_ALTERNATIVES = 256;
    private static final int MAX_LENGTH = 4_096;

    private final String pattern;
    /** The alternatives of each segment. The list is empty for {@code **}. */
    private final List<List<Glob>> segments = new ArrayList<>();

    /** Compiles a pattern, or fails with 22023. */
    public PathGlob(String pattern) {
        this.pattern = pattern;
        if (pattern.length() > MAX_LENGTH) {
            throw invalid("is too complex: it has more than " + MAX_LENGTH + " characters");
        }
        if (!pattern.startsWith("/") && !pattern.startsWith("**/")) {
            throw invalid("is invalid: a path pattern must start with / or **/");
        }
        for (String segment : pattern.substring(pattern.startsWith("/") ? 1 : 0).split("/", -1)) {
            segments.add(segment.equals("**") ? List.of() : compile(segment));
        }
        if (segments.getLast().isEmpty()) {
            // A directory is not below itself.
            segments.add(compile("*"));
        }
        if (segments.size() > MAX_SEGMENTS) {
            throw invalid("is too complex: it has more than " + MAX_SEGMENTS + " path components");
        }
    }

    private SqlFailure invalid(String problem) {
        return SqlState.INVALID_PARAMETER.failure("the pattern '" + Casts.shorten(pattern) + "' " + problem);
    }

    private List<Glob> compile(String segment) {
        try {
            return alternatives(segment).stream().map(each -> new Glob(each, Glob.Syntax.SQL)).toList();
        } catch (IllegalArgumentException e) {
            throw invalid("is invalid: " + e.getMessage());
        }
    }

    /** Expands the braces of a segment. */
    private List<String> alternatives(String segment) {
        List<String> all = List.of("");
        for (int at = 0, end; at < segment.length(); at = end + 1) {
            char c = segment.charAt(at);
            end = c == '['
                    ? Glob.closingBracket(segment, at, Glob.Syntax.SQL)
                    : c == '{' ? segment.indexOf('}', at) : at;
            if (end < 0) {
                throw invalid("has a " + c + " that is not closed within its path component");
            }
            List<String> choices = c == '{'
                    ? List.of(segment.substring(at + 1, end).split(",", -1))
                    : List.of(segment.substring(at, end + 1));
            if (c == '{' && choices.stream().anyMatch(choice -> choice.contains("{") || choice.contains("["))) {
                throw invalid("is invalid: a path pattern cannot have { or [ inside braces");
            }
            if (all.size() * choices.size() > MAX_ALTERNATIVES) {
                throw invalid("is too complex: it has more than " + MAX_ALTERNATIVES
                        + " alternatives for one path component");
            }
            all = all.stream().flatMap(start -> choices.stream().map(choice -> start + choice)).toList();
        }
        return all;
    }

    public String pattern() {
        return pattern;
    }

    /** Returns the plain path before the first {@code **}, with a final slash. Returns null if there is no {@code **}, or a wildcard precedes it. */
    public @Nullable String recursiveDirectory() {
        int stars = (pattern + "/").indexOf("/**/");
        String directory = pattern.startsWith("**/") ? "/" : stars < 0 ? null : pattern.substring(0, stars + 1);
        return directory != null && directory.chars().noneMatch(c -> "*?[{".indexOf(c) >= 0) ? directory : null;
    }

    public boolean matches(String path) {
        return path.startsWith("/") && (stateAfter(path) & (1L << segments.size())) != 0;
    }

    /** Returns the state after the names of a path. The path of the root is empty. */
    public long stateAfter(String path) {
        long state = closure(1);
        for (int from = 1, to; from <= path.length() && state != DEAD; from = to + 1) {
            int slash = path.indexOf('/', from);
            to = slash < 0 ? path.length() : slash;
            state = step(state, path.substring(from, to));
        }
        return state;
    }

    /** Returns the state after one more name. */
    public long step(long state, String name) {
        long next = DEAD;
        for (int i = 0; i < segments.size(); i++) {
            if ((state & (1L << i)) != 0) {
                next |= segments.get(i).isEmpty() ? 1L << i : matchesAny(segments.get(i), name) ? 2L << i : 0;
            }
        }
        return closure(next);
    }

    private long closure(long state) {
        long all = state;
        for (int i = 0; i < segments.size(); i++) {
            if ((all & (1L << i)) != 0 && segments.get(i).isEmpty()) {
                all |= 2L << i;
            }
        }
        return all;
    }

    /** Returns whether a path below the directory with this state can match. */
    public boolean continues(long state) {
        return (state & ~(1L << segments.size())) != DEAD;
    }

    /** Returns a text with which each name starts that can follow in this state. */
    public String namePrefix(long state) {
        int at = Long.numberOfTrailingZeros(state);
        if (Long.bitCount(state) != 1 || at >= segments.size() || segments.get(at).size() != 1) {
            return "";
        }
        return segments.get(at).getFirst().prefix();
    }

    private static boolean matchesAny(List<Glob> globs, String name) {
        for (Glob glob : globs) {
            if (glob.matches(name)) {
                return true;
            }
        }
        return false;
    }
}
