package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.integer;
import static io.nokv.sql.catalog.TableColumn.text;
import static io.nokv.sql.catalog.TableColumn.timestamp;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.XattrIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.calcite.sql.type.SqlTypeName;

/** The tables. The key columns come first; the order of a table is that of its key, names by byte. */
public enum NamespaceTable {
    /** Source rows: {@link Mount}. */
    MOUNTS(1, 4, "namespace trees", List.of(
            text("mount", EntryColumns.MOUNT_LENGTH, "the mount", (_, s) -> ((Mount) s).name()),
            bigint("root_inode", "inode of the root directory", (_, s) -> ((Mount) s).rootInode()),
            integer("schema_version", "version of the record layout", (_, s) -> ((Mount) s).schemaVersion()),
            text("state", 16, "ACTIVE or RETIRED", (_, s) -> ((Mount) s).state().name()),
            timestamp("registered_at", "when the mount was made", (_, s) -> ((Mount) s).registeredAtMillis()),
            timestamp("retired_at", "NULL while active",
                    (_, s) -> ((Mount) s).retiredAtMillis() == 0 ? null : ((Mount) s).retiredAtMillis())
                    .asNullable())),
    /** Source rows: {@link Entry} without attributes. */
    DENTRIES(3, 1e6, "names, and what they name", concat(EntryColumns.key(s -> (Entry) s),
            List.of(EntryColumns.inode(s -> ((Entry) s).attributes()),
                    EntryColumns.type(s -> ((Entry) s).attributes())))),
    /** Source rows: {@link Attributes}. */
    INODES(2, 1e6, "attributes, by inode",
            concat(List.of(EntryColumns.mount(), EntryColumns.inode(s -> (Attributes) s)),
                    EntryColumns.attributes(s -> (Attributes) s))),
    /** Source rows: {@link Entry} with attributes. */
    ENTRIES(3, 1e6, "names with attributes: what READDIRPLUS returns, as a table",
            concat(EntryColumns.key(s -> (Entry) s),
                    List.of(EntryColumns.nameBytes(s -> (Entry) s),
                            EntryColumns.inode(s -> ((Entry) s).attributes())),
                    EntryColumns.attributes(s -> ((Entry) s).attributes()))),
    /** Source rows: {@link FileRow}. */
    FILES(2, 1e6, "entries by path, with symlink targets and extended attributes", FileRow.columns()),

    /** Source rows: {@link InodeXattr}. */
    XATTRS(3, 1e5, "extended attributes of inodes", List.of(EntryColumns.mount(),
            bigint("inode", "whose they are", (_, s) -> ((InodeXattr) s).inode()),
            text("name", EntryColumns.NAME_LENGTH, "as user.label; other bytes than UTF-8 and the backslash as \\xNN",
                    (_, s) -> ((InodeXattr) s).xattr().name().escaped()),
            new TableColumn("value", SqlTypeName.VARBINARY, NamespaceLimits.MAX_XATTR_BYTES, false, "any bytes",
                    (_, s) -> ((InodeXattr) s).xattr().value()),
            text("text", NamespaceLimits.MAX_XATTR_BYTES, "the value as text; NULL when it is not UTF-8",
                    (_, s) -> EntryColumns.text(((InodeXattr) s).xattr().value())).asNullable())),
    /** Source rows: {@link XattrIndex}. */
    INDEXES(2, 16, "indexes over extended attributes", List.of(EntryColumns.mount(),
            text("name", XattrIndex.MAX_NAME_BYTES, "as DROP INDEX takes it", (_, s) -> ((XattrIndex) s).name()),
            text("attribute", EntryColumns.NAME_LENGTH, "the attribute whose values are in it, as xattrs.name",
                    (_, s) -> ((XattrIndex) s).attribute().escaped()),
            text("state", 16, "READY, or BUILDING while queries do not use it yet",
                    (_, s) -> ((XattrIndex) s).ready() ? "READY" : "BUILDING"))),
    /** Source rows: {@link Quota}. */
    QUOTAS(2, 16, "limits and exact usage of scopes", List.of(EntryColumns.mount(),
            bigint("scope", "inode of the directory the quota is on; the root's is the whole mount",
                    (_, s) -> ((Quota) s).scope()),
            bigint("limit_bytes", "0: none", (_, s) -> ((Quota) s).limitBytes()),
            bigint("limit_inodes", "0: none", (_, s) -> ((Quota) s).limitInodes()),
            bigint("used_bytes", "sum of the sizes below; a hard-linked inode counts once",
                    (_, s) -> ((Quota) s).usedBytes()),
            bigint("used_inodes", "inodes below", (_, s) -> ((Quota) s).usedInodes()))),
    /** Source rows: {@link Quota}. */
    OWNER_QUOTAS(3, 16, "limits and exact usage of users and groups", List.of(EntryColumns.mount(),
            text("owner", 8, "USER or GROUP", (_, s) -> QuotaScope.isUser(((Quota) s).scope()) ? "USER" : "GROUP"),
            bigint("id", "the uid or gid", (_, s) -> QuotaScope.owner(((Quota) s).scope())),
            bigint("limit_bytes", "0: none", (_, s) -> ((Quota) s).limitBytes()),
            bigint("limit_inodes", "0: none", (_, s) -> ((Quota) s).limitInodes()),
            bigint("used_bytes", "sum of the sizes of what is owned in the mount", (_, s) -> ((Quota) s).usedBytes()),
            bigint("used_inodes", "inodes that are owned in the mount", (_, s) -> ((Quota) s).usedInodes()))),
    /** Source rows: {@link SnapshotInfo}. */
    SNAPSHOTS(3, 16, "published versions of subtrees", List.of(EntryColumns.mount(),
            bigint("root_inode", "the directory", (_, s) -> ((SnapshotInfo) s).rootInode()),
            bigint("read_version", "pass it as snapshot =>", (_, s) -> ((SnapshotInfo) s).readVersion()),
            text("label", 1024, "what its publisher called it", (_, s) -> ((SnapshotInfo) s).label()),
            timestamp("created_at", "when it was published", (_, s) -> ((SnapshotInfo) s).createdAtMillis()))),
    /** Source rows: {@link Session}. */
    SUBTREES(2, 10, "directories that only the owner of their authority may change", List.of(EntryColumns.mount(),
            bigint("directory", "with everything below", (_, s) -> ((SubtreeAuthority) s).directory()),
            text("owner", 255, "as the client has named itself", (_, s) -> ((SubtreeAuthority) s).owner()),
            bigint("era", "the owner's fencing token; as a version it has all changes of earlier owners",
                    (_, s) -> ((SubtreeAuthority) s).era()),
            text("successor", 255, "to whom it is being handed over; else empty",
                    (_, s) -> ((SubtreeAuthority) s).successor()))),

