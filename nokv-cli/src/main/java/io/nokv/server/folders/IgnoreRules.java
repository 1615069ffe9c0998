package io.nokv.server.folders;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.glob.Glob;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The patterns of a folder's {@code .nokvignore} files, with the syntax and the precedence of Git. */
final class IgnoreRules {
    static final String FILE = ".nokvignore";
    static final String GIT = ".git";
    private record Rule(Glob pattern, boolean isNegated, boolean needsDirectory) {}

    private final Map<String, List<Rule>> byDirectory = new HashMap<>();

    /** Adds the lines of a directory's file. They take precedence over earlier lines, and over those of its ancestors. */
    void add(String directory, String text) {
        for (String raw : text.replaceFirst("^\uFEFF", "").split("\r?\n", -1)) {
            String line = withoutTrailingSpaces(asBytes(raw));
            if (!line.isEmpty() && !line.startsWith("#")) {
                byDirectory.computeIfAbsent(directory, _ -> new ArrayList<>()).addAll(parse(line));
            }
        }
    }

    /** Returns a text with one character for each byte, because Git matches bytes. */
    private static String asBytes(String text) {
        return new String(text.getBytes(UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static String withoutTrailingSpaces(String line) {
        int end = 0;
        for (int at = 0; at < line.length();) {
            char c = line.charAt(at);
            at += c == '\\' ? 2 : 1;
            end = c == ' ' ? end : Math.min(at, line.length());
        }
        return line.substring(0, end);
    }

    private static List<Rule> parse(String line) {
        boolean isNegated = line.startsWith("!");
        boolean needsDirectory = line.endsWith("/");
        String pattern = line.substring(isNegated ? 1 : 0, line.length() - (needsDirectory ? 1 : 0));
        String anchored = pattern.startsWith("/")
                ? pattern.substring(1)
                : pattern.contains("/") ? pattern : "**/" + pattern;
        try {
            return List.of(new Rule(new Glob(anchored, Glob.Syntax.GIT), isNegated, needsDirectory));
        } catch (IllegalArgumentException _) {
            // A pattern with a trailing backslash or a malformed set matches nothing, as in Git.
            return List.of();
        }
    }

    boolean isEmpty() {
        return byDirectory.isEmpty();
    }

    /** Returns whether a path itself is ignored. The caller also skips everything below an ignored directory. */
    boolean matches(String path, boolean isDirectory) {
        for (String directory = path; !directory.isEmpty() && !isEmpty();) {
            directory = RelativePaths.parent(directory);
            List<Rule> rules = byDirectory.get(directory);
            if (rules != null) {
                String relative = asBytes(path.substring(directory.isEmpty() ? 0 : directory.length() + 1));
                for (Rule rule : rules.reversed()) {
                    if ((isDirectory || !rule.needsDirectory) && rule.pattern.matches(relative)) {
                        return !rule.isNegated;
                    }
                }
            }
        }
        return false;
    }
}
