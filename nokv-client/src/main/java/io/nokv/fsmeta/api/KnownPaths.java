package io.nokv.fsmeta.api;

/** The paths in one mount that the reader of a message may know. */
@FunctionalInterface
public interface KnownPaths {
    /**
     * Returns a path of an inode.
     *
     * @throws NamespaceException if it has none that the reader may know
     */
    byte[] pathOf(long inode);

    /** Returns the path of an inode, or else its number, as in {@code inode 7}. */
    default String entry(long inode) {
        return pathOr(inode, "inode " + inode);
    }

    /** Works like {@link QuotaScope#describe}, but names a directory by its path. */
    default String quota(long scope) {
        return QuotaScope.isOwner(scope)
                ? QuotaScope.describe(scope)
                : "below directory " + pathOr(scope, Long.toString(scope));
    }

    private String pathOr(long inode, String otherwise) {
        try {
            return NameEscapes.escape(pathOf(inode));
        } catch (NamespaceException e) {
            // The failure that is being described matters more than this one.
            return otherwise;
        }
    }

    /** Returns the present paths that the user of a namespace can see. */
    static KnownPaths of(LocalNamespace namespace, String mount) {
        return inode -> {
            try (NamespaceView view = namespace.view(0)) {
                return view.pathOf(mount, inode);
            }
        };
    }
}
