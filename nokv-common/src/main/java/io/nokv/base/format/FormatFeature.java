package io.nokv.base.format;

/**
 * A feature that stores rows or sends messages which the releases before its storage format would misread. The comment
 * of each constant gives the reason. Code checks the feature before it first stores such a row, and never compares
 * format numbers itself.
 */
public enum FormatFeature {
    /** Access keys have their own rows. */
    ACCESS_KEYS(4, "an access key"),
    /** An earlier release would delete the held blobs. */
    BACKUP_HOLDS(4, "a hold on the blobs of a backup"),
    /** An earlier release would delete a blob that another mount uses. */
    SHARED_BLOBS(4, "sharing blobs between mounts"),
    /** The row of a mount has more fields. */
    MOUNT_STORAGE(4, "the storage settings of a mount"),
    /** An earlier release would not record changes. */
    JOURNALS(4, "a journal"),
    /** Sources have their own rows. */
    SOURCES(4, "following a source"),
    /** Schedules have their own rows. */
    SNAPSHOT_SCHEDULES(4, "a snapshot schedule"),
    /** An earlier release would drop the versions below the safe point. */
    KEPT_VERSIONS(4, "a snapshot without history"),
    /** Region leaders serve a new call. */
    SPACE_ESTIMATES(4, "estimating the space of snapshots"),
    /** An earlier release reads pins only from the row of the horizon. */
    PIN_ROWS(4, "storing pinned versions as rows"),
    /** An earlier release reads the list only from group 0. */
    ANCHORS_IN_ROOT(4, "listing anchors in the root region"),
    /** An earlier release reads the fence only at its old key. */
    MOVABLE_GROUP_FENCE(4, "moving the fence of a mount's groups"),
    /** An earlier release would not clean the regions that it leads. */
    REGIONAL_CLEANUP(4, "cleanup at region leaders"),
    /** An earlier release expects all locks at the root's leader. */
    REGIONAL_LOCKS(4, "row locks at region leaders"),
    /** Changes are placed by region, and nodes serve new calls. */
    REGIONAL_CHANGE_LOG(4, "filtering changes at region leaders"),
    /** Nodes serve a new call. */
    COUNTER_TAKEOVER(4, "taking over the counters of a region"),
    /** An earlier release can neither read shared locks nor resolve locks in batches. */
    SHARED_LOCKS(4, "a shared lock"),
    /** Followers serve a new call. */
    REPLICA_READS(4, "reading a surviving replica"),
    /** An earlier release sends no routing hints. */
    CLIENT_ROUTES(4, "routing by clients"),

    /** Drafts have their own rows. */
    DRAFTS(5, "a draft"),
    /** Tables have their own rows, and share their names with views. */
    PERMANENT_TABLES(5, "a permanent table"),
    /** The row of a snapshot has more fields, and blobs record their holders. */
    FIXED_SNAPSHOTS(5, "a fixed snapshot"),
    /** The row of an inode has more fields. */
    SOURCE_FACTS(5, "storing the facts of an imported file"),
    /** The row of a source has more fields. */
    SOURCE_HEALTH(5, "storing the health of a source"),
    /** The rows of consumers and claims have more fields. */
    CONSUMER_OPTIONS(5, "a consumer with options"),
    /** The pages of a journal have more fields. */
    JOURNAL_SIZES(5, "recording sizes and users in a journal"),
    /** Region leaders serve a new call. */
    ROW_ERASURE(5, "erasing a range of rows"),
    /** An earlier release would treat the wildcard as a constant topic. */
    WILDCARD_TOPIC(5, "a commit that requires all topics"),

    /** An earlier release would ignore the mode. */
    POSTGRES_MODE(6, "PostgreSQL mode"),
    /** Tagged sections follow the body of a definition. */
    DEFINITION_SECTIONS(6, "an extended table definition"),
    /** Grants on tables have a new privilege. */
    REFERENCES_PRIVILEGE(6, "the REFERENCES privilege"),
    /** Region leaders serve a new call. */
    TABLE_RANGES(6, "dividing a table into ranges"),
    /** The row of a draft has new kinds of base, and its merged paths. */
    DRAFT_BASES(6, "a partial or attached draft"),
    /** The key of such a snapshot has a placeholder for its version. */
    COMMIT_LABELS(6, "labelling a commit"),
    /** Leases have their own rows. */
    VERSION_LEASES(6, "a lease on a version"),
    /** The row of a mount has another field. */
    INLINE_FILE_LIMIT(6, "the size limit of inline files"),
    /** An earlier release would reissue the numbers. */
    MOUNT_RESTORES(6, "restoring the inode numbers and the objects of a mount"),
    /** The facts of an inode have more fields. */
    EXTENDED_SOURCE_FACTS(6, "storing mount points and ctimes"),
    /** The row of a source has more fields. */
    SOURCE_SCANS(6, "storing the scans of a source"),
    /** The row of the holders has another encoding. */
    BLOB_HOLDER_RANGES(6, "storing the holders of a blob as ranges"),
    /** An earlier release would not update the paths. */
    RECORDED_PATHS(6, "recording the paths of directories"),
    /** An earlier release would reject the login. */
    ACCESS_KEY_PIPELINES(6, "a pipeline with an access key"),

    /** A line with the binding precedes the text of a view. */
    BOUND_VIEWS(7, "a bound view"),
    /** An earlier release would ignore padding, interval fields and some scales. */
    EXACT_COLUMN_TYPES(7, "a column of type char(n)"),
    /** Staged patches have their own rows. */
    PUSHES(7, "a push"),
    /** Marks have their own rows. */
    HISTORY_MARKS(7, "a history mark"),
    /** An earlier release would create mounts without them. */
    MOUNT_DEFAULTS(7, "the storage settings of new mounts"),
    /** An earlier release would not remove the directory with its session. */
    SESSION_DIRECTORIES(7, "a session with a directory"),

    /** An earlier release would not enforce it. */
    MOUNT_OPTIONS(8, "an option of a mount"),
    /** Sources and kept attributes have their own rows, and the facts of an inode have another field. */
    RECORDED_SCANS(8, "recording a scan"),
    /** An earlier release would honor a suspended grant. */
    GRANT_STATES(8, "suspending a grant or binding it to a path"),
    /** An earlier release would record the changes. */
    JOURNAL_OPTIONS(8, "a journal that omits changes of links"),
    /** An earlier release would ignore the fence. */
    BLOB_MOVES(8, "moving blobs"),
    /** Nodes serve new calls and fields, and an earlier release would not announce its changes of tables and views. */
    SHORT_STATEMENTS(8, "combining the calls of a SQL statement"),
    ;

    private final int format;
    private final String description;

    FormatFeature(int format, String description) {
        this.format = format;
        this.description = description;
    }

    /** Returns the first storage format that has this feature. */
    public int format() {
        return format;
    }

    /** Returns the subject of the error message for a database that lacks this feature. */
    public String description() {
        return description;
    }
}
