package io.nokv.server.process;

import io.nokv.testing.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The classes of another version of this project, for nodes of a cluster that is upgraded.
 *
 * @param classPath with {@link StormNode} as it is here
 * @param startOptions the options that use the launcher's startup cache, if the tree has one
 */
public record OtherVersion(String classPath, List<String> startOptions) {
    /** What {@code TREE/nokv build} has made; null when {@code tree} is empty. */
    public static OtherVersion in(String tree) throws IOException {
        if (tree.isEmpty()) {
            return null;
        }
        String[] built = Files.readString(Path.of(tree, ".nokv-build", "class-path")).strip()
                .split(File.pathSeparator);
        String tests = StormNode.class.getProtectionDomain().getCodeSource().getLocation().getPath();
        return new OtherVersion(Stream.concat(Stream.of(built).map(part -> Path.of(tree).resolve(part).toString()),
                Stream.of(tests)).collect(Collectors.joining(File.pathSeparator)),
                startupCache(Path.of(tree)).map(cache -> List.of("-XX:AOTCache=" + cache,
                        "-XX:+UseCompactObjectHeaders", "-Xlog:cds=off", "-Xlog:aot=off")).orElse(List.of()));
    }

    /** Returns the cache that the launcher of a tree has created. The JVM ignores one that belongs to other jars. */
    public static Optional<Path> startupCache(Path tree) throws IOException {
        try (Stream<Path> files = Files.list(tree.resolve(".nokv-build"))) {
            return files.filter(file -> file.getFileName().toString().matches("aot-\\d+")).findFirst();
        }
    }

    /** Returns the {@code nokv} command of this version. */
    public Jvm nokv() {
        return Jvm.nokv().withClassPath(classPath).with(startOptions.toArray(String[]::new));
    }
}
