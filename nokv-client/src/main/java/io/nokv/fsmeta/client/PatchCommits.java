package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;

/** The publication of a staged patch across failures of servers. This class is not a stable API. */
public final class PatchCommits {
    private static final int MAX_ATTEMPTS = 10;

    private PatchCommits() {}

    /** Publishes a patch, and returns the version of its commit. Repeating the publication is safe, so it is repeated after a temporary failure. */
    public static long publish(Namespace namespace, String mount, Patch patch) {
        for (int attempt = 1;; attempt++) {
            try {
                return namespace.drafts().publishPatch(mount, patch, edits -> {});
            } catch (NamespaceException e) {
                if (attempt == MAX_ATTEMPTS || !RetryPolicy.isTemporary(e.reason())) {
                    throw e;
                }
                // Unlike a stream, this call waits until a server is available.
                namespace.readVersion();
            }
        }
    }
}
