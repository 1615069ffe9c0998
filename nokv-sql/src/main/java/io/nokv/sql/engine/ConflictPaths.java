package io.nokv.sql.engine;

import io.nokv.fsmeta.api.ConflictSite;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts the path into the message of a conflict. It reads with the session's rights, so it names only what a query would show. */
final class ConflictPaths {
    private ConflictPaths() {}

    /** Returns the failure unchanged unless it is a conflict at a file that the user may see. */
    static SqlFailure named(SqlFailure failure, LocalNamespace namespace, String sessionMount) {
        ConflictSite site = ConflictSite.of(failure);
        if (site == null || !failure.sqlState().equals(SqlState.CONFLICT.code())) {
            return failure;
        }
        // The transaction's own version has the path that the client knows. Only the latest one has a new file.
        for (long version : new long[]{site.version(), 0}) {
            String path = pathAt(site, namespace, version);
            if (path != null) {
                return failure.withProblem("conflict with " + site.getMessage() + " "
                        + (site.mount().equals(sessionMount) ? "" : site.mount() + ":") + path);
            }
        }
        return failure;
    }

    private static @Nullable String pathAt(ConflictSite site, LocalNamespace namespace, long version) {
        try (NamespaceView view = namespace.view(version)) {
            String path = NameEscapes.escape(view.pathOf(site.mount(), site.inode()));
            FileName name = site.name();
            if (name == null) {
                return path;
            }
            return view.batchLookup(site.mount(), List.of(new NamespaceView.EntryKey(site.inode(), name)))
                    .getFirst() == null
                            ? null
                            : (path.equals("/") ? "" : path) + "/" + NameEscapes.escape(name.bytes());
        } catch (RuntimeException _) {
            // The file is hidden, absent or unreadable. In any case the client must receive the conflict.
            return null;
        }
    }
}
