package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.integer;
import static io.nokv.sql.catalog.TableColumn.text;
import static io.nokv.sql.catalog.TableColumn.timestamp;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.sql.api.Topology;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.calcite.sql.type.SqlTypeName;

/**
 * The table functions. Every call has all parameters of {@link #parameters()}, in this order, NULL where the query gave
 * none; which combinations are allowed is {@link #shapes()}.
 */
public enum TableFunction {
    /** Source rows: {@link Entry} with attributes. */
    READDIRPLUS("READDIRPLUS(path) or (mount, parent) [, snapshot => version]",
            "Lists one directory with attributes, ordered by name", false,
            List.of(Parameter.text("path"), Parameter.text("mount"), Parameter.number("parent"),
                    Parameter.number("snapshot")),
            List.of(List.of("path"), List.of("mount", "parent")), List.of("snapshot"),
            NamespaceTable.ENTRIES.columns()),
    /** Source rows: {@link TreeRow}. */
    SUBTREE("SUBTREE(path [, max_depth] [, snapshot])", "Lists a directory recursively, parents before their children",
            false,
            List.of(Parameter.text("path"), Parameter.number("max_depth"), Parameter.number("snapshot")),
            List.of(List.of("path", "max_depth", "snapshot")), List.of("max_depth", "snapshot"),
            NamespaceTable.concat(
                    List.of(text("path", EntryColumns.PATH_LENGTH, "Absolute path within the mount",
                            (_, s) -> ((TreeRow) s).path()),
                            integer("depth", "Depth below the given directory; 1 for its own entries",
                                    (_, s) -> ((TreeRow) s).depth())),
                    EntryColumns.key(s -> ((TreeRow) s).entry()),
                    List.of(EntryColumns.nameBytes(s -> ((TreeRow) s).entry()),
                            EntryColumns.inode(s -> ((TreeRow) s).entry().attributes())),
                    EntryColumns.attributes(s -> ((TreeRow) s).entry().attributes()))),
    /** Source rows: {@link SnapshotInfo}. */
    SNAPSHOT_SUBTREE(
            "SNAPSHOT_SUBTREE(path) or (mount, root_inode) [, label => text] [, ttl => interval] [, keep_existing => boolean] [, fixed => boolean] [, message => text]",
            "Creates a snapshot of a directory tree", true,
            List.of(Parameter.text("path"), Parameter.text("mount"), Parameter.number("root_inode"),
                    Parameter.text("label"), Parameter.number("ttl"),
                    new Parameter("keep_existing", SqlTypeName.BOOLEAN), new Parameter("fixed", SqlTypeName.BOOLEAN),
                    Parameter.text("message")),
            List.of(List.of("path"), List.of("mount", "root_inode")),
            List.of("label", "ttl", "keep_existing", "fixed", "message"),
            snapshotColumns()),
    /** Source rows: {@link SnapshotInfo}. */
    RETIRE_SNAPSHOT("RETIRE_SNAPSHOT(mount, root_inode, read_version) [, force => boolean]", "Retires a snapshot", true,
            List.of(Parameter.text("mount"), Parameter.number("root_inode"), Parameter.number("read_version"),
                    new Parameter("force", SqlTypeName.BOOLEAN)),
            List.of(List.of("mount", "root_inode", "read_version")), List.of("force"), snapshotColumns()),
    /** Source rows: {@link SnapshotSchedule}. */
    SCHEDULE_SNAPSHOTS("SCHEDULE_SNAPSHOTS(path [, hourly] [, daily] [, weekly])",
            "Sets how many hourly, daily and weekly snapshots of a directory the server keeps", true,
            List.of(Parameter.text("path"), Parameter.number("hourly"), Parameter.number("daily"),
                    Parameter.number("weekly")),
            List.of(List.of("path", "hourly", "daily", "weekly")), List.of("hourly", "daily", "weekly"),
            scheduleColumns()),
    /** Source rows: {@link SnapshotSchedule}. */
    SNAPSHOT_SCHEDULES("SNAPSHOT_SCHEDULES()", "Lists the snapshot schedules of all mounts", false, List.of(),
            List.of(List.of()), List.of(), scheduleColumns()),
    /** Source rows: {@link Mount}. */
    MOUNT_STORAGE("MOUNT_STORAGE([mount])", "Returns the blob store and the location prefixes of a mount", false,
            List.of(Parameter.text("mount")), List.of(List.of("mount")), List.of("mount"), StorageColumns.ALL),
    /** Source rows: {@link Mount}. */
    SET_MOUNT_STORAGE(
            "SET_MOUNT_STORAGE(mount [, blob_store] [, location_prefixes] [, s3_endpoint] [, s3_region] [, inline_bytes])",
            "Sets the blob store and the location prefixes of a mount", true,
            StorageColumns.NAMES.stream().map(
                    name -> name.equals(StorageColumns.INLINE_BYTES) ? Parameter.number(name) : Parameter.text(name))
                    .toList(),
            List.of(StorageColumns.NAMES),
            StorageColumns.NAMES.subList(1, StorageColumns.NAMES.size()), StorageColumns.ALL),
    /** Source rows: {@link TableUsageRow}. */
    TABLE_USAGE("TABLE_USAGE([mount])", "Returns the bytes of a mount's permanent tables and their limit", false,
            List.of(Parameter.text("mount")), List.of(List.of("mount")), List.of("mount"), tableUsageColumns()),
    /** Source rows: {@link TableUsageRow}. */
    SET_TABLE_LIMIT("SET_TABLE_LIMIT(mount, limit_bytes)", "Limits the bytes of a mount's permanent tables", true,
            List.of(Parameter.text("mount"), Parameter.number("limit_bytes")), List.of(List.of("mount", "limit_bytes")),
            List.of(), tableUsageColumns()),
    TABLE_RANGES("TABLE_RANGES(table_name, parts [, subtree] [, snapshot => version])",
            "Divides a table into ranges of similar size, for parallel readers", false,
            List.of(Parameter.text("table_name"), Parameter.number("parts"), Parameter.text("subtree"),
                    Parameter.number("snapshot")),
            List.of(List.of("table_name", "parts", "subtree")), List.of("subtree", "snapshot"), RangeRow.columns()),
    /** Source rows: the names. */
    SYSTEM_COLUMNS("SYSTEM_COLUMNS(table_name)", "Lists the system columns of a built-in table", false,
            List.of(Parameter.text("table_name")), List.of(List.of("table_name")), List.of(),
            List.of(TableColumn.text("name", 63, "Name of the column", (_, s) -> (String) s))),
    ACQUIRE_LEASE("ACQUIRE_LEASE(ttl [, holder] [, snapshot => version])",
            "Keeps a version readable for as long as the lease is renewed", true,
            List.of(Parameter.number("ttl"), Parameter.text("holder"), Parameter.number("snapshot")),
            List.of(List.of("ttl", "holder")), List.of("holder", "snapshot"), LeaseColumns.all()),
    RENEW_LEASE("RENEW_LEASE(mount, lease)", "Starts the TTL of a lease again", true, LeaseColumns.KEY,
            List.of(List.of("mount", "lease")), List.of(), LeaseColumns.all()),
    END_LEASE("END_LEASE(mount, lease)", "Ends a lease, and drops its staging table", true, LeaseColumns.KEY,
            List.of(List.of("mount", "lease")), List.of(), LeaseColumns.all()),
    LEASES("LEASES()", "Lists the leases on versions", false, List.of(), List.of(List.of()), List.of(),
            LeaseColumns.all()),
    /** Source rows: {@link DuRow}. */
    DU("DU(path [, depth] [, snapshot => version])",
            "Returns the number of files, directories and bytes in a directory tree, and in each"
                    + " subdirectory down to depth levels. An inode with several hard links counts once",
            false, List.of(Parameter.text("path"), Parameter.number("depth"), Parameter.number("snapshot")),
            List.of(List.of("path", "depth")), List.of("depth", "snapshot"),
            List.of(text("path", EntryColumns.PATH_LENGTH, "Absolute path of the directory within the mount",
                    (_, s) -> ((DuRow) s).path()),
                    integer("depth", "Depth below the given directory; 0 for that directory",
                            (_, s) -> ((DuRow) s).depth()),
                    bigint("inode", "Inode number of the directory", (_, s) -> ((DuRow) s).inode()),
                    bigint("files", "Number of inodes in the tree, excluding directories",
                            (_, s) -> ((DuRow) s).files()),
                    bigint("directories", "Number of directories in the tree, including this one",
                            (_, s) -> ((DuRow) s).directories()),
                    bigint("bytes", "Total size of the tree, including the directory itself",
                            (_, s) -> ((DuRow) s).bytes()),
                    bigint("allocated_bytes", "Space that the tree occupies in its source; NULL if unknown",
                            (_, s) -> ((DuRow) s).allocatedBytes()).asNullable().asSystem())),
    /** Source rows: {@link DiffRow}. */
    SNAPSHOT_DIFF("SNAPSHOT_DIFF(path, from_version [, to_version])",
            "Lists the differences in a directory tree between two versions. to_version defaults"
                    + " to the latest version",
            false,
            List.of(Parameter.text("path"), Parameter.number("from_version"), Parameter.number("to_version")),
            List.of(List.of("path", "from_version", "to_version")), List.of("to_version"),
            List.of(text("kind", 8, "CREATED, REMOVED, LINKED (a new hard link), RENAMED or CHANGED",
                    (_, s) -> ((DiffRow) s).difference().kind().name()),
                    bigint("inode", "Inode number", (_, s) -> ((DiffRow) s).difference().inode()),
                    text("type", 12, "Type of the inode",
                            (_, s) -> ((DiffRow) s).difference().attributes().type().name()),
                    text("path_before", EntryColumns.PATH_LENGTH, "Path at the first version; NULL for a new entry",
                            (_, s) -> ((DiffRow) s).pathBefore()).asNullable(),
                    text("path_after", EntryColumns.PATH_LENGTH, "Path at the second version; NULL for a removed entry",
                            (_, s) -> ((DiffRow) s).pathAfter()).asNullable(),
                    bigint("size_before", "Size in bytes at the first version; NULL if the inode was not in the tree",
                            (_, s) -> size(((DiffRow) s).difference().before())).asNullable(),
                    bigint("size_after", "Size in bytes at the second version; NULL if the inode is not in the tree",
                            (_, s) -> size(((DiffRow) s).difference().after())).asNullable(),
                    text("changes", 32,
                            "Comma-separated list of the attributes that differ: size, mode, uid, gid, mtime, xattrs",
                            (_, s) -> DiffRow.changes(((DiffRow) s).difference())))),
    /** Source rows: {@link PathRestore.Result}. */
    RESTORE_SUBTREE("RESTORE_SUBTREE(path, version [, missing_files => text] [, source_inode => bigint])",
            "Gives a path its state at an earlier version, or the state that source_inode had. Fails if a file's bytes"
                    + " cannot be restored, unless missing_files is SKIP or RECREATE",
            true,
            List.of(Parameter.text("path"), Parameter.number("version"), Parameter.text("missing_files"),
                    Parameter.number("source_inode")),
            List.of(List.of("path", "version")), List.of("missing_files", "source_inode"),
            List.of(bigint("changes", "Number of changes applied", (_, s) -> ((PathRestore.Result) s).changes()),
                    bigint("missing", "Number of files whose bytes could not be restored",
                            (_, s) -> ((PathRestore.Result) s).missing()))),
    /** Source rows: {@link Long}. */
    CLONE_SUBTREE("CLONE_SUBTREE(path, to_path [, version])",
            "Copies a directory tree to a new path as new inodes, optionally from an earlier version",
            true,
            List.of(Parameter.text("path"), Parameter.text("to_path"), Parameter.number("version")),
            List.of(List.of("path", "to_path", "version")), List.of("version"),
            List.of(bigint("inode", "Inode number of the copied directory", (_, s) -> (Long) s))),
    /** Source rows: {@link DraftColumns.PathDiffRow}. */
    TREE_DIFF("TREE_DIFF(path, to_path [, from_version] [, to_version] [, by_checksum => boolean])",
            "Compares any two directory trees by path, each at any version", false,
            List.of(Parameter.text("path"), Parameter.text("to_path"), Parameter.number("from_version"),
                    Parameter.number("to_version"), new Parameter("by_checksum", SqlTypeName.BOOLEAN)),
            List.of(List.of("path", "to_path", "from_version", "to_version")),
            List.of("from_version", "to_version", "by_checksum"),
            DraftColumns.DIFFERENCES),

