package io.nokv.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/** The location of the source tree. Tests name its files by their paths from the root, so that they can move between modules. */
public final class SourceTree {
    /** The absolute path of the directory that has the launcher and the parent pom. */
    public static final Path ROOT = findRoot();

    private SourceTree() {}

    /** Returns the absolute path of a file in the source tree, such as {@code docs/develop.md}. */
    public static Path resolve(String pathFromRoot) {
        return ROOT.resolve(pathFromRoot);
    }

    private static Path findRoot() {
        Path start = Path.of("").toAbsolutePath();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.isRegularFile(directory.resolve("nokv")) && Files.isRegularFile(directory.resolve("pom.xml"))) {
                return directory;
            }
        }
        throw new IllegalStateException("the working directory " + start + " is not inside the NoKV source tree");
    }
}
