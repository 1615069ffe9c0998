package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.glob.Glob;
import io.nokv.fsmeta.merge.RelativePaths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The patterns of a folder's {@code .nokvignore} files, with the syntax and the precedence of Git. */
final class IgnoreRules {
    static final String FILE = ".nokvignore";
    static final String GIT = ".git";
    /** A lone CR ends a line too, except in the two patterns for the icon file of macOS, whose name ends with one. */
    private static final String LINE_END = "\r?\n|\r(?!\r\n|])";
    private record Rule(Glob pattern, boolean isNegated, boolean needsDirectory) {}

    private final Map<String, List<Rule>> byDirectory = new HashMap<>();
    /** The path of the folder below the directory of the outermost rules. */
    private final String prefix;

    IgnoreRules() {
        this("");
    }

    private IgnoreRules(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the rules of the directories from {@code root} down to the parent of {@code folder}. */
    static IgnoreRules above(Path folder, Path root) throws IOException {
        IgnoreRules rules = new IgnoreRules(root.relativize(folder).toString());
        for (String path : RelativePaths.withAncestors(rules.prefix)) {
            Path file = root.resolve(path).resolveSibling(FILE);
            if (Files.isRegularFile(file)) {
                rules.addLines(RelativePaths.parent(path), decode(Files.readAllBytes(file), file.toString()));
            }
        }
        return rules;
    }

    IgnoreRules copy() {
        IgnoreRules copy = new IgnoreRules(prefix);
        byDirectory.forEach((directory, rules) -> copy.byDirectory.put(directory, new ArrayList<>(rules)));
        return copy;
    }

    /** Returns the text of a file in UTF-8, or in UTF-16 with a byte order mark, as PowerShell writes it. */
    static String decode(byte[] bytes, String file) throws IOException {
        int mark = bytes.length < 2 ? 0 : ((bytes[0] & 0xFF) << 8) | (bytes[1] & 0xFF);
        String text = new String(bytes, mark == 0xFEFF || mark == 0xFFFE ? UTF_16 : UTF_8);
        if (text.indexOf(0) >= 0 || (mark >= 0xFEFF && text.indexOf(0xFFFD) >= 0)) {
            throw new IOException("cannot read the patterns in " + file + "; save it as UTF-8 text");
        }
        return text;
    }

    /** Adds the lines of a directory's file. They take precedence over earlier lines, and over those of its ancestors. */
    void add(String directory, String text) {
        addLines(directory.isEmpty() ? prefix : RelativePaths.child(prefix, directory), text);
    }

    private void addLines(String directory, String text) {
        for (String raw : text.replaceFirst("^\uFEFF", "").split(LINE_END, -1)) {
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
    boolean matches(String inFolder, boolean isDirectory) {
        String path = RelativePaths.child(prefix, inFolder);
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