    /** Source rows: {@link RollbackResult}. */
    ROLLBACK_PATH("ROLLBACK_PATH(path, version)", "Makes a path hold what it held at a version, in one transaction",
            true, List.of(Parameter.text("path"), Parameter.number("version")), List.of(List.of("path", "version")),
            List.of(), DraftColumns.ROLLBACK),

    /** Source rows: {@link DraftColumns.DraftRow}. */
    CREATE_DRAFT("CREATE_DRAFT(path, to_path [, version])",
            "Clones a directory tree as a draft, whose changes can be merged back", true,
            List.of(Parameter.text("path"), Parameter.text("to_path"), Parameter.number("version")),
            List.of(List.of("path", "to_path", "version")), List.of("version"), DraftColumns.DRAFT),

    /** Source rows: {@link DraftColumns.PathDiffRow}. */
    ATTACH_DRAFT("ATTACH_DRAFT(path, to_path)",
            "Makes the existing directory to_path a draft of path, and lists what a merge would delete or change", true,
            List.of(Parameter.text("path"), Parameter.text("to_path")), List.of(List.of("path", "to_path")), List.of(),
            DraftColumns.DIFFERENCES),

    /** Source rows: {@link DraftColumns.ListedDraft}. */
    DRAFTS("DRAFTS()", "Lists the drafts of all mounts", false, List.of(), List.of(List.of()), List.of(),
            DraftColumns.DRAFTS),

