package io.nokv.server.console;

import io.nokv.fsmeta.access.PermittedActions;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import java.util.List;
import java.util.function.Predicate;

/** Which of the pages that can be empty have content for one user. The menu omits the others. */
record PageContents(boolean sources, boolean quotas, boolean trash, boolean snapshots, boolean versions,
        boolean pipelines,
        boolean statements) {
    static final PageContents NONE = new PageContents(false, false, false, false, false, false, false);

    /** @param hasDataPages whether the browser may use the data pages. If not, the result says nothing about them */
    static PageContents of(LocalNamespace namespace, PermittedActions may, boolean hasDataPages,
            boolean hasStatements) {
        try (NamespaceView view = namespace.view(0)) {
            List<String> all = view.mounts().stream().filter(mount -> mount.state() == Mount.State.ACTIVE)
                    .map(Mount::name).toList();
            List<String> mounts = hasDataPages ? all : List.of();
            boolean hasSnapshots = any(all, mount -> !view.snapshots(mount).isEmpty());
            return new PageContents(any(mounts, mount -> !namespace.sources().imports(mount, view.version()).isEmpty()),
                    any(mounts,
                            mount -> view.quotas(mount).stream()
                                    .anyMatch(quota -> quota.limitBytes() != 0 || quota.limitInodes() != 0)),
                    any(mounts,
                            mount -> !namespace.readDir(mount, Namespace.TRASH_INODE, null, 1, view.version()).items()
                                    .isEmpty()),
                    hasSnapshots, hasSnapshots || any(mounts, mount -> !may.writableDirectories(mount).isEmpty()),
                    any(mounts, mount -> !namespace.sources().list(mount, view.version()).isEmpty()
                            || !namespace.journals().consumers(mount).isEmpty()),
                    hasStatements);
        }
    }

    /** A mount has no content if the user may not read it, or if it has no trash yet. */
    private static boolean any(List<String> mounts, Predicate<String> hasContent) {
        return mounts.stream().anyMatch(mount -> {
            try {
                return hasContent.test(mount);
            } catch (NamespaceException e) {
                if (e.reason().isFailure()) {
                    throw e;
                }
                return false;
            }
        });
    }
}
