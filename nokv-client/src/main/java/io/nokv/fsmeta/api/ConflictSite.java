package io.nokv.fsmeta.api;

import org.jspecify.annotations.Nullable;

/**
 * The file at which a transaction has conflicted, as the cause of a {@link NamespaceException} inside a server. Its message names nothing, because
 * the user may not be allowed to see the file. Resolve it in a view with the user's rights.
 */
public final class ConflictSite extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String mount;
    private final long version;
    private final long inode;
    private final transient @Nullable FileName name;

    /**
     * Creates a site.
     *
     * @param event the words before the path in a message, such as "the concurrent removal of"
     * @param version the version that the transaction read
     * @param inode the file, or the directory of {@code name}
     * @param name the name of an entry, or null
     */
    public ConflictSite(String event, String mount, long version, long inode, @Nullable FileName name) {
        super(event, null, false, false);
        this.mount = mount;
        this.version = version;
        this.inode = inode;
        this.name = name;
    }

    /** Returns the site among the causes of a failure, or null. */
    public static @Nullable ConflictSite of(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConflictSite) {
                return (ConflictSite) cause;
            }
        }
        return null;
    }

    public String mount() {
        return mount;
    }

    public long version() {
        return version;
    }

    public long inode() {
        return inode;
    }

    public @Nullable FileName name() {
        return name;
    }
}
