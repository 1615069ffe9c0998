package io.nokv.checks;

import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** The classes of release 0.2.0, to which static analysis does not apply. */
final class Exemptions {
    static final Path FILE = SourceTree.resolve("testing/source-checks/exempt-classes.txt");
    static final String RELEASE_COMMIT = "9677779";

    private Exemptions() {}

    /** Returns the name that each exempt class had in the release, by its current name. */
    static Map<String, String> read() throws IOException {
        Map<String, String> releasedNames = new TreeMap<>();
        for (String line : Files.readAllLines(FILE)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] names = line.split(" ", 2);
                releasedNames.put(names[0], names[names.length - 1]);
            }
        }
        return releasedNames;
    }
}
