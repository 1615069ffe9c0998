package io.nokv.server.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Records the {@link ApiSurface} of a release's client and driver, and of the classes that its manual or its examples use. */
final class ApiRecorder {
    static final String FILE = "api.txt";
    private static final Pattern CLIENT_OR_DRIVER = Pattern
            .compile("io\\.nokv\\.(fsmeta\\.api|fsmeta\\.client|jdbc)\\.[\\w$]+");
    private static final Pattern QUALIFIED_NAME = Pattern.compile("io\\.nokv(\\.[a-z0-9]+)+\\.[A-Z]\\w*");
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?s)```java\n.*?```");
    private static final Pattern SIMPLE_NAME = Pattern.compile("(?<![.\\w])[A-Z]\\w+");
    /** The pages for users. The others describe internals. */
    private static final String MANUAL = "README\\.md|examples/.*\\.md|docs/(guides/.*|reference/.*|getting-started"
            + "|concepts)\\.md";

    private ApiRecorder() {}

    /** Returns the lines of the record: each class or message, then its members with indentation. */
    static List<String> record(Release release, Path directory) throws IOException, InterruptedException {
        Set<String> qualified = new HashSet<>();
        Set<String> simple = new HashSet<>();
        for (String file : release.files(MANUAL + "|examples/src/main/.*\\.java")) {
            String text = release.source(file);
            QUALIFIED_NAME.matcher(text).results().map(MatchResult::group).forEach(qualified::add);
            JAVA_BLOCK.matcher(text).results().flatMap(block -> SIMPLE_NAME.matcher(block.group()).results())
                    .map(MatchResult::group).forEach(simple::add);
        }
        NavigableSet<String> classes = classes(release);
        // A simple name in the manual means a class of the client if there is one.
        classes.stream().filter(CLIENT_OR_DRIVER.asMatchPredicate())
                .forEach(name -> simple.remove(name.replaceFirst(".*[.$]", "")));
        classes.removeIf(name -> {
            String outer = name.replaceFirst("\\$.*", "");
            return !CLIENT_OR_DRIVER.matcher(name).matches() && !qualified.contains(outer)
                    && !simple.contains(outer.replaceFirst(".*\\.", ""));
        });
        NavigableSet<String> lines = new TreeSet<>(Release
                .output(release.java(ApiSurface.class, Files.write(directory.resolve("classes"), classes).toString())));
        List<String> out = new ArrayList<>();
        String owner = "";
        for (String line : lines) {
            if (!owner(line).equals(owner)) {
                owner = owner(line);
                out.add(owner);
            }
            out.add(line.substring(owner.length()));
        }
        return out;
    }

    /** Returns the lines of {@link ApiSurface} of a release. */
    static List<String> read(Release release) {
        List<String> lines = new ArrayList<>();
        String owner = "";
        for (String line : Release.lines(release.record(FILE))) {
            if (line.startsWith(" ")) {
                lines.add(owner + line);
            } else {
                owner = line;
            }
        }
        return lines;
    }

    static String owner(String line) {
        return line.substring(0, line.indexOf(' '));
    }

    /** Returns the names of a release's classes. The schema stands for those that are generated from it. */
    private static NavigableSet<String> classes(Release release) throws IOException, InterruptedException {
        NavigableSet<String> names = new TreeSet<>();
        for (String entry : release.source(".nokv-build/class-path").strip().split(":", -1)) {
            try (ZipFile jar = new ZipFile(release.tree().resolve(entry).toFile())) {
                jar.stream().map(ZipEntry::getName).filter(name -> name.matches("io/nokv/(?!proto/)[\\w/$]+\\.class"))
                        .forEach(name -> names.add(name.replaceFirst("\\.class$", "").replace('/', '.')));
            }
        }
        return names;
    }
}
