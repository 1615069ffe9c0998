package io.nokv.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The names and contents of a directory's files, for a test that nothing in it has changed. */
public final class DirectoryDigest {
    private DirectoryDigest() {}

    /** Returns a hash of each file by its relative path, except for the engine's lock file. */
    public static Map<String, Integer> of(Path directory) throws IOException {
        Map<String, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("LOCK")) {
                    hashes.put(directory.relativize(file).toString(), Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        return hashes;
    }
}