    /** Source rows: {@link DraftColumns.PathDiffRow}. */
    DRAFT_DIFF("DRAFT_DIFF(path [, version] [, by_checksum => boolean])",
            "Lists the changes of a draft since its creation or last merge", false,
            List.of(Parameter.text("path"), Parameter.number("version"),
                    new Parameter("by_checksum", SqlTypeName.BOOLEAN)),
            List.of(List.of("path", "version")), List.of("version", "by_checksum"), DraftColumns.DIFFERENCES),

    /** Source rows: {@link MergeConflict}. */
    DRAFT_CONFLICTS("DRAFT_CONFLICTS(path [, version])",
            "Lists the paths that a draft and its origin have changed differently", false,
            List.of(Parameter.text("path"), Parameter.number("version")), List.of(List.of("path", "version")),
            List.of("version"), DraftColumns.CONFLICTS),

    /** Source rows: {@link MergeResult}. */
    MERGE_DRAFT("MERGE_DRAFT(path [, version] [, winner => text] [, if_unchanged => boolean])",
            "Applies the changes of a draft to its origin in one transaction. Fails if there are conflicts,"
                    + " unless winner is DRAFT or ORIGIN",
            true,
            List.of(Parameter.text("path"), Parameter.number("version"), Parameter.text("winner"),
                    new Parameter("if_unchanged", SqlTypeName.BOOLEAN)),
            List.of(List.of("path", "version")), List.of("version", "winner", "if_unchanged"), DraftColumns.MERGE),

