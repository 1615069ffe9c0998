package io.nokv.load.tree;

import io.nokv.fsmeta.api.FileName;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The rules for the paths that a tree can hold. */
public final class TreePaths {
    private TreePaths() {}

    public static FileName lastName(byte[] path) {
        int start = path.length;
        while (start > 0 && path[start - 1] != '/') {
            start--;
        }
        return FileName.of(Arrays.copyOfRange(path, start, path.length));
    }

    /** Returns whether a path is below the directory with the given path. */
    public static boolean isBelow(byte[] path, byte[] directory) {
        int length = directory.length;
        return path.length > length
                && (length == 0 || (path[length] == '/' && Arrays.equals(path, 0, length, directory, 0, length)));
    }

    /** Returns {@code path} below {@code directory}. Either can be empty. */
    public static byte[] join(byte[] directory, byte[] path) {
        if (directory.length == 0 || path.length == 0) {
            return directory.length == 0 ? path : directory;
        }
        byte[] whole = Arrays.copyOf(directory, directory.length + 1 + path.length);
        whole[directory.length] = '/';
        System.arraycopy(path, 0, whole, directory.length + 1, path.length);
        return whole;
    }

    /** Returns why a tree cannot hold a path, or null if it can. The path is not empty, and has no leading or trailing slash. */
    public static @Nullable String problem(byte[] path) {
        int start = 0;
        for (int i = 0; i <= path.length; i++) {
            if (i < path.length && path[i] == 0) {
                return "it contains a NUL byte";
            }
            if (i < path.length && path[i] != '/') {
                continue;
            }
            int length = i - start;
            if (length == 0) {
                return "it has an empty component";
            }
            if (length > FileName.MAX_BYTES) {
                return "it has a component of " + length + " bytes, and the limit is " + FileName.MAX_BYTES;
            }
            if (length <= 2 && path[start] == '.' && path[i - 1] == '.') {
                return "it has the component \"" + ".".repeat(length) + "\"";
            }
            start = i + 1;
        }
        return null;
    }
}
