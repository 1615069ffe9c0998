package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The stored SQL views of all mounts. Outside a {@link NamespaceTxn}, each change commits at once. Every call can fail with MOUNT_NOT_FOUND. Thread-safe. */
public interface StoredViews {
    /** Returns the view, or null if there is none. */
    @Nullable
    StoredView find(String mount, String name);

    /** Returns the view as it was at a version, or null. The user's current privileges apply. */
    @Nullable
    StoredView find(String mount, String name, long version);

    /** Returns the views in the order of their names. */
    List<StoredView> list(String mount);

    /** Returns the views as they were at a version. The user's current privileges apply. */
    List<StoredView> list(String mount, long version);

    /** Creates or replaces a view. A replaced view keeps its owner and readers. ALREADY_EXISTS unless {@code replace}; TOO_LARGE. */
    void put(String mount, String name, String query, List<StoredView.Field> columns, boolean replace);

    /** Fails with NOT_PERMITTED if the view belongs to another user, so that the caller can neither drop nor grant it. */
    default void requireOwner(String mount, String name) {}

    /** Does nothing if there is no such view. */
    void drop(String mount, String name);

    /**
     * Grants or revokes the right to read a view. NOT_FOUND for the view or a user.
     *
     * @param users names of users and roles; "public" stands for everybody
     */
    void setReaders(String mount, String name, List<String> users, boolean grant);

    /** Transfers a view to the user or role with an id. NOT_FOUND for the view. */
    void setOwner(String mount, String name, long owner);

    /** Gives a view another name and query, and keeps its owner and readers. NOT_FOUND for the view; ALREADY_EXISTS for the name. */
    void rename(String mount, String name, String newName, String query);

    /** Returns the views of all of a mount's users, so that the change of a table can update those that depend on it. */
    default StoredViews forDependencies(String mount) {
        return this;
    }

    /** Replaces only the query of a view, also in a retired mount and on a full disk. NOT_FOUND for the view. */
    void setQuery(String mount, String name, String query);
}