    /** Source rows: the label. */
    LABEL_COMMIT("LABEL_COMMIT(path, label [, message])",
            "Makes the transaction create a fixed snapshot of a directory at exactly its own commit", true,
            List.of(Parameter.text("path"), Parameter.text("label"), Parameter.text("message")),
            List.of(List.of("path", "label", "message")), List.of("message"), DraftColumns.LABEL),

    /** Source rows: {@link DraftColumns.DraftRow}. */
    DROP_DRAFT("DROP_DRAFT(path [, keep_files => boolean])",
            "Ends a draft, and moves its directory to the trash unless keep_files is true", true,
            List.of(Parameter.text("path"), new Parameter("keep_files", SqlTypeName.BOOLEAN)), List.of(List.of("path")),
            List.of("keep_files"), DraftColumns.DRAFT),

    /** Source rows: {@link Long}. */
    WATCH_DATABASE("WATCH_DATABASE(path)",
            "Returns the id of the database to which the cursors of a directory's watches belong",
            false, List.of(Parameter.text("path")), List.of(List.of("path")), List.of(),
            List.of(bigint("database_id", "Id to save with a cursor; a restored copy has another one",
                    (_, s) -> (Long) s))),
    /** Source rows: {@link WatchRow}. */
    WATCH_SUBTREE("WATCH_SUBTREE(path [, cursor] [, timeout] [, database_id => id] [, labels => TRUE])",
            "Returns the change events of a directory tree after cursor, or from now on, waiting"
                    + " up to timeout seconds for the first. The last row, PROGRESS, has the cursor for"
                    + " the next call",
            false,
            List.of(Parameter.text("path"), Parameter.number("cursor"), Parameter.number("timeout"),
                    Parameter.number("database_id"), new Parameter("labels", SqlTypeName.BOOLEAN)),
            List.of(List.of("path", "cursor", "timeout")), List.of("cursor", "timeout", "database_id", "labels"),
            List.of(bigint("cursor", "Position of the event; pass it to a later call to resume after this row",
                    (_, s) -> ((WatchRow) s).cursor()),
                    text("event", 12,
                            "CREATED, REMOVED, LINKED, CHANGED, RENAMED_FROM, RENAMED_TO, LABELED, or PROGRESS for a row"
                                    + " with only a cursor",
                            (_, s) -> ((WatchRow) s).event() == null
                                    ? "PROGRESS"
                                    : ((WatchRow) s).event().kind().name()),
                    bigint("version", "Version of the commit", (_, s) -> WatchRow.of(s, WatchEvent::version))
                            .asNullable(),
                    bigint("parent", "Inode number of the directory in which the event occurred",
                            (_, s) -> WatchRow.of(s, WatchEvent::parent))
                            .asNullable(),
                    text("name", EntryColumns.NAME_LENGTH, "Name of the entry; NULL if the directory itself changed",
                            (_, s) -> WatchRow.of(s, event -> escaped(event.name()))).asNullable(),
                    bigint("inode", "Inode number of the entry", (_, s) -> WatchRow.of(s, WatchEvent::inode))
                            .asNullable(),
                    bigint("other_parent", "For a rename, the directory of the other location",
                            (_, s) -> WatchRow.of(s, event -> event.otherParent() == 0 ? null : event.otherParent()))
                            .asNullable(),
                    text("other_name", EntryColumns.NAME_LENGTH, "For a rename, the name at the other location",
                            (_, s) -> WatchRow.of(s, event -> escaped(event.otherName()))).asNullable())),
    /** Source rows: {@link ChangeRow}. */
    CHANGES_AFTER("CHANGES_AFTER(version)",
            "Returns every change after a version in order, or fails if the journal lacks one", false,
            List.of(Parameter.number("version")), List.of(List.of("version")), List.of(),
            NamespaceTable.CHANGES.columns()),

