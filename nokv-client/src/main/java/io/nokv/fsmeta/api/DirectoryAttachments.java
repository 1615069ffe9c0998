package io.nokv.fsmeta.api;

import java.util.List;

/**
 * The result of {@link Namespace#attachments}, in the order of the request.
 *
 * @param attached the directories that have an object of some {@link OwnedKind}, or that a session serves
 * @param granted those of them that have a grant in force
 */
public record DirectoryAttachments(List<Long> attached, List<Long> granted) {
    public static final int MAX_DIRECTORIES = 1_000;

    public DirectoryAttachments {
        attached = List.copyOf(attached);
        granted = List.copyOf(granted);
    }

    /** Fails with TOO_LARGE if a request names too many directories. */
    public static void checkRequest(List<Long> directories) {
        if (directories.size() > MAX_DIRECTORIES) {
            throw new NamespaceException(Reason.TOO_LARGE, "the request names " + directories.size()
                    + " directories, and the limit is " + MAX_DIRECTORIES + "; split it into several");
        }
    }
}
