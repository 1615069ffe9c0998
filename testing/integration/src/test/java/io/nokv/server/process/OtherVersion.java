package io.nokv.server.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The classes of another version of this project, for nodes of a cluster that is upgraded.
 *
 * @param classPath with {@link StormNode} as it is here
 */
public record OtherVersion(String classPath) {
    /** What {@code TREE/nokv build} has made; null when {@code tree} is empty. */
    public static OtherVersion in(String tree) throws IOException {
        if (tree.isEmpty()) {
            return null;
        }
        String[] built = Files.readString(Path.of(tree, ".nokv-build", "class-path")).strip()
                .split(File.pathSeparator);
        String tests = StormNode.class.getProtectionDomain().getCodeSource().getLocation().getPath();
        return new OtherVersion(Stream.concat(Stream.of(built).map(part -> Path.of(tree).resolve(part).toString()),
                Stream.of(tests)).collect(Collectors.joining(File.pathSeparator)));
    }
}
