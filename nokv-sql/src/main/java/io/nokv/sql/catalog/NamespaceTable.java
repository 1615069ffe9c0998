package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.integer;
import static io.nokv.sql.catalog.TableColumn.text;
import static io.nokv.sql.catalog.TableColumn.timestamp;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileContent;
import io.nokv.fsmeta.api.FileExtent;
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
    MOUNTS(1, 4, "Mounts, each of which is an independent directory tree", List.of(
            text("mount", EntryColumns.MOUNT_LENGTH, "Mount name", (_, s) -> ((Mount) s).name()),
            bigint("root_inode", "Inode number of the root directory, which is 16777216 (2^24) in every mount",
                    (_, s) -> ((Mount) s).rootInode()),
            integer("schema_version", "Version of the stored record format", (_, s) -> ((Mount) s).schemaVersion()),
            text("state", 16, "ACTIVE or RETIRED", (_, s) -> ((Mount) s).state().name()),
            timestamp("registered_at", "Time when the mount was created", (_, s) -> ((Mount) s).registeredAtMillis()),
            timestamp("retired_at", "Time when the mount was retired; NULL while it is active",
                    (_, s) -> ((Mount) s).retiredAtMillis() == 0 ? null : ((Mount) s).retiredAtMillis())
                    .asNullable())),
    /** Source rows: {@link Entry} without attributes. */
    DENTRIES(3, 1e6, "Directory entries, without inode attributes", concat(EntryColumns.key(s -> (Entry) s),
            List.of(EntryColumns.inode(s -> ((Entry) s).attributes()),
                    EntryColumns.type(s -> ((Entry) s).attributes())))),
    /** Source rows: {@link Attributes}. */
    INODES(2, 1e6, "Inode attributes by inode number",
            concat(List.of(EntryColumns.mount(), EntryColumns.inode(s -> (Attributes) s)),
                    EntryColumns.attributes(s -> (Attributes) s), FactColumn.all(s -> (Attributes) s))),
    /** Source rows: {@link Entry} with attributes. */
    ENTRIES(3, 1e6, "Directory entries with their inode attributes",
            concat(EntryColumns.key(s -> (Entry) s),
                    List.of(EntryColumns.nameBytes(s -> (Entry) s),
                            EntryColumns.inode(s -> ((Entry) s).attributes())),
                    EntryColumns.attributes(s -> ((Entry) s).attributes()))),
    /** Source rows: {@link FileRow}. */
    FILES(2, 1e6, "Directory entries by path, with symlink targets and extended attributes", FileRow.columns()),

    /** Source rows: {@link InodeXattr}. */
    XATTRS(3, 1e5, "Extended attributes of files and directories", List.of(EntryColumns.mount(),
            bigint("inode", "Inode number of the file or directory", (_, s) -> ((InodeXattr) s).inode()),
            text("name", EntryColumns.NAME_LENGTH,
                    "Attribute name, such as user.label, with backslashes and invalid bytes escaped as \\xnn",
                    (_, s) -> ((InodeXattr) s).xattr().name().escaped()),
            new TableColumn("value", SqlTypeName.VARBINARY, NamespaceLimits.MAX_XATTR_BYTES, false,
                    "Attribute value as raw bytes",
                    (_, s) -> ((InodeXattr) s).xattr().value()),
            text("text", NamespaceLimits.MAX_XATTR_BYTES, "Attribute value as text; NULL if it is not valid UTF-8",
                    (_, s) -> EntryColumns.text(((InodeXattr) s).xattr().value())).asNullable())),
    /** Source rows: {@link FileContent}. */
    CONTENTS(2, 1e6, "Content references and checksums of files", List.of(EntryColumns.mount(),
            bigint("inode", "Inode number of the file", (_, s) -> ((FileContent) s).inode()),
            text("kind", 16, "EXTENTS, LOCATION, INLINE, or NONE for a file with only a checksum",
                    (_, s) -> ((FileContent) s).kind().name()),
            text("location", Content.MAX_LOCATION_BYTES,
                    "Location of the bytes, such as an S3 URI; NULL for other kinds",
                    (_, s) -> ((FileContent) s).location().isEmpty() ? null : ((FileContent) s).location())
                    .asNullable(),
            new TableColumn("inline_data", SqlTypeName.VARBINARY, Content.MAX_INLINE_BYTES, true,
                    "Inline data; NULL for other kinds",
                    (_, s) -> ((FileContent) s).kind() == Content.Kind.INLINE ? ((FileContent) s).data() : null),
            text("checksum", Content.MAX_CHECKSUM_BYTES, "Checksum as the writer has set it; NULL if there is none",
                    (_, s) -> ((FileContent) s).checksum().isEmpty() ? null : ((FileContent) s).checksum())
                    .asNullable())),
    /** Source rows: {@link FileExtent}. */
    EXTENTS(3, 1e6, "Ranges of files and the blobs that store them", List.of(EntryColumns.mount(),
            bigint("inode", "Inode number of the file", (_, s) -> ((FileExtent) s).inode()),
            bigint("file_offset", "Offset of the first byte in the file", (_, s) -> ((FileExtent) s).extent().offset()),
            bigint("length", "Number of bytes", (_, s) -> ((FileExtent) s).extent().length()),
            text("blob_id", 2 * BlobId.BYTES, "ID of the blob, as hexadecimal digits",
                    (_, s) -> ((FileExtent) s).extent().blob().toString()),
            bigint("blob_offset", "Offset of the first byte in the blob",
                    (_, s) -> ((FileExtent) s).extent().blobOffset()))),
    /** Source rows: {@link IndexDefinition}. */
    INDEXES(2, 16, "Indexes on columns and on extended attributes", List.of(EntryColumns.mount(),
            text("name", XattrIndex.MAX_NAME_BYTES, "Index name", (_, s) -> ((IndexDefinition) s).name()),
            text("attribute", EntryColumns.NAME_LENGTH,
                    "Name of the indexed extended attribute; NULL for an index on columns",
                    (_, s) -> ((IndexDefinition) s).attribute()).asNullable(),
            text("state", 16, "READY, or BUILDING while queries cannot use the index yet",
                    (_, s) -> ((IndexDefinition) s).ready() ? "READY" : "BUILDING"),
            text("on_table", 16, "Table on which the index was created", (_, s) -> ((IndexDefinition) s).table()),
            text("on_columns", 128, "Indexed columns, separated by commas",
                    (_, s) -> ((IndexDefinition) s).columnList()))),

    /** Source rows: {@link Quota}. */
    QUOTAS(2, 16, "Directory quotas and their usage", List.of(EntryColumns.mount(),
            bigint("scope", "Inode number of the directory; a quota on the root directory covers the whole mount",
                    (_, s) -> ((Quota) s).scope()),
            bigint("limit_bytes", "Maximum total size in bytes; 0 means unlimited", (_, s) -> ((Quota) s).limitBytes()),
            bigint("limit_inodes", "Maximum number of inodes; 0 means unlimited", (_, s) -> ((Quota) s).limitInodes()),
            bigint("used_bytes",
                    "Total size of the inodes below the directory; an inode with several hard links counts once",
                    (_, s) -> ((Quota) s).usedBytes()),
            bigint("used_inodes", "Number of inodes below the directory", (_, s) -> ((Quota) s).usedInodes()))),
    /** Source rows: {@link Quota}. */
    OWNER_QUOTAS(3, 16, "User and group quotas and their usage", List.of(EntryColumns.mount(),
            text("owner", 8, "USER or GROUP", (_, s) -> QuotaScope.isUser(((Quota) s).scope()) ? "USER" : "GROUP"),
            bigint("id", "User ID or group ID", (_, s) -> QuotaScope.owner(((Quota) s).scope())),
            bigint("limit_bytes", "Maximum total size in bytes; 0 means unlimited", (_, s) -> ((Quota) s).limitBytes()),
            bigint("limit_inodes", "Maximum number of inodes; 0 means unlimited", (_, s) -> ((Quota) s).limitInodes()),
            bigint("used_bytes", "Total size of the inodes that the user or group owns in the mount",
                    (_, s) -> ((Quota) s).usedBytes()),
            bigint("used_inodes", "Number of inodes that the user or group owns in the mount",
                    (_, s) -> ((Quota) s).usedInodes()))),
    /** Source rows: {@link SnapshotRow}. */
    SNAPSHOTS(3, 16, "Snapshots of directory trees", List.of(EntryColumns.mount(),
            bigint("root_inode", "Inode number of the snapshot's root directory",
                    (_, s) -> SnapshotRow.infoOf(s).rootInode()),
            bigint("read_version", "Version of the snapshot, for use in historical queries",
                    (_, s) -> SnapshotRow.infoOf(s).readVersion()),
            text("label", 1024, "Label that was given when the snapshot was created",
                    (_, s) -> SnapshotRow.infoOf(s).label()),
            timestamp("created_at", "Time when the snapshot was created",
                    (_, s) -> SnapshotRow.infoOf(s).createdAtMillis()),
            new TableColumn("keeps_history", SqlTypeName.BOOLEAN, 0, false,
                    "Whether all later versions stay readable too", (_, s) -> SnapshotRow.infoOf(s).keepsHistory()),
            bigint("held_bytes",
                    "Estimated size of the old rows that the snapshot keeps; NULL unless the user is a superuser",
                    (_, s) -> ((SnapshotRow) s).heldBytes().apply(SnapshotRow.infoOf(s))).asNullable(),
            bigint("held_blob_bytes", "Size of the blobs that the snapshot holds and that no file uses any more",
                    (_, s) -> ((SnapshotRow) s).heldBlobBytes().apply(SnapshotRow.infoOf(s))).asNullable().asSystem(),
            new TableColumn("fixed", SqlTypeName.BOOLEAN, 0, false, "Whether it is a fixed snapshot",
                    (_, s) -> SnapshotRow.infoOf(s).isFixed()).asSystem(),
            text("path", 16_384, "Path of a fixed snapshot's directory at its version; NULL for other snapshots",
                    (_, s) -> SnapshotRow.ofFixed(s, fixed -> fixed.path().toString())).asNullable().asSystem(),
            text("message", SnapshotInfo.Fixed.MAX_MESSAGE_BYTES,
                    "Message of a fixed snapshot; NULL for other snapshots",
                    (_, s) -> SnapshotRow.ofFixed(s, SnapshotInfo.Fixed::message)).asNullable().asSystem(),
            text("author", SnapshotInfo.Fixed.MAX_AUTHOR_BYTES,
                    "User who created a fixed snapshot; NULL for other snapshots",
                    (_, s) -> SnapshotRow.ofFixed(s, SnapshotInfo.Fixed::author)).asNullable().asSystem(),
            text("parents", SnapshotInfo.Fixed.MAX_MESSAGE_BYTES,
                    "Read versions of the parents of a tracked dataset's version, separated by spaces; NULL for other snapshots",
                    (_, s) -> SnapshotRow.parents(s)).asNullable().asSystem())),
    /** Source rows: {@link Session}. */
    SUBTREES(2, 10, "Directory trees that only the holder of their authority can modify", List.of(EntryColumns.mount(),
            bigint("directory", "Inode number of the subtree's root directory",
                    (_, s) -> ((SubtreeAuthority) s).directory()),
            text("owner", 255, "Name of the client that holds the authority", (_, s) -> ((SubtreeAuthority) s).owner()),
            bigint("era",
                    "Fencing token, which the owner sends with each change; it is also a version that includes all writes of previous "
                            + "owners",
                    (_, s) -> ((SubtreeAuthority) s).era()),
            text("successor", 255, "Name of the next owner during a handover; otherwise empty",
                    (_, s) -> ((SubtreeAuthority) s).successor()))),

    SESSIONS(2, 16, "Client sessions for open files and locks", List.of(EntryColumns.mount(),
            bigint("session", "Session ID", (_, s) -> ((Session) s).id()),
            text("client", Session.MAX_CLIENT_BYTES, "Name that the client supplied", (_, s) -> ((Session) s).client()),
            timestamp("created_at", "Time when the session was created", (_, s) -> ((Session) s).createdAtMillis()),
            bigint("ttl_ms", "Time in milliseconds after which the session expires unless it is renewed",
                    (_, s) -> ((Session) s).ttlMillis()))),
    /** Source rows: {@link OpenFile}. */
    OPEN_FILES(3, 1e3, "Files that are open in a session, including unlinked files", List.of(EntryColumns.mount(),
            bigint("inode", "Inode number of the file", (_, s) -> ((OpenFile) s).inode()),
            bigint("session", "ID of the session that has the file open", (_, s) -> ((OpenFile) s).session()),
            timestamp("opened_at", "Time when the session opened the file", (_, s) -> ((OpenFile) s).openedAtMillis()),
            bigint("link_count", "Number of hard links; 0 means that the file is unlinked and will be deleted when it"
                    + " is closed", (_, s) -> ((OpenFile) s).links()),
            bigint("size", "Size in bytes", (_, s) -> ((OpenFile) s).size()))),
    /** Source rows: {@link FileLock}. */
    LOCKS(6, 1e3, "Advisory file locks", List.of(EntryColumns.mount(),
            bigint("inode", "Inode number of the locked file", (_, s) -> ((FileLock) s).inode()),
            text("kind", 16, "POSIX (fcntl) or FLOCK", (_, s) -> ((FileLock) s).kind().name()),
            bigint("first_byte", "Offset of the first locked byte", (_, s) -> ((FileLock) s).start()),
            bigint("session", "ID of the session that holds the lock", (_, s) -> ((FileLock) s).session()),
            bigint("owner", "ID of the lock owner within the session", (_, s) -> ((FileLock) s).owner()),
            text("type", 16, "READ or WRITE", (_, s) -> ((FileLock) s).type().name()),
            bigint("last_byte", "Offset of the last locked byte; NULL if the lock extends to the end of the file",
                    (_, s) -> ((FileLock) s).end() == FileLock.TO_THE_END ? null : ((FileLock) s).end()).asNullable(),
            bigint("token", "Fencing token, which increases with each lock on the file",
                    (_, s) -> ((FileLock) s).token()))),

    /** Source rows: {@link ChangeRow}. */
    CHANGES(2, 1e6, "Changes in the journal of the mount", JournalColumns.changes()),

    /** Source rows: {@link io.nokv.fsmeta.api.JournalInfo}. */
    JOURNALS(1, 4, "The journal of the mount and its limits", JournalColumns.journals()),

    /** Source rows: {@link io.nokv.fsmeta.api.JournalConsumer}. */
    CONSUMERS(2, 16, "Named readers of the journal and their progress", JournalColumns.consumers()),

    /** Source rows: {@link SourceRow}. */
    SOURCES(2, 10, "Directories that follow a bucket or a file tree", SourceRow.columns()),

    /** Source rows: {@link ChangeRow}. */
    SET_ASIDE_CHANGES(3, 100, "Changes that a consumer has set aside after failures", JournalColumns.setAside()),

    /** Source rows: {@link ImportRow}. */
    IMPORTS(3, 10, "Sources that imports, loads and followers have scanned", ImportRow.columns()),

    /** Source rows: {@link ImportRow}, with the path of an unread directory. */
    UNREAD_DIRECTORIES(4, 10, "Directories that the last scan of a source could not read", ImportRow.unreadColumns()),

    /** Source rows: {@link KeptRow}. */
    KEPT_ATTRIBUTES(4, 1e3, "Custom attributes of the entries that scans have removed", KeptRow.columns());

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

    /** Returns whether each row belongs to an inode that a transaction can lock. */
    public boolean hasRowLocks() {
        return hasEntries() || this == FILES || this == INODES || this == XATTRS;
    }

    /** Whether a change of a row takes effect by itself and at once, outside of transactions. */
    public boolean changesAtOnce() {
        return this == MOUNTS || this == QUOTAS || this == OWNER_QUOTAS || this == SESSIONS || this == JOURNALS
                || this == CONSUMERS || this == SET_ASIDE_CHANGES;
    }

    /** Returns whether a stored view can have the name of this table, and then hides it. Earlier releases let views take these names. */
    public boolean yieldsToViews() {
        return compareTo(LOCKS) > 0;
    }

    /** Returns whether any table or view of a user can have the name of this table, and then hides it. Release 0.7.0 let them take these names. */
    public boolean yieldsToTables() {
        return compareTo(IMPORTS) >= 0;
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

    /** Returns the type of the columns with this name, which is the same in every table, or null if there is none. {@code files}, {@code contents}, {@code extents} and the tables that {@linkplain #yieldsToViews yield to views} do not count: queries often use their column names for other values. */
    public static SqlTypeName typeOfColumn(String name) {
        for (NamespaceTable table : values()) {
            int index = table.column(name.toLowerCase(Locale.ROOT));
            if (index >= 0 && !table.columns().get(index).isSystem() && table != FILES && table != CONTENTS
                    && table != EXTENTS && !table.yieldsToViews()) {
                return table.columns().get(index).type();
            }
        }
        return null;
    }

    public static boolean isColumn(String name) {
        return typeOfColumn(name) != null;
    }
}
