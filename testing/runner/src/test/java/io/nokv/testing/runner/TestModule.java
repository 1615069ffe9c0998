package io.nokv.testing.runner;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Maven module whose tests are compiled. They run in its directory and with its class path, as in an IDE.
 *
 * @param name the directory relative to the root of the source tree
 */
record TestModule(String name, Path directory) {
    /** Returns the modules of the usual build that have tests, in the order of the parent POM. Optional ones are in its profiles. */
    static List<TestModule> find(Path root) throws IOException {
        String pom = Files.readString(root.resolve("pom.xml"));
        return Pattern.compile("<module>(.*?)</module>").matcher(pom.substring(0, pom.indexOf("</modules>"))).results()
                .map(match -> new TestModule(match.group(1), root.resolve(match.group(1))))
                .filter(module -> Files.isDirectory(module.directory().resolve("src/test/java"))).toList();
    }

    /** Returns the names of the top-level classes of the test sources, sorted. */
    List<String> classNames() throws IOException {
        Path sources = directory.resolve("src/test/java");
        try (Stream<Path> files = Files.walk(sources)) {
            return files.map(file -> sources.relativize(file).toString()).filter(file -> file.endsWith(".java"))
                    .map(file -> file.substring(0, file.lastIndexOf('.')).replace(File.separatorChar, '.')).sorted()
                    .toList();
        }
    }

    /** Returns the module's classes, the libraries that the build recorded for it, and the runner itself. */
    List<String> classPath() throws IOException {
        Set<String> entries = new LinkedHashSet<>(List.of(directory.resolve("target/test-classes").toString(),
                directory.resolve("target/classes").toString()));
        for (String list : List.of(Files.readString(directory.resolve("target/test.classpath")).strip(),
                System.getProperty("java.class.path"))) {
            entries.addAll(List.of(list.split(File.pathSeparator, -1)));
        }
        return List.copyOf(entries);
    }
}