    /** Source rows: {@link ChangeRow}. */
    CLAIM_CHANGES("CLAIM_CHANGES(consumer [, max_changes])",
            "Claims the oldest free changes of a consumer. The commit finishes them, and a rollback frees them", true,
            List.of(Parameter.text("consumer"), Parameter.number("max_changes")),
            List.of(List.of("consumer", "max_changes")), List.of("max_changes"), JournalColumns.claimed()),

    DETACHED("DETACHED()", "Lists the grants, quotas, schedules and sources of removed directories", false, List.of(),
            List.of(List.of()), List.of(), DetachedColumns.all()),

    DROP_DETACHED("DROP_DETACHED(mount, directory)", "Drops the quota, schedule and source of a removed directory",
            true,
            List.of(Parameter.text("mount"), Parameter.number("directory")), List.of(List.of("mount", "directory")),
            List.of(), DetachedColumns.all()),

    /** Source rows: {@link GrantRow}. */
    GRANTS("GRANTS()", "Lists all privileges on mounts, directories, tables and views", false, List.of(),
            List.of(List.of()), List.of(), GrantRow.columns()),

    /** Source rows: {@link UserRow}. */
    USERS("USERS()",
            "Lists users and roles, with one row for each granted mount or directory",
            false,
            List.of(), List.of(List.of()), List.of(),
            List.of(text("user_name", 63, "Name of the user or role", (_, s) -> ((UserRow) s).user().name()),
                    text("superuser", 3, "YES for a superuser, otherwise NO",
                            (_, s) -> ((UserRow) s).user().administrator() ? "YES" : "NO"),
                    timestamp("created_at", "Time when the user was created",
                            (_, s) -> ((UserRow) s).user().createdAtMillis()),
                    text("mount", EntryColumns.MOUNT_LENGTH, "Mount of the grant; NULL if the user has no grants",
                            (_, s) -> ((UserRow) s).grant() == null ? null : ((UserRow) s).grant().mount())
                            .asNullable(),
                    bigint("directory", "Inode number of the granted directory; NULL for a whole mount",
                            (_, s) -> ((UserRow) s).grant() == null || ((UserRow) s).grant().isWhole()
                                    ? null
                                    : ((UserRow) s).grant().directory())
                            .asNullable(),
                    text("privilege", 6, "SELECT for read access, ALL for read and write access",
                            (_, s) -> ((UserRow) s).grant() == null
                                    ? null
                                    : ((UserRow) s).grant().privilege() == Privilege.READ ? "SELECT" : "ALL")
                            .asNullable(),
                    text("login", 3, "YES if the user can log in, otherwise NO",
                            (_, s) -> ((UserRow) s).user().login() ? "YES" : "NO"),
                    text("role", 63, "Role from which the grant is inherited; NULL for a direct grant",
                            (_, s) -> ((UserRow) s).role()).asNullable(),
                    bigint("uid", "User ID for POSIX permission checks; NULL if they do not apply",
                            (_, s) -> ofIdentity(s, who -> Integer.toUnsignedLong(who.uid()))).asNullable(),
                    bigint("gid", "Primary group ID", (_, s) -> ofIdentity(s, who -> Integer.toUnsignedLong(who.gid())))
                            .asNullable(),
                    text("gids", 11 * Identity.MAX_GROUPS, "Comma-separated list of supplementary group IDs",
                            (_, s) -> ofIdentity(s,
                                    who -> who.groups().stream().sorted().map(Integer::toUnsignedString)
                                            .collect(Collectors.joining(","))))
                            .asNullable())),
    /** Source rows: {@link AccessKeyRow}. */
    ACCESS_KEYS("ACCESS_KEYS()", "Lists the S3 access keys of users", false, List.of(), List.of(List.of()), List.of(),
            List.of(text("user_name", 63, "Name of the user", (_, s) -> ((AccessKeyRow) s).user()),
                    text("access_key_id", 128, "ID of the access key", (_, s) -> ((AccessKeyRow) s).id()),
                    timestamp("created_at", "Time when the key was created",
                            (_, s) -> ((AccessKeyRow) s).createdAtMillis()))),
    /** Source rows: {@link Topology.Node}. */
    NODES("NODES()", "Nodes of the cluster (superusers only)", false,
            List.of(), List.of(List.of()), List.of(),
            List.of(bigint("node", "Node ID", (_, s) -> ((Topology.Node) s).id()),
                    text("address", 262, "Address for connections from other nodes; NULL for a standalone server",
                            (_, s) -> ((Topology.Node) s).address()).asNullable(),
                    text("role", 8,
                            "LEADER, FOLLOWER, LEARNER, SPARE, GATEWAY, LOST, or CHANGING while the node joins or leaves",
                            (_, s) -> ((Topology.Node) s).role()),
                    text("drained", 3, "YES if the node is drained, otherwise NO",
                            (_, s) -> ((Topology.Node) s).drained() ? "YES" : "NO"),
                    bigint("entries_behind",
                            "Number of committed log entries of the root region that the node has not applied; 0 for a gateway node; NULL if it "
                                    + "does not respond or has no replica of the root region",
                            (_, s) -> ((Topology.Node) s).entriesBehind()).asNullable(),
                    bigint("silent_ms",
                            "Milliseconds since the root region's leader last received a message from the node; 0 if the node responds or is a "
                                    + "gateway node; NULL if it has received none",
                            (_, s) -> ((Topology.Node) s).silentMillis()).asNullable(),
                    text("note", 1024, "Description of a problem or a pending change of the node",
                            (_, s) -> ((Topology.Node) s).note())
                            .asNullable())),
    /** Source rows: {@link RegionRow}. */
    REGIONS("REGIONS()",
            "Regions of the cluster, with one row for each mount in a region (superusers only)",
            false, List.of(), List.of(List.of()), List.of(),
            List.of(bigint("region", "Region ID", (_, s) -> ((RegionRow) s).region().id()),
                    text("mount", EntryColumns.MOUNT_LENGTH,
                            "Name of a mount that has data in the region; NULL if the region overlaps no mount",
                            (_, s) -> ((RegionRow) s).mount())
                            .asNullable(),
                    bigint("leader", "Node ID of the region's leader; NULL while there is no leader",
                            (_, s) -> ((RegionRow) s).region().leader()).asNullable(),
                    bigint("term", "Raft term of the leader; NULL for a standalone server",
                            (_, s) -> ((RegionRow) s).region().term()).asNullable(),
                    text("nodes", 255, "IDs of the nodes that have a replica, such as 1,2,3",
                            (_, s) -> ((RegionRow) s).region().nodes().stream().map(String::valueOf)
                                    .collect(Collectors.joining(","))),
                    text("starts_at", 8192,
                            "Mount or directory at which the region starts, such as training:/images; NULL for"
                                    + " the first region",
                            (_, s) -> ((RegionRow) s).region().start()).asNullable(),
                    text("health", 16, "HEALTHY, UNDER_REPLICATED or UNAVAILABLE",
                            (_, s) -> ((RegionRow) s).region().health()).asNullable(),
                    bigint("bytes", "Approximate stored size, including historical versions",
                            (_, s) -> ((RegionRow) s).region().bytes()).asNullable(),
                    bigint("commits_per_second", "Lowest commit rate at the leader in the last 5 seconds",
                            (_, s) -> ((RegionRow) s).region().commitsPerSecond()).asNullable(),
                    bigint("reads_per_second", "Lowest rate of reads served by the leader in the last 5 seconds",
                            (_, s) -> ((RegionRow) s).region().readsPerSecond()).asNullable(),
                    text("hot_directory", 8192,
                            "Directory with the largest share of the region's load, such as training:/images;"
                                    + " NULL if no directory has at least one eighth",
                            (_, s) -> ((RegionRow) s).region().hotDirectory()).asNullable(),
                    text("moving_to", 255,
                            "IDs of the nodes that are receiving a new replica, such as 4,5; otherwise empty",
                            (_, s) -> ((RegionRow) s).region().incoming().stream().map(String::valueOf)
                                    .collect(Collectors.joining(","))))),
    /** Source rows: {@link Topology.Store}. */
    STORES("STORES()", "Release, disk space, regions and addresses of each node (superusers only)", false, List.of(),
            List.of(List.of()), List.of(), ClusterViews.stores()),
    /** Source rows: {@link Topology.Event}. */
    ROOT_EVENTS("ROOT_EVENTS()", "Recent cluster events (superusers only)", false, List.of(), List.of(List.of()),
            List.of(), ClusterViews.events()),
    /** Source rows: {@link Topology.Lock}. */
    TRANSACTION_LOCKS("TRANSACTION_LOCKS()",
            "Locks of transactions that span several regions (superusers only)", false, List.of(),
            List.of(List.of()), List.of(), ClusterViews.locks()),
    /** Source rows: {@link Long}. */
    GENERATE_SERIES("GENERATE_SERIES(first, last [, step])", "Returns the integers from first to last", false,
            List.of(Parameter.number("first"), Parameter.number("last"), Parameter.number("step")),
            List.of(List.of("first", "last", "step")), List.of("step"),
            List.of(bigint("generate_series", "Generated number", (_, s) -> (Long) s)));