    SESSIONS(2, 16, "clients that have files open or hold locks", List.of(EntryColumns.mount(),
            bigint("session", "its number", (_, s) -> ((Session) s).id()),
            text("client", Session.MAX_CLIENT_BYTES, "what the client calls itself", (_, s) -> ((Session) s).client()),
            timestamp("created_at", "when it began", (_, s) -> ((Session) s).createdAtMillis()),
            bigint("ttl_ms", "how long it lives after each renewal", (_, s) -> ((Session) s).ttlMillis()))),
    /** Source rows: {@link OpenFile}. */
    OPEN_FILES(3, 1e3, "files that sessions have open, also those without a name", List.of(EntryColumns.mount(),
            bigint("inode", "the file", (_, s) -> ((OpenFile) s).inode()),
            bigint("session", "who has it open", (_, s) -> ((OpenFile) s).session()),
            timestamp("opened_at", "since when", (_, s) -> ((OpenFile) s).openedAtMillis()),
            bigint("link_count", "0: it was removed, and goes when it is closed", (_, s) -> ((OpenFile) s).links()),
            bigint("size", "bytes", (_, s) -> ((OpenFile) s).size()))),
    /** Source rows: {@link FileLock}. */
    LOCKS(6, 1e3, "advisory locks of files", List.of(EntryColumns.mount(),
            bigint("inode", "the file", (_, s) -> ((FileLock) s).inode()),
            text("kind", 16, "POSIX (fcntl) or FLOCK", (_, s) -> ((FileLock) s).kind().name()),
            bigint("first_byte", "where it begins", (_, s) -> ((FileLock) s).start()),
            bigint("session", "who has it", (_, s) -> ((FileLock) s).session()),
            bigint("owner", "who within the session", (_, s) -> ((FileLock) s).owner()),
            text("type", 16, "READ or WRITE", (_, s) -> ((FileLock) s).type().name()),
            bigint("last_byte", "NULL: to the end of the file",
                    (_, s) -> ((FileLock) s).end() == FileLock.TO_THE_END ? null : ((FileLock) s).end()).asNullable(),
            bigint("token", "grows with every lock of the file", (_, s) -> ((FileLock) s).token())));

    private final int keyColumns;
    private final double estimatedRows;
    private final String remarks;
    private final List<TableColumn> columns;

    NamespaceTable(int keyColumns, double estimatedRows, String remarks, List<TableColumn> columns) {
        this.keyColumns = keyColumns;
        this.estimatedRows = estimatedRows;
        this.remarks = remarks;
        this.columns = List.copyOf(columns);
    }

    /** As queries name it. */
    public String tableName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether its rows are names in directories. */
    public boolean hasEntries() {
        return this == ENTRIES || this == DENTRIES;
    }

    /** Whether a change of a row takes effect by itself and at once, outside of transactions. */
    public boolean changesAtOnce() {
        return this == MOUNTS || this == QUOTAS || this == OWNER_QUOTAS || this == SESSIONS;
    }

    /** How many leading columns are the primary key. */
    public int keyColumns() {
        return keyColumns;
    }

    /** A guess for the planner; nothing is wrong when it is far off. */
    public double estimatedRows() {
        return estimatedRows;
    }

    public String remarks() {
        return remarks;
    }

    public List<TableColumn> columns() {
        return columns;
    }

    /** Index of the column of this lower-case name, or -1. */
    public int column(String name) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).name().equals(name)) {
                return i;
            }
        }
        return -1;
    }

    @SafeVarargs
    static List<TableColumn> concat(List<TableColumn>... parts) {
        List<TableColumn> all = new ArrayList<>();
        for (List<TableColumn> part : parts) {
            all.addAll(part);
        }
        return all;
    }

    /** Returns the type of the columns with this name, which is the same in every table, or null if there is none. {@code files} does not count: queries often use its column names for other values. */
    public static SqlTypeName typeOfColumn(String name) {
        for (NamespaceTable table : values()) {
            int index = table.column(name.toLowerCase(Locale.ROOT));
            if (index >= 0 && table != FILES) {
                return table.columns().get(index).type();
            }
        }
        return null;
    }

    public static boolean isColumn(String name) {
        return typeOfColumn(name) != null;
    }
}
