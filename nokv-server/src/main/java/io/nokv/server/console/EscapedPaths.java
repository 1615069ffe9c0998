package io.nokv.server.console;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Paths in the text form of {@link NameEscapes}, which pages receive and send back. */
final class EscapedPaths {
    private EscapedPaths() {}

    /** Returns the path with one leading slash and without empty components. */
    static String normalize(String path) {
        return Arrays.stream(path.split("/", -1)).filter(name -> !name.isEmpty())
                .collect(Collectors.joining("/", "/", ""));
    }

    static String join(String directory, String name) {
        return name.isEmpty() ? directory : directory.equals("/") ? "/" + name : directory + "/" + name;
    }

    /** Returns whether a normalized path is that of a directory, or is below it. */
    static boolean isWithin(String path, String directory) {
        return directory.equals("/") || path.equals(directory) || path.startsWith(directory + "/");
    }

    /** Resolves a path without following a symlink at its end. */
    static Entry lookup(NamespaceView view, String mount, String path) {
        return view.lookupPath(mount, NameEscapes.unescape(path), false);
    }

    /**
     * Returns the inode of the directory at a path, following symlinks.
     *
     * @throws NamespaceException NOT_A_DIRECTORY if the path leads to something else
     */
    static long directory(NamespaceView view, String mount, String path) {
        Entry entry = view.lookupPath(mount, NameEscapes.unescape(path), true);
        if (!entry.attributes().isDirectory()) {
            throw new NamespaceException(Reason.NOT_A_DIRECTORY, "not a directory: " + path);
        }
        return entry.inode();
    }

    /** Returns one path of an inode, or null if it has no name that the user can see. */
    static @Nullable String of(NamespaceView view, String mount, long inode) {
        try {
            return NameEscapes.escape(view.pathOf(mount, inode));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }
}