    private final String signature;
    private final String remarks;
    private final boolean effect;
    private final List<Parameter> parameters;
    private final List<List<String>> shapes;
    private final List<String> optional;
    private final List<TableColumn> columns;

    TableFunction(String signature, String remarks, boolean effect, List<Parameter> parameters,
            List<List<String>> shapes, List<String> optional, List<TableColumn> columns) {
        this.signature = signature;
        this.remarks = remarks;
        this.effect = effect;
        this.parameters = parameters;
        this.shapes = shapes;
        this.optional = optional;
        this.columns = List.copyOf(columns);
    }

    /** Whether it is read as a table of its name, and cannot be called. */
    public boolean isView() {
        return this == NODES || this == REGIONS || this == STORES || this == ROOT_EVENTS || this == TRANSACTION_LOCKS;
    }

    /** Returns whether its rows are changes of the session's mount, in the order of their ids. */
    public boolean readsJournal() {
        return this == CHANGES_AFTER || this == CLAIM_CHANGES;
    }

    /** Returns whether its first argument is a path or a mount, which selects among snapshots with the same label. */
    public boolean startsWithPlace() {
        return this != TABLE_RANGES && this != SYSTEM_COLUMNS && this != ACQUIRE_LEASE;
    }

    /** Returns the functions that are read as tables. */
    public static List<TableFunction> views() {
        return Arrays.stream(values()).filter(TableFunction::isView).toList();
    }

