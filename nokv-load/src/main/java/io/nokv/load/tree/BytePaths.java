package io.nokv.load.tree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import java.util.Comparator;
import java.util.Set;

/** Relative paths as strings with one character per byte, which can be keys of maps. The top directory is the empty string. */
public final class BytePaths {
    /** The order in which a {@link TreeWriter} takes entries. */
    public static final Comparator<String> DEPTH_FIRST = (a, b) -> {
        for (int i = 0; i < Math.min(a.length(), b.length()); i++) {
            if (a.charAt(i) != b.charAt(i)) {
                return a.charAt(i) == '/' ? -1 : b.charAt(i) == '/' ? 1 : a.charAt(i) - b.charAt(i);
            }
        }
        return a.length() - b.length();
    };

    private BytePaths() {}

    public static String of(byte[] path) {
        return new String(path, ISO_8859_1);
    }

    public static byte[] bytes(String path) {
        return path.getBytes(ISO_8859_1);
    }

    public static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    /** Adds a path and its ancestors to a set that has the ancestors of all its paths. The top directory is left out. */
    public static void addWithAncestors(String path, Set<String> paths) {
        String next = path;
        while (!next.isEmpty() && paths.add(next)) {
            next = parent(next);
        }
    }

    /** Returns whether a path is at or below another one. */
    public static boolean isWithin(String path, String tree) {
        return tree.isEmpty()
                || (path.startsWith(tree) && (path.length() == tree.length() || path.charAt(tree.length()) == '/'));
    }

    public static FileName name(String path) {
        return TreePaths.lastName(bytes(path));
    }

    public static String join(String directory, byte[] name) {
        return directory.isEmpty() ? of(name) : directory + "/" + of(name);
    }

    /** Returns a path as SQL shows it. */
    public static String shown(String path) {
        return NameEscapes.escape(bytes(path));
    }
}
