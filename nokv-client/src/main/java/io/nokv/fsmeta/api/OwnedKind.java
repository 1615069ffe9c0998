package io.nokv.fsmeta.api;

/**
 * The kinds of objects that a directory or a mount owns besides its entries. Code that copies or deletes a tree switches over this list without a
 * default, so a new kind does not compile until each such operation keeps, copies or reports it.
 */
public enum OwnedKind {
    GRANT("grant", "grants", true),
    QUOTA("directory quota", "directory quotas", true),
    SCHEDULE("snapshot schedule", "snapshot schedules", true),
    SNAPSHOT("snapshot", "snapshots", true),
    /** A draft, which is attached to its own directory and to its origin. */
    DRAFT("draft", "drafts", true),
    CONSUMER("consumer", "consumers", true),
    SOURCE("source", "sources", true),
    AUTHORITY("subtree authority", "subtree authorities", true),
    /** The quota of a uid or gid. */
    OWNER_QUOTA("user or group quota", "user or group quotas", false),
    /** An index on an extended attribute or on columns of the entries. The indexes of a table are part of the table. */
    INDEX("index", "indexes", false),
    VIEW("view", "views", false),
    TABLE("table", "tables", false),
    /** The limit on the bytes of tables, or the list of the users who may create tables. */
    TABLE_SETTING("table setting", "table settings", false),
    JOURNAL("journal", "journals", false),
    /** The {@link MountStorage}, and the options of a mount. */
    STORAGE("storage configuration", "storage configurations", false),
    TRASH("trash entry", "trash entries", false);

    private final String singular;
    private final String plural;
    private final boolean ofDirectory;

    OwnedKind(String singular, String plural, boolean ofDirectory) {
        this.singular = singular;
        this.plural = plural;
        this.ofDirectory = ofDirectory;
    }

    /** Returns the name for {@code count} objects of this kind in a message. */
    public String noun(long count) {
        return count == 1 ? singular : plural;
    }

    /** Returns whether an object of this kind is attached to a directory's inode. The others belong to the whole mount. */
    public boolean isOfDirectory() {
        return ofDirectory;
    }

    /** Returns whether objects of this kind remain after the purge of their mount, or after their directory has been deleted from the trash. */
    public boolean survivesPurge(boolean ofMount) {
        return switch (this) {
            // Snapshots stay readable, and their readers need the rest.
            case SNAPSHOT, GRANT, VIEW, STORAGE, OWNER_QUOTA -> true;
            case SCHEDULE, CONSUMER, JOURNAL, INDEX, TABLE, TABLE_SETTING -> !ofMount;
            case QUOTA, DRAFT, SOURCE, AUTHORITY, TRASH -> false;
        };
    }
}
