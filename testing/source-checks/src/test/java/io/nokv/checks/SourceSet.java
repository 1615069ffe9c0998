package io.nokv.checks;

import io.nokv.testing.SourceTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The main or the test sources of one Maven module. */
record SourceSet(Path module, boolean test) {
    /** Returns the source sets of all modules in the tree. */
    static List<SourceSet> all() throws IOException {
        try (Stream<Path> poms = Files.find(SourceTree.ROOT, 3, (file, _) -> file.endsWith("pom.xml"))) {
            return poms.map(Path::getParent).sorted()
                    .flatMap(module -> Stream.of(new SourceSet(module, false), new SourceSet(module, true)))
                    .filter(set -> Files.isDirectory(set.directory())).toList();
        }
    }

    /** Returns the class name of a path such as {@code module/src/main/java/a/B.java}. */
    static String className(String path) {
        return path.replaceAll(".*src/(main|test)/java/|\\.java$", "").replace('/', '.');
    }

    Path directory() {
        return module.resolve(test ? "src/test/java" : "src/main/java");
    }

    /** Returns the Java files that declare types, sorted. */
    List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(directory())) {
            return files.filter(file -> file.toString().endsWith(".java") && !file.endsWith("package-info.java"))
                    .sorted().toList();
        }
    }

    Path classes() {
        return module.resolve(test ? "target/test-classes" : "target/classes");
    }

    /** Returns whether the module is built only with a Maven profile. */
    boolean isOptional() {
        return module.toString().endsWith("-spark") || module.endsWith("file-systems");
    }

    /** Returns whether the build has compiled the module. One behind an inactive Maven profile is not compiled. */
    boolean isBuilt() {
        return Files.exists(module.resolve("target/test.classpath"));
    }

    /** Returns the module's own classes and its libraries, which the parent POM records in every build with tests. */
    String classPath() throws IOException {
        List<String> entries = new ArrayList<>();
        entries.add(module.resolve("target/test-classes").toString());
        entries.add(module.resolve("target/classes").toString());
        entries.add(Files.readString(module.resolve("target/test.classpath")).strip());
        return String.join(File.pathSeparator, entries);
    }
}