    /** For people. */
    public String signature() {
        return signature;
    }

    public String remarks() {
        return remarks;
    }

    /** Returns whether executing it changes the database. */
    public boolean hasEffect() {
        return effect;
    }

    /** Returns whether it has an effect, and each call that succeeds returns exactly one row. */
    public boolean reportsEffectInOneRow() {
        return switch (this) {
            case SNAPSHOT_SUBTREE, RETIRE_SNAPSHOT, SCHEDULE_SNAPSHOTS, SET_MOUNT_STORAGE, SET_TABLE_LIMIT,
                    ACQUIRE_LEASE, RENEW_LEASE, END_LEASE, RESTORE_SUBTREE, CLONE_SUBTREE, ROLLBACK_PATH, CREATE_DRAFT,
                    MERGE_DRAFT, LABEL_COMMIT, DROP_DRAFT ->
                true;
            default -> false;
        };
    }

    /** Returns the position of the argument that a column of the result only repeats, or -1. */
    public int repeatedArgument(String column) {
        return switch (this) {
            case RETIRE_SNAPSHOT, RENEW_LEASE, END_LEASE, DROP_DETACHED ->
                parameters.stream().map(Parameter::name).toList().indexOf(column);
            default -> -1;
        };
    }

    public List<Parameter> parameters() {
        return parameters;
    }

