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
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.SnapshotInfo;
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
            "one directory with attributes, in name order", false,
            List.of(Parameter.text("path"), Parameter.text("mount"), Parameter.number("parent"),
                    Parameter.number("snapshot")),
            List.of(List.of("path"), List.of("mount", "parent")), List.of("snapshot"),
            NamespaceTable.ENTRIES.columns()),
    /** Source rows: {@link TreeRow}. */
    SUBTREE("SUBTREE(path [, max_depth] [, snapshot])", "every entry below a directory, parents before children", false,
            List.of(Parameter.text("path"), Parameter.number("max_depth"), Parameter.number("snapshot")),
            List.of(List.of("path", "max_depth", "snapshot")), List.of("max_depth", "snapshot"),
            NamespaceTable.concat(
                    List.of(text("path", EntryColumns.PATH_LENGTH, "path in the mount",
                            (_, s) -> ((TreeRow) s).path()),
                            integer("depth", "1 for entries of the directory itself", (_, s) -> ((TreeRow) s).depth())),
                    EntryColumns.key(s -> ((TreeRow) s).entry()),
                    List.of(EntryColumns.nameBytes(s -> ((TreeRow) s).entry()),
                            EntryColumns.inode(s -> ((TreeRow) s).entry().attributes())),
                    EntryColumns.attributes(s -> ((TreeRow) s).entry().attributes()))),
    /** Source rows: {@link SnapshotInfo}. */
    SNAPSHOT_SUBTREE("SNAPSHOT_SUBTREE(path) or (mount, root_inode) [, label => text] [, ttl => interval]",
            "publishes a snapshot of a directory and everything below", true,
            List.of(Parameter.text("path"), Parameter.text("mount"), Parameter.number("root_inode"),
                    Parameter.text("label"), Parameter.number("ttl")),
            List.of(List.of("path"), List.of("mount", "root_inode")), List.of("label", "ttl"), snapshotColumns()),
    /** Source rows: {@link SnapshotInfo}. */
    RETIRE_SNAPSHOT("RETIRE_SNAPSHOT(mount, root_inode, read_version)", "retires a snapshot", true,
            List.of(Parameter.text("mount"), Parameter.number("root_inode"), Parameter.number("read_version")),
            List.of(List.of("mount", "root_inode", "read_version")), List.of(), snapshotColumns()),
    /** Source rows: {@link DuRow}. */
    DU("DU(path [, depth] [, snapshot => version])",
            "files, directories and bytes of a directory (and of those down to depth below it), each with all below it;"
                    + " a hard-linked inode counts once, where it is met first",
            false, List.of(Parameter.text("path"), Parameter.number("depth"), Parameter.number("snapshot")),
            List.of(List.of("path", "depth")), List.of("depth", "snapshot"),
            List.of(text("path", EntryColumns.PATH_LENGTH, "path in the mount", (_, s) -> ((DuRow) s).path()),
                    integer("depth", "0 for the directory asked for", (_, s) -> ((DuRow) s).depth()),
                    bigint("inode", "the directory", (_, s) -> ((DuRow) s).inode()),
                    bigint("files", "inodes that are no directory", (_, s) -> ((DuRow) s).files()),
                    bigint("directories", "itself included", (_, s) -> ((DuRow) s).directories()),
                    bigint("bytes", "sum of the sizes, its own included", (_, s) -> ((DuRow) s).bytes()))),
    /** Source rows: {@link DiffRow}. */
    SNAPSHOT_DIFF("SNAPSHOT_DIFF(path, from_version [, to_version])",
            "what differs below a directory, itself included, between two versions (to_version: the present one), by inode",
            false,
            List.of(Parameter.text("path"), Parameter.number("from_version"), Parameter.number("to_version")),
            List.of(List.of("path", "from_version", "to_version")), List.of("to_version"),
            List.of(text("kind", 8, "CREATED, REMOVED, LINKED (a further name), RENAMED or CHANGED",
                    (_, s) -> ((DiffRow) s).difference().kind().name()),
                    bigint("inode", "what the name names", (_, s) -> ((DiffRow) s).difference().inode()),
                    text("type", 12, "type of the inode",
                            (_, s) -> ((DiffRow) s).difference().attributes().type().name()),
                    text("path_before", EntryColumns.PATH_LENGTH, "path in the mount; NULL for a new name",
                            (_, s) -> ((DiffRow) s).pathBefore()).asNullable(),
                    text("path_after", EntryColumns.PATH_LENGTH, "path in the mount; NULL for a name that is gone",
                            (_, s) -> ((DiffRow) s).pathAfter()).asNullable(),
                    bigint("size_before", "bytes; NULL when the directory did not have the inode",
                            (_, s) -> size(((DiffRow) s).difference().before())).asNullable(),
                    bigint("size_after", "bytes; NULL when the directory does not have the inode",
                            (_, s) -> size(((DiffRow) s).difference().after())).asNullable(),
                    text("changes", 32, "what else differs, as size,mtime: of size, mode, uid, gid, mtime and xattrs",
                            (_, s) -> ((DiffRow) s).changes()))),
    /** Source rows: {@link RestoreResult}. */
    RESTORE_SUBTREE("RESTORE_SUBTREE(path, version [, missing_files => text])",
            "sets a directory with everything below back to what it was; files whose inodes are gone are refused, or"
                    + " with missing_files SKIP left out, with RECREATE made anew",
            true,
            List.of(Parameter.text("path"), Parameter.number("version"), Parameter.text("missing_files")),
            List.of(List.of("path", "version")), List.of("missing_files"),
            List.of(bigint("changes", "made; 0 when nothing differed", (_, s) -> ((RestoreResult) s).changes()),
                    bigint("missing", "files that are not what they were", (_, s) -> ((RestoreResult) s).missing()))),
    /** Source rows: {@link Long}. */
    CLONE_SUBTREE("CLONE_SUBTREE(path, to_path [, version])",
            "copies a directory with everything below, as it is or was at a version, to a new path, as new inodes",
            true,
            List.of(Parameter.text("path"), Parameter.text("to_path"), Parameter.number("version")),
            List.of(List.of("path", "to_path", "version")), List.of("version"),
            List.of(bigint("inode", "the copy", (_, s) -> (Long) s))),
    /** Source rows: {@link WatchRow}. */
    WATCH_SUBTREE("WATCH_SUBTREE(path [, cursor] [, timeout])",
            "what happened below a directory after cursor (without one: from now on), up to the present; when nothing has, waits"
                    + " up to timeout seconds for it. The last row is PROGRESS: its cursor is where the next call goes on",
            false,
            List.of(Parameter.text("path"), Parameter.number("cursor"), Parameter.number("timeout")),
            List.of(List.of("path", "cursor", "timeout")), List.of("cursor", "timeout"),
            List.of(bigint("cursor", "grows from row to row; where a later call goes on",
                    (_, s) -> ((WatchRow) s).cursor()),
                    text("event", 12,
                            "CREATED, REMOVED, LINKED, CHANGED, RENAMED_FROM, RENAMED_TO or PROGRESS, which has nothing else",
                            (_, s) -> ((WatchRow) s).event() == null
                                    ? "PROGRESS"
                                    : ((WatchRow) s).event().kind().name()),
                    bigint("version", "of the commit", (_, s) -> WatchRow.of(s, WatchEvent::version)).asNullable(),
                    bigint("parent", "the directory in which it happened", (_, s) -> WatchRow.of(s, WatchEvent::parent))
                            .asNullable(),
                    text("name", EntryColumns.NAME_LENGTH, "the entry; NULL for a change of the directory itself",
                            (_, s) -> WatchRow.of(s, event -> escaped(event.name()))).asNullable(),
                    bigint("inode", "what the entry names", (_, s) -> WatchRow.of(s, WatchEvent::inode)).asNullable(),
                    bigint("other_parent", "of a rename the directory at the other end",
                            (_, s) -> WatchRow.of(s, event -> event.otherParent() == 0 ? null : event.otherParent()))
                            .asNullable(),
                    text("other_name", EntryColumns.NAME_LENGTH, "of a rename the name at the other end",
                            (_, s) -> WatchRow.of(s, event -> escaped(event.otherName()))).asNullable())),
    /** Source rows: {@link UserRow}. */
    USERS("USERS()",
            "who may use the database: a row for each mount or directory that was granted to a user or to a role of his, one with"
                    + " NULL for none",
            false,
            List.of(), List.of(List.of()), List.of(),
            List.of(text("user_name", 63, "the user", (_, s) -> ((UserRow) s).user().name()),
                    text("superuser", 3, "YES for an administrator, who may do everything; else NO",
                            (_, s) -> ((UserRow) s).user().administrator() ? "YES" : "NO"),
                    timestamp("created_at", "when the user was made", (_, s) -> ((UserRow) s).user().createdAtMillis()),
                    text("mount", EntryColumns.MOUNT_LENGTH, "a mount that was granted",
                            (_, s) -> ((UserRow) s).grant() == null ? null : ((UserRow) s).grant().mount())
                            .asNullable(),
                    bigint("directory", "the one directory of it that was granted; NULL for the whole mount",
                            (_, s) -> ((UserRow) s).grant() == null || ((UserRow) s).grant().isWhole()
                                    ? null
                                    : ((UserRow) s).grant().directory())
                            .asNullable(),
                    text("privilege", 6, "SELECT to read, ALL to change as well",
                            (_, s) -> ((UserRow) s).grant() == null
                                    ? null
                                    : ((UserRow) s).grant().privilege() == Privilege.READ ? "SELECT" : "ALL")
                            .asNullable(),
                    text("login", 3, "YES when the user may log in; NO for a role that is there for its members",
                            (_, s) -> ((UserRow) s).user().login() ? "YES" : "NO"),
                    text("role", 63, "the role through which the user has it; NULL when it was granted to him",
                            (_, s) -> ((UserRow) s).role()).asNullable(),
                    bigint("uid", "as whom modes and ACLs count for the user; NULL when they do not",
                            (_, s) -> ofIdentity(s, who -> Integer.toUnsignedLong(who.uid()))).asNullable(),
                    bigint("gid", "his group", (_, s) -> ofIdentity(s, who -> Integer.toUnsignedLong(who.gid())))
                            .asNullable(),
                    text("gids", 11 * Identity.MAX_GROUPS, "his further groups, with commas between",
                            (_, s) -> ofIdentity(s,
                                    who -> who.groups().stream().sorted().map(Integer::toUnsignedString)
                                            .collect(Collectors.joining(","))))
                            .asNullable())),
    /** Source rows: {@link Topology.Node}. */
    NODES("NODES()", "the nodes that hold the database, for administrators; a server that works alone is one", false,
            List.of(), List.of(List.of()), List.of(),
            List.of(bigint("node", "its id", (_, s) -> ((Topology.Node) s).id()),
                    text("address", 262, "where the other nodes reach it; NULL for a server that works alone",
                            (_, s) -> ((Topology.Node) s).address()).asNullable(),
                    text("role", 8, "LEADER, FOLLOWER, LEARNER, SPARE, GATEWAY, LOST, or CHANGING on its way in or out",
                            (_, s) -> ((Topology.Node) s).role()),
                    text("drained", 3, "YES when it takes no leadership; else NO",
                            (_, s) -> ((Topology.Node) s).drained() ? "YES" : "NO"),
                    bigint("entries_behind", "of the log, that it has not applied; NULL when it does not answer",
                            (_, s) -> ((Topology.Node) s).entriesBehind()).asNullable(),
                    bigint("silent_ms", "for how long the leader has not heard from it; NULL when it never has",
                            (_, s) -> ((Topology.Node) s).silentMillis()).asNullable(),
                    text("note", 1024, "what is wrong with it or becomes of it", (_, s) -> ((Topology.Node) s).note())
                            .asNullable())),
    /** Source rows: {@link RegionRow}. */
    REGIONS("REGIONS()",
            "which node leads which mount, for administrators: a row for each mount, one with NULL for none",
            false, List.of(), List.of(List.of()), List.of(),
            List.of(bigint("region", "its id", (_, s) -> ((RegionRow) s).region().id()),
                    text("mount", EntryColumns.MOUNT_LENGTH, "a mount that is in it", (_, s) -> ((RegionRow) s).mount())
                            .asNullable(),
                    bigint("leader", "the node that makes its changes; NULL while there is none",
                            (_, s) -> ((RegionRow) s).region().leader()).asNullable(),
                    bigint("term", "grows with each leader; NULL for a server that works alone",
                            (_, s) -> ((RegionRow) s).region().term()).asNullable(),
                    text("nodes", 255, "those that have a replica, as 1,2,3",
                            (_, s) -> ((RegionRow) s).region().nodes().stream().map(String::valueOf)
                                    .collect(Collectors.joining(","))),
                    text("starts_at", 8192, "a mount or a directory, as MOUNT:/path; NULL for the first region",
                            (_, s) -> ((RegionRow) s).region().start()).asNullable(),
                    text("health", 16, "HEALTHY, UNDER_REPLICATED or UNAVAILABLE",
                            (_, s) -> ((RegionRow) s).region().health()).asNullable(),
                    bigint("bytes", "its approximate size", (_, s) -> ((RegionRow) s).region().bytes()).asNullable(),
                    bigint("commits_per_second", "the lowest rate of the last 5 s",
                            (_, s) -> ((RegionRow) s).region().commitsPerSecond()).asNullable(),
                    bigint("reads_per_second", "the same for the reads that its leader serves",
                            (_, s) -> ((RegionRow) s).region().readsPerSecond()).asNullable(),
                    text("hot_directory", 8192, "the directory with the largest part of its load, as MOUNT:/path",
                            (_, s) -> ((RegionRow) s).region().hotDirectory()).asNullable(),
                    text("moving_to", 255, "the nodes to which a replica is being copied, as 4,5; empty for none",
                            (_, s) -> ((RegionRow) s).region().incoming().stream().map(String::valueOf)
                                    .collect(Collectors.joining(","))))),
    /** Source rows: {@link Topology.Store}. */
    STORES("STORES()", "version, disk, regions and ports of each node, for administrators", false, List.of(),
            List.of(List.of()), List.of(), ClusterViews.stores()),
    /** Source rows: {@link Topology.Event}. */
    ROOT_EVENTS("ROOT_EVENTS()", "the history of a cluster, for administrators", false, List.of(), List.of(List.of()),
            List.of(), ClusterViews.events()),
    /** Source rows: {@link Topology.Lock}. */
    TRANSACTION_LOCKS("TRANSACTION_LOCKS()",
            "the locks of transactions over several regions, for administrators", false, List.of(),
            List.of(List.of()), List.of(), ClusterViews.locks()),
    /** Source rows: {@link Long}. */
    GENERATE_SERIES("GENERATE_SERIES(first, last [, step])", "whole numbers from first to last", false,
            List.of(Parameter.number("first"), Parameter.number("last"), Parameter.number("step")),
            List.of(List.of("first", "last", "step")), List.of("step"),
            List.of(bigint("generate_series", "the number", (_, s) -> (Long) s)));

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
        String changes() {
            return difference.changes().stream().map(change -> change.name().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(","));
        }
    }

    /** @param role through which the user has the grant, or null; @param grant null for a user or role without */
    public record UserRow(User user, String role, Grant grant) {}

    /** @param mount null for a region without */
    public record RegionRow(Topology.Region region, String mount) {}

    /** A row of DU. */
    public record DuRow(String path, int depth, long inode, long files, long directories, long bytes) {}

    private static Object ofIdentity(Object userRow, Function<Identity, Object> part) {
        Identity who = ((UserRow) userRow).user().identity();
        return who == null ? null : part.apply(who);
    }
}
