package io.nokv.server.console;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import java.util.List;
import java.util.Objects;

/**
 * The snapshots with which the Space page can compare a directory: those of the directory and its ancestors in which the path leads to a directory.
 *
 * @param path the path without symlinks, as the table {@code files} has it
 * @param snapshots newest first
 */
record CoveringSnapshots(String path, List<FileBrowser.Snapshot> snapshots) {
    static CoveringSnapshots of(LocalNamespace namespace, MountChoice choice, String wanted) {
        String mount = choice.mount();
        try (NamespaceView view = namespace.view(0)) {
            long directory = EscapedPaths.directory(view, mount, wanted);
            String path = Objects.requireNonNullElse(EscapedPaths.of(view, mount, directory), wanted);
            return new CoveringSnapshots(path, FileBrowser.snapshots(namespace, view, mount, directory).stream()
                    .filter(snapshot -> hasDirectory(namespace, mount, path, snapshot.version())).toList());
        }
    }

    private static boolean hasDirectory(LocalNamespace namespace, String mount, String path, long version) {
        try (NamespaceView past = namespace.view(version)) {
            return EscapedPaths.lookup(past, mount, path).attributes().isDirectory();
        } catch (NamespaceException e) {
            if (e.reason().isFailure()) {
                throw e;
            }
            return false;
        }
    }
}