    /** What positional arguments mean: the shape with the right length. */
    public List<List<String>> shapes() {
        return shapes;
    }

    /** Parameters that may be left out. */
    public List<String> optional() {
        return optional;
    }

    public List<TableColumn> columns() {
        return columns;
    }

    private static String escaped(FileName name) {
        return name == null ? null : name.escaped();
    }

    private static Long size(Attributes attributes) {
        return attributes == null ? null : attributes.size();
    }

    private static List<TableColumn> scheduleColumns() {
        return List.of(
                text("mount", EntryColumns.MOUNT_LENGTH, "Mount of the directory",
                        (_, s) -> ((SnapshotSchedule) s).mount()),
                bigint("root_inode", "Inode number of the directory", (_, s) -> ((SnapshotSchedule) s).rootInode()),
                integer("hourly", "Number of hourly snapshots to keep", (_, s) -> ((SnapshotSchedule) s).hourly()),
                integer("daily", "Number of daily snapshots to keep", (_, s) -> ((SnapshotSchedule) s).daily()),
                integer("weekly", "Number of weekly snapshots to keep", (_, s) -> ((SnapshotSchedule) s).weekly()),
                timestamp("last_taken_at", "Time of the newest snapshot; NULL before the first",
                        (_, s) -> ((SnapshotSchedule) s).lastTakenAtMillis() == 0
                                ? null
                                : ((SnapshotSchedule) s).lastTakenAtMillis())
                        .asNullable(),
                text("problem", 255, "Why the schedule is paused; empty while it runs",
                        (_, s) -> ((SnapshotSchedule) s).problem()));
    }

    private static List<TableColumn> tableUsageColumns() {
        return List.of(text("mount", EntryColumns.MOUNT_LENGTH, "Mount name", (_, s) -> ((TableUsageRow) s).mount()),
                bigint("used_bytes", "Bytes of the rows and index entries of all its tables",
                        (_, s) -> ((TableUsageRow) s).usage().usedBytes()),
                bigint("limit_bytes", "Limit on these bytes; 0 for none",
                        (_, s) -> ((TableUsageRow) s).usage().limitBytes()));
    }

    private static List<TableColumn> snapshotColumns() {
        return NamespaceTable.SNAPSHOTS.columns().subList(0, 3);
    }

    /** @param name lower case */
    public record Parameter(String name, SqlTypeName type) {
        static Parameter text(String name) {
            return new Parameter(name, SqlTypeName.VARCHAR);
        }

        static Parameter number(String name) {
            return new Parameter(name, SqlTypeName.BIGINT);
        }
    }

    /** A row of SUBTREE. */
    public record TreeRow(String path, int depth, Entry entry) {}

    /** @param event null when there was none up to {@code cursor} */
    public record WatchRow(long cursor, WatchEvent event) {
        static <T> T of(Object row, Function<WatchEvent, T> value) {
            return ((WatchRow) row).event == null ? null : value.apply(((WatchRow) row).event);
        }
    }

    /** A row of SNAPSHOT_DIFF, whose paths are in the mount. */
    public record DiffRow(String pathBefore, String pathAfter, Difference difference) {
        static String changes(Difference difference) {
            return difference.changes().stream().map(change -> change.name().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(","));
        }
    }

    /** @param role through which the user has the grant, or null; @param grant null for a user or role without */
    public record UserRow(User user, String role, Grant grant) {}

    public record TableUsageRow(String mount, TableReader.Usage usage) {}

    public record AccessKeyRow(String user, String id, long createdAtMillis) {}

    /** @param mount null for a region without */
    public record RegionRow(Topology.Region region, String mount) {}

    /** A row of DU. */
    public record DuRow(String path, int depth, long inode, long files, long directories, long bytes,
            Long allocatedBytes) {}

    private static Object ofIdentity(Object userRow, Function<Identity, Object> part) {
        Identity who = ((UserRow) userRow).user().identity();
        return who == null ? null : part.apply(who);
    }
}
