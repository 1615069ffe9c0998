package io.nokv.load.directory;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.load.posix.Posix;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.FileIdentity;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TargetDirectory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The directories above a local source. The parents of the target stand for them if the target has the source's own path, or if the source is a
 * subdirectory of an indexed directory.
 */
public record LocalParents(ImportOptions options, Supplier<Posix> opener) implements TargetDirectory.Parents {
    @Override
    public List<PathEntry> below(@Nullable Attributes ancestor, int count) {
        try (Posix posix = opener.get()) {
            List<String> names = namesOf(absoluteSource(posix));
            int depth = names.size() - 1 - count;
            if (depth < 0 || !(names.equals(namesOf(options.target())) || (ancestor != null
                    && FileIdentity.isSame(ancestor, posix.status(pathOf("/", names, depth), true))))) {
                return new ArrayList<>();
            }
            // If an ACL cannot be read, only the owner gets access.
            LocalEntries entries = new LocalEntries(options, (_, _) -> {});
            List<PathEntry> parents = new ArrayList<>();
            try (Posix.Directory root = posix.openDirectory(BytePaths.bytes("/"), true)) {
                for (int i = depth + 1; i < names.size(); i++) {
                    byte[] path = pathOf("", names, i);
                    parents.add(entries.entry(path, root.status(path), root, path, 0));
                }
            }
            return parents;
        }
    }

    private byte[] absoluteSource(Posix posix) {
        if (options.source().length > 0 && options.source()[0] == '/') {
            return options.source();
        }
        try (Posix.Directory top = posix.openDirectory(options.source(), true)) {
            return top.realPath();
        }
    }

    private static List<String> namesOf(byte[] path) {
        return Arrays.stream(BytePaths.of(path).split("/", -1)).filter(name -> !name.isEmpty() && !name.equals("."))
                .toList();
    }

    /** The final dot makes the kernel follow a symlink at the last name. */
    private static byte[] pathOf(String prefix, List<String> names, int depth) {
        return BytePaths.bytes(prefix + String.join("/", names.subList(0, depth)) + "/.");
    }
}
